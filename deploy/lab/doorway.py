"""Lets a browser of this machine reach the HTTPS of a node, which stands in a network namespace."""
import contextlib
import socket
import threading
from typing import Callable

from lab import Inside, Node


def in_background(work: Callable[..., None], *arguments: socket.socket) -> None:
    threading.Thread(target=work, args=arguments, daemon=True).start()


def copy(source: socket.socket, target: socket.socket) -> None:
    with contextlib.suppress(OSError):
        while data := source.recv(65536):
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)


class Doorway:
    """Takes a free port of the loopback address, before the node starts. The node gets the same one, so its links fit."""

    def __init__(self, node: Node) -> None:
        self.node = node
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        node.api = (f", https: {{address: 127.0.0.1:{self.port}, certificate: {node.certificate('pem')},"
                    f" key: {node.certificate('key')}, tokens: {node.folder}/tokens}}")

    def open(self) -> None:
        in_background(self.accept)

    def accept(self) -> None:
        while True:
            in_background(self.pass_on, self.listener.accept()[0])

    def pass_on(self, outer: socket.socket) -> None:
        with Inside(self.node.namespace):
            inner = socket.socket()
        with outer, inner, contextlib.suppress(OSError):  # the node may have been killed
            inner.connect(("127.0.0.1", self.port))
            in_background(copy, outer, inner)
            copy(inner, outer)
