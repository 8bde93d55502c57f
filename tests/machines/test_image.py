"""The container images: read by another program than made them, and a server in them serves without systemd."""
import functools
import json
import os
import pathlib
import re
import shutil
import subprocess

import pytest
from booted import Booted
from built import unpack_program
from conftest import LEASEHOLD, ROOT
from contained import IMAGES, Host
from demo import NETWORK, Demo
from first_start import Visitor, last_link
from lab import LAN, PATIENCE_S, Lab, run, wait_for
from office import Page

OWN = {"x86_64": "amd64", "aarch64": "arm64"}[os.uname().machine]
GUIDE = "guides/INSTALL.md"
UPGRADING = "guides/UPGRADING.md"


def blob(digest):
    return os.path.join(IMAGES, "oci", "blobs", *digest.split(":"))


def read(path):
    with open(path) as f:
        return json.load(f)


@functools.cache
def make(architecture):
    subprocess.run([os.path.join(ROOT, "deploy/container/image.py"), "--strict", architecture], check=True,
                   stdin=subprocess.DEVNULL)


def unpack(architecture, folder):
    """The manifest, the configuration and the files of an image."""
    make(architecture)
    manifest = next(read(blob(m["digest"])) for m in read(os.path.join(IMAGES, "oci", "index.json"))["manifests"]
                    if m["annotations"]["org.opencontainers.image.ref.name"] == architecture)
    subprocess.run(["umoci", "unpack", "--image", f"{IMAGES}/oci:{architecture}", folder / "bundle"], check=True)
    return manifest, read(blob(manifest["config"]["digest"])), folder / "bundle" / "rootfs"


def test_an_image_has_nothing_of_the_machine_that_made_it(tmp_path):
    """Where its packages come from, with the password of a proxy, its name, and its folders."""
    manifest, config, files = unpack(OWN, tmp_path)
    for name in ("etc/apt", "etc/hostname", "etc/resolv.conf", "etc/hosts", "etc/machine-id", "var/log", "var/lib/apt"):
        assert not os.path.lexists(files / name), name
    sources = subprocess.run(["apt-get", "indextargets", "--format", "$(REPO_URI)"], capture_output=True, text=True).stdout
    words = {ROOT, os.uname().nodename, *re.findall(r"//([^/\s]+)/", sources)} - {"localhost"}
    words = {word for word in words if not word.endswith(".debian.org")}
    said = json.dumps([manifest, config]) + subprocess.run(
        ["grep", "-rhoaF", *(x for word in words for x in ("-e", word)), files], capture_output=True, text=True).stdout
    assert not [word for word in words if len(word) > 3 and word in said]


def test_an_image_of_a_given_program_has_gnu_tools_and_all_encodings(tmp_path):
    make.cache_clear()  # this image takes the place of the other
    subprocess.run([os.path.join(ROOT, "deploy/container/image.py"), "--program", LEASEHOLD, OWN], check=True)
    subprocess.run(["umoci", "raw", "unpack", "--image", f"{IMAGES}/oci:{OWN}", tmp_path / "root"], check=True)
    (tmp_path / "root/old.conf").write_text(
        "dhcp-range=10.0.0.9,10.0.0.99,255.255.255.0\ndhcp-host=02:00:00:00:00:01,10.0.0.5 # Straße\n", encoding="gb18030")
    script = "date -d tomorrow; tini -s -- leasehold import dnsmasq old.conf --charset GB18030 | grep -P Straße"
    subprocess.run(["chroot", tmp_path / "root", "/bin/sh", "-ec", script], check=True)


def test_the_unit_tests_pass_on_arm64():
    subprocess.run([os.path.join(ROOT, "deploy/container/image.py"), "--test", "arm64"], check=True, stdin=subprocess.DEVNULL)


def test_the_static_program_runs_under_the_unit(bases, lab):
    make(OWN)
    machine = Booted(lab, bases("bookworm"), "static", "192.168.1.2")
    folder = unpack_program(OWN, pathlib.Path(machine.shared)).parent.name
    machine.sh(f"cd /srv/shared/{folder}\n" + Page("guides/INSTALL.md").block("leasehold.sysusers"))
    machine.sh("leasehold init --backup yes; systemctl enable --now leasehold; leasehold status; leasehold sql 'select 1'")
    assert machine.sh("stat -c '%U' /run/leasehold/api.sock") == "leasehold\n"


def block(part, page=GUIDE):
    """A block of the guide, for the architecture of this machine."""
    return Page(page).block(part).replace("-amd64.tar", f"-{OWN}.tar")


@pytest.fixture()
def hosts(tmp_path):
    """Three hosts that have the image file and the Compose files."""
    _, config, files = unpack(OWN, tmp_path)
    assert config["config"]["Entrypoint"][0].endswith("tini")
    archive = os.path.join(IMAGES, f"leasehold-{run(LEASEHOLD, '--version').split()[1]}-{OWN}.tar")
    with Lab(LEASEHOLD, nodes=0) as lab:
        lab.nodes = {n: Host(lab, n, files.parent, archive) for n in (1, 2, 3)}
        yield lab


def set_up_page(host):
    """Starts a server as the guide says. Returns a browser for its page, and a function that reads its log."""
    typed = block("docker compose up")
    host.type(typed)
    return Visitor(host.namespace, host.address), lambda: host.type(typed.splitlines()[-1])


def invite(host, option=""):
    return re.search(r"lhj1_\S+", host.sh(f"leasehold node invite {option}"))[0]


def wait_for_member(first, host, state):
    assert wait_for(lambda: re.search(f"{host.address}.* {state}", first.sh("leasehold node list"))), host.log_text()


class DemoAfterSetUp(Demo):
    def start(self):
        first, *others = self.lab.nodes.values()
        visitor, read_log = set_up_page(first)
        visitor.found(read_log)
        for host in others:
            other, read_log = set_up_page(host)
            other.enter(last_link(read_log)[1])
            other.step("join", token=invite(first))
            wait_for_member(first, host, "voter")
        visitor.step("start", settings=NETWORK, force=True)
        self.lab.wait_until_serving()


def test_each_block_for_containers_is_tried():
    page = Page(GUIDE)
    for tried in ("docker compose up", "compose-witness.yaml", "docker compose exec", "LEASEHOLD_FORGOT_PASSWORD=1"):
        page.block(tried)
    for in_test_host in ("podman.socket", "TZ="):
        page.block(in_test_host)
    assert not [text for text in page.left if re.search("docker|podman", text)]


def test_three_containers_tell_the_story_of_the_demo(hosts):
    """Real clients, a kill of the node that answers, its return; and who is first reaps what a hook leaves behind."""
    DemoAfterSetUp(hosts).tell()
    host = hosts.nodes[2]
    assert "cluster office" in host.sh("leasehold status")
    host.sh("EDITOR='sed -i 1i#edited' leasehold settings edit --yes")
    assert "+#edited" in host.sh("leasehold settings diff")
    assert "#typed" in host.sh(r"cd /tmp; echo a >new; printf ':s/a/#typed/\r:wq\r' | LINES=24 COLUMNS=80 vi new >out; cat new")
    host.sh("(sleep 0.2 & sleep 0.1 &)")
    assert wait_for(lambda: host.sh("cat /proc/[0-9]*/comm").count("sleep") == 0, 10)
    log = hosts.nodes[3].log_text().splitlines()
    expected = "event=setup |node 3 is no member yet|peer=1"  # its link, its join, and the kill of node 1
    assert [line for line in log if " warning " in line and not re.search(expected, line)] == []


def test_a_new_container_takes_over_the_node_of_the_old_one(hosts):
    host = hosts.nodes[1]
    visitor, read_log = set_up_page(host)
    visitor.found(read_log)
    before = host.first()["leasehold"]
    host.type(block("docker compose up", UPGRADING))
    assert wait_for(lambda: "cluster office" in host.type(block("docker compose exec"))), host.log_text()
    assert host.first()["leasehold"] != before


def test_a_witness_runs_without_capabilities(hosts):
    """Tokens in the environment, and a witness in another subnet that is reached only by its published ports."""
    first, second, witness = hosts.nodes.values()
    witness.address = "10.10.0.5"
    hosts.ip(witness.namespace, "address", "flush", "dev", "lan0")
    hosts.ip(witness.namespace, "address", "add", witness.address, "dev", "lan0")
    hosts.ip(witness.namespace, "route", "add", f"{LAN}.0/24", "dev", "lan0")
    for host in (first, second):
        hosts.ip(host.namespace, "route", "add", witness.address, "dev", "lan0")
    visitor, read_log = set_up_page(first)
    visitor.found(read_log)
    second.type(f"export LEASEHOLD_JOIN={invite(first)}\n" + block("docker compose up"))
    wait_for_member(first, second, "voter")
    witness.type(block("compose-witness.yaml").replace("lhj1_...", invite(first, "--witness")))
    wait_for_member(first, witness, "witness +voting")
    Visitor(first.namespace, witness.address).sign_in()
    with open(f"/proc/{witness.first()['leasehold']}/status") as f:
        assert "CapPrm:\t0000000000000000" in f.read()


def test_a_node_yaml_of_ones_own_founds_no_cluster_on_a_new_volume(hosts):
    host = hosts.nodes[1]
    host.set_up("init", "--interface", "lan0")
    host.type(block("docker compose up"))
    assert wait_for(host.is_ready), host.log_text()
    host.kill()
    shutil.rmtree(host.data)
    os.mkdir(host.data)
    host.start_only()
    assert host.process.wait(PATIENCE_S) == 1 and "event=data-missing" in host.log_text(), host.log_text()


def test_a_forgotten_password_needs_only_a_variable(hosts):
    host = hosts.nodes[1]
    visitor, read_log = set_up_page(host)
    visitor.found(read_log)
    host.type(block("LEASEHOLD_FORGOT_PASSWORD=1 docker"))
    assert wait_for(lambda: "event=reset-link " in host.log_text()), host.log_text()
