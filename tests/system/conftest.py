"""What every scenario shares: where the server is, the lab, and the network's settings.

There are two kinds of cluster:
- The usual cluster is made by `leasehold setup` and `join`. Use it for a new test. The fixture `cluster` has the
  settings of the set-up. `serving(settings)` and `usual_lab()` apply a test's own settings as version 2, with the
  set-up's `headroom` unless the test sets one. All defaults hold: some addresses below the middle of each pool are
  spares, and a released address stays held for a moment. Each node has one interface, and HTTPS.
- `offline_ca_lab()` and `serving_with_offline_ca(settings)` write `node.yaml` by hand, take certificates from
  `leasehold pki`, and add `without-quorum: renew` unless the settings have that key at their top, or the lab
  `has_defaults`. Take them to change `node.yaml`, to run an older program, to cut the peers' network apart from the LAN,
  or for a LAN without IPv4.

`lab.settle()` waits until the cluster has finished its own work. `start()` and `apply()` end with it, and `kill()` begins
with it unless it is `at_once`.

`node.wait_until(lambda status: status["majority"])` fails with the node's last status and the end of its log.
`wait_for(condition)` returns `None` when its time is over. The "Captured log" of a failed test then shows the
condition's variables, and what the functions that it called last returned. The output also has each node's last 40
lines before the failure.

`families="6"` or `"46"` adds IPv6, without duplicate address detection. `rawclient.py` and `rawclient6.py` play clients
and relays with a codec that is independent of the server's. Three kinds of faults need our own tools.
deploy/lab/wire.py loses, delays and reorders frames, because not every kernel has netem. `disk.c` makes a disk fail,
because there may be no device mapper. `skew.c` changes clocks, because libfaketime leaves the kernel's timestamps of
datagrams unchanged.
"""
import contextlib
import ctypes
import json
import logging
import os
import pathlib
import re
import shutil
import signal
import socket
import socketserver
import sys
import tempfile
from datetime import datetime, timezone

import pytest

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, "deploy", "lab"))

import waiting  # noqa: E402
from lab import PATIENCE_S, Lab, request, wait_for  # noqa: E402
from usual import UsualLab  # noqa: E402

pytest_plugins = ["seeding"]

# Nodes go by their hosts' names. Those of a lab share this one, which says nothing, so they go by their numbers anywhere.
CLONE_NEWUTS = 0x04000000
if ctypes.CDLL(None).unshare(CLONE_NEWUTS) == 0:
    socket.sethostname("localhost")

LEASEHOLD = os.environ.get("LEASEHOLD", os.path.join(ROOT, "build/dev/server/leasehold"))

NETWORK = """\
networks:
  - name: lan
    delay-threshold: [{{node: 1, value: none}}, {{node: 2, value: 10s}}, {{node: 3, value: 20s}}]
    authoritative: {authoritative}
    lease-time: {{default: {lease}, min: 5s, max: 1d}}
    headroom: {headroom}
    probation: 1m
    options: {{domain-name-servers: [192.168.77.53], domain-name: lab.example}}
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{{range: {pool}}}]
        options: {{routers: [192.168.77.254]}}
        reservations:
          - {{hw-address: "02:00:00:00:00:99", address: 192.168.77.9, hostname: printer}}
"""


def stop_cleanly(lab):
    """A process writes its coverage counts when it exits, and not when it is killed."""
    running = [node for node in lab.nodes.values() if node.is_running()]
    for node in running:
        node.signal(signal.SIGCONT)
        node.signal(signal.SIGTERM)
    wait_for(lambda: not any(node.is_running() for node in running))


class NodeLogs:
    """A pytest plugin that collects the logs of every lab. If a test has failed, they stay in LEASEHOLD_LOGS or build/logs.

    CI keeps no files, so the output also has the last lines before the first failure."""
    LINES_SHOWN = 40

    def __init__(self):
        self.collected = tempfile.TemporaryDirectory(prefix="leasehold-logs.")
        self.test = ""
        self.failed_at = None

    def before_close(self, lab):
        if os.environ.get("LEASEHOLD_COVERAGE"):
            stop_cleanly(lab)
        for node in lab.nodes.values():
            with contextlib.suppress(OSError):  # a node that never started has no log
                shutil.copyfile(node.log, f"{self.collected.name}/{lab.prefix}-node{node.number}-after-{self.test}.log")

    def pytest_runtest_setup(self, item):
        self.test = item.originalname[:100]

    def pytest_runtest_logreport(self, report):
        if report.failed and self.failed_at is None:
            self.failed_at = datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%f")

    def last_lines(self):
        """Of all nodes, by the times that they have logged."""
        lines = []
        for log in pathlib.Path(self.collected.name).iterdir():
            node = re.search(r"node\d+", log.name)[0]
            found = re.findall(r"^(\d{4}-\S+) (.*)", log.read_text(errors="replace"), re.M)
            lines += [f"{time} {node} {text[:160]}" for time, text in found if time < self.failed_at]
        return sorted(lines)[-self.LINES_SHOWN:]

    def pytest_sessionfinish(self, session):
        with self.collected as collected:
            if session.testsfailed and os.listdir(collected):
                print(f"\n-- the nodes' logs until the first failure, at {self.failed_at}:", *self.last_lines(), sep="\n")
                kept = os.environ.get("LEASEHOLD_LOGS", os.path.join(ROOT, "build/logs"))
                scenario = session.items[0].path.stem.replace("test_", "system.", 1)
                shutil.copytree(collected, os.path.join(kept, scenario), dirs_exist_ok=True)
                os.chmod(os.path.join(kept, scenario), 0o755)


def raise_handler_error(*_):
    """Lets a mock server's exception fail the test, as that of any thread. A node may hang up."""
    if not isinstance(error := sys.exc_info()[1], OSError):
        raise error


def pytest_addoption(parser):
    parser.addoption("--reverse", action="store_true", help="run the last test first, to show that none needs another")


def pytest_collection_modifyitems(config, items):
    if config.getoption("reverse"):
        items.reverse()


def pytest_configure(config):
    socketserver.BaseServer.handle_error = raise_handler_error
    library = [name[:-3] for name in os.listdir(os.path.dirname(__file__)) if name.endswith(".py")]
    pytest.register_assert_rewrite(*(name for name in library if name not in sys.modules))
    waiting.log.setLevel(logging.INFO)
    waiting.longest_pause_s = 0.25
    logs = NodeLogs()
    Lab.before_close = staticmethod(logs.before_close)
    config.pluginmanager.register(logs)


def network(lease="10m", headroom="5m", pool="192.168.77.100-192.168.77.200",
            authoritative="after-2s"):
    return NETWORK.format(lease=lease, headroom=headroom, pool=pool, authoritative=authoritative)


def rows(node):
    """Every lease of a node as SQL shows it, in order."""
    return node.sql("select address, state, client_id, hw_address, expires_at_ms, held_until_ms "
                    "from leases order by address")


def apply_settings(lab, text, by=1):
    lab.apply(text, by)


def applied_index(node):
    """The last entry of the log that the node has applied in memory; 0 when it does not say."""
    return node.status().get("applied_index", 0)


def equal_rows(lab, seconds=PATIENCE_S):
    """True when all nodes that run show the same rows within the time, with all that any of them has applied by now.

    A client has its ACK before its lease is in the file of any node, and perhaps before every node has the entry.
    """
    index = max(applied_index(n) for n in lab.nodes.values() if n.is_running())

    def same():
        running = [n for n in lab.nodes.values() if n.is_running()]
        if any(n.sql("select applied_index from cluster")[0][0] < index for n in running):
            return False
        seen = [rows(n) for n in running]
        return all(s == seen[0] for s in seen)
    return wait_for(same, seconds)


def no_crash(lab, killed=()):
    """No process of the lab ended by itself, and no log tells of a failed check."""
    for node in lab.nodes.values():
        assert node.number in killed or node.is_running(), node.log_text()[-3000:]
        for word in ("require(", "ensure(", "AddressSanitizer", "runtime error"):
            assert word not in node.log_text(), node.log_text()[-3000:]


def ask_for_text(node, method, path, body=None, headers=None):
    """Status, headers and body of one request."""
    return request(node.socket, method, path, body, headers)


def name_host(node, name):
    """Before the node's start: it runs on a host that is called @name."""
    script = os.path.join(node.lab.folder, name)
    with open(script, "w") as f:
        f.write("#!/bin/sh\n"
                f"""exec /usr/bin/unshare --uts /bin/sh -ec '/bin/hostname {name}; exec "$@"' - {node.program} "$@"\n""")
    os.chmod(script, 0o755)
    node.program = script


def usual_lab(nodes=3, families="4"):
    """Hosts of which start() makes a cluster as users do, by `setup` and `join`."""
    return UsualLab(LEASEHOLD, nodes, families=families)


class RenewingLab(Lab):
    """Without spare addresses and marked holds, a cluster is at rest sooner, and a test has every address of its pools."""

    def completed(self, settings):
        if re.search("^networks:", settings, re.M) and not re.search("^without-quorum:", settings, re.M):
            return settings.removesuffix("\n") + "\nwithout-quorum: renew\n"
        return settings


def offline_ca_lab(nodes=3, leasehold=LEASEHOLD, has_defaults=False, **how):
    """The older kind: node.yaml by hand, certificates of `leasehold pki`, and a network of its own between the nodes."""
    return (Lab if has_defaults else RenewingLab)(leasehold, nodes, **how)


def agreed_settings(lab):
    """The text that is in force on all nodes that answer, and one of these."""
    def look():
        shown = {json.loads(ask_for_text(node, "GET", "/v1/settings")[2])["source"]: node
                 for node in lab.nodes.values() if node.get("/v1/settings") == 200}
        return len(shown) == 1 and shown.popitem()
    agreed = wait_for(look)
    assert agreed, "the nodes of the shared cluster are down, or differ in their settings"
    return agreed


shared_labs = []  # of serving()


@pytest.fixture(autouse=True)
def settings_restored():
    """Undoes what a test has applied to a shared cluster, so that the next one does not depend on it."""
    found = {lab: agreed_settings(lab)[0] for lab in shared_labs}
    yield
    for lab, before in found.items():
        after, node = agreed_settings(lab)
        if after != before:  # `settings apply` would leave a note about an outdated file
            status, _, text = ask_for_text(node, "PUT", "/v1/settings?force=yes", before.encode())
            assert status == 200, text


def serving(settings=None, make=usual_lab, **how):
    """A fixture: nodes that serve, the same for all tests of a file."""
    @pytest.fixture(scope="module")
    def lab():
        with make(**how) as made:
            made.start(settings)
            shared_labs.append(made)
            yield made
            shared_labs.remove(made)
            no_crash(made)
    return lab


def serving_with_offline_ca(settings, **how):
    return serving(settings, offline_ca_lab, **how)


cluster = serving()
