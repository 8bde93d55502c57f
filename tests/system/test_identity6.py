"""IPv6 begins in a cluster that has been upgraded. Its identity outlasts restarts and a restore, but for that of a copy."""
import json
import os
import shutil

import pytest
from commands import refusal

from conftest import LEASEHOLD, apply_settings, equal_rows, network, no_crash, offline_ca_lab
from dhcp6 import ia_na, ia_pd
from lab import LAN6, run, wait_for
from rawclient6 import Cable, Client6
from versions import OLDER, restart

SETTINGS = network().replace("    subnets:", f"""\
    ipv6:
      subnets: [{{subnet: "{LAN6}::/64"}}]
      delegation: [{{prefix: "2001:db8:8000::/48", length: 56}}]
    subnets:""", 1)


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab(families="46") as lab:
        for node in lab.nodes.values():
            node.program = OLDER
            node.environment["OLDER_LEVEL"] = "3"
        lab.start(network())
        with Cable(lab, lab.add_client("raw", "02:00:00:00:aa:aa")) as lab.cable:
            lab.known = Client6(lab.cable)
            yield lab


def written(lab, text):
    path = os.path.join(lab.folder, "wanted.yaml")
    with open(path, "w") as f:
        f.write(text)
    return path


def identity(node):
    assert wait_for(lambda: node.sql("select 1 from identity")), node.log_text()[-3000:]
    return json.loads(node.ctl("settings", "address-key", "--json"))


def test_ipv6_begins_when_the_upgrade_is_finished(lab):
    first = lab.nodes[1]
    restart(lab, first, LEASEHOLD)
    assert "needs feature level 4" in refusal(first, "settings", "apply", written(lab, SETTINGS))
    for node in (lab.nodes[2], lab.nodes[3]):
        restart(lab, node, LEASEHOLD)
    assert wait_for(lambda: first.sql("select min(feature_level) >= 4 from nodes") == [(1,)])
    assert "leasehold upgrade finish" in refusal(first, "settings", "apply", written(lab, SETTINGS))
    first.ctl("upgrade", "finish")
    assert "no address key yet" in refusal(first, "settings", "address-key")
    apply_settings(lab, SETTINGS)
    reply = lab.known.obtain(ia_na(1), ia_pd(1))
    assert len(reply.addresses) == 1 and len(reply.prefixes) == 1
    assert {identity(node)["server_duid"] for node in lab.nodes.values()} == {lab.known.server.hex(":")}
    assert equal_rows(lab)
    first.ctl("verify", "--all-nodes")


def test_a_new_address_key_gives_other_addresses_and_leaves_leases_and_duid(lab):
    node, newcomer = lab.nodes[2], Client6(lab.cable)
    before, offered, held = identity(node), newcomer.solicit().addresses, lab.known.last.addresses
    assert node.ctl("settings", "address-key") == before["key"] + "\n"
    assert "64 hex digits" in refusal(node, "settings", "address-key", "abcd")
    node.ctl("settings", "address-key", "new")
    assert identity(node)["server_duid"] == before["server_duid"]
    assert wait_for(lambda: newcomer.solicit().addresses != offered)
    assert lab.known.renew().addresses == held
    node.ctl("settings", "address-key", before["key"])
    assert wait_for(lambda: newcomer.solicit().addresses == offered)
    assert before["key"] not in node.ctl("events") + node.log_text()
    assert wait_for(lambda: node.sql("select count(*) from events where kind = 'address-key-changed'") == [(2,)])


def test_a_dry_run_tells_whom_settings_hit(lab):
    changed = 'server-duid: "00:04:01"\n' + SETTINGS.replace("length: 56", "length: 60")
    told = lab.nodes[1].ctl("settings", "apply", written(lab, changed), "--dry-run")
    assert f"{lab.known.last.prefixes[0]} is refused" in told
    assert f"add {lab.known.server.hex(':')} to former-duids" in told


def test_the_leader_ends_a_quarantine_that_is_over(lab):
    node, client = lab.nodes[1], Client6(lab.cable)
    apply_settings(lab, SETTINGS.replace("probation: 1m", "probation: 1s"))
    address = client.obtain().addresses[0]
    declined = f"select 1 from history6 where address = '{address}' and reason = 'declined'"
    assert wait_for(lambda: client.decline() and node.sql(declined))
    assert wait_for(lambda: not node.sql(f"select 1 from leases6 where address = '{address}'"))
    no_crash(lab)


def restore(lab, saved, *flags):
    node = lab.nodes[1]
    for other in lab.nodes.values():
        other.stop()
    shutil.rmtree(os.path.join(node.folder, "data"))
    node.configure([1], "")
    run(LEASEHOLD, "snapshot", "restore", saved, "--config", os.path.join(node.folder, "node.yaml"), *flags)
    node.start()
    assert wait_for(node.is_ready), node.log_text()[-3000:]
    return identity(node)


def test_a_cluster_made_anew_keeps_its_identity_and_a_copy_gets_another(lab):
    saved, before, held = os.path.join(lab.folder, "saved"), identity(lab.nodes[1]), lab.known.last.prefixes
    lab.nodes[1].ctl("snapshot", "save", saved)
    assert restore(lab, saved) == before
    assert lab.known.renew().prefixes == held
    copy = restore(lab, saved, "--new-identity")
    assert copy["key"] != before["key"] and copy["server_duid"] != before["server_duid"]
    assert lab.known.rebind().prefixes == held and lab.known.server.hex(":") == copy["server_duid"]
