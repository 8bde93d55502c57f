"""A node that boots without its disk founds no new cluster: with the script for OpenWrt, and with the systemd unit."""
import pathlib
import re

import pytest
from conftest import ROOT
from joining import assert_cluster, host
from lab import wait_for
from office import Office, Page, lease, serving

STOP, MOUNT = "systemctl stop leasehold", "mount --bind /run/usb /mnt/sda1"
# Stands in for rc.common and procd.
SERVICE = """#!/bin/sh
procd_open_instance() { :; }
procd_set_param() { [ "$1" != command ] || { shift 2; words=$*; }; }
procd_close_instance() { setsid leasehold $words </dev/null >>/run/server.log 2>&1 & echo $! >/run/server.pid; }
procd_add_restart_mount_trigger() { echo "$1" >/run/trigger; }
. /etc/init.d/leasehold
[ "$2" != start ] || { start_service; service_triggers; }
"""


@pytest.fixture()
def office():
    with Office() as office:
        yield office


def router(office, number):
    """Its /var/lib is in memory. To df, the other two file systems are disks."""
    made = host(office, number)
    made.write("/usr/local/bin/service", SERVICE)
    made.sh(f"chmod +x /usr/local/bin/service; mkdir -p /etc/init.d; cp {ROOT}/deploy/leasehold.openwrt /etc/init.d/leasehold;"
            "mount -t tmpfs tmpfs /var/lib; mount -t tmpfs flash /mnt;"
            f"mkdir /mnt/sda1 /run/usb; mount -t tmpfs sda1 /run/usb; {MOUNT}")
    return made


def test_openwrt_with_a_node_yaml_on_its_flash(office):
    node = router(office, 1)
    node.sh("leasehold init; sed -i 's,^data: .*,data: /mnt/sda1/dhcp,' /etc/leasehold/node.yaml; service leasehold start")
    assert wait_for(lambda: serving(node) == [1]), node.log()
    address = lease(office, "one")
    node.sh(f"{STOP}; umount /mnt/sda1; service leasehold start")
    assert wait_for(lambda: "event=data-missing" in node.log()) and not node.sh("ls /mnt/sda1")
    node.sh(f"{MOUNT}; service leasehold start")
    assert wait_for(lambda: serving(node) == [1]) and address in node.sh("leasehold lease list")


def test_openwrt_joins_by_a_token_and_returns_after_a_reboot(office):
    first, second = host(office, 1), router(office, 2)
    first.sh("leasehold setup")
    assert "in memory" in second.sh("service leasehold start 2>&1")
    second.sh(re.sub(r"(?m)^cp .*\n", "", Page("guides/INSTALL.md").block("leasehold.openwrt")))
    assert wait_for(lambda: "code=" in second.log()), second.log()
    second.sh(first.sh("leasehold node invite").strip() + " --in-memory")
    assert_cluster({1: first, 2: second})
    assert "mount its disk" in second.sh(f"{STOP}; umount /mnt/sda1; rm /var/lib/leasehold; service leasehold start 2>&1")
    assert second.sh("cat /run/trigger") == "/mnt/sda1/leasehold\n"
    second.sh(f"{MOUNT}; service leasehold start")
    assert_cluster({1: first, 2: second})


def test_the_unit_records_the_start_for_a_server_that_may_not(office):
    node = host(office, 1)
    after_start = re.search(r"^ExecStartPost=-\+(.*)", pathlib.Path(ROOT, "deploy/leasehold.service").read_text(), re.M)[1]
    node.sh(f"{after_start}; leasehold init; systemctl start leasehold; {after_start}")
    assert wait_for(lambda: serving(node) == [1]) and "event=start-unrecorded" in node.log(), "this is not systemd"
    node.sh(f"{STOP}; rm -r /var/lib/leasehold; systemctl start leasehold")
    assert wait_for(lambda: "remove /etc/leasehold/node.yaml.started" in node.log())
    node.sh("rm /etc/leasehold/node.yaml.started; systemctl start leasehold")
    assert wait_for(lambda: serving(node) == [1])


def test_a_waiting_server_asks_systemd_for_the_start_that_records_it(office):
    node = host(office, 1)
    unit = pathlib.Path(ROOT, "deploy/leasehold.service").read_text()
    node.sh("mkdir -p /run/systemd/system /run/leasehold; leasehold init; mv /etc/leasehold/node.yaml /run;"
            "(NOTIFY_SOCKET=/run/notify leasehold serve || echo exit=$?) >/run/server.log 2>&1 &")
    assert wait_for(lambda: "code=" in node.log()), node.log()
    node.sh("mv /run/node.yaml /etc/leasehold")
    ended = wait_for(lambda: re.search(r"exit=(\d+)", node.log()))
    assert ended and f"\nRestartForceExitStatus={ended[1]}\n" in unit and "event=started" not in node.log(), node.log()


def test_init_forgets_the_start_of_a_former_node(office):
    node = host(office, 1)
    node.sh("touch /etc/leasehold/node.yaml.started; leasehold init; systemctl start leasehold")
    assert wait_for(lambda: serving(node) == [1]), node.log()
