"""The servers do not expect of a witness what they expect of each other."""
import contextlib
import re

from conftest import network, offline_ca_lab
from dhcp6 import CLIENT_ID, ia_pd
from lab import PATIENCE_S, wait_for
from rawclient import RawClient
from rawclient6 import Cable, Client6
from relayed import RELAYS, discover
from requestor import BY_CLIENT, ask_by_udp, client_of, query
from squatters import SERVICE, WITH_SERVICE, Squatter, conflicts
from witness import make_witness

BRIEF_PREFIXES = """\
leasequery: {from: ["2001:db8:77::/64"]}
lease-time: {default: 10s, min: 10s}
headroom: 1h
networks:
  - name: lan
    ipv6:
      subnets: [{subnet: "2001:db8:77::/64"}]
      delegation: [{prefix: "2001:db8:8000::/36", length: 56}]
"""


@contextlib.contextmanager
def witnessed(settings, **how):
    with offline_ca_lab(**how) as lab:
        make_witness(lab.nodes[3])
        lab.start(settings)
        yield lab


def test_a_relay_must_reach_both_servers_but_not_the_witness():
    with witnessed(network()) as lab:
        namespace = lab.add_client("relay", "02:00:00:00:aa:aa")
        lab.ip(namespace, "address", "add", f"{RELAYS[0]}/24", "dev", "eth0")
        client = RawClient(lab, namespace)

        def reported_after_request_to(number):
            discover(lab, client, number)
            return set(re.findall(r"peer=(\d)", lab.nodes[1].ctl("events", "--type", "clients-unheard")))
        assert wait_for(lambda: "2" in reported_after_request_to(1))
        assert wait_for(lambda: "1" in reported_after_request_to(2))
        assert reported_after_request_to(2) == {"1", "2"}


def test_a_host_that_takes_the_service_address_is_not_mistaken_for_the_witness():
    with witnessed(WITH_SERVICE) as lab:
        intruder = Squatter(lab, "intruder", "02:00:00:00:fe:01")
        intruder.take(SERVICE)

        def is_reported():
            intruder.announce(SERVICE)
            return intruder.mac in str(conflicts(lab.nodes[1]))
        assert wait_for(is_reported, interval=1)


def test_leasequery_expects_no_renewals_from_a_witness_that_is_down():
    with witnessed(BRIEF_PREFIXES, families="6") as lab:
        namespace, address = lab.add_client("router", "02:00:00:00:aa:aa"), "2001:db8:77::a1"
        lab.ip(namespace, "address", "add", f"{address}/64", "dev", "eth0")
        lab.nodes[3].kill()
        with Cable(lab, namespace) as cable:
            client = Client6(cable)
            assert client.obtain(ia_pd(1)).prefixes

        def has_lease():
            return client_of(ask_by_udp(namespace, address, lab.nodes[1], query(BY_CLIENT, (CLIENT_ID, client.duid))))
        assert wait_for(has_lease)
        assert wait_for(lambda: not has_lease(), 2 * PATIENCE_S)
