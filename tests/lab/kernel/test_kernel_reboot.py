"""A described kernel parameter takes effect through `pvegen run update`, on a cluster with a running guest.

The nodes share the machine's kernel and have no boot loader. GRUB is therefore a mock, and at each boot a unit mounts
the parameters of its entry over the node's own /proc/cmdline. test_homelab.py has the real GRUB and kernel.
"""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from scripts.workstation import SSHWorkstation

from lab import packages
from lab.conftest import MakeLab
from lab.descriptions import PVE, description
from lab.guest_support import guest, running
from lab.node import Node
from lab.states import formed_by_pvecm
from lab.update_ha_support import MEMORY
from lab.updating import auto_restart_nodes, offer_packages

pytestmark = [pytest.mark.lab, pytest.mark.real]

KERNEL = '[kernel]\nparameters = ["iommu=pt"]\n'
# grub-mkconfig reads the settings in this order, and 10_linux joins them in this way.
UPDATE_GRUB = """\
#!/bin/sh
grub_mkconfig_dir=/etc/grub.d
for file in /etc/default/grub /etc/default/grub.d/*.cfg; do
    if [ -e "$file" ]; then . "$file"; fi
done
echo "linux /boot/vmlinuz root=/dev/lab ro $GRUB_CMDLINE_LINUX $GRUB_CMDLINE_LINUX_DEFAULT" >/boot/grub/grub.cfg
"""
POWER_LOG = "/var/log/lab-power"
BOOT_UNIT = f"""\
[Unit]
After=pve-guests.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'sed "s/^linux /BOOT_IMAGE=/" /boot/grub/grub.cfg >/run/cmdline'
ExecStart=/bin/mount --bind /run/cmdline /proc/cmdline
ExecStart=/bin/sh -c 'date "+%%s.%%N %l up" >>{POWER_LOG}'
ExecStop=/bin/sh -c 'date "+%%s.%%N %l down" >>{POWER_LOG}'
[Install]
WantedBy=multi-user.target
"""


def install_boot_loader(node: Node) -> None:
    node.put("/etc/default/grub", 'GRUB_CMDLINE_LINUX_DEFAULT="quiet"\n')
    node.put("/usr/sbin/update-grub", UPDATE_GRUB, 0o755)
    node.put("/etc/systemd/system/lab-boot.service", BOOT_UNIT)
    node.run(f"mkdir -p /boot/grub && update-grub && systemctl enable --now lab-boot && rm {POWER_LOG}").check()


def test_run_update_migrates_the_guest_and_reboots_one_node_at_a_time(lab: MakeLab, tmp_path: Path) -> None:
    nodes = lab(description(PVE, 3), formed_by_pvecm)
    nodes.until_whole()
    not_installed = packages.build(tmp_path, "unused", "1", {})
    for node in nodes.node.values():
        install_boot_loader(node)
        offer_packages(node, not_installed)
    nodes.rebuild(description(PVE, 3, tables=KERNEL))
    workstation = SSHWorkstation(nodes, tmp_path, lambda number: f"10.0.0.{10 + number}")

    def run(action: str, status: int = 0) -> str:
        with workstation.begin("run", action) as process:
            output, _ = process.communicate(timeout=1800)
        assert process.returncode == status, output
        return output

    applied = run("apply", 4)
    guest(nodes, "pve1", 100, memory=MEMORY)
    before = running(nodes)
    assert "A reboot is pending on: pve1, pve2, pve3." in applied and "pvegen run update" in applied
    assert [node.boots for node in nodes.node.values()] == [1, 1, 1]

    with auto_restart_nodes(nodes):
        updated = run("update")
    assert "these kernel settings have changed: iommu" in updated and updated.endswith("Nothing is left to do.\n")
    events = sorted(line.split() for node in nodes.node.values() for line in node.read(POWER_LOG).splitlines())
    assert [event[1:] for event in events] == [[name, state] for name in nodes.node for state in ("down", "up")]
    for node in nodes.node.values():
        assert node.run("cat /proc/cmdline").stdout.split()[-2:] == ["quiet", "iommu=pt"]

    assert running(nodes) == before == {"pve1": ["100"], "pve2": [], "pve3": []}
    tasks = json.loads(nodes["pve1"].run("pvesh get /cluster/tasks --output-format json").check().stdout)
    # A live migration starts the guest on its target.
    of_guest = sorted((task["type"], task["status"]) for task in tasks if task["id"] == "100")
    assert of_guest == [("qmigrate", "OK")] * 2 + [("qmstart", "OK")] * 3
    assert "Cluster complete" in run("verify")
