"""Hosts that become nodes by a join token, on the machines of office.py."""
import json

from lab import PATIENCE_S, wait_for
from office import Machine

HOME = "/var/lib/leasehold/config"
NODE_YAML = f"{HOME}/node.yaml"
KILL = "kill -9 $(cat /run/server.pid); while kill -0 $(cat /run/server.pid); do sleep 0.05; done; rm /run/leasehold/api.sock"
START = "systemctl start leasehold"
WIPE = "rm -r /var/lib/leasehold /run/server.log"


def host(office, number):
    """An empty machine, whose address ends in @number plus one."""
    office.machines[number] = Machine(office, f"j{number}", lan=f"192.168.1.{number + 1}", on_disk=True)
    return office.machines[number]


def found(office, options=""):
    first = host(office, 1)
    first.sh(f"leasehold setup --force {options}")  # without listening for other servers
    return first


def status(machine):
    return machine.status()


def members(machine):
    return {m["node"]: m["role"] for m in status(machine).get("members", [])}


def recoveries(machine):
    return machine.sh("ls /var/lib/leasehold").count("replaced-")


def roster(machine):
    """The nodes whose keys this one trusts."""
    return sorted(int(line.split()[0]) for line in machine.sh(f"cat {HOME}/roster").splitlines()[1:])


def assert_cluster(nodes, down=()):
    """These machines, by their ids, have quorum and hear each other. With those that are @down, they are the voters."""
    def is_whole(machine):
        seen = status(machine)
        found = {m["node"]: (m["role"], m["fresh"]) for m in seen.get("members", [])}
        return seen.get("majority") and found == {n: ("voter", n in nodes) for n in (*nodes, *down)}
    for machine in nodes.values():
        assert wait_for(lambda m=machine: is_whole(m), 2 * PATIENCE_S, 0.2), f"{members(machine)}\n{machine.log()[-3000:]}"
        assert wait_for(lambda m=machine: roster(m) == sorted((*nodes, *down)), PATIENCE_S, 0.2), roster(machine)


def invite(machine, options=""):
    return json.loads(machine.sh(f"leasehold node invite --json {options}"))


def join(machine, member, options=""):
    assert "has joined" in machine.sh(member.sh(f"leasehold node invite {options}"))
    return machine


def refusal(machine, command, exit_code=1):
    """The one line with which a command fails."""
    said = machine.sh(f"{command.strip()} 2>&1", status=exit_code)
    assert said.count("\n") == 1 and "next step" in said, said
    return said


def is_renewed(machine, name):
    return machine.try_(f"openssl x509 -in {HOME}/{name} -checkend {700 * 86400}") == 0


def three_nodes(office, options=""):
    """A cluster as the quick start makes it."""
    first = found(office, options)
    for number in (2, 3):
        join(host(office, number), first)
    assert_cluster(office.machines)
    return first
