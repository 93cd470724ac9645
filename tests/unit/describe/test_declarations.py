"""Tests the facts that are declared beside a key or a step."""

from __future__ import annotations

from pvegen.comparison import variants
from pvegen.comparison.risks import load_risks
from pvegen.describe.model.lookup import list_tables
from pvegen.shell.steps import load_step_metadata

KEYS = {f"{header} {name}": key for header, table, _ in list_tables() for name, key in table.KEYS.items()}


def test_trace_finds_another_value_for_every_key_from_its_example() -> None:
    without = set()
    for name, key in KEYS.items():
        if not isinstance(key.kind, type):
            [first] = variants.list_alternative_values(variants.Leaf((), key, None))
            if not variants.list_alternative_values(variants.Leaf((), key, first)):
                without.add(name)
    # These keys have only one valid value.
    assert without == {"[[sdn.dns]] type", "[[sdn.zone]] dhcp", "[[realm]] tfa_type"}


def test_every_declared_risk_exists() -> None:
    assert {key.risk for key in KEYS.values()} - {""} <= load_risks().keys()


def test_each_risk_is_declared_once_and_has_its_own_rank() -> None:
    declared = [risk for step in load_step_metadata().values() for risk in step.risks]
    assert len(dict(declared)) == len(declared) and set(declared) <= set(load_risks().items())
    assert len({risk.rank for risk in load_risks().values()}) == len(load_risks())
