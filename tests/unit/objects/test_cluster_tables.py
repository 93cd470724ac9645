"""Every cluster-wide table on every target: it either builds into a script or is rejected at its line."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers.storages_support import HEAD
from helpers.workstation import get_renderer, load_view_from_text

from pvegen import targets
from pvegen.compose import plan_node_scripts
from pvegen.describe.load import load_description
from pvegen.tables.access.plan import plan_access_control_step

COMMON_TABLES = """
[[realm]]
name = "corp"
type = "ad"
domain = "corp.example.org"
server1 = "10.0.0.5"
mode = "ldap"
[[role]]
name = "Operator"
privileges = ["VM.Audit", "VM.Console"]
[[group]]
name = "admins"
[[user]]
name = "ivan@corp"
groups = ["admins"]
[[pool]]
name = "web"
storages = ["local"]
[[acl]]
path = "/"
groups = ["admins"]
roles = ["Administrator", "Operator"]
[datacenter]
language = "ru"
migration_network = "10.0.0.0/24"
[[backup]]
id = "nightly"
storage = "local"
time = "21:00"
keep_last = 7
[firewall]
management = ["10.0.5.0/24"]
"""
TARGET_DEPENDENT = {
    '[[token]]\nuser = "ivan@corp"\nname = "web"\nprivsep = false\n': ("PVE636", {"alt-p8", "alt-p8-pve5"}),
    '[[realm]]\nname = "sso"\ntype = "openid"\nissuer_url = "https://x.org"\nclient_id = "pve"\n': (
        "PVE630", {"alt-p8", "alt-p8-pve5", "alt-p9", "pve-6"},
    ),
    '[[role]]\nname = "Old"\nprivileges = ["VM.Monitor"]\n': ("PVE633", {"pve-9"}),
    '[[role]]\nname = "New"\nprivileges = ["SDN.Use"]\n': ("PVE606", {"alt-p8", "alt-p8-pve5", "alt-p9", "pve-6"}),
    '[[acl]]\npath = "/mapping"\ngroups = ["admins"]\nroles = ["PVEAuditor"]\n': ("PVE606", {"alt-p10", "pve-7"}),
    '[[acl]]\npath = "/sdn/vnets/web"\ngroups = ["admins"]\nroles = ["PVEAuditor"]\n': ("PVE633", {"alt-p11", "pve-8", "pve-9"}),
}  # fmt: skip
"""Tables that some targets do not support, each with the error code and those targets."""


def list_error_codes(path: Path, text: str) -> set[str]:
    path.write_text(text, "utf-8")
    return {diagnostic.code for diagnostic in load_description(path).diagnostics if not diagnostic.is_warning}


@pytest.mark.not_quick
@pytest.mark.parametrize("name", targets.list_builtin_target_names())
def test_cluster_wide_tables_build_on_every_target(name: str, tmp_path: Path) -> None:
    path = tmp_path / "x.toml"
    assert list_error_codes(path, HEAD.format(target=name) + COMMON_TABLES) == set()
    view = load_description(path).view
    assert view is not None
    first, second = (
        get_renderer().render_script(script).text
        for script in plan_node_scripts(view, targets.load_builtin_target(name))
    )
    for step in ("access", "datacenter", "backup", "firewall"):
        assert all(
            re.search(rf"\nstep_{step}\(\) {{\n(    (#|retest_requirements) .*\n)*    made_by pve1( # .*)?\n", text)
            for text in (first, second)
        )
    has_names = name not in ("alt-p8", "alt-p8-pve5", "alt-p9", "pve-6")
    assert ("want_job_for_all_guests nightly" in first) == has_names and (
        "want_nameless_job nightly" in first
    ) != has_names


@pytest.mark.not_quick
def test_version_dependent_privilege_is_checked_on_the_node(tmp_path: Path) -> None:
    path = tmp_path / "x.toml"
    role = '[[role]]\nname = "Old"\nprivileges = ["VM.Monitor"]\n'
    for name in ("alt-p10", "alt-p11"):
        assert list_error_codes(path, HEAD.format(target=name) + role) == set()
        view = load_description(path).view
        assert view is not None
        text = get_renderer().render_script(plan_node_scripts(view, targets.load_builtin_target(name))[0]).text
        assert ("need_privilege Old VM.Monitor 9.0" in text) == (name == "alt-p11")


@pytest.mark.parametrize("name", targets.list_builtin_target_names())
def test_features_that_the_target_lacks_are_rejected(name: str, tmp_path: Path) -> None:
    for text, (code, without) in TARGET_DEPENDENT.items():
        wanted = {code} if name in without else set()
        assert list_error_codes(tmp_path / "x.toml", HEAD.format(target=name) + COMMON_TABLES + text) == wanted, text


@pytest.mark.parametrize(
    ("name", "mode", "option"),
    [("alt-p8", "ldaps", "secure=1"), ("alt-p8", "ldap", "secure=0"), ("pve-9", "ldaps", "mode=ldaps")],
)
def test_a_realm_gets_the_encryption_option_of_its_version(name: str, mode: str, option: str, tmp_path: Path) -> None:
    verify = "\nverify = true" if name == "pve-9" else ""
    tables = COMMON_TABLES.replace('"ldap"', f'"{mode}"{verify}')
    view = load_view_from_text(HEAD.format(target=name) + tables, tmp_path)
    [realm] = plan_access_control_step(view, targets.load_builtin_target(name))["realms"]
    assert [word for word in realm["has"] if word.startswith(("secure=", "mode="))] == [option]
