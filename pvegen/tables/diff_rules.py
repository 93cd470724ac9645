"""The hooks with which a table, such as [[acl]], adjusts the report of `pvegen diff`.

That command compares an old and a new cluster description. It lists each edit with the script steps that the edit
changes, and their risks. An "entry" is one TOML table of an array, such as one [[acl]]. By default, old and new entries
are paired by their name, or by their position if they have none. access/diff.py sets most of these hooks.
"""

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
    """One permission, such as the role "PVEAuditor" for the holder "anna@pve" on the path "/vms".

    `holder` is a user, a token or "@GROUP". If a user has the role as a member of a group, `group` names that group.
    """

    holder: str
    role: str
    path: str
    group: str = ""


class PermissionChange(NamedTuple):
    """A grant that only one of two descriptions has.

    `fate` says whether the holder "gets" the role, "loses" it, or "keeps" it because no script revokes it.
    """

    fate: PermissionFate
    grant: Grant


class KeyUse(NamedTuple):
    """One place in a description that lists an SSH key, such as "ssh.root_keys" or "account[anna]".

    `label` is the key's comment, such as "anna@laptop", or else the last characters of the key.
    """

    fingerprint: str
    label: str
    place: str


class EntryPart(NamedTuple):
    """A piece of an entry that is compared separately. For example, an [[acl]] for two users has a part for each.

    `position` is the index of the original entry in its array. `entry` is a new table with only this piece.
    """

    position: int
    entry: Table


Parts = dict[str, EntryPart]
"""The parts of all entries of an array, by a name that pairs old and new parts, such as "/vms anna@pve"."""


class DiffRules(NamedTuple):
    """The hooks of one table. All are optional.

    Pairing old and new entries. Both fields map the class of an entry, such as `Acl`, to a function:

    - `name_entry`: makes a name for an entry that has none, such as "IN ACCEPT -p tcp -dport 80" for a firewall rule.
      Inserting a rule then does not make all later rules appear changed.
    - `split_entries`: splits the old and the new entries into parts, which are compared in place of the entries.

    Assessing one edit. These run in this order, after the table's `Declaration.assess_risk`:

    - `only_drops`: is called for an edit that deletes objects, and returns whether the edit does nothing else.
      Shortening the list `firewall.management` is an example. If it returns None, the answer is yes only for an edit
      that deletes a whole entry.
    - `refine_risk`: returns replacements for the risks found so far, such as {Risk.CLUSTER_WIDE: Risk.ACCESS}.

    Adding details to the report:

    - `format_lines`: gets a key path and the value or entry there, and returns lines to show, such as `link = "motd"`.
    - `find_permission_changes`: returns who gets or loses which role. Its arguments are the old description, the new
      one, and what happens to each deleted object, such as {"user/anna@pve": Fate.REMOVED}.
    - `list_key_uses`: gets a description and the name of a node, and returns the SSH keys with access to that node.
    - `list_secrets`: gets the old and the new description, and returns the paths of the old texts that must be masked.
    - `data_risks`: the risks that affect stored data. The runbook, which lists a change's manual steps, repeats them.
    """

    name_entry: Mapping[type[Table], Callable[[Any], str]] = {}
    split_entries: Mapping[type[Table], Callable[[Sequence[Any], Sequence[Any]], tuple[Parts, Parts]]] = {}
    format_lines: Callable[[Path, Any], list[str]] | None = None
    refine_risk: Callable[[Edit], Mapping[Risk, Risk]] = lambda _: {}
    only_drops: Callable[[Edit], bool | None] | None = None
    find_permission_changes: Callable[[Description, Description, dict[str, Fate]], list[PermissionChange]] | None = None
    list_key_uses: Callable[[Description, str], list[KeyUse]] = lambda *_: []
    list_secrets: Callable[[Description, Description], list[Path]] = lambda *_: []
    data_risks: tuple[Risk, ...] = ()
