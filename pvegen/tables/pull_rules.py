"""The interface that a table, such as [[backup]], implements for `pvegen pull`. jobs/pull.py is an example.

`pvegen pull` copies changes that were made in the cluster, for example in the web interface, into the TOML description.
It uses the methods of `PullRules` in four phases:

1. Read the cluster, as it was after the last apply and as it is now: `read`, then `adapt_entries`.
2. Find the settings that have changed in between: `respell`, `normalize` and `is_side_effect`.
3. Edit the description: `list_obsolete_keys`, then `drop_deleted_parts`, then `regroup`.
4. Name the edits that give somebody more access: `list_new_access` and `list_uncovered_access`.

`Facts` is the configuration that was collected from a node. A "dialog" is a form of the Proxmox VE web interface.
"""

from abc import ABC, abstractmethod
from collections.abc import Container, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, ClassVar, NamedTuple

from pvegen.describe.derivation.views import View
from pvegen.describe.model.description import Description
from pvegen.document.source import Path
from pvegen.pve.harmless import HIDDEN
from pvegen.targets import Target
lazy from pvegen.probe.facts import Facts

Values = dict[str, Any]
"""The keys that a TOML table sets, as plain data and without its nested tables."""


class Entry(NamedTuple):
    """One object such as a user, or one table of options such as [datacenter], in a description or in the cluster.

    - `table`: the dotted name of its TOML table, such as "user" or "ha.rule".
    - `name`: its unique name, such as "user/anna@pve".
    - `path`: its position in the TOML data, such as ("user", 0).
    - `parent`: the name of the entry in which it is nested, such as the security group of a firewall rule, or "".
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
    """The cluster's objects at one time. Except in `data`, they are listed by `Entry.name`.

    - `data`: the objects as TOML data, such as {"user": [{"name": "anna@pve"}]}. It may have invalid values.
    - `existing`: objects that exist, even if `data` lacks them because no description can express them.
    - `built_in`: objects that exist even if their configuration file lacks them, such as "user/root@pam".
    - `unseen`: described objects whose existence cannot be tested, such as backup jobs in vzdump.cron, which has no
      IDs.
    - `parts`: objects that are described by keys of another entry, such as the sync job of a [[realm]].
    - `foreign`: objects that others maintain, such as the users of an LDAP sync. Pull never adds them.
    - `doubtful`: objects that may be foreign. Pull adds them only if its option --add names them.
    - `unknown_keys`: for each entry, the keys that must not be compared, such as the `email` that a sync sets.
    - `hidden_options`: for each entry, the options whose values are secret, and which `data` therefore lacks.
    - `obsolete`: objects that refer only to deleted guests. Pull deletes them from the description.
    - `notes`: for each entry, a remark for the user.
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
    """The rules for a set of related tables. A subclass must define `TABLES` and `read`.

    - `TABLES`: the dotted names of the tables.
    - `ORDERED`: the arrays whose order matters, and whose entries are named by their content, such as "firewall.rule".
    - `GROUPED`: the arrays in which one TOML table holds several entries, as an [[acl]] for two users does.
    - `IGNORED`: the keys that are never compared, such as "replication.target", which changes when a guest migrates.
    - `ALTERNATIVES`: groups of keys that express one setting and are edited together, such as ("time", "schedule",
      "days").
    - `DEFAULTS`: the value that a missing key stands for, such as {"user.enable": True}, or None if there is no such
      value. It overrides pve/defaults.toml.
    - `DIALOG_VALUES`: values that a dialog stores for a missing key, which is no change: {"backup.compress": "0"}.
    - `ALWAYS_APPLIED`: the keys whose absence is a setting too. For example,
      scripts make a job without "backup.days" run every day.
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
        """Return the entries to compare, given one for each TOML table. A subclass may rename, split or omit them."""
        return entries

    def respell(self, values: Values, described: Values) -> Values:
        """Return `values` with the same choice of ALTERNATIVES as in the `described` entry.

        For example, {"schedule": "sat 21:00"} becomes {"time": "21:00", "days": ["sat"]} for a job that uses `time`.
        """
        return values

    def normalize(self, key: str, value: Any) -> Any:
        """Return a value, or an item of a list, in the form in which it is compared, such as in lower case."""
        return value

    def is_side_effect(self, key: str, old: Values, new: Values) -> bool:
        """Return whether a key has changed only because a dialog was saved, such as an expiry moved to midnight."""
        return False

    def list_obsolete_keys(self, edited: Values, now: Values) -> Iterable[str]:
        """Return the keys that an edit has made invalid, such as `days` in a backup job that now has a `schedule`.

        `edited` is the described entry after the edit, and `now` is the same entry in the cluster.
        """
        return ()

    def drop_deleted_parts(self, entry: Entry, described: Values, recorded: Container[str]) -> Values:
        """Return an entry's values without whatever was deleted from the description, but is still in the cluster.

        For example, pull must not restore a group that was just deleted from a user's `groups`. `described` has the
        entry's values in the description. `recorded` names everything that scripts have applied, such as
        "user/anna@pve/group/ops". The result is empty if nothing of the entry is left.
        """
        return entry.values

    def regroup(self, tables: Sequence[Values], wanted: Mapping[str, Values]) -> list[list[Values]]:
        """Rewrite the TOML `tables` of a GROUPED array, so that they have the `wanted` changes.

        `wanted` maps the name of each changed entry to its new values, or to {} if the entry is to be deleted. For the
        tables [A, B], the result is [tables that replace A, tables that replace B, tables to append].
        """
        raise NotImplementedError

    def list_new_access(self, old: Mapping[str, Entry], new: Mapping[str, Entry]) -> Iterable[str]:
        """Return a line for each difference between two descriptions that can give somebody more access."""
        return ()

    def list_uncovered_access(self, before: Mapping[str, Entry], after: Mapping[str, Entry]) -> Iterable[str]:
        """Return a line for each access that somebody gains through a removal, given two states of the cluster.

        For example, removing a user's NoAccess on /vms lets the user's role on / take effect there.
        """
        return ()
