"""What keeps a value from a named prefix changes nothing, and is reported. Only node 3 has a link to the routers."""
import json
import re

import pytest
from audit import let_lead
from conftest import ask_for_text, no_crash, offline_ca_lab
from faults import cut_off
from lab import wait_for
from named_prefixes import Radvd, becomes, named, reports

SETTINGS = """\
prefixes:
  - {name: isp, from: lan, router: "fe80::ff:fe00:1"}
  - {name: pair, from: lan, router: ["fe80::ff:fe00:2", "fe80::ff:fe00:3"]}
  - {name: flap, from: lan, router: "fe80::ff:fe00:4"}
  - {name: wrong, from: lan, router: "fe80::ff:fe00:5"}
  - {name: late, from: lan, router: "fe80::ff:fe00:6"}
  - {name: told, length: 56}
networks:
  - {name: lan, ipv6: {subnets: [{subnet: isp}, {subnet: "2001:db8:77::/64"}]}}
  - {name: far, ipv6: {subnets: [{subnet: "2001:db8:9::/64"}, {subnet: told}]}}
"""


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab(families="6") as made:
        made.start(SETTINGS)
        made.add_bridge("apart")
        for number in 1, 2:
            made.ip(made.switch, "link", "set", made.nodes[number].ports["lan"], "master", "apart")
        made.node = made.nodes[3]
        yield made
        no_crash(made)


def is_well(node, name):
    return wait_for(lambda: named(node, name).get("problem", "") is None)


def answers(node, prefix, code):
    """Repeats the request, which fails during an election."""
    body = json.dumps({"prefix": prefix})
    return wait_for(lambda: ask_for_text(node, "PUT", "/v1/prefixes/told", body)[0] == code, interval=0.2)


def test_only_the_named_router_gives_a_value_also_to_a_leader_that_does_not_hear_it(lab):
    let_lead(lab, lab.nodes[1])
    stranger = Radvd(lab, 9)
    stranger.advertise("2001:db8:bad::/64")
    reports(lab.node, "isp", "unset", stranger.address, "another router")
    assert wait_for(lambda: 'leasehold_prefix_has_value{name="isp"} 0' in ask_for_text(lab.node, "GET", "/metrics")[2])
    Radvd(lab, 1).advertise("2001:db8:1::/64")
    becomes(lab, "isp", "2001:db8:1::/64")
    assert is_well(lab.node, "isp")
    assert wait_for(lambda: re.search(r'prefix_changed_seconds{name="isp"} [1-9]', ask_for_text(lab.node, "GET", "/metrics")[2]))
    assert wait_for(lambda: "settings do not have: 2001:db8:bad::/64" in lab.node.ctl("status", check=False), interval=0.3)
    assert wait_for(lambda: "isp" in lab.nodes[2].ctl("events", "--type", "prefix-well", check=False), interval=0.3)


def test_rule_160_two_routers_that_disagree_change_nothing(lab):
    one, other = Radvd(lab, 2), Radvd(lab, 3)
    one.advertise("2001:db8:20::/64")
    becomes(lab, "pair", "2001:db8:20::/64")
    other.advertise("2001:db8:21::/64")
    reports(lab.node, "pair", "disputed", one.address, other.address, "2001:db8:21::/64")
    becomes(lab, "pair", "2001:db8:20::/64")
    one.advertise("2001:db8:21::/64")
    becomes(lab, "pair", "2001:db8:21::/64")
    assert is_well(lab.node, "pair")


def test_a_prefix_that_flaps_keeps_its_value(lab):
    router = Radvd(lab, 4)
    for prefix in ["2001:db8:40::/64", "2001:db8:41::/64"] * 2:
        router.advertise(prefix)
        becomes(lab, "flap", prefix)
    router.advertise("2001:db8:40::/64")
    reports(lab.node, "flap", "flapping")
    becomes(lab, "flap", "2001:db8:41::/64")


def test_a_wrong_length_and_an_overlap_are_refused(lab):
    router = Radvd(lab, 5)
    router.advertise("2001:db8:50::/64")
    becomes(lab, "wrong", "2001:db8:50::/64")
    assert answers(lab.node, "2001:db8:70::/56", 200)
    for heard, told, code, words in (("2001:db8:51::/60", "2001:db8:71::/60", 422, "wrong length"),
                                     ("2001:db8:9::/64", "2001:db8:9::/56", 409, "overlaps the network far")):
        router.advertise(heard)
        assert answers(lab.node, told, code)
        reports(lab.node, "wrong", "refused", heard, words)
        reports(lab.node, "told", "refused", told, words)
        becomes(lab, "wrong", "2001:db8:50::/64")
        becomes(lab, "told", "2001:db8:70::/56")
    assert answers(lab.node, "2001:db8:70::/56", 200) and is_well(lab.node, "told")
    router.advertise("2001:db8:9::/64", deprecated="2001:db8:50::/64")
    becomes(lab, "wrong", None)


def test_a_change_without_quorum_waits(lab):
    router = Radvd(lab, 6)
    router.advertise("2001:db8:60::/64")
    becomes(lab, "late", "2001:db8:60::/64")
    with cut_off(lab, lab.node, ("peers",)):
        assert wait_for(lambda: lab.node.status().get("majority") is False, interval=0.1)
        router.advertise("2001:db8:61::/64")
        assert answers(lab.node, "2001:db8:72::/56", 503)
        kept = json.loads(ask_for_text(lab.node, "PUT", "/v1/prefixes/told", json.dumps({"prefix": "2001:db8:72::/56"}))[2])
        assert "keeps the value" in kept["detail"] and kept["outcome"] and kept["majority"] is False
        reports(lab.node, "late", "unstored", "2001:db8:61::/64")
        reports(lab.node, "told", "unstored", "2001:db8:72::/56")
        becomes(lab, "late", "2001:db8:60::/64")
    becomes(lab, "late", "2001:db8:61::/64")
    becomes(lab, "told", "2001:db8:72::/56")
    assert is_well(lab.node, "late") and is_well(lab.node, "told")


def test_a_command_that_waits_undoes_no_later_one(lab):
    with cut_off(lab, lab.node, ("peers",)):
        assert wait_for(lambda: lab.node.status().get("majority") is False, interval=0.1)
        assert answers(lab.node, "2001:db8:73::/56", 503)
        reports(lab.node, "told", "unstored", "2001:db8:73::/56")
        assert answers(lab.nodes[2], "2001:db8:74::/56", 200)
    assert is_well(lab.node, "told")
    becomes(lab, "told", "2001:db8:74::/56")
