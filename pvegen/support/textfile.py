"""Decodes text files regardless of byte order mark, UTF-16 encoding or line endings.

Every file that users write or copy is read through this module. A file saved by Notepad, PowerShell or a mail program
then has the same content and line numbers as a plain UTF-8 file.
"""

from __future__ import annotations

import codecs
import re

# Converting CR LF to Windows line endings a second time produces CR CR LF. Without the lookbehind, the search would
# start again at each CR of a run that no LF follows, which takes quadratic time.
_ENDS = re.compile("(?<!\r)\r+\n")
_UTF_16 = {codecs.BOM_UTF16_LE: "utf-16-le", codecs.BOM_UTF16_BE: "utf-16-be"}


def decode_text(data: bytes) -> str:
    """Decodes UTF-8, or UTF-16 with a byte order mark, and normalizes line endings. Raises UnicodeDecodeError.

    A lone carriage return counts as a line ending only if the text has no line feeds, because editors disagree about
    mixed files.
    """
    return normalize_line_endings(decode_without_bom(data))


def normalize_text_bytes(data: bytes) -> bytes:
    """Converts text to UTF-8 with Unix line endings. Bytes that are not text are returned unchanged."""
    if b"\r" not in data and not data.startswith((codecs.BOM_UTF8, *_UTF_16)):
        return data
    try:
        return decode_text(data).encode()
    except UnicodeDecodeError:
        return data


def decode_without_bom(data: bytes) -> str:
    """Decodes text and removes its byte order mark. Line endings are left unchanged."""
    encoding = _UTF_16.get(data[:2])
    return data[2:].decode(encoding) if encoding else data.removeprefix(codecs.BOM_UTF8).decode()


def normalize_line_endings(text: str) -> str:
    """Converts Windows and classic Mac line endings to Unix line endings."""
    if "\r" not in text:
        return text
    return _ENDS.sub("\n", text) if "\n" in text else text.replace("\r", "\n")


def read_text_file(path: str) -> str:
    """Reads a user's text file. Raises OSError, or ValueError if the file is not text."""
    with open(path, "rb") as stream:
        return decode_text(stream.read())


def encode_like(original: bytes, text: str) -> bytes:
    """Encodes an edited result of `decode_text`. Each line keeps its ending, and a new one gets the usual one."""
    from pvegen.support.line_diff import LineMatcher

    old = decode_without_bom(original)
    ending_pattern = "((?<!\r)\r*\n)" if "\n" in old else "(\r)"
    lines_and_endings = re.split(ending_pattern, old)
    old_lines, old_endings = lines_and_endings[::2], lines_and_endings[1::2]
    usual_ending = max(sorted(set(old_endings)), key=old_endings.count, default="\n")

    *lines, unterminated_line = text.split("\n")
    endings = [usual_ending] * len(lines)
    for _, old_start, old_stop, start, stop in LineMatcher(old_lines[:-1], lines).get_opcodes():
        size = min(old_stop - old_start, stop - start)
        endings[start : start + size] = old_endings[old_start : old_start + size]
    new = "".join(line + ending for line, ending in zip(lines, endings, strict=True)) + unterminated_line

    byte_order_mark = next((mark for mark in (codecs.BOM_UTF8, *_UTF_16) if original.startswith(mark)), b"")
    return byte_order_mark + new.encode(_UTF_16.get(byte_order_mark, "utf-8"))
