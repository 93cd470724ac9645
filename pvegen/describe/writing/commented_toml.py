"""Writes TOML with comments below table headers and after arrays of tables."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

import tomli_w

from pvegen.describe.model.lookup import format_table_name, list_tables
from pvegen.describe.model.spelling import spell_key
from pvegen.document.source import Path
from pvegen.messages.catalogue import escape_unprintable

Notes = Mapping[Path, list[str]]
_MAX_LINE_LENGTH = 100


class LineComment(str):
    """A comment for the end of a key's first line. `notes` has it under the path of that key."""

    __slots__ = ()


def dump_commented_toml(data: Mapping[str, Any], notes: Notes) -> str:
    """Format a description as TOML. `notes` maps the path of a table or of an array of tables to its comment lines."""
    return "\n".join(_format_table((), "", data, notes)).strip("\n") + "\n"


def _format_table(path: Path, header: str, data: Mapping[str, Any], notes: Notes) -> Iterator[str]:
    """Yield the lines of a table, followed by those of its nested tables."""
    inner = {name: value for name, value in data.items() if _contains_tables(value)}
    values = {name: value for name, value in data.items() if name not in inner}
    # A table that contains only other tables needs no header.
    if header and (values or notes.get(path) or not inner or header.startswith("[[")):
        yield from ("", header)
    yield from (_format_comment(note) for note in notes.get(path, ()))
    for name, value in values.items():
        yield _add_line_comments(_format_key(_spell_name(path, name), value), notes.get((*path, name), ()))

    for name, value in inner.items():
        full = format_table_name((*path, name))
        if isinstance(value, dict):
            yield from _format_table((*path, name), f"[{full}]", value, notes)
            continue
        for number, item in enumerate(value):
            yield from _format_table((*path, name, number), f"[[{full}]]", item, notes)
        yield from _format_comment_paragraph(notes.get((*path, name), ()))

    # A nested table can have notes although it has no data.
    for place, lines in notes.items():
        if place[:-1] == path and place and isinstance(place[-1], str) and place[-1] not in inner:
            yield from _format_comment_paragraph([line for line in lines if not isinstance(line, LineComment)])


def _add_line_comments(text: str, comments: Iterable[str]) -> str:
    first_line, line_break, rest = text.partition("\n")
    for comment in comments:
        if isinstance(comment, LineComment):
            first_line += f"  {_format_comment(comment)}"
    return first_line + line_break + rest


def _format_key(name: str, value: Any) -> str:
    """Return a key with its value. tomli_w gives each item of a list its own line, even if all fit into one."""
    text = tomli_w.dumps({name: value}).rstrip("\n")
    if not isinstance(value, list) or not value:
        return text
    opening, *items, closing = (line.strip() for line in text.split("\n"))
    one_line = opening + " ".join(items).removesuffix(",") + closing
    return one_line if len(one_line) <= _MAX_LINE_LENGTH else text


def _spell_name(path: Path, name: str) -> str:
    """Return the documented spelling of a key. A name that the user chose, such as that of a sysctl, is unchanged."""
    if "-" not in name:
        return name
    table = format_table_name(path)
    has_declared_keys = any(header.strip("[]") == table for header, _, _ in list_tables())
    return spell_key(name) if has_declared_keys else name


def _format_comment_paragraph(lines: Iterable[str]) -> Iterator[str]:
    """Yield a blank line followed by the lines as comments, or nothing if there are no lines."""
    if lines:
        yield ""
        yield from map(_format_comment, lines)


def _format_comment(text: str) -> str:
    """Return a comment line. TOML does not allow control characters in it."""
    return f"# {escape_unprintable(text)}"


def _contains_tables(value: object) -> bool:
    return isinstance(value, dict) or (isinstance(value, list) and any(isinstance(item, dict) for item in value))
