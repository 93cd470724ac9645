"""examples/homelab.toml on real Proxmox VE with a real kernel, GRUB, APT and systemd (docs/development/lab-vm.md).

The tests run in order on one node. It has no network, so it keeps the root's APT sources, which must offer the packages.
"""

from __future__ import annotations

import shutil
from collections.abc import Iterator

import pytest
from helpers import workstation
from scripts import support
from scripts.support import Run
from scripts.tap import parse

from lab.vm.grub_node import GrubNode
from lab.vm.requirements import require_vm

pytestmark = [pytest.mark.vm, pytest.mark.real, pytest.mark.xdist_group("homelab")]

EMULATION_LIMITS = "[limits]\nunit = 900\napi = 900\n"
BOOT_ENTRIES = "grep '^\\s*linux\\s' /boot/grub/grub.cfg"
EXPORTER = "curl -sS --retry 30 --retry-connrefused --retry-delay 5 http://10.0.0.251:9100/metrics"


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[GrubNode]:
    require_vm()
    project = tmp_path_factory.mktemp("project")
    shutil.copytree(support.EXAMPLES / "homelab", project / "homelab")
    text = support.replace_each(
        (support.EXAMPLES / "homelab.toml").read_text("utf-8"), ('proxmox = "no-subscription"\n', "")
    )
    (project / "cluster.toml").write_text(text + EMULATION_LIMITS, "utf-8")
    built = workstation.run_pvegen("build", cwd=project)
    assert built.returncode == 0, built.stderr
    with GrubNode(tmp_path_factory.mktemp("homelab"), with_services=True) as booted:
        booted.put(support.PLACE, (project / "dist/homelab/pve1.sh").read_text("utf-8"))
        yield booted


def run_script(node: GrubNode, words: str) -> Run:
    done = node.run(f"sh {support.PLACE} {words}")
    print(done.stdout)
    return Run(done.status, done.stdout, done.stderr, parse(done.stdout))


def test_the_plan_lists_the_packages_and_is_applied(node: GrubNode) -> None:
    run_script(node, "plan /root/plan").expect(2)
    assert "vim-tiny" in node.run("cat /root/plan").check().stdout
    assert "a reboot is pending" in run_script(node, "apply --plan /root/plan").expect(0).stdout
    assert " intel_iommu=on iommu=pt" in node.run(BOOT_ENTRIES).check().stdout
    assert node.run("cat /proc/sys/vm/swappiness; test -d /sys/module/vfio_pci").check().stdout == "10\n"


def test_a_second_apply_changes_nothing(node: GrubNode) -> None:
    assert "changed: " not in run_script(node, "apply").expect(0).stdout


def test_everything_is_in_effect_after_a_reboot(node: GrubNode) -> None:
    node.reboot()
    assert node.run("cat /proc/cmdline").check().stdout.endswith(" quiet intel_iommu=on iommu=pt\n")
    assert node.run("cat /proc/sys/vm/swappiness; test -d /sys/module/vfio_pci").check().stdout == "10\n"
    assert "node_boot_time_seconds" in node.run(EXPORTER).check().stdout
    assert node.run("runuser -u anna -- sudo -n id -u; readlink /etc/alternatives/editor").check().stdout.split() == [
        "0",
        "/usr/bin/vim.tiny",
    ]
    run_script(node, "verify").expect(0)


def test_rollback_undoes_the_tables_and_keeps_the_packages_and_the_home(node: GrubNode) -> None:
    run_script(node, "rollback").expect(0)
    assert "iommu" not in node.run(BOOT_ENTRIES).check().stdout
    assert node.run("cat /proc/sys/vm/swappiness; find /etc -name '*pvegen*'").check().stdout == "60\n"
    assert node.run("runuser -u anna -- sudo -n true").status != 0
    assert "10.0.0.251" not in node.run("cat /etc/default/prometheus-node-exporter").check().stdout
    node.run("test -d /home/anna && test -x /usr/bin/sudo").check()
