"""Two nodes with `pair-serves-alone`: a power cut, what that leaves of a node, and their reunion."""
import pathlib

from lab import wait_for

KEY = "pair-serves-alone: yes\n"


def loans_file(node):
    return pathlib.Path(node.database).with_name("loans")


def spares_of(node):
    """How many IPv4 spare addresses it has not lent, in the first network."""
    return next((s["left"] for s in node.status().get("spares", [])), 0)


def have_stock(lab, spares):
    """Waits until each node has the file for serving alone, and so many spare addresses."""
    return wait_for(lambda: all(loans_file(node).exists() and spares_of(node) >= spares for node in lab.nodes.values()))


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
