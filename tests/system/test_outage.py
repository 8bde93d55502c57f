"""Nodes with time servers count an outage. It ends the leases from before it, but none of an import or of a backup.

Failures that are detected:
- An outage of all nodes whose length NTP shows: by the leader, within 5 s after the start.
"""
import json
import os
import re
import shutil
import time

import faults
import pytest
from conftest import LEASEHOLD, equal_rows, no_crash, offline_ca_lab
from dhcp6 import ia_pd
from lab import LAN6, run, wait_for
from rawclient import RawClient
from rawclient6 import Cable, Client6

DAY_MS = 24 * faults.HOUR_MS
SETTINGS = f"""\
lease-time: 1d
networks:
  - name: lan
    subnets: [{{subnet: 192.168.77.0/24, pools: [{{range: 192.168.77.100-192.168.77.199}}]}}]
    ipv6: {{subnets: [{{subnet: "{LAN6}::/64"}}], delegation: [{{prefix: "2001:db8:8000::/48", length: 56}}]}}
"""


def bound(lab):
    return {address for (address,) in lab.nodes[1].sql("select address from addresses where state = 'bound'")}


def is_confirmed_since(lab, cluster_ms):
    return lab.nodes[1].sql(f"select 1 from wall where right_at_ms > {cluster_ms}")


@pytest.fixture(scope="module")
def lab():
    """A trial of three days ago. It gave out an address and a prefix for a day, made a backup, and was stopped."""
    with offline_ca_lab(families="46", tls=False) as made:
        nodes = made.nodes.values()
        for node in nodes:
            faults.make_skewable(made, node)
            faults.give_time_server(made, node)
            faults.set_skew(node, -3 * DAY_MS - faults.HOUR_MS)
        made.start(SETTINGS)
        namespace = made.add_client("raw", "02:00:00:00:aa:aa")
        client = RawClient(made, namespace)
        with Cable(made, namespace) as cable:
            made.of_trial = {client.obtain().yiaddr, Client6(cable).obtain(ia_pd()).prefixes[0].partition("/")[0]}
        client.close()
        assert wait_for(lambda: bound(made) == made.of_trial)
        (leased_ms,), = made.nodes[1].sql("select cluster_time_ms from meta")
        for node in nodes:  # time servers confirm a step at once, and a steady clock only once a minute
            faults.set_skew(node, -3 * DAY_MS - faults.HOUR_MS + 3000)
        assert wait_for(lambda: is_confirmed_since(made, leased_ms))
        made.backup = os.path.join(made.folder, "backup")
        made.nodes[1].ctl("snapshot", "save", made.backup)
        yield made
        no_crash(made, killed=(1, 2, 3))


def kill_all(lab):
    lab.kill(*lab.nodes.values())


def start_today(lab):
    for node in lab.nodes.values():
        faults.set_skew(node, 0)
        node.start()
    assert wait_for(lambda: all(n.is_ready() for n in lab.nodes.values()))
    assert wait_for(lambda: lab.nodes[1].sql(f"select 1 from wall where offset_ms > {3 * DAY_MS}"))


def import_leases(lab, number, left_ms):
    """An address and a prefix whose leases began six days ago. Returns them."""
    now_ms = int(time.time() * 1000)
    times = {"started_at_ms": now_ms - 6 * DAY_MS, "expires_at_ms": now_ms + left_ms}
    taken = {address for (address,) in lab.nodes[1].sql("select address from addresses")}
    address = next(a for a in (f"192.168.77.{i}" for i in range(100, 200)) if a not in taken)
    prefix = next(p for p in (f"2001:db8:8000:{i}00::" for i in range(1, 10)) if p not in taken)
    path = os.path.join(lab.folder, "leases.json")
    with open(path, "w") as f:
        json.dump([{"address": address, "hw_address": f"02:00:00:00:bb:0{number}", **times},
                   {"address": prefix, "prefix_length": 56, "duid": f"0003000102000000bb0{number}", "iaid": 1, **times}], f)
    lab.nodes[1].ctl("lease", "import", "json", path)
    assert equal_rows(lab)
    return {address, prefix}


def bound_after_expiry(lab):
    """What is still bound when the leader has looked for expired leases: two short ones show that it has."""
    short = import_leases(lab, 9, 2000)
    assert wait_for(lambda: not short & bound(lab))
    return bound(lab)


def test_an_outage_ends_the_leases_of_a_trial_and_not_those_that_are_imported_after_it(lab):
    kill_all(lab)
    start_today(lab)
    assert wait_for(lambda: not bound(lab))
    imported = import_leases(lab, 1, DAY_MS)
    assert bound_after_expiry(lab) == imported
    for (expires_ms,) in lab.nodes[1].sql("select expires_at_ms from addresses where state = 'bound'"):
        assert abs(expires_ms - DAY_MS - time.time() * 1000) < 600 * 1000


def test_the_election_after_the_outage_is_dated_today(lab):
    recent = f"select 1 from events where kind = 'leader-changed' and at_ms > {int(time.time() * 1000) - faults.HOUR_MS}"
    assert wait_for(lambda: lab.nodes[1].sql(recent))


def test_a_restore_tells_the_age_of_the_backup_and_keeps_its_leases(lab):
    kill_all(lab)
    for node in lab.nodes.values():
        shutil.rmtree(os.path.join(node.folder, "data"))
        said = run(LEASEHOLD, "snapshot", "restore", lab.backup, "--config", os.path.join(node.folder, "node.yaml"))
        assert re.search(r"the backup is of \S+, 3 days( 1 h)? old", said) and "missing may be: leases" in said, said
    start_today(lab)
    assert bound_after_expiry(lab) == lab.of_trial
    lab.nodes[1].ctl("verify", "--all-nodes")
