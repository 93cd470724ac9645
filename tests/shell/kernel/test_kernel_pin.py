"""The kernel pin on text: its requirements, its undo and its import. tests/lab/kernel/test_kernel_pin.py has the real tool."""

from __future__ import annotations

import lzma
import subprocess
from pathlib import Path

import pytest
from helpers.library_support import write_files
from helpers.runtime_support import read_chapters, run_runtime

from pvegen.probe.script import build_probe_script

pytestmark = pytest.mark.not_quick

OLD, NEW, RUNNING = "6.8.12-9-pve", "6.8.12-10-pve", "6.14.11-4-pve"
PIN, NEXT_PIN = "etc/kernel/proxmox-boot-pin", "etc/kernel/next-boot-pin"
MODULE = b"\x7fELF\0com.delphix:hole_birth\0org.open-zfs:large_blocks\0fast_dedup\0"
# The functions that report print their message ID, or the change that they would make.
MOCKS = f"""
phase=want call=check touched='' state_dir=/nonexistent line_break=' '
uname() {{ echo {RUNNING}; }}
findmnt() {{ :; }}
proxmox_boot_tool() {{ echo 'kernel pin'; }}
list_present_entries() {{ :; }}
check_boot_update() {{ :; }}
point() {{ :; }}
need_failed() {{ echo "$2"; }}
leave_to_people() {{ echo "$2"; }}
want_entry() {{ echo "record $3"; }}
differs() {{ shift 6; echo "$1 $2"; }}
"""
ON_ZFS = r"""
findmnt() { echo rpool/ROOT/pve-1; }
zpool() { printf '%s\t%s\n' size 1G feature@hole_birth active feature@longname enabled feature@$feature active; }
"""


def run(root: Path, commands: str) -> list[str]:
    """Runs the commands on a node below `root` that has three kernels, and returns the lines of their output."""
    for release in (OLD, NEW, RUNNING):
        write_files(root, {f"boot/vmlinuz-{release}": "", f"boot/initrd.img-{release}": ""})
    paths = {path: root / path[1:] for path in ("/etc/kernel", "/lib/modules", "/boot/")}
    chapter = read_chapters("kernel-pin").replace("proxmox-boot-tool help", "proxmox_boot_tool help")
    for path, replacement in paths.items():
        chapter = chapter.replace(path, f"{replacement}/")
    return run_runtime(f"{chapter}\n{MOCKS}\n{commands}", "none", paths=paths).splitlines()


def test_a_release_that_is_not_installed_is_refused(tmp_path: Path) -> None:
    write_files(tmp_path, {"boot/vmlinuz-6.8.12-1-pve": ""})
    found = run(tmp_path, f"phase=need; for pin in {OLD} 6.5.13-6-pve 6.8.12-1-pve; do want_kernel_pin $pin; done")
    assert found == ["pin.not_installed|release=6.5.13-6-pve", "pin.not_installed|release=6.8.12-1-pve"]


@pytest.mark.parametrize(
    ("module", "feature", "missing"),
    [
        ("zfs.ko", "large_blocks", ""),
        ("zcommon.ko", "large_blocks", ""),
        ("zfs.ko.xz", "large_blocks", ""),
        ("zfs.ko", "fast_dedup", "fast_dedup"),
        ("ext4.ko", "large_blocks", "hole_birth large_blocks"),
    ],
)
def test_a_kernel_whose_zfs_lacks_an_active_feature_of_the_root_pool_is_refused(
    tmp_path: Path, module: str, feature: str, missing: str
) -> None:
    path = tmp_path / f"lib/modules/{NEW}/zfs/{module}"
    path.parent.mkdir(parents=True)
    path.write_bytes(lzma.compress(MODULE) if module.endswith(".xz") else MODULE)
    pins = f"want_kernel_pin {NEW}; want_kernel_series 6.8; want_kernel_pin {RUNNING}"
    refusals = [f"pin.old_zfs|release={NEW}|features={missing}"] * 2 if missing else []
    assert run(tmp_path, f"{ON_ZFS}\nphase=need feature={feature}; {pins}") == refusals


@pytest.mark.parametrize(("call", "release", "count"), [("check", NEW, 1), ("verify", NEW, 0), ("check", RUNNING, 0)])
@pytest.mark.parametrize("pinned", ["", NEW])
def test_an_enabled_feature_that_the_kernel_lacks_is_a_warning(
    tmp_path: Path, call: str, release: str, count: int, pinned: str
) -> None:
    write_files(tmp_path, {f"lib/modules/{NEW}/zfs/zfs.ko": MODULE.decode(), PIN: pinned})
    setup = f'{ON_ZFS}\nnote_warning() {{ echo "$1"; }}; call={call} feature=large_blocks'
    *warnings, result = run(tmp_path, f"{setup}; want_kernel_pin {release}")
    assert [": longname." in warning for warning in warnings] == [True] * count
    assert result.endswith(release)


def test_a_pin_is_refused_during_the_trial_boot_and_without_the_tool(tmp_path: Path) -> None:
    write_files(tmp_path, {"boot/grub/custom.cfg": "# BEGIN pvegen-default\n"})
    assert run(tmp_path, "phase=need; proxmox_boot_tool() { :; }; want_kernel_series 7.0") == ["pin.tool", "pin.trial"]


@pytest.mark.parametrize(
    ("series", "pinned", "results"),
    [
        ("6.8", "", [f"set_kernel_pin {NEW}"]),
        ("6.8", RUNNING, [f"set_kernel_pin {NEW}"]),
        ("6.8", OLD, [f"record {OLD}"]),
        ("6.1", OLD, [f"record {OLD}", "pin.no_series|series=6.1"]),
    ],
)
def test_a_series_keeps_its_pinned_release_or_gets_its_newest(
    tmp_path: Path, series: str, pinned: str, results: list[str]
) -> None:
    write_files(tmp_path, {PIN: pinned})
    assert run(tmp_path, f"want_kernel_series {series}") == results


@pytest.mark.parametrize(
    ("default", "next_pin", "result"),
    [(OLD, "", f"record {OLD}"), (RUNNING, "", f"set_kernel_pin {OLD}"), (NEW, NEW, f"record {OLD}")],
    ids=["in effect", "stale boot entry", "pin for the next boot"],
)
def test_the_pin_must_be_in_the_default_boot_entry(tmp_path: Path, default: str, next_pin: str, result: str) -> None:
    write_files(tmp_path, {PIN: OLD, NEXT_PIN: next_pin})
    entries = f"list_present_entries() {{ echo 1A2B-3C4D default linux /vmlinuz-{default},/initrd.img-{default} ro; }}"
    assert run(tmp_path, f"{entries}; want_kernel_pin {OLD}") == [result]


@pytest.mark.parametrize(
    ("earlier", "pinned", "setup", "changes"),
    [
        (OLD, NEW, "", [f"set_kernel_pin {OLD}"]),
        ("", NEW, "", ["set_kernel_pin "]),
        ("6.5.13-6-pve", NEW, "", ["set_kernel_pin "]),
        (OLD, NEW, f"{ON_ZFS}feature=blake3", ["set_kernel_pin "]),
        (OLD, OLD, "", []),
        (OLD, "", "", []),
        ("", "", "touched=boot-entries", ["set_kernel_pin "]),
    ],
    ids=["earlier pin", "none", "removed kernel", "upgraded pool", "taken over", "unpinned manually", "killed undo"],
)
def test_the_undo_restores_the_earlier_pin_if_that_can_boot(
    tmp_path: Path, earlier: str, pinned: str, setup: str, changes: list[str]
) -> None:
    write_files(tmp_path, {PIN: pinned, "entries": f"kernel {tmp_path}/{PIN} {earlier}\n"})
    assert run(tmp_path, f"{setup}\nstep=kernel state_dir={tmp_path}; undo_kernel_pin") == changes


def test_the_probe_prints_the_pin_and_the_series_that_was_applied(tmp_path: Path) -> None:
    store = "var/lib/pvegen/small"
    files = {
        PIN: f"{NEW}\n",
        "proc/cmdline": "\n",
        f"{store}/entries": f"kernel iommu\nkernel {tmp_path}/{PIN} \n",
        f"{store}/newest.sh": '    want_kernel_series 6.8\n        want_kernel_pin "$pinned_kernel"\n',
    }
    write_files(tmp_path, files)
    probe = build_probe_script(["kernel"]).removesuffix("main\n")
    for top in ("/etc/", "/proc/", "/var/lib/"):
        probe = probe.replace(top, f"{tmp_path}{top}")
    commands = f"{probe}print_kernel; print_recorded_entries {tmp_path}/{store}"
    done = subprocess.run(["sh", "-s"], input=commands, capture_output=True, text=True, check=True)
    assert done.stdout.splitlines() == [f"kernel-pin {NEW}", "record kernel-pin pin 6.8"]
