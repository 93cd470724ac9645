"""Tests, on text, how a script reads APT's simulation, which changes it allows, and which components it adds."""

from __future__ import annotations

import fcntl
import re
from pathlib import Path

import pytest
from helpers.awk_support import AWKS, run_awk
from helpers.library_support import run_library, write_files
from helpers.runtime_support import mock_output, read_chapters, run_runtime

DEBIAN = """\
Remv os-prober [1.83] [grub-common:amd64 ]
Inst vim-common [2:9.1-1] (2:9.1-2 Debian:13.1/stable [all]) []
Inst g++ (4:14.2.0-1 Debian:13.1/stable [amd64])
Inst libc6:i386 (2.41-12 Debian:13.1/stable [i386])
Conf g++ (4:14.2.0-1 Debian:13.1/stable [amd64])
"""
# pkgSimulate::Describe in apt-rpm 0.5.15.
ALT = """\
Remv os-prober (1.77-alt3:p10+1.1.1.1@1 p10:p10/branch/x86_64)
Remv local [other ]
Inst kernel-image-std-def#2:5.10.9-alt1:p10+1.1.1.1@1 (2:5.10.9-alt1:p10+1.1.1.1@1 p10:p10/branch/x86_64)
Inst sudo [1:1.9.1-alt1:p10+1.1.1.1@1] (1:1.9.2-alt1:p10+2.1.1.1@2 p10:p10/branch/x86_64)
"""


def run_chapter(commands: str) -> str:
    return run_runtime(f"{read_chapters('install', 'apt-lists')}line_break='\n'\n{commands}")


def test_the_simulations_of_debian_and_alt_are_read() -> None:
    assert run_chapter(mock_output("apt", DEBIAN) + "apt | parse_apt_simulation").splitlines() == [
        "install g++ - 4:14.2.0-1",
        "install libc6 - 2.41-12",
        "remove os-prober 1.83 -",
        "upgrade vim-common 2:9.1-1 2:9.1-2",
    ]
    assert run_chapter(mock_output("apt", ALT) + "apt | parse_apt_simulation").splitlines() == [
        "install kernel-image-std-def - 2:5.10.9-alt1:p10+1.1.1.1@1",
        "remove local - -",
        "remove os-prober - -",
        "upgrade sudo 1:1.9.1-alt1:p10+1.1.1.1@1 1:1.9.2-alt1:p10+2.1.1.1@2",
    ]


VERDICTS = {
    "remove": {
        "vital": "proxmox-ve pve-manager corosync openssh-server ifupdown2 etcnet grub-efi-amd64 zfsutils-linux ceph-osd "
        "chrony proxmox-kernel-6.14.8-2-pve-signed proxmox-kernel-6.8.12-1-pve proxmox-kernel-helper kernel-image-std-def",
        "": "os-prober proxmox-kernel-6.14.8-1-pve-signed linux-image-amd64",
    },
    "upgrade": {
        "update": "pve-manager libpve-common-perl corosync libknet1t64 ceph-base proxmox-kernel-6.14 linux-image-amd64",
        "upgrade": "vim-common libc6 librados2-perl",
        "": "ceph-common librados2 python3-ceph-argparse python3-module-rbd",
    },
    "install": {
        "update": "proxmox-kernel-6.17 pve-kernel-5.19 linux-image-6.12.0-1-amd64 kernel-image-un-def",
        "": "sudo ceph-osd corosync-qdevice proxmox-default-headers intel-microcode",
    },
}


@pytest.mark.parametrize("awk", AWKS)
def test_only_changes_that_are_known_to_be_safe_pass(awk: str) -> None:
    rows = [
        (action, name, verdict)
        for action, verdicts in VERDICTS.items()
        for verdict, names in verdicts.items()
        for name in names.split()
    ]
    variables = {"Removable": " ".join(VERDICTS["remove"].values()), "Kernels": "6.14.8-2-pve 6.8.12-1-pve"}
    rows += [("remove", "os", "unnamed"), ("remove", "proxmox-kernel-6.5.1-1-pve", "unnamed")]
    changes = "".join(f"{action} {name} 1 2\n" for action, name, _ in rows)
    found = run_awk(["packages/unsafe"], stdin=changes, awk=awk, variables=variables)
    assert found.splitlines() == [f"{verdict} {name}" for _, name, verdict in rows if verdict]


# As dpkg-query prints them: the name, the source package, and the maintainer.
INSTALLED = {
    "": """\
zfs-auto-snapshot:zfs-auto-snapshot Debian ZFS on Linux maintainers <zfs@example.org>
pve-nag-buster:pve-nag-buster Someone <someone@example.org>
proxmox-theme:proxmox-theme Someone <someone@example.org>
grub-customizer:grub-customizer Someone <someone@example.org>
""",
    "vital": """\
pve-esxi-import-tools:pve-esxi-import-tools Proxmox Support Team <support@example.org>
pve-manager:pve-manager Someone <someone@example.org>
zfs-initramfs:zfs-linux Debian ZFS on Linux maintainers <zfs@example.org>
grub-efi-amd64-signed:grub-efi-amd64-signed GRUB Maintainers <grub@example.org>
systemd-boot-efi:systemd Debian systemd Maintainers <systemd@example.org>
frr-pythontools:frr Someone <someone@example.org>
proxmox-kernel-6.14.8-2-pve:proxmox-kernel-6.14 Someone <someone@example.org>
pve-unknown:${source:Package} ${Maintainer}
""",
}


@pytest.mark.parametrize("verdict", INSTALLED)
def test_only_a_package_that_is_known_to_be_an_add_on_may_be_removed(verdict: str, tmp_path: Path) -> None:
    names = [line.partition(":")[0] for line in INSTALLED[verdict].splitlines()]
    (tmp_path / "dpkg-query").write_text(f"#!/bin/sh\ncat <<'END'\n{INSTALLED[verdict]}END\n")
    (tmp_path / "dpkg-query").chmod(0o755)
    commands = f"PATH={tmp_path}:$PATH unwanted_packages='{' '.join(names)}'\nuname() {{ echo 6.14.8-2-pve; }}\n"
    found = run_chapter(commands + "printf 'remove %s 1 -\\n' $unwanted_packages | list_unsafe_changes")
    assert found.splitlines() == [f"{verdict} {name}" for name in names if verdict]


# The lines of _status_detail in proxmox-boot-tool.
GRUB, UEFI = (f"AB-CD is configured with: {loader} (versions: 6.8.12-9-pve)\n" for loader in ("grub", "uefi"))
EFI, TOOL, BOOTED = "sys/firmware/efi/systab", "etc/kernel/proxmox-boot-uuids", "sys/firmware/efi/efivars/LoaderInfo-4a"
PARTS = "systemd-boot-efi systemd-boot-tools"


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("files", "status", "version", "parts", "is_spare"),
    [
        ([TOOL], GRUB * 2, "8.4.1", PARTS, True),
        ([EFI], "", "8.4.1", PARTS, True),
        ([EFI, TOOL], GRUB * 2, "8.4.1", "", True),
        ([EFI, TOOL], GRUB, "8.4.1", PARTS, False),
        ([EFI, TOOL], GRUB + UEFI, "8.4.1", PARTS, False),
        ([EFI, TOOL, BOOTED], UEFI * 2, "8.4.1", PARTS, False),
        ([EFI, TOOL, BOOTED], UEFI * 2, "9.0.3", PARTS, True),
        ([EFI, TOOL, BOOTED], UEFI * 2, "9.0.3", "systemd-boot-efi", False),
        ([EFI, BOOTED], "", "9.0.3", PARTS, False),
    ],
    ids=["bios", "lvm", "secure-boot", "unreadable", "mixed", "zfs-8", "zfs-9", "lacks-tools", "without-boot-tool"],
)
def test_systemd_boot_may_be_removed_only_where_the_node_boots_without_it(
    files: list[str], status: str, version: str, parts: str, is_spare: bool, tmp_path: Path
) -> None:
    contents = {EFI: "", TOOL: "AB-CD\nEF-01\n", BOOTED: "\0".join("systemd-boot 252")}
    write_files(tmp_path, {name: contents[name] for name in files} | {"proxmox-boot-tool": f"printf '{status}'"})
    (tmp_path / "proxmox-boot-tool").chmod(0o755)
    chapter = re.sub(r"/sys/firmware|/etc/kernel", rf"{tmp_path}\g<0>", read_chapters("install"))
    packages = f"installed pve-manager {version}\n" + "".join(f"installed {name} 1\n" for name in parts.split())
    commands = f"{mock_output('installed', packages)}PATH={tmp_path}:$PATH unwanted_packages=systemd-boot\n"
    found = run_chapter(f"{chapter}{commands}echo remove systemd-boot 1 - | list_unsafe_changes")
    assert found == ("" if is_spare else "loader systemd-boot\n")


@pytest.mark.not_quick
def test_the_holder_of_the_lock_is_found_without_taking_it(tmp_path: Path) -> None:
    chapter = read_chapters("install").replace("/var/cache/apt/archives/lock", f"{tmp_path}/lock")
    chapter = chapter.replace("/var/lib/dpkg/lock", f"{tmp_path}/absent")
    commands = f'{chapter}is_apt_unlocked || ps -o pid= -p "$apt_lock_holder"'
    with (tmp_path / "lock").open("w") as file:
        assert run_runtime(commands) == ""
        fcntl.lockf(file, fcntl.LOCK_EX)
        assert run_runtime(commands).strip() == Path("/proc/self").readlink().name


def test_a_lock_that_stays_is_a_failed_requirement() -> None:
    mocks = 'wait_for() { apt_lock_holder=$$; false; }\nneed_failed() { echo "$2"; }\nphase=need\n'
    assert run_chapter(mocks + "need_idle_package_manager || echo refused") == "packages.locked\nrefused\n"


def test_requirements_follow_the_changes_of_the_run() -> None:
    commands = mock_output("installed", "installed leaves 1\ninstalled stays 1\n") + (
        "line_break='\n' call=check phase=need\nprovide package comes; provide removal leaves; need() { :; }\n"
        'need_packages comes leaves stays lacks; echo "$missing"\n'
        "will_have_program no-such-program other comes && ! will_have_program sh leaves && will_have_program sh stays && echo yes"
    )
    assert run_runtime(commands) == "leaves lacks \nyes\n"


MIRROR = "http://10.0.0.9/mirror"


def classify(records: str, release: str) -> str:
    return "".join(f"{line}\n" for line in run_library(f"classify_apt_sources {release}", records))


@pytest.mark.parametrize(
    ("entries", "additions"),
    [
        (
            [
                ("http://vendor.example.org/debian", "trixie", "main"),
                (f"{MIRROR}/", "trixie trixie-updates", "main non-free-firmware"),
                (MIRROR, "trixie", "contrib"),
                (f"{MIRROR}-security", "trixie-security", "main contrib non-free"),
                (f"{MIRROR}-pve", "trixie", "pve-no-subscription"),
            ],
            [
                "a 1 1 trixie non-free",
                "a 1 1 trixie-updates contrib non-free",
                "a 1 1 trixie-backports main non-free-firmware contrib non-free",
            ],
        ),
        (
            [("http://old.example.org/debian", "trixie trixie-backports", "main contrib")],
            ["a 0 0 trixie non-free", "a 0 0 trixie-backports non-free"],
        ),
    ],
    ids=["mirror-and-vendor", "has-backports"],
)
def test_components_are_added_only_to_the_base_system(
    entries: list[tuple[str, str, str]], additions: list[str]
) -> None:
    records = "".join("\t".join(["a", str(at), str(at), "deb", *entry]) + "\n" for at, entry in enumerate(entries))
    records = classify(records, "trixie")
    variables = {"Release": "trixie", "Security": "trixie-security", "Components": "contrib non-free"}
    found = run_awk(["packages/components"], stdin=records, variables=variables | {"Backports": "trixie-backports"})
    assert found.splitlines() == additions


def test_alt_gets_components_for_its_main_architecture() -> None:
    records = "".join(f"a\t1\t1\trpm\t{MIRROR}/p11/branch\t{part}\tclassic\n" for part in ("noarch", "x86_64"))
    records = classify(records, "p11")
    variables = {"Release": "p11", "Security": "", "Components": "gostcrypto", "Backports": ""}
    assert run_awk(["packages/components"], stdin=records, variables=variables) == "a 1 1 x86_64 gostcrypto\n"


def test_a_copied_entry_keeps_its_options() -> None:
    line = f"deb [arch=amd64 signed-by=/key.gpg] {MIRROR}"
    assert run_library("change_apt_source a.list new extra", f"  {line} trixie main # old\n") == [f"{line} new extra"]
    stanza = f"Types: deb deb-src\nURIs: {MIRROR}\nsuites: a\n b\n# old\nSigned-By:\n /key.gpg\nComponents: main\n"
    assert "\n".join(run_library("change_apt_source a.sources new extra", stanza)).strip() == (
        f"Types: deb\nURIs: {MIRROR}\nSigned-By:\n /key.gpg\nSuites: new\nComponents: extra"
    )
