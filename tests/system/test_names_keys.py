"""The cluster's TSIG keys, on nodes from `setup` and `join`, against BIND, Knot and PowerDNS. The tests build on each other."""
import json
import os
import re
import signal

import pytest
from commands import ctl, do
from conftest import ask_for_text, no_crash, usual_lab
from lab import PATIENCE_S, wait_for
from updated import KINDS, Machine, Relay, Site, leader_of, settings_of

WRONG = "d3Jvbmctc2VjcmV0"


def statement(name, secret=WRONG):
    return f'key "{name}" {{ algorithm hmac-sha256; secret "{secret}"; }};\n'


@pytest.fixture(scope="module")
def lab():
    """The first node gets the keys before the others join."""
    with usual_lab() as lab:
        lab.sites = [Site(kind) for kind in KINDS]
        for site in lab.sites:
            site.set_up(lab)
        lab.relay = Relay(lab, lab.sites)
        apply = lab.apply

        def with_keys(settings):
            assert add(lab, "".join(site.key for site in lab.sites))[0] == 0
            apply(settings)
        lab.apply = with_keys
        lab.start(settings_of(lab.sites))
        lab.apply = apply
        yield lab
        no_crash(lab)


def add(lab, text, node=None):
    path = os.path.join(lab.folder, "added.keys")
    with open(path, "wb") as f:
        f.write(text if isinstance(text, bytes) else text.encode())
    return ctl(node or lab.nodes[1], "names", "key", "add", path)


def listed(node):
    return [key["name"] for key in json.loads(node.ctl("names", "key", "list", "--json"))]


def alerts(node, kind):
    return [alert for alert in node.status().get("alerts", []) if alert["kind"] == kind]


def is_named(machine):
    site = machine.site
    return wait_for(lambda: site.server.values(f"{machine.name}.{site.zone}") == [machine.address], 3 * PATIENCE_S, 0.2)


def test_nodes_that_joined_later_sign_when_the_first_is_down(lab):
    assert all(map(is_named, lab.relay.get(*(Machine(site, "first") for site in lab.sites))))
    lab.nodes[1].kill()
    assert all(map(is_named, lab.relay.get(*(Machine(site, "second") for site in lab.sites))))
    assert leader_of(lab).number != 1 and add(lab, statement("meanwhile"), lab.nodes[2])[0] == 0
    lab.nodes[1].start()
    lab.wait_until_serving()
    assert wait_for(lambda: listed(lab.nodes[1]) == ["bind", "knot", "meanwhile", "powerdns"])
    assert do(lab.nodes[1], "names", "key", "remove", "Meanwhile.").startswith("removed the key")


def test_no_secret_is_shown_and_each_change_is_audited(lab):
    node = lab.nodes[2]
    shown = node.ctl("names", "key", "list", "--format", "csv") + node.ctl("status", "--json") + node.ctl("events", "--audit")
    assert "knot,hmac-sha256,root" in shown
    for kind, name in (("set", "knot"), ("removed", "meanwhile")):
        assert re.search(f'secret-{kind} .* author="root" type="tsig-key" name="{name}"', shown)
    shown += "".join(n.log_text() for n in lab.nodes.values())  # test_leaks.py looks in all other places
    assert not any(re.search('secret "(.*)"', site.key)[1] in shown for site in lab.sites)


def test_a_removed_or_replaced_key_counts_at_once(lab):
    node, site = lab.nodes[3], lab.sites[0]
    code, _, said = ctl(node, "names", "key", "remove", "bind")
    assert code == 0 and "the settings still use this key" in said
    assert wait_for(lambda: len(alerts(node, "dns-key-lacking")) == 3), node.status()["alerts"]
    machine, = lab.relay.get(Machine(site, "third"))
    assert wait_for(lambda: "lacks the key bind for DDNS; add it: leasehold names key add" in ctl(node, "names", "check")[2])
    add(lab, statement("bind"))
    assert wait_for(lambda: any("BADSIG" in a["text"] for a in alerts(node, "dns-failing")), 6 * PATIENCE_S), node.status()
    add(lab, site.key)
    assert is_named(machine) and wait_for(lambda: not alerts(node, "dns-key-lacking"))


def test_the_key_of_the_cluster_wins_over_that_of_a_file_which_goes_on_working(lab):
    bind, knot, _ = lab.sites
    for node in lab.nodes.values():
        with open(os.open(os.path.join(node.home, "dns.keys"), os.O_WRONLY | os.O_CREAT, 0o600), "w") as f:
            f.write(statement("bind") + knot.key)
        with open(os.path.join(node.home, "node.yaml"), "a") as f:
            f.write("names: {keys: /var/lib/leasehold/config/dns.keys}\n")
        node.signal(signal.SIGTERM)
        node.process.wait()
        node.start()
        lab.wait_until_serving()
    lab.nodes[1].ctl("names", "key", "remove", "knot")
    assert all(map(is_named, lab.relay.get(Machine(bind, "fourth"), Machine(knot, "fourth"))))


def test_a_file_is_stored_whole_or_not_at_all(lab):
    node, before = lab.nodes[1], listed(lab.nodes[1])
    for text, cause in ((statement("good") + statement("bad", "d3Jvbm!"), "added.keys: line 2: the secret is not in base64"),
                        ("", "line 1: expected `key NAME"),
                        (statement("good") + statement("a/b"), "only letters, digits"),
                        ("".join(statement(f"k{i}") for i in range(17)), "at most 16 keys")):
        code, _, said = add(lab, text)
        assert code == 1 and cause in said and "d3Jvbm" not in said and listed(node) == before, said
    assert "no TSIG key of this name" in ctl(node, "names", "key", "remove", "good")[2]
    for wrong in ("", "a/b", "..", "a b?c"):
        assert ctl(node, "names", "key", "remove", wrong)[0] != 0 and listed(node) == before
    assert ask_for_text(node, "POST", "/v1/names/keys", json.dumps({"text": WRONG}))[0] == 400


def test_long_names_and_files_of_other_editors(lab):
    node, before = lab.nodes[1], listed(lab.nodes[1])
    names = [f"{'a' * 60}.{'b' * 60}.{last}.example" for last in ("one", "two")]
    assert add(lab, "# ключ\n".encode("cp1251") + statement(names[0].upper() + ".").encode())[0] == 0
    assert add(lab, statement(names[1]).encode("utf-16"))[0] == 0
    assert sorted(listed(node)) == sorted(before + names)
    for name in names:
        do(node, "names", "key", "remove", name)
    assert listed(node) == before


def test_settings_that_name_no_key(lab):
    node, site = lab.nodes[1], lab.sites[2]
    node.ctl("names", "key", "remove", "bind")
    lab.apply(settings_of([site]).replace("key: powerdns, ", ""))
    code, lines, said = ctl(node, "names", "server", "bind")
    assert code == 0 and 'grant "powerdns"' in lines and "the cluster already has a key powerdns" in said
    assert "several keys" not in add(lab, site.key)[2] and "several keys" in add(lab, statement("other"))[2]


def test_a_command_of_three_words_is_explained(lab):
    assert "needs a third word; there is: names key add, names key list" in ctl(lab.nodes[1], "names", "key")[2]
    assert 'did you mean "names key list"' in ctl(lab.nodes[1], "names", "key", "lsit")[2]
