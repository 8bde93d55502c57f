"""The roots, the packages and the lab of the tests in this folder; tests/install runs them."""
import os
import shutil
import sys
import tempfile

import pytest

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
LEASEHOLD = os.environ["LEASEHOLD"]
sys.path[:0] = [os.path.join(ROOT, "tests", "system"), os.path.join(ROOT, "deploy", "lab")]

from debian import Debian, copy_package  # noqa: E402
from lab import Lab  # noqa: E402

pytest_plugins = ["seeding"]


@pytest.fixture(scope="session")
def package():
    """The package that deploy/release has built."""
    with tempfile.TemporaryDirectory(prefix="leasehold-package.") as folder:
        yield copy_package(folder)


@pytest.fixture(scope="session")
def bases(package):
    """release -> a root that has what the package needs, but not the package; made when it is asked for."""
    with tempfile.TemporaryDirectory(prefix="leasehold-machines.") as folder:
        made = {}

        def base(release, *more):
            if release not in made:
                debian = Debian(release, folder)
                debian.install(package)
                debian.run("dpkg", "--purge", "leasehold")
                made[release] = debian
            if more:
                made[release].run("apt-get", "install", "-y", "--no-install-recommends", *more)
            return made[release].root
        yield base


@pytest.fixture()
def lab(package):
    """A lab whose folder `shared` has the package as leasehold.deb."""
    with Lab(LEASEHOLD, nodes=0) as lab:
        os.makedirs(os.path.join(lab.folder, "shared"))
        shutil.copy(package, os.path.join(lab.folder, "shared", "leasehold.deb"))
        yield lab
