"""The text of a file as people's programs save it: with a byte order mark, in UTF-16, with any line ends.

All files that people write or carry are read through here, so that one from Notepad,
PowerShell or a mail program says what a clean one says, each line at its own number.
"""

from __future__ import annotations

import codecs
import re

# A program that takes CR LF for text writes CR CR LF.
_ENDS = re.compile("\r+\n")
_UTF_16 = {codecs.BOM_UTF16_LE: "utf-16-le", codecs.BOM_UTF16_BE: "utf-16-be"}


def decode_text(data: bytes) -> str:
    """The text, its lines ending in "\\n"; UnicodeDecodeError where it is neither UTF-8 nor marked UTF-16.

    A lone carriage return ends a line where nothing else does; among other line ends it
    is left as it is, since editors do not agree on what is there.
    """
    return normalize_line_endings(decode_without_bom(data))


def normalize_text_bytes(data: bytes) -> bytes:
    """The bytes that the same text has in a clean file; what is no text is left as it is."""
    if b"\r" not in data and not data.startswith((codecs.BOM_UTF8, *_UTF_16)):
        return data
    try:
        return decode_text(data).encode()
    except UnicodeDecodeError:
        return data


def decode_without_bom(data: bytes) -> str:
    """The text without its byte order mark, its line ends as they are."""
    encoding = _UTF_16.get(data[:2])
    return data[2:].decode(encoding) if encoding else data.removeprefix(codecs.BOM_UTF8).decode()


def normalize_line_endings(said: str) -> str:
    """The text with every line end made "\\n"."""
    if "\r" not in said:
        return said
    return _ENDS.sub("\n", said) if "\n" in said else said.replace("\r", "\n")


def read_text_file(path: str) -> str:
    """The text of a file that this user wrote; OSError, or ValueError where it is no text."""
    with open(path, "rb") as stream:
        return decode_text(stream.read())
