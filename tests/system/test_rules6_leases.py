"""Rules 119 to 144 of tests/RFC.md as a client sees them, from three nodes that are all equal."""
import struct

import pytest
from campus6 import BRIEF, CLONES, EIGHT, ELSEWHERE, FOREVER, FULL, LAN, LIMITED, POOL, SETTINGS, THREE, TWIN, both, bound_rows
from conftest import serving
from dhcp6 import (ADVERTISE, CLIENT_ID, CONFIRM, DECLINE, DNS_SERVERS, IA_NA, IA_PD, INFORMATION_REFRESH, INFORMATION_REQUEST,
                   INF_MAX_RT, LINK_LAYER_ADDRESS, NEVER, NOT_ON_LINK, NO_BINDING, PREFERENCE, RAPID_COMMIT, REBIND, RELEASE,
                   RENEW, REPLY, REQUEST, SERVER_ID, SOLICIT, STATUS, SUCCESS, duid_ll, duid_llt, duid_uuid, ia_na, ia_pd, is_in,
                   message, oro, packed)
from lab import wait_for
from rawclient import new_mac
from rawclient6 import REPEAT_S
from rules6 import ask_octets, has_none_available, plugged_in

lab = serving("without-quorum: renew\n" + SETTINGS, families="46")  # its tests empty small pools, and reuse what was released
site = plugged_in()


@pytest.fixture(scope="module", autouse=True)
def brief(site):
    """Has the one address of its network, and never renews it."""
    return site.bound(link=BRIEF)


@pytest.fixture(scope="module")
def full(site):
    return site.bound(link=FULL)


def hardware(number):
    return bytes([2, 0, 0, 0, 0, number])


def seen_by_relay(mac):
    return [(LINK_LAYER_ADDRESS, b"\0\1" + mac)]


# -- SOLICIT

def test_rule_119_an_advertise_tells_what_the_reply_will_have_and_writes_nothing(site):
    client = site.client()
    advertised = client.solicit(*both())
    assert advertised.type == ADVERTISE and advertised.number(PREFERENCE) == 200 and not bound_rows(site, client)
    assert [(ia.code, ia.iaid) for ia in advertised.ias] == [(IA_NA, 1), (IA_PD, 2)]
    assert is_in(advertised.addresses[0], LAN) and is_in(advertised.prefixes[0], POOL) and advertised.prefixes[0].endswith("/56")
    assert repr(client.solicit(*both()).ias) == repr(advertised.ias)
    reply = client.request()
    assert (reply.type, reply.addresses, reply.prefixes) == (REPLY, advertised.addresses, advertised.prefixes)
    assert PREFERENCE not in reply.codes and len(bound_rows(site, client)) == 2


def test_rule_119_each_ia_has_its_own_lease_and_keeps_it(site):
    ias = [ia_na(0), ia_na(1), ia_na(NEVER), ia_pd(0), ia_pd(NEVER)]
    client = site.bound(*ias)
    had = {(ia.code, ia.iaid): ia.given for ia in client.last.ias}
    assert len({given for given, in had.values()}) == 5
    assert {(ia.code, ia.iaid): ia.given for ia in client.solicit(*reversed(ias)).ias} == had


def test_rule_119_an_ia_has_an_address_in_each_subnet(site):
    client = site.bound(link=TWIN)
    assert sorted(address[:7] for address in client.last.addresses) == ["2001:db", "fd00:2:"]
    assert sorted(client.last.addresses) == sorted(client.renew().addresses)


def test_rule_119_addresses_are_not_given_in_sequence(site):
    ends = sorted(int.from_bytes(packed(site.client().solicit().addresses[0])[8:], "big") for _ in range(10))
    assert min(b - a for a, b in zip(ends, ends[1:])) > 1 << 16


def test_rule_119_a_client_gets_the_address_that_it_names_if_that_is_free(site):
    assert site.client().obtain(ia_na(1, "2001:db8:77::119")).addresses == ["2001:db8:77::119"]
    site.settle()
    for named in ("2001:db8:77::119", "2001:db8:77::12", "2001:db8:77::", "2001:db8:77:0:fdff:ffff:ffff:ff80",
                  "2001:db8:77:0:200:5eff:fe00:5213", ELSEWHERE, "ff02::1", "fe80::1"):
        given, = site.client().solicit(ia_na(1, named)).addresses
        assert given != named and is_in(given, LAN)


def test_rule_119_nobody_gets_the_address_of_a_node_or_of_a_server(site):
    for named in [node.address6 for node in site.running()] + ["2001:db8:77::53"]:
        assert named not in site.client().ask(REQUEST, ia_na(1, named)).addresses


def test_rule_119_a_solicit_without_an_ia_gets_the_options(site):
    reply = site.client().solicit(oro(DNS_SERVERS))
    assert reply.type == ADVERTISE and reply.get(DNS_SERVERS) and not reply.ias


@pytest.mark.parametrize("kind", [SOLICIT, REQUEST])
def test_rule_120_an_ia_that_gets_nothing_says_so_inside(site, full, kind):
    reply = site.client(link=FULL).ask(kind, *both())
    assert len(reply.ias) == 2 and all(has_none_available(reply, ia) for ia in reply.ias)
    reply = full.ask(kind, ia_na(9), *full.held())
    assert {ia.iaid: ia.given for ia in reply.ias} == {9: [], 1: ["2001:db8:3::100"]}


def test_rule_120_a_duid_has_64_addresses_at_most_and_a_network_its_max_leases(site):
    client = site.client()
    assert sum(len(client.ask(REQUEST, *[ia_na(10 * n + i) for i in range(10)]).addresses) for n in range(7)) == 64
    known = [site.bound(link=LIMITED) for _ in range(2)]
    reply = site.client(link=LIMITED).obtain()
    assert has_none_available(reply, reply.na) and known[0].renew().addresses


def test_rule_121_rapid_commit_needs_the_wish_of_both(site):
    for client, options in ((site.client(), [(RAPID_COMMIT, b"")]), (site.client(link=TWIN), [])):
        reply = client.solicit(ia_na(), *options)
        assert reply.type == ADVERTISE and RAPID_COMMIT not in reply.codes and not bound_rows(site, client)
    client = site.client(link=TWIN)
    reply = client.solicit(ia_na(), (RAPID_COMMIT, b""))
    assert reply.type == REPLY and reply.get(RAPID_COMMIT) == b"" and len(bound_rows(site, client)) == 2
    assert RAPID_COMMIT not in client.ask(RENEW, *client.held(), (RAPID_COMMIT, b"")).codes


@pytest.mark.parametrize("kind", [SOLICIT, REQUEST, INFORMATION_REQUEST])
def test_rule_122_a_blocked_client_meets_silence(site, kind):
    client = site.client(mac=bytes.fromhex("066666000001"))
    assert site.is_dropped(client, client.build(kind, *([ia_na()] if kind != INFORMATION_REQUEST else [])))


def test_rule_123_on_a_link_the_hardware_address_is_that_of_the_frame(site):
    liar = site.client(duid=duid_ll(hardware(0x14)))
    liar.link_local = "fe80::ff:fe00:14"
    assert liar.solicit().addresses != ["2001:db8:77::14"]
    client = site.client(mac=hardware(0x14), duid=duid_ll(new_mac()))
    client.link_local = "fe80::1234:5678"
    assert client.obtain().addresses == ["2001:db8:77::14"]
    assert site.sql("select hw_address from leases6 where address = '2001:db8:77::14'") == [(client.hw_address,)]


def test_rule_123_behind_a_relay_it_is_option_79_or_else_what_the_duid_holds(site):
    def gets(**how):
        return "2001:db8:2::20" in site.client(link=TWIN, **how).solicit().addresses
    assert gets(relay_options=seen_by_relay(hardware(0x20)))
    assert gets(duid=duid_ll(hardware(0x20))) and gets(duid=duid_llt(hardware(0x20)))
    assert not gets(duid=duid_ll(hardware(0x20)), relay_options=seen_by_relay(new_mac()))
    assert not gets(extra=seen_by_relay(hardware(0x20))), "only a relay can tell it (RFC 6939, 6)"


def test_rule_124_a_reservation_gives_its_address_in_each_subnet(site):
    client = site.bound(link=TWIN, relay_options=seen_by_relay(hardware(0x21)))
    assert sorted(client.last.addresses) == ["2001:db8:2::21", "fd00:2::21"]


def test_rule_124_one_reservation_serves_both_families(site):
    assert site.bound(mac=hardware(0x10)).last.addresses == ["2001:db8:77::10"]


def test_rule_124_a_reservation_goes_before_a_wish_and_has_options_of_its_own(site):
    client = site.client(duid=bytes.fromhex("000200007ed90011"), extra=[oro(DNS_SERVERS)])
    reply = client.obtain(ia_na(1, "2001:db8:77::124"), ia_na(2))
    assert reply.addresses[0] == "2001:db8:77::11" and reply.addresses.count("2001:db8:77::11") == 1
    assert reply.get(DNS_SERVERS) == packed("2001:db8:77::55")


def test_rule_125_what_is_reserved_for_hardware_passes_from_firmware_to_system(site):
    for iaid, duid in enumerate([duid_uuid(), duid_llt(hardware(0x13)), duid_llt(hardware(0x13))]):
        client = site.bound(ia_na(iaid), ia_pd(iaid), mac=hardware(0x13), duid=duid)
        assert (client.last.addresses, client.last.prefixes) == (["2001:db8:77::13"], ["2001:db8:7013::/48"])
    assert client.renew().addresses == ["2001:db8:77::13"]


def test_rule_125_the_release_of_an_earlier_stage_takes_nothing_from_the_next(site):
    """As OVMF does: one IA of its IPv6 driver, then one for the boot."""
    first = site.bound(ia_na(1), mac=hardware(0x15))
    second = site.bound(ia_na(2), mac=first.mac, duid=first.duid)
    assert first.release().status == SUCCESS and second.renew().addresses == ["2001:db8:77::15"]


def test_rule_125_a_hardware_address_that_only_a_duid_tells_takes_no_lease_over(site):
    owner = site.bound(link=TWIN, relay_options=seen_by_relay(hardware(0x22)))
    assert "2001:db8:2::22" not in site.client(link=TWIN, duid=duid_ll(hardware(0x22))).obtain().addresses
    assert "2001:db8:2::22" in owner.renew().addresses
    assert "2001:db8:2::22" not in site.bound(link=TWIN, relay_options=seen_by_relay(hardware(0x22))).last.addresses
    next_stage = site.bound(link=TWIN, relay_options=seen_by_relay(hardware(0x22)), mac=owner.mac)  # the same link-local address
    assert "2001:db8:2::22" in next_stage.last.addresses


def test_rule_126_two_machines_with_one_duid_are_told(site):
    first = site.bound()
    second = site.bound(duid=first.duid)
    assert wait_for(lambda: first.renew() and second.renew() and "duid-shared" in site.logs())


def test_rule_126_without_match_duid_each_has_its_own_address(site):
    duid = duid_uuid()
    clones = [site.bound(link=CLONES, duid=duid, relay_options=seen_by_relay(new_mac())) for _ in range(2)]
    had = [clone.last.addresses for clone in clones]
    assert had[0] != had[1] and [clone.renew().addresses for clone in clones] == had


# -- REQUEST

def test_rule_127_clients_that_ask_for_one_address_at_once_get_one_each(site):
    clients = [site.client() for _ in range(12)]
    ias = ia_na(1, "2001:db8:77::127"), ia_pd(1, "2001:db8:8012:700::/56")
    for client in clients:
        client.send(REQUEST, *ias)
    replies = [client.receive(REPEAT_S) or client.ask(REQUEST, *ias) for client in clients]
    assert len({reply.addresses[0] for reply in replies}) == len({reply.prefixes[0] for reply in replies}) == 12


def test_rule_127_a_small_range_is_given_to_its_last_address(site):
    given = [site.client(link=EIGHT).obtain().addresses for _ in range(9)]
    assert sorted(given) == [[], *[[f"2001:db8:8::10{n}"] for n in range(8)]]


def test_rule_128_an_address_of_another_link_is_not_on_link(site):
    for named in (ELSEWHERE, "2001:db8:2::128"):
        reply = site.client().ask(REQUEST, ia_na(1, named), ia_na(2), ia_pd(3))
        assert [(ia.iaid, ia.status, len(ia.given)) for ia in reply.ias] == [(1, NOT_ON_LINK, 0), (2, 0, 1), (3, 0, 1)]


def test_rule_129_an_ia_gets_what_it_has_whatever_it_names(site):
    client = site.bound(*both())
    had = client.last
    for ias in (both(), (ia_na(1, "2001:db8:77::129"), ia_pd(2, "2001:db8:8012:900::/56"))):
        reply = client.ask(REQUEST, *ias)
        assert (reply.addresses, reply.prefixes) == (had.addresses, had.prefixes) and reply.na.leases[0].valid > 3900


# -- CONFIRM

@pytest.mark.parametrize("ias, status", [
    ([ia_na(1, "2001:db8:77::131")], SUCCESS),
    ([ia_na(1, "2001:db8:77::131", "2001:db8:77::12"), ia_na(2)], SUCCESS),
    ([ia_na(1, ELSEWHERE)], NOT_ON_LINK),
    ([ia_na(1, "2001:db8:2::131")], NOT_ON_LINK),
    ([ia_na(1, "2001:db8:77::131", ELSEWHERE)], NOT_ON_LINK),
    ([ia_na(1, "2001:db8:77::131"), ia_na(2, ELSEWHERE)], NOT_ON_LINK)])
def test_rule_131_a_confirm_is_judged_by_the_settings_alone(site, ias, status):
    reply = site.client().ask(CONFIRM, *ias)
    assert reply.type == REPLY and STATUS in reply.codes and reply.status == status and not reply.addresses


def test_rule_132_a_confirm_without_addresses_or_from_an_unknown_link_meets_silence(site):
    for link, *ias in ([None], [None, ia_na()], [None, ia_pd(1, "2001:db8:8000::/56")], [ELSEWHERE, ia_na(1, ELSEWHERE)]):
        client = site.client(link=link)
        assert site.is_dropped(client, client.build(CONFIRM, *ias))


# -- RENEW and REBIND

@pytest.mark.parametrize("kind", [RENEW, REBIND])
def test_rule_133_and_140_a_renewal_extends_every_lease_in_it(site, kind):
    client = site.bound(*both())
    had, query = client.last, f"select min(expires_at_ms) from leases6 where replace(duid, ':', '') = '{client.duid.hex()}'"
    before = site.sql(query)
    reply = client.ask(kind, *client.held())
    assert (reply.type, reply.addresses, reply.prefixes) == (REPLY, had.addresses, had.prefixes)
    assert all(ia.leases[0].valid > 3900 and ia.status == SUCCESS for ia in reply.ias) and reply.get(SERVER_ID) == site.duid
    assert wait_for(lambda: client.ask(kind, *client.held()) and site.sql(query) > before)


def test_rule_135_an_ia_without_a_record_keeps_what_is_free(site):
    client = site.client()
    ias = ia_na(1, "2001:db8:77::135"), ia_pd(1, "2001:db8:8013:500::/56")
    reply = client.ask(RENEW, *ias)
    assert len(bound_rows(site, client)) == 2
    assert (reply.addresses, reply.prefixes) == (["2001:db8:77::135"], ["2001:db8:8013:500::/56"])


def test_rule_135_nobody_renews_the_lease_of_another(site):
    owner = site.bound(*both())
    for kind, thief in ((RENEW, site.client()), (REQUEST, site.client())):
        reply = thief.ask(kind, *owner.held())
        assert not {*reply.addresses, *reply.prefixes} & {*owner.last.addresses, *owner.last.prefixes}
    assert owner.ask(RENEW, ia_na(9, *owner.last.addresses)).na.status == NO_BINDING
    assert len(bound_rows(site, owner)) == 2


@pytest.mark.parametrize("kind", [RENEW, REBIND])
def test_rule_136_an_ia_that_has_nothing_so_far_gets_it_now(site, kind):
    client = site.bound()
    had = client.last.addresses
    reply = client.ask(kind, *client.held(), ia_pd(2))
    assert reply.addresses == had and len(reply.prefixes) == 1 and len(bound_rows(site, client)) == 2
    assert client.ask(kind, ia_na(1)).addresses == had


@pytest.mark.parametrize("kind", [RENEW, REBIND])
def test_rule_137_what_is_wrong_for_the_link_comes_back_with_0(site, kind):
    client = site.bound(*both())
    had = client.last
    reply = client.ask(kind, ia_na(1, *had.addresses, ELSEWHERE), ia_pd(2, *had.prefixes, "2001:db8:dead::/56"))
    assert (reply.addresses, reply.prefixes) == (had.addresses, had.prefixes)
    assert (reply.na.withdrawn, reply.pd.withdrawn) == ([ELSEWHERE], ["2001:db8:dead::/56"])
    assert all(lease.preferred <= lease.valid for ia in reply.ias for lease in ia.leases) and reply.na.t1 > 1000


@pytest.mark.parametrize("kind", [RENEW, REBIND])
def test_rule_137_a_client_that_has_moved_loses_the_address_of_its_old_link(site, kind):
    client = site.bound()
    moved = site.client(link=FOREVER, duid=client.duid, mac=client.mac)
    reply = moved.ask(kind, *client.held())
    assert reply.na.withdrawn == client.last.addresses and all(is_in(a, "2001:db8:4::/64") for a in reply.addresses)


def test_rule_141_a_rebind_without_a_record_is_refused_only_by_who_is_sure(site):
    reply = site.client().ask(REBIND, ia_na(1, ELSEWHERE))
    assert reply.na.withdrawn == [ELSEWHERE] and reply.na.leases[0].preferred == 0
    reply = site.client(link=TWIN).ask(REBIND, ia_na(1, "2001:db8:2::"))  # no pool has the Subnet-Router anycast address
    assert reply.na.status == NO_BINDING and not reply.addresses
    client = site.client()
    assert site.is_dropped(client, client.build(REBIND, ia_na(1, "2001:db8:77::")))


# -- RELEASE, DECLINE, INFORMATION-REQUEST

def test_rule_142_a_release_frees_what_it_names_and_no_more(site):
    client = site.bound(ia_na(1), ia_na(2))
    first, second = client.last.ias
    reply = client.ask(RELEASE, first.again(), ia_na(9, "2001:db8:77::142"), ia_pd(9, "2001:db8:8014:200::/56"))
    assert reply.type == REPLY and STATUS in reply.codes and reply.status == SUCCESS
    assert [(ia.iaid, ia.status, ia.codes) for ia in reply.ias if ia.status] == [(9, NO_BINDING, [STATUS])] * 2
    assert bound_rows(site, client) == [(second.given[0],)]
    assert client.ask(RENEW, first.again()).na.status == NO_BINDING
    assert client.ask(RELEASE, first.again()).na.status == NO_BINDING
    assert site.client().ask(REQUEST, first.again()).addresses == first.given


def test_rule_142_a_release_right_after_the_reply_is_obeyed(site):
    """A REQUEST is sent once: a second copy would be a renewal, which may overtake the RELEASE."""
    clients = []
    for client in [site.client() for _ in range(30)]:
        if client.ask(REQUEST, ia_na(), seconds=REPEAT_S):
            client.new_transaction()
            client.send_octets(client.build(RELEASE, *client.held()))
            clients.append(client)
    by_one_node = {(c.hw_address,) for c in clients if (reply := c.receive()) and reply.source == c.last.source}
    assert by_one_node and not by_one_node & set(site.sql("select hw_address from active_leases6"))


def test_rule_142_a_client_that_comes_back_gets_what_it_had(site):
    client = site.bound(*both())
    had = client.last
    assert client.release().status == SUCCESS and not bound_rows(site, client)
    again = client.obtain(*both())
    assert (again.addresses, again.prefixes) == (had.addresses, had.prefixes)


@pytest.mark.parametrize("kind", [RELEASE, DECLINE])
def test_rule_142_and_143_only_its_client_gives_a_lease_back(site, kind):
    owner = site.bound()
    reply = site.client().ask(kind, *owner.held())
    assert STATUS in reply.codes and (reply.status, reply.na.status) == (SUCCESS, NO_BINDING)
    assert site.client(duid=owner.duid).ask(kind, *owner.held()).status == SUCCESS, "from another card"
    assert owner.ask(kind, ia_na(1, "2001:db8:77::143")).status == SUCCESS, "an address that the IA has not"
    assert owner.ask(kind, ia_na(1)).status == SUCCESS
    assert bound_rows(site, owner)


def test_rule_143_a_declined_address_is_given_to_nobody(site):
    client = site.bound(link=THREE)
    declined = client.last.addresses
    reply = client.decline()
    assert reply.type == REPLY and STATUS in reply.codes and reply.status == SUCCESS
    assert client.obtain().addresses not in (declined, [])
    assert site.client(link=THREE).obtain(ia_na(1, *declined)).addresses not in (declined, [])
    assert site.sql(f"select state from leases6 where address = '{declined[0]}'") == [("declined",)]


def test_rule_143_a_prefix_cannot_be_declined(site):
    client = site.bound(ia_pd())
    assert client.ask(DECLINE, *client.held()).status == SUCCESS and bound_rows(site, client)


def test_rule_143_one_client_declines_eight_addresses_at_most(site):
    client = site.client()
    for _ in range(10):
        assert client.obtain().addresses and client.decline().status == SUCCESS
    assert site.sql("select count(*) from leases6 where state = 'declined' and address like '2001:db8:77:%'") == [(8,)]


def test_rule_144_an_information_request_needs_no_duid(site):
    client = site.client()
    reply = ask_octets(client, message(INFORMATION_REQUEST, client.xid, [oro(DNS_SERVERS)]))
    assert reply.type == REPLY and reply.get(SERVER_ID) == site.duid and reply.get(DNS_SERVERS) and CLIENT_ID not in reply.codes


def test_rule_144_it_is_told_when_to_ask_again(site):
    client = site.client(extra=[oro(INFORMATION_REFRESH, INF_MAX_RT)])
    reply = client.ask(INFORMATION_REQUEST, (SERVER_ID, site.duid))
    assert (reply.get(INFORMATION_REFRESH), reply.number(INF_MAX_RT)) == (struct.pack("!I", 7200), 700)
    assert reply.get(CLIENT_ID) == client.duid and not reply.ias and not bound_rows(site, client)
    assert INFORMATION_REFRESH not in client.obtain().codes, "21.23: it is for replies without leases"
    assert site.client(link=FULL).ask(INFORMATION_REQUEST, oro(INFORMATION_REFRESH)).number(INFORMATION_REFRESH) >= 600


def test_rule_115_a_lease_that_nobody_renews_goes_to_the_next_client(site, brief):
    client = site.client(link=BRIEF)
    assert wait_for(lambda: client.obtain().addresses, 60, 0.3) == ["2001:db8:7::100"]
    assert not brief.renew().addresses
