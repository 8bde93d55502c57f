"""Backups: the node's own daily ones, those of the timer, their rotation and their alert, and the dashboard's buttons."""
import json
import os
import pathlib
import re
import shutil
import subprocess
import time

import pytest
from accounts import PASSWORD, add
from browser import Browser
from conftest import LEASEHOLD, ROOT, network, no_crash, offline_ca_lab
from first_start import PASSPHRASE
from https import ask, offer
from lab import wait_for
from office import Office, Page, machine, printed
from openapi import check
from rawclient import ACK, RawClient
from terminal import Terminal

TIMER = "systemctl enable --now leasehold-backup.timer"


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab() as lab:
        offer(lab.nodes[1])
        lab.start(network())
        yield lab
        no_crash(lab)


@pytest.fixture(scope="module")
def browser(lab):
    with Browser(lab.nodes[1].namespace, lab.folder) as browser:
        yield browser


def rotate(node, folder, *words, status=0):
    done = subprocess.run([LEASEHOLD, "snapshot", "rotate", folder, "--config", f"{node.folder}/node.yaml", *words],
                          capture_output=True, text=True)
    assert done.returncode == status, done
    return done.stdout + done.stderr


def failures(node):
    return [a["text"] for a in node.status()["alerts"] if a["id"] == "backup-failed"]


def test_an_admin_downloads_a_backup_that_can_be_restored(lab, browser, tmp_path):
    node = lab.nodes[1]
    client = RawClient(lab, lab.add_client("raw", "02:00:00:00:0b:01"))
    assert client.obtain().type == ACK
    client.close()
    browser.enter(node, "operate", "backups")
    browser.sees("The first one has yet to be made")
    assert not browser.named("Download a backup")
    assert not browser.named("Set a passphrase")
    browser.enter(node, "admin", "backups")
    browser.press("Download a backup")
    name = browser.until(lambda: re.search(r"(lab-\d{8}T\d{6}Z\.snapshot) is saved", browser.text()))[1]
    browser.looks_right("backup-saved")
    assert browser.focus() == "Download a backup" and not browser.complaints()
    saved = pathlib.Path(lab.folder, name)
    assert wait_for(lambda: saved.exists() and saved.stat().st_size)

    (tmp_path / "node.yaml").write_text(
        f"node: 1\ndata: {tmp_path}/data\nlinks: auto\napi: {{socket: {lab.folder}/restored.sock}}\n"
        "cluster: {name: lab, listen: 127.0.0.1:6767, tls: none, members: [{id: 1, address: 127.0.0.1:6767}]}\n")
    subprocess.run([LEASEHOLD, "snapshot", "restore", saved, "--config", tmp_path / "node.yaml"], check=True)
    lab.add_namespace(f"{lab.prefix}restored")
    lab.spawn(f"{lab.prefix}restored", LEASEHOLD, "serve", "--config", tmp_path / "node.yaml")
    assert wait_for(lambda: client.address in subprocess.run(
        [LEASEHOLD, "lease", "list", "--socket", f"{lab.folder}/restored.sock"], capture_output=True, text=True).stdout)


def test_rotation_deletes_only_the_oldest_snapshots_of_its_node(lab, tmp_path):
    old = [f"lab-node1-2020010{day}T030000Z.snapshot" for day in range(1, 5)]
    others = {"lab-node2-20200101T030000Z.snapshot", "lab-node11-20200101T030000Z.snapshot", f"{old[0]}.keep", "notes.txt",
              "big-lab-node1-20200101T030000Z.snapshot", "lab-node1-before-upgrade.snapshot"}
    for name in (*old, *others, ".lab-node1.new"):
        (tmp_path / name).write_text("old")
    result = json.loads(rotate(lab.nodes[1], tmp_path, "--keep", "3", "--json"))
    new = pathlib.Path(result["file"])
    assert result["deleted"] == 2 and set(os.listdir(tmp_path)) == {new.name, *old[2:], *others}
    assert new.stat().st_mode & 0o777 == 0o600
    subprocess.run([LEASEHOLD, "snapshot", "inspect", new], check=True)

    (tmp_path / "lab-node1-29990101T030000Z.snapshot").write_text("the clock was wrong")
    new = pathlib.Path(json.loads(rotate(lab.nodes[1], tmp_path, "--keep", "1", "--json"))["file"])
    assert set(os.listdir(tmp_path)) == {new.name, *others}


def test_a_full_disk_deletes_nothing_and_every_node_has_the_alert(lab, browser):
    first, second = lab.nodes[1], lab.nodes[2]
    small = pathlib.Path(lab.folder, "small")
    small.mkdir()
    lab.mount_small(small, 1)
    old = small / "lab-node1-20200101T030000Z.snapshot"
    old.write_bytes(bytes(1024 * 1024))
    assert "No space left on device" in rotate(first, small, "--keep", "1", status=1)
    assert os.listdir(small) == [old.name]
    assert wait_for(lambda: failures(first)) == [
        f"the last backup of node 1 failed: cannot write to {small}: No space left on device"]
    assert wait_for(lambda: failures(second)) == ["the last backup of node 1 failed; leasehold status on that node says why"]
    rotate(second, lab.folder)
    browser.enter(first, "admin")
    browser.sees("The last backup of node 1 failed")
    browser.go("backups")
    browser.sees("The last attempt failed: cannot write to", "No backup yet")
    browser.until(lambda: browser.text().count("Last backup ") == 2)
    browser.misses("The first one has yet to be made")
    browser.looks_right("backup-failed")
    old.unlink()
    rotate(first, small)
    assert wait_for(lambda: not failures(first) and not failures(second))


def test_no_failure_goes_unnoticed(lab, tmp_path):
    """A wrong option, a node that was down, and a run that was killed."""
    first, third = lab.nodes[1], lab.nodes[3]
    record = pathlib.Path(third.folder, "data/backup")
    rotate(third, tmp_path, "--keep", "0", status=2)
    assert wait_for(lambda: "--keep: expected" in "".join(failures(third)))
    third.stop()
    rotate(third, tmp_path, status=3)
    third.start()
    assert wait_for(third.is_ready) and wait_for(lambda: "the node did not answer" in "".join(failures(third)))
    assert not os.listdir(tmp_path)
    record.unlink()  # as the alert says, for backups that were turned off
    assert wait_for(lambda: not failures(third) and not failures(first))
    record.write_text("0 1577847600000 \n")  # it began in 2020
    assert wait_for(lambda: "interrupted" in "".join(failures(third))) and wait_for(lambda: failures(first))


def test_a_node_makes_a_daily_backup_by_itself_also_after_one_was_cut_off(lab, browser, tmp_path):
    node = lab.nodes[1]
    folder = pathlib.Path(node.folder, "data/backups")
    folder.mkdir()
    old = [f"lab-node1-2020010{day}T030000Z.snapshot" for day in range(9, 0, -1)]
    for name in old:
        shutil.copy(f"{ROOT}/tests/released/0.6.0/backup", folder / name)
    rotten = old.pop(1)
    for name in (rotten, ".lab-node1.new", "notes.txt"):
        (folder / name).write_text("old")
    assert ask(node, "GET", f"/v1/backups/{rotten}", node.tokens["admin"])[0] == 500
    rotate(node, tmp_path / "missing", status=1)
    (folder / "backup").write_text(f"1 {int(time.time() - 25 * 60) * 1000} \n")
    assert wait_for(lambda: (folder / "backup").read_text().endswith(" 0 \n"))
    answer = ask(node, "GET", "/v1/backups", node.tokens["admin"])
    check("GET", "/v1/backups", *answer)
    new, *others = (backup["name"] for backup in json.loads(answer[2])["backups"])
    assert others == old[:6] and set(os.listdir(folder)) == {new, *others, "backup", "notes.txt"}
    saved_ms = int((folder / "backup").read_text().split()[0])
    lab.nodes[2].wait_until(lambda status: saved_ms in [m["backup_saved_ms"] for m in status["members"] if m["node"] == 1])
    assert "missing" in "".join(failures(node))  # that of the timer stays
    assert wait_for(lambda: node.sql("select fields from events where kind = 'backup-damaged'")) == [("node=1 count=1",)]

    for path in ("/v1/backups", f"/v1/backups/{new}"):
        assert [ask(node, "GET", path, node.tokens[role])[0] for role in ("read", "operate")] == [403, 403]
    for name in ("notes.txt", "backup", "..%2Fidentity", old[-1]):
        assert ask(node, "GET", f"/v1/backups/{name}", node.tokens["admin"])[0] == 404
    browser.enter(node, "admin")
    browser.press("Backups")
    browser.press(f"Download: {new}")
    browser.sees(f"{new} is saved")
    browser.looks_right("daily-backups")
    saved = pathlib.Path(lab.folder, new)
    assert wait_for(lambda: saved.exists() and saved.read_bytes() == (folder / new).read_bytes())
    subprocess.run([LEASEHOLD, "snapshot", "inspect", saved], check=True)


def test_an_admin_who_signs_in_is_offered_his_password_as_the_passphrase():
    with offline_ca_lab(nodes=1) as lab, Browser(lab.nodes[1].namespace, lab.folder) as browser:
        node = lab.nodes[1]
        offer(node)
        lab.start(network())
        add(node, "desk", "read")  # so the next one is not the first account
        add(node, "boss", "admin")
        browser.open(node)
        browser.sign_in("boss", PASSWORD)
        browser.sees("Your password can be that")
        browser.looks_right("backup-offer")
        assert not node.status()["backups_sealed"]
        browser.click("Use my password")
        browser.sees("The passphrase is set")
        assert node.status()["backups_account"] == "boss"
        browser.go("backups")
        browser.sees("you need the password of boss")
        browser.looks_right("backup-account")

        browser.enter(node, "admin", "accounts")
        browser.press("Remove: boss")
        browser.click("Remove the account")
        browser.sees("The account boss is removed. Later backups lack accounts")
        browser.looks_right("backup-note")
        browser.go("home")
        browser.sees("New backups lack accounts, tokens and receivers")
        browser.looks_right("backup-lost")
        browser.go("backups")
        browser.click("Do without")
        browser.click("Do without it")
        assert node.wait_until(lambda status: status["backups_declined"] and not status["alerts"])


def test_the_home_page_asks_for_a_passphrase_until_there_is_one(lab, browser, tmp_path):
    rotate(lab.nodes[2], tmp_path)
    browser.enter(lab.nodes[1], "admin")
    browser.press("Set a passphrase")
    browser.field("Passphrase").send_keys(PASSPHRASE)
    browser.field("The same again").send_keys(PASSPHRASE[:-1])
    browser.click("Set the passphrase")
    browser.sees("The two passphrases differ")
    browser.looks_right("backup-passphrase")
    browser.field("The same again").send_keys(PASSPHRASE[-1])
    browser.click("Set the passphrase")
    browser.misses("Backups lack accounts")
    lab.nodes[3].wait_until(lambda status: status["backups_sealed"])
    browser.go("backups")
    browser.click("Remove the passphrase")
    browser.click("Remove")
    browser.sees("Backups lack accounts")
    browser.misses("Do without")


def test_a_daily_backup_that_fails_raises_the_alert(lab):
    node = lab.nodes[2]
    folder = pathlib.Path(node.folder, "data/backups")
    (folder / ".lab-node2.new").mkdir(parents=True)
    (folder / "backup").write_text("1 0 \n")
    assert wait_for(lambda: f"cannot write to {folder}" in "".join(failures(node)))
    assert node.log_text().count("event=backup-failed") == 1


def test_init_offers_the_timer_and_its_service_makes_a_backup():
    page = Page("guides/BACKUP.md")
    with Office() as office:
        first, second = (machine(office, n, f"192.168.1.{n + 1}") for n in (1, 2))
        for one in (first, second):
            one.sh(f"mkdir -p /run/systemd/system /etc/systemd/system; cp {ROOT}/deploy/leasehold-backup.* /etc/systemd/system")
        with Terminal(first.words("leasehold init")) as terminal:
            for question in ("the nodes", "to give out", "router", "DNS", "get names", "is notified", "web page"):
                terminal.answer(question)
            terminal.answer("daily backup", "weekly")
            terminal.shows("expected yes or no")
            terminal.answer("daily backup")
            terminal.answer("start the node")
            terminal.link()
        assert first.try_("test -e /run/backup-timer") == 0 != second.try_("test -e /run/backup-timer")
        for line in printed(first.sh("leasehold init --join 192.168.1.3 --backup yes"))[:2]:
            first.sh(line)
        second.sh("test -e /run/backup-timer")
        first.sh(page.block(TIMER))
        listed = first.sh("cd /var/backups/leasehold; stat -c '%U %a %n' *")
        assert re.fullmatch(r"leasehold 600 office-node1-\w+\.snapshot\n", listed)
        assert first.sh("stat -c %a /var/backups/leasehold") == "700\n"
        first.sh("leasehold snapshot rotate /var/backups/missing", status=1)  # as root: the node can still read the record
        assert wait_for(lambda: "backup of node 1 failed" in first.sh("leasehold status --json"))
