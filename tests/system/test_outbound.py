"""Outgoing calls of a node: through a real proxy, and while its DNS server is silent."""
import contextlib
import json
import select
import socket

from clients6 import UNPACKED
from conftest import LEASEHOLD, network, offline_ca_lab
from lab import PATIENCE_S, Inside, wait_for
from receiver_servers import WebServer, make_tls

PASSWORD = "Zq7sEcReTx9Kw"


def script(path, text):
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)
    return str(path)


def with_own_file(tmp_path, program, name, text):
    """A script that runs @program with this /etc/@name."""
    (tmp_path / name).write_text(text)
    return script(tmp_path / f"with-{name}",
                  f"exec unshare --mount sh -c 'mount --bind {tmp_path}/{name} /etc/{name} && exec \"$@\"' - {program} \"$@\"")


def raise_event(node):
    assert wait_for(lambda: "event=hook " in node.log_text())
    node.ctl("block", "add", "--hw-address", "02:00:00:00:00:01")


def test_hooks_notifications_and_programs_use_the_proxy(tmp_path):
    """Only tinyproxy knows the address of the server."""
    pem, token, conf = tmp_path / "web.pem", tmp_path / "token", tmp_path / "tinyproxy.conf"
    url, tls = "https://hooks.example.net", make_tls(["hooks.example.net"], pem, tmp_path / "web.key")
    token.write_text("from-notepad\r\n", encoding="utf-8-sig")
    conf.write_text(f"Port 3128\nListen 127.0.0.1\nTimeout 600\nBasicAuth dhcp {PASSWORD}\n")
    program = script(tmp_path / "page", f"exec curl -sS --cacert {pem} {url}/program")
    with offline_ca_lab(nodes=1) as lab, contextlib.closing(WebServer(lab.nodes[1].namespace, 443, tls)) as web:
        node = lab.nodes[1]

        def errors():
            return [r["error"] for r in json.loads(node.ctl("notify", "test", "--json", check=False))["receivers"]]

        def first_error_with(**variables):
            node.stop()
            node.environment.update(variables)
            node.start()
            assert wait_for(node.is_ready)
            return errors()[0]

        node.environment.update(https_proxy=f"http://dhcp:{PASSWORD}@127.0.0.1:3128", no_proxy="example.org")
        lab.start(network(), f"hook: {{webhook: {url}/hook, ca: {pem}, token-file: {token}}}\n"
                             f"notify: {{to: [{{webhook: {url}/notify, ca: {pem}}}, {{program: {program}}}]}}\n")
        assert errors()[0] == "cannot connect: Connection refused; a proxy is set in https_proxy"
        proxy = with_own_file(tmp_path, f"{UNPACKED}/bin/tinyproxy", "hosts", "127.0.0.1 hooks.example.net\n")
        lab.spawn(node.namespace, proxy, "-d", "-c", conf)
        assert wait_for(lambda: errors() == [None, None]), errors()

        web.answers["/hook"] = (403, {}, '{"error": "from-notepad has expired"}')
        raise_event(node)
        assert wait_for(lambda: 'hook=webhook reason="HTTP status 403: *** has expired"' in node.log_text())
        assert {r.headers["Authorization"] for r in web.requests if r.path == "/hook"} == {"Bearer from-notepad"}

        assert "needs a valid user and password" in first_error_with(https_proxy=f"http://other:{PASSWORD}@127.0.0.1:3128")
        assert "resolve host" in first_error_with(no_proxy="example.net")
        assert PASSWORD not in node.log_text()


def test_a_receiver_in_the_own_networks_needs_no_proxy_and_may_use_one(tmp_path):
    """All addresses are in the node's namespace. Those with only a route are in the subnet of no interface."""
    hosts = {"private": "172.31.0.9", "on-link": "192.0.2.9", "public": "198.51.100.9", "walled": "172.31.0.10"}
    pem, conf = tmp_path / "web.pem", tmp_path / "tinyproxy.conf"
    tls = make_tls(hosts, pem, tmp_path / "web.key")
    conf.write_text("Port 3128\nListen 127.0.0.1\nTimeout 600\n")
    with offline_ca_lab(nodes=1) as lab, contextlib.closing(WebServer(lab.nodes[1].namespace, 443, tls, "")) as web:
        node = lab.nodes[1]

        def errors():
            tried = json.loads(node.ctl("notify", "test", "--json", check=False))["receivers"]
            return {name: receiver["error"] for name, receiver in zip(hosts, tried) if receiver["error"]}

        lab.ip(node.namespace, "address", "add", "192.0.2.1/24", "dev", "lo")
        lab.ip(node.namespace, "route", "add", "unreachable", hosts["walled"])
        for name in ("private", "public"):
            lab.ip(node.namespace, "route", "add", "local", hosts[name], "dev", "lo")
        node.program = with_own_file(tmp_path, LEASEHOLD, "hosts", "".join(f"{hosts[name]} {name}\n" for name in hosts))
        node.environment.update(https_proxy="http://127.0.0.1:3128", no_proxy="example.org")
        lab.start(network(), "notify:\n  to:\n" + "".join(f"  - {{webhook: 'https://{n}/{n}', ca: {pem}}}\n" for n in hosts))
        failed = errors()
        assert set(failed) == {"public", "walled"} and "without the proxy: " in failed["walled"], failed

        (tmp_path / "proxy").mkdir()
        proxy = with_own_file(tmp_path / "proxy", f"{UNPACKED}/bin/tinyproxy", "hosts", f"127.0.0.1 {' '.join(hosts)}\n")
        lab.spawn(node.namespace, proxy, "-d", "-c", conf)
        assert wait_for(lambda: not errors()), errors()
        web.answers["/private"] = (500, {}, "")
        web.requests.clear()
        assert set(errors()) == {"private"} and sorted(r.host for r in web.requests) == sorted(hosts), "none is sent twice"


def test_a_hook_whose_lookup_hangs_does_not_hold_up_the_stop(tmp_path):
    """The lookup would last for 150 seconds."""
    with offline_ca_lab(nodes=1) as lab:
        node = lab.nodes[1]
        node.program = with_own_file(tmp_path, LEASEHOLD, "resolv.conf", "nameserver 127.0.0.1\noptions timeout:30 attempts:5\n")
        with Inside(node.namespace):
            silent = socket.socket(type=socket.SOCK_DGRAM)
        with silent:
            silent.bind(("127.0.0.1", 53))
            lab.start(network(), "hook: {webhook: https://hooks.example.net/}\n")
            raise_event(node)
            assert select.select([silent], [], [], PATIENCE_S)[0]
            node.stop(PATIENCE_S)
