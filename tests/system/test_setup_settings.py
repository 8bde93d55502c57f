"""`leasehold setup network.yaml`, which the role for Ansible runs."""
import subprocess

import pytest
from conftest import usual_lab

SETTINGS = """\
# Наша сеть
networks:
  - name: lan
    subnets: [{subnet: 192.168.77.0/24, pools: [{range: 192.168.77.30-192.168.77.39}]}]
"""


def test_the_file_is_the_first_version_and_a_bad_one_makes_no_node(tmp_path):
    path = tmp_path / "network.yaml"
    words = ("setup", str(path), "--interface", "lan0", "--force")
    with usual_lab(nodes=1) as lab:
        node = lab.nodes[1]
        path.write_text(SETTINGS.replace("range", "rnage"))
        refused = node.spawn(*words, output=subprocess.PIPE, PATH=lab.programs)
        assert "network.yaml:4:" in refused.communicate()[0].decode() and refused.returncode == 1
        path.write_text(SETTINGS)
        node.begin(*words)
        node.finish()
        assert node.ctl("settings", "show") == SETTINGS and node.status()["settings_version"] == 1


def test_a_script_is_refused_first_settings_that_cannot_work(tmp_path):
    path = tmp_path / "network.yaml"
    words = ("setup", str(path), "--interface", "lan0")
    with usual_lab(nodes=1) as lab:
        node = lab.nodes[1]
        path.write_text(SETTINGS + "    options: {routers: 10.9.9.1}\n")
        node.begin(*words)
        with pytest.raises(AssertionError, match="harmful: the gateway 10.9.9.1"):
            node.finish()
        assert node.status()["settings_version"] == 0
