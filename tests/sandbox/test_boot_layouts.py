"""The boot layouts of the sandbox."""

import pytest

from . import Sandbox
from .boot_layouts import LAYOUTS, ZFS_ROOT, build_layout_files

pytestmark = pytest.mark.sandbox


@pytest.mark.parametrize("layout", LAYOUTS)
def test_a_node_boots_with_the_parameters_of_its_own_loader(layout: str) -> None:
    with Sandbox("pve-9", files=build_layout_files(layout)) as box:
        assert (ZFS_ROOT in box.run("cat /proc/cmdline").stdout) == (layout != "grub")
        box.put("/etc/default/grub.d/site.cfg", "GRUB_CMDLINE_LINUX_DEFAULT=from_grub\n")
        box.run("mkdir -p /etc/kernel; echo root=/dev/a from_file >/etc/kernel/cmdline; update-grub").check()
        box.reboot()
        last_word = box.run("cat /proc/cmdline").stdout.split()[-1]
        assert last_word == ("from_file" if layout == "systemd-boot" else "from_grub")
        assert box.run("TMPDIR=/run update-initramfs -u -k all").status == 1
