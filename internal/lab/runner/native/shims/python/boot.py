"""Starts the shim. This file must parse on old interpreters, so that it can reject them."""

import sys

if sys.version_info < (3, 8):  # noqa: UP036
    sys.exit("virtual time needs Python 3.8 or later")

from raftarium_shim import run

run.main()
