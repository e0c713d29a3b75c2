"""Makes all sources of randomness deterministic functions of the seed."""

from __future__ import annotations

import itertools
import os
import random
import uuid
from typing import Any

from . import patch

_source = random.Random(0)
_hashes = itertools.count(1)


def urandom(size: int, flags: int = 0) -> bytes:
    return _source.getrandbits(8 * size).to_bytes(size, "little") if size else b""


def sequential_hash(self: Any) -> int:
    """Replaces the default address-based hash, which makes set order differ between runs."""
    try:
        number: int = self._raftarium_hash
    except AttributeError:
        number = self._raftarium_hash = next(_hashes)
    return number


def install() -> None:
    real_seed = random.Random.seed

    def seed(self: random.Random, a: Any = None, version: int = 2) -> None:
        real_seed(self, _source.getrandbits(64) if a is None else a, version)

    patch(random.Random, seed=seed)
    patch(random, seed=vars(random)["_inst"].seed, _urandom=urandom)
    patch(os, urandom=urandom, getrandom=urandom)
    patch(uuid, uuid1=lambda node=None, clock_seq=None: uuid.UUID(bytes=urandom(16), version=1))


def start(seed: int, pid: int) -> None:
    _source.seed(seed)
    random.seed()
    patch(os, getpid=lambda: pid)
