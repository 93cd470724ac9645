"""The part of a table's declaration that only `pvegen diff` needs, apart from its risks."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

from pvegen.describe.model.declarations import Table
from pvegen.describe.model.description import Description
from pvegen.document.source import Path
from pvegen.script.risks import Risk
from pvegen.tables.fates import Fate, PermissionFate

if TYPE_CHECKING:  # a build without tables does not load this
    from pvegen.tables.edit import Edit


class Grant(NamedTuple):
    """A role on a path. `holder` is a user, a token or "@GROUP". A user may have it through `group`."""

    holder: str
    role: str
    path: str
    group: str = ""


class PermissionChange(NamedTuple):
    """A grant that only one of two descriptions has."""

    fate: PermissionFate
    grant: Grant


class KeyUse(NamedTuple):
    """A place in a description, such as "ssh.root_keys", that gives access to the SSH key with this label."""

    fingerprint: str
    label: str
    place: str


class EntryPart(NamedTuple):
    """One of the objects that an entry groups, as an entry of its own. `position` is that of the written entry."""

    position: int
    entry: Table


Parts = dict[str, EntryPart]
"""The parts of an array's entries, by their identity."""


class DiffRules(NamedTuple):
    """A table's deviations from the general comparison. The mappings are by the class of an entry.

    - `name_entry`: names an entry that has no identity, by its content. Their order matters, unless they are split.
    - `split_entries`: returns the parts of the old and of the new entries, if an entry may group several objects.
    - `format_lines`: returns the lines to show for an added entry, or for one of its keys, besides any file content.
    - `refine_risk`: maps a step's usual risk to a more specific one, after removals have been assessed.
    - `only_drops`: returns whether an edit that drops objects changes nothing else, or None for the general rule.
    - `find_permission_changes`: takes the old and the new description, and the fate of each dropped object by name.
    - `list_key_uses`: takes a description and the name of a node, and returns the SSH keys that get access to it.
    - `data_risks`: the risks that affect stored data. A change runbook repeats them.
    """

    name_entry: Mapping[type[Table], Callable[[Any], str]] = {}
    split_entries: Mapping[type[Table], Callable[[Sequence[Any], Sequence[Any]], tuple[Parts, Parts]]] = {}
    format_lines: Callable[[Path, Any], list[str]] | None = None
    refine_risk: Callable[[Edit], Mapping[Risk, Risk]] = lambda _: {}
    only_drops: Callable[[Edit], bool | None] | None = None
    find_permission_changes: Callable[[Description, Description, dict[str, Fate]], list[PermissionChange]] | None = None
    list_key_uses: Callable[[Description, str], list[KeyUse]] = lambda *_: []
    data_risks: tuple[Risk, ...] = ()
