"""A partial server for the tests of traces. The tests find lines by their "at:" comments."""

import asyncio
import enum
import json
import sys
import threading
import time
from collections import namedtuple

Entry = namedtuple("Entry", "term value")
handled = 0


class Role(enum.Enum):
    FOLLOWER = 1
    LEADER = 2


class Touchy:
    """Prints if the recorder runs any of its code."""

    __slots__ = ("size",)

    def __init__(self):
        self.size = 1

    def touch(self, *args):
        print("touched")

    __repr__ = __eq__ = __len__ = __iter__ = __getattr__ = __bool__ = touch
    shown = property(touch)


class Garbage:
    def __init__(self):
        self.cycle = self

    def __del__(self):
        send("collected")


def send(kind):
    print("sending", kind)
    print(json.dumps({"src": "n0", "dest": "c1", "body": {"type": kind}}))  # at:send


class Raft:
    def __init__(self):
        self.term = 0  # at:init
        self.voted_for = None
        self.role = Role.FOLLOWER
        self.log = []
        self.match = {"n1": 0}
        self.touchy = Touchy()

    def next_term(self):
        return self.term + 1  # at:next

    def change(self):
        self.term = self.next_term()  # at:term
        self.log.append(  # at:append
            Entry(self.term, "é"),
        )
        self.match["n1"] = 1  # at:match
        self.role, self.touchy = Role.LEADER, Touchy()  # at:role
        del self.log[0:]  # at:cut
        send("changed")

    def concurrent(self):
        def wait():
            self.term = time.sleep(0.002) or 7  # at:late

        async def first():
            self.match["n1"] = await asyncio.sleep(0.003, 8)  # at:task

        async def second():
            self.voted_for = "n1"  # at:other

        async def both():
            await asyncio.gather(first(), second())

        threading.Thread(target=wait).start()
        asyncio.run(both())

    def long(self):
        for _ in range(300_000):
            self.term += 1

    def garbage(self):
        Garbage()
        for _ in range(150):
            self.log.append({"term": 1, "op": [{}, {}]})
            time.sleep(0.01)

    def crash(self):
        self.term = 9  # at:crash
        raise ValueError


def main():
    global handled
    raft, shared = Raft(), 0

    def count():
        nonlocal shared
        shared += 1  # at:shared

    for line in sys.stdin:
        kind = json.loads(line)["body"]["type"]
        if kind == "init":
            send("init_ok")
        elif kind == "count":
            handled += 1  # at:global
            count()
        elif hasattr(raft, kind):
            getattr(raft, kind)()


main()
