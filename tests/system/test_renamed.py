"""Networks get other names while routers have prefixes: a lease stores the old name until its next renewal."""
import pytest

from conftest import apply_settings, no_crash, offline_ca_lab
from dhcp6 import ia_pd
from lab import LAN6, wait_for
from rawclient6 import Cable, Client6


def settings(near, far):
    return f"""\
networks:
  - name: {near}
    ipv6:
      subnets: [{{subnet: "{LAN6}::/64"}}]
      delegation: [{{prefix: "2001:db8:8000::/48", length: 56}}]
      routes: kernel
  - name: {far}
    ipv6:
      links: ["2001:db8:9::/64"]
      delegation: [{{prefix: "2001:db8:9000::/48", length: 56}}]
"""


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab(nodes=1, families="6") as made:
        made.nodes[1].links = " auto\n"
        made.start(settings("lan", "far"))
        with Cable(made, made.add_client("raw", "02:00:00:00:aa:aa")) as cable:
            made.router = Client6(cable)
            made.prefix, = made.router.obtain(ia_pd()).prefixes
            yield made
        no_crash(made)


@pytest.mark.parametrize("near, far", [("office", "far"), ("far", "lan")], ids=["new name", "swapped names"])
def test_the_route_of_a_prefix_is_kept_and_is_written_again(lab, near, far):
    node = lab.nodes[1]
    apply_settings(lab, settings(near, far))
    assert wait_for(lambda: node.sql("select network from leases6") == [(near,)])
    node.stop()
    lab.ip(node.namespace, "-6", "route", "flush", lab.prefix)
    node.start()
    assert wait_for(node.is_ready)
    assert wait_for(lambda: node.routes6().get(lab.prefix) == lab.router.link_local)


def test_the_router_renews_under_the_new_name(lab):
    assert lab.router.renew().prefixes == [lab.prefix]
