"""gw-a of two RouterOS routers loses power. Its owner goes on without it by one button, and the pair is whole when it returns.

Both times it returns after a day, in which the other node has given out the whole pool. The second time, the switch blocks its
port for 30 s, while a client on its own side asks.
"""
import json
import pathlib
import socket
import time

import faults
from accessibility import fetch_axe, violations
from api_socket import get
from browser import Browser, Keys
from conftest import name_host, no_crash, usual_lab
from first_start import PASSWORD
from for_now import WireWatch, assert_whole, roles
from lab import LAN, PATIENCE_S, wait_for
from pair import is_recorded
from rawclient import RELEASE, RawClient

PRINTER, POOL, DAY_S, BLOCKED_S = "02:00:00:00:05:01", 16, 24 * 3600, 30
EXPORT = f"""\
# 2026-12-30 10:12:44 by RouterOS 7.20.4
/ip pool
add name=lan ranges={LAN}.100-{LAN}.115
/ip dhcp-server
add address-pool=lan {{delay}}interface=bridge lease-time=10m name=lan
/ip dhcp-server network
add address={LAN}.0/24 dns-server={LAN}.254 gateway={LAN}.254
/ip dhcp-server lease
add address={LAN}.12 comment=Kyocera mac-address={PRINTER} server=lan
"""


def write(lab, name, text):
    path = pathlib.Path(lab.folder, name)
    path.write_text(text)
    path.chmod(0o700)
    return str(path)


def set_up(lab):
    first, second = lab.nodes.values()
    for node, name in (first, "gw-a"), (second, "gw-b"):
        name_host(node, name)
        faults.make_skipping(lab, node)
    exports = write(lab, "a.rsc", EXPORT.format(delay="")), write(lab, "b.rsc", EXPORT.format(delay="delay-threshold=5s "))
    first.begin("setup", *exports, "--interface", "lan0", "--password-file", write(lab, "password", PASSWORD), "--force")
    first.finish()
    second.begin("join", json.loads(first.ctl("node", "invite", "--json"))["token"])
    second.finish()
    lab.wait_until_serving()
    lab.settle(events=False)


def go_on_without_it(owner, survivor):
    owner.forget_session()
    owner.open(survivor, "home")
    owner.sign_in("admin", PASSWORD)
    owner.go("cluster")
    owner.until(lambda: [b.text for b in owner.driver.find_elements("css selector", "main button")]
                == ["gw-a is off", "Enter its new address", "Save the status"])
    owner.looks_right("for-now-cluster")
    assert violations(owner) == []
    owner.go("home")
    owner.click("gw-a is off")
    owner.sees("Be sure that gw-a is switched off, and not only cut off", "serves without gw-a", "rejoins by itself")
    safe, = get(survivor, "/v1/recovery")["safe_clients"]
    owner.sees(f"{safe['clients']} in lan")
    owner.looks_right("for-now-question")
    assert violations(owner) == []
    owner.click("Yes, it is off")
    owner.sees("This node has restarted.")
    owner.sign_in("admin", PASSWORD)
    owner.sees("This node accepts changes again.")
    owner.go("activity")
    owner.sees("admin confirmed that gw-a is off.")
    owner.misses("recovery", "new cluster")
    owner.looks_right("for-now-activity")
    owner.go("cluster")
    owner.sees("Replace gw-a", "Remove gw-a")
    owner.misses("If a server is left alone", "works alone")
    assert owner.text().count("One server is left to answer clients") == 1
    owner.go("home")
    owner.sees("gw-b has taken over", "gw-a is off")
    owner.sees("gw-b has not yet heard a client connect in lan.", "free later, the first by")
    owner.misses("not seen yet")
    assert violations(owner) == []
    assert not owner.named("gw-a is off", "button") and not owner.named("Replace gw-a", "button")
    owner.looks_right("for-now-home")


def move_printer(owner, address):
    owner.go(f"machine/{PRINTER}")
    owner.click("Change")
    owner.field("Address").send_keys(Keys.CONTROL, "a", Keys.NULL, address)
    owner.click("Change")
    owner.sees("The reservation is changed.")


def replace_printer(owner, node, address):
    owner.go(f"machine/{PRINTER}")
    owner.click("Change")
    owner.field("MAC").send_keys(Keys.CONTROL, "a", Keys.NULL, "02:00:00:00:05:02")
    owner.field("The old device is gone, so free its address at once").click()
    owner.click("Change")
    owner.sees("The reservation is changed.")
    assert not node.sql(f"select 1 from leases where address = '{address}' and state = 'bound'")


def fill_pool_a_day_later(lab, wire, desk):
    """The guests answer no probe, so nothing but the servers' rules keeps their addresses from others."""
    wire.skip(DAY_S)
    guests = [RawClient(lab, desk) for _ in range(POOL)]
    assert all(guest.obtain(2 * PATIENCE_S) for guest in guests), lab.nodes[2].ctl("status", check=False)
    return guests


def return_behind_blocked_port(lab, node):
    lab.add_bridge("own")
    near = RawClient(lab, lab.add_client("near", "02:00:00:00:aa:02", "own"))
    ports = node.ports["lan"], f"p{lab.n_ports}"
    lab.ip(lab.switch, "link", "set", ports[0], "master", "own")
    node.start()
    opens_at = time.monotonic() + BLOCKED_S
    assert not near.obtain(opens_at - time.monotonic())
    for port in ports:
        lab.ip(lab.switch, "link", "set", port, "master", "lan")


def test_a_replacement_names_the_host_name_that_keeps_the_role():
    with usual_lab(2) as lab:
        set_up(lab)
        gw_a, gw_b = lab.nodes.values()
        roles_by_name = "delay-threshold: [{node: gw-a, value: none}, {node: others, value: 5s}]\n"
        gw_b.ctl("settings", "apply", write(lab, "network.yaml", roles_by_name + gw_b.ctl("settings", "show")), "--force")
        assert json.loads(gw_b.ctl("node", "invite", "--json"))["host_name"] is None
        gw_a.kill()
        assert wait_for(lambda: gw_b.status()["outage"]["may_go_on"])
        assert json.loads(gw_b.ctl("node", "invite", "--replace", "1", "--yes", "--json"))["host_name"] == "gw-a"
        with Browser(gw_b.namespace, lab.folder) as owner:
            owner.open(gw_b, "cluster")
            owner.sign_in("admin", PASSWORD)
            owner.go("cluster")
            owner.click("Replace gw-a")
            owner.sees("Give it the host name gw-a")
            owner.looks_right("replace-name")


def test_one_button_and_a_return_after_a_day():
    fetch_axe()
    with usual_lab(2) as lab:
        set_up(lab)
        gw_a, gw_b = lab.nodes.values()
        desk = lab.add_client("desk", "02:00:00:00:aa:01")
        printer = RawClient(lab, desk, bytes.fromhex(PRINTER.replace(":", "")))
        with WireWatch(lab) as wire, Browser(gw_b.namespace, lab.folder) as owner:
            assert printer.obtain().yiaddr == f"{LAN}.12"
            for address, switch_on in (f"{LAN}.13", gw_a.start), (f"{LAN}.14", lambda: return_behind_blocked_port(lab, gw_a)):
                gw_a.kill()
                assert wait_for(lambda: gw_b.status()["outage"]["may_go_on"])
                go_on_without_it(owner, gw_b)
                move_printer(owner, address)
                assert not owner.complaints()
                owner.forget_session()
                guests = fill_pool_a_day_later(lab, wire, desk)
                switch_on()
                assert wait_for(lambda: roles(gw_a) == {1: "voter", 2: "voter"}, 2 * PATIENCE_S), gw_a.log_text()[-3000:]
                assert printer.obtain().yiaddr == address
                assert is_recorded(gw_a, guests) and len(wire.leases) == POOL + 1 and not wire.twice
                for guest in guests:
                    guest.send(RELEASE, [(54, socket.inet_aton(guest.server))], ciaddr=guest.address, source=guest.address)
                    guest.close()
                wire.leases.clear()
                assert_whole(lab)
            owner.open(gw_b, "home")
            owner.sign_in("admin", PASSWORD)
            replace_printer(owner, gw_b, address)
        no_crash(lab)
