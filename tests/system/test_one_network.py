"""One network is read, added, changed and removed, by the API and by commands, through the settings' review and undo."""
import json
import os
from concurrent.futures import ThreadPoolExecutor

import pytest
from commands import ctl, do
from conftest import LEASEHOLD, ask_for_text, serving
from https import ask as over_https
from terminal import Terminal

SETTINGS = """\
# Школа
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{range: 192.168.77.100-192.168.77.150}]
        options: &usual {routers: 192.168.77.254, domain-name-servers: 192.168.77.53}

  # Склад
  - name: store
    lease-time: 2h  # сканеры
    subnets:
      - subnet: 10.9.0.0/24
        pools: [{range: 10.9.0.100-10.9.0.150}]
        options: {<<: *usual, routers: 10.9.0.1}

# Списки
address-lists: {routers: [192.168.77.254], secret: 0123456789abcdefsecret, lists: [{name: store, networks: [store]}]}
"""

lab = serving(SETTINGS)


def vlan(n, **more):
    options = {"routers": [f"10.{n}.0.1"], "domain-name-servers": ["10.9.0.53"]}
    return {"subnets": [{"subnet": f"10.{n}.0.0/24", "options": options}], **more}


def ask(node, method, path, body=None, headers=None):
    status, _, text = ask_for_text(node, method, f"/v1/{path}", body and json.dumps(body).encode(), headers)
    return status, json.loads(text)


def source(node):
    return ask(node, "GET", "settings")[1]["source"]


@pytest.fixture
def node(lab):
    assert ask_for_text(lab.nodes[1], "PUT", "/v1/settings?force=yes", SETTINGS.encode())[0] == 200
    return lab.nodes[1]


def test_a_network_is_added_shown_removed_and_brought_back(node, tmp_path):
    text = ("# Третий этаж\nname: lab\nauthoritative: yes\nsubnets:\n  - subnet: 10.40.0.0/24  # без шлюза\n"
            "    pools: [{range: 10.40.0.9-10.40.0.99}]\n")
    file = tmp_path / "lab.yaml"
    file.write_bytes(text.replace("\n", "\r\n").encode("utf-16"))
    status, out, err = ctl(node, "network", "apply", "lab", str(file), "--dry-run")
    assert status == 0 and "nothing is changed" in out and f"{file}:5:13: note: " in err and source(node) == SETTINGS
    assert ctl(node, "network", "apply", "lab", str(file))[0] == 0
    added = source(node)
    assert added == SETTINGS.replace("\n# Списки", "  - " + text.replace("\n", "\n    ").rstrip(" ") + "\n# Списки")
    assert do(node, "network", "show", "lab") == text
    assert ctl(node, "network", "apply", "lab", str(file))[1].startswith("unchanged")
    assert ask(node, "PUT", "networks/lab", ask(node, "GET", "networks/lab")[1]["network"])[1]["unchanged"]

    removal = json.loads(do(node, "network", "remove", "lab", "--json"))
    assert source(node) == SETTINGS and ctl(node, "network", "show", "lab")[0] == 1
    assert "remove the network lab" in json.dumps(ask(node, "GET", "activity?by=people&limit=1")[1])
    do(node, "undo", str(removal["undo"][0]["change"]))
    assert source(node) == added


def test_a_change_is_reviewed_and_rewrites_only_what_differs(node, tmp_path):
    shown = ask(node, "GET", "networks/store")[1]
    assert "secret" not in json.dumps(shown)
    store = {**shown["network"], "lease-time": "3h"}
    assert ask(node, "PUT", "networks/store", store)[0] == 200 and source(node) == SETTINGS.replace("2h", "3h")

    del store["subnets"][0]["options"]["routers"]
    file = tmp_path / "store.json"
    file.write_text(json.dumps(store))
    status, _, err = ctl(node, "network", "apply", "store", str(file))
    assert status == 1 and "harmful" in err and source(node) == SETTINGS.replace("2h", "3h")
    with Terminal([LEASEHOLD, "network", "apply", "store", str(file), "--socket", node.socket]) as terminal:
        terminal.shows("harmful")
        terminal.shows(r"apply these settings\?")
        os.write(terminal.outer, b"n\n")
        assert terminal.ends() == 1
    assert ctl(node, "network", "apply", "store", str(file), "--accept", err.split("--accept ")[1].strip())[0] == 0
    assert "options: {domain-name-servers: 192.168.77.53}\n" in source(node)


def test_added_reservations_move_with_the_subnet(node):
    assert ask(node, "PUT", "networks/lab", vlan(40))[0] == 200
    do(node, "reservation", "add", "10.40.0.7", "--hw-address", "02:00:00:00:00:07")
    assert ask(node, "DELETE", "networks/lab")[0] == 409
    assert ask(node, "PUT", "networks/lab", vlan(41))[0] == 200
    assert "change the network lab" in do(node, "settings", "history").splitlines()[1]
    do(node, "reservation", "remove", "10.41.0.7")


def test_a_refusal_names_the_place(node, tmp_path):
    file = tmp_path / "lab.yaml"
    file.write_text("subnets:\n\n- {subnet: 10.40.0.0/24}\nlease-time: долго\n")
    assert f"{file}:4:13: " in ctl(node, "network", "apply", "lab", str(file))[2]
    status, refusal = ask(node, "DELETE", "networks/store")
    assert status == 422 and refusal["problems"][0]["line"] == 0 and "no network store" in refusal["problems"][0]["text"]
    assert "anchor" in ctl(node, "network", "remove", "lan", "--force")[2]
    assert ctl(node, "network", "show", "склад")[0] == 2 and source(node) == SETTINGS


def test_if_match_concerns_only_its_network(node):
    shown = ask(node, "GET", "networks/store")[1]
    seen = {"If-Match": f'"{shown["version"]}"'}
    assert ask(node, "PUT", "networks/lab", vlan(40), seen)[0] == 200
    assert ask(node, "PUT", "networks/store", {**shown["network"], "lease-time": "3h"}, seen)[0] == 200
    assert ask(node, "PUT", "networks/store", {**shown["network"], "lease-time": "4h"}, seen)[0] == 412
    assert ask(node, "DELETE", "networks/lab", None, seen)[0] == 412 and "3h" in source(node)


def test_a_script_does_not_undo_the_edit_of_somebody_else(node):
    def by_token(role, method, body=None, query=""):
        status, _, text = over_https(node, method, f"/v1/networks/lab{query}", tokens[role], body and json.dumps(body).encode())
        return status, [harm["kind"] for harm in json.loads(text).get("harms", [])]

    assert ask(node, "PUT", "networks/lab", vlan(40))[0] == 200
    tokens = {role: ask(node, "POST", "tokens", {"name": role, "role": role, **more})[1]["token"]
              for role, more in (("admin", {}), ("operate", {"networks": "lab"}))}
    assert [by_token("operate", *how)[0] for how in (["GET"], ["PUT", vlan(40)], ["DELETE"])] == [200, 403, 403]
    assert by_token("admin", "DELETE")[0] == 409  # the limited role needs it
    assert ask(node, "DELETE", "tokens/operate")[0] == 200

    assert [by_token("admin", "PUT", vlan(40, **{"lease-time": time}))[0] for time in ("5h", "6h", "5h")] == [200] * 3
    assert ask(node, "PUT", "networks/lab", vlan(40, **{"lease-time": "5h", "authoritative": "no"}))[0] == 200
    assert by_token("admin", "PUT", vlan(40, **{"lease-time": "7h"})) == (409, ["file-outdated"])
    assert by_token("admin", "PUT", vlan(40, **{"lease-time": "7h", "authoritative": "no"})) == (200, [])
    assert ask(node, "PUT", "networks/lab", vlan(40, **{"lease-time": "5h"}))[0] == 409
    assert ask(node, "PUT", "networks/lab?accept=file-outdated", vlan(40, **{"lease-time": "5h"}))[0] == 200


def test_a_copy_of_a_network_that_somebody_else_has_added_gets_outdated(node, tmp_path):
    token = ask(node, "POST", "tokens", {"name": "colleague", "role": "admin"})[1]["token"]
    file = tmp_path / "guests.yaml"
    assert over_https(node, "PUT", "/v1/networks/guests", token, json.dumps(vlan(50)).encode())[0] == 200
    file.write_text(do(node, "network", "show", "guests"))
    assert do(node, "network", "apply", "guests", str(file)).startswith("unchanged")
    assert over_https(node, "PUT", "/v1/networks/guests", token, json.dumps(vlan(50, **{"lease-time": "5h"})).encode())[0] == 200
    status, _, err = ctl(node, "network", "apply", "guests", str(file))
    assert status == 1 and "--accept file-outdated" in err and "5h" in source(node)


def test_scripts_add_networks_at_the_same_moment_by_all_nodes(lab, node):
    numbers = range(100, 112)
    with ThreadPoolExecutor(len(numbers)) as pool:
        answers = list(pool.map(lambda n: ask(lab.nodes[1 + n % 3], "PUT", f"networks/vlan-{n}", vlan(n)), numbers))
    assert [status for status, _ in answers] == [200] * len(numbers), answers
    assert len({answer["version"] for _, answer in answers}) == len(numbers)
    assert all(source(node).count(f"name: vlan-{n}\n") == 1 for n in numbers)
