"""Accounts: a password signs in at every node, also without quorum, and gives its role and nothing more."""
import contextlib
import ctypes
import json
import pathlib
import socket
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from accounts import OTHER, PASSWORD, account, add, change
from audit import let_lead
from conftest import LEASEHOLD, ROOT, equal_rows, network, no_crash, offline_ca_lab
from https import JSON, PORT, ROLES, ask, connect, offer
from lab import PATIENCE_S, Inside, run, wait_for
from members import start_again
from openapi import CHANGES, routes
from sign_in import follow, offer_of, session, status_of
from stored import rows_of
from terminal import Terminal
from witness import link_cut


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab() as lab:
        for node in lab.nodes.values():
            offer(node)
        lab.start(network())
        yield lab
        no_crash(lab)


def send(node, headers, method, path, **body):
    return ask(node, method, path, body=json.dumps(body), headers=headers)[0]


def test_each_change_ends_the_sessions_at_every_node_and_is_audited(lab):
    first, second, third = nodes = lab.nodes.values()
    assert not json.loads(ask(first, "GET", "/v1/sign-in")[2])["accounts"]
    add(first, "desk", "read")
    assert json.loads(ask(third, "GET", "/v1/sign-in")[2])["accounts"]
    for password, role, words in ((PASSWORD, "read", "role desk operate"), (PASSWORD, "operate", "password desk"),
                                  (OTHER, "operate", "remove desk")):
        sessions = {node: session(node, name="Desk", password=password) for node in nodes}
        access = json.loads(ask(third, "GET", "/v1/access", headers=sessions[third])[2])
        assert (access["name"], access["account"], access["role"]) == ("user desk", "desk", role)
        assert account(third, "list").stdout.splitlines()[1].split()[:3] == ["desk", role, "root"]
        stream = follow(first, sessions[first])
        change(second, *words.split(), typed=OTHER)
        assert [status_of(node, headers) for node, headers in sessions.items()] == [401] * 3
        assert wait_for(lambda: not stream.readline(), interval=0)
        assert offer_of(first, "127.0.3.1", name="desk", password=password)[0] == (200 if "role" in words else 401)
    assert [e["text"] for e in json.loads(third.ctl("events", "--audit", "--json"))] == [
        "root added the account desk, with the role read.", "root changed the role of desk from read to operate.",
        "root changed the password of desk.", "root removed the account desk, which had the role operate."]


def test_a_lesser_role_gets_nothing_from_any_route(lab):
    node = lab.nodes[2]
    for role in ROLES[:2]:
        add(node, f"may-{role}", role)
        mine, before = session(node, name=f"may-{role}", password=PASSWORD), account(node, "list").stdout
        beyond = [(method, path) for method, path, needed in routes() if needed not in ("none", "read", role)]
        assert ("POST", "/v1/accounts") in beyond
        assert {ask(node, *route, body=CHANGES.get(route), headers=mine)[0] for route in beyond} == {403}
        assert send(node, mine, "PUT", f"/v1/accounts/may-{role}", role="admin") == 403
        assert send(node, mine, "PUT", "/v1/password", current=PASSWORD, password=OTHER, role="admin") == 400
        assert account(node, "list").stdout == before
    assert send(node, mine, "PUT", "/v1/blocks/hw-prefix/02:66:01") == 200
    assert wait_for(lambda: node.sql("select kind, author from events where author like 'user may-%'")) == [
        ("blocked", "user may-operate")]


def test_ones_own_account_takes_only_a_new_password_for_the_current_one(lab):
    node = lab.nodes[3]
    add(node, "boss", "admin")
    mine = session(node, name="boss", password=PASSWORD)
    for method, body in (("DELETE", {}), ("PUT", {"role": "read"}), ("PUT", {"password": OTHER})):
        assert send(node, mine, method, "/v1/accounts/boss", **body) == 409
    assert send(node, mine, "PUT", "/v1/password", current=PASSWORD.strip(), password=OTHER) == 403
    assert send(node, mine, "PUT", "/v1/password", current=PASSWORD, password="short") == 400
    assert send(node, session(node, token=node.tokens["admin"]), "PUT", "/v1/password", current=PASSWORD, password=OTHER) == 409
    assert send(node, mine, "PUT", "/v1/password", current=PASSWORD, password=OTHER) == 200
    assert wait_for(lambda: status_of(node, mine) == 401) and session(node, name="boss", password=OTHER)


def test_a_terminal_asks_twice_and_bad_input_is_refused_with_the_reason(lab):
    node = lab.nodes[1]
    for again, code in ((PASSWORD, 1), (OTHER, 0)):  # in the third try
        words = ["setsid", LEASEHOLD, "account", "add", "typed", "--role", "read", "--socket", node.socket]
        with Terminal(words) as terminal:
            terminal.answer("New password", "short")
            terminal.shows("at least 10 characters")
            terminal.answer("New password", OTHER)
            terminal.answer("again", PASSWORD)
            terminal.shows("differ")
            terminal.answer("New password", OTHER)
            terminal.answer("again", again)
            assert again not in terminal.shows(r"(?s).*(differ|added)") and terminal.ends() == code
    for words, typed, code, reason in (
            ("add typed --role read", OTHER, 1, "already an account typed"),
            ("add Upper --role read", OTHER, 2, "lower-case"),
            ("add x", OTHER, 2, "needs --role"),
            ("add x --role read", "", 1, "at least 10 characters"),
            ("add x --role read", f"{OTHER}\n{OTHER}\n", 1, "one line"),
            ("role typed king", "", 1, "expected read, operate or admin"),
            ("password nobody", OTHER, 1, "no account nobody"),
            ("remove nobody", "", 1, "no account nobody")):
        done = account(node, *words.split(), typed=typed)
        assert done.returncode == code and reason in done.stderr, done
    for body in ({"password": OTHER}, {"name": "typed", "password": OTHER, "token": "x"}):
        assert offer_of(node, **body)[0] == 400
    assert offer_of(node, headers={**JSON, "Origin": "https://other.example"}, name="typed", password=OTHER)[0] == 403


def test_wrong_passwords_reveal_no_name_and_lock_out_their_address_but_not_the_owner(lab):
    node = lab.nodes[1]
    add(node, "owner", "admin")
    wrong = (("owner", ""), ("owner", "x" * 9000), ("owner", PASSWORD.upper()), ("nobody", PASSWORD))
    for i in range(10 - len(wrong)):  # all ten must fall into one minute, and these take no time
        assert offer_of(node, "127.0.3.2", token=f"lht_wrong{i}")[0] == 401
    answers = {offer_of(node, "127.0.3.2", name=name, password=password)[::2] for name, password in wrong}
    assert len(answers) == 1 and answers.pop()[0] == 401
    assert offer_of(node, "127.0.3.2", name="owner", password=PASSWORD)[0] == 429
    assert session(node, name="owner", password=PASSWORD)


def test_the_idle_connections_of_one_host_do_not_cut_off_the_sign_in_of_another(lab):
    node = lab.nodes[2]
    add(node, "patient", "read")
    with contextlib.closing(connect(node)) as mine, contextlib.ExitStack() as stack:
        with Inside(node.namespace):
            idle = [stack.enter_context(socket.create_connection((node.address, PORT), PATIENCE_S, ("127.0.3.3", 0)))
                    for _ in range(70)]
        assert idle[0].recv(1) == b""
        mine.request("POST", "/v1/session", json.dumps({"name": "patient", "password": PASSWORD}), JSON)
        assert mine.getresponse().status == 200


def test_neither_a_password_nor_its_hash_comes_out(lab, tmp_path):
    node = lab.nodes[3]
    add(node, "concealed", "admin")
    mine = session(node, name="concealed", password=PASSWORD)
    assert offer_of(node, "127.0.3.4", name=PASSWORD, password="concealed")[0] == 401
    node.ctl("snapshot", "save", str(tmp_path / "backup"))
    outputs = [ask(node, method, path, headers=mine)[2].encode() for method, path, _ in routes() if method == "GET"]
    outputs += [rows_of((tmp_path / "backup").read_bytes()), node.log_text().encode()]
    outputs += [path.read_bytes() for path in pathlib.Path(node.folder, "data").glob("leases.db*")]
    assert sum(b"concealed" in output for output in outputs) >= 6
    assert not [output for output in outputs if b"bottles" in output or b"$argon2" in output]


def test_a_password_works_after_a_restart_without_quorum_but_cannot_be_reset(lab):
    first, second, third = lab.nodes.values()
    add(first, "on-call", "admin")
    add(first, "former", "admin")
    change(first, "remove", "former")
    lab.kill(*lab.nodes.values())
    second.start()
    try:
        assert wait_for(lambda: second.ctl("status", check=False))
        assert status_of(second, session(second, name="on-call", password=PASSWORD), path="/v1/accounts") == 200
        assert offer_of(second, name="former", password=PASSWORD)[0] == 401
        done = account(second, "password", "on-call", typed=OTHER)
        assert done.returncode == 4 and "leasehold dashboard" in done.stderr
    finally:
        start_again(first, third)
    assert wait_for(second.is_ready)


def test_a_node_that_has_not_heard_of_a_removal_lets_the_session_change_nothing(lab):
    first, second, third = lab.nodes.values()
    add(first, "leaver", "admin")
    mine = session(third, name="leaver", password=PASSWORD)
    let_lead(lab, first)
    with ThreadPoolExecutor(2) as pool, link_cut(lab, first, third):
        removal = pool.submit(wait_for, lambda: account(second, "remove", "leaver").returncode in (0, 1))  # it reaches any leader
        assert wait_for(lambda: second.sql("select 1 from events where kind = 'account-removed' and fields like '%leaver%'"))
        answer = pool.submit(send, third, mine, "PUT", "/v1/blocks/hw-prefix/02:66:02")
        time.sleep(0.2)  # for the request to arrive; a later one meets the check of a node that knows
    removal.result()
    assert answer.result() in (401, 503)
    assert equal_rows(lab) and not first.sql("select 1 from events where author = 'user leaver'")


def hash_of(password):
    size, text = ctypes.c_size_t, ctypes.create_string_buffer(128)
    assert not ctypes.CDLL("libargon2.so.1").argon2id_hash_encoded(
        1, 8, 1, password.encode(), size(len(password)), b"any salt", size(8), size(32), text, size(len(text)))
    return text.value.decode()


def test_the_account_of_the_set_up_gets_into_an_older_backup_but_not_beside_other_accounts():
    with offline_ca_lab(nodes=1) as lab:
        node = lab.nodes[1]
        offer(node)
        node.configure([1], "")
        run(LEASEHOLD, "snapshot", "restore", f"{ROOT}/tests/released/0.4.0/backup", "--config", f"{node.folder}/node.yaml")
        file = pathlib.Path(node.folder, "data/first-account")
        for name, status in (("founder", 200), ("latecomer", 401)):
            file.write_text(f"{name} {hash_of(OTHER)}\n")
            node.start()
            assert wait_for(lambda: not file.exists()), node.log_text()
            assert offer_of(node, name=name, password=OTHER)[0] == status
            assert account(node, "list").stdout.splitlines()[1].split()[:3] == ["founder", "admin", "set-up"]
            assert node.stop() == 0
