"""Tests keys whose value is a TOML table with freely chosen keys (MapOf)."""

from __future__ import annotations

import tomllib
from pathlib import Path
from typing import Any

import jsonschema
import pytest
from helpers import workstation

from pvegen.comparison import variants
from pvegen.comparison.key_changes import find_description_changes
from pvegen.describe.load import load_description
from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import declare_toml_key
from pvegen.describe.model.description import Description
from pvegen.describe.writing.commented_toml import dump_commented_toml
from pvegen.describe.writing.expanded import expand_description
from pvegen.describe.writing.json_schema import build_json_schema
from pvegen.output.manifest import hash_description

NAME = kinds.make_regex_value_type("name", "[a-z.]+", error_name="invalid_domain")
KEY = declare_toml_key(
    kinds.MapOf(NAME, kinds.make_integer_value_type(0, 99)),
    "Numbers.",
    applied_to="nowhere",
    example='{ "a.b" = 1 }',
    default=None,
)
CLUSTER = workstation.describe_small_cluster()


@pytest.fixture(autouse=True)
def add_the_key(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(Description.KEYS, "numbers", KEY)


def load_view(folder: Path, lines: str) -> Any:
    return workstation.load_view_from_text(f"{CLUSTER}[numbers]\n{lines}\n", folder)


def test_order_and_quotes_of_the_keys_do_not_matter(tmp_path: Path) -> None:
    quoted, dotted = load_view(tmp_path, '"a.b" = 1\nc = 2'), load_view(tmp_path, "c = 2\na.b = 1")
    assert [*dotted.description.numbers.items()] == [("a.b", 1), ("c", 2)]
    assert hash_description(quoted) == hash_description(dotted) != hash_description(load_view(tmp_path, "c = 2"))


@pytest.mark.parametrize(
    ("lines", "errors"),
    [
        ("a = 1\nB = 2", [("PVE203", ("numbers", "B"))]),
        ("a.b = 100\nc = true", [("PVE113", ("numbers", "a", "b")), ("PVE104", ("numbers", "c"))]),
        ('"a.b" = 1\na.b = 2', [("PVE119", ("numbers", "a", "b"))]),
        ("a = {}", [("PVE117", ("numbers", "a"))]),
    ],
)
def test_each_error_is_reported_at_its_entry(tmp_path: Path, lines: str, errors: list[Any]) -> None:
    path = tmp_path / "cluster.toml"
    path.write_text(f"{CLUSTER}[numbers]\n{lines}\n", "utf-8")
    assert [(error.code, error.path) for error in load_description(path).diagnostics] == errors


def test_a_value_that_is_not_a_table_is_an_error(tmp_path: Path) -> None:
    path = tmp_path / "cluster.toml"
    path.write_text(f"numbers = 1\n{CLUSTER}", "utf-8")
    assert [error.code for error in load_description(path).diagnostics] == ["PVE104"]


def test_show_prints_a_description_with_the_same_entries(tmp_path: Path) -> None:
    expanded = expand_description(load_view(tmp_path, "a.b = 1"))
    assert tomllib.loads(dump_commented_toml(expanded.data, expanded.notes))["numbers"] == {"a.b": 1}


def test_the_schema_checks_the_values() -> None:
    validator = jsonschema.Draft202012Validator(build_json_schema()["properties"]["numbers"])
    assert validator.is_valid({"a.b": 1, "c": {"d": 2}}) and not validator.is_valid({"a": 100})


def test_trace_varies_each_entry_and_diff_finds_the_change(tmp_path: Path) -> None:
    description = load_view(tmp_path, "a = 1\nb = 5").description
    [leaf] = [leaf for leaf in variants.list_leaf_keys(description) if leaf.path == ("numbers",)]
    changed = list(variants.generate_description_variants(description, leaf))
    assert [dict(one.numbers) for one in changed] == [{"a": 2, "b": 5}, {"a": 1, "b": 6}]  # type: ignore[attr-defined]
    assert [change.key for change in find_description_changes(description, changed[0])] == ["numbers"]
