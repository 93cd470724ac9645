"""Headers that are forgotten, or written as other languages have them."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cache

from pvegen.describe.model.declarations import REQUIRED, Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.lookup import SEVERAL, list_tables
from pvegen.spelling import find_closest_match

_HEADER = re.compile(r"\s*\[{1,2}\s*([\w.-]+)\s*\]{1,2}\s*(?:#.*)?")
_KEY = re.compile(r"\s*([\w-]+)\s*=")
# Lines; the largest table has some 40 keys.
_LONGEST_RUN = 100
# network:   network   <network>   (network)   network {   - nodes:
_OTHERWISE = re.compile(r"\s*(?:-\s+)?[<({\"']*([\w.-]+)[>)}\"']*\s*[:={(\[]*\s*(?:#.*)?")


def guess_intended_header(line: str) -> str | None:
    """The header that a line is meant to be, which has another one's brackets or none; None where it is no header."""
    found = _OTHERWISE.fullmatch(line)
    if found is None:
        return None
    name = found[1].lower()
    headers = {header.strip("[]"): header for header, _, _ in list_tables()}
    return headers.get(name) or headers.get(name.removesuffix("s"))


def find_missing_headers(lines: list[str]) -> dict[int, str]:
    """Rows above which a header is missing, and that header: there keys begin that make a whole table, and the table
    that they are in has no such keys, or has them already."""
    kinds = {header.strip("[]"): (header, kind) for header, kind, _ in list_tables()}
    there = {found[1] for line in lines if (found := _HEADER.fullmatch(line))}
    found_rows = {}
    name, kind, stated = "", kinds[""][1], set[str]()
    for row, line in enumerate(lines):
        if header := _HEADER.fullmatch(line):
            name, stated = header[1], set()
            kind = kinds[name][1] if name in kinds else Table
        elif (key := _KEY.match(line)) and kind is not Table:
            if key[1] not in kind.KEYS or key[1] in stated:
                candidates = dict(_find_tables_accepting_keys(set(_iter_consecutive_keys(lines, row)), there))
                if likely := _pick_likeliest_table(name, candidates):
                    name, kind, stated = likely, candidates[likely], set()
                    found_rows[row] = kinds[likely][0]
                    there.add(likely)
            stated.add(key[1])
    return found_rows


def find_misnamed_headers(lines: list[str]) -> dict[int, str]:
    """Rows of headers that name one of several, as [pve1], [[node.pve1]] or [storage.nas], and what is right there."""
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
    """The lines for a table whose header has its name or id, as [storage.nas]; None for one that has neither."""
    first = next(iter(kind.KEYS))
    if first not in ("name", "id") or find_closest_match(name, list(kind.KEYS), 0.8):
        return None
    header = f"[[{table}]]" if Description.KEYS[table].many else f"[{table}]"
    return header if first in keys else f'{header}\n{first} = "{name}"'


def find_plural_headers(lines: list[str]) -> dict[int, str]:
    """Rows of [[nodes]] and the like, where tables of the right name follow that belong to them, and what is right."""
    headers = {row: found[1] for row, line in enumerate(lines) if (found := _HEADER.fullmatch(line))}
    owners = {name.partition(".")[0] for name in headers.values() if "." in name} & SEVERAL
    return {row: f"[[{name[:-1].lower()}]]" for row, name in headers.items() if name[:-1].lower() in owners - {name}}


def _iter_consecutive_keys(lines: list[str], row: int) -> Iterator[str]:
    """The keys from a row on, up to the next empty line, header, or key that was there; no more than tables have."""
    seen = set[str]()
    for line in lines[row : row + _LONGEST_RUN]:
        key = _KEY.match(line)
        if not line.strip() or _HEADER.fullmatch(line) or (key and key[1] in seen):
            return
        if key:
            seen.add(key[1])
            yield key[1]


def _find_tables_accepting_keys(keys: set[str], there: set[str]) -> Iterator[tuple[str, type[Table]]]:
    """The tables that have all of some keys, and need no others; those that may stand once only if they do not yet."""
    for name, is_single, kind, needed in _list_required_keys_by_table() if len(keys) > 1 else ():
        if needed <= keys and keys <= kind.KEYS.keys() and not (is_single and name in there):
            yield name, kind


@cache
def _list_required_keys_by_table() -> list[tuple[str, bool, type[Table], set[str]]]:
    """Of each table its name, whether it may stand once only, its class, and the keys that it needs."""
    needed = [{name for name, key in kind.KEYS.items() if key.default is REQUIRED} for _, kind, _ in list_tables()]
    found = zip(list_tables(), needed, strict=True)
    return [(header.strip("[]"), header[1] != "[", kind, keys) for (header, kind, _), keys in found if header]


def _pick_likeliest_table(current: str, candidates: dict[str, type[Table]]) -> str | None:
    """Which of several tables is meant: another one of the kind above, else the only one at the top of the file, or a
    node; None where that is uncertain."""
    outer = [name for name in candidates if name in Description.KEYS]
    if current in candidates and outer in ([], [current]):
        return current
    if "." in current and len(candidates) > 1:
        return None
    return "node" if "node" in outer else outer[0] if len(outer) == 1 else None
