"""Writes TOML data in a random mixture of the spellings that TOML 1.1 has."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from random import Random
from typing import Any


def spell_toml(data: dict[str, Any], random: Random) -> str:
    """Return a text with headers, inline tables, dotted and quoted keys, all kinds of strings, and comments."""
    return "\n".join(_spell_table((), data, random)) + random.choice(["\n", "\n", "", "\n# the end"])


def _spell_table(path: tuple[str, ...], data: dict[str, Any], random: Random) -> Iterator[str]:
    indent = random.choice(["", "", "  ", "\t"])
    sections = [key for key, value in data.items() if _has_tables(value) and random.random() < 0.6]
    for key in (key for key in data if key not in sections):
        yield from (indent + pair + _comment(random) for pair in _spell_pairs((key,), data[key], random))
    for key in sections:
        is_array = isinstance(data[key], list)
        for table in data[key] if is_array else [data[key]]:
            name = _spell_key((*path, key), random)
            yield from random.choice([[], [""], ["", f"# heading {random.random()} [x] é"]])
            yield indent + (f"[[{name}]]" if is_array else f"[ {name} ]") + _comment(random)
            yield from _spell_table((*path, key), table, random)


def _spell_pairs(key: tuple[str, ...], value: Any, random: Random) -> list[str]:
    if isinstance(value, dict) and value and random.random() < 0.5:
        return [pair for name, item in value.items() for pair in _spell_pairs((*key, name), item, random)]
    return [_spell_key(key, random) + random.choice([" = ", "=", "   = "]) + _spell_value(value, random)]


def _spell_key(parts: tuple[str, ...], random: Random) -> str:
    return ".".join(
        random.choice([f'"{one}"', f"'{one}'", *[one] * 6 * bool(re.fullmatch(r"[\w-]+", one))]) for one in parts
    )


def _spell_value(value: Any, random: Random) -> str:
    if isinstance(value, dict):
        pairs = [pair for key in value for pair in _spell_pairs((key,), value[key], random)]
        return "{" + (", ".join(pairs) if random.random() < 0.5 else _spell_elements(pairs, random)) + "}"
    if isinstance(value, list):
        return "[" + _spell_elements([_spell_value(item, random) for item in value], random) + "]"
    plain = json.dumps(value, ensure_ascii=False)
    if isinstance(value, str) and value.isprintable() and "'" not in value:
        return random.choice([plain, plain, f"'{value}'", f"'''{value}'''", f'"""\n{plain[1:]}""'])
    return plain


def _spell_elements(items: list[str], random: Random) -> str:
    commas = random.choice([[", "], [",\n  ", ", # item é }\n  "], [", ", ",\n  ", "\n  , ", " # item\n  ,"]])
    text = "".join(item + random.choice(commas) for item in items[:-1])
    text += "".join(item + random.choice(["", ",", "\n", ",\n", " # last\n", ", # last\n"]) for item in items[-1:])
    return random.choice(["", "\n  "]) + text


def _comment(random: Random) -> str:
    return random.choice(["", "", " # a = 1", "     # aligned"])


def _has_tables(value: Any) -> bool:
    return isinstance(value, dict) or (isinstance(value, list) and bool(value) and isinstance(value[0], dict))
