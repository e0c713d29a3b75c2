"""Lock implementations that block in the shim's scheduler.

The standard library builds Condition, Event, Semaphore, Barrier and the queues from these.
"""

from __future__ import annotations

from .scheduler import Task, scheduler

_wanted: dict[Task, Lock] = {}  # the lock for which each thread waits without a timeout


class Lock:
    """Replaces threading.Lock. Waiting threads acquire it in FIFO order."""

    weight = 1  # how much holding this lock adds to the owner's locks_held

    def __init__(self) -> None:
        self.owner: Task | None = None
        self.waiters: list[Task] = []
        # Any thread may release a Lock, so a thread that waits for its own lock is not always
        # deadlocked. It is deadlocked if the lock is scoped, that is, acquired by a with statement.
        self.scoped = False

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        scheduler.poll()
        scheduler.pauses.before_lock()
        if self.owner is None:
            self._give(scheduler.current)
            return True
        if not blocking or timeout == 0:
            scheduler.give_way()
            return False
        if timeout > 0:
            return scheduler.wait(self.waiters, timeout)
        self._check_for_cycle()
        _wanted[scheduler.current] = self
        return scheduler.wait(self.waiters)

    def release(self) -> None:
        if self.owner is None:
            raise RuntimeError("release unlocked lock")
        self.owner.locks_held -= self.weight
        self.owner, self.scoped = None, False
        if self.waiters:
            task = self.waiters[0]
            _wanted.pop(task, None)
            self._give(task)
            scheduler.wake(task)

    def locked(self) -> bool:
        scheduler.poll()
        return self.owner is not None

    def __enter__(self) -> bool:
        self.acquire()
        self.scoped = True
        return True

    def __exit__(self, *exception: object) -> None:
        self.release()

    def _is_owned(self) -> bool:
        return self.owner is not None

    def _at_fork_reinit(self) -> None:
        if self.owner is not None:
            Lock.release(self)

    def _give(self, task: Task) -> None:
        self.owner = task
        task.locks_held += self.weight

    def _check_for_cycle(self) -> None:
        cycle = [scheduler.current]
        lock: Lock | None = self
        while lock and lock.scoped and lock.owner and lock.owner not in cycle[1:]:
            if lock.owner is cycle[0]:
                if len(cycle) == 1:
                    scheduler.deadlock("a thread waits for a lock that it already holds", cycle)
                scheduler.deadlock(f"{len(cycle)} threads wait for each other's locks", cycle)
            cycle.append(lock.owner)
            lock = _wanted.get(lock.owner)


class Signal(Lock):
    """The lock on which Condition.wait blocks. It does not count towards locks_held."""

    weight = 0


class RLock(Lock):
    """Replaces threading.RLock. The methods with an underscore are called by Condition."""

    depth = 0

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        if not self._is_owned() and not super().acquire(blocking, timeout):
            return False
        self.depth += 1
        self.scoped = True
        return True

    def release(self) -> None:
        if not self._is_owned():
            raise RuntimeError("cannot release un-acquired lock")
        self.depth -= 1
        if not self.depth:
            super().release()

    def _is_owned(self) -> bool:
        return self.owner is scheduler.current

    def _at_fork_reinit(self) -> None:
        self.depth = 0
        super()._at_fork_reinit()

    def _release_save(self) -> int:
        depth, self.depth = self.depth, 1
        self.release()
        return depth

    def _acquire_restore(self, depth: int) -> None:
        self.acquire()
        self.depth = depth
