"""Splits [[acl]] tables into one entry for each path and holder, and edits the tables for changed entries.

A holder is a group ("@ops"), a user ("anna@pve") or a token ("anna@pve!backup"). One table can give its roles to
several holders. An entry is named "acl/PATH:HOLDER", and has the values `path`, `holder`, `roles` and `not_propagated`.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from pvegen.pve.removal import get_holder_kind
from pvegen.pve.text import escape_non_ascii
from pvegen.tables.pull_rules import Entry, Values

NOT_PROPAGATED = "not_propagated"
"""The key of an entry that lists those of its `roles` which do not propagate."""
_HOLDER_KEYS = ("groups", "users", "tokens")
_Grant = tuple[str, frozenset[str], bool]
"""The path, the roles and `propagate` of a table."""


class _Draft(NamedTuple):
    """A table that is being edited, with the roles that it is to give each of its holders."""

    table: Values
    roles_by_holder: dict[str, list[str]]


def list_holders(table: Values) -> list[str]:
    """Return the groups, users and tokens of a table, as plans write them."""
    groups = [f"@{group}" for group in table.get("groups", ())]
    return [*groups, *table.get("users", ()), *table.get("tokens", ())]


def name_holder(holder: str) -> str:
    """Return the name of a holder's own entry."""
    return f"{get_holder_kind(holder)}/{escape_non_ascii(holder.removeprefix('@'))}"


def _name_permission(path: str, holder: str) -> str:
    return escape_non_ascii(f"acl/{path}:{holder}")


def split_permissions(tables: Iterable[Entry]) -> Iterable[Entry]:
    """Return an entry with all roles of each holder on each path."""
    entries: dict[str, Entry] = {}
    for table in tables:
        path, roles = table.values["path"], table.values["roles"]
        for holder in list_holders(table.values):
            name = _name_permission(path, holder)
            if name not in entries:
                # A permission ends with a token's user, with its holder, or with an object such as "pool/web".
                token_user = holder.partition("!")[0]
                owners = (name_holder(token_user), name_holder(holder), path.removeprefix("/"))
                entries[name] = table._replace(name=name, values={"path": path, "holder": holder}, owners=owners)

            values = entries[name].values
            values["roles"] = sorted({*values.get("roles", ()), *roles})
            if table.values.get("propagate") is False:
                values[NOT_PROPAGATED] = sorted({*values.get(NOT_PROPAGATED, ()), *roles})
    return entries.values()


def regroup_permissions(tables: Sequence[Values], wanted: Mapping[str, Values]) -> list[list[Values]]:
    """Return, for each table, the tables that replace it, and last a list of the new tables.

    `wanted` maps the name of each changed entry to its new values, or to {} to delete the entry. For example, if a
    table gives a role to anna and ben, and only ben gets a second role, the table is replaced by one for each of them.
    """
    drafts = [_start_draft(table) for table in tables]
    new_tables = _edit_drafts(drafts, wanted)
    replacements = [_split_draft(draft) for draft in drafts]
    appended = _place_tables(new_tables, tables, replacements)
    return [*replacements, appended]


def _start_draft(table: Values) -> _Draft:
    return _Draft(table, {holder: list(table["roles"]) for holder in list_holders(table)})


def _edit_drafts(drafts: Iterable[_Draft], wanted: Mapping[str, Values]) -> list[Values]:
    """Give the holders in the drafts their wanted roles. Return new tables for the roles that fit into no draft."""
    # The drafts' own lists, by the entry's name and `propagate`.
    role_lists: dict[tuple[str, bool], list[list[str]]] = defaultdict(list)
    for table, roles_by_holder in drafts:
        for holder, roles in roles_by_holder.items():
            role_lists[_name_permission(table["path"], holder), table.get("propagate", True)].append(roles)

    new_tables: dict[_Grant, Values] = {}
    for name, values in wanted.items():
        for propagates, roles in _group_roles_by_propagation(values).items():
            if role_lists[name, propagates]:
                _edit_role_lists(role_lists[name, propagates], roles)
            elif roles:
                table = {"path": values["path"], "roles": roles}
                if not propagates:
                    table["propagate"] = False
                shared_table = new_tables.setdefault(_identify_grant(table), table)
                _add_holder(shared_table, values["holder"])
    return list(new_tables.values())


def _group_roles_by_propagation(values: Values) -> dict[bool, list[str]]:
    roles: dict[bool, list[str]] = {True: [], False: []}
    for role in values.get("roles", ()):
        propagates = role not in values.get(NOT_PROPAGATED, ())
        roles[propagates].append(role)
    return roles


def _edit_role_lists(role_lists: list[list[str]], wanted_roles: list[str]) -> None:
    """Edit the lists in place, so that together they have exactly the wanted roles. The shortest gets the new ones."""
    present: set[str] = set()
    for roles in role_lists:
        roles[:] = [role for role in roles if role in wanted_roles]
        present.update(roles)

    shortest = min(role_lists, key=len)
    shortest.extend(role for role in wanted_roles if role not in present)


def _identify_grant(table: Values) -> _Grant:
    return table["path"], frozenset(table["roles"]), table.get("propagate", True)


def _split_draft(draft: _Draft) -> list[Values]:
    """Return one table for each set of roles. The table whose roles are unchanged comes first."""
    holders_by_roles: dict[tuple[str, ...], list[str]] = {tuple(draft.table["roles"]): []}
    for holder, roles in draft.roles_by_holder.items():
        holders_by_roles.setdefault(tuple(roles), []).append(holder)
    return [
        _set_holders(draft.table | {"roles": list(roles)}, holders)
        for roles, holders in holders_by_roles.items()
        if roles and holders
    ]


def _place_tables(
    new_tables: Iterable[Values], tables: Sequence[Values], replacements: list[list[Values]]
) -> list[Values]:
    """Merge each new table into a replacement with the same path and roles, or put it in place of an emptied table.

    Return the new tables for which neither is possible.
    """
    by_grant = {_identify_grant(table): table for replacement in replacements for table in replacement}
    emptied_positions: dict[str, list[int]] = defaultdict(list)
    for position, table in enumerate(tables):
        if not replacements[position]:
            emptied_positions[table["path"]].append(position)

    unplaced = []
    for table in new_tables:
        matching = by_grant.get(_identify_grant(table))
        if matching:
            for holder in list_holders(table):
                _add_holder(matching, holder)
        elif emptied_positions[table["path"]]:
            position = emptied_positions[table["path"]].pop(0)
            replacements[position].append(table)
        else:
            unplaced.append(table)
    return unplaced


def _set_holders(table: Values, holders: Sequence[str]) -> Values:
    """Return a copy of the table that has exactly these holders."""
    copy = {key: value for key, value in table.items() if key not in _HOLDER_KEYS}
    for holder in holders:
        _add_holder(copy, holder)
    return copy


def _add_holder(table: Values, holder: str) -> None:
    table.setdefault(f"{get_holder_kind(holder)}s", []).append(holder.removeprefix("@"))
