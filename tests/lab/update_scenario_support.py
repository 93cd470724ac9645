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


def ready(make: MakeLab, nodes: int = 3, series: int = 8) -> Lab:
    """A cluster of that Proxmox VE that can be updated, with update.sh on each node."""
    # The lab has no cluster of 6: a later one has its packages.
    lab = make(description(f"pve-{max(series, 7)}", nodes), FORMS[series])
    lab.until_whole()
    stand_in(lab)
    carry(lab)
    return lab
