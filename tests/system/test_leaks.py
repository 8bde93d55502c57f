"""A node gets a secret of every kind and uses them. Then everything that it shows, sends or leaves readable is searched."""
import base64
import contextlib
import ctypes
import json
import pathlib
import shutil
import subprocess

import pytest
from api_socket import call
from conftest import ask_for_text, network, no_crash, offline_ca_lab
from https import ask, offer
from identity_providers import SECRET, OwnProvider, set_provider
from lab import wait_for
from openapi import routes
from receiver_servers import PHONE, TOKEN, TOPIC, WEB, WebServer
from sign_in import Visitor
from stored import rows_of

PASSWORD, RECEIVER_PASSWORD, PATH = "nine herons by the weir", "pa55-Wd07nRc4", "p4th-Ty63bKs1"
TSIG, PASSPHRASE = "dHNpZy1XZDA3blJjNC1UeTYz", "five cranes over the marsh"
RECEIVERS = {"phone": PHONE, "chat": {"slack": f"{WEB}/{PATH}"}, "heartbeat": {"heartbeat": f"{WEB}/{PATH}"},
             "desk": {"webhook": f"{WEB}/{PATH}", "user": "dhcp", "password": RECEIVER_PASSWORD}}


def unsealed(node):
    """The hashes of passwords and of join tokens, decrypted as only the server's user can. GCM encrypts in counter mode."""
    key = pathlib.Path(f"{node.database}-key").read_bytes()
    for sealed, in node.sql("select sealed from secret where cast(kind as text) not in ('receiver', 'sign-in', 'tsig-key')"):
        padded = subprocess.run(["openssl", "enc", "-aes-256-ctr", "-K", key.hex(), "-iv", f"{sealed[:12].hex()}00000002"],
                                input=sealed[28:], capture_output=True, check=True).stdout
        if value := padded.rstrip(b"\0")[:-1]:
            yield value


def pin_keys(node):
    """Sets `tls: auto`, which join tokens need. Returns a line of the node's private key."""
    home = pathlib.Path(node.folder, "data/config")
    home.mkdir()
    for name, source in (("ca.pem", f"{node.lab.pki}/ca.pem"), ("crl.pem", f"{node.lab.pki}/crl.pem"),
                         ("node.pem", node.certificate("pem")), ("node.key", node.certificate("key"))):
        pathlib.Path(shutil.copy(source, home / name)).chmod(0o600)
    node.tls = lambda: "auto"
    return (home / "node.key").read_text().splitlines()[2]


@pytest.fixture(scope="module")
def node():
    with offline_ca_lab(nodes=1) as lab, contextlib.closing(WebServer(lab.nodes[1].namespace, 8080)) as web:
        one, provider = lab.nodes[1], OwnProvider(lab)
        provider.start()
        offer(one)
        key = pin_keys(one)
        lab.start(network(), f"hook: {{webhook: '{WEB}/hook'}}\n")
        web.answers["/"] = (401, {}, json.dumps({"error": f"unknown: {TOPIC} {TOKEN}"}))
        web.answers[f"/{PATH}"] = (404, {}, json.dumps({"error": f"unknown: /{PATH}"}))
        invited = json.loads(wait_for(lambda: one.ctl("node", "invite", "--json", check=False)))["token"]
        call(one, "POST", "/v1/accounts", {"name": "desk", "role": "admin", "password": PASSWORD})
        for name, keys in RECEIVERS.items():
            call(one, "PUT", f"/v1/receivers/{name}", keys)
        call(one, "POST", "/v1/names/keys", {"text": f"key updater {{ algorithm hmac-sha256; secret {TSIG}; }};"})
        call(one, "PUT", "/v1/snapshot/passphrase", {"passphrase": PASSPHRASE})
        set_provider(one, provider)
        assert Visitor(one).sign_in(provider).status == 200
        assert Visitor(one).post("/v1/session", {"name": "desk", "password": PASSWORD}).status == 200
        assert wait_for(lambda: any(r.path == "/hook" and b"provider" in r.body for r in web.requests))
        one.tested, one.web = call(one, "POST", "/v1/notify:test"), web
        one.stored = [*unsealed(one), *map(str.encode, (TOPIC, TOKEN, SECRET, RECEIVER_PASSWORD, PATH, TSIG))]
        one.secrets = [*one.stored, *map(str.encode, (PASSWORD, PASSPHRASE, invited, key))]
        yield one
        provider.stop()
        no_crash(lab)


def found(node, content):
    """The secrets that @content has: as they are, in hex or in Base64."""
    content = content if isinstance(content, bytes) else content.encode()
    lower = content.lower()
    return [s for s in node.secrets if s in content or s.hex().encode() in lower or base64.b64encode(s)[:-4] in content]


def test_only_files_of_the_servers_user_have_them(node):
    files = [f for f in pathlib.Path(node.folder, "data").rglob("*") if f.is_file() and f.suffix != ".new"]
    assert len(node.stored) == 9 and any(s.startswith(b"$argon2id$") for s in node.stored)
    assert found(node, b"".join(f.read_bytes() for f in files if f.parent.name == "raft")) == node.stored
    assert not [f for f in files if f.stat().st_mode & 0o077 and found(node, f.read_bytes())]


def test_no_route_shows_one(node):
    paths = [path for method, path, _ in routes() if method == "GET"]
    for path in (*paths, "/v1/receivers/phone", "/v1/accounts/desk", "/v1/search?text=phone"):
        _, headers, text = ask(node, "GET", path, node.tokens["admin"])
        assert not found(node, f"{headers}{text}"), path


def test_no_sql_shows_one(node):
    for table, in node.sql("select name from sqlite_schema where type in ('table', 'view')"):
        assert not found(node, json.dumps(call(node, "POST", "/v1/sql", {"sql": f"select * from {table}"}))), table
        values = [value for row in node.sql(f"select * from {table}") for value in row if isinstance(value, (bytes, str))]
        assert not any(found(node, value) for value in values), table
    assert call(node, "POST", "/v1/sql", {"sql": "select distinct shown, sealed from secret"})["rows"] == [[None, None]]
    call(node, "POST", "/v1/sql", {"sql": "select unseal(sealed) from secret"}, 400)


@pytest.mark.parametrize("command", ["status", "events", "notify list", "sign-in show", "sign-in check", "account list",
                                     "node invitations", "names key list", "settings show", "settings export kea",
                                     "reservation export --format csv"])
def test_no_command_shows_one(node, command):
    shown = node.ctl(*command.split(), check=False)
    assert shown and not found(node, shown)


def test_no_backup_has_one(node, tmp_path):
    node.ctl("snapshot", "save", str(tmp_path / "backup"))
    rows = rows_of((tmp_path / "backup").read_bytes())
    assert b"secret-set" in rows and not found(node, rows + (tmp_path / "backup").read_bytes())


def test_the_key_of_backups_is_derived_as_in_every_release(node):
    def derived(salt):
        key, size = ctypes.create_string_buffer(32), ctypes.c_size_t
        assert ctypes.CDLL("libargon2.so.1").argon2id_hash_raw(
            4, 32 * 1024, 1, PASSPHRASE.encode(), size(len(PASSPHRASE)), salt, size(len(salt)), key, size(len(key))) == 0
        return key.raw

    assert any(len(value) == 48 and value[16:] == derived(value[:16]) for value in node.stored)


def test_no_error_hook_or_log_has_one(node):
    assert ["unknown: " in r["error"] for r in node.tested["receivers"]] == [True] * len(RECEIVERS)
    assert not found(node, json.dumps(node.tested))
    status, _, text = ask_for_text(node, "PUT", "/v1/receivers/phone", '{"only": "nothing"}')
    assert status == 400 and not found(node, text)
    assert not found(node, b"".join(r.body for r in node.web.requests if r.path == "/hook"))
    assert wait_for(lambda: "event=notify-failed" in node.log_text()) and not found(node, node.log_text())
