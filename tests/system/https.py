"""HTTPS for the API of a node, with a token for each role."""
import os
import subprocess

ROLES = ("read", "operate", "admin")
PORT = 8443


def make_certificate(address, pem, key):
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
         "-subj", "/CN=api", "-days", "30", "-addext", f"subjectAltName=IP:{address}",
         "-keyout", key, "-out", pem], check=True, capture_output=True)


def offer(node, address=None):
    """Before it is configured: at its address to clients, or another one. Each token has the name of its role."""
    address = address or node.address
    node.url = f"https://{address}:{PORT}/"
    node.pem, node.key, node.tokens_file = (
        os.path.join(node.folder, name) for name in ("api.pem", "api.key", "tokens"))
    make_certificate(address, node.pem, node.key)
    node.tokens = {role: subprocess.run(
        [node.program, "token", "add", role, "--role", role, "--tokens", node.tokens_file],
        check=True, capture_output=True, text=True).stdout.strip() for role in ROLES}
    node.api = (f", https: {{address: {address}:{PORT}, certificate: {node.pem}, key: {node.key},"
                f" tokens: {node.tokens_file}}}")
