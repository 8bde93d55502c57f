"""Leases as a node stores them."""
import socket

from conftest import rows
from lab import wait_for
from rawclient import RELEASE

HOLD_OPEN = 1


def bound(node):
    return {row[0] for row in rows(node) if row[1] == "bound"}


def release(client, node):
    """Repeats it, because a RELEASE in the millisecond of the ACK counts for nothing."""
    def is_released():
        client.new_transaction()
        client.send(RELEASE, [(54, socket.inet_aton(client.server))], ciaddr=client.address, source=client.address)
        return node.sql(f"select 1 from leases where address = '{client.address}' and state = 'released'")
    assert wait_for(is_released, interval=0.2)
