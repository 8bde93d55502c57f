"""A campus lists its hosts once, and lets only those into its networks. Clients get what dhcpd or Kea gave them.

LEASEHOLD_CAMPUS=20000,1000,200 sets the number of hosts, of networks and of sampled clients. With `pytest -s`, the size of
the settings and the CPU time of import and apply are printed.
"""
import ipaddress
import json
import os
import random
import resource
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest
from both_servers import begin_anew, lab_of_both
from conftest import LEASEHOLD, no_crash, offline_ca_lab
from dhcp6 import duid_ll, ia_na, oro
from lab import LAN6
from old_servers import ANSWER_S, BUSY_S, RELAY, Asker, OldServer, differences
from rawclient6 import Cable, Client6

HOSTS, NETWORKS, SAMPLED = map(int, os.environ.get("LEASEHOLD_CAMPUS", "400,20,48").split(","))
GUESTS, KNOWN, STAFF = (200, 249), (100, 149), (150, 199)
LAN = "192.168.77"


def net(n):
    return f"10.{64 + n // 250}.{n % 250}"


def mac(i):
    return (b"\x02" + (i * 0x9E3779B97F % 2**40).to_bytes(5, "big")).hex(":")


def home(i):
    """The network in which every fifth host has an address, and that address."""
    n = i // 5 % NETWORKS
    return (n, f"{net(n)}.{10 + i // 5 // NETWORKS}") if i % 5 == 0 and i < HOSTS else (None, None)


def is_staff(i):
    return i % 3 == 1


def pools(n):
    """Of four networks, one serves guests beside the registered clients, and one serves staff alone."""
    return ([KNOWN], [KNOWN, GUESTS], [STAFF], [KNOWN])[n % 4]


def is_strict(n, is_uneven):
    """Whether the old server looks at fewer hosts in this network."""
    return is_uneven and n % 4 == 3


def dhcpd_file(is_uneven):
    """With @is_uneven, some subnets deny unknown clients themselves, and some staff have a subclass but no host."""
    permits = {KNOWN: "deny unknown-clients", GUESTS: "allow unknown-clients; option interface-mtu 1400",
               STAFF: 'allow members of "staff"'}
    lines = ["default-lease-time 3600;", 'class "staff" { match hardware; option domain-name "staff.example"; }',
             f"subnet {LAN}.0 netmask 255.255.255.0 {{ }}"]
    for n in range(NETWORKS):
        lines += [f"subnet {net(n)}.0 netmask 255.255.255.0 {{ option routers {net(n)}.1;",
                  "deny unknown-clients;" if is_strict(n, is_uneven) else "",
                  *(f"pool {{ {permits[p]}; range {net(n)}.{p[0]} {net(n)}.{p[1]}; }}" for p in pools(n)), "}"]
    for i in range(HOSTS):
        lines.append(f"host h{i} {{ hardware ethernet {mac(i)};" + (f" fixed-address {home(i)[1]};" if home(i)[1] else "")
                     + (f' option host-name "pc{i}";' if i % 2 else "")
                     + (" option ntp-servers 10.0.0.123;" if i % 7 == 0 else "") + " }")
    lines += [f'subclass "staff" 1:{mac(i)};' for i in range(HOSTS + (SAMPLED if is_uneven else 0)) if is_staff(i)]
    return "\n".join(lines) + "\n"


def kea_file(is_uneven):
    """With @is_uneven, some subnets do not look at the global reservations. These then have only classes, which alone
    can be kept from a subnet."""
    names = {KNOWN: "KNOWN", GUESTS: "UNKNOWN", STAFF: "staff"}
    subnets = [{"id": n + 1, "subnet": f"{net(n)}.0/24", "option-data": [{"name": "routers", "data": f"{net(n)}.1"}],
                "pools": [{"pool": f"{net(n)}.{p[0]}-{net(n)}.{p[1]}", "client-class": names[p]} for p in pools(n)],
                "reservations-global": not is_strict(n, is_uneven), "reservations": []} for n in range(NETWORKS)]
    hosts = []
    for i in range(HOSTS):
        host = {"hw-address": mac(i), "client-classes": ["staff" if is_staff(i) else "student"]}
        if home(i)[1]:
            subnets[home(i)[0]]["reservations"].append({**host, "ip-address": home(i)[1], "hostname": f"fixed{i}"})
        if i % 2 and not is_uneven:
            host["hostname"] = f"pc{i}"
        if i % 7 == 0 and not is_uneven:
            host["option-data"] = [{"name": "ntp-servers", "data": "10.0.0.123"}]
        hosts.append(host)
    return json.dumps({"Dhcp4": {
        "interfaces-config": {"interfaces": ["lan0"]}, "lease-database": {"type": "memfile", "persist": False},
        "valid-lifetime": 3600, "reservations-global": True, "reservations": hosts,
        "client-classes": [{"name": "staff", "option-data": [{"name": "domain-name", "data": "staff.example"}]},
                           {"name": "student"}],
        "subnet4": [{"id": NETWORKS + 1, "subnet": f"{LAN}.0/24"}, *subnets]}}, indent=1)


def sample():
    """Registered clients, at home and away, and unknown ones, in networks of each kind."""
    chance = random.Random(1)
    numbers = chance.sample(range(50, HOSTS), SAMPLED * 2 // 3)
    numbers += range(HOSTS, HOSTS + SAMPLED - len(numbers))
    for turn, i in enumerate(numbers):
        n = home(i)[0] if home(i)[1] and turn % 3 == 0 else chance.randrange(NETWORKS // 4) * 4 + turn % 4
        yield Asker(f"host {i} in network {n}", mac(i), relay=True, giaddr=f"{net(n)}.1")
    for i, n in ((0, 3), (5, 3), (10, 1), (25, 2), (40, home(40)[0])):  # with addresses; the last three are staff
        yield Asker(f"host {i} in network {n}", mac(i), relay=True, giaddr=f"{net(n)}.1")


def compare(lab, kind, config, asked):
    """What the old server with @config tells the clients otherwise. @asked keeps Leasehold's answers."""
    ranges = [tuple(map(ipaddress.IPv4Address, (f"{net(n)}.{a}", f"{net(n)}.{b}"))) for n in range(NETWORKS) for a, b in pools(n)]
    old, new = (lab, lab.askers["old"], lab.old), (lab, lab.askers["lan"], lab.nodes[1].namespace)

    def ask(client):
        had = client.ask(*old, BUSY_S if asked.get(client) else ANSWER_S)
        if not asked.get(client):
            asked[client] = client.ask(*new, BUSY_S if had else ANSWER_S)
        if asked[client] and not had:
            had = client.ask(*old, BUSY_S)
        return [f"{client.name}: {what}: {a} -> {b}" for what, (a, b) in differences(client, had, asked[client], ranges).items()]

    with OldServer(lab, lab.old, kind, config), ThreadPoolExecutor(16) as pool:
        return [line for lines in pool.map(ask, list(asked)) for line in lines]


def cpu_s(node):
    """The CPU time of the node, and of the commands that have ended."""
    with open(f"/proc/{node.process.pid}/stat") as f:
        ticks = sum(map(int, f.read().rsplit(")", 1)[1].split()[11:13]))
    return ticks / os.sysconf("SC_CLK_TCK") + sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])


def run(*words):
    done = subprocess.run([LEASEHOLD, *map(str, words)], stdin=subprocess.DEVNULL, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return done


@pytest.fixture(scope="module")
def lab():
    with lab_of_both() as lab:
        for namespace in (lab.old, lab.nodes[1].namespace):
            lab.ip(namespace, "route", "add", "10.64.0.0/10", "via", RELAY, "dev", "lan0")
        yield lab


@pytest.mark.parametrize("is_uneven", [False, True], ids=["even", "uneven"])
@pytest.mark.parametrize("kind", ["dhcpd", "kea"])
def test_known_and_unknown_clients_get_what_they_got(lab, tmp_path, kind, is_uneven):
    """The even campus also goes back to both servers."""
    config = {"dhcpd": dhcpd_file, "kea": kea_file}[kind](is_uneven)
    (tmp_path / "old").write_text(config)
    begun = cpu_s(lab.nodes[1])
    done = run("import", kind, tmp_path / "old", "--strict", "--output", tmp_path / "network.yaml",
               "--map", f"{LAN}.0=lan" if kind == "dhcpd" else f"subnet-{NETWORKS + 1}=lan")
    imported = cpu_s(lab.nodes[1])
    settings = (tmp_path / "network.yaml").read_text()
    assert "changed: 0, left out: 0, problems: 0" in done.stderr, done.stderr
    assert len(settings) < 150 * HOSTS + 400 * NETWORKS
    lab.apply(settings)
    print(f"\n{kind}: {len(config)} bytes become {len(settings)}; CPU: import {imported - begun:.2f} s, "
          f"apply {cpu_s(lab.nodes[1]) - imported:.2f} s")
    begin_anew(lab, settings)

    asked = dict.fromkeys(sample())
    assert not compare(lab, kind, config, asked)
    served = [reply for reply in asked.values() if reply]
    print(f"{len(served)} of {len(asked)} clients are served")
    assert len(asked) / 3 < len(served) < len(asked) * 7 / 8
    assert {int(reply.yiaddr.split(".")[3]) // 50 for reply in served} == {0, 2, 3, 4}, "reserved, and each kind of pool"

    for other in () if is_uneven else ("dhcpd", "kea"):
        back = run("settings", "export", other, tmp_path / "network.yaml").stdout
        assert len(back) < 500 * HOSTS + 2000 * NETWORKS
        assert not compare(lab, other, back.replace('"type": "memfile"', '"type": "memfile", "persist": false'), asked), other


MACS6 = {name: bytes([2, 0, 0, 0, 6, i]) for i, name in enumerate(("unknown", "registered", "with an option", "from afar"))}
DUIDS = {name: duid_ll(address).hex(":") for name, address in MACS6.items()}
FILES6 = {
    "dhcpd": f"""subnet6 {LAN6}::/64 {{ pool6 {{ allow known-clients; range6 {LAN6}::1:0 {LAN6}::1:ff; }}
                                        pool6 {{ deny known-clients; range6 {LAN6}::2:0 {LAN6}::2:ff; }} }}
        subnet6 2001:db8:9::/64 {{ }}
        host a {{ host-identifier option dhcp6.client-id {DUIDS["registered"]}; }}
        host b {{ host-identifier option dhcp6.client-id {DUIDS["with an option"]}; option dhcp6.name-servers 2001:db8::53; }}
        host c {{ host-identifier option dhcp6.client-id {DUIDS["from afar"]}; fixed-address6 2001:db8:9::5; }}""",
    "kea": json.dumps({"Dhcp6": {
        "interfaces-config": {"interfaces": ["lan0"]}, "reservations-global": True,
        "reservations": [{"duid": DUIDS["registered"], "hostname": "a"},
                         {"duid": DUIDS["with an option"], "option-data": [{"name": "dns-servers", "data": "2001:db8::53"}]}],
        "subnet6": [{"id": 1, "subnet": f"{LAN6}::/64", "interface": "lan0",
                     "pools": [{"pool": f"{LAN6}::1:0-{LAN6}::1:ff", "client-class": "KNOWN"},
                               {"pool": f"{LAN6}::2:0-{LAN6}::2:ff", "client-class": "UNKNOWN"}]},
                    {"id": 2, "subnet": "2001:db8:9::/64"}]}})}


def runnable(kind, config):
    if kind == "dhcpd":
        return config
    made = json.loads(config)
    made["Dhcp6"] |= {"data-directory": "FOLDER", "lease-database": {"type": "memfile", "persist": False}}
    for network in made["Dhcp6"].get("shared-networks", [])[:1]:
        network["interface"] = "lan0"
    return json.dumps(made)


@pytest.mark.parametrize("kind", FILES6)
def test_dhcpv6_clients_get_what_they_got_and_again_after_the_export(tmp_path, kind):
    def told():
        """The pool and the DNS servers of each client."""
        replies = {name: Client6(cable, extra=[oro(23)], mac=address, duid=duid_ll(address)).obtain(ia_na())
                   for name, address in MACS6.items()}
        return {name: (reply.ias[0].leases[0].text.split(":")[-2], reply.get(23)) for name, reply in replies.items()}

    (tmp_path / "old").write_text(FILES6[kind])
    (tmp_path / "four").write_text({"kea": '{"Dhcp4": {"subnet4": [{"subnet": "%s.0/24", "interface": "lan0"}]}}' % LAN,
                                    "dhcpd": f"shared-network lan {{ subnet {LAN}.0 netmask 255.255.255.0 {{ }} }}"}[kind])
    run("import", kind, tmp_path / "old", tmp_path / "four", "--output", tmp_path / "network.yaml",
        "--map", "lan0=lan" if kind == "kea" else f"{LAN6}::/64=lan")
    back = run("settings", "export", kind, tmp_path / "network.yaml", "--ipv6").stdout
    with offline_ca_lab(1, families="46") as lab:
        apart = f"{lab.prefix}old"
        lab.add_namespace(apart)
        lab.plug(apart, "lan0", "lan", f"{LAN6}::547/64")
        with Cable(lab, lab.add_client("raw", "02:00:00:00:aa:aa")) as cable:
            with OldServer(lab, apart, f"{kind}6", runnable(kind, FILES6[kind])):
                had = told()
            assert had["unknown"] == ("2", None) and had["registered"] == ("1", None) and had["with an option"][1], had
            with OldServer(lab, apart, f"{kind}6", runnable(kind, back)):
                assert told() == had, back
            lab.start((tmp_path / "network.yaml").read_text())
            assert told() == had
        no_crash(lab)
