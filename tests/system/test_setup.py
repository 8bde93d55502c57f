"""The first start without a browser: who gets in, what can go wrong, the uploads, and `leasehold setup`."""
import concurrent.futures
import contextlib
import json
import pathlib
import re
import socket
import subprocess
import time

import pytest
from conftest import ROOT
from first_start import DNSMASQ, PASSWORD, ROUTERS, Visitor, last_link, rest_lease, uploads
from lab import PATIENCE_S, wait_for
from office import Office, Page, address_of, lease, machine, refused, roles, serving
from old_servers import OldServer
from rawclient import DISCOVER, OFFER, RawClient
from receiver_servers import WebServer

HOME = "/var/lib/leasehold/config"
DNSMASQ6 = "port=0\ndhcp-range=fd00:1::100,fd00:1::1ff,1h\n"


@pytest.fixture()
def office():
    with Office() as office:
        yield office


def waiting(office, number=1, environment=""):
    address = f"192.168.1.{number + 1}"
    host = machine(office, number, address)
    host.sh(f"{environment} systemctl enable --now leasehold")
    return host, Visitor(host.namespace, address)


def old_server(office, config=DNSMASQ):
    other = f"{office.lab.prefix}other"
    office.lab.add_namespace(other)
    office.lab.plug(other, "lan0", "lan", "192.168.1.1/24")
    if config == DNSMASQ6:
        office.lab.ip(other, "address", "add", "fd00:1::1/64", "dev", "lan0", "nodad")
        office.lab.link_local(other, "lan0")
    return OldServer(office.lab, other, "dnsmasq", config)


def test_nobody_gets_anything_without_the_code(office):
    host, owner = waiting(office)
    stranger, code = Visitor(host.namespace, "127.0.0.1"), last_link(host.log)[1]
    files = host.sh("find /var/lib/leasehold")
    routes = [(method.upper(), re.sub(r"\{\w+\}", "1", path))
              for path, methods in json.loads(pathlib.Path(ROOT, "docs/openapi.json").read_text())["paths"].items()
              for method in methods if path != "/v1/setup:enter"]
    answers = {path + method: stranger.ask(method, path) for method, path in routes}
    assert {key for key, (status, _) in answers.items() if status not in (401, 404, 503)} == \
        {"/GET", "/dashboard.cssGET", "/v1/setupGET"}
    assert answers["/v1/setupGET"][1] == {"stage": "waiting", "admitted": False, "port": 8443}
    for step in ("host", "found", "restore", "join", "review", "probe", "start"):
        stranger.post(f"/v1/setup/{step}", owner.account(), 401)
    assert stranger.ask("POST", "/v1/setup:enter", {"code": code}, Origin="https://other.example")[0] == 403
    for _ in range(10):
        assert "is wrong; take the last one" in stranger.enter("0000-0000-0000", 401)
    assert "try again in a minute" in stranger.enter(code, 429)
    assert host.sh("find /var/lib/leasehold") == files and host.sh("ss -Hlun") == ""
    assert "not set up yet; next step" in refused(host, "leasehold status")

    owner.enter(code.lower())
    assert {owner.ask(*route)[0] for route in routes} == {200, 401, 404, 422, 503}  # no handler runs without its node
    later = Visitor(host.namespace, owner.address)
    assert "used already; this node's log has a new one" in later.enter(code, 401)
    later.enter(last_link(host.log)[1])
    owner.post("/v1/setup/host", {}, 401)
    owner.ask("GET", "/v1/setup")
    unused, session = last_link(host.log)[1], later.cookie
    later.step("found", **later.account())
    later.sign_in()
    assert len(later.certificates) == 1  # so a browser warns once

    owner.cookie = session
    owner.enter(unused, 409)
    owner.post("/v1/setup/review", {}, 401)
    token = host.sh("leasehold token add desk --role operate").strip()
    assert owner.ask("POST", "/v1/setup/start", {}, Authorization=f"Bearer {token}")[0] == 403
    assert "has a node already" in later.refusal("found", **later.account())
    later.serve()
    assert wait_for(lambda: later.ask("POST", "/v1/setup/review", {})[0] == 409)
    assert host.try_(f"grep -r '{PASSWORD}' /var/lib/leasehold /run/server.log") == 1


def test_the_link_and_the_certificate_follow_the_address_of_the_host(office):
    def code_at(address):
        assert wait_for(lambda: last_link(host.log)[0].startswith(f"https://{address}:8443/")), host.log()
        visitor = Visitor(host.namespace, address)
        assert visitor.ask("GET", "/")[0] == 200
        assert b"\x87\x04" + socket.inet_aton(address) in visitor.certificates.pop()  # an iPAddress in DER
        return last_link(host.log)[1]

    host = machine(office, 1, "192.168.1.2")
    move = "ip address flush dev eth0; ip address add 192.168.1.{}/24 dev eth0".format
    host.sh("ip address flush dev eth0; systemctl enable --now leasehold")
    link, code = last_link(host.log)
    assert link.startswith("https://127.0.0.1:") and "event=setup-no-address" in host.log()
    host.sh(move(2))
    assert code_at("192.168.1.2") == code
    Visitor(host.namespace, "192.168.1.2").enter(code)
    host.sh(move(3))
    Visitor(host.namespace, "192.168.1.3").enter(code_at("192.168.1.3"))
    host.sh(f"systemctl stop leasehold; {move(4)}; systemctl start leasehold")
    Visitor(host.namespace, "192.168.1.4").enter(code_at("192.168.1.4"))


def test_each_mistake_and_interruption_can_be_tried_again(office):
    host, visitor = waiting(office)
    old_code = last_link(host.log)[1]
    host.sh("systemctl reload leasehold; systemctl restart leasehold")
    assert wait_for(lambda: last_link(host.log)[1] != old_code)
    visitor.enter(old_code, 401)
    visitor.enter(last_link(host.log)[1])
    for mistake, sentence in (({"now_ms": int(time.time() + 86400) * 1000}, "differs from your browser's; next step"),
                              ({"password": "short"}, "10 characters"), ({"cluster": "My Office"}, "name of a cluster"),
                              ({"address": "192.168.1.9"}, "lacks that address")):
        assert sentence in visitor.refusal("found", **visitor.account(**mistake))
    assert "token" in visitor.refusal("join", token="lhj1_cut")
    visitor.step("found", **visitor.account(now_ms=int(time.time()) * 1000))
    host.sh("systemctl restart leasehold")
    visitor.sign_in()
    assert "expected addresses of the subnet" in visitor.refusal("review", answers={"pool": "10.0.0.1-10.0.0.9"})
    assert "subnets" not in visitor.step("review", settings="networks: 7")
    visitor.refusal("start", settings="networks: 7", force=True)
    office.lab.ip(host.namespace, "route", "add", "default", "via", "192.168.1.1")
    with OldServer(office.lab, host.namespace, "dnsmasq", DNSMASQ):  # on this very host
        assert "still answers, at 192.168.1.2" in visitor.refusal("start", settings=visitor.step("review")["settings"])
    settings = visitor.serve()
    host.sh("mkdir /run/other; leasehold init --pair-serves-alone yes --config /run/other/node.yaml")
    assert "routers: [192.168.1.1]" in settings and settings == host.sh("cat /run/other/network.yaml")

    host.sh(f"leasehold node drain 1 --force; echo 1 >{HOME}/switching; systemctl restart leasehold")  # a power cut
    visitor.sign_in()
    assert "nodes may be drained" in visitor.refusal("start", settings="networks: 7")
    assert visitor.step("start", settings=settings, files=uploads({"b.json": ROUTERS["b.json"]}))["whole"]
    assert address_of(office, 11) == "192.168.1.199" and visitor.ask("GET", "/v1/setup")[1]["stage"] == "done"

    host.sh(f"systemctl stop leasehold; rm -r {HOME}")
    assert "has the data of a node" in refused(host, "timeout 30 leasehold serve")
    assert "has a node already" in refused(host, "leasehold setup")


def test_no_client_gets_the_address_of_an_old_lease_during_the_switch_over(office):
    """A new client asks for that address all the time. Other files make the import take a while."""
    host, visitor = waiting(office)
    visitor.found(host.log)
    others = {str(n): rest_lease(f"192.168.1.13{n}", f"02:00:00:00:01:0{n}") for n in range(5)}
    files = uploads({"a.rsc": ROUTERS["a.rsc"], **others, "standby.json": "[]\r\n", "a.json": ROUTERS["a.json"]})
    settings = visitor.step("review", files=files)["settings"]
    client = RawClient(office.lab, office.lab.add_client("new", "02:00:00:00:ab:01"))

    def ask():
        client.send(DISCOVER, [(50, bytes([192, 168, 1, 120]))])
        return client.receive(0.02, (OFFER,))
    with contextlib.closing(client), concurrent.futures.ThreadPoolExecutor() as pool:
        started = pool.submit(visitor.step, "start", settings=settings, files=files, force=True)
        offer = wait_for(ask, 4 * PATIENCE_S)
        assert started.result()["whole"] and offer.yiaddr != "192.168.1.120"
    assert address_of(office, 10) == "192.168.1.120"


def test_a_switch_over_whose_import_dies_twice_serves_nobody_until_it_succeeds(office):
    """The refusals of the first file fill the pipe of the command, which waits while the node's socket is taken away."""
    host, visitor = waiting(office)
    host.write("b.json", ROUTERS["a.json"])
    host.sh("for i in $(seq 2000); do echo 4000000000 02:00:00:00:00:05 10.0.$((i / 200)).$((i % 200 + 1)) '* *'; done >a.leases")
    for last in 150, 151:
        command = host.words(f"exec leasehold setup a.leases b.json --force --pool 192.168.1.100-192.168.1.{last}")
        setup = subprocess.Popen(command, stdin=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
        office.lab.processes.append(setup)
        assert any("refused" in line for line in setup.stderr)
        host.sh("mv /run/leasehold/api.sock /run/leasehold/away")
        assert "serves nobody; next step: try again" in setup.communicate(timeout=4 * PATIENCE_S)[1]
        host.sh("mv /run/leasehold/away /run/leasehold/api.sock")
        assert json.loads(host.sh("leasehold status --json"))["members"][0]["draining"]
        assert visitor.ask("GET", "/v1/setup")[1]["stage"] == "unfinished"
    host.sh("leasehold setup b.json --pool 192.168.1.100-192.168.1.152")
    assert address_of(office, 10) == "192.168.1.120" and visitor.ask("GET", "/v1/setup")[1]["stage"] == "done"


def test_the_switch_over_finds_dhcpv6_servers_and_says_where_it_cannot_look(office):
    host, visitor = waiting(office)
    visitor.found(host.log)
    office.lab.link_local(host.namespace, "eth0")
    only4 = "networks:\n- {name: guest, subnets: [{subnet: 10.7.0.0/24}]}\n- name: lan\n  subnets: [{subnet: 192.168.1.0/24}]\n"
    both = only4 + "  ipv6: {subnets: [{subnet: 'fd00:1::/64'}]}\n"
    with old_server(office, DNSMASQ6) as old:
        servers = wait_for(lambda: visitor.step("probe", settings=both)["servers"])
        assert servers == [f"{office.lab.link_local(old.namespace, 'lan0')} (DHCPv6)"]
        found = visitor.step("probe", settings=only4)
        assert found["servers"] == [] and [line.partition(",")[0] for line in found["report"]] == \
            ["guest: this node has no address there"]
    office.lab.set_ipv6(host.namespace, "eth0/disable_ipv6", 1)
    assert "whether another DHCPv6 server answers there is not known" in visitor.step("probe", settings=both)["report"][0]


def test_one_command_waits_for_the_old_server_and_its_backup_is_restored(office):
    """INSTALL.md. The restored node takes another by the environment, as a container does."""
    first = machine(office, 1, "192.168.1.2")
    second, visitor = waiting(office, 2)
    for name, text in (("router.rsc", ROUTERS["a.rsc"]), ("leases.json", ROUTERS["a.json"]), ("password", PASSWORD + "\n")):
        first.write(name, text)
    command = Page("guides/INSTALL.md").block("leasehold setup").strip() + \
        " --password-file password --notify http://127.0.0.1:8080/topic --cluster-name home"
    assert "--router6: the old server's" in refused(first, f"{command} --router6 fe80::1")
    with contextlib.closing(WebServer(first.namespace, 8080)) as receiver:
        with old_server(office):
            assert "still answers, at 192.168.1.1; next step" in refused(first, command)
            assert "would serve at once" in refused(second, "leasehold init")
        assert json.loads(first.sh("leasehold status --json"))["settings_version"] == 0 and receiver.requests
        assert "https://192.168.1.2:8443/" in first.sh(command)
    Visitor(first.namespace, "192.168.1.2").sign_in()
    assert address_of(office, 10) == "192.168.1.120"
    assert "set up already" in refused(first, command)
    first.sh("mkdir saved; leasehold snapshot rotate saved")

    backup = next(pathlib.Path(office.folder, "saved").glob("home*")).read_bytes()
    order = visitor.account(files=uploads({"backup": backup}))
    visitor.enter(last_link(second.log)[1])
    assert "still answers, at 192.168.1.2" in visitor.refusal("restore", **order)
    first.sh("systemctl stop leasehold")
    assert "truncated" in visitor.refusal("restore", **visitor.account(files=uploads({"backup": backup[:-9]}), force=True))
    assert "10 characters" in visitor.refusal("restore", **{**order, "password": "short"}, force=True, without_secrets=True)
    second.sh(f"cd {HOME}; touch restoring.yaml ../recovery.db; mkdir ../raft")  # what a power cut leaves of a restore
    visitor.step("restore", **order)
    visitor.sign_in()
    assert address_of(office, 10) == "192.168.1.120"
    assert "settings are made for two servers" in second.sh("leasehold status")
    third, _ = waiting(office, 3, f"LEASEHOLD_JOIN='{second.sh('leasehold node invite').strip()}'")
    assert wait_for(lambda: roles(second) == ["voter"] * 2), third.log()
    assert "settings are made for two servers" not in second.sh("leasehold status")


def test_a_backup_from_before_passwords_gets_one(office):
    host, visitor = waiting(office)
    visitor.enter(last_link(host.log)[1])
    backup = pathlib.Path(ROOT, "tests/released/0.4.0/backup").read_bytes()
    visitor.step("restore", **visitor.account(files=uploads({"backup": backup}), force=True))
    visitor.sign_in()


def test_a_wrong_token_in_the_environment_leaves_the_page_and_init_still_works(office):
    """Another program has port 8443."""
    host = machine(office, 1, "192.168.1.2")
    with contextlib.closing(WebServer(host.namespace, 8443)):
        host.sh("LEASEHOLD_JOIN=lhj1_cut systemctl start leasehold")
        assert last_link(host.log)[0].startswith("https://192.168.1.2:8444/") and "event=not-joined" in host.log()
        host.sh("leasehold init --web yes; leasehold status; grep :8444 /etc/leasehold/node.yaml")
    assert wait_for(lambda: serving(host) == [1]), host.log()
    lease(office, "one")
