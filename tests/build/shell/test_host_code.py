"""Tests which scripts get the host code, which undoes and guards host tables, and that the others are complete."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
import tomli_w
from helpers import workstation
from helpers.deletion_support import describe_node
from helpers.formats import set_format

from pvegen.describe.load import load_description_text
from pvegen.describe.writing.expanded import expand_description
from pvegen.output.manifest import parse_manifest, render_manifest
from pvegen.shell import layout
from pvegen.shell.call_graph import build_call_graph, split_functions
from pvegen.shell.rendered_script import RenderedScript
from pvegen.shell.runtime import MANAGERS
from pvegen.shell.snippets import read_builtin_file

pytestmark = pytest.mark.not_quick

HOST_CODE = "".join(read_builtin_file(path).decode() for path in layout.list_shell_files("host"))
HOST_FUNCTIONS = set(re.findall(r"(?m)^(\w+)\(\)", HOST_CODE))
BARE = set_format(workstation.describe_small_cluster(target="pve-9", nodes=["pve1"]), 2)
ACCOUNT = '[[account]]\nname = "anna"\n'
EMPTY_TABLES = [
    "[sysctl]",
    "[kernel]",
    "[packages]",
    "[values]",
    "[node.kernel]",
    "[node.sysctl]",
    "[ssh]\nroot_keys = []",
]


def render(text: str, folder: Path, site: Path | None = None) -> RenderedScript:
    return workstation.render_scripts(workstation.load_view_from_text(text, folder), site)[0]


def list_host_functions(script: RenderedScript) -> set[str]:
    return HOST_FUNCTIONS & {name for name, _ in split_functions(script.text)}


def test_format_2_without_a_host_table_has_no_undo_or_guard_function(tmp_path: Path) -> None:
    script = render(describe_node([], 2), tmp_path)
    assert {"undo_accounts", "begin_guard", "judge_logins"} <= HOST_FUNCTIONS
    assert list_host_functions(script) == set()
    assert re.findall(r"(?m)^(\w*guard\w*|undo_\w+)\(\)", script.text) == []


def test_format_1_always_has_the_host_code(tmp_path: Path) -> None:
    assert list_host_functions(render(describe_node([], 1), tmp_path)) == HOST_FUNCTIONS


@pytest.mark.parametrize("table", [*EMPTY_TABLES, '[[linux_group]]\nname = "ops"'])
def test_with_any_host_table_both_formats_give_the_same_script(table: str, tmp_path: Path) -> None:
    script = render(f"{BARE}{table}\n", tmp_path)
    assert list_host_functions(script) == HOST_FUNCTIONS
    assert script.text == render(f"{BARE}{table}\n".replace("format = 2", "format = 1"), tmp_path).text


@pytest.mark.parametrize("table", ["", *EMPTY_TABLES])
def test_the_manifest_and_show_keep_an_empty_host_table(table: str, tmp_path: Path) -> None:
    view = workstation.load_view_from_text(f"{BARE}{table}\n", tmp_path)
    stated = parse_manifest(render_manifest(view, {"pve1.sh": ""}, [])).stated
    assert stated is not None
    for data in (stated, expand_description(view).data):
        assert workstation.load_view_from_text(tomli_w.dumps(data), tmp_path).has_host_code == bool(table)


def test_a_step_that_calls_the_host_code_gets_all_of_it(tmp_path: Path) -> None:
    assert list_host_functions(render(BARE + 'zfs_arc_max = "8GiB"\n', tmp_path)) == HOST_FUNCTIONS
    (tmp_path / "site/steps").mkdir(parents=True)
    (tmp_path / "site/steps/manager.sh").write_text("step_manager() {\n    undo_paths\n}\n", "utf-8")
    assert list_host_functions(render(BARE, tmp_path, tmp_path / "site")) == HOST_FUNCTIONS


def test_in_format_2_exactly_the_examples_with_a_host_table_have_the_host_code() -> None:
    found = set()
    for path in sorted(workstation.ROOT.glob("examples/tables/*.toml")):
        view = load_description_text(str(path), path.read_text("utf-8").replace("format = 3", "format = 2")).view
        assert view is not None
        if any(script.runtime.host_functions for script in workstation.render_scripts(view)):
            found.add(path.stem)
    tables = {"account", "bundle", "file", "kernel", "linux_group", "packages", "service", "step", "sysctl", "values"}
    assert found == {*tables, "ssh", "node"}  # these two have root_keys and zfs_arc_max


@pytest.mark.parametrize("manager", MANAGERS)
def test_a_runtime_without_host_code_uses_none_of_its_functions_and_variables(manager: str) -> None:
    """Put such a call between {% if has_host_code %} and {% endif %}, or move the function into the runtime."""
    runtime = workstation.get_renderer().get_runtime(manager, has_host_code=False)
    functions = {name: text for name, text in split_functions(runtime.text) if name}
    graph = build_call_graph(dict.fromkeys(HOST_FUNCTIONS, "") | functions)
    assert {name: calls & HOST_FUNCTIONS for name, calls in graph.items() if calls & HOST_FUNCTIONS} == {}
    # With "set -u", an unset variable ends the script unless it has a default.
    assignment = re.compile(r"(?<![\w$-])([a-z_]+)=")
    only_of_host = {*assignment.findall(HOST_CODE)} - {*assignment.findall(runtime.text)}
    constants = only_of_host & {*re.findall(r"(?m)^([a-z_]+)=", HOST_CODE)}
    assert len(constants) > 3 and constants & {*re.findall(r"\$\{?([a-z_]+)\b(?!:?[-+])", runtime.text)} == set()


@pytest.mark.parametrize("command", ["build", "diff"])
@pytest.mark.parametrize(
    ("old", "new", "is_advised"),
    [(ACCOUNT, "", True), (ACCOUNT, "[sysctl]\n", False), ("[sysctl]\n", "", False)],
    ids=["deleted", "advice followed", "empty table removed"],
)
def test_the_empty_table_is_advised_when_the_last_host_entry_has_gone(
    command: str, old: str, new: str, is_advised: bool, tmp_path: Path
) -> None:
    workstation.write_build(BARE + old, tmp_path)
    (tmp_path / "cluster.toml").write_text(BARE + new, "utf-8")
    done = workstation.run_pvegen(command, *(["--no-lint"] if command == "build" else []), cwd=tmp_path)
    assert done.stderr == "" and ("empty table [sysctl]" in done.stdout) == is_advised
    assert ("account[anna] on pve1" in done.stdout) == (old == ACCOUNT)


@pytest.mark.parametrize(("old", "new"), [("", "[sysctl]\n"), ("[sysctl]\n", "")], ids=["added", "removed"])
def test_diff_shows_that_an_empty_table_changes_the_scripts(old: str, new: str, tmp_path: Path) -> None:
    workstation.write_build(BARE + old, tmp_path)
    (tmp_path / "cluster.toml").write_text(BARE + new, "utf-8")
    shown = workstation.run_pvegen("diff", cwd=tmp_path).stdout
    assert "Scripts to run, in this order: pve1.sh" in shown
    added = json.loads(workstation.run_pvegen("diff", "--format", "json", cwd=tmp_path).stdout)["chapters_added"]
    assert any(name.startswith("runtime-") for name in added) == bool(new)
