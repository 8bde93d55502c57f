"""The section "Add a node" of the dashboard's page Cluster."""
import types

from browser import Browser
from joining import assert_cluster, host, join
from office import Office


def test_a_witness_is_added_and_replaced():
    with Office() as office:
        first, second, witness, desk = (host(office, n) for n in (1, 2, 3, 50))
        first.sh("leasehold setup")
        join(second, first)
        tokens = {role: first.sh(f"leasehold token add {role} --role {role}").strip() for role in ("operate", "admin")}
        node = types.SimpleNamespace(url="https://192.168.1.2:8443/", tokens=tokens)
        with Browser(desk.namespace, desk.folder) as browser:
            browser.enter(node, "operate", "cluster")
            browser.sees("Node 2")
            assert not browser.named("Add a server")

            browser.enter(node, "admin", "cluster")
            browser.click("Add a witness")
            browser.sees("Waiting for the new node.")
            browser.looks_right("add-node")
            assert "a witness" in witness.sh(browser.text_of("#join-line"))
            browser.sees("Node 3 has joined.")
            browser.misses("lhj1_")
            browser.click("Close")

            assert_cluster({1: first, 2: second, 3: witness})
            witness.sh("systemctl stop leasehold; rm -r /var/lib/leasehold")
            assert_cluster({1: first, 2: second}, down=[3])
            browser.click("Replace node 3")
            browser.sees("Node 3 is removed for good")
            assert "a witness" in witness.sh(browser.text_of("#join-line"))
            browser.sees("Node 4 has joined.")
            assert not browser.complaints()
        assert_cluster({1: first, 2: second, 4: witness})
