"""Tests the Ceph installation command and packages, which differ between Proxmox VE releases (PVE/CLI/pveceph.pm)."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers import workstation

from pvegen import targets
from pvegen.tables.ceph.plan import plan_ceph_step

CEPH = '[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = ["pve1"]\n'


@pytest.mark.parametrize(
    ("target", "more", "install", "packages"),
    [
        ("pve-7", "", "pveceph install", "ceph"),
        (
            "pve-7",
            '[packages]\nceph = "no-subscription"\nceph_release = "quincy"\n',
            "pveceph install",
            "ceph ceph-volume",
        ),
        ("pve-9", "", "pveceph install --repository no-subscription", "ceph ceph-volume"),
    ],
)
def test_the_install_command_and_packages_match_the_release(
    tmp_path: Path, target: str, more: str, install: str, packages: str
) -> None:
    view = workstation.load_view_from_text(workstation.describe_small_cluster(target=target) + CEPH + more, tmp_path)
    values = plan_ceph_step(view, targets.load_builtin_target(target), view.nodes[0])
    assert (values["install"], values["packages"]) == (install, packages)
