"""Parses and formats TOML, the syntax of descriptions."""

import datetime
import json
import re
import tomllib
from collections.abc import Mapping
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
# What matters for the version of TOML: strings, comments, a trailing comma, brackets, newlines and a short time.
_TOKEN = re.compile(rf"{_STRING_OR_COMMENT}|,[ \t]*\}}|[\[\]{{}}\n]|(?<![\d:+-])\d\d:\d\d(?!:)")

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


def parse_toml(text: str) -> dict[str, Any]:
    """Parse TOML 1.0. Raises ValueError, or RecursionError if lists, tables or keys are nested too deeply."""
    if text.count(".") > _MAX_DOTS and _has_overlong_key(text):
        raise RecursionError
    data = tomllib.loads(text)
    _reject_toml_1_1(text)
    return data


def _reject_toml_1_1(text: str) -> None:
    """Raise an error, in tomllib's words, for the syntax that TOML 1.1 has added. The text must be valid TOML 1.1.

    tomllib accepts that syntax, but the parser that locates errors and edits descriptions does not.
    """
    open_brackets = []
    for match in _TOKEN.finditer(text):
        token = match[0]
        if token in ("[", "{"):
            open_brackets.append(token)
        elif token in ("]", "}"):
            open_brackets.pop()
        elif token.startswith(",") or (token == "\n" and open_brackets[-1:] == ["{"]):
            raise tomllib.TOMLDecodeError("Invalid initial character for a key part", text, match.end() - 1)
        elif token[0].isdigit():
            raise tomllib.TOMLDecodeError("Invalid value", text, match.start())
        elif token.startswith('"') and "\\" in token:
            for escape in re.finditer(r"\\.", token):
                if escape[0] in (r"\e", r"\x"):
                    raise tomllib.TOMLDecodeError("Unescaped '\\' in a string", text, match.start() + escape.end())


def _has_overlong_key(text: str) -> bool:
    keys_and_values = re.split(r"[\n,=]", re.sub(_STRING_OR_COMMENT, "", text))
    return any(part.count(".") > _MAX_DOTS for part in keys_and_values)


def is_toml_statement(line: str) -> bool:
    """Return whether a line on its own is valid TOML that defines a key or a table."""
    try:
        return bool(parse_toml(line))
    except ValueError, RecursionError:
        return False
