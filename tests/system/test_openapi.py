"""What the API answers is what docs/openapi.json says: every route, every status, every member."""
import json
import re

import pytest
from conftest import ask_for_text, network
from https import ask
from lab import wait_for
from openapi import DOCUMENT, LATER_WORD, check, lone_node, mistakes, resolve

ELSEWHERE = {("getSettings", "404"),  # a node that was never given any
             ("addInvitation", "409"),  # a node without HTTPS: test_json
             ("getTrust", "409"),  # a damaged certificate: test_trust
             ("deleteBlock", "409"), ("deleteBlock", "412"),  # a block of the settings: test_unblock; a race with their change
             ("deleteNetwork", "422"),  # one that an address list names: test_one_network
             ("putBlock", "409"),  # a prefix of running clients: test_machines
             ("tryProvider", "409"),  # a limited group during an upgrade: test_limited_roles
             ("finishUpgrade", "409"),  # a node that is behind: test_upgrade
             *(("enterSetup", status) for status in ("200", "401", "403")),  # a first start: test_setup
             ("runSetupStep", "200"), ("runSetupStep", "422"),
             ("declareNodeOff", "200"),  # a dead node: test_two_nodes
             ("serveAnyway", "200"),  # a copy of a data directory: test_old_data
             ("locateNode", "200"),  # likewise: test_moving
             *((name, status) for name in ("revertToSnapshot", "revertToBackup") for status in ("200", "412")),  # test_revert
             ("revertToSnapshot", "409"), ("revertToBackup", "409"),  # two at once, or an unfinished upgrade
             ("revertToSnapshot", "413"), ("revertToBackup", "422"),  # too little memory; a backup without settings
             ("getBackup", "200"),  # test_backup
             *(("addJoinToken", status) for status in ("200", "404", "422")),  # a node with `tls: auto`: test_join
             ("withdrawJoinToken", "200"), ("withdrawJoinToken", "409"),
             *((name, status) for name in ("probeMachine", "wakeMachine")  # test_reach
               for status in ("200", "409")),
             ("recover", "200"),  # a node without quorum: test_recover
             ("makeAllStatic", "200"),  # a client with several leases: test_dashboard_static
             *(("setPrefix", status) for status in ("200", "409", "422")),  # test_prefix_sources, test_prefix_problems
             ("addToken", "422"),  # too many: component.audit
             ("removeToken", "409"),  # a cluster below the feature level of tokens
             ("addAccount", "422"), ("changeAccount", "412"),  # too many; two changes at once
             ("changeAccount", "409"), ("removeAccount", "409"),  # one's own account: test_accounts
             ("changePassword", "200"), ("changePassword", "403"),  # likewise
             ("kea4", "403"), ("kea6", "403"),  # the role depends on the command: test_kea_api
             ("testNotify", "200"),  # a node with receivers: test_receivers
             *(("startSignIn", status) for status in ("200", "403", "502")),  # a node with a provider: test_provider_answers
             *(("finishSignIn", status) for status in ("200", "401", "403", "502")), ("checkSignIn", "200"),
             *((name, "409") for name in ("putReceiver", "removeReceiver", "putProvider", "removeProvider")),  # a low level
             ("putReceiver", "412"), ("putProvider", "412"), ("removeAccount", "412"),  # two changes at once: component.secrets
             ("addDnsKeys", "409"), ("removeDnsKey", "409"),  # a low level
             ("setBackupPassphrase", "409"), ("removeBackupPassphrase", "409"),  # likewise
             ("dismissMissingSecrets", "200"),  # test_restore
             ("syncNames", "409"),  # a cluster below the feature level of names
             ("rejoinNode", "200")}  # one that waits outside: test_safety
SELDOM = {"408", "429", "500", "503", "504"}  # a slow, stopped or damaged node; 429: test_https

MAC = "02:00:00:00:80:01"
WORDS = {"address": "192.168.77.70", "hw-address": MAC, "hostname": "press", "comment": "hall 2",
         "tags": ["a", "b"], "options": {"domain-name-servers": ["192.168.77.1"]}}
LEASE = {"address": "192.168.77.160", "hw_address": MAC, "expires_at_ms": None, "hostname": "press"}
RECEIVER = {"ntfy": "http://127.0.0.1:9/dhcp", "only": "critical"}
PROVIDER = {"issuer": "https://127.0.0.1:9", "client-id": "x", "secret": "y", "roles": {"read": ["staff"]}}
VLAN = {"subnets": [{"subnet": "10.40.0.0/24"}]}
NO_ID = "00000000000000ab"
NEW_ID = "/v1/reservations/00000000000000aa"


@pytest.fixture(scope="module")
def node():
    with lone_node() as started:
        yield started


def import_of(**more):
    return {"leases": [{**LEASE, **more}]}


# Method, path, body, headers, and the status that comes of it; in this order.
REQUESTS = [
    ("GET", "/dashboard/dom.js", None, {}, 200),
    ("GET", "/dashboard/nothing.js", None, {}, 404),
    ("GET", "/healthz", None, {}, 200),
    ("GET", "/readyz", None, {}, 200),
    ("GET", "/metrics", None, {}, 200),
    ("GET", "/v1/status", None, {}, 200),
    ("GET", "/v1/status?iso_times=perhaps", None, {}, 400),
    ("POST", "/v1/leases:import", import_of(), {}, 200),
    ("POST", "/v1/leases:import?dry-run=yes", import_of(address="10.9.9.9"), {}, 200),
    ("POST", "/v1/leases:import", import_of(address="10.9.9.9"), {}, 409),
    ("POST", "/v1/leases:import", {}, {}, 400),
    ("POST", "/v1/leases:import?partial=x", import_of(), {}, 400),
    ("GET", "/v1/leases", None, {}, 200),
    ("GET", "/v1/leases?search=press&sort=-expires-at&state=b*", None, {}, 200),
    ("GET", "/v1/leases?limit=0", None, {}, 400),
    ("GET", "/v1/leases?sort=size", None, {}, 400),
    ("GET", "/v1/leases?nothing=1", None, {}, 400),
    ("GET", "/v1/leases/192.168.77.160", None, {}, 200),
    ("GET", "/v1/leases/192.168.77.161", None, {}, 404),
    ("GET", "/v1/leases/x", None, {}, 400),
    ("GET", "/v1/prefixes", None, {}, 200),
    ("GET", "/v1/prefixes?limit=0", None, {}, 400),
    ("PUT", "/v1/prefixes/isp", {"prefix": "2001:db8::/56"}, {}, 404),
    ("PUT", "/v1/prefixes/isp", None, {}, 400),
    ("GET", "/v1/networks/lan/routers", None, {}, 200),
    ("GET", "/v1/networks/nowhere/routers", None, {}, 404),
    ("GET", "/v1/networks?search=168&sort=fullest&offset=0&limit=1", None, {}, 200),
    ("GET", "/v1/interfaces", None, {}, 200),
    ("GET", "/v1/networks?sort=name", None, {}, 400),
    ("GET", "/v1/networks/192.168.77.160/map?details=yes", None, {}, 200),
    ("GET", "/v1/networks/192.168.77.160/map?from=x", None, {}, 400),
    ("GET", "/v1/networks/nowhere/map", None, {}, 404),
    ("GET", "/v1/networks/lan/map6", None, {}, 404),
    ("GET", "/v1/machines", None, {}, 200),
    ("GET", "/v1/machines?network=lan&families=ipv4&router=no", None, {}, 200),
    ("GET", "/v1/machines?families=5", None, {}, 400),
    ("GET", "/v1/machines?search=press&new=yes&unseen=no&offset=0&limit=5", None, {}, 200),
    ("GET", "/v1/machines:export?network=lan", None, {}, 200),
    ("GET", "/v1/machines:export?families=5", None, {}, 400),
    ("GET", "/v1/machines?limit=0", None, {}, 400),
    ("GET", "/v1/machines/192.168.77.160", None, {}, 200),
    ("GET", "/v1/machines/192.168.77.161", None, {}, 404),
    ("GET", "/v1/machines/x", None, {}, 400),
    ("PUT", f"/v1/labels/hw-address/{MAC}", {"label": "Press"}, {}, 200),
    ("PUT", "/v1/labels/address/192.168.77.160", {"label": "Press"}, {}, 400),
    ("PUT", "/v1/labels/client-id/0102", {"label": ""}, {}, 404),
    ("GET", f"/v1/machines/{MAC}/story", None, {}, 200),
    ("GET", "/v1/machines/0102/story", None, {}, 404),
    ("GET", "/v1/machines/x/story", None, {}, 400),
    *(("POST", f"/v1/machines/{machine}:{act}", None, {}, status)
      for act in ("probe", "wake") for machine, status in (("0102", 404), ("x", 400))),
    ("GET", "/v1/waiting", None, {}, 200),
    ("GET", "/v1/waiting?limit=0", None, {}, 400),
    ("GET", "/v1/search?text=192.168.77.160", None, {}, 200),
    ("GET", "/v1/search?text=lan", None, {}, 200),
    ("GET", "/v1/search", None, {}, 400),
    ("POST", "/v1/leases/192.168.77.160:make-static", {"by": "client-id", "comment": "Принтер"}, {}, 200),
    ("POST", "/v1/leases/192.168.77.160:make-static", None, {}, 409),
    ("POST", "/v1/leases/192.168.77.161:make-static", None, {}, 404),
    ("POST", "/v1/leases/192.168.77.160:make-static", {"by": "name"}, {}, 400),
    ("POST", "/v1/leases/192.168.77.160:make-static", {"comment": "x" * 4000}, {}, 422),
    ("POST", "/v1/leases:make-static", {"addresses": ["192.168.77.160"]}, {}, 409),
    ("POST", "/v1/leases:make-static", {"addresses": ["192.168.77.160", "192.168.77.161"]}, {}, 404),
    *(("POST", "/v1/leases:make-static", body, {}, 400) for body in (
        None, {"addresses": []}, {"addresses": [1]}, {"addresses": "10.0.0.1"}, {"addresses": ["fd77::1", "fd77:0::1"]},
        {"addresses": [f"10.0.0.{i}" for i in range(65)]}, {"addresses": ["10.0.0.1"], "dry-run": True})),
    ("POST", "/v1/leases:make-static", {"addresses": ["192.168.77.160"], "comment": "x" * 4000}, {}, 422),
    ("GET", "/v1/reservations:export", None, {}, 200),
    ("GET", "/v1/reservations:export?rsc=yes", None, {}, 422),  # the comment needs an encoding
    ("GET", "/v1/reservations:export?after=1-0", None, {}, 400),
    ("GET", "/v1/reservations:export?after=999-0-1", None, {}, 409),
    ("POST", "/v1/leases/192.168.77.160:block", {"comment": "lost"}, {}, 200),
    ("POST", "/v1/leases/192.168.77.161:block", None, {}, 404),
    ("POST", "/v1/leases/x:block", None, {}, 400),
    *(("POST", f"/v1/machines/{machine}:{act}", body, {}, status)
      for act, body in (("unblock", None), ("block", None), ("label", {"label": "Desk"}))
      for machine, status in (("192.168.77.160", 200), ("192.168.77.161", 404), ("x", 400))),
    ("POST", "/v1/leases/192.168.77.160:label", {"label": "Copy room"}, {}, 200),
    ("POST", "/v1/leases/192.168.77.161:label", {"label": "Copy room"}, {}, 404),
    ("POST", "/v1/leases/192.168.77.160:label", None, {}, 400),
    *(("POST", f"/v1/{act}{query}", None, headers, status)
      for act in ("leases:release", "leases:revoke", "machines:release", "machines:revoke", "machines:unreserve",
                  "machines:unblock", "reservations:remove", "blocks:remove")
      for query, headers, status in (("?dry-run=yes&tag=x", {}, 200), ("", {}, 400), ("", {"If-Match": '"2"'}, 412))),
    *(("POST", f"/v1/{act}?network=lan", None, {}, 409) for act in ("machines:unreserve", "reservations:remove")),
    ("POST", "/v1/leases/192.168.77.160:revoke", {"force": "x"}, {}, 400),
    ("POST", "/v1/leases/192.168.77.160:revoke", {"force": False}, {}, 200),
    ("POST", "/v1/leases/192.168.77.161:revoke", None, {}, 404),
    ("POST", "/v1/leases/x:revoke", None, {}, 400),
    ("POST", "/v1/leases/192.168.77.160:release", None, {}, 200),
    ("POST", "/v1/leases/192.168.77.160:release", {"force": True}, {}, 200),
    ("POST", "/v1/leases/192.168.77.160:release", None, {}, 404),
    ("POST", "/v1/leases/x:release", None, {}, 400),
    ("POST", "/v1/sql", {"sql": "select address, 1, null from leases"}, {}, 200),
    ("POST", "/v1/sql", {"sql": "select json(value) from json_each('[1, \"{\"]')", "all": True, "stream": True}, {}, 200),
    ("GET", "/v1/activity", None, {}, 200),
    ("GET", "/v1/activity?by=people&limit=2", None, {}, 200),
    ("GET", "/v1/activity?change=1", None, {}, 200),
    ("GET", "/v1/activity?by=nobody", None, {}, 400),
    ("POST", "/v1/tokens", {"name": "desk", "role": "read", "for": "90d"}, {}, 200),
    ("POST", "/v1/tokens", {"name": "desk", "role": "read"}, {}, 409),
    ("POST", "/v1/tokens", {"name": "desk", "role": "king"}, {}, 400),
    ("GET", "/v1/tokens", None, {}, 200),
    ("GET", "/v1/tokens?offset=x", None, {}, 400),
    ("DELETE", "/v1/tokens/desk", None, {}, 200),
    ("DELETE", "/v1/tokens/desk", None, {}, 404),
    ("DELETE", "/v1/tokens/Desk", None, {}, 400),
    *(("POST", "/v1/accounts", {"name": "desk", "role": "read", "password": "ten letters"}, {}, status) for status in (200, 409)),
    ("POST", "/v1/accounts", {"name": "desk", "role": "read"}, {}, 400),
    ("GET", "/v1/accounts", None, {}, 200),
    ("PUT", "/v1/accounts/desk", {"role": "admin"}, {}, 200),
    ("PUT", "/v1/accounts/desk", {}, {}, 400),
    ("PUT", "/v1/accounts/desk", {"role": "operate", "networks": "nowhere"}, {}, 422),
    ("PUT", "/v1/accounts/nobody", {"role": "admin"}, {}, 404),
    *(("DELETE", f"/v1/accounts/{name}", None, {}, status) for name, status in (("desk", 200), ("desk", 404), ("Desk", 400))),
    ("PUT", "/v1/password", {"current": "ten letters", "password": "another one"}, {}, 409),
    ("PUT", "/v1/password", {}, {}, 400),
    ("POST", "/kea/4", {"command": "lease4-get-all"}, {"Content-Type": "application/json"}, 200),
    ("POST", "/kea/6", {"command": "config-set"}, {"Content-Type": "application/json"}, 200),
    ("GET", "/v1/snapshot", None, {}, 200),
    ("PUT", "/v1/snapshot/passphrase", {"passphrase": "ten letters"}, {}, 200),
    ("PUT", "/v1/snapshot/passphrase", {}, {}, 400),
    *(("DELETE", f"/v1/snapshot/missing{query}", None, {}, status) for query, status in (("?x", 400), ("", 404))),
    *(("DELETE", f"/v1/snapshot/passphrase{query}", None, {}, status) for query, status in (("?x", 400), ("", 200), ("", 404))),
    *(("POST", f"/v1/{name}:revert?all=yes", None, {}, 400) for name in ("snapshot", "backups/backup")),
    ("POST", "/v1/snapshot:revert", "no backup", {}, 422),
    ("POST", "/v1/backups/backup:revert", None, {}, 404),
    ("GET", "/v1/backups", None, {}, 200),
    ("GET", "/v1/backups/backup", None, {}, 404),
    ("POST", "/v1/verify", None, {}, 200),
    ("POST", "/v1/notify:test", None, {}, 409),
    ("POST", "/v1/receivers/phone:test", RECEIVER, {}, 200),
    ("POST", "/v1/receivers/phone:test", {}, {}, 400),
    ("PUT", "/v1/receivers/phone", {}, {}, 400),
    *(("PUT", f"/v1/receivers/r{i}", RECEIVER, {}, 200 if i < 8 else 422) for i in range(9)),
    ("GET", "/v1/receivers", None, {}, 200),
    *(("DELETE", f"/v1/receivers/r{i}", None, {}, 200 if i < 8 else 404) for i in range(9)),
    ("DELETE", "/v1/receivers/Phone", None, {}, 400),
    ("POST", "/v1/names/keys", {"text": "key"}, {}, 400),
    *(("POST", "/v1/names/keys", {"text": "".join(f"key k{i}-{k} {{ algorithm hmac-md5; secret YQ==; }};" for k in range(16))},
       {}, 200 if i < 4 else 422) for i in range(5)),
    ("GET", "/v1/names/keys", None, {}, 200),
    *(("DELETE", f"/v1/names/keys/{name}", None, {}, status) for name, status in (("k0-0", 200), ("k0-0", 404), ("-", 400))),
    ("POST", "/v1/sign-in/provider:check", PROVIDER, {}, 200),
    ("POST", "/v1/sign-in/provider:check", {}, {}, 400),
    ("PUT", "/v1/sign-in/provider", {}, {}, 400),
    *((method, f"/v1/sign-in/provider{verb}", {**PROVIDER, "roles": {"operate-in": {"it": "nowhere"}}}, {}, 422)
      for method, verb in (("PUT", ""), ("POST", ":check"))),
    ("PUT", "/v1/sign-in/provider", PROVIDER, {}, 200),
    ("GET", "/v1/sign-in/provider", None, {}, 200),
    ("DELETE", "/v1/sign-in/provider?all=yes", None, {}, 400),
    ("DELETE", "/v1/sign-in/provider", None, {}, 200),
    ("DELETE", "/v1/sign-in/provider", None, {}, 404),
    ("POST", "/v1/sql", {"sql": "delete from binding"}, {}, 400),
    ("GET", "/v1/settings", None, {}, 200),
    ("POST", "/v1/settings:check", network().replace("name: lan", "name: other"), {}, 200),
    ("POST", "/v1/settings:check", "networks: 1", {}, 422),
    ("POST", "/v1/settings:renumber", network().replace("192.168.77.0/24", "10.7.0.0/25"), {}, 200),
    ("GET", "/v1/settings/schema", None, {}, 200),
    ("GET", "/v1/settings/versions", None, {}, 200),
    ("GET", "/v1/settings/versions?offset=x", None, {}, 400),
    ("GET", "/v1/settings/versions/1", None, {}, 200),
    ("GET", "/v1/settings/versions/99", None, {}, 404),
    ("GET", "/v1/settings/versions/x", None, {}, 400),
    ("PUT", "/v1/settings?dry-run=yes", network(pool="192.168.77.100-192.168.77.110"), {}, 200),
    ("PUT", "/v1/settings?comment=longer", network(lease="11m"), {}, 200),
    ("PUT", "/v1/settings", network(lease="12m"), {"If-Match": '"1"'}, 412),
    ("PUT", "/v1/settings", network(lease="12m"), {"If-Match": "1"}, 400),
    ("PUT", "/v1/settings?dry-run=maybe", network(lease="12m"), {}, 400),
    ("PUT", "/v1/settings", "networks: 1\n", {}, 422),
    ("POST", "/v1/reservations", WORDS, {}, 200),
    ("POST", "/v1/reservations", {**WORDS, "hostname": "other"}, {}, 409),
    ("POST", "/v1/reservations", {"address": "x"}, {}, 422),
    ("PUT", "/v1/settings", network().replace("192.168.77.0/24", "192.168.77.0/26").replace(
        "192.168.77.100-192.168.77.200", "192.168.77.20-192.168.77.30"), {}, 409),
    ("POST", "/v1/reservations:import", {"reservations": [WORDS]}, {}, 200),
    ("POST", "/v1/reservations:import", {"reservations": [{**WORDS, "address": "10.9.9.9"}]}, {}, 409),
    ("POST", "/v1/reservations:import", {"reservations": [{"address": "x"}]}, {}, 422),
    ("POST", "/v1/reservations:import?dry-run=yes", "ip,mac,room\n192.168.77.31,02:00:00:00:00:31\nx\n",
     {"Content-Type": "text/csv"}, 200),
    ("POST", "/v1/reservations:import", "ip,mac\n", {"Content-Type": "text/csv", "If-Match": '"7"'}, 412),
    ("POST", "/v1/reservations:import", {"reservations": []}, {}, 400),
    ("POST", "/v1/reservations:import", {"reservations": [{}] * 130000}, {}, 413),
    ("GET", "/v1/reservations", None, {}, 200),
    ("GET", "/v1/reservations?seen=yes", None, {}, 200),
    ("GET", "/v1/reservations?seen=x", None, {}, 400),
    ("GET", "/v1/reservations?offset=x", None, {}, 400),
    ("GET", "/v1/reservations/192.168.77.70", None, {}, 200),
    ("GET", "/v1/reservations/192.168.77.9", None, {}, 200),
    ("GET", "/v1/reservations/192.168.77.71", None, {}, 404),
    ("GET", "/v1/reservations/x", None, {}, 400),
    ("PUT", "/v1/reservations/192.168.77.70", {**WORDS, "comment": "hall 3"}, {}, 200),
    ("PUT", "/v1/reservations/192.168.77.70", WORDS, {"If-Match": '"1"'}, 412),
    ("PUT", "/v1/reservations/192.168.77.9", WORDS, {}, 409),
    ("PUT", "/v1/reservations/192.168.77.71", WORDS, {}, 404),
    ("PUT", "/v1/reservations/192.168.77.70", {"address": "x"}, {}, 422),
    ("PUT", "/v1/reservations/x", WORDS, {}, 400),
    ("DELETE", "/v1/reservations/192.168.77.70", None, {"If-Match": '"1"'}, 412),
    ("DELETE", "/v1/reservations/192.168.77.70", None, {}, 200),
    ("DELETE", "/v1/reservations/192.168.77.70", None, {}, 404),
    ("DELETE", "/v1/reservations/192.168.77.9", None, {}, 409),
    ("DELETE", "/v1/reservations/x", None, {}, 400),
    ("GET", "/v1/access", None, {}, 200),
    ("POST", "/v1/invitations", {"role": "read"}, {}, 200),
    ("POST", "/v1/invitations", {"role": "king"}, {}, 400),
    ("GET", "/v1/invitations/1", None, {}, 200),
    ("GET", "/v1/invitations/x", None, {}, 404),
    ("POST", "/v1/session", {"code": "A"}, {}, 409),
    ("POST", "/v1/setup:enter", {"key": "A"}, {}, 400),
    ("POST", "/v1/setup/host?all=yes", {}, {}, 400),
    ("POST", "/v1/setup/host", "x" * 34000000, {}, 413),
    ("POST", "/v1/sign-in:start", {"page": "home"}, {}, 400),
    ("POST", "/v1/sign-in:finish", {"state": "A"}, {}, 409),
    ("POST", "/v1/sign-in:check", None, {}, 409),
    ("POST", "/v1/sign-in:check?all=yes", None, {}, 400),
    ("DELETE", "/v1/session", None, {}, 200),
    ("DELETE", "/v1/session?all=yes", None, {}, 400),
    ("DELETE", "/v1/sessions", None, {}, 200),
    ("DELETE", "/v1/sessions?all=yes", None, {}, 400),
    ("GET", "/v1/clients/01020000008001", None, {}, 200),
    ("GET", "/v1/clients/x", None, {}, 400),
    ("GET", "/v1/events", None, {}, 200),
    ("GET", "/v1/events?client-id=01020000008001&last=5", None, {}, 200),
    ("GET", "/v1/events?client-id=x", None, {}, 400),
    ("GET", "/v1/events?last=3&kind=bound,revoked", None, {}, 200),
    ("GET", "/v1/events?since=x", None, {}, 400),
    ("GET", "/v1/events?kind=a'b", None, {}, 400),
    ("GET", "/v1/events?follow=no", None, {}, 400),
    ("GET", "/v1/events?nothing=1", None, {}, 400),
    ("GET", "/v1/history?address=192.168.77.160", None, {}, 200),
    ("GET", f"/v1/history?hw-address={MAC}&at=2026-01-02T03:04:05Z&limit=5", None, {}, 200),
    ("GET", "/v1/history?address=192.168.77.160&at=yesterday", None, {}, 400),
    ("GET", "/v1/history?address=x", None, {}, 400),
    ("GET", "/v1/history", None, {}, 400),
    ("PUT", "/v1/blocks/hw-prefix/02:00:77", {"comment": "lost"}, {}, 200),
    ("PUT", "/v1/blocks/nothing/02:00:77", None, {}, 400),
    ("GET", "/v1/blocks", None, {}, 200),
    ("GET", "/v1/blocks?offset=x", None, {}, 400),
    ("DELETE", "/v1/blocks/hw-prefix/02:00:77", None, {}, 200),
    ("DELETE", "/v1/blocks/hw-prefix/02:00:77", None, {}, 404),
    ("DELETE", "/v1/blocks/nothing/02:00:77", None, {}, 400),
    ("POST", "/v1/undo", {"undo": [{"label": "client-id", "value": "01:77", "before": {"comment": "press"}}]}, {}, 200),
    ("POST", "/v1/undo", {"undo": [{"label": "hw-address", "value": MAC, "version": 1}]}, {}, 412),
    ("POST", "/v1/undo", {"undo": [{"reservation": NO_ID, "before": {**WORDS, "address": "192.168.77.9"}}]}, {}, 409),
    ("POST", "/v1/undo", {"undo": [{"reservation": NO_ID, "before": {**WORDS, "address": "10.9.9.9"}}]}, {}, 422),
    ("POST", "/v1/undo", {"undo": [{"settings": 999}]}, {}, 404),
    ("POST", "/v1/undo", {"undo": [{"change": 999999}]}, {}, 404),
    ("POST", "/v1/undo", {"undo": [{}]}, {}, 400),
    ("POST", "/v1/upgrade:finish", None, {}, 200),
    ("GET", "/v1/recovery", None, {}, 200),
    ("POST", "/v1/recovery", {"others_are_off": False}, {}, 400),
    ("POST", "/v1/recovery", {"others_are_off": True}, {}, 409),
    ("POST", "/v1/serve-anyway", None, {}, 409),
    ("POST", "/v1/serve-anyway?node=2", None, {}, 400),
    ("GET", "/v1/settings/address-key", None, {}, 404),
    ("PUT", "/v1/settings/address-key", {"key": "new"}, {}, 404),
    ("PUT", "/v1/settings/address-key", {"key": "old"}, {}, 400),
    ("POST", "/v1/names/sync", None, {}, 200),
    ("GET", "/v1/names/forward?resolver=bind", None, {}, 409),
    ("PUT", "/v1/settings", network() + "names: {zone: lab.example, records: {www: printer}}\n", {}, 200),
    ("POST", "/v1/leases:import", import_of(address="192.168.77.170", hw_address="02:00:00:00:80:70"), {}, 200),
    ("POST", "/v1/names/desk:take", {"address": "192.168.77.170"}, {}, 200),
    ("POST", "/v1/names/desk:take", {"address": "192.168.77.171"}, {}, 404),
    ("POST", "/v1/names/printer:take", {"address": "192.168.77.170"}, {}, 422),
    ("POST", "/v1/names/desk:take", None, {}, 400),
    ("GET", "/v1/routes", None, {}, 200),
    ("GET", "/v1/routes?offset=x", None, {}, 400),
    ("GET", "/v1/names", None, {}, 200),
    ("GET", "/v1/names?offset=x", None, {}, 400),
    ("GET", "/v1/names?search=w&records=yes&limit=1", None, {}, 200),
    ("GET", "/v1/names?limit=0", None, {}, 400),
    ("GET", "/v1/names?columns=colour", None, {}, 400),
    ("GET", "/v1/names?columns=(1)", None, {}, 400),
    ("GET", "/v1/lists", None, {}, 200),
    ("GET", "/v1/lists?addresses=nobody", None, {}, 400),
    ("GET", "/v1/names/zones", None, {}, 200),
    ("GET", "/v1/names/forward?resolver=bind", None, {}, 200),
    ("GET", "/v1/names/forward?resolver=x", None, {}, 400),
    ("GET", "/v1/names/check?zone=lab.example", None, {}, 200),
    ("GET", "/v1/names/check?zone=other.example", None, {}, 404),
    ("GET", "/v1/names/check", None, {}, 400),
    ("PUT", "/v1/networks/lab?dry-run=yes", VLAN, {}, 200),
    ("PUT", "/v1/networks/lab", VLAN, {}, 200),
    ("PUT", "/v1/networks/lab", VLAN, {"If-None-Match": "*"}, 412),
    ("PUT", "/v1/networks/Lab", VLAN, {}, 400),
    ("PUT", "/v1/networks/lab", {"subnets": 1}, {}, 422),
    ("PUT", "/v1/networks/lab", {"subnets": [{"subnet": "10.40.0.0/24", "pools": [{"range": "10.40.0.9-10.40.0.99"}],
                                              "options": {"routers": "10.9.9.9"}}]}, {}, 409),
    ("GET", "/v1/networks/lab", None, {}, 200),
    ("GET", "/v1/networks/nowhere", None, {}, 404),
    ("DELETE", "/v1/networks/lab", None, {"If-Match": '"1"'}, 412),
    ("DELETE", "/v1/networks/lab?force=maybe", None, {}, 400),
    ("DELETE", "/v1/networks/lan", None, {}, 409),
    ("DELETE", "/v1/networks/lab", None, {}, 200),
    ("DELETE", "/v1/networks/lab", None, {}, 404),
    ("GET", "/v1/trust", None, {}, 200),
    ("GET", "/v1/join-tokens", None, {}, 200),
    ("POST", "/v1/join-tokens", {"witness": True}, {}, 409),
    ("POST", "/v1/join-tokens", {"for": "8d"}, {}, 400),
    ("POST", "/v1/join-tokens", {"replace": "0"}, {}, 400),
    ("DELETE", "/v1/join-tokens/0123abcd", None, {}, 404),
    ("DELETE", "/v1/join-tokens/0123abcd?force=yes", None, {}, 400),
    ("GET", "/v1/nodes", None, {}, 200),
    ("PUT", "/v1/nodes/8", {"address": "10.77.0.8:6767", "standby": True}, {}, 200),
    ("PUT", "/v1/nodes/8", {"address": "10.77.0.9:6767"}, {}, 409),
    ("PUT", "/v1/nodes/9", {"address": "here"}, {}, 400),
    ("DELETE", "/v1/nodes/8", None, {}, 200),
    ("DELETE", "/v1/nodes/9", None, {}, 404),
    ("DELETE", "/v1/nodes/x", None, {}, 400),
    ("DELETE", "/v1/nodes/1", None, {}, 409),
    *[("PUT", f"/v1/nodes/{n}", {"address": f"10.77.0.{n}:6767", "standby": True}, {}, 200) for n in range(11, 19)],
    ("PUT", "/v1/nodes/19", {"address": "10.77.0.19:6767", "standby": True}, {}, 422),
    ("POST", "/v1/nodes/1:rejoin", None, {}, 409),
    ("POST", "/v1/nodes/9:rejoin", None, {}, 404),
    ("POST", "/v1/nodes/x:rejoin", None, {}, 400),
    ("POST", "/v1/nodes/1:drain", None, {}, 409),
    ("POST", "/v1/nodes/1:drain", {"force": True}, {}, 200),
    ("POST", "/v1/nodes/9:drain", {"force": True}, {}, 404),
    ("POST", "/v1/nodes/x:drain", None, {}, 400),
    ("POST", "/v1/nodes/1:drain", {"force": "x"}, {}, 400),
    ("POST", "/v1/nodes/1:resume", None, {}, 200),
    ("POST", "/v1/nodes/9:resume", None, {}, 404),
    ("POST", "/v1/nodes/x:resume", None, {}, 400),
    ("POST", "/v1/nodes/1:off", None, {}, 409),
    ("POST", "/v1/nodes/9:off", None, {}, 404),
    ("POST", "/v1/nodes/x:off", None, {}, 400),
    ("POST", "/v1/nodes/1:locate", {"address": "127.0.0.7"}, {}, 409),
    ("POST", "/v1/nodes/9:locate", {"address": " 127.0.0.7:6767 "}, {}, 404),
    ("POST", "/v1/nodes/x:locate", {"address": "127.0.0.7"}, {}, 400),
    *(("POST", "/v1/nodes/1:locate", {"address": text}, {}, 400) for text in ("", "localhost", "127.0.0.7:0", "1" * 300)),
    ("POST", "/v1/nodes/1:transfer", None, {}, 200),
    ("POST", "/v1/nodes/9:transfer", None, {}, 409),
    ("POST", "/v1/nodes/x:transfer", None, {}, 400),
]


def body_of(body):
    return json.dumps(body).encode() if isinstance(body, (dict, list)) else \
        body.encode() if body else b""


def seen_of_the_address_key(node):
    """The leader draws it a moment after the settings have IPv6."""
    path = "/v1/settings/address-key"
    six = network().replace("    subnets:", "    ipv6: {subnets: [{subnet: 'fd77::/64'}]}\n    subnets:")
    assert ask_for_text(node, "PUT", "/v1/settings", body_of(six), {"If-Match": "*"})[0] == 200
    assert wait_for(lambda: ask_for_text(node, "GET", path)[0] == 200)
    return {check(method, path, *ask_for_text(node, method, path, body_of(body)))
            for method, body in (("GET", None), ("PUT", {"key": "new"}))}


@pytest.fixture(scope="module")
def seen(node):
    """Which statuses of which operation were answered, each checked against the document."""
    found = set()
    for method, path, body, headers, status in REQUESTS:
        got, given, text = ask_for_text(node, method, path, body_of(body), headers)
        assert got == status, (method, path, got, text)
        found.add(check(method, path, got, given, text))
    found |= seen_of_the_address_key(node)
    found.add(check("GET", "/v1/networks/lan/map6", *ask_for_text(node, "GET", "/v1/networks/lan/map6")))  # it has IPv6 now
    typed = {"Content-Type": "application/json"}
    for method, token, headers, status in (("POST", node.tokens["read"], typed, 200), ("POST", "lht_wrong", typed, 401),
                                           ("POST", node.tokens["read"], {}, 403),
                                           ("DELETE", None, {"Cookie": "__Host-leasehold-1=A"}, 403)):
        got, given, text = ask(node, method, "/v1/session", body=body_of(token and {"token": token}), headers=headers)
        assert got == status, (method, got, text)
        found.add(check(method, "/v1/session", got, given, text))
    for path, methods in DOCUMENT["paths"].items():
        for method, operation in methods.items():
            at = re.sub(r"\{\w+\}", "1", path)
            got, given, text = ask(node, method.upper(), at, "lht_wrong" if method != "get" else None,
                                   source=f"127.0.5.{len(found) % 200 + 1}")
            found.add(check(method.upper(), path.replace("{", "").replace("}", ""), got, given, text))
            if operation["x-role"] != "read":
                got, given, text = ask(node, method.upper(), at, node.tokens["read"])
                found.add(check(method.upper(), at, got, given, text))
            if "413" in operation["responses"]:
                got, given, text = ask_for_text(node, method.upper(), at, b"x" * (16100000 if path == "/v1/undo" else 8400000))
                found.add(check(method.upper(), at, got, given, text))
    return found


def test_every_status_that_the_document_names_is_answered(seen):
    documented = {(o["operationId"], status) for methods in DOCUMENT["paths"].values()
                  for o in methods.values() for status in o["responses"]}
    assert not seen - documented
    assert {(i, s) for i, s in documented - seen if s not in SELDOM} == ELSEWHERE


def test_every_answer_of_an_error_is_a_problem(node):
    for method, path, status in (("GET", "/nothing", 404), ("PATCH", "/v1/settings", 405),
                                 ("POST", "/v1/leases", 405)):
        got, headers, text = ask_for_text(node, method, path)
        assert got == status and headers["Content-Type"] == "application/problem+json"
        assert not list(mistakes(json.loads(text), {"$ref": "#/components/schemas/Problem"}))


CHANGES = [(method.upper(), re.sub(r"\{\w+\}", "1", path), operation) for path, methods in DOCUMENT["paths"].items()
           for method, operation in methods.items() if method != "get" and operation["x-role"] != "read"]


def last_change(node):
    """The newest entry of the audit log. The Raft log would not do: the node writes to it on its own, too."""
    return json.loads(ask_for_text(node, "GET", "/v1/activity?by=people&limit=1")[2])


@pytest.mark.parametrize("method,path,operation", CHANGES)
def test_a_change_that_is_asked_with_more_than_it_knows_is_refused(node, method, path, operation):
    """Who writes dry_run for dry-run, or asks for one where there is none, wants nothing to be changed."""
    known = [p["name"] for p in operation.get("parameters", []) if p["in"] == "query"]
    before = last_change(node)
    for query in ("dry_run=yes", "x", *["force=yes"] * ("force" not in known), *[f"{name}=no&{name}=yes" for name in known]):
        status, _, text = ask_for_text(node, method, f"{path}?{query}")
        assert status == 400 and query.split("=")[0] in json.loads(text)["detail"], (query, status, text)
    if "requestBody" not in operation:
        status, _, text = ask_for_text(node, method, path, b'{"dry-run": true}')
        assert status in (400, 413), (status, text)
    assert last_change(node) == before


def test_responses_leave_room_for_later_members_and_words():
    def closed(part, at):
        if isinstance(part, list) and LATER_WORD not in part:
            for inner in part:
                yield from closed(inner, at)
        elif isinstance(part, dict):
            for key, inner in resolve(part).items():
                if (key.endswith("Properties") and inner is False) or (key == "enum" and isinstance(inner[0], str)):
                    yield f"{at}/{key}"
                yield from closed(inner, f"{at}/{key}")

    for path, methods in DOCUMENT["paths"].items():
        assert not list(closed([operation["responses"] for operation in methods.values()], path))


def test_the_validator_finds_mistakes():
    schema = {"$ref": "#/components/schemas/State"}
    assert not list(mistakes({"status": "alive"}, schema))
    for wrong in ({}, {"status": 1}, {"status": "dead"}, {"status": "alive", "more": 1}, [], None):
        assert list(mistakes(wrong, schema)), wrong
