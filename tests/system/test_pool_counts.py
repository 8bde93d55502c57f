"""Every place gives the same use of a pool, in which holds without a lease do not count."""
import json
import os
import re
import time

from alerts import kinds
from api_socket import get
from conftest import ROOT, ask_for_text, offline_ca_lab
from lab import LAN, LAN6, PATIENCE_S, wait_for
from leases import release
from rawclient import RawClient
from rules6 import Site

PRESENT = bytes.fromhex("020000000001")
SETTINGS = f"""\
without-quorum: serve
spare: 2
networks:
  - name: lan
    limits: {{low-percent: 86}}
    subnets:
      - subnet: {LAN}.0/24
        conflict-detection: no
        pools: [{{range: {LAN}.100-{LAN}.120, exclude: [{LAN}.104]}}]
        reservations:
          - {{hw-address: "{PRESENT.hex(':')}", address: {LAN}.100, address6: "::100"}}
          - {{hw-address: "02:00:00:00:00:02", address: {LAN}.101, address6: "::101"}}
          - {{hw-address: "02:00:00:00:00:03", hostname: without-address}}
    ipv6: {{max-leases: 5, subnets: [{{subnet: "{LAN6}::/64", range: "::100-::113"}}]}}
"""


def free_by_manual(node):
    with open(os.path.join(ROOT, "deploy/examples/queries.sql")) as f:
        query = re.search(r"of a subnet are free.*?\n(with .*?);", f.read(), re.S)[1]
    return len(node.sql(query.replace("192.168.1", LAN).replace("8 | 1\n", "8 | 77\n").replace("109", "120")))


def assigned_by_kea(node, family):
    command = json.dumps({"command": f"stat-lease{family}-get"})
    answer = ask_for_text(node, "POST", f"/kea/{family}", command, {"Content-Type": "application/json"})[2]
    return json.loads(answer)[0]["arguments"]["result-set"]["rows"][0][3]


def counts(node):
    """What each place calls used, and what it calls free, in both families."""
    status, listed = get(node, "/v1/status"), get(node, "/v1/networks")["networks"][0]
    metrics = ask_for_text(node, "GET", "/metrics")[2]
    objects = {"status": status["pools"][0], "status6": status["pools6"][0], "list": listed,
               "map": get(node, "/v1/networks/lan/map"), "map6": get(node, "/v1/networks/lan/map6")["pools"][0]}
    printed = re.search(rf"^{LAN}.100 .*", node.ctl("status", check=False), re.M)[0].split()

    def of(key):
        return ({place: found[key] for place, found in objects.items()}
                | {view: node.sql(f"select {key} from {view}")[0][0] for view in ("pools", "pools6")}
                | {name: int(n) for name, n in re.findall(rf"^(leasehold_pool6?_{key})\S* (\d+)", metrics, re.M)})
    return (of("used") | {"command": int(printed[3]), "list6": listed["ipv6"]["used"], "cells6": sum(objects["map6"]["counts"]),
                          "kea": assigned_by_kea(node, 4), "kea6": assigned_by_kea(node, 6)},
            of("free") | {"command": int(printed[5]), "manual": free_by_manual(node)})


def assert_counts(node, used, free):
    assert wait_for(lambda: [set(found.values()) for found in counts(node)] == [{used}, {free}], interval=0.5), counts(node)


def said_of(node, address):
    return get(node, f"/v1/leases/{address}")["detail"]


def test_every_place_has_the_same_counts():
    with offline_ca_lab(nodes=3, families="46") as lab:
        node, second, third = lab.nodes.values()
        lab.start(SETTINGS)
        assert wait_for(lambda: node.sql("select spare from pools union all select spare from pools6") == [(3,), (3,)])
        assert_counts(node, used=0, free=18)
        assert "pool-nearly-full" not in kinds(node)
        assert "reservation" in said_of(node, f"{LAN}.101") and "reservation" in said_of(node, f"{LAN6}::101")
        assert "spare address of node 2" in said_of(node, node.sql("select address from spare_addresses where node = 2")[0][0])

        with Site(lab) as site:
            for mac in (PRESENT, None, None, None):
                client, client6 = RawClient(lab, site.namespace, mac=mac), site.bound(mac=mac)
                assert client.obtain()
            assert_counts(node, used=4, free=15)
            assert wait_for(lambda: "15 of 20 addresses" in str(get(node, "/v1/status")["alerts"]))
            assert "used=4 " in wait_for(lambda: node.sql("select fields from events where kind = 'pool-nearly-full'"))[0][0]

            third.kill()  # so a released address is neither used nor free
            release(client, node)
            assert client6.release()
            assert wait_for(lambda: node.sql("select used from pools union all select used from pools6") == [(3,), (3,)])
            assert_counts(node, used=3, free=15)

            second.kill()
            assert wait_for(lambda: not node.is_ready())
            client = RawClient(lab, site.namespace)
            assert client.obtain()
            assert get(node, f"/v1/leases/{client.address}")["hw_address"] == client.mac.hex(":")
            cells = get(node, "/v1/networks/lan/map?details=yes")["addresses"]
            assert [cell["address"] for cell in cells if cell.get("what") == "lent"] == [client.address]


def test_the_status_has_the_pools_of_thousands_of_networks():
    subnets = [LAN] + [f"10.{100 + i // 250}.{i % 250}" for i in range(4095)]
    settings = "without-quorum: serve\nspare: 1\nnetworks:\n" + "".join(
        f"  - {{name: lan{i or ''}, subnets: [{{subnet: {s}.0/24, pools: [{{range: {s}.50-{s}.250, exclude: [{s}.99]}}]}}]}}\n"
        for i, s in enumerate(subnets))
    with offline_ca_lab(nodes=2) as lab:
        for node in lab.nodes.values():
            node.configure(lab.nodes, settings)
            node.start()
        assert wait_for(lambda: node.is_ready() and node.has_settings(), 3 * PATIENCE_S)
        assert wait_for(lambda: node.sql("select count(*) from spare_addresses") == [(2 * len(subnets),)], 3 * PATIENCE_S, 1)
        assert "SCAN u" not in str([node.sql(f"explain query plan select * from {view}") for view in ("pools", "pools6")])
        cpu_clock = ~node.process.pid << 3 | 2  # as clock_getcpuclockid() makes it
        before = time.clock_gettime(cpu_clock)
        assert len(get(node, "/v1/status")["pools"]) == len(subnets)
        assert ask_for_text(node, "GET", "/metrics")[2].count("\nleasehold_pool_free") == len(subnets)
        print(f"CPU for the status and the metrics: {time.clock_gettime(cpu_clock) - before:.2f} s")


def test_a_share_is_printed_with_the_digits_of_the_sqlite3_shell():
    """One of 21 addresses is reserved, and 4.8 has no exact binary form."""
    query = "select used_percent from pools"
    with offline_ca_lab(nodes=1) as lab:
        node = lab.nodes[1]
        lab.start(f"networks: [{{name: lan, subnets: [{{subnet: {LAN}.0/24, pools: [{{range: {LAN}.100-{LAN}.120}}],\n"
                  f"  reservations: [{{hw-address: '02:00:00:00:00:02', address: {LAN}.101}}]}}]}}]\n")
        assert wait_for(lambda: node.sql(query) == [(4.8,)] and get(node, "/v1/status")["pools"])
        printed = {form: node.ctl("sql", query, "--format", form) for form in ("table", "csv", "json")} | {
            "status": node.ctl("status", "--json", check=False),
            "GET": ask_for_text(node, "GET", "/v1/status")[2],
            "POST": ask_for_text(node, "POST", "/v1/sql", json.dumps({"sql": query}), {"Content-Type": "application/json"})[2]}
        shares = {place: re.search(r"used_percent\D+([\d.]+)", text)[1] for place, text in printed.items()}
        assert shares == dict.fromkeys(printed, "4.8")
