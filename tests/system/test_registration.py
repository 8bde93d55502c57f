"""Hosts register the addresses that they have made themselves (RFC 9686), and operators find them."""
import json
import re
import struct

import pytest
from browser import MARKUP, Browser
from conftest import ask_for_text, no_crash, usual_lab
from dhcp6 import (ADDR_REG_ENABLE, ADDR_REG_INFORM, ADDR_REG_REPLY, CLIENT_ID, IA_ADDRESS, INFORMATION_REQUEST, INTERFACE_ID,
                   SERVER_ID, duid_ll, encode, oro, packed)
from https import add_tokens
from lab import LAN, LAN6, wait_for
from openapi import check
from rawclient import ACK, RawClient, new_mac
from rules6 import plugged_in

SETTINGS = f"""\
names: {{zone: home.arpa}}
networks:
  - name: lan
    subnets: [{{subnet: {LAN}.0/24, conflict-detection: no, pools: [{{range: {LAN}.100-{LAN}.200}}]}}]
    ipv6: {{registration: named, subnets: [{{subnet: "{LAN6}::/64"}}, {{subnet: "fd77::/64"}}]}}
  - name: far
    ipv6: {{registration: yes, subnets: [{{subnet: "2001:db8:9::/64"}}]}}
"""
site = plugged_in()


@pytest.fixture(scope="module")
def lab():
    with usual_lab(families="46") as made:
        add_tokens(made.nodes[1])
        made.start(SETTINGS)
        yield made
        no_crash(made)


def phone(site, **how):
    """Like Android, it has its MAC address in its DUID, and sends no name."""
    mac = new_mac()
    return site.client(mac=mac, duid=duid_ll(mac), **how)


def register(site, host, address, valid=3600):
    """Returns the reply once the change is stored. A node that is briefly without quorum answers, and stores it later."""
    option = packed(address) + struct.pack("!II", valid // 3, valid) + encode([(65000, b"kept")])
    host.link_local = address

    def once():
        reply = host.ask(ADDR_REG_INFORM, (IA_ADDRESS, option))
        assert reply.type == ADDR_REG_REPLY and reply.get(IA_ADDRESS) == option
        owners = site.sql(f"select hw_address from registrations where address = '{address}'")
        return owners == [(host.hw_address,)] * (valid > 0) and reply
    reply = wait_for(once)
    assert reply
    return reply


def ask(lab, path):
    code, headers, text = ask_for_text(lab.nodes[1], "GET", f"/v1/{path}")
    assert code == 200, text
    check("GET", f"/v1/{path}", code, headers, text)
    return json.loads(text)


def test_rule_173_the_reply_goes_to_the_registered_address_even_without_a_route(site):
    host = phone(site)
    assert host.ask(INFORMATION_REQUEST, oro(ADDR_REG_ENABLE)).get(ADDR_REG_ENABLE) == b""
    reply = register(site, host, "fd77::a:1")
    assert (reply.destination, reply.ports) == ("fd77::a:1", (547, 546))
    assert reply.get(CLIENT_ID) == host.duid and reply.get(SERVER_ID)


def test_rule_173_the_reply_goes_back_through_the_relay(lab, site):
    host = phone(site, link="2001:db8:9::1", relay_options=[(INTERFACE_ID, MARKUP.encode())])
    reply = register(site, host, "2001:db8:9::a:2")
    assert (reply.destination, reply.ports) == (host.via.address, (547, 547))
    [envelope] = reply.envelopes
    assert (envelope.link, envelope.peer) == ("2001:db8:9::1", "2001:db8:9::a:2")
    machine = ask(lab, "machines/2001:db8:9::a:2")
    assert (machine["hw_address"], machine["network"], machine["port"]) == (host.hw_address, "far", MARKUP)


def test_rule_172_the_log_and_the_history_tell_who_had_an_address(lab, site):
    first, second, address = phone(site), phone(site), f"{LAN6}::a:3"
    register(site, first, address)
    register(site, second, address)
    register(site, second, address, 0)
    duids = "|".join(host.duid.hex(":") for host in (first, second))
    assert wait_for(lambda: re.search(f"reason=REGISTERED[A-Z_]* client=({duids}) address={address}", site.logs()))
    rows = ask(lab, f"history?address={address}")["history"]
    assert {(row["kind"], row["hw_address"], row["reason"]) for row in rows} >= {
        ("registered", second.hw_address, "released"), ("registered", first.hw_address, "taken")}
    then = lab.nodes[1].ctl("who", address, "--at", rows[-1]["started_at"])
    assert first.hw_address in then and second.hw_address not in then
    assert "unregistered" in [entry["kind"] for entry in ask(lab, f"machines/{first.hw_address}/story")["story"]]


def test_the_views_and_lists_of_leases_have_no_registrations(lab, site):
    register(site, phone(site), f"{LAN6}::a:4")
    for view in "leases6", "history6", "addresses":
        assert site.sql(f"select address from {view} where address like '%::a:_'") == []
    assert ask(lab, f"leases?address={LAN6}::a:4")["leases"] == []


def test_a_phone_is_one_client_with_its_ipv4_lease(lab, site):
    host, address, node = phone(site), f"{LAN6}:0:1234:5678:9abc:def0", lab.nodes[1]
    register(site, host, address)
    assert ask(lab, f"machines/{address}")["address"] is None
    four = RawClient(lab, site.namespace, mac=host.mac)
    four.extra = [(12, b"pixel")]
    assert four.obtain().type == ACK
    four.close()
    site.bound()  # an IPv6 lease moves the registrations in the API's cache
    machine = ask(lab, f"machines/{address}")
    [row] = machine["registrations"]
    assert (machine["name"], machine["address"], machine["leases6"]) == ("pixel", four.address, [])
    assert row["dns_name"] == "pixel.home.arpa"
    columns = [column for column in row if "_at" not in column]
    assert site.sql(f"select {', '.join(columns)} from registrations where address = '{address}'") == [
        tuple(row[column] for column in columns)]
    assert [m["name"] for m in ask(lab, f"search?text={address}")["machines"]] == ["pixel"]
    assert f"{address} (registered)" in node.ctl("who", "pixel")
    with Browser(node.namespace, lab.folder) as browser:
        browser.enter(node, "admin")
        browser.go(f"machine/{host.hw_address}")
        browser.sees(four.address, f"Registered {address}", "pixel.home.arpa")
        browser.looks_right("registered")


def test_rule_175_the_leader_ends_a_registration_that_has_expired(site):
    host = phone(site)
    host.link_local, reasons = "fd77::a:6", "select reason from address_history6 where address = 'fd77::a:6'"
    brief = IA_ADDRESS, packed("fd77::a:6") + struct.pack("!II", 1, 1)
    assert wait_for(lambda: host.ask(ADDR_REG_INFORM, brief) and site.sql(reasons))
    assert wait_for(lambda: ("expired",) in site.sql(reasons))


def test_registrations_outlast_a_node_and_reach_it_when_it_returns(lab, site):
    register(site, phone(site), "fd77::a:7")
    node = lab.nodes[3]
    node.kill()
    register(site, phone(site), "fd77::a:8")
    node.start()
    assert wait_for(lambda: node.sql("select count(*) from registrations where address in ('fd77::a:7', 'fd77::a:8')") == [(2,)])
    assert "digest-differs" not in site.logs()
