"""A DHCPv6 flood stops at what the smallest member can store, hinders nobody else, and ends before its headroom."""
import os

import pytest

from chance import chance
from churn import DISK_MB, alerts_of, data_of, pauses
from conftest import apply_settings, no_crash, offline_ca_lab
from dhcp6 import REQUEST, ia_na, u16s
from lab import LAN, LAN6, PATIENCE_S, wait_for
from rawclient import RawClient
from rules6 import Site

LEASE_S, USER_CLASS = 30, 15
SETTINGS = f"""\
without-quorum: serve
headroom: 16h
lease-time: {LEASE_S}s
networks:
  - name: lan
    subnets: [{{subnet: {LAN}.0/24, conflict-detection: no, pools: [{{range: {LAN}.100-{LAN}.200}}]}}]
    ipv6: {{subnets: [{{subnet: "{LAN6}::/64"}}]}}
"""


def flood(site, is_long=False):
    """Asks for 1600 addresses. Returns whether the last client is refused."""
    for _ in range(100):
        long = {"duid": u16s(2) + chance.randbytes(128), "extra": [(USER_CLASS, u16s(250) + chance.randbytes(250))]}
        client = site.client(**long) if is_long else site.client()
        client.send(REQUEST, *map(ia_na, range(16)))
    reply = client.receive(2)
    return reply and not reply.addresses


@pytest.mark.parametrize("small, is_long", [((1, 2), False), ((2,), True)])
def test_a_flood_stops_and_ends(small, is_long):
    with offline_ca_lab(nodes=2, families="46") as lab:
        for number in small:
            lab.mount_ext4(data_of(lab.nodes[number]), DISK_MB)
        lab.start(SETTINGS)
        node = lab.nodes[1]
        with Site(lab) as site:
            known = site.bound()
            assert any(flood(site, is_long) for _ in range(30))
            assert wait_for(lambda: flood(site, is_long) and "storage-full" in alerts_of(node))
            print(node.sql("select count(*) from leases6"), os.path.getsize(node.database))
            assert known.renew().addresses
            for _ in range(25):  # more than there are spare addresses
                client = RawClient(lab, site.namespace)
                assert client.obtain()
                client.close()
            apply_settings(lab, SETTINGS + "# changed\n")
            assert wait_for(lambda: "storage" not in str(alerts_of(node)), LEASE_S + 6 * PATIENCE_S, 2)
            site.bound()
        assert pauses(lab) == 0
        no_crash(lab)


def test_leases_that_have_expired_give_way_at_max_leases():
    with offline_ca_lab(nodes=2, families="46") as lab:
        lab.start(SETTINGS.replace("ipv6: {", "ipv6: {max-leases: 3, ").replace(f"{LEASE_S}s", "10s"))
        with Site(lab) as site:
            for _ in range(3):
                site.bound()
            late = site.client()
            assert not late.solicit().addresses
            assert wait_for(lambda: late.solicit().addresses, 6 * PATIENCE_S, 1)
