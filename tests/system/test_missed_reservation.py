"""A client has the MAC address of a reservation, but not its other identifier. `who` and the client's page say so."""
from api_socket import get
from conftest import serving
from lab import wait_for
from rawclient import RawClient, new_mac
from rawclient6 import Cable, Client6

lab = serving("""\
networks:
  - name: lan
    ipv6: {subnets: [{subnet: "2001:db8:77::/64"}]}
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{range: 192.168.77.100-192.168.77.199, classes: [guests]}]
classes: [{name: guests, match: {vendor-class: guest}}]
""", nodes=1, families="46")


def told(node, mac):
    """What both say of the client: (address, cause, text) for each reservation."""
    waits = get(node, f"/v1/machines/{mac}")["waits"]
    assert all(wait["text"] in node.ctl("who", mac) for wait in waits)
    return [(wait["address"], wait["cause"], wait["text"]) for wait in waits]


def test_another_client_identifier_is_named_whether_the_client_gets_an_address_or_none(lab):
    node, mac = lab.nodes[1], new_mac()
    node.ctl("reservation", "add", "192.168.77.20", "--hw-address", mac.hex(":"), "--client-id", "ff:01:01")
    client = RawClient(lab, lab.add_client("anew", None), mac, b"\xff\2\2")
    why = [("192.168.77.20", "other-identifier",
            "the reservation also requires the client-id ff:01:01, but the client has ff:02:02")]
    assert told(node, mac.hex(":")) == []
    assert wait_for(lambda: client.obtain(0.2) or told(node, mac.hex(":"))) == why
    client.extra = [(60, b"guest")]
    assert client.obtain().yiaddr != "192.168.77.20" and told(node, mac.hex(":")) == why
    client.client_id = b"\xff\1\1"
    assert client.obtain().yiaddr == "192.168.77.20" and told(node, mac.hex(":")) == []


def test_another_port_is_named_in_ipv6(lab):
    node, mac = lab.nodes[1], new_mac()
    node.ctl("reservation", "add", "--address6", "2001:db8:77::20", "--hw-address", mac.hex(":"), "--interface-id", "p1")
    with Cable(lab, lab.add_client("six", None)) as cable:
        assert Client6(cable, mac=mac).obtain().addresses != ["2001:db8:77::20"]
    assert told(node, mac.hex(":")) == [
        ("2001:db8:77::20", "other-identifier", "the reservation also requires the interface-id 70:31, but the client has none")]
