"""Providers of OpenID Connect on the LAN of a lab: Debian's Glewlwyd, npm's oidc-provider, and one that answers as wrongly as
a test wants.

The last one signs with the openssl program, which shares no JOSE code with the server.
"""
import base64
import hashlib
import hmac
import http.client
import http.cookies
import http.server
import json
import os
import pathlib
import re
import secrets
import shutil
import socket
import sqlite3
import ssl
import subprocess
import tempfile
import threading
import time
import urllib.parse

from dns_servers import add_host
from https import make_certificate, secure
from lab import PATIENCE_S, Inside, wait_for
from npm import npm_install
from old_servers import UNPACKED, surroundings

ADDRESS = "192.168.77.50"
CLIENT = "leasehold"
SECRET = "c1ient-5ecret-of-the-1ab"
ROLES = "{admin: [network-admins], operate: [help-desk, night shift], read: staff}"


def openssl(*words, given=b""):
    return subprocess.run(["openssl", *words], input=given, check=True, capture_output=True).stdout


def b64(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


class Key:
    """An RSA key of @bits, or without these a key on the curve P-256."""

    def __init__(self, folder, kid, bits=None):
        self.path = os.path.join(folder, f"{kid}.key")
        kind = ("RSA", "-pkeyopt", f"rsa_keygen_bits:{bits}") if bits else ("EC", "-pkeyopt", "ec_paramgen_curve:P-256")
        openssl("genpkey", "-out", self.path, "-algorithm", *kind)
        self.public = openssl("pkey", "-in", self.path, "-pubout")
        if bits:
            modulus = openssl("rsa", "-in", self.path, "-noout", "-modulus").decode().partition("=")[2]
            self.jwk = {"kid": kid, "kty": "RSA", "n": b64(bytes.fromhex(modulus)), "e": "AQAB"}
        else:
            point = openssl("pkey", "-in", self.path, "-pubout", "-outform", "DER")[-64:]
            self.jwk = {"kid": kid, "kty": "EC", "crv": "P-256", "x": b64(point[:32]), "y": b64(point[32:])}

    def sign(self, algorithm, data):
        if algorithm == "HS256":  # as one would who knows only the public key
            return hmac.digest(self.public, data, "sha256")
        if algorithm[:2] not in ("RS", "PS", "ES"):
            return b""
        padding = ("-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:digest") if algorithm[0] == "P" else ()
        signature = openssl("dgst", f"-sha{algorithm[2:]}", "-sign", self.path, *padding, given=data)
        if self.jwk["kty"] == "RSA":
            return signature
        end = 4 + signature[3]  # from DER to the two numbers side by side
        return b"".join(int.from_bytes(n, "big").to_bytes(32, "big") for n in (signature[4:end], signature[end + 2:]))


class Provider:
    """What all have: a host with a certificate, and the client's secret in a file."""

    def __init__(self, lab, issuer):
        self.lab, self.issuer = lab, issuer
        self.namespace = add_host(lab, "id", ADDRESS)
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="provider.", dir=lab.folder))
        self.pem, self.key, self.secret_file = (self.folder / name for name in ("tls.pem", "tls.key", "secret"))
        make_certificate(ADDRESS, self.pem, self.key)
        self.secret_file.write_text(f"{SECRET}\n")
        self.secret_file.chmod(0o640)

    def serve(self, node, more=""):
        """Adds the section sign-in to a node that has HTTPS, before it is configured."""
        node.api += (f", sign-in: {{issuer: '{self.issuer}', client-id: {CLIENT}, secret-file: {self.secret_file},"
                     f" ca: {self.pem}, roles: {ROLES}{more}}}")


def changed(members, changes):
    """None removes a member."""
    return {name: value for name, value in {**members, **changes}.items() if value is not None}


class OwnProvider(Provider):
    """It answers by the specification, and insists on the client's secret and on PKCE. `twist` changes its answers:

    metadata, header, claims, tokens, info: members to replace in each of these; keys: the JWKs to publish;
    key: the key to sign with; a path: (status, body) for it, or None to hang; refresh: the same for a refresh token.
    """

    def __init__(self, lab):
        super().__init__(lab, f"https://{ADDRESS}/realm")
        self.keys = {kid: Key(self.folder, kid, bits)
                     for kid, bits in (("rsa", 2048), ("ec", None), ("other", 2048), ("weak", 1024))}
        self.twist, self.codes, self.issued, self.asked, self.secret = {}, {}, [], [], SECRET
        self.closing, self.server = threading.Event(), None

    def start(self):
        outer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                form = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
                answer = outer.answer(self.path.removeprefix("/realm"), self.headers, dict(urllib.parse.parse_qsl(form)))
                if answer is None:
                    outer.closing.wait()
                    return
                body = (answer[1] if isinstance(answer[1], str) else json.dumps(answer[1])).encode()
                self.send_response(answer[0])
                self.send_header("Content-Length", str(len(body)))
                self.send_header("Location", f"{outer.issuer}/elsewhere")
                self.end_headers()
                self.wfile.write(body)

            do_GET = do_POST

            def date_time_string(self, timestamp=None):
                return super().date_time_string(time.time() + outer.twist.get("clock", 0))

            def log_message(self, *_):
                pass

        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.pem, self.key)
        with Inside(self.namespace):
            self.server = http.server.ThreadingHTTPServer((ADDRESS, 443), Handler)
        self.server.socket = context.wrap_socket(self.server.socket, server_side=True)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def stop(self):
        self.closing.set()
        if self.server:
            self.server.shutdown()
            self.server.server_close()

    def authorize(self, url):
        """Takes the place of the login form. Returns the parameters with which the browser is sent back."""
        asked = dict(urllib.parse.parse_qsl(url.removeprefix(f"{self.issuer}/authorize?")))
        assert (asked["response_type"], asked["client_id"], asked["code_challenge_method"]) == ("code", CLIENT, "S256")
        code = f"{secrets.token_urlsafe()}/+&="
        self.codes[code], self.scope = asked, asked["scope"]
        self.issued.append(code[:-4])
        return {"code": code, "state": asked["state"], "iss": self.issuer}

    def answer(self, path, headers, form):
        self.asked.append(path)
        if path in self.twist:
            return self.twist[path]
        if path == "/.well-known/openid-configuration":
            return 200, changed({
                "issuer": self.issuer, "authorization_endpoint": f"{self.issuer}/authorize", "jwks_uri": f"{self.issuer}/keys",
                "token_endpoint": f"{self.issuer}/token", "userinfo_endpoint": f"{self.issuer}/info",
                "scopes_supported": ["openid", "profile", "groups", "phone"]}, self.twist.get("metadata", {}))
        if path == "/keys":
            return 200, {"keys": self.twist.get("keys", [self.keys[kid].jwk for kid in ("ec", "weak", "rsa")])}
        if path == "/info" and headers["Authorization"] == f"Bearer {self.issued[-1]}":
            return 200, changed({"sub": "4711", "preferred_username": "desk1", "groups": ["staff", "help-desk"]},
                                self.twist.get("info", {}))
        return self.redeem(headers, form) if path == "/token" else (404, "")

    def redeem(self, headers, form):
        if "token_endpoint_auth_methods_supported" in self.twist.get("metadata", {}):
            shown = [form.get("client_id"), form.get("client_secret")]
        else:
            basic = base64.b64decode(headers["Authorization"].removeprefix("Basic ")).decode()
            shown = [urllib.parse.unquote_plus(part) for part in basic.split(":")]
        if shown != [CLIENT, self.secret]:
            return 401, {"error": "invalid_client", "error_description": f"not {shown}"}
        if form["grant_type"] == "refresh_token":
            return self.twist.get("refresh") or self.refresh(form["refresh_token"])
        asked = self.codes.pop(form["code"], None)
        if not asked or (form["grant_type"], form["redirect_uri"], b64(hashlib.sha256(form["code_verifier"].encode()).digest())) \
                != ("authorization_code", asked["redirect_uri"], asked["code_challenge"]):
            return 400, {"error": "invalid_grant", "error_description": f"not {form}"}
        token = self.id_token(asked["nonce"])
        self.issued += [form["code_verifier"], token.split(".")[1], secrets.token_urlsafe()]
        return 200, changed({"id_token": token, "access_token": self.issued[-1], "token_type": "Bearer"},
                            self.twist.get("tokens", {}))

    def refresh(self, token):
        """A refresh token works once."""
        if not self.codes.pop(token, None):
            return 400, {"error": "invalid_grant", "error_description": f"not {token}"}
        self.issued += [secrets.token_urlsafe(), secrets.token_urlsafe()]
        self.codes[self.issued[-2]] = True
        return 200, {"id_token": self.id_token(None), "refresh_token": self.issued[-2], "access_token": self.issued[-1]}

    def id_token(self, nonce):
        now = int(time.time()) + self.twist.get("clock", 0)
        header = changed({"alg": "RS256", "kid": "rsa"}, self.twist.get("header", {}))
        claims = changed({"iss": self.issuer, "sub": "4711", "aud": CLIENT, "nonce": nonce, "iat": now, "exp": now + 300},
                         self.twist.get("claims", {}))
        signed = ".".join(b64(json.dumps(part).encode()) for part in (header, claims))
        return f"{signed}.{b64(self.keys[self.twist.get('key', 'rsa')].sign(header.get('alg', ''), signed.encode()))}"


class Glewlwyd(Provider):
    """Debian's provider with a database of its own in SQLite. It is set up through its API, as its own pages do it."""
    PASSWORD = "one-for-all-of-the-lab"

    def __init__(self, lab):
        super().__init__(lab, f"https://{ADDRESS}:4593/api/oidc")
        self.cookie, self.process = "", None
        share = pathlib.Path(UNPACKED) / "share"
        database = sqlite3.connect(self.folder / "glewlwyd.db")
        database.executescript("BEGIN;" + (share / "dbconfig-common/data/glewlwyd/install/sqlite3").read_text() + "COMMIT;")
        database.close()
        # Its links to Bootstrap and to fonts lead nowhere, because the form works without these.
        shutil.copytree(share / "glewlwyd/webapp", self.folder / "pages",
                        ignore=lambda folder, names: [n for n in names if os.path.islink(os.path.join(folder, n))])
        shutil.copy(share / "javascript/jquery/jquery.min.js", self.folder / "pages/js")
        shutil.copy(share / "glewlwyd/templates/config.json", self.folder / "pages")
        modules = f"{UNPACKED}/lib/glewlwyd"
        settings = {
            "port": 4593, "external_url": f"https://{ADDRESS}:4593", "login_url": "login.html", "api_prefix": "api",
            "static_files_path": f"{self.folder}/pages/", "log_mode": "console", "log_level": "INFO", "cookie_secure": 1,
            "admin_scope": "g_admin", "profile_scope": "g_profile", "user_module_path": f"{modules}/user",
            "client_module_path": f"{modules}/client", "user_auth_scheme_module_path": f"{modules}/scheme",
            "plugin_module_path": f"{modules}/plugin", "use_secure_connection": True, "hash_algorithm": "SHA512",
            "secure_connection_key_file": str(self.key), "secure_connection_pem_file": str(self.pem)}
        types = {".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".json": "application/json"}
        (self.folder / "glewlwyd.conf").write_text(
            "".join(f"{name} = {json.dumps(value)}\n" for name, value in settings.items())
            + f'database = {{type = "sqlite3"; path = "{self.folder}/glewlwyd.db"}}\nstatic_files_mime_types = ('
            + ", ".join(f'{{extension = "{ending}"; mime_type = "{kind}"}}' for ending, kind in types.items()) + ")\n")

    def log_text(self):
        return (self.folder / "log").read_text(errors="replace")

    def start(self):
        with open(self.folder / "log", "ab") as log:
            self.process = self.lab.spawn(self.namespace, f"{UNPACKED}/bin/glewlwyd", "-c", self.folder / "glewlwyd.conf",
                                          output=log, environment=surroundings(self.folder))
        assert wait_for(lambda: ":4593" in self.lab.run_in(self.namespace, "ss", "-ltn")), self.log_text()

    def stop(self):
        self.process.kill()
        self.process.wait()

    def api(self, method, path, body=None):
        with Inside(self.namespace):
            plain = socket.create_connection((ADDRESS, 4593), PATIENCE_S)
        connection = secure(plain, self.pem, 4593)
        connection.request(method, f"/api/{path}", body and json.dumps(body),
                           {"Content-Type": "application/json", "Cookie": self.cookie})
        answer = connection.getresponse()
        text = answer.read()
        connection.close()
        assert answer.status == 200, (path, text, self.log_text())
        self.cookie = re.sub(";.*", "", answer.headers.get("Set-Cookie", self.cookie))
        return json.loads(text or "null")

    def set_up(self, redirect_uris, people):
        """@people has the groups of each user name."""
        self.api("POST", "auth/", {"username": "admin", "password": "password"})  # as in each new database
        users = self.api("GET", "mod/user/database")
        users["parameters"]["data-format"]["groups"] = {"multiple": True, "read": True, "write": True}
        self.api("PUT", "mod/user/database", users)
        self.api("PUT", "mod/user/database/reset")
        self.api("PUT", "scope/openid", {"display_name": "Open ID", "password_required": True, "scheme": {}})
        key = Key(self.folder, "signing", 2048)
        self.api("POST", "mod/plugin/", {"module": "oidc", "name": "oidc", "parameters": {
            "iss": self.issuer, "jwt-type": "rsa", "jwt-key-size": "256", "key": pathlib.Path(key.path).read_text(),
            "cert": key.public.decode(), "jwks-show": True, "auth-type-code-enabled": True, "pkce-allowed": True,
            "auth-type-refresh-enabled": True, "access-token-duration": 3600,
            "pkce-required": True, "subject-type": "public", "allowed-scope": ["openid"], "oauth-as-iss-id": True,
            "claims": [{"name": name, "user-property": source, "type": "string", "mandatory": True}
                       for name, source in (("preferred_username", "username"), ("groups", "groups"))]}})
        self.api("POST", "client/", {
            "client_id": CLIENT, "name": "Leasehold", "confidential": True, "password": SECRET, "enabled": True, "scope": [],
            "redirect_uri": redirect_uris, "authorization_type": ["code", "refresh_token"],
            "token_endpoint_auth_method": ["client_secret_basic"]})
        for name, groups in people.items():
            self.api("POST", "user/", self.person(name, groups))

    def person(self, name, groups):
        return {"username": name, "password": self.PASSWORD, "scope": ["openid"], "groups": groups, "enabled": True}


class NpmProvider(Provider):
    """The library oidc-provider with its defaults and its own forms for development; see oidc_provider/server.js."""

    def __init__(self, lab, redirect_uri):
        super().__init__(lab, f"https://{ADDRESS}")
        npm_install("oidc_provider", self.folder)
        client = {"client_secret": SECRET, "redirect_uris": [redirect_uri],
                  "grant_types": ["authorization_code", "refresh_token"]}
        clients = [{**client, "client_id": CLIENT}, {**client, "client_id": "limited", "scope": "openid profile groups"}]
        (self.folder / "settings.json").write_text(json.dumps({"address": ADDRESS, "clients": clients}))
        self.set_people({})
        self.user, log = None, self.folder / "log"
        with open(log, "ab") as output:
            lab.spawn(self.namespace, shutil.which("node"), self.folder / "server.js", output=output)
        assert wait_for(lambda: ":443" in lab.run_in(self.namespace, "ss", "-ltn"), 3 * PATIENCE_S), log.read_text()

    def set_people(self, people):
        """@people has the groups of each user name."""
        (self.folder / "people.json").write_text(json.dumps(people))

    def authorize(self, url):
        """Fills in the forms as `user`. Returns the parameters with which the browser is sent back."""
        cookies, form = http.cookies.SimpleCookie(), None
        for _ in range(12):
            with Inside(self.namespace):
                connection = secure(socket.create_connection((ADDRESS, 443), PATIENCE_S), self.pem)
            connection.request("POST" if form else "GET", url.removeprefix(self.issuer), form, {
                "Content-Type": "application/x-www-form-urlencoded",
                "Cookie": "; ".join(f"{name}={cookie.value}" for name, cookie in cookies.items())})
            answer = connection.getresponse()
            step = re.search(r'name="prompt" value="(\w+)"', answer.read().decode())
            connection.close()
            for header in answer.headers.get_all("Set-Cookie", []):
                cookies.load(header)
            form = step and urllib.parse.urlencode({"prompt": step[1], "login": self.user, "password": "any"})
            url = answer.headers.get("Location", url)
            if "/v1/sign-in/return?" in url:
                return dict(urllib.parse.parse_qsl(url.partition("?")[2]))
        raise AssertionError(f"the provider stays at {url}")


def set_provider(node, provider):
    node.ctl("sign-in", "set", f"issuer={provider.issuer}", f"client-id={CLIENT}", f"secret-file={provider.secret_file}",
             f"ca={provider.pem}", "roles.operate=night shift,help-desk")
