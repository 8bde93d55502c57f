"""On a bad day, Home shows one message for one failure. Its meaning and its next step fit a telephone without scrolling."""
import contextlib
import datetime
import os
import re

from browser import Browser, visit
from conftest import network, no_crash, usual_lab
from lab import wait_for
from pair import spares_of
from rawclient import DISCOVER, OFFER, RawClient
from terminal import on_a_terminal

PHONE = (360, 640)
ZONE = datetime.timezone(datetime.timedelta(hours=5, minutes=45))  # of Kathmandu
PAGES = "home networks networks/lan machines names activity cluster settings accounts tokens receivers provider backups".split()
OF_CLUSTERS = r"(?i).*\b(?:cluster|(?<!without-)quorum|lead(?:s|er)?|(?:all|other|every) nodes?)\b.*"
MEANING = ".problems .meaning, .page:not(:has(.meaning)) > .lead p"
# Lists the parts of the message that are missing, or not wholly between the bar and the tabs.
HIDDEN = """
const edge = (id) => document.getElementById(id).getBoundingClientRect();
return arguments[0].filter((part) => {
  const box = document.querySelector(part)?.getBoundingClientRect();
  return !box?.height || scrollY > 0 || box.top < edge("bar").bottom || box.bottom > edge("nav").top || box.right > innerWidth;
});
"""


def sign_in(page, node):
    visit(page, re.search(r"https://\S+", wait_for(lambda: node.ctl("dashboard", check=False)))[0])
    page.sees("Seen by")


@contextlib.contextmanager
def phone_at(lab):
    with Browser(lab.nodes[1].namespace, lab.folder) as page:
        page.driver.execute_cdp_cmd("Emulation.setTimezoneOverride", {"timezoneId": "Asia/Kathmandu"})
        sign_in(page, lab.nodes[1])
        yield page
        assert not page.complaints()


def shows_one(page, name, title, meaning, step, button, headline=None):
    """Returns the whole text of the message, with what is folded. A calm one has its meaning below the headline."""
    def parts():
        return [[e.text for e in page.driver.find_elements("css selector", part)]
                for part in (".problems h2", MEANING, ".problems .next", ".problems .button")]

    def is_shown():
        titles, meanings, steps, buttons = parts()
        return titles == [title] and buttons == [button] * bool(button) \
            and re.match(meaning, meanings[0]) and re.match(step, steps[0])
    page.resize(*PHONE)
    page.go("home")
    page.until(is_shown)
    page.until(lambda: page.text_of("main h1") == (headline or "1 thing needs you"))
    page.picture(f"phone-{name}")
    assert not page.driver.execute_script(HIDDEN, [MEANING, *(f".problems {part}" for part in (
        "h2", ".next", "summary", *[".button"] * bool(button)))])
    page.on(".problems summary", lambda summary: summary.click())
    whole = page.text_of(".problems")
    assert not re.search(r"leasehold (recover|node|settings|status)|UTC", whole), whole
    if name in ("quorum", "pool"):  # one red and one plain
        page.looks_right(f"unfolded-{name}")
    page.on(".problems summary", lambda summary: summary.click())
    page.driver.execute_script("scrollTo(0, 0)")
    return whole


def small_disk(lab):
    data = os.path.join(lab.nodes[1].folder, "data")
    os.makedirs(data, exist_ok=True)
    lab.mount_ext4(data, 128)
    return data


@contextlib.contextmanager
def filled(data):
    filler, space = os.path.join(data, "filler"), os.statvfs(data)
    with open(filler, "wb") as f:
        os.posix_fallocate(f.fileno(), 0, space.f_bavail * space.f_frsize - (10 << 20))
    yield
    os.remove(filler)


def client(lab, desk, number):
    return contextlib.closing(RawClient(lab, desk, mac=bytes([2, 0, 0, 0, 1, number])))


def test_a_pair_has_a_full_disk_and_then_a_dead_router():
    with usual_lab(2) as lab:
        data = small_disk(lab)
        lab.start(network())
        node, desk = lab.nodes[1], lab.add_client("desk", "02:00:00:00:ee:01")
        for joined in lab.nodes.values():
            assert not re.findall("warning event=peer-refuse.*", joined.log_text())
        with client(lab, desk, 255) as first:
            assert first.obtain()
        with phone_at(lab) as page:
            with filled(data):
                shows_one(page, "disk", "The disk of node 1 is nearly full", "Clients in lan are served", "Free some space", None)
            page.sees("All is well")

            lab.nodes[2].kill()
            title, step = "Node 2 is down: node 1 keeps serving clients", r"Bring node 2 \(\S+\) back\.$"
            shows_one(page, "router", "Node 2 is unreachable", r"All clients are served\. To edit, bring node 2 back", step,
                      "Node 2 is off", "Node 2 is down")
            for number in range(spares_of(node)):
                with client(lab, desk, number) as guest:
                    assert guest.obtain()
            whole = shows_one(page, "spares", title, ".* But new ones in lan get no address", step, "Node 2 is off",
                              "Node 2 is down")
            page.resize(1366, 768)
            page.go("machines")
            page.until(lambda: re.search(r"in \d+ \w+ at most", page.text_of(".machines-table")))
        assert "Node 2 is unreachable" in whole and "Node 1 has no free address left in lan" in whole
        assert [(a["kind"], a["follows"]) for a in node.status()["alerts"]] == [
            ("no-majority", None), ("spares-used-up", 0), ("node-silent", 0)]
        brief, verbose = (on_a_terminal(100, "status", "--socket", node.socket, *more) for more in ([], ["--verbose"]))
        assert "also: Node 2 is unreachable" in brief and "is on and connected" not in brief and "is on and connected" in verbose
        no_crash(lab, killed=(2,))


def test_three_nodes_lose_one_and_then_quorum():
    with usual_lab(3) as lab:
        lab.start(network())
        with client(lab, lab.add_client("desk", "02:00:00:00:ee:01"), 1) as guest:
            assert guest.obtain()
        with phone_at(lab) as page:
            lab.nodes[3].kill()
            shows_one(page, "node", "Node 3 is unreachable", "Clients in lan are served",
                      r"Check that node 3 \(\S+\) is on", "Node 3 is off", "Node 3 is down")
            lab.nodes[2].kill()
            lab.nodes[1].wait_until(lambda status: status["outage"]["leases"] > 0)
            whole = shows_one(page, "quorum", "Nodes 2 and 3 are unreachable: node 1 keeps serving clients",
                              "Clients are served for now; leases last until",
                              r"Bring node 2 \(\S+\) and node 3 \(\S+\) back", "The others are off",
                              "Nodes 2 and 3 are unreachable")
        end = datetime.datetime.fromtimestamp(lab.nodes[1].status()["outage"]["first_loss_ms"] / 1000, ZONE)
        assert re.search(rf"leases last until (\d+ \w+( \d+)?, )?{end:%H:%M}\.", whole) and f"{end:%H:%M})" in whole, (end, whole)
        assert "press \u201cThe others are off\u201d under Cluster." in whole and "Recover this node" not in whole
        no_crash(lab, killed=(2, 3))


def test_a_single_node_has_a_full_pool_a_rogue_server_and_a_full_disk_but_no_cluster():
    with usual_lab(1) as lab:
        data = small_disk(lab)
        lab.start(network(pool="192.168.77.100-192.168.77.100"))
        node, desk, said = lab.nodes[1], lab.add_client("desk", "02:00:00:00:ee:01"), {}
        with phone_at(lab) as page:
            with client(lab, desk, 1) as first, client(lab, desk, 2) as second:
                assert first.obtain()
                second.send(DISCOVER)
                said["pool"] = shows_one(page, "pool", "lan is full", "New clients in lan get no address",
                                         "Enlarge the pools", "Add addresses")
                lab.apply(network())
                assert second.obtain()
            with filled(data):
                said["disk"] = shows_one(page, "only-disk", "The disk of node 1 is nearly full", ".*no address",
                                         "Free some space", None)
            for place in PAGES:
                page.go(place)
                said[place] = page.text()
            page.go("home")
            page.sees("All is well")
            with client(lab, desk, 0x66) as rogue:
                def is_heard():
                    rogue.answer(OFFER, "192.168.77.210", "192.168.77.66")
                    return node.status()["rogue_servers"]
                assert wait_for(is_heard, 60, 0.3)
                said["rogue"] = shows_one(page, "rogue", "A rogue DHCP server answers in lan",
                                          "Clients in lan may get wrong addresses", "Find 192.168.77.66", "Show it")
        told = {place: re.findall(OF_CLUSTERS, text) for place, text in said.items()}
        assert not any(told.values()), told
        no_crash(lab)
