"""Auxiliary scripts pass the same lint checks as node scripts."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

import pytest
from helpers import workstation

from pvegen.compose.auxiliary import plan_auxiliary_scripts
from pvegen.shell import lint

DESCRIBED = (
    workstation.describe_small_cluster(target="pve-9", nodes=("pve1", "pve2")) + '[qdevice]\naddress = "10.0.0.9"\n'
)


@pytest.mark.not_quick
def test_auxiliary_scripts_pass_shellcheck_are_ascii_and_end_with_main(tmp_path: Path) -> None:
    found = plan_auxiliary_scripts(workstation.load_view_from_text(DESCRIBED, tmp_path))
    assert len(found) == 2
    for name, values in found.items():
        script = workstation.get_renderer().render_auxiliary_script(name, values)
        done = subprocess.run(
            lint.build_shellcheck_command(), input=script, capture_output=True, text=True, check=False
        )
        assert json.loads(done.stdout)["comments"] == [], name
        assert script.isascii()
        assert script.endswith('\nmain "$@"\n'), "a copy that is cut short would do something"


def test_a_single_node_without_copies_has_no_auxiliary_scripts(tmp_path: Path) -> None:
    assert (
        plan_auxiliary_scripts(
            workstation.load_view_from_text(workstation.describe_small_cluster(nodes=("pve1",)), tmp_path)
        )
        == {}
    )
