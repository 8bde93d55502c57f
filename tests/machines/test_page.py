"""QUICKSTART.md and OFFLINE-CA.md as they are printed: one machine, then three, with systemd, apt and ssh as they are."""
import time

import pytest
from booted import Booted
from first_start import Visitor, last_link
from lab import wait_for
from office import Page, printed, roles
from rawclient import ACK, RawClient


@pytest.fixture(params=["bookworm", "trixie"])
def machines(request, bases, lab):
    """Three that have nothing of the server. The first one may log in on the others."""
    base = bases(request.param, "openssh-server", "openssh-client")
    first, *others = made = [Booted(lab, base, f"m{n}", f"192.168.1.{n + 1}").forget_mirror() for n in (1, 2, 3)]
    first.sh("ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519; cp .ssh/id_ed25519.pub /srv/shared")
    for machine in made:
        machine.sh("cp /srv/shared/leasehold.deb leasehold_0_all.deb")
    for machine in others:
        machine.sh("mkdir -p -m 700 .ssh; cp /srv/shared/id_ed25519.pub .ssh/authorized_keys")
        first.sh(f"ssh -o StrictHostKeyChecking=accept-new root@{machine.address} true")
    return made


def test_one_machine_serves_after_three_commands_and_three_within_minutes(machines, lab):
    page, began = Page("guides/QUICKSTART.md"), time.monotonic()
    first, *others = machines
    typed = page.block("systemctl enable")
    assert len(typed.splitlines()) == 3
    lab.ip(first.namespace, "route", "replace", "default", "via", "192.168.1.1")
    for machine in machines:
        machine.sh(typed)
    visitor = Visitor(first.namespace, first.address).found(first.log)
    assert visitor.step("probe") == {"servers": [], "report": []}
    assert "routers: [192.168.1.1]" in visitor.serve()
    client = RawClient(lab, lab.add_client("one", "02:00:00:00:ab:01"))
    assert client.obtain().type == ACK
    client.close()
    print(f"the first lease after {time.monotonic() - began:.0f} s")

    for size, machine in enumerate(others, 2):
        other = Visitor(machine.namespace, machine.address)
        other.enter(last_link(machine.log)[1])
        other.step("join", token=first.sh("leasehold node invite").strip())
        assert wait_for(lambda n=size: roles(first) == ["voter"] * n, 60), machine.log()
    for machine in machines:
        assert wait_for(lambda m=machine: client.address in m.sh("leasehold lease list")), machine.log()
    print(f"three machines after {time.monotonic() - began:.0f} s")


def test_two_servers_and_a_witness_have_no_alert(machines, lab):
    """The unit grants three capabilities and filters system calls; the witness must get rid of the capabilities anyway."""
    first, second, witness = machines
    lab.ip(witness.namespace, "address", "add", "10.9.0.5/32", "dev", "eth0")
    for machine in (first, second):
        lab.ip(machine.namespace, "route", "add", "10.9.0.5", "dev", "eth0")
    first.sh("ssh -o StrictHostKeyChecking=accept-new root@10.9.0.5 true")
    for machine in machines:
        machine.sh("apt-get install ./leasehold_*.deb")
    for line in printed(first.sh(Page("guides/OFFLINE-CA.md").block("192.168.1.2,192.168.1.3 --witness"))):
        first.sh(line)
    for machine in machines:
        assert wait_for(lambda m=machine: m.try_("leasehold status --check") == 0, 60), machine.sh("leasehold status")
    client = RawClient(lab, lab.add_client("one", "02:00:00:00:ab:01"))
    assert client.obtain().type == ACK
    client.close()
    assert wait_for(lambda: client.address in witness.sh("leasehold lease list")), witness.log()
    sets = witness.sh("grep -hE '^Cap(Prm|Eff|Amb)' /proc/$(systemctl show -P MainPID leasehold)/task/*/status | cut -f2")
    assert set(sets.split()) == {"0" * 16}, witness.log()
    for machine in machines:
        assert machine.sh("leasehold status --check").startswith("OK: ")
    print(first.sh("cat /etc/debian_version; leasehold node list"))


def test_the_last_machine_recovers_under_the_unit(machines):
    """The server replaces its own process twice, which the unit's filter of system calls must allow."""
    page = Page("guides/OFFLINE-CA.md")
    first, second, _ = machines
    for machine in machines:
        machine.sh("apt-get install ./leasehold_*.deb")
    first.sh(page.block("leasehold init\n"))
    for line in printed(first.sh(page.block("leasehold init --join"))):
        first.sh(line)
    assert wait_for(lambda: roles(first) == ["voter"] * 3, 60), second.log()
    for machine in machines[1:]:
        machine.sh("systemctl stop leasehold")
    process = first.sh("systemctl show -P MainPID leasehold")
    assert wait_for(lambda: first.try_("leasehold recover --dry-run") == 0, 60), first.log()
    assert "is a cluster of its own" in first.sh("leasehold recover --yes")
    first.sh("leasehold node rejoin 2; leasehold node rejoin 3")
    for machine in machines[1:]:
        machine.sh("systemctl start leasehold")
    assert wait_for(lambda: roles(first) == ["voter"] * 3, 60), second.log()
    assert first.sh("systemctl show -P MainPID leasehold") == process
    for machine in machines:
        assert machine.sh("systemctl show -P NRestarts leasehold").strip() == "0", machine.log()
