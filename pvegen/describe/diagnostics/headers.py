"""Detects table headers that are missing, misnamed, or written in another language's syntax."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cache

from pvegen.describe.model.declarations import REQUIRED, Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.lookup import SEVERAL, list_tables
from pvegen.describe.model.spelling import spell_key
from pvegen.support.spelling import find_closest_match

_HEADER = re.compile(r"\s*\[{1,2}\s*([\w.-]+)\s*\]{1,2}\s*(?:#.*)?")
_KEY = re.compile(r"\s*([\w-]+)\s*=")
# The number of lines to examine. The largest table has about 40 keys.
_LONGEST_RUN = 100
# network:   network   <network>   (network)   network {   - nodes:
_FOREIGN_HEADER = re.compile(r"\s*(?:-\s+)?[<({\"']*([\w.-]+)[>)}\"']*\s*[:={(\[]*\s*(?:#.*)?")


def guess_intended_header(line: str) -> str | None:
    """Return the TOML header that a line such as `network:` or `network {` stands for, or None."""
    found = _FOREIGN_HEADER.fullmatch(line)
    if found is None:
        return None
    name = found[1].lower()
    headers = {header.strip("[]"): header for header, _, _ in list_tables()}
    return headers.get(name) or headers.get(name.removesuffix("s"))


def find_missing_headers(lines: list[str]) -> dict[int, str]:
    """Find the places where the user forgot a TOML table header, and return {line index: missing header}.

    A header is missing where consecutive keys form a complete table, and the current table either does not accept those
    keys or already has them.
    """
    kinds = {header.strip("[]"): (header, kind) for header, kind, _ in list_tables()}
    there = {found[1] for line in lines if (found := _HEADER.fullmatch(line))}
    found_rows = {}
    name, kind, stated = "", kinds[""][1], set[str]()
    for row, line in enumerate(lines):
        if header := _HEADER.fullmatch(line):
            name, stated = header[1], set()
            kind = kinds[name][1] if name in kinds else Table
        elif (key := _KEY.match(line)) and kind is not Table:
            if not kind.find_key(key[1]) or spell_key(key[1]) in stated:
                candidates = dict(_find_tables_accepting_keys(set(_iter_consecutive_keys(lines, row)), there))
                if likely := _pick_likeliest_table(name, candidates):
                    name, kind, stated = likely, candidates[likely], set()
                    found_rows[row] = kinds[likely][0]
                    there.add(likely)
            stated.add(spell_key(key[1]))
    return found_rows


def find_misnamed_headers(lines: list[str]) -> dict[int, str]:
    """Find TOML headers that contain an object's name, such as [storage.nas]. Return {line index: corrected lines}."""
    kinds = {header.strip("[]"): kind for header, kind, _ in list_tables()}
    known = [name.rpartition(".")[2] for name in kinds if name]
    outer = {name for name in kinds if name in Description.KEYS} - {"node"}
    found = {}
    for row, line in enumerate(lines):
        header = _HEADER.fullmatch(line)
        if header is None or header[1] in kinds:
            continue
        above, _, name = header[1].rpartition(".")
        if re.fullmatch("bond[0-9]+", name) and above in ("", "network", "node"):
            found[row] = f'[[{above or "network"}.bond]]\nname = "{name}"'
            continue
        keys = set(_iter_consecutive_keys(lines, row + 1))
        if above in outer and (right := _rewrite_named_header(above, kinds[above], name, keys)):
            found[row] = right
            continue
        is_node = above in ("", "node", "nodes", "hosts") and not name.startswith("vmbr")
        if not is_node or "address" not in keys or not keys <= set(kinds["node"].KEYS):
            continue
        if find_closest_match(name, known) is None:
            found[row] = "[[node]]" if "name" in keys else f'[[node]]\nname = "{name}"'
    return found


def _rewrite_named_header(table: str, kind: type[Table], name: str, keys: set[str]) -> str | None:
    """Return the corrected lines for a header such as [storage.nas], or None if the table has no name or id key."""
    first = next(iter(kind.KEYS))
    if first not in ("name", "id") or find_closest_match(name, list(kind.KEYS), 0.8):
        return None
    header = f"[[{table}]]" if Description.KEYS[table].many else f"[{table}]"
    return header if first in keys else f'{header}\n{first} = "{name}"'


def find_plural_headers(lines: list[str]) -> dict[int, str]:
    """Find plural TOML headers such as [[nodes]] whose nested tables use the singular.

    Return {line index: singular header}.
    """
    headers = {row: found[1] for row, line in enumerate(lines) if (found := _HEADER.fullmatch(line))}
    owners = {name.partition(".")[0] for name in headers.values() if "." in name} & SEVERAL
    return {row: f"[[{name[:-1].lower()}]]" for row, name in headers.items() if name[:-1].lower() in owners - {name}}


def _iter_consecutive_keys(lines: list[str], row: int) -> Iterator[str]:
    """Yield the keys from `row` up to the next empty line, header or repeated key."""
    seen = set[str]()
    for line in lines[row : row + _LONGEST_RUN]:
        key = _KEY.match(line)
        if not line.strip() or _HEADER.fullmatch(line) or (key and spell_key(key[1]) in seen):
            return
        if key:
            seen.add(spell_key(key[1]))
            yield spell_key(key[1])


def _find_tables_accepting_keys(keys: set[str], there: set[str]) -> Iterator[tuple[str, type[Table]]]:
    """Yield the description tables for which `keys` would be a valid and complete set of keys.

    A table that may appear only once is skipped if its name is already in `there`.
    """
    for name, is_single, kind, needed in _list_required_keys_by_table() if len(keys) > 1 else ():
        if needed <= keys and all(map(kind.find_key, keys)) and not (is_single and name in there):
            yield name, kind


@cache
def _list_required_keys_by_table() -> list[tuple[str, bool, type[Table], set[str]]]:
    """Return each table's name, whether it can appear only once, its class and its required keys."""
    needed = [
        {spell_key(name) for name, key in kind.KEYS.items() if key.default is REQUIRED} for _, kind, _ in list_tables()
    ]
    found = zip(list_tables(), needed, strict=True)
    return [(header.strip("[]"), header[1] != "[", kind, keys) for (header, kind, _), keys in found if header]


def _pick_likeliest_table(current: str, candidates: dict[str, type[Table]]) -> str | None:
    """Guess which TOML table some keys without a header belong to, or return None if that is ambiguous.

    The order of preference is: another table like the current one, [[node]], the only top-level candidate.
    """
    outer = [name for name in candidates if name in Description.KEYS]
    if current in candidates and outer in ([], [current]):
        return current
    if "." in current and len(candidates) > 1:
        return None
    return "node" if "node" in outer else outer[0] if len(outer) == 1 else None
