"""Pauses threads before they take a lock or save state, when the lab asks for it.

The fields of the requests and replies are defined in pauses.go.
"""

from __future__ import annotations

import os
import re
import sys
import threading
from types import FrameType
from typing import TYPE_CHECKING, Any

from . import stacks

if TYPE_CHECKING:
    from .scheduler import Scheduler, Task

MAX_REACHED = 256  # the same as step.MaxReached
_SAVE = re.compile(r'"dest"\s*:\s*"disk"')


class Pauses:
    """The requested and the active pauses of the process."""

    def __init__(self, scheduler: Scheduler) -> None:
        self.scheduler = scheduler
        self.listing = False  # the lab wants to know every point that is reached
        self.requested: list[dict[str, Any]] = []
        self.active: dict[int, Task] = {}  # by the ID of the pause
        self.reply: dict[str, list[Any]] = {}

    def begin_step(self, request: dict[str, Any]) -> None:
        self.listing = request.get("listPoints", False)
        self.requested += request.get("pause", [])
        for number in request.get("resume", []):
            self.requested = [pause for pause in self.requested if pause["id"] != number]
            if number in self.active:
                self.scheduler.wake(self.active.pop(number))

    def end_step(self, reply: dict[str, Any]) -> None:
        reply.update(self.reply)
        self.reply = {}

    def before_lock(self) -> None:
        """Reaches a point if the user's own code takes the lock, directly or with a Condition."""
        if not self.listing and not self.requested:
            return
        frame: FrameType | None = sys._getframe()
        while frame and (
            frame.f_code.co_filename.startswith(stacks.SHIM)
            or frame.f_code is threading.Condition.__enter__.__code__
        ):
            frame = frame.f_back
        if frame and stacks.is_users(frame.f_code.co_filename):
            self._reach(frame, {})

    def before_output(self, text: str) -> None:
        """Reaches a point if the text is a message to the node "disk"."""
        if (not self.listing and not self.requested) or not _SAVE.search(text):
            return
        frames = []
        frame: FrameType | None = sys._getframe()
        while frame:
            if stacks.is_users(frame.f_code.co_filename):
                frames.append(frame)
            frame = frame.f_back
        # The innermost frame is often a function that sends all messages.
        named = [f for f in frames if re.search("save|persist", f.f_code.co_name)]
        if frames:
            self._reach((named or frames)[0], {"save": True})

    def _reach(self, frame: FrameType, kind: dict[str, bool]) -> None:
        file = os.path.basename(frame.f_code.co_filename)
        point = {"file": file, "line": frame.f_lineno or 0, **kind}
        if self.listing and len(self.reply.setdefault("reached", [])) < MAX_REACHED:
            self.reply["reached"].append(point)
        for pause in self.requested:
            if pause["point"] != point:
                continue
            if pause.get("skip"):
                pause["skip"] -= 1
                continue
            self.requested.remove(pause)
            self.reply.setdefault("paused", []).append(pause["id"])
            self.active[pause["id"]] = self.scheduler.current
            self.scheduler.wait(None)
            return
