"""Whatever an identity provider answers, only a right answer signs in; each wrong one is refused with a sentence.

The tests play the browser. test_provider.py has a real one, and a real provider.
"""
import concurrent.futures
import json
import os
import pathlib
import subprocess
import urllib.parse

import faults
import pytest
from conftest import LEASEHOLD, network, no_crash, offline_ca_lab
from https import ask, make_certificate, offer
from identity_providers import ADDRESS, CLIENT, SECRET, OwnProvider, b64
from lab import wait_for
from openapi import check, routes
from rawclient import ACK, RawClient
from sign_in import BLOCK, Visitor, code_of, session, status_of

METADATA = "/.well-known/openid-configuration"


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab(nodes=1) as lab:
        node, lab.provider = lab.nodes[1], OwnProvider(lab)
        offer(node)
        lab.provider.serve(node)
        faults.make_skewable(lab, node)
        lab.start(network())
        yield lab
        lab.provider.stop()
        no_crash(lab)


@pytest.fixture
def node(lab):
    return lab.nodes[1]


@pytest.fixture
def provider(lab):
    if not lab.provider.server:
        lab.provider.start()
    lab.provider.twist, lab.provider.asked = {}, []
    return lab.provider


@pytest.fixture
def restart_afterwards(lab, node):
    """For a flood of refusals: a node logs 100 and then one a second, and other tests look for their line."""
    yield
    assert node.stop() == 0
    node.start()
    lab.wait_until_serving()


def checked(node, status):
    done = subprocess.run([LEASEHOLD, "sign-in", "check", "--socket", node.socket], capture_output=True, text=True)
    assert done.returncode == status, done
    return done.stdout


def test_the_node_starts_and_serves_while_the_provider_is_down(lab, node):
    client = RawClient(lab, lab.add_client("raw", "02:00:00:00:0d:01"))
    assert not lab.provider.server and client.obtain().type == ACK
    client.close()
    visitor = Visitor(node)
    for _ in range(12):  # more than would lock the address out, if they counted as guesses
        visitor.start().is_refused(502, f"the provider {ADDRESS} did not send its configuration: cannot connect")
    assert "provider: FAILED: " in checked(node, 1)
    assert status_of(node, session(node, code=code_of(node), source=visitor.source)) == 200
    assert status_of(node, session(node, token=node.tokens["read"], source=visitor.source)) == 200


def test_a_person_gets_the_highest_role_and_is_the_author(node, provider):
    visitor = Visitor(node).sign_in(provider)
    assert (visitor.said["name"], visitor.said["role"], visitor.said["from_provider"]) == ("desk1", "operate", True)
    assert provider.scope == "openid profile groups"
    assert set(visitor.cookie.split("; ")[1:]) == {"Path=/", "Max-Age=43200", "Secure", "HttpOnly", "SameSite=Strict"}
    assert status_of(node, visitor.headers, "PUT", BLOCK) == 200
    assert status_of(node, visitor.headers, "POST", "/v1/nodes/1:resume") == 403
    assert wait_for(lambda: node.sql("select author from blocks") == [("desk1",)])
    assert f'event=signed-in author="desk1" role=operate from={visitor.source} subject=4711' in node.log_text()
    node.ctl("dashboard", "--sign-out")
    assert status_of(node, visitor.headers) == 401


def test_a_session_lasts_as_long_as_the_provider_confirms_the_same_person(node, provider):
    def statuses_after(minutes, visitor, **twist):
        provider.twist = {"clock": minutes * 60, **twist}
        faults.set_skew(node, minutes * 60_000)
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            return set(pool.map(lambda _: status_of(node, visitor.headers), range(4)))

    unconfirmed = Visitor(node).sign_in(provider)
    provider.codes["first"], provider.twist = True, {"tokens": {"refresh_token": "first"}}
    confirmed = Visitor(node).sign_in(provider)
    try:
        assert statuses_after(14, unconfirmed) == {200} and statuses_after(15, unconfirmed) == {401}
        assert statuses_after(15, confirmed) == statuses_after(30, confirmed) == {200}
        assert provider.asked.count("/token") == 4
        assert statuses_after(45, confirmed, claims={"sub": "another"}, info={"sub": "another"}) == {401}
    finally:
        faults.set_skew(node, 0)


ADMIN = {"preferred_username": "a1", "groups": ["network-admins"]}
LATER = {  # how the provider differs at the sign-in, and afterwards; the roles after 11 and 16 minutes
    "old groups in the ID token": ({"info": ADMIN}, {"info": {"groups": ["staff"]}}, ["read", "read"]),
    "no group is left": ({"info": ADMIN}, {"info": {"groups": None}}, [None, None]),
    "deleted": ({"info": ADMIN}, {"/info": (401, {"error": "invalid_token"})}, [None, None]),
    "deleted, and the user info was down": ({"/info": (503, "")}, {"/info": (401, "")}, [None, None]),
    "a refused refresh": ({}, {"/token": (400, {"error": "invalid_grant"})}, [None, None]),
    "groups only in the ID token": ({"info": {"groups": None}}, {"info": {"groups": None}}, ["admin", "admin"]),
    "fewer groups in the ID token": ({"info": {"groups": None}}, {"claims": {"groups": "staff"}}, ["read", "read"]),
    "other names in the user info": ({"info": {"groups": "/admins"}}, {"info": {"groups": "/admins"}}, ["admin", "admin"]),
    **{f"user info that is always {status}": ({"/info": (status, "")}, {"/info": (status, "")}, ["admin", "admin"])
       for status in (200, 401, 404)},
    **{f"{path} stays down": ({"info": ADMIN}, {path: (503, "")}, ["admin", None]) for path in (METADATA, "/token", "/info")},
}


def role_after(minutes, node, provider, visitor, twist):
    provider.twist = {"clock": minutes * 60, "claims": ADMIN, **twist}
    faults.set_skew(node, minutes * 60_000)
    status, _, text = ask(node, "GET", "/v1/access", headers=visitor.headers)
    return json.loads(text)["role"] if status == 200 else None


def admin_of(node, provider, twist):
    """The ID token has the groups, and repeats them at each refresh."""
    provider.codes["first"], provider.twist = True, {"tokens": {"refresh_token": "first"}, "claims": ADMIN, **twist}
    faults.set_skew(node, 0)
    return Visitor(node).sign_in(provider)


@pytest.fixture
def clock_goes_back(node):
    yield
    faults.set_skew(node, 0)


@pytest.mark.parametrize("case", LATER)
def test_a_session_follows_what_the_provider_says_later(node, provider, case, clock_goes_back):
    first, later, roles = LATER[case]
    visitor = admin_of(node, provider, first)
    assert [role_after(minutes, node, provider, visitor, later) for minutes in (11, 16)] == roles


@pytest.mark.parametrize("path", [METADATA, "/token", "/info"])
def test_one_failure_of_the_provider_ends_no_session(node, provider, path, clock_goes_back):
    visitor = admin_of(node, provider, {"info": ADMIN})
    assert role_after(11, node, provider, visitor, {path: (503, "")}) == "admin"
    assert role_after(30, node, provider, visitor, {"info": ADMIN}) == "admin"


OFFLINE = {"scopes_supported": ["openid", "profile", "offline_access"]}
ASKED = {  # what a provider says of itself; the scopes and the further parameters that it needs for a refresh token
    "by the standard": (OFFLINE, {"scope": "openid profile offline_access", "prompt": "consent"}),
    "Keycloak": ({**OFFLINE, "authorization_endpoint": f"https://{ADDRESS}/realms/a/protocol/openid-connect/auth"},
                 {"scope": "openid profile"}),
    "Entra ID": ({**OFFLINE, "msgraph_host": "graph.microsoft.com"}, {"scope": "openid profile offline_access"}),
    "Google": ({"scopes_supported": ["openid", "email"],
                "authorization_endpoint": "https://accounts.google.com/o/oauth2/v2/auth"},
               {"scope": "openid email", "prompt": "consent", "access_type": "offline"}),
}


@pytest.mark.parametrize("case", ASKED)
def test_each_provider_is_asked_for_a_refresh_token_in_its_way(node, provider, case):
    """The URL is only read."""
    metadata, expected = ASKED[case]
    provider.twist = {"metadata": metadata}
    asked = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(Visitor(node).start().said["url"]).query))
    assert {name: asked[name] for name in ("scope", "prompt", "access_type") if name in asked} == expected


RIGHT = {  # how the provider differs, and the name and the role that come of it
    "ES256": ({"header": {"alg": "ES256", "kid": "ec"}, "key": "ec"}, "desk1 operate"),
    "PS256": ({"header": {"alg": "PS256"}}, "desk1 operate"),
    "RS512": ({"header": {"alg": "RS512"}}, "desk1 operate"),
    "no key id": ({"header": {"kid": None}}, "desk1 operate"),
    "several audiences": ({"claims": {"aud": ["project", CLIENT], "azp": CLIENT}}, "desk1 operate"),
    "a clock that is a little ahead": ({"clock": 30}, "desk1 operate"),
    "the secret in the form": ({"metadata": {"token_endpoint_auth_methods_supported": ["client_secret_post"]}}, "desk1 operate"),
    "all in the ID token": ({"claims": {"preferred_username": "a1", "groups": ["network-admins"]}, "/info": (500, "")},
                            "a1 admin"),
    "user info that is refused": ({"claims": {"upn": "a1@lab.example", "groups": "staff"}, "/info": (401, "")},
                                  "a1@lab.example read"),
    "no user info": ({"claims": {"groups": "staff"}, "metadata": {"userinfo_endpoint": None}}, "4711 read"),
    "the ID token before the user info": ({"claims": {"groups": ["staff"]}}, "desk1 read"),
    "a mail address": ({"info": {"preferred_username": " ", "email": "d@lab.example", "groups": [7, "night shift"]}},
                       "d@lab.example operate"),
    "control characters": ({"info": {"preferred_username": ' Zo\u00eb\n\x1b\u202e "x" '}}, 'Zo\u00eb "x" operate'),
    "a long name": ({"info": {"preferred_username": "x" + "\u00eb" * 500}}, "x" + "\u00eb" * 31 + " operate"),
    "the name of a token": ({"info": {"preferred_username": "to\u200bken admin"}}, f"token admin ({ADDRESS}) operate"),
    "the name root": ({"info": {"preferred_username": "root"}}, f"root ({ADDRESS}) operate"),
}


@pytest.mark.parametrize("case", RIGHT)
def test_providers_differ(node, provider, case):
    provider.twist, expected = RIGHT[case]
    visitor = Visitor(node).sign_in(provider)
    assert visitor.status == 200 and f"{visitor.said['name']} {visitor.said['role']}" == expected, visitor.said
    if visitor.said["role"] != "read":
        status_of(node, visitor.headers, "DELETE", BLOCK)  # that of another case
        assert status_of(node, visitor.headers, "PUT", BLOCK) == 200
        assert wait_for(lambda: node.sql("select author from blocks") == [(visitor.said["name"],)])
        latest = json.loads(ask(node, "GET", "/v1/activity?by=people&limit=1", headers=visitor.headers)[2])
        assert json.dumps(visitor.said["name"]) in json.dumps(latest), latest


WRONG = {
    "issuer of the provider": ({"metadata": {"issuer": f"https://{ADDRESS}/realm/"}}, "the provider calls itself"),
    "endpoint without TLS": ({"metadata": {"token_endpoint": f"http://{ADDRESS}/realm/token"}}, "no https URL as token_endpoint"),
    "endpoint with a script": ({"metadata": {"authorization_endpoint": "javascript://a/%0aalert(1)"}}, "no https URL"),
    "no endpoint": ({"metadata": {"jwks_uri": None}}, "no https URL as jwks_uri"),
    "issuer": ({"claims": {"iss": "https://other.example"}}, 'from another issuer, "https://other.example"'),
    "audience": ({"claims": {"aud": "wiki"}}, "for another audience"),
    "no audience": ({"claims": {"aud": None}}, "for another audience"),
    "audiences": ({"claims": {"aud": ["wiki", CLIENT]}}, "for another audience"),
    "authorized party": ({"claims": {"azp": "wiki"}}, "for another audience"),
    "nonce": ({"claims": {"nonce": "another"}}, "lacks the nonce"),
    "no nonce": ({"claims": {"nonce": None}}, "lacks the nonce"),
    "no subject": ({"claims": {"sub": None}}, "names no subject"),
    "expired": ({"clock": -400}, "seconds ago; compare the clocks"),
    "from the future": ({"clock": 400}, "the ID token becomes valid in"),
    "not before": ({"claims": {"nbf": 2 ** 40}}, "the ID token becomes valid in"),
    "no expiry": ({"claims": {"exp": "never"}}, "no expiry time"),
    "signature": ({"key": "other"}, "the signature of the ID token is wrong"),
    "signature without a key id": ({"key": "other", "header": {"kid": None}}, "the signature of the ID token is wrong"),
    "unknown key": ({"key": "other", "header": {"kid": "other"}}, 'signed with the key "other", but'),
    "weak key": ({"key": "weak", "header": {"kid": "weak"}}, "no such key that is fit for RS256"),
    "key of another type": ({"key": "ec", "header": {"alg": "ES256"}}, "no such key that is fit for ES256"),
    "broken keys": ({"keys": [7, {"kid": "rsa", "kty": "RSA"}, {"kid": "rsa", "kty": "RSA", "n": "!", "e": 1}]}, "no such key"),
    "algorithm none": ({"header": {"alg": "none"}}, 'the signature algorithm "none"'),
    "algorithm HS256": ({"header": {"alg": "HS256"}}, 'the signature algorithm "HS256"'),
    "no algorithm": ({"header": {"alg": None}}, 'the signature algorithm ""'),
    "extension": ({"header": {"crit": ["b64"], "b64": False}}, "unknown extension"),
    "no ID token": ({"tokens": {"id_token": None}}, "sent no ID token"),
    "no JWT": ({"tokens": {"id_token": "a.b.c"}}, "malformed"),
    "encrypted": ({"tokens": {"id_token": ".".join([b64(b"{}")] * 5)}}, "encrypted"),
    "access token": ({"tokens": {"access_token": "a\r\nHost: b"}}, "sent no access token"),
    "user info of another": ({"info": {"sub": "4712"}}, "another subject"),
    "an error of Okta": ({"/token": (400, {"errorCode": "invalid_client", "errorSummary": "Unknown ID"})}, "Unknown ID"),
    "a long explanation": ({"/token": (401, {"error": "invalid_client", "error_description": "Well. " * 65 + "Use POST"})},
                           "Use POST"),
    "redirect": ({METADATA: (302, "")}, "HTTP status 302"),
    **{f"{name} at {path}": ({path: answer}, words)
       for path in (METADATA, "/token", "/keys", "/info") for name, answer, words in (
        ("HTML", (200, "<html>\0\xff"), "is not a JSON object"), ("a list", (200, []), "is not a JSON object"),
        ("an error", (500, {"error": "<b>"}), "HTTP status 500"),
        ("an error as a success", (200, {"error": "busy", "error_description": "Try later"}), "200: busy: Try later"),
        ("too much", (200, {"a": "a" * 300000}), "longer than 256 KB"))},
}


@pytest.mark.parametrize("case", WRONG)
def test_a_wrong_answer_is_refused(node, provider, case):
    provider.twist, words = WRONG[case]
    Visitor(node).sign_in(provider).is_refused(502, words)


def test_a_key_counts_as_long_as_the_provider_publishes_it(node, provider):
    other = provider.keys["other"].jwk
    provider.twist = {"key": "other", "header": {"kid": "other"}, "keys": [other]}
    assert Visitor(node).sign_in(provider).status == 200
    for keys in ([], [{**other, "use": "enc"}], [{**other, "alg": "PS256"}]):
        provider.twist["keys"] = keys
        Visitor(node).sign_in(provider).is_refused(502, "no such key")
    provider.twist = {"key": "other", "header": {"kid": None, "jwk": other, "jku": f"{provider.issuer}/own-keys"}}
    Visitor(node).sign_in(provider).is_refused(502, "signature of the ID token is wrong")
    assert "/own-keys" not in provider.asked


def test_there_is_no_default_role(node, provider):
    for groups, words in ((["Staff", "sales"], "the account desk1 has no role here; its groups are: Staff, sales"),
                          ([f"group {n}" for n in range(900)], "group 7, group 8"),
                          (None, 'the provider sent no groups in the claim "groups"'), ({"staff": True}, "sent no groups")):
        provider.twist = {"info": {"groups": groups}}
        Visitor(node).sign_in(provider).is_refused(403, words)


def test_the_browser_must_bring_back_its_own_attempt_once(node, provider):
    Visitor(node).sign_in(provider, state="A" * 43).is_refused(401, "(wrong state); begin again")
    Visitor(node).sign_in(provider, iss="https://other.example").is_refused(401, "came back from another issuer")
    Visitor(node).sign_in(provider, code="").is_refused(401, "sent no code")
    Visitor(node).sign_in(provider, error="access_denied", error_description="Ask\x1b IT").is_refused(
        403, r"the provider refused the sign-in: access_denied: Ask\x1b IT")
    Visitor(node).sign_in(provider, error="invalid_scope", error_description="Well. " * 65 + "Not groups").is_refused(
        403, "Not groups; allow the scopes")
    first, second = Visitor(node).start(), Visitor(node).start()
    assert set(first.cookie.split("; ")[1:]) == {"Path=/", "Max-Age=300", "Secure", "HttpOnly", "SameSite=Strict"}
    response, own = provider.authorize(first.said["url"]), provider.authorize(second.said["url"])
    Visitor(node).finish(response).is_refused(401, "wrong state")
    second.finish(response).is_refused(401, "wrong state")
    assert "/token" not in provider.asked

    foreign = Visitor(node)
    foreign.headers = {**first.headers, "Origin": "https://other.example"}
    assert foreign.finish(response).status == 403 == foreign.start().status
    replay = Visitor(node)
    replay.headers = dict(first.headers)
    assert first.finish(response).status == 200
    replay.finish(response).is_refused(401, "was used already")

    stolen = provider.authorize(Visitor(node).start().said["url"])["code"]  # PKCE: it is of no use in another attempt
    second.finish({**own, "code": stolen}).is_refused(401, "HTTP status 400: invalid_grant: not {")


def test_wrong_states_lock_their_address_out(node, provider, restart_afterwards):
    visitor = Visitor(node)
    assert [visitor.finish({"state": "guess"}).status for _ in range(11)] == [401] * 10 + [429]
    assert visitor.start().status == 429 and Visitor(node).sign_in(provider).status == 200


@pytest.mark.parametrize("answer", [(404, "<html>"), (403, "<html>"), (429, {"error": "too_many_requests"})])
def test_a_fault_of_the_token_endpoint_locks_nobody_out(node, provider, answer, restart_afterwards):
    """A proxy in front of the provider, or its rate limit, says nothing about the browser's code."""
    visitor, provider.twist = Visitor(node), {"/token": answer}
    assert [visitor.sign_in(provider).status for _ in range(11)] == [502] * 11
    provider.twist = {}
    assert visitor.sign_in(provider).status == 200


def test_one_person_cannot_evict_the_sessions_of_others(node, provider):
    provider.twist = {"claims": {"sub": "1", "preferred_username": "first", "groups": "staff"}}
    other = Visitor(node).sign_in(provider)
    provider.twist["claims"]["sub"] = "2"
    own = [Visitor(node).sign_in(provider) for _ in range(17)]
    assert [status_of(node, v.headers) for v in (other, own[0], own[1])] == [200, 401, 200]


def test_the_check_names_what_is_wrong(node, provider):
    shown = checked(node, 0)
    assert f"redirect URI to register there: {node.url}v1/sign-in/return\n" in shown and shown.count(": ok: ") == 7
    assert len(json.loads(node.ctl("sign-in", "check", "--json"))["checks"]) == 7
    check("POST", "/v1/sign-in:check", *ask(node, "POST", "/v1/sign-in:check", node.tokens["admin"]))
    for provider.twist, words in (({"clock": 200}, "clock: FAILED"), ({"keys": [provider.keys["weak"].jwk]}, "keys: FAILED"),
                                  ({"metadata": {"code_challenge_methods_supported": ["plain"]}}, "does not offer PKCE"),
                                  ({"metadata": {"id_token_signing_alg_values_supported": ["HS256"]}}, "neither with RSA"),
                                  ({"refresh": (400, {"error": "unauthorized_client"})}, "sessions: FAILED"),
                                  ({"/token": (404, "")}, "client: FAILED")):
        assert words in checked(node, 1)
    provider.twist = {}
    provider.secret_file.chmod(0o644)
    assert "secret-file: FAILED: every user" in checked(node, 1)
    noted = subprocess.run([LEASEHOLD, "settings", "check", f"{node.folder}/node.yaml"], capture_output=True, text=True)
    assert noted.returncode == 0 and "note: every user of this host may read the secret-file" in noted.stderr
    provider.secret_file.chmod(0o640)


def test_the_secret_and_the_ca_are_read_for_each_sign_in(node, provider):
    provider.secret = "a new one: 100% +/&="
    Visitor(node).sign_in(provider).is_refused(502, "does not accept this node's client-id and secret")
    assert "client: FAILED" in checked(node, 1)
    provider.secret_file.write_bytes(b"\xef\xbb\xbf" + f"{provider.secret} \r\n".encode())
    assert Visitor(node).sign_in(provider).status == 200
    os.rename(provider.secret_file, provider.folder / "away")
    Visitor(node).sign_in(provider).is_refused(503, "cannot use its secret-file: No such file")
    os.rename(provider.folder / "away", provider.secret_file)
    trusted = provider.pem.read_text()
    make_certificate(ADDRESS, provider.pem, provider.folder / "other-tls.key")
    visitor = Visitor(node).start()
    provider.pem.write_text(trusted)
    visitor.is_refused(502, "from an unknown CA")


def test_no_route_and_no_log_has_a_secret_of_the_provider(node, provider):
    seen = node.log_text() + node.ctl("sign-in", "check", "--json")
    for method, path, _ in routes():
        if method == "GET" and path != "/v1/events":
            seen += ask(node, method, path, node.tokens["admin"])[2]
    seen += node.ctl("events", "--json") + pathlib.Path(node.database).read_bytes().decode("latin-1")
    assert len(provider.issued) > 100 and not [secret for secret in (SECRET, provider.secret, *provider.issued) if secret in seen]


def test_a_provider_that_hangs_holds_up_neither_links_nor_a_stop(node, provider):
    late = Visitor(node).start()
    response = provider.authorize(late.said["url"])
    provider.twist, provider.asked = {"/token": None}, []
    with concurrent.futures.ThreadPoolExecutor(20) as pool:
        waiting = [pool.submit(Visitor(node).sign_in, provider)]
        assert wait_for(lambda: "/token" in provider.asked)
        provider.twist, provider.asked = {METADATA: None}, []
        crowd = [Visitor(node) for _ in range(5)]
        for visitor in crowd:
            visitor.source = crowd[0].source
        waiting += [pool.submit(visitor.start) for visitor in crowd[:4]]
        assert wait_for(lambda: len(provider.asked) == 4)
        crowd[4].start().is_refused(503, "too many sign-ins wait")
        assert status_of(node, session(node, code=code_of(node), source=crowd[0].source)) == 200
        for future in waiting:
            future.result().is_refused(502, "no answer within")

        pool.submit(Visitor(node).start)
        assert wait_for(lambda: len(provider.asked) == 5)
        assert node.stop() == 0 and "the node is stopping" in node.log_text()
    provider.twist = {}
    node.start()
    assert wait_for(node.is_ready)
    late.finish(response).is_refused(401, "begin again")
