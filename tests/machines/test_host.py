"""The files of build/dist on a Debian 13 that boots its own kernel, by the commands of the manual.

Each class has one machine, and its tests go on from where the one before has left that.

`tests/install host` boots Debian 13 in qemu without KVM, and gives it the amd64 files of `build/dist`. With AppArmor
enforcing, it runs the README's install lines, the demo, the system tests that use real clients, and INSTALL.md under
Docker and under Podman with each Compose program. The package and each engine go through a power cut. For the demo and
the system tests, the machine's clock counts instructions, so their time limits apply however slow the emulator is.
`PYTEST_ADDOPTS='-k TestDocker' tests/install host` runs one of the five machines. The machine's disk stays in
`build/host`; remove it to get Debian's updates. Only `system.boot6` and `system.small_routers` have real clients and
stay outside, because they would boot large machines inside the emulated one.

A booted host differs from a chroot in these ways, and a new test has to allow for them:
- AppArmor confines dhclient and many servers by their paths. So the tests run programs that are unpacked below
  `build/`, and change no profile.
- An installed package starts its service, or becomes ifupdown's DHCP client. Servers and dhclient are unpacked, and
  udhcpc is called through `busybox`.
- `/tmp` is in memory on Debian 13, and a node warns of data there. The lab then uses `/var/tmp`. If you set `TMPDIR`,
  it must be on a disk.
- A new network namespace inherits `rp_filter`, forwarding and the settings of ARP. The lab resets them to the kernel's
  defaults.
- udev changes the MAC addresses of new interfaces, and Docker's firewall drops bridged packets. Interfaces and bridges
  are made inside the lab's namespaces.
- Mounts are shared. The tests mount over system directories only below `ip netns exec` or `unshare --mount`.
"""
import contextlib
import json
import pathlib
import re
import shutil

import pytest
from built import VERSION
from conftest import ROOT
from emulated import ADDRESS, SLOW_S, Emulated, installed_system
from first_start import Visitor, reset_link
from lab import LAN, run, wait_for
from office import Page
from rawclient import RawClient
from usual import UsualLab

DIST = pathlib.Path(ROOT, "build", "dist")
PACKAGE, IMAGE = DIST / f"leasehold_{VERSION}_amd64.deb", DIST / f"leasehold-{VERSION}-amd64.tar"
README, GUIDE, UPGRADING = Page("../README.md"), Page("guides/INSTALL.md"), Page("guides/UPGRADING.md")
WITH_REAL_CLIENTS = (
    "test_clients.py",
    "test_clients6.py",
    "test_lives.py",
    "test_renumbering.py",
    "test_two_clients.py",
    "test_import6.py -k with_the_old_server_again",
    "test_kea_api.py -k one_url_outlives",
    "test_names_clients.py -k a_real_client",
    "test_pair.py -k gives_the_whole_service",
    "test_prefix_sources.py -k the_recipe_reports",
)


@pytest.fixture(scope="module")
def program(tmp_path_factory):
    """That of the package, for the nodes outside the machine."""
    folder = tmp_path_factory.mktemp("package")
    run("dpkg-deb", "-x", str(PACKAGE), str(folder))
    return folder / "usr/bin/leasehold"


@pytest.fixture(scope="class")
def unbooted(program):
    system = installed_system(program)
    with UsualLab(program, nodes=2) as lab:  # they run only for a witness
        machine = Emulated(lab, system)
        for file in (PACKAGE, IMAGE, *DIST.glob("compose*.yaml")):
            shutil.copy(file, machine.media)
        yield machine


def wait_for_output(machine, script, text):
    """Repeats commands until they print @text, and returns all that they print then."""
    said = None

    def has_it():
        nonlocal said
        said = machine.try_(script)[1]
        return text in said
    assert wait_for(has_it, SLOW_S, 2), f"{script}\n{said}"
    return said


def browser(machine):
    return Visitor(machine.desk, ADDRESS, patience=SLOW_S / 3)


def set_up(machine, show_log):
    """By the link in the log, with the suggested settings."""
    log = wait_for_output(machine, show_log, "#code=")
    assert f"https://{ADDRESS}:8443/" in log
    browser(machine).found(lambda: log).serve()


def new_lease(machine):
    """The address that a new client gets, and its MAC address."""
    lab = machine.lab
    mac = bytes([2, 0, 0, 0, 1, lab.n_ports])
    with contextlib.closing(RawClient(lab, lab.add_client(f"n{lab.n_ports}", None), mac=mac)) as client:
        ack = client.obtain(SLOW_S / 3, retry=3)
    assert ack, machine.sh("journalctl -n 50")
    return ack.yiaddr, mac.hex(":")


def cut_power_after_a_lease(machine, leasehold):
    """The node returns by itself, and knows the lease. Returns one that it has given out since."""
    machine.sh("sync")  # the installation is not seconds old
    address, mac = new_lease(machine)
    machine.cut_power_briefly()
    later = new_lease(machine)
    assert later[0] != address
    assert mac in machine.sh(f"{leasehold} lease show {address}")
    return later


def denials(machine):
    return [line for line in machine.sh("dmesg").splitlines() if 'apparmor="DENIED"' in line]


class TestPackage:
    @pytest.fixture(scope="class")
    def machine(self, unbooted):
        unbooted.boot()
        return unbooted

    def test_the_lines_of_the_readme_lead_to_a_node_that_serves(self, machine):
        lines = README.block("apt-get install")
        assert "#code=" in machine.sh(f"cp /media/*.deb .\n{lines}")
        set_up(machine, lines.splitlines()[-1])
        assert new_lease(machine)[0].startswith(LAN)

    def test_a_lease_outlasts_a_power_cut(self, machine):
        cut_power_after_a_lease(machine, "leasehold")

    def test_systemd_tries_until_a_fault_has_passed(self, machine):
        machine.sh("systemctl stop leasehold; systemd-run --unit squatter busybox nc -ll -p 6767 -e /bin/true")
        wait_for_output(machine, "ss -ltn", ":6767")
        assert machine.try_("systemctl start leasehold")[0] == 1
        wait_for_output(machine, "systemctl show -P StatusText leasehold", "This node cannot serve")
        # A repeated start waits at its page for a minute, so systemd's limit for starts would take long to show.
        wait_for_output(machine, "test $(systemctl show -P NRestarts leasehold) -gt 1 && echo again", "again")
        assert machine.sh("systemctl show -P StartLimitIntervalUSec leasehold").strip() == "0"
        machine.sh("systemctl stop squatter")
        assert new_lease(machine)


class TestCheckout:
    @pytest.fixture(scope="class")
    def machine(self, unbooted):
        run("sh", "-ec", 'cd "$0"; cp -a --parents deploy docs tests/system tests/samples build/bookworm "$1"',
            ROOT, str(unbooted.media))
        unbooted.boot(own_time=True)
        unbooted.sh("dpkg -i /media/*.deb")
        return unbooted

    def test_the_machine_has_what_a_chroot_lacks(self, machine):
        assert "dhclient (enforce)" in machine.sh("cat /sys/kernel/security/apparmor/profiles")
        assert machine.sh("findmnt -nro FSTYPE,PROPAGATION /tmp") == "tmpfs shared"
        assert machine.sh("sysctl -n net.ipv4.conf.default.rp_filter") == "2"
        assert machine.sh("realpath /etc/resolv.conf").startswith("/run/")

    def test_a_lab_has_its_own_settings_and_is_on_a_disk(self, machine):
        assert machine.sh("""cd /media/deploy/lab; python3 -c 'import lab
with lab.Lab("/usr/bin/leasehold", nodes=1) as made:
    print(made.run_in(made.nodes[1].namespace, "sysctl", "-n", "net.ipv4.conf.lan0.rp_filter"))
    print(lab.run("findmnt", "-no", "FSTYPE", "-T", made.folder))'""").split() == ["0", "ext4"]

    def test_the_demo_runs_and_leaves_nothing(self, machine):
        line = README.block("deploy/demo").splitlines()[0]
        assert "Done." in machine.sh(f"cd /media; LEASEHOLD=/usr/bin/leasehold {line}")
        assert machine.sh("ip netns; find /tmp /var/tmp -name 'leasehold-lab.*'; ! pidof leasehold dhclient dhcpcd") == ""

    @pytest.mark.parametrize("scenario", WITH_REAL_CLIENTS)
    def test_real_clients(self, machine, scenario):
        machine.sh("cd /media/tests/system; export LEASEHOLD=/usr/bin/leasehold LEASEHOLD_LOGS=/root\n"
                   f"python3 -m pytest -q --assert=plain {scenario}", 3 * SLOW_S)

    def test_apparmor_has_denied_nothing_but_would_have(self, machine):
        assert not denials(machine)
        machine.try_("unshare --net timeout 10 dhclient -d -sf /media/deploy/lab/client-script lo")
        assert any("client-script" in line for line in denials(machine))


class UnderAnEngine:
    engine, preparation = "", ""

    @pytest.fixture(scope="class")
    def machine(self, unbooted):
        unbooted.boot()
        unbooted.sh(f"cp /media/*.tar /media/*.yaml .\n{self.preparation}")
        return unbooted

    def block(self, part, page=GUIDE):
        return page.block(part).replace("docker ", f"{self.engine} ")

    def compose(self, words):
        return f"{self.engine} compose {words}"

    def test_the_first_lines_lead_to_a_confined_node(self, machine):
        machine.sh(self.block("docker compose up"))
        set_up(machine, self.compose("logs"))
        assert "office" in machine.sh(self.block("docker compose exec"))
        assert "(enforce)" in machine.sh("cat /proc/$(pgrep -ox leasehold)/attr/apparmor/current")

    def test_a_lease_and_the_log_outlast_a_power_cut(self, machine):
        _, mac = cut_power_after_a_lease(machine, self.compose("exec -T leasehold leasehold"))
        wait_for_output(machine, self.compose("logs"), mac)

    def test_the_link_for_a_forgotten_password_signs_in(self, machine):
        machine.sh(self.block("LEASEHOLD_FORGOT_PASSWORD=1 docker"))
        link = reset_link(lambda: wait_for_output(machine, self.compose("logs"), "event=reset-link "))
        visitor = browser(machine)
        visitor.post("/v1/session", {"code": re.search(r"code=(\w+)", link)[1]})
        assert visitor.ask("GET", "/v1/accounts")[0] == 200


class WithLaterJobs(UnderAnEngine):
    def test_an_upgrade_keeps_the_leases_and_the_time_zone(self, machine):
        machine.sh(self.block("TZ="))
        machine.sh(f"{self.engine} tag leasehold:{VERSION} leasehold:next; sed -i s/:{VERSION}/:next/ compose.yaml")
        address, mac = new_lease(machine)
        machine.sh(self.block("docker compose up", UPGRADING))
        assert "leasehold:next" in machine.sh(f"{self.engine} ps")
        wait_for_output(machine, self.compose(f"exec -T leasehold leasehold lease show {address}"), mac)
        assert "TZ=MSK-3" in machine.sh("xargs -0 -n1 </proc/$(pgrep -ox leasehold)/environ")

    def test_files_go_in_and_out(self, machine):
        machine.sh("echo parcel >leasehold/in\n" + self.compose("exec leasehold cp in /tmp/out\n")
                   + self.compose("exec -T leasehold cat /tmp/out >out; cmp out leasehold/in"))

    def test_a_restart_stops_the_node_cleanly(self, machine):
        machine.sh(self.compose("restart"))
        assert new_lease(machine)
        assert "event=stopped" in machine.sh(self.compose("logs"))

    def test_a_wiped_host_becomes_a_witness_behind_published_ports(self, machine):
        machine.sh(self.compose("down -v"))
        machine.lab.start()
        first = machine.lab.nodes[1]
        token = json.loads(first.ctl("node", "invite", "--witness", "--json"))["token"]
        machine.sh(self.block("compose-witness.yaml").replace("lhj1_...", token).replace("10.10.0.5", ADDRESS))
        assert wait_for(lambda: re.search(f"{ADDRESS}.* witness +voting", first.ctl("node", "list")), SLOW_S / 3, 1), \
            machine.sh(self.compose("-f compose-witness.yaml logs"))
        assert browser(machine).ask("GET", "/v1/sign-in")[0] == 200

    def test_apparmor_has_denied_nothing(self, machine):
        assert not denials(machine)


class TestDocker(WithLaterJobs):
    engine, preparation = "docker", "systemctl enable --now containerd docker.socket docker"


class TestPodman(WithLaterJobs):
    engine, preparation = "podman", "dpkg --remove docker-compose\n" + GUIDE.block("podman.socket")


class TestPodmanWithDockerCompose(UnderAnEngine):
    engine, preparation = "podman", GUIDE.block("podman.socket")
