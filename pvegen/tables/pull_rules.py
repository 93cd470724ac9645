"""The part of a table's declaration that `pvegen pull` needs: how its objects are read, compared and written.

`pvegen pull` copies changes that were made in the cluster into the description. "Facts" are the probe's output from a
node, and a "dialog" is a form of the Proxmox VE web interface.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Container, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, ClassVar, NamedTuple

from pvegen.describe.derivation.views import View
from pvegen.describe.model.description import Description
from pvegen.document.source import Path
from pvegen.pve.harmless import HIDDEN
from pvegen.targets import Target

if TYPE_CHECKING:
    from pvegen.probe.facts import Facts

Values = dict[str, Any]
"""The keys that a TOML table sets, as plain data and without its nested tables."""


class Entry(NamedTuple):
    """An object, or a table of options, in a description or in the cluster.

    - `table`: a dotted name, such as "ha.rule".
    - `name`: its identity. An object has the name that plans use.
    - `parent`: the entry in which it is nested, if that must be described first.
    - `owners`: further entries without which it cannot exist, such as the user of a token. The outermost is first.
    """

    table: str
    name: str
    path: Path
    values: Values
    parent: str = ""
    owners: tuple[str, ...] = ()


@dataclass
class Reading:
    """The cluster's objects at one time. The sets have names of entries.

    - `data`: their TOML data. Unlike an import, it includes invalid values and built-in objects.
    - `existing`: objects that exist, even if `data` lacks them because no description can express them.
    - `built_in`: objects that exist even if their file lacks them.
    - `unseen`: described objects that may exist, although the facts cannot show that.
    - `parts`: objects that have a name in plans, but are keys of an entry, such as the sync job of a realm.
    - `foreign`: objects of a sync, a login or another tool, which are never added.
    - `doubtful`: objects that may be foreign, which only --add takes.
    - `unknown_keys`: by entry, the keys that cannot be compared.
    - `hidden_options`: by entry, the options whose values are secret, and which `data` therefore lacks.
    - `obsolete`: objects that refer only to deleted guests.
    - `notes`: by entry, a remark for the user.
    """

    data: dict[str, Any] = field(default_factory=dict)
    existing: set[str] = field(default_factory=set)
    built_in: set[str] = field(default_factory=set)
    unseen: set[str] = field(default_factory=set)
    parts: set[str] = field(default_factory=set)
    foreign: set[str] = field(default_factory=set)
    doubtful: set[str] = field(default_factory=set)
    unknown_keys: dict[str, Iterable[str]] = field(default_factory=dict)
    hidden_options: dict[str, set[str]] = field(default_factory=dict)
    obsolete: set[str] = field(default_factory=set)
    notes: dict[str, str] = field(default_factory=dict)

    def add_existing(self, name: str, options: Iterable[tuple[str, str]]) -> None:
        """Note that an object exists with these options and values."""
        self.existing.add(name)
        self.hidden_options[name] = {option for option, value in options if value == HIDDEN}


class PullRules(ABC):
    """The rules for the tables of one package. Keys are written as "TABLE.KEY".

    - `TABLES`: the dotted names of the tables.
    - `ORDERED`: the arrays whose order is a setting, and whose entries are named by their content.
    - `GROUPED`: the arrays in which one TOML table holds several entries. `regroup` edits them.
    - `IGNORED`: the keys whose changes are no drift, or that the probe cannot see.
    - `ALTERNATIVES`: the keys that together are one setting, without their table.
    - `DEFAULTS`: the meaning of a missing key, beyond pve/defaults.toml. None says that no value can express it.
    - `DIALOG_VALUES`: further values that a dialog stores in place of a missing key.
    - `ALWAYS_APPLIED`: the keys that format 3 applies even if they are missing, which then means that they are empty.
    """

    TABLES: ClassVar[tuple[str, ...]]
    ORDERED: ClassVar[tuple[str, ...]] = ()
    GROUPED: ClassVar[tuple[str, ...]] = ()
    IGNORED: ClassVar[tuple[str, ...]] = ()
    ALTERNATIVES: ClassVar[tuple[tuple[str, ...], ...]] = ()
    DEFAULTS: ClassVar[Values] = {}
    DIALOG_VALUES: ClassVar[Values] = {}
    ALWAYS_APPLIED: ClassVar[tuple[str, ...]] = ()

    @abstractmethod
    def read(self, facts: Facts, view: View, target: Target, reading: Reading) -> None:
        """Add the objects of these tables to the reading. `view` is the user's description."""

    def adapt_entries(self, entries: list[Entry], description: Description) -> Iterable[Entry]:
        """Return the entries of these tables, given one entry for each TOML table."""
        return entries

    def respell(self, values: Values, described: Values) -> Values:
        """Return the values with those alternative keys that the description uses."""
        return values

    def normalize(self, key: str, value: Any) -> Any:
        """Return a value, or an item of a list, in a form that is equal for all its spellings."""
        return value

    def is_side_effect(self, key: str, old: Values, new: Values) -> bool:
        """Return whether a dialog makes this change of a key when it is saved for another field."""
        return False

    def list_obsolete_keys(self, edited: Values, now: Values) -> Iterable[str]:
        """Return the keys that must leave an entry after one of its settings was taken from the cluster."""
        return ()

    def drop_deleted_parts(self, entry: Entry, described: Values, recorded: Container[str]) -> Values:
        """Return an entry's values without the parts that were once applied and are no longer `described`.

        `recorded` has the names of all that was applied. The result is empty if nothing of the entry is left.
        """
        return entry.values

    def regroup(self, tables: Sequence[Values], wanted: Mapping[str, Values]) -> list[list[Values]]:
        """Return the tables that replace each table of a GROUPED array, and last the new ones.

        `wanted` has the new values of entries. They are empty for a deleted one.
        """
        raise NotImplementedError

    def list_new_access(self, old: Mapping[str, Entry], new: Mapping[str, Entry]) -> Iterable[str]:
        """Return a line for each difference between two descriptions that can give somebody more access."""
        return ()

    def list_uncovered_access(self, before: Mapping[str, Entry], after: Mapping[str, Entry]) -> Iterable[str]:
        """Return a line for each access that somebody gains through a removal, given two states of the cluster."""
        return ()
