"""What a person at a terminal is told and asked, and a script is not."""
import fcntl
import http.server
import os
import pty
import re
import socketserver
import struct
import termios
import threading

import pytest
from commands import leasehold
from conftest import LEASEHOLD, ask_for_text, network, no_crash, offline_ca_lab
from lab import wait_for
from rawclient import RawClient
from terminal import on_a_terminal

MANY = 5  # clients


@pytest.fixture(scope="module")
def lab():
    """One node, and five clients with leases."""
    with offline_ca_lab(nodes=1) as made:
        made.start(network())
        namespace = made.add_client("crowd", "02:00:00:00:ee:01")
        for number in range(MANY):
            client = RawClient(made, namespace, mac=bytes([2, 0, 0, 0, 0, number + 1]))
            assert client.obtain()
            client.close()
        yield made
        no_crash(made)


@pytest.fixture(scope="module")
def smaller(lab):
    """A file with settings that refuse all five."""
    path = os.path.join(lab.folder, "smaller.yaml")
    with open(path, "w") as f:
        f.write(network(pool="192.168.77.210-192.168.77.220"))
    return path


def at_terminal(node, *words, answer="n", source=None, width=80):
    """What is printed to a person in Berlin, who answers each question so, and the exit code; @source: a file for the input."""
    pid, terminal = pty.fork()
    if pid == 0:
        os.environ["TZ"] = "Europe/Berlin"
        if source:
            os.dup2(os.open(source, os.O_RDONLY), 0)
        os.execv(LEASEHOLD, [LEASEHOLD, *words, "--socket", node.socket])
    fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("HHHH", 24, width, 0, 0))
    said, n_answers = b"", 0
    while True:
        try:
            part = os.read(terminal, 4096)
        except OSError:  # the program has ended
            break
        said += part
        if said.count(b"[y/N]") > n_answers:
            n_answers += 1
            os.write(terminal, f"{answer}\n".encode())
    os.close(terminal)
    return said.decode().replace("\r", ""), os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])


def version(node):
    return node.sql("select version from settings where in_force")[0][0]


def test_a_person_is_asked_before_settings_that_hit_many_clients(lab, smaller):
    node = lab.nodes[1]
    said, code = at_terminal(node, "settings", "apply", smaller)
    assert f"refuses {MANY} at their next renewal" in said and "nothing is changed" in said
    assert (code, version(node)) == (1, 1)
    said, code = at_terminal(node, "settings", "apply", "-", source=smaller)
    assert "nothing is changed" in said and (code, version(node)) == (1, 1)
    said, code = at_terminal(node, "settings", "apply", smaller, answer="y")
    assert (code, version(node)) == (0, 2), said
    said, code = at_terminal(node, "settings", "rollback", "1")  # which hits nobody
    assert "[y/N]" not in said and (code, version(node)) == (0, 3)
    said, code = at_terminal(node, "settings", "rollback", "2", "--yes")
    assert "refuses" not in said and (code, version(node)) == (0, 4)


def test_a_script_is_asked_nothing(lab, smaller):
    node = lab.nodes[1]
    node.ctl("settings", "rollback", "1")
    assert re.fullmatch(r"settings 6 are active \(log index \d+\)\n", node.ctl("settings", "rollback", "2"))


def test_a_pool_that_is_too_small_needs_a_yes(lab):
    node, path = lab.nodes[1], os.path.join(lab.folder, "tiny.yaml")
    lab.apply(network())
    before = version(node)
    with open(path, "w") as f:
        f.write(network(pool=f"192.168.77.210-192.168.77.{208 + MANY}"))
    for words in (), ("--yes",):
        with pytest.raises(RuntimeError, match=f"room for {MANY - 1} of its {MANY} present clients"):
            node.ctl("settings", "apply", path, *words)
    said, code = at_terminal(node, "settings", "apply", path)
    assert "harmful: the pools" in said and (code, version(node)) == (1, before)
    said, code = at_terminal(node, "settings", "apply", path, answer="y")
    assert (code, version(node)) == (0, before + 1), said
    lab.apply(network())


def test_times_are_local_on_a_terminal_alone(lab):
    node = lab.nodes[1]
    address, = node.sql("select min(address) from leases")[0]
    local, utc = r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d CES?T", r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d"
    for words in (["lease", "list"], ["lease", "show", address], ["who", address], ["events"], ["status"],
                  ["settings", "history"]):
        assert re.search(local, at_terminal(node, *words)[0]), words
        assert not re.search(local, node.ctl(*words)), words
    assert re.search(utc + "\n", node.ctl("lease", "list"))
    assert re.search(utc + "\r?\n", at_terminal(node, "lease", "list", "--format", "csv")[0])  # is for a program


def test_a_time_can_be_typed_as_it_is_shown(lab):
    """It has its zone, in a narrow terminal too; one without is read as UTC, and that is said."""
    node = lab.nodes[1]
    address, started = node.sql("select address, started_at from leases order by address limit 1")[0]
    shown = re.search(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d CES?T", at_terminal(node, "who", address, width=60)[0])
    assert shown, "the time is cut"
    hour, minute = (int(part) for part in shown[0][11:16].split(":"))
    later = f"{shown[0][:10]} {hour:02}:{minute:02}:59 {shown[0][20:]}"
    assert address in at_terminal(node, "who", address, "--at", later)[0], (started, later)
    said, _ = at_terminal(node, "who", address, "--at", later[:-4].strip())
    assert "is read as UTC" in said
    assert "UTC" not in node.ctl("who", address, "--at", started + "Z")


def test_a_person_sees_the_numbers_of_raft_only_on_request(lab):
    node = lab.nodes[1]
    for said in (at_terminal(node, "status", "--verbose")[0], node.ctl("status")):
        assert re.search(r", term \d+, majority, caught up\nindex \d+ of \d+, digest [0-9a-f]{16}, \d+ lease rows", said)
        assert re.search(r"NODE +ADDRESS +STATE +INDEX +LAG +CLOCK +VERDICT", said)
    said = at_terminal(node, "status")[0]
    assert re.search(r"NODE +ADDRESS +STATE +VERDICT\S*\n *1 .* this node +[a-z]", said)
    head = said.partition("POOL")[0].replace(node.folder, "")
    assert not re.search(r"(?i)\b(term|index|digest|cluster|quorum|majority|rows|level)\b", head)


def test_no_table_cuts_an_address(lab):
    node = lab.nodes[1]
    address, mac = node.sql("select address, hw_address from leases order by address limit 1")[0]
    for words in (["who", address], ["lease", "list"], ["sql", "select * from leases"]):
        for width in (80, 45):
            said = re.sub(r"\033\[\dm", "", at_terminal(node, *words, width=width)[0])
            assert address in said and mac in said and max(map(len, said.splitlines())) <= width, said


def test_a_line_is_broken_by_its_letters_and_not_by_its_bytes(lab):
    lab.nodes[1].ctl("block", "add", "--hw-address", "02:00:00:00:bb:01", "--comment", " ".join("\u0436" * 30))
    said = at_terminal(lab.nodes[1], "events", "--type", "blocked")[0]
    assert len(next(line for line in said.splitlines() if "\u0436" in line)) in (79, 80), said


@pytest.mark.parametrize("word, meant", [("leases", "lease list"), ("backup", "snapshot save")])
def test_a_usual_word_leads_to_its_command(lab, word, meant):
    said, code = at_terminal(lab.nodes[1], word)
    assert code == 2 and f'did you mean "{meant}"?' in said


@pytest.mark.parametrize("failing", ["/v1/history?who=", "/v1/history?limit=1", "/v1/history?search=", "/v1/machines?"])
def test_who_takes_no_failure_for_an_empty_result(lab, tmp_path, failing):
    class Proxy(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            is_late = self.path.startswith(failing)
            status, _, text = (408, None, '{"detail": "too long"}') if is_late else ask_for_text(lab.nodes[1], "GET", self.path)
            self.send_response_only(status)
            self.end_headers()
            self.wfile.write(text.encode())

    with socketserver.UnixStreamServer(str(tmp_path / "api"), Proxy) as proxy:
        threading.Thread(target=proxy.serve_forever, args=[0.01]).start()
        narrowed = ["--hw-address", "02:00:00:00:00:00"] if "limit" in failing else []  # it then asks for the name alone too
        done = leasehold("who", "nobody", *narrowed, socket_path=proxy.server_address)
        proxy.shutdown()
    assert done.returncode == 1 and "too long" in done.stderr


def test_the_help_fits_the_terminal():
    said = on_a_terminal(80, "--help").splitlines()
    assert len(said) < 24 and max(map(len, said)) <= 80


def test_of_many_pools_a_person_sees_the_fullest(lab):
    node = lab.nodes[1]
    path = os.path.join(lab.folder, "campus.yaml")
    with open(path, "w") as f:
        f.write(network(pool="192.168.77.100-192.168.77.200") + "".join(
            f"  - {{name: floor{i}, subnets: [{{subnet: 10.{i}.0.0/24, pools: [{{range: 10.{i}.0.9-10.{i}.0.99}}]}}]}}\n"
            for i in range(30)))
    version_before = version(node)
    node.ctl("settings", "apply", path)
    said, _ = at_terminal(node, "status")
    pools = re.findall(r"^(\S+) +\S+ +\d+ +\d+ +\d+ +\d+ *$", said, re.M)
    assert len(pools) == 20 and pools[0] == "192.168.77.100" and "and 11 pools that have more free addresses" in said
    assert said.splitlines()[0] in said.splitlines()[-8:], "the verdict has left the screen"
    assert "10.29.0.9 " in node.ctl("status")
    node.ctl("settings", "rollback", str(version_before))


def test_an_edited_file_that_is_not_in_force_is_told(lab):
    node = lab.nodes[1]
    note = "network.yaml was edited and has not been applied"
    path = os.path.join(node.folder, "network.yaml")
    assert note not in node.ctl("status")  # the file is older than what is in force
    with open(path, "a") as f:
        f.write("# a word more\n")
    seconds = os.stat(path).st_mtime + 2  # the settings came in this very second, perhaps
    os.utime(path, (seconds, seconds))
    assert note in node.ctl("status")
    assert node.ctl("status", "--check").startswith("OK")  # nothing is wrong with the cluster
    node.stop()
    node.start()
    assert wait_for(node.is_ready) and "event=settings-edited" in node.log_text()
    node.ctl("settings", "apply", path)
    assert note not in node.ctl("status")
