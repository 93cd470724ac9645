"""TOML with comments: data as tomli_w writes it, below each table's header what is to be said of it, and behind
all tables of a name what is to be said of others of the kind, which no table stands for."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

import tomli_w

from pvegen.describe.document.source import Path

Notes = Mapping[Path, list[str]]


def dump_commented_toml(data: Mapping[str, Any], notes: Notes) -> str:
    """The text of a document; notes: path of a table, or of all tables of a name -> comments, each one line."""
    return "\n".join(_format_table((), "", data, notes)).strip("\n") + "\n"


def _format_table(path: Path, header: str, data: Mapping[str, Any], notes: Notes) -> Iterator[str]:
    """The lines of a table and of those in it."""
    inner = {name: value for name, value in data.items() if _contains_tables(value)}
    values = {name: value for name, value in data.items() if name not in inner}
    # One that only holds others needs no header of its own.
    if header and (values or notes.get(path) or not inner or header.startswith("[[")):
        yield from ("", header)
    yield from (f"# {note}" for note in notes.get(path, ()))
    if values:
        yield tomli_w.dumps(values).rstrip("\n")
    for name, value in inner.items():
        full = ".".join(part for part in (*path, name) if isinstance(part, str))
        if isinstance(value, dict):
            yield from _format_table((*path, name), f"[{full}]", value, notes)
            continue
        for number, item in enumerate(value):
            yield from _format_table((*path, name, number), f"[[{full}]]", item, notes)
        yield from _format_comment_paragraph(notes.get((*path, name), ()))
    for place, lines in notes.items():
        if place[:-1] == path and place and isinstance(place[-1], str) and place[-1] not in inner:
            yield from _format_comment_paragraph(lines)


def _format_comment_paragraph(lines: Iterable[str]) -> Iterator[str]:
    """A paragraph of comments."""
    yield from ("", *(f"# {line}" for line in lines)) if lines else ()


def _contains_tables(value: object) -> bool:
    return isinstance(value, dict) or (isinstance(value, list) and any(isinstance(item, dict) for item in value))
