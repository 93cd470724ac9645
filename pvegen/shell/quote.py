"""Text by type: what is shell, what is data, and how data gets into shell.

A plain `str` is data. It enters a script only through `word`, `string`, `heredoc`,
`message` or `comment`, which quote it; what they return is `Sh`, shell text. Data in
a script stands between two marks until the very end, so that two scripts that differ
in their data alone can be told from scripts that differ in their text (`without_data`).
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable
from string import Formatter
from typing import Any

# Private-use characters, which `_refuse_unprintable` keeps out of all data.
_OPEN, _CLOSE, _REMARK = "\ue000", "\ue001", "\ue002"
_MARKED = re.compile(f"{_REMARK}[^\n]*|{_OPEN}.*?{_CLOSE}", re.DOTALL)

# In data, with the digits of a MAC address behind it: the name that the NIC with this address has on the node.
_NIC = "\ue003"
_NAMED = re.compile(f"{_NIC}([0-9a-f]{{12}})")

# What every POSIX shell takes as one plain word, and people read without quotes: behind a command, a=b is one, too.
_BARE = re.compile(r"[A-Za-z0-9_./:@%+,-][A-Za-z0-9_./:@%+,=-]*")
_RESERVED = frozenset((
    "!", "[[", "]]", "case", "coproc", "do", "done", "elif", "else", "esac", "fi", "for", "function", "if", "in",
    "namespace", "repeat", "select", "then", "time", "until", "while",
))  # fmt: skip
_ADDRESSES = (
    ipaddress.IPv4Address, ipaddress.IPv6Address, ipaddress.IPv4Interface, ipaddress.IPv6Interface,
)  # fmt: skip
_WORDS = (str, int, *_ADDRESSES)
_VARIABLE = re.compile(r"\$(?:[a-z_][a-z0-9_]*|[*0-9])|\$\{(?:[a-z_][a-z0-9_]*|[0-9])[^{}$`\"\\]*\}")
_NAMES = re.compile(r"[A-Za-z0-9_ -]*")

_WIDTH = 76
# "  name   what it is": a line of a listing, up to its last column.
_LISTING = re.compile(r" +(?:(?:\S| \S)+ {2,})?")


class Sh(str):
    """Shell text: goes into a script as it stands."""

    __slots__ = ()


class Data(str):
    """Text of the description: never anything but data, whatever it holds."""

    __slots__ = ()


class Expansion(str):
    """Text of a snippet with shell variables in it, which the shell is to expand."""

    __slots__ = ()


def mark_as_data(value: Any) -> Any:
    """A value for a template: every text in it, at any depth, is made `Data`.

    Raises TypeError for what a template has no business with.
    """
    if isinstance(value, str):
        return value if isinstance(value, Sh) else Data(value)
    if value is None or isinstance(value, int):
        return value
    if isinstance(value, dict):
        return {name: mark_as_data(item) for name, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [mark_as_data(item) for item in value]
    if isinstance(value, _ADDRESSES):
        return Data(value)
    raise TypeError(f"{type(value).__name__} is not for templates")


def make_nic_placeholder(mac: str) -> str:
    """What stands in data for the name of a NIC that is known by its MAC address: a variable of the script's own."""
    return _NIC + mac.replace(":", "")


def mark_as_shell(value: str) -> Sh:
    """Text that a snippet puts into the script unquoted: names and blanks, nothing else.

    Raises ValueError for anything that could be more than a word to a shell.
    """
    if isinstance(value, Sh):
        return value
    if not _NAMES.fullmatch(value):
        raise ValueError(f"{value!r} cannot stand unquoted")
    return Sh(value)


def mark_as_expansion(text: str) -> Expansion:
    """Text with shell variables that stay alive in a message; TypeError for text of the description."""
    if isinstance(text, Data):
        raise TypeError(f"{text!r} is data: no variable in it may come alive")
    if "$" in _VARIABLE.sub("", text):
        raise ValueError(f"{text!r} has a variable of a form that no message can carry")
    return Expansion(text)


def quote_word(value: object) -> Sh:
    """Quote one piece of data as one shell word; a list becomes several words.

    Raises TypeError for what has no meaning in a shell, ValueError for text that
    no shell can carry.
    """
    if isinstance(value, Sh):
        return value
    if isinstance(value, (list, tuple)):
        return Sh(" ".join(quote_word(item) for item in value))
    if isinstance(value, bool) or not isinstance(value, _WORDS):
        raise TypeError(f"{value!r} has no meaning as a shell word")
    return Sh(_OPEN + quote_if_needed(str(value)) + _CLOSE)


def quote_if_needed(text: str) -> str:
    """The text as one shell word, bare where it can be."""
    _reject_unprintable(text)
    if _BARE.fullmatch(text) and text not in _RESERVED:
        return text
    return _add_quotes(text)


def quote_string(text: str) -> Sh:
    """The text as one word that is always in quotes, for variables and messages."""
    _reject_unprintable(text)
    return Sh(_OPEN + _add_quotes(text) + _CLOSE)


def quote_lines(text: str) -> Sh:
    """Several lines as one word in quotes, without the last line break."""
    _reject_unprintable(text.replace("\n", ""))
    return Sh(_OPEN + _add_quotes(text.removesuffix("\n")) + _CLOSE)


def format_heredoc(text: str) -> Sh:
    """A here-document of the text, nothing in it expanded; ends with its delimiter line."""
    if text and not text.endswith("\n"):
        raise ValueError("a here-document ends with a line break")
    _reject_unprintable(text.replace("\n", "").replace("\t", ""))
    end = "END"
    while end in text.split("\n"):
        end += "_"
    if _NIC in text:
        text = _expand_nic_placeholders(re.sub(r"[\\$`]", r"\\\g<0>", text))
        return Sh(f"<<{end}\n{_OPEN}{text}{_CLOSE}{end}")
    return Sh(f"<<'{end}'\n{_OPEN}{text}{_CLOSE}{end}")


def quote_message(template: str, values: dict[str, object]) -> Sh:
    """A message of the catalogue as one shell word.

    `{name}` in the template is data; where the value is an `Expansion`, its shell
    variables stay alive and the word is in double quotes.
    """
    parts: list[tuple[str, str]] = []
    for literal, name in _split_template(template):
        parts.append(("text", literal))
        if name is not None:
            value = values[name]
            if isinstance(value, (list, tuple)):
                value = ", ".join(map(str, value))
            parts.append(("variable" if isinstance(value, Expansion) else "data", str(value)))
    for _, text in parts:
        _reject_unprintable(text)
    if not any(kind == "variable" or _NIC in text for kind, text in parts):
        return Sh("'" + "".join(_escape_for_single_quotes(kind, text) for kind, text in parts) + "'")
    following = [text for _, text in parts[1:]] + [""]
    return Sh(
        '"'
        + "".join(_escape_for_double_quotes(*part, after) for part, after in zip(parts, following, strict=True))
        + '"'
    )


def _split_template(template: str) -> list[tuple[str, str | None]]:
    """A message's own words, each piece with the name of the data behind it."""
    return [(literal, name) for literal, name, _, _ in Formatter().parse(template)]


def format_comment(text: str, width: int = _WIDTH) -> Sh:
    """The text as comment lines of at most this width, without "# "; a list keeps its lines."""
    text = _NAMED.sub(lambda found: ":".join(re.findall("..", found[1])), text)
    _reject_unprintable(text.replace("\n", ""))
    lines = [line for paragraph in text.split("\n") for line in _wrap_paragraph(paragraph, width)]
    if lines[-1] == "":
        lines.pop()
    return Sh("\n".join(f"{_REMARK}# {_defuse_shellcheck_directive(line)}".rstrip() for line in lines))


def _wrap_paragraph(paragraph: str, width: int) -> list[str]:
    """Lines of at most this width; those after a listing's first stand below its last column."""
    found = _LISTING.match(paragraph)
    indent = " " * min(len(found[0]) if found else 0, width // 2)
    lines = []
    while len(paragraph) > width:
        at = paragraph.rfind(" ", len(indent) + 1, width + 1)
        if at < 0 and (at := paragraph.find(" ", width)) < 0:
            break
        lines.append(paragraph[:at].rstrip())
        paragraph = indent + paragraph[at:].lstrip(" ")
    return [*lines, paragraph.rstrip()]


def _defuse_shellcheck_directive(line: str) -> str:
    """A comment line that ShellCheck cannot take for an order to it."""
    return f"- {line}" if line.lstrip(" ").startswith("shellcheck") else line


def _expand_nic_placeholders(text: str) -> str:
    """Text that the shell is to expand, with the variables that hold NICs' names."""
    return _NAMED.sub(r"${nic_\1}", text)


def _add_quotes(text: str) -> str:
    if _NIC in text:
        return f'"{_expand_nic_placeholders(_escape_shell_specials(text))}"'
    # Text for people may have what ShellCheck would take for a slip between single quotes.
    if "$" in text or "`" in text:
        return f'"{_escape_shell_specials(text)}"'
    return "'" + text.replace("'", "'\\''") + "'"


def _escape_for_single_quotes(kind: str, text: str) -> str:
    text = text.replace("'", "'\\''")
    return _OPEN + text + _CLOSE if kind == "data" else text


def _escape_for_double_quotes(kind: str, text: str, after: str) -> str:
    """One part of a message in double quotes; only shell variables stay alive in it.

    after: what follows, which must not become part of a variable's name.
    """
    if kind == "text":
        return _escape_shell_specials(text)
    if kind == "data":
        return _OPEN + _expand_nic_placeholders(_escape_shell_specials(text)) + _CLOSE
    done, last = "", 0
    for found in _VARIABLE.finditer(text):
        done += _escape_shell_specials(text[last : found.start()]) + found.group()
        last = found.end()
    if text and last == len(text) and re.match("[A-Za-z0-9_]", after):
        name = re.search(r"\$([a-z_][a-z0-9_]*)$", done)
        done = f"{done[: name.start()]}${{{name[1]}}}" if name else done
    return done + _escape_shell_specials(text[last:])


def _escape_shell_specials(text: str) -> str:
    return text.replace("\\", "\\\\").replace('"', '\\"').replace("$", "\\$").replace("`", "\\`")


def _reject_unprintable(text: str) -> None:
    """Text with line breaks, control or invisible characters, or our own marks is a fault of the checks."""
    text = _NAMED.sub("", text)
    if not text.isprintable():
        found = next(character for character in text if not character.isprintable())
        raise ValueError(f"character {found!r} in {text!r}")


def split_into_rows(words: Iterable[str], width: int = 90) -> list[list[str]]:
    """The words in as many lists as it takes for each to fit into a line."""
    found: list[list[str]] = []
    for word in words:
        if not found or len(" ".join([*found[-1], word])) > width:
            found.append([])
        found[-1].append(word)
    return found


def strip_data_marks(marked: str) -> str:
    """The script itself: the text without the marks."""
    return marked.replace(_OPEN, "").replace(_CLOSE, "").replace(_REMARK, "")


def strip_data(marked: str) -> str:
    """The text without any data, and without what comments say."""
    return _MARKED.sub("", marked)
