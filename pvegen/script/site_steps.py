"""The interface between a node script and the steps that a description adds with [[step]]."""

from __future__ import annotations

from functools import cache
from pathlib import Path

STEP_PREFIX = "site-"
"""The start of their names in a script. No built-in step has it."""
SNIPPET = "site"
"""The template that renders all of them."""


@cache
def list_documented_functions() -> tuple[str, ...]:
    """Returns the names of the shell functions that they may call.

    These are promised for good. Any other function is private, even if a built-in step calls it.
    """
    return tuple(Path(__file__).with_name("documented_functions.txt").read_text("utf-8").split())
