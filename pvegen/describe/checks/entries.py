"""Checks the entries of every table for references to unknown nodes, and for duplicates.

An entry is one table of an array such as [[storage]]. Its identity is the text that distinguishes it from the others,
usually the value of its `ID_KEY`: a storage's ID, or a file's path. A scoped entry, such as a [[file]], can be limited
to some `nodes`. Two files may therefore have the same path if they are for different nodes.
"""

from collections.abc import Iterator, Sequence

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.kinds import NODE_NAME, ListOf
from pvegen.describe.model.lookup import format_table_name
from pvegen.describe.model.node_scope import is_scoped
from pvegen.document.source import Path
from pvegen.tables.keys import owns_path


def check_entries(context: CheckContext) -> None:
    """Check each array of tables, apart from nodes and their interfaces, which have checks of their own."""
    for path, entries in _list_arrays(context.description, ()):
        if not any(owns_path(table, path) for table in context.view.tables):
            continue
        first: dict[tuple[str, str], Path] = {}
        for number, entry in enumerate(entries):
            for place, name in enumerate(_list_nodes(entry)):
                check_node_is_described(context, (*path, number, "nodes", place), name)
            _check_identity(context, (*path, number), entry, first)


def check_node_is_described(context: CheckContext, path: Path, name: str) -> None:
    """Report a reference to a node that is not described."""
    names = [node.name for node in context.view.nodes]
    if names and context.is_valid(path) and context.view.node(name) is None:
        context.report("unknown_node", path, value=name, known=names[:20])


def _list_arrays(table: Table, path: Path) -> Iterator[tuple[Path, Sequence[Table]]]:
    for name, key in table.KEYS.items():
        value = getattr(table, name)
        if isinstance(value, Table):
            yield from _list_arrays(value, (*path, name))
        elif key.many and value:
            yield (*path, name), value
            for number, entry in enumerate(value):
                yield from _list_arrays(entry, (*path, name, number))


def _list_nodes(entry: Table) -> Sequence[str]:
    key = entry.KEYS.get("nodes")
    has_node_names = key and isinstance(key.kind, ListOf) and key.kind.item is NODE_NAME
    return (vars(entry)["nodes"] or ()) if has_node_names else ()


def _check_identity(context: CheckContext, here: Path, entry: Table, first: dict[tuple[str, str], Path]) -> None:
    """Report a duplicate. `first` has the earlier entries by identity and node, which is "" for all nodes."""
    path = (*here, entry.ID_KEY)
    value = entry.identify()
    table = format_table_name(here)
    if not value or entry.DUPLICATE_ERROR is None or not context.is_valid(path):
        return

    if not is_scoped(entry):
        context.check_unique(first, (value, ""), path, entry.DUPLICATE_ERROR, value=value, table=f"[[{table}]]")
    elif context.is_valid((*here, "nodes")):
        nodes = _list_nodes(entry)
        if not nodes:
            context.check_unique(first, (value, ""), path, "duplicate_entry", value=value, table=table)
        for node in nodes:
            context.check_unique(
                first, (value, node), path, "duplicate_entry_for_node", value=value, table=table, node=node
            )
