"""The result of comparing the last apply, the cluster and the description."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Literal, NamedTuple

from pvegen.describe.model.spelling import spell_key
from pvegen.tables.pull_rules import Entry, Values


class Change(NamedTuple):
    """One edit that keeps a change of the cluster.

    - `entry`: the described entry, or the one to add.
    - `values`: for "set", the new values of one setting. None deletes a key.
    - `order`: for "reorder", and for "add" to an ordered array, the names of the array's entries in the cluster.
    """

    kind: Literal["reorder", "set", "add", "delete"]
    entry: Entry
    values: Values = {}  # noqa: RUF012 - never modified
    order: tuple[str, ...] = ()

    @property
    def label(self) -> str:
        """The entry's name, with the keys that change."""
        keys = ", ".join(map(spell_key, self.values)) or ("position" if self.kind == "reorder" else "")
        return f"{self.entry.name} ({keys})" if keys else self.entry.name


class Conflict(NamedTuple):
    """A setting that both the description and the cluster have changed. A deleted entry has None."""

    change: Change
    applied: Values | None
    described: Values | None
    cluster: Values | None


@dataclass
class Differences:
    """All findings.

    - `secret`: the changes that would delete a key only because its new value is hidden.
    - `undescribed`: the objects that only --add takes. `undescribable` has those that nothing can take.
    - `deleted`: the objects that would be added, had the user not deleted them or their owner from the description.
    - `missing`: without a record, the described objects that the cluster lacks. They may be deleted, or new.
    - `then`, `now`: the cluster's entries after the last apply, and now.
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
