"""Records the statements that the user's code executes, and what they change.

It is active only in a process that the lab starts with step.Boot.Trace. It never reads the clock,
takes a lock or draws a random number, so the program behaves as it does without it.
"""

from __future__ import annotations

import itertools
import os
import sys
import tokenize
from _thread import get_ident
from importlib.util import decode_source
from types import FrameType
from typing import Any, Callable, Tuple

from . import forkserver, stacks
from .link import link
from .roots import Roots
from .scheduler import scheduler
from .watch import Watcher

MAX_WORK = 300_000  # of the watcher in one step; it keeps recording well below the CPU limit
MAX_OMITTED = 100_000  # statements that are counted before a thread's tracing is suspended
STARTUP_STEPS = 3  # how many steps may pass before the server answers init
FIRST_TASK = 1_000_000  # asyncio's tasks are numbered from here, and threads from 1

Site = Tuple[str, int, int]  # the file, line and thread of a statement
Tracer = Callable[[FrameType, str, Any], Any]


class File:
    """One of the user's files."""

    def __init__(self, path: str, home: str) -> None:
        try:
            self.name = os.path.relpath(os.path.realpath(path), home).replace(os.sep, "/")
        except ValueError:  # it is on another drive
            self.name = os.path.basename(path)
        self.text = decode_source(forkserver.read_file(path))
        self.first_lines: dict[int, int] = {}  # for each line of a statement, its first line
        lines, first = iter(self.text.split("\n")), 0
        for token in tokenize.generate_tokens(lambda: next(lines) + "\n"):
            if token.type == tokenize.NEWLINE:
                self.first_lines.update((n, first) for n in range(first, token.start[0] + 1))
                first = 0
            elif not first and token.string.strip() and token.type != tokenize.COMMENT:
                first = token.start[0]


class Recorder:
    """Builds the step.Trace of each step."""

    def __init__(self, home: str, max_lines: int, preempt: Tracer | None) -> None:
        self.home, self.max_lines = os.path.realpath(home), max_lines
        self.preempt = preempt  # it must see the same events as it does without the recorder
        self.watcher = Watcher()
        self.roots = Roots(self.watcher)
        self.files: dict[str, File | None] = {}  # by path; None if the file is not recorded
        self.tasks = itertools.count(FIRST_TASK)
        self.scans = STARTUP_STEPS
        self.site: Site | None = None  # the statement that is executing
        self.thread = 0
        self.sources: dict[str, str] = {}  # the files that the lab has not been sent yet
        self.lines: list[dict[str, Any]] = []
        self.last: Site | None = None  # the statement of lines[-1]
        self.omitted = 0
        self.written_by: list[int] = []  # an index in lines for each line of standard output

    def install(self) -> None:
        scheduler.before_switch, scheduler.after_switch = self.suspend, self.resume
        link.on_lines, link.trace = self.wrote, self.take

    def file(self, frame: FrameType) -> File | None:
        path = frame.f_code.co_filename
        if path not in self.files:
            self.files[path] = None
            try:
                if stacks.is_users(path):
                    file = self.files[path] = File(path, self.home)
                    self.sources[file.name] = file.text
            except (OSError, ValueError, SyntaxError, tokenize.TokenError):
                pass  # generated code may name a file that does not exist, or is not Python
        return self.files[path]

    def locate(self, frame: FrameType | None) -> Site | None:
        """Returns the innermost of the user's statements in a stack."""
        while frame:
            if (file := self.file(frame)) and (number := frame.f_lineno):
                return file.name, file.first_lines.get(number, number), self.thread
            frame = frame.f_back
        return None

    def identify_thread(self) -> None:
        asyncio = sys.modules.get("asyncio")
        loop = getattr(asyncio, "_get_running_loop", lambda: None)()
        task = asyncio.current_task(loop) if asyncio and loop else None
        if task and not hasattr(task, "_raftarium_number"):
            task._raftarium_number = next(self.tasks)
        self.thread = task._raftarium_number if task else scheduler.current.number

    def on_call(self, frame: FrameType, event: str, arg: Any) -> Any:
        """The global trace function. It also runs when a generator or coroutine resumes."""
        if not self.file(frame):
            is_users = self.preempt and stacks.is_users(frame.f_code.co_filename)
            return self.preempt if is_users else None
        self.flush()
        self.identify_thread()
        self.roots.enter(frame)
        if self.watcher.has_new_roots:
            self.site = None  # no statement has set their initial values
            self.flush()
        self.site = self.locate(frame)
        return self.on_event

    def on_event(self, frame: FrameType, event: str, arg: Any) -> Any:
        """The trace function of the user's frames."""
        self.flush()
        if self.preempt:
            self.preempt(frame, event, arg)
        self.site = self.locate(frame.f_back if event == "return" else frame)
        if event == "line" and not self.is_full():
            self.add_line()
        elif event == "line":
            self.omitted += 1
            if self.omitted > MAX_OMITTED and not self.preempt:
                sys.settrace(None)
        return self.on_event

    def is_full(self) -> bool:
        """Reports whether only the last element of lines is left, which take fills."""
        return len(self.lines) >= self.max_lines - 1 or self.watcher.work > MAX_WORK

    def add_line(self) -> int:
        """Makes the executing statement the last of lines. Returns its index."""
        if self.site != self.last or not self.lines:
            self.lines.append(dict(zip(("file", "line", "thread"), self.site or ())))
            self.last = self.site
        return len(self.lines) - 1

    def flush(self) -> None:
        """Attributes the latest changes to the executing statement."""
        if not self.is_full() and (changes := self.watcher.changes()):
            self.lines[self.add_line()].setdefault("changes", []).extend(changes)

    def suspend(self) -> None:
        """Runs before another thread may run."""
        self.flush()
        self.site = None

    def resume(self) -> None:
        """Runs when a thread continues after it has waited."""
        self.identify_thread()
        frame: FrameType | None = sys._getframe()
        self.site = self.locate(frame)
        if sys.gettrace() is None and not self.is_full():
            sys.settrace(self.on_call)
            while frame:
                if self.file(frame):
                    frame.f_trace = self.on_event
                frame = frame.f_back

    def wrote(self, count: int) -> None:
        """Runs when the program has ended count lines of standard output."""
        self.flush()
        self.written_by += [self.add_line() if self.site and not self.is_full() else -1] * count

    def take(self) -> dict[str, Any]:
        """Ends the step, and returns its trace in the format of scriptTrace in trace.go."""
        if get_ident() == scheduler.current.real_ident:  # otherwise the program is still running
            self.flush()
            if self.scans:
                self.scans = 0 if self.written_by else self.scans - 1
                self.roots.scan()
            if changes := self.watcher.changes(thorough=True):
                self.lines.append({"changes": changes})
        trace = {
            "lines": self.lines,
            "omitted": self.omitted,
            "writtenBy": self.written_by,
            "sources": self.sources,
        }
        self.lines, self.omitted, self.written_by, self.sources = [], 0, [], {}
        self.watcher.work = 0
        return trace
