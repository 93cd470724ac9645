"""The result of comparing the last apply, the cluster and the description."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Literal, NamedTuple

from pvegen.describe.model.spelling import spell_key
from pvegen.tables.pull_rules import Entry, Values


class Change(NamedTuple):
    """One edit that keeps a change of the cluster.

    - `entry`: the described entry, or the one to add.
    - `values`: for "set", the new values of one setting. None deletes a key.
    - `order`: for "reorder", the names of an array's entries. For "add", those that precede the entry in the cluster.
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
    """All findings. `undescribed` has the objects that only --add takes, and `undescribable` those that nothing can."""

    changes: list[Change] = field(default_factory=list)
    conflicts: list[Conflict] = field(default_factory=list)
    undescribed: list[str] = field(default_factory=list)
    undescribable: list[str] = field(default_factory=list)
