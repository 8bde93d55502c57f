"""`leasehold recover` and `leasehold snapshot`, and the nodes that a recovery leaves behind."""
import glob
import os
import subprocess

from alerts import raised
from conftest import LEASEHOLD


def command(node, *words):
    return [node.lab.leasehold, "recover", *words, "--socket", node.socket]


def recover(node, *words):
    done = subprocess.run(command(node, *words), stdin=subprocess.DEVNULL, capture_output=True, text=True)
    return done.returncode, done.stdout + done.stderr


def is_fenced(node):
    return raised(node) == [("node-fenced", node.number)]


def kept(node):
    return glob.glob(os.path.join(node.folder, "data", "replaced-*"))


def config(node):
    return os.path.join(node.folder, "node.yaml")


def snapshot(*words):
    done = subprocess.run([LEASEHOLD, "snapshot", *words], stdin=subprocess.DEVNULL, capture_output=True,
                          text=True)
    return done.returncode, done.stdout + done.stderr
