"""Made-up sites of Kea are imported. The real Kea and the node answer the same clients alike, or the report names the difference.

Each client is compared twice. As a newcomer, it gets an offer of the node, and Kea must offer the same when asked for that
address. Then it takes a lease of Kea, and after the import of the leases the node must confirm it with the same values. So
the two may prefer different pools, but neither gives an address that the other would refuse.

LEASEHOLD_KEA_SEEDS=100-139 runs other seeds.
"""
import collections
import contextlib
import itertools
import json
import os
import re
import subprocess
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

import dhcp6
import pytest
from both_servers import begin_anew, circuit, lab_of_both
from commands import ctl
from conftest import LEASEHOLD
from kea_sites import OPTIONS, Client, Scope, Site
from lab import LAN6
from old_servers import ADDRESS, BUSY_S, WANTED, Asker, OldServer, differences
from rawclient import ACK, DISCOVER, REQUEST
from rawclient6 import ON_LINK, Cable, Client6, Relay6

FIRST, LAST = map(int, os.environ.get("LEASEHOLD_KEA_SEEDS", "1-4").split("-"))
GLANCE_S = 0.6  # silence that would fail the test is checked again, for BUSY_S
PLACES = ("address", "prefix")
TALLY = collections.Counter()  # of the comparisons


@dataclass
class Difference:
    """@old and @new are lists for the PLACES. The makers are the scopes that these values are from."""

    site: Site
    client: Client
    what: str
    old: Any
    new: Any
    old_maker: Scope | None
    new_maker: Scope | None

    def classes(self):
        """The names of the two makers."""
        return tuple(maker and maker.keys.get("name") for maker in (self.old_maker, self.new_maker))

    def is_by(self, *kinds):
        """The addresses differ, or a value is from such a scope."""
        return self.what in PLACES or any(maker and maker.kind in kinds for maker in (self.old_maker, self.new_maker))

    def is_unasked(self, name):
        """Only Kea has sent this option, which the client did not ask for."""
        code = OPTIONS[self.site.family].get(name.replace("boot-file", "bootfile"))
        return self.what == f"option {code}" and not (self.new or self.client.asks_for_all)

    def is_more(self):
        """The node gives further addresses."""
        return self.what == "address" and self.old and set(self.old) < set(self.new)

    def arrives_in(self, scope):
        return scope.has(self.client.link.relay or (ADDRESS if self.site.family == 4 else f"{LAN6}::1"))

    def hosts_in(self, scope):
        return [host for host in self.client.hosts if host.outer is scope]

    def hosts_of(self, name):
        return [host for host in self.client.hosts if name in host.keys.get("client-classes", ())]

    def has_shared_host_of(self, name):
        return any(host.outer in self.client.link.subnets and host.outer.outer.kind == "network" for host in self.hosts_of(name))


# The sentences of the report that excuse a difference, each only for the kind of difference that it names. These do so at
# the line of a host of that client, of the scope around such a host, or of a subnet, pool or shared network of its link.
AT_LINE = {
    r"a host with a reserved address outside": lambda d, at: d.is_more(),
    r"a host: .* the two become one reservation": lambda d, at: d.is_by("host", "class"),
    r"a host: its client is also in the class": lambda d, at: d.is_by("class"),
    r'(\S+) of a global reservation: "always-send"': lambda d, at, name: d.is_unasked(name),
    r"IPv6 reservations by hw-address": lambda d, at: d.client.mac not in d.client.identifier and any(
        "hw-address" in host.keys for host in d.hosts_in(at)),
    r"the reservations of .* here they always apply": lambda d, at: d.hosts_in(at) and d.is_by("host", "class"),
    r"the reservations without an address": lambda d, at: d.hosts_in(at) and d.what not in PLACES and d.is_by("host", "class"),
    r"the reservations by hw-address in": lambda d, at: d.hosts_in(at) and d.is_by("host", "class") and any(
        "duid" in host.keys for subnet in d.client.link.subnets if subnet is not at for host in d.hosts_in(subnet)),
    r"the prefixes of the subnet": lambda d, at: d.what not in PLACES and d.client.is_router and d.is_by("subnet", "pool"),
    r"class (\S+), which the \w+ .* requires": lambda d, at, name: d.classes()[1] == name,
    r"class .* Kea answered no other client": lambda d, at: d.what in PLACES and d.arrives_in(at) and not d.old,
    r"class (\S+) .* before it knew whether": lambda d, at, name: d.what in PLACES and (
        d.client.hosts or name not in d.site.early),
    r"a later subnet .* here it is a network of its own": lambda d, at: d.what in PLACES and d.arrives_in(at),
    r"the relay .* is of another network": lambda d, at: d.what in PLACES,
    r"the interface-id of": lambda d, at: d.what in PLACES and d.client.link.relay.startswith(LAN6),
    r"the network \S+ has ranges in": lambda d, at: d.is_more(),
}
# These stand once for all whom they concern: the members of a class, or the hosts at the top of the file.
BY_NAME = {
    r"hosts like this, when they are in the classes (\S+) and (\S+):": lambda d, at, *names: (
        d.classes() == names and any(d.hosts_of(name) for name in names)),
    r"the hosts of shared networks in class drop:": lambda d, at: d.what in PLACES and not d.new and d.has_shared_host_of("DROP"),
    r"the hosts of shared networks in class (\S+): .* other classes": lambda d, at, name: (
        d.has_shared_host_of(name) and d.is_by("class")),
    r"the classes of the reservations at the top": lambda d, at: d.is_by("class") and any(
        "client-classes" in host.keys for host in d.hosts_in(d.site.top)) and any(map(d.hosts_in, d.client.link.subnets)),
    r"the reservations at the top .* is not true in": lambda d, at: d.hosts_in(d.site.top) and d.is_by("host", "class") and any(
        subnet.keys.get("reservations-global") is False for subnet in d.client.link.subnets),
    r'"always-send" of (\S+):': lambda d, at, name: d.is_unasked(name) and (
        at.kind == "class" or at.outer in d.client.link.subnets),
}


@pytest.fixture(scope="module")
def lab():
    with lab_of_both("46", has_auto_links=True) as lab, contextlib.ExitStack() as stack:
        lab.cables = {side: stack.enter_context(Cable(lab, namespace)) for side, namespace in lab.askers.items()}
        yield lab


class Visitor4:
    """A client of a site, which can ask on either side: "old" is Kea, and "lan" the node."""

    def __init__(self, lab, client):
        options = [(code, text.encode()) for code, text in ((60, client.vendor), (77, client.user)) if text]
        is_far = client.link.relay is not None
        self.asker = Asker("", client.mac.hex(), options + [circuit(client.port.encode())] * is_far, client.identifier, is_far,
                           WANTED if client.asks_for_all else bytes([1, 3]), client.link.relay)
        self.sides = {"old": (lab, lab.askers["old"], lab.old), "lan": (lab, lab.askers["lan"], lab.nodes[1].namespace)}

    def offer(self, side, seconds, like=None):
        with self.asker.plugged(*self.sides[side]) as send:
            return send(DISCOVER, seconds, like and like.yiaddr)

    def lease(self, side, seconds):
        return self.asker.ask(*self.sides[side], seconds)

    def confirm(self, side, seconds, lease):
        with self.asker.plugged(*self.sides[side]) as send:
            answer = send(REQUEST, seconds, lease.yiaddr)
        return answer if answer and answer.type == ACK else None

    def differences(self, old, new):
        places = [[reply.yiaddr] if reply else [] for reply in (old, new)]
        if places[0] != places[1] or not old:
            return {"address": places} if old or new else {}
        found = differences(self.asker, old, new, []) | {"next-server": (old.siaddr, new.siaddr)}  # also without a boot file
        for code in set(OPTIONS[4].values()) - {6}:  # also unasked ones, but Kea always sends the DNS servers
            if code in old.options and code not in new.options:
                found[f"option {code}"] = (old.options[code], None)
        implied = ("option 58", "option 59") if "lease" in found else ()
        return {what: (had, has) for what, (had, has) in found.items() if had != has and what not in implied}


class Visitor6:
    """The same in DHCPv6, where an answer without address and prefix counts as none."""

    def __init__(self, lab, site, client):
        self.site, self.is_router = site, client.is_router
        wanted = list(OPTIONS[6].values())[:None if client.asks_for_all else 1]
        extra = [dhcp6.oro(*wanted), *[(dhcp6.ARCHITECTURE, dhcp6.u16s(7))] * client.is_efi]
        for code, head, text in ((dhcp6.VENDOR_CLASS, dhcp6.u16s(0, 4242), client.vendor), (dhcp6.USER_CLASS, b"", client.user)):
            if text:
                extra.append((code, head + dhcp6.u16s(len(text)) + text.encode()))
        self.sides = {side: Client6(cable, client.identifier, client.mac, self.relay(cable, client), extra)
                      for side, cable in lab.cables.items()}

    @staticmethod
    def relay(cable, client):
        if client.link.relay is None:
            return None
        relay = Relay6(cable, client.link.relay, [(dhcp6.INTERFACE_ID, (client.link.interface_id or "uplink").encode()),
                                                  (dhcp6.SUBSCRIBER_ID, client.port.encode())])
        relay.servers = [ON_LINK]
        return relay

    def ask(self, side, seconds, kind, like):
        addresses, prefixes = (like.addresses, like.prefixes) if like else ([], [])
        if len(addresses) > 1:  # Kea would take the first even for a host that has a reserved one
            addresses = [address for address in addresses if self.site.owner_of(address).kind == "host"] or addresses
        answer = self.sides[side].ask(kind, dhcp6.ia_na(1, *addresses), *[dhcp6.ia_pd(2, *prefixes)] * self.is_router,
                                      seconds=seconds)
        return answer if answer and (answer.addresses or answer.prefixes) else None

    def offer(self, side, seconds, like=None):
        return self.ask(side, seconds, dhcp6.SOLICIT, like)

    def lease(self, side, seconds):
        offer = self.offer(side, seconds)
        return offer and self.ask(side, seconds, dhcp6.REQUEST, offer)

    def confirm(self, side, seconds, lease):
        return self.ask(side, seconds, dhcp6.REBIND, lease)

    def differences(self, old, new):
        def places(reply):
            return {"address": sorted(reply.addresses if reply else []), "prefix": sorted(reply.prefixes if reply else [])}

        def values(reply):
            leases = {what: lease for what, ia in zip(PLACES, (reply.na, reply.pd)) if ia for lease in ia.leases if lease.valid}
            return {**{f"{time} of the {what}": getattr(lease, time) for what, lease in leases.items()
                       for time in ("valid", "preferred")},
                    **{f"option {code}": reply.get(code) for code in OPTIONS[6].values()}}

        had, has = (places(old), places(new)) if not old or places(old) != places(new) else (values(old), values(new))
        return {what: (had[what], has[what]) for what in had if had[what] != has[what]}


def is_excused(notes, difference):
    client = difference.client
    concerned = client.link.scopes() | set(client.hosts) | {host.outer for host in client.hosts if host.outer.kind == "top"}
    for note in notes:
        at = difference.site.by_line.get(note["line"])
        is_near = at in concerned or (at and at.kind == "pool" and at.outer in concerned)
        for sentence, applies in (BY_NAME | AT_LINE if is_near else BY_NAME).items():
            if (said := re.match(sentence, note["text"])) and applies(difference, at, *said.groups()):
                return True
    return False


def compare(site, notes, client, visitor, ask):
    """Describes the differences that the report does not name, between the two answers that ask(seconds) returns."""
    def maker(what, value):
        return site.owners.get(value) if what not in PLACES else site.owner_of(value[0]) if value else None

    for seconds in (GLANCE_S, BUSY_S):
        old, new = ask(seconds)
        each = [Difference(site, client, what, had, has, maker(what, had), maker(what, has))
                for what, (had, has) in visitor.differences(old, new).items()]
        found = [d for d in each if not is_excused(notes, d)]
        if not found or (old and new):
            break
    TALLY.update({"excused" if each else "alike" if old else "refused by both": not found})
    return [f"{d.what}: {d.old} (line {d.old_maker and d.old_maker.line}) -> "
            f"{d.new} (line {d.new_maker and d.new_maker.line}): {client}" for d in found]


@pytest.mark.parametrize("family", (4, 6))
@pytest.mark.parametrize("seed", range(FIRST, LAST + 1))
def test_kea_and_the_node_answer_alike_or_the_report_says_why(lab, seed, family):
    site = Site(seed, family)
    visitors = {client: Visitor4(lab, client) if family == 4 else Visitor6(lab, site, client) for client in site.clients}

    def as_newcomer(client, visitor):
        def ask(seconds):
            new = visitor.offer("lan", seconds)
            return visitor.offer("old", seconds, new), new
        return [f"new: {text}" for text in compare(site, notes, client, visitor, ask)]

    def as_resident(client, visitor, lease):
        def ask(seconds):
            return lease, visitor.confirm("lan", seconds, lease)
        return [f"with Kea's lease: {text}" for text in compare(site, notes, client, visitor, ask)] if lease else []

    with OldServer(lab, lab.old, "kea" if family == 4 else "kea6", site.text) as kea, ThreadPoolExecutor(len(visitors)) as pool:
        made = json.loads(subprocess.run([LEASEHOLD, "import", "kea", kea.config, "--json"], stdin=subprocess.DEVNULL,
                                         capture_output=True, text=True, check=True).stdout)
        notes = made["notes"]
        print(*(f"{n:3} {line}" for n, line in enumerate(site.text.splitlines(), 1)), made["settings"],
              *(f"{note['line']:3} {note['kind']}: {note['text']}" for note in notes), sep="\n")
        assert not made["problems"]
        begin_anew(lab, made["settings"])
        found = list(pool.map(as_newcomer, visitors, visitors.values()))
        leases = list(pool.map(lambda visitor: visitor.lease("old", GLANCE_S), visitors.values()))
        print(*ctl(lab.nodes[1], "lease", "import", "kea", os.path.join(kea.folder, "leases"), "--partial")[1:])
        found += pool.map(as_resident, visitors, visitors.values(), leases)
    if any(found):
        pytest.fail("\n".join(itertools.chain(*found)))


def test_most_answers_were_alike():
    """Silence of both servers, or a report that excuses everything, would pass the test above."""
    print(TALLY)
    assert TALLY["alike"] >= max(TALLY["excused"], TALLY["refused by both"] // 4)
