"""Checks that the target has the described APT repositories."""

from __future__ import annotations

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.document.source import Path


def check_apt_repositories(context: CheckContext) -> None:
    """Check that each APT repository and the Ceph release are available for the nodes' OS and Proxmox VE version."""
    stated = context.description.packages
    if context.target is None:
        return
    known = context.target.packages
    for name in stated.KEYS:
        path: Path = ("packages", name)
        if getattr(stated, name) is None or not context.is_valid(path):
            continue
        if known["form"] == "" or (known["form"] == "rpm" and name != "system"):
            context.report("PVE821", path, "key", key=name)
    if stated.ceph is None or known["form"] in ("", "rpm"):
        return
    release: Path = ("packages", "ceph_release")
    if stated.ceph_release is None and "/" not in stated.ceph.at:
        context.report("PVE822", ("packages", "ceph"), known=known["ceph"])
    elif stated.ceph_release is not None and stated.ceph_release not in known["ceph"] and context.is_valid(release):
        context.report("PVE823", release, value=stated.ceph_release, known=known["ceph"])
