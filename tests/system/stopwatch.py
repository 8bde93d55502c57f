"""Seconds that count: those that a machine with too much to do has kept the nodes waiting are taken off.

The limits are for a machine that does what it is asked to. One with more to run than it has processors
lets everybody wait, which says nothing of what is measured; the kernel knows for how long.
"""
import time

from waiting import wait_by


def _waited(task):
    """Seconds that a thread was ready to run and did not: the second number of its schedstat."""
    try:
        with open(f"/proc/{task}/schedstat") as f:
            return int(f.read().split()[1]) / 1e9
    except (FileNotFoundError, ProcessLookupError):
        return 0.0


def _waited_by_task(lab):
    """Of the loop of every node that runs, and of who measures."""
    found = {n.process.pid: _waited(n.process.pid) for n in list(lab.nodes.values()) if n.is_running()}
    found["thread-self"] = _waited("thread-self")
    return found


class Stopwatch:
    """Runs from when it is made, for what the nodes of a lab do meanwhile."""

    def __init__(self, lab):
        self.lab, self.began, self.before = lab, time.monotonic(), _waited_by_task(lab)

    def starved(self):
        """The seconds that nodes and caller have waited for a processor, one after the other.

        A node that has just ended says 0, which is less than before."""
        return sum(max(0.0, now - self.before.get(task, 0.0)) for task, now in _waited_by_task(self.lab).items())

    def seconds(self):
        """Those that count."""
        return max(0.0, time.monotonic() - self.began - self.starved())

    def sees(self, what, limit):
        """Calls what() until it is true; False when more than @limit seconds have counted before."""
        return bool(wait_by(self.seconds, what, limit))
