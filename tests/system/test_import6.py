"""The switch from kea-dhcp6 and dhcpd -6, and back: clients renew, and notice nothing."""
import json
import os
import re
import signal
import time

import pytest
from clients6 import Dhclient6
from commands import ctl
from conftest import ROOT, ask_for_text, no_crash, offline_ca_lab
from dhcp6 import ARCHITECTURE, INTERFACE_ID, SERVER_ID, USER_CLASS, duid_ll, ia_na, ia_pd, oro, u16s
from lab import LAN6, wait_for
from old_servers import OldServer
from rawclient6 import ON_LINK, Cable, Client6, Relay6

IPV4_ALONE = "networks: [{name: lan, subnets: [{subnet: 192.168.77.0/24}]}]\n"
ASKED = (17, 23, 24, 31, 59, 60, 65001)
SAMPLES = {"kea": "kea6.json", "dhcpd": "dhcpd6.conf"}
LAN_OF = {"kea": "lan0", "dhcpd": f"{LAN6}::/64"}


def configuration(kind):
    """The sample, but the server makes its DUID itself, and clients on the link renew after three seconds."""
    with open(os.path.join(ROOT, "tests", "samples", SAMPLES[kind])) as f:
        text = re.sub(r".*server-(id|duid).*\n", "", f.read())
    if kind == "dhcpd":
        return "option dhcp-renewal-time 3; option dhcp-rebinding-time 1800;\n" + text
    return text.replace('"persist": false', '"name": "FOLDER/leases"').replace(
        '"Dhcp6": {', '"Dhcp6": { "data-directory": "FOLDER", "renew-timer": 3, "rebind-timer": 1800,')


def clients_on(cable):
    def client(*options, **how):
        return Client6(cable, extra=[oro(*ASKED), *options], **how)

    def behind(line):
        relay = Relay6(cable, link="2001:db8:ffff::1", options=[(INTERFACE_ID, line)])
        relay.servers = [ON_LINK]
        return client(via=relay)

    gate, printer = bytes.fromhex("020000000605"), bytes.fromhex("020000000606")
    return {"unknown": client(), "gate": client(mac=gate, duid=duid_ll(gate)),
            "printer": client(mac=printer, duid=duid_ll(printer)),
            "ipxe": client((USER_CLASS, u16s(4) + b"iPXE")), "efi": client((ARCHITECTURE, u16s(7))),
            "customer": behind(b"olt1/1"), "business": behind(b"olt3/1")}


def told(reply):
    """All that a REPLY means for its client."""
    assert reply, "no answer"
    return {"server": reply.get(SERVER_ID), **{code: reply.get(code) for code in ASKED},
            "leases": sorted((lease.text, lease.preferred, lease.valid) for ia in reply.ias for lease in ia.leases)}


def changes(clients, had):
    """What a renewal tells each client otherwise: {(client, what): (then, now)}."""
    has = {name: told(client.renew()) for name, client in clients.items()}
    return {(name, what): (then, has[name][what]) for name in had for what, then in had[name].items() if has[name][what] != then}


def done(node, *words):
    code, out, err = ctl(node, *map(str, words))
    assert code == 0, f"{words}\n{out}{err}"
    return out, err


def switch_to(node, kind, old, folder):
    duid_file = os.path.join(old.folder, "kea-dhcp6-serverid" if kind == "kea" else "leases")
    (folder / "four").write_text({"kea": '{"Dhcp4": {"subnet4": [{"subnet": "192.168.77.0/24", "interface": "lan0"}]}}',
                                  "dhcpd": "shared-network lan { subnet 192.168.77.0 netmask 255.255.255.0 { } }"}[kind])
    _, err = done(node, "import", kind, duid_file, old.config, folder / "four", "--map", f"{LAN_OF[kind]}=lan",
                  "--output", folder / "network.yaml")
    assert "left out: 0, problems: 0" in err, err
    done(node, "settings", "apply", folder / "network.yaml", "--yes")
    return json.loads(done(node, "lease", "import", kind, os.path.join(old.folder, "leases"), "--json")[0])


def way_back(node, kind, folder):
    """The configuration and the leases for the other server. The cluster takes its own leases again without a change."""
    config, _ = done(node, "settings", "export", kind, "--ipv6")
    leases, _ = done(node, "lease", "export", "--ipv6", "--format", "kea" if kind == "kea" else "isc")
    if kind == "kea":
        made = json.loads(config)
        made["Dhcp6"] |= {"data-directory": "FOLDER", "lease-database": {"type": "memfile", "name": "FOLDER/leases"}}
        next(n for n in made["Dhcp6"]["shared-networks"] if n["name"] == "lan")["interface"] = "lan0"
        config = json.dumps(made)
    else:
        config = "dhcp-cache-threshold 0;\n" + config  # or it tells what is left of a young lease
    for name, text in (("own", done(node, "lease", "export", "--ipv6", "--json")[0]), ("theirs", leases)):
        (folder / name).write_text(text)
        again = json.loads(done(node, "lease", "import", "json" if name == "own" else kind, folder / name, "--json")[0])
        assert again["imported"] == 0 and again["unchanged"] >= 16, again
    return config, leases


@pytest.mark.parametrize("kind", SAMPLES)
def test_clients_renew_with_the_cluster_and_then_with_the_old_server_again(kind, tmp_path):
    """A real client and seven made ones have leases of the old server. After the import they renew under its DUID, and get the
    same leases, lifetimes and options. After the export they get them from the old server again."""
    with offline_ca_lab(1, families="46") as lab:
        lab.start(IPV4_ALONE)
        node, apart = lab.nodes[1], f"{lab.prefix}old"
        lab.add_namespace(apart)
        lab.plug(apart, "lan0", "lan", f"{LAN6}::547/64")
        real = Dhclient6(lab, "02:00:00:01:02:03")
        with Cable(lab, lab.add_client("raw", "02:00:00:00:aa:aa")) as cable:
            clients = clients_on(cable)
            with OldServer(lab, apart, f"{kind}6", configuration(kind)) as old:
                real.start()
                had = {name: told(client.obtain(ia_na(0x01020304), ia_pd(7))) for name, client in clients.items()}
                assert wait_for(lambda: real.addresses() and real.addresses_behind()), real.log_text()
                real.process.send_signal(signal.SIGSTOP)  # a RENEW that nobody hears is repeated only after ten seconds
            assert all(len(each["leases"]) == 2 for each in had.values()), had
            assert had["efi"][59] != had["ipxe"][59] and had["business"][17] and had["printer"][23] != had["gate"][23]
            before = real.addresses(), real.addresses_behind()

            assert switch_to(node, kind, old, tmp_path)["imported"] >= 12  # dhcpd does not write what is reserved
            assert not (found := changes(clients, had)), str(found)
            since = time.time() * 1000
            real.process.send_signal(signal.SIGCONT)
            renewed = f"select count(*) from leases6 where hw_address = '{real.mac}' and renewed_at_ms >= {since - 100}"
            assert wait_for(lambda: node.sql(renewed) == [(2,)]), real.log_text()
            assert (real.addresses(), real.addresses_behind()) == before
            assert "Rebind" not in real.log_text() and real.log_text().count("Forming Request") == 1, real.log_text()

            config, leases = way_back(node, kind, tmp_path)
            no_crash(lab)
            node.stop()
            with OldServer(lab, apart, f"{kind}6", config, leases):
                assert not (found := changes(clients, had)), str(found)


def test_clients_of_dnsmasq_renew_with_the_cluster_and_go_on_to_routeros(tmp_path):
    """After the import of dnsmasq's two files its clients get the same under its DUID. The script for RouterOS has the DUID and
    the IAID of a reserved client from its lease, and exported bindings come back as reservations."""
    printer = bytes.fromhex("020000000606")
    config = (f"port=0\ndhcp-range={LAN6}::100,{LAN6}::1ff,64,2h\ndhcp-option=option6:dns-server,[2001:db8::53]\n"
              f"dhcp-option=option6:domain-search,example.net\ndhcp-host=id:{duid_ll(printer).hex(':')},[::66]\n")
    with offline_ca_lab(1, families="46") as lab:
        lab.start(IPV4_ALONE)
        node, apart = lab.nodes[1], f"{lab.prefix}old"
        lab.add_namespace(apart)
        lab.plug(apart, "lan0", "lan", f"{LAN6}::547/64")
        with Cable(lab, lab.add_client("raw", "02:00:00:00:aa:aa")) as cable:
            clients = {"unknown": Client6(cable, extra=[oro(*ASKED)]),
                       "printer": Client6(cable, extra=[oro(*ASKED)], mac=printer, duid=duid_ll(printer))}
            with OldServer(lab, apart, "dnsmasq", config) as old:
                had = {name: told(client.obtain(ia_na(77))) for name, client in clients.items()}
            leases = os.path.join(old.folder, "leases")
            with open(leases) as f:  # a cluster without IPv6 takes the others
                (tmp_path / "both").write_text("0 02:00:00:00:01:01 10.0.0.5 * *\n" + f.read())
            _, out, err = ctl(node, "lease", "import", "dnsmasq", str(tmp_path / "both"), "--dry-run")
            assert "left out: 2 IPv6 leases" in err and err.count("refused: ") == 1, (out, err)
            _, err = done(node, "import", "dnsmasq", old.config, leases, "--map", f"{LAN6}::/64=lan",
                          "--output", tmp_path / "network.yaml")
            assert "left out: 0, problems: 0" in err, err
            done(node, "settings", "apply", tmp_path / "network.yaml", "--yes")
            assert json.loads(done(node, "lease", "import", "dnsmasq", leases, "--json")[0])["imported"] == 2
            assert not (found := changes(clients, had)), str(found)

        binding = f"add address={LAN6}::66/128 duid=0x{duid_ll(printer).hex()} ia-type=na iaid=77 "
        assert binding + "life-time=2h server=lan\n" in done(node, "settings", "export", "rsc", "--ipv6")[0]
        bindings, _ = done(node, "lease", "export", "--ipv6", "--format", "rsc")
        line, = (line for line in bindings.splitlines(True) if line.startswith(f":do {{ {binding}server=lan }} on-error="))
        assert f':put "FAILED: {LAN6}::66/128"' in line
        (tmp_path / "bindings.rsc").write_text(bindings.replace(line, ""))
        assert "imported: 1 reservations" in done(node, "lease", "import", "rsc", tmp_path / "bindings.rsc")[0]
        (tmp_path / "far.rsc").write_text("/ipv6 dhcp-server binding\n" + binding.replace(LAN6, "2001:db8:5"))
        code, _, err = ctl(node, "lease", "import", "rsc", str(tmp_path / "far.rsc"))
        assert code == 1 and ":2: refused: 2001:db8:5::66" in err, err
        no_crash(lab)


def test_leases_that_do_not_fit_are_refused_by_their_lines_and_a_strange_duid_is_told(tmp_path):
    """Nothing is imported while a lease is in no pool, or another client holds it. Kea gives out the first address of a
    subnet too, and that is taken."""
    def ia(kind, duid, lease):
        return f'ia-{kind} "\\001\\000\\000\\000\\000\\004{duid}" {{ {lease} {{ binding state active; ends never; }} }}\n'

    def post(node, lease):
        body = json.dumps({"leases": [lease]})
        return ask_for_text(node, "POST", "/v1/leases:import", body, {"Content-Type": "application/json"})[0]

    with offline_ca_lab(1, families="6") as lab:
        lab.start(f"networks: [{{name: lan, ipv6: {{subnets: [{{subnet: '{LAN6}::/64', range: '{LAN6}::-{LAN6}::ffff'}}],"
                  " delegation: [{prefix: '2001:db8:8000::/40', length: 56}]}}]\n")
        node, path = lab.nodes[1], tmp_path / "leases"
        path.write_text('server-duid "\\000\\004old";\n' + ia("pd", "a", "iaprefix 2001:db8:8000::/56")
                        + ia("na", "a", f"iaaddr {LAN6}::"))
        out, err = done(node, "lease", "import", "dhcpd", path)
        assert "imported: 2 running" in out and "00:04:6f:6c:64, and nobody answers" in err, (out, err)
        path.write_text(ia("pd", "b", "iaprefix 2001:db8:8000::/56") + ia("na", "b", "iaaddr 2001:db8:5::1")
                        + ia("na", "c", f"iaaddr {LAN6}::c"))
        code, _, err = ctl(node, "lease", "import", "dhcpd", str(path))
        assert code == 1 and ":1: refused: 2001:db8:8000::/56" in err and "held by client 00:04:61 with IAID 1" in err, err
        assert ":2: refused: 2001:db8:5::1: it is in no subnet" in err, err
        assert node.sql("select count(*) from leases6") == [(2,)]
        assert done(node, "lease", "export", "--ipv6", "--format", "csv")[0].splitlines()[2].startswith(
            '"2001:db8:8000::","56","prefix","lan","bound","000461","1",')
        assert "--ipv6" in done(node, "lease", "export", "--format", "csv")[1]

        good = {"address": "2001:db8:8000:100::", "prefix_length": 56, "duid": "000464", "iaid": 1, "expires_at_ms": None}
        for wrong in ({"iaid": -1}, {"iaid": None}, {"duid": "00"}, {"prefix_length": 48}, {"prefix_length": 312},
                      {"client_id": "01"}, {"address": "2001:db8:8000:100::/60"}, {"hw_source": "link"},
                      {"hw_address": "02:00:00:00:00:01", "hw_source": "x"}):
            assert post(node, {**good, **wrong}) == 400, wrong
        assert post(node, good) == 200
        no_crash(lab)
