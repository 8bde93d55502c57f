"""`leasehold who` has the guests of a lone node once quorum is back, and says what it lacks."""
import json
import socket

from commands import leasehold
from conftest import usual_lab
from lab import LAN, PATIENCE_S, wait_for
from names import NamedClient
from pair import cut_power, reunite
from rawclient import RELEASE

SETTINGS = f"""\
networks:
  - name: lan
    subnets: [{{subnet: {LAN}.0/24, conflict-detection: no, pools: [{{range: {LAN}.100-{LAN}.199}}]}}]
"""


def who(node, *words):
    """The host name and reason of each row, and the notes."""
    done = leasehold("who", *words, "--json", socket_path=node.socket)
    return [(row["hostname"], row["reason"]) for row in json.loads(done.stdout)], done.stderr


def test_a_guest_of_a_lone_node_is_kept_and_a_restart_leaves_a_gap():
    with usual_lab(nodes=2) as lab:
        lab.start(SETTINGS)
        dead, last = lab.nodes.values()
        desk = lab.add_client("desk", "02:00:00:00:aa:01")
        early, guest = NamedClient(lab, desk, "early"), NamedClient(lab, desk, "guest")
        cut_power(lab)
        last.start()
        assert early.obtain(2 * PATIENCE_S, retry=0.25)
        last.kill()
        last.start()
        assert guest.obtain(2 * PATIENCE_S, retry=0.25)
        rows, notes = who(last, guest.address)
        assert rows == [("guest", None)] and "this node has no quorum" in notes
        guest.new_transaction()
        guest.send(RELEASE, [(54, socket.inet_aton(guest.server))], ciaddr=guest.address, source=guest.address)
        assert wait_for(lambda: who(last, guest.address)[0] == [])

        reunite(lab)
        assert wait_for(lambda: who(dead, guest.address)[0] == [("guest", "released")])
        (started_at,), = dead.sql("select started_at from history where hostname = 'guest'")
        assert who(dead, guest.address, "--at", started_at) == ([("guest", "released")], "")
        (ended_at,), = dead.sql(f"select ended_at from history_gaps where node = {last.number}")
        assert f"node {last.number} gave without quorum" in who(dead, early.address, "--at", ended_at)[1]
