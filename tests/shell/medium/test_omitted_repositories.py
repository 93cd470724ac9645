"""Which of a node's own APT repositories update.sh finds missing on a medium."""

from __future__ import annotations

import pytest
from helpers.update_support import ScriptedNode

pytestmark = pytest.mark.not_quick

OWN = {
    "debian": "http://mirror/debian trixie main contrib",
    "second": "http://second/debian trixie-updates main",
    "updates": "http://mirror/debian trixie-updates main",
    "security": "http://mirror/debian-security trixie-security main",
    "proxmox": "https://enterprise.example/debian/pve trixie pve-enterprise",
    "ceph": "https://enterprise.example/debian/ceph-squid trixie enterprise",
    "vendor": "http://vendor/apt trixie main",
    "flat": "http://flat/apt ./",
}
COMPLETE = [
    "debian trixie main contrib",
    "debian trixie-updates main",
    "security trixie-security main",
    "ceph-squid trixie no-subscription",
    "vendor trixie main",
    "flat ./",
]


def test_each_omitted_repository_or_component_is_named(node: ScriptedNode) -> None:
    node.set_version("9.0.3")
    for name, entry in OWN.items():
        node.write(f"etc/apt/sources.list.d/{name}.list", f"deb {entry}\n")
    node.write("etc/apt/sources.list", "deb-src http://other/debian sid main\ndeb cdrom:[x]/ trixie local\n")
    for old, new, expected in [
        ("", "", []),
        ("ceph-squid", "ceph_squid_trixie/2026", []),
        ("ceph-squid", "ceph-reef", ["ceph.list (trixie enterprise)"]),
        (" contrib", "", ["debian.list (trixie contrib)"]),
        ("vendor trixie", "vendor stable", ["vendor.list (trixie main)"]),
        ("trixie-security", "bookworm-security", ["security.list (trixie-security main)"]),
        ("./", "stable main", ["flat.list (./)"]),
    ]:
        node.write("usb/update.list", "".join(f"deb file:/usb/{entry}\n" for entry in COMPLETE).replace(old, new))
        done = node.run(f"source_dir={node.root}/usb; list_omitted_repositories")
        assert [line.partition(".list.d/")[2] for line in done.stdout.splitlines()] == expected, done.stderr
