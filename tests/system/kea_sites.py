"""Makes up a site of Kea from a seed: its configuration for one family, and the clients on its links.

Each scope stands in a line of its own, and no value occurs twice. So an answer shows which scopes have made it, and a line
of the import's report shows which scope it is about.
"""
import ipaddress
import itertools
import json
import random
from dataclasses import dataclass, field

from dhcp6 import duid_ll, duid_llt, labels
from lab import LAN, LAN6

VENDORS, USERS, PORTS = ("phone-7", "phone-9", "camera", None), ("voice", "lab", None, None), ("port1", "port2", "port3")
OPTIONS = {4: {"domain-name-servers": 6, "ntp-servers": 42, "www-server": 72, "root-path": 17},
           6: {"dns-servers": 23, "sntp-servers": 31, "domain-search": 24, "bootfile-url": 59}}
TESTS = {4: ["substring(option[60].hex,0,5) == 'phone'", "option[60].text == 'camera'", "option[77].exists",
             "option[user-class].hex == 'voice'", "relay4[1].hex == 'port1'", "substring(pkt4.mac,0,3) == 0x000b82",
             "member('VENDOR_CLASS_phone-7')"],
         6: ["substring(vendor-class[4242].data,0,5) == 'phone'", "vendor-class[4242].data == 'camera'", "option[15].exists",
             "relay6[0].option[38].hex == 'port1'", "option[61].hex == 0x0007", "member('VENDOR_CLASS_phone-7')"]}


@dataclass(eq=False)
class Scope:
    """An object of the configuration. @lists has the scopes within it, by their key."""

    kind: str
    keys: dict
    outer: "Scope | None" = None
    lists: dict = field(default_factory=dict)
    line: int = 0

    def add(self, key, kind, **keys):
        self.lists.setdefault(key, []).append(Scope(kind, {k.replace("_", "-"): v for k, v in keys.items()}, self))
        return self.lists[key][-1]

    def around(self):
        """It and the scopes that it lies in, without the top."""
        return [self, *self.outer.around()] if self.outer else []

    def has(self, address):
        return self.kind == "subnet" and ipaddress.ip_address(address) in ipaddress.ip_network(self.keys["subnet"])

    def write(self, lines, by_line):
        self.line = len(lines) + 1
        by_line[self.line] = self
        lines.append(json.dumps(self.keys)[:-1])
        for key, scopes in self.lists.items():
            lines[-1] += f', "{key}": ['
            for scope in scopes:
                scope.write(lines, by_line)
                lines[-1] += "]" if scope is scopes[-1] else ","
        lines[-1] += "}"


@dataclass(eq=False)
class Link:
    """@relay is the giaddr or link-address of its relay, and None on the link of the servers."""

    subnets: list
    has_several: bool  # subnets outside a shared network
    relay: str | None = None
    interface_id: str | None = None

    def scopes(self):
        return {scope for subnet in self.subnets for scope in subnet.around()}


@dataclass(eq=False)
class Client:
    link: Link
    mac: bytes
    identifier: bytes | None  # option 61, or the DUID
    vendor: str | None
    user: str | None
    port: str
    is_efi: bool
    is_router: bool  # it asks for a prefix too
    asks_for_all: bool
    hosts: list = field(default_factory=list)

    def __str__(self):
        return (f"{self.mac.hex(':')} (identifier {self.identifier and self.identifier.hex()}, {self.vendor}, {self.user}, "
                f"{self.port}, EFI {self.is_efi}, router {self.is_router}, asks for all {self.asks_for_all}, "
                f"relay {self.link.relay} {self.link.interface_id}, hosts in the lines {[host.line for host in self.hosts]})")


class Site:
    def __init__(self, seed, family):
        self.random, self.family = random.Random(f"{seed} {family}"), family
        self.numbers, self.ids = itertools.count(1), self.random.sample(range(1, 250), 40)
        self.owners, self.ranges = {}, []  # value -> scope; (first address, last address, scope)
        self.classes, self.early, self.late, self.untested, self.required = {}, [], [], [], []
        self.top = Scope("top", {"interfaces-config": {"interfaces": ["lan0"]},
                                 "lease-database": {"type": "memfile", "name": "FOLDER/leases"}})
        if family == 6:
            self.top.keys["server-id"] = {"type": "LL", "identifier": "020000000547", "persist": False}
        self.give_lifetime(self.top)
        self.give_values(self.top)
        self.has_global_hosts = self.draw(0.4)
        if self.has_global_hosts:
            self.top.keys |= {"reservations-global": True, "reservations-in-subnet": True}
        self.add_classes()
        self.links = [self.add_link(is_far) for is_far in (False, *[True] * self.random.randint(1, 3))]
        self.clients = [self.add_client(link) for link in self.links for _ in range(9)]
        lines, self.by_line = [], {}
        self.top.write(lines, self.by_line)
        self.text = f'{{"Dhcp{family}": ' + "\n".join(lines) + "}\n"

    def draw(self, odds):
        return self.random.random() < odds

    def owner_of(self, address):
        """The host or else the pool that has this address or prefix, or None."""
        address = ipaddress.ip_address(address.split("/")[0])
        return next((scope for first, last, scope in reversed(self.ranges) if first <= address <= last), None)

    # -- values

    def new_value(self, scope, name):
        n = next(self.numbers)
        if name.endswith(("server", "servers")):
            text = f"198.18.{n >> 8}.{n & 255}" if self.family == 4 else f"2001:db8:5e::{n:x}"
            self.owners[ipaddress.ip_address(text).packed] = scope
        else:
            text = f"tftp://v{n}.example" if name == "bootfile-url" else f"v{n}.example"
            self.owners[labels(text) + b"\0" if name == "domain-search" else text.encode()] = scope
        self.owners[text] = scope
        return text

    def give_lifetime(self, scope):
        n = next(self.numbers)
        scope.keys["valid-lifetime"], self.owners[8000 + 10 * n] = 8000 + 10 * n, scope
        if self.family == 6 and scope.kind != "class":  # its default differs between the versions of Kea
            scope.keys["preferred-lifetime"], self.owners[3000 + 10 * n] = 3000 + 10 * n, scope

    def give_values(self, scope):
        for name in OPTIONS[self.family]:
            if self.draw(0.3):
                option = {"name": name, "data": self.new_value(scope, name), **({"always-send": True} if self.draw(0.06) else {})}
                scope.keys.setdefault("option-data", []).append(option)
        if scope.kind in ("network", "subnet", "class") and self.draw(0.3):
            self.give_lifetime(scope)
        for name in ("next-server", "boot-file-name", "server-hostname"):
            if self.family == 4 and scope.kind != "pool" and self.draw(0.2):
                scope.keys[name] = self.new_value(scope, name)

    # -- classes

    def add_class(self, group, name=None, **keys):
        name = name or f"class{len(self.classes)}"
        self.classes[name] = self.top.add("client-classes", "class", name=name, **keys)
        group.append(name)
        return self.classes[name]

    def new_test(self):
        one, other = self.random.sample(TESTS[self.family] + [f"member('{name}')" for name in self.early], 2)
        return self.random.choice([one, one, one, f"{one} or {other}", f"{one} and not ({other})", f"not ({one})"])

    def add_classes(self):
        for kind in self.random.sample(["early"] * 3 + ["late", "untested", "untested", "required"], 7):
            if kind == "early":
                scope = self.add_class(self.early, test=self.new_test())
            elif self.draw(0.4):
                continue
            elif kind == "late":
                known = self.random.choice(["member('KNOWN')", "not member('KNOWN')", "member('UNKNOWN')",
                                            *(f"member('{name}')" for name in self.untested * 3)])
                scope = self.add_class(self.late, test=self.random.choice([known, f"{known} and ({self.new_test()})"]))
            elif kind == "untested":
                scope = self.add_class(self.untested)
            else:
                scope = self.add_class(self.required, test=self.new_test(), only_if_required=True)
            self.give_values(scope)
        if self.draw(0.15):
            self.add_class([], "DROP", test=self.random.choice(TESTS[self.family]))

    def restrict(self, scope, odds, names):
        if self.draw(odds):
            scope.keys["client-class"] = self.random.choice(names)
        if self.required and self.draw(0.1 if scope.kind == "pool" else 0.3):
            scope.keys["require-client-classes"] = self.required

    # -- links

    def add_pool(self, subnet, key, first, last, **keys):
        pool = subnet.add(key, "pool", **keys)
        self.ranges.append((first, last, pool))
        names = [*self.early, *self.late, *self.untested, "KNOWN", "UNKNOWN"]
        self.restrict(pool, 0.5 if len(subnet.lists[key]) > 1 else 0.2, names)
        self.give_values(pool)

    def add_subnet(self, outer, is_own, has_pools):
        """With @is_own, the servers have their addresses in it."""
        number = self.ids.pop()
        prefixes = (f"{LAN}.0/24", f"{LAN6}::/64") if is_own else (f"10.9.{number}.0/24", f"2001:db8:9:{number:x}::/64")
        subnet = outer.add(f"subnet{self.family}", "subnet", id=number, subnet=prefixes[self.family == 6])
        for start in self.random.sample((100, 130, 160, 190), self.random.choice((1, 1, 2, 3)) * has_pools):
            first, last = (address_in(subnet, start + n) for n in (0, 29))
            self.add_pool(subnet, "pools", first, last, pool=f"{first} - {last}")
        if self.family == 6 and self.draw(0.4):
            prefix = ipaddress.ip_network(f"2001:db8:80{number:02x}::/49")
            self.add_pool(subnet, "pd-pools", prefix[0], prefix[-1], prefix=str(prefix[0]), prefix_len=49, delegated_len=56)
        if self.family == 4:
            subnet.keys["option-data"] = [{"name": "routers", "data": str(address_in(subnet, 254))}]
        if self.has_global_hosts and self.draw(0.1):
            subnet.keys["reservations-global"] = False
        self.give_values(subnet)
        return subnet

    def select(self, link, is_far):
        """Gives the link its relay. Returns the keys by which Kea finds it, which are none if an address is enough."""
        ways = ["inside", "outside", *["interface-id"] * (self.family == 6), *["address"] * 2 * (not link.has_several)]
        way = self.random.choice(ways)
        if not is_far:
            return {} if way == "address" and self.family == 4 else {"interface": "lan0"}
        number = self.ids.pop()
        outside = f"10.9.{number}.1" if self.family == 4 else f"2001:db8:9:{number:x}::1"
        link.relay = str(address_in(self.random.choice(link.subnets), 1)) if way in ("address", "inside") else outside
        if way == "interface-id":
            link.relay, link.interface_id = self.random.choice([outside] * 5 + [f"{LAN6}::f"]), f"vlan{number}"
            return {"interface-id": link.interface_id}
        return {} if way == "address" else {"relay": {"ip-addresses": [link.relay]}}

    def add_link(self, is_far):
        """One subnet, a shared network, or several subnets of which Kea takes the first that admits the client."""
        shape = self.random.choice(["alone", "shared", "several"])
        outer = self.top.add("shared-networks", "network", name=f"shared{self.ids.pop()}") if shape == "shared" else self.top
        n_subnets = 1 if shape == "alone" else self.random.randint(1 + (shape == "several"), 3)
        own = None if is_far else self.random.randrange(n_subnets)
        odds = 0.4 if (shape, self.family) == ("shared", 6) else 0.9  # there, a client of the node gets an address of each
        link = Link([self.add_subnet(outer, n == own, n == 0 or self.draw(odds)) for n in range(n_subnets)], shape == "several")
        keys = self.select(link, is_far)
        for scope in [outer] if shape == "shared" else link.subnets:
            scope.keys |= keys
        if shape == "shared":
            self.restrict(outer, 0.07, self.early)
            self.give_values(outer)
        last = max(subnet.keys["id"] for subnet in link.subnets)
        for subnet in link.subnets:
            self.restrict(subnet, 0.9 if shape == "several" and subnet.keys["id"] < last else 0.12,
                          self.early * 12 + self.late + self.untested + ["KNOWN"])
        return link

    # -- clients

    def add_client(self, link):
        mac = self.random.choice([b"\x00\x0b\x82", b"\x00\x16\x3e", b"\x02\x7a\x00"]) + self.random.randbytes(3)
        identifiers = {4: [None, b"\1" + mac, b"\xfe" + self.random.randbytes(5)],
                       6: [duid_ll(mac), duid_llt(mac), b"\0\4" + self.random.randbytes(16)]}[self.family]
        client = Client(link, mac, *map(self.random.choice, (identifiers, VENDORS, USERS, PORTS)),
                        *map(self.draw, (0.3, 0.4, 0.75)))
        subnet = self.random.choice(link.subnets)
        is_open = not link.has_several and not any("client-class" in scope.keys for scope in subnet.around())
        places = [subnet] * self.draw(0.5 if is_open else 0.1) + [self.top] * self.draw(0.3 if self.has_global_hosts else 0.02)
        if self.draw(0.1):
            places.append(self.random.choice(self.random.choice(self.links).subnets))
        for place in dict.fromkeys(places):
            self.add_host(client, place)
        return client

    def add_host(self, client, place):
        names = {"hw-address": client.mac, "client-id" if self.family == 4 else "duid": client.identifier}
        if self.family == 4 and client.link.relay and self.draw(0.3):
            client.port = f"line-{client.mac.hex()}"
            names = {"circuit-id": client.port.encode()}
        key = self.random.choice([key for key, value in names.items() if value])
        host = place.add("reservations", "host", **{key: names[key].hex(":")})
        client.hosts.append(host)
        n = len(place.lists["reservations"])
        if place is not self.top and self.draw(0.7):
            address = address_in(place, self.random.choice((10, 10, 100)) + n)
            host.keys |= {"ip-address": str(address)} if self.family == 4 else {"ip-addresses": [str(address)]}
            self.ranges.append((address, address, host))
        if place is not self.top and self.family == 6 and self.draw(0.25):
            prefix = ipaddress.ip_network(f"2001:db8:80{place.keys['id']:02x}:{0x80 + n:x}00::/56")
            host.keys["prefixes"] = [str(prefix)]
            self.ranges.append((prefix[0], prefix[-1], host))
        is_shared = any(scope.kind == "network" for scope in place.around())  # there, the report excuses much
        if self.draw(0.03 if is_shared else 0.25):
            host.keys["client-classes"] = ["DROP"]
        elif self.draw((0.5 if self.untested else 0.2) * (0.6 if is_shared else 1)):
            host.keys["client-classes"] = [*dict.fromkeys(self.random.choices(self.untested * 8 + self.early, k=2))]
        self.give_values(host)
        if self.draw(0.4) or not host.keys.keys() & {"ip-address", "ip-addresses", "option-data"}:  # Kea refuses an empty one
            host.keys["hostname"] = self.new_value(host, "hostname")


def address_in(subnet, number):
    return ipaddress.ip_network(subnet.keys["subnet"])[number]
