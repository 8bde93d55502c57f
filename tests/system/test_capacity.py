"""A network that refuses every new client has an alert, also while its pools have free addresses."""
import pytest
from conftest import apply_settings, serving
from dhcp6 import SOLICIT, ia_na, ia_pd
from lab import wait_for
from rawclient import RawClient
from rawclient6 import Cable, Client6, Relay6


def settings(pools="[{range: 192.168.77.100-192.168.77.199}]", ipv6='subnets: [{subnet: "fd00::/64"}]'):
    return ("classes: [{name: phones, match: {vendor-class: phone}}]\n"
            f"networks: [{{name: lan, subnets: [{{subnet: 192.168.77.0/24, conflict-detection: no, pools: {pools}}}], "
            f"ipv6: {{{ipv6}}}}}]\n")


lab = serving(settings(), nodes=1, families="46")


@pytest.fixture(scope="module")
def cable(lab):
    with Cable(lab, lab.add_client("raw", "02:00:00:00:aa:aa")) as made:
        yield made


def expect(lab, *wanted):
    """Waits for exactly these alerts, each as severity and kind. Returns their texts."""
    def alerts():
        return lab.nodes[1].status()["alerts"]
    assert wait_for(lambda: tuple(f"{a['severity']} {a['kind']}" for a in alerts()) == wanted), alerts()
    return " ".join(a["text"] for a in alerts())


def test_addresses_and_prefixes_count_towards_max_leases(lab, cable):
    ipv6 = 'subnets: [{subnet: "fd01::/64"}], delegation: [{prefix: "fd02::/32", length: 56}], max-leases: '
    apply_settings(lab, settings(ipv6=ipv6 + "12"))
    for _ in range(5):
        assert Client6(cable).obtain(ia_na(), ia_pd()).prefixes
    expect(lab)
    assert Client6(cable).obtain().addresses
    expect(lab, "warning max-leases-near")
    assert Client6(cable).obtain().addresses
    assert "12 IPv6 leases, and max-leases is 12" in expect(lab, "critical max-leases-reached")
    assert not Client6(cable).ask(SOLICIT, ia_na()).addresses
    apply_settings(lab, settings(ipv6=ipv6 + "5"))
    expect(lab, "critical max-leases-reached")
    apply_settings(lab, settings(ipv6=ipv6 + "100"))
    expect(lab)


def test_low_percent_moves_the_event_and_the_alerts(lab, cable):
    limits = "limits: {low-percent: 60}"
    text = settings("[{range: 192.168.77.60-192.168.77.61}]", f'subnets: [{{subnet: "fd04::/64"}}], max-leases: 2, {limits}')
    apply_settings(lab, text.replace("ipv6:", f"{limits}, ipv6:"))
    expect(lab)
    client = RawClient(lab, lab.add_client("half", "02:00:00:00:aa:ac"))
    assert client.obtain() and Client6(cable).obtain().addresses
    client.close()
    expect(lab, "warning max-leases-near", "warning pool-nearly-full")
    assert wait_for(lambda: "event=pool-nearly-full" in lab.nodes[1].log_text())


def test_ipv6_pools_for_classes_are_no_room_for_others(lab, cable):
    apply_settings(lab, settings(ipv6='subnets: [{subnet: "fd03::/64", pools: [{range: "::10-::10"}, '
                                      '{range: "::100-::1ff", classes: [phones]}]}]'))
    expect(lab)
    assert Client6(cable).obtain().addresses
    assert "for a client without a class" in expect(lab, "critical pool-full")


def test_ipv4_addresses_for_classes_blocked_ones_and_those_of_nodes_are_no_room(lab):
    phones = "{range: 192.168.77.100-192.168.77.199, classes: [phones]}"
    apply_settings(lab, settings(f"[{phones}]"))
    expect(lab)  # it is meant to refuse all others
    apply_settings(lab, settings(f"[{phones}, {{range: 192.168.77.50-192.168.77.51}}]"))
    client = RawClient(lab, lab.add_client("four", "02:00:00:00:aa:ab"))
    taken = client.obtain().yiaddr
    client.close()
    expect(lab)
    left, = {"192.168.77.50", "192.168.77.51"} - {taken}
    lab.nodes[1].ctl("block", "add", "--address", left)
    assert "is free for a new client" in expect(lab, "critical pool-full")
    assert wait_for(lambda: "event=pool-exhausted" in lab.nodes[1].log_text())
    lab.nodes[1].ctl("block", "remove", "--address", left)
    expect(lab)
    own, = [n["address"] for n in lab.nodes[1].status()["networks"]]
    apply_settings(lab, settings(f"[{{range: {own}-{own}}}]"))
    expect(lab, "critical pool-full")


def test_a_relay_that_is_not_listed_is_named(lab, cable):
    apply_settings(lab, settings(ipv6='subnets: [{subnet: "fd04::/64"}], relays: ["fd99::1"]'))
    expect(lab)
    Client6(cable, via=Relay6(cable, link="fd04::1")).send(SOLICIT, ia_na())
    assert "`relays`" in expect(lab, "warning relay-refused")
