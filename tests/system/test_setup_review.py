"""What the set-up suggests, asks and warns of before the switch-over, on its page and in `leasehold setup`."""
import contextlib
import os
import pty
import socket
import subprocess

import pytest
from first_start import ROUTERS, VRRP_ROUTERS, Visitor, last_link, uploads
from lab import PATIENCE_S, wait_for
from named_prefixes import Radvd
from office import Machine, Office, machine, refused
from rawclient import DISCOVER, RawClient
from terminal import Terminal

PI_HOLE = "dhcp-range=192.168.1.100,192.168.1.199,24h\ndhcp-option=option:router,192.168.1.1\n"
DNSMASQ = "dhcp-range=192.168.1.100,192.168.1.199,24h\ndhcp-range=192.168.20.100,192.168.20.199,5m\n"
EXPORTS = {name: text.encode("cp1251") for name, text in VRRP_ROUTERS.items()}


@pytest.fixture()
def office():
    with Office() as office:
        yield office


def founded(host):
    host.sh("systemctl enable --now leasehold")
    return Visitor(host.namespace, "192.168.1.2").found(host.log)


def review(page, files=None, **more):
    return page.step("review", files=uploads(files or {}), partial=True, charset="windows-1251", **more)


def column(reviewed, member):
    return {question["id"]: question.get(member) for question in reviewed["questions"]}


def test_what_an_upload_leaves_open_is_asked(office):
    host = machine(office, 1, "192.168.1.2")
    office.lab.ip(host.namespace, "route", "add", "default", "via", "192.168.1.1")
    host.sh("rm -f /etc/resolv.conf; echo nameserver 192.168.1.1 >/etc/resolv.conf")
    page = founded(host)
    asked = review(page, {"pihole.conf": PI_HOLE})
    assert column(asked, "suggestion") == {"dns": ""}  # the router's resolver would bypass the Pi-hole
    assert [(s["ready"], s["gateway"], s["dns"]) for s in asked["subnets"]] == [(False, "192.168.1.1", "")]
    assert not review(page, {"pihole.conf": PI_HOLE + "dhcp-option=6,127.0.0.1\n"})["subnets"][0]["ready"]

    files = {"dnsmasq.conf": DNSMASQ}
    asked = review(page, files, answers={"dns": "192.168.1.53"})
    assert column(asked, "suggestion") == {"router": "192.168.1.1", "dns": "", "router 192.168.20.0/24": "",
                                           "dns 192.168.20.0/24": "192.168.1.53", "lease-time": "12h"}
    wrong = {"router": "192.168.20.1", "dns": "127.0.0.53", "router 192.168.20.0/24": "192.168.20.255",
             "dns 192.168.20.0/24": "1.1.1.1], x: [y", "lease-time": "10"}
    asked = review(page, files, answers=wrong)
    assert all(column(asked, "error").values()) and asked["settings"] == review(page, files)["settings"]
    right = {"router": "192.168.1.1", "dns": "192.168.1.53 9.9.9.9", "router 192.168.20.0/24": "none",
             "dns 192.168.20.0/24": "none", "lease-time": "2h"}
    asked = review(page, files, answers=right)
    assert column(asked, "answer") == right
    assert [(s["ready"], s["gateway"], s["dns"], s["lease_time"]) for s in asked["subnets"]] == \
        [(True, "192.168.1.1", "192.168.1.53, 9.9.9.9", "1 day"), (True, "", "", "2 h")]

    edited = "# mine\n" + review(page, files)["settings"]
    asked = review(page, files, answers=right, settings=edited)
    assert asked["settings"] == edited and set(column(asked, "label").values()) == {None}


def test_the_review_says_that_a_renamed_network_unblocks_its_clients(office):
    page = founded(machine(office, 1, "192.168.1.2"))
    settings = ("classes: [{name: banned, match: {network: dhcp1}, block: yes}]\n"
                "networks: [{name: NAME, subnets: [{subnet: 192.168.1.0/24}]}]\n")
    assert review(page, settings=settings.replace("NAME", "dhcp1"))["warnings"] == []
    (warning,) = review(page, settings=settings.replace("NAME", "lan"))["warnings"]
    assert warning["title"] == "The settings, line 1" and "a block has no effect" in warning["text"]


def test_two_routers_are_asked_about_their_pools_and_their_own_addresses(office):
    page = founded(machine(office, 1, "192.168.1.2"))
    suggested = column(review(page, EXPORTS), "suggestion")
    assert (suggested["shared-router"], suggested["shared-dns"]) == ("192.168.1.1", "192.168.1.1")
    assert suggested["second-pool 192.168.20.0/24"] == "192.168.20.150-192.168.20.250"
    assert review(page, EXPORTS, answers={"second-pool": "192.168.1.1-192.168.1.255"})["subnets"][0]["pools"] == \
        ["192.168.1.100 to 192.168.1.149", "192.168.1.3 to 192.168.1.99", "192.168.1.150 to 192.168.1.250",
         "192.168.1.253 to 192.168.1.254"]
    assert column(review(page, EXPORTS, answers={"second-pool": "10.0.0.1-10.0.0.9"}), "error")["second-pool"]

    plain = {name: b"".join(line for line in text.splitlines(True) if b"vrrp" not in line or line.startswith(b"/"))
             for name, text in EXPORTS.items()}
    suggested = column(review(page, plain), "suggestion")
    assert suggested["shared-router"] == "192.168.1.251"
    assert sorted(suggested["shared-dns"].split(", ")) == ["192.168.1.251", "192.168.1.252"]
    assert not [kind for kind in column(review(page, {"a.rsc": plain["a.rsc"]}), "id") if kind.startswith(("shared", "second"))]

    more = {**EXPORTS, "b.rsc": EXPORTS["b.rsc"].replace(b"192.168.20.", b"192.168.30.")}
    assert "Only b.rsc serves 192.168.30.0/24" in [warning["title"] for warning in review(page, more)["warnings"]]


def test_no_subnet_is_ready_while_a_part_of_the_files_is_left_out(office):
    host = machine(office, 1, "192.168.1.2")
    page = founded(host)
    whole = "dhcp-range=192.168.1.100,192.168.1.199,255.255.255.0,1d\ndhcp-option=3,192.168.1.1\ndhcp-option=6,192.168.1.1\n"

    def shown(text):
        reviewed = review(page, {"dnsmasq.conf": text})
        return reviewed["subnets"][0]["ready"], [f"{w['title']}: {w['text']}" for w in reviewed["warnings"]]
    assert shown(whole + "dhcp-host=02:00:00:00:00:01,ignore\n") == (True, [])
    assert shown(whole + "dhcp-hostsfile=/etc/static\n") == (False, [])  # which is a question
    for line in "dhcp-script=/bin/tell", "leasequery":
        ready, (warning,) = shown(f"{whole}{line}\n")
        assert not ready and f"line 4: Not imported: {line}" in warning
    ready, (warning,) = shown(whole.replace("3,192.168.1.1", "3,192.168.2.1"))
    assert not ready and "the gateway 192.168.2.1" in warning
    _, warnings = shown(whole + "".join(f"dhcp-host=02:00:00:00:00:{n},10.0.0.{n}\n" for n in range(10, 50)))
    assert len(warnings) == 4 and warnings[3].startswith("37 more")

    host.sh("ip address add 10.4.6.2/21 dev eth0")
    assert "10.4.0.0/21, as on this node's interface" in shown("dhcp-range=10.4.6.100,10.4.6.199\n")[1][0]


def test_a_network_with_dns_none_gets_no_dns_server(office):
    page = founded(machine(office, 1, "192.168.1.2"))
    export = EXPORTS["a.rsc"].replace(b"gateway=192.168.20.", b"dns-none=yes gateway=192.168.20.")
    reviewed = review(page, {"a.rsc": export}, answers={"dns": "9.9.9.9"})
    assert column(reviewed, "answer")["dns 192.168.20.0/24"] == "none"
    assert "domain-name-servers: {send: no}" in reviewed["settings"]


def test_the_commands_disable_only_the_servers_that_are_taken_over(office):
    more = """\
/ip dhcp-server
add disabled=yes interface=vlan30 name=unused
add address-pool=guests interface=vrrp20 name="Гости \\"$2\\""
"""
    only_on_second = """\
/ip dhcp-server
add interface=vlan40 name=workshop
/ip address
add address=192.168.40.1/24 interface=vlan40
/ip dhcp-server network
add address=192.168.40.0/24 gateway=192.168.40.1
"""
    first, second = "a.rsc", "b.rsc"
    files = {first: EXPORTS[first] + more.encode("cp1251"), second: EXPORTS[second] + only_on_second.encode()}
    page = founded(machine(office, 1, "192.168.1.2"))
    asked = review(page, files)
    assert "192.168.40." not in asked["settings"]
    lan, guest, odd = (f'/ip dhcp-server disable [find name="{name}"]' for name in ("lan", "guest", r'\C3\EE\F1\F2\E8 \"\$2\"'))
    assert {router["file"]: router["servers"] for router in asked["commands"]} == {first: [lan, guest, odd], second: [lan, guest]}


def test_what_the_routers_have_tied_to_their_servers_is_named(office):
    scripts = """\
/system script
add name=copy source="/ip dhcp-server lease remove [find]\\r\\n/import leases.rsc"
add comment="/ip dhcp-server" name=unrelated source=":log info dhcp-server"
/tool netwatch
add down-script="/ip/dhcp-server/set [find] disabled=no" host=192.168.1.251
add disabled=yes down-script="/ip dhcp-server enable 0" host=192.168.1.250
"""
    lease = """\
/ip dhcp-server lease
add address=192.168.1.20 address-lists=vip,staff comment=boss mac-address=02:00:00:00:00:20 rate-limit="5M 8M/9M" server=lan
"""
    host = machine(office, 1, "192.168.1.2")
    host.sh("rm -f /etc/resolv.conf; echo nameserver 192.168.1.251 >/etc/resolv.conf")
    asked = review(founded(host), {"a.rsc": EXPORTS["a.rsc"] + lease.encode(), "b.rsc": EXPORTS["b.rsc"] + scripts.encode()})
    copying, watching = (w for w in asked["warnings"] if "the script" in w["text"])
    assert '/system script "copy"' in copying["text"] and "no longer needed" in copying["text"] and "b.rsc" in copying["title"]
    assert '/tool netwatch "192.168.1.251"' in watching["text"] and "turn that on again" in watching["text"]
    assert [router["duties"][5:] for router in asked["commands"]] == 2 * [[  # after those of the two lists
        "/queue simple add name=lease-192.168.1.20 target=192.168.1.20/32 max-limit=5M/5M limit-at=5M/5M"
        " burst-limit=8M/9M burst-threshold=5M/5M burst-time=1s/1s comment=boss"]]
    assert column(asked, "suggestion")["dns 192.168.20.0/24"] == "192.168.20.1"  # and not router A alone


def risks(reviewed):
    return [question for question in reviewed["questions"] if question.get("risk")]


def test_a_reply_only_interface_is_asked_about_and_opened_before_its_server_stops(office):
    def changed(name, *pairs):
        text = VRRP_ROUTERS[name].replace("add address-pool=", "add add-arp=yes address-pool=")
        for old, new in pairs:
            text = text.replace(old, new)
        return text.encode("cp1251")
    page = founded(machine(office, 1, "192.168.1.2"))
    asked = review(page, {"a.rsc": changed("a.rsc")})
    assert risks(asked) == [] and "add-arp" not in str(asked["warnings"])

    closed = ("name=vlan20 vlan-id", "arp=reply-only name=vlan20 vlan-id")
    files = {"a.rsc": changed("a.rsc", closed), "b.rsc": changed("b.rsc", closed, ("add-arp=yes", "add-arp=yes disabled=yes"))}
    (question,) = risks(review(page, files, answers={"arp vlan20": "perhaps"}))
    assert question["needed"] and not {"answer", "suggestion"} & set(question)
    opening = '/interface vlan set [find name="vlan20"] arp=enabled'
    off = [f'/ip dhcp-server disable [find name="{name}"]' for name in ("lan", "guest")]
    for answer, first in ("enabled", [opening]), ("reply-only", []):
        asked = review(page, files, answers={"arp vlan20": answer}, settings=review(page, files)["settings"])
        assert [router["servers"] for router in asked["commands"]] == [first + off, first]
        assert column(asked, "answer")["arp vlan20"] == answer
    assert risks(review(page, files, settings="networks: [{name: lan, subnets: [{subnet: 192.168.1.0/24}]}]")) == []


def test_a_problem_or_a_missing_file_needs_a_yes_of_its_own(office):
    host = machine(office, 1, "192.168.1.2")
    shared = ROUTERS["a.rsc"] + "/ppp profile\nadd name=vpn remote-address=pool1\n"
    host.write("a.rsc", shared)
    assert "a.rsc, line 11: /ppp profile" in host.sh("! leasehold setup a.rsc 2>&1")
    command = host.words("leasehold setup a.rsc --pair-serves-alone yes")
    with Terminal(command) as terminal:
        terminal.answer("Lease time", "1d")
        terminal.shows(r"serve in spite of this\? \[y/N\] ")
        os.write(terminal.outer, b"\n")
        assert terminal.ends() == 1
    assert not os.path.exists(host.path("/var/lib/leasehold/config/node.yaml"))

    page = founded(host)
    (question,) = risks(review(page, {"a.rsc": shared}))
    yes = {question["id"]: "yes"}
    assert "answer" in risks(review(page, {"a.rsc": shared, "a.json": ROUTERS["a.json"]}, answers=yes))[0]
    worse = shared + "/ip dhcp-server lease\nadd address=192.168.1.7\n"
    assert "answer" not in risks(review(page, {"a.rsc": worse}, answers=yes))[0]
    dhcpd = "subnet 192.168.1.0 netmask 255.255.255.0 { range 192.168.1.100 192.168.1.149; }\n"
    kea = '{"Dhcp4": {%s "subnet4": [{"subnet": "192.168.1.0/24"}]}}'
    for text in (*(PI_HOLE + line for line in ("dhcp-hostsfile=/etc/static", "conf-dir=/etc/more", "read-ethers")),
                 dhcpd + 'include "hosts";', kea % '<?include "hosts"?>', kea % '"hosts-database": {"type": "mysql"},'):
        (question,) = risks(review(page, {"old.conf": text}))
        assert "Not imported" in question["items"][0]["text"], text
    assert risks(review(page, {"old.conf": dhcpd + 'include "rndc.key";'})) == []
    assert "The cluster serves" in host.sh("leasehold setup a.rsc --force")


def test_no_router_is_taken_for_this_nodes_own_without_its_name(office):
    page = founded(machine(office, 1, "192.168.1.2"))
    for files in EXPORTS, {"b.rsc": EXPORTS["b.rsc"]}:
        (question,) = (q for q in review(page, files)["questions"] if "backup" in q)
        this, other, nobody = (option["value"] for option in question["options"])
        assert question["needed"] and question["suggestion"] == "" and (other, nobody) == ("others", "none")
        settings = review(page, files, answers={question["id"]: this})["settings"]
        assert f"{{node: {this}, value: 5s}}" in settings and "value: none" not in settings


def test_the_main_router_answers_first_and_the_backup_waits(office):
    main, backup = machine(office, 1, "192.168.1.2"), machine(office, 2, "192.168.1.3")
    page = founded(main)
    question = "delay-threshold b.rsc"
    assert column(review(page, EXPORTS, answers={question: "b c"}), "error")[question]
    assert "delay-threshold" not in review(page, EXPORTS, answers={question: "none"})["settings"]
    both = {**EXPORTS, "a.rsc": EXPORTS["a.rsc"].replace(b"name=guest\n", b"name=guest delay-threshold=9s\n")}
    assert review(page, both, answers={"delay-threshold a.rsc": "1"})["settings"].count("{node: 1, value: 9s}") == 1

    backup.sh(main.sh("leasehold node invite"))
    patient = {**EXPORTS, "b.rsc": EXPORTS["b.rsc"].replace(b"=5s", b"=4m")}  # so that only `secs` can reach it
    settings = review(page, patient, answers=column(review(page, patient), "suggestion") | {question: "others"})["settings"]
    page.step("start", settings=settings, files=uploads(patient), charset="windows-1251", force=True)
    cable = office.lab.add_client("raw", None, "lan")

    def offers(number, secs=0):
        with contextlib.closing(RawClient(office.lab, cable, mac=bytes([2, 0, 0, 0, 7, number]))) as client:
            client.send(DISCOVER, secs=secs, broadcast=True)
            return {socket.inet_ntoa(offer.options[54]) for offer in iter(lambda: client.receive(1), None)}
    assert wait_for(lambda: offers(0, secs=240) == {"192.168.1.2", "192.168.1.3"}, 3 * PATIENCE_S)
    assert wait_for(lambda: offers(0) == {"192.168.1.2"})
    for number in range(1, 9):
        assert wait_for(lambda: offers(number, secs=239)) == {"192.168.1.2"}
    main.sh("kill -9 $(cat /run/server.pid)")
    assert wait_for(lambda: offers(9), 3 * PATIENCE_S) == {"192.168.1.3"}


def test_the_command_reports_and_asks_the_same(office):
    first, second = machine(office, 1, "192.168.1.2"), machine(office, 2, "192.168.1.3")
    first.write("pihole.conf", PI_HOLE)
    assert "--router: the old server's configuration" in refused(first, "leasehold setup pihole.conf --router 192.168.1.9")
    assert "--dns: expected addresses that clients can reach" in refused(first, "leasehold setup pihole.conf --dns 127.0.0.1")
    first.write("dnsmasq.conf", DNSMASQ)
    said = first.sh("leasehold setup dnsmasq.conf --force --dns 192.168.1.53")
    assert said.count("DNS servers   192.168.1.53") == 2 and "(192.168.20.0/24) get no gateway" in said
    first.sh("systemctl stop leasehold")

    for name, content in EXPORTS.items():
        with open(os.path.join(office.folder, name), "wb") as f:
            f.write(content)
    second.write("password", "seven green herons\n")
    terminal, inner = pty.openpty()
    # The encoding; the pair; gateway, DNS and pool of each network, with one mistake; the lease time; the node that waits;
    # the code page
    os.write(terminal, b"windows-1251\n" + b"perhaps\n\n" + b"\n\n\n" + b"\nnowhere\n9.9.9.9\nnone\n" + b"1d\nothers\n\n")
    command = second.words(f"leasehold setup {' '.join(EXPORTS)} --force --notify no --password-file password")
    setup = subprocess.Popen(command, stdin=inner, stdout=inner, stderr=inner)
    office.lab.processes.append(setup)
    os.close(inner)
    shown = b""
    with contextlib.suppress(OSError), open(terminal, "rb", 0) as screen:  # until its other end is closed
        while chunk := screen.read(4096):
            shown += chunk
    assert setup.wait(PATIENCE_S) == 0 and b"expected addresses" in shown and b"snoop" in shown, shown
    assert b"you must wipe a node" in shown and b"expected yes or no" in shown, shown
    settings = second.sh("leasehold settings show")
    for part in ("routers: [192.168.1.1]", "routers: [192.168.20.1]", "[9.9.9.9]", "192.168.1.150-", "lease-time: 1d",
                 "Бухгалтерия", "pair-serves-alone: yes", "{node: others, value: 5s}", "code-page: cp866"):
        assert part in settings, settings
    assert "192.168.20.150" not in settings


def test_only_what_works_for_clients_is_suggested(office):
    host = machine(office, 1, "192.168.1.2")
    office.lab.add_bridge("containers")
    office.lab.plug(host.namespace, "docker0", "containers", "172.30.0.1/16")
    office.lab.ip(host.namespace, "route", "add", "default", "via", "172.30.0.9")
    page = founded(host)

    def resolvers(*addresses):
        host.sh(f"rm -f /etc/resolv.conf; printf 'nameserver %s\\n' {' '.join(addresses)} >/etc/resolv.conf")
        return review(page, answers={"router6": "no", "heard6": {}})
    asked = resolvers("127.0.0.11", "172.30.0.1", "169.254.1.1", "100.100.100.100")
    assert (asked["answers"]["interface"], asked["answers"]["dns"]) == ("eth0", "none")
    assert not asked["subnets"][0]["ready"] and column(asked, "needed") == {"router": True, "dns": True}
    host.sh("mkdir -p /run/systemd/resolve; echo nameserver 192.168.1.53 >/run/systemd/resolve/resolv.conf")
    assert resolvers("127.0.0.53")["answers"]["dns"] == "192.168.1.53"
    assert "private bridge" in review(page, answers={"interface": "docker0"})["warnings"][0]["title"]

    office.lab.link_local(host.namespace, "eth0")
    office.lab.ip(host.namespace, "address", "add", "2001:db8:5::2/64", "dev", "eth0", "nodad")
    assert review(page)["answers"]["subnet6"] == "no"  # no router tells clients to ask
    Radvd(office.lab, 1).advertise("2001:db8:5::/64")
    assert wait_for(lambda: review(page)["answers"]["subnet6"] == "2001:db8:5::/64", 4 * PATIENCE_S)


def test_a_container_on_its_private_bridge_gets_no_suggestion(office):
    host = machine(office, 1, "172.17.0.2")
    host.sh("ip address flush dev eth0; ip address add 172.17.0.2/16 dev eth0")
    assert "private bridge" in refused(host, "leasehold setup --force")
    host.sh("systemctl enable --now leasehold")
    page = Visitor(host.namespace, "172.17.0.2").found(host.log)
    assert "eth0 is a private bridge" in page.refusal("review")
    assert page.step("review", settings="networks: [{name: lan, subnets: [{subnet: 172.17.0.0/16}]}]")["warnings"] == []


def test_a_node_is_made_in_memory_only_after_a_yes(office):
    small = Machine(office, "small", lan="192.168.1.2")
    for command in "setup --force", "join lhj_token":
        assert "a reboot would erase" in refused(small, f"leasehold {command}")
    with Terminal(small.words("leasehold setup --force")) as terminal:
        terminal.shows(r"a reboot would erase.*\[y/N\] ")
        os.write(terminal.outer, b"\n")
        assert terminal.ends() == 1
    assert not os.path.exists(small.path("/var/lib/leasehold"))
    small.sh("systemctl enable --now leasehold")
    page = Visitor(small.namespace, "192.168.1.2")
    page.enter(last_link(small.log)[1])
    assert page.step("host")["in_memory"]
    for step in "found", "restore", "join":
        assert "a reboot would erase" in page.refusal(step, **page.account())
    assert "warning: The data of this node is in memory" in small.sh("leasehold setup --force --in-memory")
    assert "data-in-memory" in [alert["kind"] for alert in small.status()["alerts"]]
