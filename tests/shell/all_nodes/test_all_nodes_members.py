"""A node that has just rebooted in an update is not taken for a new one."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.shell_runner import ShellRunner
from helpers.workstation import DIST

pytestmark = pytest.mark.not_quick


@pytest.mark.parametrize(("is_updating", "cause"), [(True, "not connected to corosync"), (False, "not a member")])
def test_a_member_list_without_a_cluster_gets_its_cause(tmp_path: Path, is_updating: bool, cause: str) -> None:
    node = ShellRunner(tmp_path, (DIST / "office/all_nodes.sh").read_text("utf-8"))
    node.write("/etc/pve/.members", '{"nodename": "pve1", "version": 0}')
    node.mock("uname", "echo pve1")
    if is_updating:
        node.write("/etc/pve/pvegen-update/pve1", "format 2\n")

    result = node.run('refuse() { echo "$1"; exit 78; }; advise_own_script() { :; }; find_members')

    assert result.status == 78
    assert cause in result.stdout
