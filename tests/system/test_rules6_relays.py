"""Rules 138 and 147 to 156 of tests/RFC.md as relays and routers see them, from three nodes that are all equal."""
import struct

import pytest
from conftest import serving_with_offline_ca
from dhcp6 import (CONFIRM, DNS_SERVERS, ECHO, IA_PD, IA_PREFIX, INFORMATION_REQUEST, INTERFACE_ID, NO_BINDING, PD_EXCLUDE,
                   REBIND, RELAY_FORW, RELAY_ID, RELAY_MESSAGE, RELAY_PORT, RELAY_REPL, RELAY_SUPPLIED, RELEASE, REMOTE_ID, RENEW,
                   REPLY, REQUEST, SOLICIT, SUBSCRIBER_ID, SUCCESS, USER_CLASS, duid_ll, encode, envelope, ia_na, ia_pd, is_in,
                   labels, oro, packed, u16s)
from lab import wait_for
from rawclient6 import IN_SITE, ON_LINK, Relay6
from rules6 import ask_octets, has_none_available, plugged_in

SETTINGS = """\
classes:
  - {name: business, match: {user-class: business}}
  - {name: fibre, match: {interface-id: {starts-with: fibre/}}}
networks:
  - name: lan
    ipv6:
      routes: kernel
      subnets: [{subnet: "2001:db8:77::/64"}]
      delegation: [{prefix: "2001:db8:7000::/40", length: 56}]
  - name: far
    ipv6:
      links: ["2001:db8:ffff:1::/64"]
      subnets: [{subnet: "2001:db8:1::/64"}]
      options: {dns-servers: ["2001:db8:1::53"]}
      delegation:
        - {prefix: "2001:db8:8000::/40", length: 56, exclude: 1}
        - {prefix: "2001:db8:8100::/40", length: 60, exclude: 10}
        - {prefix: "2001:db8:8200::/40", length: 48}
        - {prefix: "2001:db8:9000::/40", length: 56, classes: [business]}
        - {prefix: "2001:db8:9100::/40", length: 56, classes: [fibre]}
      reservations:
        - {interface-id: olt3/1/7, prefixes: ["2001:db8:a001::/48"]}
        - {remote-id: line-2, prefixes: ["2001:db8:a002::/48"]}
        - {subscriber-id: anna, prefixes: ["2001:db8:a003::/48"]}
        - {relay-id: "0x00030001020000000004", prefixes: ["2001:db8:a004::/48"]}
        - {interface-id: olt3/1/8, prefixes: ["2001:db8:8000:ff00::/56"]}
  - name: guarded
    ipv6: {relays: ["2001:db8:77::e0/124"], subnets: [{subnet: "2001:db8:2::/64"}]}
  - name: few-addresses
    ipv6: {subnets: [{subnet: "2001:db8:3::/64", range: "::100-::100"}], delegation: [{prefix: "2001:db8:b000::/48", length: 64}]}
  - name: few-prefixes
    ipv6: {subnets: [{subnet: "2001:db8:4::/64"}], delegation: [{prefix: "2001:db8:c000::/54", length: 56}]}
  - name: prefixes-alone
    ipv6: {links: ["2001:db8:5::/64"], delegation: [{prefix: "2001:db8:d000::/56", length: 56}]}
  - name: lines
    ipv6: {limits: {leases-per-circuit: 2}, subnets: [{subnet: "2001:db8:6::/64"}]}
"""
FAR, GUARDED, FEW_ADDRESSES, FEW_PREFIXES, PREFIXES_ALONE, LINES = (f"2001:db8:{n}::1" for n in range(1, 7))
ENTERPRISE = struct.pack("!I", 32473)  # for examples (RFC 5612)
lab = serving_with_offline_ca(SETTINGS, families="6")
site = plugged_in()


def chain(site, *links, options=()):
    """A client behind relays with these link-addresses, the nearest first."""
    relays = [Relay6(site, link, [(INTERFACE_ID, b"port%d" % n), *options]) for n, link in enumerate(links)]
    relays[-1].inner = relays[:-1]
    return site.client(via=relays[-1])


def subnet_of(reply):
    return ":".join(reply.addresses[0].split(":")[:3])


def length_of(prefix):
    return int(prefix.split("/")[1])


@pytest.mark.parametrize("links, subnet", [
    ([FAR], "2001:db8:1"), (["2001:db8:ffff:1::1"], "2001:db8:1"), ([FAR, FEW_PREFIXES], "2001:db8:1"),
    (["::", FAR], "2001:db8:1"), ([FAR, "::"], "2001:db8:1"), (["::", FAR, FEW_PREFIXES], "2001:db8:1"),
    (["2001:db8:77::fe"], "2001:db8:77")])
def test_rule_147_the_link_is_the_innermost_link_address_that_is_not_0(site, links, subnet):
    assert subnet_of(chain(site, *links).obtain()) == subnet


@pytest.mark.parametrize("links", [["2001:db8:dead::1", FAR], ["fe80::20:1"], ["fe80::20:1", FAR], ["::"]])
def test_rule_147_a_client_of_an_unknown_link_gets_nothing(site, links):
    client = chain(site, *links)
    assert site.is_dropped(client, client.build(SOLICIT, ia_na()))


def test_rule_147_every_kind_of_message_comes_through_relays(site):
    client = chain(site, FAR, "::")
    had = client.obtain(ia_na(), ia_pd())
    for reply in (client.renew(), client.rebind()):
        assert (reply.addresses, reply.prefixes) == (had.addresses, had.prefixes)
    assert client.ask(INFORMATION_REQUEST, oro(DNS_SERVERS)).get(DNS_SERVERS) == packed("2001:db8:1::53")
    for reply in (client.ask(CONFIRM, had.na.again()), client.decline(), client.ask(RELEASE, had.pd.again())):
        assert (reply.type, reply.status, len(reply.envelopes)) == (REPLY, SUCCESS, 2) and not any(ia.status for ia in reply.ias)


@pytest.mark.parametrize("source, group", [(None, IN_SITE), (None, ON_LINK), ("fe80::147", ON_LINK)])
def test_rule_147_a_relay_may_send_to_all_servers(site, source, group):
    relay = Relay6(site, FAR, address=source)
    relay.servers = [group]
    reply = site.client(via=relay).obtain()
    assert subnet_of(reply) == "2001:db8:1" and (reply.destination, reply.ports) == (relay.address, (547, 547))


def test_rule_147_a_relay_may_know_one_node_only(site):
    clients = [site.client(link=FAR) for _ in range(6)]
    for client in clients:
        client.via.servers = client.via.servers[:1]
        client.send(REQUEST, ia_na())
    assert all(ask_octets(client, client.build(REQUEST, ia_na())).addresses for client in clients)


@pytest.mark.parametrize("depth", [1, 2, 9])
def test_rule_148_the_reply_has_the_same_envelopes(site, depth):
    client = chain(site, FAR, *["::"] * (depth - 1), options=[(REMOTE_ID, ENTERPRISE + b"x"), (999, b"x")])
    relays = [*client.via.inner, client.via]
    peers = [client.link_local] + [relay.address for relay in relays]
    wanted = [(RELAY_REPL, n, r.link, peers[n], b"port%d" % n, [RELAY_MESSAGE, INTERFACE_ID]) for n, r in enumerate(relays)]
    for reply in (client.solicit(), client.request()):
        assert [(e.type, e.hops, e.link, e.peer, e.get(INTERFACE_ID), sorted(e.codes)) for e in reply.envelopes] == wanted[::-1]
        assert (reply.destination, reply.ports) == (client.via.address, (547, 547))


def test_rule_148_a_relay_gets_back_what_its_option_43_names(site):
    options = [(REMOTE_ID, ENTERPRISE + b"x"), (SUBSCRIBER_ID, b"y"), (999, b"z"), (INTERFACE_ID, bytes(range(200))),
               (ECHO, u16s(REMOTE_ID, 999, 998, INTERFACE_ID, RELAY_MESSAGE))]
    inner = Relay6(site, FAR, options)
    outer, echoed = site.client(via=Relay6(site, "::", options[:2], inner=[inner])).obtain().envelopes
    assert outer.codes == [RELAY_MESSAGE] and sorted(echoed.codes) == [RELAY_MESSAGE, INTERFACE_ID, REMOTE_ID, 999]
    assert all(echoed.get(code) == value for code, value in options if code in echoed.codes)


def test_rule_117_a_relay_is_answered_at_its_own_port_if_it_says_so(site):
    for options, port in (([], 547), ([(RELAY_PORT, u16s(0))], 40547), ([(RELAY_PORT, u16s(1234))], 40547)):
        client = site.client(link=FAR, relay_options=options)
        client.via.port = 40547
        reply = client.obtain()
        assert reply.ports == (547, port) and reply.envelopes[0].get(RELAY_PORT) == dict(options).get(RELAY_PORT)


def test_rule_149_more_than_nine_envelopes_are_dropped(site):
    for depth in (10, 40):
        client = chain(site, FAR, *["::"] * (depth - 1))
        assert site.is_dropped(client, client.build(SOLICIT, ia_na()))


def test_rule_149_a_relay_with_an_address_of_ours_is_a_loop(site):
    for node in site.running():
        client = site.client(via=Relay6(site, "::", inner=[Relay6(site, FAR, address=node.address6)]))
        client.via.servers = [node.address6]
        assert site.is_dropped(client, client.build(SOLICIT, ia_na(), elapsed=60))


def test_rule_149_only_the_relays_of_the_settings_are_answered(site):
    assert site.client(via=Relay6(site, GUARDED, address="2001:db8:77::e1")).obtain().addresses
    client = site.client(link=GUARDED)
    assert site.is_dropped(client, client.build(SOLICIT, ia_na()))


SPOILT = {
    "no message": lambda inner: envelope(inner, FAR)[:34],
    "an empty message": lambda inner: envelope(b"", FAR),
    "half a head": lambda inner: envelope(inner, FAR)[:20],
    "a message longer than its envelope": lambda inner: envelope(inner + encode([(999, b"")]), FAR)[:-4],
    "an option longer than its envelope": lambda inner: envelope(inner, FAR) + u16s(INTERFACE_ID, 9),
    "a reply outside": lambda inner: bytes([RELAY_REPL]) + envelope(inner, FAR)[1:],
    "a reply inside": lambda inner: envelope(bytes([RELAY_REPL]) + envelope(inner, FAR)[1:], FAR),
    "half an envelope inside": lambda inner: envelope(bytes([RELAY_FORW]) + inner[1:30], FAR),
}


@pytest.mark.parametrize("what", SPOILT)
def test_rule_102_a_spoilt_envelope_is_dropped(site, what):
    client = site.client(link=FAR)
    client.via.send(SPOILT[what](client.build(SOLICIT, ia_na())))
    site.expect_silence(client)


@pytest.mark.parametrize("kind", [SOLICIT, REQUEST, RENEW, REBIND, RELEASE])
def test_rule_150_what_comes_through_two_relays_is_answered_through_both(site, kind):
    relays = [Relay6(site, link, [(INTERFACE_ID, link.encode())]) for link in (FAR, "2001:db8:1::2")]
    is_new = kind in (SOLICIT, REQUEST)
    client = site.client(via=relays[0]) if is_new else site.bound(ia_na(), ia_pd(), via=relays[0])
    client.new_transaction()
    ias = [ia_na(), ia_pd()] if is_new else client.held()
    for client.via in relays:
        client.send(kind, *ias)
    replies = {}
    while len(replies) < 2:
        reply = client.receive()
        replies[reply.destination] = reply
    for relay in relays:
        assert replies[relay.address].envelopes[0].get(INTERFACE_ID) == relay.link.encode()
    assert len({(*reply.addresses, *reply.prefixes, reply.status) for reply in replies.values()}) == 1
    assert kind == RELEASE or reply.addresses and reply.prefixes


def test_rule_151_a_relay_can_supply_only_what_is_listed_for_it(site):
    erp_domain, sip_servers, other = 65, 22, packed("2001:db8::bad")
    supplied = [(erp_domain, labels("erp.example.")), (DNS_SERVERS, other), (sip_servers, other)]
    client = site.client(link=FAR, relay_options=[(RELAY_SUPPLIED, encode(supplied))])
    reply = client.solicit(ia_na(), oro(erp_domain, DNS_SERVERS, sip_servers))
    assert (reply.get(erp_domain), reply.get(DNS_SERVERS)) == (labels("erp.example."), packed("2001:db8:1::53"))
    assert sip_servers not in reply.codes and RELAY_SUPPLIED not in reply.codes
    assert erp_domain not in site.client(link=FAR).solicit(ia_na(), oro(erp_domain), (RELAY_SUPPLIED, encode(supplied))).codes


@pytest.mark.parametrize("option, prefix", [
    ((INTERFACE_ID, b"olt3/1/7"), "2001:db8:a001::/48"), ((REMOTE_ID, ENTERPRISE + b"line-2"), "2001:db8:a002::/48"),
    ((SUBSCRIBER_ID, b"anna"), "2001:db8:a003::/48"), ((RELAY_ID, duid_ll(bytes([2, 0, 0, 0, 0, 4]))), "2001:db8:a004::/48")],
    ids=["interface", "remote", "subscriber", "relay"])
def test_rule_152_a_reservation_goes_by_what_the_relay_says(site, option, prefix):
    assert prefix not in site.client(link=FAR, extra=[option]).solicit(ia_pd(1, prefix)).prefixes, "a client cannot say it"
    inner = Relay6(site, FAR, [option])
    client = site.bound(ia_pd(), via=Relay6(site, "::", [(INTERFACE_ID, b"uplink")], inner=[inner]))
    assert client.last.prefixes == [prefix] == client.renew().prefixes


def test_rule_152_a_class_goes_by_it_too_and_the_lease_stores_it(site):
    client = site.bound(ia_pd(), link=FAR, relay_options=[(INTERFACE_ID, b"fibre/9"), (SUBSCRIBER_ID, b"ben")])
    address, = [prefix.split("/")[0] for prefix in client.last.prefixes if is_in(prefix, "2001:db8:9100::/40")]
    assert site.sql(f"select interface_id, subscriber_id from leases6 where address = '{address}'") == [("fibre/9", "ben")]


def test_rule_152_a_line_has_as_many_leases_as_its_limit_allows(site):
    def on(line):
        return site.client(link=LINES, relay_options=[(INTERFACE_ID, line)])
    assert on(b"a").obtain().addresses and on(b"a").obtain().addresses
    third = on(b"a")
    third.send(REQUEST, ia_na())
    assert on(b"b").obtain().addresses
    assert site.sql("select count(*) from active_leases6 where network = 'lines'") == [(3,)]


@pytest.mark.parametrize("length, excluded", [(56, b"\x40\x01"), (60, b"\x40\xa0"), (48, None)])
def test_rule_153_the_prefix_of_the_link_is_told_to_who_asks_for_it(site, length, excluded):
    client = site.client(link=FAR, extra=[oro(PD_EXCLUDE)])
    for reply in (client.solicit(ia_pd(1, f"::/{length}")), client.request(), client.renew(), client.rebind()):
        assert reply.pd.leases[0].get(PD_EXCLUDE) == excluded and PD_EXCLUDE not in reply.codes
    client.extra = []
    assert not client.renew().pd.leases[0].codes
    as_told = (IA_PD, reply.pd.raw[:12] + encode([(IA_PREFIX, reply.pd.leases[0].raw)]))
    assert not any(ia.status for ia in client.ask(RELEASE, as_told).ias) and site.settle()
    assert client.renew().pd.status == NO_BINDING


@pytest.mark.parametrize("wish, length", {0: 56, 56: 56, 60: 60, 48: 48, 52: 48, 59: 56, 64: 60, 128: 60, 32: 48}.items())
def test_rule_154_a_client_gets_the_length_that_it_asks_for_or_the_nearest(site, wish, length):
    prefix, = site.client(link=FAR).obtain(ia_pd(1, f"::/{wish}")).prefixes
    assert length_of(prefix) == length and is_in(prefix, "2001:db8:8000::/38")


def test_rule_154_a_client_gets_the_prefix_that_it_names_if_that_is_free(site):
    assert site.bound(ia_pd(1, "2001:db8:8015:400::/56"), link=FAR).last.prefixes == ["2001:db8:8015:400::/56"]
    for named in ("2001:db8:8015:400::/56", "2001:db8:8015:410::/60", "2001:db8:8015::/48", "2001:db8:8000:ff00::/56",
                  "2001:db8:dead::/56", "2001:db8:7000::/56", "2001:db8:9000::/56", "2001:db8:8015:401::/56", "::/200"):
        given, = site.client(link=FAR).ask(REQUEST, ia_pd(1, named)).prefixes
        assert given not in (named, "2001:db8:8015:400::/56") and is_in(given, "2001:db8:8000::/38")


def test_rule_154_a_pool_for_a_class_goes_first(site):
    client = site.bound(ia_pd(), link=FAR, extra=[(USER_CLASS, u16s(5) + b"other" + u16s(8) + b"business")])
    assert is_in(client.last.prefixes[0], "2001:db8:9000::/40")


@pytest.mark.parametrize("kind", [RENEW, REBIND])
def test_rule_138_another_length_comes_beside_the_prefix_that_a_router_has(site, kind):
    client = site.bound(ia_pd(1, "::/60"), link=FAR)
    old, = client.last.prefixes
    assert client.ask(kind, ia_pd(1, old, "::/60")).prefixes == [old]
    for _ in range(2):
        reply = client.ask(kind, ia_pd(1, *client.last.prefixes, "::/56"))
        leases = {length_of(lease.text): lease for lease in reply.pd.leases}
        assert len(reply.pd.leases) == 2 and (leases[60].text, leases[60].preferred) == (old, 0) and leases[60].valid > 0
        assert leases[56].preferred > 0 and reply.pd.t1 > 0


def test_rule_155_who_gets_no_address_still_gets_its_prefix(site):
    site.bound(link=FEW_ADDRESSES)
    client = site.client(link=FEW_ADDRESSES)
    for reply in (client.solicit(ia_na(), ia_pd()), client.request(), client.renew()):
        assert has_none_available(reply, reply.na) and length_of(reply.prefixes[0]) == 64


def test_rule_155_who_gets_no_prefix_still_gets_its_address(site):
    prefixes = {site.bound(ia_pd(), link=FEW_PREFIXES).last.prefixes[0] for _ in range(4)}
    assert len(prefixes) == 4 and all(is_in(prefix, "2001:db8:c000::/54") for prefix in prefixes)
    client = site.client(link=FEW_PREFIXES)
    for reply in (client.solicit(ia_na(), ia_pd()), client.request(), client.renew()):
        assert has_none_available(reply, reply.pd) and reply.addresses


def test_rule_156_a_released_prefix_is_free_at_once(site):
    first = site.bound(ia_pd(), link=PREFIXES_ALONE)
    second = site.client(link=PREFIXES_ALONE)
    assert not second.obtain(ia_pd()).prefixes
    assert first.release().status == SUCCESS and site.settle()
    assert second.obtain(ia_pd()).prefixes == ["2001:db8:d000::/56"]


def test_rule_156_its_route_goes_on_every_node(site):
    client = site.bound(ia_pd())
    prefix, = client.last.prefixes
    assert wait_for(lambda: all(node.routes6().get(prefix) == client.link_local for node in site.running()))
    assert client.release().status == SUCCESS
    assert wait_for(lambda: not any(prefix in node.routes6() for node in site.running()))
