"""The six ways to change reservations. Each makes a table come true, which has the MAC addresses for each reserved address."""
import json
import os
import subprocess

from conftest import ask_for_text
from reserved_hosts import network_of

EDIT = "?edit-settings=yes"


class Refused(Exception):
    """The operator was told that the change was not made."""


def send(node, method, path, body=None, headers=None):
    status, got, text = ask_for_text(node, method, path, json.dumps(body) if isinstance(body, dict) else body, headers)
    if status in (400, 409, 422):
        raise Refused(text)
    assert status < 300, (method, path, status, text)
    return json.loads(text), got


def command(node, *words):
    words = [node.program, *words, "--socket", node.socket]
    done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    if done.returncode == 1:
        raise Refused(done.stdout + done.stderr)
    assert done.returncode == 0, (words, done.stdout, done.stderr)


def table_of(node):
    def listed(value):
        return [value] if isinstance(value, str) else value
    rows = [row["reservation"] for row in send(node, "GET", "/v1/reservations:export")[0]["reservations"]]
    return {listed(row.get("address") or row["address6"])[0]: tuple(listed(row["hw-address"])) for row in rows}


def words_of(address, macs):
    where = {"address6": address, "network": network_of(address)} if ":" in address else {"address": address}
    return {**where, "hw-address": macs[0] if len(macs) == 1 else list(macs)}


class OneByOne:
    """A path that changes one reservation at a time. A host has only one, so a placeholder stands in while hosts trade."""
    kinds = ("add", "remove", "swap", "shift", "new card", "two cards", "another network")

    def __init__(self, node):
        self.node = node

    def change(self, old, new):
        for address in sorted(old.keys() - new.keys()):
            self.remove(address, old[address])
        changed = [address for address in sorted(old.keys() & new.keys()) if old[address] != new[address]]
        for i, address in enumerate(changed[1:]):
            self.replace(address, (f"02:00:00:00:fe:{i:02x}",))
        for address in changed:
            self.replace(address, new[address])
        for address in sorted(new.keys() - old.keys()):
            self.add(address, new[address])


class Api(OneByOne):
    def add(self, address, macs):
        send(self.node, "POST", f"/v1/reservations{EDIT}", words_of(address, macs))

    def replace(self, address, macs):
        send(self.node, "PUT", f"/v1/reservations/{address}{EDIT}", words_of(address, macs))

    def remove(self, address, _):
        send(self.node, "DELETE", f"/v1/reservations/{address}{EDIT}")


class Button(Api):
    """The requests of the dashboard, which reads a reservation first, and names its id and version."""

    def edit(self, method, address, macs):
        now, headers = send(self.node, "GET", f"/v1/reservations/{address}")
        words = macs and {**now["reservation"], "hw-address": words_of(address, macs)["hw-address"]}
        send(self.node, method, f"/v1/reservations/{now['id']}{EDIT}", words, {"If-Match": headers["ETag"]})

    def replace(self, address, macs):
        self.edit("PUT", address, macs)

    def remove(self, address, _):
        self.edit("DELETE", address, None)


class Command(OneByOne):
    def run(self, *words, macs=()):
        command(self.node, "reservation", *words, "--edit-settings", *(word for mac in macs for word in ("--hw-address", mac)))

    def add(self, address, macs):
        self.run("add", *(("--address6", address, "--network", network_of(address)) if ":" in address else (address,)), macs=macs)

    def replace(self, address, macs):
        self.run("set", address, macs=macs)

    def remove(self, address, _):
        self.run("remove", address)


class Kea(OneByOne):
    """Kea's commands know a reservation by its one client, so they cannot pass an address on while it is leased."""
    kinds = ("add", "remove", "another network")

    def ask(self, address, name, arguments=None):
        body = {"command": name, **({"arguments": arguments} if arguments else {})}
        path = "/kea/6" if ":" in address else "/kea/4"
        [answer] = send(self.node, "POST", path, body, {"Content-Type": "application/json"})[0]
        if answer["result"] != 0:
            raise Refused(answer["text"])
        return answer.get("arguments")

    def subnet_id(self, address):
        subnets = self.ask(address, "subnet6-list" if ":" in address else "subnet4-list")["subnets"]
        return next(s["id"] for s in subnets if network_of(s["subnet"]) == network_of(address))

    def add(self, address, macs):
        where = {"ip-addresses": [address]} if ":" in address else {"ip-address": address}
        host = {"subnet-id": self.subnet_id(address), "hw-address": macs[0], **where}
        self.ask(address, "reservation-add", {"reservation": host})

    def remove(self, address, _):
        self.ask(address, "reservation-del", {"subnet-id": self.subnet_id(address), "ip-address": address})


class Csv:
    """An edited export, which cannot remove a reservation."""
    kinds = ("add", "swap", "shift", "new card", "two cards", "another network")

    def __init__(self, node):
        self.node = node

    def change(self, old, new):
        rows = ["network,subnet,address,address6,hw-address"]
        for address, listed in sorted(new.items() - old.items()):
            macs = '"' + ", ".join(listed) + '"'
            rows.append(f"{network_of(address)},{f'ipv6,,{address}' if ':' in address else f',{address},'},{macs}")
        path = os.path.join(self.node.lab.folder, "hosts.csv")
        with open(path, "w") as f:
            f.write("\n".join(rows) + "\n")
        command(self.node, "reservation", "import", path, "--update", "--edit-settings", "--accept", "file-outdated")
        # A row that moves a host onto a reserved address of another network also reads as a new card for that address.
        for left in (old.keys() - new.keys()) & table_of(self.node).keys():
            if any(new.get(taken) == old[left] and network_of(taken) != network_of(left) for taken in old):
                Command(self.node).remove(left, old[left])


class Revert:
    """Goes back to a backup, and so undoes changes of any kind."""
    kinds = ("undo",)

    def __init__(self, node):
        self.node, self.path = node, os.path.join(node.lab.folder, "reservations.backup")

    def save(self):
        if os.path.exists(self.path):
            os.remove(self.path)
        command(self.node, "snapshot", "save", self.path)

    def change(self, _old, _new):
        command(self.node, "snapshot", "revert", self.path, "--yes")


PATHS = {"button": Button, "command": Command, "API": Api, "CSV": Csv, "Kea": Kea, "revert": Revert}
