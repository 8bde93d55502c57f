"""One node of two is alone for longer than the lifetimes of its prefixes, which a router and a script keep repeating."""
import json
import time

from conftest import ask_for_text, no_crash, offline_ca_lab
from lab import PATIENCE_S, wait_for
from named_prefixes import Radvd, becomes, named
from rawclient6 import Cable, Client6

HEARD, TOLD, VALID_S = "2001:db8:1::/64", "2001:db8:2::/64", 20
SETTINGS = """\
without-quorum: serve
spare: 10
prefixes: [{name: heard, from: lan, router: "fe80::ff:fe00:1"}, {name: told}]
networks: [{name: lan, ipv6: {subnets: [{subnet: heard}, {subnet: told}]}}]
"""


def test_the_survivor_serves_what_is_repeated_and_nothing_changes_when_quorum_returns():
    with offline_ca_lab(nodes=2, families="6") as lab, Cable(lab, lab.add_client("raw", "02:00:00:00:aa:01")) as cable:
        lab.start(SETTINGS)
        survivor, other = lab.nodes.values()

        def repeat_until(condition):
            body = json.dumps({"prefix": TOLD, "valid": str(VALID_S)})
            return wait_for(lambda: ask_for_text(survivor, "PUT", "/v1/prefixes/told", body) and condition(),
                            VALID_S + PATIENCE_S, 1)

        def preferred(reply):
            return sorted(reply.addresses) if reply and all(lease.preferred for lease in reply.na.leases) else None
        Radvd(lab, 1).advertise(HEARD, options=f"AdvPreferredLifetime {VALID_S}; AdvValidLifetime {VALID_S};")
        becomes(lab, "heard", HEARD)
        assert repeat_until(lambda: sum(s["left"] for s in survivor.status()["spares"]) >= 20)
        known, new = Client6(cable), Client6(cable)
        had = {known: preferred(known.obtain())}
        assert wait_for(lambda: survivor.sql("select count(*) from active_leases6") == [(2,)])
        other.kill()
        stored_end = time.time() + VALID_S
        assert repeat_until(lambda: time.time() > stored_end + 3)

        assert preferred(known.renew()) == had[known]
        had[new] = preferred(new.obtain())
        assert [len(addresses) for addresses in had.values()] == [2, 2]
        alone = survivor.status()
        assert [(p["prefix"], p["problem"]) for p in alone["named_prefixes"]] == [(HEARD, None), (TOLD, None)]
        assert stored_end < alone["outage"]["first_loss_ms"] / 1000 < time.time() + VALID_S + 5
        # The prefix that was repeated longer ago sets the limit, so the two take turns until the script pauses.
        survivor.wait_until(lambda status: status["outage"]["limiting_prefix"] == "told")
        assert wait_for(lambda: "IPv6 prefix told sets that limit" in survivor.ctl("status", check=False))
        assert repeat_until(lambda: survivor.status()["outage"]["limiting_prefix"] == "heard")

        other.start()
        survivor.wait_until(lambda status: status["majority"] and all(named(survivor, n)["prefix"] for n in ("heard", "told")))
        for client, addresses in had.items():
            assert repeat_until(lambda c=client, a=addresses: preferred(c.renew(seconds=2)) == a)
        assert survivor.sql("select count(*) from events where kind = 'prefix-changed'") == [(2,)]
        no_crash(lab)


def test_the_spare_addresses_of_a_prefix_that_has_run_out_do_not_count():
    with offline_ca_lab(nodes=2, families="6") as lab:
        lab.start(SETTINGS)
        survivor, other = lab.nodes.values()
        body = json.dumps({"prefix": TOLD, "valid": str(VALID_S)})

        def left():
            return sum(s["left"] for s in survivor.status()["spares"])
        assert wait_for(lambda: ask_for_text(survivor, "PUT", "/v1/prefixes/told", body) and left() == 10, interval=1)
        other.kill(at_once=True)
        assert wait_for(lambda: not survivor.status()["majority"]) and left() == 10
        assert wait_for(lambda: left() == 0, VALID_S + PATIENCE_S, 1)
