"""Reads the program's values without running any of its code.

Only the methods of built-in types are called, so properties, __getattr__, __eq__ and __repr__
never run. Objects of the standard library and of packages, such as locks and queues, are ignored.

docs/step-protocol.md lists the limits on what is recorded. The shim for Node.js has the same ones.
"""

from __future__ import annotations

import collections
import enum
import json
import math
import re
import sys
from types import (
    FunctionType,
    GetSetDescriptorType,
    MemberDescriptorType,
    MethodType,
    ModuleType,
    SimpleNamespace,
)
from typing import Any, Iterable, NamedTuple

from . import stacks

MAX_TEXT = 60  # characters of a string
MAX_ELEMENTS = 4096  # of a longer list, only the length is recorded
MAX_KEYS = 64  # of a larger dict or set, only the length is recorded

_FIELD_NAME = re.compile(r"(?![nc]\d+$)[^\W\d]\w*$")  # n1 and c1 are Maelstrom's node names
_class_dict = vars(type)["__dict__"].__get__
_class_bases = vars(type)["__mro__"].__get__


class Contents(NamedTuple):
    """The parts of a list, dict, set or object."""

    parts: list[tuple[str, Any]]  # the suffix of each part's name, such as "[2]", and its value
    length: int | None  # None for an object
    holders: list[Any]  # the objects that refer to the parts; empty if there are too many parts


def scalar(value: Any) -> str | None:
    """Formats a value as step.Change requires. Returns None if it is not a scalar."""
    kind = type(value)
    if value is None:
        return "None"
    if kind is bool:
        return "true" if value else "false"
    if kind is not int and kind is not str and issubclass(kind, enum.Enum):
        return scalar(attributes(value)[0].get("_name_"))
    if issubclass(kind, int):
        return int.__repr__(value) if int.bit_length(value) <= 128 else None
    if issubclass(kind, float):
        text = float.__repr__(value)
        return text if math.isfinite(value) else json.dumps(text)
    if issubclass(kind, str):
        text = str.__getitem__(value, slice(MAX_TEXT + 1))
        return json.dumps(text if len(text) <= MAX_TEXT else text[:-1] + "…", ensure_ascii=False)
    return None


def is_users_module(module: Any) -> bool:
    path = vars(module).get("__file__") if type(module) is ModuleType else None
    return isinstance(path, str) and stacks.is_users(path)


def is_users_class(kind: type) -> bool:
    name = _class_dict(kind).get("__module__")
    return type(name) is str and is_users_module(sys.modules.get(name))


def class_members(kind: type) -> dict[str, Any]:
    """Returns what a class defines or inherits from the user's other classes."""
    members: dict[str, Any] = {}
    for base in reversed(_class_bases(kind)):
        if is_users_class(base):
            members.update(_class_dict(base))
    return members


def attributes(value: Any) -> tuple[dict[str, Any], list[Any]]:
    """Returns an object's attributes, including class-level defaults, and their holders."""
    found, holders = {}, [value]
    for name, member in class_members(type(value)).items():
        if type(member) is MemberDescriptorType:  # a slot
            try:
                found[name] = member.__get__(value)
            except AttributeError:
                continue
        elif not name.isupper() and not name.startswith("_"):
            found[name] = member
    for base in _class_bases(type(value)):
        member = _class_dict(base).get("__dict__")
        if type(member) is GetSetDescriptorType or type(member) is MemberDescriptorType:
            holders.append(member.__get__(value))
            found.update(item for item in dict.items(holders[1]) if type(item[0]) is str)
            break
    return found, holders


def is_message(value: Any, *keys: str) -> bool:
    """Reports whether a value is a dict that has all of these keys."""
    return type(value) is dict and {k for k in value if type(k) is str}.issuperset(keys)


def _keyed(items: Iterable[tuple[Any, Any]], fields: bool) -> list[tuple[str, Any]]:
    parts = []
    for key, value in items:
        if fields and type(key) is str and len(key) <= MAX_TEXT and _FIELD_NAME.match(key):
            parts.append(("." + key, value))
        elif (text := scalar(key)) is not None:
            parts.append((f"[{text}]", value))
    return parts


def _sequence(value: Any, base: Any) -> Contents | None:
    length = base.__len__(value)
    if length > MAX_ELEMENTS:
        return Contents([], length, [])
    elements = list(base.__iter__(value))
    if base is tuple:
        if any(type(e) is FunctionType or type(e) is MethodType for e in elements):
            return None  # a callback with its arguments
        for kind in _class_bases(type(value)):
            if type(fields := _class_dict(kind).get("_fields")) is tuple:
                return Contents(_keyed(zip(fields, elements), True), None, [value])
    return Contents([(f"[{i}]", e) for i, e in enumerate(elements)], length, [value])


def contents(value: Any) -> Contents | None:
    """Returns the parts of a value, or None if the value is not part of the server's state."""
    kind = type(value)
    base: Any
    for base in (list, tuple, collections.deque):
        if issubclass(kind, base):
            return _sequence(value, base)
    for base in (dict, set, frozenset):
        if not issubclass(kind, base):
            continue
        if (length := base.__len__(value)) > MAX_KEYS:
            return Contents([], length, [])
        if base is not dict:
            members = _keyed(((e, True) for e in base.__iter__(value)), False)
            return Contents(sorted(members), length, [value])
        if is_message(value, "dest", "body"):
            return None
        return Contents(_keyed(dict.items(value), True), length, [value])
    if kind is not SimpleNamespace and (issubclass(kind, type) or not is_users_class(kind)):
        return None
    found, holders = attributes(value)
    hidden = ("__", "_raftarium")
    parts = [("." + name, v) for name, v in found.items() if not name.startswith(hidden)]
    return Contents(parts, None, holders)
