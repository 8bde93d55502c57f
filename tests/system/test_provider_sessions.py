"""With the real oidc-provider and no key beyond those of the guide, a session lasts as long as the person has a role."""
import json
import subprocess

import faults
import pytest
from conftest import LEASEHOLD, network, no_crash, offline_ca_lab
from https import ask, offer
from identity_providers import CLIENT, NpmProvider
from sign_in import Visitor


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab(nodes=1) as lab:
        node = lab.nodes[1]
        offer(node)
        faults.make_skewable(lab, node)
        lab.provider = NpmProvider(lab, f"{node.url}v1/sign-in/return")
        lab.start(network())
        yield lab
        no_crash(lab)


def check_with(lab, *keys, client=CLIENT):
    """Sets the provider with these further keys. Returns the failed lines of `sign-in check`."""
    node, provider = lab.nodes[1], lab.provider
    faults.set_skew(node, 0)
    node.ctl("sign-in", "set", f"issuer={provider.issuer}", f"client-id={client}", f"secret-file={provider.secret_file}",
             f"ca={provider.pem}", "roles.admin=network-admins", "roles.read=staff", *keys)
    done = subprocess.run([LEASEHOLD, "sign-in", "check", "--socket", node.socket], capture_output=True, text=True)
    failed = [line for line in done.stdout.splitlines() if "FAILED" in line]
    assert done.returncode == len(failed), done
    return "".join(failed)


def role_at(minute, visitor):
    faults.set_skew(visitor.node, minute * 60_000)
    status, _, text = ask(visitor.node, "GET", "/v1/access", headers=visitor.headers)
    return json.loads(text)["role"] if status == 200 else None


@pytest.mark.parametrize("keys", [[], ["scopes=offline_access"], ["scopes=profile,groups,offline_access"]])
def test_a_session_outlasts_an_hour_and_follows_the_person(lab, keys):
    provider = lab.provider
    assert not check_with(lab, *keys)
    provider.user = "admin1"
    provider.set_people({"admin1": ["network-admins"]})
    visitor = Visitor(lab.nodes[1]).sign_in(provider)
    assert [role_at(minute, visitor) for minute in (0, 16, 40, 70)] == ["admin"] * 4, visitor.said
    provider.set_people({"admin1": ["staff"]})
    assert role_at(85, visitor) == "read"
    provider.set_people({})
    assert role_at(100, visitor) is None


def test_the_check_fails_where_sessions_or_sign_ins_would(lab):
    assert "add offline_access to scopes" in check_with(lab, "scopes=profile,groups")
    assert "refuses a scope" in check_with(lab, "scopes=offline_access", client="limited")
