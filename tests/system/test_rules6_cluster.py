"""The rules of DHCPv6 in tests/RFC.md that need a change of the settings, or nodes that fail.

Node 1 answers everybody while it runs. The tests follow each other.
"""
import signal

import pytest
from conftest import apply_settings, serving_with_offline_ca
from dhcp6 import (DNS_SERVERS, INFORMATION_REQUEST, REBIND, RELEASE, RENEW, REQUEST, SERVER_ID, SOLICIT, SUCCESS, ia_na, ia_pd,
                   is_in, oro)
from faults import cut_off, killed, stopped
from lab import wait_for
from rules6 import IN_ORDER, plugged_in

FORM = """\
networks:
  - name: lan
    {in_order}
    authoritative: yes
    ipv6:
      lease-time: 1000s
      headroom: 500s
      subnets: [{{subnet: "2001:db8:77::/64"}}]
      delegation: [{{prefix: "2001:db8:8000::/40", length: 56}}]
      options: {{dns-servers: ["2001:db8:77::53"]}}
  - {{name: nak, on-move: nak, ipv6: {{subnets: [{{subnet: "2001:db8:1::/64", range: "{range}"}}]}}}}
  - {{name: shrink, on-move: shrink, ipv6: {{subnets: [{{subnet: "2001:db8:2::/64", range: "{range}"}}]}}}}
  - {{name: keep, on-move: keep, ipv6: {{subnets: [{{subnet: "2001:db8:3::/64", range: "{range}"}}]}}}}
  - {{name: growing, ipv6: {{subnets: [{{subnet: "2001:db8:4::/64"}}{more}]}}}}
  - {{name: finer, ipv6: {{links: ["2001:db8:5::/64"], delegation: [{{prefix: "2001:db8:c000::/55", length: {finer}}}]}}}}
  - {{name: coarser, ipv6: {{links: ["2001:db8:6::/64"], delegation: [{{prefix: "2001:db8:d000::/55", length: {coarser}}}]}}}}
  - {{name: renumbered, ipv6: {{links: ["2001:db8:7::/64"], subnets: [{{subnet: "2001:db8:{number}::/64"}}]}}}}
  - {{name: by-port, ipv6: {{interface-ids: [olt3], subnets: [{{subnet: "2001:db8:8::/64"}}]}}}}
"""
BEFORE = FORM.format(in_order=IN_ORDER, range="::100-::1ff", more="", finer=56, coarser=58, number="a1")
AFTER = FORM.format(in_order=IN_ORDER, range="::200-::2ff", more=', {subnet: "fd00:4::/64"}', finer=58, coarser=56, number="a2")
NETWORKS = ("nak", "shrink", "keep", "growing", "finer", "coarser", "renumbered")
lab = serving_with_offline_ca(BEFORE, families="46")
site = plugged_in()


def leases_of(reply):
    return reply.addresses, reply.prefixes


def all_serve(lab):
    return wait_for(lambda: all(node.is_ready() and node.counts_all() for node in lab.nodes.values()), interval=0.1)


def from_node(site, number):
    """True once this node answers new clients."""
    return wait_for(lambda: site.nodes[site.client().solicit().source].number == number)


@pytest.fixture(scope="module")
def old(lab, site):
    """A client of each network, from before the change of the settings."""
    clients = {name: site.bound(ia_pd() if name in ("finer", "coarser") else ia_na(), link=f"2001:db8:{n}::1")
               for n, name in enumerate(NETWORKS, 1)}
    apply_settings(lab, AFTER)
    return clients


def test_rule_147_without_a_link_address_the_interface_id_tells_the_link(site):
    assert is_in(site.bound(link="::", relay_options=[(18, b"olt3")]).last.addresses[0], "2001:db8:8::/64")


def test_rule_136_a_renewal_brings_an_address_of_a_new_subnet(old):
    had, = old["growing"].last.addresses
    kept, new = sorted(old["growing"].renew().addresses)
    assert kept == had and is_in(new, "fd00:4::/64")


@pytest.mark.parametrize("network, new", [("nak", "2001:db8:1::200/120"), ("renumbered", "2001:db8:a2::/64")])
def test_rule_139_an_address_that_has_left_the_pools_comes_back_with_0_beside_a_new_one(old, network, new):
    had = old[network].last.addresses
    reply = old[network].renew()
    assert reply.na.withdrawn == had and is_in(*reply.addresses, new)
    assert old[network].renew().addresses == reply.addresses


def test_rule_137_and_139_with_shrink_it_comes_back_with_what_is_left(site, old):
    had, = old["shrink"].last.addresses
    query = f"select expires_at_ms from leases6 where address = '{had}'"
    before = site.sql(query)
    lease, = [lease for lease in old["shrink"].renew().na.leases if lease.text == had]
    assert 3000 < lease.valid < 3600 and site.sql(query) == before


def test_rule_139_with_keep_it_is_renewed(old):
    had = old["keep"].last.addresses
    assert old["keep"].renew().addresses == had


@pytest.mark.parametrize("network, free", [("finer", 4), ("coarser", 1)])
def test_rule_154_a_pool_with_another_length_gives_nothing_that_overlaps_what_is_held(site, old, network, free):
    held, = old[network].last.prefixes
    given = [prefix for _ in range(free + 1) for prefix in site.client(via=old[network].via).obtain(ia_pd()).prefixes]
    assert len(set(given)) == len(given) == free and not any(is_in(p, held) or is_in(held, p) for p in given)


def test_rule_119_every_node_advertises_the_same(site):
    client = site.client(extra=[oro(DNS_SERVERS)])
    client.send(SOLICIT, ia_na(), ia_pd(), elapsed=655.35)
    replies = [client.receive() for _ in range(3)]
    assert len({reply.source for reply in replies}) == 3 and len({reply.raw for reply in replies}) == 1


def test_rule_127_a_request_that_all_nodes_take_up_binds_one_address(site):
    client = site.client()
    client.send(REQUEST, ia_na(), ia_pd(), elapsed=655.35)
    had = leases_of(client.receive())
    assert leases_of(client.renew()) == had
    assert site.sql(f"select count(*) from active_leases6 where hw_address = '{client.hw_address}'") == [(2,)]


@pytest.mark.parametrize("fault, kinds", [(killed, (REQUEST, RENEW, REBIND, RELEASE, SOLICIT)),
                                          (stopped, (REQUEST, RENEW, RELEASE))], ids=["killed", "stopped"])
def test_rule_133_another_node_answers_what_a_dead_one_was_asked_once(lab, site, fault, kinds):
    clients = {kind: site.bound(ia_na(), ia_pd()) for kind in kinds if kind not in (REQUEST, SOLICIT)}
    clients.update({kind: site.client() for kind in kinds if kind in (REQUEST, SOLICIT)})
    had = {kind: leases_of(client.solicit(ia_na(), ia_pd())) for kind, client in clients.items()}
    with fault(lab, lab.nodes[1]):
        for kind, client in clients.items():
            client.new_transaction()
            client.send(kind, *client.held())
        for kind, client in clients.items():
            reply = client.receive()
            assert site.nodes[reply.source].number != 1 and reply.get(SERVER_ID) == site.duid
            assert reply.status == SUCCESS and leases_of(reply) == (had[kind] if kind != RELEASE else ([], []))
    assert all_serve(lab) and from_node(site, 1)


def test_rule_142_a_release_that_a_renewal_has_overtaken_frees_nothing(lab, site):
    client = site.bound()
    had = client.last.addresses
    with stopped(lab, lab.nodes[1]):
        assert client.release().status == SUCCESS and client.obtain().addresses == had
    assert all_serve(lab) and from_node(site, 1)
    assert client.renew().addresses == had


def test_rule_145_without_a_majority_known_clients_renew_and_nobody_is_refused(lab, site):
    known = site.bound(ia_na(), ia_pd())
    had = leases_of(known.last)
    asked = [(site.client(), kind, option) for kind, option in (
        (SOLICIT, ia_na()), (REQUEST, ia_na()), (RENEW, ia_na(1, "2001:db8:77::145")), (REBIND, ia_na(1, "2001:db8:77::145")),
        (RELEASE, ia_na(1, "2001:db8:77::145")))]
    with killed(lab, lab.nodes[2], lab.nodes[3]):
        assert wait_for(lambda: not lab.nodes[1].is_ready())
        for client, kind, option in asked:
            client.send(kind, option)
        assert site.client().ask(INFORMATION_REQUEST, oro(DNS_SERVERS)).get(DNS_SERVERS)
        for reply in (known.renew(), known.rebind()):
            assert leases_of(reply) == had and all(0 < ia.leases[0].valid <= 1000 for ia in reply.ias)
        assert not any(client.receive(0) for client, _, _ in asked)
    assert all_serve(lab) and leases_of(known.renew()) == had


def test_rule_130_and_146_a_node_that_is_cut_off_gives_nothing_and_takes_nothing_away(lab, site):
    assert from_node(site, 1)
    first = lab.nodes[1]
    client = site.client()
    with cut_off(lab, first, ["peers"]):
        reply = client.ask(REQUEST, ia_na())
        assert reply.addresses and site.nodes[reply.source] is not first
        first.kill(at_once=True)
        first.start()
        assert wait_for(lambda: first.get("/readyz") == 503)
        assert site.nodes[client.renew().source] is not first

    def is_renewed_by_first():
        answer = client.renew()
        assert answer.addresses == reply.addresses
        return site.nodes[answer.source] is first
    assert wait_for(is_renewed_by_first) and all_serve(lab)


def test_rule_110_the_duid_and_the_leases_outlast_a_kill_of_all_nodes(lab, site):
    client = site.bound(ia_na(), ia_pd())
    had = leases_of(client.last)
    for node in lab.nodes.values():
        node.signal(signal.SIGSTOP)
    with killed(lab, *lab.nodes.values()):
        pass
    assert leases_of(client.renew()) == had and client.server == site.duid and all_serve(lab)


def test_rule_107_and_111_who_names_a_former_duid_is_answered_under_it_also_by_unicast(lab, site):
    client, present, former = site.bound(), bytes.fromhex("000200007ed90111"), site.duid
    had = client.last.addresses
    apply_settings(lab, f'server-duid: "{present.hex(":")}"\nformer-duids: ["{former.hex(":")}"]\n' + AFTER)
    assert client.renew().addresses == had and client.server == former
    client.new_transaction()
    client.send_octets(client.build(RENEW, *client.held()), to=lab.nodes[3].address6)
    assert client.receive().addresses == had and client.server == former
    for reply in (client.rebind(), client.renew(), client.solicit()):
        assert reply.addresses == had and reply.get(SERVER_ID) == present
