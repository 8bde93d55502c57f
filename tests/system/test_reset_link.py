"""A start with LEASEHOLD_FORGOT_PASSWORD logs a link that works once, and only one for each number."""
import json
import pathlib
import re
import shutil

import pytest
from accounts import OTHER, PASSWORD, add
from conftest import no_crash, usual_lab
from https import ask
from lab import wait_for
from sign_in import offer_of, session, sources, status_of


@pytest.fixture(scope="module")
def lab():
    with usual_lab(nodes=2) as lab:
        lab.start()
        add(lab.nodes[1], "ada", "admin")
        yield lab
        no_crash(lab)


def restart(node, value):
    """Returns the codes that this start has logged."""
    if node.is_running():
        node.kill()
    node.environment.pop("LEASEHOLD_FORGOT_PASSWORD", None)
    node.environment.update({} if value is None else {"LEASEHOLD_FORGOT_PASSWORD": value})
    before = len(node.log_text())
    node.start()
    assert wait_for(lambda: "event=started" in node.log_text()[before:]), node.log_text()[before:]
    return re.findall(rf"event=reset-link open={node.url}#enter\?code=(\w+)&to=accounts", node.log_text()[before:])


def test_each_number_gives_one_link_and_a_job_that_is_cut_off_takes_the_next(lab):
    node = lab.nodes[1]
    for value in (None, "0", "", "my new password"):
        assert not restart(node, value)
    assert "my new password" not in node.log_text() and "is no number" in node.log_text()
    [lost] = restart(node, "1")
    assert not restart(node, "1") and "used at an earlier start" in node.log_text()
    assert offer_of(node, next(sources), code=lost)[0] == 401
    assert not restart(node, None) and restart(node, "1")

    [code] = restart(node, "2")
    assert offer_of(lab.nodes[2], next(sources), code=code)[0] == 401
    browser = session(node, code=code)
    assert offer_of(node, next(sources), code=code)[0] == 401
    node.wait_until(lambda status: status["majority"])
    assert ask(node, "PUT", "/v1/accounts/ada", body=json.dumps({"password": OTHER}), headers=browser)[0] == 200
    assert offer_of(node, next(sources), name="ada", password=PASSWORD)[0] == 401
    assert session(node, name="ada", password=OTHER)
    assert node.sql("select author from events where kind = 'password-changed'") == [("owner of the reset link at 127.0.0.1",)]
    assert wait_for(lambda: node.sql("select 1 from events where kind = 'reset-link-created'"))
    assert code not in str(node.sql("select * from events")) + json.dumps(node.status())


def test_the_link_signs_in_without_quorum(lab):
    node, other = lab.nodes.values()
    other.kill()
    [code] = restart(node, "3")
    assert status_of(node, session(node, code=code), path="/v1/accounts") == 200 and not node.status()["majority"]
    other.start()


def test_there_is_no_link_unless_the_number_is_known_to_be_new_and_is_stored(lab):
    node = lab.nodes[2]
    data = pathlib.Path(node.folder, "data")
    node.wait_until(lambda status: status["majority"])
    (data / "reset-link.new").mkdir()
    assert not restart(node, "1")
    shutil.rmtree(data / "reset-link.new")
    node.kill()
    for file in data.glob("leases.db*"):
        file.unlink()
    assert not restart(node, "1") and "started without data" in node.log_text()
    node.wait_until(lambda status: status["majority"] and status["caught_up"])
    node.stop()
    assert not restart(node, "1") and restart(node, "2")
