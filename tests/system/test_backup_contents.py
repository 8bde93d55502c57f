"""What a backup brings back, with its passphrase and without; and that a damaged row of history spoils nothing else."""
import contextlib
import json
import os
import pathlib
import shutil
import subprocess

import pytest
import stored
from api_socket import call
from conftest import LEASEHOLD, ROOT, network, no_crash, offline_ca_lab
from first_start import PASSPHRASE, PASSWORD
from https import ask, offer
from identity_providers import OwnProvider, set_provider
from joining import HOME, KILL, START, WIPE, assert_cluster, found, host, join
from lab import PATIENCE_S, wait_for
from office import Office, lease, refused
from receiver_servers import PHONE, TOKEN, WebServer
from sign_in import Visitor
from terminal import Terminal

DATA = "/var/lib/leasehold"
STOP = "systemctl stop leasehold"
ALL_KINDS = ["account", "token", "receiver", "tsig-key", "sign-in"]
ADVICE = "leasehold snapshot passphrase set"


def snapshot(*words, status=0, typed=""):
    done = subprocess.run([LEASEHOLD, "snapshot", *words], input=typed, capture_output=True, text=True)
    assert done.returncode == status, done
    return done.stdout + done.stderr


def daily_backup(data):
    """Lets the last one be long ago."""
    folder = pathlib.Path(data, "backups")
    folder.mkdir(exist_ok=True)
    os.chown(folder, folder.parent.stat().st_uid, -1)
    (folder / "backup").write_text("1 0 \n")
    assert wait_for(lambda: not (folder / "backup").read_text().startswith("1 ")), (folder / "backup").read_text()
    return max(folder.glob("*.snapshot"))


def history(n, reason):
    """SQL that adds rows to the lease history."""
    return ("pragma ignore_check_constraints = on;"
            f"with recursive n(i) as (select 1 union all select i + 1 from n where i < {n}) "
            "insert into lease_history (address, client_key, hw_type, hw_address, node, started_at_ms, renewed_at_ms, "
            f"ended_at_ms, reason) select i, zeroblob(250), 1, zeroblob(6), 1, 1, 1, 2, '{reason}' from n")


def outgrow_the_log(machine):
    """Returns whether the first entries are gone, so that a new node gets a snapshot."""
    machine.sh("(leasehold settings show | grep -v '^#'; base64 /dev/urandom | head -n 2000 | sed 's/^/# /') >long.yaml;"
               "leasehold settings apply long.yaml")
    segments = [name for name in os.listdir(machine.path(f"{DATA}/raft")) if name.startswith("0")]
    return segments and int(min(segments).partition("-")[0]) > 2


def test_a_daily_backup_brings_every_secret_back_with_its_passphrase_and_none_without(tmp_path):
    with offline_ca_lab(nodes=1) as lab, contextlib.closing(WebServer(lab.nodes[1].namespace, 8080)) as web:
        node, provider = lab.nodes[1], OwnProvider(lab)
        data, config = f"{node.folder}/data", ("--config", f"{node.folder}/node.yaml")
        provider.start()
        offer(node)
        lab.start(network())
        call(node, "POST", "/v1/accounts", {"name": "desk", "role": "operate", "password": PASSWORD})
        token = call(node, "POST", "/v1/tokens", {"name": "monitor", "role": "read"})["token"]
        call(node, "PUT", "/v1/receivers/phone", PHONE)
        call(node, "POST", "/v1/names/keys", {"text": "key updater { algorithm hmac-sha512; secret YQ==; };"})
        set_provider(node, provider)

        assert ADVICE in snapshot("inspect", daily_backup(data))
        assert wait_for(lambda: ADVICE in node.ctl("status"))
        node.ctl("status", "--check")
        assert "10 characters" in snapshot("passphrase", "set", "--socket", node.socket, typed="short\n", status=1)
        snapshot("passphrase", "set", "--socket", node.socket, typed=f"\u00a0{PASSPHRASE}  \n")  # as it was pasted
        assert ADVICE not in node.ctl("status")
        assert wait_for(lambda: node.log_text().count("event=backup-saved") == 2)  # for the new passphrase
        node.stop()
        node.start()
        backup = shutil.copy(daily_backup(data), tmp_path)
        for said in (snapshot("save", tmp_path / "saved", "--socket", node.socket), snapshot("inspect", backup)):
            assert "encrypted with your passphrase: accounts" in said and "missing" not in said, said
        node.stop()
        shutil.rmtree(data)
        assert "missing, because you gave no passphrase: accounts" in snapshot("restore", backup, *config)
        node.start()

        def restore(*words):
            node.stop()
            shutil.rmtree(data)
            assert "does not open" in snapshot("restore", backup, *config, "--yes", "--passphrase-file", "-", typed=PASSWORD,
                                               status=1)
            assert not os.path.exists(data)
            result = json.loads(snapshot("restore", backup, *config, "--json", *words))
            node.start()
            assert wait_for(node.is_ready)
            return result

        result = restore("--yes")
        assert (result["sealed"], result["secrets"], result["missing"]) == (True, [], ALL_KINDS)
        assert ask(node, "GET", "/v1/status", token)[0] == 401
        assert node.sql("select cast(kind as text) from secret") == [("missing",)]
        assert any("no receivers (phone), accounts (desk), tokens (monitor), TSIG keys (updater), single sign-on" in alert["text"]
                   for alert in node.status()["alerts"])

        (tmp_path / "words.txt").write_text(f"{PASSPHRASE}\r\n", encoding="utf-16")  # as Notepad may save it
        opened = ("--passphrase-file", tmp_path / "words.txt")
        result = restore(*opened)
        assert not node.status()["missing_secrets"]
        assert not result["missing"] and {" ".join(secret.values()) for secret in result["secrets"]} == {
            "account desk operate", "token monitor read", "receiver phone", "tsig-key updater", "sign-in provider",
            "backup passphrase"}
        assert ask(node, "GET", "/v1/status", token)[0] == 200
        assert Visitor(node).post("/v1/session", {"name": "desk", "password": PASSWORD}).status == 200
        assert Visitor(node).sign_in(provider).said["role"] == "operate"
        assert node.ctl("notify", "test") == "phone: sent\n" and web.requests[-1].headers["Authorization"] == f"Bearer {TOKEN}"
        assert "hmac-sha512" in node.ctl("names", "key", "list")
        assert "token monitor, with the role read" in snapshot("inspect", daily_backup(data), *opened)
        node.ctl("snapshot", "passphrase", "remove")
        assert ADVICE in snapshot("inspect", daily_backup(data), *opened)
        provider.stop()
        no_crash(lab)


@pytest.mark.parametrize("release", stored.releases())
def test_the_backup_of_a_release_passes_the_check_and_says_what_it_lacks(release):
    backup = os.path.join(stored.RELEASES, release, "backup")
    result = json.loads(snapshot("inspect", backup, "--passphrase-file", "-", "--json", typed=stored.PASSWORD))
    is_sealed = result["feature_level"] >= 11  # by the first admin's password
    assert (result["sealed"], result["missing"], result["damaged_rows"]) == (is_sealed, [] if is_sealed else ALL_KINDS, 0)


def test_a_restore_that_is_cut_off_can_be_repeated():
    with Office() as office:
        node = found(office)
        address = lease(office, "laptop")
        node.sh(f"leasehold token add router --role prefix; echo {PASSPHRASE} | {ADVICE};"
                f"leasehold snapshot save backup; {STOP}; {WIPE}")
        restore = "leasehold snapshot restore backup --force"
        assert "does not open" in refused(node, f"echo {PASSWORD} | {restore} --passphrase-file -")
        with Terminal(node.words(restore)) as terminal:
            terminal.answer("Passphrase of the backup")
            terminal.shows(r"Restore it without .*\[y/N\] ")
            os.write(terminal.outer, b"\n")
            assert terminal.ends() == 1
        assert not os.path.exists(node.path(DATA))
        for n_blocks in (0, 8, 80):  # the kernel ends it when a file grows beyond that
            assert node.try_(f"ulimit -c 0; ulimit -f {n_blocks}; {restore} --yes") != 0
            assert not os.path.exists(node.path(f"{HOME}/node.yaml"))
        # What later cuts leave:
        node.sh(f"cd {DATA}; test -e recovery.db; install -d -o leasehold raft; touch identity.new first-account.new")
        with Terminal(node.words(restore)) as terminal:
            terminal.answer("Passphrase of the backup", PASSPHRASE)
            terminal.shows("token router, with the role prefix")
            assert terminal.ends() == 0
        assert wait_for(lambda: address in node.sh("leasehold lease list"))


def test_a_bad_row_stops_no_backup_no_recovery_and_no_join_and_a_lone_node_backs_up():
    with Office() as office:
        first = host(office, 1)
        first.sh("mount -t tmpfs -o size=64m none /var/lib; leasehold setup --force --in-memory")  # a small disk has a short log
        address = lease(office, "laptop")
        first.sh(f'{STOP}; sqlite3 {DATA}/leases.db "{history(1, "seleased")}"; {START}')
        assert_cluster({1: first})
        assert wait_for(lambda: outgrow_the_log(first), 3 * PATIENCE_S)
        second = join(host(office, 2), first)
        assert_cluster({1: first, 2: second})
        assert "event=snapshot-repaired rows=1" in second.log() and address in second.sh("leasehold lease list")

        second.sh(KILL)
        assert wait_for(lambda: not first.status()["majority"])
        assert "damaged rows: 1" in snapshot("inspect", daily_backup(first.path(DATA)))
        assert wait_for(lambda: "event=rows-damaged node=1 count=1" in first.log())
        assert wait_for(lambda: first.try_("leasehold recover --yes") == 0, 2 * PATIENCE_S, 1), first.log()[-3000:]
        assert wait_for(lambda: first.status().get("majority")) and address in first.sh("leasehold lease list")
        assert "damaged" not in snapshot("inspect", daily_backup(first.path(DATA)))


def test_the_check_needs_less_memory_than_the_rows_take():
    with offline_ca_lab(nodes=1) as lab:
        node = lab.nodes[1]
        lab.start(network())
        node.stop()
        subprocess.run(["sqlite3", node.database, history(130000, "expired")], check=True)
        assert os.path.getsize(node.database) > 32 << 20
        node.start()
        subprocess.run(["prlimit", f"--data={24 << 20}", LEASEHOLD, "snapshot", "inspect", daily_backup(f"{node.folder}/data")],
                       check=True)


def test_a_passphrase_is_set_under_the_smallest_ulimit():
    with offline_ca_lab(nodes=1) as lab:
        node = lab.nodes[1]
        limited = pathlib.Path(lab.folder, "limited")
        limited.write_text(f'#!/bin/sh\nexec prlimit --stack={8 << 20} --data={128 << 20} {LEASEHOLD} "$@"\n')
        limited.chmod(0o755)
        node.program = str(limited)
        lab.start(network())
        snapshot("passphrase", "set", "--socket", node.socket, typed=f"{PASSPHRASE}\n")
        assert "encrypted with your passphrase" in snapshot("inspect", daily_backup(f"{node.folder}/data"))


def test_a_purge_leaves_the_daily_backups():
    """On empty file systems of its own."""
    script = """postrm=$(cat "$1")
        for folder in /var /run /etc; do mount -t tmpfs none $folder; done
        mkdir -p /var/lib/leasehold/backups
        touch /var/lib/leasehold/leases.db /var/lib/leasehold/backups/backup /var/lib/leasehold/backups/daily.snapshot
        sh -c "$postrm" postrm purge
        find /var -type f"""
    left = subprocess.check_output(["unshare", "--mount", "sh", "-ec", script, "-", f"{ROOT}/deploy/debian/postrm"], text=True)
    assert left == "/var/backups/leasehold/daily.snapshot\n"


@pytest.mark.parametrize("name, typed", [("space_after", "five grey herons at dawn"),
                                         ("spaces_before", "  five grey herons at dawn")])
def test_a_backup_opens_whose_passphrase_had_blanks_when_they_counted(name, typed):
    """Version 0.7.0 has made these."""
    said = snapshot("inspect", f"{ROOT}/tests/samples/{name}.snapshot", "--passphrase-file", "-", typed=f"{typed}\n")
    assert "the backup brings back" in said
