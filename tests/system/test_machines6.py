"""One machine, both families: what the API, the command line, metrics, hooks and the dashboard tell of IPv6."""
import json
import os
import re
import subprocess

import pytest
from api_socket import in_rfc_3339
from browser import MARKUP, Browser, Keys
from conftest import LEASEHOLD, apply_settings, ask_for_text, no_crash, offline_ca_lab
from dhcp6 import fqdn, ia_na, ia_pd
from https import offer
from lab import request, wait_for
from openapi import check
from rawclient import ACK, RawClient
from rawclient6 import Cable, Client6, Relay6

NAS = "02:00:00:00:60:01"
SETTINGS = """\
networks:
  - name: lan
    subnets: [{subnet: 192.168.77.0/24, pools: [{range: 192.168.77.100-192.168.77.200}]}]
    ipv6:
      subnets: [{subnet: "2001:db8:77::/64"}, {subnet: "fd77::/64", range: "::100-::1ff"}]
      delegation: [{prefix: "2001:db8:8000::/48", length: 56}]
  - name: far
    ipv6:
      subnets: [{subnet: "2001:db8:9::/64"}]
      delegation: [{prefix: "2001:db8:9000::/55", length: 56}]
      reservations: [{duid: "0004ffff", prefixes: ["2001:db8:9000:100::/56"]}]
"""
HOOK = """#!/bin/sh
echo "$LEASEHOLD_EVENT $LEASEHOLD_FAMILY $LEASEHOLD_ADDRESS $LEASEHOLD_PREFIX_LENGTH $LEASEHOLD_IAID $LEASEHOLD_DUID" >>"$0.told"
"""


@pytest.fixture(scope="module")
def lab():
    """The NAS has both families, and tells its name by IPv4 alone. The router is behind a relay, and has IPv6 only."""
    with offline_ca_lab(nodes=1, families="46") as made:
        made.node, made.hook = made.nodes[1], os.path.join(made.folder, "hook")
        with open(os.open(made.hook, os.O_WRONLY | os.O_CREAT, 0o755), "w") as f:
            f.write(HOOK)
        offer(made.node)
        made.start(SETTINGS, extra=f"hook: {{program: {made.hook}}}\n")
        desk, card = made.add_client("desk", "02:00:00:00:ee:01"), bytes.fromhex(NAS.replace(":", ""))
        four = RawClient(made, desk, mac=card)
        four.extra = [(12, b"nas")]
        assert four.obtain().type == ACK
        four.close()
        with Cable(made, desk) as made.cable:
            made.nas = Client6(made.cable, mac=card)
            made.router = Client6(made.cable, extra=[fqdn("router")],
                                  via=Relay6(made.cable, "2001:db8:9::1", [(18, MARKUP.encode()), (37, b"\0\0\0\1\x1b[2J")]))
            for client in made.nas, made.router:
                reply = client.obtain(ia_na(7), ia_pd(8))
                client.addresses, [client.prefix] = sorted(reply.addresses), reply.prefixes
            made.nas.address4 = four.address
            yield made
        no_crash(made)


def ask(lab, path, status=200, method="GET", body=None):
    """The answer, which is as openapi.json says."""
    code, headers, text = ask_for_text(lab.node, method, f"/v1/{path}", body and json.dumps(body))
    assert code == status, (path, text)
    check(method, f"/v1/{path}", code, headers, text)
    return json.loads(text)


def leased(rows):
    return [r["address"] + (f"/{r['prefix_length']}" if r.get("kind") == "prefix" else "") for r in rows]


def all_of(client):
    return [*client.addresses, client.prefix]


def test_the_list_has_both_families_unless_it_is_asked_for_one(lab):
    assert leased(ask(lab, "leases?family=4")["leases"]) == [lab.nas.address4]
    assert ask(lab, "leases")["columns"] == ask(lab, "leases?family=all")["columns"]
    assert "duid" not in ask(lab, f"leases?address={lab.nas.address4}")["columns"]
    six = leased(ask(lab, "leases?family=6")["leases"])
    assert sorted(six) == sorted(all_of(lab.nas) + all_of(lab.router))
    assert leased(ask(lab, "leases")["leases"]) == [lab.nas.address4, *six]
    assert sorted(leased(ask(lab, f"leases?duid={lab.router.duid.hex(':')}")["leases"])) == sorted(all_of(lab.router))
    assert leased(ask(lab, f"leases?address={lab.nas.prefix.replace('/56', '5')}")["leases"]) == [lab.nas.prefix]
    ask(lab, "leases?family=5", 400)


def test_the_rows_are_those_of_the_view(lab):
    rows = ask(lab, "leases?family=6")
    columns = rows["columns"]
    view = wait_for(lambda: len(found := lab.node.sql(f"select {', '.join(columns)} from leases6")) == rows["total"] and found)
    assert sorted(in_rfc_3339(view), key=str) == sorted((tuple(map(row.get, columns)) for row in rows["leases"]), key=str)
    for row, name in zip(rows["leases"], leased(rows["leases"])):
        assert ask(lab, f"leases/{name.replace('/', '_')}") == row


def test_the_pages_of_every_order_meet_across_the_families(lab):
    every = ask(lab, "leases?family=all")
    for column in every["columns"]:
        rows, after = [], ""
        while after is not None:
            page = ask(lab, f"leases?family=all&limit=2&sort=-{column}{after}")
            rows += page["leases"]
            after = page["next"] and f"&after={page['next']}"
        assert sorted(leased(rows)) == sorted(leased(every["leases"])), column


def test_all_that_a_machine_has_leads_to_it(lab):
    nas = lab.nas
    for word in NAS, nas.address4, *nas.addresses, nas.prefix.replace("/", "_"), nas.prefix.replace("/56", "9"), nas.duid.hex():
        machine = ask(lab, f"machines/{word}")
        assert (machine["name"], machine["address"], machine["addresses6"], machine["prefixes"], machine["duids"]) == (
            "nas", nas.address4, nas.addresses, [nas.prefix], [nas.duid.hex()]), word
        assert [m["id"] for m in ask(lab, f"search?text={word}")["machines"]] == [NAS], word
    router = ask(lab, "machines?sort=address&online=yes")["machines"][1]
    assert (router["id"], router["name"], router["address"], router["network"], router["port"], router["online"]) == (
        lab.router.duid.hex(), "router", None, "far", MARKUP, True)
    assert ask(lab, "search?text=2001:db8:9000:100::1")["networks"] == [{"name": "far", "subnet": "2001:db8:9000::/55"}]


def test_who_shows_a_machine_with_all_it_has(lab):
    nas = lab.nas
    for word in "nas", NAS, nas.duid.hex(":"):
        assert sorted(leased(json.loads(lab.node.ctl("who", word, "--json")))) == sorted([nas.address4, *all_of(nas)]), word
    for word in nas.address4, nas.addresses[0].upper(), nas.prefix, nas.prefix.replace("/56", "1"):
        assert len(json.loads(lab.node.ctl("who", word, "--json"))) == 1
        text = lab.node.ctl("who", word)
        assert all(one in text for one in ["nas", NAS, nas.duid.hex(), nas.address4, *all_of(nas)]), text
    for query in f"hw-address={NAS}", "search=na":
        assert sorted(leased(ask(lab, f"history?{query}")["history"])) == sorted([nas.address4, *all_of(nas)]), query
    for query in "hw-address=0200", "who=na", "who=abc", "duid=0001&address=10.0.0.1":
        assert ask(lab, f"history?{query}")["history"] == [], query
    assert leased(ask(lab, "history?who=nas&family=4")["history"]) == [nas.address4]
    assert ask(lab, "history?who=2001:db8:77::1")["history"] == []


def test_the_command_line_lists_and_shows_leases_and_prints_no_octet_of_a_relay(lab):
    text = lab.node.ctl("lease", "list")
    assert all(one in text for one in [lab.nas.address4, *all_of(lab.nas)]), text
    assert ":db8" not in lab.node.ctl("lease", "list", "--where", "family=4")
    text = lab.node.ctl("lease", "list", "-6")
    assert all(one in text for one in [*all_of(lab.nas), *all_of(lab.router), lab.router.duid.hex()]), text
    assert leased(json.loads(lab.node.ctl("prefix", "list", "--json"))) == [lab.nas.prefix, lab.router.prefix]
    text = lab.node.ctl("prefix", "list")
    assert lab.nas.prefix in text and lab.nas.addresses[0] not in text
    assert re.search(r"^2001:db8:8000::/48 +lan +/56 +256 +1 +255$", text, re.M), text
    text = lab.node.ctl("lease", "show", lab.router.prefix)
    assert re.search(r"^iaid +8$", text, re.M) and "\x1b" not in text and "1b5b324a" in text


def test_status_and_metrics_tell_who_serves_and_that_a_pool_has_only_what_is_reserved(lab):
    text = lab.node.ctl("status")
    assert f"server DUID {lab.nas.server.hex(':')}" in text and re.search(r"^lan +lan0 +open +IPv6 +1$", text, re.M), text
    assert " far: no prefix of 2001:db8:9000::/55 is free" in text
    networks = ask(lab, "networks?sort=fullest")["networks"]
    assert [(n["network"], n["ipv6"]["full"]) for n in networks] == [("far", True), ("lan", False)]
    assert [p["free"] for p in ask(lab, "prefixes")["pools"]] == [255, 0]
    metrics = ask_for_text(lab.node, "GET", "/metrics")[2]
    for line in ('leasehold_leases6{kind="prefix",state="bound"} 2', 'leasehold_serving6{network="lan",node="1"} 1',
                 'leasehold_pool6_free{network="lan",kind="address",pool="fd77::100-fd77::1ff"} 255',
                 'leasehold_node_deaf6{network="lan",node="1"} 0', 'leasehold_pool6_size{', 'leasehold_pool6_used{',
                 'leasehold_exchanges_total{kind="request",reason="BOUND",family="6"}',
                 'leasehold_exchanges_total{kind="discover",reason="OFFERED",family="4"}',
                 'leasehold_answer_seconds_count{from="log",family="6"}'):
        assert f"\n{line}" in metrics, line


def complaint(lab, *words):
    return subprocess.run([LEASEHOLD, *words, "--socket", lab.node.socket], capture_output=True, text=True)


def test_a_file_of_ipv4_tells_where_the_other_leases_are(lab):
    done = complaint(lab, "lease", "export", "--format", "kea", "--where", "family=all")
    assert done.returncode == 1 and "add --ipv6" in done.stderr and ":db8" not in done.stdout


def test_a_refusal_of_settings_blames_no_reservation_that_is_for_ipv6_alone(lab):
    path = os.path.join(lab.folder, "moved.yaml")
    with open(path, "w") as f:
        f.write(SETTINGS.replace("192.168.77.", "192.168.78.").replace("name: lan", "name: other"))
    lab.node.ctl("reservation", "add", "192.168.77.9", "--hw-address", "02:00:00:00:60:09")
    lab.node.ctl("reservation", "add", "fd77::9", "--duid", "0004fffe")
    assert "no subnet in these settings: 1 (192.168.77.9)" in complaint(lab, "settings", "apply", path).stderr
    for address in "192.168.77.9", "fd77::9":
        lab.node.ctl("reservation", "remove", address)


def test_pools_of_one_length_stand_in_for_each_other_wherever_they_are_written(lab):
    more = ', {prefix: "2001:db8:a000::/40", length: 48}, {prefix: "2001:db8:b000::/48", length: 56}]'
    apply_settings(lab, SETTINGS.replace('/55", length: 56}]', '/55", length: 56}' + more))
    text = lab.node.ctl("status")
    apply_settings(lab, SETTINGS)
    assert "2001:db8:b000::/48" in text and "is free" not in text, text


def told(lab):
    with open(f"{lab.hook}.told", "a+") as f:
        f.seek(0)
        return f.read()


def test_events_and_hooks_tell_of_a_prefix_with_its_length(lab):
    assert wait_for(lambda: f"bound 6 {lab.router.prefix.replace('/', ' ')} 8 {lab.router.duid.hex()}\n" in told(lab)), told(lab)
    assert f"router got {lab.router.prefix} in far." in [e["text"] for e in ask(lab, "events?kind=bound")["events"]]


def test_an_operator_ends_a_quarantine_and_a_lease_and_the_story_tells_it(lab):
    client = Client6(lab.cable)
    [prefix], address = (reply := client.obtain(ia_na(1), ia_pd(1))).prefixes, reply.addresses[0]
    client.decline()
    assert ask(lab, f"leases/{address}")["state"] == "declined"
    ask(lab, f"leases/{address}:revoke", 404, "POST")
    ask(lab, f"leases/{address}:release", 200, "POST")
    lab.node.ctl("lease", "label", prefix, "Guest")
    assert "is free at" in lab.node.ctl("lease", "revoke", prefix)
    assert ask(lab, f"leases/{prefix.replace('/', '_')}")["state"] == "revoked"
    assert ask(lab, f"leases/{prefix.replace('/', '_')}:release", 200, "POST")["revoked"]
    lab.node.ctl("lease", "release", prefix, "--force")
    assert prefix not in leased(ask(lab, "prefixes")["prefixes"])
    story = ask(lab, f"machines/{client.hw_address}/story")
    assert story["machine"]["name"] == "Guest" and story["machine"]["prefixes"] == []
    assert {("bound", prefix), ("declined", address)} <= {(e["kind"], e["address"]) for e in story["story"]}
    for path in "2001:db8:8000::_48", "2001:db8:77::1":
        ask(lab, f"leases/{path}", 404)
    for path in "2001:db8:8000::1_56", "::", "2001:db8::_129":
        ask(lab, f"leases/{path}", 400)


def test_leases_that_are_made_static_join_one_reservation_which_leads_to_the_machine(lab):
    client = Client6(lab.cable)
    reply = client.obtain(ia_na(1), ia_pd(1))
    kept = [reply.addresses[0], *reply.prefixes]
    for one in kept:
        lab.node.ctl("lease", "make-static", one)
    ask(lab, f"leases/{kept[0]}:make-static", 409, "POST")
    assert f"reserved {' '.join(kept)}" in lab.node.ctl("who", client.hw_address)
    client.release()
    machine = ask(lab, f"machines/{kept[0]}")
    assert machine["static"] and [(r["hw_address"], r["reserved6"]) for r in machine["reservations"]] == [
        (client.hw_address, " ".join(kept))]
    assert [m["id"] for m in ask(lab, "search?text=2001:db8:9000:100::1")["machines"]] == ["0004ffff"]
    lab.node.ctl("reservation", "remove", machine["reservations"][0]["id"])


@pytest.fixture(scope="module")
def browser(lab):
    with Browser(lab.node.namespace, lab.folder) as made:
        made.enter(lab.node, "admin")
        yield made


def test_the_dashboard_shows_both_families_and_a_network_without_ipv4(lab, browser):
    browser.sees("far is full", "IPv6")
    browser.looks_right("six-home")
    browser.keys("/", lab.nas.prefix.replace("/56", "1"), Keys.ENTER)
    browser.sees(lab.nas.address4, *all_of(lab.nas), lab.nas.duid.hex(), f"Got {lab.nas.prefix}")
    browser.looks_right("six-machine")
    for page, words in (("machines", lab.router.addresses[0]), ("networks/lan?family=6", "1 of 256 prefixes of /56 used"),
                        ("networks/far", "This network has no IPv4")):
        browser.go(page)
        browser.sees(words)
        browser.looks_right(f"six-{page.split('?')[0].replace('/', '-')}")
    for page, words in ("cluster", "Who answers"), ("networks", "2001:db8:9::/64"), (f"machine/{lab.router.duid.hex()}", MARKUP):
        browser.go(page)
        browser.sees(words)
    browser.press("Leases and more")
    browser.press("Free the address", beside=lab.router.prefix)
    browser.tab_to("The client is gone, so free the address at once")
    browser.keys(Keys.SPACE)
    browser.click("Free the address")
    browser.sees(f"{lab.router.prefix} is free.")
    assert not browser.complaints()


def test_a_form_turns_ipv6_on(lab, browser):
    apply_settings(lab, SETTINGS + "  - {name: guests, subnets: [{subnet: 10.9.0.0/24}]}\n")
    browser.go("settings/guests")
    browser.press("Turn IPv6 on")
    browser.type("Subnet", "2001:db8:5::/64")
    browser.type("Prefix delegation pool", "2001:db8:5000::/48" + Keys.ENTER)
    browser.sees("More IPv6 settings")
    browser.looks_right("six-settings")
    browser.press("Review and apply")
    browser.click("Apply")
    browser.sees("is active.")
    [guests] = ask(lab, "networks?search=2001:db8:5::1")["networks"]
    assert guests["ipv6"]["subnets"] == ["2001:db8:5::/64", "2001:db8:5000::/48"]
    assert not browser.complaints()


def test_nodes_without_ipv4_are_ready_and_status_names_a_relay_that_knows_one_of_them():
    with offline_ca_lab(families="6") as made:
        made.start('networks: [{name: lan, ipv6: {subnets: [{subnet: "2001:db8:77::/64"}]}}]\n')
        node = made.nodes[1]
        assert wait_for(lambda: re.search(r"^lan +lan0 +open +IPv6 +1, 2, 3$", node.ctl("status"), re.M)), node.ctl("status")
        assert node.ctl("status", "--check").startswith("OK") and ask_for_text(node, "GET", "/readyz")[0] == 200
        assert all(member["serving"] for member in json.loads(node.ctl("node", "list", "--json")))
        with Cable(made, made.add_client("desk", "02:00:00:00:ee:01")) as cable:
            relay = Relay6(cable, "2001:db8:77::fe")
            relay.servers = [node.address6]
            told = f"the relay {relay.address} does not reach node 2"
            assert wait_for(lambda: Client6(cable, via=relay).obtain() and told in node.ctl("status")), node.ctl("status")
        no_crash(made)


def test_a_hook_can_do_without_the_leases_of_ipv6(lab):
    path = os.path.join(lab.node.folder, "node.yaml")
    with open(path) as f:
        text = f.read()
    lab.node.stop()
    with open(path, "w") as f:
        f.write(text.replace("hook: {", "hook: {ipv6: no, "))
    lab.node.start()
    assert wait_for(lab.node.is_ready)
    client = Client6(lab.cable)
    assert client.obtain(ia_na(1)).addresses
    lab.node.ctl("lease", "release", lab.nas.address4, "--force")
    assert wait_for(lambda: f"released 4 {lab.nas.address4}" in told(lab)), told(lab)
    assert client.duid.hex() not in told(lab)


def test_the_export_has_the_running_address_of_a_machine_with_many_former_ones(lab):
    mac, running = "02:00:00:00:60:0a", 20
    leases = [{"address": f"2001:db8:77::1{0xa0 + n:x}", "duid": "00:04:ff:fd", "iaid": n, "hw_address": mac,
               "expires_at_ms": None} for n in range(2 * running)]
    for lease in leases:
        code, _, text = request(lab.node.socket, "POST", "/v1/leases:import", json.dumps({"leases": [lease]}),
                                {"Content-Type": "application/json"})
        assert code == 200, text
        if lease is not leases[running]:
            lab.node.ctl("lease", "release", lease["address"], "--force")
    listed = json.loads(lab.node.ctl("client", "list", "--json"))
    assert [m.get("addresses6") for m in listed if m.get("hw_address") == mac] == [leases[running]["address"]]
