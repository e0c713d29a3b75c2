"""Runs one thread at a time, in first-in first-out order, and advances the virtual clock.

A thread runs until it waits. A polling loop never waits, so it would stop the clock. The scheduler
therefore counts the calls that such loops make, and suspends a thread that makes many of them
without waiting or reading input. An operating system may preempt a thread in the same way.
"""

from __future__ import annotations

import gc
import itertools
import math
import random
from _thread import allocate_lock, get_ident, start_new_thread
from collections import deque
from heapq import heappop, heappush
from typing import Any, Callable, NoReturn

from . import stacks
from .link import link
from .pauses import Pauses

POLL_BUDGET = 256  # polling cost after which a thread is suspended; a clock or lock call costs 1
EMPTY_POLL = 32  # the cost of checking for input that has not arrived
# A polling thread is suspended for at most a tenth of the time since the last message, clamped to
# these bounds in microseconds. Its timeouts therefore fire at most about 10% late.
MIN_IDLE, MAX_IDLE = 8_000, 40_000
FOREVER = 1e9  # seconds; longer timeouts are treated as infinite
COLLECT_STEPS = 100  # steps between collections of young objects; every tenth collection is full


class Task:
    """The scheduler's state of one thread."""

    def __init__(self, number: int, name: str) -> None:
        self.number = number  # replaces the thread's identifier
        self.name = name
        self.real_ident = 0
        self.gate = allocate_lock()  # released to let the thread run
        self.gate.acquire()
        self.ticket = 0  # identifies the current wait; 0 if the thread is not waiting
        self.queue: list[Task] | None = None  # the wait queue that the thread is in
        self.timed_out = False
        self.joiners: list[Task] = []
        self.done = False
        self.polls = 0
        self.has_sent = False  # sent a message since it last exhausted its poll budget
        self.keeps_sending = False  # value of has_sent when the budget was last exhausted
        self.locks_held = 0
        self.has_read_clock = False  # the thread has read the clock since it last slept
        self.handles_input = False  # the thread has read standard input or run an event loop


class Scheduler:
    """Owns the clock, the unread input and the threads. Times are in microseconds."""

    def __init__(self) -> None:
        self.started = False  # False in the fork server, which also uses locks and the clock
        self.now = 0  # the lab's time
        self.clock = 0  # the program's time; each read advances it slightly beyond now
        self.last_activity = 0  # when input last arrived or a message was sent
        self.input = bytearray()
        self.current = Task(1, "MainThread")
        self.tasks = {1: self.current}
        self.ready: deque[Task] = deque()
        self.timers: list[tuple[int, int, Task]] = []  # a heap of deadline, ticket and task
        self.readers: list[Task] = []  # waiting for input
        self.idlers: list[Task] = []  # suspended polling loops
        # an event occurred that the suspended polling loops may be waiting for
        self.idlers_due = False
        self.numbers = itertools.count(2)
        self.tickets = itertools.count(1)
        self.jitter = random.Random(0)
        self.pauses = Pauses(self)
        self.report: Callable[[], dict[str, Any]] | None = None  # more fields for the next reply
        self.steps = 0
        # The recorder sets these. They run in a thread that is suspended and resumed.
        self.before_switch: Callable[[], None] | None = None
        self.after_switch: Callable[[], None] | None = None

    def start(self, request: dict[str, Any]) -> None:
        """Starts the first step, after resetting the state inherited from the fork server."""
        self.started = True
        self.clock, self.current.has_read_clock = 0, False
        self.jitter.seed(request["seed"] + 1)
        self.begin_step(request)

    def spawn(self, name: str, work: list[Callable[[], object]]) -> Task:
        """Starts a thread that pops a function from the list work and calls it.

        The thread must drop its references to the program's objects before the next thread runs,
        because their finalizers would otherwise run concurrently with the next thread.
        """
        task = Task(next(self.numbers), name)

        def run() -> None:
            task.gate.acquire()
            task.real_ident = get_ident()
            try:
                work.pop()()
            finally:
                self.finish(task)
                self.next_task().gate.release()

        start_new_thread(run, ())
        self.tasks[task.number] = task
        self.ready.append(task)
        return task

    def finish(self, task: Task) -> None:
        task.done = True
        del self.tasks[task.number]
        self.wake_all(task.joiners)

    def wait(self, queue: list[Task] | None, seconds: float | None = None) -> bool:
        """Suspends the current thread in queue. Returns False on timeout."""
        task = self.current
        task.ticket, task.queue, task.timed_out = next(self.tickets), queue, False
        task.polls = 0
        if queue is not None:
            queue.append(task)
        if seconds is not None and seconds < FOREVER:
            deadline = self.clock + max(1, math.ceil(seconds * 1e6))
            heappush(self.timers, (deadline, task.ticket, task))
        self.switch()
        return not task.timed_out

    def wake(self, task: Task) -> None:
        if task.ticket:
            task.ticket = 0
            if task.queue is not None:
                task.queue.remove(task)
            self.ready.append(task)

    def wake_all(self, queue: list[Task]) -> None:
        while queue:
            self.wake(queue[0])

    def poll(self, cost: int = 1) -> None:
        """Charges a call to the poll budget, and suspends a thread that has exhausted it."""
        if not self.started:
            return
        task = self.current
        task.polls += cost
        # Suspending a thread that holds a lock would block other threads, so its budget is larger.
        if task.polls < POLL_BUDGET * (50 if task.locks_held else 1):
            return
        if not task.has_sent:
            self.idle()
        elif task.keeps_sending:
            # The thread is in a loop that resends a message until it gets a response. Suspend it
            # for a fixed time. If each response woke the thread, it would send another burst, and
            # the traffic would grow exponentially.
            self.wait(None, MIN_IDLE / 1e6)
        else:
            task.polls = 0
        task.keeps_sending, task.has_sent = task.has_sent, False

    def idle(self) -> None:
        """Suspends the current thread for a few milliseconds, or until something happens."""
        longest = min(max((self.now - self.last_activity) / 10, MIN_IDLE), MAX_IDLE)
        # Without jitter, the servers' timeouts would expire at the same moments.
        if not self.wait(self.idlers, self.jitter.uniform(longest / 2, longest) / 1e6):
            self.current.polls = POLL_BUDGET * 3 // 4

    def give_way(self, cost: int = EMPTY_POLL) -> None:
        """Yields to the other runnable threads. It implements waits with a zero timeout."""
        if self.ready:
            self.ready.append(self.current)
            self.switch()
        self.poll(cost)

    def note_activity(self) -> None:
        self.last_activity = self.now
        self.idlers_due = True

    def switch(self) -> None:
        task = self.current
        if self.before_switch:
            self.before_switch()
        if self.next_task() is not task:
            self.current.gate.release()
            task.gate.acquire()
        if self.after_switch:
            self.after_switch()

    def next_task(self) -> Task:
        while not self.ready:
            if self.idlers_due:
                self.idlers_due = False
                self.wake_all(self.idlers)
            else:
                self.end_step()
                self.begin_step(link.receive())
        self.current = self.ready.popleft()
        return self.current

    def end_step(self) -> None:
        timers = self.timers
        while timers and timers[0][1] != timers[0][2].ticket:
            heappop(timers)
        if not timers and not self.readers and not self.pauses.active:
            self.deadlock("every thread waits, and none waits for input or a timeout", None)
        reply = self.report() if self.report else {}
        reply["wake"] = timers[0][0] if timers else None
        self.report = None
        self.pauses.end_step(reply)
        link.send(reply)

    def begin_step(self, request: dict[str, Any]) -> None:
        self.now = request["time"]
        self.clock = max(self.clock, self.now)
        self.pauses.begin_step(request)
        while self.timers and self.timers[0][0] <= self.now:
            _, ticket, task = heappop(self.timers)
            if ticket == task.ticket:
                task.timed_out = True
                self.wake(task)
        if "input" in request:
            self.input += request["input"].encode()
            self.note_activity()
            self.wake_all(self.readers)
        if "report" in request:
            self.report = stacks.loaded_modules
        # A collection runs finalizers, so it must happen at the same points of every run. The
        # automatic collector counts allocations, and would run at other points while recording.
        self.steps += 1
        if self.steps % COLLECT_STEPS == 0:
            gc.collect(0 if self.steps % (10 * COLLECT_STEPS) else 2)

    def deadlock(self, text: str, tasks: list[Task] | None) -> NoReturn:
        """Reports a deadlock with the stacks of the given tasks.

        If no tasks are given, it reports all threads, starting with those that handle input.
        """
        tasks = tasks or sorted(self.tasks.values(), key=lambda task: not task.handles_input)
        found = [(task.name, *stacks.describe_thread(task.real_ident)) for task in tasks]
        found = [entry for entry in found if entry[1]]
        detail = "\n".join(f"{name}:\n{trace}" for name, _, trace in found)
        link.fail("deadlock", text, found[0][1] if found else "", detail)


scheduler = Scheduler()
