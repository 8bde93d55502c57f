"""What operators do on any node is in force on all of them when the command returns."""
import json
import re
import subprocess

import pytest
from commands import ctl, do
from conftest import LEASEHOLD, network, rows, serving_with_offline_ca
from lab import PATIENCE_S, wait_for
from rawclient import ACK, DISCOVER, NAK, OFFER, RawClient

cluster = serving_with_offline_ca(network())


class Roles:
    """The leader, the node on which things are changed, and the one that answers clients."""

    def __init__(self, cluster):
        self.leader = wait_for(lambda: next((n for n in cluster.nodes.values() if n.status()["is_leader"]), None))
        self.answerer, self.maker = [n for n in cluster.nodes.values() if n != self.leader]
        thresholds = ", ".join(
            f"{{node: {n.number}, value: {'none' if n == self.answerer else '20s'}}}"
            for n in cluster.nodes.values())
        self.network = "without-quorum: renew\n" + network().replace(
            network()[network().index("[{node: 1"):network().index("]") + 1], f"[{thresholds}]")


def refused(node, *words):
    code, _, err = ctl(node, *words)
    assert code == 1, (words, code, err)
    return err


@pytest.fixture(scope="module")
def roles(cluster, tmp_path_factory):
    r = Roles(cluster)
    path = tmp_path_factory.mktemp("settings") / "network.yaml"
    path.write_text(r.network)
    do(r.maker, "settings", "apply", str(path))
    return r


@pytest.fixture(scope="module")
def namespace(cluster):
    return cluster.add_client("raw", "02:00:00:00:aa:aa")


@pytest.fixture
def client(cluster, namespace):
    c = RawClient(cluster, namespace)
    yield c
    c.close()


def obtain_everywhere(roles, client):
    """An ACK that every node knows of, so that a command may be given on any."""
    ack = client.obtain()
    for node in (roles.leader, roles.maker, roles.answerer):
        assert wait_for(lambda n=node: (ack.yiaddr, "bound") in {r[:2] for r in rows(n)}), f"node {node.number}"
    return ack


def offer(client, seconds=PATIENCE_S):
    """The address of the offer to the next DISCOVER, and who made it; or None."""
    client.new_transaction()
    client.send(DISCOVER)
    reply = client.receive(seconds, (OFFER,))
    return (reply.yiaddr, reply.server_id) if reply else None


def test_settings_are_gone_by_on_another_node_at_once(roles, client):
    assert offer(client)[1] == roles.answerer.address


def test_a_reservation_is_honoured_by_another_node_for_the_next_discover(roles, client):
    mac = client.mac.hex(":")
    before = offer(client)[0]
    out = do(roles.maker, "reservation", "add", "192.168.77.55", "--hw-address", mac,
             "--hostname", "plotter", "--comment", "second floor", "--tag", "plot", "--tag", "big",
             "--option", "domain-name-servers=[192.168.77.1, 192.168.77.2]")
    assert out.startswith("added reservation ")
    assert offer(client) == ("192.168.77.55", roles.answerer.address) != before
    ack = client.obtain()
    assert ack.yiaddr == "192.168.77.55" and ack.options[12] == b"plotter"
    assert ack.options[6] == bytes([192, 168, 77, 1, 192, 168, 77, 2])
    for node in (roles.leader, roles.maker, roles.answerer):
        assert wait_for(lambda n=node: n.sql(
            "select hw_address, hostname, comment, tags, origin, author from reservations"
            " where address = '192.168.77.55'") == [
                (mac, "plotter", "second floor", "plot big", "command", "root")])


def test_a_reservation_that_is_changed_moves_its_client(roles, client):
    do(roles.leader, "reservation", "add", "192.168.77.56", "--hw-address", client.mac.hex(":"),
       "--comment", "kept", "--next-server", "192.168.77.5", "--boot-file", "own.0")
    ack = client.obtain()
    assert ack.yiaddr == "192.168.77.56" and ack.siaddr == "192.168.77.5"
    do(roles.maker, "reservation", "set", "192.168.77.56", "--address", "192.168.77.57")
    assert client.rebind().type == NAK
    ack = client.obtain()
    assert ack.yiaddr == "192.168.77.57" and ack.siaddr == "192.168.77.5"
    assert "there is no class" in refused(
        roles.maker, "reservation", "set", "192.168.77.57", "--class", "no-such")
    assert "kept" in do(roles.answerer, "reservation", "list")
    do(roles.maker, "reservation", "remove", "192.168.77.57")
    assert client.rebind().type == NAK  # it is in no pool
    assert client.obtain().yiaddr.split(".")[3] >= "100"


def test_a_reservation_for_the_address_of_a_node_is_told_and_its_client_is_served(roles, cluster, namespace):
    other = RawClient(cluster, namespace, mac=bytes.fromhex("02000000ee77"))
    code, _, err = ctl(roles.maker, "reservation", "add", roles.leader.address, "--hw-address", other.mac.hex(":"))
    assert code == 0 and f"{roles.leader.address} is the address of node {roles.leader.number}" in err
    for _ in range(2):
        ack = other.obtain()
        assert ack.type == ACK and ack.yiaddr != roles.leader.address
    other.close()
    do(roles.maker, "reservation", "remove", roles.leader.address)


def test_a_reservation_without_an_address_is_changed_like_any_other(roles):
    seen = "select address, subnet, comment from reservations where hostname = 'tablet'"
    do(roles.leader, "reservation", "add", "--subnet", "192.168.77.0/24", "--client-id", "0177", "--hostname", "tablet")
    identifier = roles.leader.sql("select id from reservations where hostname = 'tablet'")[0][0]
    do(roles.leader, "reservation", "set", identifier, "--comment", "of the shop")
    assert roles.leader.sql(seen) == [(None, "192.168.77.0/24", "of the shop")]
    do(roles.leader, "reservation", "set", identifier, "--address", "192.168.77.66")
    assert roles.leader.sql(seen) == [("192.168.77.66", "192.168.77.0/24", "of the shop")]
    do(roles.leader, "reservation", "remove", identifier)


def test_of_two_edits_at_one_time_one_wins_and_the_other_is_refused(cluster, roles):
    do(roles.maker, "reservation", "add", "192.168.77.58", "--client-id", "0102")
    words = [LEASEHOLD, "reservation", "set", "192.168.77.58", "--comment"]
    both = [subprocess.Popen([*words, f"by node {n.number}", "--socket", n.socket],
                             stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
            for n in (roles.maker, roles.answerer)]
    ends = [(p.communicate(timeout=60)[1], p.returncode) for p in both]
    assert wait_for(lambda: len({
        n.sql("select comment from reservations where address = '192.168.77.58'")[0][0]
        for n in cluster.nodes.values()}) == 1)
    if sorted(code for _, code in ends) == [0, 1]:
        assert any("somebody else has changed it" in err for err, code in ends if code == 1)
    else:  # they came one after the other
        assert [code for _, code in ends] == [0, 0]


def test_what_does_not_fit_is_refused_with_the_reason_and_the_next_step(roles, client):
    ack = obtain_everywhere(roles, client)
    assert "192.168.77.9 is reserved for 02:00:00:00:00:99 by the settings" in refused(
        roles.maker, "reservation", "add", "192.168.77.9", "--hw-address", "02:00:00:00:00:01")
    assert "in a subnet, and 192.168.77.9 is already reserved for 02:00:00:00:00:99 by the settings" in refused(
        roles.maker, "reservation", "add", "192.168.77.70", "--hw-address", "02:00:00:00:00:99")
    assert f"{ack.yiaddr} is held by client {client.mac.hex(':')} until" in refused(
        roles.answerer, "reservation", "add", ack.yiaddr, "--hw-address", "02:00:00:00:00:01")
    assert "10.9.9.9 is in no subnet of the settings" in refused(
        roles.answerer, "reservation", "add", "10.9.9.9", "--hw-address", "02:00:00:00:00:01")
    assert "no subnet of the settings begins at 192.168.76.0" in refused(
        roles.answerer, "reservation", "add", "--subnet", "192.168.76.0/23", "--hw-address", "02:00:00:00:00:01")
    assert 'did you mean "domain-name"' in refused(
        roles.answerer, "reservation", "add", "192.168.77.71", "--hw-address",
        "02:00:00:00:00:01", "--option", "domain-nam=x")
    assert "this is defined in the settings, which are kept in a file" in refused(
        roles.answerer, "reservation", "remove", "192.168.77.9")
    assert "there is no such reservation" in refused(
        roles.answerer, "reservation", "remove", "192.168.77.72")
    assert 'no key "hw-adress"; did you mean "hw-address"?' in refused(roles.maker, "lease", "list", "--where", "hw-adress=x")
    assert 'no key "mac"; there is: network, ' in refused(roles.maker, "lease", "list", "--where", "mac=x")
    assert "* stands" not in refused(roles.maker, "who", "--hw-address", "*")
    assert "did you mean --hw-address? see" in ctl(roles.maker, "reservation", "add", "--hw-adress=x")[2]
    assert ctl(roles.maker, "reservation", "add", "--nonsense")[0] == 2
    assert ctl(roles.maker, "block", "add")[0] == 2


def test_a_lease_becomes_a_reservation(roles, client):
    ack = obtain_everywhere(roles, client)
    do(roles.maker, "lease", "make-static", ack.yiaddr, "--comment", "stays")
    assert roles.maker.sql("select hw_address, comment from reservations where address = "
                           f"'{ack.yiaddr}'") == [(client.mac.hex(":"), "stays")]
    assert client.rebind().type == ACK
    assert f"{ack.yiaddr} is reserved for {client.mac.hex(':')}" in refused(
        roles.answerer, "lease", "make-static", ack.yiaddr)
    assert "no client holds this address" in refused(
        roles.answerer, "lease", "make-static", "192.168.77.250")


def test_a_word_that_a_script_took_from_csv_is_an_argument(roles, client):
    address = obtain_everywhere(roles, client).yiaddr
    assert address in do(roles.maker, "lease", "show", f"{address}\r")  # as lines end there


@pytest.mark.parametrize("verb", ["revoke", "release"])
def test_a_revoked_lease_is_not_prolonged_and_its_address_stays_held(roles, client, verb):
    ack = obtain_everywhere(roles, client)
    out = roles.maker.ctl("lease", verb, ack.yiaddr)
    assert out.startswith("revoked") and "the address is free at 20" in out
    assert "revoked" in do(roles.answerer, "lease", "show", ack.yiaddr)
    assert client.rebind().type == NAK
    other = obtain_everywhere(roles, client).yiaddr
    assert other != ack.yiaddr
    do(roles.answerer, "lease", "revoke", ack.yiaddr, "--force")
    assert "no client holds this address" in refused(roles.maker, "lease", "revoke", ack.yiaddr)
    do(roles.leader, "lease", "release", other, "--force")
    assert roles.leader.sql("select reason from history where ended_at is not null and address in "
                            f"('{ack.yiaddr}', '{other}') order by ended_at_ms, reason")[-2:] == [
                                ("revoked",), ("released",)]


def test_a_blocked_client_is_not_answered_until_the_block_is_gone(roles, client):
    assert offer(client)
    do(roles.maker, "block", "add", "--hw-prefix", client.mac[:5].hex(":"), "--comment", "lost")
    assert offer(client, 1) is None
    assert "lost" in do(roles.leader, "block", "list")
    do(roles.answerer, "block", "remove", "--hw-prefix", client.mac[:5].hex(":"))
    assert offer(client)
    assert "there is no such block" in refused(
        roles.answerer, "block", "remove", "--hw-prefix", client.mac[:5].hex(":"))


def test_the_machine_that_holds_an_address_is_blocked_by_it(roles, client):
    ack = obtain_everywhere(roles, client)
    do(roles.maker, "lease", "block", ack.yiaddr, "--comment", "lost")
    assert offer(client, 1) is None
    assert client.mac.hex(":") in do(roles.leader, "block", "list")
    do(roles.answerer, "block", "remove", "--hw-address", client.mac.hex(":"))
    assert offer(client)
    assert "no client holds this address" in refused(roles.maker, "lease", "block", "192.168.77.250")


def test_a_machine_keeps_its_label_until_that_is_empty(roles, client):
    ack = obtain_everywhere(roles, client)
    do(roles.maker, "lease", "label", ack.yiaddr, "Copy room; <b>2nd</b> floor")
    assert "Copy room; <b>2nd</b> floor" in do(roles.leader, "who", ack.yiaddr)
    do(roles.answerer, "lease", "label", ack.yiaddr, "")
    assert "Copy room" not in do(roles.leader, "who", ack.yiaddr)
    assert "there is no such label" in refused(roles.maker, "lease", "label", ack.yiaddr, "")
    assert "no client ever had this address" in refused(roles.maker, "lease", "label", "192.168.77.250", "x")


def test_settings_that_do_not_go_with_a_reservation_of_a_command_are_refused(roles, tmp_path):
    do(roles.maker, "reservation", "add", "192.168.77.80", "--client-id", "0a0b")
    path = tmp_path / "network.yaml"
    path.write_text(roles.network.replace("192.168.77.9,", "192.168.77.80,"))
    err = refused(roles.answerer, "settings", "apply", str(path))
    assert "the reservation for " in err and " conflicts with these settings" in err
    assert "192.168.77.80 is reserved for 02:00:00:00:00:99 by the settings" in err


def test_all_reservations_that_settings_leave_without_a_subnet_are_told_at_once(roles, tmp_path):
    left = ["192.168.77.82", "192.168.77.83"]
    for address in left:
        do(roles.maker, "reservation", "add", address, "--client-id", f"0a{address[-2:]}")
    path = tmp_path / "network.yaml"
    path.write_text("networks: [{name: other, subnets: [{subnet: 10.9.0.0/24}]}]\n")
    told = refused(roles.maker, "settings", "apply", str(path)).splitlines()[-1]
    assert "no subnet in these settings" in told and all(address in told for address in left)
    do(roles.maker, "reservation", "add", "--subnet", "192.168.77.0/24", "--client-id", "0a84", "--hostname", "free")
    identifier = roles.maker.sql("select id from reservations where hostname = 'free'")[0][0]
    path.write_text("networks: [{name: lan, subnets: [{subnet: 192.168.77.0/26}]}]\n")  # which it fits
    told = refused(roles.maker, "settings", "apply", str(path)).splitlines()[-1]
    assert all(address in told for address in left) and identifier not in told
    for reservation in (*left, identifier):
        do(roles.maker, "reservation", "remove", reservation)


def test_a_reservation_by_an_identifier_that_counts_for_nothing_is_told(roles, tmp_path):
    path = tmp_path / "network.yaml"
    path.write_text(roles.network.replace("    probation: 1m\n", "    probation: 1m\n    match-client-id: no\n"))
    assert ctl(roles.maker, "settings", "apply", str(path), "--force")[0] == 0
    for client, is_told in (("--client-id", "00616263"), True), (("--client-id", "01:02:00:00:00:00:22"), False):
        code, _, err = ctl(roles.maker, "reservation", "add", "192.168.77.81", *client)
        assert code == 0 and ("matches nobody" in err) == is_told, err
        _, _, err = ctl(roles.maker, "settings", "check", str(path))
        assert ("192.168.77.81" in err) == is_told, err
        do(roles.maker, "reservation", "remove", "192.168.77.81")
    path.write_text(roles.network)
    do(roles.maker, "settings", "apply", str(path))


def test_links_of_any_node_to_a_network_that_settings_lack_are_told_before_they_apply(roles, tmp_path):
    (tmp_path / "network.yaml").write_text(roles.network.replace("name: lan", "name: office"))
    code, _, err = ctl(roles.maker, "settings", "check", str(tmp_path / "network.yaml"))
    assert code == 0 and "no client is served on lan0" in err
    for node in (roles.leader, roles.answerer):
        assert f"node {node.number} serves no client on its link to the network lan" in err
    code, out, err = ctl(roles.maker, "settings", "apply", str(tmp_path / "network.yaml"), "--dry-run")
    assert code == 0 and err.count("serves no client on its link") == 2


def test_nodes_that_have_no_address_in_a_moved_network_are_told(roles, tmp_path):
    path = tmp_path / "network.yaml"
    path.write_text("networks: [{name: lan, subnets: [{subnet: 10.9.0.0/24}]}]\n")
    code, _, err = ctl(roles.maker, "settings", "check", str(path))
    assert code == 0
    assert "this node will answer only relays on lan0" in err
    for node in (roles.leader, roles.answerer):
        assert f"node {node.number} answers in the network lan from {node.address}, which is in none" in err


def test_leases_are_in_their_subnet_after_its_mask_has_changed(roles, client, tmp_path):
    address = client.obtain().yiaddr
    path = tmp_path / "network.yaml"
    path.write_text(roles.network.replace("192.168.77.0/24", "192.168.76.0/23"))
    do(roles.maker, "settings", "apply", str(path))
    listed = [row for row in json.loads(do(roles.maker, "lease", "list", "--json")) if row["address"] == address]
    one = json.loads(do(roles.maker, "lease", "show", address, "--json"))
    assert [(row["network"], row["subnet"]) for row in (*listed, one)] == [("lan", "192.168.76.0/23")] * 2
    path.write_text(roles.network)
    do(roles.maker, "settings", "apply", str(path))


def test_settings_are_listed_compared_and_brought_back(roles, client, tmp_path):
    before = roles.maker.sql("select version from settings where in_force")[0][0]
    path = tmp_path / "network.yaml"
    path.write_text(roles.network.replace("domain-name: lab.example", "domain-name: new.example"))
    do(roles.maker, "settings", "apply", str(path), "--comment", "another name")
    assert client.obtain().options[15] == b"new.example"
    listed = do(roles.answerer, "settings", "history")
    assert "another name" in listed and "root" in listed and "first start" in listed
    assert "-    options: {domain-name-servers: [192.168.77.53], domain-name: lab.example}" in do(
        roles.answerer, "settings", "diff")
    do(roles.answerer, "settings", "rollback", str(before))
    assert client.obtain().options[15] == b"lab.example"
    assert do(roles.leader, "settings", "show") == roles.network
    assert f"back to version {before}" in do(roles.leader, "settings", "history")
    assert "are the same" in do(roles.leader, "settings", "diff", str(before))
    assert "no longer kept" in refused(roles.leader, "settings", "show", "999")


def test_settings_come_from_standard_input_with_a_comment_in_any_language(roles):
    done = subprocess.run([LEASEHOLD, "settings", "apply", "-", "--comment", "für alle", "--socket", roles.maker.socket],
                          input=roles.network + "# -\n", capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    assert 'comment="für alle"' in do(roles.maker, "events", "--type", "settings-changed", "--limit", "1")


def test_a_dry_run_says_what_would_become_of_the_clients(roles, client, tmp_path):
    ack = obtain_everywhere(roles, client)
    path = tmp_path / "network.yaml"
    version = roles.maker.sql("select version from settings where in_force")
    path.write_text(roles.network.replace(
        "          - {hw-address", f"          - {{hw-address: '{client.mac.hex(':')}', "
        "address: 192.168.77.30}\n          - {hw-address", 1))
    out = do(roles.answerer, "settings", "apply", str(path), "--dry-run")
    assert "it moves 1," in out and f"{ack.yiaddr} moves to 192.168.77.30" in out
    path.write_text(roles.network.replace("192.168.77.100-192.168.77.200", "192.168.77.240"))
    code, out, _ = ctl(roles.maker, "settings", "apply", str(path), "--dry-run")
    assert code == 0 and f"{ack.yiaddr} is refused" in out
    assert roles.maker.sql("select version from settings where in_force") == version


def test_settings_that_change_under_load_lose_no_answer(roles, cluster, namespace, tmp_path):
    path = tmp_path / "network.yaml"
    clients = [RawClient(cluster, namespace) for _ in range(8)]
    for i, c in enumerate(clients * 3):
        path.write_text(roles.network + f"# {i}\n")
        apply = subprocess.Popen([LEASEHOLD, "settings", "apply", str(path), "--force", "--socket",
                                  roles.maker.socket], stdout=subprocess.DEVNULL)
        c.new_transaction()
        c.send(DISCOVER)  # once: no retransmission hides a lost answer
        offered = c.receive(PATIENCE_S, (OFFER,))
        ack = c.request(offered, seconds=PATIENCE_S) if offered else None
        assert ack and ack.type == ACK
        assert apply.wait(60) == 0
    for c in clients:
        c.close()


def test_every_node_holds_the_same_in_the_end(cluster):
    def state(node):
        return (node.sql("select applied_index, digest from cluster"), rows(node),
                node.sql("select id, version, comment from reservations order by id"),
                node.sql("select kind, value from blocks order by kind, value"))
    assert wait_for(lambda: len({repr(state(n)) for n in cluster.nodes.values()}) == 1)


def test_what_is_so_already_is_told_and_nothing_goes_into_the_log(roles, tmp_path):
    path = tmp_path / "network.yaml"
    path.write_text(roles.network + "# once more\n")
    assert ctl(roles.maker, "settings", "apply", str(path), "--force")[0] == 0  # it undoes what other tests have applied
    do(roles.maker, "reservation", "add", "192.168.77.65", "--client-id", "0165", "--comment", "x")

    def applied():
        return roles.maker.sql("select max(version) from settings"), roles.maker.sql(
            "select version from reservations where address = '192.168.77.65'")

    before = applied()
    assert do(roles.maker, "settings", "apply", str(path)).startswith("unchanged: settings ")
    out = do(roles.answerer, "reservation", "set", "192.168.77.65", "--comment", "x")
    assert out.startswith("unchanged: reservation ")
    assert applied() == before
    assert do(roles.maker, "reservation", "set", "192.168.77.65", "--comment", "y").startswith(
        "changed reservation")
    code, _, err = ctl(roles.maker, "lease", "make-static", "192.168.77.65", "--by", "foo")
    assert code == 2 and "expected hw-address or client-id" in err


def test_a_dry_run_tells_who_is_in_a_pool_for_classes(roles, client, tmp_path):
    last = int(obtain_everywhere(roles, client).yiaddr.split(".")[3])
    path = tmp_path / "network.yaml"
    path.write_text(roles.network.replace("pools: [{range: 192.168.77.100-192.168.77.200}]", (
        f"pools: [{{range: 192.168.77.{last}, classes: [phones]}}]")) + (
            "classes:\n  - {name: phones, match: {architecture: 7}}\n"))
    code, out, err = ctl(roles.maker, "settings", "apply", str(path), "--dry-run")
    assert code == 0, err
    assert "1 may lose their address" in out and f"192.168.77.{last} depends on the classes of its client" in out
    n_refused = int(re.search(r"refuses (\d+)", out)[1])
    path.write_text(path.read_text().replace("architecture: 7", "vendor-class: phone"))  # a lease remembers that
    assert f"refuses {n_refused + 1} at their next renewal" in ctl(roles.maker, "settings", "apply", str(path), "--dry-run")[1]


def test_mistakes_are_told_to_programs_too(tmp_path):
    path = tmp_path / "network.yaml"
    path.write_text("networks: 1\nx: 2\n")
    done = subprocess.run([LEASEHOLD, "settings", "check", str(path), "--json"], capture_output=True, text=True)
    told = json.loads(done.stdout)
    assert done.returncode == 1 and told["count"] == 2
    assert [(p["line"], p["column"]) for p in told["problems"]] == [(1, 11), (2, 1)]
    path.write_text(network())
    done = subprocess.run([LEASEHOLD, "settings", "check", str(path), "--json"], capture_output=True, text=True)
    assert done.returncode == 0 and json.loads(done.stdout) == {"problems": [], "count": 0, "notes": []}
