"""Where the step `exclusive` runs in a node script, and that other scripts have none of its code."""

from __future__ import annotations

from pathlib import Path

from helpers import workstation
from helpers.formats import set_format

from pvegen.compose import plan_node_scripts
from pvegen.targets import load_builtin_target

CLUSTER = workstation.describe_small_cluster(target="pve-9") + '[watch]\n[[user]]\nname = "anna@pam"\n'


def test_format_2_needs_exclusive_tables_to_get_the_removal_code(tmp_path: Path) -> None:
    for tables, is_included in (("[]", False), ('["user"]', True)):
        view = workstation.load_view_from_text(f"{set_format(CLUSTER, 2)}[exclusive]\ntables = {tables}\n", tmp_path)
        script = workstation.render_scripts(view)[0]
        assert ("exclusive" in [chapter.name for chapter in script.chapters]) == is_included
        assert ("pveum userdel" in script.text) == is_included


def test_removals_follow_all_additions_and_precede_the_sdn_activation(tmp_path: Path) -> None:
    text = CLUSTER + '[[sdn.zone]]\nzone = "simple"\ntype = "simple"\n[exclusive]\ntables = ["sdn.zone"]\n'
    script = plan_node_scripts(workstation.load_view_from_text(text, tmp_path), load_builtin_target("pve-9"))[0]
    assert [step.name for step in script.steps][-5:] == ["sdn", "health", "watch", "exclusive", "sdn-running"]
