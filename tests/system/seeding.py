"""A plugin of pytest: each test draws from the run's seed, alone as among the others."""
import pytest

from chance import SEED, begin


def pytest_collection(session):
    """The seed comes first, because a scenario that hits its timeout prints nothing at its end."""
    print(f"LEASEHOLD_SEED={SEED}", flush=True)
    begin("the modules")


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item):
    begin(f"the fixtures of {item.path.name} {item.name}")


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_call(item):
    begin(f"{item.path.name} {item.name}")


def pytest_terminal_summary(terminalreporter, exitstatus):
    if exitstatus == pytest.ExitCode.TESTS_FAILED:
        terminalreporter.write_line(f"-- to repeat the random choices: LEASEHOLD_SEED={SEED}")
