"""`pvegen diff` shows the values of an added entry, and plans many similar changes once."""

from __future__ import annotations

import base64
from pathlib import Path
from typing import Any

import pytest
from helpers import workstation

from pvegen.comparison import compare
from pvegen.support.ssh_keys import format_fingerprint
from pvegen.targets import get_builtin_targets

CLUSTER = workstation.describe_small_cluster(target="pve-9", nodes=["pve1", "pve2"])
KEY = base64.b64encode(b"\0\0\0\x0bssh-ed25519\0\0\0\x20" + bytes(range(32))).decode()


def compare_texts(old: str, new: str, folder: Path) -> list[compare.Change]:
    target = get_builtin_targets().load("pve-9")
    before, after = (workstation.load_view_from_text(CLUSTER + text, folder) for text in (old, new))
    return compare.compare_clusters(before, target, after, target).changes


def test_an_added_account_shows_its_sudo_and_the_fingerprint_of_its_key(tmp_path: Path) -> None:
    account = f'[[account]]\nname = "dora"\nsudo = true\nkeys = ["ssh-ed25519 {KEY} dora@laptop"]\n'
    [change] = compare_texts("", account, tmp_path)
    assert change.values == {"sudo": True, "keys": [f"{format_fingerprint(KEY)} dora@laptop"]}


def test_the_content_of_an_added_file_is_shown_only_as_a_diff(tmp_path: Path) -> None:
    [change] = compare_texts("", '[[file]]\npath = "/etc/motd"\ncontent = "Hello"\nmode = "0664"\n', tmp_path)
    assert "+Hello" in change.lines and list(change.values) == ["mode"]


def describe_files(text: str, count: int) -> str:
    nodes = ("pve1", "pve2")
    return "".join(
        f'[[file]]\npath = "/etc/{n}"\ncontent = "{text}"\nnodes = ["{nodes[n % 2]}"]\n' for n in range(count)
    )


@pytest.mark.not_quick
def test_similar_changes_are_planned_once_and_keep_their_nodes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    plans = []
    plan_node_scripts = compare.plan_node_scripts

    def count_plans(*arguments: Any) -> Any:
        plans.append(arguments)
        return plan_node_scripts(*arguments)

    monkeypatch.setattr(compare, "plan_node_scripts", count_plans)
    changes = compare_texts(describe_files("old", 40), describe_files("new", 40), tmp_path)
    assert [change.effects[0].nodes for change in changes] == [["pve1"], ["pve2"]] * 20
    assert len(plans) == 4  # both sides, and one change for each node
