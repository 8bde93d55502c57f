"""Names as a client sees them: what it is told, and what its address is called from then on."""
import json
import os
import pty
import subprocess

import pytest
from conftest import LEASEHOLD, apply_settings, ask_for_text, no_crash, usual_lab
from dns_servers import dig
from lab import DHCLIENT_CONF, client_words, wait_for
from names import DOMAIN_NAME, FQDN, HOST_NAME, ZONE, E, N, NamedClient, O, S, fqdn, labels, told
from rawclient import ACK, DISCOVER, INFORM, OFFER

SETTINGS = """\
{names}
lease-time: {{default: 10m, min: 2s, max: 1d}}
classes:
  - {{name: brief, match: {{user-class: brief}}, lease-time: 3s, headroom: 1h}}
  - {{name: own-domain, match: {{user-class: own}}, options: {{domain-name: own.example}}}}
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        conflict-detection: no
        pools: [{{range: 192.168.77.100-192.168.77.200}}]
        reservations:
          - {{hw-address: "02:00:00:00:00:99", address: 192.168.77.9, hostname: Printer}}
  - name: far
    {far}
    subnets: [{{subnet: 10.7.0.0/24, pools: [{{range: 10.7.0.100-10.7.0.200}}]}}]
"""
NAMES = f"names: {{zone: {ZONE}, never: [boss], records: {{wiki: 192.168.77.80, docs: wiki}}}}"
USER_CLASS = 77


def settings(names=NAMES, far=""):
    return SETTINGS.format(names=names, far=far)


@pytest.fixture(scope="module")
def lab():
    with usual_lab() as made:
        made.start(settings())
        made.add_bridge("far")
        made.add_router("far", "far", "192.168.77.254", "10.7.0.1/24")
        made.near = made.add_client("near", "02:00:00:00:aa:01")
        made.far = made.add_client("far", "02:00:00:00:aa:02", "far")
        yield made
        no_crash(made)


@pytest.fixture
def client(lab):
    """Makes clients, in the LAN or behind the relay."""
    made = []

    def make(name=None, option_81=None, far=False, **identity):
        made.append(NamedClient(lab, lab.far if far else lab.near, name, option_81, **identity))
        made[-1].takes_any_checksum = far
        return made[-1]
    yield make
    for one in made:
        one.close()


def addresses_of(node, name):
    return sorted(address for (address,) in node.sql(f"select address from names where name = '{name}'"))


def leads_to(lab, name, *addresses):
    """Waits until the name has exactly these addresses on every node that runs."""
    return wait_for(lambda: all(addresses_of(n, name) == sorted(addresses) for n in lab.nodes.values() if n.is_running()))


def name_of(lab, address):
    """Asks for the name of a lease, once the node has it."""
    assert wait_for(lambda: lab.nodes[1].sql(f"select 1 from leases where address = '{address}' and state = 'bound'"))
    return lab.nodes[1].sql(f"select dns_name from leases where address = '{address}'")[0][0]


def stays(lab, client):
    """Lets the kernel answer ARP and ping for the client."""
    lab.ip(client.namespace, "address", "add", f"{client.address}/24", "dev", "eth0")
    if client.namespace == lab.far:
        lab.ip(client.namespace, "route", "replace", "default", "via", "10.7.0.1")


def let_looks_end(lab, client, name):
    """Waits until a name has moved: the looks that began before are over then."""
    client(name).get()
    assert leads_to(lab, name, client(name).get().yiaddr)


def test_the_name_comes_with_the_lease_and_not_with_an_offer_or_an_inform(lab, client):
    looker, asker, anna = client("looker", fqdn("looker")), client(option_81=fqdn("asker")), client("Anna's iPhone")
    looker.send(DISCOVER)
    assert told(looker.receive(10, (OFFER,))) == (S | E, f"looker.{ZONE}.")
    asker.send(INFORM, ciaddr="192.168.77.50", source="192.168.77.50", broadcast=True)
    asker.address = "192.168.77.50"
    assert told(asker.receive(10, (ACK,)))[0] == N | O | E
    ack = anna.get()
    assert (ack.options[HOST_NAME], ack.options[DOMAIN_NAME]) == (b"annas-iphone", ZONE.encode())
    assert FQDN not in ack.options
    assert leads_to(lab, "annas-iphone", ack.yiaddr) and leads_to(lab, "looker") and leads_to(lab, "asker")


def test_options_go_before_the_zone_and_the_name_comes_unasked(client):
    own = client()
    own.extra = [(HOST_NAME, b"Own"), (USER_CLASS, b"own"), (55, bytes([DOMAIN_NAME]))]
    ack = own.get()
    assert (ack.options[HOST_NAME], ack.options[DOMAIN_NAME]) == (b"own", b"own.example")


def test_a_renewal_keeps_or_replaces_the_name(lab, client):
    one = client("before")
    address = one.get().yiaddr
    assert one.call().renew_by_unicast().options[HOST_NAME] == b"before"
    assert told(one.call(option_81=fqdn("after")).renew_by_unicast()) == (S | E, f"after.{ZONE}.")
    assert leads_to(lab, "after", address) and leads_to(lab, "before")
    assert told(one.call(option_81=fqdn("after", N | E)).renew_by_unicast())[0] == N | E
    assert leads_to(lab, "after")
    assert one.call("again").renew_by_unicast().options[HOST_NAME] == b"again"


def test_the_name_ends_with_the_lease(lab, client):
    ends = {"released": NamedClient.release, "declined": NamedClient.decline, "brief": lambda _: None,
            "revoked": lambda c: lab.nodes[2].ctl("lease", "revoke", c.address, "--force")}
    for name, end in ends.items():
        one = client(name)
        one.extra += [(USER_CLASS, name.encode())]
        assert one.get().options[HOST_NAME] == name.encode()
        assert name == "brief" or leads_to(lab, name, one.address)
        end(one)
    for name in ends:
        assert leads_to(lab, name), name


@pytest.mark.parametrize("sent, answered", [(S, S), (0, S | O), (O, S | O), (N, N), (S | N, N | O), (0xF0 | S, S)])
@pytest.mark.parametrize("encoding", [E, 0])
def test_rule_63_the_flags_say_who_makes_the_records(lab, client, sent, answered, encoding):
    name = f"flags-{sent}-{encoding}"
    ack = client("other", fqdn(f"{name}.{ZONE}.", sent | encoding)).get()
    assert told(ack) == (answered | encoding, f"{name}.{ZONE}.") and ack.options[FQDN][1:3] == b"\xff\xff"
    assert name_of(lab, ack.yiaddr) == (f"{name}.{ZONE}" if answered & S else None)


@pytest.mark.parametrize("number, broken", enumerate([
    b"\5", b"\5\0\0\7short", b"\5\0\0\2pc\xc0\x0c", b"\5\0\0text", b"\x0c\0\0\7short"]))
def test_rule_63_a_broken_option_is_ignored_and_not_the_client(client, number, broken):
    ack = client(f"sound-{number}", broken).get()
    assert FQDN not in ack.options and ack.options[HOST_NAME] == f"sound-{number}".encode()


def test_an_option_in_two_parts_is_one_and_an_empty_name_asks_for_one(client):
    split, whole = client(), fqdn("in-two-parts.")
    split.extra = [(FQDN, whole[:6]), (FQDN, whole[6:])]
    assert told(split.get()) == (S | E, f"in-two-parts.{ZONE}.")
    assert told(client("from-12", fqdn("")).get()) == (S | E, f"from-12.{ZONE}.")


@pytest.mark.parametrize("said, label", [
    (b"PC_7.Office.Example.", "pc-7"), (b"deep.below.elsewhere.example", "deep"), (b"nul\0\0", "nul"), (b" a  b ", "a-b"),
    (b"x" * 63, "x" * 63), (b"*", None), (b"192.168.77.5", None)])
def test_one_label_or_none_is_left_of_a_name(lab, client, said, label):
    for one in (client(said), client(option_81=bytes([S, 0, 0]) + said), client(option_81=b"\5\0\0" + labels(said.decode()))):
        ack = one.get()
        assert ack.options.get(HOST_NAME) == (label and label.encode())
        assert name_of(lab, ack.yiaddr) == (label and f"{label}.{ZONE}")
        one.release()
        assert leads_to(lab, label)


@pytest.mark.parametrize("name", ["wpad", "localhost", "boss", "wiki", "printer"])
def test_a_client_gets_no_name_that_is_kept_from_it(client, name):
    assert told(client(option_81=fqdn(name)).get()) == (S | E, f"{name}-2.{ZONE}.")


def test_a_reservation_has_its_name_whatever_the_client_says(lab, client):
    assert leads_to(lab, "printer", "192.168.77.9")
    printer = client("epson", fqdn("epson"), mac=bytes.fromhex("020000000099"))
    ack = printer.get()
    assert (ack.options[HOST_NAME], told(ack)) == (b"printer", (S | E, f"printer.{ZONE}."))
    printer.release()
    assert wait_for(lambda: lab.nodes[1].sql("select state from leases where address = '192.168.77.9'") == [("released",)])
    assert leads_to(lab, "printer", "192.168.77.9")


def test_a_name_moves_only_from_where_nobody_answers(lab, client):
    def card(number):
        return b"\xff\0\0\0" + bytes([number]) + b"\0\4" + b"u" * 16  # one DUID (RFC 4361)

    cable, radio = client("laptop", client_id=card(1)), client("laptop", client_id=card(2))
    holders = {name: client(name, far="far" in name) for name in ("here", "gone", "far-here", "far-gone")}
    traveller = client("traveller")
    for one in (cable, traveller, *holders.values()):
        one.get()
        if one in (cable, holders["here"], holders["far-here"]):
            stays(lab, one)
    assert radio.get().options[HOST_NAME] == b"laptop"
    newcomers = {name: client(name, far="far" in name) for name in holders}
    for name, one in newcomers.items():
        assert one.get().options[HOST_NAME] == f"{name}-2".encode()
    arrived = client("traveller", far=True, mac=traveller.mac).get()
    assert arrived.options[HOST_NAME] == b"traveller" and leads_to(lab, "traveller", arrived.yiaddr)

    assert leads_to(lab, "gone", newcomers["gone"].address)
    assert newcomers["gone"].renew().options[HOST_NAME] == b"gone"
    for name in ("here", "far-here", "far-gone"):  # behind a relay, a silent host may only drop pings
        assert leads_to(lab, name, holders[name].address)
    assert leads_to(lab, "laptop", cable.address, radio.address)
    assert holders["gone"].renew().options[HOST_NAME] == b"gone"  # it has only slept
    assert leads_to(lab, "gone", holders["gone"].address) and leads_to(lab, "gone-2", newcomers["gone"].address)
    assert wait_for(lambda: {kind for (kind,) in lab.nodes[1].sql("select kind from events")} >= {"name-taken", "name-moved"})

    holders["here"].release()
    assert leads_to(lab, "here")
    assert newcomers["here"].renew().options[HOST_NAME] == b"here"


def test_a_real_client_gets_its_name(lab):
    namespace = lab.add_client("real", "02:00:00:00:aa:03")
    path = os.path.join(lab.folder, "dhclient.conf")
    with open(path, "w") as f:
        f.write('send fqdn.fqdn "Real-One"; send fqdn.encoded on; send fqdn.server-update on;\n'
                "request subnet-mask, host-name, domain-name;\n")
    lab.spawn(namespace, *[path if word == DHCLIENT_CONF else word for word in client_words("dhclient", lab, namespace)])
    assert wait_for(lambda: addresses_of(lab.nodes[1], "real-one"), 30)

    def noted():
        with open(os.path.join(lab.folder, f"{namespace}.leases")) as f:
            text = f.read()
        return all(line in text for line in (
            'option host-name "real-one";', f'option domain-name "{ZONE}";', f'option fqdn.fqdn "real-one.{ZONE}";'))
    assert wait_for(noted)
    address = addresses_of(lab.nodes[1], "real-one")[0]
    for words, value in (((f"real-one.{ZONE}",), address), (("-x", address), f"real-one.{ZONE}")):
        assert wait_for(lambda: [r.value for r in dig(namespace, lab.nodes[2].address, *words).records] == [value])


def on_a_terminal(node, *words):
    ours, its = pty.openpty()
    subprocess.run(["stty", "columns", "200"], stdin=its, check=True)
    subprocess.run([LEASEHOLD, *words, "--socket", node.socket], stdout=its, check=True)
    os.write(its, b"\0")
    text = b""
    while not text.endswith(b"\0"):
        text += os.read(ours, 4096)
    os.close(its)
    os.close(ours)
    return text.decode()


def test_operators_see_names_and_give_them(lab, client):
    node, first, second = lab.nodes[2], client("desk"), client("spare")
    first.get()
    second.get()
    assert node.ctl("names", "take", f"Desk.{ZONE}", second.address).startswith("named")
    assert leads_to(lab, "desk", second.address) and leads_to(lab, "desk-2", first.address)
    assert second.renew().options[HOST_NAME] == b"desk"
    whole = f"desk-2.{ZONE}"

    def get(path):
        return json.loads(ask_for_text(node, "GET", path)[2])

    lines = [line.split() for line in node.ctl("names", "list").splitlines()]
    assert [whole, first.address, first.mac.hex(":"), "yes"] in [line[:3] + line[-1:] for line in lines]
    assert [f"docs.{ZONE}", f"wiki.{ZONE}", "yes"] in lines
    hosts = node.ctl("names", "hosts").splitlines()
    assert {f"{first.address} {whole} desk-2", f"192.168.77.80 wiki.{ZONE} wiki"} <= set(hosts) and len(hosts) == len(lines) - 2
    assert json.loads(node.ctl("names", "list", "--json")) == get("/v1/names")["names"]
    assert f"\nleasehold_names {len(hosts) - 1}\n" in ask_for_text(node, "GET", "/metrics")[2]
    assert {(row["address"], row["dns_name"]) for row in get("/v1/leases?limit=1000")["leases"]} == set(
        node.sql("select address, dns_name from leases"))
    assert get(f"/v1/leases/{first.address}")["dns_name"] == whole
    assert get(f"/v1/machines/{first.address}")["leases"][0]["dns_name"] == whole
    assert [(row["address"], row["dns_name"]) for row in json.loads(node.ctl("who", whole, "--json"))] == [(first.address, whole)]
    for words in (("who", "desk-2"), ("lease", "list", "--where", f"address={first.address}")):
        assert whole in on_a_terminal(node, *words) and "DNS NAME" not in node.ctl(*words)
    assert "DNS NAME" not in on_a_terminal(node, "who", client().get().yiaddr)

    for name, address, status, why in (
            ("printer", first.address, 422, "belongs to a reservation"), ("a_b", first.address, 422, "expected a name"),
            ("a.elsewhere.example", first.address, 422, "expected a name"), ("a.office", first.address, 422, "expected a name"),
            ("a", "192.168.77.33", 404, "no client holds"), ("a", "172.16.0.1", 404, "no network"), ("a", "x", 400, "IPv4")):
        answer = ask_for_text(node, "POST", f"/v1/names/{name}:take", json.dumps({"address": address}))
        assert answer[0] == status and why in answer[2], (name, answer[2])


def test_a_network_has_its_own_names_or_none(lab, client):
    apply_settings(lab, settings(far="names: {zone: far.example, taken: number}"))
    holder, newcomer = client("twin", far=True), client(option_81=fqdn("twin"), far=True)
    assert holder.get().options[DOMAIN_NAME] == b"far.example"
    assert told(newcomer.get()) == (S | E, "twin-2.far.example.")
    let_looks_end(lab, client, "clock")
    assert leads_to(lab, "twin", holder.address)

    apply_settings(lab, settings(far="names: no"))
    assert leads_to(lab, "twin")
    ack = newcomer.renew()
    assert told(ack) == (N | O | E, "twin") and not {HOST_NAME, DOMAIN_NAME} & set(ack.options)

    apply_settings(lab, settings())
    assert wait_for(lambda: {name_of(lab, one.address) for one in (holder, newcomer)} == {f"twin.{ZONE}", f"twin-2.{ZONE}"})


def test_a_new_leader_looks_for_the_holder_and_a_node_alone_tells_the_name(lab, client):
    holder, newcomer = client("heir"), client("heir")
    holder.get()
    leader = lab.nodes[lab.nodes[1].status()["leader"]]
    newcomer.get()
    leader.kill(at_once=True)
    try:
        assert leads_to(lab, "heir", newcomer.address)
        second = next(node for node in lab.nodes.values() if node.is_running() and node.address != newcomer.server)
        second.kill()
        assert newcomer.call("wish").renew(30).options[HOST_NAME] == b"heir"
    finally:
        for node in lab.nodes.values():
            if not node.is_running():
                node.start()
