"""The scripts of pvegen 0.5.0 and earlier do not mark a missing secret. Its failed test point suggests a command."""

from __future__ import annotations

import re


def list_failed_test_points(tap: str) -> list[str]:
    """Return the "not ok" lines, without TAP's escapes."""
    lines = re.findall(r"^ *not ok .*", tap, re.MULTILINE)
    return [re.sub(r"\\([\\#])", r"\1", line) for line in lines]
