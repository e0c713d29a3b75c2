"""Replaces standard input, standard output and standard error."""

from __future__ import annotations

import builtins
import errno
import io
import os
import sys
from typing import Any

from . import patch, stacks
from .link import link
from .scheduler import scheduler

max_output = sys.maxsize  # bytes in one step, from the first request
_DEVICES = {"/dev/stdin": 0, "/dev/stdout": 1, "/dev/stderr": 2}


def _wait_for_input() -> bool:
    """Waits until there is input. Returns False if there is none and reads must not block."""
    scheduler.current.handles_input = True
    while not scheduler.input:
        if hasattr(os, "get_blocking") and not os.get_blocking(0):
            scheduler.give_way()
            return bool(scheduler.input)
        scheduler.wait(scheduler.readers)
    return True


def _take(size: int) -> bytes:
    data = bytes(scheduler.input[:size])
    del scheduler.input[:size]
    scheduler.current.polls = 0
    return data


def _read_line(size: int | None = -1) -> bytes:
    if size == 0 or not _wait_for_input():
        return b""
    length = scheduler.input.index(b"\n") + 1  # the lab sends only whole lines
    return _take(length if size is None or size < 0 else min(size, length))


def _read(size: int | None) -> bytes:
    """Reads size bytes. The input never ends, so without a size a blocking read never returns."""
    data = b""
    while len(data) != size and _wait_for_input():
        data += _read_line(-1 if size is None or size < 0 else size - len(data))
    return data


def _write(stream: str, text: str) -> None:
    if stream == "1":
        scheduler.pauses.before_output(text)
    link.write(stream, text)
    if stream == "1" and text[:1] == "{":
        scheduler.current.has_sent = True
        scheduler.note_activity()
    if link.output_size > max_output:
        link.output.clear()
        stacks.fail_here("output", "")


class Binary(io.BufferedIOBase):
    """A binary standard stream. Unlike the real streams it has no lock that could block."""

    def __init__(self, descriptor: int) -> None:
        self.descriptor = descriptor
        self.name = ("<stdin>", "<stdout>", "<stderr>")[descriptor]
        self.mode = "wb" if descriptor else "rb"

    @property
    def raw(self) -> Any:
        return self

    def fileno(self) -> int:
        return self.descriptor

    def readable(self) -> bool:
        return self.descriptor == 0

    def writable(self) -> bool:
        return self.descriptor != 0

    def close(self) -> None:
        """Does nothing, because a wrapper closes its stream when it is collected."""

    def readline(self, size: int | None = -1) -> bytes:
        return _read_line(size)

    def read1(self, size: int = -1) -> bytes:
        return _read_line(size)

    def read(self, size: int | None = -1) -> bytes:
        return _read(size)

    def peek(self, size: int = 0) -> bytes:
        _wait_for_input()
        return bytes(scheduler.input)

    def write(self, data: Any) -> int:
        _write(str(self.descriptor), str(data, "utf-8", "replace"))
        return len(data)


class Text(io.TextIOBase):
    """A standard stream of text."""

    encoding = "utf-8"
    errors = "strict"
    line_buffering = True

    def __init__(self, descriptor: int) -> None:
        self.buffer = Binary(descriptor)
        self.stream = str(descriptor)
        self.name = self.buffer.name
        self.mode = self.buffer.mode[0]

    def fileno(self) -> int:
        return self.buffer.descriptor

    def readable(self) -> bool:
        return self.buffer.readable()

    def writable(self) -> bool:
        return self.buffer.writable()

    def close(self) -> None:
        """Does nothing, like Binary.close."""

    def reconfigure(self, **settings: object) -> None:
        """Does nothing, because the stream is unbuffered and always UTF-8."""

    def detach(self) -> Any:
        return self.buffer

    def readline(self, size: int | None = -1) -> Any:
        return _read_line(size).decode("utf-8", "replace")

    def read(self, size: int | None = -1) -> str:
        return _read(size).decode("utf-8", "replace")

    def write(self, text: str) -> int:
        if not isinstance(text, str):
            raise TypeError(f"write() argument must be str, not {type(text).__name__}")
        _write(self.stream, text)
        return len(text)


def install() -> None:
    real_open, real_read, real_write = open, os.read, os.write

    def open_file(file: Any, mode: str = "r", *args: Any, **kwargs: Any) -> Any:
        descriptor = _DEVICES.get(file) if isinstance(file, str) else file
        if descriptor in (0, 1, 2):
            return Binary(descriptor) if "b" in mode else Text(descriptor)
        return real_open(file, mode, *args, **kwargs)

    def read(descriptor: int, size: int) -> bytes:
        if descriptor != 0:
            return real_read(descriptor, size)
        if not _wait_for_input():
            raise BlockingIOError(errno.EAGAIN, os.strerror(errno.EAGAIN))
        return _read_line(size)

    def write(descriptor: int, data: Any) -> int:
        if descriptor in (1, 2):
            return Binary(descriptor).write(data)
        return real_write(descriptor, data)

    stdin, stdout, stderr = Text(0), Text(1), Text(2)
    patch(sys, stdin=stdin, stdout=stdout, stderr=stderr)
    patch(sys, __stdin__=stdin, __stdout__=stdout, __stderr__=stderr)
    patch(builtins, open=open_file)
    patch(io, open=open_file)
    patch(os, read=read, write=write)
