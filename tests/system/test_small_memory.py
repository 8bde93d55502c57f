"""The limits of a node follow the memory of its container. test_small_routers.py has a host that really is small."""
import contextlib
import pathlib
import re
import socket

import pytest
from conftest import LEASEHOLD
from first_start import Visitor, uploads
from joining import host
from lab import request, wait_for
from office import Office
from rawclient import DISCOVER, RawClient

MB = 1 << 20
# The files of both versions of control groups, in the machine's own mount namespace.
CONTAINER = ("mount -t tmpfs none /sys/fs/cgroup; cd /sys/fs/cgroup; mkdir memory;"
             f"echo {128 * MB} | tee memory.max memory/memory.limit_in_bytes")
LONG_ROWS = "with n(i) as (values (1) union all select i + 1 from n limit 300) select hex(randomblob(50000)) as x from n"


@contextlib.contextmanager
def founded():
    with Office() as office:
        machine = host(office, 1)
        machine.sh(f"{CONTAINER}; systemctl start leasehold")
        machine.owner = Visitor(machine.namespace, "192.168.1.2").found(machine.log)
        yield machine


@pytest.fixture(scope="module")
def node():
    with founded() as machine:
        machine.owner.serve()
        yield machine


def test_an_upload_that_cannot_fit_is_refused():
    with founded() as machine:
        said = machine.owner.post("/v1/setup/review", {"files": uploads({"wrong.npk": bytes(7 * MB)})}, 413)
    assert f"at most {8 * MB} bytes" in said["detail"]


def test_a_table_of_reservations_that_cannot_fit_is_refused(node):
    rows = "".join(f"02:00:00:00:{n >> 8:02x}:{n & 255:02x},pc-{n}\n" for n in range(12000))
    for table in f"mac,hostname\n{rows}", f"mac,tags\n02:00:00:00:00:01,{'a ' * 2000000}\n":
        status, _, text = request(node.path("/run/leasehold/api.sock"), "POST", "/v1/reservations:import?dry-run=yes", table,
                                  {"Content-Type": "text/csv"})
        assert status == 413 and "too little memory" in text


def test_a_table_that_fits_is_taken(node):
    rows = "".join(f"02:00:00:00:{n >> 8:02x}:{n & 255:02x},pc-{n}\n" for n in range(11000))
    assert request(node.path("/run/leasehold/api.sock"), "POST", "/v1/reservations:import?dry-run=yes", f"mac,hostname\n{rows}",
                   {"Content-Type": "text/csv"})[0] == 200


def send_yaml(node, method, path, text):
    status, _, said = request(node.path("/run/leasehold/api.sock"), method, path, text, {"Content-Type": "application/yaml"})
    return status, said


def test_yaml_that_cannot_fit_is_refused_however_short_it_is(node):
    text = "a0: &a0 [[], [], [], [], []]\n" + "".join(f"a{n + 1}: &a{n + 1} [{f'*a{n},' * 6}]\n" for n in range(6))
    for route in ("POST /v1/settings:check", "POST /v1/settings:renumber", "PUT /v1/settings", "POST /v1/reservations"):
        status, said = send_yaml(node, *route.split(), text)
        assert status == 413 and "too little memory" in said, route


def test_settings_that_fit_are_checked(node):
    rows = "".join(f"  - {{hw-address: '02:00:00:00:{n >> 8:02x}:{n & 255:02x}', address: 10.9.{n >> 7}.{1 + n % 128}, "
                   f"hostname: pc-{n}}}\n" for n in range(16000))
    text = "networks:\n- name: far\n  subnets:\n  - subnet: 10.9.0.0/16\n    reservations:\n" + rows.replace("  - ", "    - ")
    assert send_yaml(node, "POST", "/v1/settings:check", text)[0] == 200


def test_readers_hold_only_a_few_large_bodies(node):
    large = "#" * 20000 + "\nnetworks: 1\n"
    head = f"POST /v1/settings:check HTTP/1.1\r\nHost: x\r\nContent-Length: {3 * MB}\r\n\r\n"
    with contextlib.ExitStack() as stack:
        for _ in range(2):
            unfinished = stack.enter_context(socket.socket(socket.AF_UNIX))
            unfinished.connect(str(node.path("/run/leasehold/api.sock")))
            # More than the socket buffers, so the node has read most of it when this returns.
            unfinished.sendall(head.encode() + bytes(2 * MB))
        assert send_yaml(node, "POST", "/v1/settings:check", large)[0] == 503
        assert send_yaml(node, "POST", "/v1/settings:check", "networks: 1\n")[0] == 422
        assert send_yaml(node, "PUT", "/v1/settings", large)[0] == 422
    assert wait_for(lambda: send_yaml(node, "POST", "/v1/settings:check", large)[0] == 422)


def test_a_query_gets_a_share(node):
    assert "more than 16 MB" in node.owner.post("/v1/sql", {"sql": f"{LONG_ROWS} order by x"}, 413)["detail"]
    result = node.owner.post("/v1/sql", {"sql": LONG_ROWS})
    assert result["truncated"] and len(result["rows"]) == 4 * MB // 100_000


def test_an_export_is_not_kept_in_memory(node):
    """These are 60 MB, and the command may have 40."""
    rows = "with n(i) as (values (1) union all select i + 1 from n limit 60000) select i, hex(zeroblob(500)) from n"
    is_sanitized = re.search(rb"__[at]san_init", pathlib.Path(LEASEHOLD).read_bytes())  # its shadow memory counts
    limit = "" if is_sanitized else "ulimit -d 40000;"
    assert node.sh(f"{limit} (leasehold sql '{rows}' --format csv; echo $?) | tail -n 2 | cut -d, -f1").split() == ["60000", "0"]


def test_a_socket_gets_a_share(node):
    assert wait_for(lambda: set(re.findall(r"\brb(\d+)", node.sh("ss -Hlunm sport = :67")))) == {str(4 * MB)}


def test_a_flood_of_new_clients_gets_a_share(node):
    def memory():
        return int(node.sh("grep RssAnon /proc/$(cat /run/server.pid)/status").split()[1]) * 1024

    lab = node.office.lab
    cable = lab.add_client("a", None)
    with contextlib.closing(RawClient(lab, cable)) as known, contextlib.closing(RawClient(lab, cable)) as stranger:
        assert known.obtain()
        before = memory()
        for number in range(65536):
            stranger.hardware, stranger.client_id = b"\2" + number.to_bytes(5), number.to_bytes(200)
            stranger.send(DISCOVER)
        assert known.rebind()
    print(f"{(memory() - before) / MB:.0f} MB more")
    assert memory() - before < 32 * MB


def test_the_platform_check_names_the_memory(node):
    assert " 128 MB of memory" in node.sh("leasehold platform check || true")
