"""An operator asks whether a client is on, and wakes it: by the API, the commands and the client's page."""
import contextlib
import json
import socket
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from browser import Browser
from commands import ctl, do
from conftest import ask_for_text, equal_rows, no_crash, offline_ca_lab
from https import JSON, ask, offer
from lab import PATIENCE_S, Inside
from openapi import check
from witness import make_witness

NAS, DESK, THIEF, FAR, PRINTER, ROAMER = (f"02:00:00:00:70:0{n}" for n in range(1, 7))
NAS4, NAS6, DESK4, FAR4, PRINTER4 = "192.168.77.110", "2001:db8:77::110", "192.168.77.111", "10.9.0.110", "192.168.77.20"
SETTINGS = f"""\
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{{range: 192.168.77.100-192.168.77.200}}]
        reservations:
          - {{hw-address: "{PRINTER}", address: {PRINTER4}, hostname: printer}}
          - {{client-id: "0a0b0c", hostname: by-id}}
    ipv6: {{subnets: [{{subnet: "2001:db8:77::/64"}}]}}
  - name: far
    subnets: [{{subnet: 10.9.0.0/24, pools: [{{range: 10.9.0.100-10.9.0.200}}]}}]
"""


def lease(address, mac, **more):
    return {"address": address, "hw_address": mac, "expires_at_ms": int(time.time() + 3600) * 1000, **more}


@pytest.fixture(scope="module")
def lab():
    """Nodes 1 and 2 are on the LAN, and node 3 is a witness. The network `far` is behind a router."""
    with offline_ca_lab(families="46") as made:
        made.node = made.nodes[1]
        made.add_bridge("far")
        made.add_router("far", "far", "192.168.77.254", "10.9.0.1/24")
        make_witness(made.nodes[3])
        offer(made.node)
        made.start(SETTINGS)
        made.nas, made.far = made.add_client("nas", NAS), made.add_client("far", FAR, "far")
        made.thief = made.add_client("thief", THIEF)
        made.ip(made.nas, "address", "add", f"{NAS4}/24", "dev", "eth0")
        made.ip(made.nas, "address", "add", f"{NAS6}/64", "dev", "eth0", "nodad")
        made.ip(made.far, "address", "add", f"{FAR4}/24", "dev", "eth0")
        made.ip(made.far, "route", "add", "default", "via", "10.9.0.1")
        leases = [
            lease(NAS4, NAS, hostname="nas"), lease(NAS6, NAS, duid="00030001" + NAS.replace(":", ""), iaid=1),
            lease(DESK4, DESK, hostname="desk"), lease(FAR4, FAR, hostname="far-pc"),
            lease("192.168.77.112", ROAMER), lease("10.9.0.112", ROAMER)]
        assert ask_for_text(made.node, "POST", "/v1/leases:import", json.dumps({"leases": leases}))[0] == 200
        made.limited = made.node.ctl("token", "add", "far", "--role", "operate", "--networks", "far").strip()
        assert equal_rows(made)
        yield made
        no_crash(made)


def post(lab, client, act, status=200, token=None):
    path = f"/v1/machines/{client}:{act}"
    code, headers, text = ask(lab.node, "POST", path, token or lab.node.tokens["operate"], headers=JSON)
    assert code == status, text
    check("POST", path, code, headers, text)
    return json.loads(text)


def probed(said):
    return said["result"], [(p["address"], p["by"], p["result"], p["hw_address"]) for p in said["probes"]]


@contextlib.contextmanager
def capture(namespace):
    """Yields a function that returns the sender and the target of the next Wake-on-LAN frame on the host's cable."""
    with Inside(namespace):
        tap = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(0x0800))
        listener = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)

    def next_wake():
        while (frame := tap.recv(2000))[23] != socket.IPPROTO_UDP or frame[36:38] != b"\0\x09":
            pass
        mac = frame[48:54]
        assert frame[:6] == b"\xff" * 6 and frame[42:] == b"\xff" * 6 + mac * 16
        assert listener.recv(2000) == frame[42:], "the kernel accepts its headers and checksums"
        return socket.inet_ntoa(frame[26:30]), mac.hex(":")

    with tap, listener:
        listener.bind(("", 9))
        tap.settimeout(PATIENCE_S)
        listener.settimeout(PATIENCE_S)
        yield next_wake


def test_a_client_answers_in_both_families_and_behind_a_router(lab):
    assert probed(post(lab, NAS, "probe")) == ("answers", [(NAS4, "arp", "answers", NAS), (NAS6, "nd", "answers", NAS)])
    assert probed(post(lab, FAR, "probe")) == ("answers", [(FAR4, "ping", "answers", None)])
    assert do(lab.node, "who", "NAS", "--probe").splitlines()[-1] == "It is on: its address answers."
    assert json.loads(do(lab.node, "who", "--hw-address", FAR, "--probe", "--json"))["result"] == "answers"


def test_neither_silence_nor_another_host_changes_anything(lab):
    def state():
        return lab.node.sql("select address, state, hw_address, expires_at from leases order by 1")

    before = state()
    assert probed(post(lab, DESK, "probe")) == ("no-answer", [(DESK4, "arp", "no-answer", None)])
    for address in (DESK4, PRINTER4):
        lab.ip(lab.thief, "address", "add", f"{address}/24", "dev", "eth0")
    assert probed(post(lab, DESK, "probe")) == ("other-host", [(DESK4, "arp", "other-host", THIEF)])
    assert probed(post(lab, PRINTER, "probe")) == ("other-host", [(PRINTER4, "arp", "other-host", THIEF)])
    lab.ip(lab.thief, "-4", "address", "flush", "dev", "eth0")
    do(lab.node, "lease", "label", DESK4, "desk")  # a quarantine would be in the log before this
    assert state() == before


def test_a_witness_does_not_report_silence(lab):
    said = json.loads(do(lab.nodes[3], "who", NAS4, "--probe", "--json"))
    assert probed(said) == ("unknown", [(NAS4, None, "unknown", None), (NAS6, None, "unknown", None)])


def test_the_packet_appears_on_the_link_whichever_node_is_asked(lab):
    with capture(lab.nas) as next_wake:
        [packet] = post(lab, NAS, "wake")["packets"]
        assert (packet["node"], packet["network"], packet["command"]) == (1, "lan", None)
        assert next_wake() == (lab.node.address, NAS)
        assert "has sent" in do(lab.nodes[2], "client", "wake", "printer")  # it has never had a lease
        assert next_wake() == (lab.nodes[2].address, PRINTER)
        [packet] = json.loads(do(lab.nodes[3], "client", "wake", DESK4, "--json"))["packets"]
        assert next_wake() == (lab.nodes[packet["node"]].address, DESK) and "was told to send" in packet["text"]


def test_behind_a_router_the_command_for_it_is_shown(lab):
    code, out, err = ctl(lab.node, "client", "wake", "far-pc")
    assert (code, out.splitlines()[-1]) == (1, f"/tool wol interface=INTERFACE mac={FAR}") and "no packet was sent" in err


def test_what_names_no_client_or_no_mac_address_is_refused(lab):
    for words in (("client", "wake", "print"), ("who", "192.168.77.11", "--probe")):
        code, out, err = ctl(lab.node, *words)
        assert (code, out) == (1, "") and "whole name" in err
    assert ctl(lab.node, "who", "nas", "--probe", "--at", "now")[0] == 2
    assert "no MAC address" in post(lab, "0a0b0c", "wake", 409)["detail"]
    assert "no address" in post(lab, "0a0b0c", "probe", 409)["detail"]


def test_a_role_reaches_only_its_own_networks(lab):
    with capture(lab.nas) as next_wake:
        for act in ("probe", "wake"):
            post(lab, NAS, act, 403, lab.node.tokens["read"])
            assert "is in the network lan" in post(lab, NAS, act, 403, lab.limited)["detail"]
        assert [p["network"] for p in post(lab, ROAMER, "wake", token=lab.limited)["packets"]] == ["far"]
        assert [p["address"] for p in post(lab, ROAMER, "probe", token=lab.limited)["probes"]] == ["10.9.0.112"]
        post(lab, DESK, "wake")
        assert next_wake()[1] == DESK, "none has come before it"


def test_the_page_of_a_client_asks_and_wakes(lab):
    with Browser(lab.node.namespace, lab.folder) as page, capture(lab.nas) as next_wake:
        page.enter(lab.node, "operate", f"machine/{NAS}")
        page.sees("Is it on?")
        page.looks_right("client")
        page.click("Is it on?")
        page.sees("It is on", "ARP: answers", "Neighbour discovery: answers")
        page.looks_right("is-it-on")
        page.click("Close")
        page.click("Wake")
        page.sees("has sent the wake-up packet")
        assert next_wake() == (lab.node.address, NAS)
        page.click("Close")
        page.go(f"machine/{FAR}")
        page.sees("far-pc")
        page.click("Wake")
        page.sees(f"/tool wol interface=INTERFACE mac={FAR}")
        page.looks_right("wake")
        page.enter(lab.node, "read", f"machine/{NAS}")
        page.sees(NAS4)
        page.misses("Is it on?", "Wake")


def test_a_node_stops_cleanly_during_a_probe(lab):
    node = lab.nodes[2]
    with Inside(lab.nas):
        tap = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(0x0806))
    with tap, ThreadPoolExecutor() as pool:
        tap.settimeout(PATIENCE_S)
        pool.submit(ctl, node, "who", DESK, "--probe")
        while tap.recv(100)[24:28] != socket.inet_aton(DESK4):
            pass
        assert node.stop() == 0
    node.start()
    lab.wait_until_serving()
