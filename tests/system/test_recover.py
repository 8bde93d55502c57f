"""`leasehold recover` makes the last node a cluster; the old nodes return, stop serving, and rejoin."""
import contextlib
import json
import os
import pathlib
import signal
import socket
import time

from conftest import ask_for_text, equal_rows, no_crash, offline_ca_lab, usual_lab

import faults
from alerts import raised
from asker import NOERROR, ask
from audit import let_lead
from dns_servers import add_host
from lab import PATIENCE_S, wait_for
from leases import bound
from names import ZONE, NamedClient, network_with_names
from rawclient import ACK, DISCOVER, NAK, OFFER
from recovery import command, is_fenced, kept, recover
from trial import SMALL_DISK_MB
from witness import link_cut, make_witness

PRINTER = bytes.fromhex("020000000099")


def host_with_lease(lab, name, number):
    """A client whose kernel answers ARP for its address."""
    mac = bytes([2, 0, 0, 0, 0xbb, number])
    client = NamedClient(lab, lab.add_client(name, mac.hex(":")), name, mac=mac)
    lab.ip(client.namespace, "address", "add", f"{client.get().yiaddr}/24", "dev", "eth0")
    return client


def offer_for(client, wanted):
    def offered():
        client.send(DISCOVER, [(50, socket.inet_aton(wanted))])
        return client.receive(1, (OFFER,))
    return wait_for(offered).yiaddr


def test_one_node_returns_from_a_power_cut_and_the_others_later():
    """Node 1 misses two leases before the power fails. The settings have `conflict-detection: no`.
    The old files and the new ones fit a small disk together."""
    with offline_ca_lab() as lab:
        for node in lab.nodes.values():
            lab.mount_small(os.path.join(node.folder, "data"), SMALL_DISK_MB)
        lab.start(network_with_names())
        survivor, *others = lab.nodes.values()
        desk = add_host(lab, "desk", "192.168.77.60")
        namespace = lab.add_client("raw", "02:00:00:00:aa:aa")
        clients = [NamedClient(lab, namespace, f"pc{i}") for i in range(8)] + [NamedClient(lab, namespace, mac=PRINTER)]
        addresses = [client.get().yiaddr for client in clients]
        survivor.ctl("token", "add", "grafana", "--role", "read")
        survivor.kill()
        renewing, quiet = host_with_lease(lab, "renewing", 1), host_with_lease(lab, "quiet", 2)
        lab.kill(*others)

        survivor.start()
        assert wait_for(lambda: ("no-majority", 1) in raised(survivor))
        assert ask(desk, survivor.address, f"pc0.{ZONE}") == (NOERROR, addresses[:1])
        assert ask(desk, survivor.address, f"printer.{ZONE}") == (NOERROR, addresses[-1:])
        code, out = recover(survivor)
        assert code == 1 and "--yes confirms" in out and "node 3 at 10.77.0.3:6767" in out, out
        assert recover(survivor, "--dry-run")[0] == 0 and not kept(survivor)
        code, out = recover(survivor, "--yes")
        assert code == 0 and "went on without it from" in out and "node rejoin 3" in out, out
        assert survivor.is_ready() and len(kept(survivor)) == 1
        assert wait_for(lambda: bound(survivor) == set(addresses))
        assert wait_for(lambda: raised(survivor) == [("node-not-rejoined", 2), ("node-not-rejoined", 3)]), raised(survivor)
        assert "grafana" in survivor.ctl("token", "list")
        assert wait_for(lambda: "cluster-recovered" in survivor.ctl("events", "--json"))
        assert json.loads(survivor.ctl("events", "--audit", "--json"))[-1]["text"].startswith(
            "root requested the recovery from node 1, at 2")

        assert [client.reboot().yiaddr for client in clients] == addresses
        assert ask(desk, survivor.address, f"pc0.{ZONE}") == (NOERROR, addresses[:1])
        assert renewing.renew().yiaddr == renewing.address  # a lease that only the others had
        newcomer = NamedClient(lab, namespace)
        assert offer_for(newcomer, quiet.address) != quiet.address
        assert newcomer.reboot(quiet.address).type == NAK
        assert newcomer.get().yiaddr not in [*addresses, renewing.address, quiet.address]

        for node in others:  # a majority of the old cluster
            node.start()
        for node in others:
            assert wait_for(lambda n=node: is_fenced(n)), node.log_text()[-2000:]
            assert len(kept(node)) == 1
        code, out = recover(others[0], "--yes")
        assert code == 1 and "node rejoin 2" in out, out
        with faults.cut_off(lab, survivor):
            for node in others:
                node.kill()
                node.start()
            assert wait_for(lambda: all(map(is_fenced, others)))
            others[0].wait_until(lambda status: any(m["fresh"] for m in status.get("members", []) if m["node"] == 3))
            assert not any(node.is_ready() for node in others)

        for node in others:
            survivor.ctl("node", "rejoin", str(node.number))
        for node in lab.nodes.values():
            assert wait_for(lambda n=node: n.is_ready() and n.counts_all() and not raised(n)), node.ctl("status", check=False)
        assert equal_rows(lab)
        survivor.kill()
        for client in [*clients, renewing, newcomer]:
            assert client.rebind().type == ACK
        no_crash(lab, killed=[1])


def test_a_founder_that_rejoins_slowly_is_not_taken_for_rolled_back():
    """Its node.yaml names no other voter, so it knows of none while it stores its first snapshot."""
    with usual_lab() as lab:
        founder, second, survivor = lab.nodes.values()
        faults.make_failing(lab, founder)
        founder.environment["DISK_FOLDER"] = "/var/lib/leasehold"
        lab.start(network_with_names())
        lab.kill(founder, second)
        assert wait_for(lambda: recover(survivor, "--yes")[0] == 0, 2 * PATIENCE_S, 0.5)
        founder.start()
        assert wait_for(lambda: is_fenced(founder))
        faults.set_disk(founder, -400)
        survivor.ctl("node", "rejoin", "1")
        assert wait_for(founder.is_ready, 2 * PATIENCE_S)
        assert "folder-put-back" not in founder.log_text()


def test_a_recovery_waits_and_is_not_refused_from_the_moment_that_the_status_says_no_quorum():
    with usual_lab(nodes=2) as lab:
        lab.start()
        first, second = lab.nodes.values()
        for _ in range(4):  # the request must come before the node's next tick, so wait_for() is too slow
            first.signal(signal.SIGCONT)
            assert wait_for(lambda: first.is_ready() and second.is_ready())
            first.signal(signal.SIGSTOP)
            deadline = time.monotonic() + PATIENCE_S
            while second.status()["majority"]:
                assert time.monotonic() < deadline
            plan = json.loads(ask_for_text(second, "GET", "/v1/recovery")[2])
            assert plan["too_early"], plan["obstacle"]
        first.kill()
        code, out = recover(second, "--dry-run")
        assert code == 0, out


def test_wrong_use_is_refused_and_changes_nothing():
    with offline_ca_lab() as lab:
        node, second, third = lab.nodes.values()
        lab.mount_small(os.path.join(node.folder, "data"), SMALL_DISK_MB)
        lab.start(network_with_names())
        cluster_id = node.status()["cluster_id"]
        third.kill()
        code, out = recover(node, "--yes")
        assert code == 1 and "reaches a majority" in out, out
        second.kill()
        assert wait_for(lambda: not node.is_ready())
        assert wait_for(lambda: recover(node, "--dry-run")[0] == 0)
        node.signal(signal.SIGSTOP)  # so that it has no time to empty its WAL
        with faults.full(lab, node):
            node.signal(signal.SIGCONT)
            assert wait_for(lambda: node.status().get("disk_nearly_full")), node.log_text()[-3000:]
            code, out = recover(node, "--yes")
            assert code == 1 and "nearly full" in out, out
        assert wait_for(lambda: recover(node, "--dry-run")[0] == 0)
        config = pathlib.Path(node.folder, "node.yaml")
        good = config.read_text()
        for text, reason in ((good + "nonsense: [\n", "has errors"), (good.replace("/data", "/other"), "names another")):
            config.write_text(text)
            code, out = recover(node, "--yes")
            assert code == 1 and "has not recovered" in out and reason in node.log_text(), out
        config.write_text(good)
        assert "event=recovering" not in node.log_text()  # a restart would have ended its renewals
        node.kill()
        assert recover(node, "--yes")[0] == 3
        node.start()
        began = time.monotonic()
        second.start()
        assert wait_for(node.is_ready)
        assert time.monotonic() - began > 2  # they first waited for node 3, which might have been recovered
        assert node.status()["cluster_id"] == cluster_id and not kept(node)
        no_crash(lab, killed=[3])


def test_of_five_nodes_only_the_survivor_with_the_newest_leases_recovers():
    with offline_ca_lab(nodes=5) as lab:
        lab.start(network_with_names())
        behind, ahead, *others = lab.nodes.values()
        let_lead(lab, others[0])
        client = NamedClient(lab, lab.add_client("raw", "02:00:00:00:aa:aa"))

        def refuses(reason):
            code, out = recover(behind, "--dry-run")
            return code == 1 and reason in out

        with contextlib.ExitStack() as cuts:
            for node in others:
                cuts.enter_context(link_cut(lab, behind, node))
            assert wait_for(lambda: refuses("node 2 has quorum"))
            behind.kill()
            address = client.get().yiaddr
            assert wait_for(lambda: bound(ahead) == {address})
            lab.kill(*others)
        behind.start()
        assert wait_for(lambda: refuses("node 2 runs, and has newer leases")), recover(behind, "--dry-run")
        code, out = recover(ahead, "--yes")
        assert code == 0, out
        assert wait_for(lambda: is_fenced(behind)), behind.log_text()[-2000:]
        assert client.rebind().yiaddr == address
        no_crash(lab, killed=[3, 4, 5])


def test_a_witness_that_has_the_only_data_left_warns_and_recovers():
    with offline_ca_lab() as lab:
        first, second, witness = lab.nodes.values()
        make_witness(witness)
        lab.start(network_with_names())
        client = NamedClient(lab, lab.add_client("raw", "02:00:00:00:aa:aa"))
        address = client.get().yiaddr
        lab.kill(first, second)
        assert wait_for(lambda: recover(witness, "--dry-run")[0] == 0)  # its election timeout is longer than the alert takes
        code, out = recover(witness, "--yes")
        assert code == 0 and "It is a witness: it will answer no client" in out, out
        witness.ctl("node", "rejoin", "1")
        first.start()
        assert wait_for(lambda: kept(first) and first.is_ready()), first.log_text()[-2000:]
        assert client.rebind().yiaddr == address
        no_crash(lab, killed=[2])


def test_a_killed_recovery_loses_nothing_and_a_running_majority_is_reported():
    """The command and the server are killed when the server begins. component.dir_switch kills it at every other step.
    Then the operator is wrong: the other nodes run, behind a partition. He switches them off, and they return fenced."""
    with offline_ca_lab() as lab:
        lab.start(network_with_names())
        *others, survivor = lab.nodes.values()
        client = NamedClient(lab, lab.add_client("raw", "02:00:00:00:aa:aa"))
        address = client.get().yiaddr
        assert equal_rows(lab)
        with faults.cut_off(lab, survivor, ["peers"]):
            with faults.cut_off(lab, survivor, ["lan"]):
                assert wait_for(lambda: recover(survivor, "--dry-run")[0] == 0)
                running = lab.spawn(survivor.namespace, *command(survivor, "--yes"))
                assert wait_for(lambda: "event=recovering" in survivor.log_text(), interval=0.001)
                survivor.kill(at_once=True)
                running.kill()
                survivor.start()
                assert wait_for(survivor.status)
                if not kept(survivor):
                    code, out = recover(survivor, "--yes", "--json")
                    assert code == 0 and [n["node"] for n in json.loads(out)["absent"]] == [1, 2], out
            assert wait_for(survivor.is_ready) and wait_for(lambda: bound(survivor) == {address})
            assert all(node.is_ready() for node in others)
            newcomer = NamedClient(lab, client.namespace)

            def names_a_rogue():
                newcomer.new_transaction()
                newcomer.send(DISCOVER, broadcast=True)
                return any(kind == "other-server" for kind, _ in raised(survivor))
            assert wait_for(names_a_rogue, interval=0.5), survivor.ctl("status", check=False)
            survivor.ctl("node", "rejoin", "1")  # before it returns
            survivor.ctl("node", "remove", "2")
            for node in others:
                node.kill(at_once=True)
        others[0].start()
        assert wait_for(lambda: kept(others[0]) and others[0].is_ready()), others[0].log_text()[-2000:]
        others[1].start()
        assert others[0].status()["cluster_id"] == survivor.status()["cluster_id"]
        assert wait_for(lambda: not others[1].is_running()) and others[1].process.returncode == 77
        assert kept(others[1]) and client.renew().yiaddr == address
        no_crash(lab, killed=[2])
