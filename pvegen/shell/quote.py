"""Quotes data for shell scripts. The Python type of a string says whether it is data or shell code.

A plain `str` is data. It enters a script only through the quoting functions of this module, which return `Sh`. Until
rendering ends, quoted data is enclosed in marker characters. `strip_data` uses them to decide if two scripts differ
only in their data.
"""

import ipaddress
import re
from collections.abc import Iterable
from string import Formatter
from typing import Any

# Private-use characters. `_reject_unprintable` ensures that data never contains them.
_OPEN, _CLOSE, _COMMENT = "\ue000", "\ue001", "\ue002"
# A generated comment up to the end of its line, or quoted data with its two markers.
_MARKED = re.compile(f"{_COMMENT}[^\n]*|{_OPEN}.*?{_CLOSE}", re.DOTALL)

# This character and the digits of a MAC address are a placeholder for the name of that NIC on the node.
_NIC = "\ue003"
_NIC_PLACEHOLDER = re.compile(f"{_NIC}(?P<mac>[0-9a-f]{{12}})")

# Text that every POSIX shell reads as one literal word. It may contain "=", because it is used as an argument.
_BARE = re.compile(r"[A-Za-z0-9_./:@%+,-][A-Za-z0-9_./:@%+,=-]*")
_RESERVED = frozenset((
    "!", "[[", "]]", "case", "coproc", "do", "done", "elif", "else", "esac", "fi", "for", "function", "if", "in",
    "namespace", "repeat", "select", "then", "time", "until", "while",
))  # fmt: skip
_ADDRESSES = (
    ipaddress.IPv4Address, ipaddress.IPv6Address, ipaddress.IPv4Interface, ipaddress.IPv6Interface,
)  # fmt: skip
_WORD_TYPES = (str, int, *_ADDRESSES)
_BARE_VARIABLE = r"\$(?:[a-z_][a-z0-9_]*|[*0-9])"  # $name, $* or $1
_PLAIN_MODIFIER = r'[^{}$`"\\]*'  # such as :-text, without nested expansions
_BRACED_VARIABLE = r"\$\{(?:[a-z_][a-z0-9_]*|[0-9])" + _PLAIN_MODIFIER + r"\}"
# The variables that a message may contain.
_VARIABLE = re.compile(f"{_BARE_VARIABLE}|{_BRACED_VARIABLE}")
_NAMES = re.compile(r"[A-Za-z0-9_ -]*")

_WIDTH = 76
# The indent and first column of a line in a two-column list, such as "  name   explanation".
_LISTING = re.compile(r" +(?:(?:\S| \S)+ {2,})?")


class Sh(str):
    """Shell code, which is inserted into a script unchanged."""

    __slots__ = ()


class Data(str):
    """Text from the description. It is always quoted, whatever it contains."""

    __slots__ = ()


class Expansion(str):
    """Text from a snippet that contains shell variables for the shell to expand."""

    __slots__ = ()


def mark_as_data(value: Any) -> Any:
    """Wraps every string in a nested template value in the `Data` type, so that it is always shell-quoted.

    Raises TypeError for types that templates must not receive.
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
    raise TypeError(f"{type(value).__name__} cannot be passed to templates")


def make_nic_placeholder(mac: str) -> str:
    """Returns a placeholder for the name of the NIC with this MAC address. It is rendered as a shell variable."""
    return _NIC + mac.replace(":", "")


def mark_as_shell_code(value: str) -> Sh:
    """Declares text to be shell code that needs no quoting. Raises ValueError unless it is only names and spaces."""
    if isinstance(value, Sh):
        return value
    if not _NAMES.fullmatch(value):
        raise ValueError(f"{value!r} cannot be used without quotes")
    return Sh(value)


def mark_for_variable_expansion(text: str) -> Expansion:
    """Declares that the shell should expand the variables in this text when it prints a message.

    Raises TypeError for text from the cluster description, which must never be expanded.
    """
    if isinstance(text, Data):
        raise TypeError(f"{text!r} is description data, so variables in it must not be expanded")
    if "$" in _VARIABLE.sub("", text):
        raise ValueError(f"{text!r} contains a variable form that messages do not support")
    return Expansion(text)


def quote_word(value: object) -> Sh:
    """Quotes a value as one shell word, or a list as several words.

    Raises TypeError for an unsupported type, and ValueError for unprintable text.
    """
    if isinstance(value, Sh):
        return value
    if isinstance(value, (list, tuple)):
        return Sh(" ".join(quote_word(item) for item in value))
    if isinstance(value, bool) or not isinstance(value, _WORD_TYPES):
        raise TypeError(f"{value!r} has no meaning as a shell word")
    return Sh(_OPEN + quote_if_needed(str(value)) + _CLOSE)


def quote_if_needed(text: str) -> str:
    """Returns text as one shell word, with quotes only if it needs them."""
    _reject_unprintable(text)
    if _BARE.fullmatch(text) and text not in _RESERVED:
        return text
    return _add_quotes(text)


def quote_string(text: str) -> Sh:
    """Returns text as one shell word that is always quoted, for variables and messages."""
    _reject_unprintable(text)
    return Sh(_OPEN + _add_quotes(text) + _CLOSE)


def quote_lines(text: str) -> Sh:
    """Returns multi-line text as one quoted shell word, without its final line break."""
    _reject_unprintable(text.replace("\n", ""))
    return Sh(_OPEN + _add_quotes(text.removesuffix("\n")) + _CLOSE)


def format_heredoc(text: str) -> Sh:
    """Returns a here-document with the literal text, including the delimiter line."""
    if text and not text.endswith("\n"):
        raise ValueError("a here-document must end with a line break")
    _reject_unprintable(text.replace("\n", "").replace("\t", ""))
    end = "END"
    while end in text.split("\n"):
        end += "_"
    if _NIC in text:
        text = _expand_nic_placeholders(re.sub(r"[\\$`]", r"\\\g<0>", text))
        return Sh(f"<<{end}\n{_OPEN}{text}{_CLOSE}{end}")
    return Sh(f"<<'{end}'\n{_OPEN}{text}{_CLOSE}{end}")


def quote_message(template: str, values: dict[str, object]) -> Sh:
    """Fills in a message template and returns it as one shell word.

    Placeholder values are quoted as data. If a value is an `Expansion`, the word is double-quoted and that value's
    shell variables are expanded.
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
    escaped = [
        _escape_for_double_quotes(kind, text, after) for (kind, text), after in zip(parts, following, strict=True)
    ]
    return Sh('"' + "".join(escaped) + '"')


def _split_template(template: str) -> list[tuple[str, str | None]]:
    """Splits a message template into pairs of literal text and the name of the following placeholder."""
    return [(literal, name) for literal, name, _, _ in Formatter().parse(template)]


def format_comment(text: str, width: int = _WIDTH) -> Sh:
    """Formats text as shell comment lines, wrapped at `width` characters. Existing line breaks are kept."""
    text = _NIC_PLACEHOLDER.sub(lambda placeholder: ":".join(re.findall("..", placeholder["mac"])), text)
    _reject_unprintable(text.replace("\n", ""))
    lines = [*_wrap_paragraph(paragraph, width) for paragraph in text.split("\n")]
    if lines[-1] == "":
        lines.pop()
    return Sh("\n".join(f"{_COMMENT}# {_escape_shellcheck_directive(line)}".rstrip() for line in lines))


def _wrap_paragraph(paragraph: str, width: int) -> list[str]:
    """Wraps a paragraph at `width` characters. Continuation lines of a list are indented to its last column."""
    first_column = _LISTING.match(paragraph)
    indent = " " * min(len(first_column[0]) if first_column else 0, width // 2)
    lines = []
    while len(paragraph) > width:
        space = paragraph.rfind(" ", len(indent) + 1, width + 1)
        if space < 0:
            space = paragraph.find(" ", width)
        if space < 0:
            break
        lines.append(paragraph[:space].rstrip())
        paragraph = indent + paragraph[space:].lstrip(" ")
    return [*lines, paragraph.rstrip()]


def _escape_shellcheck_directive(line: str) -> str:
    """Prefixes a comment line that ShellCheck would otherwise read as a directive."""
    return f"- {line}" if line.lstrip(" ").startswith("shellcheck") else line


def _expand_nic_placeholders(text: str) -> str:
    """Replaces NIC placeholders with the shell variables that hold the NIC names."""
    return _NIC_PLACEHOLDER.sub(r"${nic_\1}", text)


def _add_quotes(text: str) -> str:
    if _NIC in text:
        return f'"{_expand_nic_placeholders(_escape_shell_specials(text))}"'
    # ShellCheck warns about "$" and "`" in single quotes.
    if "$" in text or "`" in text:
        return f'"{_escape_shell_specials(text)}"'
    return "'" + text.replace("'", "'\\''") + "'"


def _escape_for_single_quotes(kind: str, text: str) -> str:
    text = text.replace("'", "'\\''")
    return _OPEN + text + _CLOSE if kind == "data" else text


def _escape_for_double_quotes(kind: str, text: str, after: str) -> str:
    """Escapes a fragment of a message for a double-quoted shell string.

    Shell variables stay expandable only if `kind` is "variable". `after` is the text that follows the fragment, and
    must not become part of a variable name.
    """
    if kind == "text":
        return _escape_shell_specials(text)
    if kind == "data":
        return _OPEN + _expand_nic_placeholders(_escape_shell_specials(text)) + _CLOSE

    escaped, position = "", 0
    for variable in _VARIABLE.finditer(text):
        escaped += _escape_shell_specials(text[position : variable.start()]) + variable.group()
        position = variable.end()

    ends_with_variable = bool(text) and position == len(text)
    if ends_with_variable and re.match("[A-Za-z0-9_]", after):
        escaped = re.sub(r"\$([a-z_][a-z0-9_]*)$", r"${\1}", escaped)
    return escaped + _escape_shell_specials(text[position:])


def _escape_shell_specials(text: str) -> str:
    return text.replace("\\", "\\\\").replace('"', '\\"').replace("$", "\\$").replace("`", "\\`")


def _reject_unprintable(text: str) -> None:
    """Raises ValueError if text contains line breaks, control characters or pvegen's internal marker characters.

    Validation should already have rejected such text.
    """
    text = _NIC_PLACEHOLDER.sub("", text)
    if not text.isprintable():
        unprintable = next(character for character in text if not character.isprintable())
        raise ValueError(f"character {unprintable!r} in {text!r}")


def wrap_words_into_rows(words: Iterable[str], width: int = 90) -> list[list[str]]:
    """Splits words into rows that each fit into a line of the given width."""
    rows: list[list[str]] = []
    for word in words:
        if not rows or len(" ".join([*rows[-1], word])) > width:
            rows.append([])
        rows[-1].append(word)
    return rows


def remove_internal_markers(marked: str) -> str:
    """Returns the final script text, by removing the internal marker characters that enclose data and comments."""
    return marked.replace(_OPEN, "").replace(_CLOSE, "").replace(_COMMENT, "")


def strip_data(marked: str) -> str:
    """Reduces a rendered script to its code, by removing all quoted data and generated comments.

    The input must still contain the internal marker characters that enclose them.
    """
    return _MARKED.sub("", marked)
