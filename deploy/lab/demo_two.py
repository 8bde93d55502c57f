#!/usr/bin/python3 -B
"""Two servers without a witness: each is killed in turn, and the other serves all clients alone.

Usage: deploy/demo --two [--keep]

  --keep   leave the cluster up, and print a link to its dashboard at 127.0.0.1; Ctrl-C ends it

The nodes stand in network namespaces of this machine. Nothing outside of them is touched, and
all is removed at the end, also after Ctrl-C.
"""
import json
import sys
import textwrap
import time
from typing import Any

from lab import Lab, Node, client_words, wait_for
from story import Story, run_story

DIRECTOR = "02:00:00:00:00:01"
NETWORK = f"""\
networks:
  - name: lan
    headroom: 16h
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{{range: 192.168.77.100-192.168.77.200}}]
        reservations: [{{hw-address: "{DIRECTOR}", address: 192.168.77.10, hostname: director}}]
"""
TABLE = "select address, hw_address, hostname, node from active_leases order by address_n"


def outage_alert(node: Node) -> dict[str, Any] | None:
    alerts = json.loads(node.ctl("status", "--json", check=False) or "{}").get("alerts", [])
    return next((alert for alert in alerts if alert["kind"] == "no-majority"), None)


class TwoDemo(Story):
    n_nodes = 2

    def __init__(self, lab: Lab) -> None:
        super().__init__(lab)
        self.hosts = {"the director's reserved PC": lab.add_client("pc", DIRECTOR),
                      "a laptop": lab.add_client("laptop", "02:00:00:00:00:02")}
        self.addresses: dict[str, str] = {}

    def boot_all(self) -> None:
        """Cuts the power of every client, and starts it again. It must get the address that it had."""
        began = time.monotonic()
        for host in self.hosts.values():
            self.lab.end_all_in(host)
            self.lab.ip(host, "address", "flush", "dev", "eth0", "scope", "global")
            self.lab.spawn(host, *client_words("udhcpc", self.lab, host))
        for name, host in self.hosts.items():
            address = self.wait_address(name, host)
            self.say(f"{name} has {address}{' again' * (name in self.addresses)} after {time.monotonic() - began:.1f} s")
            if self.addresses.setdefault(name, address) != address:
                self.die(f"{name} had {self.addresses[name]}")
        if len(set(self.addresses.values())) < len(self.addresses):
            self.die("an address was given to two clients")

    def wait_until_whole(self) -> None:
        if not wait_for(lambda: all(n.is_ready() and n.counts_all() and n.has_spares() for n in self.lab.nodes.values()), 60):
            self.die("the nodes are not ready")

    def kill_and_see(self, dead: Node, survivor: Node) -> None:
        self.hosts[f"guest {dead.number}"] = self.lab.add_client(f"guest{dead.number}", f"02:00:00:00:01:0{dead.number}")
        self.head(f"kill -9 of node {dead.number}; all clients reboot, and a guest arrives")
        dead.kill()
        self.boot_all()
        self.head(f"What node {survivor.number} tells its operator")
        alert = wait_for(lambda: outage_alert(survivor))  # it serves before it reports the loss
        if not alert:
            self.die(f"node {survivor.number} reports no loss of quorum")
        for sentence in (alert["title"], *alert["details"]):
            self.show(textwrap.fill(sentence, 100))
        self.head(f"Node {dead.number} returns, and learns what node {survivor.number} has given out")
        dead.start()
        self.wait_until_whole()
        self.show_leases()

    def show_leases(self) -> None:
        if not self.equal(TABLE, self.addresses.values(), 20):
            self.die("the nodes differ")
        self.show_sql(TABLE, self.addresses.values())

    def tell(self) -> None:
        first, second = self.lab.nodes.values()
        self.head("Starting two servers")
        self.lab.start(NETWORK)
        self.wait_until_whole()
        self.boot_all()
        self.show_leases()
        self.kill_and_see(first, second)
        self.kill_and_see(second, first)
        self.head("All clients reboot once more")
        self.boot_all()


if __name__ == "__main__":
    sys.exit(run_story(sys.argv[1:], __doc__, TwoDemo))
