"""Tests the effect of `custom_certificate` on scripts, runbooks and `pvegen diff`."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers import workstation

from pvegen import targets
from pvegen.comparison.compare import compare_clusters
from pvegen.describe.derivation.views import View
from pvegen.runbook.change import MARKDOWN, render_change_runbook
from pvegen.runbook.cluster_objects import list_prompted_secrets

TARGET = targets.load_builtin_target("pve-9")
CHAPTERS = {"own-certificate", "web-certificate", "secret-files", "path-options", "secret-command", "keyless-copies"}


def describe(folder: Path, custom: bool) -> View:
    """Returns a cluster of pve1 and pve2, in which only pve2 can have a custom certificate."""
    text = workstation.describe_small_cluster(target="pve-9", nodes=["pve1", "pve2"])
    return workstation.load_view_from_text(text + "custom_certificate = true\n" * custom, folder)


def test_only_the_scripts_that_need_the_code_contain_it(tmp_path: Path) -> None:
    def list_chapters(custom: bool) -> list[set[str]]:
        scripts = workstation.render_scripts(describe(tmp_path, custom))
        return [{chapter.name for chapter in script.chapters} & {*CHAPTERS, "secrets"} for script in scripts]

    assert list_chapters(False) == [set(), set()]
    assert list_chapters(True) == [{"keyless-copies"}, CHAPTERS]


def test_the_runbook_names_the_certificate_only_for_its_node(tmp_path: Path) -> None:
    scripts = workstation.plan_node_scripts(describe(tmp_path, True), TARGET)
    assert [list(list_prompted_secrets(script)) for script in scripts] == [[], ["certificate"]]


def test_the_change_runbook_installs_a_new_certificate_once_before_verify(tmp_path: Path) -> None:
    without, custom = describe(tmp_path, False), describe(tmp_path, True)
    for old, replaced, count in ((without, [], 1), (without, ["pve2"], 1), (custom, ["pve2"], 1), (custom, [], 0)):
        text = render_change_runbook(old, custom, TARGET, ["pve2"], replaced, {})[MARKDOWN]
        assert text.rpartition("all_nodes.sh")[0].count("sh pve2.sh secret certificate") == count, text


@pytest.mark.not_quick
def test_diff_names_the_manual_step_and_leaves_a_certificate_that_is_no_longer_described(tmp_path: Path) -> None:
    without, custom = describe(tmp_path, False), describe(tmp_path, True)
    for old, new, risk in ((without, custom, "certificate"), (custom, without, "left")):
        (change,) = compare_clusters(old, TARGET, new, TARGET).changes
        assert (change.key, change.effects[0]) == ("node[pve2].custom_certificate", ("certificate", risk, ["pve2"]))
