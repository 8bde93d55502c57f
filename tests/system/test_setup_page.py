"""QUICKSTART.md and ROUTEROS.md in Chromium. No set-up runs a command on a node but the one that starts it.

Two servers and a witness may take at most 26 clicks and fields.
"""
import contextlib
import json
import re
import socket

import pytest
from first_start import DNSMASQ, PASSWORD, ROUTERS, VRRP_ROUTERS, Visitor, last_link
from joining import KILL, START, WIPE
from lab import PATIENCE_S, Inside, wait_for
from named_prefixes import Radvd
from office import Office, Page, address_of
from old_servers import OldServer
from person import Person
from rawclient import RawClient
from receiver_servers import WebServer
from witness_site import site

ACTIONS_MAX = 26


@pytest.fixture()
def office():
    with Office() as office:
        yield office


def started(hosts):
    page = Page("guides/QUICKSTART.md")
    install, start, read_log = page.block("systemctl enable").splitlines()
    assert install.startswith("apt-get update && apt-get install ") and read_log.startswith("journalctl ")
    page.all_used("cmake --workflow")  # this server is the one that was built
    for host in hosts:
        host.sh(start)
    return hosts


def test_three_empty_nodes_become_two_servers_and_a_witness(office):
    first, second, witness = started(site(office, "10.9.0.5"))
    with Person(office) as person, contextlib.closing(WebServer(first.namespace, 8080)) as receiver:
        with OldServer(office.lab, person.namespace, "dnsmasq", DNSMASQ):
            person.follow_link(first)
            person.sees("Set up Leasehold")
            person.looks_right("setup-ways")
            person.create_cluster()
            person.looks_right("setup-suggested")
            person.upload("a.rsc", "a.json")
            person.sees("192.168.1.100 to 192.168.1.149", "and 1 reservation", "1 lease to take over")
            person.misses("Topic URL", "Add a server", "Start serving")
            person.click("Next")
            person.fill("Topic URL", "http://127.0.0.1:8080/dhcp")
            person.click("Next")  # like "Test and save"
            person.sees("Alerts go to")
            assert receiver.requests
            person.add("server", second, 2, "192.168.1.3")
            person.add("witness", witness, 3, "10.9.0.5")
            person.click("Next")
            person.sees("Another DHCP server still answers, at 192.168.1.1.")  # and node 2 does not
            person.looks_right("setup-ready")
        person.sees("No other DHCP server answers")
        person.start_serving()
        person.sees("Your cluster serves")
        person.looks_right("setup-done")
        person.click("Report")
        person.sees("imported: 1 running")
        person.click("Open the dashboard")
        person.sees("Signed in as", "All is well")
        person.go("activity")
        person.sees("set-up by user admin applied version 1 of the settings", "user admin imported 1 lease")
        assert not any(word in person.text_of("#content") for word in ("root", "paused", "resumed"))
        assert (address_of(office, 1), address_of(office, 10)) == ("192.168.1.10", "192.168.1.120")
        print(f"{len(person.actions)} clicks and fields: {', '.join(person.actions)}")
        assert len(person.actions) <= ACTIONS_MAX
        assert not [line for line in person.complaints() if "status of 503" not in line]  # while a node starts
        for address in ("192.168.1.3", "10.9.0.5"):
            Visitor(person.namespace, address).sign_in()


def test_two_routers_become_a_cluster(office):
    """With a typed address and code, and a browser that is closed half way.

    Two leases are at the end of the pool, where the nodes take their spare addresses.
    """
    first, second = started(site(office))
    with Person(office) as person:
        link, code = last_link(first.log)
        person.driver.get(link.partition("#")[0].replace("https", "http"))
        person.fill("Set-up code", code[:-1])
        person.click("Continue")
        person.sees("This code is wrong")
        person.looks_right("setup-code")
        person.fill("Set-up code", code[-1])
        person.click("Continue")
        person.create_cluster()
        person.driver.delete_all_cookies()
        person.driver.refresh()
        person.log_in()
        person.upload("a.rsc", "b.rsc")
        person.sees("The second router has another pool", "and 2 reservations")
        person.click("Edit as text")
        person.edit(".149", ".199, mistake")
        person.sees("Show the line")
        person.driver.refresh()  # keeps the files and the text
        person.click("Show the line")
        assert person.driver.execute_script("return String(getSelection())").endswith(".199, mistake}")
        person.edit(", mistake", "")
        person.sees("192.168.1.100 to 192.168.1.199")
        person.add("server", second, 2, "192.168.1.3")
        person.upload("a.json", "b.json", button="Upload the latest leases")
        person.sees("2 old leases")
        person.start_serving()
        person.sees("Your cluster serves")
        assert "Not all" not in person.text()
        assert person.driver.execute_script("return sessionStorage.getItem('setup-draft')") is None
    assert "pair-serves-alone: yes" in second.sh("leasehold settings show")

    def sql(text):
        return second.sh(f"leasehold sql '{text}'")
    static, dynamic = {1: "192.168.1.10", 2: "192.168.1.198"}, {10: "192.168.1.120", 11: "192.168.1.199"}
    assert wait_for(lambda: static[2] not in sql("select address from spare_addresses"))
    assert {last: address_of(office, last) for last in static} == static
    assert wait_for(lambda: sql("select state from lease where hold & 15 = 1").count("bound") == 4)
    page = Page("guides/ROUTEROS.md")
    assert f"address={static[1]} " in second.sh("leasehold reservation export --format rsc")
    assert f"address={dynamic[10]} " in second.sh("leasehold lease export --format rsc")
    first.sh("kill -9 $(cat /run/server.pid)")
    assert {last: address_of(office, last) for last in static | dynamic} == static | dynamic
    page.block("deploy/container/image.py")  # tests/install builds the images
    assert all(text.lstrip().startswith("/") for text in page.left)  # the others need a router


def test_the_set_up_goes_on_when_its_second_node_was_emptied(office):
    """First with a new second node, and then without one."""
    first, second = started(site(office))
    with Person(office) as person:
        person.follow_link(first)
        person.create_cluster()
        person.upload("a.rsc", "a.json")
        person.add("server", second, 2, "192.168.1.3")
        second.sh(f"{KILL}; {WIPE}; {START}")
        person.sees("Node 2 at 192.168.1.3 does not answer")
        person.looks_right("setup-emptied")
        person.click("Replace node 2")
        person.click("It is off for good")
        person.sees("Sign in to go on with the replacement of node 2.")
        person.log_in()
        person.let_join(second, 3)
        person.sees("Node 3 at 192.168.1.3 is a server")
        person.misses("Node 2 at")

        second.sh(f"{KILL}; {WIPE}")
        person.click("Remove node 3")
        person.click("It is off for good")
        person.sees("Sign in to go on with the removal of node 3.")
        person.log_in()
        person.sees("Node 3 is removed.", "Node 1 at")
        person.misses("Node 3 at")
        person.step("Switch over")
        person.sees("1 old lease", "No other DHCP server answers")
        person.start_serving()
        person.click("Open the dashboard")
        person.sees("All is well")
        assert (address_of(office, 1), address_of(office, 10)) == ("192.168.1.10", "192.168.1.120")
        assert address_of(office, 20).startswith("192.168.1.1")

        first.sh(f"{KILL}; {WIPE}")
        person.sees("If it was wiped:", "Open its set-up page")
        person.looks_right("node-gone")
        first.sh(START)
        person.until(lambda: person.driver.find_elements("css selector", "script[src$='setup.js']"))
        person.looks_right("node-wiped")


def served(office, last, bridge="lan"):
    """The address, gateway, DNS server and lease time of a new client."""
    cable = office.lab.add_client(f"n{office.lab.n_ports}", None, bridge)
    with contextlib.closing(RawClient(office.lab, cable, mac=bytes([2, 0, 0, 0, 0, last]))) as client:
        client.extra = [(55, bytes([1, 3, 6]))]
        ack = client.obtain(3 * PATIENCE_S)
    return ack.yiaddr, socket.inet_ntoa(ack.options[3]), socket.inet_ntoa(ack.options[6]), int.from_bytes(ack.options[51], "big")


def test_the_questions_lead_from_two_exports_to_served_clients(office):
    """ROUTEROS.md without "Edit as text". The node has an interface in the VLAN."""
    host = site(office)[0]
    office.lab.add_bridge("guest")
    office.lab.plug(host.namespace, "vlan20", "guest", "192.168.20.2/24")
    started([host])
    with Person(office) as person:
        person.follow_link(host)
        person.create_cluster()
        files = {**VRRP_ROUTERS, "notes.txt": "Позвонить провайдеру\n",
                 "hosts.csv": "Отдел;MAC;LAN;iDRAC\nКасса;02:00:00:00:00:41;192.168.1.41;192.168.1.71\n"}
        person.upload(*files, files=files)
        person.sees("Which of these reads right?", "Бухгалтерия")
        person.misses("What clients will get")
        person.looks_right("setup-charset")
        person.start_serving()
        person.sees('First decide this under "Network": Which of these')
        person.step("Network")
        person.on("[id='choice-windows-1252']", lambda choice: choice.click())
        person.sees("What clients will get", "Cannot use notes.txt", "Which column has the address?",
                    "a.rsc, line 3; b.rsc, line 3", "snoop",
                    "The gateway of lan (192.168.1.0/24) is one router's own address, 192.168.1.251",
                    "Clients of guest (192.168.20.0/24) get no DNS server", "Leases last only 10 min",
                    "The router of b.rsc is a backup", "What changes for the clients of b.rsc")
        assert "guest" in person.text_of(".gets.lacking") and "lan" in person.text_of(".gets.ready")
        person.looks_right("setup-questions")
        person.start_serving()
        person.sees('First decide this under "Network"')

        person.step("Network")
        person.click("Remove notes.txt")
        person.misses("Cannot use")
        assert "Бухгалтерия" not in person.on("textarea", lambda area: area.get_attribute("value"))
        person.click("Your answers")
        person.on("[id='choice-windows-1251']", lambda choice: choice.click())
        person.settle()
        person.choose("Address", "LAN")
        person.choose("Comment", "Отдел")
        person.click("Use these columns")
        person.misses("Which column")
        person.answer("dns-192.168.20.0/24", "127.0.0.1")
        person.sees("Expected addresses that clients can reach")
        person.looks_right("setup-mistake")
        person.answer("dns-192.168.20.0/24", "9.9.9.9")
        person.click("Use all 7 suggestions")
        person.field("Another node takes its place, and waits").click()
        person.settle()
        person.step("More nodes")
        person.sees("you must wipe a node that you have replaced")
        assert person.field("Let one of two servers serve alone").is_selected()
        person.field("Let one of two servers serve alone").click()
        person.settle()
        person.driver.refresh()  # keeps the answers, and the step
        person.sees("Add a server")
        person.step("Network")
        person.sees("192.168.1.150 to 192.168.1.199", "192.168.20.150 to 192.168.20.250", "12 h", "Your answers")
        person.misses("To decide")
        person.looks_right("setup-decided")
        person.start_serving()
        person.sees("Your node serves")
        assert "Not all" not in person.text() and "Edit as text" not in person.actions
    for last, address in (1, "192.168.1.10"), (2, "192.168.1.11"), (3, "192.168.1.12"):  # of a.rsc, b.rsc and leases.rsc
        assert served(office, last) == (address, "192.168.1.1", "192.168.1.1", 12 * 3600)
    address, *rest = served(office, 20, "guest")
    assert address.startswith("192.168.20.") and rest == ["192.168.20.1", "9.9.9.9", 12 * 3600]
    settings = host.sh("leasehold settings show")
    assert all(comment in settings for comment in ("Бухгалтерия", "Принтер на складе", "Ноутбук директора"))
    assert re.search("192.168.1.41 .*Касса", host.sh("leasehold reservation list"))
    assert "pair-serves-alone" not in settings and settings.startswith("headroom: 16h\n")


def test_the_commands_wait_for_the_last_answer_and_the_last_upload(office):
    host = site(office)[0]
    host.sh(f"unshare --uts sh -c 'hostname gw-a && {START}'")
    closed = ROUTERS["a.rsc"].replace("add address-pool", "add add-arp=yes address-pool") + """\
/interface bridge
add arp=reply-only name=bridge
/ip address
add address=192.168.1.1/24 interface=bridge
/ppp profile
add name=vpn remote-address=pool1
/system identity
set name=gw-a
"""
    files = {"a.rsc": closed, "a.json": ROUTERS["a.json"][:-9], "huge.json": " " * (21 << 20)}
    with Person(office) as person:
        def is_held_back(*words):
            person.step("Switch over")
            person.sees("Leave your old DHCP server on", *words)
            person.misses("dhcp-server disable")
        person.follow_link(host)
        person.create_cluster()
        person.upload("a.rsc", files=files)
        person.sees("the router goes on using 192.168.1.100-192.168.1.149", "has arp=reply-only")
        person.looks_right("setup-risks")
        for answer, question in ("Serve in spite of this", "The files have problems"), ("Set arp=enabled", "has arp=reply-only"):
            is_held_back(question)
            person.click("Go to Network")
            person.field(answer).click()
            person.settle()
        person.step("Switch over")
        person.sees('/interface bridge set [find name="bridge"] arp=enabled\n/ip dhcp-server disable')
        person.looks_right("setup-commands")
        person.upload("a.json", files=files, button="Upload the latest leases")
        is_held_back("Cannot use a.json", "xpected a JSON array")
        person.looks_right("setup-held-back")
        person.upload("huge.json", files=files, button="Upload the latest leases")
        is_held_back("has failed", "huge.json is above 20 MB")
        person.upload("a.json", button="Upload the latest leases")
        person.sees("1 old lease", "dhcp-server disable")
        person.upload("b.rsc", files={"b.rsc": ROUTERS["a.rsc"].replace("interface=", "delay-threshold=5s interface=")})
        person.sees("Every server but this one then answers only if")  # the node has the name of router A
        assert person.field("The router of b.rsc is the backup").is_selected()


def values(host):
    return [p["prefix"] for p in json.loads(host.sh("leasehold status --json || echo {}")).get("named_prefixes", [])]


def test_the_page_offers_the_prefix_that_it_hears(office):
    host, = started(site(office)[:1])
    router = Radvd(office.lab, 1)
    router.advertise("2001:db8:5::/64")
    with Person(office) as person:
        def is_offered():
            person.driver.get("https://192.168.1.2:8443/")  # listens again, if radvd has answered too late
            person.sees("192.168.1.128 to 192.168.1.239")
            return f"The router {router.address} advertises 2001:db8:5::/64." in person.text()

        def follows():
            return router.address in person.driver.execute_script("return document.querySelector('textarea').value")
        person.follow_link(host)
        person.create_cluster()
        person.driver.get("https://192.168.1.2:8443/dashboard/dashboard.html")
        person.sees("Go back to the set-up page, and click Start serving.")
        assert "leasehold settings" not in person.text() + host.log() + host.sh("leasehold status")
        assert wait_for(is_offered) and follows()
        person.choose("Serve this prefix by DHCPv6, and follow it", "No")
        assert is_offered() and not follows()
        person.choose("Serve this prefix by DHCPv6, and follow it", "Yes")
        person.until(follows)
        person.sees("lan isp::/64", "Addresses\nisp::")
        person.click("Edit as text")
        person.edit("networks:\n", "networks:\n- {name: guest, service-address: 10.7.0.9, subnets: [{subnet: 10.7.0.0/24}]}\n")
        person.step("Switch over")
        person.sees("Check this yourself.", "guest: this node has no address there")
        person.misses("No other DHCP server answers")
        person.looks_right("setup-prefix")
        person.start_serving()
        person.sees('First decide this under "Network": These settings are harmful')
        person.click("Go to Network")
        person.sees("at the service-address 10.7.0.9")
        person.field("Start with these settings anyway").click()
        person.start_serving()
        person.sees("Your node serves")
    assert wait_for(lambda: values(host) == ["2001:db8:5::/64"], 3 * PATIENCE_S, 0.5)


def test_a_backup_is_restored(office):
    first, second = started(site(office))
    first.sh("leasehold setup --force; leasehold reservation add 192.168.1.77 --hw-address 02:00:00:00:00:07;"
             "leasehold snapshot save backup; systemctl stop leasehold")
    with Person(office) as person:
        person.follow_link(second)
        person.click("Restore a backup")
        person.fill("Backup file", f"{office.folder}/backup")
        person.fill("Password", PASSWORD)
        person.looks_right("setup-restore")
        person.click("Restore and serve")
        person.sees("This backup was made without a passphrase", "not restored")
        person.click("Open the dashboard")
        person.sees("Signed in as", "works alone since the restore", "Add the second server", "Cluster")
        person.misses("All is well")
    assert address_of(office, 7) == "192.168.1.77"


def test_a_node_that_cannot_serve_goes_on_with_its_database_or_a_daily_backup(office):
    [host] = started(site(office)[:1])
    data = "/var/lib/leasehold"

    def damage(command):
        host.sh(f"{KILL}; cd {data}; {command}; rm /run/server.log; {START}")
        person.driver.get("about:blank")
        person.driver.get(last_link(host.log)[0])
    Visitor(f"{office.lab.prefix}router", "192.168.1.2").found(host.log).serve()
    host.sh("leasehold reservation add 192.168.1.77 --hw-address 02:00:00:00:00:07;"
            f"install -d -o leasehold {data}/backups; echo '1 0 ' >{data}/backups/backup")
    assert wait_for(lambda: "event=backup-saved" in host.log())
    with Person(office) as person:
        damage("rm -r raft")
        person.sees("This node cannot serve", "Its log of leases is damaged")
        person.looks_right("setup-trouble")
        person.click("Go on with its own database")
        person.looks_right("setup-trouble-database")
        person.click("Recover and serve")
        person.sees("Password")
        person.log_in()
        person.sees("Signed in as")

        damage("rm -r raft leases.db*")
        person.sees("The newest one on this node")
        person.click("Restore a backup")
        person.fill("Password", PASSWORD)
        person.looks_right("setup-trouble-backup")
        person.click("Restore and serve")
        person.click("Open the dashboard")
        person.sees("Signed in as")

        damage("rm config/node.yaml")
        person.sees("mount that disk first")
        person.click("Go on with its own database")
        person.click("Write the file and start")
        assert wait_for(lambda: host.status().get("majority"), 2 * PATIENCE_S), person.text()
    assert address_of(office, 7) == "192.168.1.77"
    host.sh(f"ls {data}/backups/*.snapshot {data}/replaced-*/identity")


def test_the_page_of_a_failed_start_loads_between_its_tries_and_gives_way_to_the_dashboard(office):
    """Over this slow link, the page takes longer to load than the node waits between two tries."""
    [host] = started(site(office)[:1])
    Visitor(f"{office.lab.prefix}router", "192.168.1.2").found(host.log).serve()
    host.sh(f"{KILL}; rm /run/server.log")
    with Person(office) as person:
        person.driver.set_network_conditions(latency=700, throughput=10 << 20)
        with Inside(host.namespace):
            squatter = socket.create_server(("192.168.1.2", 6767))
        with squatter:
            host.sh(f"{START}; {START}")  # the first one exits

            def n_links():
                return host.log().count("event=setup ")
            assert wait_for(lambda: n_links() > 1), host.log()
            person.driver.get(last_link(host.log)[0])
            person.sees("This node cannot serve", "Its start has failed")
            person.driver.delete_network_conditions()
            seen = n_links()
            assert wait_for(lambda: n_links() > seen), host.log()
            person.sees("Its start has failed")
        person.sees("Password")
        person.log_in()
        person.sees("Signed in as")
