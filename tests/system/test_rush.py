"""Probes find every host that answers, also in a rush behind a relay. One that answers for every address is not believed."""
import contextlib
import json

import pytest
from conftest import serving
from lab import LAN
from rawclient import ACK, RawClient
from rush import FIXED, SETTINGS, SUBNET, Router, counted
from squatters import add_proxy, offer_of, squat

cluster = serving("spare: 0\n" + SETTINGS)


@pytest.fixture(scope="module")
def router(cluster):
    with contextlib.closing(Router(cluster)) as made:
        yield made


def test_2000_new_clients_are_all_probed_and_none_gets_the_address_of_a_fixed_host(cluster, router):
    router.answer_pings(*FIXED)
    clear, impossible = counted(cluster, "probes_clear"), counted(cluster, "probes_impossible")
    addresses = {served.address for served in router.rush(range(2000), 25)}
    assert len(addresses) == 2000
    assert not addresses & set(FIXED)
    assert counted(cluster, "probes_clear") >= clear + 2000
    assert counted(cluster, "probes_impossible") == impossible


def test_a_gateway_that_answers_every_ping_is_not_believed(cluster, router):
    router.answer_pings(SUBNET)
    try:
        in_use, impossible = counted(cluster, "probes_in_use"), counted(cluster, "probes_impossible")
        assert len(router.rush(range(3000, 3020), 25)) == 20
        assert counted(cluster, "probes_in_use") == in_use
        assert counted(cluster, "probes_impossible") >= impossible + 20
    finally:
        router.answer_pings(SUBNET, how="del")


def test_a_replaced_host_that_drops_pings_keeps_its_address_until_it_is_declared_gone(cluster, router):
    node, reserved = cluster.nodes[1], "10.1.15.20"

    def address_of(client):
        return router.rush([client], 25)[0].address
    node.ctl("reservation", "add", reserved, "--hw-address", "02:79:00:00:40:01")
    assert address_of(0x4001) == reserved
    change = "reservation", "set", reserved, "--hw-address", "02:79:00:00:40:02", "--json"
    assert "02:79:00:00:40:01 still has a lease" in json.loads(node.ctl(*change))["note"]
    assert address_of(0x4002) != reserved
    assert "note" not in json.loads(node.ctl(*change, "--old-device-gone"))
    assert address_of(0x4002) == reserved
    node.ctl(*change, "--old-device-gone")
    assert node.sql(f"select state from leases where address = '{reserved}'") == [("bound",)]
    node.ctl("reservation", "remove", reserved)


def test_proxy_arp_is_not_believed_but_a_host_beside_it_is(cluster):
    proxy, squatted, free = add_proxy(cluster, f"{LAN}.249"), f"{LAN}.150", f"{LAN}.160"
    cluster.ip(proxy.namespace, "ntable", "change", "name", "arp_cache", "dev", "eth0", "proxy_delay", "0")
    namespace = squat(cluster, "squatter", "02:00:00:00:06:01", squatted)
    with contextlib.closing(RawClient(cluster, namespace)) as one, contextlib.closing(RawClient(cluster, namespace)) as other:
        offer, _ = offer_of(cluster, one, free)
        assert offer.yiaddr == free and one.request(offer).type == ACK
        assert offer_of(cluster, other, squatted)[0].yiaddr != squatted
