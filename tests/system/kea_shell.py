"""kea-shell, ISC's client of Kea's control API, from Debian's packages."""
import json
import os
import subprocess

from lab import PATIENCE_S
from old_servers import UNPACKED, program


def kea_shell(namespace, words, command, arguments=None):
    """The list of results, or None if no server has answered with one. @words name the server."""
    done = subprocess.run(
        ["ip", "netns", "exec", namespace, "env", f"PYTHONPATH={UNPACKED}/lib/python3/dist-packages/kea",
         "PYTHONDONTWRITEBYTECODE=1", program("kea-shell"), "--timeout", str(int(PATIENCE_S)), *words, command],
        input="" if arguments is None else json.dumps(arguments)[1:-1],  # it adds the braces
        capture_output=True, text=True, env={"PATH": os.environ["PATH"]})
    return json.loads(done.stdout) if done.stdout.startswith("[") else None


def signed_in(address, ca, token, family=4):
    """The words for a node."""
    return ["--host", address, "--port", "8443", "--path", f"kea/{family}", "--ca", ca,
            "--auth-user", "anybody", "--auth-password", token]
