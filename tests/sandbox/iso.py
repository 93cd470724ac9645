"""The layout of a node that was installed from the ISO of Proxmox VE 8 or 9.

The systems "pve-8" and "pve-9" have a variant for each boot layout, such as "pve-9:iso-lvm". The files follow
extract_data in pve-installer's Proxmox/Install.pm. Repositories have example addresses, which no sandbox can reach.
"""

import re
import sqlite3
from collections.abc import Iterable, Mapping
from contextlib import closing
from dataclasses import replace
from typing import TYPE_CHECKING

from .base import get_base_root
from .boot_layouts import build_layout_files
from .machine import Machine
from .switch import derive_mac

if TYPE_CHECKING:
    from .systems import System

VARIANTS = {"iso-lvm": "grub", "iso-zfs-uefi": "systemd-boot", "iso-zfs-bios": "grub-on-esps"}
"""{variant: its layout in `boot_layouts`}"""
SUITES = {"pve-8": "bookworm", "pve-9": "trixie"}
PINNED_NICS = ("nic0", "nic1")
"""The NIC names that the interactive installers assign from 9.1 on."""
SUDO_FILES = ("/usr/bin/sudo", "/usr/sbin/visudo", "/etc/sudoers", "/etc/sudoers.d/README")

# Proxmox/Install/StorageConfig.pm: get_local_config, get_lvm_thin_config and get_zfs_config
LOCAL_ONLY = "dir: local\n\tpath /var/lib/vz\n\tcontent iso,vztmpl,backup,rootdir,images,import\n"
_LOCAL = "dir: local\n\tpath /var/lib/vz\n\tcontent iso,vztmpl,backup,import\n\n"
_LOCAL_LVM = "lvmthin: local-lvm\n\tthinpool data\n\tvgname pve\n\tcontent rootdir,images\n"
_LOCAL_ZFS = "zfspool: local-zfs\n\tpool rpool/data\n\tsparse\n\tcontent images,rootdir\n"
_HOOK = "/usr/share/proxmox-ve/pve-apt-hook"
_FILES = {
    "/etc/apt/apt.conf.d/10pveapthook": (
        f'DPkg::Pre-Install-Pkgs {{ "{_HOOK}"; }};\nDPkg::Tools::Options::{_HOOK} "";\n'
        f'DPkg::Tools::Options::{_HOOK}::Version "2";\nDPkg::Tools::Options::{_HOOK}::InfoFD "20";\n'
    ),
    "/etc/apt/apt.conf.d/76pveconf": 'APT::NeverAutoRemove { "^proxmox-kernel-.*-pve-signed$"; };\n',
    "/etc/apt/apt.conf.d/76pveproxy": "// no proxy configured\n",
}
_BANNER_UNIT = {
    "enabled": True,
    "Type": "oneshot",
    "RemainAfterExit": "yes",
    "ExecStart": "/usr/bin/pvebanner",
    "WantedBy": "getty.target",
}


def get_default_system(target: str) -> str:
    """Returns the system that most users of TARGET have: for Proxmox VE 8 and 9, the ISO's default installation."""
    return f"{target}:iso-lvm" if target in SUITES else target


def add_iso_layout(system: "System", variant: str) -> "System":
    """Returns SYSTEM as the ISO installs it. VARIANT is one of VARIANTS."""
    target = system.folder.name
    sshd_config = system.own_files["/etc/ssh/sshd_config"].read_text()
    texts = {
        **_FILES,
        **build_apt_sources(target),
        "/etc/ssh/sshd_config": re.sub(r"(?m)^#?PermitRootLogin.*", "PermitRootLogin yes", sshd_config),
    }
    if target == "pve-9":
        texts |= _adapt_ifupdown2()
    files = {path: (text.encode(), 0o644) for path, text in texts.items()}
    files |= build_layout_files(VARIANTS[variant], [system.settings["kernel"]])
    any_keyring = (get_base_root() / "usr/share/keyrings/debian-archive-keyring.gpg").read_bytes()
    files["/usr/share/keyrings/proxmox-archive-keyring.gpg"] = (any_keyring, 0o644)
    files |= build_cluster_database(_LOCAL + (_LOCAL_ZFS if "zfs" in variant else _LOCAL_LVM))
    return replace(
        system,
        name=f"{target}:{variant}",
        mocks=(*system.mocks, "iso"),
        generated=files,
        nics=PINNED_NICS if target == "pve-9" else system.nics,
        absent=(
            *system.absent,
            "/usr/bin/sudo",
            "/usr/bin/sudoedit",
            "/usr/sbin/visudo",
            "/etc/sudoers",
            "/etc/sudoers.d",
        ),
        units={**system.units, "pvebanner": _BANNER_UNIT},
        # The ISOs 8.1 to 8.4 install this meta-package on every layout.
        packages=system.packages + ("systemd-boot 252.36-1~deb12u1\n" if target == "pve-8" else ""),
    )


def _adapt_ifupdown2() -> dict[str, str]:
    """Returns {path: text} of the module that makes Debian's ifupdown2 check bridge-fd as 3.3.0 does."""
    path = "usr/share/ifupdown2/addons/bridge.py"
    module = (get_base_root() / path).read_text()
    return {f"/{path}": re.sub(r'("bridge-fd": \{[^}]*"validrange": \[)"0"', r'\1"2"', module)}


def build_link_files(node: str, nics: Iterable[str]) -> dict[str, str]:
    """Returns {path: text} for those NICs of a node that have a pinned name (get_pin_link_file_content)."""
    return {
        f"/usr/local/lib/systemd/network/50-pmx-{nic}.link": (
            f"[Match]\nMACAddress={derive_mac(node, nic)}\nType=ether\n\n[Link]\nName={nic}\n"
        )
        for nic in nics
        if re.fullmatch(r"nic\d+", nic)
    }


def install_sudo(node: Machine) -> None:
    """Installs sudo, which the ISO does not."""
    for path in SUDO_FILES:
        file = get_base_root() / path.lstrip("/")
        node.put(path, file.read_bytes(), file.stat().st_mode & 0o7777)
    node.run("echo 'sudo 1.9.13p3-1' >>/var/lib/standin/packages").check()


def build_apt_sources(target: str) -> dict[str, str]:
    """Returns {path: text} of the repositories of Debian, and the enterprise repositories of Proxmox VE and Ceph."""
    suite, folder = SUITES[target], "/etc/apt/sources.list.d"
    debian, enterprise = "http://mirror.example.org/debian", "https://enterprise.example.org/debian"
    if target == "pve-8":
        return {
            "/etc/apt/sources.list": (
                f"deb {debian} {suite} main contrib\n\ndeb {debian} {suite}-updates main contrib\n\n"
                f"# security updates\ndeb {debian}-security {suite}-security main contrib\n"
            ),
            f"{folder}/pve-enterprise.list": f"deb {enterprise}/pve {suite} pve-enterprise\n",
            f"{folder}/ceph.list": f"deb {enterprise}/ceph-quincy {suite} enterprise\n",
        }
    components = "main contrib non-free-firmware"
    return {
        f"{folder}/debian.sources": (
            _format_stanza(debian, f"{suite} {suite}-updates", components, "debian")
            + "\n"
            + _format_stanza(f"{debian}-security", f"{suite}-security", components, "debian")
        ),
        f"{folder}/pve-enterprise.sources": _format_stanza(f"{enterprise}/pve", suite, "pve-enterprise", "proxmox"),
        f"{folder}/ceph.sources": _format_stanza(f"{enterprise}/ceph-squid", suite, "enterprise", "proxmox"),
    }


def _format_stanza(address: str, suites: str, components: str, vendor: str) -> str:
    keyring = f"/usr/share/keyrings/{vendor}-archive-keyring.gpg"
    return f"Types: deb\nURIs: {address}\nSuites: {suites}\nComponents: {components}\nSigned-By: {keyring}\n"


def build_cluster_database(storages: str) -> dict[str, tuple[bytes, int]]:
    """Returns {path: (content, mode)} of the database with the initial files of /etc/pve, given its storage.cfg."""
    files = {
        "datacenter.cfg": "keyboard: en-us\n",
        "user.cfg": "user:root@pam:1:0:::root@example.org::\n",
        "storage.cfg": storages,
    }
    return {"/var/lib/pve-cluster/config.db": (_build_database(files), 0o600)}


def _build_database(files: Mapping[str, str]) -> bytes:
    """Returns a pmxcfs database with FILES in its top directory, as create_pmxcfs_db writes it."""
    regular_file = 8
    rows = [(0, "__version__", None), *((n, name, text.encode()) for n, (name, text) in enumerate(files.items(), 1))]
    with closing(sqlite3.connect(":memory:")) as database:
        database.execute(
            "CREATE TABLE tree (inode INTEGER PRIMARY KEY, parent, version, writer, mtime, type, name, data)"
        )
        # pmxcfs derives the inode of a new file from the version, so that must not be below any inode.
        values = f"?, 0, {len(files)}, 0, unixepoch(), {regular_file}, ?, ?"
        database.executemany(f"INSERT INTO tree VALUES ({values})", rows)
        database.commit()
        return database.serialize()
