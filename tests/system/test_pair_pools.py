"""Four fifths of the free addresses of a healthy pair are spare ones, and no client and no operator is refused for that."""
import json
import socket
import time

import pytest

from conftest import equal_rows, no_crash, serving
from lab import LAN, PATIENCE_S, wait_for
from load import Rounds, all_go_on, asking
from pair import cut_power, have_stock, is_recorded, loans_file, reunite
from rawclient import ACK, DISCOVER, OFFER, REQUEST, RawClient
from usual import UsualNode

SIZE = 50
RAPID_COMMIT = (80, b"")

lab = serving(nodes=2)


@pytest.fixture(scope="module")
def desk(lab):
    return lab.add_client("desk", "02:00:00:00:aa:01")


def settings(first):
    return ("networks:\n  - name: lan\n    rapid-commit: yes\n"
            f"    subnets: [{{subnet: {LAN}.0/24, pools: [{{range: {LAN}.{first}-{LAN}.{first + SIZE - 1}}}]}}]\n")


def empty_pool(lab, first):
    """Makes it the only pool, and returns its addresses once most are spare ones."""
    lab.apply(settings(first))
    for node in lab.nodes.values():
        node.wait_until(lambda status: status["pools"][0]["spare"] >= 0.7 * SIZE, 2 * PATIENCE_S)
    return [f"{LAN}.{first + i}" for i in range(SIZE)]


class Burst(RawClient):
    """Many clients on one socket. All that have no address ask at once, and again after each silence."""

    def __init__(self, lab, namespace, macs):
        super().__init__(lab, namespace)
        self.macs, self.given = macs, {}

    def _parse(self, frame):
        self.hardware = frame[70:76]
        return super()._parse(frame) if self.hardware in self.macs else None

    def ask(self, *options):
        for self.hardware in self.macs - set(self.given):
            self.send(DISCOVER, options, broadcast=True)
        while reply := self.receive(1, (OFFER, ACK)):
            if reply.type == OFFER:
                self.send(REQUEST, [(50, socket.inet_aton(reply.yiaddr)), (54, reply.options[54])], broadcast=True)
            else:
                self.given[reply.chaddr] = reply.yiaddr
        self.new_transaction()
        return len(self.given) == len(self.macs)


@pytest.mark.parametrize("first, options", [(10, ()), (60, (RAPID_COMMIT,))], ids=["offers", "rapid commit"])
def test_a_burst_of_as_many_clients_as_the_pool_has_addresses_is_served(lab, desk, first, options):
    pool = empty_pool(lab, first)
    burst = Burst(lab, desk, {bytes([2, 0, 0, 0, first, i]) for i in range(SIZE)})
    began = time.monotonic()
    assert wait_for(lambda: burst.ask(*options), 6 * PATIENCE_S), f"{len(burst.given)} were served"
    print(f"{SIZE} clients were served in {time.monotonic() - began:.1f} s")
    assert len(set(burst.given.values()) & set(pool)) == SIZE
    wanted = {(address, mac.hex(":")) for mac, address in burst.given.items()}

    def is_stored():
        leases = set(lab.nodes[1].sql("select address, hw_address from active_leases"))
        return {mac for _, mac in wanted} <= {mac for _, mac in leases} if options else wanted <= leases
    assert wait_for(is_stored)


def test_imported_leases_and_new_reservations_take_spare_addresses(lab, desk, tmp_path):
    pool, node, now_ms = empty_pool(lab, 110), lab.nodes[2], int(time.time() * 1000)
    macs = {address: f"02:00:00:00:ee:{i:02x}" for i, address in enumerate(pool)}
    for address in pool[::5]:
        node.ctl("reservation", "add", address, "--hw-address", macs[address])
    without_lease = pool[::10]
    leases = {(address, mac) for address, mac in macs.items() if address not in without_lease}
    (tmp_path / "leases.json").write_text(json.dumps(
        [{"address": address, "hw_type": 1, "hw_address": mac, "started_at_ms": now_ms, "expires_at_ms": now_ms + 3600000}
         for address, mac in leases]))
    node.ctl("lease", "import", "json", str(tmp_path / "leases.json"))
    assert equal_rows(lab) and leases <= set(node.sql("select address, hw_address from active_leases"))
    for address in without_lease:
        assert RawClient(lab, desk, bytes.fromhex(macs[address].replace(":", ""))).obtain().yiaddr == address


def test_clients_are_served_while_a_third_node_comes_and_goes_and_the_key_changes(lab, desk):
    empty_pool(lab, 160)
    first, second = pair = list(lab.nodes.values())

    def go_on(are_lasting):
        assert wait_for(lambda: [loans_file(node).exists() for node in pair] == [are_lasting] * 2, 2 * PATIENCE_S)
        loads.append(Rounds(lab, desk, is_guest=True))
        assert all_go_on(loads)
    with asking(lab, desk) as loads:
        go_on(are_lasting=True)
        lab.nodes[3] = third = UsualNode(lab, 3)
        third.begin("join", json.loads(first.ctl("node", "invite", "--json"))["token"])
        third.finish()
        go_on(are_lasting=False)
        first.ctl("node", "remove", "3")
        assert wait_for(lambda: not third.is_running())
        del lab.nodes[3]
        go_on(are_lasting=True)
        lab.apply("pair-serves-alone: no\n" + settings(160))
        go_on(are_lasting=False)
        lab.apply(settings(160))
        go_on(are_lasting=True)
    clients = [load.client for load in loads]
    assert is_recorded(second, clients)

    assert have_stock(lab, 5)
    cut_power(lab)
    second.start()
    had = [client.address for client in clients]
    assert [client.obtain(2 * PATIENCE_S).yiaddr for client in clients] == had
    assert RawClient(lab, desk).obtain().yiaddr not in had
    reunite(lab)
    no_crash(lab)
