"""Factors for time limits. They are the same on every machine, because any machine may be busy."""

import os

IN_VIRTUAL_MACHINE = "PVEGEN_IN_VM" in os.environ

PATIENCE = 8 if IN_VIRTUAL_MACHINE else 1
"""How much longer everything may take in an emulated machine on a busy host."""

LONGEST = 4 * PATIENCE
"""The factor for limits that only a hanging command should reach, with more tests running than there are processors."""
