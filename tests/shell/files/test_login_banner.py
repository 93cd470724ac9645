"""A described /etc/issue is reported only if pvebanner will replace it at the next boot."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers import workstation
from helpers.guard_support import run_during_apply
from helpers.runtime_support import mock_output


@pytest.mark.parametrize(
    ("load_state", "file_state", "faults"),
    [
        ("loaded", "enabled", ["files.banner"]),
        ("loaded", "disabled", []),
        ("masked", "masked", []),
        ("not-found", "", []),
    ],
)
def test_only_an_enabled_pvebanner_is_reported(
    tmp_path: Path, load_state: str, file_state: str, faults: list[str]
) -> None:
    unit = f"Id=pvebanner.service\nLoadState={load_state}\nActiveState=inactive\nUnitFileState={file_state}\n"
    commands = mock_output("systemctl", unit) + 'leave_to_people() { echo "$2"; }\nexpect_banner_to_stay'
    assert run_during_apply(tmp_path, commands, "host-files") == faults


@pytest.mark.parametrize(("state", "is_checked"), [("running", True), ("stopped", False), ("masked", False)])
def test_pvebanner_is_not_checked_if_the_description_turns_it_off(tmp_path: Path, state: str, is_checked: bool) -> None:
    text = workstation.describe_small_cluster(target="pve-9", nodes=["pve1"])
    text += f'[[file]]\npath = "/etc/issue"\ncontent = "a"\n[[service]]\nname = "pvebanner"\nstate = "{state}"\n'
    [script] = workstation.render_scripts(workstation.load_view_from_text(text, tmp_path))
    assert ("expect_banner_to_stay" in script.head) == is_checked
