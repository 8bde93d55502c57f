"""The provider's prefix changes while one node of three is dead: radvd, dhcpcd and systemd-networkd."""
import ipaddress
import json
import re

from clients6 import Dhcpcd6, Networkd6
from conftest import ask_for_text, no_crash, usual_lab
from dhcp6 import REBIND, RENEW, REPLY
from dns_servers import dig
from lab import LAN, PATIENCE_S, wait_for
from named_prefixes import Radvd, becomes
from watch6 import Tap

OLD, NEW, LAST, ULA = "2001:db8:a00::", "2001:db8:b00::", "2001:db8:c00::", "fd5a:1::"
NAS = "02:00:00:00:60:10"
SETTINGS = f"""\
prefixes: [{{name: isp, length: 56, from: lan, router: "fe80::ff:fe00:1", renew-time: 10s}}]
names: {{zone: home.arpa}}
networks:
  - name: lan
    subnets:
      - subnet: {LAN}.0/24
        reservations: [{{hw-address: "{NAS}", hostname: nas, address: {LAN}.10, address6: "::10"}}]
    ipv6:
      preference: 255
      subnets: [{{subnet: isp}}, {{subnet: "{ULA}/64"}}]
      delegation: [{{prefix: "isp:80::/57", length: 60}}]
      routes: kernel
"""


def within(texts, start):
    return [t for t in texts if t != "default" and ipaddress.ip_network(t).subnet_of(ipaddress.ip_network(f"{start}/56"))]


def preferred(client, interface, start):
    shown = json.loads(client.lab.ip(client.namespace, "-6", "-json", "address", "show", interface))
    return within([a["local"] for link in shown for a in link.get("addr_info", []) if not a.get("deprecated")], start)


def replies_to_renewals(tap, earlier):
    """The REPLYs to renewals whose transactions are not among the @earlier ones."""
    messages = [said.message for said in tap.read()]
    renewals = {m.xid for m in messages if m.type in (RENEW, REBIND)} - earlier
    return [m for m in messages if m.type == REPLY and m.xid in renewals]


def renewed_without_quorum(lab):
    def metrics(node):
        code, _, text = ask_for_text(node, "GET", "/metrics")
        return code == 200 and text
    texts = "".join(wait_for(lambda n=node: metrics(n)) for node in lab.nodes.values() if node.is_running())
    return sum(map(int, re.findall(r'^leasehold_exchanges_total.*reason="RENEWED_IN_HOLD".* (\d+)$', texts, re.M)))


def next_renewal_moves(lab, taps, start):
    """The first renewal that a client begins after all nodes know the prefix brings its address and prefix there.

    That takes quorum, which the two nodes lack for a moment if the machine stalls. They count such replies.
    """
    n_before = renewed_without_quorum(lab)
    becomes(lab, "isp", f"{start}/56")
    earlier = {tap: {said.message.xid for said in tap.read()} for tap in taps}
    for tap in taps:
        def moves(t=tap):
            return [bool(within(m.addresses, start) and within(m.prefixes, start)) for m in replies_to_renewals(t, earlier[t])]
        assert wait_for(lambda: any(moves()), 3 * PATIENCE_S, 0.3), tap.messages
        assert moves().index(True) <= renewed_without_quorum(lab) - n_before, tap.messages


def has_moved(client, start):
    return preferred(client, "eth0", start) and preferred(client, "down0", start)


def has_route(node, client, start):
    return any(node.routes6().get(str(ipaddress.ip_interface(f"{address}/60").network)) == client.link_local
               for address in preferred(client, "down0", start))


def all_follow(lab, clients, start):
    becomes(lab, "isp", f"{start}/56")
    for client in clients:
        assert wait_for(lambda c=client: has_moved(c, start), 3 * PATIENCE_S, 0.3), client.log_text()[-4000:]
    assert wait_for(lambda: preferred(clients[0], "eth0", start) == [f"{start}10"])
    for node in (n for n in lab.nodes.values() if n.is_running()):
        def names(n=node):
            return {r.value for r in dig(n.namespace, n.address, "nas.home.arpa", "AAAA").records}
        assert wait_for(lambda: names() == {f"{start}10", f"{ULA}10"}, interval=0.2), names()
        for client in clients:
            assert wait_for(lambda n=node, c=client: has_route(n, c, start), interval=0.2), node.routes6()


def test_rule_157_real_clients_follow_the_advertised_prefix_while_a_node_is_dead():
    with usual_lab(families="46") as lab:
        router = Radvd(lab, 1)
        router.advertise(f"{ULA}/64", f"{OLD}/64")
        lab.start(SETTINGS)
        becomes(lab, "isp", f"{OLD}/56")
        clients = Dhcpcd6(lab, NAS), Networkd6(lab, "02:00:00:00:60:11")
        taps = [Tap(lab, client.namespace) for client in clients]
        for client in clients:
            client.start()
        all_follow(lab, clients, OLD)
        local = [wait_for(lambda c=client: preferred(c, "eth0", ULA)) for client in clients]
        assert all(local)

        dead = lab.nodes[wait_for(lambda: lab.nodes[1].status().get("leader"))]
        dead.kill()
        for former, start, deprecated in (OLD, NEW, f"{OLD}/64"), (NEW, LAST, None):
            router.advertise(f"{ULA}/64", f"{start}/64", deprecated=deprecated)
            next_renewal_moves(lab, taps, start)
            all_follow(lab, clients, start)
            for client in clients:
                assert wait_for(lambda c=client, f=former: not preferred(c, "eth0", f)), client.log_text()[-4000:]
        assert wait_for(lambda: [preferred(client, "eth0", ULA) for client in clients] == local)

        dead.start()
        all_follow(lab, clients, LAST)
        assert wait_for(lambda: not any(within(node.routes6(), NEW) for node in lab.nodes.values()))
        assert dead.sql("select count(*) from settings") == [(2,)]  # that of the set-up, and SETTINGS
        no_crash(lab)
