"""The quorum options that do not fit a cluster, and the commands that correct them."""

from __future__ import annotations

import random
import subprocess
from collections.abc import Mapping, Sequence
from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import run_library
from helpers.quorum_support import extract_edit

pytestmark = pytest.mark.not_quick

FLAGS = ("two_node", "wait_for_all", "last_man_standing", "auto_tie_breaker", "allow_downscale")
TIE_BREAKER = {"auto_tie_breaker": 1, "last_man_standing": 1}


def format_conf(votes: Sequence[int], options: Mapping[str, int], *, has_qdevice: bool = False) -> str:
    lines = ["nodelist {"]
    for number, count in enumerate(votes, 1):
        lines += ["  node {", f"    name: pve{number}", f"    quorum_votes: {count}", "  }"]
    lines += ["}", "quorum {", "  # two_node: 1"]
    if has_qdevice:
        lines += ["  device {", "    model: net", *([] if len(votes) % 2 else ["    votes: 1"]), "  }"]
    lines += [f"\t{option}: {value} " for option, value in options.items()]
    return "\n".join([*lines, "}", "totem {", "  config_version: 9", "}", ""])


def list_conflicts(conf: str, change: str = "", awk: str = AWKS[0]) -> list[str]:
    return run_library(f"list_quorum_conflicts {change}", conf, pve=Path("/etc/pve"), awk=awk)


@pytest.mark.parametrize(
    ("votes", "options", "change", "expected"),
    [
        ([1, 1], {"two_node": 1}, "join 1", ["two_node"]),
        ([1, 1], {"two_node": 1}, "", []),
        ([1], {"two_node": 1}, "join 1", []),
        ([1, 1, 1], {"two_node": 1}, "", ["two_node"]),
        ([1, 1, 1], {"two_node": 1}, "remove pve3", []),
        ([1, 1], {"two_node": 0, "wait_for_all": 1}, "qdevice", []),
        ([1, 1], {"two_node": 1, "allow_downscale": 1}, "qdevice", ["two_node", "allow_downscale"]),
        ([1, 1], TIE_BREAKER, "qdevice", ["last_man_standing", "auto_tie_breaker"]),
        ([1, 1], {"expected_votes": 2}, "qdevice", ["expected_votes"]),
        ([1, 1], {"expected_votes": 3}, "qdevice", []),
        ([1, 1, 1], {"expected_votes": 5}, "qdevice", ["expected_votes"]),
        ([1, 1, 1], {"expected_votes": 1}, "", ["expected_votes"]),
        ([1, 1, 1], {"expected_votes": 0}, "", []),
        ([1, 1, 1], {"expected_votes": 2}, "", []),
        ([1, 1, 1], {"expected_votes": 3}, "", []),
        ([1, 1, 2], {"expected_votes": 3}, "", ["expected_votes"]),
        ([1, 1, 1], {"expected_votes": 1, "expected_votes_tracking": 1}, "", []),
        ([1, 1, 1], {"expected_votes": 1, "allow_downscale": 1}, "", []),
        ([1, 1], {"expected_votes": 1, "two_node": 1}, "", ["expected_votes"]),
        ([1, 1], {"expected_votes": 2, "two_node": 1}, "", []),
        ([1], {"expected_votes": 1}, "", []),
        ([1], {"expected_votes": 1}, "join 1", ["expected_votes"]),
        ([1, 1], {"expected_votes": 2}, "join 1", []),
        ([1, 1, 1], {"expected_votes": 3}, "join 1", ["expected_votes"]),
        ([1, 1, 1, 1], {"expected_votes": 3}, "qdevice", ["expected_votes"]),
        ([1, 1], {"expected_votes": 1}, "qdevice", ["expected_votes"]),
        ([1, 1, 1], {"expected_votes": 1}, "remove pve3", []),
        ([1, 1, 1], {"expected_votes": 3}, "remove pve3", []),
        ([1, 1, 1], {"expected_votes": 3, "wait_for_all": 1}, "remove pve3", ["expected_votes"]),
        ([1, 1], {"expected_votes": 2}, "remove pve2", ["expected_votes"]),
        ([1, 1], {"expected_votes": 2, "two_node": 1, "wait_for_all": 0}, "remove pve2", []),
        ([1, 2, 1], {}, "qdevice", ["quorum_votes"]),
        ([1, 2], {}, "qdevice", []),
        ([1, 1], TIE_BREAKER, "join 1", ["last_man_standing"]),
        ([1, 1], TIE_BREAKER, "join 2", []),
        ([1, 1], TIE_BREAKER | {"wait_for_all": 1}, "join 1", []),
        ([1, 1, 2], TIE_BREAKER, "remove pve2", ["last_man_standing"]),
        ([1, 1, 2], TIE_BREAKER, "remove pve3", []),
    ],
)
def test_each_conflict_is_named_with_its_line(
    votes: list[int], options: dict[str, int], change: str, expected: list[str]
) -> None:
    conf = format_conf(votes, options)
    conflicts = [conflict.split(": ") for conflict in list_conflicts(conf, change)]
    assert [option for _, option, _ in conflicts] == expected
    for place, option, rest in conflicts:
        number = int(place.removeprefix("/etc/pve/corosync.conf:"))
        assert conf.split("\n")[number - 1].strip() == f"{option}: {rest.split()[0]}"


def test_the_vote_of_a_qdevice_counts_until_a_node_is_removed() -> None:
    conf = format_conf([1, 1], {"expected_votes": 3, "wait_for_all": 1}, has_qdevice=True)
    assert list_conflicts(conf) == []
    [conflict] = list_conflicts(conf, "remove pve2")
    assert conflict.endswith("the cluster has 1)")


@pytest.mark.parametrize("awk", AWKS)
def test_a_change_is_judged_like_its_result_and_the_printed_edit_ends_all_conflicts(tmp_path: Path, awk: str) -> None:
    generator = random.Random(1)
    path = tmp_path / "corosync.conf"
    edit_count = 0
    for _ in range(25):
        votes = generator.choices([1, 1, 1, 2], k=generator.randint(2, 5))
        options = {flag: generator.choice([0, 1, 1]) for flag in generator.sample(FLAGS, 3)}
        results = {
            "join 1": format_conf([*votes, 1], options),
            f"remove pve{len(votes)}": format_conf(votes[:-1], options),
            "qdevice": format_conf(votes, options, has_qdevice=True),
        }
        change = generator.choice(list(results))
        path.write_text(format_conf(votes, options))
        conflicts = list_conflicts(path.read_text(), change, awk)
        later_conflicts = list_conflicts(results[change], awk=awk)
        assert [one.partition(" ")[2] for one in conflicts] == [one.partition(" ")[2] for one in later_conflicts]
        if not conflicts:
            continue
        advice = run_library('print_quorum_fix "$(cat)"', "\n".join(conflicts), pve=Path("/etc/pve"), awk=awk)
        edit = extract_edit("\n".join(advice))
        subprocess.run(["sh", "-ec", edit.replace("/etc/pve", ".").replace("/root", ".")], cwd=tmp_path, check=True)
        assert list_conflicts(path.read_text(), change, awk) == []
        assert "config_version: 10\n" in path.read_text()
        edit_count += 1
    assert edit_count > 5
