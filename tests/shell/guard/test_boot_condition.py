"""The condition "boot" and the effect of kernel settings, on text. tests/lab/guard/test_boot.py has the real programs."""

from __future__ import annotations

import random
import shlex
from pathlib import Path

import pytest
from helpers.awk_support import AWKS, run_awk
from helpers.library_support import write_files
from helpers.runtime_support import mock_output, read_chapters, run_runtime

from pvegen.shell.library import link_library

ROOT = "root=ZFS=rpool/ROOT/pve-1 boot=zfs"
RUNNING = f"BOOT_IMAGE=/vmlinuz-2 root=ZFS=/ROOT/pve-1 ro {ROOT} quiet"
GRUB_CFG = """\
### BEGIN /etc/grub.d/00_header ###
if [ "${next_entry}" ] ; then
   set default="${next_entry}"
else
   set default="DEFAULT"
fi
function load_video {
  insmod all_video
}
    set timeout=5
### BEGIN /etc/grub.d/10_linux ###
menuentry 'Proxmox VE' --class os $menuentry_id_option 'gnulinux-simple-a' {
\tlinux\t/vmlinuz-2 simple
\tinitrd\t/microcode.cpio /initrd.img-2
}
submenu 'Advanced options' $menuentry_id_option 'gnulinux-advanced-a' {
\tmenuentry 'Proxmox VE, with Linux 2 (recovery mode)' $menuentry_id_option 'gnulinux-2-recovery-a' {
\t\tlinux\t/vmlinuz-2 single
\t}
\tmenuentry 'Proxmox VE, with Linux 1' --class os $menuentry_id_option 'gnulinux-1-advanced-a' {
\t\tlinux\t/vmlinuz-1 older
\t\tinitrd\t/initrd.img-1
\t}
}
### BEGIN /etc/grub.d/30_os-prober ###
menuentry "Another system" {
\tlinux /vmlinuz-3 foreign
}
menuentry 'Windows' {
\tchainloader +1
}
menuentry 'UEFI Firmware Settings' $menuentry_id_option 'uefi-firmware' {
\tfwsetup
}
"""
NEWEST, OLDER = "linux /vmlinuz-2,/initrd.img-2 simple", "linux /vmlinuz-1,/initrd.img-1 older"


def read_grub_entries(text: str, awk: str = AWKS[0]) -> list[str]:
    found = run_awk(["guard/grub_entries"], 'BEGIN { ENVIRON["saved"] = "1>1" }', text, awk=awk)
    return [line.strip() for line in found.splitlines()]


def find_fault(parameters: str, awk: str = AWKS[0], running: str = RUNNING) -> str:
    commands = f"running={shlex.quote(running)} roots='UUID=12\nzfs:rpool/ROOT/pve-1' drivers='igc\nnvme' needed=ptp"
    commands = f'echo {shlex.quote(parameters)} | {commands} awk "$awk_entry_faults"'
    return run_runtime(commands, "none", awk).strip()


def run_kernel_chapter(commands: str) -> str:
    return run_runtime(f"{read_chapters('kernel')}\n{commands}", "none")


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize(
    ("default", "entry"),
    [
        ("0", NEWEST),
        ("9", NEWEST),
        ("no such title", NEWEST),
        ("gnulinux-advanced-a>gnulinux-1-advanced-a", OLDER),
        ("Advanced options>Proxmox VE, with Linux 1", OLDER),
        ("${saved_entry}", OLDER),
        ("1", "linux /vmlinuz-2 single"),
        ("Another system", "linux /vmlinuz-3 foreign"),
        ("3", "other -"),
        ("uefi-firmware", "none -"),
    ],
)
def test_the_default_entry_and_those_of_the_installed_kernels_are_read(awk: str, default: str, entry: str) -> None:
    found = read_grub_entries(GRUB_CFG.replace("DEFAULT", default), awk)
    assert found == [f"default {entry}", f"vmlinuz-2 {NEWEST}", f"vmlinuz-1 {OLDER}"]


def test_a_menu_that_starts_nothing_by_itself_is_recognized() -> None:
    assert read_grub_entries(GRUB_CFG.replace("timeout=5", "timeout=-1"))[0].startswith("default waits ")
    assert read_grub_entries("") == ["default none -"]
    assert read_grub_entries("blscfg\n") == ["default other -"]


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize(
    ("header", "default", "unrestricted", "state"),
    [
        ('set superusers="admin"', "0", [], "locked"),
        ('set superusers=""', "0", [], "locked"),
        ('set superusers="admin"', "0", ["--class os"], "linux"),
        ('set superusers="admin"', "1>1", ["--class os"], "locked"),
        ('set superusers="admin"', "1>1", ["'Advanced options'"], "linux"),
        ('superusers="admin"\nexport superusers', "1>1", ["'Advanced options'"], "locked"),
        ('superusers="admin"\nexport superusers', "1>1", ["'Advanced options'", "--class os"], "linux"),
        ("set superusers=admin\nunset superusers", "0", [], "linux"),
        ("password_pbkdf2 admin grub.pbkdf2.sha512.10000.AA.BB", "0", [], "linux"),
    ],
)
def test_a_password_stops_the_boot_unless_the_way_to_the_entry_is_unrestricted(
    awk: str, header: str, default: str, unrestricted: list[str], state: str
) -> None:
    text = GRUB_CFG.replace("DEFAULT", default)
    for mark in unrestricted:
        text = text.replace(mark, f"{mark} --unrestricted")
    assert read_grub_entries(f"{text}{header}\n", awk)[0].split()[1] == state


@pytest.mark.parametrize("seed", range(20))
def test_the_default_entry_is_found_in_any_menu(seed: int) -> None:
    dice = random.Random(seed)
    choices: dict[str, str] = {}

    def format_menu(choice: str, depth: int) -> str:
        text = ""
        for number in range(dice.randint(1, 4)):
            name = f"item{dice.getrandbits(48)}"
            path = choice + dice.choice([str(number), f"{name} title", f"{name}-id"])
            head = f"'{name} title' --class os $menuentry_id_option '{name}-id' {{\n"
            if depth < 2 and dice.random() < 0.4:
                text += f"submenu {head}{format_menu(f'{path}>', depth + 1)}}}\n"
            else:
                choices[path] = name
                text += f"menuentry {head}\tlinux /vmlinuz {name}\n}}\n"
        return text

    menu = format_menu("", 0)
    choice = dice.choice(sorted(choices))
    found = read_grub_entries(f'set default="{choice}"\n{menu}', AWKS[seed % len(AWKS)])
    assert found[0] == f"default linux /vmlinuz {choices[choice]}"


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("parameters", "verdict"),
    [
        (f"root=ZFS=/ROOT/pve-1 ro {ROOT} iommu=pt module_blacklist=nouveau modprobe.blacklist=ptp", "works"),
        ("root=UUID=12 boot=zfs", "works"),
        ("root=ZFS=/ROOT/pve-1 ro iommu=pt", "broken root root=ZFS=/ROOT/pve-1"),
        (f"{ROOT} root=UUID=1", "broken root root=UUID=1"),
        ("quiet", "broken root root="),
        ("root=zfs:AUTO boot=zfs", "unsure root root=zfs:AUTO"),
        (f"{ROOT} module_blacklist=nouveau,igc", "broken blocks igc"),
        (f"{ROOT} module-blacklist=ptp", "broken blocks ptp"),
        (f'{ROOT} "modprobe.blacklist=nvme"', "broken blocks nvme"),
        (f"{ROOT} single", "broken stops single"),
        (f"{ROOT} init=/bin/bash", "broken stops init"),
        (f"{ROOT} systemd.unit=rescue.target", "broken stops systemd.unit"),
        (f"{ROOT} systemd.mask=ssh.service", "unsure untested systemd.mask"),
        (f"{ROOT} rootflags=subvol=old", "unsure untested rootflags"),
        ("root=ZFS=rpool/ROOT/pve-1", "unsure dropped boot"),
    ],
)
def test_an_entry_is_judged_by_its_difference_from_the_running_kernel(parameters: str, verdict: str) -> None:
    assert {find_fault(parameters, awk) for awk in AWKS} == {verdict}


@pytest.mark.not_quick
def test_an_unusual_command_line_that_has_booted_works() -> None:
    unusual = "root=/dev/nfs nfsroot=a:/b init=/sbin/myinit.sh modprobe.blacklist=igc"
    assert find_fault(f"{unusual} iommu=pt", running=unusual) == "works"


@pytest.mark.parametrize(
    ("rules", "found"),
    [
        ("blacklist igb\ninstall igb /bin/false\noptions igc a=1\nblacklist ptp\n", ""),
        ("install igc /sbin/modprobe --ignore-install igc; /bin/true\n", ""),
        ("install igc /bin/false\n", "broken install igc"),
        ("install ptp logger blocked; exit 1\n", "broken install ptp"),
        ("install igc /usr/local/sbin/load-driver\n", "unsure install igc"),
        ("alias igc off\nblacklist igc\n", "broken blacklist igc"),
    ],
)
def test_the_rule_that_blocks_a_driver_is_found(rules: str, found: str) -> None:
    mocks = mock_output("list_needed_modules", "ptp\n") + mock_output("list_modules_loaded_by_name", ",,")
    output = run_runtime(f"{mocks}{mock_output('rules', rules)}rules | find_blocking_rule igc", "none")
    assert output.strip() == found


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize(
    ("rules", "parameters", "invalid"),
    [
        ("options zfs arc_max=1 arc-min=4G", "", "zfs.arc_min"),
        ("options zfs arc_min=08", "", "zfs.arc_min"),
        ("options zfs arc_min", "", "zfs.arc_min"),
        ("options spl hostid=none", "", "spl.hostid"),
        ("", "quiet zfs.arc_min=4G", "zfs.arc_min"),
        ('options zfs arc_min="4294967296" arc_max=0x10 arc_max=-1,2 # arc_min=4G', "zfs.arc_min=0", ""),
        ("options zfs checksum=fastest label=4G unknown=4G\noptions kvm arc_min=4G", "", ""),
        ("options zfs arc_max=8G", "zfs.arc_max=8G", ""),
    ],
    ids=["unit", "octal", "no-value", "dependency", "command-line", "numbers", "text", "has-booted"],
)
def test_a_driver_is_broken_if_a_numeric_option_is_no_number(
    tmp_path: Path, awk: str, rules: str, parameters: str, invalid: str
) -> None:
    shown = {"arc_min": "0", "arc_max": "8", "checksum": "scalar", "label": "1"}
    files = {f"zfs/parameters/{name}": f"{value}\n" for name, value in shown.items()}
    files |= {"spl/parameters/hostid": "0\n", "kvm/parameters/arc_min": "0\n", "cmdline": "zfs.arc_max=8G\n"}
    write_files(tmp_path, files)
    mocks = mock_output("list_used_drivers", "zfs\n") + mock_output("list_needed_modules", "spl\n")
    mocks += mock_output("read_modprobe_rules", rules) + mock_output("modinfo", "arc_min:ulong\nlabel:charp\n")
    paths = {"/sys/module": tmp_path, "/proc/cmdline": tmp_path / "cmdline"}
    verdict = run_runtime(f"{mocks}judge_drivers '{parameters}'", "none", awk, paths=paths)
    assert verdict.startswith("broken|" if invalid else "works|") and invalid in verdict


def test_a_blacklisted_driver_that_the_initramfs_loads_by_name_is_not_broken() -> None:
    commands = mock_output("list_modules_loaded_by_name", ",vfio,igc,") + "echo blacklist igc | find_blocking_rule igc"
    assert run_runtime(commands, "none") == "unsure blacklist igc\n"


@pytest.mark.parametrize(("pattern", "default"), [("proxmox-*", "10"), ("proxmox-6.9.conf", "9"), ("gone", "10")])
def test_systemd_boot_starts_the_newest_entry_that_matches(tmp_path: Path, pattern: str, default: str) -> None:
    entries = {
        f"loader/entries/proxmox-6.{one}.conf": f"options  a={one} b\nlinux    /k{one}\ninitrd   /i{one}\n"
        for one in ("9", "10")
    }
    write_files(tmp_path, {"loader/loader.conf": f"timeout 3\ndefault {pattern}\n", **entries})
    mocks = f"findmnt() {{ echo {tmp_path}; }}; tail() {{ :; }}\n"
    assert run_runtime(f"{mocks}list_systemd_boot_entries 12AB-34CD", "none").splitlines() == [
        "proxmox-6.9.conf linux /k9,/i9 a=9 b",
        "proxmox-6.10.conf linux /k10,/i10 a=10 b",
        f"default linux /k{default},/i{default} a={default} b",
    ]


def test_only_harmless_and_described_parameters_are_shown() -> None:
    line = f'{ROOT} intel_iommu=on,relax_rmrr my-module.a=1,2 iscsi_password=SECRET SECRET a="b panic=SECRET"'
    found = run_runtime(f"hide_parameters '{line} root=iscsi:me:SECRET@a' my_module.a=3", "none").split()
    assert found[:4] == line.split()[:4]
    assert found[4:] == ["iscsi_password=(hidden)", "(hidden)", "a=(hidden)", "root=(hidden)"]


@pytest.mark.parametrize(
    ("line", "lost"),
    [
        ("a-b=0 a_b=1 console=tty0 console=ttyS0", []),
        ("a_b=1 console=tty0 a-b=2", ["a_b=1"]),
        ("a_b=1", ["console=tty0"]),
    ],
)
def test_a_parameter_is_lost_if_it_is_missing_or_not_the_last_of_its_name(line: str, lost: list[str]) -> None:
    commands = f"echo next default linux - {line} | list_lost_parameters 'a_b=1 console=tty0' 'a_b console=tty0'"
    assert run_kernel_chapter(commands).split() == lost


@pytest.mark.parametrize(
    ("other", "line", "source"),
    [
        ("/etc/modprobe.d/a.conf kvm_intel nested=0", "quiet", ""),
        ("/lib/modprobe.d/zzz.conf kvm_intel nested=1", "kvm.nested=0", ""),
        ("/lib/modprobe.d/zzz.conf kvm_intel nested=0", "quiet", "/lib/modprobe.d/zzz.conf"),
        ("/etc/modprobe.d/a.conf kvm_intel ept=0", "kvm-intel.nested=0", "the kernel command line"),
    ],
)
def test_the_source_that_overrides_a_module_option_is_named(other: str, line: str, source: str) -> None:
    mocks = mock_output("read_modprobe_settings", f"/etc/modprobe.d/zz-pvegen.conf kvm_intel nested=1\n{other}\n")
    mocks += f"report_override() {{ echo $2; }}; boot_parameters={line} reboot_reasons=kvm_intel\n"
    assert run_kernel_chapter(f"{mocks}expect_module_option 'kvm_intel nested=1'").strip() == source


@pytest.mark.parametrize(
    ("described", "loaded", "differs"),
    [("1", "Y", False), ("1", "N", True), ("y", "1", False), ("8", "4", True), ("0x10", "16", False), ("1", "", False)],
)
def test_numbers_and_switches_are_compared_with_the_loaded_module(described: str, loaded: str, differs: bool) -> None:
    mocks = f'cat() {{ echo {loaded}; }}; leave_to_people() {{ shift 6; "$@" || echo differs; }}\n'
    assert run_kernel_chapter(f"{mocks}expect_loaded_option kvm a={described}") == "differs\n" * differs


@pytest.mark.parametrize(
    ("notes", "reasons"),
    [
        ("entry 1\nentry 1", ""),
        ("entry 1\nentry 2", "/boot"),
        ("entry 1\nentry 2\nentry 1", ""),
        ("initramfs", "/boot"),
    ],
)
def test_a_changed_entry_or_initramfs_needs_a_reboot(tmp_path: Path, notes: str, reasons: str) -> None:
    write_files(tmp_path, {"kernel": f"{notes}\n"})
    reader = link_library("list_reboot_reasons").replace("/run/pvegen", str(tmp_path))
    assert run_runtime(f"{reader}\nlist_reboot_reasons", "none").strip() == reasons
