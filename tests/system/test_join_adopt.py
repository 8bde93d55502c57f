"""A cluster of 0.4 with an offline CA is upgraded, works as before, and adopts joining by token as OFFLINE-CA.md says.

It begins with the program of LEASEHOLD_OLDER: today's at feature level 5, or the release's own.
"""
import re

from conftest import LEASEHOLD
from joining import HOME, assert_cluster, host, is_renewed, join, refusal
from lab import PATIENCE_S, wait_for
from office import Office, Page, lease, machine, printed, serving
from versions import OLDER

CONFIG = "/etc/leasehold/node.yaml"


def run_printed(node, command):
    for line in printed(node.sh(command)):
        node.sh(line)


def assert_serving(nodes):
    for node in nodes.values():
        assert wait_for(lambda n=node: serving(n) == list(nodes), 2 * PATIENCE_S, 0.2), node.log()[-3000:]


def test_an_offline_ca_is_kept_and_then_given_up():
    with Office() as office:
        nodes = {n: machine(office, n, f"192.168.1.{n + 1}") for n in (1, 2)}
        first = nodes[1]
        for node in nodes.values():
            node.sh(f"cd /usr/local/bin; install {OLDER} leasehold;"
                    f"sed -i 's,leasehold serve <,env OLDER_LEVEL=5 leasehold serve --config {CONFIG} <,' systemctl")
        run_printed(first, "leasehold init --nodes 192.168.1.2 --web yes")
        assert_serving({1: first})
        run_printed(first, "leasehold init --join 192.168.1.3")
        assert_serving(nodes)
        address = lease(office, "one")

        for node in nodes.values():
            node.sh(f"install {LEASEHOLD} /usr/local/bin/leasehold; systemctl restart leasehold")
            assert_serving(nodes)
        assert "already" not in wait_for(lambda: first.sh("leasehold upgrade finish || true"))
        assert "Adopt joining by token" in refusal(first, "leasehold node invite")
        nodes[3] = machine(office, 3, "192.168.1.4")
        run_printed(first, "leasehold init --join 192.168.1.4")
        first.sh("leasehold pki renew 1 --days 30; cp pki/node-1.pem /etc/leasehold/node.pem")
        assert_serving(nodes)

        outsider = machine(office, 9, "192.168.1.10")
        copy = next(line for line in printed(first.sh("leasehold init --join 192.168.1.10")) if "ssh" in line)
        for number, node in nodes.items():
            if number > 1:
                assert "node 3 still relies on the CA" in refusal(first, "leasehold node invite")
            node.sh(Page("guides/OFFLINE-CA.md").block(HOME))
            text = re.sub(r"  tls:\n(    .*\n)+", "  tls: auto\n", node.sh(f"cat {CONFIG}"))
            text = text.replace("192.168.1.4:8443", "0.0.0.0:8443")  # node 3 gets a certificate without an address
            node.write(CONFIG, text.replace("/etc/leasehold/node.", f"{HOME}/web."))
            node.sh("systemctl restart leasehold")
            assert_serving(nodes)
        assert wait_for(lambda: is_renewed(first, "node.pem"), PATIENCE_S, 0.2), first.log()[-3000:]
        assert_cluster(nodes)
        first.sh(f"curl -sSf --noproxy '*' --cacert {HOME}/web.pem https://192.168.1.2:8443/")
        nodes[3].sh(f"curl -sSf --noproxy '*' --cacert {HOME}/web.pem https://localhost:8443/")
        assert "node invite" in refusal(first, "leasehold init --join 192.168.1.5")

        first.sh(copy)
        assert wait_for(lambda: "it says: bad certificate" in outsider.log()), outsider.log()
        outsider.sh("systemctl stop leasehold")
        nodes[4] = join(host(office, 4), nodes[2])
        assert_cluster(nodes)
        assert wait_for(lambda: address in nodes[4].sh("leasehold lease list"))
