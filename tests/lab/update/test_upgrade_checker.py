"""The real pve8to9 decides whether update.sh starts an upgrade. This needs a root with Proxmox VE 8.4."""

from __future__ import annotations

from pathlib import Path

import pytest

from lab import packages
from lab.conftest import MakeLab
from lab.descriptions import description
from lab.updating import MIRROR, describe, format_apt_repository, update

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target("pve-8")]


def test_pve8to9_stops_an_unhealthy_node_and_lets_a_healthy_one_through(lab: MakeLab, tmp_path: Path) -> None:
    nodes = lab(description("pve-8", 1))
    pve1 = nodes["pve1"]
    mirror = packages.mirror({"bookworm": [], "trixie": [packages.build(tmp_path, "pve-manager", "9.0.3", {})]})
    pve1.run(f"rm -f /etc/apt/sources.list.d/*; mkdir -p {MIRROR} && tar -xf - -C {MIRROR}", stdin=mirror).check()
    pve1.put("/etc/apt/sources.list", format_apt_repository("bookworm"))
    describe(nodes, "pve-9")
    pve1.run("pveum role add Monitoring --privs VM.Monitor").check()
    refused = update(nodes, "pve1", "guests")
    assert refused.status == 78 and "\nFAIL: " in refused.stdout and "VM.Monitor" in refused.stdout, str(refused)
    assert not pve1.exists("/etc/pve/pvegen-update") and not pve1.exists("/etc/apt/trixie")
    pve1.run("pveum role delete Monitoring").check()
    done = update(nodes, "pve1", "guests").check()
    assert "FAIL" not in done.stdout and "needs the upgrade from Proxmox VE 8 to 9" in done.stdout
    assert done.stdout.endswith("Next, on pve1: sh update.sh packages\n")
