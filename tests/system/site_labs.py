"""Two sites, built as the manual prints them, and what can fail there.

Both have the nodes in the network `lan`, and the VLANs `staff` and `later` behind dhcrelay. The gateway of each ends in .254.
"""
import collections
import contextlib
import itertools
import json
import os
import pathlib
import signal
import subprocess
import time

import faults
import for_now
import settling
from alerts import raised
from conftest import name_host
from first_start import found_pair, uploads
from lab import DHCRELAY, LAN, LAN6, PATIENCE_S, wait_for
from site_hosts import Segment
from usual import ANSWERS, UsualLab

NETWORKS = {"lan": (LAN, f"{LAN6}:"), "staff": ("10.1.0", "2001:db8:1:"), "later": ("10.2.0", "2001:db8:2:")}
VLANS = ("staff", "later")
LEASE_S = 3600
ZONE = "site.example"
PHONE_SERVER = "10.9.9.9"  # the NTP server that only phones get
VIRTUAL = f"{LAN}.5"
BACKUP = "[{node: 2, value: 10s}, {node: 3, value: 20s}]"
FIREWALL = """table ip filter {{
    chain forward {{
        type filter hook forward priority 0;
        {first}
        ct state established,related,untracked accept
        ct state invalid drop
    }}
}}"""
EXPORT = f"""\
# 2027-01-04 10:00:00 by RouterOS 7.23.3
/interface bridge
add name=bridge
/interface vlan
add interface=bridge name=vlan10 vlan-id=10
/interface vrrp
add interface=bridge name=vrrp1 vrid=1
add interface=vlan10 name=vrrp10 vrid=10
/ip pool
add name=lan ranges={LAN}.100-{LAN}.199
add name=staff ranges=10.1.0.100-10.1.0.199
/ip dhcp-server
add address-pool=lan {{delay}}interface=bridge lease-time=1h name=lan
add address-pool=staff {{delay}}interface=vlan10 lease-time=1h name=staff
/ip address
add address={LAN}.{{own}}/24 interface=bridge network={LAN}.0
add address=10.1.0.{{own}}/24 interface=vlan10 network=10.1.0.0
add address={LAN}.254 interface=vrrp1 network={LAN}.254
add address=10.1.0.254 interface=vrrp10 network=10.1.0.254
/ip dhcp-server network
add address={LAN}.0/24 dns-server={LAN}.53 gateway={LAN}.254
add address=10.1.0.0/24 dns-server={LAN}.53 gateway=10.1.0.254
"""


class Manual:
    """What FAILOVER.md of a version promises."""

    def __init__(self, docs):
        self.failover = " ".join(pathlib.Path(docs, "guides", "FAILOVER.md").read_text().split())

    def says(self, sentence):
        return sentence in self.failover


def network_block(name):
    """As OPERATIONS.md has it for a new VLAN."""
    prefix = NETWORKS[name][0]
    return (f"- name: {name}\n  lease-time: 1h\n  subnets:\n  - subnet: {prefix}.0/24\n    pools:\n"
            f"    - {{range: {prefix}.100-{prefix}.199}}\n"
            f"    options: {{routers: [{prefix}.254], domain-name-servers: [{LAN}.53]}}\n")


def after(text, line, more):
    assert line in text, f"no {line!r} in\n{text}"
    return text.replace(line, line + more, 1)


class Site(UsualLab):
    """@features are the words of sites.FEATURES. Use it in a with statement, and call build()."""
    client_networks = ()
    relays_renewals = False  # dhcrelay on a router passes them on too, so switches have to add option 82 to them

    def __init__(self, leasehold, manual, features, n_nodes):
        self.segments = {}
        super().__init__(leasehold, n_nodes, families="46")
        self.manual, self.features, self.skipped_s = manual, features, 0
        self.cuts, self.blocked = set(), set()  # pairs of nodes, and nodes
        self.paused_at = {}                     # by node: since when its clocks stand still
        self.lost_s = collections.Counter()     # by node: for how long they have done so before
        self.has_relay = True
        self.survivor = None  # it goes on alone, and the others have old data

    def close(self):
        for segment in self.segments.values():
            segment.close()
        super().close()

    def build(self):
        for name in VLANS:
            self.add_bridge(name)
        for node in self.nodes.values():
            faults.make_skipping(self, node)
            faults.make_hurrying(self, node)
            if "time server" in self.features:
                faults.give_time_server(self, node)
        self.add_routers()
        self.desk = self.add_client("desk", None)
        self.ip(self.desk, "address", "add", f"{LAN}.50/24", "dev", "eth0")
        self.segments = {name: Segment(self, name, *NETWORKS[name]) for name in (*self.client_networks, "later")}
        self.set_up()
        text = self.with_features_at_top(self.nodes[1].ctl("settings", "show"))
        for name in self.client_networks:
            text = self.with_features(text, name)
        self.apply(text)

    def add_box(self, name, last, is_router):
        """A host in all networks, whose addresses end in @last. Returns its namespace and its ports."""
        namespace, ports = f"{self.prefix}r{name}", {}
        self.add_namespace(namespace)
        for network, (prefix, prefix6) in NETWORKS.items():
            ports[network] = self.plug(namespace, f"{network}0", network, f"{prefix}.{last}/24")
            self.ip(namespace, "address", "add", f"{prefix6}:{last}/64", "dev", f"{network}0")
        if is_router:
            self.run_in(namespace, "sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward")
        return namespace, ports

    def start_relays(self, namespace, servers, vlans=VLANS):
        """A reply comes in through a VLAN if another router has forwarded it."""
        self.spawn(namespace, DHCRELAY, "-d", "-4", "-q", "--no-pid", "-iu", "lan0",
                   *[word for name in vlans for word in ("-i", f"{name}0")], *servers)
        self.spawn(namespace, DHCRELAY, "-d", "-6", "-q", "--no-pid", "-I",
                   *[word for name in vlans for word in ("-l", f"{name}0")],
                   *[word for node in self.servers() for word in ("-u", f"{node.address6}%lan0")])

    def set_ports(self, ports, is_open):
        """A closed port loses all frames, and its interface does not notice."""
        for bridge, port in ports.items():
            self.ip(self.switch, "link", "set", port, *(("master", bridge) if is_open else ("nomaster",)))
            if is_open:
                self.wait_for_carrier(port)

    # -- the settings

    def with_features_at_top(self, text):
        if "names" in self.features:
            text += f"names: {{zone: {ZONE}}}\n"
        if "classes" in self.features:
            text += f"classes: [{{name: phones, match: {{vendor-class: phone}}, options: {{ntp-servers: [{PHONE_SERVER}]}}}}]\n"
        if "virtual IP" in self.features:
            text += f"service-address: {VIRTUAL}\n"
        return text

    def with_features(self, text, name):
        (prefix, prefix6), head = NETWORKS[name], f"- name: {name}\n"
        if "classes" in self.features:
            pool = f"    - {{range: {prefix}.100-{prefix}.199}}\n"
            text = after(text, pool, f"    - {{range: {prefix}.200-{prefix}.229, classes: [phones]}}\n")
        if "IPv6" in self.features:
            delegation = f"{{prefix: '2001:db8:{8 + list(NETWORKS).index(name):x}000::/48', length: 56}}"
            text = after(text, head, f"  ipv6: {{subnets: [{{subnet: '{prefix6}:/64'}}], delegation: [{delegation}]}}\n")
        return text

    def add_later_network(self):
        text = after(self.nodes[1].ctl("settings", "show"), "networks:\n", network_block("later"))
        self.apply(self.with_features(text, "later"))

    def completed(self, settings):
        return settings

    # -- who reaches whom

    def servers(self):
        return [node for node in self.nodes.values() if not node.is_witness]

    def runs(self, node):
        return node.is_running() and node not in self.paused_at

    def reach(self, one, other):
        return one is other or not ({one, other} & self.blocked or frozenset((one, other)) in self.cuts)

    def side_of(self, node):
        return [other for other in self.awake() if self.reach(node, other)]

    def should_have_quorum(self, node):
        if self.survivor:
            return node is self.survivor and self.runs(node)
        return self.runs(node) and 2 * len(self.side_of(node)) > len(self.nodes)

    def is_in_touch(self, node):
        """Whether it has quorum for certain. Of two nodes that reach only a third, one does not hear the leader."""
        return self.should_have_quorum(node) and all(
            self.reach(node, other) for other in self.awake() if self.should_have_quorum(other))

    def lacks_second_relay(self, network):
        return False

    def has_way_from(self, network):
        """Whether the broadcasts of its clients can reach a server."""
        return self.has_relay

    def within_reach(self):
        """The servers that run and hear the clients."""
        return [node for node in self.servers() if self.runs(node) and node not in self.blocked]

    # -- time

    def now(self):
        return time.monotonic() + self.skipped_s

    def skip(self, seconds):
        self.skipped_s += seconds
        with contextlib.ExitStack() as stack:  # or a status from a node that has skipped could reach one that has not
            for node in self.awake():
                stack.enter_context(faults.stopped(self, node))
            for node in self.nodes.values():
                faults.set_skew(node, int((self.skipped_s - self.lost_s[node]) * 1000))
        self.settle(events=False)

    def set_behind(self, node, seconds):
        """Sets the wall clock of @node, whatever it has lost in pauses."""
        faults.set_behind(node, int((seconds - self.lost_s[node]) * 1000))

    def settle(self, events=True):
        """Only nodes that all hear each other come to rest. Across a cut it is enough that they serve."""
        majority = [node for node in self.awake() if self.should_have_quorum(node)]
        is_rejoined = self.survivor and len(self.awake()) > 1  # an old node may become the leader at any moment
        if majority and not is_rejoined and all(self.reach(*two) for two in itertools.combinations(majority, 2)):
            settling.settle(majority, None if events else ())
        else:
            wait_for(lambda: all(node.is_ready() for node in majority))
        # A skip takes quorum from all for a moment, in which a cut-off node may have found the virtual IP unused.
        cut_off = [node for node in self.within_reach() if node not in majority] if majority else []
        wait_for(lambda: not any(f" {VIRTUAL}/" in self.ip(node.namespace, "address") for node in cut_off))

    # -- failures

    def power(self, node, is_on):
        if not is_on and node.is_running():
            node.kill(at_once=True)
            self.ip(node.namespace, "address", "flush", "dev", "lan0", "dynamic")
        self.set_ports({"lan": node.ports["lan"]}, is_on and node not in self.blocked)
        if is_on and not node.is_running():
            node.start()

    def pause(self, node):
        """As a hypervisor does: its kernel is silent too, and its clocks stand still."""
        node.signal(signal.SIGSTOP)
        self.paused_at[node] = self.now()
        self.set_ports({"lan": node.ports["lan"]}, False)

    def resume(self, node):
        self.lost_s[node] += self.now() - self.paused_at.pop(node)
        faults.set_skew(node, int((self.skipped_s - self.lost_s[node]) * 1000))
        if "time server" in self.features:
            self.set_behind(node, 0)
        self.set_ports({"lan": node.ports["lan"]}, True)
        node.signal(signal.SIGCONT)

    def lose_database(self, node):
        self.power(node, False)
        faults.delete_database(node)

    def go_on_alone(self, node):
        for_now.go_on_alone(node)
        self.survivor = node
        assert wait_for(node.is_ready), node.log_text()[-3000:]

    def take_old_nodes_in(self):
        """They rejoin by themselves, unless they have been a cluster meanwhile. The owner then does what the alert says."""
        def is_whole():
            for kind, number in raised(self.survivor):
                if kind == "node-stands-back":
                    self.survivor.ctl("node", "rejoin", str(number), check=False)
            return for_now.roles(self.survivor) == dict.fromkeys(self.nodes, "voter")
        assert wait_for(is_whole, 2 * PATIENCE_S, 0.5), f"the node with the present data has {raised(self.survivor)}"
        self.survivor = None

    def block(self, node, is_blocked):
        (self.blocked.add if is_blocked else self.blocked.discard)(node)
        self.set_ports({"lan": node.ports["lan"]}, not is_blocked)

    def cut(self, one, other, is_cut):
        """As a firewall between the two does."""
        (self.cuts.add if is_cut else self.cuts.discard)(frozenset((one, other)))
        for a, b in (one, other), (other, one):
            self.ip(a.namespace, "route", "add" if is_cut else "delete", "blackhole", b.address)


class Routers(Site):
    """ROUTEROS.md: two routers with VRRP and MikroTik's default firewall, each with a relay and a node."""
    client_networks, relays_renewals = ("lan", "staff"), True

    def __init__(self, leasehold, manual, features):
        super().__init__(leasehold, manual, features, 2)

    def add_routers(self):
        is_shared = "own gateways" not in self.features
        rule = "" if is_shared else f"icmp type echo-reply ip daddr {LAN}.1-{LAN}.2 accept"
        self.routers, self.powered, self.master = {}, set(self.nodes.values()), None
        for node, name, own in zip(self.nodes.values(), ("gw-a", "gw-b"), (251, 252)):
            self.routers[node] = namespace, _ = self.add_box(name, own, True)
            subprocess.run(["ip", "netns", "exec", namespace, "nft", "-f", "-"], input=FIREWALL.format(first=rule),
                           text=True, check=True)
            self.start_relays(namespace, [server.address for server in self.servers()],
                              [vlan for vlan in VLANS if node.number == 1 or not self.lacks_second_relay(vlan)])
            self.ip(node.namespace, "route", "add", "default", "via", f"{LAN}.{254 if is_shared else own}")
            name_host(node, name)
        self.elect_master()

    def lacks_second_relay(self, network):
        """The owner has forgotten it on the second router."""
        return network == "later" and "forgotten relay" in self.features

    def has_way_from(self, network):
        return self.nodes[1] in self.powered or not self.lacks_second_relay(network)

    def elect_master(self):
        master = next((node for node in self.nodes.values() if node in self.powered), self.master)
        if master is self.master:
            return
        for network, (prefix, _) in NETWORKS.items():
            address, new = (f"{prefix}.254/32", "dev", f"{network}0"), self.routers[master][0]
            if self.master:
                self.ip(self.routers[self.master][0], "address", "delete", *address)
            self.ip(new, "address", "add", *address)
            self.spawn(new, "busybox", "arping", "-q", "-U", "-c", "2", "-I", f"{network}0", f"{prefix}.254")
        self.master = master

    def set_up(self):
        """By the requests of the set-up page, with each suggestion accepted."""
        owner = found_pair(self.desk, *self.nodes.values())
        delay = "delay-threshold=10s " * ("backup" in self.features)
        files = uploads({"a.rsc": EXPORT.format(own=251, delay=""), "b.rsc": EXPORT.format(own=252, delay=delay)})
        owner.step("start", settings=owner.accept_suggestions(files), files=files, force=True)
        self.wait_until_serving()

    def power(self, node, is_on):
        """Its router too, with its relay."""
        (self.powered.add if is_on else self.powered.discard)(node)
        self.set_ports(self.routers[node][1], is_on)
        super().power(node, is_on)
        self.elect_master()


class Campus(Site):
    """FAILOVER.md: three servers, or two and a witness. The relay stands beside the router, and sees no unicast renewal.

    Its owner writes the settings by hand, and keeps no line of the set-up."""
    client_networks = ("staff",)

    def __init__(self, leasehold, manual, features):
        super().__init__(leasehold, manual, features, 3)
        self.nodes[3].is_witness = "witness" in features

    def add_routers(self):
        self.add_box("core", 254, True)
        relay, self.relay_ports = self.add_box("relay", 253, False)
        self.start_relays(relay, [VIRTUAL] if "relay to the virtual IP" in self.features else
                          [server.address for server in self.servers()])
        for node in self.nodes.values():
            self.ip(node.namespace, "route", "add", "default", "via", f"{LAN}.254")

    def set_up(self):
        first, *others = self.nodes.values()
        first.begin("setup", *ANSWERS)
        first.finish()
        servers = f"- name: lan\n  subnets: [{{subnet: {LAN}.0/24}}]\n"
        self.apply("networks:\n" + network_block("staff") + servers)
        for node in others:
            node.begin("join", json.loads(first.ctl("node", "invite", "--json", *["--witness"] * node.is_witness))["token"])
        for node in others:
            node.finish()
        self.wait_until_serving()

    def with_features_at_top(self, text):
        if "backup" in self.features:
            text += f"delay-threshold: {BACKUP}\n"
        return super().with_features_at_top(text)

    def power_relay(self, is_on):
        self.has_relay = is_on
        self.set_ports(self.relay_ports, is_on)


SITES = {"routers": Routers, "campus": Campus}


@contextlib.contextmanager
def built(kind, leasehold, features, docs=os.path.join(os.path.dirname(__file__), "..", "..", "docs")):
    with SITES[kind](leasehold, Manual(docs), features) as site:
        site.build()
        yield site
