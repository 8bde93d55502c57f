"""One of a pair that starts alone waits for the owner's word if its data directory is a copy, or if it finds a foreign node."""
import json
import os
import pathlib
import re
import shutil

import accounts
import faults
from accessibility import fetch_axe, violations
from alerts import kinds
from api_socket import call
from browser import Browser
from conftest import no_crash, usual_lab
from first_start import Visitor
from lab import PATIENCE_S, run, wait_for
from pair import cut_power, have_stock, reunite
from rawclient import RawClient

SILENCE_S = 12  # longer than a start looks for its partner, also after the first message of a client


def data_of(node):
    return pathlib.Path(node.database).parent


def wipe(node):
    shutil.rmtree(data_of(node))
    data_of(node).mkdir()


def put_copy_back(lab, node):
    archive = os.path.join(lab.folder, "host.tar")
    born = (data_of(node) / "birth").stat().st_mtime
    run("tar", "-cf", archive, "-C", data_of(node), ".")
    assert wait_for(lambda: pathlib.Path(archive).touch() or os.stat(archive).st_mtime > born + 4), "a node allows for rounding"
    wipe(node)
    run("tar", "-xf", archive, "-C", data_of(node))


def put_file_back(node, name):
    """As `rsync -a` does with a file that has changed since the backup of an hour ago."""
    present, copy = data_of(node) / name, data_of(node) / "copy"
    born = (data_of(node) / "birth").stat().st_mtime
    assert wait_for(lambda: copy.touch() or copy.stat().st_mtime > born + 4), "a node allows for rounding"
    copy.unlink()
    shutil.copy(present, copy)
    os.utime(copy, (born - 3600, born - 3600))
    copy.replace(present)


def restart(node):
    """Returns why it waits, once it has written its file `birth` anew."""
    birth = data_of(node) / "birth"
    if node.is_running():
        node.kill(at_once=True)
    before = birth.exists() and birth.stat().st_mtime_ns
    node.start()
    assert wait_for(lambda: birth.exists() and birth.stat().st_mtime_ns != before)
    return node.wait_until(lambda status: status["outage"]["restarted"] and status["outage"])["old_data"]


def has_saved(node, suspicion):
    return wait_for(lambda: (data_of(node) / "birth").read_text().split()[1] == str(suspicion))


def test_a_copy_waits_for_its_partner_or_for_a_command():
    with usual_lab(2) as lab:
        lab.start()
        node, desk = lab.nodes[2], lab.add_client("desk", "02:00:00:00:aa:01")
        assert have_stock(lab, 1)
        cut_power(lab)
        for owner in "nobody", "root":
            run("chown", "-R", owner, data_of(node))
        assert restart(node) is None
        call(node, "POST", "/v1/serve-anyway", status=409)

        node.kill(at_once=True)
        put_copy_back(lab, node)
        assert restart(node) == restart(node) == "copy"
        assert RawClient(lab, desk).obtain(SILENCE_S) is None and "old-data" in kinds(node)
        assert "leasehold node serve-anyway" in " ".join(node.ctl("status", check=False).split())
        node.ctl("node", "serve-anyway")
        assert RawClient(lab, desk).obtain(2 * PATIENCE_S) and has_saved(node, 0) and restart(node) is None

        node.kill(at_once=True)
        put_file_back(node, "loans")
        assert restart(node) == "copy"
        reunite(lab)
        assert has_saved(node, 0)
        cut_power(lab)
        assert restart(node) is None

        node.kill(at_once=True)
        put_copy_back(lab, node)
        faults.set_kernel(lab, node, "since-4.5")  # it gives no birth times
        assert restart(node) is None
        no_crash(lab, killed=[1])


def test_a_node_beside_the_restored_cluster_waits_for_one_button():
    fetch_axe()
    with usual_lab(2) as lab:
        lab.start()
        other, old = lab.nodes.values()
        desk, backup = lab.add_client("desk", "02:00:00:00:aa:01"), os.path.join(lab.folder, "backup")
        accounts.add(other, "owner", "admin")
        token = json.loads(old.ctl("node", "invite", "--json"))["token"]
        other.ctl("snapshot", "save", backup)
        assert have_stock(lab, 1)
        cut_power(lab)

        wipe(other)
        other.environment["LEASEHOLD_JOIN"] = token
        other.start()
        assert restart(old) is None
        assert RawClient(lab, desk).obtain(2 * PATIENCE_S), "a partner that is wiped, and asks to join, is not foreign"
        other.kill(at_once=True)
        del other.environment["LEASEHOLD_JOIN"]

        wipe(other)
        os.truncate(other.log, 0)
        other.start()
        Visitor(other.namespace, other.address).found(other.log_text)
        old.wait_until(lambda status: "admitted its key" in json.dumps(status["members"]))
        assert old.status()["outage"]["old_data"] is None, "a node without settings is not foreign"
        other.kill(at_once=True)

        old.kill(at_once=True)
        wipe(other)
        other.begin("snapshot", "restore", backup, "--force", "--yes")
        other.finish()
        old.start()
        old.wait_until(lambda status: status["outage"]["old_data"] == "foreign")
        assert has_saved(old, 2)
        other.kill(at_once=True)
        assert restart(old) == "foreign"
        assert RawClient(lab, desk).obtain(SILENCE_S) is None

        other.start()
        with Browser(old.namespace, lab.folder) as owner:
            owner.open(old, "home")
            owner.sign_in("owner", accounts.PASSWORD)
            for page in "cluster", "home":
                owner.go(page)
                owner.sees("may have old data", "Serve anyway")
                owner.unfold("If all nodes run")
                assert set(re.findall("press “(.*?)”", owner.text())) == {"Serve anyway"}
                owner.looks_right(f"old-data-{page}")
                assert {b.text for b in owner.driver.find_elements("css selector", "main button") if b.text} \
                    <= {"Serve anyway", "Enter its new address", "Save the status"}
            owner.click("Serve anyway")
            owner.sees("two clients may get the same address")
            owner.looks_right("old-data-question")
            assert violations(owner) == []
            owner.click("Serve anyway")
            owner.sees("now serves alone")
            assert not owner.complaints()
        assert has_saved(old, 3) and restart(old) is None
        old.wait_until(lambda status: status["outage"]["serves"], 2 * PATIENCE_S)
        no_crash(lab)
