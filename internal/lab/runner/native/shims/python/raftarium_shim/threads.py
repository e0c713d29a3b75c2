"""Connects threading and queue to the scheduler."""

from __future__ import annotations

import _thread
import queue
import signal
import sys
import threading
from types import FrameType
from typing import Any, Callable

from . import clock, entropy, locks, patch, stacks
from .recorder import Recorder
from .scheduler import scheduler

LINES_PER_POLL = 16

_active: dict[int, Any] = vars(threading)["_active"]  # the table that threading.current_thread uses
_tracer: Any = None  # the trace function of every thread
_lines = 0


def _start(thread: Any) -> None:
    if thread._started.is_set():
        raise RuntimeError("threads can only be started once")
    thread._raftarium_task = scheduler.spawn(thread.name, [lambda: _run(thread)])
    thread._ident = thread._native_id = thread._raftarium_task.number
    _active[thread._ident] = thread
    thread._started.set()


def _run(thread: Any) -> None:
    if _tracer:
        sys.settrace(_tracer)
    try:
        thread.run()
    except BaseException:
        threading.excepthook(threading.ExceptHookArgs((*sys.exc_info(), thread)))
    finally:
        del _active[thread._ident]


def _join(thread: Any, timeout: float | None = None) -> None:
    task = getattr(thread, "_raftarium_task", None)
    if task is None:
        raise RuntimeError("cannot join thread before it is started")
    if task is scheduler.current:
        raise RuntimeError("cannot join current thread")
    if timeout is not None and timeout <= 0:
        scheduler.give_way()
    elif not task.done:
        scheduler.wait(task.joiners, timeout)


def _is_alive(thread: Any) -> bool:
    scheduler.poll()
    return hasattr(thread, "_raftarium_task") and not thread._raftarium_task.done


def _is_set(event: Any) -> bool:
    scheduler.poll()
    return bool(event._flag)


def _start_new_thread(function: Callable[..., object], args: Any, kwargs: Any = None) -> int | None:
    thread = threading.Thread(target=function, args=args, kwargs=kwargs, daemon=True)
    thread.start()
    return thread.ident


def _trace_call(frame: FrameType, event: str, arg: object) -> Any:
    return _trace_line if stacks.is_users(frame.f_code.co_filename) else None


def _trace_line(frame: FrameType, event: str, arg: object) -> Any:
    """Charges executed lines to the poll budget, to preempt loops that spin on a variable."""
    global _lines
    _lines += 1
    task = scheduler.current
    if _lines % LINES_PER_POLL == 0 and not task.locks_held and not task.handles_input:
        scheduler.poll()
    return _trace_line


def install() -> None:
    patch(
        threading,
        Lock=locks.Lock,
        RLock=locks.RLock,
        _allocate_lock=locks.Signal,
        _time=clock.monotonic,
    )
    patch(threading.Thread, start=_start, join=_join, is_alive=_is_alive)
    patch(threading.Thread, __hash__=entropy.sequential_hash)
    patch(threading.Event, is_set=_is_set)
    patch(queue, SimpleQueue=vars(queue)["_PySimpleQueue"], time=clock.monotonic)
    patch(_thread, start_new_thread=_start_new_thread)
    patch(signal, pause=lambda: scheduler.wait(None))


def start(settings: dict[str, Any], home: str) -> None:
    """Registers the main thread as a task. Call it after the fork, which needs real thread IDs."""
    global _tracer
    main: Any = threading.main_thread()
    task = main._raftarium_task = scheduler.current
    task.real_ident = _thread.get_ident()
    main._ident = main._native_id = task.number
    _active.clear()
    _active[task.number] = main
    patch(threading, get_ident=lambda: scheduler.current.number)
    patch(threading, get_native_id=threading.get_ident)
    if settings["maxLines"]:
        recorder = Recorder(
            home, settings["maxLines"], _trace_line if settings["preempt"] else None
        )
        recorder.install()
        _tracer = recorder.on_call
    elif settings["preempt"]:
        _tracer = _trace_call
    if _tracer:
        sys.settrace(_tracer)


def shut_down() -> None:
    """Waits for the threads that are not daemons, as Python does when the main thread ends."""
    for callback in reversed(getattr(threading, "_threading_atexits", [])):
        callback()
    main = scheduler.current
    main.done = True
    scheduler.wake_all(main.joiners)
    while True:
        others = [t for t in _active.values() if not t.daemon and t.ident != main.number]
        if not others:
            return
        others[0].join()
