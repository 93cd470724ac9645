"""The verdicts of the conditions "boot" and "nic_names", from the boot files and sysfs of a node."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick

MENU = "menuentry 'Proxmox VE' {\n\tlinux /boot/vmlinuz-6.8 root=ZFS=rpool/ROOT\n\tinitrd /boot/initrd.img-6.8\n}\n"
NIC = "/sys/class/net/eno1"


@pytest.fixture
def shell(tmp_path: Path) -> ShellRunner:
    shell = ShellRunner(tmp_path)
    shell.write("/proc/cmdline", "BOOT_IMAGE=/boot/vmlinuz-6.8 root=ZFS=rpool/ROOT\n")
    for path in ("/boot/vmlinuz-6.8", "/boot/initrd.img-6.8", "/boot/grub/grub.cfg", "/root/next.cfg"):
        shell.write(path, MENU)
    for program in ("update-grub", "findmnt", "modprobe", "ip"):
        shell.mock(program)
    shell.mock("unshare", "cat /root/next.cfg")
    return shell


def list_verdicts(shell: ShellRunner, commands: str) -> list[str]:
    return [line.partition("|")[0] for line in shell.run(commands).stdout.splitlines()]


@pytest.mark.parametrize(
    ("setup", "verdicts"),
    [
        ("", "works works"),
        ("rm /boot/vmlinuz-6.8", "broken broken"),
        ("rm /boot/initrd.img-6.8", "broken broken"),
        ("sed -i /initrd/d /root/next.cfg", "works unsure"),
        ("sed -i '/initrd/d; s/6.8/6.9/' /root/next.cfg", "works broken"),
        ("sed -i '/initrd/d; s/ROOT/ROOT single/' /root/next.cfg", "works broken"),
        ("rm /boot/grub/grub.cfg", "unsure works"),
        ("rm -r /boot/*", "broken"),
        ("echo quiet >/proc/cmdline", ""),
        ("timeout() { echo syntax error; return 3; }", "works broken"),
        ("timeout() { echo Permission denied; return 3; }", "works"),
        ("timeout() { return 1; }", "works"),
    ],
)
def test_the_present_and_the_next_default_entry_are_judged(shell: ShellRunner, setup: str, verdicts: str) -> None:
    assert list_verdicts(shell, f"{setup}\njudge_boot | grep default") == verdicts.split()


def test_a_missing_kernel_of_another_entry_is_no_certain_fault(shell: ShellRunner) -> None:
    assert shell.run("judge_entry_files next older /vmlinuz-6.5 works").stdout == "unsure missing vmlinuz-6.5\n"


@pytest.mark.parametrize(("file", "parameters"), [("/etc/kernel/cmdline", "next"), ("/etc/kernel/unused", "running")])
def test_systemd_boot_is_read_from_an_unmounted_partition(shell: ShellRunner, file: str, parameters: str) -> None:
    shell.write("/proc/cmdline", "running\n")
    shell.write(file, "next\n")
    shell.write("/etc/kernel/proxmox-boot-uuids")
    shell.write("/sys/firmware/efi/efivars/LoaderEntryDefault-1", "....proxmox-1")
    shell.mock(
        "grub-fstest", 'if [ "$2" = ls ]; then echo proxmox-1.conf proxmox-2.conf; else echo "linux ${3##*-}"; fi'
    )
    result = shell.run(
        'list_boot_partitions() { echo AB; }; select_default_entries "$(list_present_entries; list_next_entries)"'
    )
    assert result.stdout.splitlines() == ["AB default linux 1.conf", f"next default linux - {parameters}"]


@pytest.mark.parametrize(
    ("modprobe", "verdicts"), [(":", ["works"]), ("echo blacklist igb", ["broken"]), ("false", [])]
)
def test_only_loadable_drivers_in_use_are_judged(shell: ShellRunner, modprobe: str, verdicts: list[str]) -> None:
    shell.write(f"{NIC}/operstate", "up\n")
    shell.write(f"{NIC}/uevent", "DEVTYPE=bridge\n")
    module = shell.write("/sys/module/igb/initstate").parent
    shell.write(f"{NIC}/driver/bind").with_name("module").symlink_to(module)
    shell.mock("modprobe", modprobe)
    assert list_verdicts(shell, "judge_drivers ''") == verdicts


@pytest.mark.parametrize(
    ("mount", "function", "output"),
    [
        ("rpool/ROOT zfs", "list_root_block_devices", "/dev/sda3"),
        ("/dev/sdb1 ext4", "list_root_block_devices", "/dev/sdb1"),
        ("zfs rpool/ROOT", "list_root_names", "ZFS=rpool/ROOT zfs:rpool/ROOT"),
        ("overlay /dev/null", "list_root_names", ""),
    ],
)
def test_the_root_file_system_is_identified(shell: ShellRunner, mount: str, function: str, output: str) -> None:
    shell.mock("findmnt", f"echo {mount}")
    shell.mock("zpool", "echo rpool; echo /dev/sda3")
    assert shell.run(function).stdout.split() == output.split()


@pytest.mark.parametrize(
    ("setup", "rebuilt"),
    [
        ("", ""),
        ("touch -d tomorrow /boot/initrd.img-6.8", "initramfs\n"),
        ("sed -i 's/ROOT/ROOT single/' /boot/grub/grub.cfg", "boot-entries\n"),
    ],
)
def test_a_revert_rebuilds_the_affected_boot_files_once(shell: ShellRunner, setup: str, rebuilt: str) -> None:
    shell.write("/var/lib/pvegen/small/journal/step")
    assert (
        shell.run(f'run() {{ echo "$1"; }}\n{setup}\nreload_condition_boot; reload_condition_nic_names').stdout
        == rebuilt
    )


@pytest.mark.parametrize(
    ("setup", "verdict"),
    [
        ("", "broken"),
        ("rule=99-default.link", "unsure"),
        (f"rule=99-default.link; echo 1 >{NIC}/name_assign_type", "broken"),
        ("ip() { echo ' permaddr '; }", "unsure"),
        (f"echo 0x1002 >{NIC}/flags", ""),
        (f"rm {NIC}/device", ""),
    ],
)
def test_a_rename_of_a_used_nic_is_certain_unless_another_rule_may_match(
    shell: ShellRunner, setup: str, verdict: str
) -> None:
    for name, text in (("device", ""), ("flags", "0x1003\n"), ("name_assign_type", "4\n")):
        shell.write(f"{NIC}/{name}", text)
    answer = 'rule=10-site.link; read_next_nic_name() { echo "assigned lan0 $rule"; }'
    assert list_verdicts(shell, f"{answer}\n{setup}\njudge_nics_with quiet") == verdict.split()
