"""Encodes the content of a file as printable lines for a script. Text stays readable.

The shell functions print_text, print_escaped_text and print_binary decode them.

Each line starts with the margin "|". Binary content is in Base64. In escaped text, a backslash with "x" and two hex
digits is a byte, and a backslash at the end of a line removes its newline.
"""

import base64
import re
from typing import NamedTuple
lazy import unicodedata

# The shell function is_text has the same rule.
_BINARY = re.compile(rb"[\x00-\x08\x0e-\x1a\x1c-\x1f]")
_UNUSUAL = re.compile(r"[^\t\n -~]")
# Gitea hides a file whose diff has a line of more than 5,000 bytes. A character or an escape has at most four.
_LONGEST_LINE = 1000
_LINE_PIECE = re.compile(rf"(?:\\x..|.){{1,{_LONGEST_LINE}}}")


class EncodedContent(NamedTuple):
    """A content as lines with a margin. `kind` is "text", "escaped_text" or "binary"."""

    kind: str
    text: str


def is_binary(data: bytes) -> bool:
    """Return whether a content has control characters other than those of text files."""
    return _BINARY.search(data) is not None


def encode_content(data: bytes) -> EncodedContent:
    """Return the most readable encoding that reproduces the content exactly."""
    if is_binary(data):
        return EncodedContent("binary", _add_margin(base64.encodebytes(data).decode()))

    text = data.decode(errors="surrogateescape")
    lacks_final_newline = bool(text) and not text.endswith("\n")
    is_printable = _UNUSUAL.sub(_escape_unprintable, text) == text
    has_long_line = any(len(line) > _LONGEST_LINE for line in text.split("\n"))
    if is_printable and not lacks_final_newline and not has_long_line:
        return EncodedContent("text", _add_margin(text))

    # A backslash is escaped only where it would be read as an escape.
    escaped = re.sub(r"\\(?=x|$)", r"\\x5c", text, flags=re.MULTILINE)
    escaped = _UNUSUAL.sub(_escape_unprintable, escaped)
    if has_long_line:
        escaped = "\n".join("\\\n".join(_LINE_PIECE.findall(line)) for line in escaped.split("\n"))
    if lacks_final_newline:
        escaped += "\\\n"
    return EncodedContent("escaped_text", _add_margin(escaped))


def _escape_unprintable(found: re.Match[str]) -> str:
    """Return a character, or the escapes for its bytes if a reviewer might not see it."""
    # Newer characters are always escaped, so that the script does not depend on the version of Python.
    character = found[0]
    is_in_unicode_3_2 = unicodedata.ucd_3_2_0.category(character) != "Cn"
    if character.isprintable() and is_in_unicode_3_2:
        return character
    return "".join(f"\\x{byte:02x}" for byte in character.encode(errors="surrogateescape"))


def _add_margin(text: str) -> str:
    return "".join(f"| {line}\n" if line else "|\n" for line in text.split("\n")[:-1])
