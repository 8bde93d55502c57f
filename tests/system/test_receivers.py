"""The receivers of notifications: the recipes of MONITORING.md as printed, failing servers, secrets, init and the dashboard.

The host has no route out of its namespace. Its /etc/hosts maps the names of the recipes to servers on its loopback.
"""
import base64
import contextlib
import json
import re
import subprocess
import types

import pytest
from browser import Browser
from conftest import ask_for_text, network, offline_ca_lab
from https import offer
from joining import HOME, NODE_YAML
from lab import PATIENCE_S, wait_for
from office import Office, Page, example, machine, printed, refused
from openapi import check
from receiver_servers import MailServer, WebServer, make_tls

HOSTS = ("mail.example.net", "ntfy.example.net", "hooks.example.net", "monitor.example.net", "api.telegram.org",
         "hooks.slack.com", "discord.com", "homeassistant.home.arpa")
SECRET = "Zq7sEcReTx9Kw"
SLACK, DISCORD = f"/services/T0/B0/{SECRET}", f"/api/webhooks/1/{SECRET}"
TELEGRAM = f"/bot12:{SECRET}/sendMessage"
FILES = {"mail.password": SECRET, "ntfy.token": SECRET, "webhook.token": SECRET, "bot.token": f"12:{SECRET}",
         "slack.url": f"https://hooks.slack.com{SLACK}", "discord.url": f"https://discord.com{DISCORD}",
         "home-assistant.url": f"http://homeassistant.home.arpa:8123/api/webhook/{SECRET}",
         "apprise.conf": "json://127.0.0.1:8123/apprise"}
TITLE, LINK = "office: Test from node 1", "https://192.168.1.2:8443/"
TEXT = "Notifications from this node reach you. There is nothing to do."
INIT = "leasehold init --subnet 10.9.0.0/24 --pool 10.9.0.9 --router none --dns none"  # no interface has it: init probes nothing


@pytest.fixture(scope="module")
def page():
    return Page("guides/MONITORING.md")


@pytest.fixture(scope="module")
def office():
    with Office() as made:
        yield made


@pytest.fixture(scope="module")
def site(office, page):
    """A node from `leasehold setup`, and the servers of all receivers."""
    host = machine(office, 1, "192.168.1.2")
    pem = f"{office.folder}/receivers.pem"
    tls = make_tls(HOSTS, pem, f"{office.folder}/receivers.key")
    host.write("/etc/hosts", f"127.0.0.1 localhost stray.example.net {' '.join(HOSTS)}\n")
    host.sh(f"cat {pem} >/etc/ssl/certs/ca-certificates.crt")
    login = ("dhcp@example.net", SECRET)
    with contextlib.ExitStack() as stack:
        servers = {"web": WebServer(host.namespace, 443, tls), "plain_web": WebServer(host.namespace, 8123),
                   "mail": MailServer(host.namespace, 587, tls, login), "smtps": MailServer(host.namespace, 465, tls, login),
                   "local_mail": MailServer(host.namespace, 25)}
        for server in servers.values():
            stack.callback(server.close)
        host.sh(page.block("leasehold setup --notify").strip() + " --force --cluster-name office")
        assert posted(servers["web"], "ntfy.example.net", "/")[0]["topic"] == "dhcp"
        base = host.sh(f"cat {NODE_YAML}")
        for name, content in FILES.items():
            typed = page.block("install -m 0640").replace("hook.token", name)
            subprocess.run(host.words(typed), input=f"{content}\n", text=True, check=True)
        yield types.SimpleNamespace(host=host, base=base, page=page, **servers)
        assert SECRET not in host.log()


def use(site, notify):
    """Restarts the node with this section and no other receiver, and forgets what the servers have received."""
    for receiver in json.loads(site.host.sh("leasehold notify list --json")):
        site.host.sh(f"leasehold notify remove {receiver['name']}")
    site.host.write(NODE_YAML, site.base + notify)
    site.host.sh(site.page.block("systemctl restart"))
    assert wait_for(lambda: site.host.status().get("majority") and site.host.status().get("caught_up"))
    for web in (site.web, site.plain_web):
        web.requests.clear()
        web.answers.clear()


def receivers(*each):
    return "notify:\n  to:\n" + "".join(f"    - {{{one}}}\n" for one in each)


def try_recipe(site, part, name):
    use(site, "")
    site.host.sh(f"cd {HOME}\n{site.page.block(part)}")
    assert site.host.sh("leasehold notify test") == f"{name}: sent\n"
    assert SECRET not in site.host.sh("leasehold notify list")


def posted(web, host, path):
    """The one test message that was posted to this URL, and its Authorization header."""
    found, = [r for r in web.requests if (r.method, r.host, r.path) == ("POST", host, path) and TITLE.encode() in r.body]
    assert found.headers["Content-Type"] == "application/json"
    return json.loads(found.body), found.headers["Authorization"]


def errors(site):
    """Sends a test that fails for some receiver. Returns the error of each; no output may show a secret."""
    shown = site.host.sh("leasehold notify test --json", status=1)
    status = site.host.sh("leasehold status --json; curl -s --unix-socket /run/leasehold/api.sock http://localhost/metrics")
    assert SECRET not in shown + status + site.host.log()
    return [r["error"] for r in json.loads(shown)["receivers"]]


def test_mail_with_starttls_and_a_password(site):
    try_recipe(site, "mail=", "ops")
    (sender, recipients, mail), = site.mail.mails
    assert (sender, recipients) == ("dhcp@example.net", ["ops@example.net"])
    assert (mail["To"], mail["Subject"]) == ("ops@example.net", TITLE)
    assert mail.get_content().splitlines() == [TEXT, "", LINK]
    assert mail["Date"].datetime and mail["Message-ID"].endswith("@example.net>")


def test_ntfy(site):
    try_recipe(site, "token-file=ntfy", "phone")
    assert posted(site.web, "ntfy.example.net", "/") == (
        {"topic": "dhcp", "title": TITLE, "message": TEXT, "priority": 3, "click": LINK}, f"Bearer {SECRET}")


def test_telegram(site):
    try_recipe(site, "telegram=", "bot")
    body, authorization = posted(site.web, "api.telegram.org", TELEGRAM)
    assert (body["chat_id"], body["text"], authorization) == ("-1001234567", f"{TITLE}\n{TEXT}\n\n{LINK}", None)
    assert "parse_mode" not in body
    upgraded = (400, {}, '{"ok": false, "parameters": {"migrate_to_chat_id": -1009876543210}}')
    site.web.answers[TELEGRAM] = lambda body: (200, {}, '{"ok": true}') if b"-1009876543210" in body else upgraded
    site.host.sh("leasehold notify test")


def test_slack_and_discord(site):
    try_recipe(site, "slack-url-file=", "chat")
    assert posted(site.web, "hooks.slack.com", SLACK)[0]["text"] == f"{TITLE}\n{TEXT}\n\n{LINK}"
    use(site, receivers(f"slack-url-file: {HOME}/discord.url"))
    site.host.sh("leasehold notify test")
    assert TEXT in posted(site.web, "discord.com", f"{DISCORD}/slack")[0]["text"]


def test_a_receiver_of_node_yaml_is_notified_beside_those_of_the_cluster(site):
    use(site, site.page.block("- ntfy:"))
    site.host.sh(site.page.block("token-file=ntfy").replace(" token-file=ntfy.token", ""))
    assert sorted(site.host.sh("leasehold notify test").splitlines()) == ["ntfy ntfy.example.net: sent", "phone: sent"]
    assert {r.headers["Authorization"] for r in site.web.requests} == {None, f"Bearer {SECRET}"}


def test_a_webhook(site):
    try_recipe(site, "webhook=", "tickets")
    shown = site.page.block('"severity"').replace("attic", "node 1")  # this host has no name of its own
    assert posted(site.web, "hooks.example.net", "/dhcp") == (json.loads(shown), f"Bearer {SECRET}")


def test_home_assistant_gets_the_members_that_its_automation_reads(site):
    try_recipe(site, "webhook-url-file=", "home")
    body, _ = posted(site.plain_web, "homeassistant.home.arpa:8123", f"/api/webhook/{SECRET}")
    assert [body[key] for key in re.findall(r"trigger\.json\.(\w+)", example("home-assistant.yaml"))] == [TITLE, TEXT]


def test_apprise(site):
    site.host.write("/usr/local/bin/leasehold-apprise", example("leasehold-apprise"))
    site.host.sh("chmod 755 /usr/local/bin/leasehold-apprise")
    use(site, site.page.block("- program:"))
    # Python may need more than the time limit of a program to start on a loaded machine.
    assert wait_for(lambda: site.host.try_("leasehold notify test") == 0, 3 * PATIENCE_S), site.host.log()
    body = json.loads(site.plain_web.requests[-1].body)
    assert (body["title"], body["message"].split()) == (TITLE, [*TEXT.split(), LINK])
    site.plain_web.answers["/apprise"] = (403, {}, "")
    assert wait_for(lambda: "error=403" in errors(site)[0], 3 * PATIENCE_S), errors(site)


def test_the_heartbeat(site):
    try_recipe(site, "heartbeat=", "heartbeat")
    assert {r[:3] for r in site.web.requests} == {("GET", "monitor.example.net", "/ping/abc")}
    site.web.answers["/ping/abc"] = (200, {}, "OK (not found)")
    assert errors(site) == ["HTTP status 200: OK (not found)"]


def test_every_example_was_run(site):
    site.page.all_used("office: attic is unreachable", "https_proxy",  # see test_notifications.py and test_outbound.py
                       "token add prometheus", "scrape_configs", "hook:")  # test_trust.py and test_node_yaml.py


def test_the_other_ways_to_a_mail_server_and_its_refusals(site):
    login = f"user: dhcp@example.net, password-file: {HOME}"
    use(site, receivers(
        f"mail: a@example.net, server: 'smtps://mail.example.net', {login}/mail.password",
        "mail: b@example.net",
        "mail: c@example.net, server: 'smtp://mail.example.net', tls: no",
        f"mail: d@example.net, server: 'smtp://mail.example.net', {login}/mail.password",
        f"mail: e@example.net, server: 'smtp://mail.example.net:587', {login}/bot.token",
        f"mail: f@example.net, server: 'smtp://stray.example.net:587', {login}/mail.password",
        "mail: unknown@example.net",
        "mail: greylisted@example.net"))
    assert errors(site) == [
        None, None, None, "the server does not offer STARTTLS",
        "the login failed: SMTP reply 535 5.7.8 Authentication credentials invalid",
        "the server's certificate is expired, for another name, or from an unknown CA",
        "SMTP reply 550 5.1.1 no such user", "SMTP reply 451 4.7.1 try later"]
    assert [to for _, to, _ in site.smtps.mails] == [["a@example.net"]]
    assert {to[0] for _, to, _ in site.local_mail.mails} == {"b@example.net", "c@example.net"}


def test_an_error_explains_itself_but_shows_no_secret(site):
    use(site, receivers(
        f"telegram: 1, token-file: {HOME}/bot.token",
        f"slack-url-file: {HOME}/slack.url",
        f"slack-url-file: {HOME}/discord.url",
        f"webhook: 'https://hooks.example.net/echo', token-file: {HOME}/webhook.token",
        f"ntfy: 'https://ntfy.example.net/{SECRET}', user: me, password-file: {HOME}/mail.password",
        "webhook: 'https://hooks.example.net/moved'",
        f"webhook: 'https://hooks.example.net:9/{SECRET}'",
        "program: /bin/false"))
    basic = "Basic " + base64.b64encode(f"me:{SECRET}".encode()).decode()
    site.web.answers.update({
        TELEGRAM: (400, {}, '{"ok": false, "description": "Bad Request: chat not found"}'),
        SLACK: (404, {}, "no_service"),
        f"{DISCORD}/slack": (404, {}, json.dumps({"message": f"Cannot POST {DISCORD}"})),
        "/echo": (401, {}, json.dumps({"error": f"{SECRET} has expired"})),
        "/": (403, {}, json.dumps({"error": f"bad header {basic}"})),
        "/moved": (302, {"Location": "/elsewhere"}, "")})
    assert errors(site) == [
        "HTTP status 400: Bad Request: chat not found", "HTTP status 404: no_service", "HTTP status 404: Cannot POST ***",
        "HTTP status 401: *** has expired", "HTTP status 403: bad header Basic ***",
        "HTTP status 302: redirects are not followed",
        "cannot connect: Connection refused", "it ended with status 1; the message may have arrived"]
    assert posted(site.web, "ntfy.example.net", "/")[1] == basic
    assert "/elsewhere" not in [r.path for r in site.web.requests]


def test_a_secret_file_is_checked_and_read_at_each_use(site):
    use(site, receivers(*[f"webhook: 'https://hooks.example.net/{name}', token-file: /run/{name}"
                          for name in ("missing", "empty", "fifo", "public")], "slack-url-file: /run/clear"))
    site.host.sh(f"cd /run; : >empty; mkfifo fifo; printf '\\357\\273\\277 {SECRET}\\r\\n' >public; "
                 f"echo http://hooks.slack.com:8123{SLACK} >clear; chmod 644 empty fifo public clear")
    assert errors(site) == [
        "token-file: No such file or directory", "token-file: its first line is empty", "token-file: it is not a regular file",
        None, "slack-url-file: its URL must begin with https://, or a secret would travel in clear text"]
    assert posted(site.web, "hooks.example.net", "/public")[1] == f"Bearer {SECRET}" and not site.plain_web.requests
    site.host.sh("install -m 0640 -g leasehold /run/public /run/missing")
    lines = site.host.sh("leasehold notify test", status=1).splitlines()
    assert lines[0] == "webhook hooks.example.net: sent" and "(4): sent; warning: token-file: every user" in lines[3]


def test_receivers_that_hang_hold_up_neither_the_others_nor_a_shutdown(site):
    site.host.write("/usr/local/bin/hang", "#!/bin/sh\nexec sleep 600\n")
    site.host.sh("chmod 755 /usr/local/bin/hang")
    use(site, receivers("webhook: 'https://hooks.example.net/hang'", "program: /usr/local/bin/hang", "mail: slow@example.net",
                        "webhook: 'https://hooks.example.net/last'"))
    site.web.answers["/hang"] = None
    assert errors(site) == ["no answer within 18 seconds; the message may have arrived",
                            "it took longer than 18000 ms; the message may have arrived", None, None]
    site.web.requests.clear()
    with subprocess.Popen(site.host.words("leasehold notify test"), stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as test:
        assert wait_for(lambda: {"/hang", "/last"} <= {r.path for r in site.web.requests})
        site.host.sh("systemctl restart leasehold")
        assert b"18 seconds" not in test.communicate()[0]


def test_with_an_offline_ca_a_joining_node_gets_the_receivers_and_their_files(office):
    host = machine(office, 7, "192.168.1.7")
    assert "leasehold notify test" in printed(host.sh("leasehold init --notify https://ntfy.example.net/dhcp --force"))
    base, _, chosen = host.sh("cat /etc/leasehold/node.yaml").partition("notify:")
    assert chosen == '\n  to:\n  - ntfy: "https://ntfy.example.net/dhcp"\n'
    host.write("/etc/leasehold/node.yaml", base + receivers(
        "mail: ops@example.net, server: 'smtp://mail.example.net:587', user: dhcp@example.net, "
        "password-file: /etc/leasehold/mail.password",
        "program: /bin/true, only: critical, also: [new-client, rogue-server]")
        + "  heartbeat-url-file: /run/heartbeat.url\n")
    host.sh(f"echo {SECRET} | install -m 0640 -g leasehold /dev/stdin /etc/leasehold/mail.password; systemctl start leasehold")
    assert "--notify: with --join" in host.sh("leasehold init --join 192.168.1.3 --notify no 2>&1", status=2)
    assert wait_for(lambda: host.try_("leasehold sql 'select 1 from nodes'") == 0)
    shown = host.sh("leasehold init --join 192.168.1.3 2>&1")
    assert "put /run/heartbeat.url on the host of node 2" in shown and "put /bin/true on" in shown
    assert host.sh("cat pki/node-2/mail.password; stat -c %a pki/node-2/mail.password") == f"{SECRET}\n640\n"
    assert host.sh("cat pki/node-2/node.yaml").partition("notify:\n")[2].replace('"', "").split() == """
        to:
        - mail: ops@example.net server: smtp://mail.example.net:587 user: dhcp@example.net
          password-file: /etc/leasehold/mail.password
        - program: /bin/true only: critical also: [new-client, rogue-server]
        heartbeat-url-file: /run/heartbeat.url""".split()


def test_init_writes_the_answer_for_every_node(office):
    desk = machine(office, 9, "192.168.1.9")
    init = f"{INIT} --nodes 10.9.0.1,10.9.0.2,10.9.0.3"
    answers = {
        "ops@example.net smtp://mail.example.net": "- mail: ops@example.net\n    server: smtp://mail.example.net\n",
        "{telegram: 123, token-file: /etc/leasehold/bot.token}": "- telegram: 123\n    token-file: /etc/leasehold/bot.token\n",
        FILES["slack.url"]: "- slack-url-file: /etc/leasehold/notify.url\n",
        FILES["home-assistant.url"]: "- webhook-url-file: /etc/leasehold/notify.url\n"}
    for number, (answer, expected) in enumerate(answers.items()):
        assert SECRET not in desk.sh(f"{init} --folder set{number} --notify '{answer}' 2>&1")
        for directory in (f"set{number}/node-{node}" for node in (1, 2, 3)):
            assert desk.sh(f"cat {directory}/node.yaml").replace('"', "").endswith(expected)
            assert "notify.url" not in expected or desk.sh(f"cat {directory}/notify.url") == f"{answer}\n"
    for wrong in ("me", "https://ntfy.example.net", f"http://hooks.slack.com{SLACK}", "{telegram: 1}", "{"):
        shown = refused(desk, f"{init} --folder wrong --notify '{wrong}'")
        assert "--notify: expected a mail address" in shown and SECRET not in shown and desk.try_("test -e wrong") != 0


def test_the_dashboard_lists_the_receivers_and_sends_a_test():
    with offline_ca_lab(nodes=1) as lab, contextlib.closing(WebServer(lab.nodes[1].namespace, 8080)) as web:
        node = lab.nodes[1]
        offer(node)
        lab.start(network(), receivers("ntfy: 'http://localhost:8080/dhcp'", "webhook: 'http://127.0.0.1:8080/hook'",
                                       "program: /bin/true"))
        web.answers["/hook"] = (500, {}, '{"error": "<img src=x> is broken"}')
        with Browser(node.namespace, lab.folder) as browser:
            browser.enter(node, "operate", "receivers")
            browser.sees("ntfy localhost")
            browser.misses("Last message")
            assert not browser.named("Send a test")
            browser.enter(node, "admin", "receivers")
            browser.press("Send a test")
            browser.sees("The test failed for webhook 127.0.0.1.", "Last message")
            browser.sees("Error: HTTP status 500: <img src=x> is broken")
            browser.looks_right("receivers")
            web.answers.clear()
            browser.press("Send a test")
            browser.sees("Every receiver accepted the test.")
            browser.misses("Error")
            assert browser.text().count("Last message") == 3
            assert not browser.complaints()
        check("POST", "/v1/notify:test", *ask_for_text(node, "POST", "/v1/notify:test"))
