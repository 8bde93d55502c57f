"""The review calls a change harmful exactly if it hurts clients: random changes by every path, judged on the wire.

After each change, every client renews and starts anew, in both families. Usually the seeds are fixed. With
LEASEHOLD_ROUNDS, it makes so many changes from the seed of the run."""
import collections
import copy
import json
import os

import pytest
from browser import Browser
from chance import SEED, chance
from commands import ctl
from conftest import ask_for_text, no_crash, usual_lab
from dhcp6 import INFORMATION_REQUEST, REBIND, REQUEST as REQUEST6, SOLICIT, duid_ll, ia_na, ia_pd, oro, u16s
from https import JSON, add_tokens
from kea_api import basic, ids, post
from lab import LAN, LAN6
from rawclient import ACK, DISCOVER, OFFER, REQUEST, RawClient
from rawclient6 import Cable, Client6
from relayed import packed
from reservation_page import choose

ROUNDS = int(os.environ.get("LEASEHOLD_ROUNDS", 20))
SEEDS = [SEED] if "LEASEHOLD_ROUNDS" in os.environ else ["1", "2"]
MACS = [f"02:00:0{n % 3}:00:00:0{n}" for n in range(8)]
PHONES = MACS[:3]
EDIT = JSON | {"If-Match": "*"}
OF_CLIENTS = {"clients-unserved", "pool-too-small", "option-lost"}

# The first value is that of the beginning.
CHOICES = {
    "pool": [(100, 119), (100, 107), (103, 108), (130, 133), (130, 149), None],
    "pool is for": [None, "phones", "listed"],
    "phones' pool": [None, (160, 161), (160, 169)],
    "routers": ["subnet", "pool", "phones", "network", None],
    "domain-name-servers": ["network", "pool", "phones", "subnet", None],
    "on-move": ["nak", "keep"],
    "blocked class": [None, "phones", "listed"],
    "listed": [MACS[4:6], MACS[5:], MACS[1:]],
    "written": [[], MACS[6:7], MACS[6:]],
    "pool6": [(0x100, 0x1ff), (0x100, 0x107), (0x200, 0x204), None],
    "pool6 is for": [None, "phones"],
    "prefixes": [48, 53, 54, None],
    "dns-servers": ["ipv6", "phones", None],
}


def host(mac):
    return f"{LAN}.{10 + MACS.index(mac)}"


def settings_of(c):
    def options(scope):
        return {name: [f"{LAN}.254"] for name in ("routers", "domain-name-servers") if c[name] == scope}

    def options6(scope):
        return {"dns-servers": [f"{LAN6}::53"]} if c["dns-servers"] == scope else {}

    def pool(ends, only_for, text, **more):
        more |= {"classes": [only_for]} if only_for else {}
        return [{"range": "-".join(map(text.format, ends)), **more}] if ends else []

    # Of two pools for its classes a client may get either, and then no review can tell what it gets.
    of_phones = options("pool") if c["pool is for"] else {}
    classes = [{"name": "phones", "match": {"vendor-class": "phone"}, "options": options("phones") | options6("phones")},
               {"name": "listed", "match": {"any": [{"hw-address-prefix": mac} for mac in c["listed"]]}}]
    subnet = {"subnet": f"{LAN}.0/24", "conflict-detection": False, "options": options("subnet"),
              "pools": pool(c["pool"], c["pool is for"], LAN + ".{}", options=options("pool"))
              + pool(c["phones' pool"], "phones", LAN + ".{}", options=of_phones),
              "reservations": [{"hw-address": mac, "address": host(mac)} for mac in c["written"]]}
    ipv6 = {"subnets": [{"subnet": f"{LAN6}::/64", "pools": pool(c["pool6"], c["pool6 is for"], "::{:x}")}],
            "delegation": [{"prefix": f"2001:db8:8000::/{c['prefixes']}", "length": 56}] if c["prefixes"] else [],
            "options": options6("ipv6")}
    return json.dumps({"without-quorum": "renew",
                       "classes": [one | {"block": c["blocked class"] == one["name"]} for one in classes],
                       "networks": [{"name": "lan", "on-move": c["on-move"], "options": options("network"), "subnets": [subnet],
                                     "ipv6": ipv6}]}, indent=1)


class Host4:
    """`has` is what its last answer gave it, and `address` its lease."""

    def __init__(self, lab, namespace, mac):
        self.mac, self.name, self.has, self.address, self.offer = mac, f"{mac} IPv4", set(), None, None
        self.raw = RawClient(lab, namespace, bytes.fromhex(mac.replace(":", "")))
        self.raw.extra = [(55, bytes([1, 3, 6]))] + [(60, b"phone")] * (mac in PHONES)

    def send(self, step):
        if step != "request":
            self.raw.new_transaction()
        if step == "renew":
            self.raw.send(REQUEST, ciaddr=self.address, source=self.address, broadcast=True)
        elif step == "search":
            self.raw.send(DISCOVER, broadcast=True)
        elif self.offer:
            self.raw.send(REQUEST, [(50, packed(self.offer.yiaddr)), (54, self.offer.options[54])], broadcast=True)

    def read(self):
        reply = None
        self.raw.socket.setblocking(False)
        try:
            while True:
                reply = self.raw._parse(self.raw.socket.recv(2048)) or reply
        except BlockingIOError:
            self.offer = reply if reply and reply.type == OFFER else None
        if not reply or reply.type != ACK:
            return None, set()
        return reply.yiaddr, {"service"} | {what for code, what in ((3, "gateway"), (6, "DNS")) if code in reply.options}


class Host6:
    """Like Host4, for one IA."""

    def __init__(self, cable, mac, ia):
        self.mac, self.name, self.has, self.address, self.ia, self.offer = mac, f"{mac} {ia.__name__}", set(), None, ia, None
        octets = bytes.fromhex(mac.replace(":", ""))
        vendor = [(16, bytes(4) + u16s(5) + b"phone")] * (mac in PHONES)
        self.raw = Client6(cable, duid_ll(octets), octets, extra=[oro(23), *vendor])

    def send(self, step):
        self.raw.new_transaction()
        if step == "renew":
            self.raw.send(REBIND, self.ia(1, self.address))
        elif step == "search":
            self.raw.send(SOLICIT, self.ia(1))
        elif self.offer:
            self.raw.send(REQUEST6, self.ia(1, self.offer))

    def read(self):
        reply = self.raw.receive(0)
        given = reply.addresses + reply.prefixes if reply else []
        self.offer = given[0] if given else None
        return (self.offer, {"service"} | ({"DNS"} if reply.get(23) else set())) if given else (None, set())


class Site:
    def __init__(self, lab, cable):
        self.node, self.cable = lab.nodes[1], cable
        self.hosts = [Host4(lab, cable.namespace, mac) for mac in MACS]
        self.hosts += [Host6(cable, mac, ia_na if n % 3 else ia_pd) for n, mac in enumerate(MACS)]
        self.hosts += [Host6(cable, mac, ia_na if n % 3 == 0 else ia_pd) for n, mac in enumerate(MACS[:4])]
        self.marker = Client6(cable)
        self.state = {"settings": {key: values[0] for key, values in CHOICES.items()}, "rows": {}, "blocks": set()}
        assert self.api("PUT", "/v1/settings?force=yes", settings_of(self.state["settings"]), EDIT)[0] == 200
        assert self.marker.ask(INFORMATION_REQUEST)  # the socket for IPv6 is open
        self.backups, self.neighbours = [], {}

    def api(self, method, path, body=None, headers=JSON):
        status, _, text = ask_for_text(self.node, method, path, json.dumps(body) if isinstance(body, dict) else body, headers)
        return status, json.loads(text)

    def exchange(self, hosts, step):
        """What each has got. Silence is certain once two later changes have passed the log, and a later answer the cable."""
        if not hosts:
            return []
        for one in hosts:
            one.send(step)
        for label in ("a", ""):
            assert self.api("PUT", "/v1/labels/hw-address/02:ff:00:00:00:00", {"label": label})[0] == 200
        assert self.marker.ask(INFORMATION_REQUEST)
        return [one.read() for one in hosts]

    def let_run_out(self, one):
        self.api("POST", f"/v1/leases/{one.address.replace('/', '_')}:release", {"force": True})
        one.address = None

    def start_anew(self, hosts):
        self.exchange(hosts, "search")
        for one, (address, has) in zip(hosts, self.exchange(hosts, "request")):
            if one.address and one.address != address:
                self.let_run_out(one)
            if isinstance(one, Host4) and address and self.neighbours.get(address) != one.mac:  # it answers no ARP
                self.node.lab.ip(self.node.namespace, "neighbour", "replace", address, "lladdr", one.mac, "dev", "lan0")
                self.neighbours[address] = one.mac
            one.address, one.has = address, has

    def find_hurt(self, named):
        """What each client loses. The named ones ask first, and new ones last."""
        present = [one for one in self.hosts if one.address]
        had, hurt = {one: one.has for one in present}, collections.defaultdict(set)
        for one, (address, has) in zip(present, self.exchange(present, "renew")):
            if address == one.address:
                hurt[one] |= had[one] - has
            else:
                self.let_run_out(one)
        self.start_anew([one for one in present if one.address and one.mac not in named])
        self.start_anew([one for one in present if one.mac in named])
        self.start_anew([one for one in present if not one.address])
        self.start_anew([one for one in self.hosts if one not in present])
        return {one: lost for one in present if (lost := hurt[one] | had[one] - one.has)}

    # Each change alters `state`, and returns its request.

    def change_settings(self):
        for key in chance.sample(sorted(CHOICES), chance.choice((1, 1, 2))):
            self.state["settings"][key] = chance.choice(CHOICES[key])
        return "PUT", "/v1/settings", settings_of(self.state["settings"]), EDIT

    def mend_settings(self):
        self.state["settings"] |= {key: values[0] for key, values in CHOICES.items() if chance.random() < 0.8}
        return self.change_settings()

    def new_rows(self, n):
        free = [mac for mac in MACS[:6] if mac not in self.state["rows"]]
        rows = [{"hw-address": mac, **chance.choice(({"address": host(mac)}, {"subnet": f"{LAN}.0/24"})),
                 **chance.choice(({}, {"classes": ["phones"]}, {"classes": ["listed"]},
                                  {"options": {"routers": {"send": False}}}))}
                for mac in chance.sample(free, min(n, len(free)))]
        self.state["rows"] |= {row["hw-address"]: row for row in rows}
        return rows

    def add_reservation(self):
        return (rows := self.new_rows(1)) and ("POST", "/v1/reservations", rows[0])

    def import_reservations(self):
        return (rows := self.new_rows(3)) and ("POST", "/v1/reservations:import", {"reservations": rows})

    def remove_reservation(self):
        rows = [row for row in self.state["rows"].values() if "address" in row]
        return rows and ("DELETE", f"/v1/reservations/{self.state['rows'].pop(chance.choice(rows)['hw-address'])['address']}")

    def remove_reservations(self):
        self.state["rows"] = {}
        return "POST", "/v1/reservations:remove?origin=command"

    def use_kea(self):
        mac, subnet = chance.choice(MACS[:6]), ids(self.node, 4)[f"{LAN}.0/24"]
        if self.state["rows"].pop(mac, None):
            return "KEA", "reservation-del", {"subnet-id": subnet, "identifier-type": "hw-address", "identifier": mac}
        self.state["rows"][mac] = {"hw-address": mac, "address": host(mac), "by": "Kea"}
        return "KEA", "reservation-add", {"reservation": {"subnet-id": subnet, "hw-address": mac, "ip-address": host(mac)}}

    def block(self):
        held = [f"address/{one.address}" for one in self.hosts if one.address and "/" not in one.address]
        block = chance.choice([f"hw-address/{chance.choice(MACS)}", f"hw-prefix/02:00:0{chance.randrange(4)}",
                               *chance.sample(held, min(1, len(held)))])
        self.state["blocks"].add(block)
        return "PUT", f"/v1/blocks/{block}", {}

    def unblock(self):
        self.state["blocks"] = set()
        return "POST", "/v1/blocks:remove?author=*"

    def revert(self):
        image, state = chance.choice(self.backups)
        self.state = copy.deepcopy(state)
        return "POST", "/v1/snapshot:revert", image, {}

    def save(self, path):
        self.node.ctl("snapshot", "save", str(path), "--force")
        self.backups.append((path.read_bytes(), copy.deepcopy(self.state)))

    def make(self, method, path, *more):
        """Makes the change, by force if need be. Returns its harms."""
        if method == "KEA":
            body = json.dumps({"command": path, "arguments": more[0]})
            answer = post(self.node, body, JSON | basic(self.node.tokens["operate"]))
            assert answer[2][0]["result"] == 0, answer
            return []
        status, answer = self.api(method, path, *more)
        harms = answer["harms"] if status == 409 and "harms" in answer else []
        if harms:
            status, answer = self.api(method, f"{path}{'&' if '?' in path else '?'}force=yes", *more)
        assert status == 200, answer
        return harms

    def named_since(self, before):
        old, new = before["settings"], self.state["settings"]
        blocked = {block.partition("/")[2] for block in self.state["blocks"]}
        return ({mac for mac in MACS if before["rows"].get(mac) != self.state["rows"].get(mac)}
                | {one.mac for one in self.hosts if blocked & {one.mac, one.address}}
                | {mac for mac in MACS if f"address/{host(mac)}" in before["blocks"] ^ self.state["blocks"]}
                | set(old["written"]) ^ set(new["written"]) | set(old["listed"]) ^ set(new["listed"])
                | set(new["listed"] if old["blocked class"] != "listed" == new["blocked class"] else []))


PATHS = {Site.change_settings: 8, Site.mend_settings: 4, Site.add_reservation: 2, Site.import_reservations: 1,
         Site.remove_reservation: 1, Site.remove_reservations: 1, Site.use_kea: 1, Site.block: 2, Site.unblock: 2, Site.revert: 2}


@pytest.fixture
def lab():
    with usual_lab(1, "46") as made:
        made.start()
        add_tokens(made.nodes[1])
        yield made
        no_crash(made)


@pytest.mark.parametrize("seed", SEEDS)
def test_a_change_is_harmful_exactly_if_it_hurts_a_client_that_it_does_not_name(lab, tmp_path, seed):
    chance.seed(seed)
    with Cable(lab, lab.add_client("room", "02:ff:00:00:00:01")) as cable:
        site, seen = Site(lab, cable), collections.Counter()
        site.start_anew(site.hosts)
        assert not [one.name for one in site.hosts if not {"service", "DNS"} <= one.has]
        assert site.exchange(site.hosts, "renew") == [(one.address, one.has) for one in site.hosts]
        plan = [*PATHS, *chance.choices(list(PATHS), PATHS.values(), k=ROUNDS - len(PATHS))]
        chance.shuffle(plan)
        for n, change in enumerate(plan):
            if n % 10 == 0:
                site.save(tmp_path / "backup")
            before = copy.deepcopy(site.state)
            request = change(site)
            named = site.named_since(before)
            harms = site.make(*request) if request else []
            hurt = site.find_hurt(named)
            story = f"change {n}, {change.__name__}: from {before} to {site.state}: {harms}, {[(h.name, hurt[h]) for h in hurt]}"
            assert {harm["kind"] for harm in harms} <= OF_CLIENTS, story
            assert harms or {one.mac for one in hurt} <= named, story
            # A subnet must keep its options also for the clients to come.
            assert hurt or all("if they need none" in harm["text"] for harm in harms), story
            assert not harms or change in (Site.change_settings, Site.mend_settings, Site.revert) or "prefix" in request[1], story
            seen["harmful" if harms else "meant" if hurt else "harmless"] += 1
        print(dict(seen))


def test_the_dialogs_and_commands_tell_what_the_review_has_found(lab):
    with Cable(lab, lab.add_client("room", "02:ff:00:00:00:01")) as cable, Browser(lab.nodes[1].namespace, lab.folder) as page:
        site = Site(lab, cable)
        site.state["settings"] |= {"pool": (100, 106), "written": MACS[7:]}
        assert not site.make("PUT", "/v1/settings", settings_of(site.state["settings"]), EDIT)
        for mac, address in ((MACS[0], host(MACS[0])), (MACS[1], f"{LAN}.100")):
            assert not site.make("POST", "/v1/reservations", {"hw-address": mac, "address": address})
        site.start_anew(site.hosts[:len(MACS)])
        effect = ["1 lease ends, and its client gets no other address",
                  "1 lease ends at its next renewal, and its client gets another address", "1 lease is renewed as before"]
        assert ctl(site.node, "reservation", "remove", "--where", "network=lan", "--dry-run")[1].splitlines()[-3:] == effect
        code, _, said = ctl(site.node, "block", "add", "--hw-prefix", "02:00:01")
        assert code == 1 and "the clients of 3 leases would get no answer" in said and "--force" in said

        page.enter(site.node, "admin", "networks/lan")
        page.click("Its clients")
        page.click("Change all 8")
        page.click("Remove their reservations")
        page.sees("Remove 3 reservations", *effect)
        page.looks_right("outcome-effect")
        page.click("Cancel")

        page.go("machines")
        choose(lab, page, f'ip;mac;options\n{LAN}.50;02:00:09:00:00:00;{{"routers": "10.9.9.1"}}\n'.encode())
        page.sees("Import 1 reservation", "In line 2, the gateway 10.9.9.1 is not a host of the subnet")
        page.press("Import")
        page.sees("1 reservation is imported.")

        page.go("machines?show=blocked")
        page.click("Add a block")
        page.choose("What", "MACs that begin with")
        page.type("Which", "02:00:01")
        page.press("Block")
        page.sees("This change is harmful", "The clients of 3 leases would get no answer when they renew.")
        page.looks_right("outcome-harm")
        assert not site.node.sql("select 1 from blocks")
        page.click("Make the change")
        page.sees("02:00:01 is blocked.")
        assert {one.mac for one in site.find_hurt(set())} == set(MACS[1::3])

        lifted = site.api("DELETE", "/v1/blocks/hw-prefix/02:00:01")[1]
        site.start_anew([one for one in site.hosts if not one.address])
        assert [harm["kind"] for harm in site.make("POST", "/v1/undo", lifted)] == ["clients-unserved"]
