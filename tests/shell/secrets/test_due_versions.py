"""A raised version makes a cluster-wide secret due only on a node that is in its cluster."""

import pytest
from helpers.outcome_tables import failing, succeeding
from helpers.runtime_support import read_chapters, run_runtime


@pytest.mark.parametrize("is_member", [True, False])
def test_a_node_that_has_yet_to_join_asks_for_no_cluster_wide_secret(is_member: bool) -> None:
    stubs = (succeeding if is_member else failing)("in_its_cluster")
    stubs += succeeding("end_verify_without_pmxcfs", "query_file", "is_made_here", "format_replacing_command")
    commands = f"""{read_chapters("due-secrets")}
        {stubs}
        get_secret_scope() {{ echo cluster; }}
        request_secret() {{ echo "$1"; }}
        cluster=small secret_names=user/anna@pve
        want_secret_version user/anna@pve=2
    """
    assert run_runtime(commands).split() == ["user/anna@pve"] * is_member
