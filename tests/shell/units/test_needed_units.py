"""proxmox-firewall cannot be stopped on a node that it protects, even if the description does not say so."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.messages import has_failure
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick

RUNNING_UNIT = 'query_units() { echo "$1 $1.service loaded active - enabled"; }'


@pytest.mark.parametrize(
    ("enable", "node", "option", "state", "is_refused"),
    [
        (1, "pve1", "nftables: 1", "masked", True),
        (1, "pve1", "nftables: 1", "stopped", True),
        (1, "pve1", "nftables: 1", "running", False),
        (1, "pve1", "nftables: 0", "masked", False),
        (1, "pve1", "#nftables: 1", "masked", False),
        (1, "pve2", "nftables: 1", "masked", False),
        (0, "pve1", "nftables: 1", "masked", False),
    ],
)
def test_the_nftables_firewall_is_needed_only_while_it_is_used(
    enable: int, node: str, option: str, state: str, is_refused: bool, tmp_path: Path
) -> None:
    shell = ShellRunner(tmp_path)
    shell.mock("systemctl")
    shell.write("/etc/pve/firewall/cluster.fw", f"[OPTIONS]\nenable: {enable}\n")
    shell.write(f"/etc/pve/nodes/{node}/host.fw", f"[OPTIONS]\n{option}\n")
    output = shell.run(f"{RUNNING_UNIT}; phase=need; want_service proxmox-firewall {state}").output
    assert has_failure(output, "service.nftables") if is_refused else output == ""
