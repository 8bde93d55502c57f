"""What Home shows the owner of two routers: in the first minute, when all is well, and when the main one is dead.

The picture has his boxes by their names, with their networks and relays. A failover that works has nothing red, and he is told
when the backup answers. axe-core finds nothing on these pages. The healthy one is the README's screenshot, and is saved to the
file that LEASEHOLD_SCREENSHOT names, if any (docs/internals/TESTING.md).
"""
import contextlib
import os
import pathlib
import re
import struct

from accessibility import fetch_axe, violations
from browser import Browser, visit
from conftest import name_host, no_crash, usual_lab
from lab import DHCRELAY, PATIENCE_S, wait_for
from rawclient import ACK, DISCOVER, OFFER, RawClient
from receiver_servers import WebServer

WIDTH, HEIGHT = 1280, 524
BYTES_MAX = 120_000  # every refresh stays in the repository's history
NAMES = {1: "gw-a", 2: "gw-b"}
NETWORK = """\
- name: {name}
  delay-threshold: [{{node: {backup}, value: 10s}}]
  subnets:
  - subnet: {net}.0/24
    conflict-detection: no
    options: {{routers: [{net}.254]}}
    pools: [{{range: {net}.100-{net}.199}}]
"""
# By name: the subnet, the host name of its clients, and their number
NETWORKS = {"lan": ("192.168.77", "laptop", 31), "phones": ("10.20.0", "phone", 12), "cameras": ("10.30.0", "camera", 8),
            "guests": ("10.40.0", "guest", 17)}
VLANS = list(NETWORKS)[1:]
MACHINERY = r"(?i)\b(?:quorum|spares?|leader|leads|holds?|node \d)\b"
# What a screen reader says of each row of the picture.
SPOKEN = """
const spoken = (e) => (e.nodeType === 3 ? e.data : e.title || [...e.childNodes].map(spoken).join(" "));
return [...document.querySelectorAll(".who-answers li")].map((row) => spoken(row).replace(/\\s+/g, " ").trim());
"""
READY = "return [...document.querySelectorAll('.joint.ready')].map((sign) => sign.title.split(':')[0])"
RED = """
const isRed = (colour) => (([r, g, b]) => r > 1.6 * g && r > 1.6 * b && g < 1.5 * b)(colour.match(/[\\d.]+/g).map(Number));
return [...document.querySelectorAll("body *")].filter((e) => e.checkVisibility() && !e.closest("svg")
  && [null, "::before"].map((part) => getComputedStyle(e, part))
    .some((s) => [s.color, s.backgroundColor, s.borderTopColor].some(isRed))).map((e) => e.outerHTML.slice(0, 160));
"""
# The relay boxes that are not on the line of their network, and the signs from left to right.
OFF_THE_LINE = """
const middle = (e) => (({ top, bottom }) => (top + bottom) / 2)(e.getBoundingClientRect());
return [...document.querySelectorAll(".relays")]
  .filter((box) => Math.abs(middle(box) - middle(box.closest("li").querySelector(".joint"))) > 1).map((box) => box.innerText);
"""
FROM_THE_LEFT = """
return [...document.querySelectorAll(".segments li:first-child .joint")]
  .sort((a, b) => a.getBoundingClientRect().left - b.getBoundingClientRect().left).map((sign) => sign.title.split(":")[0]);
"""
# A fault for axe-core to find. It lies outside the parts that the page draws anew.
NAMELESS_SIGN = """
document.body.append(Object.assign(document.createElement("span"), { className: "joint well", role: "img" }));
"""
# The page gets the status of five servers with long names and a thousand networks, of which nobody serves the first.
# Three relays have faults.
AS_CAMPUS = """
const real = fetch, all = (list) => [1, 2, 3, 4, 5].map((node) => ({ ...list[0], node }));
window.fetch = (path, how) => real(path, how).then(async (answer) => {
  if (!path.includes("/status")) return answer;
  const s = await answer.json(), relayed = s.service.at(-1);
  s.members = all(s.members).map((m) => ({ ...m, name: `dhcp-library-annex-${m.node}`, rank: null }));
  s.service = Array.from({ length: 64 }, (_, i) => ({
    ...relayed, network: `students-building-${i}`, nodes: all(relayed.nodes) }));
  s.service[0].nodes.forEach((turn) => Object.assign(turn, { serves: "no", health: "critical", text: "cut off from clients" }));
  s.service[0].servers = 0;
  s.service[1].relays = [{ address: "10.1.0.1", reaches: [{ node: 3, reached: "no" }] },
                         { address: "10.1.0.2", reaches: [], refused: true }];
  s.refused_relays = [{ address: "172.16.0.1", network: null }];
  return Response.json({ ...s, service_unlisted: 936, verdict: { ...s.verdict, tone: "red", nodes: all(s.verdict.nodes) } });
});
"""
# The page hears that the last network's only relay may be down, and that the backup has ceased to answer.
AS_LONE_RELAY = """
const real = fetch;
window.fetch = (path, how) => real(path, how).then(async (answer) => {
  if (!/status|activity/.test(path)) return answer;
  const s = await answer.json();
  if (s.activity) s.activity.unshift({ ...s.activity[0], kind: "backup-quiet", text: "gw-b has had no more clients." });
  else Object.assign(s.service.at(-1).nodes[1], { health: "warning", doubtful: true, remark: "its only relay may be down" });
  return Response.json(s);
});
"""


def settings(backup):
    return "networks:\n" + "".join(NETWORK.format(name=name, net=net, backup=backup) for name, (net, _, _) in NETWORKS.items())


def start_pair(lab):
    for number, node in lab.nodes.items():
        name_host(node, NAMES[number])
        lab.ip(node.namespace, "route", "add", "default", "via", "192.168.77.254")
    lab.start(settings(backup=2))
    for vlan in VLANS:
        lab.add_bridge(vlan)
    return {name: lab.add_client(name, None, name) for name in NETWORKS}


def start_relay(lab, own, addresses):
    """A router with an address in each of these VLANs."""
    router = f"{lab.prefix}r{own}"
    lab.add_namespace(router)
    lab.plug(router, "lan0", "lan", f"192.168.77.{own}/24")
    for vlan, address in addresses.items():
        lab.plug(router, vlan, vlan, f"{address}/24")
        for node in lab.nodes.values():
            lab.ip(node.namespace, "route", "add", address, "via", f"192.168.77.{own}")
    relay = lab.spawn(router, DHCRELAY, "-d", "-4", "--no-pid", *(word for vlan in addresses for word in ("-id", vlan)),
                      "-iu", "lan0", *(node.address for node in lab.nodes.values()))
    assert wait_for(lambda: ":67 " in lab.run_in(router, "ss", "-lun"))
    return relay


def connect_clients(lab, cables, *networks):
    for network in networks:
        _, name, count = NETWORKS[network]
        for number in range(1, count + 1):
            mac = bytes([0, 0x14, 0x22, 0, list(NETWORKS).index(network), number])
            with contextlib.closing(RawClient(lab, cables[network], mac=mac)) as client:
                client.extra = [(12, f"{name}-{number}".encode())]
                assert client.obtain().type == ACK


def sign_in(page, node):
    visit(page, re.search(r"https://\S+", wait_for(lambda: node.ctl("dashboard", check=False)))[0])
    page.sees("Sign out")
    page.sees(f"Seen by {NAMES[node.number]}")


def has_rows(page, *patterns):
    page.until(lambda: all(any(re.fullmatch(p, row) for row in page.driver.execute_script(SPOKEN)) for p in patterns))


def is_calm_and_plain(page):
    assert violations(page) == []
    assert page.driver.execute_script(RED) == []
    assert re.findall(MACHINERY, page.text_of("main")) == [], page.text_of("main")


def screenshot(page):
    page.resize(WIDTH, HEIGHT)
    png = page.driver.get_screenshot_as_png()
    assert struct.unpack(">II", png[16:24]) == (WIDTH, HEIGHT) and len(png) < BYTES_MAX, len(png)
    if path := os.environ.get("LEASEHOLD_SCREENSHOT"):
        pathlib.Path(path).write_bytes(png)


def first_minute(page):
    page.sees("Not all networks have been heard yet", "No request from phones has arrived yet",
              "The same goes for cameras and guests.")
    page.until(lambda: len(page.driver.find_elements("css selector", ".problems > li")) == 1)
    has_rows(page, "gw-a main .*", "gw-b backup .*", "guests no relay yet .*")
    is_calm_and_plain(page)
    page.click("Show the relay command")
    page.sees('/ip dhcp-relay add name="phones" interface=INTERFACE local-address=ADDRESS dhcp-server=192.168.77.1,192.168.77.2')
    page.looks_right("relay-command")
    assert violations(page) == []
    page.go("home")
    page.click("Add a receiver")
    page.type("Topic URL", "http://127.0.0.1:8080/dhcp")
    page.click("Test and save")
    page.misses("Nobody is notified")


def backup_answers(lab, cable, phones):
    """The main server is well, but a client says that it has waited long."""
    with contextlib.closing(RawClient(lab, cable)) as client:
        client.send(DISCOVER, secs=100)
        assert client.receive(PATIENCE_S, (OFFER,))
    assert wait_for(lambda: any(re.search(rb"gw-b .*answer.* guests", r.body) for phone in phones for r in phone.requests),
                    6 * PATIENCE_S), [phone.requests for phone in phones]


def main_server_comes_first(lab, page):
    for main, backup in (2, 1), (1, 2):
        lab.apply(settings(backup))
        page.until(lambda m=main: page.driver.execute_script(SPOKEN)[0].startswith(f"{NAMES[m]} main"))
        for width in 360, WIDTH:
            page.resize(width)
            assert page.driver.execute_script(FROM_THE_LEFT) == [NAMES[main], NAMES[backup]]
            assert page.driver.execute_script(OFF_THE_LINE) == []


def other_pages(page):
    page.click("Cluster")
    page.sees("All nodes answer", "Remove gw-b")
    page.misses("Leader", "Make leader", "Backups lack", "Send a test")
    assert violations(page) == []
    for name, words in (("Backups", "Set a passphrase"), ("Notifications", "also when the backup server answers"),
                        ("Access", "Add an account")):
        page.resize(360)
        assert not page.named(name)
        page.click("More")
        page.click(name)
        page.sees(words)
        assert not page.named(name, "a") and violations(page) == []


def campus(page):
    page.driver.execute_script(AS_CAMPUS)
    page.go("home")
    page.sees("dhcp-library-annex-5", "and 994 more networks")
    has_rows(page, r"students-building-0 .* Cut off from clients\.", "students-building-5 .* dhcp-library-annex-5: answers .*",
             "students-building-1 relays 10.1.0.1 does not reach dhcp-library-annex-3 10.1.0.2 is refused .*",
             "relay 172.16.0.1 fits no network: refused")
    page.looks_right("campus")
    assert violations(page) == []
    page.until(lambda: any("students-building-0" in red for red in page.driver.execute_script(RED)))
    page.driver.execute_script(NAMELESS_SIGN)
    assert any(found.startswith("role-img-alt") for found in violations(page))


def test_home_shows_a_pair_from_its_first_minute_to_a_failover():
    fetch_axe()
    with usual_lab(2) as lab:
        cables, (main, backup) = start_pair(lab), lab.nodes.values()
        phones = [WebServer(node.namespace, 8080) for node in (main, backup)]
        with Browser(backup.namespace, lab.folder) as page, contextlib.closing(phones[0]), contextlib.closing(phones[1]):
            page.driver.execute_cdp_cmd("Emulation.setScrollbarsHidden", {"hidden": True})
            connect_clients(lab, cables, "lan")
            sign_in(page, main)
            first_minute(page)

            first, _ = (start_relay(lab, own, {vlan: f"{NETWORKS[vlan][0]}.{own}" for vlan in VLANS}) for own in (251, 252))
            connect_clients(lab, cables, *VLANS)
            page.driver.refresh()
            page.until(lambda: page.text_of("h1") == "All is well")
            has_rows(page, "lan gw-a: answers at once gw-b: answers after 10 s.*",
                     r"phones relays 10.20.0.251 10.20.0.252 gw-a: answers at once gw-b: answers after 10 s[^.]*")
            page.until(lambda: page.driver.execute_script(READY) == ["gw-b"] * len(NETWORKS))
            is_calm_and_plain(page)
            screenshot(page)
            main_server_comes_first(lab, page)
            backup_answers(lab, cables["guests"], phones)
            other_pages(page)
            campus(page)

            sign_in(page, backup)
            main.kill()
            first.kill()
            page.sees("gw-b has taken over\nAll clients are served. To edit, bring gw-a back, or confirm that it is off.")
            page.sees("To edit meanwhile, confirm that\ngw-a is off", "More become free when gw-a is back.")
            assert "gw-a is unreachable" in page.text_of(".problems > .warning") and backup.status()["verdict"]["tone"] == "calm"
            has_rows(page, "gw-a main Unreachable", "phones .* gw-b: answers .*")
            assert page.driver.execute_script(READY) == []
            is_calm_and_plain(page)
            page.misses("silent: ")
            with contextlib.closing(RawClient(lab, cables["phones"])) as late:
                assert late.obtain()
            has_rows(page, "phones relays silent: 10.20.0.251 10.20.0.252 gw-a.*", "cameras relays 10.30.0.251 10.30.0.252 .*")
            is_calm_and_plain(page)
            page.looks_right("taken-over")
            page.driver.execute_script(AS_LONE_RELAY)
            page.go("home")
            page.sees("\nIts only relay may be down.")
            assert "no more clients" not in page.text()
            assert not page.complaints()
        no_crash(lab, killed=(1,))
