"""A failure for lost quorum says which members this node sees."""

import json
from pathlib import Path

import pytest
from helpers.messages import has_script_message
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick


def describe_lost_quorum(folder: Path, members: dict[str, object]) -> str:
    shell = ShellRunner(folder)
    shell.write("/etc/pve/.members", json.dumps(members))
    return shell.run('in_quorum || echo "$actual"').stdout


def test_lost_quorum_names_the_online_and_offline_members(tmp_path: Path) -> None:
    nodes = {f"pve{number}": {"id": number, "online": int(number == 1)} for number in (1, 2, 3)}
    found = describe_lost_quorum(
        tmp_path, {"version": 4, "cluster": {"name": "small", "quorate": 0}, "nodelist": nodes}
    )
    assert has_script_message(found, "cluster.member_states", online="pve1", offline="pve2 pve3")


def test_a_node_that_sees_no_cluster_says_so(tmp_path: Path) -> None:
    assert has_script_message(describe_lost_quorum(tmp_path, {"version": 0}), "cluster.no_members")
