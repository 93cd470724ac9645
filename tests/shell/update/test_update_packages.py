"""How update.sh finds out what a node needs, and how it installs packages and upgrades."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from helpers.update_support import LOCK, ScriptedNode

KERNEL = "Inst proxmox-kernel-6.8 [6.8.12-9] (6.8.12-13 stable [all])"
UPGRADE = "Inst pve-manager [8.4.1] (9.0.3 stable [amd64])"
STARTED = "etc/apt/trixie/begun.save"


def describe_packages(node: ScriptedNode) -> str:
    return node.call("describe_packages").stdout.replace(str(node.root), "").rstrip()


def add_process(node: ScriptedNode, mapped: str, namespace: str = os.readlink("/proc/self/ns/pid")) -> None:
    node.write("proc/7/comm", "pveproxy\n")
    node.write("proc/7/maps", f"7f00-7f01 r-xp 00000000 fe:00 12      {node.root}{mapped}\n")
    link = node.write("proc/7/ns/x").with_name("pid")
    link.unlink(missing_ok=True)
    link.symlink_to(namespace)


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("simulation", "state"),
    [
        (f"Inst pve-manager [8.4.1] (8.4.14 stable [amd64])\n{KERNEL}", "packages-first 2 updates are available"),
        (UPGRADE, "upgrade needs the upgrade from Proxmox VE 8 to 9 (1 packages)"),
        (UPGRADE.replace("9.0.3", "10.0.3"), "! the APT repositories offer Proxmox VE 10, but the description has 9"),
        ("Remv proxmox-ve [8.4.0]\nInst x (1)", "! an update would remove Proxmox VE"),
        ("", "upgrade needs the upgrade from Proxmox VE 8 to 9"),
    ],
)
def test_the_apt_simulation_determines_the_update_state_of_a_node(
    node: ScriptedNode, simulation: str, state: str
) -> None:
    node.set_updates(simulation)
    assert describe_packages(node).startswith(state)
    node.set_version("8.4.1", "iF ")
    assert describe_packages(node) == "repair packages are partly installed"


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("package", "kind"),
    [
        ("pve-docs", "small"),
        ("pve-manager", "small"),
        ("libunused1", "small"),
        ("libssl3", "packages"),
        ("corosync", "packages"),
        ("libknet1t64", "packages"),
        ("pve-qemu-kvm", "packages"),
        ("proxmox-kernel-6.14", "packages"),
        ("intel-microcode", "packages"),
        ("firmware-intel-ucode", "packages"),
        ("firmware-linux", "packages"),
    ],
)
def test_only_harmless_packages_make_a_small_update(node: ScriptedNode, package: str, kind: str) -> None:
    node.set_version("9.0.3")
    node.set_updates(f"Inst {package} [9.0.3] (9.0.4 stable [amd64])")
    add_process(node, "/lib/libssl.so.3")
    node.write("files/libssl3", f"/.\n{node.root}/lib/libssl.so.3\n")
    node.write("files/libunused1", f"/.\n{node.root}/lib/libunused.so.1\n")
    assert describe_packages(node).split()[0] == kind
    node.write("boot/vmlinuz-6.14.8-2-pve")
    assert describe_packages(node).split()[0] == "packages", "a reboot is due anyway"


@pytest.mark.not_quick
@pytest.mark.parametrize("path", ["/usr/lib/libold.so.1", "/lib64/libold.so.1", "/usr/bin/qemu-system-x86_64"])
def test_a_replaced_library_needs_a_reboot_unless_it_belongs_to_a_container(node: ScriptedNode, path: str) -> None:
    add_process(node, path)
    assert node.call("describe_reboot_reason").stdout == ""
    add_process(node, f"{path} (deleted)")
    assert node.call("describe_reboot_reason").stdout == "pveproxy is using files that were replaced\n"
    add_process(node, f"{path} (deleted)", "pid:[1]")
    assert node.call("describe_reboot_reason").stdout == ""


@pytest.mark.not_quick
def test_a_newer_kernel_needs_a_reboot_and_a_pin_is_named(node: ScriptedNode) -> None:
    node.set_version("9.0.3")
    for release in ("6.8.12-9-pve", "6.9.0-35-amd64"):
        node.write(f"boot/vmlinuz-{release}")
    assert describe_packages(node) == "- is up to date"
    node.write("boot/vmlinuz-6.8.12-10-pve")
    assert (
        describe_packages(node) == "reboot needs a reboot: kernel 6.8.12-9-pve is running, 6.8.12-10-pve is installed"
    )
    node.write("etc/kernel/proxmox-boot-pin", "6.8.12-9-pve\n")
    state = describe_packages(node)
    assert state.startswith("- ") and "up to date" not in state
    assert "pinned in /etc/kernel/proxmox-boot-pin" in state and "proxmox-boot-tool kernel unpin" in state


@pytest.mark.not_quick
@pytest.mark.parametrize("other_update", ["", KERNEL])
def test_held_packages_are_named(node: ScriptedNode, other_update: str) -> None:
    node.set_version("9.0.3")
    node.mock("apt-mark", "echo proxmox-ve")
    node.set_updates(
        f"The following packages have been kept back:\n  proxmox-ve\n  qemu-server\n0 upgraded\n{other_update}"
    )
    state = describe_packages(node)
    assert (
        "kept back: proxmox-ve qemu-server" in state
        and "apt-mark unhold proxmox-ve" in state
        and "up to date" not in state
    )


@pytest.mark.not_quick
def test_a_repository_that_answers_401_is_named_with_its_file(node: ScriptedNode) -> None:
    node.write("etc/apt/sources.list", "# deb https://shop.example.org/debian/pve bookworm pve-enterprise\n")
    node.write("etc/apt/sources.list.d/pve-enterprise.sources", "URIs: https://shop.example.org/debian/pve\n")
    node.mock(
        "apt-get",
        "echo 'E: Failed to fetch https://shop.example.org/debian/pve/dists/bookworm/InRelease  401  Unauthorized [IP: ::1 443]'; exit 100",
    )
    state = describe_packages(node)
    assert (
        state.startswith("! ")
        and "configured in /etc/apt/sources.list.d/pve-enterprise.sources. It needs a subscription" in state
    )


@pytest.mark.not_quick
def test_an_unreachable_mirror_is_an_error_until_the_packages_are_downloaded(node: ScriptedNode) -> None:
    """The APT of Debian 10 has no APT::Update::Error-Mode, and exits with 0."""
    node.mock(
        "apt-get",
        f"case $* in *update) echo 'W: Failed to fetch http://mirror/dists/buster/InRelease  Could not connect' ;; *) echo '{KERNEL}' ;; esac",
    )
    assert describe_packages(node).startswith("! apt-get fails: W: Failed to fetch http://mirror/")
    node.write(LOCK, "format 2\ndownloaded system\n")
    assert describe_packages(node).startswith("packages-first ")


def mock_checker(node: ScriptedNode, name: str, *lines: str, summary: bool = True) -> None:
    """Like the real one on Debian 10, it prints colors unless ANSI_COLORS_DISABLED is set."""
    failures = sum(line.startswith("FAIL:") for line in lines)
    lines += ("WARNINGS: 1", f"FAILURES: {failures}") if summary else ()
    node.mock(
        name, "\n".join(f"[ -n \"$ANSI_COLORS_DISABLED\" ] || printf '\\033[31m'; echo '{line}'" for line in lines)
    )


@pytest.mark.parametrize("major", [7, 8, 9])
@pytest.mark.parametrize(("line", "status"), [("WARN: DKMS modules found", 0), ("FAIL: systemd-boot is installed", 78)])
def test_the_upgrade_checker_blocks_on_failures_but_not_on_warnings(
    tmp_path: Path, major: int, line: str, status: int
) -> None:
    node = ScriptedNode(tmp_path, f"pve-{major}")
    mock_checker(node, f"pve{major - 1}to{major}", "PASS: all", line, "SKIP: FAIL")
    done = node.call("check_upgrade")
    assert (done.returncode, done.stdout) == (status, f"{line}\n")


def test_a_checker_that_crashes_stops_the_upgrade(node: ScriptedNode) -> None:
    mock_checker(node, "pve8to9", "PASS: all", summary=False)
    assert node.call("check_upgrade").returncode == 78


@pytest.mark.not_quick
def test_repositories_of_the_next_release_are_staged_and_then_activated(tmp_path: Path) -> None:
    node = ScriptedNode(tmp_path, "pve-7")
    node.write("etc/apt/bullseye/x").unlink()
    node.write(
        "etc/apt/sources.list",
        "deb http://deb/debian buster-updates main\ndeb http://security buster/updates main\ndeb file:/mnt/old buster main\n",
    )
    node.write("etc/apt/sources.list.d/ceph.list", "deb http://proxmox/debian/ceph-nautilus buster main\n")
    node.write("etc/apt/sources.list.d/own.sources", "Types: deb\nURIs: file:/mnt/old\nSuites: buster\n")
    node.call("stage_sources")
    assert {path.name: path.read_text() for path in (node.root / "etc/apt/bullseye").iterdir()} == {
        "sources.list": "deb http://deb/debian bullseye-updates main\ndeb http://security bullseye-security main\n# deb file:/mnt/old bullseye main\n",
        "ceph.list": "deb http://proxmox/debian/ceph-octopus bullseye main\n",
        "own.sources": "Types: deb\nURIs: file:/mnt/old\nSuites: bullseye\nEnabled: no\n",
    }
    node.call("activate_staged_sources")
    assert "bullseye-security" in (node.root / "etc/apt/sources.list").read_text()
    parts = {path.name: path.read_text() for path in (node.root / "etc/apt/sources.list.d").iterdir()}
    assert {*parts} == {"ceph.list", "ceph.list.save", "own.sources", "own.sources.save"}
    assert (
        "octopus" in parts["ceph.list"]
        and "nautilus" in parts["ceph.list.save"]
        and not (node.root / "etc/apt/bullseye").exists()
    )


@pytest.mark.not_quick
def test_staged_sources_are_removed_after_a_refusal(node: ScriptedNode) -> None:
    node.write("etc/apt/sources.list", "deb http://deb/debian bookworm main\n")
    mock_checker(node, "pve8to9")
    node.set_updates(UPGRADE)
    trial = "outdated_nodes=''; try_next_release; test -d $staged_sources"
    assert node.run(trial).returncode == 0 and not (node.root / "etc/apt/trixie").exists()
    node.write(LOCK)
    assert node.run(trial).returncode == 0 and (node.root / "etc/apt/trixie").exists()


@pytest.mark.not_quick
def test_an_upgrade_is_checked_only_before_it_starts(node: ScriptedNode) -> None:
    """After a power cut, guests may be running again, and the checker would reject a partly upgraded node."""
    node.mock("ssh", "echo 'guests packages-first 1 update is available'")
    assert "current release first, on: pve2 pve3" in node.call("main", "guests").stderr
    node.write(STARTED)
    assert node.call("main", "guests").returncode == 0


def test_an_upgrade_starts_only_after_its_download(node: ScriptedNode) -> None:
    node.write("etc/apt/trixie/sources.list")
    node.mock("apt-get", "case $* in *--download-only*) exit 100 ;; esac")
    assert node.call("install_packages").returncode == 1 and not (node.root / STARTED).exists()
    node.mock("apt-get", "case $* in *--fix-broken*) exit 100 ;; esac")
    assert node.call("install_packages").returncode == 1 and (node.root / STARTED).exists()


@pytest.mark.parametrize(
    ("files", "installs"),
    [([], False), ([LOCK], True), ([STARTED], True), ([STARTED, "etc/apt/trixie/paused.save"], False)],
)
def test_a_repair_installs_no_updates_while_the_node_has_its_guests(
    node: ScriptedNode, files: list[str], installs: bool
) -> None:
    for path in files:
        node.write(path)
    assert node.call("install_packages").returncode == 0
    assert bool(node.list_calls("-y dist-upgrade")) == installs


@pytest.mark.parametrize(("simulation", "installs"), [("Inst pve-docs [1] (2 stable [all])", True), (KERNEL, False)])
def test_a_resumed_small_update_installs_only_harmless_packages(
    node: ScriptedNode, simulation: str, installs: bool
) -> None:
    node.write(LOCK, "format 2\n")
    node.set_updates(simulation)
    assert node.call("install_packages").returncode == 0 and bool(node.list_calls("-y dist-upgrade")) == installs


@pytest.mark.not_quick
def test_a_directory_without_a_sources_file_is_refused_as_a_medium(node: ScriptedNode) -> None:
    medium = node.write("mnt/readme").parent
    done = node.call("main", str(medium))
    assert done.returncode == 78 and "Is the medium mounted?" in done.stderr
    node.write("mnt/update.sources")
    assert node.call("main", str(medium)).stdout.endswith(f"sh update.sh guests {medium}\n")
