"""Orders the versions of pvegen."""

import re


def parse_version(version: str) -> tuple[int, ...]:
    """Returns (0, 13, 0) for "0.13.0" or "0.13.0+site1", and () for a text that does not start with a version."""
    numbers = re.match(r"[0-9]{1,9}(?:\.[0-9]{1,9})+", version)
    return tuple(map(int, numbers[0].split("."))) if numbers else ()
