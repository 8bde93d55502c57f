"""The address lists and queues of RouterOS leases: in the set-up, in later changes, and on the way back."""
import json
import re

import pytest
from dns_servers import dig
from first_start import VRRP_ROUTERS, Visitor, uploads
from lab import wait_for
from office import Office, machine, refused
from person import Owner
from witness_site import site

BOSS, KIOSK = "192.168.1.120", "192.168.1.16"
LEASES = f"""\
/ip dhcp-server lease
add address={BOSS} address-lists=admins,Склад comment=Шеф mac-address=02:00:00:00:00:20 rate-limit="5M/20M 8M 4M 1m" server=lan
add address=KIOSK address-lists=no-inet mac-address=02:00:00:00:00:16 rate-limit=512k server=lan
/ip firewall filter
add chain=input src-address-list=admins
add action=drop chain=forward src-address-list=no-inet
"""
FILES = {name: (VRRP_ROUTERS[name].replace("name=guest\n", "name=guest address-lists=leased\n") + LEASES.replace("KIOSK", kiosk))
         .encode("cp1251") for name, kiosk in (("a.rsc", KIOSK), ("b.rsc", "192.168.1.130"))}
ENTRY = "/ip firewall address-list add list="


@pytest.fixture()
def office():
    with Office() as office:
        yield office


def review(page, way_in="", **more):
    return page.step("review", files=uploads(FILES), partial=True, charset="windows-1251", answers={"way-in": way_in}, **more)


def question(reviewed):
    return next(q for q in reviewed["questions"] if q["id"] == "way-in")


def fixed_entries(reviewed):
    return [c for c in reviewed["commands"][0]["duties"] if c.startswith(ENTRY) and "lists.internal" not in c]


def test_the_lists_and_queues_follow_from_the_set_up_to_the_way_back(office):
    host = machine(office, 1, "192.168.1.2")
    host.sh("systemctl enable --now leasehold")
    page = Visitor(host.namespace, "192.168.1.2").found(host.log)

    first = review(page)
    assert (question(first)["needed"], question(first)["suggestion"], fixed_entries(first)) == (True, BOSS, [])
    assert "error" in question(review(page, KIOSK))
    assert fixed_entries(review(page, "none")) == []
    assert any('"no-inet" is empty' in w["text"] and "(drop) does not block" in w["text"] for w in first["warnings"])
    in_pool = review(page, BOSS, settings=first["settings"])
    assert fixed_entries(in_pool) == [] and f"{BOSS} gets no fixed entry" in [w["title"] for w in in_pool["warnings"]]
    without = review(page, settings=re.sub(r"rate-limit\.512k,\s+", "", first["settings"]))
    assert f"lease-{KIOSK}" in json.dumps(first["commands"]) and KIOSK not in json.dumps(without["commands"])

    last = review(page, BOSS)
    duties = last["commands"][0]["duties"]
    assert fixed_entries(last) == [f'{ENTRY}admins address={BOSS} comment="Leasehold: your way in"']
    assert [c for c in duties if c not in fixed_entries(last)] == first["commands"][1]["duties"]  # with the same secret
    assert "192.168.1.130" not in json.dumps(duties) and f"exclude: [{BOSS}]" in last["settings"]
    assert "routers: [192.168.1.251, 192.168.1.252]" in last["settings"]
    names = dict(re.findall(r"list=(\S+) address=(\w+\.lists\.internal)", "\n".join(duties)))
    assert set(names) == {"admins", r'"\D1\EA\EB\E0\E4"', "no-inet", "leased"}

    page.step("start", settings=last["settings"], files=uploads(FILES), charset="windows-1251", force=True)
    router = office.lab.add_client("gateway", None)
    office.lab.ip(router, "address", "add", "192.168.1.251/24", "dev", "eth0")
    assert wait_for(lambda: [r[3] for r in dig(router, "192.168.1.2", names["admins"]).records] == [BOSS])
    assert re.findall(r"RouterOS +(.*)", host.sh("leasehold lists --charset windows-1251")) == [
        c for c in duties if re.search(r"address=\w+\.lists\.internal", c)]
    assert sum(c.startswith("/ipv6 firewall address-list add ") for c in duties) == len(names)
    host.write("a.rsc", FILES["a.rsc"].decode("cp1251"))
    secret = re.search(r"secret: \S+", last["settings"])[0]
    assert secret in host.sh("leasehold import rsc a.rsc --charset windows-1251")

    move = f"leasehold reservation set {BOSS} --address 192.168.1.20"
    assert f'/queue simple set [find name="lease-{BOSS}"] name=lease-192.168.1.20 target=192.168.1.20/32' in refused(host, move)
    host.sh(f"leasehold reservation set {BOSS} --comment boss && {move} --force")
    removal = f'/queue simple remove [find name="lease-{KIOSK}"]'
    assert removal in refused(host, f"leasehold reservation remove {KIOSK}")
    assert removal in refused(host, "leasehold reservation remove --where tag=no-inet --yes")
    host.sh(f"leasehold settings show | sed s/{KIOSK}/192.168.1.17/ >moved.yaml")
    assert "target=192.168.1.17/32" in refused(host, "leasehold settings apply moved.yaml --yes")
    host.sh("leasehold reservation remove --where tag=no-inet --yes --force")
    host.sh(f"leasehold reservation add {KIOSK} --hw-address 02:00:00:00:00:17 --tag rate-limit.1m")
    assert removal in refused(host, f"leasehold reservation remove {KIOSK}")
    assert removal in host.sh(f"leasehold reservation remove {KIOSK} --force 2>&1")

    back = host.sh("leasehold reservation export --format rsc --map dhcp2=guest --charset windows-1251 2>&1")
    (boss,) = (line for line in back.splitlines() if "add address=192.168.1.20 " in line)
    assert boss.count(r' address-lists="admins,\D1\EA\EB\E0\E4"') == boss.count(' rate-limit="5M/20M 8M 4M 1m"') == 3
    assert '/ip dhcp-server set [find name="dhcp2"] address-lists=leased' in back and "the tags" not in back
    assert 'address-lists=""; :put "exists already: 192.168.1.10"' in back
    assert "address-lists: they end with the nodes" in host.sh("leasehold settings export kea 2>&1")


def test_the_page_asks_for_the_way_in_and_shows_the_command_of_a_queue(office):
    host, _ = site(office)
    host.sh("systemctl enable --now leasehold")
    with Owner(office) as owner:
        owner.follow_link(host)
        owner.create_cluster()
        owner.upload("a.rsc", "b.rsc", files={name: text.decode("cp1251") for name, text in FILES.items()})
        owner.on("[id='choice-windows-1251']", lambda choice: choice.click())
        owner.sees('Your own way into the router may depend on "admins"', "is empty until a node answers")
        owner.looks_right("setup-way-in")
        owner.field("Another node takes its place, and waits").click()
        owner.settle()
        owner.answer("dns-192.168.20.0/24", "9.9.9.9")
        owner.on(".pair:has(h3) button", lambda use_all: use_all.click())
        owner.misses("To decide")
        owner.step("Switch over")
        owner.sees("/ip dns forwarders add name=leasehold dns-servers=192.168.1.2", f"list=admins address={BOSS}")
        owner.looks_right("setup-lists")
        owner.start_serving()
        owner.click("Open the dashboard")
        owner.sees("Sign out")
        owner.go(f"machine/{KIOSK}")
        owner.click("Remove")
        owner.sees(f'/queue simple remove [find name="lease-{KIOSK}"]')
        owner.looks_right("queue-left-behind")
        assert KIOSK in host.sh("leasehold reservation list")
        owner.press("Make the change")
        owner.sees("The reservation is removed")
        assert KIOSK not in host.sh("leasehold reservation list")
