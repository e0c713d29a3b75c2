"""Calls the function that a message's type names. The first argument names a way to read input."""

import asyncio
import concurrent.futures
import fileinput
import io
import json
import logging
import os
import queue
import random
import secrets
import select
import selectors
import socket
import sys
import threading
import time
import uuid
from datetime import datetime, timezone
from time import sleep


def send(kind, value=None):
    print(json.dumps({"src": "n0", "dest": "c1", "body": {"type": kind, "value": value}}), flush=True)


def spawn(function, *args):
    thread = threading.Thread(target=function, args=args, daemon=True)
    thread.start()
    return thread


def handle(line):
    globals().get("on_" + json.loads(line)["body"]["type"], lambda: None)()


def on_sections():
    queue.Queue().put(1)  # the locks of the standard library are not points
    with threading.Lock():  # at:section
        send("first")
    with threading.Condition():  # at:condition
        send("second")
    print(json.dumps({"dest": "disk", "body": {"type": "save"}}))  # at:save


def on_init():
    send("init_ok")


def on_ping():
    send("pong")


def on_clocks():
    clocks = [time.time, time.monotonic, time.perf_counter, lambda: time.time_ns() / 1e9,
              lambda: datetime.now().timestamp(), lambda: datetime.now(timezone.utc).timestamp(),
              lambda: time.mktime(time.localtime())]
    before = [clock() for clock in clocks]
    sleep(3600)
    send("elapsed", [round(clock() - start) for clock, start in zip(clocks, before)])
    send("distinct", time.time_ns() != time.time_ns())
    send("instance", isinstance(datetime.max, datetime))


def on_random():
    values = [random.random(), random.Random().random(), random.SystemRandom().random(),
              uuid.uuid4(), uuid.uuid1(), os.urandom(8), secrets.token_hex(8), os.getpid(),
              time.time()]
    random.seed()
    for value in [*values, random.random()]:
        send("random", str(value))


def on_order():
    async def tasks():
        done, _ = await asyncio.wait([asyncio.ensure_future(asyncio.sleep(0, i)) for i in range(30)])
        return [task.result() for task in done]

    send("order", [list(set("abcdefghij")), asyncio.run(tasks()), threading.get_ident()])


def on_timer():
    threading.Timer(0.25, send, ["fired"]).start()
    cancelled = threading.Timer(0.1, send, ["cancelled"])
    cancelled.start()
    cancelled.cancel()


def on_locks():
    def hold(lock, name):
        with lock:
            sleep(0.01)
            send(name)

    for lock in threading.Lock(), threading.RLock(), threading.Semaphore():
        threads = [spawn(hold, lock, name) for name in "ab"]
        sleep(0.001)
        send("timeout", lock.acquire(timeout=0.002))
        for thread in threads:
            thread.join()


def on_signals():
    condition, event, items, lock = threading.Condition(), threading.Event(), queue.Queue(), threading.Lock()

    def later():
        sleep(0.01)
        with condition:
            condition.notify()
        for action in event.set, lambda: items.put(7), lock.release:
            sleep(0.01)
            action()

    spawn(later)
    with condition, condition:
        send("condition", condition.wait(1))
    send("event", event.wait())
    send("queue", items.get())
    lock.acquire()
    send("lock", lock.acquire())
    send("timeout", threading.Event().wait(0.5))


def on_futures():
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        futures = [pool.submit(lambda n=n: sleep(n / 100) or n) for n in (5, 1, 2)]
        for future in concurrent.futures.as_completed(futures, timeout=1):
            send("done", future.result())


def on_asyncio():
    async def main():
        try:
            await asyncio.wait_for(asyncio.sleep(9), 0.1)
        except asyncio.TimeoutError:
            send("timeout")
        await asyncio.get_running_loop().run_in_executor(None, sleep, 0.1)
        send("executor")

    asyncio.run(main())


def poll_until_deadline(pause):
    deadline = time.time() + 1
    while time.time() < deadline:
        pause()
    send("deadline")


def on_poll_clock():
    spawn(poll_until_deadline, lambda: None)


def on_poll_lock():
    spawn(poll_until_deadline, lambda: queue.Queue().empty())


def on_poll_select():
    poll_until_deadline(lambda: select.select([sys.stdin], [], [], 0))


def on_poll_sleep():
    poll_until_deadline(lambda: sleep(0.001))


def on_readings():
    start, count = time.monotonic(), 0
    while time.monotonic() < start + 0.002:
        count += 1
    send("readings", count)


def on_resend():
    while not select.select([sys.stdin], [], [], 0)[0]:
        send("again")


def on_count_sleeps():
    for _ in range(200):
        sleep(0.001)
    send("counted")


def on_prints():
    print("plain")
    print(json.dumps({"dest": "n1", "body": {}}), file=sys.stderr)
    print(json.dumps({"wake": 1}))
    logging.warning("logged")
    os.write(2, b"raw\n")
    sys.stdout.buffer.write("é\n".encode())
    print("x" * 5000)


def on_file():
    send("exists", os.path.exists("state"))
    open("state", "w").close()


def on_thread_raises():
    spawn(lambda: 1 / 0).join()
    send("alive")


def on_raises():
    json.loads("{")  # at:raises


def on_exit():
    sys.exit(3)  # at:exit


def on_relock():
    lock = threading.Lock()
    with lock:
        with lock:  # at:relock
            pass


def on_cycle():
    def both(first, second):
        with first:
            sleep(0.01)
            with second:  # at:cycle
                pass

    a, b = threading.Lock(), threading.RLock()
    spawn(both, a, b)
    spawn(both, b, a)


def on_stuck():
    threading.Event().wait()  # at:stuck


def on_busy():
    while True: json.dumps(1)  # at:busy


def on_spin():
    spawn(on_busy)


def on_memory():
    hoard = []
    while True: hoard.append(b"x" * 100_000)  # at:memory


def on_flood():
    while True:
        print("x" * 1000)  # at:flood


def on_socket():
    socket.socket().bind(("127.0.0.1", 0))  # at:socket


def on_killed():
    import signal
    signal.raise_signal(signal.SIGTERM)


def each(read):
    while True:
        handle(read())


def read_select():
    while True:
        if select.select([sys.stdin], [], [], 0)[0]:
            handle(sys.stdin.readline())


def read_selector():
    selector = selectors.DefaultSelector()
    selector.register(sys.stdin, selectors.EVENT_READ)
    each(lambda: selector.select() and sys.stdin.readline())


def read_nonblocking():
    os.set_blocking(0, False)
    while True:
        line = sys.stdin.readline()
        if line:
            handle(line)


async def read_executor():
    while True:
        handle(await asyncio.get_running_loop().run_in_executor(None, sys.stdin.readline))


async def read_pipe():
    loop, reader = asyncio.get_running_loop(), asyncio.StreamReader()
    await loop.connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
    transport, _ = await loop.connect_write_pipe(asyncio.Protocol, sys.stdout)
    global print
    print = lambda text, flush: transport.write(text.encode() + b"\n")
    async for line in reader:
        handle(line)


readers = {
    "iterate": lambda: [handle(line) for line in sys.stdin],
    "input": lambda: each(input),
    "buffer": lambda: each(sys.stdin.buffer.readline),
    "wrapper": lambda: each(io.TextIOWrapper(sys.stdin.buffer, encoding="utf-8").readline),
    "open": lambda: each(open(0).readline),
    "fileinput": lambda: [handle(line) for line in fileinput.input("-")],
    "select": read_select,
    "selector": read_selector,
    "nonblocking": read_nonblocking,
    "thread": lambda: threading.Thread(target=each, args=[sys.stdin.readline]).start(),
    "executor": lambda: asyncio.run(read_executor()),
    "pipe": lambda: asyncio.run(read_pipe()),
}
readers[sys.argv[1]]()
