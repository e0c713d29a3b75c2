"""Runs an unchanged Maelstrom program in virtual time.

The shim replaces the parts of the standard library that wait, read the clock or produce random
numbers. The program's threads are real threads, but only one runs at a time (see scheduler). When
all of them wait, the shim replies to the lab and reads the next step (see link).
"""


def patch(target: object, **replacements: object) -> None:
    """Replaces attributes of a module or class, skipping any that this Python version lacks."""
    for name, value in replacements.items():
        if hasattr(target, name):
            setattr(target, name, value)
