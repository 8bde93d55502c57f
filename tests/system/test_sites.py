"""A sample of `tests/soak site`, and real clients that renew at the virtual IP behind a relay."""
import contextlib
import signal
import socket
import threading

import pytest
from chance import SEED
from conftest import LEASEHOLD
from lab import Inside, wait_for
from rawclient import ACK, BROADCAST, REQUEST, Reply
from realclients import CLIENTS, Networkd, Udhcpc
from site_judge import CHECKS
from site_labs import VIRTUAL, built
from sites import FEATURES, run

REBIND_S = 160  # networkd repeats a renewal only after half of the time until then


@pytest.mark.parametrize("site, choices, failures", [
    ("routers", ["own gateways", "forgotten relay"], ["power cut", "both in turn"]),
    ("campus", ["relay to the virtual IP"], ["cut off", "long outage"]),
])
def test_a_site_lives_through_failures(site, choices, failures):
    """The later network comes last, because no failover is promised while it lacks a relay."""
    result = run(LEASEHOLD, site, SEED, failures, {*FEATURES, *choices} - {"rush"}, later=len(failures) - 1)
    assert not result.faults, "\n".join(result.story[-60:])
    assert [check for check in CHECKS if not result.counts[check]] == []
    assert result.counts["messages on the phone"] >= 2 * len(failures)


def test_a_campus_with_nothing_but_networks_serves_a_rush():
    result = run(LEASEHOLD, "campus", SEED, [], ["fixed addresses", "rush"])
    assert not result.faults, "\n".join(result.story[-60:])
    assert result.counts["hosts in a rush"] > 64


class Watch:
    """Notes which clients of a VLAN get an ACK straight from the virtual IP, and which rebind."""

    def __init__(self, site):
        self.renewed, self.rebinding, self.is_over = set(), set(), False
        with Inside(site.switch):
            self.socket = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
        self.socket.settimeout(0.2)
        self.thread = threading.Thread(target=self._listen)
        self.thread.start()

    def close(self):
        self.is_over = True
        self.thread.join()
        self.socket.close()

    def _listen(self):
        while not self.is_over:
            with contextlib.suppress(TimeoutError):
                frame = self.socket.recv(2048)
                if frame[12:15] == b"\x08\0\x45" and frame[23] == 17 and frame[34:38] in (b"\0\x43\0\x44", b"\0\x44\0\x43"):
                    self._note(Reply(frame[42:], socket.inet_ntoa(frame[26:30]), socket.inet_ntoa(frame[30:34]), 0))

    def _note(self, message):
        if message.type == ACK and message.source == VIRTUAL:
            self.renewed.add(message.chaddr.hex(":"))
        elif message.type == REQUEST and message.destination == BROADCAST and message.ciaddr != "0.0.0.0":
            self.rebinding.add(message.chaddr.hex(":"))


def all_renew(watch, clients):
    """udhcpc ignores `renew-time`, so a signal stands for its timer. It can miss an ACK that comes before it has closed the
    socket of its request, and after a signal it then rebinds at once. So only a client without an ACK counts."""
    watch.renewed.clear()
    watch.rebinding.clear()
    for client in clients:
        if isinstance(client, Udhcpc):
            client.process.send_signal(signal.SIGUSR1)
    assert wait_for(lambda: watch.rebinding - watch.renewed or len(watch.renewed) == len(clients), REBIND_S)
    assert watch.renewed == {client.mac for client in clients}, watch.rebinding


def test_no_real_client_waits_until_it_rebinds_whichever_node_dies():
    with built("campus", LEASEHOLD, {"virtual IP"}) as site, contextlib.closing(Watch(site)) as watch:
        site.apply(site.nodes[1].ctl("settings", "show") + f"renew-time: 8s\nrebind-time: {REBIND_S}s\n")
        clients = [kind(site, f"02:00:00:00:01:{n:02x}", "staff", f"h{n}") for n, kind in enumerate(CLIENTS)]
        for client in clients:
            client.start()
        for client in clients:
            assert wait_for(client.address, 60), client.log_text()
            site.ip(client.namespace, "route", "replace", "default", "via", "10.1.0.254")
        [slowest] = [client for client in clients if isinstance(client, Networkd)]
        for node in site.nodes.values():
            site.settle()
            watch.renewed.clear()
            assert wait_for(lambda: slowest.mac in watch.renewed, REBIND_S)  # so that it seldom asks during the takeover
            site.power(node, False)
            assert wait_for(lambda: any(f"{VIRTUAL}/" in site.ip(other.namespace, "address") for other in site.awake()))
            all_renew(watch, clients)
            site.power(node, True)
            site.wait_until_serving()
