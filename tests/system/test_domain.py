"""The leader keeps the names in a domain of Samba, which takes only updates with GSS-TSIG. The tests build on each other."""
import base64
import itertools
import json
import os
import subprocess
import types

import faults
import pytest
from commands import ctl, do
from conftest import LEASEHOLD, ask_for_text, no_crash, offline_ca_lab
from domain import ACCOUNT, OTHER, PASSWORD, PREFIX, REVERSE, ZONE, Domain
from lab import LAN, PATIENCE_S, wait_for
from rawclient import ACK, REQUEST
from updated import Machine, Relay, leader_of, pointer_of

LONG_S, LOOK_S = 6 * PATIENCE_S, 0.5
HOUR_MS = 3600 * 1000
FQDN, SERVER_UPDATES, NO_UPDATES = 81, 1, 8
pools = itertools.count(1)


def settings_of(domain, pool):
    return f"""\
lease-time: 7d
networks:
  - {{name: lan, subnets: [{{subnet: {LAN}.0/24, pools: [{{range: {LAN}.100-{LAN}.200}}]}}]}}
  - name: office
    names: {{zone: {ZONE}, server: [{domain.first.address}, {domain.second.address}], account: {ACCOUNT}, taken: number}}
    subnets: [{{subnet: {PREFIX}.0.0/16, conflict-detection: no, pools: [{{range: {PREFIX}.{pool}.1-{PREFIX}.{pool}.200}}]}}]
"""


@pytest.fixture(scope="module")
def world():
    with offline_ca_lab() as lab:
        domain = Domain(lab)
        clocks = [*lab.nodes.values(), domain.first, domain.second]
        for host in clocks:
            faults.make_skewable(lab, host)
        for node in lab.nodes.values():  # whatever the host has, Kerberos finds no configuration and no place for files
            node.environment.update(KRB5_CONFIG="/nonexistent", KRB5CCNAME=f"FILE:{lab.folder}/tickets")
        domain.first.start()
        domain.second.start()
        relay = Relay(lab, [domain])
        lab.start(settings_of(domain, next(pools)))
        yield types.SimpleNamespace(lab=lab, domain=domain, relay=relay, clocks=clocks, printer=Machine(domain, "printer"))
        no_crash(lab)
        assert not os.path.exists(f"{lab.folder}/tickets")


def dns(world):
    return next(c for c in (world.domain.first, world.domain.second) if c.process.poll() is None)


def records(world, label, address):
    return dns(world).values(f"{label}.{ZONE}"), dns(world).values("-x", address)


def assert_records(world, label, address, expected):
    assert wait_for(lambda: records(world, label, address) == expected, LONG_S, LOOK_S), (
        f"{records(world, label, address)}\n{leader_of(world.lab).log_text()[-3000:]}")


def assert_named(world, machine, label=None):
    label = label or machine.name
    assert_records(world, label, machine.address, ([machine.address], [f"{label}.{ZONE}"]))


def assert_nothing_waits(world):
    leader_of(world.lab).wait_until(lambda status: status["names_waiting"] == 0, LONG_S)


def move_printer(world):
    """Gives it another address, and returns the former."""
    printer, former = world.printer, world.printer.address
    world.lab.apply(settings_of(world.domain, next(pools)), leader_of(world.lab).number)
    assert wait_for(lambda: len({node.ctl("settings", "show") for node in world.lab.nodes.values() if node.is_running()}) == 1)
    printer.address = None
    world.relay.get(printer)
    assert printer.address != former
    return former


def assert_printer_follows(world):
    former = move_printer(world)
    assert_named(world, world.printer)
    assert_records(world, "printer", former, ([world.printer.address], []))


def follower_of(lab):
    return next(node for node in lab.nodes.values() if node is not leader_of(lab) and node.is_running())


def alerts_of(node, kind):
    return "".join(alert["text"] for alert in node.status().get("alerts", []) if alert["kind"] == kind)


def assert_alert(world, words, kind="dns-failing"):
    node = follower_of(world.lab)
    assert wait_for(lambda: words in alerts_of(node, kind), LONG_S, LOOK_S), node.status().get("alerts")


def assert_no_alert(world):
    leader_of(world.lab).wait_until(lambda status: not status["dns_problems"], LONG_S)


def sign_ins(node):
    results = json.loads(ask_for_text(node, "GET", f"/v1/names/check?zone={ZONE}")[2])["results"]
    assert all(r["ok"] == (r["next"] is None) for r in results if r["kind"] == "account")
    return [r["answer"] for r in results if r["kind"] == "account"]


def give_password(node, password):
    subprocess.run([LEASEHOLD, "names", "key", "add", "-", "--account", ACCOUNT, "--socket", node.socket],
                   input=f"{password}\r\n", text=True, check=True, capture_output=True)


def test_a_missing_or_wrong_password_is_named_and_not_tried_until_the_account_is_locked(world):
    node = follower_of(world.lab)
    world.relay.get(world.printer)
    assert_alert(world, f"add it: leasehold names key add FILE --account {ACCOUNT}", "dns-key-lacking")
    assert sign_ins(node) == ["NOKEY"] * 2
    give_password(node, "wrong")
    assert_alert(world, "BADPASSWORD; the password or keytab of the account is wrong")
    assert all(n.log_text().count("answer=BADPASSWORD reason=") <= 2 for n in world.lab.nodes.values())
    assert wait_for(lambda: sign_ins(node) == ["BADPASSWORD"] * 2, LONG_S, LOOK_S)
    assert sign_ins(node) == sign_ins(node) == ["BADPASSWORD"] * 2
    assert node.log_text().count("answer=BADPASSWORD reason=") <= 4  # it may have led meanwhile
    give_password(node, PASSWORD)
    assert_named(world, world.printer)
    assert wait_for(lambda: sign_ins(node) == ["NOERROR"] * 2, LONG_S, LOOK_S)
    assert_no_alert(world)


def test_the_secret_is_not_shown(world):
    node = leader_of(world.lab)
    shown = node.ctl("names", "key", "list", "--format", "csv") + node.ctl("status", "--json") + node.ctl("events", "--audit")
    assert f"{ACCOUNT},gss-tsig,root" in shown
    shown += "".join(n.log_text() for n in world.lab.nodes.values())
    assert PASSWORD[:6] not in shown and base64.b64encode(b"\1" + PASSWORD.encode()).decode()[:16] not in shown


def test_the_records_follow_the_address_with_a_keytab_and_a_new_leader(world):
    leader = leader_of(world.lab)
    code, _, said = ctl(leader, "names", "key", "add", world.domain.keytab(OTHER), "--account", ACCOUNT)
    assert code == 1 and "the keytab has no key of this account" in said
    assert ctl(leader, "names", "key", "remove", ACCOUNT.upper())[0] == 0
    do(leader, "names", "key", "add", world.domain.keytab(ACCOUNT), "--account", ACCOUNT)
    assert_printer_follows(world)
    leader.kill()
    assert_printer_follows(world)
    leader.start()
    world.lab.wait_until_serving()


def test_the_other_controller_takes_over_and_a_restarted_one_gets_a_new_key(world):
    first, second = world.domain.first, world.domain.second
    first.kill()
    assert_printer_follows(world)
    second.kill()
    second.start()
    assert_printer_follows(world)


def test_leases_go_on_while_no_controller_answers(world):
    world.domain.second.kill()
    move_printer(world)
    assert_alert(world, "UNREACHABLE; check that the server runs")
    world.domain.first.start()
    assert_named(world, world.printer)
    assert_no_alert(world)


def test_records_of_another_account_stay_and_those_of_the_same_pass_to_the_cluster(world):
    """Windows DHCP has left unmarked names, under the cluster's account and under another. A member has its own."""
    domain = world.domain
    passed, kept, namesake = machines = world.relay.get(*(Machine(domain, "") for _ in range(3)))
    for account, label, address in ((ACCOUNT, "passed", passed.address), (OTHER, "kept", kept.address),
                                    (OTHER, "member", f"{PREFIX}.0.9")):
        domain.update_as(account, dns(world), f"add {label}.{ZONE} 600 A {address}",
                         f"add {pointer_of(address)} 600 PTR {label}.{ZONE}")
        assert records(world, label, address) == ([address], [f"{label}.{ZONE}"])
    passed.name, kept.name, namesake.name = "passed", "kept", "member"
    world.relay.get(*machines)
    assert_named(world, namesake, "member-2")
    assert_nothing_waits(world)
    assert ("kept",) in leader_of(world.lab).sql(f"select name from names where address = '{kept.address}'")
    world.relay.release(*machines)
    assert_records(world, "passed", passed.address, ([], []))
    assert_records(world, "member-2", namesake.address, ([], []))
    assert_nothing_waits(world)
    assert_named(world, kept)
    assert dns(world).values(f"member.{ZONE}") == [f"{PREFIX}.0.9"]


def n_refused(lab):
    return sum(row["count"] for node in lab.nodes.values() for row in node.status()["dns_updates"]
               if row["answer"] in ("REFUSED", "SERVFAIL"))


def test_a_pointer_of_another_account_is_replaced_once_the_zone_allows_it(world):
    machine, = world.relay.get(Machine(world.domain, ""))
    world.domain.update_as(OTHER, dns(world), f"add {pointer_of(machine.address)} 600 PTR gone.{ZONE}")
    machine.name, before = "scanner", n_refused(world.lab)
    world.relay.get(machine)
    assert wait_for(lambda: n_refused(world.lab) > before, LONG_S, LOOK_S)
    assert records(world, "scanner", machine.address) == ([machine.address], [f"gone.{ZONE}"])
    dns(world).tool("allow", "dhcp", REVERSE)
    assert_named(world, machine)


def flags_for(world, machine, flags, name):
    """Renews with option 81, and returns the flags of the ACK, or None if it lacks the option."""
    option = (FQDN, bytes([flags, 0, 0]) + name.encode())

    def ask():
        world.relay.send(machine.message(REQUEST, 81, [option], machine.address))
        return [reply.options.get(FQDN) for reply in world.relay.replies(1)
                if reply.type == ACK and reply.xid == 81 and reply.yiaddr == machine.address]
    answer = wait_for(ask, LONG_S)[0]
    return answer and answer[0] & (SERVER_UPDATES | NO_UPDATES)


def test_a_member_registers_its_own_name_also_if_it_had_a_lease_before_it_joined(world):
    member, guest = world.relay.get(Machine(world.domain, ""), Machine(world.domain, ""))
    assert flags_for(world, member, 0, "PC1") is None  # so Windows writes its PTR record too
    assert flags_for(world, member, 0, f"PC1.{ZONE.upper()}") is None
    assert flags_for(world, member, NO_UPDATES, "PC1") == NO_UPDATES
    assert flags_for(world, guest, SERVER_UPDATES, "GUEST") == SERVER_UPDATES
    assert_named(world, guest, "guest")
    assert records(world, "pc1", member.address) == ([], [])
    world.domain.update_as(OTHER, dns(world), f"add pc1.{ZONE} 600 A {member.address}")
    assert dns(world).values(f"pc1.{ZONE}") == [member.address]


def test_expired_tickets_are_replaced(world):
    """They last for ten hours."""
    def n_keys():
        return sum(node.log_text().count(" lifetime_s=") for node in world.lab.nodes.values())
    before = n_keys()
    for host in world.clocks:
        faults.set_skew(host, 11 * HOUR_MS)
    assert wait_for(lambda: n_keys() > before, LONG_S, LOOK_S)
    assert_printer_follows(world)


def test_a_clock_that_is_off_is_named_and_the_records_go_with_the_lease(world):
    world.domain.second.start()
    for node in world.lab.nodes.values():
        faults.set_skew(node, 12 * HOUR_MS)
    assert_alert(world, "BADTIME; check the clocks")
    world.relay.release(world.printer)
    for controller in (world.domain.first, world.domain.second):
        faults.set_skew(controller, 12 * HOUR_MS)
    assert_records(world, "printer", world.printer.address, ([], []))
    assert wait_for(lambda: dns(world).dig(f"printer.{ZONE}", "TXT").status == "NXDOMAIN")
    assert_no_alert(world)
