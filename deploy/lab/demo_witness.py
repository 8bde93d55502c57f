#!/usr/bin/python3 -B
"""Two servers and a distant witness: each of the three is killed, and each link between them is cut.

Usage: deploy/demo --witness [--keep]

  --keep   leave the cluster up, and print a link to its dashboard at 127.0.0.1; Ctrl-C ends it

The nodes stand in network namespaces of this machine. Nothing outside of them is touched, and
all is removed at the end, also after Ctrl-C.
"""
import itertools
import json
import sys
import time

from lab import Lab, Node, client_words, wait_for
from story import Story, run_story
from witness import Line, link_cut, make_witness

ROUND_TRIPS_MS = (0, 60, 200)
CLIENTS_PER_CUT = 6
NETWORK = """\
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{range: 192.168.77.100-192.168.77.200}]
        options: {routers: [192.168.77.254]}
"""
TABLE = "select address, hw_address from leases where state = 'bound' order by address"


class WitnessDemo(Story):
    def __init__(self, lab: Lab) -> None:
        super().__init__(lab)
        self.witness = lab.nodes[3]
        self.servers = [lab.nodes[1], lab.nodes[2]]
        self.addresses: list[str] = []  # of all clients so far
        self.numbers = itertools.count(1)

    def name(self, node: Node) -> str:
        return "the witness" if node.is_witness else f"node {node.number}"

    def new_host(self) -> str:
        number = next(self.numbers)
        return self.lab.add_client(str(number), f"02:00:00:00:09:{number:02x}")

    def lease(self, host: str) -> str:
        """Starts a real client on the host, and waits for its address."""
        self.lab.spawn(host, *client_words("udhcpc", self.lab, host))
        address = self.wait_address("a new client", host)
        if address in self.addresses:
            self.die(f"{address} was given to two clients")
        self.addresses.append(address)
        return address

    def leader(self) -> int:
        return json.loads(self.servers[0].ctl("status", "--json"))["leader"]

    def wait_until_whole(self) -> None:
        if not wait_for(lambda: all(n.is_ready() for n in self.lab.nodes.values())
                        and all(n.counts_all() for n in self.servers) and self.leader() in (1, 2), 60):
            self.die("the cluster did not recover")

    def kill_and_see(self, node: Node) -> None:
        """A server leads when it is killed, which is the hardest case."""
        host = self.new_host()
        if not node.is_witness:
            node.ctl("node", "transfer", str(node.number), check=False)
        role = ", the leader" if self.leader() == node.number else ""
        node.kill()
        began = time.monotonic()
        address = self.lease(host)
        self.say(f"kill -9 of {self.name(node)}{role}: a new client has {address} after {time.monotonic() - began:.1f} s")
        node.start()
        self.wait_until_whole()

    def cut_and_see(self, one: Node, other: Node) -> None:
        before = self.leader()
        with link_cut(self.lab, one, other):
            for _ in range(CLIENTS_PER_CUT):
                self.lease(self.new_host())
        self.wait_until_whole()
        after = self.leader()
        outcome = f"node {after} still leads" if after == before else f"node {after} leads now"
        self.say(f"between {self.name(one)} and {self.name(other)}: {CLIENTS_PER_CUT} new clients have addresses, and {outcome}")

    def tell(self) -> None:
        self.head("Starting two servers, and a witness that has no cable to the clients and no capabilities")
        make_witness(self.witness)
        with Line(self.witness) as line:
            self.lab.start(NETWORK)
            self.wait_until_whole()
            self.show(self.servers[0].ctl("node", "list"))
            for ms in ROUND_TRIPS_MS:
                self.head(f"The round trip to the witness is {ms} ms; each node is killed in turn, and started again")
                line.set_round_trip(ms)
                for node in self.lab.nodes.values():
                    self.kill_and_see(node)
            self.head("Each link is cut in turn, while clients keep coming")
            for one, other in itertools.combinations(self.lab.nodes.values(), 2):
                self.cut_and_see(one, other)
            if not self.equal(TABLE, self.addresses, 20):
                self.die("the nodes differ")
            self.say(f"{len(self.addresses)} clients have {len(set(self.addresses))} addresses; "
                     "all three nodes have the same leases")


if __name__ == "__main__":
    sys.exit(run_story(sys.argv[1:], __doc__, WitnessDemo))
