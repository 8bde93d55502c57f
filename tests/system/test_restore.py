"""A restore brings back what the owner had, although he has prepared nothing: his password opens the secrets, the status names
what is missing without it, and the backup of a node without quorum has the leases that it has given."""
import json
import os
import shutil

import pytest
from conftest import LEASEHOLD
from first_start import PASSPHRASE, PASSWORD, Visitor, last_link, uploads
from joining import START, WIPE, found, host
from lab import LAN, LAN6, wait_for
from office import Office
from rawclient import ACK, RawClient
from rawclient6 import Cable, Client6
from usual import UsualLab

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
            "echo another password | leasehold account add bob --role admin")
    node.sh("echo a third password | leasehold account password bob")
    assert opens(node, PASSWORD) and node.status()["backups_account"] == "owner"
    node.sh("echo the next password | leasehold account password owner")
    assert opens(node, "the next password") and not opens(node, PASSWORD)
    node.sh("leasehold account role owner operate")
    assert not node.status()["backups_sealed"], "he would open later backups, and nobody else could"

    node.sh("leasehold account remove owner; leasehold account remove bob;"
            f"echo {PASSWORD} | leasehold account add eve --role admin;"
            f"echo {PASSPHRASE} | leasehold snapshot passphrase set; echo the next password | leasehold account password eve")
    assert opens(node, PASSPHRASE) and node.status()["backups_account"] is None


def test_a_restore_without_the_passphrase_names_what_is_missing(office):
    node = host(office, 1)
    node.sh(START)
    Visitor(node.namespace, "192.168.1.2").found(node.log).serve()
    node.sh("leasehold notify add phone ntfy=http://127.0.0.1:9/dhcp; leasehold token add router --role prefix --cluster;"
            "leasehold token add monitor --role read --cluster; leasehold snapshot save backup")

    def restore_by_page(password):
        node.sh(f"{STOP}; {WIPE}; {START}")
        page = Visitor(node.namespace, "192.168.1.2")
        page.enter(last_link(node.log)[1])
        with open(os.path.join(office.folder, "backup"), "rb") as f:
            page.step("restore", **page.account(password=password), files=uploads({"backup": f.read()}), force=True)
        assert wait_for(lambda: node.status().get("backups_account") == "admin" and node.status()["majority"])

    restore_by_page(PASSWORD)  # he enters no passphrase, and chooses his old password
    assert not missing(node) and "phone" in node.sh("leasehold notify list")

    restore_by_page("quite another password")
    assert "no receivers (phone), tokens (" in missing(node)[0] and node.try_("leasehold status --check") == 1
    node.sh("leasehold snapshot save backup --force")
    restore_by_page("quite another password")
    assert "no receivers (phone), tokens (" in missing(node)[0], "a later backup remembers it"
    node.sh("leasehold notify add other ntfy=http://127.0.0.1:9/dhcp; leasehold token add router --role prefix --cluster")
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
