"""Dashboard and API work behind Debian's nginx and Apache: with their default headers, and with the example files."""
import contextlib
import json
import pathlib
import socket
import textwrap

import pytest
from browser import Browser
from https import make_certificate, secure
from joining import NODE_YAML
from lab import PATIENCE_S, Inside, wait_for
from office import Office, Page, example, machine
from old_servers import UNPACKED, program, surroundings

NODE, PROXY, DESK, STRANGER = "https://192.168.1.2:8443", "192.168.1.10", "192.168.1.77", "192.168.1.78"
PORTS = {"recipe": 443, "nginx": 444, "apache": 445}
NGINX = """daemon off; master_process off; pid {folder}/nginx.pid; events {{}}
http {{
    access_log off; {temporary}
    {recipe}
    server {{
        listen 444 ssl; ssl_certificate {folder}/dhcp1.pem; ssl_certificate_key {folder}/dhcp1.key;
        location / {{ proxy_pass {node}; }}
    }}
}}
"""
APACHE = """{modules}
ServerName dhcp1.example.net
User nobody
Group nogroup
PidFile apache.pid
ErrorLog log
DefaultRuntimeDir .
Listen 0.0.0.0:445
SSLEngine on
SSLCertificateFile dhcp1.pem
SSLCertificateKeyFile dhcp1.key
{recipe}
"""


def start_proxies(lab, namespace, folder):
    make_certificate(PROXY, folder / "dhcp1.pem", folder / "dhcp1.key")
    temporary = " ".join(f"{kind}_temp_path {folder}/{kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    modules = "\n".join(f"LoadModule {name}_module {UNPACKED}/lib/apache2/modules/mod_{name}.so"
                        for name in ("mpm_event", "authz_core", "ssl", "proxy", "proxy_http"))
    (folder / "nginx.conf").write_text(NGINX.format(
        folder=folder, temporary=temporary, recipe=example("nginx.conf").replace("/etc/nginx", str(folder)), node=NODE))
    (folder / "apache.conf").write_text(
        APACHE.format(modules=modules, recipe=example("apache.conf").replace("/etc/apache2", str(folder))))
    with open(folder / "log", "ab") as log:
        lab.spawn(namespace, program("nginx"), "-e", "stderr", "-c", folder / "nginx.conf", output=log)
        lab.spawn(namespace, program("apache2"), "-X", "-d", folder, "-f", "apache.conf", output=log,
                  environment=surroundings(folder))
    assert wait_for(lambda: all(f":{port} " in lab.run_in(namespace, "ss", "-ltn") for port in PORTS.values())), \
        (folder / "log").read_text()


@pytest.fixture(scope="module")
def office():
    with Office() as made:
        page, node, proxy = Page("guides/ACCESS.md"), machine(made, 1, "192.168.1.2"), machine(made, 2, PROXY)
        made.node, made.desk, folder = node, machine(made, 3, DESK), pathlib.Path(proxy.folder)
        made.lab.ip(made.desk.namespace, "address", "add", f"{STRANGER}/24", "dev", "eth0")
        node.sh("leasehold setup --force")
        node.write(NODE_YAML, textwrap.indent(textwrap.dedent(page.block("proxies:")), "    "), how=">>")
        node.sh(f"cd {folder}; {page.block('leasehold trust')}systemctl restart leasehold")
        assert wait_for(lambda: json.loads(node.sh("leasehold status --json"))["majority"])
        made.token, made.pem = node.sh("leasehold token add desk --role admin").strip(), folder / "dhcp1.pem"
        assert wait_for(lambda: node.try_("leasehold settings show") == 0), node.log()
        start_proxies(made.lab, proxy.namespace, folder)
        yield made


@pytest.fixture(scope="module")
def browser(office):
    with Browser(office.desk.namespace, office.lab.folder) as made:
        yield made


def ask(office, port, method, path, body=None, headers=None, source=DESK):
    """The response of a proxy, unread."""
    with Inside(office.desk.namespace):
        plain = socket.create_connection((PROXY, port), PATIENCE_S, (source, 0))
    connection = secure(plain, office.pem, port)
    connection.request(method, path, body, {"Authorization": f"Bearer {office.token}", "Connection": "close", **(headers or {})})
    return connection.getresponse()


@pytest.mark.parametrize("proxy", PORTS)
def test_a_browser_signs_in_and_its_change_arrives_in_the_event_stream(office, browser, proxy):
    port = PORTS[proxy]
    block = f"/v1/blocks/address/192.168.1.{port - 400}"
    browser.driver.get(office.node.sh("leasehold dashboard").split()[0].replace(NODE, f"https://{PROXY}:{port}"))
    browser.sees(f"Signed in as root at {PROXY if proxy == 'nginx' else DESK}")
    with contextlib.closing(ask(office, port, "GET", "/v1/events?follow=yes&kind=blocked")) as stream:
        assert browser.status_of_put(block) == 200
        assert any(stream.readline() == b"event: blocked\n" for _ in range(12))

    cookie = browser.driver.get_cookies()[0]
    session = {"Cookie": f"{cookie['name']}={cookie['value']}", "Content-Type": "application/json",
               "Authorization": "Basic Zm9yOnByb3h5"}  # as if the proxy had asked for a password
    assert ask(office, port, "DELETE", block, headers=session).status == 401, "another port of the host gets the cookie too"
    session |= browser.key_header()
    for foreign in ({"Sec-Fetch-Site": "same-site"}, {"X-Forwarded-Host": "wiki.example.net"}):
        headers = {**session, **foreign, "Origin": "https://wiki.example.net"}
        assert ask(office, port, "DELETE", block, headers=headers).status == 403
    assert ask(office, port, "DELETE", block, headers=session).status == 200


def test_the_recipe_takes_large_settings(office):
    settings = office.node.sh("leasehold settings show") + f"# {'-' * 98}\n" * 11000
    assert ask(office, PORTS["recipe"], "PUT", "/v1/settings?dry-run=yes", settings).status == 200


def test_wrong_tokens_lock_out_their_sender_alone(office):
    guesses = [{"Authorization": f"Bearer wrong{number}", "X-Forwarded-For": DESK} for number in range(11)]
    statuses = [ask(office, PORTS["apache"], "GET", "/v1/access", headers=wrong, source=STRANGER).status for wrong in guesses]
    assert statuses == [401] * 10 + [429]
    assert [ask(office, PORTS["recipe"], "GET", "/v1/access", source=source).status for source in (DESK, STRANGER)] == [200, 429]
    assert "too many wrong" in office.desk.sh(f"curl -sk --interface {STRANGER} -H 'X-Forwarded-For: {DESK}' {NODE}/v1/access")
