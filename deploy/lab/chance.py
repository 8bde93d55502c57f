"""The one seed of a run, from LEASEHOLD_SEED or else at random, and what is drawn from it.

`chance` is for what makes a client, such as MAC addresses and DUIDs. What a thread draws for each message, such as an xid,
comes from the module `random`, so that its pace does not change who the next client is.
"""
import os
import random
import sys

SEED = os.environ.get("LEASEHOLD_SEED") or str(random.SystemRandom().randrange(1, 1 << 31))

chance = random.Random(f"{SEED} {sys.argv}")  # two programs of one run must not make the same clients


def begin(name: str) -> None:
    """Makes the draws that follow depend only on the seed and on @name. Two names give different draws."""
    chance.seed(f"{SEED} {name}")
    random.seed(f"{SEED} {name} messages")
