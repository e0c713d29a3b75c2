"""Terminates a program that exceeds a limit or uses a feature that cannot be virtualized."""

from __future__ import annotations

import signal
import sys
from _thread import start_new_thread
from time import process_time, sleep
from typing import Any, NoReturn

from . import patch, stacks
from .link import link
from .scheduler import scheduler

TICK = 0.05  # seconds
BLOCKED_TICKS = 100

_FEATURES = {
    **dict.fromkeys(("socket.bind", "socket.connect", "socket.sendto"), "a socket"),
    **dict.fromkeys(
        ("subprocess.Popen", "os.fork", "os.exec", "os.posix_spawn", "os.spawn", "os.system"),
        "another process",
    ),
}
_EVENT_LOOPS = {"eventlet", "gevent", "uvloop", "winloop"}


def _audit(event: str, args: tuple[Any, ...]) -> None:
    if event in _FEATURES:
        stacks.unsupported(_FEATURES[event])
    # The import event also fires for optional imports that fail. Only the import of a submodule
    # proves that the package is in use.
    if event == "import" and "." in args[0] and args[0].partition(".")[0] in _EVENT_LOOPS:
        stacks.unsupported(args[0].partition(".")[0])


def _peak_memory() -> int:
    """Returns the peak resident size in bytes. On Windows only the lab measures memory."""
    if sys.platform == "win32":
        return 0
    import resource

    peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    return peak if sys.platform == "darwin" else peak * 1024


def _fail(kind: str, text: str = "") -> NoReturn:
    link.fail(kind, text, *stacks.describe_thread(scheduler.current.real_ident))


def _watch(max_busy: float, max_memory: int) -> None:
    """The watchdog thread. It counts its own ticks, so a suspended machine causes no failure."""
    step, ticks, start = 0, 0, 0.0
    while True:
        sleep(TICK)
        if link.steps % 2 and _peak_memory() > max_memory:
            _fail("memory")
        if link.steps != step or step % 2 == 0:
            step, ticks, start = link.steps, 0, process_time()
            continue
        ticks += 1
        busy = process_time() - start
        if busy > max_busy:
            task = scheduler.current
            # The loop may be waiting for another thread, which could run if threads were preempted.
            spins = len(scheduler.tasks) > 1 and not task.locks_held and not task.handles_input
            _fail("spin" if spins else "busyLoop")
        if ticks > BLOCKED_TICKS and busy < ticks * TICK / 100:
            _fail("unsupported", "a blocking system call")


def start(max_busy: float, max_memory: int) -> None:
    def timer(*args: object) -> None:
        stacks.unsupported("a timer signal")

    patch(signal, alarm=timer, setitimer=timer)
    sys.addaudithook(_audit)
    start_new_thread(_watch, (max_busy, _peak_memory() + max_memory))
