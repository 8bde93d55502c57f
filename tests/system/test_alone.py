"""The last node of a pair shows the clients that it has served alone, wherever it shows the stored ones."""
import json
import re
import socket
import time

import faults
from browser import Browser
from conftest import ask_for_text, usual_lab
from dhcp6 import fqdn
from https import add_tokens
from lab import LAN, LAN6, PATIENCE_S, wait_for
from names import NamedClient
from pair import cut_power, is_recorded, reunite, spares_of
from rawclient import RELEASE
from rawclient6 import Cable, Client6

SETTINGS = f"""\
networks:
  - name: lan
    subnets: [{{subnet: {LAN}.0/24, conflict-detection: no, pools: [{{range: {LAN}.100-{LAN}.199}}]}}]
    ipv6: {{subnets: [{{subnet: "{LAN6}::/64", range: "::100-::163"}}]}}
"""
WEEK_MS = 7 * 86400 * 1000


def get(node, path):
    return json.loads(ask_for_text(node, "GET", path)[2])


def sql(node, query):
    return json.loads(node.ctl("sql", "--json", query))


def rows_without_times(node):
    rows = sql(node, "select * from active_leases order by 1") + sql(node, "select * from active_leases6")
    return [{key: value for key, value in row.items() if "_at" not in key and "_until" not in key} for row in rows]


def assert_shown(node, addresses):
    for name, address in addresses.items():
        for term in (name, address):
            found, = get(node, f"/v1/machines?search={term}")["machines"]
            assert (found["name"], found["online"], found["refused"]) == (name, True, None)
            assert {name, address} <= set(node.ctl("who", term).split())
        assert get(node, f"/v1/leases/{address}")["hostname"] == name
    assert {row["hostname"]: row["address"] for row in rows_without_times(node)} == addresses
    listed, = get(node, "/v1/networks")["networks"]
    map4, map6 = get(node, "/v1/networks/lan/map"), get(node, "/v1/networks/lan/map6")["pools"][0]
    assert listed["used"] == map4["used"] == map4["cells"].count("u") == 2
    assert listed["ipv6"]["used"] == map6["used"] == map6["cells"].count("u") == sum(map6["counts"]) == 1
    assert node.status()["n_waiting"] == 0


def test_the_last_node_shows_its_clients_also_after_a_restart_a_week_later():
    with usual_lab(nodes=2, families="46") as lab:
        lab.start(SETTINGS)
        dead, last = lab.nodes.values()
        add_tokens(last)
        desk = lab.add_client("desk", "02:00:00:00:aa:01")
        known, new, guest = (NamedClient(lab, desk, name) for name in ("known", "newcomer", "guest"))
        known.get()
        cut_power(lab)
        last.start()
        assert new.obtain(2 * PATIENCE_S, retry=0.25)
        assert re.search(r'NO_MAJORITY"\S* [1-9]', ask_for_text(last, "GET", "/metrics")[2]), "it is refused at first"
        n = get(last, "/v1/machines")["total"]  # from here on, the lease cache has to follow
        with Cable(lab, desk) as cable:
            address6, = Client6(cable, extra=[fqdn("sixth")]).obtain().addresses
        guest.get()
        assert get(last, "/v1/machines")["total"] == n + 2
        guest.new_transaction()
        guest.send(RELEASE, [(54, socket.inet_aton(guest.server))], ciaddr=guest.address, source=guest.address)
        assert wait_for(lambda: get(last, "/v1/machines")["total"] == n + 1)
        addresses = {"known": known.get().yiaddr, "newcomer": new.address, "sixth": address6}
        assert_shown(last, addresses)
        assert last.sql("select hostname from leases") == [("known",)], "the file has only what a majority has stored"

        with Browser(last.namespace, lab.folder) as page:
            page.enter(last, "admin")
            page.sees(f"\n{spares_of(last)} free\n", "More become free when node 1 is back.")
            page.photograph("alone-home")
            page.go(f"address/{new.address}")
            page.sees(f"Until the other nodes are back, this one has {spares_of(last)} addresses for new clients.", "newcomer")
            page.looks_right("alone-network")
            page.click("newcomer")
            page.sees(f"Got {new.address} from node 2")
            page.misses("gets none")

        last.kill()
        faults.make_skewable(lab, last)
        faults.set_skew(last, WEEK_MS)
        last.start()
        assert known.obtain(2 * PATIENCE_S, retry=0.25)
        assert_shown(last, addresses)
        renewed = get(last, f"/v1/leases/{known.address}")["renewed_at_ms"]
        assert abs(renewed - WEEK_MS - 1000 * time.time()) < 600_000

        shown = rows_without_times(last)
        faults.set_skew(last, 0)
        reunite(lab)
        assert is_recorded(dead, [new]) and wait_for(lambda: last.status()["holds"]["unrecorded"] <= 1)
        assert [row for row in rows_without_times(last) if row["hostname"] != "known"] == \
            [row for row in shown if row["hostname"] != "known"]
