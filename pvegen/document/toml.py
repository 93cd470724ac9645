"""Parses and formats TOML 1.0, the syntax of descriptions, on every Python version.

tomllib accepts TOML 1.1 from Python 3.15 on. A description must work on every workstation, so the new syntax is
rejected everywhere, with the same messages that older versions of tomllib give.
"""

from __future__ import annotations

import datetime
import json
import re
import sys
import tomllib
from collections.abc import Mapping
from typing import Any

_ACCEPTS_TOML_1_1 = sys.version_info >= (3, 15)
# Compiled on first use, because only newer Python versions need it.
# One TOML token. Line by line, the alternatives are: a comment; a string in double quotes; a string in single quotes; a
# bracket; a line break or a comma; a time without seconds, such as 07:32; any other word.
_TOKEN = r'''
    (?P<comment>\#[^\n]*)
    | (?P<text>"""(?:[^"\\]|\\.|"(?!""))*"{3,5} | "(?!"")(?:[^"\\\n]|\\.)*")
    | \'\'\'.*?\'{3,5} | '[^'\n]*'
    | (?P<open>[\[{]) | (?P<close>[\]}])
    | (?P<line>\n) | (?P<comma>,)
    | (?P<time>\b\d\d:\d\d\b(?!:))
    | [^\s\#"'\[\]{},]+
'''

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
    """Parse TOML 1.0. Raises ValueError or RecursionError, like tomllib."""
    data = tomllib.loads(text)
    new_syntax = find_toml_1_1_syntax(text) if _ACCEPTS_TOML_1_1 else None
    if new_syntax:
        message, offset = new_syntax
        line = text.count("\n", 0, offset) + 1
        column = offset - text.rfind("\n", 0, offset)
        raise ValueError(f"{message} (at line {line}, column {column})")
    return data


def is_toml_statement(line: str) -> bool:
    """Return whether a line on its own is valid TOML that defines a key or a table."""
    try:
        return bool(parse_toml(line))
    except (ValueError, RecursionError):
        return False


def find_toml_1_1_syntax(text: str) -> tuple[str, int] | None:
    """Return the error message and offset of the first construct that requires TOML 1.1, or None.

    These are the escapes for "e" and "x", a time without seconds, and a line break or a last comma in an inline table.
    """
    open_brackets: list[str] = []
    previous = ""
    for token in re.finditer(_TOKEN, text, re.VERBOSE | re.DOTALL):
        kind, offset = token.lastgroup, token.start()
        if kind == "text":
            for escape in re.finditer(r"(?s)\\(.)", token[0]):
                if escape[1] in "ex":
                    return "Unescaped '\\' in a string", offset + escape.start()
        if kind == "time":
            return "Invalid value", offset

        is_in_inline_table = open_brackets[-1:] == ["{"]
        has_trailing_comma = token[0] == "}" and previous == ","
        if is_in_inline_table and (kind in ("line", "comment") or has_trailing_comma):
            if previous in ("{", ","):
                return "Invalid initial character for a key part", offset
            return "Unclosed inline table", offset

        if kind == "open":
            open_brackets.append(token[0])
        elif kind == "close" and open_brackets:
            open_brackets.pop()
        previous = token[0]
    return None
