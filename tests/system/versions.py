"""An older program, and a node's change from one program to another."""
import os
import re

from conftest import LEASEHOLD
from joining import START
from lab import wait_for

OLDER = os.environ.get("LEASEHOLD_OLDER",
                       os.path.join(os.path.dirname(LEASEHOLD), "../tests/leasehold-older"))
with open(os.path.join(os.path.dirname(__file__), "../../proto/features.def")) as features:
    HIGHEST = int(re.search(r"^#define LEVEL_HIGHEST (\d+)", features.read(), re.M).group(1))


def restart(lab, node, program):
    node.stop()
    node.program = program
    node.start()
    assert wait_for(lambda: node.is_ready() and node.counts_all()), node.log_text()[-3000:]


def start(machine, program=LEASEHOLD, environment=""):
    """As a container starts from another image, or with another environment."""
    machine.sh(f"install {program} /usr/local/bin/leasehold; {environment} {START}")
