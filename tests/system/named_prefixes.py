"""For the tests of named prefixes: a router whose advertisements change, and what a node says of a prefix."""
import os

from clients6 import unpacked
from conftest import ask_for_text
from lab import PATIENCE_S, Node, wait_for
status = Node.status


class Radvd:
    """A router on the LAN with the address fe80::ff:fe00:NUMBER."""

    def __init__(self, lab, number):
        self.lab, self.process = lab, None
        self.namespace = lab.add_client(f"radvd{number}", f"02:00:00:00:00:{number:02}")
        self.address = lab.link_local(self.namespace, "eth0")
        lab.set_ipv6(self.namespace, "all/forwarding", 1)

    def advertise(self, *prefixes, deprecated=None, options="", lifetime=600):
        """Like a router after a power cut, it does not withdraw its earlier prefixes by itself."""
        self.stop()
        files = os.path.join(self.lab.folder, self.namespace)
        inside = "".join(f"prefix {p} {{ AdvAutonomous off; {options} }}; " for p in prefixes)
        if deprecated:
            inside += f"prefix {deprecated} {{ AdvAutonomous off; AdvPreferredLifetime 0; AdvValidLifetime 7200; }};"
        with open(os.open(f"{files}.conf", os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w") as f:
            f.write(f"interface eth0 {{ AdvSendAdvert on; AdvManagedFlag on; AdvDefaultLifetime {lifetime}; "
                    f"MinRtrAdvInterval 3; MaxRtrAdvInterval 4; {inside} }};\n")
        self.process = self.lab.spawn(self.namespace, *unpacked("radvd"), "-n", "-m", "stderr", "-C", f"{files}.conf",
                                      "-p", f"{files}.{len(self.lab.processes)}.pid")

    def stop(self):
        if self.process:
            self.process.kill()
            self.process.wait()


def named(node, name):
    return next((p for p in status(node).get("named_prefixes", []) if p["name"] == name), {})


def becomes(lab, name, prefix):
    """On all nodes that run."""
    for node in lab.nodes.values():
        if node.is_running():
            assert wait_for(lambda n=node: named(n, name).get("prefix", "") == prefix, 3 * PATIENCE_S, 0.1), named(node, name)


def reports(node, name, problem, *words):
    """Waits for the problem in the alerts, the metrics, the text of `status` and the node's events."""
    def has_line(text, *parts):
        return wait_for(lambda: any(all(p in line for p in (*parts, *words)) for line in text().splitlines()), 90, 0.2)
    assert has_line(lambda: node.ctl("status", check=False), f"prefix {name} "), named(node, name)
    assert has_line(lambda: ask_for_text(node, "GET", "/metrics")[2], "leasehold_alert{", f'id="prefix-{problem}"')
    assert wait_for(lambda: f"event=prefix-problem name={name} node={node.number} problem={problem}" in node.log_text(), 90)
