"""Tests the installation's boot checks and GRUB configuration, on a folder that replaces the node's files."""

from __future__ import annotations

import re
import shlex
import subprocess
from datetime import UTC, datetime
from pathlib import Path

import pytest
from helpers.awk_support import AWKS, get_awk_command
from helpers.kernel_trial_support import render_boot_functions
from helpers.library_support import write_files

DEBIAN, PROXMOX, OLDER = "6.12.48+deb13-amd64", "6.17.13-1-pve", "6.17.2-1-pve"
MENU, CUSTOM = "boot/grub/grub.cfg", "boot/grub/custom.cfg"
UNIT = "etc/systemd/system/pvegen-kernel-trial.service"
SECURE_BOOT = "sys/firmware/efi/efivars/SecureBoot-8be4df61-93ca-11d2-aa0d-00e098032b8c"
UEFI = {SECURE_BOOT: "\6\0\0\0\0", "boot/grub/x86_64-efi/datehook.mod": ""}
OWN_CONFIG = "# 100% \\n mine\n\nset default='$rescue'\n"
MOCKS = """
uname() { cat running; }
findmnt() { cat root; }
lsblk() { cat layers; }
systemctl() { echo "$*" >>calls; }
sync() { :; }
"""


def format_menu(settings: str = "") -> str:
    entries = "".join(
        f"\tmenuentry 'Linux {version}' $menuentry_id_option 'gnulinux-{version}-{kind}-1234' {{\n\t\tsavedefault\n"
        f"\t\tlinux\t/vmlinuz-{version} root=UUID=1234 {parameter}\n\t\tinitrd\t/initrd.img-{version}\n\t}}\n"
        for version in (PROXMOX, OLDER, DEBIAN)
        for kind, parameter in (("advanced", "quiet"), ("recovery", "single"))
    )
    return f"{settings}\nsubmenu 'Advanced' {{\n{entries}}}\n  source $prefix/custom.cfg\n"


@pytest.fixture
def node(tmp_path: Path) -> Path:
    files = {
        f"boot/{file}-{version}": "x" for file in ("vmlinuz", "initrd.img") for version in (DEBIAN, PROXMOX, OLDER)
    }
    files |= {
        MENU: format_menu(),
        "boot/grub/i386-pc/datehook.mod": "",
        "proc/cmdline": f"BOOT_IMAGE=/vmlinuz-{DEBIAN} ro\n",
        "sys/class/rtc/rtc0/since_epoch": f"{datetime(2027, 12, 31, 23, 55, 59, tzinfo=UTC).timestamp():.0f}\n",
        "bin/update-grub": "",
        "running": DEBIAN,
        "root": "ext4\n",
        "layers": "raid1\npart\ndisk\n",
    }
    write_files(tmp_path, files)
    (tmp_path / "bin/update-grub").chmod(0o755)
    (tmp_path / UNIT).parent.mkdir(parents=True)
    return tmp_path


def run(node: Path, commands: str, status: int = 0) -> str:
    """Returns the output of the commands, or their errors if STATUS is not 0."""
    functions = re.sub(r"(?=/(boot|etc|proc|sys)/)", ".", render_boot_functions())
    script = f"export LC_ALL=C TZ=XXX-9 PATH=bin:$PATH\n{MOCKS}{functions}{commands}"
    done = subprocess.run(["sh", "-uc", script], cwd=node, capture_output=True, text=True, check=False)
    assert done.returncode == status, done.stderr
    assert status or done.stderr == ""
    return done.stderr if status else done.stdout


def list_kernel_lines(node: Path) -> list[str]:
    return re.findall(r"linux\t/vmlinuz-(.*)", (node / CUSTOM).read_text())


@pytest.mark.parametrize("files", [{}, UEFI, {"layers": "lvm\ncrypt\ndisk\n"}], ids=["bios", "uefi", "encrypted"])
def test_a_usual_boot_setup_is_accepted(node: Path, files: dict[str, str]) -> None:
    assert run(write_files(node, files), "list_boot_obstacles") == ""


@pytest.mark.parametrize(
    ("files", "reason"),
    [
        (UEFI | {SECURE_BOOT: "\6\0\0\0\1"}, "Secure Boot"),
        ({"root": "zfs\n"}, "ZFS"),
        ({"proc/cmdline": "root=/dev/vda ro\n"}, "not booted by"),
        ({SECURE_BOOT: "\6\0\0\0\0"}, "datehook"),
        ({MENU: format_menu().replace("source", "# source")}, "41_custom"),
        ({MENU: format_menu("set timeout=-1")}, "unattended"),
        ({MENU: format_menu("set superusers=root")}, "unattended"),
        ({"running": "6.12.1-amd64"}, "running kernel"),
    ],
)
def test_an_unsupported_boot_setup_has_one_obstacle(node: Path, files: dict[str, str], reason: str) -> None:
    (line,) = run(write_files(node, files), "list_boot_obstacles").splitlines()
    assert reason in line


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_a_repeated_trial_keeps_debians_kernel_as_the_default(node: Path, awk: str) -> None:
    start = f'awk() {{ command {shlex.join(get_awk_command(awk))} "$@"; }}\nstart_kernel_trial && has_kernel_trial'
    for running in (DEBIAN, DEBIAN, PROXMOX):
        run(write_files(node, {"running": running}), start)
        assert list_kernel_lines(node) == [
            f"{DEBIAN} root=UUID=1234 quiet",
            f"{PROXMOX} root=UUID=1234 quiet panic=10 systemd.wants={Path(UNIT).name}",
        ]
    assert "savedefault" not in (node / CUSTOM).read_text()


def test_the_window_follows_the_hardware_clock_into_the_next_year(node: Path) -> None:
    assert run(node, "list_trial_minutes").split() == [
        *(f"2027-12-31-23-{minute}" for minute in range(55, 60)),
        *(f"2028-1-1-0-{minute}" for minute in range(10)),
    ]


@pytest.mark.parametrize(
    "files", [{f"boot/initrd.img-{PROXMOX}": ""}, {MENU: format_menu().replace(f"initrd\t/initrd.img-{PROXMOX}", "")}]
)
def test_a_kernel_without_its_initramfs_is_not_tried(node: Path, files: dict[str, str]) -> None:
    assert f"update-initramfs -c -k {PROXMOX}" in run(write_files(node, files), "start_kernel_trial", status=1)
    assert list_kernel_lines(node) == [f"{DEBIAN} root=UUID=1234 quiet"]


def test_an_encrypted_root_gets_no_automatic_return(node: Path) -> None:
    run(write_files(node, {"layers": "lvm\ncrypt\ndisk\n"}), "start_kernel_trial")
    assert list_kernel_lines(node)[1].endswith("quiet panic=10")
    assert not (node / UNIT).exists()


@pytest.mark.not_quick
def test_the_confirmation_stops_the_return_and_leaves_no_file(node: Path) -> None:
    before = {*node.rglob("*")}
    assert run(node, "start_kernel_trial && confirm_kernel && confirm_kernel && ! has_kernel_trial") == ""
    assert f"stop {Path(UNIT).name}" in (node / "calls").read_text()
    assert {*node.rglob("*")} == before | {node / "calls"}


@pytest.mark.not_quick
def test_a_users_custom_file_keeps_its_lines_mode_and_link(node: Path) -> None:
    own = write_files(node, {"boot/own": OWN_CONFIG}) / "boot/own"
    own.chmod(0o600)
    (node / CUSTOM).symlink_to(own)
    run(node, f"start_kernel_trial && echo '# later' >>{CUSTOM} && confirm_kernel")
    assert (own.read_text(), own.stat().st_mode & 0o777) == (f"{OWN_CONFIG}# later\n", 0o600)
    assert (node / CUSTOM).is_symlink()


def test_the_confirmation_warns_if_the_user_has_selected_debians_kernel(node: Path) -> None:
    write_files(node, {MENU: format_menu('set default="${saved_entry}"'), "boot/grub/grubenv": "saved_entry=0>4\n"})
    assert "GRUB_DEFAULT" in run(node, "confirm_kernel")


def test_a_block_without_its_end_is_not_removed(node: Path) -> None:
    text = f"# BEGIN pvegen-default\n{OWN_CONFIG}# BEGIN pvegen-trial\n# END pvegen-trial\n"
    assert "no END line" in run(write_files(node, {CUSTOM: text}), "confirm_kernel", status=1)
    assert (node / CUSTOM).read_text() == text


def test_a_failed_write_leaves_the_custom_file_unchanged(node: Path) -> None:
    write_files(node, {CUSTOM: OWN_CONFIG})
    assert "Cannot write" in run(node, "sync() { false; }\npin_running_kernel", status=1)
    assert [path.read_text() for path in node.glob(f"{CUSTOM}*")] == [OWN_CONFIG]


def test_no_trial_starts_if_the_return_unit_cannot_be_written(node: Path) -> None:
    (node / UNIT).parent.rmdir()
    assert "Cannot write" in run(node, "start_kernel_trial", status=1)
    assert len(list_kernel_lines(node)) == 1
