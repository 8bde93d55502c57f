"""Another DHCP server takes the clients: as long as it goes on, every node says which one, whom it has, and what to do.

Failures that are detected:
- A rogue server: by the nodes that receive its replies or a REQUEST to it, within 4 s. Its end takes 35 s.
"""
import pytest
from conftest import ask_for_text, network, no_crash, usual_lab
from lab import PATIENCE_S, wait_for
from old_servers import OldServer
from rawclient import ACK, DISCOVER, OFFER, RawClient
from stopwatch import Stopwatch

SERVER, CARD = "192.168.77.66", "02:00:00:00:66:66"
CONFIG = "port=0\ndhcp-range=192.168.77.210,192.168.77.220,1h\n"
NOTICED_S, GONE_S = 5, 40


@pytest.fixture(scope="module", params=[1, 3], ids=["one", "three"])
def lab(request):
    with usual_lab(nodes=request.param) as made:
        made.start(network())
        yield made
        no_crash(made)


def choose(lab, namespace, server):
    """A client that is told everything by unicast, and takes up the offer of this server."""
    client = RawClient(lab, namespace)
    client.takes_any_checksum = True
    client.send(DISCOVER)
    while (offer := client.receive(PATIENCE_S, (OFFER,))).server_id != server:
        pass
    assert client.request(offer, seconds=PATIENCE_S).type == ACK
    client.close()
    return client.mac.hex(":")


def checked(node):
    return node.ctl("status", "--check", check=False)


def events(node, kind):
    return node.sql(f"select fields from events where kind = '{kind}'")


def test_a_server_that_takes_the_clients_is_told_by_every_node_until_it_is_gone(lab):
    nodes = list(lab.nodes.values())
    other, namespace = f"{lab.prefix}other", lab.add_client("chooser", "02:00:00:00:66:01")
    lab.add_namespace(other)
    lab.plug(other, "lan0", "lan", f"{SERVER}/24", mac=CARD)
    with OldServer(lab, other, "dnsmasq", CONFIG):
        mac = choose(lab, namespace, SERVER)
        watch = Stopwatch(lab)
        assert watch.sees(lambda: all(SERVER in checked(n) for n in nodes), NOTICED_S), checked(nodes[0])
        for node in nodes:
            said = checked(node)
            assert said.startswith("CRITICAL") and f"{SERVER} ({CARD})" in said and mac in said and "switch it off" in said
            rogue, = node.status()["rogue_servers"]
            assert (rogue["network"], rogue["n_clients"], rogue["relay"]) == ("lan", 1, None)
            metrics = ask_for_text(node, "GET", "/metrics")[2]
            assert f'leasehold_rogue_server_clients{{network="lan",server="{SERVER}"}} 1\n' in metrics
    watch = Stopwatch(lab)
    assert watch.sees(lambda: not any(SERVER in checked(n) for n in nodes), GONE_S), checked(nodes[0])
    assert wait_for(lambda: events(nodes[0], "rogue-server-gone"))
    for kind in ("rogue-server", "rogue-server-gone"):
        (fields,), = events(nodes[0], kind)
        assert f"server={SERVER} source={SERVER} hardware={CARD} network=lan" in fields
