"""What clients were told, and whether it was true.

A Ledger records every ACK that a client took and everything that ends its belief in an address. While it
records it looks for two clients that believe in one address at one instant; afterwards it is held against
the databases.
"""
import time

LAG_S = 3.0  # cluster time may be behind the wall clock by about as much as clocks differ
LONG_GAP_S = 2.5  # a silence that is told of


class Ledger:
    def __init__(self):
        self.believers = {}     # address -> (client, until), by the monotonic clock
        self.given = set()      # every (address, client) that there was an ACK for
        self.twice = []         # sentences
        self.refused = []       # (when, sentence) for each NAK of a running lease
        self.n_acks = self.n_naks = 0
        self.asked = self.last_server = None
        self.longest_gap = 0.0  # from the first broadcast REQUEST after an ACK to the next ACK
        self.gaps = []          # sentences about those that were longer than LONG_GAP_S

    def ack(self, address, client, until, server="?"):
        """The client has taken an ACK of the address from @server, and believes in it until then."""
        now = time.monotonic()
        other, end = self.believers.get(address, (client, 0))
        if other != client and end > now:
            self.twice.append(
                f"{address} given to {client} at {time.strftime('%H:%M:%S')} while {other} "
                f"believes in it for {end - now:.2f} s more")
        self.believers[address] = (client, until)
        self.given.add((address, client))
        self.n_acks += 1
        self.count_gap(now, client, server)

    def nak(self, address, client, server):
        """The client has got a NAK for the address, also after an ACK for the same message."""
        now = time.monotonic()
        believer, end = self.believers.get(address, (None, 0))
        if believer == client and end > now:
            self.refused.append((now, f"{server} refused {client} its running lease of {address} at {time.strftime('%H:%M:%S')}"))

    def request(self):
        """A client asks all nodes for an ACK."""
        if self.asked is None:
            self.asked = time.monotonic()

    def count_gap(self, now, client, server):
        gap = now - self.asked if self.asked is not None else 0.0
        self.longest_gap = max(self.longest_gap, gap)
        if gap > LONG_GAP_S:
            self.gaps.append(f"clients asked, and none got an ACK for {gap:.2f} s until {time.strftime('%H:%M:%S')}: "
                             f"the last from {self.last_server}, the next from {server} to {client}")
        self.asked, self.last_server = None, server

    def end(self, address, client):
        """The client has said, or was told, that it has the address no longer."""
        if self.believers.get(address, (None, 0))[0] == client:
            del self.believers[address]

    def pause(self):
        """The clients are silent on purpose: no gap."""
        self.asked = None

    def believed(self):
        now = time.monotonic()
        return {(a, c): end for a, (c, end) in self.believers.items() if end > now}

    def missing(self, node):
        """Sentences: what clients believe in, or were ever given, that the node's database lacks."""
        wall_less_monotonic = time.time() - time.monotonic()
        held = {(address, mac): until for address, mac, until in node.sql(
            "select address, hw_address, held_until_ms from leases where state = 'bound'")}
        known = set(node.sql("select distinct address, hw_address from history"))
        lost = [f"node {node.number} has no tenancy of {client} at {address}, which was acknowledged"
                for address, client in self.given - known]
        for (address, client), end in self.believed().items():
            until = held.get((address, client))
            promised_ms = (end + wall_less_monotonic - LAG_S) * 1000
            if (address, client) not in held:
                lost.append(f"node {node.number} has no lease of {client} at {address}, which the client "
                            f"believes in for {end - time.monotonic():.1f} s more")
            elif until is not None and until < promised_ms:
                lost.append(f"node {node.number} holds {address} for {client} "
                            f"{promised_ms - until:.0f} ms shorter than promised")
        return lost
