"""The ARM programs, booted in qemu."""
import contextlib

import pytest
from conftest import no_crash, offline_ca_lab
from guest import MACHINES, SLOW_S, StandIn, eventually
from rawclient import RawClient

MEMORY_MAX = 32_000_000  # on 32 bits
SETTINGS = """\
networks:
  - name: lan
    lease-time: 1d
    delay-threshold: [{node: 1, value: 1h}, {node: 2, value: 1h}, {node: 3, value: none}]
    subnets:
      - subnet: 192.168.76.0/23
        conflict-detection: no
        pools: [{range: 192.168.76.1-192.168.76.254}, {range: 192.168.77.4-192.168.77.254}]
"""


def obtain(lab, cable, number):
    with contextlib.closing(RawClient(lab, cable, mac=bytes([2, 0, 0, 0, 0, number]))) as client:
        ack = client.obtain(SLOW_S)
    assert ack, lab.nodes[3].log_text()[-3000:]
    return ack


def leases_for(lab, cable, numbers):
    return {(obtain(lab, cable, number).yiaddr, f"02:00:00:00:00:{number:02x}") for number in numbers}


def agrees(verified):
    return "sound, digest" in verified and verified.count(" equal ") == 2


@pytest.mark.parametrize("architecture", MACHINES)
def test_it_serves_keeps_its_leases_and_shares_its_files_with_amd64(architecture, tmp_path):
    with offline_ca_lab() as lab:
        first, second, third = lab.nodes.values()
        for node in lab.nodes.values():
            node.configure(lab.nodes, SETTINGS)
        guest, cable = StandIn(third, architecture, tmp_path), lab.add_client("a", None)
        guest.take_over()
        first.start()
        second.start()
        assert eventually(lambda: obtain(lab, cable, 0).source == third.address)
        leases = leases_for(lab, cable, range(240))

        first.kill(at_once=True)
        leases |= leases_for(lab, cable, range(240, 250))
        memory = guest.peak_memory()
        print(f"{architecture}: {memory / 1e6:.1f} MB with {len(leases)} leases")
        assert architecture != "armel" or memory <= MEMORY_MAX

        # Node 1 can get the last leases only from the disk that has lost its power.
        leases |= leases_for(lab, cable, [250])
        guest.cut_power()
        second.kill(at_once=True)
        guest.boot()
        first.start()
        assert eventually(lambda: first.is_ready() and set(first.sql("select address, hw_address from active_leases")) == leases)
        second.start()
        assert eventually(lambda: agrees(guest.sh("leasehold verify --all-nodes")))

        guest.hand_back()
        assert eventually(lambda: obtain(lab, cable, 0).source == third.address)
        assert eventually(lambda: agrees(third.ctl("verify", "--all-nodes", check=False)))
        assert third.stop() == 0
        guest.take_over()
        assert eventually(lambda: obtain(lab, cable, 0).source == third.address)
        assert eventually(lambda: agrees(guest.sh("leasehold verify --all-nodes")))
        assert eventually(lambda: "251" in guest.sh("leasehold sql 'select count(*) from active_leases'").split())
        no_crash(lab, killed=[3])
