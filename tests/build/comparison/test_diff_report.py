"""What `pvegen diff` shows a reviewer: names, permissions, the order of risks, and new shared code."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from helpers import workstation
from helpers.diff_support import compare_views, format_comparison
from helpers.messages import has_command_message
from scripts.support import PLAIN, load_view

from pvegen.compat.comparison.defaults import drop_legacy_defaults

ADMINS = '[[group]]\nname = "admins"\n[[acl]]\npath = "/"\ngroups = ["admins"]\nroles = ["Administrator"]\n'
ANNA = '[[user]]\nname = "anna@pam"\n'
MEMBER = ANNA + 'groups = ["admins"]\n'
EXCEPTED = '[exclusive]\nexcept = ["acl/*", "group/*"]\n'
EXCLUSIVE = '[exclusive]\ntables = ["user", "acl"]\n'


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("", ADMINS + MEMBER, ["gets @admins Administrator", "gets anna@pam Administrator"]),
        (ADMINS, ADMINS.replace("Administrator", "PVEAdmin"), ["gets @admins PVEAdmin", "loses @admins Administrator"]),
        (ADMINS, "", ["loses @admins Administrator"]),
        (ADMINS + EXCEPTED, EXCEPTED, ["keeps @admins Administrator"]),
        (ADMINS + EXCLUSIVE, EXCLUSIVE, ["loses @admins Administrator"]),
        (ADMINS + MEMBER, ADMINS + ANNA + "groups = []", ["loses anna@pam Administrator"]),
        (ADMINS + MEMBER, ADMINS + ANNA, ["loses anna@pam Administrator"]),
        (ADMINS + MEMBER, ADMINS, ["loses anna@pam Administrator"]),
        (ADMINS + MEMBER + EXCLUSIVE, ADMINS + EXCLUSIVE, ["loses anna@pam Administrator"]),
    ],
)
def test_diff_says_who_gets_and_loses_a_role(old: str, new: str, expected: list[str]) -> None:
    def list_fates(head: str) -> list[str]:
        changes = compare_views(load_view(head + old), load_view(head + new)).permissions
        return [f"{fate} {grant.holder} {grant.role}" for fate, grant in changes]

    assert list_fates(PLAIN) == expected


def describe_permissions(entries: str) -> str:
    """Converts "GROUPS:ROLES ..." to [[acl]] tables. A final "!" turns propagation off."""
    text = PLAIN + '[[group]]\nname = "a"\n[[group]]\nname = "b"\n[[group]]\nname = "c"\n'
    for entry in entries.split():
        groups, roles = (part.split(",") for part in entry.removesuffix("!").split(":"))
        text += f'[[acl]]\npath = "/"\ngroups = {groups}\nroles = {roles}\n' + "propagate = false\n" * entry.endswith(
            "!"
        )
    return text


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("a:PVEAuditor b:PVEAdmin", "b:PVEAdmin a:PVEAuditor", []),
        ("a:PVEAuditor a,b:PVEAdmin", "a:PVEAdmin,PVEAuditor b:PVEAdmin", []),
        ("a:PVEAuditor b:PVEAdmin", "b:PVEAdmin c:PVEAuditor", ["removed acl[/ a] @a", "added acl[/ c] @c"]),
        ("a:PVEAuditor", "a,b:PVEAuditor", ["added acl[/ b] @b"]),
        ("a,b:PVEAuditor", "b:PVEAdmin a:PVEAuditor", ["changed acl[1].roles @b, roles"]),
        ("a:PVEAuditor a:PVEAdmin!", "a:PVEAdmin!", ["removed acl[/ a PVEAuditor] @a"]),
        ("a:PVEAuditor a:PVEAdmin!", "a:PVEAuditor,PVEAdmin", ["changed acl[2].propagate @a, propagate"]),
    ],
)
def test_permissions_are_matched_by_path_holder_and_role(old: str, new: str, expected: list[str]) -> None:
    changes = compare_views(load_view(describe_permissions(old)), load_view(describe_permissions(new))).changes
    assert [f"{one.kind} {one.key} {one.name.removeprefix('acl//:')}" for one in changes if one.key] == expected


def test_the_recorded_default_of_0_2_0_is_dropped_from_all_permissions_of_a_holder() -> None:
    text = describe_permissions("a:PVEAuditor a:PVEAdmin")
    recorded = load_view(text.replace("[[acl]]\n", "[[acl]]\npropagate = true\n"))
    assert [acl.propagate for acl in drop_legacy_defaults(recorded, load_view(text)).description.acl] == [None, None]


def test_objects_have_the_names_of_plans_and_json_keeps_its_keys() -> None:
    old = PLAIN + ADMINS + MEMBER + '[[token]]\nuser = "anna@pam"\nname = "old"\nprivsep = false\n'
    new = PLAIN + ADMINS.replace("Administrator", "PVEAdmin") + MEMBER + 'email = "a@example.org"\n'
    assert [(change.key, change.name) for change in compare_views(load_view(old), load_view(new)).changes] == [
        ("user[1].email", "user/anna@pam, email"),
        ("token[anna@pam!old]", "token/anna@pam!old"),
        ("acl[1].roles", "acl//:@admins, roles"),
    ]


def test_each_risk_is_stated_once_and_the_highest_comes_first() -> None:
    users = "".join(f'[[user]]\nname = "user{number}@pam"\n' for number in range(15))
    old = load_view(PLAIN + "[limits]\nunit = 61\n")
    new = load_view(PLAIN + users + '[time]\nservers = ["10.0.0.1"]\n')
    lines = format_comparison(compare_views(old, new), old).splitlines()
    risks = [line.split()[1] for line in lines if line.startswith("Risk: ")]
    assert risks == ["changes", "a", "harmless"]
    assert len([line for line in lines if "(users and permissions)" in line]) == 1


@pytest.mark.not_quick
def test_an_empty_list_is_a_setting_also_in_the_manifest(tmp_path: Path) -> None:
    (tmp_path / "cluster.toml").write_text(PLAIN + ADMINS + MEMBER, "utf-8")
    workstation.run_pvegen("build", "--no-lint", cwd=tmp_path)
    (tmp_path / "cluster.toml").write_text(PLAIN + ADMINS + ANNA + "groups = []\n", "utf-8")
    [change] = json.loads(workstation.run_pvegen("diff", "--format", "json", cwd=tmp_path).stdout)["changes"]
    assert (change["new"], change["risk"]) == ([], "access")
    workstation.run_pvegen("build", "--no-lint", cwd=tmp_path)
    assert workstation.run_pvegen("diff", "--exit-code", cwd=tmp_path).returncode == 0


@pytest.mark.not_quick
def test_the_order_of_lines_is_a_setting_also_in_the_manifest(tmp_path: Path) -> None:
    entry, first, second = '[[file]]\npath = "/etc/hosts.allow"\n[file.lines]\n', 'b = "b: 1"\n', 'a = "a: 1"\n'
    (tmp_path / "cluster.toml").write_text(PLAIN + entry + first + second, "utf-8")
    workstation.run_pvegen("build", "--no-lint", cwd=tmp_path)
    assert workstation.run_pvegen("diff", "--exit-code", cwd=tmp_path).returncode == 0
    (tmp_path / "cluster.toml").write_text(PLAIN + entry + second + first, "utf-8")
    [change] = json.loads(workstation.run_pvegen("diff", "--format", "json", cwd=tmp_path).stdout)["changes"]
    assert '+lines."a" = "a: 1"' in change["lines"]


@pytest.mark.not_quick
def test_shared_code_that_enters_the_scripts_is_not_called_unchanged(tmp_path: Path) -> None:
    (tmp_path / "cluster.toml").write_text(PLAIN, "utf-8")
    workstation.run_pvegen("build", "--no-lint", cwd=tmp_path)
    (tmp_path / "cluster.toml").write_text(PLAIN + 'nic = "eth0"\ngateway = "10.0.0.1"\n' + ADMINS, "utf-8")
    shown = workstation.run_pvegen("diff", cwd=tmp_path).stdout
    added = json.loads(workstation.run_pvegen("diff", "--format", "json", cwd=tmp_path).stdout)["chapters_added"]
    assert {"runtime-ifupdown2", "permissions"} <= set(added)
    assert not has_command_message(shown, "review", "runtime_same")
