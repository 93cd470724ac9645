"""Tests that share what is dear to make run on one worker (--dist loadgroup), or each worker would make it."""

from __future__ import annotations

import pytest


def group(item: pytest.Item) -> str:
    """What the test shares first of all: a fixture of its module's, with its parameter; "" where there is none."""
    known = item._fixtureinfo.name2fixturedefs  # type: ignore[attr-defined]
    variant = getattr(item, "callspec", None)
    for name in getattr(item, "fixturenames", ()):
        if name in known and known[name][-1].scope == "module":
            value = variant.params.get(name, "") if variant else ""
            which = value if isinstance(value, str) else variant.indices[name]
            return f"{item.path.stem}-{name}-{which}".rstrip("-")
    return ""


def keep_together(items: list[pytest.Item]) -> None:
    """Gives each such test its group, unless it states one itself."""
    for item in items:
        if not item.get_closest_marker("xdist_group") and (name := group(item)):
            item.add_marker(pytest.mark.xdist_group(name))
