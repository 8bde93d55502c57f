"""What the tests of names share: settings with names, and a client that says what it is called."""
import collections
import re
import socket

from lab import PATIENCE_S, request
from rawclient import ACK, RELEASE, RawClient

ZONE = "office.example"
HOST_NAME, DOMAIN_NAME, PARAMETERS, FQDN = 12, 15, 55, 81
S, O, E, N = 1, 2, 4, 8  # the flags of option 81 (RFC 4702 2.1)

NETWORK = """\
names: {names}
lease-time: {{default: {lease}, min: 2s, max: 1d}}
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        conflict-detection: no
        pools: [{{range: 192.168.77.100-192.168.77.200}}]
        reservations:
          - {{hw-address: "02:00:00:00:00:99", address: 192.168.77.9, hostname: printer}}
"""


def network_with_names(names=f"{{zone: {ZONE}}}", lease="10m"):
    return NETWORK.format(names=names, lease=lease)


def labels(name):
    """A name as DNS writes it. Only one that ends in a dot is complete."""
    return b"".join(bytes([len(label)]) + label for label in name.encode().split(b".")) if name else b""


def fqdn(name, flags=S | E):
    """The value of option 81, in the encoding that the flags say."""
    return bytes([flags, 0, 0]) + (labels(name) if flags & E else name.encode())


def told(reply):
    """The flags and the name in option 81 of a reply; a complete name ends in a dot."""
    flags, rest, parts = reply.options[FQDN][0], reply.options[FQDN][3:], []
    if not flags & E:
        return flags, rest.decode()
    while rest:
        parts.append(rest[1:1 + rest[0]].decode())
        rest = rest[1 + rest[0]:]
    return flags, ".".join(parts)


class NamedClient(RawClient):
    """A client with a @name in option 12 (text or bytes), or a value of option 81 (see fqdn()), or both.

    It answers ARP only while it is in receive(): else it is a machine that has gone."""

    def __init__(self, lab, namespace, name=None, option_81=None, **identity):
        super().__init__(lab, namespace, **identity)
        self.call(name, option_81)

    def call(self, name=None, option_81=None):
        """Changes what the next messages say."""
        said = {HOST_NAME: name.encode() if isinstance(name, str) else name, FQDN: option_81,
                PARAMETERS: bytes([1, 3, HOST_NAME, DOMAIN_NAME])}
        self.extra = [(code, value) for code, value in said.items() if value is not None]
        return self

    def get(self):
        """Gets a lease; returns the ACK."""
        ack = self.obtain()
        assert ack, "no lease"
        return ack

    def renew(self, seconds=PATIENCE_S):
        """Extends the lease; returns the ACK."""
        ack = self.rebind(seconds)
        assert ack and ack.type == ACK, "no renewal"
        return ack

    def renew_by_unicast(self):
        """The same, with one node. After a broadcast, a slower node may take the next message for a retransmission."""
        ack = self._insist(PATIENCE_S, ciaddr=self.address, source=self.address, to=self.server)
        assert ack and ack.type == ACK, "no renewal"
        return ack

    def release(self):
        self.new_transaction()
        self.send(RELEASE, [(54, socket.inet_aton(self.server))], ciaddr=self.address, source=self.address)
        self.address = None


def questions_counted(node):
    text = request(node.socket, "GET", "/metrics")[2]
    found = re.findall(r'^leasehold_dns_questions_total\{answer="(\w+)"\} (\d+)$', text, re.M)
    return collections.Counter({answer: int(n) for answer, n in found})
