"""Tests the facts that are declared beside a key or a step."""

from __future__ import annotations

from pvegen.comparison import variants
from pvegen.describe.model.lookup import list_tables
from pvegen.script.risks import Risk

KEYS = {f"{header} {name}": key for header, table, _ in list_tables() for name, key in table.KEYS.items()}


def test_trace_finds_another_value_for_every_key_from_its_example() -> None:
    without = set()
    for name, key in KEYS.items():
        if not isinstance(key.kind, type):
            path = (name.split()[-1],)
            [first] = variants.list_alternative_values(variants.Leaf(path, key, None))
            if not variants.list_alternative_values(variants.Leaf(path, key, first)):
                without.add(name)
    # These keys have only one valid value.
    assert without == {"[[sdn.dns]] type", "[[sdn.zone]] dhcp", "[[realm]] tfa_type"}


def test_every_declared_risk_exists() -> None:
    assert {key.risk for key in KEYS.values()} - {None} <= set(Risk)
