"""Replaces select and selectors, which also puts asyncio's event loop in virtual time."""

from __future__ import annotations

import select
import selectors
import socket
import sys
from typing import Any, Iterable

from . import entropy, patch, stacks
from .scheduler import EMPTY_POLL, Task, scheduler

READ, WRITE = selectors.EVENT_READ, selectors.EVENT_WRITE


def _descriptor(file: Any) -> int:
    descriptor: int = file if isinstance(file, int) else file.fileno()
    if descriptor > 2:
        stacks.unsupported("select on a socket or a pipe")
    return descriptor


def _wait(for_input: bool, seconds: float | None, cost: int = EMPTY_POLL) -> None:
    scheduler.current.handles_input |= for_input
    if for_input and scheduler.input:
        return
    if seconds is not None and seconds <= 0:
        scheduler.give_way(cost)
    else:
        scheduler.wait(scheduler.readers if for_input else None, seconds)


def _select(
    reads: Iterable[Any], writes: Iterable[Any], errors: Iterable[Any], timeout: float | None = None
) -> tuple[list[Any], list[Any], list[Any]]:
    inputs = [file for file in reads if _descriptor(file) == 0]
    outputs = [file for file in writes if _descriptor(file) != 0]
    _wait(bool(inputs), 0 if outputs else timeout)
    return inputs if scheduler.input else [], outputs, []


class Poll:
    """Replaces select.poll."""

    def __init__(self) -> None:
        self.masks: dict[int, int] = {}

    def register(self, file: Any, mask: int = -1) -> None:
        self.masks[_descriptor(file)] = mask

    modify = register

    def unregister(self, file: Any) -> None:
        del self.masks[_descriptor(file)]

    def poll(self, millis: float | None = None) -> list[tuple[int, int]]:
        reads, writes, _ = _select(
            [fd for fd, mask in self.masks.items() if mask & select.POLLIN],
            [fd for fd, mask in self.masks.items() if mask & select.POLLOUT],
            [],
            None if millis is None or millis < 0 else millis / 1000,
        )
        return [(fd, select.POLLIN) for fd in reads] + [(fd, select.POLLOUT) for fd in writes]


class Selector(selectors.SelectSelector):
    """Replaces every selector."""

    waiting: Task | None = None
    interrupted = False
    poll_cost = EMPTY_POLL

    def register(self, fileobj: Any, events: int, data: Any = None) -> selectors.SelectorKey:
        _descriptor(fileobj)
        return super().register(fileobj, events, data)

    def select(self, timeout: float | None = None) -> list[tuple[selectors.SelectorKey, int]]:
        keys = vars(self)["_fd_to_key"].values()
        inputs = [(key, READ) for key in keys if key.fd == 0 and key.events & READ]
        outputs = [(key, WRITE) for key in keys if key.fd != 0 and key.events & WRITE]
        self.waiting = scheduler.current
        self.waiting.handles_input = True
        _wait(bool(inputs), 0 if outputs or self.interrupted else timeout, self.poll_cost)
        self.waiting, self.interrupted = None, False
        return inputs + outputs if scheduler.input else outputs

    def interrupt(self) -> None:
        """Makes the current or the next call of select return."""
        self.interrupted = True
        if self.waiting:
            scheduler.wake(self.waiting)


def _make_self_pipe(loop: Any) -> None:
    """Replaces asyncio's wakeup pipe with dummy sockets. Selector.interrupt wakes the loop."""
    loop._ssock, loop._csock = socket.socket(), socket.socket()
    loop._csock.setblocking(False)
    loop._internal_fds += 1
    # asyncio calls select with a zero timeout between callbacks. That is rarely a polling loop.
    loop._selector.poll_cost = 1


def _write_to_self(loop: Any) -> None:
    if loop._selector:
        loop._selector.interrupt()


def _install_asyncio() -> None:
    # Import these modules only now, because they create locks and look up the selector on import.
    import asyncio
    import concurrent.futures
    from asyncio.selector_events import BaseSelectorEventLoop

    patch(BaseSelectorEventLoop, _make_self_pipe=_make_self_pipe, _write_to_self=_write_to_self)
    if sys.platform == "win32":
        asyncio.set_event_loop_policy(asyncio.WindowsSelectorEventLoopPolicy())
    # asyncio.wait and concurrent.futures.wait return sets, whose order must be deterministic.
    patch(concurrent.futures.Future, __hash__=entropy.sequential_hash)
    hashed = {"__hash__": entropy.sequential_hash}
    future, task = type("Future", (asyncio.Future,), hashed), type("Task", (asyncio.Task,), hashed)
    patch(asyncio.BaseEventLoop, create_future=lambda loop: future(loop=loop))
    patch(asyncio.tasks, Task=task)


def install() -> None:
    patch(select, select=_select, poll=Poll)
    for name in ("epoll", "kqueue"):
        patch(select, **{name: lambda *args, name=name: stacks.unsupported(f"select.{name}")})
    for kind in ("Default", "Select", "Poll", "Epoll", "Kqueue"):
        patch(selectors, **{kind + "Selector": Selector})
    _install_asyncio()
