"""Tests that each table's declaration is complete. tests/scripts/compose/test_deletions.py runs the undo that it claims."""

from __future__ import annotations

import pkgutil

import pytest
from helpers import workstation
from helpers.apt_repository_support import build_script
from helpers.deletion_support import UNDONE, describe_node

from pvegen import tables
from pvegen.comparison.dropped_host import list_dropped_host_entries
from pvegen.compose import plan_node_scripts
from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.views import View
from pvegen.describe.load import load_description_text
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.description import Description, Ssh
from pvegen.describe.model.node import Node
from pvegen.tables import TABLES, list_undo_steps
from pvegen.tables.declaration import load_declaration
from pvegen.tables.keys import Deletion, TableKeys, list_key_paths
from pvegen.targets import get_builtin_targets, load_builtin_target

KEY = (workstation.ROOT / "tests/unit/files/vendor.asc").read_bytes()
PREFIXES = {Description: "", Node: "node.", Ssh: "ssh."}
each_table = pytest.mark.parametrize("table", TABLES, ids=lambda table: table.__module__.rpartition(".")[2])
each_undone_key = pytest.mark.parametrize("deletion", UNDONE, ids=lambda deletion: deletion.key)


def load_node(*deletions: Deletion) -> View:
    loaded = load_description_text("cluster.toml", describe_node(deletions), read_source=lambda _: KEY)
    assert loaded.view is not None, [str(error) for error in loaded.diagnostics]
    return loaded.view


def list_step_names(view: View) -> set[str]:
    return {step.name for step in plan_node_scripts(view, load_builtin_target("pve-9"))[0].steps}


def get_inner_table(table: type[Table], path: str) -> type[Table] | None:
    """Returns the table at a dotted path, or None for a key with a value. Raises KeyError for an unknown key."""
    name, _, rest = path.partition(".")
    kind = table.KEYS[name].kind
    inner = kind if isinstance(kind, type) else None
    return get_inner_table(inner, rest) if inner and rest else inner


def has_deletion(path: str, keys: set[str]) -> bool:
    """Returns whether a deletion covers the key, the cluster-wide key of the same name, or each key inside it."""
    if keys & {path, path.removeprefix("node.")}:
        return True
    inner = get_inner_table(Description, path)
    return inner is not None and all(has_deletion(f"{path}.{name}", keys) for name in inner.KEYS)


def test_every_table_package_is_in_the_list() -> None:
    modules = {f"{tables.__name__}.{module.name}" for module in pkgutil.iter_modules(tables.__path__) if module.ispkg}
    assert modules == {table.__module__ for table in TABLES}


@each_table
def test_every_key_declares_what_its_deletion_does(table: type[TableKeys]) -> None:
    keys = {deletion.key for deletion in table.OUTLINE.deletions}
    assert [path for path in list_key_paths(table) if not has_deletion(path, keys)] == []


@each_table
def test_declared_keys_exist(table: type[TableKeys]) -> None:
    for path in (*list_key_paths(table), *table.OUTLINE.also_used_by, *(one.key for one in table.OUTLINE.deletions)):
        get_inner_table(Description, path)


@each_table
def test_a_table_has_undo_steps_exactly_if_it_claims_an_undo(table: type[TableKeys]) -> None:
    claims_undo = any(deletion.fate in ("undone", "confirmed") for deletion in table.OUTLINE.deletions)
    assert bool(table.OUTLINE.undo_steps) == claims_undo
    assert {step.stage for step in table.OUTLINE.undo_steps} <= {one.stage for one in load_declaration(table).planners}


@each_undone_key
def test_the_steps_of_an_undone_key_are_undo_steps(deletion: Deletion) -> None:
    added = list_step_names(load_node(deletion)) - list_step_names(load_node())
    assert added, "the deletion needs an example that adds a step"
    assert added <= {step.name for step in UNDONE[deletion].OUTLINE.undo_steps}


def test_a_script_without_tables_has_every_undo_function() -> None:
    script = build_script(describe_node([]))
    functions = [f"undo_{step.replace('-', '_')}()" for step in list_undo_steps()]
    assert [name for name in functions if f"\n{name} " not in script] == [], "add them to the table's undo.host.sh"


@each_undone_key
def test_a_deleted_entry_is_reported(deletion: Deletion) -> None:
    dropped = list_dropped_host_entries(load_node(deletion), load_node())
    has_entries = deletion.key != "ssh.disable_password_login"
    assert {(one.kind, one.fate) for one in dropped} == ({(deletion.key, "undone")} if has_entries else set())


@each_table
def test_an_unused_table_can_be_skipped(table: type[TableKeys], monkeypatch: pytest.MonkeyPatch) -> None:
    """Without its own keys, a table reports and plans nothing, and reads no other table unless it declares that."""
    loaded = load_description_text("cluster.toml", workstation.describe_small_cluster(target="pve-9"))
    assert loaded.view is not None
    # These undo deletions, so every description uses them.
    assert {next(iter(used.KEYS)) for used in loaded.view.tables} == {"datacenter", "exclusive"}
    if table in loaded.view.tables:
        return
    view, declaration, target = loaded.view, load_declaration(table), load_builtin_target("pve-9")
    context = CheckContext(view, loaded.source, set(), get_builtin_targets())
    read: set[str] = set()

    def record_read(instance: Table, name: str) -> object:
        read.add(f"{PREFIXES.get(type(instance), '?')}{name}")
        return object.__getattribute__(instance, name)

    monkeypatch.setattr(Table, "__getattribute__", record_read, raising=False)
    for check in declaration.checks:
        check(context)
    assert context.diagnostics == []
    for node in view.nodes:
        assert [step for planner in declaration.planners for step in planner.plan(view, target, node)] == []
        assert not declaration.secrets or not list(declaration.secrets.list_names(view, node))
    of_other_tables = {path for other in TABLES if other is not table for path in list_key_paths(other)}
    assert read & of_other_tables <= set(table.OUTLINE.also_used_by)
