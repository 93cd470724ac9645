"""One console and one stick update an air-gapped cluster, with a medium from small signed repositories."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from helpers import medium_support as apt
from helpers.account_support import format_table
from sandbox.terminal import TerminalClosed
from scripts.medium import ALL_NODES, ANSWERS, MOUNT, Medium
from scripts.support import remove_nic

from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import describe_cluster
from lab.disks import make_disk
from lab.guest_support import guest, running
from lab.update_ha_support import MEMORY, prepare
from lab.updating import NOWHERE, auto_restart_nodes

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target("pve-9")]

LAUNCHER = f"pvegen-bundle {MOUNT}/mypve.tar"
UPDATE = f"{LAUNCHER} update --all"
COPY = "/var/cache/pvegen-medium"
KERNEL = "proxmox-kernel-lab"
# A test can pause the installation by locking /run/hold.
KERNEL_SCRIPT = "touch /run/reboot-required && flock /run/hold true && systemctl try-restart corosync"
UNREACHABLE_SOURCES = f"deb {NOWHERE} trixie main\ndeb {NOWHERE}/pve trixie pve-no-subscription\n"


class Site(Medium):
    """A cluster whose console is that of pve1, and a stick that must be mounted again after each boot."""

    def __init__(self, nodes: Lab, folder: Path, device: str) -> None:
        super().__init__(nodes["pve1"], folder)
        self.nodes = nodes
        self.device = device

    def plug_in_stick(self) -> None:
        numbers = Path("/sys/class/block", Path(self.device).name, "dev").read_text().strip().split(":")
        self.console.run(["mknod", self.device, "b", *numbers]).check()

    def describe(self, tables: str = "") -> None:
        tables += format_table("[bundle]", signers=[self.signer])
        self.carry(remove_nic(describe_cluster("pve-9", len(self.nodes.node), tables=tables)))

    def fill_stick(self, kernel_version: str) -> None:
        """Publishes a new kernel, and makes the medium from the report on the stick."""
        mirror = self.folder / "mirror"
        kernel = f"{KERNEL} {kernel_version}; Maintainer: lab; Postinst: {KERNEL_SCRIPT}"
        apt.publish(mirror / "pve", "trixie", "pve-no-subscription", "proxmox", [kernel, "pve-manager 9.0.0"])
        apt.publish(mirror / "debian", "trixie", "main", "debian", ["site-tool 1; Maintainer: lab"])
        apt.publish(mirror / "debian", "trixie-updates", "main", "debian", [])
        apt.publish(mirror / "debian-security", "trixie-security", "main", "debian", [])
        self.fetch_report()
        (self.folder / "stick").mkdir(exist_ok=True)
        with apt.serve(mirror) as server:
            urls = ["--system", f"{server.url}/debian", "--proxmox", f"{server.url}/pve"]
            print(self.pvegen(0, "medium", "mypve.report", "stick", *urls))
        files = subprocess.check_output(["tar", "-cf", "-", "trixie"], cwd=self.folder / "stick")
        self.console.run("rm -rf trixie && tar -xf -", cwd=MOUNT, stdin=files).check()

    def update_until_console_reboots(self) -> str:
        """Runs the update, and after the reboot the printed mount. Returns the printed command that continues."""
        console = self.nodes["pve1"]
        boots = console.boots
        with auto_restart_nodes(self.nodes):
            output = console.run(UPDATE, answers=ANSWERS, timeout=2400).stdout
            print(output, flush=True)
            advice = re.search(r"has rebooted.*\n  (mount .*)\n  (.*)", output)
            assert advice is not None
            self.nodes.until(lambda: console.boots > boots, "the console's node has rebooted", 300)
        assert {node.boots for node in self.nodes.node.values()} == {boots + 1}
        assert all(node.exists(COPY) for node in self.nodes.node.values())
        self.plug_in_stick()
        console.run(advice[1]).check()
        assert "pve1.packages" in self.fetch_report()
        return advice[2]

    def assert_complete(self, package: str, version: str) -> None:
        for node in self.nodes.node.values():
            assert node.run(["dpkg-query", "-W", "-f", "${Version}", package]).stdout == version
            assert node.run(f"ls -d {COPY}*").stdout == ""
            assert node.read("/etc/apt/sources.list") == UNREACHABLE_SOURCES
        assert running(self.nodes)["pve2"] == ["100"]
        self.fetch_report()
        assert "Cluster complete" in self.pvegen(0, "receipts", "mypve.report")

    def run_daily_update(self) -> list[str]:
        """Runs the APT task of Proxmox's daily update without the stick, and returns each node's result."""
        self.console.run(f"umount {MOUNT}").check()
        results = []
        for name, node in self.nodes.node.items():
            node.run(f"pvesh create /nodes/{name}/apt/update --quiet 1", timeout=300)
            task = node.run("grep -m 1 :aptupdate: /var/log/pve/tasks/active").check().stdout
            results.append(task.split(maxsplit=3)[3].strip())
        self.console.run(f"mount {self.device} {MOUNT}").check()
        return results


@contextmanager
def open_site(lab: MakeLab, folder: Path, count: int) -> Iterator[Site]:
    """Yields an applied cluster with a running guest. APT's user cannot read its stick."""
    nodes = prepare(lab, folder, count)
    for node in nodes.node.values():
        node.put("/etc/apt/sources.list", UNREACHABLE_SOURCES)
        node.put(f"/{apt.DEBIAN_KEYRING}", apt.create_key("debian")[0])
        node.put(f"/{apt.PROXMOX_KEYRING}", apt.create_key("proxmox")[0])
    with make_disk(folder / "stick.raw") as disk:
        site = Site(nodes, folder, disk.device)
        site.plug_in_stick()
        subprocess.run(["mkfs.ext4", "-q", "-E", "nodiscard", disk.device, "64M"], check=True)
        site.console.run(f"mkdir -p {MOUNT} && mount {disk.device} {MOUNT} && chmod 700 {MOUNT}").check()
        site.describe()
        site.run(0, f"{ALL_NODES} apply")
        guest(nodes, "pve2", 100, memory=MEMORY)
        yield site


@pytest.mark.release
def test_two_months_take_one_stick_and_at_most_three_commands_each(lab: MakeLab, tmp_path: Path) -> None:
    with open_site(lab, tmp_path, 3) as site:
        daily_results = site.run_daily_update()
        site.fill_stick("2")
        site.run(0, site.update_until_console_reboots())
        site.assert_complete(KERNEL, "2")
        assert site.run_daily_update() == daily_results == ["OK"] * 3

        site.describe(format_table("[packages]", install=["site-tool"]))
        site.fill_stick("3")
        assert site.run(4, site.update_until_console_reboots()).endswith(f"{LAUNCHER} apply")
        site.run(0, f"{LAUNCHER} apply")
        site.assert_complete(KERNEL, "3")
        site.assert_complete("site-tool", "1")


def test_two_nodes_resume_after_a_closed_terminal_and_lost_quorum(lab: MakeLab, tmp_path: Path) -> None:
    with open_site(lab, tmp_path, 2) as site:
        site.fill_stick("2")
        peer = site.nodes["pve2"]
        peer.run("systemd-run --unit=hold flock /run/hold sleep infinity").check()
        with pytest.raises(TerminalClosed):
            site.console.run(
                UPDATE, answers=ANSWERS, timeout=900, closed_when=lambda: peer.exists("/run/reboot-required")
            )

        # Another medium must not replace the copy from which APT is installing.
        checksums = peer.read(f"{COPY}/SHA256SUMS")
        further_package = f"{MOUNT}/trixie/system/further.deb"
        site.console.put(further_package, "")
        assert "an installation may still be using" in site.run(1, UPDATE)
        assert peer.read(f"{COPY}/SHA256SUMS") == checksums
        site.console.remove(further_package)

        peer.run("systemctl stop hold").check()
        site.run(0, site.update_until_console_reboots())
        site.assert_complete(KERNEL, "2")
