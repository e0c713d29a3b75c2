"""Finds the values in which the program keeps the server's state.

These are, with the names that their variables get:

    current_term       an attribute of the server: the object that has a term and a vote
    node.peers         a variable of the script, or one that its nested functions share
    storage.saved      a variable of another of the user's modules
    Node.id            an attribute of any other object that is the only instance of its class

The last kind, and shared variables of functions, are looked for only while the server starts.
"""

from __future__ import annotations

import gc
import re
from functools import partial
from types import CellType, FrameType, FunctionType, ModuleType
from typing import Any

from . import stacks, values
from .watch import Node, Watcher

_TERM = re.compile(r"term$", re.IGNORECASE)
_VOTE = re.compile(r"voted|vote_?for|^_*vote$", re.IGNORECASE)
_CODE = (FunctionType, ModuleType, type)


def _is_state(name: str, value: Any) -> bool:
    """Rejects constants, code, and variables that hold the message that is being handled."""
    if name.startswith("__") or name.isupper() or issubclass(type(value), _CODE):
        return False
    if type(value) is str:
        return not value.startswith("{")
    return not (
        values.is_message(value, "type", "msg_id")
        or values.is_message(value, "type", "in_reply_to")
    )


class Roots:
    """Adds the program's state to a Watcher as the program creates it."""

    def __init__(self, watcher: Watcher) -> None:
        self._watcher = watcher
        self._modules: set[int] = set()
        self._server: Node | None = None
        self._owners: dict[str, str] = {}  # whether the server or the script used a name first
        self._other_classes: set[int] = set()  # classes that are known not to be the server's

    def enter(self, frame: FrameType) -> None:
        """Examines a frame of the user's code that is about to run."""
        code = frame.f_code
        if id(frame.f_globals) not in self._modules:
            self._modules.add(id(frame.f_globals))
            name = str(frame.f_globals.get("__name__"))
            self._watcher.add("" if name == "__main__" else name, frame.f_globals, self._globals)
        if code.co_name == "__init__" and code.co_argcount:
            self._constructs(frame.f_locals.get(code.co_varnames[0]))

    def _globals(self, variables: dict[str, Any]) -> values.Contents:
        parts = []
        is_script = variables.get("__name__") == "__main__"
        for name, value in variables.items():
            if type(name) is str and _is_state(name, value):
                taken = is_script and self._owners.setdefault("." + name, "script") != "script"
                parts.append(("__main__." + name if taken else "." + name, value))
        return values.Contents(parts, None, [variables])

    def _constructs(self, value: Any) -> None:
        """Makes an object the server if its constructor mentions a term and a vote."""
        kind, server = type(value), self._server
        if server:
            if type(server.value) is not kind or server.value is value:
                return
            self._watcher.remove(server)  # the program has replaced its server
        elif id(kind) in self._other_classes:
            return
        init = values.class_members(kind).get("__init__")
        names = init.__code__.co_names if type(init) is FunctionType else ()
        if not any(map(_TERM.search, names)) or not any(map(_VOTE.search, names)):
            self._other_classes.add(id(kind))
            return
        self._server = self._watcher.add("", value, self._attributes)

    def _attributes(self, server: Any) -> values.Contents | None:
        """Reads the server. An attribute that is named like a global variable becomes self.NAME."""
        contents = values.contents(server)
        if contents:
            for i, (suffix, value) in enumerate(contents.parts):
                if self._owners.setdefault(suffix, "server") != "server":
                    contents.parts[i] = ("self" + suffix, value)
        return contents

    def scan(self) -> None:
        """Adds the single instances and the shared variables that no root leads to."""
        instances: dict[int, list[Any]] = {}
        cells: dict[str, dict[int, CellType]] = {}
        for value in gc.get_objects():
            if type(value) is not FunctionType:
                instances.setdefault(id(type(value)), []).append(value)
            elif value.__closure__ and stacks.is_users(value.__code__.co_filename):
                for name, cell in zip(value.__code__.co_freevars, value.__closure__):
                    cells.setdefault(name, {})[id(cell)] = cell
        watched = self._watcher.watched()
        taken = {name for root in self._watcher.roots for name in _top_names(root)}
        for name, shared in cells.items():
            if len(shared) == 1 and name != "self" and name not in taken:
                cell = shared.popitem()[1]
                if id(cell) not in watched:
                    self._watcher.add(name, cell, partial(_cell, name))
        for value, *others in instances.values():
            kind = type(value)
            if others or not values.is_users_class(kind) or values.scalar(value) is not None:
                continue
            name = vars(type)["__name__"].__get__(kind)
            if name not in taken and id(value) not in self._watcher.watched():
                taken.add(name)
                self._watcher.add(name, value)


def _top_names(root: Node) -> list[str]:
    return [root.name] if root.name else [*root.children, *(name for name, _ in root.variables)]


def _cell(name: str, cell: CellType) -> values.Contents:
    parts = [("", value) for value in gc.get_referents(cell) if _is_state(name, value)]
    return values.Contents(parts, None, [cell])
