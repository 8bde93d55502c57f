"""Commands on a terminal."""
import fcntl
import os
import pty
import re
import select
import struct
import subprocess
import termios

import pytest
from conftest import LEASEHOLD
from lab import PATIENCE_S


def on_a_terminal(columns, *words):
    """What a command prints on a terminal of so many columns."""
    ours, its = pty.openpty()
    fcntl.ioctl(its, termios.TIOCSWINSZ, struct.pack("HHHH", 24, columns, 0, 0))
    done = subprocess.Popen([LEASEHOLD, *words], stdin=its, stdout=its, stderr=its)
    os.close(its)
    text = b""
    try:
        while piece := os.read(ours, 4096):
            text += piece
    except OSError:  # the other end is closed
        pass
    os.close(ours)
    assert done.wait(10) == 0
    return text.decode()


class Terminal:
    """A command in front of a person."""

    def __init__(self, words):
        self.outer, inner = pty.openpty()
        self.process = subprocess.Popen(words, stdin=inner, stdout=inner, stderr=inner)
        os.close(inner)
        self.unread = ""

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        os.close(self.outer)

    def shows(self, pattern):
        """Reads on until there is this, and returns it."""
        while not (found := re.search(pattern, self.unread)):
            assert select.select([self.outer], [], [], PATIENCE_S)[0], self.unread
            try:
                self.unread += os.read(self.outer, 4096).decode()
            except OSError:  # its other end is closed
                pytest.fail(f"no {pattern} in {self.unread}")
        self.unread = self.unread[found.end():]
        return found[0]

    def answer(self, question, words=""):
        self.shows(question + r"[^\n]*: $")
        os.write(self.outer, f"{words}\n".encode())

    def link(self):
        return self.shows(r"https://\S+(?=\s)")

    def ends(self):
        return self.process.wait(PATIENCE_S)
