"""`pvegen diff` calls only those keys ineffective that no script depends on, and shows the text of changed files."""

from __future__ import annotations

import hashlib
import json
import random
import re
import tomllib
from collections.abc import Iterator
from copy import deepcopy
from pathlib import Path
from typing import Any

import pytest
import tomli_w
from helpers import workstation
from helpers.diff_support import compare_views, format_comparison

from pvegen import targets
from pvegen.comparison.baseline import Baseline
from pvegen.comparison.change_report import format_diff_markdown
from pvegen.comparison.json_report import format_diff_json
from pvegen.comparison.key_changes import find_description_changes
from pvegen.comparison.report import DiffReport
from pvegen.compose import plan_node_scripts
from pvegen.describe.derivation.views import View, derive_cluster_settings
from pvegen.describe.load import load_description_text

BASE = workstation.describe_small_cluster(target="pve-9", nodes=["pve1", "pve2"])
FIREWALL = (
    '[firewall]\nmanagement = ["10.0.5.0/24"]\nallow = ["80/tcp"]\npolicy_in = "ACCEPT"\n'
    'rule = [{ type = "in", action = "ACCEPT", proto = "tcp" }]\n'
)
RICH_DESCRIPTIONS = [
    workstation.HOMELAB,
    workstation.ROOT / "examples" / "company.toml",
    workstation.ROOT / "tests" / "fixtures" / "descriptions" / "whole_cluster.toml",
]
BINARY_CHECKSUM = hashlib.sha256(b"\0\1").hexdigest()
SUDO = '[[file]]\npath = "/etc/sudoers.d/ops"\nsource = "sudo"\n'


def load(text: str, folder: Path) -> View:
    return workstation.load_view_from_text(text, folder)


def render_own_parts(view: View) -> list[list[str]]:
    target = targets.load_builtin_target(view.description.cluster.target)
    return [workstation.get_renderer().render_node_lines(script) for script in plan_node_scripts(view, target)]


def check_ineffective_keys(old: View, new: View) -> int:
    """Asserts that the scripts stay the same if any change "without effect" is reverted. Returns their number."""
    ineffective = {change.key for change in compare_views(old, new).changes if change.risk == "none"}
    scripts = render_own_parts(new) if ineffective else []
    for change in find_description_changes(old.description, new.description):
        if change.key in ineffective:
            assert render_own_parts(derive_cluster_settings(change.unmade)) == scripts, change.key
    return len(ineffective)


def list_reduced_descriptions(path: Path, chance: random.Random, count: int) -> Iterator[View]:
    """Yields the valid descriptions that lack one table, and some that lack several tables and keys."""
    data: dict[str, Any] = tomllib.loads(path.read_text("utf-8"))
    variants = [{name: value for name, value in data.items() if name != table} for table in data]
    variants.append({**data, "node": data["node"][:-1]})
    for _ in range(count):
        variants.append(variant := deepcopy(data))
        for name in chance.sample(sorted(data.keys() - {"format", "cluster"}), 3):
            table = chance.choice(variant[name]) if isinstance(variant[name], list) else variant[name]
            del table[chance.choice(sorted(table))]
    for variant in variants:
        if view := load_description_text(str(path), tomli_w.dumps(variant)).view:
            yield view


@pytest.mark.not_quick
def test_the_keys_of_a_new_firewall_have_its_risk(tmp_path: Path) -> None:
    old, new = load(BASE, tmp_path), load(BASE + FIREWALL, tmp_path)
    assert [change.risk for change in compare_views(old, new).changes] == ["firewall_on", *["firewall"] * 3]
    assert check_ineffective_keys(new, old) == 0


def test_a_key_that_no_script_uses_is_without_effect(tmp_path: Path) -> None:
    # The scripts do not install the system.
    path = workstation.ROOT / "examples" / "tables" / "install.toml"
    text = path.read_text("utf-8")
    old, new = load(text, tmp_path), load(text.replace('country = "de"', 'country = "at"') + FIREWALL, tmp_path)
    assert check_ineffective_keys(old, new) == 1


@pytest.mark.slow
@pytest.mark.parametrize("path", RICH_DESCRIPTIONS, ids=lambda path: path.stem)
def test_only_keys_without_which_the_scripts_are_the_same_are_without_effect(path: Path) -> None:
    full = workstation.load_view(path)
    reduced = list(list_reduced_descriptions(path, random.Random(1), 6))
    assert len(reduced) > 3
    for view in reduced:
        check_ineffective_keys(view, full)
        check_ineffective_keys(full, view)


@pytest.mark.not_quick
def test_every_format_shows_the_text_of_a_changed_source_file(tmp_path: Path) -> None:
    (tmp_path / "sudo").write_text("%adm ALL=(ALL) NOPASSWD: /usr/bin/uptime\n")
    old = load(BASE + SUDO, tmp_path)
    (tmp_path / "sudo").write_text("%adm ALL=(ALL) NOPASSWD: ALL\n# ```\x1b[2K\n")
    compared = compare_views(old, load(BASE + SUDO, tmp_path))
    report = DiffReport(Baseline("old", old), "new", compared)
    lines = ["-%adm ALL=(ALL) NOPASSWD: /usr/bin/uptime", "+%adm ALL=(ALL) NOPASSWD: ALL", "+# ```\\x1b[2K"]
    assert "".join(f"  {line}\n" for line in lines) in format_comparison(compared, old)
    assert "\n".join(["````diff", "@@ -1 +1,2 @@", *lines, "````"]) in format_diff_markdown(report)
    assert json.loads(format_diff_json(report))["changes"][0]["lines"][1:3] == lines[:2]


@pytest.mark.parametrize(
    ("table", "last_line"),
    [
        (SUDO, "+# last"),
        ('[[file]]\npath = "/etc/motd"\ncontent = "one line"\n', "+one line"),
        ('[[step]]\nname = "own"\nscript = "sudo"\n', "+# last"),
        ('[[file]]\npath = "/etc/map"\nsecret = true\nrun = ["postmap", "a b"]\n', '+run = ["postmap", "a b"]'),
        ('[[file]]\npath = "/etc/aliases"\nlines."root:" = "root: a"\n', '+lines."root:" = "root: a"'),
        ('[[file]]\npath = "/srv/data"\nsource = "binary"\n', f"+(binary, sha256 {BINARY_CHECKSUM})"),
        ('[[file]]\npath = "/srv/data"\ncontent = "\\u0000\\u0001"\n', f"+(binary, sha256 {BINARY_CHECKSUM})"),
        ('[[file]]\npath = "/srv/data"\ncontent = ""\n', None),
    ],
)
def test_a_new_table_shows_all_of_its_text(tmp_path: Path, table: str, last_line: str | None) -> None:
    (tmp_path / "sudo").write_text("# filler\n" * 600 + "# last\n")
    (tmp_path / "binary").write_bytes(b"\0\1")
    (change,) = compare_views(load(BASE, tmp_path), load(BASE + table, tmp_path)).changes
    assert next(reversed(change.lines), None) == last_line


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("key", "risk"), [('run = ["newaliases"]', "file_command"), ('restart = "postfix"', "service")]
)
def test_a_changed_file_has_the_higher_risk_of_its_old_and_new_entry(tmp_path: Path, key: str, risk: str) -> None:
    entry = BASE + '[[file]]\npath = "/etc/aliases"\n'
    plain, risky = load(entry + 'content = "a"\n', tmp_path), load(entry + f'content = "b"\n{key}\n', tmp_path)
    for old, new in ((plain, risky), (risky, plain)):
        assert [change.risk for change in compare_views(old, new).changes if change.key.endswith(".content")] == [risk]


def test_changed_lines_and_values_have_the_risk_of_their_file(tmp_path: Path) -> None:
    tables = '[values]\nto = "a"\n[[file]]\npath = "/etc/aliases"\ntemplate = true\nrun = ["newaliases"]\n'
    old = BASE + tables + 'lines."root:" = "root: {{ to }}"\n'
    new = old.replace('to = "a"', 'to = "b"') + 'lines."ops:" = "ops: c"\n'
    lines, values = compare_views(load(old, tmp_path), load(new, tmp_path)).changes
    assert (lines.risk, values.risk) == ("file_command", "file_command")
    assert '+lines."ops:" = "ops: c"' in lines.lines


@pytest.mark.slow
def test_the_runtime_command_prints_the_new_shared_code_that_diff_names(tmp_path: Path) -> None:
    workstation.write_build(BASE, tmp_path)
    (tmp_path / "cluster.toml").write_text(BASE + '[kernel]\nparameters = ["iommu=pt"]\n')
    names = json.loads(workstation.run_pvegen("diff", "--format", "json", cwd=tmp_path).stdout)["chapters_added"]
    printed = workstation.run_pvegen("runtime", "--chapter", ",".join(names), cwd=tmp_path).stdout
    assert "kernel" in names and re.findall(r"^# CHAPTER (\S+)", printed, re.MULTILINE) == names
    wrong = workstation.run_pvegen("runtime", "--chapter", "kernal", cwd=tmp_path)
    assert wrong.returncode == 2 and "kernel" in wrong.stderr
