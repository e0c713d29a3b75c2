"""The connection to the lab: one request and one reply for each step.

This is the step protocol with the additional fields that stepped.go describes.
"""

from __future__ import annotations

import json
import os
from _thread import allocate_lock
from typing import Any, BinaryIO, Callable, NoReturn

# Save the real functions before the shim patches them.
_open = open
_exit = os._exit


class Link:
    """Reads requests, collects the program's output, and writes replies."""

    requests: BinaryIO
    replies: BinaryIO

    def __init__(self) -> None:
        self.output: list[tuple[str, list[str]]] = []  # stream ("1" or "2") and pieces of text
        self.output_size = 0
        self.steps = 0  # requests plus replies, so it is odd while the program runs
        self.sending = allocate_lock()  # the watchdog's thread also sends
        # The recorder sets these, to learn of each line of standard output and to add the trace.
        self.on_lines: Callable[[int], None] | None = None
        self.trace: Callable[[], dict[str, Any]] | None = None

    def connect(self) -> None:
        """Moves the connection away from the standard descriptors, which the program may use."""
        self.requests = _open(os.dup(0), "rb")
        self.replies = _open(os.dup(1), "wb")
        # asyncio requires descriptors 0 and 1 to be pipes, so attach an unused pipe to 0.
        os.dup2(os.pipe()[0], 0)
        os.dup2(2, 1)

    def receive(self) -> dict[str, Any]:
        line = self.requests.readline()
        if not line:
            _exit(0)
        self.steps += 1
        request: dict[str, Any] = json.loads(line.decode())
        return request

    def write(self, stream: str, text: str) -> None:
        self.output_size += len(text)
        if self.on_lines and stream == "1" and "\n" in text:
            self.on_lines(text.count("\n"))
        if self.output and self.output[-1][0] == stream:
            self.output[-1][1].append(text)
        else:
            self.output.append((stream, [text]))

    def send(self, reply: dict[str, Any]) -> None:
        if self.trace:
            reply["trace"] = self.trace()
        with self.sending:
            self.steps += 1
            if self.output:
                output, self.output, self.output_size = self.output, [], 0
                reply["output"] = [stream + "".join(pieces) for stream, pieces in output]
            self.replies.write(json.dumps(reply).encode() + b"\n")
            self.replies.flush()

    def fail(self, kind: str, text: str, where: str = "", detail: str = "") -> NoReturn:
        """Reports a failure and ends the process."""
        failure = {"kind": kind, "text": text, "where": where, "detail": detail}
        try:
            self.send({"wake": None, "failure": failure})
        finally:
            _exit(1)


link = Link()
