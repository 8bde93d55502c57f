"""A cluster with a receiver of notifications, and the messages that it gets."""
import collections
import contextlib
import json

import https
from conftest import network, no_crash, offline_ca_lab
from lab import wait_for
from receiver_servers import WebServer

URL = "http://127.0.0.1:8080"
ONE_RECEIVER = f"notify:\n  to:\n    - {{webhook: '{URL}/ops'}}\n"
QUIET_S = 15  # longer than the gap between two messages, so a duplicate would have arrived
Message = collections.namedtuple("Message", "node title text link items")


class Cluster:
    """The servers on the nodes' loopbacks stand for one receiver."""

    def __init__(self, lab):
        self.lab, self.nodes = lab, lab.nodes
        self.servers = {number: WebServer(node.namespace, 8080) for number, node in lab.nodes.items()}

    def answer(self, path, answer):
        for server in self.servers.values():
            server.answers[path] = answer

    def requests(self, path):
        return [(number, r) for number, server in self.servers.items() for r in server.requests if r.path == path]

    def messages(self, path="/ops"):
        bodies = [(number, json.loads(request.body)) for number, request in self.requests(path)]
        return [Message(number, b["title"], b["message"], b["link"], b["items"]) for number, b in bodies]

    def expect(self, title, seconds, path="/ops"):
        """Waits for a message whose title begins with the cluster's name and @title."""
        found = wait_for(lambda: [m for m in self.messages(path) if m.title.startswith(f"lab: {title}")], seconds, 0.2)
        assert found, (title, self.messages(path))
        return found[0]

    def expect_no_more_than(self, n):
        assert not wait_for(lambda: len(self.messages()) > n, QUIET_S, 0.2), self.messages()

    def status(self, number):
        return self.nodes[number].status()

    def alerts(self, number):
        return [alert["kind"] for alert in self.status(number)["alerts"]]

    def start(self, *numbers):
        for number in numbers:
            self.nodes[number].start()
        for number in numbers:
            assert wait_for(self.nodes[number].is_ready, 60, 0.2)


@contextlib.contextmanager
def cluster_with(notify, nodes=3, settings=None):
    with offline_ca_lab(nodes) as lab:
        cluster = Cluster(lab)
        try:
            for node in lab.nodes.values():
                https.offer(node)
            lab.start(settings or network(), notify)
            yield cluster
            no_crash(lab)
        finally:
            for server in cluster.servers.values():
                server.close()
