"""`pvegen pull` names each added or deleted firewall rule that may let in more connections."""

import pytest

from pvegen.messages.catalogue import format_message
from pvegen.tables.firewall.pull_new_access import list_new_access
from pvegen.tables.pull_rules import Entry


@pytest.mark.parametrize("table", ["firewall.rule", "firewall.group.rule", "node.firewall.rule"])
@pytest.mark.parametrize(
    ("action", "may_accept", "may_block"),
    [("ACCEPT", True, False), ("DROP", False, True), ("REJECT", False, True), ("security-group", True, True)],
)
def test_a_rule_is_named_if_its_change_may_widen_access(
    table: str, action: str, may_accept: bool, may_block: bool
) -> None:
    rules = {"rule": Entry(table, "rule", (), {"action": action})}
    added = [format_message("pull", "firewall_added", name="rule")]
    deleted = [format_message("pull", "firewall_deleted", name="rule")]
    assert list(list_new_access({}, rules)) == (added if may_accept else [])
    assert list(list_new_access(rules, {})) == (deleted if may_block else [])
