"""The steps, risks and import of accounts, root's keys and password logins."""

from __future__ import annotations

import tomllib

import pytest
from helpers.account_support import declare_account, format_table, make_key
from helpers.diff_support import compare_views, format_comparison
from helpers.import_facts_support import extend_facts, import_as_toml
from scripts.nodes import describe_nodes
from scripts.support import load_view

from pvegen.compose import plan_node_scripts
from pvegen.runbook.cluster_objects import list_prompted_secrets
from pvegen.tables.accounts.model import compute_fingerprint
from pvegen.targets import load_builtin_target

KEY, OTHER = make_key("anna"), make_key("other")
ANNA, ROOT = declare_account("anna", keys=[KEY]), format_table("[ssh]", root_keys=[KEY])
EXCLUSIVE = format_table("[exclusive]", tables=["account", "ssh.root_keys"])


def plan_steps(target: str, tables: str, nodes: tuple[str, ...] = ("", "")) -> list[dict[str, dict]]:
    scripts = plan_node_scripts(load_view(describe_nodes(target, nodes, tables=tables)), load_builtin_target(target))
    return [{step.name: step.values for step in script.steps} for script in scripts]


def test_a_node_has_only_the_steps_that_it_uses() -> None:
    tables = ROOT + "disable_password_login = true\n" + declare_account("anna", nodes=["pve2"])
    first, second = plan_steps("pve-9", tables, ("", "[node.ssh]\ndisable_password_login = false"))
    names = {"accounts", "root-keys", "password-login"}
    assert (names & {*first}, names & {*second}) == ({"root-keys", "password-login"}, {"accounts", "root-keys"})
    assert names & {*plan_steps("pve-9", EXCLUSIVE)[1]} == {"accounts", "root-keys"}


@pytest.mark.parametrize(
    ("tables", "expected"),
    [
        ("", False),
        ('[[user]]\nname = "anna@pam"\n', True),
        ('needs_password = false\n[[user]]\nname = "anna@pam"\n', False),
    ],
)
def test_the_account_of_a_pam_user_needs_a_password(tables: str, expected: bool) -> None:
    second = plan_node_scripts(load_view(describe_nodes("pve-9", tables=ANNA + tables)), load_builtin_target("pve-9"))[
        1
    ]
    assert list(list_prompted_secrets(second)) == ["account/anna"] * expected


@pytest.mark.parametrize(
    ("old", "new", "risks"),
    [
        ("", ANNA, {"accounts"}),
        (ANNA, "", {"accounts"}),
        (ANNA, declare_account("anna"), {"accounts"}),
        (ROOT, "", {"login"}),
        (ROOT, ROOT + "disable_password_login = true\n", {"login"}),
        (ROOT + ANNA, ROOT + ANNA + EXCLUSIVE, {"removes"}),
        (EXCLUSIVE + 'except = ["account/a*"]\n', EXCLUSIVE, {"removes"}),
        (EXCLUSIVE, EXCLUSIVE + 'except = ["account/a*"]\n', set()),
        (EXCLUSIVE, "", set()),
    ],
)
def test_risks_of_an_edit(old: str, new: str, risks: set[str]) -> None:
    before, after = (load_view(describe_nodes("pve-9", tables=tables)) for tables in (old, new))
    comparison = compare_views(before, after)
    found = {effect.risk for change in comparison.changes for effect in change.effects} - {"harmless"}
    assert found == risks, format_comparison(comparison, before)


def test_import_describes_plain_keys_that_are_no_nodes_and_names_the_others() -> None:
    own = make_key("renamed")
    plain, restricted, node = (compute_fingerprint(key) for key in (KEY, OTHER, own))
    text = import_as_toml(
        extend_facts(
            *("host-table accounts", "host-table root-keys", f"own-root-key {node}"),
            *(
                f"root-key {plain} plain {KEY}",
                f"root-key {restricted} options {OTHER}",
                f"root-key {node} plain {own}",
            ),
            *(f"linux-account anna {fact}" for fact in ("uid 1000", "group sudo", f"key {plain} plain {KEY}")),
            "linux-account Odd uid 1001",
        )
    )
    imported = tomllib.loads(text)
    assert imported["ssh"]["root_keys"] == [KEY] and restricted in text and "Odd" in text
    assert imported["account"] == [{"name": "anna", "uid": 1000, "groups": ["sudo"], "keys": [KEY]}]
