"""HTTPS for the API of a node, with a token for each role."""
import http.client
import os
import socket
import ssl
import subprocess

from lab import PATIENCE_S, Inside

ROLES = ("read", "operate", "admin")
PORT = 8443
JSON = {"Content-Type": "application/json"}


def make_certificate(address, pem, key):
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
         "-subj", "/CN=api", "-days", "30", "-addext", f"subjectAltName=IP:{address}",
         "-keyout", key, "-out", pem], check=True, capture_output=True)


def add_tokens(node):
    """Each has the name of its role. A usual node has HTTPS anyway, and needs only this."""
    os.makedirs(os.path.dirname(node.tokens_file), exist_ok=True)
    node.tokens = {role: subprocess.run(
        [node.program, "token", "add", role, "--role", role, "--tokens", node.tokens_file],
        check=True, capture_output=True, text=True).stdout.strip() for role in ROLES}


def offer(node, address=None):
    """Before a node with the offline CA is configured: at its address to clients, or another one."""
    address = address or node.address
    node.url = f"https://{address}:{PORT}/"
    node.pem, node.key, node.tokens_file = (
        os.path.join(node.folder, name) for name in ("api.pem", "api.key", "tokens"))
    make_certificate(address, node.pem, node.key)
    add_tokens(node)
    node.api = (f", https: {{address: {address}:{PORT}, certificate: {node.pem}, key: {node.key},"
                f" tokens: {node.tokens_file}}}")


def secure(plain, cafile, port=None):
    """HTTPS over a connected socket. Without a context, each connection would first read all CAs of the system."""
    address, context = plain.getpeername()[0], ssl.create_default_context(cafile=cafile)
    connection = http.client.HTTPSConnection(address, port, context=context)
    plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    connection.sock = context.wrap_socket(plain, server_hostname=address)
    return connection


def connect(node, source=""):
    with Inside(node.namespace):
        plain = socket.create_connection((node.address, PORT), timeout=PATIENCE_S, source_address=(source, 0))
    return secure(plain, node.pem)


def ask(node, method, path, token=None, body=None, source="127.0.0.1", headers=None):
    connection = connect(node, source)
    given = {"Authorization": f"Bearer {token}"} if token else {}
    connection.request(method, path, body=body, headers={**given, **(headers or {})})
    answer = connection.getresponse()
    text = answer.read().decode(errors="replace")
    connection.close()
    return answer.status, answer.headers, text
