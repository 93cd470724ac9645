"""Checks the key `unset` of each table that has it."""

from collections.abc import Iterator
from typing import Any

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.diagnostics.typos import find_misspelt_key
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.lookup import format_table_name
from pvegen.describe.model.spelling import spell_key
from pvegen.document.source import Path
from pvegen.messages.catalogue import format_message
from pvegen.pve.access import SYNC
from pvegen.pve.deleted_keys import format_undoing_line
from pvegen.pve.unset import can_unset, is_option_of_type, is_secret


def check_unset_keys(context: CheckContext) -> None:
    """Check that `unset` names only options that Proxmox VE can delete, and that the table does not also set."""
    for here, entry in _walk_tables(context.description, ()):
        for number, name in enumerate(getattr(entry, "unset", ())):
            path = (*here, "unset", number)
            if context.is_valid(path, (*here, "type")):
                _check_name(context, path, entry, name)


def _walk_tables(table: Table, path: Path) -> Iterator[tuple[Path, Table]]:
    yield path, table
    for name, key in table.KEYS.items():
        inner = getattr(table, name)
        if isinstance(inner, Table):
            yield from _walk_tables(inner, (*path, name))
        elif key.many:
            for number, item in enumerate(inner):
                yield from _walk_tables(item, (*path, name, number))


def _check_name(context: CheckContext, path: Path, entry: Any, name: str) -> None:
    here = path[:-2]
    table, key = format_table_name(here), entry.find_key(name)
    if is_secret(table, name):
        context.report("secret_cannot_be_unset", path, value=name)
    elif key is None or not is_option_of_type(table, entry, key):
        names = [spell_key(other) for other in entry.KEYS if can_unset(table, entry, other)]
        meant = find_misspelt_key(name, names)
        hint = format_message("call", "hint", nearest=meant) if meant else ""
        context.report("unknown_key_in_unset", path, value=name, table=table, hint=hint)
    elif not can_unset(table, entry, key):
        line = format_undoing_line(table, key)
        advice = format_message("dropped", "write_instead", line=line) if line else ""
        context.report("option_cannot_be_unset", path, value=name, advice=advice)
        context.mark_invalid((*here, key))
    elif key in entry.list_explicit_keys():
        context.report("key_set_and_unset", path, value=name)
    elif table == "realm" and key in SYNC and entry.sync_time is None and context.is_valid((*here, "sync_time")):
        context.report("sync_option_without_sync_time", path, key=name)
