"""The first year of two nodes, in Chromium. Nodes are only started and stopped, and clients keep their addresses.

The year begins with the program of LEASEHOLD_OLDER. With -s the test prints the clicks and fields of each job.

The owner upgrades the nodes, replaces one, moves one, resets the password and restores a daily backup. By default the older
program is this one at feature level 6; `tests/release --from` begins with the real 0.5.0.
"""
import contextlib
import datetime
import os
import pathlib
import re

from first_start import PASSPHRASE, Visitor, reset_link
from joining import KILL, WIPE, assert_cluster, status
from lab import PATIENCE_S, wait_for
from load import all_go_on, asking
from newer_clients import NewerClients
from office import Office
from person import Owner
from rawclient import ACK, RawClient
from receiver_servers import TOKEN, TOPIC, WEB, WebServer
from versions import HIGHEST, OLDER, start
from witness_site import site

STOP = "systemctl stop leasehold"
NEW_PASSWORD = "nine grey cranes"


def assert_either_could_serve(nodes):
    assert_cluster(nodes)
    for machine in nodes.values():
        assert wait_for(lambda m=machine: any(s["left"] for s in status(m).get("spares", [])), 2 * PATIENCE_S, 0.2)


def set_up(owner, first, second):
    for machine in (first, second):
        machine.write("/run/older-level", "6")
        start(machine, OLDER)
    with owner.job("the set-up", 15):
        owner.follow_link(first)
        owner.create_cluster("192.168.1.128 to ")
        owner.add("server", second, 2, "192.168.1.3")
        owner.start_serving()
        owner.click("Open the dashboard")
        owner.sees("Sign out")
    assert status(first)["feature_level"] == 6


def upgrade(owner, nodes, loads):
    for machine in nodes.values():
        assert_either_could_serve(nodes)
        machine.sh(STOP)
        assert all_go_on(loads)
        start(machine)
    assert_either_could_serve(nodes)
    with owner.job("an upgrade", 7):
        owner.visit("192.168.1.2")
        owner.turn_to("cluster")
        owner.click("Finish the upgrade")
        owner.sees("Clients keep their addresses")
        owner.click_in_vain("Finish the upgrade")
        owner.actions.pop()  # an owner needs no second try
        assert wait_for(lambda: status(nodes[1])["feature_level"] == HIGHEST)
        owner.click("Finish the upgrade")
        owner.sees("The upgrade is finished.")
    with owner.job("letting one node serve alone", 3):
        for words in ("Let one node serve alone", "Review and apply", "Apply"):
            owner.click(words)
        assert wait_for(lambda: all(os.path.exists(m.path("/var/lib/leasehold/loans")) for m in nodes.values()), 2 * PATIENCE_S)


def replace_router(owner, machine, loads, newcomer):
    """The new router has the address of the dead one."""
    owner.go("home")
    machine.sh(f"{KILL}; {WIPE}")
    owner.sees("Node 2 is off")
    assert all_go_on(loads) and newcomer.obtain().type == ACK
    start(machine)
    with owner.job("a dead router", 13):
        owner.turn_to("cluster")
        owner.click("Node 2 is off")
        owner.click("Yes, it is off")
        owner.sees("Sign in to go on")
        owner.log_in()
        owner.sees("This node accepts changes again.")
        owner.click("Replace node 2")
        owner.let_join(machine, 3)


def change_address(owner, machine, nodes):
    machine.sh(STOP)
    lab = machine.office.lab
    lab.ip(machine.namespace, "-4", "address", "flush", "dev", "eth0")
    lab.ip(machine.namespace, "address", "add", "192.168.1.5/24", "dev", "eth0")
    start(machine)
    assert_either_could_serve(nodes)
    with owner.job("a changed address", 4):
        owner.visit("192.168.1.5")
        owner.sees("All is well")


def reset_password(owner, machine, nodes):
    owner.forget_session()
    machine.sh(STOP)
    start(machine, environment="LEASEHOLD_FORGOT_PASSWORD=1")
    assert_cluster(nodes)
    with owner.job("a forgotten password", 8):
        owner.actions.append("the link in the log")
        owner.driver.get(reset_link(machine.log))
        owner.click("Reset password")
        owner.fill("New password", NEW_PASSWORD)
        owner.click("Reset the password")
        owner.sees("has a new password")
        owner.click("Sign out")
        owner.log_in(NEW_PASSWORD)
        owner.sees("Signed in as admin")


def add_secrets(owner, machine):
    """Returns the router's token."""
    with owner.job("a passphrase for backups", 5):
        owner.turn_to("backups")
        owner.click("Set a passphrase")
        owner.fill("Passphrase", PASSPHRASE)
        owner.fill("The same again", PASSPHRASE)
        owner.click("Set the passphrase")
        owner.sees("The passphrase is set")
    machine.sh(f"echo {TOKEN} | leasehold notify add phone ntfy={WEB}/{TOPIC} token-file=-")
    return machine.sh("leasehold token add router --role prefix").strip()


def assert_secrets_work(owner, first, second, token):
    """The settings follow no prefix, which only a valid token learns."""
    for address in ("192.168.1.5", "192.168.1.3"):
        router = Visitor(owner.namespace, address)
        assert [router.ask("PUT", "/v1/prefixes/isp", {"prefix": "2001:db8::/56"}, Authorization=f"Bearer {one}")[0]
                for one in (token, token[:-1])] == [404, 401]
    with contextlib.closing(WebServer(first.namespace, 8080)) as phone:
        second.sh(KILL)
        alert, *_ = wait_for(lambda: [r for r in phone.requests if b"ode 2" in r.body], 4 * PATIENCE_S)
        assert alert.headers["Authorization"] == f"Bearer {TOKEN}"


def pass_a_day(machine):
    """Moves the node's record of its last backup into the past, and then the backup that it makes. Returns its name."""
    folder = pathlib.Path(machine.path("/var/lib/leasehold/backups"))
    folder.mkdir(exist_ok=True)
    os.chown(folder, folder.parent.stat().st_uid, -1)
    (folder / "backup").write_text("1 0 \n")
    assert wait_for(lambda: "event=backup-saved" in machine.log()), machine.log()[-3000:]
    made, = folder.glob("*.snapshot")
    yesterday = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(days=1)
    return made.rename(folder / re.sub(r"\d{8}T", f"{yesterday:%Y%m%d}T", made.name)).name


def restore(owner, first, second, backup):
    with owner.job("a restore, with the second node", 20):
        owner.turn_to("backups")
        owner.click("Download")
        path = pathlib.Path(owner.folder, backup)
        assert wait_for(lambda: path.exists() and path.stat().st_size)
        owner.forget_session()
        for machine in (first, second):
            machine.sh(f"{STOP}; {WIPE}")
        for machine in (first, second):
            start(machine)
        owner.follow_link(first)
        owner.click("Restore a backup")
        owner.fill("Backup file", str(path))
        owner.fill("Password", PASSPHRASE[:-1])
        owner.click("Restore and serve")
        owner.sees("This password does not open the backup", "Restore without accounts")
        owner.looks_right("setup-restore-question")
        del owner.actions[-2:]  # an owner needs no second try
        owner.fill("Password", PASSPHRASE[-1])
        owner.click("Restore and serve")
        owner.sees("The backup is restored", "admin (admin)", "router (prefix)", "phone")
        owner.looks_right("setup-restored")
        owner.click("Open the dashboard")
        owner.log_in(NEW_PASSWORD)
        owner.sees("Sign out")
        owner.sees("A backup was restored. Its last change is from")
        assert "Enlarge the pools" not in owner.text()
        owner.turn_to("cluster")
        owner.click("Add a server")
        owner.let_join(second, 2)


def assert_kept(clients):
    had = [client.address for client in clients]
    assert len(set(had)) == len(had)
    for ask in (RawClient.rebind, RawClient.reboot):
        assert [(answer := ask(client)) and (answer.type, answer.yiaddr) for client in clients] == [(ACK, one) for one in had]


def test_the_first_year():
    with Office() as office:
        first, second = site(office)
        cable = office.lab.add_client("desk", "02:00:00:00:aa:04")
        sleeper, newcomer = (RawClient(office.lab, cable) for _ in range(2))
        latecomers = NewerClients(office.lab, "192.168.1.9")
        with Owner(office) as owner:
            set_up(owner, first, second)
            assert sleeper.obtain().type == ACK  # and asks no more until the restore
            with asking(office.lab, cable) as loads:
                upgrade(owner, {1: first, 2: second}, loads)
                assert_either_could_serve({1: first, 2: second})
                replace_router(owner, second, loads, newcomer)
                nodes = {1: first, 3: second}
                assert_either_could_serve(nodes)
                change_address(owner, first, nodes)
                assert all_go_on(loads)
                reset_password(owner, first, nodes)
                assert all_go_on(loads)
            token = add_secrets(owner, first)
            backup = pass_a_day(first)
            latecomers.come_after_the_backup()  # two fifths of the pool are still held for the dead router
            restore(owner, first, second, backup)
            assert_cluster({1: first, 2: second})
            print(f"new clients waited at most {latecomers.assert_kept_after_the_restore():.2f} s")
            assert_kept([sleeper, newcomer, *(load.client for load in loads)])
            expected = "status of 503|setup/restore.*status of 422"  # while a node starts; the wrong passphrase
            assert not [line for line in owner.complaints() if not re.search(expected, line)]
            assert_secrets_work(owner, first, second, token)
