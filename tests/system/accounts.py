"""Accounts of the dashboard, changed by the command."""
import subprocess

from conftest import LEASEHOLD, equal_rows

PASSWORD, OTHER = " ten grüne bottles ", "nine on the wall"


def account(node, *words, typed=""):
    return subprocess.run([LEASEHOLD, "account", *words, "--socket", node.socket], input=typed, capture_output=True,
                          encoding="utf-8")


def change(node, *words, typed=""):
    """Returns when all nodes have applied it."""
    done = account(node, *words, typed=typed)
    assert done.returncode == 0, done.stderr
    assert equal_rows(node.lab)


def add(node, name, role):
    change(node, "add", name, "--role", role, typed=f"{PASSWORD}\r\n")
