"""Joining by a token, without a browser: the commands of the guides, each way to fail, replacing, recovering and restoring."""
import concurrent.futures
import contextlib
import json
import subprocess
import types

import faults
import pytest
from https import make_certificate
from joining import HOME, assert_cluster, found, host, invite, is_renewed, join, members, refusal, roster, status
from lab import PATIENCE_S, wait_for
from office import DIRECTOR, ROUTER, Office, Page, serving
from openapi import mistakes
from rawclient import ACK, RawClient
from receiver_servers import WebServer

PASSWORD = "seven lamps in a row"
STOP, START = "systemctl stop leasehold", "systemctl start leasehold"
WITHOUT_SYSTEMD = "PATH=/nowhere /usr/local/bin/leasehold"  # so the node is not started


@pytest.fixture()
def office():
    with Office() as office:
        yield office
        for machine in office.machines.values():
            assert "Sanitizer" not in machine.log() and "runtime error" not in machine.log(), machine.log()[-3000:]


def call(machine, number, method, path, token=None, body=None):
    """The status and the body of a request to the host @number."""
    header = f"-H 'Authorization: Bearer {token}'" if token else ""
    data = f"-d '{json.dumps(body)}'" if body else ""
    text = machine.sh(f"curl -sk --noproxy '*' -w '%{{http_code}}' -X {method} -H 'Content-Type: application/json' "
                      f"{header} {data} https://192.168.1.{number + 1}:8443{path}")
    return int(text[-3:]), json.loads(text[:-3])


def state_of(machine, token):
    return {t["name"]: t["state"] for t in json.loads(machine.sh("leasehold node invitations --json"))}.get(token["name"])


def test_five_commands_make_two_servers_and_a_witness(office):
    first, second, witness, desk = (host(office, n) for n in (1, 2, 3, 50))
    first.write("router.rsc", ROUTER)
    first.write("password", PASSWORD + "\n")
    with contextlib.ExitStack() as stack:
        receivers = [stack.enter_context(contextlib.closing(WebServer(m.namespace, 8080))) for m in (first, witness)]
        first.sh("leasehold setup router.rsc --password-file password --notify http://127.0.0.1:8080/alerts")
        lines = [first.sh(Page("guides/OPERATIONS.md").block("leasehold node invite"))]
        assert "as node 2, a server" in second.sh(lines[0])
        page = Page("guides/FAILOVER.md")
        lines.append(second.sh(page.block("leasehold node invite")))
        page.all_used("delay-threshold", "service-address")  # lint.docs checks these settings
        assert "as node 3, a witness" in witness.sh(lines[1])

        assert_cluster({1: first, 2: second, 3: witness})
        witness.sh("leasehold notify test")
        assert all(receiver.requests for receiver in receivers)
    assert wait_for(lambda: serving(second) == [1, 2])
    assert call(desk, 3, "POST", "/v1/session", body={"name": "admin", "password": PASSWORD})[0] == 200
    assert wait_for(lambda: second.try_("leasehold trust >nodes.pem") == 0)
    desk.sh("curl -sSf --fail-early --noproxy '*' --cacert nodes.pem 'https://192.168.1.[2-4]:8443/'")
    assert second.sh(f"stat -c '%a %U' {HOME}/node.key") == "600 leasehold\n"
    assert wait_for(lambda: "node-added" in first.sh("leasehold events --audit --json"))
    assert not any("node add" in machine.log() for machine in (first, second, witness))
    for line in lines:
        secret = first.sh(f"echo {line.split('lhj1_')[1][:32]} | tr _- /+ | base64 -d")
        for machine in (first, second, witness):
            assert machine.try_(f"grep -rq -e {secret} -e lhj1_ /var/lib/leasehold /run/server.log") != 0
    first.sh(STOP)
    assert_cluster({2: second, 3: witness}, down=[1])
    with contextlib.closing(RawClient(office.lab, office.lab.add_client("raw", "02:00:00:00:aa:aa"), mac=DIRECTOR)) as client:
        assert wait_for(client.obtain).type == ACK and client.address == "192.168.1.10"


def test_each_refusal_names_the_next_step_and_changes_nothing(office):
    first, second, third = found(office), host(office, 2), host(office, 3)
    brief, withdrawn, good = invite(first, "--for 1s"), invite(first), invite(first)
    line = f"leasehold join {good['token']}"
    for wrong in ("leasehold join hello", line[:-4]):
        assert "copy the whole line" in refusal(second, wrong, 2)
    assert wait_for(lambda: state_of(first, brief) == "expired")
    assert "has expired" in refusal(second, f"leasehold join {brief['token']}")
    first.sh(f"leasehold node uninvite {withdrawn['name']}")
    assert "does not know this token" in refusal(second, f"leasehold join {withdrawn['token']}")
    assert "is the address of node 1" in refusal(second, f"{line} --address 192.168.1.2")
    assert status(first)["counters"]["joins_refused"] == 3
    assert "has a node already" in refusal(first, line)
    assert "is running" in refusal(first, "leasehold node invite --replace 1")

    clock = types.SimpleNamespace(folder=second.folder, environment={})
    faults.make_skewable(office.lab, clock)
    skewed = " ".join(f"{name}={value}" for name, value in clock.environment.items())
    for hours, words in ((-1, "is behind"), (1, "is ahead")):
        faults.set_skew(clock, hours * 3600000)
        assert words in refusal(second, f"{skewed} {line}")

    first.sh(STOP)
    assert "no node answers at 192.168.1.2:6767" in refusal(second, line, 3)
    first.sh("mv /var/lib/leasehold /var/lib/kept; leasehold setup; : >/run/server.log")
    assert "is not of the cluster that made this token" in refusal(second, line)
    assert "join-refused" not in first.log(), "another cluster is not shown the secret"
    first.sh(f"{STOP}; rm -r /var/lib/leasehold; mv /var/lib/kept /var/lib/leasehold; {START}")
    assert_cluster({1: first})
    assert "as node 2" in second.sh(f"echo {line} | leasehold join -")
    assert "has been used, by node 2 at 192.168.1.3:6767" in refusal(third, line)
    assert "node remove 2" in refusal(first, f"leasehold node uninvite {good['name']}")

    line = first.sh("leasehold node invite")
    second.sh(STOP)
    assert wait_for(lambda: status(first).get("majority") is False)
    assert "has no quorum" in refusal(third, line, 4)
    assert "no quorum" in refusal(first, "leasehold node invite", 4)
    second.sh(START)
    assert_cluster({1: first, 2: second})
    third.sh(line)
    assert_cluster({1: first, 2: second, 3: third})


def test_a_standby_joins_and_its_replacement_is_one_too(office):
    first, second, third = found(office), host(office, 2), host(office, 3)
    assert "choose one" in first.sh("leasehold node invite --standby --witness 2>&1", status=1)
    assert "as node 2, a standby" in second.sh(first.sh("leasehold node invite --standby"))
    assert wait_for(lambda: members(first) == {1: "voter", 2: "stand-by"} and serving(second) == [1])
    second.sh(STOP)
    line = wait_for(lambda: first.sh("leasehold node invite --replace 2 || true"), interval=0.5)
    assert "as node 3, a standby" in third.sh(line)
    assert wait_for(lambda: members(first) == {1: "voter", 3: "stand-by"})


def test_a_node_behind_nat_listens_on_all_its_addresses(office):
    first, second = found(office), host(office, 2)
    assert "has joined" in second.sh(f"leasehold join {invite(first, '--witness')['token']} --address 192.168.1.77")
    assert call(first, 2, "GET", "/v1/status")[0] == 401
    assert "https://192.168.1.77:8443/" in second.sh("leasehold dashboard")


def test_links_to_a_node_with_an_ipv6_peer_address_have_its_ipv4_address(office):
    first, second = found(office), host(office, 2)
    for number, machine in office.machines.items():
        machine.sh(f"echo 0 >/proc/sys/net/ipv6/conf/eth0/disable_ipv6; ip address add fd00::{number}/64 dev eth0 nodad")
    first.sh("leasehold notify add phone ntfy=http://127.0.0.1:8080/topic")
    assert "has joined" in second.sh(f"leasehold join {invite(first)['token']} --address '[fd00::2]'")
    assert_cluster({1: first, 2: second})
    link = "https://192.168.1.3:8443/"
    assert link in second.sh("leasehold dashboard")
    second.sh(f"curl -sSf --noproxy '*' --cacert {HOME}/web.pem {link}")
    with contextlib.closing(WebServer(second.namespace, 8080)) as receiver:
        def is_notified():
            second.try_("leasehold notify test")  # it fails on the other node
            return receiver.requests
        assert wait_for(is_notified, interval=1)
        assert json.loads(receiver.requests[0].body)["click"].startswith(link)


def test_a_container_can_be_stopped_while_it_joins_and_tries_until_the_cluster_answers(office):
    first, second = found(office), host(office, 2)
    start = f"LEASEHOLD_JOIN={invite(first)['token']} {START}"
    first.sh("kill -STOP $(cat /run/server.pid)")  # its kernel still accepts connections, so the attempt lasts
    second.sh(start)
    assert wait_for(lambda: second.sh("ss -Htn dport = 6767"))
    second.sh(STOP)
    first.sh(f"kill -CONT $(cat /run/server.pid); {STOP}")
    assert "it was stopped" in second.log()

    second.sh(start)
    assert wait_for(lambda: "no node answers at 192.168.1.2:6767" in second.log()), second.log()
    first.sh(START)
    assert_cluster({1: first, 2: second})
    second.sh(f"{STOP}; : >/run/server.log; {start}")  # the used token stays in its environment
    assert_cluster({1: first, 2: second})
    assert "not-joined" not in second.log()


def test_only_an_admin_handles_tokens(office):
    first = found(office)
    tokens = {role: first.sh(f"leasehold token add {role} --role {role}").strip()
              for role in ("read", "operate", "admin")}

    def ask(role, method, name="", body=None):
        return call(first, 1, method, f"/v1/join-tokens{name}", tokens.get(role), body)
    made = ask("admin", "POST")[1]
    for role, code in ((None, 401), ("read", 403), ("operate", 403)):
        assert [ask(role, "POST")[0], ask(role, "GET")[0], ask(role, "DELETE", f"/{made['name']}")[0]] == [code] * 3
    listed = ask("admin", "GET")[1]
    assert [(t["name"], t["state"], t["author"]) for t in listed["join_tokens"]] == [(made["name"], "open", "token admin")]
    for value, schema in ((made, "NewJoinToken"), (listed, "JoinTokens")):
        assert not list(mistakes(value, {"$ref": f"#/components/schemas/{schema}"}))
    assert ask("admin", "POST", body={"replace": "7"})[0] == 404

    brief = invite(first, "--for 1s")
    assert wait_for(lambda: state_of(first, brief) == "expired")
    assert [ask("admin", "POST")[0] for _ in range(32)] == [200] * 31 + [422]
    assert state_of(first, brief) is None and ask("admin", "DELETE", f"/{made['name']}")[0] == 200


def test_a_guest_gets_no_further_than_one_answer(office):
    """A valid Hello of node 2 would be answered if the guest were taken for a node."""
    first = found(office)
    first.sh("leasehold node add 2 192.168.1.3:6767")
    pem, key = (f"{first.folder}/guest.{kind}" for kind in ("pem", "key"))
    make_certificate("192.168.1.3", pem, key)

    def answer(request, alpn="-alpn leasehold-join"):
        command = f"openssl s_client -quiet -connect 192.168.1.2:6767 -cert {pem} -key {key} {alpn}"
        frame = b"LH\1\1" + len(request).to_bytes(4, "big") + request
        return subprocess.run(first.words(command), input=frame, capture_output=True, timeout=PATIENCE_S).stdout[8:]
    guess = json.dumps({"secret": "A" * 26, "address": "192.168.1.3:6767"}).encode()
    assert wait_for(lambda: list(json.loads(answer(guess) or "{}")) == ["refusal"])  # "wait", until the log has the roster
    assert answer(guess, alpn="") == b""
    hello = b"\x0a\x0e\x08\x01\x12\x06office\x20\x02\x38\x01"
    for request in (hello, b"", b"[" * 500, b'{"address": 1}', guess + b" " * 512):
        assert answer(request) == b""
    assert wait_for(lambda: status(first).get("majority")) and roster(first) == [1]


def test_a_join_that_is_cut_off_is_repeated_or_undone(office):
    first, *hosts = found(office), host(office, 2), host(office, 3)
    token = invite(first)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        codes = list(pool.map(lambda m: m.try_(f"{WITHOUT_SYSTEMD} join {token['token']}"), hosts))
    assert sorted(codes) == [1, 3], "one of two hosts gets the token, and does not start"
    late, other = hosts[codes.index(3)], hosts[codes.index(1)]
    assert wait_for(lambda: roster(first) == [1, 2] and members(first) == {1: "voter"})

    first.sh(f"leasehold node add 2 192.168.1.{3 + codes.index(3)}:6767")  # as if it had died just after its start
    assert wait_for(lambda: members(first) == {1: "voter", 2: "joining"})
    first.sh(f"leasehold node uninvite {token['name']}")
    assert_cluster({1: first})
    late.sh(START)
    assert wait_for(lambda: "was removed from the cluster" in late.log()), late.log()

    line = first.sh("leasehold node invite")
    other.sh(f"mkdir -p {HOME}/roster/in-the-way")
    assert "cannot be written" in refusal(other, line)
    assert wait_for(lambda: members(first) == {1: "voter"})
    assert "as node 3" in other.sh(f"rm -r {HOME}/roster; {line}")
    assert_cluster({1: first, 3: other})


def test_a_dead_node_is_replaced_and_locked_out(office):
    first = found(office)
    second, third = (join(host(office, n), first) for n in (2, 3))
    assert_cluster({1: first, 2: second, 3: third})
    second.sh(f"{STOP}; mv /var/lib/leasehold {office.folder}/old-disk")
    assert_cluster({1: first, 3: third}, down=[2])
    assert "--replace 2" in refusal(second, first.sh("leasehold node invite"))
    assert "as node 4" in second.sh(third.sh(Page("guides/OPERATIONS.md").block("--replace 2")))
    nodes = {1: first, 3: third, 4: second}
    assert_cluster(nodes)

    old = host(office, 9)  # it is even recovered, which with a trusted key would stop the others
    old.sh(f"mv old-disk /var/lib/leasehold; sed -i s/192.168.1.3:/192.168.1.10:/ {HOME}/node.yaml")
    old.sh(f"ip route add blackhole 192.168.1.0/29; {START}")
    old.sh("nft 'table netdev deaf { chain c { type filter hook ingress device eth0 priority 0; udp dport 67-68 drop; }; }'")
    old.sh("leasehold recover --yes; nft delete table netdev deaf; ip route del blackhole 192.168.1.0/29")
    assert wait_for(lambda: "was removed from the cluster" in old.log()), old.log()[-3000:]
    assert "certificate revoked" in old.log()
    assert_cluster(nodes)


def test_one_of_two_nodes_is_replaced_at_its_address(office):
    first = found(office)
    second = join(host(office, 2), first)
    assert_cluster({1: first, 2: second})
    first.sh(f"{STOP}; rm -r /var/lib/leasehold")
    assert wait_for(lambda: status(second).get("majority") is False)
    second.sh("leasehold recover --yes")
    assert "--replace 1" in refusal(first, second.sh("leasehold node invite"))
    assert_cluster({2: second, 3: join(first, second, "--replace 1")})
    assert wait_for(lambda: serving(first) == [2, 3])


def test_a_node_that_missed_a_join_has_quorum_with_the_new_node(office):
    """Meanwhile the new one has renewed its certificates, and so signed them itself."""
    first = found(office)
    second, third = (join(host(office, n), first) for n in (2, 3))
    assert_cluster({1: first, 2: second, 3: third})
    third.sh(STOP)
    assert_cluster({1: first, 2: second}, down=[3])
    fourth = join(host(office, 4), first)
    assert_cluster({1: first, 2: second, 4: fourth}, down=[3])
    second.sh("leasehold node remove 1")
    assert_cluster({2: second, 4: fourth}, down=[3])

    fourth.sh(f"{STOP}; cd {HOME}; openssl x509 -in web.pem -key web.key -days 30 >/run/web; cat /run/web >web.pem;"
              "openssl x509 -in node.pem -key node.key -days 30 | cat - node.pem >/run/chain; cat /run/chain >node.pem")
    assert not is_renewed(fourth, "node.pem") and not is_renewed(fourth, "web.pem")
    fourth.sh(START)
    assert wait_for(lambda: "certificates-renewed" in fourth.log()), fourth.log()[-3000:]
    assert is_renewed(fourth, "node.pem") and is_renewed(fourth, "web.pem")
    fourth.sh(f"curl -sSf --noproxy '*' --cacert {HOME}/web.pem https://192.168.1.5:8443/")

    second.sh(STOP)
    assert roster(third) == [1, 2, 3]
    third.sh(START)
    assert_cluster({3: third, 4: fourth}, down=[2])


def test_a_survivor_that_missed_a_join_does_not_give_that_id_again(office):
    first = found(office)
    second, survivor = (join(host(office, n), first) for n in (2, 3))
    assert_cluster({1: first, 2: second, 3: survivor})
    survivor.sh(STOP)
    missed = join(host(office, 4), first)
    assert_cluster({1: first, 2: second, 4: missed}, down=[3])
    for machine in (first, second, missed):
        machine.sh(STOP)
    survivor.sh(START)
    assert wait_for(lambda: survivor.try_("leasehold recover --yes") == 0, 2 * PATIENCE_S, 1)
    nodes = {3: survivor, 104: join(host(office, 5), survivor, "--replace 2"), 105: join(host(office, 6), survivor)}
    survivor.sh("leasehold node rejoin 1")
    for machine in (first, missed):  # both know the other node 4
        machine.sh(START)
    assert_cluster({1: first, **nodes})
    assert not status(missed).get("majority")


def test_nodes_join_after_a_recovery_and_after_a_restore(office):
    first = found(office)
    second, third = join(host(office, 2), first), join(host(office, 3), first, "--witness")
    assert_cluster({1: first, 2: second, 3: third})
    for machine in (first, third):
        machine.sh(STOP)
    assert wait_for(lambda: status(second).get("majority") is False)
    second.sh("leasehold recover --yes; leasehold node rejoin 1")
    first.sh(START)
    for machine in (second, first):
        assert wait_for(lambda m=machine: members(m) == {1: "voter", 2: "voter"}, 2 * PATIENCE_S, 0.2), first.log()[-3000:]
    fourth = join(host(office, 4), second, "--replace 3")
    assert "links: none" in fourth.sh(f"cat {HOME}/node.yaml")
    assert_cluster({1: first, 2: second, 104: fourth})

    line = first.sh("leasehold node invite")
    first.sh("leasehold snapshot save /var/backups/last")
    for machine in (first, second, fourth):
        machine.sh(STOP)
    first.sh(": >/run/server.log")  # it has also waited to join after the recovery
    first.sh(f"find /var/lib/leasehold -mindepth 1 -maxdepth 1 ! -name config -exec rm -r {{}} +; {START}")
    assert wait_for(lambda: "event=waiting-to-join" in first.log()), "without its log, it founds no second cluster"
    first.sh(f"{STOP}; mv /var/lib/leasehold /var/lib/old; install -d -o leasehold -g leasehold /var/lib/leasehold;"
             f"cp -a /var/lib/old/config {HOME}; leasehold snapshot restore /var/backups/last --config {HOME}/node.yaml; {START}")
    assert_cluster({1: first})
    third.sh("rm -r /var/lib/leasehold")
    assert "does not know this token" in refusal(third, line)
    assert_cluster({1: first, 105: join(third, first)})
