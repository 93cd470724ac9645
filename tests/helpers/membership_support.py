"""The node pve1 before it joins through pve2, for tests of the membership functions."""

from __future__ import annotations

from collections.abc import Mapping

from helpers.outcome_tables import Outcome, assert_outcomes, failing, succeeding
from helpers.shell_runner import ShellRunner

MEMBER = succeeding("is_member")
SETTINGS = f"""
limit_ssh=10 limit_join=300 limit_quorum=60 limit_unit=30 limit_clock=60 open_minutes=15
trust=password root_by_key=prohibit-password pve_version=9.1 password='' fingerprint='' new_cluster=''
join_method=ssh join_member=pve2 join_address=10.0.0.2 join_options='' own_address=10.0.0.1 own_links=0
join_described_keys='' described_storages='' described_locations='' unwanted_storages=''
member_said='votes 1' wrong='earlier fault' wrong_do='earlier advice'
{failing("is_member")}
"""


def assert_node_outcomes(
    shell: ShellRunner, command: str, table: Mapping[str, Outcome], *, setup: str = "", afterwards: str = ":"
) -> None:
    """Runs assert_outcomes with the settings of that node. A failed requirement gives the status 78."""
    judged_command = f'{command} || exit\n[ "$phase" != need ] || [ "$bad$points_bad" = 00 ] || exit 78'
    assert_outcomes(shell, judged_command, table, setup=SETTINGS + setup, afterwards=afterwards)
