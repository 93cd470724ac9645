"""The JSON Schema accepts valid descriptions and rejects those with the wrong structure."""

from __future__ import annotations

import tomllib
from functools import cache
from pathlib import Path

import pytest
from jsonschema import Draft202012Validator  # type: ignore[import-untyped]

from pvegen import targets
from pvegen.describe.model import kinds
from pvegen.describe.writing.json_schema import build_json_schema

ROOT = Path(__file__).parents[3]
ERROR_CASES = ROOT / "tests" / "errors"
SHAPE = (
    "type_",
    "unknown_key",
    "key_in_the_wrong_table",
    "nic_for_nics",
    "required_",
    "double_brackets",
    "table_for_",
    "no_nodes",
    "cluster_table_missing",
    "choice_",
    "integer_",
    "format_",
    "bond_without_nics",
    "list_item_twice",
    "value_cluster_name",
    "value_node_name",
    "value_nic_name",
    "value_bond_name",
    "value_bridge_name",
    "value_vlan_id",
    "value_mtu",
    "character_",
    "target_misspelt",
    "target_unknown",
    "value_address",
    "value_prefix",
    "value_other_ip",
    "value_name_server",
    "value_ntp_server",
    "value_target_name",
)
# For JSON Schema 1500.0 is an integer, and it does not look into the tables that a dotted key of [sysctl] creates.
WRONG = sorted(
    path
    for path in ERROR_CASES.glob("*.toml")
    if path.name.startswith(SHAPE) and path.stem not in ("type_integer_is_no_float", "type_in_a_map")
)
RIGHT = [
    *sorted((ROOT / "examples").glob("*.toml")), *sorted(ERROR_CASES.glob("warning_*.toml")),
    *sorted((ROOT / "tests" / "fixtures" / "descriptions").glob("*.toml")),
]  # fmt: skip
KINDS = [kind for kind in vars(kinds).values() if isinstance(kind, kinds.Kind) and kind.base == "string"]
TEXTS = [
    "10.0.0.1",
    "10.0.0.1/24",
    "10.0.0.1/024",
    "10.0.0.1/33",
    "10.0.0.256",
    "10.0.0.0/255.255.255.0",
    "fd00::1",
    "fd00::1/64",
    "fd00::1/129",
    "FD00:0:0:0:0:0:0:1",
    "::",
    "::1",
    "1::",
    "::ffff:10.0.0.1",
    "::ffff:10.0.0.1/96",
    "0:0:0:0:0:0:10.0.0.1",
    "10.0.0.0/24",
    "10.0.0.0",
    "fd00::/64",
    "keep",
    "pve1.example.org",
    "x:y",
]


@cache
def build_validator() -> Draft202012Validator:
    return Draft202012Validator(build_json_schema())


def is_valid(path: Path) -> bool:
    return bool(build_validator().is_valid(tomllib.loads(path.read_text("utf-8"))))


@pytest.mark.parametrize("kind", KINDS, ids=lambda kind: kind.name)
def test_schema_accepts_every_string_that_the_parser_accepts(kind: kinds.Kind) -> None:
    taken = Draft202012Validator(kind.schema)
    for text in TEXTS:
        try:
            kind.parse(text)
        except kinds.InvalidValue:
            continue
        assert taken.is_valid(text), text


def test_schema_lists_the_built_in_targets() -> None:
    assert (
        build_json_schema()["properties"]["cluster"]["properties"]["target"]["enum"]
        == targets.list_builtin_target_names()
    )


@pytest.mark.not_quick
def test_schema_is_a_valid_json_schema() -> None:
    Draft202012Validator.check_schema(build_json_schema())


@pytest.mark.parametrize("path", RIGHT, ids=lambda path: path.stem)
def test_valid_descriptions_pass_the_schema(path: Path) -> None:
    assert is_valid(path)


@pytest.mark.parametrize("path", WRONG, ids=lambda path: path.stem)
def test_malformed_descriptions_fail_the_schema(path: Path) -> None:
    assert not is_valid(path)
