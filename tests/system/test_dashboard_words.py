"""The dashboard can be translated by the browser, and its refusals lead to their causes."""
import contextlib
import re

import pytest
from browser import Browser, Keys, visit
from conftest import network, serving
from lab import wait_for
from rawclient import DISCOVER, RawClient

MAC, BARRED = "02:00:00:00:01:01", "02:bb:00:00:00:01"
NAMES = r"\b(la[bn]|kitchen|printer|upstairs|192\.168|02:00|leasehold \w+)\b"
# Changes the page as Chromium's translator does, which itself needs Google's servers. The other language is capitals.
TRANSLATE = """
const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), texts = [];
while (walker.nextNode()) texts.push(walker.currentNode);
const font = (content) => {
  const made = document.createElement("font");
  made.style.verticalAlign = "inherit";
  made.append(content);
  return made;
};
return texts.filter((t) => t.data.trim() && t.parentNode.translate && !t.parentNode.closest("font, noscript")).map((text) => {
  text.replaceWith(font(font(text.data.toUpperCase())));
  return text.data;
});
"""

# With two conditions the class is no plain block, which would have a button.
lab = serving(network() + 'classes: [{name: barred, block: yes, match: {hw-address-prefix: "02:bb", known: no}}]\n', nodes=2)


@pytest.fixture(scope="module")
def browser(lab):
    lab.desk = lab.add_client("desk", "02:00:00:00:ee:01")
    with Browser(lab.nodes[1].namespace, lab.folder) as made:
        visit(made, re.search(r"https://\S+", wait_for(lambda: lab.nodes[1].ctl("dashboard", check=False)))[0])
        made.sees("Seen by node")
        yield made


@pytest.fixture
def page(browser):
    browser.driver.refresh()
    browser.sees("Seen by node")
    yield browser
    assert not browser.complaints()


def client(lab, mac):
    return contextlib.closing(RawClient(lab, lab.desk, mac=bytes.fromhex(mac.replace(":", ""))))


def translate(page):
    """Returns the texts that were not translated yet."""
    return page.value_of(lambda: page.driver.execute_script(TRANSLATE))


def test_a_translation_spares_names_and_outlasts_a_refresh(lab, page):
    with client(lab, MAC) as kitchen:
        kitchen.extra = [(12, b"kitchen")]
        assert kitchen.obtain()
    lab.nodes[1].ctl("block", "add", "--hw-address", MAC, "--comment", "upstairs")
    names, lost = {}, {}
    for place in f"home activity networks networks/lan machines machines?show=blocked machine/{MAC} settings cluster".split():
        page.go(place)
        texts = translate(page)
        assert len(texts) > 3
        page.driver.execute_script("return import('/dashboard/state.js').then(({ redraw }) => redraw())")
        names |= {text: place for text in texts if re.search(NAMES, text)}
        lost |= {text: place for text in translate(page) if text in texts and not text.endswith(" ago")}
    assert (names, lost) == ({}, {})
    page.click("PAUSE")
    page.sees("Resume", "NODE 2", "BACKUPS")
    page.click("Resume")
    page.sees("answers again")
    lab.nodes[1].ctl("block", "remove", "--hw-address", MAC)


def test_a_client_that_a_class_blocks_is_promised_nothing(lab, page):
    with client(lab, BARRED) as barred:
        def is_refused():
            barred.send(DISCOVER)
            return BARRED in [r["hw_address"] for r in lab.nodes[1].status()["refused"]]
        assert wait_for(is_refused, interval=0.2)
    page.go(f"machine/{BARRED}")
    page.sees("It asks for an address and gets none", "take it out of the class")
    assert not page.named("Unblock")


def test_a_refusal_leads_to_the_reservation_that_is_in_the_way(lab, page):
    mac = "02:00:00:00:00:45"
    lab.nodes[1].ctl("reservation", "add", "192.168.77.45", "--hw-address", mac)
    page.go("machines")
    page.click("Reserve an address")
    page.type("Address", "192.168.77.46")
    page.type("MAC", mac + Keys.ENTER)
    page.sees(f"192.168.77.45 is already reserved for {mac}.")
    page.click("Show the reservation")
    page.sees("Reserved: 192.168.77.45")
    lab.nodes[1].ctl("reservation", "remove", "192.168.77.45")
