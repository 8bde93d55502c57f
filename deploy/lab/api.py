"""Requests to the socket of a node."""
import contextlib
import http.client
import socket
from typing import Any

from waiting import PATIENCE_S


def request(api: str, method: str, path: str, body: Any = None, headers: Any = None, seconds: float = PATIENCE_S) -> tuple:
    """Status, headers and body of one request to the socket @api."""
    with contextlib.closing(http.client.HTTPConnection("localhost")) as connection:
        connection.sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        connection.sock.settimeout(seconds)
        connection.sock.connect(api)
        connection.request(method, path, body=body, headers=headers or {})
        answer = connection.getresponse()
        return answer.status, answer.headers, answer.read().decode(errors="replace")


def try_request(api: str, method: str, path: str, seconds: float) -> tuple:
    """As request(), with the status None if nobody answers in time."""
    try:
        return request(api, method, path, seconds=seconds)
    except (OSError, http.client.HTTPException):
        return None, {}, ""
