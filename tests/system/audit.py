"""What must be true whenever everything works again, whatever has happened before."""

from conftest import rows
from lab import wait_for

BUGS = ("require(", "ensure(", "AddressSanitizer", "runtime error")


class Failure(Exception):
    """What was seen; the tests fail with it."""


def state(node):
    return node.sql("select applied_index, digest from cluster"), rows(node)


def leader_of(lab):
    """The node that says so of itself, or None."""
    for node in lab.nodes.values():
        if node.is_running() and node.get("/readyz") is not None:
            if node.status().get("is_leader"):
                return node
    return None


def let_lead(lab, node):
    """Until it does; another node may be the better leader after ten seconds."""
    def leads():
        node.ctl("node", "transfer", str(node.number), check=False)
        return leader_of(lab) == node
    assert wait_for(leads), node.log_text()[-2000:]


def is_verified(node, n_nodes):
    """Its database is sound, and it hears all others, with its own digest."""
    told = node.ctl("verify", "--all-nodes", check=False)
    return "sound, digest" in told and told.count(" equal ") == n_nodes - 1


def audit(lab, crowd, look=lambda: None, seconds=60):
    """Every node becomes ready within @seconds, all hold equal rows, and every ACK that the crowd took, and
    `leasehold verify` finds nothing.
    @look is called meanwhile. Returns (index, digest)."""
    nodes = list(lab.nodes.values())
    for node in nodes:
        if not wait_for(lambda n=node: look() or n.is_ready(), seconds):
            raise Failure(f"node {node.number} is not ready {seconds} s after the last fault:\n"
                          + node.log_text()[-2000:])
    crowd.pause()
    try:
        lab.settle(events=False)
        if not wait_for(lambda: len({repr(state(n)) for n in nodes}) == 1, 20):
            raise Failure("the nodes differ: " + repr([state(n)[0] for n in nodes]))
        lost = [text for node in nodes for text in crowd.ledger.missing(node)] + crowd.ledger.twice
        if lost:
            raise Failure("; ".join(lost[:5]))
        for node in nodes:
            for word in BUGS:
                if word in node.log_text():
                    raise Failure(f"the log of node {node.number} tells of {word}")
        for node in nodes:
            if not wait_for(lambda n=node: is_verified(n, len(nodes)), 20, 0.5):
                raise Failure(f"leasehold verify on node {node.number} says: "
                              + node.ctl("verify", "--all-nodes", check=False))
        look()
        return state(nodes[0])[0][0]
    finally:
        crowd.resume()
