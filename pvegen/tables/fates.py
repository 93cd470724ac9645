"""The effect on the nodes for something that is deleted from the description: its fate.

A host table, such as [[file]], configures a node's operating system. A plan is the list of changes that the user
confirms before an apply.
"""

from enum import StrEnum
from typing import Literal


class Fate(StrEnum):
    """The fate of one deleted object, host entry or key. The JSON report has these values, so they must not change."""

    # A cluster-wide object:
    REMOVED = "removed"  # by the next plan
    STAYS = "stays"  # until it is removed manually
    EXCEPTED = "excepted"  # stays on purpose, because `except` in [exclusive] matches it

    # An entry of a host table:
    UNDONE = "undone"  # by the next apply
    INSTALLED = "installed"  # a package stays installed
    NOT_UNDONE = "not-undone"  # the effect of a [[step]], the user's own shell code, stays

    # A key of an object that remains:
    KEEPS_VALUE = "keeps-value"
    UNSET = "unset"
    RESET = "reset"  # by the next plan, because the default is the safer value
    WIDENED = "widened"  # a backup job without its selection covers all guests


DeclaredFate = Literal["undone", "installed", "not-undone", "exclusive", "confirmed", "ends", "stays"]
"""What a table declares for all entries of a key, in a `Deletion`.

- "undone", "installed", "not-undone": see `HOST_ENTRY_FATES`.
- "exclusive": a plan removes a cluster-wide object.
- "confirmed": each node undoes it, but only through a confirmed plan.
- "ends": the feature removes itself when it finds a newer script without it.
- "stays": the setting stays, and is no longer checked.
"""

HOST_ENTRY_FATES: dict[DeclaredFate, Fate] = {
    "undone": Fate.UNDONE,
    "installed": Fate.INSTALLED,
    "not-undone": Fate.NOT_UNDONE,
}
"""The declarations for which `build` and `diff` list each deleted entry, with its fate."""

PermissionFate = Literal["gets", "loses", "keeps"]
"""What happens to a holder's permission. It "keeps" one that is no longer described, if no script revokes it."""
