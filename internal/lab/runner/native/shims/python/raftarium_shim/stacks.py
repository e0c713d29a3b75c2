"""Finds the user's frames in stack traces, and reports failures with them."""

from __future__ import annotations

import linecache
import os
import sys
import traceback
from types import FrameType
from typing import Iterable, NoReturn

from .link import link

STANDARD_LIBRARY = os.path.dirname(os.__file__) + os.sep
SHIM = os.path.dirname(os.path.dirname(__file__)) + os.sep
MAX_FRAMES = 12


def is_installed(path: str) -> bool:
    """Reports whether a file belongs to a third-party package."""
    return "site-packages" in path or "dist-packages" in path


def is_users(path: str) -> bool:
    return not path.startswith((STANDARD_LIBRARY, SHIM, "<")) and not is_installed(path)


def describe(frames: Iterable[tuple[FrameType, int]]) -> tuple[str, str]:
    """Returns the innermost user code location and a traceback. frames is outermost first."""
    where, lines = "", []
    for frame, number in frames:
        path = frame.f_code.co_filename
        if is_users(path):
            number = number or frame.f_code.co_firstlineno  # some jumps have no line
            where = f"{os.path.basename(path)}:{number}"
            source = linecache.getline(path, number).strip()
            lines.append(f'  File "{path}", line {number}, in {frame.f_code.co_name}\n    {source}')
    return where, "\n".join(lines[-MAX_FRAMES:])


def describe_thread(ident: int | None = None) -> tuple[str, str]:
    """Describes the stack of the real thread with this identifier, or of the calling thread."""
    frame = sys._getframe() if ident is None else sys._current_frames().get(ident)
    return describe(reversed(list(traceback.walk_stack(frame)))) if frame else ("", "")


def fail_here(kind: str, text: str) -> NoReturn:
    link.fail(kind, text, *describe_thread())


def unsupported(feature: str) -> NoReturn:
    """Reports that the program needs real time. feature is a phrase such as "a socket"."""
    fail_here("unsupported", feature)


def fail_with(error: BaseException) -> NoReturn:
    """Reports an uncaught exception."""
    where, trace = describe(traceback.walk_tb(error.__traceback__))
    text = f"{type(error).__name__}: {error}" if str(error) else type(error).__name__
    kind = "memory" if isinstance(error, MemoryError) else "panic"
    link.fail(kind, text, where, f"Traceback (most recent call last):\n{trace}\n{text}")


def loaded_modules() -> dict[str, list[str]]:
    """Lists the standard modules and the user's files that the program has imported."""
    modules, files = [], []
    for name, module in list(sys.modules.items()):
        path = getattr(module, "__file__", None)
        if not isinstance(path, str):
            continue
        if is_users(path):
            files.append(path)
        elif path.startswith(STANDARD_LIBRARY) and not is_installed(path):
            modules.append(name)
    return {"modules": modules, "files": files}
