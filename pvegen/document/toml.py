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
    if _ACCEPTS_TOML_1_1 and (found := find_toml_1_1_syntax(text)):
        why, at = found
        line = text.count("\n", 0, at) + 1
        raise ValueError(f"{why} (at line {line}, column {at - text.rfind(chr(10), 0, at)})")
    return data


def is_toml_statement(line: str) -> bool:
    """Return whether a line on its own is valid TOML that defines a key or a table."""
    try:
        return bool(parse_toml(line))
    except (ValueError, RecursionError):
        return False


def find_toml_1_1_syntax(text: str) -> tuple[str, int] | None:
    """Return the error message and offset of the first construct that requires TOML 1.1, or None."""
    inside: list[str] = []
    before = ""
    for token in re.finditer(_TOKEN, text, re.VERBOSE | re.DOTALL):
        kind, at = token.lastgroup or "", token.start()
        in_table = bool(inside) and inside[-1] == "{"
        if kind == "text" and (escape := next((e for e in re.finditer(r"(?s)\\(.)", token[0]) if e[1] in "ex"), None)):
            return "Unescaped '\\' in a string", at + escape.start()
        if kind == "time":
            return "Invalid value", at
        if in_table and (kind in ("line", "comment") or (token[0] == "}" and before == ",")):
            return ("Invalid initial character for a key part" if before in "{," else "Unclosed inline table"), at
        if kind == "open":
            inside.append(token[0])
        elif kind == "close" and inside:
            inside.pop()
        before = token[0]
    return None
