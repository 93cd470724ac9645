"""The details that a reviewer needs from `pvegen diff`: new warnings, commands, new nodes, and literal text."""

from __future__ import annotations

import html
import json
import re
from pathlib import Path
from typing import Any

import cmarkgfm
import pytest
from helpers import workstation
from helpers.messages import has_command_message
from helpers.removal_descriptions import BEN, FIREWALL

from pvegen.messages.markdown import format_literal

pytestmark = pytest.mark.not_quick

HEAD = workstation.describe_small_cluster(target="pve-9", nodes=["pve1"])
NODE = '[[node]]\nname = "pve2"\naddress = "10.0.0.2/24"\n'
GROUP = '[[group]]\nname = "admins"\n'


def describe_user(name: str, group: str = "admin") -> str:
    return f'[[user]]\nname = "{name}@pve"\ngroups = ["{group}"]\n'


def compare(folder: Path, old: str, new: str, form: str = "json") -> Any:
    (folder / "old.toml").write_text(old)
    (folder / "cluster.toml").write_text(new)
    done = workstation.run_pvegen("diff", "--against", "old.toml", "--format", form, cwd=folder)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout) if form == "json" else done.stdout


def list_warned_users(report: dict[str, Any], folder: Path) -> list[str]:
    """Returns the line above each warning, which has the user's name."""
    return [(folder / one["file"]).read_text().splitlines()[one["line"] - 2] for one in report["warnings"]]


@pytest.mark.parametrize(
    ("new", "warned"),
    [
        (describe_user("dora", "ops") + describe_user("anna"), ["dora"]),
        (describe_user("anna", "admins") + describe_user("dora"), ["dora"]),
        (BEN + describe_user("anna"), []),
    ],
    ids=["inserted above an old one", "the same text for another user", "an old one has moved"],
)
def test_only_the_warnings_of_the_change_are_reported(tmp_path: Path, new: str, warned: list[str]) -> None:
    report = compare(tmp_path, HEAD + GROUP + describe_user("anna"), HEAD + GROUP + new)
    assert list_warned_users(report, tmp_path) == [f'name = "{name}@pve"' for name in warned]


def test_a_warning_that_moves_to_an_included_file_is_not_new(tmp_path: Path) -> None:
    (tmp_path / "people.toml").write_text(describe_user("dora", "ops") + describe_user("anna"))
    new = HEAD.replace("[cluster]", 'include = ["people.toml"]\n[cluster]') + GROUP + BEN
    report = compare(tmp_path, HEAD + GROUP + BEN + describe_user("anna"), new)
    assert list_warned_users(report, tmp_path) == ['name = "dora@pve"']


def test_the_warnings_of_a_build_are_old(tmp_path: Path) -> None:
    workstation.write_build(HEAD + GROUP + describe_user("anna"), tmp_path)
    (tmp_path / "cluster.toml").write_text(HEAD + GROUP + describe_user("dora", "ops") + describe_user("anna"))
    report = json.loads(workstation.run_pvegen("diff", "--format", "json", cwd=tmp_path).stdout)
    assert list_warned_users(report, tmp_path) == ['name = "dora@pve"']
    for form in ("text", "markdown"):
        assert workstation.run_pvegen("diff", "--format", form, cwd=tmp_path).stdout.count("PVE951") == 1


@pytest.mark.parametrize("form", ["text", "markdown"])
def test_a_removal_shows_its_command(tmp_path: Path, form: str) -> None:
    assert "pveum userdel ben@pve" in compare(tmp_path, HEAD + BEN, HEAD, form)


def test_the_removal_of_a_membership_keeps_the_other_groups(tmp_path: Path) -> None:
    text = compare(tmp_path, HEAD + GROUP + BEN + 'groups = ["admins"]\n', HEAD + GROUP + BEN, "text")
    assert "pveum usermod ben@pve --groups OTHER_GROUPS" in text


def test_shared_code_that_leaves_the_scripts_is_not_called_unchanged(tmp_path: Path) -> None:
    workstation.write_build(HEAD + FIREWALL, tmp_path)
    (tmp_path / "cluster.toml").write_text(HEAD)
    shown = workstation.run_pvegen("diff", cwd=tmp_path).stdout
    assert "firewall" in shown and not has_command_message(shown, "review", "runtime_same")


@pytest.mark.parametrize(
    ("table", "old", "new", "line"),
    [
        ("[sysctl]\n", '"vm.swappiness" = 10', '"vm.swappiness" = 1', 'sysctl."vm.swappiness": 10 → 1'),
        ("[sysctl]\n", '"vm.swappiness" = 10', "", 'sysctl."vm.swappiness": 10 → (not set)'),
        (
            '[[file]]\npath = "/etc/a"\n[file.lines]\n',
            'b = "b 1"',
            'b = "b 2"',
            'file[/etc/a].lines."b": "b 1" → "b 2"',
        ),
    ],
)
def test_only_the_changed_entry_of_a_map_is_shown(tmp_path: Path, table: str, old: str, new: str, line: str) -> None:
    start = HEAD + table + ('"kernel.panic" = 5\n' if "sysctl" in table else 'panic = "panic 5"\n')
    text = compare(tmp_path, f"{start}{old}\n", f"{start}{new}\n", "text")
    assert f"    {line}\n" in text and "panic" not in text


def test_a_firewall_object_is_removed_without_a_command(tmp_path: Path) -> None:
    text = compare(tmp_path, HEAD + FIREWALL, HEAD + FIREWALL.replace(', "10.9.0.0/24"', ""), "text")
    assert has_command_message(text, "dropped", "removed_from_file", name="firewall/ipset/management/10.9.0.0/24")


@pytest.mark.parametrize(("key", "login"), [("", "password"), ('join = "api"\n', "api")])
def test_a_new_node_shows_its_address_and_its_first_login(tmp_path: Path, key: str, login: str) -> None:
    old = HEAD.replace("[cluster]\n", f"[cluster]\n{key}")
    assert compare(tmp_path, old, old + NODE)["new_nodes"] == [
        {"name": "pve2", "address": "10.0.0.2", "member": "pve1", "login": login}
    ]
    text = compare(tmp_path, old, old + NODE, "text")
    assert has_command_message(text, "review", "new_node", node="pve2", address="10.0.0.2")
    assert has_command_message(text, "review", f"login_{login}", member="pve1")


@pytest.mark.parametrize("text", ["@all #1 $x$ :tada:", "`", "a ``b`` c", " a ", "<img src=x> | [a](b) \\"])
def test_a_literal_is_rendered_as_exactly_one_code_span(text: str) -> None:
    rendered = cmarkgfm.github_flavored_markdown_to_html(f"- {format_literal(text)}")
    assert [html.unescape(span) for span in re.findall("<li><code>(.*)</code></li>", rendered)] == [text]


def test_free_text_reaches_the_comment_only_as_code(tmp_path: Path) -> None:
    text = "@all `#1` $x$"
    old = HEAD + BEN + 'comment = "Ben"\n'
    new = HEAD + BEN + f'comment = "{text}"\n[[file]]\npath = "/etc/@all"\ncontent = "```\\n{text}\\n"\n'
    rendered = cmarkgfm.github_flavored_markdown_to_html(compare(tmp_path, old, new, "markdown"))
    assert rendered.count(text) == 2
    assert "@" not in re.sub(r"(?s)<code.*?</code>", "", rendered)
