#!/usr/bin/python3 -B
"""A router gets a prefix, a host behind it an address, and both go on after a kill -9.

Usage: deploy/demo --ipv6 [--keep]

  --keep   leave the cluster up, and print a link to its dashboard at 127.0.0.1; Ctrl-C ends it

The nodes stand in network namespaces of this machine. Nothing outside of them is touched, and
all is removed at the end, also after Ctrl-C.
"""
import sys
import time

from clients6 import Dhclient6, Dhcpcd6, RealClient6, advertise
from lab import LAN6, Node, run, wait_for
from story import Story, run_story

NETWORK = f"""\
networks:
  - name: lan
    ipv6:
      lease-time: 1m
      renew-time: 8s
      preference: 255
      routes: kernel
      subnets: [{{subnet: "{LAN6}::/64"}}]
      delegation: [{{prefix: "2001:db8:8000::/40", length: 56}}]
"""
TABLE = "select address, prefix_length, kind, hw_address from active_leases6 order by hw_address, kind"


class Ipv6Demo(Story):
    families = "6"

    def running(self) -> list[Node]:
        return [node for node in self.lab.nodes.values() if node.is_running()]

    def lease(self, router: RealClient6) -> tuple[str, int, int]:
        """(its prefix, when that ends, who answered) as the first running node has it."""
        query = ("select address || '/' || prefix_length, expires_at_ms, node from active_leases6 "
                 f"where kind = 'prefix' and hw_address = '{router.mac}'")
        found = wait_for(lambda: self.running()[0].sql(query))
        if not found:
            self.die(f"the nodes know no prefix of {router.name}")
        return found[0]

    def start_router(self, router: RealClient6) -> None:
        router.start()
        if not wait_for(lambda: router.addresses() and router.addresses_behind()):
            self.die(f"{router.name} got no address and prefix:\n{router.log_text()[-1500:]}")
        prefix, _, node = self.lease(router)
        self.say(f"{router.name} has the address {router.addresses()[0]} and the prefix {prefix}, from node {node}")

    def add_machine(self, router: RealClient6) -> str:
        """A machine that makes its address of what the router advertises; returns the address."""
        self.head("The router advertises the first /64 of its prefix to the network behind it")
        machine = self.lab.add_client("behind", "02:00:00:00:06:02", router.behind)
        advertise(self.lab, router.namespace, "down0", "prefix ::/64 { };")
        self.lab.ip(router.namespace, "route", "add", f"{LAN6}::/64", "dev", "eth0")  # DHCPv6 tells no routes
        addresses = wait_for(lambda: self.lab.addresses6(machine, "eth0"))
        if not addresses:
            self.die("the host behind the router got no address")
        self.say(f"a host there has {addresses[0]}")
        return addresses[0]

    def show_routes(self, router: RealClient6, machine: str) -> None:
        prefix = self.lease(router)[0]
        for node in self.running():
            if not wait_for(lambda: node.routes6().get(prefix) == router.link_local):
                self.die(f"node {node.number} has no route to {prefix}")
            if not wait_for(lambda: " 0% packet loss" in run(
                    "ip", "netns", "exec", node.namespace, "busybox", "ping", "-c", "1", "-W", "1", machine, check=False)):
                self.die(f"node {node.number} does not reach {machine}")
            self.show(f"node {node.number}: {self.lab.ip(node.namespace, '-6', 'route', 'show', prefix)}")
        self.say(f"each of these nodes has the route, and gets an answer to a ping from {machine}")

    def kill_and_see(self, router: RealClient6, machine: str) -> Node:
        had = router.addresses(), router.addresses_behind()
        victim = self.lab.nodes[self.lease(router)[2]]
        second = Dhcpcd6(self.lab, "02:00:00:00:06:03")
        self.head(f"kill -9 of node {victim.number}, the one that answered")
        victim.kill()
        began = time.monotonic()
        self.start_router(second)
        self.say(f"that is a new router, {time.monotonic() - began:.1f} s after the kill; the first one renews every 8 s")
        if not wait_for(lambda: self.lease(router)[2] != victim.number):
            self.die("the prefix was not renewed")
        if (router.addresses(), router.addresses_behind()) != had or "Rebind" in router.log_text():
            self.die(f"the router has noticed:\n{router.log_text()[-1500:]}")
        prefix, _, node = self.lease(router)
        self.say(f"{prefix} is renewed by node {node}: all nodes have one DUID, so the router did not wait for T2")
        self.show_routes(router, machine)
        return victim

    def tell(self) -> None:
        self.head("Starting three nodes on a LAN that has only IPv6")
        self.lab.start(NETWORK)
        self.head("A router asks for an address and a prefix")
        router = Dhclient6(self.lab, "02:00:00:00:06:01")
        self.start_router(router)
        machine = self.add_machine(router)
        self.show_routes(router, machine)
        victim = self.kill_and_see(router, machine)
        self.head(f"Node {victim.number} comes back, without the routes of its kernel, as after a reboot")
        for prefix in victim.routes6():
            self.lab.ip(victim.namespace, "route", "del", prefix)
        victim.start()
        if not wait_for(victim.is_ready):
            self.die(f"node {victim.number} did not come back")
        self.show_routes(router, machine)
        self.show_sql(TABLE, router.addresses())


if __name__ == "__main__":
    sys.exit(run_story(sys.argv[1:], __doc__, Ipv6Demo))
