"""Nobody's change of the settings gets lost: `settings edit`, and `settings apply` of an outdated file."""
import json
import os
import re
import signal
import subprocess

import https
import pytest
from conftest import LEASEHOLD, ask_for_text, serving_with_offline_ca, usual_lab
from lab import wait_for
from openapi import check
from terminal import Terminal

FIRST = """\
lease-time: 8h
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{range: 192.168.77.100-192.168.77.199}]
"""
GUEST = "  - name: guest\n    subnets: [{subnet: 10.9.0.0/24}]\n"
NAMES = "names: {zone: home.arpa}\n"
SHORTER = "sed -i s/8h/4h/"
lab = serving_with_offline_ca(FIRST, nodes=2)


@pytest.fixture
def node(lab, tmp_path, monkeypatch):
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    monkeypatch.setenv("LEASEHOLD_SOCKET", lab.nodes[1].socket)
    monkeypatch.delenv("VISUAL", raising=False)
    monkeypatch.delenv("EDITOR", raising=False)
    monkeypatch.chdir(tmp_path)
    return lab.nodes[1]


@pytest.fixture
def file(node, tmp_path):
    """A file with FIRST that was applied last."""
    click(node, "# before\n" + FIRST)
    (tmp_path / "network.yaml").write_text(FIRST)
    assert run("apply", "network.yaml", "--force").returncode == 0
    return tmp_path / "network.yaml"


def run(*words, text="", **environment):
    return subprocess.run([LEASEHOLD, "settings", *words], input=text, capture_output=True, text=True,
                          env={**os.environ, **environment})


def in_force(node):
    said = json.loads(node.ctl("settings", "show", "--json"))
    return said["version"], said["source"]


def click(node, text):
    """Changes the settings as the dashboard does."""
    assert ask_for_text(node, "PUT", "/v1/settings", text.encode(), {"If-Match": f'"{in_force(node)[0]}"'})[0] == 200


def status(node):
    code, headers, text = ask_for_text(node, "GET", "/v1/status")
    check("GET", "/v1/status", code, headers, text)
    return json.loads(text)


def drafts(directory):
    return list(directory.glob("leasehold-settings-*"))


def is_outdated(*words, **how):
    done = run("apply", "--dry-run", "--strict", *words, **how)
    assert done.returncode in (0, 1) and ("is outdated" in done.stdout) == (done.returncode == 1), done.stderr
    return done.returncode == 1


def test_status_advises_to_apply_the_file_of_a_node_only_while_that_loses_nothing(lab, node):
    def edit_files(text):
        for one in lab.nodes.values():
            path = os.path.join(one.folder, "network.yaml")
            with open(path, "w") as f:
                f.write(text)
            os.utime(path, (os.stat(path).st_mtime + 5,) * 2)
    assert re.fullmatch(r"node \d:/.*/network.yaml", node.sql("select file from settings")[0][0])
    edit_files(NAMES + FIRST)
    assert "has not been applied: leasehold settings apply" in node.ctl("status")
    click(node, FIRST + GUEST)
    for one in lab.nodes.values():
        assert wait_for(lambda n=one: status(n)["edited_settings_outdated"])
        assert "leasehold settings edit" in one.ctl("status") and "settings apply" not in one.ctl("status")
    edit_files(NAMES + FIRST + GUEST)
    assert "has not been applied: leasehold settings apply" in node.ctl("status")
    edit_files("")


def test_a_script_is_refused_an_outdated_file_unless_it_forces(lab, node, file):
    click(node, FIRST + GUEST)
    clicked = in_force(node)
    file.write_text(NAMES + FIRST)
    shown = run("apply", file, "--dry-run")
    assert shown.returncode == 0 and f"version {clicked[0]}, " in shown.stdout and "-   - name: guest\n" in shown.stdout
    undone, _, effect = shown.stdout.partition("nothing is changed")
    assert "home.arpa" not in undone and "Domain: none -> home.arpa" in effect
    for words in (), ("--yes",), ("--json",):
        refused = run("apply", file, *words)
        assert refused.returncode == 1 and "would undo" in refused.stderr and "--force" in refused.stderr
    assert in_force(node) == clicked
    done = run("apply", file, "--force")
    assert done.returncode == 0 and re.fullmatch(r"settings \d+ are active \(log index \d+\)\n", done.stdout)
    assert "warning" in done.stderr and "- name: guest" in done.stderr and f"rollback {clicked[0]}" in done.stderr

    file.write_text(NAMES + FIRST + "# more\n")
    assert "outdated" not in run("apply", file, "--strict").stderr
    assert wait_for(lambda: f"leasehold settings rollback {clicked[0]}" in lab.nodes[2].ctl("status"))
    assert status(node)["undone_settings"]["version"] == clicked[0] + 1
    assert "outdated" not in run("rollback", str(clicked[0])).stderr
    assert status(node)["undone_settings"] is None and is_outdated(file)


def test_the_note_ends_when_a_file_brings_the_changes_back(node, file):
    click(node, FIRST + GUEST)
    assert "undoes" in json.loads(run("apply", file, "--json", "--force").stdout) and status(node)["undone_settings"]
    file.write_text(FIRST + GUEST)
    assert run("apply", file, "--strict").returncode == 0 and status(node)["undone_settings"] is None


def test_a_terminal_shows_what_would_be_lost_and_asks(node, file):
    assert run("edit", "--comment", "shorter leases", EDITOR=SHORTER).returncode == 0
    before = in_force(node)
    for answer, meanwhile, code in (("", None, 1), ("y", before[1] + GUEST, 1), ("y", None, 0)):
        with Terminal([LEASEHOLD, "settings", "apply", file]) as terminal:
            terminal.shows(r"(?s)shorter leases.*- lease-time: 4h.*\+ lease-time: 8h.*\[y/N\] ")
            if meanwhile:  # the answer does not cover what was not shown
                click(node, meanwhile)
                before = in_force(node)
            os.write(terminal.outer, f"{answer}\n".encode())
            assert terminal.ends() == code
        assert in_force(node) == (before if code else (before[0] + 1, FIRST))


def test_a_file_may_take_back_its_own_changes(node, file):
    for text in (FIRST + GUEST, FIRST, NAMES + FIRST, FIRST):
        file.write_text(text)
        assert run("apply", file, "--strict").returncode == 0
    for text in (FIRST + "# piped\n", FIRST):
        assert run("apply", "-", "--strict", text=text).returncode == 0


def test_a_copy_is_outdated_on_any_node_and_through_any_way(lab, node, file, tmp_path):
    file.write_text(FIRST + GUEST)
    assert run("apply", file, "--strict").returncode == 0
    old = "# edited\n" + FIRST
    file.write_text(old)  # stands for the same path on another machine
    assert not is_outdated(file) and is_outdated(file, "--socket", lab.nodes[2].socket)
    (tmp_path / "copy.yaml").write_bytes(old.replace("\n", "\r\n").encode("utf-16"))
    assert is_outdated("copy.yaml") and is_outdated("-", text=old)
    for query, expected in (("?dry-run=yes", 200), ("?dry-run=yes&strict=yes", 409), ("", 409), ("?force=yes", 200)):
        code, headers, text = ask_for_text(node, "PUT", f"/v1/settings{query}", old.encode())
        check("PUT", f"/v1/settings{query}", code, headers, text)
        assert (code, json.loads(text)["undoes"]["count"]) == (expected, 2)


def test_the_jobs_of_ci_are_one_file_although_each_has_another_host():
    with usual_lab(nodes=1) as lab:
        node = lab.nodes[1]
        https.add_tokens(node)
        lab.start(FIRST)
        other = node.ctl("token", "add", "other", "--role", "admin").split()[-1]

        def apply(name, text, token=node.tokens["admin"]):
            return https.ask(node, "PUT", "/v1/settings", token, lab.completed(text), "", {"Leasehold-File": name})[0]

        for job, text in enumerate(("# from git\n" + FIRST, FIRST + GUEST, NAMES + FIRST, NAMES + FIRST + GUEST)):
            assert apply(f"job-{job}:/ci/network.yaml", text) == 200
        assert apply("job-4:/ci/network.yaml", FIRST, other) == 409
        assert apply("job-4:/other/network.yaml", FIRST) == 409
        assert apply("job-0:/ci/network.yaml", FIRST) == 409, "a known host has its own copy"
        assert apply("job-4:/ci/network.yaml", FIRST) == 200
        click(node, lab.completed(FIRST + GUEST))
        assert apply("job-5:/ci/network.yaml", NAMES + FIRST) == 409


def test_a_file_that_was_brought_up_to_date_is_not_outdated(node, file, tmp_path):
    click(node, FIRST.replace("8h", "4h") + GUEST.replace("guest", "shop"))
    for path in (file, tmp_path / "new.yaml"):
        path.write_text(NAMES + run("show").stdout.replace("4h", "2h"))
        assert not is_outdated(path)


def test_a_file_from_elsewhere_and_one_older_than_all_versions_are_outdated(node, file):
    click(node, NAMES + FIRST + GUEST)
    assert is_outdated("-", text="networks: [{name: imported, subnets: [{subnet: 10.1.0.0/24}]}]\n")
    for hours in range(33):
        click(node, NAMES + FIRST.replace("8h", f"{8 + hours % 2}h") + GUEST)
    for _ in range(2):
        assert "- name: guest" in run("apply", file, "--dry-run").stdout
        click(node, FIRST + GUEST)  # which resembles the file most
    assert not is_outdated("-", text=FIRST.replace("8h", "3h") + GUEST)


def test_edit_applies_what_the_editor_saves_and_nothing_else(node, file, tmp_path):
    click(node, FIRST.replace("\n", "\r\n"))
    before = in_force(node)
    for editor in ("true", "truncate -s 0"):
        assert run("edit", EDITOR=editor).stdout == "unchanged: nothing is applied\n"
    assert json.loads(run("edit", "--json", EDITOR="true").stdout) == {"version": before[0], "unchanged": True}
    assert "no editor nowhere" in run("edit", EDITOR="nowhere").stderr
    assert run("edit").returncode == run("edit", file, EDITOR="true").returncode == 2
    assert in_force(node) == before and not drafts(tmp_path) and file.exists()
    assert run("edit", VISUAL=SHORTER, EDITOR="false").returncode == 0
    assert in_force(node) == (before[0] + 1, before[1].replace("8h", "4h")) and not drafts(tmp_path)


@pytest.mark.parametrize("editor, words, code", [("sed -i s/8h/4x/", (), 1), (f'{SHORTER} "$1"; false', (), 1),
                                                 (SHORTER, ("--dry-run",), 0)])
def test_an_edit_that_is_not_applied_is_kept_and_can_be_continued(node, file, tmp_path, editor, words, code):
    done = run("edit", *words, EDITOR=editor)
    kept, = drafts(tmp_path)
    assert done.returncode == code and f"leasehold settings edit {kept}\n" in done.stderr
    assert in_force(node)[1] == FIRST and kept.stat().st_mode & 0o777 == 0o600
    click(node, FIRST + GUEST)
    assert run("edit", kept, EDITOR="sed -i s/4x/4h/").returncode == 0
    assert in_force(node)[1] == FIRST.replace("8h", "4h") + GUEST and not drafts(tmp_path)


def test_a_change_meanwhile_is_merged_and_a_conflict_is_left_to_the_person(node, file, tmp_path):
    file.write_text(FIRST + GUEST)
    meanwhile = f"{LEASEHOLD} settings apply {file} --force; "
    assert "merged" in run("edit", EDITOR=meanwhile + SHORTER).stderr
    assert in_force(node)[1] == FIRST.replace("8h", "4h") + GUEST
    done = run("edit", EDITOR=meanwhile + "sed -i s/4h/2h/")
    kept, = drafts(tmp_path)
    assert done.returncode == 1 and f"{kept}:1: you and somebody else" in done.stderr and in_force(node)[1] == FIRST + GUEST
    assert kept.read_text().startswith("<<<<<<< your edit\nlease-time: 2h\n=======\nlease-time: 8h\n>>>>>>> current\n")
    assert run("edit", kept, EDITOR="sed -i '1d;3,5d'").returncode == 0
    assert in_force(node)[1] == FIRST.replace("8h", "2h") + GUEST


def test_a_person_edits_again_after_a_mistake_or_leaves_with_the_edit_kept(node, file, tmp_path, monkeypatch):
    monkeypatch.setenv("EDITOR", "sed -i 's/4x/4h/; s/8h/4x/'")
    with Terminal([LEASEHOLD, "settings", "edit"]) as terminal:
        terminal.shows(r"(?s)yaml:1:13: .*edit again\? \[Y/n\] ")
        terminal.process.send_signal(signal.SIGINT)
        assert terminal.shows("your edit is kept") and terminal.ends() == -signal.SIGINT
    assert "4x" in drafts(tmp_path)[0].read_text()
    with Terminal([LEASEHOLD, "settings", "edit"]) as terminal:
        terminal.shows(r"\[Y/n\] ")
        os.write(terminal.outer, b"\n")
        assert terminal.ends() == 0
    assert in_force(node)[1] == FIRST.replace("8h", "4h")
