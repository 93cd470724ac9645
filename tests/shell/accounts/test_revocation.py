"""Which node revokes a root key, and which processes count as those of a closed account."""

from __future__ import annotations

import pytest
from helpers.awk_support import AWKS
from helpers.runtime_support import mock_output, read_chapters, run_runtime

SETUP = """
line_break='
'
phase=want step=root-keys node=pve2 again=pve2.sh tap='' log='' text='' quiet='' stage='' plan_from=''
points=0 points_todo=0 points_bad=0 bad=0 changes_left=0 others_changes=0
list_key_sources() { :; }
list_node_keys() { :; }
judge_root_key() { echo other; }
is_login_key() { false; }
can_edit_key_file() { true; }
print_key_removals() { :; }
list_files_with_key() { printf '%s\\n' 'cluster /etc/pve/priv/authorized_keys' 'own /root/.ssh/authorized_keys2'; }
differs() { shift 3; echo "removed from $7"; }
record_cluster_removals() { [ "$call" != apply ] || echo "listed $1"; }
"""
CLUSTER, LOCAL = "removed from /etc/pve/priv/authorized_keys", "removed from /root/.ssh/authorized_keys2"


@pytest.mark.parametrize(
    ("run", "record", "expected"),
    [
        ("call=apply step_names=create only=", "found", [CLUSTER, LOCAL, "listed root-keys K", "forgotten"]),
        ("call=apply step_names=join only=", "found", ["    # access: root-key/K", LOCAL]),
        ("call=check step_names=join only=", "found", [LOCAL]),
        ("call=apply step_names=join only=root-keys", "found", [CLUSTER, LOCAL, "listed root-keys K", "forgotten"]),
        ("call=apply step_names=join only=", "added", [CLUSTER, LOCAL, "listed root-keys K", "forgotten"]),
        ("call=rollback step_names=join only=", "found", ["forgotten"]),
    ],
)
def test_each_node_revokes_its_own_copy_of_a_root_key(run: str, record: str, expected: list[str]) -> None:
    output = run_runtime(f"{SETUP}{run}\nundo_root_key K {record} && echo forgotten")
    assert [line for line in output.splitlines() if "ok 1 - " not in line and "# revocation" not in line] == expected


def test_a_node_that_joins_reports_an_undescribed_key_of_the_cluster() -> None:
    call = "call=apply plan_from=plan approved_plan='change root-keys removal root-key/K'"
    output = run_runtime(f"{read_chapters('undescribed-access')}{SETUP}{call}\nremove_by_plan root-key/K '' pve1 true")
    assert output.splitlines()[:3] == [
        "    # access: root-key/K",
        "    # id: exclusive.undescribed|thing=root-key/K",
        "    not ok 1 - root-key/K # TODO by plan: remove",
    ]


@pytest.mark.parametrize("awk", AWKS)
def test_the_processes_of_an_account_include_sudo_and_exclude_containers(awk: str) -> None:
    processes = {
        11: ("bash", "S", 1500, "/user.slice/user-1500.slice/session-7.scope"),
        12: ("tmux", "S", 0, "/user.slice/user-1500.slice/session-7.scope"),
        13: ("a$b", "R", 1500, "/system.slice/cron.service"),
        14: ("nginx", "S", 1500, "/lxc/101/ns/user.slice/user-1500.slice"),
        15: ("sleep", "Z", 1500, "/"),
        16: ("bash", "S", 15001, "/user.slice/user-15001.slice/session-8.scope"),
    }
    lines = [
        f"/proc/{pid}/{line}\n"
        for pid, (name, state, uid, group) in processes.items()
        for line in (f"status:Name:\t{name}", f"status:State:\t{state}", f"status:Uid:\t{uid}\t0", f"cgroup:0::{group}")
    ]
    mocks = mock_output("read_process_states", "".join(lines)) + mock_output("get_account_field", "1500")
    found = run_runtime(f"{mocks}list_account_processes anna", awk=awk)
    assert found.splitlines() == ["11 bash session-7", "12 tmux session-7", "13 a?b"]
