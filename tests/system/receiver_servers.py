"""Servers that stand in for the receivers of notifications, on the loopback of a network namespace."""
import asyncio
import collections
import email
import email.policy
import http.server
import socket
import ssl
import subprocess
import threading

from aiosmtpd.smtp import SMTP, AuthResult
from lab import Inside

Request = collections.namedtuple("Request", "method host path headers body")
TOPIC, TOKEN = "t0pic-Qx81vLm3", "t0ken-Hj52wPz9"
WEB = "http://127.0.0.1:8080"
PHONE = {"ntfy": f"{WEB}/{TOPIC}", "token": TOKEN}


def make_tls(names, pem, key):
    """A server context with a self-signed certificate for the host names."""
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=receivers",
         "-days", "30", "-addext", "subjectAltName=" + ",".join(f"DNS:{name}" for name in names), "-keyout", key, "-out", pem],
        check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pem, key)
    return context


def listen(namespace, port):
    with Inside(namespace):
        return socket.create_server(("127.0.0.1", port))


class WebServer:
    """Records requests. It answers 200, or what `answers` has for the path: (status, headers, body), None to hang, or a
    function of the request's body that returns one of these."""

    def __init__(self, namespace, port, tls=None, address="127.0.0.1"):
        self.requests, self.answers, self.closing = [], {}, threading.Event()
        outer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                outer.requests.append(Request(self.command, self.headers["Host"], self.path, self.headers, body))
                answer = outer.answers.get(self.path, (200, {}, "ok"))
                answer = answer(body) if callable(answer) else answer
                if answer is None:
                    outer.closing.wait()
                    return
                self.send_response(answer[0])
                for name, value in {"Content-Length": len(answer[2]), **answer[1]}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(answer[2].encode())

            do_GET = do_POST

            def log_message(self, *_):
                pass

        with Inside(namespace):
            self.server = http.server.ThreadingHTTPServer((address, port), Handler)
        if tls:
            self.server.socket = tls.wrap_socket(self.server.socket, server_side=True)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def close(self):
        self.closing.set()
        self.server.shutdown()
        self.server.server_close()


class MailServer:
    """aiosmtpd. With @tls it requires STARTTLS, or implicit TLS on port 465; with @login, that user and password.

    It refuses the recipients `unknown` and `greylisted`, and never answers the QUIT after a mail to `slow`.
    """

    def __init__(self, namespace, port, tls=None, login=None):
        self.mails, self.login, self.loop = [], login, asyncio.new_event_loop()
        starttls = None if port == 465 else tls

        def session():
            return SMTP(self, hostname="mail.example.net", tls_context=starttls, require_starttls=bool(starttls), loop=self.loop,
                        authenticator=self.authenticate, auth_required=bool(login), auth_require_tls=port != 465)

        self.server = self.loop.run_until_complete(
            self.loop.create_server(session, sock=listen(namespace, port), ssl=tls if port == 465 else None))
        threading.Thread(target=self.loop.run_forever, daemon=True).start()

    def authenticate(self, _server, _session, _envelope, _mechanism, given):
        return AuthResult(success=(given.login.decode(), given.password.decode()) == self.login, handled=False)

    async def handle_RCPT(self, _server, session, envelope, address, _options):
        session.recipient = address.partition("@")[0]
        envelope.rcpt_tos.append(address)
        return {"unknown": "550 5.1.1 no such user", "greylisted": "451 4.7.1 try later"}.get(session.recipient, "250 OK")

    async def handle_DATA(self, _server, _session, envelope):
        self.mails.append((envelope.mail_from, envelope.rcpt_tos,
                           email.message_from_bytes(envelope.content, policy=email.policy.strict)))
        return "250 OK"

    async def handle_QUIT(self, _server, session, _envelope):
        if getattr(session, "recipient", "") == "slow":
            await asyncio.Event().wait()
        return "221 Bye"

    def close(self):
        self.loop.call_soon_threadsafe(self.server.close)
        self.loop.call_soon_threadsafe(self.loop.stop)
