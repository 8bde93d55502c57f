"""The life of the released package on a machine: installed, upgraded from the first release, removed, purged."""
import os
import shutil

import pytest
from booted import Booted
from lab import wait_for
from rawclient import ACK, RawClient

PACKAGE = "/srv/shared/leasehold.deb"
OLDER = os.environ["LEASEHOLD_OLDER_PACKAGE"]
TRACES = "find / -xdev '(' -name '*leasehold*' -o -nouser -o -nogroup ')' -not -path '/srv/*' -not -path '/proc/*' " \
         "-not -path '/var/lib/dpkg/*' -not -path '/var/log/*' -not -path '/var/cache/*'"


@pytest.fixture(params=["bookworm", "trixie"])
def machine(request, bases, lab):
    shutil.copy(OLDER, os.path.join(lab.folder, "shared", "older.deb"))
    return Booted(lab, bases(request.param), "alone", "192.168.1.2")


def lease(lab, name):
    client = RawClient(lab, lab.add_client(name, "02:00:00:00:ab:01"))
    assert client.obtain().type == ACK
    client.close()
    return client.address


def state(machine):
    return machine.sh("systemctl show -P ActiveState leasehold").strip()


def processes(machine):
    """The servers that run, by what the kernel calls them."""
    return machine.sh("grep -lx leasehold /proc/[0-9]*/comm || true").split()


def test_a_package_is_installed_removed_and_purged(machine, lab):
    """Without a configuration it waits for its set-up. remove stops the server; purge leaves nothing."""
    before = machine.sh(TRACES)
    machine.sh(f"apt-get install -y {PACKAGE}; systemctl start leasehold")
    assert state(machine) == "active" and wait_for(lambda: "#code=" in machine.log())
    machine.sh("leasehold init; systemctl enable --now leasehold; leasehold status")
    assert wait_for(lambda: "serving" in machine.sh("leasehold node list"))
    address = lease(lab, "one")
    log = machine.sh("journalctl -u leasehold -p warning --no-pager -o cat")
    assert "socket-group" not in log and "not-told" not in log, log
    assert machine.sh("stat -c '%a %U %G' /run/leasehold/api.sock") == "660 leasehold leasehold\n"
    machine.sh("systemd-analyze --no-pager --threshold=23 security leasehold; systemctl reload leasehold")  # 2.3

    machine.sh("apt-get remove -y leasehold")
    assert not processes(machine)
    machine.sh(f"test -s /etc/leasehold/node.key; apt-get install -y {PACKAGE}; systemctl start leasehold")
    assert address in machine.sh("leasehold lease list")

    machine.sh("apt-get purge -y leasehold </dev/null")
    assert not processes(machine) and machine.try_("getent group leasehold") == 2
    assert machine.sh(TRACES) == before


def test_a_node_from_init_on_a_waiting_server_refuses_to_start_without_its_disk(machine):
    machine.sh(f"apt-get install -y {PACKAGE}; systemctl start leasehold; leasehold init")
    assert wait_for(lambda: "serving" in machine.sh("leasehold node list"))
    machine.sh("mv /var/lib/leasehold /var/lib/unmounted; systemctl kill --signal KILL leasehold")
    assert wait_for(lambda: "node.yaml.started" in machine.log()), machine.log()


def test_the_service_of_the_timer_makes_backups_in_its_sandbox(machine):
    """Also in another directory, as BACKUP.md says. A failure is an alert, and purge leaves the snapshots to root."""
    machine.sh(f"apt-get install -y {PACKAGE}; leasehold init")
    machine.sh("systemctl enable --now leasehold leasehold-backup.timer; systemctl is-active leasehold-backup.timer")
    assert wait_for(lambda: "serving" in machine.sh("leasehold node list"))
    machine.sh("systemctl start leasehold-backup; leasehold snapshot inspect /var/backups/leasehold/*")
    more = "/run/systemd/system/leasehold-backup.service.d"
    machine.sh(f"mkdir {more}; printf '[Service]\\nEnvironment=BACKUP_DIRECTORY=/srv/dhcp\\n' >{more}/override.conf")
    assert machine.try_("systemctl daemon-reload; systemctl start leasehold-backup") != 0
    assert wait_for(lambda: "cannot write to /srv/dhcp" in machine.sh("leasehold status --json"))
    machine.sh("install -d -o leasehold /srv/dhcp; systemctl start leasehold-backup; leasehold snapshot inspect /srv/dhcp/*")
    assert wait_for(lambda: "backup-failed" not in machine.sh("leasehold status --json"))
    machine.sh("apt-get purge -y leasehold </dev/null")
    assert machine.sh("stat -c %U /var/backups/leasehold/*") == "root\n"
    assert machine.try_("systemctl is-active leasehold-backup.timer") != 0


def test_the_first_release_is_upgraded(machine, lab):
    """The server goes on while the package is changed, and has its leases after its restart."""
    machine.sh(f"dpkg-deb -x {PACKAGE} newer; apt-get install -y /srv/shared/older.deb; newer/usr/bin/leasehold init")
    machine.sh("systemctl enable --now leasehold")
    assert wait_for(lambda: machine.try_("leasehold node list | grep -q serving") == 0), machine.log()
    address, process = lease(lab, "one"), processes(machine)
    machine.sh(f"apt-get install -y {PACKAGE}")
    assert processes(machine) == process
    machine.sh("systemctl restart leasehold")
    assert address in machine.sh("leasehold lease list") and processes(machine) != process
