"""Read a description: file -> bytes -> text -> TOML data, or the mistake that stops it."""

from __future__ import annotations

import os
import stat
import sys
from typing import Any

from pvegen import plain
from pvegen.describe.source import Place, Source
from pvegen.describe.toml import loads
from pvegen.mistakes import Mistake, Word

LIMIT = 1024 * 1024
# tomllib needs memory for the square of a dotted key's parts.
_MOST_DOTS = 1000


class Unreadable(Exception):
    """The file is no TOML text; mistakes: why, at least one."""

    def __init__(self, *mistakes: Mistake) -> None:
        super().__init__(*(mistake.code for mistake in mistakes))
        self.mistakes = list(mistakes)


Read = tuple[Source, dict[str, Any], list[Mistake]]


def read(name: str) -> Read:
    """The text, the data and the mistakes of grammar of a file; "-" is standard input.

    Unreadable if there is no text, or no data can be made of it.
    """
    return parse("<stdin>", _standard_input()) if name == "-" else parse(name, _file(name))


def parse(name: str, data: bytes) -> Read:
    """The same of a file's bytes."""
    text = _text(Source(name, None), data)
    return _toml(Source(name, text), text)


def _fail(code: str, source: Source, place: Place | None = None, **facts: Any) -> Unreadable:
    """The exception for a mistake of the file, at a place of its text if it has one."""
    return Unreadable(Mistake(code, source, part="value" if place else "file", place=place, facts=facts))


def _standard_input() -> bytes:
    source = Source("<stdin>", None)
    if sys.stdin is None:  # closed: <&-
        raise _fail("PVE002", source, file=source.name, reason=Word("closed"))
    try:
        data = sys.stdin.buffer.read(LIMIT + 1)
    except OSError as error:
        raise _fail("PVE002", source, file=source.name, reason=error.strerror or str(error)) from None
    if len(data) > LIMIT:
        raise _fail("PVE005", source, limit=LIMIT)
    return data


def _file(name: str) -> bytes:
    """The bytes of a regular file of at most LIMIT bytes; nothing else is opened, a FIFO would wait for ever."""
    source = Source(name, None)
    try:
        mode = os.stat(name).st_mode
        if stat.S_ISDIR(mode):
            raise _fail("PVE003", source, file=name)
        if not stat.S_ISREG(mode):
            raise _fail("PVE004", source, file=name, kind=_kind(mode))
        with open(name, "rb") as stream:
            data = stream.read(LIMIT + 1)
    except FileNotFoundError:
        raise _fail("PVE001", source, file=name) from None
    except (OSError, ValueError) as error:
        reason = getattr(error, "strerror", None) or str(error)
        raise _fail("PVE002", source, file=name, reason=reason) from None
    if len(data) > LIMIT:
        raise _fail("PVE005", source, limit=LIMIT)
    return data


def _kind(mode: int) -> Word:
    if stat.S_ISFIFO(mode):
        return Word("fifo")
    return Word("socket" if stat.S_ISSOCK(mode) else "device")


def _text(source: Source, data: bytes) -> str:
    """The text, whatever marks and line ends the program has given it that saved it."""
    try:
        text = plain.text(data)
    except UnicodeDecodeError as error:
        raise _no_text(source, data, error) from None
    for wrong, code in (("\0", "PVE010"), ("\r", "PVE013")):
        if wrong in text:
            split = Source(source.name, text.replace("\r", "\n"))
            raise _fail(code, split, _first(text, wrong), file=source.name)
    return text


def _first(text: str, wrong: str) -> Place:
    """The first of some character, which is none of a line end."""
    before = text[: text.index(wrong)]
    line = before.count("\n") + 1
    column = len(before) - (before.rfind("\n") + 1) + 1
    return Place(line, column, line, column + 1)


def _no_text(source: Source, data: bytes, error: UnicodeDecodeError) -> Unreadable:
    """The mistake of bytes that are none of the text's encoding, with the first of them."""
    if error.encoding != "utf-8":
        return _fail("PVE014", source, file=source.name)
    # What is before it can be read, and counts as it is seen; error.object lacks a byte order mark.
    before = plain.lines_ended(error.object[: error.start].decode() + "\n").removesuffix("\n").split("\n")
    shown = Source(source.name, plain.lines_ended(error.object.decode(errors="backslashreplace")))
    line, column = len(before), len(before[-1]) + 1
    return _fail(
        "PVE006",
        shown,
        Place(line, column, line, column + 4),
        byte=f"0x{error.object[error.start]:02x}",
        at=len(before[-1].encode()) + 1,
        file=source.name,
    )


def _endless_key(line: str) -> bool:
    return line.count(".") > _MOST_DOTS and not line.lstrip().startswith("#")


def _toml(source: Source, text: str) -> tuple[Source, dict[str, Any], list[Mistake]]:
    """The data; Unreadable for what is no TOML at all, and for what states nothing."""
    if text.count(".") > _MOST_DOTS and any(_endless_key(line) for line in text.split("\n")):
        raise _fail("PVE029", source)
    try:
        data = loads(text)
    except (ValueError, RecursionError):
        from pvegen.describe import pasted

        if other := pasted.language(text):
            raise _fail("PVE046", source, Place(1, 1, 1, len(source.lines[0]) + 1), language=other) from None
        from pvegen.describe.mend import recover

        recovered = recover(source)
        if recovered.data is None:
            raise Unreadable(*recovered.mistakes) from None
        return recovered.source, recovered.data, recovered.mistakes
    if not data:
        raise _fail("PVE009", source, file=source.name)
    return source, data, []
