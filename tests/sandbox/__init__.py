"""Disposable root file systems for node scripts. A Sandbox is one node, and a Switch is the network between nodes."""

from .harness import Sandbox
from .machine import Machine, Result
from .once import make_once
from .requirements import missing_requirement, require_sandbox
from .saved import Saved
from .shells import KINDS, SHELLS
from .switch import Switch
from .trees import Change, Entry, Tree, diff_trees

__all__ = [
    "KINDS",
    "SHELLS",
    "Change",
    "Entry",
    "Machine",
    "Result",
    "Sandbox",
    "Saved",
    "Switch",
    "Tree",
    "diff_trees",
    "make_once",
    "missing_requirement",
    "require_sandbox",
]
