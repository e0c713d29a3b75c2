"""Starts the shim. Old interpreters must be able to parse this file, to report their age."""

import sys

if sys.version_info < (3, 8):  # noqa: UP036
    sys.exit("virtual time needs Python 3.8 or later")

from raftarium_shim import run

run.main()
