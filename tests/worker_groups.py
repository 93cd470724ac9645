"""Keeps tests that share an expensive fixture on one worker (--dist loadgroup), so that it is set up only once."""

from __future__ import annotations

import pytest


def get_group_name(item: pytest.Item) -> str:
    """Returns a name for the test's first module-scoped fixture and its parameter, or "" if it has none."""
    definitions = item._fixtureinfo.name2fixturedefs  # type: ignore[attr-defined]
    variant = getattr(item, "callspec", None)
    for name in getattr(item, "fixturenames", ()):
        if name in definitions and definitions[name][-1].scope == "module":
            value = variant.params.get(name, "") if variant else ""
            parameter = value if isinstance(value, str) else variant.indices[name]
            return f"{item.path.stem}-{name}-{parameter}".rstrip("-")
    return ""


def assign_groups(items: list[pytest.Item]) -> None:
    """Marks each such test with its group, unless it declares one."""
    for item in items:
        if not item.get_closest_marker("xdist_group") and (name := get_group_name(item)):
            item.add_marker(pytest.mark.xdist_group(name))
