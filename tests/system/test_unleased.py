"""What an operator sees of a hold without a lease, and what he can do with it."""
import json
import socket

from conftest import LEASEHOLD, ask_for_text, network, usual_lab
from lab import wait_for
from rawclient import DISCOVER, OFFER, RawClient
from versions import OLDER, restart


def test_the_api_counts_ended_leases_as_recallable():
    def counts():
        listed, = json.loads(ask_for_text(node, "GET", "/v1/networks")[2])["networks"]
        mapped = json.loads(ask_for_text(node, "GET", "/v1/networks/lan/map")[2])
        return {(use["used"], use["recallable"]) for use in (listed, mapped, *mapped["pools"])}

    with usual_lab(nodes=1) as lab:
        node, desk = lab.nodes[1], lab.add_client("desk", None)
        lab.start(network(headroom="16h"))
        assert RawClient(lab, desk).obtain()
        lab.apply(network(lease="5s", headroom="16h"))
        assert RawClient(lab, desk).obtain() and RawClient(lab, desk).obtain()
        assert wait_for(lambda: counts() == {(3, 2)})


def test_a_release_leaves_an_unreachable_node_its_spare_address_during_an_upgrade():
    def offered():
        client.send(DISCOVER, [(50, socket.inet_aton(spare))])
        return client.receive(2, (OFFER,))

    with usual_lab() as lab:
        first, _, third = lab.nodes.values()
        for node in lab.nodes.values():
            node.program, node.environment["OLDER_LEVEL"] = OLDER, "7"
        lab.start("spare: 1\n" + network())
        restart(lab, first, LEASEHOLD)
        (spare,), = wait_for(lambda: first.sql("select address from spare_addresses where node = 3"))
        third.kill()
        first.wait_until(lambda status: status["majority"] and status["leader"] in (1, 2))
        first.ctl("lease", "release", spare)
        client = RawClient(lab, lab.add_client("desk", None))
        assert wait_for(offered).yiaddr != spare
