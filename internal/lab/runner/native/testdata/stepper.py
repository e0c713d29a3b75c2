"""Implements the step protocol. The type of a message selects the reply."""

import json
import sys
import time

first = None
for line in sys.stdin:
    request = json.loads(line)
    first = first or request
    reply = {"wake": None, "messages": []}

    def send(kind, value=None):
        reply["messages"].append({"src": "n0", "dest": "c1", "body": {"type": kind, "value": value}})

    if not request["messages"]:
        send("woken", request["time"])
    for message in request["messages"]:
        kind = message["body"]["type"]
        if kind == "init":
            send("init_ok")
        elif kind == "boot":
            send("boot", [str(first["seed"]), first.get("disk")])
        elif kind == "timer":
            reply["wake"] = request["time"] + 5000
        elif kind == "save":
            reply["disk"] = "é\n"
        elif kind == "erase":
            reply["disk"] = ""
        elif kind == "prints":
            print("plain")
            print('{"other": 1}')
            print('{"dest": "c1", "body": {"type": "direct"}}')
            print("error\n" * 20_000, end="", file=sys.stderr, flush=True)
            reply["prints"] = ["listed"]
        elif kind == "past":
            reply["wake"] = request["time"]
        elif kind == "mistyped":
            reply["disk"] = 5
        elif kind == "headless":
            reply["messages"] = [{"type": "x"}]
        elif kind == "silent":
            time.sleep(3600)
        elif kind == "raises":
            json.loads("{")  # at:raises
        while kind == "busy":
            pass
        while kind == "flood":
            print("x" * 1000, end="")
    print(json.dumps(reply), flush=True)
