"""Cluster tokens: every node accepts one until it is removed or expires, and nobody can read its hash."""
import hashlib
import json
import os
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import faults
import pytest
from audit import let_lead
from browser import Browser
from commands import leasehold
from conftest import LEASEHOLD, equal_rows, network, no_crash, offline_ca_lab, usual_lab
from https import JSON, ROLES, ask, offer
from lab import wait_for
from members import start_again
from openapi import routes
from selenium.webdriver.common.keys import Keys
from sign_in import offer_of, session
from stored import rows_of
from versions import OLDER
from witness import link_cut


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab() as lab:
        for node in lab.nodes.values():
            offer(node)
        lab.start(network())
        yield lab
        no_crash(lab)


def add(node, name, role, *words):
    return node.ctl("token", "add", name, "--role", role, *words).strip()


def failure(node, *words):
    done = subprocess.run([LEASEHOLD, "token", *words], capture_output=True, text=True,
                          env={**os.environ, "LEASEHOLD_SOCKET": node.socket})
    assert not done.stdout
    return done.returncode, done.stderr


def statuses(lab, token, source):
    """A wrong token counts against its source address, so each test has its own."""
    return [ask(node, "GET", "/v1/access", token, source=source)[0] for node in lab.nodes.values() if node.is_running()]


def test_a_removed_token_and_its_sessions_are_refused_on_every_node_at_once(lab):
    token = add(lab.nodes[1], "desk", "operate")
    assert statuses(lab, token, "127.0.2.1") == [200] * 3
    assert json.loads(ask(lab.nodes[3], "GET", "/v1/access", token)[2])["name"] == "token desk"
    assert ask(lab.nodes[2], "GET", "/v1/tokens", token)[0] == 403
    sessions = [(node, session(node, name="Desk", token=token)) for node in lab.nodes.values()]
    status, _, text = ask(lab.nodes[1], "POST", "/v1/session", body=json.dumps({"name": "other", "token": token}), headers=JSON)
    assert status == 401 and "another name" in text
    listed = json.loads(lab.nodes[3].ctl("token", "list", "--json"))
    assert [(t["name"], t["role"], t["author"]) for t in listed] == [("desk", "operate", "root")]

    assert json.loads(lab.nodes[2].ctl("token", "remove", "desk", "--json"))["lagging"] == []
    assert statuses(lab, token, "127.0.2.1") == [401] * 3
    assert [ask(node, "GET", "/v1/access", headers=headers)[0] for node, headers in sessions] == [401] * 3
    add(lab.nodes[1], "desk", "operate")  # the name alone revives nothing
    assert statuses(lab, token, "127.0.2.1") == [401] * 3
    lab.nodes[1].ctl("token", "remove", "desk")


def test_a_name_in_both_the_file_and_the_cluster_is_pointed_out(lab):
    for words in (("add", "read", "--role", "read"), ("remove", "read")):
        done = leasehold("token", *words, socket_path=lab.nodes[1].socket)
        assert done.returncode == 0 and "token file has another token of this name" in done.stderr


def test_a_token_for_metrics_reads_nothing_else(lab):
    node = lab.nodes[1]
    token = add(node, "prometheus", "metrics")
    assert node.sql("select role from tokens where name = 'prometheus'") == [("metrics",)]
    assert "leasehold_up" in ask(node, "GET", "/metrics", token)[2]
    for method, path, role in routes():
        if role != "none" and path != "/metrics":
            assert ask(node, method, path, token)[0] == 403, (method, path)
    assert "only read the metrics" in offer_of(node, token=token)[2]
    node.ctl("token", "remove", "prometheus")


def test_a_change_of_the_file_keeps_comments_and_removes_a_name_wholly(tmp_path):
    path, kept = tmp_path / "tokens", f"copy read {1:064x} # ask first"
    path.write_bytes(f"# monitoring\r\ntwice read {1:064x}\r\ntwice admin {2:064x}\r\n{kept}".encode("utf-16"))
    assert "stays valid as copy" in leasehold("token", "remove", "twice", "--tokens", path).stderr
    assert path.read_text() == f"# monitoring\n{kept}"
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda n: leasehold("token", "add", f"host-{n}", "--role", "read", "--tokens", path), range(8)))
    assert len(leasehold("token", "list", "--tokens", path).stdout.splitlines()) == 9


def test_an_expired_token_and_its_sessions_are_refused_on_every_node(lab):
    node = lab.nodes[2]
    token = add(node, "visitor", "read", "--for", "8s")
    mine = session(node, token=token)
    assert wait_for(lambda: statuses(lab, token, "127.0.2.2") == [401] * 3, 30, 0.3)
    assert ask(node, "GET", "/v1/access", headers=mine)[0] == 401
    for _ in range(12):  # a program that keeps trying does not lock its host out
        status, _, text = ask(node, "GET", "/v1/access", token, source="127.0.2.2")
        assert status == 401 and "has expired" in text
    assert "expired" in node.ctl("token", "list").splitlines()[1].split()


def test_what_has_expired_stays_so_when_all_clocks_say_1970():
    with usual_lab(nodes=1) as lab:
        lab.start()
        node = lab.nodes[1]
        lasting = add(node, "lasting", "admin", "--for", "1d")

        def joins():
            return sorted(t["state"] for t in json.loads(ask(node, "GET", "/v1/join-tokens", lasting)[2])["join_tokens"])

        def is_logged(expiry):
            return wait_for(lambda: node.sql(f"select julianday(cluster_time) >= julianday('{expiry}') from cluster")[0][0])
        for lifetime in ("1d", "4s"):
            made = json.loads(ask(node, "POST", "/v1/join-tokens", lasting, json.dumps({"for": lifetime}), headers=JSON)[2])
        assert is_logged(made["expires_at"])
        brief = add(node, "brief", "admin", "--for", "3s")
        assert is_logged(node.sql("select min(expires_at) from tokens")[0][0])
        node.kill()
        faults.make_skewable(lab, node)
        faults.set_skew(node, -1000 * int(time.time() - 60))
        node.start()
        node.wait_until(lambda status: status["majority"] and status["cluster_time"].startswith("1970"), 90)
        assert wait_for(lambda: node.sql("select cluster_time < '1971' from cluster") == [(1,)])
        assert joins() == ["expired", "open"]
        listed = json.loads(ask(node, "GET", "/v1/tokens", lasting)[2])["tokens"]
        assert [t["name"] for t in listed if t["expired"]] == ["brief"]
        assert ask(node, "GET", "/v1/access", brief)[0] == 401


def test_bad_input_is_refused_with_the_reason(lab):
    node = lab.nodes[1]
    add(node, "taken", "read")
    for words, code, reason in (
            ("add taken --role read", 1, "a cluster token has this name"),
            ("add Upper --role read", 2, "expected a name"),
            ("add .. --role read", 1, "name: expected"),
            ("add x", 2, "needs --role"),
            ("add x --role read --for 90", 2, "expected a duration"),
            ("add x --role read --for 0", 2, "expected a duration"),
            (f"add x --role read --for 1d --tokens {node.tokens_file}", 2, "leave out --tokens or --for"),
            (f"remove x --socket {node.socket} --tokens {node.tokens_file}", 2, "is in no file"),
            ("remove nobody", 1, "no cluster token has this name"),
            (f"remove taken --tokens {node.tokens_file}", 1, "no token of this name in")):
        got, said = failure(node, *words.split())
        assert got == code and reason in said, (words, got, said)
    node.ctl("token", "remove", "taken")


def test_no_role_reads_a_token_or_its_hash(lab, tmp_path):
    node = lab.nodes[1]
    token = add(node, "hidden", "admin")
    digest = hashlib.sha256(token.encode()).digest()
    assert node.sql("select hash from token where name = cast('hidden' as blob)") == [(digest,)]

    def sql(text, role):
        return ask(node, "POST", "/v1/sql", node.tokens[role], json.dumps({"sql": text}))

    tables = [name for name, in node.sql("select name from sqlite_schema where type in ('table', 'view')")]
    texts = [ask(node, method, path, node.tokens["admin"])[2] for method, path, _ in routes() if method == "GET"]
    texts += [sql(f"select * from {name}", "admin")[2] for name in tables]  # each role includes the lower ones
    assert sum("hidden" in text for text in texts) >= 3  # the tokens, the events and the activity
    assert not [text for text in texts if token[4:] in text or digest.hex() in text.lower()]
    for role in ROLES:
        guess = f"select count(*) from token where hash = x'{digest.hex()}' or length(hash)"
        assert json.loads(sql(guess, role)[2])["rows"] == [[0]]
        for join in ("natural join {}", "join {} using (hash)"):
            status, _, text = sql("select count(*) from token " + join.format(f"(select x'{digest.hex()}' as hash)"), role)
            assert status == 400 and "token.hash is secret" in text

    node.ctl("snapshot", "save", str(tmp_path / "backup"))
    rows = rows_of((tmp_path / "backup").read_bytes())
    assert b"token=hidden" in rows and digest not in rows
    assert not [n for n in lab.nodes.values() if token[4:] in n.log_text() or digest.hex() in n.log_text()]
    node.ctl("token", "remove", "hidden")


def test_the_backup_of_a_stopped_node_has_no_tokens_either(lab, tmp_path):
    node = lab.nodes[3]
    digest = hashlib.sha256(add(node, "offline", "admin").encode()).digest()
    node.stop()
    node.ctl("snapshot", "save", str(tmp_path / "backup"), "--config", f"{node.folder}/node.yaml")
    start_again(node)
    node.ctl("token", "remove", "offline")
    rows = rows_of((tmp_path / "backup").read_bytes())
    assert b"token=offline" in rows and digest not in rows


def test_a_token_works_without_quorum_and_a_node_that_was_down_learns_of_its_removal(lab):
    first, second, third = lab.nodes.values()
    kept, removed = add(first, "kept", "read"), add(first, "gone", "read")
    third.stop()
    assert wait_for(first.is_ready)
    first.ctl("token", "remove", "gone")
    lab.kill(first, second)
    second.start()
    assert wait_for(lambda: second.ctl("status", check=False))
    assert statuses(lab, kept, "127.0.2.3") == [200]
    assert failure(second, "remove", "kept")[0] == 4
    start_again(first, third)
    assert statuses(lab, kept, "127.0.2.3") == [200] * 3 and statuses(lab, removed, "127.0.2.3") == [401] * 3
    first.ctl("token", "remove", "kept")


LEASE = {"address": "192.168.77.190", "hw_address": "02:00:00:00:07:01", "expires_at_ms": None}
CHANGES = (("POST", "/v1/tokens", {"name": "heir", "role": "admin"}), ("POST", "/v1/leases:import", {"leases": [LEASE]}),
           ("POST", "/v1/nodes/2:transfer", {}))


@pytest.mark.parametrize("level", ["5", None])
def test_a_node_that_has_not_heard_of_a_removal_lets_the_token_change_nothing(level):
    """The requests wait in the node until its link to the leader is back. At level 5 the log cannot check the token."""
    with offline_ca_lab() as lab, ThreadPoolExecutor(2 * len(CHANGES) + 1) as pool:
        first, second, third = lab.nodes.values()
        for node in lab.nodes.values():
            offer(node)
            if level:
                node.program, node.environment["OLDER_LEVEL"] = OLDER, level
        lab.start(network())
        let_lead(lab, first)
        token = add(first, "leaver", "admin")
        ways = [{**JSON, "Authorization": f"Bearer {token}"}, session(third, token=token)]
        assert ask(third, "PUT", "/v1/blocks/hw-prefix/02:66:00", body="{}", headers=ways[1])[0] == 200
        assert equal_rows(lab) and second.sql("select 1 from tokens")
        with link_cut(lab, first, third):
            removal = pool.submit(first.ctl, "token", "remove", "leaver")
            assert wait_for(lambda: not second.sql("select 1 from tokens"))
            answers = [pool.submit(ask, third, method, path, body=json.dumps(body), headers=headers)
                       for method, path, body in CHANGES for headers in ways]
            time.sleep(0.2)  # for the requests to arrive; those that are later meet the check of a node that knows
        removal.result()
        assert {answer.result()[0] for answer in answers} <= {401, 409, 503}
        assert wait_for(lambda: third.is_ready() and not third.sql("select 1 from tokens where name = 'leaver'"))
        assert equal_rows(lab)
        assert first.sql("select kind from events where author like '%leaver%'") == [("blocked",)]
        assert not first.sql("select 1 from tokens") and not first.sql("select 1 from leases")
        no_crash(lab)


def sign_in(browser, node, name, token, page="home"):
    browser.open(node, page)
    browser.sign_in(name, token)


def test_an_admin_gives_a_colleague_a_login_that_survives_its_node_by_keyboard_alone(lab, tmp_path):
    first, second, third = lab.nodes.values()
    boss = add(first, "boss", "admin")
    with Browser(third.namespace, str(tmp_path)) as browser:
        browser.open(first)
        for label, purpose in (("Name", "username"), ("Password", "current-password")):  # for password managers
            assert browser.value_of(lambda name=label: browser.field(name).get_attribute("autocomplete")) == purpose
        sign_in(browser, first, "other", boss)
        browser.sees("This token has another name.")
        browser.looks_right("token-form")
        sign_in(browser, first, "boss", boss, "cluster")
        browser.press("Access")
        browser.press("Tokens")
        browser.press("Add a token")
        browser.type("Name", "no name" + Keys.ENTER)
        browser.sees("expected 1 to 40 lower-case letters")
        browser.looks_right("token-add")
        browser.type("Name", "Alice")
        browser.tab_to("Valid for")
        browser.keys("3")
        browser.press("Add the token")
        browser.sees("This is the token alice", "Expires in 4 weeks", "by token boss")
        assert browser.focus() == "Copy"
        token = browser.text_of("#secret")
        browser.looks_right("tokens")
        browser.press("Done")
        browser.misses(token)

        first.kill()
        sign_in(browser, second, "alice", token, "tokens")
        browser.sees("Seen by node 2", "Signed in as token alice", "Only an admin manages tokens.")
        colleague = browser.driver.current_window_handle
        browser.driver.switch_to.new_window("tab")
        assert wait_for(third.is_ready)
        sign_in(browser, third, "boss", boss, "tokens")
        browser.press("Remove alice")
        browser.looks_right("token-remove")
        browser.press("Remove the token")
        browser.sees("The token alice is removed.")
        browser.driver.close()
        browser.driver.switch_to.window(colleague)
        browser.sees("No password")
        start_again(first)
        browser.driver.execute_cdp_cmd("Network.clearBrowserCookies", {})
        for node in lab.nodes.values():
            sign_in(browser, node, "alice", token)
            browser.sees("This node does not know the token.")
        assert not browser.complaints()
