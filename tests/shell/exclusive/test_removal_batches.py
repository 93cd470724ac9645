"""`apply --plan` decides once for a batch of access objects, and again after each other object."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from helpers.runtime_support import read_chapters, run_runtime

# The folder "left" has the records of the undescribed objects, and "groups" has one file of members for each group.
MOCKS = """
line_break='
'
find_removals() { echo decide; removals=$(cat /dev/null $(find left -type f | sort)); }
cluster_values() { for name in $(ls groups); do echo "group/$name members $(cat "groups/$name")"; done; }
for_each_line() { for line in $(printf '%s\\n' "$2" | tr ' ' '|'); do "$1" "$(echo "$line" | tr '|' ' ')"; done; }
request_removal() { for_each_line run_removal_command "$removal_commands"; }
run() {
    echo "$1${5:+ }${5:-}"
    if [ "$1" = "$refused" ]; then return 1; fi
    rm "left/$4"
    case $1 in member/*) name=${1#*/} && : >"groups/${name%:*}" ;; esac
}
failed() { echo "failed $2"; }
pmxcfs_is_up() { :; }
stop_without_quorum() { if [ "$removal_name" = "$quorum_lost_at" ]; then echo stop && exit; fi; }
changed() { :; }
find_removals && remove_planned_objects
"""


def remove(folder: Path, *names: str, refused: str = "", quorum_lost_at: str = "") -> list[str]:
    """Remove the objects, and return the decisions and removals in their order. The user is in the groups a, b and c."""
    (folder / "left").mkdir()
    (folder / "groups").mkdir()
    for group in "abc":
        (folder / "groups" / group).write_text("x@pve")
    for number, name in enumerate(names):
        groups = " <GROUPS>" if name.startswith("member/") else ""
        (folder / "left" / str(number)).write_text(f"run delete {number}{groups}\nobject remove {name}\n")
    script = f"{read_chapters('exclusive')}\nrefused={refused} quorum_lost_at={quorum_lost_at}\n{MOCKS}"
    done = subprocess.run(["sh", "-s"], input=script, cwd=folder, capture_output=True, text=True, check=False)
    assert done.stderr == ""
    return done.stdout.splitlines()


@pytest.mark.not_quick
def test_only_access_objects_of_one_kind_share_a_decision(tmp_path: Path) -> None:
    assert remove(tmp_path, "acl/a", "acl/b", "user/a", "user/b", "acl/c", "storage/a", "storage/b") == [
        "decide", "acl/a", "acl/b", "decide", "user/a", "user/b", "decide", "acl/c",
        "decide", "storage/a", "decide", "storage/b", "decide",
    ]  # fmt: skip


@pytest.mark.not_quick
def test_a_batch_does_not_restore_a_membership_that_it_has_removed(tmp_path: Path) -> None:
    assert remove(tmp_path, "member/a:x@pve", "member/b:x@pve")[1:3] == ["member/a:x@pve b,c", "member/b:x@pve c"]


def test_a_failed_command_ends_its_batch(tmp_path: Path) -> None:
    *steps, failure = remove(tmp_path, "user/a", "user/b", "user/c", refused="user/b")
    assert steps == ["decide", "user/a", "user/b", "decide"]
    assert failure.startswith("failed exclusive.not_removed") and "user/b" in failure


def test_the_quorum_is_tested_before_each_removal_of_a_batch(tmp_path: Path) -> None:
    assert remove(tmp_path, "user/a", "user/b", quorum_lost_at="user/b") == ["decide", "user/a", "stop"]


def test_a_plan_explains_the_placeholder_and_the_settings_in_lines_that_are_not_compared() -> None:
    output = run_runtime(
        f"""{read_chapters("exclusive")}
        line_break='\n' removal_name=a removal_effects=''
        removal_commands='pveum usermod a --groups <GROUPS>' removal_options='' && describe_remove_object
        removal_commands='pveum userdel a' removal_options=-enable=1 && describe_remove_object"""
    )
    starts = [line.split()[0] for line in output.splitlines()]
    assert starts == ["removal", "effect", "run", "info"] * 2 + ["-enable=1"] and "info <GROUPS> " in output
