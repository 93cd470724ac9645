"""Parses and formats TOML, the syntax of descriptions."""

import datetime
import json
import re
import tomllib
from collections.abc import Iterator, Mapping
from typing import Any

# The memory that tomllib needs grows with the square of the number of parts in a dotted key.
_MAX_DOTS = 1000
# The closing quotes are optional, so that each match succeeds at once, and the search takes linear time.
_STRING_OR_COMMENT = "|".join(
    (
        r'"""(?:[^"\\]+|\\[\s\S]|"(?!""))*"{0,5}',
        r"'{3}(?:[^']+|'(?!''))*'{0,5}",
        r'"(?:[^"\\\n]+|\\.)*"?',
        r"'[^'\n]*'?",
        r"#.*",
    )
)
# Strings, comments, brackets, commas, newlines, and a time without seconds together with its date and offset.
_TOKEN = re.compile(
    rf"{_STRING_OR_COMMENT}|[\[\]{{}},\n]|(?<![\d:+-])(?:\d{{4}}-\d\d-\d\d[Tt ])?\d\d:\d\d(?!:)(?:[Zz]|[+-]\d\d:\d\d)?"
)
_HEX = "[0-9A-Fa-f]"
_NO_SURROGATE = "(?![Dd][89A-Fa-f])"
# TOML 1.1 also has `\xHH` and every `\e`. But in `a\x2db.mount` or `C:\export`, users mean the backslash.
_ACCEPTED_ESCAPE = rf'[btnfr"\\]|e(?=\[)|[ \t]*\r?\n|(?:(?:u|U0000){_NO_SURROGATE}|U000[1-9A-Fa-f]|U0010){_HEX}{{4}}'
ESCAPE = re.compile(rf"\\(?:(?P<accepted>{_ACCEPTED_ESCAPE})|x(?P<code>{_HEX}{{2}})|(?P<escape_character>e))?")
"""Matches an escape sequence in a basic string, or else a backslash alone."""

_TYPES: tuple[tuple[type, str], ...] = (
    (bool, "boolean"),
    (int, "integer"),
    (float, "float"),
    (str, "string"),
    (dict, "table"),
    (list, "array"),
    (datetime.datetime, "datetime"),
    (datetime.date, "date"),
    (datetime.time, "time"),
)


def get_toml_type_name(value: object) -> str:
    """Return the TOML name of a value's type, or "tables" for an array of tables."""
    if isinstance(value, list) and value and all(isinstance(item, dict) for item in value):
        return "tables"
    return next(name for kind, name in _TYPES if isinstance(value, kind))


def to_plain_value(value: object) -> Any:
    """Convert a model value to the plain types of TOML and JSON."""
    if isinstance(value, tuple):
        return [to_plain_value(item) for item in value]
    if isinstance(value, Mapping):
        return {name: to_plain_value(item) for name, item in value.items()}
    return value if value is None or isinstance(value, bool | int | str) else str(value)


def format_toml_value(value: str | int | bool) -> str:
    """Format a scalar as TOML. JSON string escapes are valid in TOML basic strings."""
    return json.dumps(value, ensure_ascii=False)


def quote_text(text: str) -> str:
    """Return a TOML string for a printable text. If possible, its backslashes and quotes need no escapes."""
    is_literal = ("\\" in text or '"' in text) and "'" not in text
    return f"'{text}'" if is_literal else format_toml_value(text)


def parse_toml(text: str) -> dict[str, Any]:
    """Parse TOML 1.1 without its ambiguous escapes.

    Raises ValueError, or RecursionError if lists, tables or keys are nested too deeply.
    """
    if text.count(".") > _MAX_DOTS and _has_overlong_key(text):
        raise RecursionError
    data = tomllib.loads(text)
    if ("\\x" in text or "\\e" in text) and (found := find_rejected_escape(text)):
        _, escape = found
        raise tomllib.TOMLDecodeError("Unescaped '\\' in a string", text, escape.end())
    return data


def find_rejected_escape(text: str) -> tuple[re.Match[str], re.Match[str]] | None:
    """Return the first string that has an invalid or ambiguous escape, and that match of ESCAPE."""
    for string in re.finditer(_STRING_OR_COMMENT, text):
        if string[0].startswith('"'):
            for escape in ESCAPE.finditer(text, *string.span()):
                if not escape["accepted"]:
                    return string, escape
    return None


def scan_tokens(text: str) -> Iterator[tuple[re.Match[str], int | None]]:
    """Yield the matches of _TOKEN. After each comes the offset of its brace, if it is directly in an inline table."""
    braces: list[int | None] = [None]
    for token in _TOKEN.finditer(text):
        yield token, braces[-1]
        if token[0] in ("[", "{"):
            braces.append(token.start() if token[0] == "{" else None)
        elif token[0] in ("]", "}") and len(braces) > 1:
            braces.pop()


def find_open_brace(text: str) -> int | None:
    """Return the offset of the innermost bracket that is open at the end of a text, if it is a brace."""
    *_, (_, brace) = scan_tokens(text + "\n")
    return brace


def _has_overlong_key(text: str) -> bool:
    keys_and_values = re.split(r"[\n,=]", re.sub(_STRING_OR_COMMENT, "", text))
    return any(part.count(".") > _MAX_DOTS for part in keys_and_values)


def is_toml_statement(line: str) -> bool:
    """Return whether a line on its own is valid TOML that defines a key or a table."""
    try:
        return bool(parse_toml(line))
    except ValueError, RecursionError:
        return False
