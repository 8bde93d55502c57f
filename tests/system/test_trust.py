"""Programs reach the nodes of the set-up over HTTPS by the recipes, with one file that outlasts the nodes' certificates.

Debian 12's Mbed TLS is too old to refuse what OpenWrt's refuses, so component.web_files checks the form of the certificates.
"""
import json
import pathlib
import re
import textwrap

import pytest
from conftest import ROOT
from first_start import Visitor
from joining import HOME, NODE_YAML, assert_cluster, found, host, is_renewed, join
from kea_shell import kea_shell, signed_in
from lab import PATIENCE_S, UNPACKED, wait_for
from office import Office, Page, example

CURL = "curl -sSf --noproxy '*' -o /dev/null"
SERVICE = "192.168.1.9"
# Self-signed, as version 0.5 made it.
OLD_CERTIFICATE = f"""cd {HOME}; rm web-ca.*
openssl req -x509 -key web.key -days 300 -subj /OU=0123/CN=Leasehold -config /dev/null \\
    -addext basicConstraints=critical,CA:FALSE -addext subjectAltName=DNS:localhost,IP:192.168.1.3 >web.pem"""


@pytest.fixture(scope="module")
def office():
    """Nodes 1 and 2, and a desk that has their `leasehold.pem`."""
    with Office() as made:
        made.first = found(made)
        made.second, made.desk = join(host(made, 2), made.first), host(made, 50)
        assert_cluster({1: made.first, 2: made.second})
        save_trust(made.second, 2)
        yield made


def save_trust(node, n_certificates):
    typed = Page("guides/ACCESS.md").block("leasehold trust >leasehold.pem")
    assert wait_for(lambda: node.try_(typed) == 0 and node.sh("cat leasehold.pem").count("BEGIN") == n_certificates), node.log()


def reaches(office, address, trusted="leasehold.pem"):
    return office.desk.try_(f"{CURL} --cacert {trusted} https://{address}:8443/") == 0


def restart(node):
    node.sh("systemctl restart leasehold")
    assert wait_for(lambda: node.status().get("majority"), 2 * PATIENCE_S), node.log()[-3000:]


def test_each_node_prints_the_same_file_and_no_change_is_audited(office):
    assert reaches(office, "192.168.1.2") and reaches(office, "192.168.1.3")
    assert wait_for(lambda: office.first.sh("leasehold trust || true") == office.desk.sh("cat leasehold.pem"))
    assert [row["node"] for row in json.loads(office.first.sh("leasehold trust --json"))["nodes"]] == [1, 2]
    assert "trust" not in office.first.sh("leasehold events --json")


def test_the_file_outlasts_a_renewal(office):
    second = office.second
    second.sh(f"cd {HOME}; openssl req -x509 -key web.key -CA web-ca.pem -CAkey web-ca.key -days 30 -subj /CN=Leasehold "
              "-addext subjectAltName=IP:192.168.1.3 >web.pem")
    assert not is_renewed(second, "web.pem")
    restart(second)
    assert wait_for(lambda: is_renewed(second, "web.pem")), second.log()[-3000:]
    assert reaches(office, "192.168.1.3")
    assert office.first.sh("leasehold trust") == office.desk.sh("cat leasehold.pem")


def test_prometheus_scrapes_every_node(office):
    page, desk = Page("guides/MONITORING.md"), office.desk
    office.first.sh(page.block("token add prometheus"))
    desk.sh(f"mkdir -p /etc/prometheus; cp leasehold.token leasehold.pem {ROOT}/deploy/prometheus/*.yaml /etc/prometheus")
    recipe = textwrap.dedent(page.block("scrape_configs"))
    recipe = re.sub(r"targets: \[.*?\]", 'targets: ["192.168.1.2:8443", "192.168.1.3:8443"]', recipe)
    desk.write("/etc/prometheus/prometheus.yml", "global: {scrape_interval: 2s}\n" + recipe)
    prometheus = office.lab.spawn(desk.namespace, *desk.words(
        f"exec {UNPACKED}/bin/prometheus --config.file /etc/prometheus/prometheus.yml --storage.tsdb.path /run/series "
        "--web.listen-address 127.0.0.1:9090 2>/run/server.log"))
    query = "curl -s --noproxy '*' http://127.0.0.1:9090/api/v1/query?query=leasehold_up || true"
    assert wait_for(lambda: desk.sh(query).count('"instance"') == 2, 4 * PATIENCE_S, 0.5), desk.log()
    prometheus.terminate()


def test_a_router_reports_its_prefix_to_the_first_node_that_answers(office):
    page, first, router = Page("guides/IPV6.md"), office.first, office.desk
    first.edits("prefixes: [{name: isp, length: 56}]\n" + first.sh("leasehold settings show"))
    first.sh("leasehold settings edit")
    first.sh(page.block("leasehold prefix set") + page.block("--role prefix"))
    router.write("/etc/leasehold/set-prefix", example("set-prefix").replace("192.168.1.2 ", "192.168.1.51 "))  # its own
    router.sh("cp prefix-token leasehold.pem /etc/leasehold; no_proxy='*' sh /etc/leasehold/set-prefix 2001:db8:78::/56 7200")
    assert wait_for(lambda: "2001:db8:78::/56" in first.sh("leasehold prefix list"))


def test_a_client_of_keas_api_has_one_url(office):
    page, nodes = Page("API.md"), (office.first, office.second)
    settings = office.first.sh("leasehold settings show")
    office.first.edits(settings.replace("name: lan\n", f"name: lan\n  service-address: {SERVICE}\n"))
    office.first.sh("leasehold settings edit")
    for node in nodes:
        node.write(NODE_YAML, textwrap.indent(page.block("service-address").replace("10.0.0.5", SERVICE), "    "), how=">>")
        restart(node)
    token = office.first.sh("leasehold token add netbox --role operate").strip()
    for address in (SERVICE, "192.168.1.2", "192.168.1.3"):
        words = signed_in(address, str(pathlib.Path(office.folder, "leasehold.pem")), token)
        assert wait_for(lambda w=words: kea_shell(office.desk.namespace, w, "subnet4-list"), 2 * PATIENCE_S), address
    page.all_used("http://node/v1/status")  # test_docs.py does this


def test_a_certificate_of_an_older_version_is_replaced_without_a_gap(office):
    second = office.second
    second.sh(f"{OLD_CERTIFICATE}; cp web.pem {office.folder}/old.pem")
    key = second.sh(f"cat {HOME}/web.key")
    restart(second)
    save_trust(office.first, 3)
    assert reaches(office, "192.168.1.3", "old.pem") and reaches(office, "192.168.1.3")
    second.sh(f"rm {HOME}/web.pem; systemctl restart leasehold")  # as the changelog of 0.6.0 says
    assert wait_for(lambda: reaches(office, "192.168.1.3")) and not reaches(office, "192.168.1.3", "old.pem")
    assert second.sh(f"cat {HOME}/web.key") == key
    save_trust(office.first, 2)


def test_a_node_joins_changes_its_address_is_down_and_is_removed(office):
    third = join(host(office, 3), office.first)
    assert reaches(office, "192.168.1.2") and not reaches(office, "192.168.1.4")
    save_trust(office.second, 3)
    assert reaches(office, "192.168.1.4") and SERVICE in third.sh(f"openssl x509 -in {HOME}/web.pem -text")

    third.sh("ip address del 192.168.1.4/24 dev eth0; ip address add 192.168.1.14/24 dev eth0")
    for node in (third, office.first, office.second):  # as OPERATIONS.md says
        node.sh(f"sed -i s/192.168.1.4:/192.168.1.14:/ {NODE_YAML}")
        restart(node)
    assert wait_for(lambda: reaches(office, "192.168.1.14")), third.log()[-3000:]

    third.sh("systemctl stop leasehold")
    assert office.first.sh("leasehold trust") == office.desk.sh("cat leasehold.pem")
    assert wait_for(lambda: office.first.try_("leasehold node remove 3") == 0)
    save_trust(office.first, 2)


def test_a_node_gets_a_certificate_of_the_operator(office):
    page, first = Page("guides/ACCESS.md"), office.first
    first.sh(page.block("openssl req"))
    keys = textwrap.indent(page.block("certificate: "), "    ")
    first.write(NODE_YAML, re.sub(r" +certificate: .*\n +key: .*\n", keys, first.sh(f"cat {NODE_YAML}")))
    restart(first)
    assert not reaches(office, "192.168.1.2")
    assert wait_for(lambda: first.sh("cat /etc/leasehold/api.pem") in office.second.sh("leasehold trust"))
    save_trust(office.second, 2)
    assert reaches(office, "192.168.1.2")
    first.sh(": >/etc/leasehold/api.pem")
    assert "api.pem: it has no certificate" in first.sh("leasehold trust 2>&1", status=1)


def test_a_node_that_has_stored_no_certificate_is_named(office):
    """This one has not run yet. A node of an older version stores none either."""
    office.second.sh("leasehold node add 9 192.168.1.99:6767 --standby")
    assert wait_for(lambda: office.second.try_("leasehold trust") == 1)
    said = office.second.sh("leasehold trust 2>&1", status=1)
    assert "the certificate of node 9 is missing" in said and said.count("BEGIN") == 2


def test_the_certificate_does_not_change_under_the_browser_of_a_set_up():
    """The browser has opened another address of the host than the one in the first certificate."""
    with Office() as office:
        node = office.desk = host(office, 1)
        node.sh("systemctl start leasehold; ip link add lan1 type veth peer name lan2; ip link set lan1 up; ip link set lan2 up;"
                "ip address add 10.9.0.1/24 dev lan1")
        visitor = Visitor(node.namespace, "10.9.0.1").found(node.log)
        assert_cluster({1: node})
        stored = "sqlite3 -readonly /var/lib/leasehold/leases.db 'select cast(kind as text) from secret'"
        assert wait_for(lambda: "https-trust" in node.sh(stored))  # it would have renewed by then
        assert visitor.ask("GET", "/v1/setup")[0] == 200 and len(visitor.certificates) == 1
        save_trust(node, 1)
        restart(node)
        assert wait_for(lambda: reaches(office, "10.9.0.1"))
