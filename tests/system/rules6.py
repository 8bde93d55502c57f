"""What the scenarios of DHCPv6's rules share. They know the server only by its settings, its wire and its views."""
import pytest
from dhcp6 import IA_NA, NO_ADDRS_AVAIL, NO_PREFIX_AVAIL, REPLY, SERVER_ID, SUCCESS
from lab import wait_for
from rawclient6 import Cable, Client6, Relay6

IN_ORDER = "delay-threshold: [{node: 1, value: none}, {node: 2, value: 100s}, {node: 3, value: 200s}]"


def applied_index(node):
    return node.status()["applied_index"]


class Site(Cable):
    """A cable that knows the cluster's DUID, and which transactions must never be answered."""

    def __init__(self, lab):
        super().__init__(lab, lab.add_client("raw", "02:00:00:00:aa:aa"))
        self.silent = {}
        self.duid = Client6(self).solicit().get(SERVER_ID)

    def client(self, link=None, relay_options=(), **how):
        """A client on the LAN, or behind a relay with this link-address."""
        if link:
            how["via"] = Relay6(self, link, relay_options)
        made = Client6(self, **how)
        made.server = self.duid
        return made

    def bound(self, *ias, **how):
        """A client that has all that it asked for, and every node knows it."""
        made = self.client(**how)
        reply = made.obtain(*ias)
        assert reply and reply.type == REPLY and all(ia.given for ia in reply.ias), reply
        self.settle()
        return made

    def running(self):
        return [node for node in self.lab.nodes.values() if node.is_running()]

    def settle(self):
        """Waits until every node has applied what any has; returns the index."""
        index = max(map(applied_index, self.running()))
        assert wait_for(lambda: min(map(applied_index, self.running())) >= index)
        return index

    def sql(self, query):
        """Rows of a node whose file has all that was applied."""
        index, node = self.settle(), self.running()[0]
        assert wait_for(lambda: node.sql("select applied_index from cluster")[0][0] >= index)
        return node.sql(query)

    def logs(self):
        return "".join(node.log_text() for node in self.lab.nodes.values())

    def expect_silence(self, client):
        """Nothing answers what the client has just sent: not before a later client has its lease, and not until the end."""
        self.silent[client.xid] = client
        assert Client6(self).obtain(), "the nodes answer nobody"
        heard = client.receive(0)
        assert heard is None, heard

    def is_dropped(self, client, payload, **how):
        """The same for octets, which get a transaction id of their own; True, for an assert."""
        client.new_transaction()
        client.send_octets((payload[:1] + client.xid.to_bytes(3, "big") + payload[4:])[:len(payload)], **how)
        self.expect_silence(client)
        return True

    def late_answers(self):
        return [heard for xid in self.silent if (heard := self.receive(xid, 0))]


def plugged_in():
    """A fixture: the Site on the LAN of the file's `lab`."""
    @pytest.fixture(scope="module")
    def site(lab):
        with Site(lab) as made:
            yield made
            assert not made.late_answers()
    return site


def ask_octets(client, payload):
    """The answer to octets that the client has built in its present transaction."""
    def once():
        client.send_octets(payload)
        return client.receive(1)
    return wait_for(once)


def has_none_available(reply, ia):
    """The status stands in the IA and not above it."""
    wanted = NO_ADDRS_AVAIL if ia.code == IA_NA else NO_PREFIX_AVAIL
    return ia.status == wanted and not ia.given and reply.status == SUCCESS
