"""The results of `pvegen pull`, which copies changes that were made in the cluster into the description.

merge.py computes them by comparing the cluster and the description with their states at the last apply. An entry is one
object or table of options, such as "user/anna@pve" or "datacenter". `Values` maps its TOML keys to their values.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Literal, NamedTuple

from pvegen.describe.model.spelling import spell_key
from pvegen.tables.pull_rules import Entry, Values


class Change(NamedTuple):
    """One edit of the description that makes it match the cluster.

    For example, if somebody has disabled a user in the web interface, `kind` is "set", `entry` is that user, and
    `values` is {"enable": False}.

    - `entry`: the entry to edit, add or delete. For "reorder", it is the first entry that has moved.
    - `values`: for "set", the new value of each key. The value None deletes its key from the description.
    - `order`: the names of all entries of a list whose order matters, such as firewall rules, in the cluster's order.
      It is used by "reorder", and by "add" to find the position of the new entry.
    """

    kind: Literal["reorder", "set", "add", "delete"]
    entry: Entry
    values: Values = {}  # noqa: RUF012 - never modified
    order: tuple[str, ...] = ()

    @property
    def label(self) -> str:
        """The entry's name with the keys that change, such as "user/anna@pve (enable)"."""
        keys = ", ".join(map(spell_key, self.values)) or ("position" if self.kind == "reorder" else "")
        return f"{self.entry.name} ({keys})" if keys else self.entry.name


class Conflict(NamedTuple):
    """A setting that was changed both in the description and in the cluster. It is reported, and not edited.

    `change` is the edit that the cluster's side would need. The other fields are the setting's values at the last
    apply, in the description now, and in the cluster now. A field is None if that side has deleted the entry.
    """

    change: Change
    applied: Values | None
    described: Values | None
    cluster: Values | None


@dataclass
class Differences:
    """The result of one comparison. Only `changes` are written to the description.

    - `secret`: edits that are skipped because the cluster's new value may be a secret. Nodes do not reveal such a
      value, so the edit would wrongly delete the key.
    - `notes`: remarks for the user.
    - `then`, `now`: the cluster's entries by name, directly after the last apply and now.

    These fields list the names of objects:

    - `undescribed`: objects that the description lacks, but that are not known to be new since the last apply. The user
      can add them with `pvegen pull --add PATTERN`.
    - `undescribable`: new or requested objects that a description cannot express.
    - `deleted`: objects that are not added again, because the user has deleted them from the description. This includes
      their dependent objects, such as the tokens of a deleted user.
    - `missing`: described objects that the cluster lacks. They are listed only if the state at the last apply is
      unknown, because each may then have been deleted in the cluster, or never applied.
    """

    changes: list[Change] = field(default_factory=list)
    conflicts: list[Conflict] = field(default_factory=list)
    secret: list[Change] = field(default_factory=list)
    undescribed: list[str] = field(default_factory=list)
    undescribable: list[str] = field(default_factory=list)
    deleted: list[str] = field(default_factory=list)
    missing: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    then: Mapping[str, Entry] = field(default_factory=dict)
    now: Mapping[str, Entry] = field(default_factory=dict)
