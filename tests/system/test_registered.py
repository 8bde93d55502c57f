"""Global reservations, in the settings and by command: refused until the upgrade is finished, then served in both families.

The nodes begin with the program of LEASEHOLD_OLDER at feature level 7.
"""
import json
import socket

from audit import is_verified
from commands import refusal
from conftest import LEASEHOLD, ask_for_text, no_crash, usual_lab
from lab import LAN6, wait_for
from rawclient import DISCOVER, OFFER, RawClient
from rawclient6 import Cable, Client6
from versions import HIGHEST, OLDER, restart

NETWORKS = f"""\
names: {{zone: campus.example}}
classes:
  - {{name: registered, match: {{known: yes}}}}
  - {{name: printers, options: {{tftp-server-name: spool}}}}
networks:
  - name: lan
    subnets:
      - {{subnet: 192.168.77.0/24, pools: [{{range: 192.168.77.100-192.168.77.200, classes: [registered]}}]}}
    ipv6:
      subnets: [{{subnet: "{LAN6}::/64", classes: [registered]}}]
"""
ANNA, PRINTER = "02:00:00:00:00:01", "02:00:00:00:00:02"
SETTINGS = NETWORKS + f'reservations: [{{hw-address: "{ANNA}", hostname: anna}}]\n'
ADD = ("reservation", "add", "--hw-address", PRINTER, "--hostname", "printer", "--class", "printers")
ROWS = "select hostname, origin, address, subnet, network from reservations order by 1"
BOTH = [("anna", "file", None, None, None), ("printer", "command", None, None, None)]


def ask(node, path):
    status, _, text = ask_for_text(node, "GET", path)
    assert status == 200, text
    return json.loads(text)


def finish_upgrade(lab, tmp_path):
    node = lab.nodes[1]
    for each in lab.nodes.values():
        restart(lab, each, LEASEHOLD)
    (tmp_path / "network.yaml").write_text(SETTINGS)
    for words in (ADD, ("settings", "apply", str(tmp_path / "network.yaml"))):
        assert "upgrade finish" in refusal(node, *words)
    assert node.sql(ROWS) == []
    node.wait_until(lambda status: status.get("feature_level_possible") == HIGHEST)
    node.ctl("upgrade", "finish")


def serve_clients(lab):
    namespace = lab.add_client("raw", "02:00:00:00:aa:aa")
    stranger = RawClient(lab, namespace)
    stranger.send(DISCOVER)
    with Cable(lab, namespace) as cable:
        for mac, name, server in ((ANNA, b"anna", None), (PRINTER, b"printer", b"spool")):
            client = RawClient(lab, namespace, bytes.fromhex(mac.replace(":", "")))
            client.extra = [(55, bytes([12, 66]))]
            ack = client.obtain()
            assert (ack.options[12], ack.options.get(66)) == (name, server)
            assert 100 <= socket.inet_aton(ack.yiaddr)[3] <= 200
            assert Client6(cable, mac=client.mac).obtain().addresses
        assert not Client6(cable).solicit().addresses
    assert stranger.receive(0.1, (OFFER,)) is None
    assert wait_for(lambda: lab.nodes[3].sql("select name, count(*) from names group by 1") == [("anna", 2), ("printer", 2)])


def check_listings(node):
    exported = ask(node, "/v1/reservations:export")["reservations"]
    assert [row["reservation"] for row in exported] == [
        {"hw-address": ANNA, "hw-type": 1, "hostname": "anna"},
        {"hw-address": PRINTER, "hw-type": 1, "hostname": "printer", "classes": ["printers"]}]
    assert all(mac in node.ctl("reservation", "list") for mac in (ANNA, PRINTER))
    assert wait_for(lambda: [row["hostname"] for row in ask(node, f"/v1/machines/{ANNA}")["reservations"]] == ["anna"])
    assert "only one global reservation" in refusal(node, "reservation", "add", "--hw-address", ANNA)


def test_registered_clients_are_served_once_the_upgrade_is_finished(tmp_path):
    with usual_lab(families="46") as lab:
        node = lab.nodes[1]
        for each in lab.nodes.values():
            each.program, each.environment["OLDER_LEVEL"] = OLDER, "7"
        lab.start(NETWORKS)
        finish_upgrade(lab, tmp_path)
        node.ctl(*ADD)
        lab.apply(SETTINGS)
        assert wait_for(lambda: all(each.sql(ROWS) == BOTH for each in lab.nodes.values()))
        serve_clients(lab)
        check_listings(node)

        node.ctl("snapshot", "save", str(tmp_path / "backup"))
        node.ctl("reservation", "remove", node.sql("select id from reservations where origin = 'command'")[0][0])
        node.ctl("reservation", "add", "--hw-address", PRINTER, "--hostname", "mistake")
        done = json.loads(node.ctl("snapshot", "revert", str(tmp_path / "backup"), "--yes", "--json"))
        assert done["counts"] == {"skip": 0, "remove": 0, "change": 1, "add": 0}
        assert wait_for(lambda: node.sql(ROWS) == BOTH and is_verified(node, 3))
        no_crash(lab)
