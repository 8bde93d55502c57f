"""A client that an import has blocked by a class is unblocked like any other."""
import contextlib
import json

from commands import leasehold
from conftest import ask_for_text, serving
from rawclient import RawClient

ALONE, LISTED, OTHER = (f"02:00:00:00:00:0{n}" for n in (1, 2, 3))
SETTINGS = f"""\
networks:
  - name: lan  # the office
    subnets: [{{subnet: 192.168.77.0/24, pools: [{{range: 192.168.77.100-192.168.77.200}}]}}]
classes:
  - name: blocked-12
    match: {{hw-address-prefix: "{ALONE}"}}
    block: yes
    comment: Планшет
  - name: denied
    match:
      all:
        - any: [{{hw-address-prefix: ["{LISTED}", "{OTHER}"]}}, {{duid: 0x00030001aa}}, {{option: {{option-61: 0x0102}}}}]
        - network: lan
        - family: ipv4
    block: yes
  - name: stolen
    match:
      hw-address-prefix:
        - "02:66"  # a laptop
        - "02:67"  # a phone
    block: yes
"""
lab = serving(nodes=1)


def test_each_block_is_lifted_and_the_rest_stays(lab):
    node, cable = lab.nodes[1], lab.add_client("pc", "02:00:00:00:ee:01")

    def is_served(mac):
        with contextlib.closing(RawClient(lab, cable, mac=bytes.fromhex(mac.replace(":", "")))) as client:
            return bool(client.obtain(20 if mac not in blocked() else 1))

    def blocked():
        return [b["value"] for b in json.loads(node.ctl("block", "list", "--json"))]

    def unblock(*words):
        return leasehold("block", "remove", *words, socket_path=node.socket)
    assert ask_for_text(node, "PUT", "/v1/settings?force=yes", SETTINGS.encode(), {"If-Match": '"1"'})[0] == 200
    assert is_served("02:00:00:00:00:09") and not is_served(ALONE) and not is_served(LISTED)
    assert "Планшет" in node.ctl("block", "list") and "blocked  yes" in node.ctl("who", "планшет")

    node.ctl("block", "add", "--hw-address", ALONE)
    first = unblock("--hw-address", ALONE)
    assert first.returncode == 0 and "still block" in first.stdout + first.stderr and ALONE in blocked()
    assert unblock("--hw-address", ALONE).returncode == 0 and unblock("--hw-address", ALONE).returncode == 1
    assert unblock("--hw-address", LISTED).returncode == 0 and unblock("--hw-prefix", "02:67").returncode == 0
    shown = node.ctl("settings", "show")
    assert "family: ipv4" in shown and '"02:66"  # a laptop' in shown and "a phone" not in shown
    assert unblock("--hw-prefix", "02:66").returncode == 0
    assert node.sql("select value, network from blocks order by 1") == [("00030001aa", "lan"), ("0102", "lan"), (OTHER, "lan")]
    assert is_served(ALONE) and is_served(LISTED) and not is_served(OTHER)
    for words in (("--duid", "00030001aa"), ("--client-id", "0102"), ("--hw-address", OTHER)):
        assert unblock(*words).returncode == 0
    assert blocked() == [] and "# the office" in node.ctl("settings", "show")

    lab.apply(SETTINGS)  # from a file
    assert "--edit-settings" in unblock("--hw-address", ALONE).stderr and ALONE in blocked()
    assert unblock("--hw-address", ALONE, "--edit-settings").returncode == 0 and ALONE not in blocked()
