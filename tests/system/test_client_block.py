"""A client is blocked by all its identifiers, as one block. Hosts that share one with it stay served."""
import contextlib
import json
from concurrent.futures import ThreadPoolExecutor

import pytest
from api_socket import call
from browser import Browser
from conftest import offline_ca_lab
from https import offer
from lab import wait_for
from rawclient import DISCOVER, RawClient, new_mac

SETTINGS = """\
networks:
  - name: lan
    subnets: [{subnet: 192.168.77.0/24, pools: [{range: 192.168.77.100-192.168.77.200}]}]
"""


class Site:
    def __init__(self, lab):
        self.lab, self.node, self.cable = lab, lab.nodes[1], lab.add_client("cable", None)

    def client(self, mac, client_id=None, name=None):
        made = RawClient(self.lab, self.cable, mac, client_id)
        made.extra = [(12, name.encode())] if name else []
        return contextlib.closing(made)

    def boot(self, *who):
        with self.client(*who) as client:
            return client.obtain().yiaddr

    def boot_clones(self, first, second):
        """Their addresses. The first answers the node's probe, or the second would pass for its new card."""
        with self.client(*first) as one, ThreadPoolExecutor() as pool:
            address, other = one.obtain().yiaddr, pool.submit(self.boot, *second)
            while not other.done():
                one.receive(0.1)
        assert other.result() != address
        return address, other.result()

    def is_refused(self, mac, client_id=None):
        with self.client(mac, client_id) as client:
            return wait_for(lambda: client.send(DISCOVER) or ("BLOCKED", False) in [
                (r["reason"], r["cause_gone"]) for r in call(self.node, "GET", f"/v1/history?who={mac.hex(':')}")["refused"]])

    def block(self, address, *more):
        """What is blocked, and what is left out."""
        listed = json.loads(self.node.ctl("lease", "block", address, "--json", *more))["identifiers"]
        return [{one["value"] for one in listed if bool(one["shared_with"]) == is_shared} for is_shared in (False, True)]

    def rows(self):
        return {value: rest for value, *rest in self.node.sql("select value, comment, block_id from blocks")}


@pytest.fixture(scope="module")
def running():
    with offline_ca_lab(nodes=1) as lab:
        offer(lab.nodes[1])
        lab.start(SETTINGS)
        yield Site(lab)


@pytest.fixture
def site(running):
    yield running
    running.node.ctl("block", "remove", "--where", "origin=command", "--yes", check=False)
    assert running.rows() == {}


def texts(*macs):
    return {mac.hex(":") for mac in macs}


def with_duid(duid, iaid):
    return b"\xff" + iaid.to_bytes(4, "big") + duid


def new_duid():
    return b"\0\2" + new_mac()


def laptop(site, address):
    """It has a lease by cable, and a reservation that has its Wi-Fi too."""
    cable, wifi, own = new_mac(), new_mac(), b"\0pc-" + new_mac()
    call(site.node, "POST", "/v1/reservations", {"hw-address": [cable.hex(":"), wifi.hex(":")], "address": address})
    assert site.boot(cable, own, "Ноутбук") == address
    return cable, wifi, own


def test_the_block_has_the_reservation_and_the_client_id_and_is_lifted_as_one(site):
    cable, wifi, own = laptop(site, "192.168.77.20")
    everything = texts(cable, wifi) | {own.hex()}
    assert site.block("192.168.77.20", "--dry-run") == [everything, set()] and site.rows() == {}
    assert site.block("192.168.77.20", "--comment", "stolen") == [everything, set()]
    rows = site.rows()
    assert set(rows) == everything and len({tuple(row) for row in rows.values()}) == 1
    assert site.is_refused(wifi) and site.is_refused(new_mac(), own)
    assert call(site.node, "POST", f"/v1/machines/{wifi.hex(':')}:block")["unchanged"]

    lifted = call(site.node, "DELETE", f"/v1/blocks/client-id/{own.hex()}")
    assert site.rows() == {}
    call(site.node, "POST", "/v1/undo", {"undo": lifted["undo"]})
    assert site.rows() == rows
    site.node.ctl("block", "remove", "--where", f"hw-address={wifi.hex(':')}", "--yes")
    assert site.rows() == {}


def test_two_cards_with_one_duid_are_one_host(site):
    cable, wifi, duid = new_mac(), new_mac(), new_duid()
    address = site.boot(cable, with_duid(duid, 1), "pc")
    site.boot(wifi, with_duid(duid, 2), "PC.corp.example")
    assert site.block(address) == [texts(cable, wifi) | {duid.hex()}, set()]
    call(site.node, "POST", f"/v1/machines/{cable.hex(':')}:unblock")
    assert site.rows() == {}


def test_what_a_clone_has_too_is_left_out(site):
    duid, other_duid = new_duid(), new_duid()
    for ids, names, own, shared in [
            ([b"\0image", b"\0image"], [None, None], set(), {b"\0image".hex()}),
            ([with_duid(duid, 1)] * 2, ["vm", "vm"], set(), {duid.hex(), with_duid(duid, 1).hex()}),
            ([with_duid(other_duid, n) for n in (1, 2)], ["web", "db"], {with_duid(other_duid, 1).hex()}, {other_duid.hex()})]:
        first, second = ((new_mac(), *rest) for rest in zip(ids, names))
        address, taken = site.boot_clones(first, second)
        assert site.block(address) == [texts(first[0]) | own, shared]
        assert site.is_refused(*first[:2]) and site.boot(*second) == taken


def test_a_host_behind_a_repeater_is_blocked_alone(site):
    repeater, tv, phone = new_mac(), b"\1" + new_mac(), b"\1" + new_mac()
    address, _ = site.boot(repeater, tv, "tv"), site.boot(repeater, phone, "phone")
    assert site.block(address) == [{tv.hex()}, texts(repeater)]


def test_the_page_shows_the_list_first_and_tells_of_a_block_that_has_gaps(site):
    cable, wifi, own = laptop(site, "192.168.77.21")
    site.node.ctl("block", "add", "--hw-address", cable.hex(":"), "--comment", "stolen")
    clone, duid = new_mac(), new_duid()
    site.boot_clones(*((mac, with_duid(duid, 1), "Склад-ПК") for mac in (new_mac(), clone)))
    with Browser(site.node.namespace, site.lab.folder) as page:
        page.enter(site.node, "operate")
        page.go(f"machine/{cable.hex(':')}")
        page.sees("It is blocked only in part.", wifi.hex(":"), own.hex())
        page.looks_right("block-in-part")
        page.click("Block the rest")
        page.sees("by any of these")
        page.looks_right("block-list")
        page.field("Why?").send_keys("\n")
        page.sees("Ноутбук is blocked.", "It gets no address.", "stolen")
        page.looks_right("block-whole")
        assert len(site.rows()) == 3 and site.is_refused(wifi)
        page.click("Unblock")
        page.sees("Ноутбук is unblocked.", "That cause is gone")
        page.looks_right("block-lifted")
        assert site.rows() == {}
        page.go(f"machine/{clone.hex(':')}")
        page.click("Block")
        page.sees("Left out", duid.hex())
        page.looks_right("block-clone")
