"""Creates the servers' processes by forking, which is much faster than starting an interpreter.

The lab sends one JSON request per line on descriptor 3, and each response is a number:

    {"fork": true}                     with three descriptors; the answer is the child's PID
    {"wait": PID}                      the answer is the child's wait status
    {"modules": [...], "files": [...]} preloads these modules and files for later children
"""

from __future__ import annotations

import array
import contextlib
import gc
import importlib
import json
import os
import socket
from importlib.machinery import SourceFileLoader
from types import CodeType
from typing import Any

from . import patch

_compiled: dict[str, CodeType] = {}
_sources: dict[str, bytes] = {}


def read_file(path: str) -> bytes:
    """Returns one of the user's files as it was compiled, even if it has been edited since."""
    if path not in _sources:
        with open(path, "rb") as file:
            _sources[path] = file.read()
    return _sources[path]


def compile_file(path: str) -> CodeType:
    """Compiles one of the user's files, without writing bytecode to the user's directory."""
    if path not in _compiled:
        _compiled[path] = compile(read_file(path), path, "exec", dont_inherit=True)
    return _compiled[path]


def _preload(modules: list[str], files: list[str]) -> None:
    # Errors are ignored here, because they recur in the child, which reports them.
    for name in modules:
        with contextlib.suppress(Exception):
            importlib.import_module(name)
    for path in files:
        with contextlib.suppress(Exception):
            compile_file(path)
    get_code = SourceFileLoader.get_code
    patch(
        SourceFileLoader,
        get_code=lambda loader, name: _compiled.get(loader.path) or get_code(loader, name),
    )


def _receive(lab: socket.socket) -> tuple[dict[str, Any], list[int]]:
    line, descriptors = b"", array.array("i")
    while not line.endswith(b"\n"):
        data, controls, _, _ = lab.recvmsg(1 << 16, socket.CMSG_SPACE(3 * descriptors.itemsize))
        if not data:
            os._exit(0)
        line += data
        for _, _, control in controls:
            descriptors.frombytes(control)
    return json.loads(line), list(descriptors)


def serve() -> None:
    """Answers the lab's requests. It returns only in the children."""
    with socket.socket(fileno=3) as lab:
        lab.sendall(b"0\n")
        while True:
            request, descriptors = _receive(lab)
            answer = 0
            if "fork" in request:
                gc.freeze()  # keeps the child's garbage collector from dirtying the shared pages
                answer = os.fork()
                for target, descriptor in enumerate(descriptors):
                    if answer == 0:
                        os.dup2(descriptor, target)
                    os.close(descriptor)
                if answer == 0:
                    return
                # Setting the process group from the parent is not a race, because the child runs no
                # user code before its first step.
                os.setpgid(answer, answer)
            elif "wait" in request:
                answer = os.waitpid(request["wait"], 0)[1]
            else:
                _preload(request["modules"], request["files"])
            lab.sendall(b"%d\n" % answer)
