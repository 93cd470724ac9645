"""Generates the reference of the description: an index, and one page for each top-level table."""

import json
import re
from collections.abc import Iterator
from itertools import groupby
from pathlib import Path

from pvegen.describe.model.declarations import REQUIRED, UNMANAGED, Key, Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.kinds import Kind, ListOf, MapOf
from pvegen.describe.model.lookup import list_tables
from pvegen.describe.model.spelling import spell_key
from pvegen.pve.deleted_keys import is_reset_if_deleted, is_unset_if_deleted

TABLE_PAGES = "description"
EXAMPLES = "examples/tables"
"""The project's folder with a complete description for each top-level table."""


def render_description_pages(project: Path) -> dict[str, str]:
    """Returns the index and the page of each top-level table, by their paths in the reference."""
    index = ["## All tables", "", "| Table | Purpose |", "|---|---|"]
    pages = {}
    for name, header, doc, body in _list_top_level_tables():
        page = f"{TABLE_PAGES}/{name}.md"
        index.append(f"| [`{header}`]({page}) | {doc} |")
        example = (project / EXAMPLES / f"{name}.toml").read_text("utf-8")
        footer = "[All tables, and how to read this page](../description.md#all-tables)\n"
        pages[page] = "\n".join([f"# `{header}`", "", doc, "", f"```toml\n{example}```", "", *body, footer])
    legend = (
        f"The default *unchanged* means that without the key, {UNMANAGED}. Some keys are "
        "[unset once](removal.md#keys-that-are-unset) when you delete them. `pvegen explain TABLE.KEY` also shows an "
        "example, and the file or command on the node that gets the value."
    )
    index += ["", legend, "", "## Top-level keys", "", *_render_key_rows(Description)]
    return {"description.md": "\n".join(index)} | pages


def render_deleted_keys_page() -> str:
    """Returns the generated part of removal.md: the keys that are unset or reset when they are deleted."""
    headers_by_keys: dict[tuple[str, str], list[str]] = {}
    for header, table, _ in list_tables():
        name = header.strip("[]")
        unset = [f"`{spell_key(key)}`" for key in table.KEYS if is_unset_if_deleted(name, key)]
        reset = [f"`{spell_key(key)}`" for key in table.KEYS if is_reset_if_deleted(name, key)]
        if unset or reset:
            headers_by_keys.setdefault((", ".join(unset), ", ".join(reset)), []).append(f"`{header}`")

    lines = ["| Table | Unset by any `apply` | Reset by a plan |", "|---|---|---|"]
    lines += [_format_row(", ".join(headers), *keys) for keys, headers in headers_by_keys.items()]
    return "\n".join([*lines, ""])


def _list_top_level_tables() -> Iterator[tuple[str, str, str, list[str]]]:
    """Yields the name, the header, the purpose and the lines about the keys of each top-level table."""
    _root, *tables = list_tables()
    for name, group in groupby(tables, key=_get_top_level_name):
        (header, kind, doc), *subtables = group
        lines = _render_key_rows(kind)
        for inner_header, inner_kind, inner_doc in subtables:
            rows = _render_key_rows(inner_kind)
            original = _find_original_header(inner_kind) if rows else inner_header
            if original != inner_header:
                rows = [f"It has the keys of {_format_table_link(original)}.", ""]
            lines += [f"## `{inner_header}`", "", inner_doc, "", *rows]
        yield name, header, doc, lines
    for name, key in Description.KEYS.items():
        if isinstance(key.kind, MapOf):
            yield name, f"[{name}]", key.doc, [f"Type: {describe_type(key.kind)}.", ""]


def _find_original_header(table: type[Table]) -> str:
    """Returns the header under which the reference lists these keys: the least nested one, and not a node's."""
    headers = [header for header, other, _ in list_tables() if other is table]
    return min(headers, key=lambda header: (header.count("."), "[node." in header))


def _format_table_link(header: str) -> str:
    """Returns a link from the page of one table to the heading of another."""
    parts = header.strip("[]").split(".")
    return f"[`{header}`]({parts[0]}.md#{''.join(parts)})"


def _get_top_level_name(table: tuple[str, type[Table], str]) -> str:
    header, _, _ = table
    return header.strip("[]").partition(".")[0]


def _render_key_rows(table: type[Table]) -> list[str]:
    """Returns a Markdown table with one row for each key that holds a value, or nothing if there is none."""
    rows = [
        _format_row(f"`{spell_key(name)}`", describe_type(key.kind), _abbreviate_default(key), key.doc)
        for name, key in table.KEYS.items()
        if not isinstance(key.kind, type)
    ]
    return ["| Key | Type | Default | Meaning |", "|---|---|---|---|", *rows, ""] if rows else []


def _format_row(*cells: str) -> str:
    return "| " + " | ".join(re.sub(r"\s+", " ", cell).replace("|", "\\|") for cell in cells) + " |"


def _abbreviate_default(key: Key) -> str:
    if key.default is REQUIRED:
        return "**required**"
    if key.default not in (None, ()):
        return describe_default(key)
    return key.derived.replace(UNMANAGED, "*unchanged*") or "none"


def describe_type(kind: Kind | ListOf | MapOf) -> str:
    """Returns a human-readable name for the value type of a TOML key, for the documentation."""
    if isinstance(kind, MapOf):
        return f"table of: {kind.key.name} = {kind.value.name}"
    if isinstance(kind, ListOf):
        least = f", at least {kind.at_least}" if kind.at_least else ""
        return f"list{least}, of: {kind.item.name}"
    return kind.name


def describe_default(key: Key) -> str:
    """Returns a human-readable text for the default value of a TOML key, for the documentation."""
    if key.default is REQUIRED:
        return "none, the key is required"
    if key.default not in (None, ()):
        return f"`{json.dumps(key.default)}`"
    empty = "none" if key.default is None else "`[]`"
    return f"{empty}; {key.derived}" if key.derived else empty
