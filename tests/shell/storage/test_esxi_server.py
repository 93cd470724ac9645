"""Another server for an existing ESXi storage is refused before any change, if Proxmox VE cannot change it."""

from pathlib import Path

import pytest
from helpers import workstation
from helpers.diff_support import compare_views
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick


@pytest.mark.parametrize(
    ("version", "arguments", "is_refused"),
    [
        ("9.1.21", "old 10.0.0.8", True),
        ("9.1.20", "old 10.0.0.8", False),
        ("9.1.21", "old 10.0.0.9", False),
        ("9.1.21", "new 10.0.0.8", False),
    ],
)
def test_the_refusal_follows_the_installed_version(
    tmp_path: Path, version: str, arguments: str, is_refused: bool
) -> None:
    shell = ShellRunner(tmp_path)
    shell.record("perl")
    shell.write("/etc/pve/storage.cfg", "esxi: old\n\tserver 10.0.0.9\n\tusername root\n")
    result = shell.run(
        f"read_package() {{ package_version={version}; }}; phase=need makes=yes; need_same_esxi_server {arguments}"
    )
    assert ("id: thing.other" in result.output) == is_refused


@pytest.mark.parametrize(("target", "risk"), [("pve-9", "remade"), ("pve-8", "shared")])
def test_diff_states_the_refusal_for_a_target_that_has_it(tmp_path: Path, target: str, risk: str) -> None:
    text = workstation.describe_small_cluster(target=target, nodes=["pve1"])
    text += '[[storage]]\nid = "old"\ntype = "esxi"\nusername = "root"\n'
    views = [workstation.load_view_from_text(f'{text}server = "10.0.0.{host}"\n', tmp_path) for host in (8, 9)]
    assert [change.risk for change in compare_views(*views).changes] == [risk]
