"""The members of a cluster, and how one with the offline CA gets another."""
import json

from conftest import network
from lab import Node, wait_for


def nodes_of(node):
    return {n["node"]: n for n in json.loads(node.ctl("node", "list", "--json"))}


def start_joining(lab, number):
    """A new node with an empty folder, as the manual says: the members and itself, and join: yes."""
    lab.nodes[number] = node = Node(lab, number)
    node.configure(list(lab.nodes), network(), "  join: yes\n")
    node.start()
    return node


def add(lab, by, number, *words):
    return lab.nodes[by].ctl("node", "add", str(number), f"10.77.0.{number}:6767", *words)


def has_role(lab, by, number, role):
    return nodes_of(lab.nodes[by]).get(number, {}).get("role") == role


def start_again(*nodes):
    for node in nodes:
        node.start()
    assert wait_for(lambda: all(node.is_ready() for node in nodes))
