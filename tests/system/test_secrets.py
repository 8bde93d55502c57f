"""Receivers and the identity provider that the cluster keeps: all nodes use them, and only admins change them."""
import contextlib
import json

import pytest
from api_socket import call
from browser import Browser
from conftest import ask_for_text, network, no_crash, offline_ca_lab
from https import ask, offer
from identity_providers import ADDRESS, CLIENT, SECRET, OwnProvider, set_provider
from lab import PATIENCE_S, wait_for
from office import Page
from openapi import routes
from receiver_servers import PHONE, TOKEN, TOPIC, WEB, WebServer
from sign_in import Visitor, status_of

PROVIDER = "/v1/sign-in/provider"


@contextlib.contextmanager
def cluster(nodes, extra=""):
    """Each node has a web server on its own loopback."""
    with offline_ca_lab(nodes=nodes) as lab, contextlib.ExitStack() as stack:
        lab.provider = OwnProvider(lab)
        lab.provider.start()
        stack.callback(lab.provider.stop)
        for node in lab.nodes.values():
            offer(node)
            node.web = stack.enter_context(contextlib.closing(WebServer(node.namespace, 8080)))
        lab.start(network(), extra)
        yield lab


@pytest.fixture(scope="module")
def lab():
    with cluster(1) as made:
        yield made
        no_crash(made)


@pytest.fixture
def node(lab):
    one = lab.nodes[1]
    for receiver in call(one, "GET", "/v1/receivers")["receivers"]:
        one.ctl("notify", "remove", receiver["name"])
    one.ctl("sign-in", "remove", check=False)
    one.web.requests.clear()
    one.web.answers.clear()
    return one


def messages(node, words):
    return [r for r in node.web.requests if r.path == "/" and words in json.loads(r.body)["title"]]


def test_a_node_that_was_away_uses_them_alone_after_a_restart_and_a_recovery():
    with cluster(3, f"notify: {{to: [{{webhook: '{WEB}/own'}}]}}\n") as lab:
        one, two, last = lab.nodes.values()
        last.stop()
        assert wait_for(lambda: ask_for_text(one, "PUT", "/v1/receivers/phone", json.dumps(PHONE))[0] == 200)
        set_provider(one, lab.provider)
        last.start()
        assert wait_for(lambda: last.sql("select count(*) from events where kind = 'secret-set' and fields like '%provider%'")
                        == [(1,)])
        lab.kill(one, two, last)
        last.start()
        alert = wait_for(lambda: messages(last, "are unreachable"), 4 * PATIENCE_S)[0]
        assert alert.headers["Authorization"] == f"Bearer {TOKEN}" and json.loads(alert.body)["click"].startswith(last.url)
        assert Visitor(last).sign_in(lab.provider).said["role"] == "operate"
        assert "no quorum" in call(last, "DELETE", "/v1/receivers/phone", status=503)["detail"]
        assert wait_for(lambda: ask_for_text(last, "POST", "/v1/recovery", '{"others_are_off": true}')[0] == 200, 4 * PATIENCE_S)
        assert wait_for(last.is_ready)
        assert last.ctl("notify", "test") == "webhook 127.0.0.1: sent\nphone: sent\n"


def test_a_receiver_comes_and_goes_while_another_hangs(node):
    """Each gets the event that follows at once, and no earlier one."""
    node.web.answers["/slow"] = None
    for name, mac in (("slow", "02:00:00:00:00:01"), ("quick", "02:00:00:00:00:02")):
        node.ctl("notify", "add", name, f"webhook={WEB}/{name}", "also=blocked")
        node.ctl("block", "add", "--hw-address", mac)
        bodies = wait_for(lambda: [r.body for r in node.web.requests if r.path == f"/{name}"])
        assert bodies and len(json.loads(bodies[0])["items"]) == 1 and mac.encode() in bodies[0], bodies
        node.ctl("notify", "remove", name)
    assert call(node, "GET", "/v1/status")["receivers"] == []


@pytest.mark.parametrize("keys,words", [
    ({"program": "/bin/true"}, "only node.yaml"),
    ({**PHONE, "program": "/bin/true"}, "only node.yaml"),
    ({"webhook": WEB, "token-file": "/nonexistent"}, "only node.yaml"),
    ({"webhook-url-file": "/nonexistent"}, "only node.yaml"),
    ({**PHONE, "ca": "/nonexistent"}, "the certificate itself"),
    ({"webhook": "file:///nonexistent"}, "https://"),
    ({"slack": f"http://{ADDRESS}/{TOPIC}"}, "clear text"),
    ({"webhook": f"http://{ADDRESS}/", "token": TOKEN}, "clear text"),
    ({**PHONE, "token": f"{TOKEN}\r\nX: y"}, "one line"),
    ({**PHONE, "token": f"{TOKEN} x"}, "a token cannot have"),
    ({"mail": "ops@example.net", "token": TOKEN}, 'takes no key "token"'),
    ({**PHONE, "onyl": "critical"}, 'did you mean "only"'),
    ({**PHONE, "webhook": WEB}, "exactly one"),
    ([], "a receiver"),
    ({"ntfy": None}, ""),
    ({"slack": None}, ""),
    ({"mail": None}, ""),
    ({"telegram": "1", "token": None}, ""),
    ({**PHONE, "token": [TOKEN]}, ""),
    ({**PHONE, "token": TOKEN * 300}, ""),
    ({"webhook": WEB, "user": "x", "password": None}, ""),
])
def test_a_bad_receiver_is_refused_with_a_sentence(node, keys, words):
    for method, path in (("PUT", "/v1/receivers/phone"), ("POST", "/v1/receivers/phone:test")):
        detail = call(node, method, path, keys, 400)["detail"]
        assert words in detail and TOKEN not in detail and TOPIC not in detail


def test_a_stored_secret_goes_to_no_other_place(lab, node):
    bot = {"telegram": "1", "server": WEB}
    call(node, "PUT", "/v1/receivers/bot", {**bot, "token": TOKEN})
    call(node, "PUT", "/v1/receivers/bot", {**bot, "only": "critical"})
    call(node, "POST", "/v1/notify:test")
    assert f"/bot{TOKEN}/sendMessage" in [r.path for r in node.web.requests]
    for change in ({"server": f"{WEB}/other"}, {"ca": lab.provider.pem.read_text()}):
        assert "token" in call(node, "PUT", "/v1/receivers/bot", {**bot, **change}, 400)["detail"]
        assert "token" in call(node, "POST", "/v1/receivers/bot:test", {**bot, **change}, 400)["detail"]
    call(node, "PUT", "/v1/receivers/phone", PHONE)
    call(node, "POST", "/v1/receivers/phone:test", {"ntfy": f"{WEB}/other"})
    assert [r.headers["Authorization"] for r in messages(node, "Test")] == [None]
    set_provider(node, lab.provider)
    moved = {**call(node, "GET", PROVIDER)["provider"]["keys"], "issuer": f"https://{ADDRESS}/other"}
    assert '"secret"' in call(node, "POST", f"{PROVIDER}:check", moved, 400)["detail"]
    assert "only node.yaml" in call(node, "PUT", PROVIDER, {**moved, "secret-file": "/nonexistent"}, 400)["detail"]


def test_a_change_of_the_provider_ends_its_sessions(lab, node):
    set_provider(node, lab.provider)
    visitor = Visitor(node).sign_in(lab.provider)
    call(node, "PUT", "/v1/receivers/phone", PHONE)
    assert status_of(node, visitor.headers) == 200
    node.ctl("sign-in", "set", "roles.operate=", "roles.read=help-desk", "urls.2=https://two.example")
    assert status_of(node, visitor.headers) == 401
    assert visitor.sign_in(lab.provider).said["role"] == "read"
    assert call(node, "GET", "/v1/sign-in")["url"] + "/" == node.url
    node.ctl("sign-in", "set", "urls.1=https://one.example/")
    assert "https://one.example/v1/sign-in/return" in node.ctl("sign-in", "check")
    node.ctl("sign-in", "remove")
    assert Visitor(node).start().status == 409


def test_the_command_of_the_guide_sets_the_provider(lab, node):
    typed = Page("guides/ACCESS.md").block("sign-in set issuer").replace("\\\n", "")
    typed = typed.replace("https://id.example.net/realms/office", lab.provider.issuer)
    node.ctl(*typed.replace("client.secret", str(lab.provider.secret_file)).split()[1:], f"ca={lab.provider.pem}")
    assert Visitor(node).sign_in(lab.provider).said["role"] == "operate"


def test_a_lesser_role_gets_nothing(lab, node):
    call(node, "PUT", "/v1/receivers/1", PHONE)
    set_provider(node, lab.provider)
    versions = {"sql": "select version from secret"}
    before = call(node, "POST", "/v1/sql", versions)["rows"]
    guarded = [(method, path) for method, path, _ in routes() if path.startswith(("/v1/receivers", PROVIDER))]
    assert len(guarded) == 8
    for method, path in guarded:
        body = json.dumps(PHONE) if method in ("PUT", "POST") else None
        assert [ask(node, method, path, node.tokens.get(role), body)[0] for role in (None, "read", "operate")] == [401, 403, 403]
    assert call(node, "POST", "/v1/sql", versions)["rows"] == before and not messages(node, "Test")


def test_the_dashboard_sets_both(lab, node):
    with Browser(node.namespace, lab.folder) as browser:
        browser.enter(node, "operate")
        browser.sees("Nobody is notified")
        assert not browser.named("Add a receiver")
        browser.enter(node, "admin")
        browser.looks_right("nobody-notified")
        browser.click("Add a receiver")
        browser.type("Topic URL", PHONE["ntfy"])
        node.web.answers["/"] = (403, {}, '{"error": "<b>forbidden</b>"}')
        browser.click("Test and save")
        browser.sees("nothing was saved", "<b>forbidden</b>")
        browser.looks_right("add-receiver")
        assert call(node, "GET", "/v1/receivers")["receivers"] == []
        node.web.answers.clear()
        browser.click("Test and save")
        browser.sees("Alerts now go to ntfy.")
        browser.misses("Nobody is notified")
        assert wait_for(lambda: browser.on("#field-ntfy", lambda field: field.get_property("value")) == "")
        browser.go("receivers")
        for words in ("Change", "More"):
            browser.click(words)
        browser.field("Only critical alerts").click()
        browser.click("Test and save")
        browser.sees("ntfy, only critical alerts")
        assert [json.loads(r.body)["topic"] for r in messages(node, "Test")] == [TOPIC] * 3
        browser.looks_right("manage-receivers")
        for words in ("Remove", "Remove the receiver"):
            browser.click(words)
        browser.sees("no receivers yet")

        browser.go("provider")
        browser.sees(f"{node.url}v1/sign-in/return")
        for words in ("Set it up", "More"):
            browser.click(words)
        for label, value in (("Issuer", lab.provider.issuer), ("Client ID", CLIENT), ("Client secret", SECRET),
                             ("Groups with the role read", "help-desk")):
            browser.type(label, value)
        browser.click("Test and save")
        browser.sees("The test failed")
        browser.type("Certificate of a private CA", lab.provider.pem.read_text())
        browser.looks_right("set-provider")
        browser.click("Test and save")
        browser.click("Change")
        browser.type("Groups with the role admin", "help-desk")
        browser.type("Groups with the role operate in some networks", "urn:campus:it: lan")
        browser.looks_right("limit-group")
        browser.click("Test and save")
        browser.sees("Role admin", "urn:campus:it: lan")
        browser.looks_right("provider")
        assert not browser.complaints()
    assert Visitor(node).sign_in(lab.provider).said["role"] == "admin"
