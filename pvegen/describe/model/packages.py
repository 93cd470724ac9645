"""The [packages] table."""

from __future__ import annotations

from typing import Any

from pvegen.describe.model import kinds_cluster as own
from pvegen.describe.model.declarations import Table, declare_toml_key

_FILES = "`/etc/apt/sources.list.d/pvegen-"


class Packages(Table):
    """APT repositories. The scripts install no packages, and disable other repositories that offer the same ones."""

    proxmox: Any = declare_toml_key(
        own.SOURCE,
        'The Proxmox VE repository: "enterprise", "no-subscription", or the URL of a mirror or a mounted medium '
        "(`file:///...`). Add the component after the URL unless it is `pve-no-subscription`.",
        _FILES + "proxmox.list` or `.sources`",
        '"no-subscription"',
        default=None,
        unmanaged=True,
    )
    ceph: Any = declare_toml_key(
        own.SOURCE,
        'The Ceph repository, in the same format as `proxmox`. "enterprise" and "no-subscription" need `ceph_release`.',
        _FILES + "ceph.list` or `.sources`",
        '"http://10.0.0.9/debian/ceph-squid"',
        default=None,
        unmanaged=True,
    )
    ceph_release: str | None = declare_toml_key(
        own.CEPH_RELEASE,
        "The Ceph release that the cluster runs or will run.",
        _FILES + "ceph.list` or `.sources`",
        '"squid"',
        default=None,
    )
    system: str | None = declare_toml_key(
        own.MIRROR,
        "The mirror or medium for the base system: Debian, or the ALT branch.",
        _FILES + "system.list` or `.sources`",
        '"http://10.0.0.9/debian"',
        default=None,
        unmanaged=True,
    )
    security: str | None = declare_toml_key(
        own.MIRROR,
        "The mirror or medium for Debian's security updates.",
        _FILES + "security.list` or `.sources`",
        '"http://10.0.0.9/debian-security"',
        default=None,
        unmanaged=True,
    )
