"""Tests that no shell function overwrites a variable of its callers, unless a variables.toml shares it."""

from __future__ import annotations

import tomllib
from functools import cache

import pytest
from helpers.shell_variables import TOP_LEVEL, Overwrite, find_overwrites
from helpers.workstation import ROOT

from pvegen.shell import layout

SHARED = tomllib.loads("\n".join(path.read_text("utf-8") for path in ROOT.glob("snippets/**/variables.toml")))
NODE_FILES = ("script.sh", *layout.list_shell_files("step", "fragment", "runtime", "host", "chapter"))
SCRIPT_FILES = {
    "node": [f"snippets/{path}" for path in NODE_FILES],
    "all_nodes": [
        "snippets/all_nodes.sh",
        "snippets/all_nodes/*.sh",
        "snippets/console/screen.runtime.sh",
        "snippets/console/prompts.runtime.sh",
        "snippets/engine/login.runtime.sh",
    ],
    "update": ["snippets/update.sh", "snippets/update/**/*.sh"],
    "install": ["snippets/install_pve.sh", "snippets/install/*.sh"],
    "change": ["pvegen/runbook/change/shell/*.sh"],
    "dead_cluster": ["snippets/dead_cluster.sh", "snippets/recovery/*.sh"],
    "qdevice_host": ["snippets/qdevice_host.sh"],
    "firewall_guard": ["snippets/firewall/guard.program.sh"],
    "probe": ["pvegen/probe/**/*.sh"],
}


@cache
def list_overwrites(script: str) -> list[Overwrite]:
    patterns = [*SCRIPT_FILES[script], "snippets/shared/**/*.sh"]
    return sorted(find_overwrites(path.read_text("utf-8") for pattern in patterns for path in ROOT.glob(pattern)))


def is_listed(overwrite: Overwrite, entry: dict[str, str]) -> bool:
    return overwrite.variable in entry["variables"].split() and overwrite.callee in entry["set_by"].split()


@pytest.mark.not_quick
@pytest.mark.parametrize("script", SCRIPT_FILES)
def test_no_function_overwrites_a_variable_of_its_callers(script: str) -> None:
    unlisted = {
        (one.callee, one.variable): f"{one.callee} assigns ${one.variable}, which {one.caller} uses"
        for one in list_overwrites(script)
        if not any(is_listed(one, entry) for entry in [*SHARED.get(script, []), *SHARED["library"]])
    }
    assert not unlisted, "\n".join([*unlisted.values(), "Rename the variable, or list it in a variables.toml."])


@pytest.mark.not_quick
@pytest.mark.parametrize("script", SHARED)
def test_every_listed_variable_and_function_is_still_shared(script: str) -> None:
    unused = set()
    for entry in SHARED[script]:
        overwrites = list_overwrites("node" if script == "library" else script)
        names = {name for one in overwrites if is_listed(one, entry) for name in one}
        unused |= {*entry["variables"].split(), *entry["set_by"].split()} - names
        assert entry["meaning"].endswith(".")
    assert not unused, f"Remove these names from variables.toml: {' '.join(sorted(unused))}"


def test_the_list_covers_every_script() -> None:
    covered = {path for patterns in SCRIPT_FILES.values() for pattern in patterns for path in ROOT.glob(pattern)}
    covered |= {*ROOT.glob("snippets/shared/**/*.sh")}
    assert {*ROOT.glob("snippets/**/*.sh")} - covered == set()


def find_in_functions(**bodies: str) -> set[Overwrite]:
    return find_overwrites(f"{name}() {{\n    {body}\n}}\n" for name, body in bodies.items())


@pytest.mark.parametrize(
    "assignment",
    [
        "name=x",
        "other=1 name=x",
        "for name in a b; do :; done",
        "IFS=: read -r _ name",
        ": ${name:=x}",
        "unset name",
        "ls | while read -r name; do :; done",
        "name={{ m('key') }}",
    ],
)
def test_every_kind_of_assignment_is_found(assignment: str) -> None:
    assert find_in_functions(outer='inner; echo "$name"', inner=assignment) == {Overwrite("name", "outer", "inner")}


@pytest.mark.parametrize(
    "outer",
    [
        "for name in a b; do set_name; done",
        'set_name && echo "${name%.*}"',
        "set_name; echo $((name + 1))",
        'set_name; say {{ m("key", name=v("$name")) }}',
        "set_name; cat <<END\n$name\nEND",
        'set_name; other=$(echo "$name")',
        'other=$(set_name; echo "$name")',
        'between; echo "$name"',
        'retry set_name; echo "$name"',
        '"set_$1"; echo "$name"',
    ],
)
def test_every_kind_of_call_and_use_is_found(outer: str) -> None:
    found = find_in_functions(outer=outer, between="set_name", set_name="name=x")
    assert found == {Overwrite("name", "outer", "set_name")}


@pytest.mark.parametrize(
    ("outer", "inner"),
    [
        ("name=$(inner)", "name=x"),
        ('inner | grep "$name"', "name=x"),
        ('inner; echo "$name"', "(name=x)"),
        ('inner; echo "$name"', "name=x awk 1"),
        ("inner; awk '{ print $name }'", "name=x"),
    ],
)
def test_an_assignment_that_the_caller_cannot_see_is_accepted(outer: str, inner: str) -> None:
    assert find_in_functions(outer=outer, inner=inner) == set()


def test_a_variable_of_the_top_level_is_protected_from_all_functions() -> None:
    assert find_overwrites(["node=pve1\nset_node() {\n    node=x\n}\n"]) == {Overwrite("node", TOP_LEVEL, "set_node")}
