"""The backup server stays the backup when the nodes get other numbers."""
import contextlib
import json
import os
import shutil

from alerts import kinds
from api_socket import get
from conftest import name_host, no_crash, usual_lab
from for_now import go_on_alone
from lab import LAN, wait_for
from rawclient import RawClient

SETTINGS = f"""\
delay-threshold: [{{node: 2, value: 1m}}] # the backup
networks:
  - name: lan
    subnets: [{{subnet: {LAN}.0/24, pools: [{{range: {LAN}.100-{LAN}.200}}]}}]
"""
NAMED = SETTINGS.replace("{node: 2, value: 1m}", "{node: gw-a, value: none}, {node: others, value: 1m}")


def wipe(*nodes):
    for node in nodes:
        shutil.rmtree(os.path.join(node.folder, "data"))
        os.mkdir(os.path.join(node.folder, "data"))


def join(node, member):
    node.begin("join", json.loads(member.ctl("node", "invite", "--json"))["token"])
    node.finish()

    def n_answering(one):
        return sum(turn["answers"] for service in one.status().get("service", []) for turn in service["nodes"])
    assert wait_for(lambda: n_answering(node) == n_answering(member) == 2)


def servers_of(lab, cable, n_guests):
    servers = set()
    for _ in range(n_guests):
        with contextlib.closing(RawClient(lab, cable)) as guest:
            servers.add(guest.obtain().server_id)
    return servers


def ranks(node):
    return {member["host"]: member["rank"] for member in node.status().get("members", [])}


def test_the_main_server_keeps_its_role_by_its_name():
    with usual_lab(nodes=2) as lab:
        main, backup = lab.nodes.values()
        name_host(main, "gw-a")
        name_host(backup, "gw-b")
        lab.start(NAMED)
        cable = lab.add_client("guests", None)
        assert servers_of(lab, cable, 6) == {main.address} and "threshold-kept" not in main.log_text()

        backup.ctl("node", "remove", "1")
        backup.wait_until(lambda status: len(status["members"]) == 1)
        main.kill(at_once=True)
        wipe(main)
        join(main, backup)
        assert main.status()["node"] == 3 and servers_of(lab, cable, 6) == {main.address}

        assert "no-main-server" not in kinds(backup)
        settings = main.ctl("settings", "show")
        for text, is_told in (settings.replace("gw-a", "gw-c"), True), (settings, False):
            with open(path := os.path.join(lab.folder, "changed.yaml"), "w") as f:
                f.write(text)
            main.apply_file(path)
            assert wait_for(lambda: ("no-main-server" in kinds(backup)) == is_told)  # noqa: B023
        no_crash(lab)


def test_a_backup_that_restarts_alone_knows_its_role_and_keeps_the_events_of_the_outage():
    with usual_lab(nodes=2) as lab:
        main, backup = lab.nodes.values()
        name_host(main, "gw-a")
        name_host(backup, "gw-b")
        lab.start(NAMED)
        main.kill()
        with contextlib.closing(RawClient(lab, lab.add_client("guests", None))) as guest:
            assert guest.obtain().server_id == backup.address
        assert wait_for(lambda: "event=new-client" in backup.log_text())
        assert backup.stop() == 0
        backup.start()
        assert wait_for(lambda: ranks(backup) == {"gw-a": "main", "gw-b": "backup"}), ranks(backup)
        go_on_alone(backup)

        def dated(kind):
            return [event for event in get(backup, "/v1/events?since=0")["events"] if event["kind"] == kind]
        [event] = wait_for(lambda: dated("new-client"))
        assert guest.address in json.dumps(event) and event["at"] < dated("recovery-requested")[0]["at"]
        assert not os.path.exists(os.path.join(backup.folder, "data", "events"))
        no_crash(lab, killed=[1])


def test_a_restore_on_the_backup_server_leaves_it_the_backup():
    with usual_lab(nodes=2) as lab:
        lab.start(SETTINGS)
        main, backup = lab.nodes.values()
        settings, saved = main.ctl("settings", "show"), os.path.join(lab.folder, "backup")
        main.ctl("snapshot", "save", saved)
        lab.kill(main, backup)
        wipe(main, backup)
        backup.begin("snapshot", "restore", saved)
        backup.finish()
        assert wait_for(backup.is_ready)
        join(main, backup)
        lab.wait_until_serving()
        assert backup.status()["node"] == 1 and main.ctl("settings", "show") == settings.replace("node: 2", "node: 1")
        assert servers_of(lab, lab.add_client("guests", None), 6) == {main.address}
        main.ctl("verify", "--all-nodes")
        no_crash(lab)


def test_a_restore_at_a_new_address_guesses_no_role():
    with usual_lab() as lab:
        new = lab.nodes.pop(3)
        lab.start(SETTINGS)
        main, backup = lab.nodes.values()
        saved = os.path.join(lab.folder, "backup")
        main.ctl("snapshot", "save", saved)
        lab.kill(main, backup)
        lab.nodes[3] = new
        wipe(main)
        new.begin("snapshot", "restore", saved)
        new.finish()
        assert wait_for(new.is_ready)
        join(main, new)
        assert wait_for(lambda: "no-main-server" in kinds(new)), kinds(new)
        assert "[{node: 9002, value: 1m}] # the backup" in new.ctl("settings", "show")
