"""The description's table of where packages come from."""

from __future__ import annotations

from typing import Any

from pvegen.describe.model import kinds_cluster as own
from pvegen.describe.model.declarations import Table, declare_key

_FILES = "`/etc/apt/sources.list.d/pvegen-"


class Packages(Table):
    """Where packages come from. Scripts install none; what offers the same packages from elsewhere is turned off."""

    proxmox: Any = declare_key(
        own.SOURCE,
        'Source of Proxmox VE: "enterprise", "no-subscription", or the address of a mirror of your own or of a mounted '
        "medium (`file:///...`), with a component behind it if that is not `pve-no-subscription`.",
        _FILES + "proxmox.list` or `.sources`",
        '"no-subscription"',
        default=None,
        unmanaged=True,
    )
    ceph: Any = declare_key(
        own.SOURCE,
        'Source of Ceph: as for `proxmox`. "enterprise" and "no-subscription" need `ceph_release`.',
        _FILES + "ceph.list` or `.sources`",
        '"http://10.0.0.9/debian/ceph-squid"',
        default=None,
        unmanaged=True,
    )
    ceph_release: str | None = declare_key(
        own.CEPH_RELEASE,
        "The release of Ceph that the cluster has, or is to have.",
        _FILES + "ceph.list` or `.sources`",
        '"squid"',
        default=None,
    )
    system: str | None = declare_key(
        own.MIRROR,
        "Mirror or medium with the packages of the system itself: of Debian, or of the branch of ALT.",
        _FILES + "system.list` or `.sources`",
        '"http://10.0.0.9/debian"',
        default=None,
        unmanaged=True,
    )
    security: str | None = declare_key(
        own.MIRROR,
        "Mirror or medium with Debian's security updates.",
        _FILES + "security.list` or `.sources`",
        '"http://10.0.0.9/debian-security"',
        default=None,
        unmanaged=True,
    )
