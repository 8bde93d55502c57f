"""A restore brings back what the owner had, although he has prepared nothing: his password opens the secrets, the status names
what is missing without it, and the backup of a node without quorum has the leases that it has given."""
import json
import os
import pathlib
import shutil
import time

import pytest
from conftest import LEASEHOLD
from first_start import PASSPHRASE, PASSWORD, Visitor, last_link, uploads
from joining import START, WIPE, found, host
from lab import LAN, LAN6, wait_for
from office import Office
from rawclient import ACK, RawClient
from rawclient6 import Cable, Client6
from usual import UsualLab

DATA = "/var/lib/leasehold"
STOP = "systemctl stop leasehold"
SETTINGS = f"""\
networks:
  - name: lan
    subnets: [{{subnet: {LAN}.0/24, pools: [{{range: {LAN}.100-{LAN}.200}}]}}]
    ipv6: {{subnets: [{{subnet: "{LAN6}::/64", pools: [{{range: "{LAN6}::1:0-{LAN6}::1:ffff"}}]}}]}}
"""


@pytest.fixture()
def office():
    with Office() as office:
        yield office


def opens(node, passphrase):
    """Whether a new backup has secrets that this opens."""
    said = node.sh(f"leasehold snapshot save backup --force >/dev/null; echo '{passphrase}' |"
                   "leasehold snapshot inspect backup --passphrase-file - 2>&1 || true")
    return "the backup brings back" in said


def missing(node):
    return [alert["text"] for alert in node.status().get("alerts", []) if alert["kind"] == "secrets-missing"]


def test_the_passphrase_follows_the_first_admins_password_until_one_is_set(office):
    node = found(office)
    node.sh("echo a password of a guest | leasehold account add guest --role read; leasehold account remove guest")
    assert not node.status()["backups_sealed"]
    node.sh(f"echo {PASSWORD} | leasehold account add owner --role admin;"
            "echo another password | leasehold account add bob --role operate")
    node.sh("echo a third password | leasehold account password bob; leasehold account role bob admin")
    assert opens(node, PASSWORD) and node.status()["backups_account"] == "owner"
    assert "still need the old one" in node.sh("echo the next password | leasehold account password owner 2>&1")
    assert opens(node, "the next password") and not opens(node, PASSWORD)

    assert "need the password of bob" in node.sh("leasehold account role owner operate 2>&1")
    assert opens(node, "a third password") and not opens(node, "the next password")
    assert "the password that bob had" in node.sh("leasehold snapshot inspect backup")
    node.sh("leasehold account role owner admin; leasehold account remove bob")
    assert opens(node, "the next password") and not opens(node, "a third password")
    assert "later backups lack" in node.sh("leasehold account remove owner 2>&1")
    assert not node.status()["backups_sealed"] and node.try_("leasehold status --check") == 1

    node.sh(f"echo {PASSWORD} | leasehold account add eve --role admin")
    assert node.status()["backups_account"] == "eve"
    node.sh(f"echo {PASSPHRASE} | leasehold snapshot passphrase set; echo the next password | leasehold account password eve;"
            "leasehold account remove eve")
    assert opens(node, PASSPHRASE) and node.status()["backups_account"] is None
    node.sh(f"leasehold snapshot passphrase remove; echo {PASSWORD} | leasehold account add eve --role admin")
    assert not node.status()["backups_sealed"]


def test_a_backup_has_no_key_of_an_heir_so_he_gets_one_when_he_signs_in(office):
    """The same holds for the accounts of a version that kept no such keys."""
    node = host(office, 1)
    node.sh(START)
    page = Visitor(node.namespace, "192.168.1.2").found(node.log)
    page.serve()
    node.sh("for name in bob eve; do echo a password of $name | leasehold account add $name --role admin; done;"
            f"leasehold snapshot save backup; {STOP}; {WIPE}; echo {PASSWORD} |"
            "leasehold snapshot restore backup --force --passphrase-file -")
    assert wait_for(lambda: node.status().get("majority"))
    node.sh("leasehold account remove admin")
    assert "passphrase-lost" in [alert["kind"] for alert in node.status()["alerts"]]
    for name in "bob", "eve":
        page.post("/v1/session", {"name": name, "password": f"a password of {name}"})
        assert wait_for(lambda: node.status()["backups_account"] == "bob")
    kinds = f"sqlite3 -readonly {DATA}/leases.db 'select cast(kind as text) from secret'"
    assert wait_for(lambda: "backup-heir" in node.sh(kinds))
    assert page.ask("DELETE", "/v1/accounts/bob")[0] == 200
    assert opens(node, "a password of eve") and not opens(node, "a password of bob")


def test_after_a_new_password_one_more_daily_backup_opens_with_it(office):
    node = found(office)
    node.sh(f"echo {PASSWORD} | leasehold account add owner --role admin; install -d -m 0750 -o leasehold {DATA}/backups;"
            f"echo '1 0 ' >{DATA}/backups/backup")

    def opened_by(*passwords):
        """Whether the daily backups, the oldest first, have these passwords."""
        files = sorted(pathlib.Path(node.path(f"{DATA}/backups")).glob("*.snapshot"))
        return len(files) == len(passwords) and all(
            node.try_(f"echo {password} | leasehold snapshot inspect {DATA}/backups/{file.name} --passphrase-file -") == 0
            for file, password in zip(files, passwords))

    def change(password, n_saved):
        time.sleep(1)  # the name of a backup has its second
        node.sh(f"echo {password} | leasehold account password owner")
        assert wait_for(lambda: node.log().count("event=backup-saved") == n_saved)

    assert wait_for(lambda: "event=backup-saved" in node.log())
    change("the second password", 2)
    change("the third password", 3)
    assert opened_by(PASSWORD, "the third password")

    # As if the password had changed while the node was off.
    node.sh(f"{STOP}; rm $(ls {DATA}/backups/*.snapshot | tail -n 1); {START}")
    assert wait_for(lambda: opened_by(PASSWORD, "the third password"))
    assert set(node.sh(f"stat -c %a {DATA}/backups {DATA}/backups/*.snapshot").split()) == {"700", "600"}
    assert node.sh("leasehold snapshot save saved >/dev/null; stat -c %a saved") == "600\n"


def test_a_restore_without_the_passphrase_names_what_is_missing(office):
    node = host(office, 1)
    node.sh(START)
    Visitor(node.namespace, "192.168.1.2").found(node.log).serve()
    node.sh("leasehold notify add phone ntfy=http://127.0.0.1:9/dhcp; leasehold token add router --role prefix;"
            "leasehold token add monitor --role read; leasehold snapshot save backup")

    def restore_by_page(password, opens_it=True):
        node.sh(f"{STOP}; {WIPE}; {START}")
        page = Visitor(node.namespace, "192.168.1.2")
        page.enter(last_link(node.log)[1])
        with open(os.path.join(office.folder, "backup"), "rb") as f:
            order = page.account(password=password, files=uploads({"backup": f.read()}), force=True)
        if not opens_it:
            refusal = page.post("/v1/setup/restore", order, 422)
            assert refusal["asks"] == "without_secrets" and "the password that admin had" in refusal["detail"]
        page.step("restore", **order, without_secrets=not opens_it)
        assert wait_for(lambda: node.status().get("backups_account") == "admin" and node.status()["majority"])

    restore_by_page(PASSWORD)
    assert not missing(node) and "phone" in node.sh("leasehold notify list")

    restore_by_page("quite another password", opens_it=False)
    assert "no receivers (phone), tokens (" in missing(node)[0] and node.try_("leasehold status --check") == 1
    node.sh("leasehold snapshot save backup --force")
    restore_by_page("quite another password")
    assert "no receivers (phone), tokens (" in missing(node)[0], "a later backup remembers it"
    node.sh("leasehold notify add other ntfy=http://127.0.0.1:9/dhcp; leasehold token add router --role prefix")
    assert "brought back no tokens (monitor);" in missing(node)[0]
    node.sh("sleep 2; leasehold notify remove other")  # the leader looks once a second
    assert "brought back no tokens (monitor);" in missing(node)[0]
    node.sh("leasehold snapshot missing dismiss")
    assert not missing(node)


def test_the_backup_of_a_node_without_quorum_has_the_leases_that_it_has_given():
    with UsualLab(LEASEHOLD, nodes=2) as lab:
        lab.start(SETTINGS)
        lost, node = lab.nodes.values()
        data = os.path.dirname(node.database)
        assert wait_for(node.has_spares)
        lost.kill()
        assert wait_for(lambda: not node.status()["majority"])
        client = RawClient(lab, lab.add_client("raw", None))
        ack = wait_for(client.obtain)
        assert ack.type == ACK
        cable = Cable(lab, lab.add_client("raw6", None))
        address6 = wait_for(Client6(cable).obtain).addresses[0]
        client.close()
        cable.close()

        node.ctl("snapshot", "save", f"{node.folder}/running")
        node.stop()
        assert node.spawn("snapshot", "save", "/run/leasehold/stopped", "--config", "/var/lib/leasehold/config/node.yaml",
                          output=None).wait() == 0
        for name in "running", "stopped":
            shutil.rmtree(data)
            os.mkdir(data)
            node.begin("snapshot", "restore", f"/run/leasehold/{name}", "--force")
            node.finish()
            assert wait_for(node.is_ready)
            assert node.sql("select address, hw_address from active_leases") == [(ack.yiaddr, client.mac.hex(":"))], name
            assert [lease["address"] for lease in json.loads(node.ctl("lease", "list", "-6", "--json"))] == [address6], name
            node.stop()
