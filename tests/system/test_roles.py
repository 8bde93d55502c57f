"""The backup server stays the backup when the nodes get other numbers."""
import contextlib
import json
import os
import shutil

from conftest import no_crash, usual_lab
from lab import LAN, wait_for
from rawclient import RawClient

SETTINGS = f"""\
delay-threshold: [{{node: 2, value: 1m}}] # the backup
networks:
  - name: lan
    subnets: [{{subnet: {LAN}.0/24, pools: [{{range: {LAN}.100-{LAN}.200}}]}}]
"""


def test_a_restore_on_the_backup_server_leaves_it_the_backup():
    with usual_lab(nodes=2) as lab:
        lab.start(SETTINGS)
        main, backup = lab.nodes.values()
        settings, saved = main.ctl("settings", "show"), os.path.join(lab.folder, "backup")
        main.ctl("snapshot", "save", saved)
        lab.kill(main, backup)
        for node in main, backup:
            shutil.rmtree(os.path.join(node.folder, "data"))
            os.mkdir(os.path.join(node.folder, "data"))
        backup.begin("snapshot", "restore", saved)
        backup.finish()
        assert wait_for(backup.is_ready)
        main.begin("join", json.loads(backup.ctl("node", "invite", "--json"))["token"])
        main.finish()
        lab.wait_until_serving()
        assert backup.status()["node"] == 1 and main.ctl("settings", "show") == settings.replace("node: 2", "node: 1")
        cable = lab.add_client("guests", None)
        for _ in range(6):
            with contextlib.closing(RawClient(lab, cable)) as guest:
                assert guest.obtain().server_id == main.address
        main.ctl("verify", "--all-nodes")
        no_crash(lab)
