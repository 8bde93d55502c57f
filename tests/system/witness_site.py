"""Two servers and a witness behind a router, on the machines of office.py."""
import json
import re

from lab import wait_for
from office import machine, printed


def site(office, *far):
    """Two servers, and hosts with the addresses @far behind a router."""
    lab, router = office.lab, f"{office.lab.prefix}router"
    lab.add_bridge("far")
    lab.add_namespace(router)
    lab.plug(router, "lan0", "lan", "192.168.1.1/24")
    lab.plug(router, "far0", "far", "10.9.0.1/24")
    lab.run_in(router, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward")
    hosts = []
    for number, address in enumerate(("192.168.1.2", "192.168.1.3", *far), 1):
        hosts.append(machine(office, number, address))
        if address in far:
            lab.ip(lab.switch, "link", "set", f"p{lab.n_ports}", "master", "far")
        lab.ip(hosts[-1].namespace, "route", "add", "default", "via", address.rpartition(".")[0] + ".1")
    return hosts


def run_printed(host, command):
    for line in printed(host.sh(command)):
        host.sh(line)


def states(host):
    """The columns ROLE and STATE of `node list`."""
    return [" ".join(re.split(r"  +", line)[2:4]) for line in host.sh("leasehold node list").splitlines()[1:]]


def alerts(host):
    return {a["kind"]: a["text"] for a in json.loads(host.sh("leasehold status --json"))["alerts"]}


def assert_all_well(*hosts):
    """Of two servers, and perhaps a witness."""
    for host in hosts:
        assert wait_for(lambda h=host: states(h) == ["voter serving", "voter serving", "witness voting"][:len(hosts)]), \
            f"{states(host)}\n{host.log()[-1500:]}\n{hosts[-1].log()[-1500:]}"
        assert wait_for(lambda h=host: not alerts(h)), alerts(host)
