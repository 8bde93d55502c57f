"""A requestor of leasequery (RFC 5007, 5460, 7653), made of the sockets of a namespace."""
import socket
import struct

from dhcp6 import (CLIENT_ID, IA_ADDRESS, IA_PREFIX, LEASEQUERY, LEASEQUERY_DONE, Lease, Message, Options, encode, message, oro,
                   packed)
from lab import PATIENCE_S, Inside

BY_ADDRESS, BY_CLIENT, BY_RELAY_ID, BY_LINK, BY_REMOTE_ID = range(1, 6)
QUERY, CLIENT_DATA, CLIENT_TIME, RELAY_DATA, BASE_TIME, START_TIME = 44, 45, 46, 47, 100, 101
NOT_ALLOWED, QUERY_TERMINATED, CATCH_UP_COMPLETE = 10, 11, 13
ACTIVE_LEASEQUERY = 22
OWN_DUID = CLIENT_ID, b"\0\2requestor"


def query(kind, *options, link="::"):
    return message(LEASEQUERY, 77, [OWN_DUID, (QUERY, bytes([kind]) + packed(link) + encode(options))])


def by_address(address):
    return query(BY_ADDRESS, (IA_ADDRESS, packed(address) + bytes(8)), oro(RELAY_DATA))


def active(start=None):
    return message(ACTIVE_LEASEQUERY, 78, [OWN_DUID] + ([(START_TIME, struct.pack("!I", start))] if start else []))


def client_of(answer):
    """The options of the client in an answer, with its `leases`; None without one."""
    if answer.get(CLIENT_DATA) is None:
        return None
    client = Options(answer.get(CLIENT_DATA), 0)
    client.leases = {lease.text: lease for lease in (Lease(*o) for o in client.options if o[0] in (IA_ADDRESS, IA_PREFIX))}
    return client


def opened(namespace, source, node, kind):
    with Inside(namespace):
        s = socket.socket(socket.AF_INET6, kind)
    s.settimeout(PATIENCE_S)
    s.bind((source, 0))
    s.connect((node.address6, 547))
    return s


def ask_by_udp(namespace, source, node, octets):
    with opened(namespace, source, node, socket.SOCK_DGRAM) as s:
        s.send(octets)
        return Message(s.recv(4096))


class Connection:
    def __init__(self, namespace, source, node):
        self.socket = opened(namespace, source, node, socket.SOCK_STREAM)
        self.file = self.socket.makefile("rb")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.file.close()
        self.socket.close()

    def send(self, octets):
        self.socket.sendall(struct.pack("!H", len(octets)) + octets)

    def read_octets(self):
        """The next message; empty when the node has closed the connection."""
        return self.file.read(int.from_bytes(self.file.read(2), "big"))

    def read(self):
        return Message(self.read_octets())

    def bulk(self, octets):
        """All messages that answer a query."""
        self.send(octets)
        answers = [self.read()]
        while client_of(answers[0]) and answers[-1].type != LEASEQUERY_DONE:
            answers.append(self.read())
        return answers
