"""What operators see of the address lists: the page from the first list on, the alerts, and the limit of a department's role."""
import json
import re
import time

import pytest
from browser import MARKUP, Browser, Keys
from conftest import ask_for_text, no_crash, offline_ca_lab
from dns_servers import add_host, dig
from https import JSON, ask, offer
from lab import LAN, wait_for
from openapi import check

ROUTER, BACKUP = f"{LAN}.254", f"{LAN}.253"
BOSS, ROAMER, GUEST, ABSENT = (f"02:00:00:00:00:0{n}" for n in (1, 2, 3, 6))
BOSS_ID = "ff:00:00:00:01:00:04:0b:05"
OFFICE = f"""\
networks:
  - name: lan
    subnets:
      - subnet: {LAN}.0/24
        pools: [{{range: {LAN}.100-{LAN}.200}}]
        options: {{routers: [{ROUTER}]}}
    ipv6: {{subnets: [{{subnet: "2001:db8:1::/64"}}]}}
"""
SECRET = "the-secret-of-this-test"
LISTS = f"""\
address-lists:
  routers: [{ROUTER}]
  secret: {SECRET}
  lists: [{{name: admins, tag: admins}}, {{name: all, networks: lan}}]
"""


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab(nodes=2, has_defaults=True) as made:
        made.node = made.nodes[1]
        offer(made.node)
        made.start(OFFICE)
        made.router = add_host(made, "router", ROUTER)
        yield made
        no_crash(made)


def get(node, path):
    code, headers, text = ask_for_text(node, "GET", f"/v1/{path}")
    assert code == 200, text
    check("GET", f"/v1/{path}", code, headers, text)
    return json.loads(text)


def fetch(lab, node, one):
    return [record.value for record in dig(lab.router, node.address, one["dns_name"]).records]


def alerts(node):
    return [a["text"] for a in get(node, "status")["alerts"] if a["place"] == "lists"]


def add_list(page, name):
    page.type("Name", name + Keys.ENTER)
    page.sees("Add the list: No client loses its address")
    page.press("Apply")


def test_a_browser_is_enough_from_the_first_list_to_the_last(lab):
    node = lab.node
    node.ctl("reservation", "add", f"{LAN}.9", "--hw-address", BOSS, "--comment", MARKUP, "--tag", "floor-2")
    with Browser(node.namespace, lab.folder) as page:
        page.enter(node, "admin")
        page.press("Address lists")
        page.sees("There is no address list")
        page.press("Add a list")
        assert page.field("Routers").get_attribute("value") == ROUTER
        page.looks_right("lists-first")
        add_list(page, 'Начальство "$1"')
        page.sees("It has no members.", f"The router {ROUTER} has not been seen to fetch it.", "name=lists.internal")
        assert re.search(r"secret: \"?[0-9a-f]{32}\b", get(node, "settings")["source"])
        page.press("Add a list")
        page.choose("Members", "All clients of lan")
        add_list(page, "leased")
        page.sees("All clients of lan.")

        page.go(f"machine/{BOSS}")
        page.press("Change")
        page.on(".on-lists input", lambda box: box.click())
        page.looks_right("lists-reservation")
        page.press("Change")
        page.sees("The reservation is changed.")
        first = get(node, "lists")["lists"][0]
        assert wait_for(lambda: node.sql("select tags from reservations") == [(f"floor-2 {first['tag']}",)])
        assert wait_for(lambda: fetch(lab, node, first) == [f"{LAN}.9"])
        page.open(node, f"machine/{BOSS}")
        page.sees('Начальство "$1", leased')
        page.looks_right("lists-client")

        page.go("lists")
        page.sees(f"The router {ROUTER} fetched it", MARKUP, "/ipv6 firewall address-list add list=leased address=")
        page.looks_right("lists")
        assert first["routeros"] is None and "--charset" in node.ctl("lists")
        page.click("Connect a router to it")
        page.press("Choose its encoding")
        page.sees(r"Нача = \CD\E0\F7\E0")
        page.on("[id='choice-windows-1251']", lambda choice: choice.click())
        page.looks_right("lists-encoding")
        page.press("Show the lines")
        entry = rf' firewall address-list add list="\CD\E0\F7\E0\EB\FC\F1\F2\E2\EE \"\$1\"" address={first["dns_name"]} '
        page.sees(f"/ip{entry}comment=Leasehold", f"/ipv6{entry}comment=Leasehold")
        page.looks_right("lists-lines")
        assert r' list="\D0\9D' in get(node, "lists?charset=utf-8")["lists"][0]["routeros"][0]
        page.press("Change the routers")
        page.type("Routers", f"{ROUTER}, {BACKUP}" + Keys.ENTER)
        page.press("Apply")
        page.sees(f"The router {BACKUP} has not been seen")
        for left in ["leased"], []:
            page.press("Remove")
            page.sees("Remove its lines from the routers too.")
            page.press("Apply")
            page.misses("Remove its lines from the routers too.", "Начальство")
            assert [one["name"] for one in get(node, "lists")["lists"]] == left
        page.sees("There is no address list")
        assert get(node, "settings")["source"] == OFFICE
        assert not page.complaints()
    node.ctl("reservation", "remove", f"{LAN}.9")


def test_every_node_knows_what_a_router_has_fetched_from_another(lab):
    one, two = lab.nodes[1], lab.nodes[2]
    lab.apply(OFFICE + LISTS)
    assert wait_for(lambda: all(each["members"] is not None for each in get(two, "lists")["lists"]))
    assert alerts(one) == alerts(two) == []  # the router still has time
    admins, everybody = get(one, "lists")["lists"]

    def is_told(*starts):
        return all([text.split(" for 10 s;")[0] for text in alerts(node)] == list(starts) for node in (one, two))

    lab.apply(OFFICE + LISTS + "  reuse-delay: 10s\n")
    assert wait_for(lambda: is_told(f"the router {ROUTER} has not fetched any address list"), 60)
    assert wait_for(lambda: fetch(lab, one, admins) and is_told(f"the router {ROUTER} has not fetched the address list all"), 60)
    assert wait_for(lambda: fetch(lab, one, admins) and fetch(lab, two, everybody) and is_told(), 60)
    printed = two.ctl("lists")
    assert printed.count(f"{ROUTER} fetched it ") == 2 and admins["dns_name"] in printed
    for text in two.ctl("status", "--json"), two.ctl("events", "--json"), json.dumps(get(two, "activity")), two.log_text():
        assert SECRET not in text and admins["dns_name"] not in text


def host(last, mac, **more):
    return {"address": f"{LAN}.{last}", "hw-address": mac, **more}


def leases(address, mac):
    client = {"duid": "00030001" + mac.replace(":", ""), "iaid": 1} if ":" in address else {}
    return {"leases": [{"address": address, "hw_address": mac, "expires_at_ms": int(time.time() + 3600) * 1000, **client}]}


ADMIN = {"tags": ["admins"]}
REFUSED = [
    ("POST", "/v1/reservations", host(12, GUEST, **ADMIN)),
    ("PUT", f"/v1/reservations/{LAN}.11", host(11, "02:00:00:00:00:04", **ADMIN)),
    ("PUT", f"/v1/reservations/{LAN}.9", host(9, BOSS)),
    ("PUT", f"/v1/reservations/{LAN}.9", host(9, GUEST, **ADMIN)),
    ("PUT", f"/v1/reservations/{LAN}.9", host(12, BOSS, **ADMIN)),
    ("PUT", f"/v1/reservations/{LAN}.9", host(9, BOSS, address6="2001:db8:1::9", **ADMIN)),
    ("DELETE", f"/v1/reservations/{LAN}.9", None),
    ("POST", "/v1/reservations:remove?tag=admins&network=lan", None),
    ("POST", "/v1/reservations:import", {"reservations": [host(12, GUEST, **ADMIN)]}),
    ("POST", "/v1/undo", {"undo": [{"reservation": "00000000000000aa", "before": host(12, GUEST, **ADMIN)}]}),
    # Each of these would take the place of a listed reservation.
    ("POST", "/v1/reservations", host(12, ROAMER)),
    ("POST", f"/v1/leases/{LAN}.110:make-static", None),
    ("POST", "/v1/reservations", {"address": f"{LAN}.12", "client-id": f"01:{BOSS}"}),
    ("POST", "/v1/reservations", {"address": f"{LAN}.12", "client-id": BOSS_ID}),
    ("POST", "/v1/reservations", {"address6": "2001:db8:1::12", "hw-address": BOSS}),
    # A lease would bring its address onto the list.
    ("POST", "/v1/leases:import", leases(f"{LAN}.120", ABSENT)),
    ("POST", "/v1/leases:import", leases("2001:db8:1::120", BOSS)),
]


def test_a_limited_role_does_not_decide_who_is_on_a_list(lab):
    node = lab.node
    lab.apply(OFFICE + LISTS)
    limited, operator = ({"Authorization": "Bearer " + node.ctl("token", "add", name, "--role", "operate", *more).strip()}
                         for name, more in (("desk", ["--networks", "lan"]), ("boss", [])))

    def send(headers, method, path, body):
        status, _, said = ask(node, method, path, body=body and json.dumps(body), headers={**JSON, **headers})
        return status, said

    own = leases(f"{LAN}.9", BOSS)
    own["leases"][0]["client_id"] = BOSS_ID
    for path, body in (("reservations", host(9, BOSS, **ADMIN)), ("reservations", {"hw-address": ROAMER, **ADMIN}),
                       ("reservations", {"hw-address": ABSENT, **ADMIN}),
                       ("leases:import", leases(f"{LAN}.110", ROAMER)), ("leases:import", own)):
        assert send(operator, "POST", f"/v1/{path}", body)[0] == 200
    for method, path, body in (
            ("POST", "/v1/reservations", host(11, "02:00:00:00:00:04")),
            ("POST", "/v1/leases:import", leases(f"{LAN}.121", "02:00:00:00:00:05")),
            ("PUT", f"/v1/reservations/{LAN}.9", host(9, BOSS, hostname="boss", comment="new", tags=["admins", "other"]))):
        assert send(limited, method, path, body)[0] == 200, (path, body)
    before = node.sql("select * from reservations")
    for method, path, body in REFUSED:
        status, said = send(limited, method, path, body)
        assert status == 403 and "who is on the address list admins" in json.loads(said)["detail"], (path, body, said)
    kea = {"command": "reservation-del", "arguments": {"subnet-id": 0, "ip-address": f"{LAN}.9"}}
    subnets = json.loads(send(limited, "POST", "/kea/4", {"command": "subnet4-list"})[1])[0]["arguments"]["subnets"]
    kea["arguments"]["subnet-id"] = subnets[0]["id"]
    assert "who is on the address list admins" in json.loads(send(limited, "POST", "/kea/4", kea)[1])[0]["text"]
    assert node.sql("select * from reservations") == before
    members = [{"address": f"{LAN}.{last}", "name": name} for last, name in ((9, "boss"), (110, None))]
    assert wait_for(lambda: get(node, "lists")["lists"][0]["members"] == members)
    assert get(node, "lists?limit=1")["lists"][0]["members"] == members[:1]
    assert get(node, f"lists?addresses=::1,{LAN}.110")["lists"][0]["members"] == members[1:]


def test_a_list_that_fits_no_answer_raises_an_alert(lab):
    hosts = "".join(f"      - {{hw-address: '02:00:00:01:{i >> 8:02x}:{i & 255:02x}', address: 10.8.{i // 250}.{i % 250 + 1}}}\n"
                    for i in range(4001))
    hall = f"  - name: hall\n    subnets:\n    - subnet: 10.8.0.0/16\n      reservations:\n{hosts}"
    lab.apply(OFFICE + hall + LISTS.replace("networks: lan", "networks: hall"))
    told = "the address list all does not fit into a DNS answer, so the routers do not get it; split it"
    assert wait_for(lambda: alerts(lab.nodes[2]) == [told])
    assert [one["is_too_long"] for one in get(lab.nodes[2], "lists?limit=0")["lists"]] == [False, True]
