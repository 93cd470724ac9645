"""Both ways to join call each of their guards, and the member's answer decides whether this node may join."""

from __future__ import annotations

import json
import shlex
from pathlib import Path

import pytest
from helpers.guard_support import run_during_apply
from helpers.library_support import write_files
from helpers.messages import has_script_message

CHAPTERS = ("joining", "join-by-api")
# Each of these guards either ends the run or returns.
ENDING_GUARDS = (
    "before_pvecm",
    "stop_for_unsafe_links",
    "lock_join",
    "lock_by_api",
    "need_joinable",
    "need_open_links",
    "need_member_logins",
)
PASSING = (
    *ENDING_GUARDS,
    *("pmxcfs_is_up", "judge_member", "is_right_member", "has_own_address", "ask_member", "ask_by_api"),
    *("ask_password", "warn_of_foreign_storages", "point", "judge_member_logins"),
)
NODE = """
answer=in password=known bad=0
within() { shift; "$@"; }
is_member() { false; }
need_failed() { exit; }
stop() { exit; }
add_node() { :; }
"""
GUARDS = {
    "phase=need; want_joined 10.0.0.2 pve2": "need_joinable judge_member need_open_links need_member_logins",
    "phase=need; want_joined_by_api 10.0.0.2 pve2 AB": "need_joinable is_right_member judge_member",
    "join_cluster": "before_pvecm pmxcfs_is_up judge_member stop_for_unsafe_links judge_member_logins lock_join",
    "join_by_api": "is_right_member judge_member stop_for_unsafe_links lock_by_api",
}


@pytest.mark.parametrize("command", GUARDS)
def test_each_guard_alone_prevents_the_join(tmp_path: Path, command: str) -> None:
    commands = NODE + "".join(f"{name}() {{ :; }}\n" for name in PASSING)
    for guard in ["nothing", *GUARDS[command].split()]:
        failure = "exit" if guard in ENDING_GUARDS else "false"
        goes_on = f"echo despite {guard}; exit"
        commands += f"({guard}() {{ {failure}; }}; add_node() {{ {goes_on}; }}; {command}; {goes_on})\n"
    assert run_during_apply(tmp_path, commands, *CHAPTERS) == ["despite nothing"]


def format_members(cluster: str = "mypve", quorate: int = 1, **online: int) -> str:
    nodes = {name: {"id": 1, "online": state} for name, state in {"pve10": 1, **online}.items()}
    return json.dumps({"cluster": {"name": cluster, "quorate": quorate}, "nodelist": nodes})


# The member's name and address begin with those of this node.
ANSWER = {
    "members": format_members(),
    "version": "9.2",
    "time": "1000",
    "ring0": "10.0.0.10",
    "/etc/pve/nodes/pve10/lxc/100.conf": "",
}
REFUSALS = {
    "other_cluster": {"members": format_members("mypve2")},
    "no_quorum": {"members": format_members(quorate=0)},
    "listed_up": {"members": format_members(pve1=1)},
    "listed": {"members": format_members(pve1=0)},
    "guests": {"/etc/pve/nodes/pve1/lxc/101.conf": ""},
    "address": {"ring0": "10.0.0.1"},
    "links": {"ring1": "10.0.1.10"},
    "link_name": {"ring0": "unknown"},
    "offline": {"members": format_members(pve3=0)},
    "qdevice": {"qdevice": "yes"},
    "versions": {"version": "8.4"},
    "clock": {"time": "1100"},
    "copy": {"ssh-ed25519": "AAAAown"},
}


def judge_answer(folder: Path, answer: dict[str, str]) -> str:
    """Returns "accepted", or the reason for the refusal."""
    write_files(folder, {"ssh_host_ed25519_key.pub": "ssh-ed25519 AAAAown\n"})
    lines = "\n".join(f"{key} {value}" for key, value in answer.items()).replace("/etc/pve", f"{folder}/pve")
    commands = f"""
        answer=in join_member=pve10 own_address=10.0.0.1 own_links=0 pve_version=9.1 limit_clock=60 ssh_dir=.
        member_said={shlex.quote(lines)}
        date() {{ echo 1000; }}
        getent() {{ false; }}
        if judge_member 2>/dev/null; then echo accepted; else echo "$wrong"; fi"""
    return "".join(run_during_apply(folder, commands, *CHAPTERS)).replace(str(folder), "/etc")


def test_a_healthy_member_is_accepted(tmp_path: Path) -> None:
    assert judge_answer(tmp_path, ANSWER) == "accepted"


@pytest.mark.parametrize("key", REFUSALS)
def test_each_fault_of_the_member_is_a_refusal(tmp_path: Path, key: str) -> None:
    assert has_script_message(judge_answer(tmp_path, ANSWER | REFUSALS[key]), f"join.{key}")


@pytest.mark.parametrize(
    ("path", "key"),
    [("pve/nodes/pve1/lxc/100.conf", "cluster.nothing_to_lose"), ("corosync/authkey", "join.nothing_left")],
)
def test_the_requirements_refuse_a_node_that_is_not_fresh(tmp_path: Path, path: str, key: str) -> None:
    write_files(tmp_path, {path: "text"})
    commands = NODE + 'point() { :; }; need_failed() { echo "$2"; }; phase=need; need_joinable'
    assert run_during_apply(tmp_path, commands, *CHAPTERS) == [key]


def test_the_requirements_refuse_blocked_links(tmp_path: Path) -> None:
    commands = """
        own_address=10.0.0.1
        test_links() { link_verdict=blocked; }
        has_member_active_ha() { false; }
        need_failed() { echo "$2"; }
        need_open_links"""
    assert run_during_apply(tmp_path, commands, *CHAPTERS) == ["join.links_blocked"]
