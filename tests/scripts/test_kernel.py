"""[kernel] and [sysctl] in a sandbox. The kernel's state is in /root/kernel, and the boot tools are mocks."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from sandbox import Sandbox

from pvegen.results.receipts import tasks
from pvegen.results.receipts.parser import parse_receipt
from pvegen.shell.render import insert_script_digest

from . import support
from .receipt_support import APPLIED
from .support import Run

pytestmark = [pytest.mark.sandbox, pytest.mark.xdist_group("kernel")]

CMDLINE = "root=ZFS=rpool/ROOT/pve-1 iommu=soft boot=zfs\n"
SWAPPINESS = "/root/kernel/sys/vm/swappiness"
MOCKS = {
    # grub-mkconfig and 10_linux
    "update-grub": """grub_mkconfig_dir=/etc/grub.d
[ ! -e /root/fail ] || exit 1
for file in /etc/default/grub /etc/default/grub.d/*.cfg; do [ ! -e "$file" ] || . "$file"; done
echo "linux /vmlinuz root=/dev/sda $GRUB_CMDLINE_LINUX $GRUB_CMDLINE_LINUX_DEFAULT" >/boot/grub/grub.cfg""",
    # update_esps in zz-proxmox-boot
    "proxmox-boot-tool": "head -n 1 /etc/kernel/cmdline >/boot/entry",
    "update-initramfs": "cat /etc/modprobe.d/* >/boot/initrd 2>/dev/null || true",
    "modprobe": """case $1 in
    -n) grep -q "^$3 " /root/kernel/modules || echo "insmod $3.ko" ;;
    *) echo "$1 1 0" >>/root/kernel/modules; echo 5 >"/root/kernel/sys/vm/$1" ;;
esac""",
}
RESET = f"""rm -rf /var/lib/pvegen /run/pvegen /root/kernel /root/fail /boot/* /etc/kernel /etc/default/grub.d
rm -rf /etc/modprobe.d /etc/modules-load.d /etc/sysctl.d
mkdir -p /root/kernel/sys/vm /boot/grub /etc/kernel /etc/modprobe.d /etc/sysctl.d
echo 60 >{SWAPPINESS}; echo 'nouveau 1 0' >/root/kernel/modules
echo 'GRUB_CMDLINE_LINUX_DEFAULT="quiet iommu=soft"' >/etc/default/grub
update-grub && cp /boot/grub/grub.cfg /root/kernel/cmdline"""


def start_node(system: str) -> Iterator[Sandbox]:
    with Sandbox(system, hostname="pve1") as node:
        node.run("ip address add 10.0.0.251/24 dev lo").check()
        for name, text in MOCKS.items():
            node.put(f"/usr/sbin/{name}", f"#!/bin/sh\n{text}\n", 0o755)
        yield node


@pytest.fixture(scope="module")
def shared_box() -> Iterator[Sandbox]:
    yield from start_node("pve-9")


@pytest.fixture
def box(shared_box: Sandbox) -> Sandbox:
    shared_box.run(RESET).check()
    return shared_box


@pytest.fixture
def alt_box() -> Iterator[Sandbox]:
    yield from start_node("alt-p10")


def describe(box: Sandbox, tables: str, target: str = "pve-9") -> None:
    text = support.ONE.format(target=target).replace('nic = "eth0"\n', "").replace('gateway = "10.0.0.1"\n', "")
    script = support.replace_each(
        support.build(text + tables)["pve1"],
        ("/proc/cmdline", "/root/kernel/cmdline"),
        ("/proc/modules", "/root/kernel/modules"),
        ("s|^|/proc/sys/|", "s|^|/root/kernel/sys/|"),
    )
    box.put(support.PLACE, insert_script_digest(script.replace("/dev/disk/by-uuid/", "/root/kernel/")))


def run_steps(box: Sandbox, first: str, *arguments: str) -> Run:
    """Runs the step FIRST and the later ones. Steps that are no longer described come last, in reverse order."""
    return support.run(box, *arguments, *(() if "rollback" in arguments else ("--from", first)))


def reboot(box: Sandbox) -> None:
    box.run("rm -r /run/pvegen; cp /boot/grub/grub.cfg /root/kernel/cmdline; sed -i /nouveau/d /root/kernel/modules")


def list_faults(run: Run) -> list[str]:
    return [found.split("|")[0] for found in run.failure_ids]


def test_settings_are_planned_applied_and_undone_when_deleted(box: Sandbox) -> None:
    tables = '[kernel]\nparameters = ["iommu=pt"]\nmodules = ["vfio"]\nblacklist = ["nouveau"]\n'
    describe(box, tables + '[sysctl]\n"vm.swappiness" = 10\n"vm.vfio" = 7\n')
    box.run(f"sh {support.PLACE} plan /root/plan --from kernel")
    assert "nouveau iommu # TODO" in run_steps(box, "kernel", "apply", "--plan", "/root/plan").expect(0).stdout
    assert tasks.needs_only_reboot(parse_receipt("", box.read(APPLIED).encode()))
    assert box.read("/boot/grub/grub.cfg").split()[3:] == ["quiet", "iommu=pt"]
    assert "blacklist nouveau" in box.read("/boot/initrd")
    assert box.run("cat /root/kernel/sys/vm/*").stdout == "10\n7\n"
    assert list_faults(run_steps(box, "kernel", "verify").expect(1)) == ["kernel.reboot"]
    reboot(box)
    run_steps(box, "kernel", "verify").expect(0)

    describe(box, "")
    plan = box.run(f"sh {support.PLACE} plan /root/plan --from sysctl >/dev/null; cat /root/plan").stdout
    assert "\n-pvegen_parameters='iommu=pt'\n" in plan and "(hidden)" not in plan, plan
    assert "iommu # TODO" in run_steps(box, "sysctl", "apply", "--plan", "/root/plan").expect(0).stdout
    assert box.read("/boot/grub/grub.cfg").split()[3:] == ["quiet", "iommu=soft"]
    assert box.run("cat /boot/initrd /root/kernel/sys/vm/*; find /etc -name '*pvegen*'").stdout == "60\n5\n"
    assert "kernel" not in box.run(f"sh {support.PLACE} steps").check().stdout


def test_only_an_unedited_file_of_an_earlier_description_is_shown(box: Sandbox) -> None:
    describe(box, '[kernel]\nparameters = ["iommu=pt"]\n')
    run_steps(box, "kernel", "apply").expect(0)
    describe(box, '[kernel]\nparameters = ["iommu=on"]\n')
    assert "-pvegen_parameters='iommu=pt'" in run_steps(box, "kernel", "check").expect(2).stdout
    box.run("echo 'login Sekret' >>/etc/default/grub.d/zz-pvegen.cfg").check()
    changed = run_steps(box, "kernel", "check", "--overwrite").expect(2).stdout
    describe(box, "")
    for output in (changed, run_steps(box, "kernel", "check", "--overwrite").expect(2).stdout):
        assert "-(hidden)" in output and "Sekret" not in output, output


def test_described_files_reach_the_initramfs_and_the_boot_entries(box: Sandbox) -> None:
    tables = '[[file]]\npath = "/etc/modprobe.d/a.conf"\ncontent = "softdep a pre: b"\n'
    describe(box, tables + '[[file]]\npath = "/etc/default/grub.d/a.cfg"\ncontent = "GRUB_CMDLINE_LINUX=softdep"\n')
    box.run(f"sh {support.PLACE} plan /root/plan --from files")
    run_steps(box, "files", "apply", "--plan", "/root/plan").expect(0)
    count = "cat /boot/grub/grub.cfg /boot/initrd | grep -c softdep"
    assert box.run(count).stdout == "2\n"
    describe(box, "")
    run_steps(box, "files", "apply").expect(0)
    assert box.run(f"{count}; ls {support.STATE}/pending").stdout == "0\n"


def test_the_next_apply_finishes_the_boot_entries(box: Sandbox) -> None:
    describe(box, '[kernel]\nparameters = ["iommu=pt"]\n')
    run_steps(box, "kernel", "apply").expect(0)
    describe(box, "")
    box.put("/root/fail", "")
    run_steps(box, "kernel", "apply").expect(1)
    box.run("rm /root/fail").check()
    assert tasks.PENDING_REBOOT not in run_steps(box, "kernel", "apply").expect(0).stdout
    assert "iommu=pt" not in box.read("/boot/grub/grub.cfg")


def test_a_deleted_parameter_leaves_the_cmdline_file_and_manual_ones_stay(box: Sandbox) -> None:
    box.put("/etc/kernel/cmdline", CMDLINE)
    box.run("echo 12AB-34CD >/etc/kernel/proxmox-boot-uuids; touch /root/kernel/12AB-34CD").check()
    describe(box, '[kernel]\nparameters = ["iommu=pt", "nomodeset"]\n')
    run_steps(box, "kernel", "apply").expect(0)
    assert box.read("/boot/entry") == "root=ZFS=rpool/ROOT/pve-1 boot=zfs iommu=pt nomodeset\n"
    box.run("sed -i 's/$/ password=secret/' /etc/kernel/cmdline").check()
    describe(box, '[kernel]\nparameters = ["iommu=pt"]\n')
    assert "secret" not in run_steps(box, "kernel", "apply").expect(0).stdout
    run_steps(box, "kernel", "rollback").expect(0)
    assert box.read("/boot/entry") == "root=ZFS=rpool/ROOT/pve-1 boot=zfs password=secret iommu=soft\n"
    assert box.run(f"ls {support.STATE}").status != 0


def test_settings_that_cannot_take_effect_are_refused(box: Sandbox) -> None:
    box.put("/etc/modprobe.d/watchdogs.conf", "blacklist ipmi-watchdog\n")
    box.run("rm /boot/grub/grub.cfg; echo 'ipmi_watchdog 1 0' >>/root/kernel/modules").check()
    describe(box, '[kernel]\nparameters = ["a"]\nmodules = ["ipmi_watchdog"]\n[sysctl]\n"vm.swapiness" = 1\n')
    found = list_faults(run_steps(box, "kernel", "apply").expect(78))
    assert found == ["kernel.loader", "kernel.blacklisted", "sysctl.no_key"]


def test_alt_linux_has_its_own_files(alt_box: Sandbox) -> None:
    box = alt_box
    box.run(f"{RESET}; mkdir -p /etc/sysconfig /lib/modules/6.1 && touch /boot/vmlinuz-6.1").check()
    box.run("mv /etc/default/grub /etc/sysconfig/grub2 && ln -s ../sysconfig/grub2 /etc/default/grub").check()
    box.put("/usr/sbin/make-initrd", '#!/bin/sh\necho "$*" >>/boot/initrd\n', 0o755)
    box.put("/etc/net/sysctl.conf", "vm.swappiness = 30\n")
    before = box.read("/etc/sysconfig/grub2")
    describe(box, '[kernel]\nparameters = ["iommu=pt"]\nblacklist = ["a"]\n[sysctl]\nvm.swappiness = 1\n', "alt-p10")
    run_steps(box, "kernel", "apply").expect(0)
    assert box.read("/boot/grub/grub.cfg").split()[3:] == ["quiet", "iommu=pt"]
    assert box.read("/boot/initrd") == "-k 6.1\n"
    found = run_steps(box, "sysctl", "verify").expect(1).failure_ids
    assert found == ["sysctl.overridden|key=vm.swappiness|path=/etc/net/sysctl.conf"]
    run_steps(box, "kernel", "rollback").expect(0)
    assert (box.read("/etc/sysconfig/grub2"), box.read(SWAPPINESS)) == (before, "60\n")
    assert "iommu=pt" not in box.read("/boot/grub/grub.cfg")
    assert box.run(f"ls {support.STATE}").status != 0
