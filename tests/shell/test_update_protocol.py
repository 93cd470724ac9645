"""The output of update.sh that `pvegen run update` parses, tested with the real script and the real parser."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.update_support import ScriptedNode

from pvegen.remote.update import Step, _parse_next_update_step
from pvegen.remote.update_script import _is_confirmation_prompt


def test_the_next_action_and_its_reason_are_recognized(tmp_path: Path) -> None:
    """Covers print_next_command and survey_nodes in update.sh, and _parse_next_update_step in pvegen."""
    node = ScriptedNode(tmp_path)
    node.set_version("9.0.3")
    assert _parse_next_update_step(node.call("main").stdout) is None
    steps = []
    for packages in (["pve-docs"], ["pve-docs", "vim"]):
        node.set_updates("\n".join(f"Inst {name} [1] (2 stable [all])" for name in packages))
        steps.append(_parse_next_update_step(node.call("main").stdout))
    first, second = steps
    assert first and second and first[:2] == second[:2] == ("pve1", "packages")
    assert first.reason != second.reason, "loop detection needs the node's status line"


def test_the_confirmation_prompt_is_recognized(tmp_path: Path) -> None:
    """Covers confirm in update.sh, and _is_confirmation_prompt in pvegen."""
    result = ScriptedNode(tmp_path).call("confirm", "Guests will stop.", answer="yes\n")
    assert result.returncode == 0 and _is_confirmation_prompt(result.stdout)


@pytest.mark.parametrize("medium", ["", " /mnt/medium"])
def test_the_output_of_released_scripts_is_recognized(medium: str) -> None:
    output = f"  pve1         is up to date\n  pve2         4 packages are new\n\nNext, on pve2: sh update.sh guests{medium}\n"
    assert _parse_next_update_step(output) == Step("pve2", "guests", "4 packages are new")
    assert _is_confirmation_prompt("Some of them stop. Type yes to go on: ")
