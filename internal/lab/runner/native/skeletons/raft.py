#!/usr/bin/env python3
"""A starting point for your own Raft. Section numbers refer to https://raft.github.io/raft.pdf.

Run it with:  raftarium lab -- python3 raft.py
or with:      maelstrom test -w lin-kv --bin raft.py --node-count 3 --concurrency 2n

Fill in the class Raft: first elections, then replication, then persistence. Handlers and timers
run one at a time, so you need no locks. They must return without waiting.
"""

from __future__ import annotations

import json
import os
import queue
import sys
import threading
import time
from typing import Any, Callable, Dict

Body = Dict[str, Any]
Message = Dict[str, Any]  # has "src", "dest" and "body"

# Maelstrom's error codes. Each promises that the operation did not and will not take effect.
NOT_SUPPORTED = 10
TEMPORARILY_UNAVAILABLE = 11
KEY_DOES_NOT_EXIST = 20
PRECONDITION_FAILED = 22


class Raft:
    """One server. It is created when the server starts or restarts."""

    def __init__(self, node: Node, saved: Any) -> None:
        """saved is the last value that was passed to node.save, or None."""
        self.node = node
        # TODO: the state of a server (Figure 2, "State").
        # TODO: the election timer (section 5.2); see node.after.

    def on_request_vote(self, request: Message) -> None:
        """The body has term, candidate_id, last_log_index and last_log_term.

        Reply with the type "request_vote_res", term and vote_granted.
        """
        # TODO: Figure 2, "RequestVote RPC"; sections 5.1, 5.2 and 5.4.1.

    def on_request_vote_res(self, request: Body, response: Message) -> None:
        """Receives the response to a request_vote that was sent with node.rpc."""
        # TODO: Figure 2, "Rules for Servers"; section 5.2.

    def on_append_entries(self, request: Message) -> None:
        """The body has term, leader_id, prev_log_index, prev_log_term, entries and leader_commit.

        Each entry has term and op. Reply with the type "append_entries_res", term and success.
        """
        # TODO: Figure 2, "AppendEntries RPC"; sections 5.1 to 5.3.

    def on_append_entries_res(self, request: Body, response: Message) -> None:
        """Receives the response to an append_entries that was sent with node.rpc."""
        # TODO: Figure 2, "Rules for Servers"; sections 5.3 and 5.4.2.

    def on_client(self, request: Message) -> None:
        """Receives a client's operation on the key-value store.

        read has key, and is answered with read_ok and value.
        write has key and value, and is answered with write_ok.
        cas has key, from and to, and is answered with cas_ok.
        """
        # TODO: sections 5.3 and 8.
        self.node.reply(request, {"type": "error", "code": TEMPORARILY_UNAVAILABLE})


class Timer:
    """A callback that is due at a time of time.monotonic."""

    def __init__(self, due: float, callback: Callable[[], None]) -> None:
        self.due = due
        self.callback = callback
        self.active = True

    def cancel(self) -> None:
        self.active = False


class Node:
    """Messages, timers and the disk. You need not change this class."""

    MAX_PENDING = 10_000  # requests that wait for a response; older ones are forgotten

    def __init__(self) -> None:
        self.id = ""  # such as "n0"
        self.peers: list[str] = []  # the other servers
        self._raft: Raft | None = None
        self._last_id = 0
        self._pending: dict[int, tuple[Body, Callable[[Body, Message], None]]] = {}
        self._timers: list[Timer] = []

    def send(self, dest: str, body: Body) -> None:
        """Sends a message. The network may lose, delay, duplicate or reorder it."""
        print(json.dumps({"src": self.id, "dest": dest, "body": body}), flush=True)

    def reply(self, request: Message, body: Body) -> None:
        self.send(request["src"], {**body, "in_reply_to": request["body"].get("msg_id")})

    def rpc(self, dest: str, body: Body, callback: Callable[[Body, Message], None]) -> None:
        """Sends a request. Calls callback(body, response) once if a response arrives."""
        self._last_id += 1
        self._pending[self._last_id] = (body, callback)
        self._pending.pop(self._last_id - self.MAX_PENDING, None)
        self.send(dest, {**body, "msg_id": self._last_id})

    def after(self, seconds: float, callback: Callable[[], None]) -> Timer:
        """Calls callback once after this time, unless the timer is cancelled."""
        self._timers.append(Timer(time.monotonic() + seconds, callback))
        return self._timers[-1]

    def save(self, state: Any) -> None:
        """Replaces the persistent state, which must be JSON data. It is durable at once.

        The lab restarts only servers that save. Maelstrom has no disk, so there this does nothing.
        """
        if os.environ.get("RAFTARIUM_LAB"):
            self.send("disk", {"type": "save", "data": json.dumps(state)})

    def log(self, *values: object) -> None:
        """Prints a debug line. The lab shows the lines from the moment of a failure."""
        print(*values, file=sys.stderr, flush=True)

    def run(self) -> None:
        lines: queue.Queue[str] = queue.Queue()

        def read() -> None:
            for line in sys.stdin:
                lines.put(line)
            lines.put("")

        threading.Thread(target=read, daemon=True).start()
        while True:
            self._timers = [timer for timer in self._timers if timer.active]
            timer = min(self._timers, key=lambda timer: timer.due, default=None)
            wait = timer.due - time.monotonic() if timer else None
            if timer and wait is not None and wait <= 0:
                timer.cancel()
                timer.callback()
                continue
            try:
                line = lines.get(timeout=wait)
            except queue.Empty:
                continue
            if not line:
                return
            self._dispatch(json.loads(line))

    def _dispatch(self, message: Message) -> None:
        body = message["body"]
        if body["type"] == "init":
            self.id = body["node_id"]
            self.peers = [peer for peer in body["node_ids"] if peer != self.id]
            # A response to a request from before a restart must not match a new request.
            self._last_id = int.from_bytes(os.urandom(5), "big")
            self.reply(message, {"type": "init_ok"})
            self._raft = Raft(self, json.loads(body.get("disk") or "null"))
        elif "in_reply_to" in body:
            if body["in_reply_to"] in self._pending:
                request, callback = self._pending.pop(body["in_reply_to"])
                callback(request, message)
        elif self._raft:
            kind = "client" if body["type"] in ("read", "write", "cas") else body["type"]
            handler = getattr(self._raft, "on_" + kind, None)
            if handler:
                handler(message)
            elif "msg_id" in body:
                self.reply(message, {"type": "error", "code": NOT_SUPPORTED})


if __name__ == "__main__":
    Node().run()
