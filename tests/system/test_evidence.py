"""The verdict against the wire. With each fault, on one node of two and on both, it says whether a client is served, and whether
one would be if node 1 died. Then node 1 is killed. Without a fault, it raises no alarm.

Failures that are detected:
- A relay that leaves a node out: by the others, which inform that node, after three messages and 5 s.
- A firewall that blocks relays or DHCPv6: by the node, which informs the others, after three messages and 10 s.
- A firewall or route that drops replies: by the node, which informs the others, after three offers to each of three clients.
"""
import collections
import contextlib
import json
import os
import pathlib
import subprocess
import time

import faults
import pytest
from conftest import LEASEHOLD, ask_for_text, name_host, network, no_crash, offline_ca_lab
from for_now import go_on_alone
from lab import PATIENCE_S, wait_for
from rawclient import DISCOVER, RawClient
from receiver_servers import WebServer
from segments import Segment, served
from terminal import on_a_terminal
from versions import HIGHEST, OLDER, restart

YES, NO, UNSEEN = "yes", "no", "not seen yet"
TOP = "without-quorum: serve\nspare: 4\nheadroom: 16h\nnetworks:\n"
STANDBY = ", delay-threshold: [{node: 1, value: none}, {node: 2, value: 60s}]"


def nothing(*_):
    pass


def block_requests(s, node):
    s.drop(node, "input")


def block_replies(s, node):
    s.drop(node, "output")


def snoop(s, node):
    """The switch drops what a server sends from this port."""
    port = s.ports[node.number]
    s.lab.run_in(s.lab.switch, "nft", f"table netdev {port} {{ chain c {{ "
                 f"type filter hook ingress device {port} priority 0; udp sport {s.port} drop; }}; }}")


def leave_vlan(s, node):
    s.lab.ip(s.lab.switch, "link", "set", s.ports[node.number], "nomaster")


def unplug(s, node):
    s.lab.ip(s.lab.switch, "link", "set", s.ports[node.number], "down")


def leave_out(s, node):
    s.relays[f"{s.far}1"].remove(f"{s.near}{node.number}")


def remove_route(s, node):
    s.route(node, "delete")


def misroute(s, node):
    s.route(node, "replace", "via", f"{s.near}253")


def stand_by(s):
    s.keys = STANDBY


def shrink_pool(s):
    s.size = 2


def keep_no_spares(s):
    s.keys = ", spare: 0"


def send_to_service_address(s):
    s.keys, s.service_address = STANDBY, f"{s.near}9"
    s.macs[s.service_address] = s.macs[f"{s.near}1"]
    s.relays = {f"{s.far}1": [s.service_address]}


def send_to_second_address(s):
    address = f"{s.near}11"
    s.lab.ip(s.lab.nodes[1].namespace, "address", "add", f"{address}/{s.length}", "dev", s.interface)
    s.macs[address] = s.macs[f"{s.near}1"]
    s.relays = {f"{s.far}1": [address]}


def relay_beside_the_link(s):
    """Node 2 hears the clients only directly."""
    s.relays = {s.router: [f"{s.near}1"]}


def keep_asking(s, _):
    """Missed requests count only when they span five seconds."""
    for _ in range(9):
        assert s.serves(PATIENCE_S)
        time.sleep(1)


def add_relay(s):
    s.relays[f"{s.far}2"] = list(s.macs)


# `one` and `both` are the verdict on node 2 and the alert, with the fault on node 2 or on both nodes. A fault begins when both
# have served, unless it is `early`: no node can tell that one from a quiet night. `takes_over` is what the wire shows with `one`.
# The alert is `...` where it differs by family, or by node.
Row = collections.namedtuple("Row", "name is_relayed fault one both early prepare takes_over",
                             defaults=(None, (), nothing, False))
ROWS = [
    Row("healthy", False, nothing, ({YES}, None), takes_over=True),
    Row("healthy-relay", True, nothing, ({YES}, None), takes_over=True),
    Row("virtual-ip", True, nothing, ({YES, UNSEEN}, None), None, ["one"], send_to_service_address, True),
    Row("standby", True, nothing, ({UNSEEN}, None), None, ["one"], stand_by, True),
    Row("firewall", False, block_requests, ({NO}, "requests-blocked"), ({NO}, "nobody-answers")),
    Row("firewall-relay", True, block_requests, ({NO}, "requests-blocked"), ({NO}, "nobody-answers")),
    Row("firewall-out", True, block_replies, ({NO, UNSEEN}, ...), ({UNSEEN}, "replies-lost")),
    Row("firewall-out-standby", True, block_replies, ({UNSEEN}, None), None, ["one"], stand_by),
    Row("snooping", False, snoop, ({NO, UNSEEN}, ...), ({UNSEEN}, "replies-lost")),
    Row("relay-list", True, leave_out, ({NO}, "relay-unheard"), ({UNSEEN}, ...), ["both"]),
    Row("second-address", True, nothing, ({NO}, "relay-unheard"), None, ["one"], send_to_second_address),
    Row("link-and-relay", False, keep_asking, ({YES}, None), None, (), relay_beside_the_link, True),
    Row("one-of-two-relays", True, leave_out, ({UNSEEN}, "relay-unheard"), None, (), add_relay, True),
    Row("vlan", False, leave_vlan, ({NO}, "clients-unheard"), ({UNSEEN}, None), ["both"]),
    Row("vlan-relay", True, leave_vlan, ({NO}, "relay-unheard"), ({UNSEEN}, ...), ["both"]),
    Row("cable", False, unplug, ({NO}, ...), ({NO}, "nobody-answers")),
    Row("no-route", True, remove_route, ({NO, UNSEEN}, ...), ({UNSEEN}, "replies-lost")),
    Row("no-route-standby", True, remove_route, ({UNSEEN}, "relay-unrouted"), None, ["one"], stand_by),
    Row("wrong-gateway", True, misroute, ({NO, UNSEEN}, ...), ({UNSEEN}, "replies-lost")),
    Row("no-spares", False, nothing, ({NO}, None), None, ["one"], keep_no_spares),
    Row("full-pool", False, nothing, None, ({NO}, "pool-full"), ["both"], shrink_pool),
]


def service_of(status, name):
    return next(s for s in status["service"] if s["network"] == name)


def takeover(status, name):
    """Whether node 2 would serve a new client alone."""
    service = service_of(status, name)
    return NO if service["lacks_spares"] else service["nodes"][1]["serves"]


def alerts_of(status, name):
    return {a["kind"]: a for a in status["alerts"] if a["network"] == name}


def statuses(lab):
    return [node.wait_until(lambda status: status) for node in lab.nodes.values() if node.is_running()]


def start(lab, segments):
    for node in lab.nodes.values():
        node.links = " auto\n"
    lab.start(TOP + "".join(s.settings() for s in segments))


def ask_until(lab, segments, is_right):
    """Lets clients ask in each network until is_right(status, name) on all nodes."""
    def ask_the_rest():
        rest = [s for s in segments if not all(is_right(status, s.name) for status in now)]
        served(rest)
        now[:] = statuses(lab)
        return not rest
    now = statuses(lab)
    assert wait_for(ask_the_rest, 4 * PATIENCE_S, 1), [
        (s.name, [t["text"] for t in service_of(status, s.name)["nodes"]], list(alerts_of(status, s.name)))
        for s in segments for status in now if not is_right(status, s.name)]


def is_proven(status, name):
    return service_of(status, name)["proven_servers"] == len(status["members"])


def holds_on_the_wire(lab, segments, expected):
    """Exactly the @expected networks are served. No node calls another one proven, or one of them unserved."""
    said = statuses(lab)
    for s in (s for s in segments if s.name in expected):
        assert wait_for(lambda: s.serves(PATIENCE_S / 3)), s.name
        assert all(service_of(status, s.name)["servers"] > 0 for status in said), s.name
    failing = [s for s in segments if s.name not in expected]
    assert not served(failing, clients=1)
    assert not [s.name for s in failing for status in said if service_of(status, s.name)["proven_servers"]]


def kill_the_first(lab, at_once=False):
    lab.nodes[1].kill(at_once)
    return lab.nodes[2].wait_until(lambda status: not status["majority"] and not status["members"][0]["fresh"] and status)


@pytest.mark.parametrize("scope", ["one", "both"])
@pytest.mark.parametrize("family", [4, 6])
def test_faults_of_a_network(family, scope):
    """Each row has a network of its own, so that one cluster shows them all."""
    rows = {row.name: row for row in ROWS if getattr(row, scope)}

    def is_judged(status, name):
        (answers, alert), alerts = getattr(rows[name], scope), alerts_of(status, name)
        if scope == "both" and service_of(status, name)["nodes"][0]["serves"] not in answers:
            return False
        return takeover(status, name) in answers and (alert is ... or (alert in alerts if alert else not alerts))

    with offline_ca_lab(2, families="46" if family == 6 else "4") as lab, contextlib.ExitStack() as stack:
        segments = [stack.enter_context(contextlib.closing(Segment(lab, 1 + i, family, row.name, row.is_relayed)))
                    for i, row in enumerate(rows.values())]
        for s in segments:
            rows[s.name].prepare(s)
        start(lab, segments)
        ask_until(lab, [s for s in segments if scope not in rows[s.name].early], is_proven)
        for s in segments:
            for number in (2,) if scope == "one" else (1, 2):
                rows[s.name].fault(s, lab.nodes[number])
        served(segments)
        ask_until(lab, segments, is_judged)
        holds_on_the_wire(lab, segments, set(rows) if scope == "one" else set())
        for status in statuses(lab):
            verdict = status["verdict"]
            assert verdict["failover"] == NO and "well" not in verdict["headline"]
            assert ("are served" in verdict["clients"]) == (scope == "one"), verdict
            assert not [name for name, row in rows.items() if not row.takes_over and takeover(status, name) == YES]
            for s in (s for s in segments if scope == "one" and s.name == "relay-list"):
                alert = alerts_of(status, s.name)["relay-unheard"]
                assert (alert["node"], alert["subject"]) == (2, f"{s.far}1") and f"Add {s.near}2 " in alert["steps"][0]
                assert verdict["outlook"].startswith("If node 1 fails, clients in ")
                assert 'leasehold_network_servers{network="relay-list"} 1' in ask_for_text(lab.nodes[2], "GET", "/metrics")[2]
        assert "peer=2 network=link-and-relay" not in lab.nodes[1].log_text()
        assert "get no address from node 2" in kill_the_first(lab)["verdict"]["clients"]
        holds_on_the_wire(lab, segments, {name for name, row in rows.items() if row.takes_over})
        no_crash(lab, killed=(1,))


def test_a_standby_is_not_proven_by_a_client_that_took_the_offer_of_its_peer():
    """After a lost request, both nodes answer for a moment, and a DHCPv6 client does not say whose offer it takes. Here the
    first node loses every second request, so that it is skipped most of the time."""
    with offline_ca_lab(2, families="46") as lab, contextlib.closing(Segment(lab, 1, 6, "net", True)) as s:
        s.keys, standby, servers = STANDBY, lab.nodes[2], s.relays[f"{s.far}1"]
        start(lab, [s])
        snoop(s, standby)

        def both_have_answered():
            servers.remove(f"{s.near}1")
            assert not s.serves(0.9)
            servers.append(f"{s.near}1")
            assert s.serves(PATIENCE_S)
            return standby.log_text().count("kind=request answer=reply") >= 4

        assert wait_for(both_have_answered, 2 * PATIENCE_S)
        assert not wait_for(lambda: any(takeover(status, s.name) == YES for status in statuses(lab)), 4)
        lab.run_in(lab.switch, "nft", "flush ruleset")
        servers.remove(f"{s.near}1")
        ask_until(lab, [s], lambda status, name: takeover(status, name) == YES)


def fill_disk(node):
    space = os.statvfs(data := os.path.join(node.folder, "data"))
    with open(os.path.join(data, "filler"), "wb") as f:
        os.posix_fallocate(f.fileno(), 0, space.f_bavail * space.f_frsize - (10 << 20))


def hang_disk(node):
    faults.set_disk(node, faults.HANGS_FLUSH)


@pytest.mark.parametrize("numbers", [(2,), (1, 2)], ids=["one", "both"])
@pytest.mark.parametrize("fault", [fill_disk, hang_disk])
def test_faults_of_a_disk(fault, numbers):
    """Spare addresses may outlast these, so only what the verdict promises is held against the wire."""
    def keeps_its_promises():
        promised = {s.name for s in segments for status in statuses(lab) if service_of(status, s.name)["proven_servers"]}
        return served(segments, clients=1) >= promised

    with offline_ca_lab(2, families="46") as lab, contextlib.ExitStack() as stack:
        segments = [stack.enter_context(contextlib.closing(Segment(lab, f, f, f"net{f}", f == 4))) for f in (4, 6)]
        for node in lab.nodes.values():
            if fault is fill_disk:
                lab.mount_ext4(os.path.join(node.folder, "data"), 128)
            else:
                faults.make_failing(lab, node)
        start(lab, segments)
        ask_until(lab, segments, lambda status, _: status["verdict"]["failover"] == YES)
        for number in numbers:
            fault(lab.nodes[number])
        ask_until(lab, segments,
                  lambda status, _: status["verdict"]["failover"] == NO and "well" not in status["verdict"]["headline"])
        assert wait_for(keeps_its_promises, 2 * PATIENCE_S)
        kill_the_first(lab, at_once=True)  # with that disk, they cannot come to rest
        assert wait_for(keeps_its_promises)


@pytest.mark.parametrize("nodes", [2, 3])
def test_an_upgrade_and_a_rolling_restart_raise_no_alarm(nodes):
    def is_green():
        return all(s["verdict"]["headline"] == "All is well" and not s["alerts"] for s in statuses(lab)) \
            and all(node.ctl("status", "--check", check=False).startswith("OK") for node in lab.nodes.values())

    def all_are_served():
        return all(s.serves(PATIENCE_S) for s in segments)

    with offline_ca_lab(nodes, families="46") as lab, contextlib.ExitStack() as stack:
        segments = [stack.enter_context(contextlib.closing(Segment(lab, 1 + i, (4, 6)[i % 2], f"net{i}", i > 1)))
                    for i in range(4)]
        add_relay(segments[2])
        for node in lab.nodes.values():
            node.program, node.environment["OLDER_LEVEL"] = OLDER, "7"
        start(lab, segments)
        assert all_are_served() and wait_for(is_green)
        for node in lab.nodes.values():
            restart(lab, node, LEASEHOLD)
            assert wait_for(is_green), "without a client"
            ask_until(lab, segments, lambda status, name: status["node"] != node.number or all(
                turn["health"] == "ok" for turn in service_of(status, name)["nodes"]))
            assert wait_for(is_green)
        node.wait_until(lambda status: status["feature_level_possible"] == HIGHEST)
        node.ctl("upgrade", "finish")
        ask_until(lab, segments, is_proven)
        for node in lab.nodes.values():
            restart(lab, node, LEASEHOLD)
            node.wait_until(lambda status: status["verdict"]["failover"] == YES)  # its peers remember for it
            assert wait_for(is_green)
        assert not [node.number for node in lab.nodes.values() if "event=clients-unheard" in node.log_text()]
        no_crash(lab)


def test_each_relay_is_judged_by_itself():
    """One relay leaves out node 3. Another has an address outside the settings. Clients are served all along."""
    def relays_of(status):
        return {r["address"]: r["refused"] or [n["reached"] for n in r["reaches"]] for r in service_of(status, "far")["relays"]}

    def checks():
        return {subprocess.run([LEASEHOLD, "status", "--check", "--socket", n.socket]).returncode for n in lab.nodes.values()}

    with offline_ca_lab(3) as lab, contextlib.closing(Segment(lab, 1, 4, "far", True)) as s:
        right, wrong = f"{s.far}1", "10.250.0.1"
        s.relays[right].remove(f"{s.near}3")
        start(lab, [s])
        ask_until(lab, [s], lambda status, name: "relay-unheard" in alerts_of(status, name))
        assert relays_of(lab.nodes[1].status()) == {right: [YES, YES, NO]}
        assert wait_for(lambda: checks() == {0})

        s.relays[wrong] = list(s.macs)
        assert s.serves(PATIENCE_S)
        for node in lab.nodes.values():
            status = node.wait_until(lambda now: relays_of(now).get(wrong) and now["verdict"]["tone"] == "warning" and now)
            assert f"The relay {wrong} of far is refused" in [a["title"] for a in status["alerts"]]
            assert wait_for(lambda: not node.status()["refused"])
        time.sleep(2)
        assert all(status["refused_relays"] for status in statuses(lab)) and wait_for(lambda: checks() == {0})

        s.relays = {right: list(s.macs)}
        ask_until(lab, [s], lambda status, _: not status["refused_relays"])
        no_crash(lab)


def test_the_last_node_knows_of_a_lone_relay_after_each_restart():
    """Two routers relay `both`, and one relays `lone`. It may have failed with node 1, until it passes on a request."""
    def doubts(status):
        return {s["network"]: s["only_relay"] for s in status.get("service", []) if s["relay_may_be_down"]}

    def assert_doubt():
        status = last.wait_until(lambda now: doubts(now) and "only relay is down" in now["verdict"]["clients"] and now)
        assert doubts(status) == {"lone": f"{lone.far}1"}
        assert status["verdict"]["tone"] != "calm" and len(service_of(status, "both")["relays"]) == 2

    with offline_ca_lab(2) as lab:
        both, lone = Segment(lab, 1, 4, "both", True), Segment(lab, 2, 4, "lone", True)
        both.relays[f"{both.far}2"] = list(both.macs)
        last = lab.nodes[2]
        start(lab, [both, lone])
        ask_until(lab, [both, lone], lambda status, _: service_of(status, "lone")["only_relay"])
        kept = pathlib.Path(last.folder, "data/relays")
        assert wait_for(lambda: kept.exists() and len(kept.read_text().splitlines()) == 6)
        kill_the_first(lab)
        assert_doubt()
        written_ns = kept.stat().st_mtime_ns
        last.kill()
        last.start()
        assert wait_for(lambda: doubts(last.status()))
        go_on_alone(last)
        assert_doubt()
        assert lone.serves(PATIENCE_S)
        last.wait_until(lambda status: not doubts(status))
        assert kept.stat().st_mtime_ns == written_ns
        no_crash(lab, killed=[1])


def test_a_dead_host_keeps_its_name_and_a_narrow_status_its_addresses():
    with offline_ca_lab(2) as lab:
        first, last = lab.nodes.values()
        name_host(first, "gw-a")
        lab.start("without-quorum: serve\n" + network(headroom="16h") + "    service-address: 192.168.77.250\n")
        last.wait_until(lambda status: any(t["holds_service_address"] for t in status["service"][0]["nodes"]))
        shown = on_a_terminal(80, "status", "--socket", last.socket)
        assert "pair-serves-alone" in shown and "192.168.77.100  192.168.77.200" in shown and "192.168.77.250" in shown
        assert "..." not in shown and not [line for line in shown.splitlines() if len(line) > 80 and "\033" not in line], shown
        assert kill_the_first(lab)["alerts"][0]["title"] == "gw-a is down: node 2 has taken over"
        last.stop()
        last.start()
        last.wait_until(lambda status: status["verdict"]["headline"] == status["alerts"][0]["title"] == "gw-a is down")
        told = [line["text"] for line in json.loads(ask_for_text(last, "GET", "/v1/activity")[2])["activity"]]
        assert any(text.startswith("gw-a ") for text in told) and not any("ode 1" in text for text in told), told


def test_programs_and_webhooks_get_the_words_for_people(tmp_path):
    plain, named = tmp_path / "plain", tmp_path / "named"
    for program in plain, named:
        program.write_text('#!/bin/sh\necho "$LEASEHOLD_TITLE" >>"$0.titles"\n')
        program.chmod(0o755)
        program.with_suffix(".titles").touch()
    with offline_ca_lab(2) as lab, contextlib.ExitStack() as stack:
        webs = [stack.enter_context(contextlib.closing(WebServer(node.namespace, 8080))) for node in lab.nodes.values()]
        name_host(lab.nodes[1], "gw-a")
        lab.start("without-quorum: serve\n" + network(headroom="16h"),
                  f"notify: {{to: [{{program: {plain}}}, {{program: {named}, host-names: yes}}]}}\n")
        lab.nodes[1].ctl("notify", "add", "ops", "webhook=http://127.0.0.1:8080/")
        lab.nodes[1].ctl("notify", "test")
        kill_the_first(lab)

        def check(program, *titles):
            def received():
                return (set(program.with_suffix(".titles").read_text().splitlines()),
                        {json.loads(request.body)["title"] for web in webs for request in web.requests})

            assert wait_for(lambda: all(got.issuperset(titles) for got in received()), 2 * PATIENCE_S), received()

        for program in plain, named:  # a node.yaml with host-names still opens
            check(program, "lab: Test from gw-a", "lab: gw-a is down: node 2 has taken over")


def test_a_client_that_the_backup_has_answered_has_the_name_of_its_reservation():
    mac = "02:00:00:00:07:01"
    with offline_ca_lab(2) as lab, contextlib.ExitStack() as stack:
        webs = [stack.enter_context(contextlib.closing(WebServer(node.namespace, 8080))) for node in lab.nodes.values()]
        lab.start(network(), "notify: {to: [{ntfy: 'http://127.0.0.1:8080/ops', also: [backup-answering]}]}\n")
        lab.nodes[1].ctl("reservation", "add", "192.168.77.20", "--hw-address", mac, "--comment", "Домофон")
        client = RawClient(lab, lab.add_client("door", mac), mac=bytes.fromhex(mac.replace(":", "")))

        def is_told():
            client.new_transaction()
            client.send(DISCOVER, secs=100)
            return [request.body.decode() for web in webs for request in web.requests]

        assert "answered `Домофон` in lan as the backup" in wait_for(is_told, 2 * PATIENCE_S, 1)[0]
