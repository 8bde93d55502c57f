"""The ways into the dashboard: the link of `leasehold dashboard`, a token, and `leasehold init` for a new user."""
import contextlib
import hashlib
import http.client
import json
import pathlib
import re
import socket
import ssl
import subprocess

import pytest
from browser import Browser, visit
from conftest import LEASEHOLD, equal_rows, network, no_crash, offline_ca_lab
from faults import make_skewable, skewed
from https import JSON, PORT, ROLES, ask, connect, offer
from lab import Inside, wait_for
from office import Office, Page, machine, printed, refused
from openapi import CHANGES, changeable, routes
from sign_in import BLOCK, code_of, follow, offer_of, session, status_of
from terminal import Terminal

AT_ONCE = 6  # requests that wait for their bodies; the node closes a connection that is idle for 15 s


@pytest.fixture(scope="module")
def node():
    with offline_ca_lab(nodes=1) as lab:
        offer(lab.nodes[1])
        make_skewable(lab, lab.nodes[1])
        lab.start(network())
        yield lab.nodes[1]
        no_crash(lab)


def test_a_link_gives_its_role_in_the_name_of_its_maker(node):
    for role in ROLES:
        mine = session(node, code=code_of(node, "--role", role))
        access = json.loads(ask(node, "GET", "/v1/access", headers=mine)[2])
        assert (access["role"], access["name"], access["by"]) == (role, "root at 127.0.0.1", "session")
        assert status_of(node, mine, "PUT", BLOCK) == (403 if role == "read" else 200)
        assert status_of(node, mine, "POST", "/v1/nodes/1:resume") == (200 if role == "admin" else 403)
        assert status_of(node, mine, "POST", "/v1/invitations") == 403
    assert node.sql("select author from blocks") == [("root at 127.0.0.1",)]
    assert subprocess.run([LEASEHOLD, "dashboard", "--role", "king"], capture_output=True).returncode == 2


def test_no_script_reads_the_cookie_and_no_log_has_a_secret(node):
    code = code_of(node)
    _, headers, text = offer_of(node, code=code)
    cookie, *attributes = headers["Set-Cookie"].split("; ")
    assert cookie.startswith("__Host-")
    assert set(attributes) == {"Path=/", "Max-Age=43200", "Secure", "HttpOnly", "SameSite=Strict"}
    assert wait_for(lambda: "event=signed-in" in node.log_text())
    assert not [secret for secret in (code, cookie.partition("=")[2]) if secret in text + node.log_text()]


def test_another_site_can_use_neither_a_session_nor_a_link(node):
    mine, code = session(node, code=code_of(node)), code_of(node)
    path = "/v1/blocks/address/192.168.77.182"
    for wrong in ({"Origin": "https://other.example"}, {"Origin": f"https://{node.address}:444"}, {"Origin": "null"},
                  {"Content-Type": "text/plain"}, {"Content-Type": "application/x-www-form-urlencoded"}):
        assert status_of(node, {**mine, **wrong}, "PUT", path) == 403, wrong
        assert status_of(node, {**mine, **wrong}, "DELETE", "/v1/session") == 403, wrong
        assert offer_of(node, headers={**JSON, **wrong}, code=code)[0] == 403, wrong
    assert status_of(node, {**mine, "Origin": "https://other.example"}) == 403
    assert "192.168.77.182" not in node.ctl("block", "list")
    assert status_of(node, mine, "PUT", path) == 200 and session(node, code=code)


def test_wrong_codes_lock_their_address_out_and_old_cookies_do_not(node):
    code = code_of(node)
    for wrong in ("", code[:-1], code + "0", "A" * 4000, "ä", *"12345"):
        assert offer_of(node, "127.0.8.1", code=wrong)[0] == 401
    assert offer_of(node, "127.0.8.1", code=code)[0] == 429
    assert offer_of(node, "127.0.8.1", token=node.tokens["read"])[0] == 429
    for wrong in ({}, {"code": 1}, {"code": code, "token": "x"}, {"code": code, "role": "admin"}):
        assert offer_of(node, **wrong)[0] == 400
    for _ in range(12):
        assert status_of(node, {"Cookie": f"__Host-leasehold-1={code}"}) == 401
    assert session(node, code=code)


def token_command(node, *words):
    return subprocess.run([LEASEHOLD, "token", *words, "--tokens", node.tokens_file], check=True,
                          capture_output=True, text=True).stdout.strip()


def test_sessions_end_with_their_token_or_all_at_once(node):
    node.ctl("dashboard", "--sign-out")
    secret = token_command(node, "add", "guest", "--role", "admin")
    passed_on = json.loads(ask(node, "POST", "/v1/invitations", secret)[2])["url"].partition("code=")[2]
    guests, other = [session(node, token=secret), session(node, code=passed_on)], session(node, code=code_of(node))
    token_command(node, "remove", "guest")
    assert [status_of(node, one) for one in (*guests, other)] == [401, 401, 200]

    stream, unused = follow(node, other), code_of(node)
    assert "signed out 1 browser of" in node.ctl("dashboard", "--sign-out")
    assert status_of(node, other) == offer_of(node, "127.0.8.2", code=unused)[0] == 401
    assert wait_for(lambda: not stream.readline(), interval=0)


def begin_request(node, method, path, headers):
    """Sends the headers, and waits until the node has accepted them. Returns a function that sends the body, for the status."""
    body = CHANGES.get((method, path)) or b"{}"
    connection = connect(node)
    connection.putrequest(method, path)
    for name, value in {**headers, "Content-Length": len(body), "Expect": "100-continue"}.items():
        connection.putheader(name, value)
    connection.endheaders()
    assert connection.sock.recv(100).startswith(b"HTTP/1.1 100 ")

    def finish():
        with contextlib.closing(connection):
            connection.send(body)
            return connection.getresponse().status
    return finish


def statuses_after(node, end, name, changes):
    """Begins the requests with a new token of this @name, brings about the @end, and finishes them."""
    secret = token_command(node, "add", name, "--role", "admin")
    headers = {"Authorization": f"Bearer {secret}"} if end in ("token", "lower role") else session(node, token=secret)
    waiting = {route: begin_request(node, *route, headers) for route in changes}
    with skewed(node.lab, node, (12 * 3600 + 1) * 1000) if end == "twelve hours" else contextlib.nullcontext():
        if end == "sign-out":
            assert status_of(node, headers, "DELETE", "/v1/session") == 200
        elif end == "lower role":
            tokens = pathlib.Path(node.tokens_file)
            tokens.write_text(re.sub(rf"{name}\s+admin", f"{name} read", tokens.read_text()))
        elif end != "twelve hours":
            token_command(node, "remove", name)
        return {route: finish() for route, finish in waiting.items()}


@pytest.mark.parametrize("end", ["sign-out", "token", "token of a session", "lower role", "twelve hours"])
def test_no_request_outlives_its_token_or_session(node, end):
    changes = [(method, path) for method, path, role in routes() if method != "GET" and role in ("operate", "admin")]
    assert len(changes) > 20 and equal_rows(node.lab)
    before, statuses = changeable(node), {}
    for i in range(0, len(changes), AT_ONCE):
        statuses |= statuses_after(node, end, f"{end.replace(' ', '-')}-{i}", changes[i:i + AT_ONCE])
    assert statuses == dict.fromkeys(changes, 403 if end == "lower role" else 401)
    assert changeable(node) == before


def test_a_long_download_ends_with_its_token(node):
    def download():
        connection = connect(node)
        connection.request("POST", "/v1/sql", json.dumps({"sql": sql}), {"Authorization": f"Bearer {secret}"})
        return connection.getresponse()
    sql = "with recursive n(i) as (select 1 union all select i + 1 from n limit 7000) select printf('%2000d', i) from n"
    secret = token_command(node, "add", "reader", "--role", "read")
    assert len(json.load(download())["rows"]) == 7000
    answer = download()  # more than the buffers of the sockets take
    token_command(node, "remove", "reader")
    with pytest.raises((http.client.IncompleteRead, OSError)):
        answer.read()


def test_a_link_ends_after_two_minutes_and_a_session_after_twelve_hours(node):
    mine = session(node, code=code_of(node))
    with Terminal([LEASEHOLD, "dashboard", "--socket", node.socket]) as terminal:
        code = terminal.link().partition("code=")[2]
        with skewed(node.lab, node, 121 * 1000):
            assert offer_of(node, "127.0.8.3", code=code)[0] == 401
            assert terminal.shows("nobody used the link") and terminal.ends() == 1
            assert status_of(node, mine) == 200
    with skewed(node.lab, node, (12 * 3600 + 1) * 1000):
        assert status_of(node, mine) == 401


@pytest.fixture(scope="module")
def office():
    with Office() as made:
        made.first, made.second = (machine(made, n, f"192.168.1.{n + 1}") for n in (1, 2))
        made.first.sh("mkdir -p /run/systemd/system")
        yield made


@pytest.fixture(scope="module")
def browser(office):
    desk = office.lab.add_client("desk", "02:00:00:00:ee:01")
    office.lab.ip(desk, "address", "add", "192.168.1.77/24", "dev", "eth0")  # not later: the browser would drop its requests
    with Browser(desk, office.lab.folder) as made:
        yield made


def test_a_new_user_presses_enter_and_is_signed_in(office, browser):
    with Terminal(office.first.words("leasehold init")) as terminal:
        for question in ("the nodes", "to give out", "router", "DNS", "get names", "is notified", "web page", "start the node"):
            terminal.answer(question)
        url = terminal.link()
        shown = ssl.PEM_cert_to_DER_cert(ssl.get_server_certificate(("192.168.1.2", PORT)))
        assert terminal.shows(r"(\w\w:){31}\w\w") == hashlib.sha256(shown).digest().hex(":").upper()
        visit(browser, url)
        browser.sees("Seen by node 1", "Signed in as root at 192.168.1.77 (admin)")
        assert browser.driver.current_url == "https://192.168.1.2:8443/#home"
        assert terminal.shows(r"Signed in from 192\.168\.1\.77 \(Chrome on Linux\)") and terminal.ends() == 0
    kept = browser.driver.execute_script("return [document.cookie, sessionStorage.length, Object.keys(localStorage)]")
    assert kept == ["", 0, ["leasehold-key"]]
    assert " error event=" not in office.first.log()

    browser.driver.switch_to.new_window("tab")
    visit(browser, "https://192.168.1.2:8443/#cluster")
    browser.press("Sign out")
    browser.click("No password, or forgotten?")
    browser.sees("leasehold dashboard")
    browser.driver.close()
    browser.driver.switch_to.window(browser.driver.window_handles[0])
    browser.sees("No password, or forgotten?")

    visit(browser, url)
    browser.sees("This link was used already")
    browser.type("Password", "lht_wrong\n")
    browser.sees("does not know the token")
    browser.looks_right("enter")
    browser.type("Password", office.first.sh("leasehold token add desk --role operate"))  # with its Enter
    browser.sees("Signed in as token desk (operate)")

    typed = Page("guides/ACCESS.md").block("leasehold dashboard").strip()
    browser.driver.get(office.first.sh(f"{typed} --role read").split()[0])  # into the tab that is open
    browser.sees("Signed in as root", "(read)")
    assert not browser.complaints()


def test_a_node_that_joins_gets_the_page_too_and_a_renewal_keeps_its_address(office, browser):
    first = office.first
    *lines, last = printed(first.sh("leasehold init --join 192.168.1.3"))
    assert last == "leasehold dashboard"
    for line in lines:
        first.sh(line)
    assert "join: yes" in first.sh("cat /etc/leasehold/node.yaml")
    office.second.write("/run/token", office.second.sh("leasehold token add desk --role admin --tokens /etc/leasehold/tokens"))
    first.sh("leasehold pki renew 2 --days 3")
    office.second.sh("install -m 0644 pki/node-2.pem /etc/leasehold/node.pem")
    assert wait_for(lambda: "certificate of this node expires" in office.second.sh("leasehold status --json"))
    far = "leasehold dashboard --node https://192.168.1.3:8443 --ca /etc/leasehold/ca.pem --token-file /run/token"
    assert wait_for(lambda: office.second.try_(far) == 0), office.second.log()
    visit(browser, office.second.sh(far).split()[0])
    browser.sees("Seen by node 2", "Signed in as token desk at 192.168.1.77")


def test_without_a_terminal_no_port_opens_unasked(office):
    one, page = machine(office, 3, "192.168.1.4"), Page("guides/ACCESS.md")
    alone = "leasehold init --subnet 10.9.0.0/24 --folder alone"  # where no other server is looked for
    assert "--web: expected yes, no, or a port" in refused(one, f"{alone} --web 6767")
    with Inside(one.namespace), socket.create_server(("192.168.1.4", PORT)):
        assert printed(one.sh(f"{alone}-2 --web yes"))[-1] == "leasehold dashboard"
    assert "192.168.1.4:8444" in one.sh("cat /etc/leasehold/node.yaml")

    assert printed(one.sh(f"{alone} --force")) == ["systemctl enable --now leasehold", "leasehold status"]
    assert "{interface: eth0, network: lan}" in one.sh("cat /etc/leasehold/node.yaml")
    one.sh("systemctl start leasehold")
    assert page.block("ssh -N").partition("root@")[0] in one.sh(page.block("leasehold dashboard"))
    assert "no api: https" in refused(one, "leasehold dashboard --role read")
    section = Page("guides/OFFLINE-CA.md").block("https:")
    one.write("/etc/leasehold/node.yaml", section.replace("192.168.1.2", "192.168.1.4"), how=">>")
    one.sh("systemctl restart leasehold")
    assert one.sh("leasehold dashboard").startswith("https://192.168.1.4:8443/#enter?code=")

    add, by_curl, by_command = page.block("token add grafana").replace("192.168.1.2", "192.168.1.4").splitlines()
    assert wait_for(lambda: one.try_(f"leasehold trust >leasehold.pem; {add}") == 0), one.log()
    assert json.loads(office.first.sh(by_curl))["node"] == 1
    one.sh(page.block("openssl req").replace("192.168.1.2", "192.168.1.4"))
    one.sh("sed -i '/^api:/,$s,/node[.],/api.,' /etc/leasehold/node.yaml; cp /etc/leasehold/api.pem leasehold.pem")
    one.sh("systemctl restart leasehold")
    assert wait_for(lambda: office.first.try_(by_command) == 0), one.log()

    one.sh("leasehold token add late --role read --tokens /etc/leasehold/tokens >token; chgrp root /etc/leasehold/tokens")
    assert json.loads(office.first.sh(by_curl))["status"] == 401
    one.sh("chgrp leasehold /etc/leasehold/tokens")
    assert json.loads(office.first.sh(by_curl))["node"] == 1
