"""Replaces the clocks and time.sleep."""

from __future__ import annotations

import datetime
import time
from typing import Any, Callable

from . import patch
from .scheduler import scheduler

MONOTONIC_START = 1_000_000_000  # microseconds
SHORT_SLEEP = 0.002  # seconds

wall_start = 0  # the wall clock at time 0 in microseconds, from the first request
_RealDatetime = datetime.datetime


def read() -> int:
    """Returns the time in microseconds. No two readings are equal, so they can serve as IDs."""
    scheduler.poll()
    scheduler.current.has_read_clock = True
    scheduler.clock += 1
    return scheduler.clock


class _Time:
    """Replacements for the functions of the time module.

    They are bound methods so that they behave like the built-ins if a program stores one as a
    class attribute. A plain function would then receive the instance as an extra argument.
    """

    def wall(self) -> float:
        return (wall_start + read()) / 1e6

    def wall_ns(self) -> int:
        return (wall_start + read()) * 1000

    def monotonic(self) -> float:
        return (MONOTONIC_START + read()) / 1e6

    def monotonic_ns(self) -> int:
        return (MONOTONIC_START + read()) * 1000

    def sleep(self, seconds: float) -> None:
        if seconds < 0:
            raise ValueError("sleep length must be non-negative")
        if seconds == 0:
            scheduler.give_way()
            return
        task = scheduler.current
        # A loop that polls the clock every millisecond would cost 1,000 steps per second, so its
        # sleeps are extended while the server is idle. A loop that never reads the clock may
        # measure time by counting its sleeps, so the sleeps of such a loop are not extended.
        quiet = scheduler.now - scheduler.last_activity > SHORT_SLEEP * 1e6
        if seconds <= SHORT_SLEEP and task.has_read_clock and quiet:
            start = scheduler.clock
            scheduler.idle()
            seconds -= (scheduler.clock - start) / 1e6
        task.has_read_clock = False
        if seconds > 0:
            scheduler.wait(None, seconds)


_time = _Time()
wall, monotonic = _time.wall, _time.monotonic


class _DatetimeType(type):
    """Makes isinstance(x, Datetime) true for real datetimes, which C code still creates."""

    def __instancecheck__(cls, instance: object) -> bool:
        return type.__instancecheck__(_RealDatetime if cls is Datetime else cls, instance)


class Datetime(datetime.datetime, metaclass=_DatetimeType):
    """Replaces datetime.datetime, whose methods cannot be patched."""

    __slots__ = ()

    @classmethod
    def now(cls, tz: datetime.tzinfo | None = None) -> Datetime:
        return cls.fromtimestamp(wall(), tz)

    @classmethod
    def utcnow(cls) -> Datetime:
        return cls.now(datetime.timezone.utc).replace(tzinfo=None)


def _default_to_now(convert: Callable[[float], Any]) -> Callable[..., Any]:
    class Converter:
        def call(self, seconds: float | None = None) -> Any:
            return convert(wall() if seconds is None else seconds)

    return Converter().call


def install() -> None:
    strftime, asctime = time.strftime, time.asctime
    realtime = getattr(time, "CLOCK_REALTIME", None)
    patch(
        time,
        sleep=_time.sleep,
        time=wall,
        time_ns=_time.wall_ns,
        monotonic=monotonic,
        monotonic_ns=_time.monotonic_ns,
        perf_counter=monotonic,
        perf_counter_ns=_time.monotonic_ns,
        process_time=monotonic,
        process_time_ns=_time.monotonic_ns,
        clock_gettime=lambda which: wall() if which == realtime else monotonic(),
        clock_gettime_ns=lambda which: time.time_ns() if which == realtime else time.monotonic_ns(),
        localtime=_default_to_now(time.localtime),
        gmtime=_default_to_now(time.gmtime),
        ctime=_default_to_now(time.ctime),
        strftime=lambda layout, when=None: strftime(layout, when or time.localtime()),
        asctime=lambda when=None: asctime(when or time.localtime()),
    )
    Datetime.__name__ = Datetime.__qualname__ = Datetime.__module__ = "datetime"
    patch(datetime, datetime=Datetime)
