"""The engine checks `nodes` and duplicate entries in every table."""

from __future__ import annotations

import tomllib
from typing import Any

import pytest
from helpers import workstation

from pvegen.describe.load import validate_description
from pvegen.describe.model.declarations import REQUIRED, Table
from pvegen.describe.model.lookup import list_tables
from pvegen.document.source import Source
from pvegen.tables import TABLES
from pvegen.tables.declaration import Declaration
from pvegen.tables.keys import owns_path
from pvegen.targets import get_builtin_targets

ARRAYS: dict[str, type[Table]] = {
    header.strip("[]"): kind
    for header, kind, _ in list_tables()
    if header.startswith("[[") and any(owns_path(table, (header.strip("[]"),)) for table in TABLES)
}
# Permissions may overlap. The others are compared by their content, in their tables' checks.
WITHOUT_IDENTITY = {"acl", "firewall.rule", "firewall.group.rule", "node.firewall.rule", "node.acmedomain"}


def list_errors(name: str, *entries: dict[str, Any]) -> list[str]:
    """Returns the errors of a description with these entries, whose required keys have their examples."""
    keys = ARRAYS[name].KEYS
    required = {
        key: one.parse_example() for key, one in keys.items() if one.default is REQUIRED or key == ARRAYS[name].ID_KEY
    }
    owner = data = tomllib.loads(workstation.describe_small_cluster(target="pve-9"))
    data["ceph"] = {"monitors": ["pve1"], "network": "10.0.0.0/24"}
    data["firewall"] = {"management": ["10.0.0.0/24"]}
    *parents, last = name.split(".")
    for part in parents:
        owner = data["node"][0] if part == "node" else owner.setdefault(part, {})
    owner[last] = [required | entry for entry in entries]
    diagnostics = validate_description(Source("", ""), data, get_builtin_targets())[1]
    return [one.error_name for one in diagnostics if not one.is_warning]


@pytest.mark.parametrize("name", sorted(ARRAYS.keys() - WITHOUT_IDENTITY))
def test_a_duplicate_entry_is_an_error(name: str) -> None:
    added = set(list_errors(name, {}, {})) - set(list_errors(name, {}))
    assert len([error for error in added if error.startswith("duplicate_") or name == "node.osd"]) == 1, added


@pytest.mark.parametrize(
    ("name", "scopes", "expected"),
    [
        ("service", [[], ["pve1"], ["pve2", "pve3"]], []),
        ("service", [[], []], ["duplicate_entry"]),
        ("service", [["pve1", "pve2"], ["pve2"]], ["duplicate_entry_for_node"]),
        ("service", [["pve9"]], ["unknown_node"]),
        ("storage", [["pve1"], ["pve2"]], ["duplicate_storage"]),
        ("storage", [["pve9"]], ["unknown_node"]),
        ("sdn.zone", [["pve9"]], ["unknown_node"]),
    ],
)
def test_a_table_needs_no_check_of_its_own(
    name: str, scopes: list[list[str]], expected: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("pvegen.describe.checks.runner.load_declaration", lambda _: Declaration())
    assert list_errors(name, *({"nodes": nodes} if nodes else {} for nodes in scopes)) == expected
