"""The sockets of DHCPv6 follow the settings and the interfaces. The node has `links: auto`, and no IPv4 on its LAN."""
import socket

import pytest
from conftest import apply_settings, no_crash, offline_ca_lab
from dhcp6 import is_in
from lab import LAN6, Inside, wait_for
from rawclient6 import Cable, Client6, Relay6

WITHOUT = "networks:\n  - {name: other, subnets: [{subnet: 10.9.0.0/24}]}\n"
WITH = WITHOUT + f"  - {{name: lan, ipv6: {{subnets: [{{subnet: '{LAN6}::/64'}}]}}}}\n"
FAR = WITHOUT + "  - {name: far, ipv6: {subnets: [{subnet: '2001:db8:9::/64'}]}}\n"


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab(nodes=1, families="6") as made:
        node = made.nodes[1]
        node.links = " auto\n"
        node.configure(made.nodes, WITHOUT)
        node.start()
        assert wait_for(lambda: "event=settings-changed" in node.log_text())
        yield made
        no_crash(made)


@pytest.fixture(scope="module")
def cable(lab):
    with Cable(lab, lab.add_client("raw", "02:00:00:00:aa:aa")) as made:
        yield made


def has_port(lab):
    return ":547" in lab.run_in(lab.nodes[1].namespace, "ss", "-lun")


def test_the_port_is_open_while_the_settings_have_ipv6(lab, cable):
    assert not has_port(lab)
    apply_settings(lab, WITH)
    assert is_in(Client6(cable).obtain().addresses[0], f"{LAN6}::/64")
    assert "no IPv4 address" not in lab.nodes[1].log_text()
    apply_settings(lab, WITHOUT)
    assert wait_for(lambda: not has_port(lab))


def test_a_port_that_is_taken_is_told_and_opened_when_it_is_free(lab, cable):
    apply_settings(lab, WITHOUT + "# again\n")
    assert wait_for(lambda: not has_port(lab))
    with Inside(lab.nodes[1].namespace), socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) as other:
        other.bind(("::", 547))
        apply_settings(lab, WITH)
        assert wait_for(lambda: "another program has UDP port 547" in lab.nodes[1].log_text())
    assert Client6(cable).obtain().addresses


def test_a_relay_is_answered_on_an_interface_that_is_no_link(lab, cable):
    apply_settings(lab, FAR)
    reply = Client6(cable, via=Relay6(cable, link="2001:db8:9::1")).obtain()
    assert is_in(reply.addresses[0], "2001:db8:9::/64")


def test_a_first_start_without_ipv4_misses_no_address():
    with offline_ca_lab(nodes=1, families="6") as other:
        other.start(WITH)
        assert "no IPv4 address" not in other.nodes[1].log_text()
