"""How update.sh follows a kernel series, removes old kernels, and tests the free space for a new one."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers.update_support import LOCK, ScriptedNode, build_script

pytestmark = pytest.mark.not_quick

RUNNING, NEWER = "6.8.12-9-pve", "6.8.12-13-pve"
PIN, STORE = "etc/kernel/proxmox-boot-pin", "var/lib/pvegen/small"
NEW_KERNEL = f"Inst proxmox-kernel-{NEWER}-signed (6.8.12-13 stable [amd64])"
MEBIBYTE = 1 << 20


def start_node(folder: Path, keys: str = "", target: str = "pve-9") -> ScriptedNode:
    """Returns a node that has the described release, and whose running kernel is the only one."""
    node = ScriptedNode(folder, target, tables=f"[kernel]\n{keys}\n")
    node.set_version(f"{target[-1]}.4.1")
    node.mock("proxmox-boot-tool", f'[ "$2" != pin ] || echo "$3" >{node.root}/{PIN}')
    install_kernel(node, RUNNING)
    return node


def start_pinned_node(folder: Path, pin: str, target: str = "pve-9") -> ScriptedNode:
    """Returns a node whose script has applied the key, and has pinned the running kernel."""
    node = start_node(folder, f'pin = "{pin}"', target)
    node.write(f"{STORE}/entries", f"kernel {node.root}/{PIN} \n")
    (node.root / STORE / "pending").mkdir()
    node.write(PIN, f"{RUNNING}\n")
    return node


def install_kernel(node: ScriptedNode, release: str) -> None:
    for name in ("vmlinuz", "initrd.img"):
        node.write(f"boot/{name}-{release}")


def describe_packages(node: ScriptedNode) -> str:
    return node.call("describe_packages").stdout.rstrip()


def test_only_a_description_with_a_key_gets_its_code(tmp_path: Path) -> None:
    def list_functions(keys: str) -> set[str]:
        script = build_script(tmp_path, f"[kernel]\n{keys}\n", target="pve-9")
        return {*re.findall(r"\b(follow_kernel_series|get_described_pin|remove_old_kernels)\b", script)}

    assert list_functions("") == list_functions("remove_old = false") == set()
    assert list_functions('pin = "6.8"') == {"follow_kernel_series", "get_described_pin"}
    assert list_functions("remove_old = true") == {"remove_old_kernels"}


@pytest.mark.parametrize(("target", "package"), [("pve-9", "proxmox-kernel-6.1"), ("pve-7", "pve-kernel-6.1")])
def test_a_missing_series_is_installed_by_its_exact_name(tmp_path: Path, target: str, package: str) -> None:
    node = start_pinned_node(tmp_path, "6.1", target)
    node.mock("dpkg-query", f"case $* in *Version*) echo {target[-1]}.4.1 ;; *kernel*) exit 1 ;; esac")
    node.write(LOCK, "format 2\nevacuated\n")
    node.run("describe_packages; download_packages; install_packages")
    upgrades = node.list_calls("^apt-get .*dist-upgrade.*")
    assert len(upgrades) == 4
    assert all("APT::Cmd::Pattern-Only=true" in call and call.endswith(f" {package}") for call in upgrades)


def test_the_pin_follows_the_series_before_the_reboot(tmp_path: Path) -> None:
    node = start_pinned_node(tmp_path, "6.8")
    install_kernel(node, "6.14.8-2-pve")
    assert describe_packages(node) == "- is up to date"
    install_kernel(node, NEWER)
    assert describe_packages(node) == f"packages has yet to pin the kernel {NEWER}"
    node.write(LOCK, "format 2\nevacuated\n")
    assert node.call("install_packages").returncode == 0
    assert node.list_calls("(?<=^proxmox-boot-tool ).*") == [f"kernel pin {NEWER}", "refresh"]
    assert describe_packages(node) == f"reboot needs a reboot: kernel {RUNNING} is running, {NEWER} is installed"


def test_a_pinned_release_is_named_and_not_moved(tmp_path: Path) -> None:
    node = start_pinned_node(tmp_path, RUNNING)
    install_kernel(node, NEWER)
    assert describe_packages(node) == f"- has no installable updates; the description pins kernel {RUNNING}"
    assert node.call("follow_kernel_series").returncode == 0 and node.list_calls("proxmox-boot-tool") == []


def test_a_failed_refresh_prevents_the_reboot(tmp_path: Path) -> None:
    node = start_pinned_node(tmp_path, "6.8")
    install_kernel(node, NEWER)
    node.mock("proxmox-boot-tool", '[ "$1" != refresh ]')
    assert node.call("follow_kernel_series").returncode == 1
    assert describe_packages(node).startswith("! the update of its boot files is unfinished")


def test_a_series_is_not_followed_to_a_kernel_that_cannot_import_the_root_pool(tmp_path: Path) -> None:
    node = start_pinned_node(tmp_path, "6.8")
    install_kernel(node, NEWER)
    node.mock("findmnt", "echo rpool/ROOT/pve-1")
    node.mock("zpool", r"printf 'feature@%s\tactive\n' hole_birth longname")
    node.write(f"lib/modules/{NEWER}/zfs/zfs.ko", "com.delphix:hole_birth\0")
    assert node.call("follow_kernel_series").returncode == 0 and node.list_calls("proxmox-boot-tool") == []
    assert re.match(f"! the ZFS of kernel {NEWER} lacks .*: longname[.]", describe_packages(node))


def pin_kernel_with_old_zfs(node: ScriptedNode, pin_file: str = PIN) -> None:
    release = "6.5.13-6-pve"
    install_kernel(node, release)
    node.write(pin_file, f"{release}\n")
    node.write(f"lib/modules/{release}/zfs/zfs.ko", "com.delphix:hole_birth\0")
    node.mock("findmnt", "echo rpool/ROOT/pve-1")
    node.mock("zpool", r"printf 'feature@%s\tactive\n' hole_birth longname")


@pytest.mark.parametrize(
    ("described", "pin_file", "fix"),
    [("6.5", PIN, "[kernel]"), ("", PIN, "kernel unpin;"), ("6.8", "etc/kernel/next-boot-pin", "unpin --next-boot")],
)
def test_no_guest_moves_if_the_next_kernel_cannot_import_the_root_pool(
    tmp_path: Path, described: str, pin_file: str, fix: str
) -> None:
    node = start_pinned_node(tmp_path, described) if described else start_node(tmp_path)
    pin_kernel_with_old_zfs(node, pin_file)
    done = node.call("main", "guests", answer="yes\n")
    assert done.returncode == 78 and "longname" in done.stderr and fix in done.stderr
    assert not (node.root / LOCK).exists()


def test_an_update_may_replace_the_kernel_that_cannot_import_the_root_pool(tmp_path: Path) -> None:
    node = start_pinned_node(tmp_path, "6.14")
    pin_kernel_with_old_zfs(node)
    assert node.call("main", "guests").returncode == 0


def test_a_newly_active_pool_feature_prevents_the_reboot_but_not_the_return_of_the_guests(tmp_path: Path) -> None:
    node = start_pinned_node(tmp_path, "6.5")
    pin_kernel_with_old_zfs(node)
    node.write(LOCK, "format 2\nevacuated\n")
    done = node.call("main", "reboot", answer="yes\n")
    assert done.returncode == 1 and "longname" in done.stderr
    assert node.list_calls("^systemctl reboot") == []
    report = "# Subtest: requirements\n    # id: pin.old_zfs|release=6.5\n    not ok 1 - kernel: old ZFS"
    (tmp_path / "pve1.sh").write_text(f"echo '{report}'; exit 1")
    done = node.call("main", "back")
    assert done.returncode == 0 and "Warning: requirements: kernel: old ZFS" in done.stdout


@pytest.mark.parametrize("pin", ["6.8", RUNNING])
def test_a_pin_must_be_applied_before_an_update(tmp_path: Path, pin: str) -> None:
    node = start_node(tmp_path, f'pin = "{pin}"')
    assert describe_packages(node).startswith("! its kernel pin has not been applied")


def test_the_update_does_not_warn_about_the_series_that_it_installs(tmp_path: Path) -> None:
    failure = "kernel: no kernel of the series 6.1 is installed\tkernel: pin.no_series|series=6.1"
    assert start_pinned_node(tmp_path, "6.1").call("list_failure_warnings", failure).stdout == ""


@pytest.mark.parametrize(
    ("keys", "pin_file", "cause"),
    [
        ('pin = "6.14"', "etc/other", "the description pins a kernel"),
        ("", PIN, "proxmox-boot-pin pins a kernel"),
        ("", "etc/kernel/next-boot-pin", "next-boot-pin pins a kernel"),
    ],
)
def test_an_upgrade_is_refused_while_a_kernel_is_pinned(tmp_path: Path, keys: str, pin_file: str, cause: str) -> None:
    node = start_node(tmp_path, keys)
    node.set_version("8.4.1")
    node.write(pin_file, f"{RUNNING}\n")
    # The status shows it, so the update stops before any node is upgraded.
    assert re.match(f"! .*{cause}", describe_packages(node))
    done = node.call("main", "guests")
    assert done.returncode == 78 and cause in done.stderr
    assert not (node.root / LOCK).exists() and not (node.root / "etc/apt/trixie").exists()


def start_node_with_old_kernels(folder: Path, keys: str) -> ScriptedNode:
    """Returns a node at the end of its update. Only the first two packages of its list may be removed."""
    node = start_node(folder, keys)
    packages = [
        *("ii pve-kernel-5.15.158-2-pve", "ii proxmox-kernel-6.8.12-1-pve-signed"),
        *(f"ii proxmox-kernel-{RUNNING}-signed", "ii proxmox-kernel-6.8.12-2-pve", "ii proxmox-kernel-6.8.12-3-pve"),
        *("hi proxmox-kernel-6.8.12-4-pve", "rc proxmox-kernel-6.8.12-5-pve", "ii proxmox-headers-6.8.12-1-pve"),
        *("ii proxmox-kernel-6.2", "ii proxmox-kernel-6.2.16-20-pve", "ii proxmox-kernel-6.5.13-6-pve-signed"),
        *("ii proxmox-kernel-helper", "ii linux-image-6.1.0-9-amd64"),
    ]
    listing = node.write("packages", "\n".join([*packages, ""]))
    node.mock("dpkg-query", f"case $* in *Package*) cat {listing} ;; *Version*) echo 9.0.3 ;; esac")
    kept = f"{RUNNING} 6.8.12-3-pve"
    node.mock("proxmox-boot-tool", f"printf '%s\\n' 'Manually selected kernels:' 6.8.12-2-pve '' {kept}")
    simulate_purge = """
        for word; do case $word in *kernel*) echo "Purg $word [1]" ;; esac; done
        case $* in *6.2.16*) echo 'Purg proxmox-kernel-6.2 [1]' ;; *6.5.13*) echo 'Inst proxmox-kernel-6.5.13-6-pve (1)' ;; esac"""
    node.mock("apt-get", simulate_purge)
    node.mock("systemd-run", ":")
    node.write(LOCK, "format 2\nevacuated\n")
    return node


def test_only_unprotected_images_of_proxmox_are_removed(tmp_path: Path) -> None:
    node = start_node_with_old_kernels(tmp_path, "remove_old = true")
    assert node.call("main", "back").returncode == 0
    removals = node.list_calls("^systemd-run .* purge (.*)")
    assert [call.partition(" purge ")[2] for call in removals] == [
        "pve-kernel-5.15.158-2-pve proxmox-kernel-6.8.12-1-pve-signed"
    ]


@pytest.mark.parametrize("obstacle", ["other kernel", "new failure", "force", "no list", "other node", "new pin"])
def test_no_kernel_is_removed_without_a_good_boot(tmp_path: Path, obstacle: str) -> None:
    keys = "remove_old = true"
    if obstacle == "other node":
        keys = "remove_old = false\n[node.kernel]\nremove_old = true"
    elif obstacle == "new pin":
        keys += '\npin = "6.8.12-1-pve"'
    node = start_node_with_old_kernels(tmp_path, keys)
    if obstacle == "other kernel":
        install_kernel(node, NEWER)
    elif obstacle == "new failure":
        (tmp_path / "pve1.sh").write_text("echo 'not ok 1 - the bridge is down'; exit 1\n")
    elif obstacle == "no list":
        node.mock("proxmox-boot-tool", ":")
    done = node.call("main", "back", *(["force"] if obstacle == "force" else []))
    assert done.returncode == (1 if obstacle == "new failure" else 0), done.stderr
    assert node.list_calls("^systemd-run") == []


def test_no_kernel_is_removed_if_purging_all_together_changes_other_packages(tmp_path: Path) -> None:
    node = start_node_with_old_kernels(tmp_path, "remove_old = true")
    node.run("can_purge_alone() { [ $# = 1 ]; }; remove_old_kernels")
    assert node.list_calls("^systemd-run") == []


def test_old_kernels_are_removed_only_on_a_node_with_exactly_the_described_name(tmp_path: Path) -> None:
    node = start_node(tmp_path, "remove_old = true")
    assert node.run("for here in pve pve1; do may_remove_old_kernels && echo $here; done").stdout == "pve1\n"


def set_free_space(node: ScriptedNode, root: int, boot: int | None = None, partition: int | None = None) -> None:
    """Sets the free MiB. The running kernel has an image of 1 MiB, an initramfs of 2, and modules of 4."""
    sizes = {f"boot/vmlinuz-{RUNNING}": 1, f"boot/initrd.img-{RUNNING}": 2, f"lib/modules/{RUNNING}/a.ko": 4}
    for path, size in sizes.items():
        node.write(path, "x" * (size * MEBIBYTE - 8192))
    separate_boot = "" if boot is None else f"-f*/boot/.) echo {boot} {MEBIBYTE} ;; */boot/.) echo 2 ;;"
    node.mock("stat", f"case $* in {separate_boot} -f*) echo {root} {MEBIBYTE} ;; *) echo 1 ;; esac")
    if partition is not None:
        node.write("etc/kernel/proxmox-boot-uuids", "1A2B-3C4D\n5E6F-7A8B\n")
        node.write("dev/disk/by-uuid/1A2B-3C4D")
        clusters = f"{130812 - partition * 256}/130812 clusters"
        node.mock("fsck.fat", f"printf '%s\\n' '      4096 bytes per cluster' \"$3: 358 files, {clusters}\"")


@pytest.mark.parametrize(
    ("free", "problem"),
    [
        ((9,), ""),
        ((8,), "the root file system has 8 MiB free, but the new kernel needs about 9 MiB"),
        ((4, 5), ""),
        ((4, 4), "/boot has 4 MiB free"),
        ((3, 5), "the root file system has 3 MiB free"),
        ((9, None, 3), ""),
        ((9, None, 2), "the EFI system partition 1A2B-3C4D has 2 MiB free"),
    ],
)
def test_no_guest_moves_without_the_space_for_the_new_kernel(
    tmp_path: Path, free: tuple[int, ...], problem: str
) -> None:
    node = start_node(tmp_path)
    node.set_updates(NEW_KERNEL)
    set_free_space(node, *free)
    done = node.call("main", "guests")
    assert done.returncode == (78 if problem else 0) and problem in done.stderr, done.stderr
    assert (node.root / LOCK).exists() == (not problem)


def test_the_space_is_tested_again_after_the_download(tmp_path: Path) -> None:
    node = start_node(tmp_path)
    set_free_space(node, 9)
    fill = f"sed -i 's/echo 9 /echo 8 /' {node.bin}/stat"
    node.mock("apt-get", f"case $* in *--download-only*) {fill} ;; *'-s dist-upgrade') echo '{NEW_KERNEL}' ;; esac")
    node.add_guest(100)
    done = node.call("main", "guests", answer="yes\n")
    assert done.returncode == 1 and "has 8 MiB free" in done.stderr
    assert node.list_calls("^qm (migrate|shutdown)") == []


@pytest.mark.parametrize(
    "package",
    ["proxmox-kernel-6.8", "proxmox-kernel-helper", f"proxmox-kernel-{RUNNING}-signed", "proxmox-headers-6.9.1-1-pve"],
)
def test_an_update_without_a_new_kernel_needs_no_space_for_one(tmp_path: Path, package: str) -> None:
    node = start_node(tmp_path)
    node.set_updates(f"Inst {package} (1 stable [amd64])")
    set_free_space(node, 0, 0, 0)
    assert node.call("main", "guests").returncode == 0


def test_a_debian_kernel_has_its_own_size_and_is_not_copied_to_the_efi_partitions(tmp_path: Path) -> None:
    node = start_node(tmp_path)
    node.set_updates("Inst linux-image-6.12.57+deb13-amd64 (6.12.57-1 stable [amd64])")
    node.write("boot/vmlinuz-6.12.48+deb13-amd64", "x" * (MEBIBYTE // 2))
    set_free_space(node, 1, 1, 0)
    assert node.call("describe_kernel_space_problem").stdout == ""
    set_free_space(node, 1, 0, 0)
    assert "/boot has 0 MiB free" in node.call("describe_kernel_space_problem").stdout


def test_space_that_cannot_be_measured_stops_no_update(tmp_path: Path) -> None:
    node = start_node(tmp_path)
    node.set_updates(NEW_KERNEL)
    set_free_space(node, 0, 0, 0)
    for program in ("stat", "fsck.fat"):
        node.mock(program, "exit 1")
    assert node.call("main", "guests").returncode == 0


def test_alt_linux_tests_the_space_too(tmp_path: Path) -> None:
    node = ScriptedNode(tmp_path, "alt-p10")
    set_free_space(node, 8)
    (node.root / f"boot/initrd.img-{RUNNING}").rename(node.root / f"boot/initrd-{RUNNING}.img")
    (node.root / "boot/vmlinuz").symlink_to(f"vmlinuz-{RUNNING}")
    assert node.run("find_newer_kernel() { :; }; describe_kernel_space_problem").stdout == ""
    done = node.run("find_newer_kernel() { echo std-def 5.10.1-alt1; }; describe_kernel_space_problem")
    assert "needs about 9 MiB" in done.stdout
