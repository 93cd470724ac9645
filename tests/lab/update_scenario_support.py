"""Helpers that test_update.py shares with other tests."""

from __future__ import annotations

from . import updating
from .cluster import Lab
from .conftest import MakeLab
from .descriptions import description
from .updating import (
    carry,
    stand_in,
)

FORMS = {6: updating.six, 7: updating.seven, 8: updating.eight}


def start_updatable_cluster(make: MakeLab, nodes: int = 3, major: int = 8) -> Lab:
    """Starts a cluster of that Proxmox VE major version, with pending updates and update.sh on each node."""
    # The lab cannot form a Proxmox VE 6 cluster, so a later version gets the packages of 6.
    lab = make(description(f"pve-{max(major, 7)}", nodes), FORMS[major])
    lab.until_whole()
    stand_in(lab)
    carry(lab)
    return lab
