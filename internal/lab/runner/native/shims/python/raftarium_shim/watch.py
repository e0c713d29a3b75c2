"""Detects the changes of the server's variables.

The watched values form a tree, with a node for each list, dict, set and object. The check after
each statement must be fast, so it only tests whether all of them still refer to the same objects.
The garbage collector lists those references in one call.
"""

from __future__ import annotations

from gc import get_referents
from operator import is_
from typing import Any, Callable, Dict

from . import values

MAX_DEPTH = 5  # fields and indexes in the name of a variable
MAX_NODES = 10_000
# Only this many elements at the end of a list are checked for changes inside them. The replacement
# of an element is detected at any position.
ACTIVE_ELEMENTS = 64

Change = Dict[str, Any]  # a step.Change
Reader = Callable[[Any], "values.Contents | None"]


def _same(a: list[Any], b: list[Any]) -> bool:
    return len(a) == len(b) and all(map(is_, a, b))


class Node:
    """A value that has parts, as it was last read."""

    def __init__(self, name: str, value: Any, parent: Node | None, read: Reader) -> None:
        self.name, self.value, self.read = name, value, read
        self.ancestors: tuple[int, ...] = (*parent.ancestors, id(value)) if parent else (id(value),)
        self.holders: list[Any] = []
        self.referents: list[Any] = []
        self.variables: dict[tuple[str, bool], str] = {}  # by step.Change's Name and Length
        self.children: dict[str, Node] = {}
        self.active: list[Node] = []  # the children that are checked for changes


class Watcher:
    """Holds the tree of watched values."""

    def __init__(self) -> None:
        self.roots: list[Node] = []
        self.work = 0  # roughly the microseconds spent, but the same in every run
        self._size = 0
        self._holders: list[Any] = []
        self._referents: list[Any] = []
        self._before: dict[tuple[str, bool], str] = {}  # old values of the reread variables
        self._after: dict[tuple[str, bool], str] = {}
        self.has_new_roots = False  # all nodes must then be read again

    def add(self, name: str, value: Any, read: Reader = values.contents) -> Node:
        """Watches a value. The names of its variables start with name."""
        self.roots.append(Node(name, value, None, read))
        self._size += 1
        self.has_new_roots = True
        return self.roots[-1]

    def remove(self, root: Node) -> None:
        self.roots.remove(root)
        self._drop(root)
        self.has_new_roots = True

    def watched(self) -> set[int]:
        """Returns the IDs of all watched values, after reading the new roots."""
        self._refresh_all()
        found, nodes = set(), list(self.roots)
        while nodes:
            node = nodes.pop()
            found.add(id(node.value))
            nodes += node.children.values()
        return found

    def changes(self, thorough: bool = False) -> list[Change]:
        """Returns the changes since the last call.

        Unless thorough is set, it may miss changes in the length of a very long list.
        """
        self.work += len(self._referents) // 32
        thorough = thorough or self.has_new_roots
        if thorough or not _same(get_referents(*self._holders), self._referents):
            self._refresh_all()
        if not self._before and not self._after:
            return []
        before, after, self._before, self._after = self._before, self._after, {}, {}
        changes = []
        for key in {**after, **before}:
            old, new = before.get(key, ""), after.get(key, "")
            if old != new:
                changes.append({"name": key[0], "length": key[1], "old": old, "new": new})
        return changes

    def _refresh_all(self) -> None:
        self._holders = []
        for root in self.roots:
            self._refresh(root)
        self.has_new_roots = False
        self._referents = get_referents(*self._holders)

    def _refresh(self, node: Node) -> None:
        self.work += 2
        holders = node.holders
        if self.has_new_roots or not holders or not _same(get_referents(*holders), node.referents):
            self._read(node, node.read(node.value))
        self._holders += node.holders
        for child in node.active:
            self._refresh(child)

    def _read(self, node: Node, contents: values.Contents | None) -> None:
        parts, length, node.holders = contents or values.Contents([], None, [])
        node.referents = get_referents(*node.holders)
        self.work += 4 + 2 * len(parts)
        self._forget(node)
        # A dict inside a list is a record, such as a log entry, and its length means nothing.
        if length is not None and not ("[" in node.name and issubclass(type(node.value), dict)):
            node.variables[node.name, True] = str(length)
        old, node.children = node.children, {}
        new = []
        for suffix, value in parts:
            name = node.name + suffix if node.name else suffix.lstrip(".")
            if (text := values.scalar(value)) is not None:
                node.variables[name, False] = text
            elif id(value) in node.ancestors or any(value is root.value for root in self.roots):
                continue
            elif name in old and old[name].value is value:
                node.children[name] = old.pop(name)
            elif len(node.ancestors) < MAX_DEPTH:
                new.append((name, value))
        for child in old.values():
            self._drop(child)
        self._after.update(node.variables)
        for name, value in new:
            if self._size < MAX_NODES and (inner := values.contents(value)):
                self._size += 1
                node.children[name] = Node(name, value, node, values.contents)
                self._read(node.children[name], inner)
        node.active = list(node.children.values())
        if length is not None:
            del node.active[:-ACTIVE_ELEMENTS]

    def _forget(self, node: Node) -> None:
        for key, text in node.variables.items():
            if self._after.pop(key, None) is None:
                self._before[key] = text
        node.variables = {}

    def _drop(self, node: Node) -> None:
        self._size -= 1
        self._forget(node)
        for child in node.children.values():
            self._drop(child)
