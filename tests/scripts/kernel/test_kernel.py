"""[kernel] and [sysctl] in the ISO's layouts and on ALT. The kernel's state is in /root/kernel; boot tools are mocks."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

import pytest
from sandbox import Sandbox
from sandbox.boot_layouts import ESPS, ZFS_ROOT

from pvegen.node_output.receipts import tasks
from pvegen.node_output.receipts.parser import parse_receipt
from pvegen.shell.digest import insert_script_digest
from scripts import support
from scripts.receipt_support import APPLIED
from scripts.support import Run

pytestmark = pytest.mark.sandbox

SWAPPINESS = "/root/kernel/sys/vm/swappiness"
READ_INITRAMFS = "cat /boot/initrd.img-*"
GRUB_DEFAULTS = 'GRUB_CMDLINE_LINUX_DEFAULT="quiet iommu=soft"\n'
MODPROBE = """#!/bin/sh
case $1 in
    -n) grep -q "^$3 " /root/kernel/modules || echo "insmod $3.ko" ;;
    -*) ;;
    *) echo "$1 1 0" >>/root/kernel/modules; echo 5 >"/root/kernel/sys/vm/$1" ;;
esac
"""
# grub-mkconfig and 10_linux
ALT_UPDATE_GRUB = """#!/bin/sh
grub_mkconfig_dir=/etc/grub.d
. /etc/sysconfig/grub2
echo "linux /vmlinuz root=/dev/sda $GRUB_CMDLINE_LINUX $GRUB_CMDLINE_LINUX_DEFAULT" >/boot/grub/grub.cfg
"""


def start_node(system: str, files: Mapping[str, str | tuple[bytes, int]]) -> Sandbox:
    kernel = {"/root/kernel/modules": "nouveau 1 0\n", SWAPPINESS: "60\n"}
    return Sandbox(system, files={**kernel, "/usr/sbin/modprobe": (MODPROBE.encode(), 0o755), **files})


@pytest.fixture
def box() -> Iterator[Sandbox]:
    with start_node("pve-9:iso-lvm", {"/etc/default/grub": GRUB_DEFAULTS}) as node:
        yield node


@pytest.fixture
def zfs_box() -> Iterator[Sandbox]:
    with start_node("pve-9:iso-zfs-uefi", {"/etc/kernel/cmdline": f"iommu=soft {ZFS_ROOT}\n"}) as node:
        yield node


@pytest.fixture
def alt_box() -> Iterator[Sandbox]:
    files = {
        "/usr/sbin/update-grub": (ALT_UPDATE_GRUB.encode(), 0o755),
        "/usr/sbin/make-initrd": (b'#!/bin/sh\necho "$*" >>/boot/initrd\n', 0o755),
    }
    with start_node("alt-p10", {**files, "/etc/sysconfig/grub2": GRUB_DEFAULTS, "/boot/vmlinuz-6.1": ""}) as node:
        node.run("mkdir -p /boot/grub /lib/modules/6.1 && ln -s -f ../sysconfig/grub2 /etc/default/grub").check()
        node.run(
            "update-grub && cp /boot/grub/grub.cfg /root/cmdline && mount --bind /root/cmdline /proc/cmdline"
        ).check()
        yield node


def describe(box: Sandbox, tables: str, target: str = "pve-9") -> None:
    text = support.remove_nic(support.ONE.format(target=target))
    script = support.replace_each(
        support.build(text + tables)["pve1"],
        ("/proc/modules", "/root/kernel/modules"),
        ("s|^|/proc/sys/|", "s|^|/root/kernel/sys/|"),
    )
    box.put(support.PLACE, insert_script_digest(script))


def run_steps(box: Sandbox, first: str, *arguments: str) -> Run:
    """Runs the step FIRST and the later ones. Steps that are no longer described come last, in reverse order."""
    return support.run(box, *arguments, *(() if "rollback" in arguments else ("--from", first)))


def reboot(box: Sandbox) -> None:
    box.run("sed -i /nouveau/d /root/kernel/modules").check()
    box.reboot()


def read_grub_entry(box: Sandbox) -> list[str]:
    """Returns the parameters of the first entry, from root= on."""
    return box.run(r"grep -m 1 '^\s*linux\s' /boot/grub/grub.cfg").check().stdout.split()[2:]


def read_loader_entries(box: Sandbox) -> list[str]:
    """Returns the parameters of systemd-boot's entry on each EFI system partition."""
    return box.run("sed -n 's/^options *//p' /var/lib/esp/*/loader/entries/*").check().stdout.splitlines()


def list_faults(run: Run) -> list[str]:
    return [found.split("|")[0] for found in run.failure_ids]


def test_settings_are_planned_applied_and_undone_when_deleted(box: Sandbox) -> None:
    tables = '[kernel]\nparameters = ["iommu=pt"]\nmodules = ["vfio"]\nblacklist = ["nouveau"]\n'
    describe(box, tables + '[sysctl]\n"vm.swappiness" = 10\n"vm.vfio" = 7\n')
    box.run(f"sh {support.PLACE} plan /root/plan --from kernel")
    assert "nouveau iommu # TODO" in run_steps(box, "kernel", "apply", "--plan", "/root/plan").expect(0).stdout
    assert tasks.needs_only_reboot(parse_receipt("", box.read(APPLIED).encode()))
    assert read_grub_entry(box)[2:] == ["nomodeset", "quiet", "iommu=pt"]
    assert "blacklist nouveau" in box.run(READ_INITRAMFS).stdout
    assert box.run("cat /root/kernel/sys/vm/*").stdout == "10\n7\n"
    assert list_faults(run_steps(box, "kernel", "verify").expect(1)) == ["kernel.reboot"]
    reboot(box)
    run_steps(box, "kernel", "verify").expect(0)

    describe(box, "")
    plan = box.run(f"sh {support.PLACE} plan /root/plan --from sysctl >/dev/null; cat /root/plan").stdout
    assert "\n-pvegen_parameters='iommu=pt'\n" in plan and "(hidden)" not in plan, plan
    assert "iommu # TODO" in run_steps(box, "sysctl", "apply", "--plan", "/root/plan").expect(0).stdout
    assert read_grub_entry(box)[2:] == ["nomodeset", "quiet", "iommu=soft"]
    assert "nouveau" not in box.run(READ_INITRAMFS).check().stdout
    assert box.run("cat /root/kernel/sys/vm/*; find /etc -name '*pvegen*'").stdout == "60\n5\n"
    assert "kernel" not in box.run(f"sh {support.PLACE} steps").check().stdout


@pytest.mark.weekly
def test_a_file_that_keeps_a_deleted_setting_is_named_and_no_reboot_is_requested(box: Sandbox) -> None:
    files = {
        "/etc/modprobe.d/own.conf": "blacklist nouveau\noptions kvm ignore-msrs=1\n",
        "/etc/modules": "vfio\n",
        "/etc/sysctl.d/own.conf": "vm.swappiness=60\n",
    }
    for path, text in files.items():
        box.put(path, text)
    tables = '[kernel]\nparameters = ["iommu=soft"]\nmodules = ["vfio"]\nblacklist = ["nouveau"]\n'
    describe(box, tables + 'options.kvm = "ignore-msrs=1"\n[sysctl]\n"vm.swappiness" = 60\n')
    run_steps(box, "kernel", "apply").expect(0)
    reboot(box)

    describe(box, "")
    planning = run_steps(box, "sysctl", "plan", "/root/plan").expect(2).stdout
    for path in (*files, "/etc/default/grub"):
        assert f"# also: {path} " in planning
    assert "update-initramfs" not in box.read("/root/plan")
    assert "kernel.reboot" not in run_steps(box, "sysctl", "apply", "--plan", "/root/plan").expect(0).stdout
    assert {path: box.read(path) for path in files} == files


@pytest.mark.weekly
def test_the_initramfs_is_rebuilt_if_the_same_run_removes_the_file_that_keeps_a_setting(box: Sandbox) -> None:
    box.put("/etc/modprobe.d/own.conf", "blacklist nouveau\n")
    describe(box, '[kernel]\nblacklist = ["nouveau"]\n')
    run_steps(box, "kernel", "apply").expect(0)
    describe(box, '[[file]]\npath = "/etc/modprobe.d/own.conf"\nabsent = true\n')
    assert "# also: /etc/modprobe.d/own.conf " not in run_steps(box, "files", "plan", "/root/plan").expect(2).stdout
    run_steps(box, "files", "apply", "--plan", "/root/plan").expect(0)
    assert "nouveau" not in box.run(READ_INITRAMFS).check().stdout


@pytest.mark.weekly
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


@pytest.mark.weekly
def test_described_files_reach_the_initramfs_and_the_boot_entries(box: Sandbox) -> None:
    tables = '[[file]]\npath = "/etc/modprobe.d/a.conf"\ncontent = "softdep a pre: b"\n'
    describe(box, tables + '[[file]]\npath = "/etc/default/grub.d/site.cfg"\ncontent = "GRUB_CMDLINE_LINUX=softdep"\n')
    box.run(f"sh {support.PLACE} plan /root/plan --from files")
    run_steps(box, "files", "apply", "--plan", "/root/plan").expect(0)
    count = "grep -l softdep /boot/grub/grub.cfg /boot/initrd.img-* | wc -l"
    assert box.run(count).stdout == "2\n"
    describe(box, "")
    run_steps(box, "files", "apply").expect(0)
    assert box.run(f"{count}; ls {support.STATE}/pending").stdout == "0\n"


@pytest.mark.weekly
def test_the_next_apply_finishes_the_boot_entries(box: Sandbox) -> None:
    describe(box, '[kernel]\nparameters = ["iommu=pt"]\n')
    run_steps(box, "kernel", "apply").expect(0)
    describe(box, "")
    # Only the trial of update-grub has this variable, so the real run fails.
    box.put("/etc/default/grub.d/fail.cfg", '[ -n "$PVE_EFIBOOT_UNSHARED" ] || exit 1\n')
    run_steps(box, "kernel", "apply").expect(1)
    assert "iommu=pt" in read_grub_entry(box) and not box.exists("/etc/default/grub.d/zz-pvegen.cfg")
    box.remove("/etc/default/grub.d/fail.cfg")
    assert tasks.PENDING_REBOOT not in run_steps(box, "kernel", "apply").expect(0).stdout
    assert "iommu=pt" not in box.read("/boot/grub/grub.cfg")


@pytest.mark.weekly
def test_a_deleted_parameter_leaves_the_cmdline_file_and_manual_ones_stay(zfs_box: Sandbox) -> None:
    box = zfs_box
    describe(box, '[kernel]\nparameters = ["iommu=pt", "nomodeset"]\n')
    run_steps(box, "kernel", "apply").expect(0)
    assert read_loader_entries(box) == [f"{ZFS_ROOT} iommu=pt nomodeset"] * len(ESPS)
    box.run("sed -i 's/$/ password=secret/' /etc/kernel/cmdline").check()
    describe(box, '[kernel]\nparameters = ["iommu=pt"]\n')
    assert "secret" not in run_steps(box, "kernel", "apply").expect(0).stdout
    run_steps(box, "kernel", "rollback").expect(0)
    assert read_loader_entries(box) == [f"{ZFS_ROOT} password=secret iommu=soft"] * len(ESPS)
    assert box.run(f"ls {support.STATE}").status != 0


def test_a_pin_is_planned_and_applied_and_deleting_it_restores_the_earlier_one(zfs_box: Sandbox) -> None:
    box = zfs_box
    earlier, pinned = "6.8.12-9-pve", "6.14.11-4-pve"
    box.run(f"cd /boot && touch vmlinuz-{earlier} initrd.img-{earlier} vmlinuz-{pinned} initrd.img-{pinned}").check()
    box.run(f"proxmox-boot-tool kernel pin {earlier} && proxmox-boot-tool refresh").check()
    read_defaults = "sed -n 's/^default //p' /var/lib/esp/*/loader/loader.conf"
    for tables, release in (('[kernel]\npin = "6.14"\n', pinned), ("", earlier)):
        describe(box, tables)
        plan = box.run(f"sh {support.PLACE} plan /root/plan --from kernel >/dev/null; cat /root/plan").stdout
        assert f"proxmox-boot-tool kernel pin {release}" in plan, plan
        applied = run_steps(box, "kernel", "apply", "--plan", "/root/plan").expect(0)
        assert f"# id: {tasks.PENDING_REBOOT}|found={release}\n" in applied.stdout
        assert box.run(read_defaults).stdout.split() == [f"proxmox-{release}.conf"] * len(ESPS)
        assert box.read("/etc/kernel/cmdline") == f"iommu=soft {ZFS_ROOT}\n"
    assert "kernel" not in box.run(f"sh {support.PLACE} steps").check().stdout


def test_settings_that_cannot_take_effect_are_refused(box: Sandbox) -> None:
    box.put("/etc/modprobe.d/watchdogs.conf", "blacklist ipmi-watchdog\n")
    box.run("rm /boot/grub/grub.cfg; echo 'ipmi_watchdog 1 0' >>/root/kernel/modules").check()
    describe(box, '[kernel]\nparameters = ["a"]\nmodules = ["ipmi_watchdog"]\n[sysctl]\n"vm.swapiness" = 1\n')
    found = list_faults(run_steps(box, "kernel", "apply").expect(78))
    assert found == ["kernel.loader", "kernel.blacklisted", "sysctl.no_key"]


@pytest.mark.weekly
def test_alt_linux_has_its_own_files(alt_box: Sandbox) -> None:
    box = alt_box
    box.put("/etc/net/sysctl.conf", "vm.swappiness = 30\n")
    before = box.read("/etc/sysconfig/grub2")
    describe(box, '[kernel]\nparameters = ["iommu=pt"]\nblacklist = ["a"]\n[sysctl]\nvm.swappiness = 1\n', "alt-p10")
    run_steps(box, "kernel", "apply").expect(0)
    assert read_grub_entry(box) == ["root=/dev/sda", "quiet", "iommu=pt"]
    assert box.read("/boot/initrd") == "-k 6.1\n"
    # The later steps need pve-cluster, which does not run on a new ALT node.
    found = support.run(box, "verify", "--only", "sysctl").expect(1).failure_ids
    assert found == ["sysctl.overridden|key=vm.swappiness|path=/etc/net/sysctl.conf"]
    run_steps(box, "kernel", "rollback").expect(0)
    assert (box.read("/etc/sysconfig/grub2"), box.read(SWAPPINESS)) == (before, "60\n")
    assert "iommu=pt" not in box.read("/boot/grub/grub.cfg")
    assert box.run(f"ls {support.STATE}").status != 0
