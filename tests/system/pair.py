"""Two nodes with `pair-serves-alone`: when they are prepared for a power cut, and what that leaves of a node."""
import itertools
import pathlib

from conftest import equal_rows
from lab import wait_for

KEY = "pair-serves-alone: yes\n"
_markers = (f"02:bb:00:00:00:{n:02x}" for n in itertools.count())


def loans_file(node):
    return pathlib.Path(node.database).with_name("loans")


def spares_of(node):
    """How many IPv4 spare addresses it has not lent, in the first network."""
    return next((s["left"] for s in node.status().get("spares", [])), 0)


def prepare(lab, spares):
    """Waits until each node would serve alone, with all that the pair has stored and so many spare addresses."""
    for node in lab.nodes.values():
        assert wait_for(lambda n=node: n.is_ready() and loans_file(n).exists() and spares_of(n) >= spares), \
            f"node {node.number}: {node.ctl('status', check=False)}"
    assert equal_rows(lab)
    lab.nodes[1].ctl("block", "add", "--hw-address", next(_markers))  # an entry proves that those before it are committed
    assert equal_rows(lab)


def cut_power(lab):
    lab.kill(*lab.awake())


def reunite(lab):
    for node in lab.nodes.values():
        if not node.is_running():
            node.start()
    lab.wait_until_serving()


def is_recorded(node, clients):
    """Waits until the node lists these raw clients with their addresses."""
    wanted = {(client.address, client.mac.hex(":")) for client in clients}
    return wait_for(lambda: wanted <= set(node.sql("select address, hw_address from active_leases")))
