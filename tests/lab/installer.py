"""The files that Proxmox's installer adds to the installed packages, for real nodes. `sandbox.iso` has their sources.

A container has no boot loader and no LVM, so it gets no boot files, and the storage of a disk too small for local-lvm.
"""

import re
from collections.abc import Iterable

from sandbox import iso

from .real import RealRoot


def build_installer_files(root: RealRoot, fqdn: str, nics: Iterable[str]) -> dict[str, tuple[bytes, int]]:
    """Returns {path: (content, mode)} for the node of this name. Only the installers of versions 8 and 9 are known."""
    if root.target not in iso.SUITES:
        return {}
    sources = iso.build_apt_sources(root.target)
    texts = {path: text for path, text in sources.items() if not (root.path / path.lstrip("/")).exists()}
    texts |= iso.build_link_files(fqdn.partition(".")[0], nics)
    texts["/etc/modprobe.d/zfs.conf"] = f"options zfs zfs_arc_max={1 << 30}\n"
    if (postfix := root.path / "etc/postfix/main.cf").exists():
        others = re.sub(r"(?m)^(myhostname|relayhost|inet_interfaces)\b.*\n", "", postfix.read_text())
        texts["/etc/postfix/main.cf"] = f"{others}myhostname={fqdn}\nrelayhost =\ninet_interfaces = loopback-only\n"
    files = {path: (text.encode(), 0o644) for path, text in texts.items()}
    return files | iso.build_cluster_database(iso.LOCAL_ONLY)
