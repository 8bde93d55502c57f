"""Rules 101 to 118 of tests/RFC.md as a client sees them, from three nodes that are all equal."""
import re

import pytest
from campus6 import FOREVER, FULL, LONG, OPTIONS, SETTINGS, STRANGER, TWIN, both, bound_rows
from chance import chance
from conftest import ask_for_text, serving
from dhcp6 import (ADVERTISE, BOOT_FILE_URL, CLIENT_ID, CONFIRM, DECLINE, DNS_SERVERS, DOMAIN_SEARCH, IA_ADDRESS, IA_NA, IA_PD,
                   IA_PREFIX, IA_TA, INFORMATION_REQUEST, NEVER, REBIND, RELEASE, RENEW, REPLY, REQUEST, SERVER_ID, SOLICIT,
                   SOL_MAX_RT, UNICAST, duid_ll, duid_llt, encode, ia_na, ia_pd, labels, message, oro, packed, u16s)
from lab import wait_for
from rawclient import new_mac
from rules6 import ask_octets, plugged_in

lab = serving(SETTINGS, families="46")
site = plugged_in()


# -- reading

@pytest.mark.parametrize("kind", [0, ADVERTISE, REPLY, 10, 13, 15, 20, 37, 255])
def test_rule_101_a_type_that_no_client_sends_is_dropped(site, kind):
    def counted():
        metrics = ask_for_text(site.lab.nodes[1], "GET", "/metrics")[2]
        return sum(map(int, re.findall(r'^leasehold_exchanges_total{kind="none",.*family="6"} (\d+)', metrics, re.M)))
    client, before = site.client(), counted()
    assert site.is_dropped(client, client.build(kind, ia_na()))
    assert wait_for(lambda: counted() == before + 1)


SPOILT = {
    "an option longer than the message": u16s(999, 5) + b"four",
    "half the head of an option": u16s(999),
    "an IA_NA without its times": encode([(IA_NA, bytes(11))]),
    "an IA_PD without its times": encode([(IA_PD, bytes(4))]),
    "an address longer than its IA": encode([(IA_NA, bytes(12) + u16s(IA_ADDRESS, 28) + bytes(24)), (999, b"")]),
    "a prefix longer than its IA": encode([(IA_PD, bytes(12) + u16s(IA_PREFIX, 29) + bytes(25)), (999, b"")]),
    "an address without its times": encode([(IA_NA, bytes(12) + encode([(IA_ADDRESS, bytes(16))]))]),
    "a prefix without its last octet": encode([(IA_PD, bytes(12) + encode([(IA_PREFIX, bytes(24))]))]),
    "an option longer than its address": encode([(IA_NA, bytes(12) + encode([(IA_ADDRESS, bytes(24) + u16s(999, 1))]))]),
}


@pytest.mark.parametrize("what", SPOILT)
def test_rule_102_a_length_beyond_its_container_spoils_the_message(site, what):
    client = site.client()
    assert site.is_dropped(client, client.build(SOLICIT, ia_na(7)) + SPOILT[what])


@pytest.mark.parametrize("size", [0, 1, 3, 4])
def test_rule_102_less_than_a_message_is_dropped(site, size):
    assert site.is_dropped(site.client(), message(SOLICIT, 0, [])[:size])


def test_rule_102_unknown_options_spoil_nothing_and_do_not_come_back(site):
    unknown = [(0, b""), (999, b"x"), (65535, bytes(300))]
    address = (IA_ADDRESS, bytes(24) + encode(unknown))
    reply = site.client().solicit(*unknown, (IA_NA, bytes(12) + encode([*unknown, address])), oro(0, 999, 65535))
    assert reply.addresses and not {0, 999, 65535} & {*reply.codes, *reply.na.codes, *reply.na.leases[0].codes}


def test_rule_102_the_order_of_options_is_free_and_the_age_may_be_missing(site):
    client = site.client()
    assert ask_octets(client, message(SOLICIT, client.xid, [ia_na(), oro(), (CLIENT_ID, client.duid)])).addresses


@pytest.mark.parametrize("size", [0, 2, 131])
def test_rule_103_a_duid_of_another_size_is_dropped(site, size):
    assert site.is_dropped(site.client(), message(SOLICIT, 0, [(CLIENT_ID, (b"\0\2" + bytes(200))[:size]), ia_na()]))


def test_rule_103_a_duid_is_any_3_to_130_octets_and_counts_as_a_whole(site):
    mac, long = new_mac(), b"\0\2" + chance.randbytes(127)
    duids = [b"\0\2\1", b"\0\1\1", long, long + b"\0", long + b"\1", b"\xff\xff" + mac, duid_ll(mac), duid_llt(mac, 1),
             duid_llt(mac, 2)]
    replies = [site.client(duid=duid).obtain() for duid in duids]
    assert [reply.get(CLIENT_ID) for reply in replies] == duids
    assert len({reply.addresses[0] for reply in replies}) == len(duids)


@pytest.mark.parametrize("kind", [SOLICIT, CONFIRM, REBIND])
def test_rule_104_a_message_for_all_servers_names_its_client_and_no_server(site, kind):
    client = site.bound()
    assert site.is_dropped(client, message(kind, 0, client.held()))
    assert site.is_dropped(client, client.build(kind, *client.held(), (SERVER_ID, site.duid)))


@pytest.mark.parametrize("kind", [REQUEST, RENEW, RELEASE, DECLINE])
def test_rule_105_a_message_for_one_server_names_both(site, kind):
    client = site.bound()
    for name in ((CLIENT_ID, client.duid), (SERVER_ID, site.duid)):
        assert site.is_dropped(client, message(kind, 0, [name, *client.held()]))
    assert bound_rows(site, client)


@pytest.mark.parametrize("option", [ia_na(), ia_pd(), (SERVER_ID, STRANGER)], ids=["IA_NA", "IA_PD", "stranger"])
def test_rule_106_an_information_request_has_no_ia_and_names_no_stranger(site, option):
    client = site.client()
    assert site.is_dropped(client, client.build(INFORMATION_REQUEST, oro(DNS_SERVERS), option))


@pytest.mark.parametrize("kind", [SOLICIT, REQUEST, CONFIRM, RENEW, REBIND, RELEASE, DECLINE, INFORMATION_REQUEST])
def test_rule_107_what_a_client_sends_by_unicast_is_dropped(site, kind):
    client = site.bound()
    payload = client.build(kind, *(client.held() if kind != INFORMATION_REQUEST else ()))
    for address in site.neighbours:
        assert site.is_dropped(client, payload, to=address)
    assert bound_rows(site, client)


def test_rule_108_an_ia_ta_is_an_unknown_option(site):
    reply = site.client().solicit((IA_TA, bytes(4)), ia_na())
    assert len(reply.addresses) == 1 and IA_TA not in reply.codes


def test_rule_108_of_two_ias_of_one_kind_and_number_the_first_counts(site):
    client = site.client()
    reply = client.ask(REQUEST, ia_na(5, "2001:db8:77::108:1"), ia_na(5, "2001:db8:77::108:2"), ia_pd(5))
    assert reply.addresses == ["2001:db8:77::108:1"] and len(reply.ias) == 2 and len(reply.prefixes) == 1


def test_rule_109_a_message_in_fragments_is_read_up_to_4_kib(site):
    client = site.client()
    rest = 4096 - len(client.build(SOLICIT, (999, b""), ia_na()))
    assert client.solicit((999, bytes(rest)), ia_na()).addresses
    assert site.is_dropped(client, client.build(SOLICIT, ia_na(), (999, bytes(rest + 1))))


# -- building

@pytest.mark.parametrize("xid", [0, 1, 0xFFFFFF])
def test_rule_110_the_transaction_and_both_duids_come_back_once(site, xid):
    client = site.client()
    client.xid = xid
    reply = ask_octets(client, client.build(SOLICIT, ia_na()))
    assert (reply.get(CLIENT_ID), reply.get(SERVER_ID)) == (client.duid, site.duid)
    assert len(set(reply.codes)) == len(reply.codes) and UNICAST not in reply.codes


def test_rule_110_all_nodes_have_one_duid_which_is_a_uuid(site):
    told = {}
    assert wait_for(lambda: told.update([(r.source, r.get(SERVER_ID)) for r in [site.client().solicit()]]) or len(told) == 3)
    assert set(told.values()) == {site.duid} and site.duid[:2] == b"\0\4" and len(site.duid) == 18


@pytest.mark.parametrize("kind", [REQUEST, RENEW, RELEASE, DECLINE])
def test_rule_112_who_names_a_stranger_meets_silence(site, kind):
    client = site.bound()
    for client.server in (STRANGER, site.duid[:-1], site.duid + b"\0"):
        assert site.is_dropped(client, client.build(kind, *client.held()))
    assert bound_rows(site, client)
    assert wait_for(lambda: any("rogue-server" in line and STRANGER.hex() in line.replace(":", "")
                                for line in site.logs().splitlines()))


@pytest.mark.parametrize("kind", [SOLICIT, REQUEST, RENEW, REBIND, INFORMATION_REQUEST])
def test_rule_113_a_client_gets_what_it_asks_for_and_what_is_forced(site, kind):
    client = site.bound()
    ias = client.held() if kind != INFORMATION_REQUEST else []
    reply = client.ask(kind, *ias, oro(DNS_SERVERS, DOMAIN_SEARCH, 56, 22, DNS_SERVERS))
    assert reply.get(DNS_SERVERS) == packed("2001:db8:77::53") + packed("2001:db8:77::54")
    assert reply.get(DOMAIN_SEARCH) == labels("a.lab.example.") + labels("b.lab.example."), "names are not compressed"
    assert reply.get(56) == encode([(1, packed("2001:db8:77::123"))])
    assert reply.codes.count(DNS_SERVERS) == 1 and not {22, BOOT_FILE_URL, SOL_MAX_RT} & set(reply.codes)
    reply = client.ask(kind, *ias)
    assert reply.get(31) == packed("2001:db8:77::123") and not {DNS_SERVERS, DOMAIN_SEARCH} & set(reply.codes)


ENCODED = {
    17: [u16s(0, 32473) + encode([(1, b"one"), (300, b"\2")]), u16s(0, 9) + encode([(1, b"other")])],
    21: [labels("sip.example.")],
    41: [b"CET-1CEST"],
    56: [encode([source]) for source in ((1, packed("2001:db8::123")), (2, packed("ff05::101")), (3, labels("ntp.example.")))],
    60: [b"\0\5quiet\0\13root=/dev/a"],
    64: [labels("aftr.example.")],
    94: [encode([(89, bytes.fromhex("01 10 18 c0000200 28 20010db800") + encode([(93, bytes.fromhex("06 08 3400"))])),
                 (90, packed("2001:db8::1"))])],
    144: [u16s(1, 13) + labels("dns.example.") + u16s(16) + packed("2001:db8::53") + encode([(1, b"\3dot")])],
}


@pytest.mark.parametrize("code", ENCODED)
def test_rule_113_an_option_has_the_form_of_its_rfc(site, code):
    reply = site.client(link=OPTIONS).ask(INFORMATION_REQUEST, oro(code))
    assert [value for c, value in reply.options if c == code] == ENCODED[code]


def test_rule_113_who_gets_nothing_is_told_when_to_ask_again(site):
    site.bound(link=FULL)
    for kind in (SOLICIT, REQUEST):
        reply = site.client(link=FULL).ask(kind, ia_na(), oro(SOL_MAX_RT))
        assert not reply.addresses and reply.number(SOL_MAX_RT) == 900


def test_rule_114_t1_and_t2_are_equal_in_all_ias_and_follow_the_preferred_lifetime(site):
    times = set()
    for _ in range(8):
        client = site.client()
        reply = client.obtain(ia_na(1), ia_na(2), ia_pd(3))
        (t1, t2), = {(ia.t1, ia.t2) for ia in reply.ias}
        assert 1350 <= t1 <= 1500 and 2200 <= t2 <= 2400
        times.add(t1)
    assert len(times) > 1, "all would renew at once"


def test_rule_114_the_settings_can_name_the_times(site):
    reply = site.client(link=TWIN).solicit()
    assert 65 <= reply.na.t1 <= 100 and 165 <= reply.na.t2 <= 200
    assert {(lease.preferred, lease.valid) for lease in reply.na.leases} == {(500, 1000)}


@pytest.mark.parametrize("wish", [(0, 0), (9, 5), (1, 2), (NEVER, NEVER)])
def test_rule_115_the_times_that_a_client_names_do_not_count(site, wish):
    reply = site.client().ask(REQUEST, ia_na(1, "::", times=wish, lifetimes=wish), ia_pd(1, "::/56", times=wish, lifetimes=wish))
    for ia in reply.ias:
        lease, = ia.leases
        assert 0 < ia.t1 < ia.t2 < lease.preferred <= 3000 < lease.valid <= 4000


def test_rule_115_never_is_no_number(site):
    client = site.bound(link=FOREVER)
    for reply in (client.last, client.renew()):
        assert (reply.na.t1, reply.na.t2, reply.na.leases[0].preferred, reply.na.leases[0].valid) == (NEVER,) * 4


def test_rule_116_a_repeated_request_gets_the_same_leases(site):
    client = site.client()
    payload = client.build(REQUEST, *both())
    for _ in range(3):
        client.send_octets(payload)
    first = client.receive()
    again = ask_octets(client, payload)
    assert first.addresses and (again.addresses, again.prefixes) == (first.addresses, first.prefixes)
    assert len(bound_rows(site, client)) == 2


def test_rule_116_a_reply_is_made_anew(site):
    client = site.bound()
    assert not ask_octets(client, client.build(REQUEST, *client.held())).get(DNS_SERVERS)
    assert wait_for(lambda: ask_octets(client, client.build(REQUEST, *client.held(), oro(DNS_SERVERS))).get(DNS_SERVERS))


@pytest.mark.parametrize("source", ["fe80::117", "2001:db8:77::117"])
def test_rule_117_a_reply_goes_to_the_source_and_port_546(site, source):
    client = site.client()

    def once():
        site.send_udp(client.mac, source, "ff02::1:2", client.build(SOLICIT, ia_na()), ports=(40117, 547))
        return client.receive(1)
    reply = wait_for(once)
    assert (reply.destination, reply.ports) == (source, (547, 546))


@pytest.mark.parametrize("link, most", [(None, 1452), (TWIN, 1232)])
def test_rule_118_what_does_not_fit_is_left_out_whole(site, link, most):
    reply = site.client(link=link).solicit(ia_na(), oro(BOOT_FILE_URL, 103, DNS_SERVERS))
    assert reply.size <= most and reply.addresses and reply.get(DNS_SERVERS)
    assert [value for code, value in reply.options if code in (BOOT_FILE_URL, 103)] == [LONG.encode()]


def test_rule_118_more_ias_than_fit_take_no_lease_that_is_not_told(site):
    client = site.client()
    reply = client.ask(REQUEST, *[ia_na(iaid) for iaid in range(100)])
    assert reply.size <= 1452 and reply.addresses
    assert sorted(reply.addresses) == sorted(address for address, in bound_rows(site, client))
