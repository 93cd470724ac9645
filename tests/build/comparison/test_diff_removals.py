"""`pvegen diff` calls a removal a change only if a script makes it."""

from __future__ import annotations

import pytest
from helpers.diff_support import compare_views, format_comparison
from helpers.formats import set_format
from helpers.removal_descriptions import ACL, BEN, FIREWALL, HEAD, ONE_ROLE, TOKEN, declare_exclusive, load_view

from pvegen.describe.load import load_description_text

NO_LOGIN = BEN + "needs_password = false\n"
OTHER_TOKEN = '[[user]]\nname = "anna@pam"\n' + TOKEN.replace("ben@pve", "anna@pam")
RULE = '[[ha.rule]]\nrule = "{}"\ntype = "node-affinity"\nresources = ["vm:{}"]\nnodes = ["pve1"]\n'
FIRST_RULE, SECOND_RULE = RULE.format("first", 100), RULE.format("second", 101)
IMPORTED_BEN = '[exclusive]\nimported = ["user/ben@pve"]\n'
MEMBER = '[[group]]\nname = "ops"\n' + BEN
USERS, RULES, GROUPS = declare_exclusive("user", "token"), declare_exclusive("ha.rule"), declare_exclusive("group")


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("old", "new", "risks"),
    [
        (NO_LOGIN + TOKEN + OTHER_TOKEN, NO_LOGIN + OTHER_TOKEN, {"token[ben@pve!ci]": {"removes", "access"}}),
        (BEN + TOKEN, BEN, {"token[ben@pve!ci]": {"removes", "access", "password"}}),
        (NO_LOGIN + TOKEN + USERS, NO_LOGIN + USERS, {"token[ben@pve!ci]": {"removes", "access"}}),
        (FIRST_RULE + SECOND_RULE, SECOND_RULE, {"ha.rule[first]": {"removes", "guests"}}),
        (FIRST_RULE + SECOND_RULE + RULES, SECOND_RULE + RULES, {"ha.rule[first]": {"removes", "guests"}}),
        (FIRST_RULE + USERS, USERS, {"ha.rule[first]": {"removes", "guests"}}),
        (FIREWALL, FIREWALL.replace(', "10.9.0.0/24"', ""), {"firewall.management": {"removes", "firewall"}}),
        (FIREWALL, FIREWALL.replace("10.9.", "10.8."), {"firewall.management": {"removes", "firewall"}}),
        (BEN + ACL, BEN + ONE_ROLE, {"acl[1].roles": {"access"}}),
        (MEMBER + 'groups = ["ops"]\n', MEMBER, {"user[1].groups": {"removes", "access"}}),
        (MEMBER + 'groups = ["ops"]\n' + GROUPS, MEMBER + GROUPS, {"user[1].groups": {"removes", "access"}}),
        (BEN, "", {"user[ben@pve]": {"removes", "access"}}),
        (BEN, declare_exclusive(exceptions=("user/ben@pve",)), {"user[ben@pve]": {"left"}, "exclusive.except": set()}),
        (BEN, USERS, {"user[ben@pve]": {"removes", "access"}, "exclusive.tables": {"removes"}}),
        ("", IMPORTED_BEN, {"exclusive.imported": {"removes"}}),
        ("", IMPORTED_BEN.replace("user/ben@pve", "account/ben"), {"exclusive.imported": {"removes"}}),
        (BEN, BEN + IMPORTED_BEN, {"exclusive.imported": set()}),
        (IMPORTED_BEN, "", {"exclusive.imported": set()}),
        (BEN + IMPORTED_BEN, IMPORTED_BEN, {"user[ben@pve]": {"removes", "access"}}),
        (USERS, BEN + USERS, {"user[ben@pve]": {"access"}}),
        (USERS, declare_exclusive("user"), {"exclusive.tables": set()}),
        (USERS, declare_exclusive("user", "token", exceptions=("user/a*",)), {"exclusive.except": set()}),
        (declare_exclusive("user", "token", exceptions=("user/a*",)), USERS, {"exclusive.except": {"removes"}}),
    ],
)
def test_risks_of_an_edit(old: str, new: str, risks: dict[str, set[str]]) -> None:
    comparison = compare_views(load_view(old), load_view(new))
    found = {change.key: {effect.risk for effect in change.effects} - {"harmless"} for change in comparison.changes}
    assert found == risks, format_comparison(comparison, load_view(old))
    assert "pve1" in comparison.run or "removes" not in set().union(*risks.values())


@pytest.mark.not_quick
@pytest.mark.parametrize("old_format", [1, 2])
def test_the_move_to_format_3_counts_as_a_removal(old_format: int) -> None:
    old = load_description_text("x", set_format(HEAD, old_format), as_baseline=True).view
    assert old is not None
    comparison = compare_views(old, load_view(""))
    assert comparison.run == ["pve1", "pve2"]
    (change,) = comparison.changes
    assert change.key == "format" and "removes" in {effect.risk for effect in change.effects}


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("tables", "steps"),
    [
        ('[time]\nservers = ["10.9.0.1"]\n', {}),
        ('[time]\nservers = ["pve1"]\n', {"time": ["pve1", "pve2"]}),
        (FIREWALL, {"firewall": ["pve1"]}),
        ('[[backup]]\nid = "nightly"\nstorage = "local"\ntime = "01:00"\n', {"backup": ["pve1"]}),
    ],
)
def test_the_move_to_format_3_names_the_steps_whose_meaning_changes(tables: str, steps: dict[str, list[str]]) -> None:
    old = load_description_text("x", set_format(HEAD + tables, 2), as_baseline=True).view
    assert old is not None
    (change,) = compare_views(old, load_view(tables)).changes
    found = {effect.step: effect.nodes for effect in change.effects if effect.risk != "harmless"}
    assert found == {"exclusive": ["pve1"], **steps}
