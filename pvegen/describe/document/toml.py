"""TOML 1.0, which descriptions of format 1 are written in, whichever version the desk's Python reads.

Python's own parser takes TOML 1.1 from 3.15 on. A description that only some desks can
read would be no help to the others, so what is new in it is refused on all of them, in
the words that the older parser has for it.
"""

from __future__ import annotations

import datetime
import json
import re
import sys
import tomllib
from typing import Any

_TAKES_NEWER = sys.version_info >= (3, 15)
# Compiled where it is used, which is on newer Pythons alone.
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
    """What TOML calls a value's type; "tables" for an array of tables."""
    if isinstance(value, list) and value and all(isinstance(item, dict) for item in value):
        return "tables"
    return next(name for kind, name in _TYPES if isinstance(value, kind))


def to_plain_value(value: object) -> Any:
    """A value of the model as TOML and JSON have it."""
    if isinstance(value, tuple):
        return [to_plain_value(item) for item in value]
    return value if value is None or isinstance(value, bool | int | str) else str(value)


def format_toml_value(value: str | int | bool) -> str:
    """A single value as TOML has it; its basic strings have all that JSON's have."""
    return json.dumps(value, ensure_ascii=False)


def parse_toml(text: str) -> dict[str, Any]:
    """The data; ValueError or RecursionError as tomllib raises them."""
    data = tomllib.loads(text)
    if _TAKES_NEWER and (found := find_toml_1_1_syntax(text)):
        why, at = found
        line = text.count("\n", 0, at) + 1
        raise ValueError(f"{why} (at line {line}, column {at - text.rfind(chr(10), 0, at)})")
    return data


def is_toml_statement(line: str) -> bool:
    """Whether a line states something by itself."""
    try:
        return bool(parse_toml(line))
    except (ValueError, RecursionError):
        return False


def find_toml_1_1_syntax(text: str) -> tuple[str, int] | None:
    """What in a text that is TOML 1.1 is no TOML 1.0: why, and at which character; None where all of it is."""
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
