"""Commands whose exit status, or whose error message, a test looks at."""
import subprocess

from conftest import LEASEHOLD


def leasehold(*words, socket_path=None):
    where = ["--socket", socket_path] if socket_path else []
    return subprocess.run([LEASEHOLD, *words, *where], stdin=subprocess.DEVNULL,
                          capture_output=True, text=True)


def ctl(node, *words):
    done = subprocess.run([LEASEHOLD, *words, "--socket", node.socket],
                          stdin=subprocess.DEVNULL, capture_output=True, text=True)
    return done.returncode, done.stdout, done.stderr


def do(node, *words):
    code, out, err = ctl(node, *words)
    assert code == 0 and err.replace("leasehold: the node is still working on it\n", "") == "", (words, out, err)
    return out


def refusal(node, *words):
    """What is said of a command that is refused."""
    try:
        node.ctl(*words)
    except RuntimeError as error:
        return str(error)
    return ""
