"""Installs the shim and runs the program.

usage: boot.py (fork | once) (SCRIPT | -m MODULE) [ARGUMENT...]
"""

from __future__ import annotations

import gc
import os
import runpy
import sys
import traceback
import types
from typing import NoReturn

from . import clock, entropy, forkserver, guards, patch, selecting, stacks, streams, threads
from .link import link
from .scheduler import scheduler


def _begin(home: str) -> None:
    """Reads the first request, which has the seed and the limits."""
    link.connect()
    request = link.receive()
    settings = request["shim"]
    if settings["dir"]:
        os.chdir(settings["dir"])
    clock.wall_start = settings["wallStart"]
    streams.max_output = settings["maxOutput"]
    entropy.start(request["seed"], settings["pid"])
    scheduler.start(request)
    guards.start(settings["maxBusyMillis"] / 1000, settings["maxMemory"])
    threads.start(settings, home)
    patch(os, _exit=_exit)
    gc.freeze()
    gc.set_threshold(0)  # the scheduler runs the collector


def _exit(status: object) -> NoReturn:
    error = sys.exc_info()[1]
    if status and error:  # the program is exiting from an exception handler
        stacks.fail_with(error)
    stacks.fail_here("exit", f"exit status {status}")


def _execute(command: list[str]) -> None:
    if command[0] == "-m":
        sys.argv = command[1:]
        runpy.run_module(command[1], run_name="__main__", alter_sys=True)
        return
    sys.argv = command
    module = sys.modules["__main__"] = types.ModuleType("__main__")
    module.__file__ = command[0]
    exec(forkserver.compile_file(command[0]), vars(module))


def _run(command: list[str]) -> NoReturn:
    status, where, trace = 0, "", ""
    try:
        _execute(command)
    except SystemExit as request:
        where, trace = stacks.describe(traceback.walk_tb(request.__traceback__))
        if isinstance(request.code, int):
            status = request.code
        elif request.code is not None:
            status = 1
            print(request.code, file=sys.stderr)
    except BaseException as error:
        stacks.fail_with(error)
    threads.shut_down()
    link.fail("exit", f"exit status {status}", where, trace)


def main() -> None:
    mode, *command = sys.argv[1:]
    real_stderr = sys.stderr
    clock.install()
    entropy.install()
    threads.install()
    selecting.install()
    streams.install()
    sys.dont_write_bytecode = True
    home = os.getcwd() if command[0] == "-m" else os.path.dirname(os.path.realpath(command[0]))
    sys.path[0] = home
    if mode == "fork":
        try:
            forkserver.serve()
        except Exception:
            traceback.print_exc(file=real_stderr)
            raise
        link.output.clear()  # discard warnings from the preloaded modules
    _begin(home)
    _run(command)
