"""Reads a description file, decodes it and parses it as TOML."""

import os
import stat
import sys
from typing import Any

from pvegen.document.source import Place, Source
from pvegen.document.toml import parse_toml
from pvegen.messages.diagnostic import Diagnostic, GlossaryTerm
from pvegen.support import textfile
lazy from pvegen.describe.diagnostics import pasted_text
lazy from pvegen.describe.parsing.recovery import recover_from_syntax_errors

LIMIT = 1024 * 1024


class UnreadableDescription(Exception):
    """Raised if a file cannot be read as TOML. `diagnostics` holds at least one reason.

    `main` is the description's main file, if the reason may lie in a file that it includes.
    """

    def __init__(self, *diagnostics: Diagnostic, main: Source | None = None) -> None:
        super().__init__(*(diagnostic.error_name for diagnostic in diagnostics))
        self.source = main or diagnostics[0].source
        self.diagnostics = list(diagnostics)


Read = tuple[Source, dict[str, Any], list[Diagnostic]]
"""A file's text, its TOML data and its syntax errors."""


def read_description_file(name: str) -> Read:
    """Return the source, the TOML data and the syntax errors of a file ("-" is standard input).

    Raises UnreadableDescription if no data can be recovered.
    """
    if name == "-":
        return parse_description_bytes("<stdin>", _read_standard_input())
    return parse_description_bytes(name, _read_regular_file(name))


def parse_description_bytes(name: str, data: bytes, *, may_be_empty: bool = False) -> Read:
    """Return the source, the TOML data and the syntax errors of a file's content."""
    text = _decode_text(Source(name, None), data)
    return _parse_toml(Source(name, text), text, may_be_empty)


def _make_read_error(
    error_name: str, source: Source, place: Place | None = None, **facts: Any
) -> UnreadableDescription:
    """Return the exception for an unreadable file, with a position in its text if one is known."""
    return UnreadableDescription(
        Diagnostic(error_name, source, part="value" if place else "file", place=place, facts=facts)
    )


def _read_standard_input() -> bytes:
    source = Source("<stdin>", None)
    if sys.stdin is None:  # closed: <&-
        raise _make_read_error("description_unreadable", source, file=source.name, reason=GlossaryTerm("closed"))
    try:
        data = sys.stdin.buffer.read(LIMIT + 1)
    except OSError as error:
        raise _make_read_error(
            "description_unreadable", source, file=source.name, reason=error.strerror or str(error)
        ) from None
    if len(data) > LIMIT:
        raise _make_read_error("description_too_large", source, limit=LIMIT)
    return data


def _read_regular_file(name: str) -> bytes:
    """Read a regular file of at most LIMIT bytes. Other file types are rejected, because a FIFO could block forever."""
    source = Source(name, None)
    try:
        mode = os.stat(name).st_mode
        if stat.S_ISDIR(mode):
            raise _make_read_error("description_is_folder", source, file=name)
        if not stat.S_ISREG(mode):
            raise _make_read_error("description_not_regular_file", source, file=name, kind=_describe_file_type(mode))
        with open(name, "rb") as stream:
            data = stream.read(LIMIT + 1)
    except FileNotFoundError:
        raise _make_read_error("description_not_found", source, file=name) from None
    except (OSError, ValueError) as error:
        reason = getattr(error, "strerror", None) or str(error)
        raise _make_read_error("description_unreadable", source, file=name, reason=reason) from None
    if len(data) > LIMIT:
        raise _make_read_error("description_too_large", source, limit=LIMIT)
    return data


def _describe_file_type(mode: int) -> GlossaryTerm:
    if stat.S_ISFIFO(mode):
        return GlossaryTerm("fifo")
    return GlossaryTerm("socket" if stat.S_ISSOCK(mode) else "device")


def _decode_text(source: Source, data: bytes) -> str:
    """Decode the file, removing any byte order mark and normalizing line endings."""
    try:
        text = textfile.decode_text(data)
    except UnicodeDecodeError as error:
        raise _make_encoding_error(source, data, error) from None
    for wrong, error_name in (("\0", "nul_byte"), ("\r", "stray_carriage_return")):
        if wrong in text:
            split = Source(source.name, text.replace("\r", "\n"))
            raise _make_read_error(error_name, split, _locate_first_character(text, wrong), file=source.name)
    return text


def _locate_first_character(text: str, wrong: str) -> Place:
    """Return the position of the first occurrence of a character other than a line feed."""
    before = text[: text.index(wrong)]
    line = before.count("\n") + 1
    column = len(before) - (before.rfind("\n") + 1) + 1
    return Place(line, column, line, column + 1)


def _make_encoding_error(source: Source, data: bytes, error: UnicodeDecodeError) -> UnreadableDescription:
    """Return the exception for invalid UTF-8 or UTF-16. For UTF-8 it points to the first invalid byte."""
    if error.encoding != "utf-8":
        return _make_read_error("damaged_utf16", source, file=source.name)
    # The bytes before the error are valid and give the position. error.object excludes the byte order mark.
    before = error.object[: error.start].decode().split("\n")
    shown = Source(source.name, error.object.decode(errors="backslashreplace").replace("\r\n", "\n"))
    line, column = len(before), len(before[-1]) + 1
    return _make_read_error(
        "not_utf8",
        shown,
        Place(line, column, line, column + len(r"\xff")),
        byte=f"0x{error.object[error.start]:02x}",
        at=len(before[-1].encode()) + 1,
        file=source.name,
    )


def _parse_toml(source: Source, text: str, may_be_empty: bool) -> Read:
    """Parse a description's text as TOML, recovering from syntax errors where possible.

    Raises UnreadableDescription if recovery fails or the description is empty.
    """
    try:
        data = parse_toml(text)
    except ValueError, RecursionError:
        if other := pasted_text.detect_foreign_format(text):
            raise _make_read_error(
                "other_file_format", source, Place(1, 1, 1, len(source.lines[0]) + 1), language=other
            ) from None
        recovered = recover_from_syntax_errors(source)
        if recovered.data is None:
            raise UnreadableDescription(*recovered.diagnostics) from None
        return recovered.source, recovered.data, recovered.diagnostics
    if not data and not may_be_empty:
        raise _make_read_error("description_empty", source, file=source.name)
    return source, data, []
