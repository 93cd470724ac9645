"""[[step]]: what is refused at build time, and what reaches the scripts and the review."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers.site_step_support import write_description

from pvegen.build import build_clusters
from pvegen.comparison.compare import compare_clusters
from pvegen.compose import plan_node_scripts
from pvegen.describe.derivation.views import View
from pvegen.describe.load import load_description
from pvegen.output.manifest import hash_description
from pvegen.script.site_steps import DOCUMENTED_FUNCTIONS, PLAN_PREFIXES, STEP_PREFIX
from pvegen.shell.render import Renderer
from pvegen.shell.rendered_script import RenderedScript
from pvegen.shell.snippets import read_builtin_file
from pvegen.shell.steps import load_step_metadata
from pvegen.tables.site_steps.model import SHELL_PREFIX
from pvegen.targets import get_builtin_targets

TARGET = get_builtin_targets().load("pve-9")
SCRIPT = "#!/bin/sh\nwant_file /etc/fan.conf <<END\nlimit $site_limit\nEND\n"


def load_view(folder: Path, script: str | bytes, more: str = "") -> View:
    loaded = load_description(str(write_description(folder, script, more)))
    assert loaded.view is not None, [one.code for one in loaded.diagnostics]
    return loaded.view


def render(view: View) -> list[RenderedScript]:
    return [Renderer().render_script(script) for script in plan_node_scripts(view, TARGET)]


@pytest.mark.parametrize(
    ("script", "more", "codes"),
    [
        ("true", "values = { Limit = 1 }", ["PVE791"]),
        ("true", '[[step]]\nname = "a b"\nscript = "fan.sh"', ["PVE790"]),
        ("echo \u202e", "", ["PVE792"]),
        (b"echo \xff", "", ["PVE792"]),
        ("true\n}\nreboot\nsite_f() {", "", ["PVE793"]),
        ("for node in a b; do true; done", "", ["PVE794"]),
        ("run() { true; }", "", ["PVE794"]),
        ("PATH=/opt/bin", "", ["PVE794"]),
        ("set -eu", "", ["PVE795"]),
        ("site_test() { [ -e /a ] || exit 1; }", "", ["PVE795"]),
        ("(cd /srv && exit 1); set -- a; actual=$(umask); IFS=: read -r site_a _ </a", "", []),
    ],
)
def test_a_script_that_would_disturb_other_steps_is_an_error(
    tmp_path: Path, script: str | bytes, more: str, codes: list[str]
) -> None:
    assert [one.code for one in load_description(str(write_description(tmp_path, script, more))).diagnostics] == codes


@pytest.mark.not_quick
def test_the_prefixes_of_a_sites_names_are_free() -> None:
    assert not [name for name in load_step_metadata() if name.startswith(STEP_PREFIX)]
    for manager in ("etcnet", "ifupdown2"):
        runtime = Renderer().get_runtime(manager)
        shared = runtime.text + "".join(chapter.text for chapter in runtime.chapters)
        assert re.findall(rf"\b(?:step_)?{SHELL_PREFIX}\w+", shared) == []


def test_the_script_is_in_the_nodes_own_part_however_it_was_saved(tmp_path: Path) -> None:
    [clean] = render(load_view(tmp_path, SCRIPT, "values = { limit = 60 }"))
    assert (
        "    site_limit='60'\n    # /bin/sh\n    want_file /etc/fan.conf <<END\nlimit $site_limit\nEND\n}\n"
        in clean.head
    )
    [windows] = render(load_view(tmp_path, "\ufeff" + SCRIPT.replace("\n", "\r\n"), "values = { limit = 60 }"))
    assert windows.text == clean.text


def test_the_checksum_of_a_description_ignores_the_line_endings_of_a_step_but_not_of_a_file(tmp_path: Path) -> None:
    def compute_checksum(script: str, content: bytes) -> str:
        (tmp_path / "motd").write_bytes(content)
        return hash_description(load_view(tmp_path, script, '[[file]]\npath = "/etc/motd"\nsource = "motd"\n'))

    clean = compute_checksum(SCRIPT, b"a\n")
    assert compute_checksum("\ufeff" + SCRIPT.replace("\n", "\r\n"), b"a\n") == clean
    assert compute_checksum(SCRIPT, b"a\r\n") != clean


def test_only_the_named_nodes_have_the_step_and_its_functions(tmp_path: Path) -> None:
    more = 'nodes = ["pve2"]\n[[node]]\nname = "pve2"\naddress = "10.0.0.252/24"\n'
    assert ["want_state()" in script.text for script in render(load_view(tmp_path, "true", more))] == [False, True]


@pytest.mark.not_quick
def test_a_baseline_with_refused_commands_is_still_rendered(tmp_path: Path) -> None:
    path = str(write_description(tmp_path, "want_user anna@pve\nwant_state a make\n: `for n in a; do rm $n; done`\n"))
    assert [one.code for one in load_description(path).diagnostics] == ["PVE066", "PVE067", "PVE065"]
    baseline = load_description(path, as_baseline=True).view
    assert baseline is not None and "want_user anna@pve" in render(baseline)[0].head


@pytest.mark.not_quick
def test_a_script_has_every_documented_function_that_its_step_calls(tmp_path: Path) -> None:
    for name in (*DOCUMENTED_FUNCTIONS, *PLAN_PREFIXES):
        assert f"\n{name}() " in render(load_view(tmp_path, name + " true" * 4))[0].text


TABLES = """
[[file]]
path = "/etc/motd"
content = "a"
[[service]]
name = "fan"
[ceph]
network = "10.0.0.0/24"
monitors = ["pve1"]
[[storage]]
id = "spare"
type = "dir"
path = "/srv/spare"
"""


@pytest.mark.parametrize(
    ("position", "index"),
    [
        ('before = "file"', 0),
        ('after = "file"', 1),
        ('before = "service"', 1),
        ("", 2),
        ('before = "ceph"', 2),
        ('after = "ceph"', 3),
        ('after = "storage"', 4),
    ],
)
def test_a_step_is_next_to_the_table_that_it_names(tmp_path: Path, position: str, index: int) -> None:
    expected = ["files", "units", "ceph", "storage"]
    expected.insert(index, "site-fan-curve")
    [script] = plan_node_scripts(load_view(tmp_path, SCRIPT, position + TABLES), TARGET)
    assert [step.name for step in script.steps if step.name in expected] == expected
    [alone] = plan_node_scripts(load_view(tmp_path, SCRIPT, position), TARGET)
    assert [step.name for step in alone.steps].count("site-fan-curve") == 1


def test_diff_reports_a_changed_script_with_its_risk(tmp_path: Path) -> None:
    old, new = load_view(tmp_path, "true\n"), load_view(tmp_path, "false\n")
    [change] = compare_clusters(old, TARGET, new, TARGET).changes
    assert [(effect.step, effect.risk) for effect in change.effects] == [("site-fan-curve", "own_code")]


@pytest.mark.not_quick
@pytest.mark.parametrize("check", [False, True])
def test_a_build_without_the_previous_snippets_names_them(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], check: bool
) -> None:
    view, site = load_view(tmp_path, "true\n"), tmp_path / "site"
    (site / "steps").mkdir(parents=True)
    (site / "steps/manager.sh").write_bytes(read_builtin_file("node/manager.step.sh"))
    for snippets, is_check, is_named in ((site, False, False), (site, check, False), (None, check, True)):
        build_clusters([view], tmp_path / "dist", check=is_check, lint=False, snippets=snippets)
        assert ("steps/manager.sh" in capsys.readouterr().err) == is_named
