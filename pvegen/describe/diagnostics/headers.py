"""Detects table headers that are missing, misnamed, or written in another language's syntax.

A row is a line's index. A table's name is its header without brackets, and its kind is its model class.
"""

import re
from collections.abc import Iterator
from functools import cache

from pvegen.describe.model.declarations import REQUIRED, Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.lookup import SEVERAL, list_tables
from pvegen.describe.model.spelling import spell_key
from pvegen.document.toml import scan_tokens
from pvegen.support.spelling import find_closest_match

# A line such as `[network]` or `[[node.bond]]  # comment`. The group is the table's name.
_HEADER = re.compile(r"\s*\[{1,2}\s*([\w.-]+)\s*\]{1,2}\s*(?:#.*)?")
_KEY = re.compile(r"\s*([\w-]+)\s*=")
# The number of lines to examine. The largest table has about 40 keys.
_LONGEST_RUN = 100
# A header in another syntax: `network:`, `network`, `<network>`, `(network)`, `network {` or `- nodes:`.
_FOREIGN_HEADER = re.compile(r"\s*(?:-\s+)?[<({\"']*([\w.-]+)[>)}\"']*\s*[:={(\[]*\s*(?:#.*)?")


def guess_intended_header(line: str) -> str | None:
    """Return the TOML header that a line such as `network:` or `network {` stands for, or None."""
    match = _FOREIGN_HEADER.fullmatch(line)
    if match is None:
        return None
    name = match[1].lower()
    headers = {header.strip("[]"): header for header, _, _ in list_tables()}
    return headers.get(name) or headers.get(name.removesuffix("s"))


def find_missing_headers(lines: list[str]) -> dict[int, str]:
    """Find the places where the user forgot a TOML table header, and return {line index: missing header}.

    A header is missing where consecutive keys form a complete table, and the current table either does not accept those
    keys or already has them. No header is missing directly below a table with required keys, which would stay empty.
    """
    headers = {header.strip("[]"): header for header, _, _ in list_tables()}
    kinds = {header.strip("[]"): kind for header, kind, _ in list_tables()}
    present_tables = set(_map_rows_to_table_names(lines).values())
    tables_with_required_keys = {name for name, _, _, required in _list_required_keys_by_table() if required}
    missing = {}
    table = ""
    keys_in_table: set[str] = set()
    lines = _hide_inline_tables(lines)
    for row, line in enumerate(lines):
        if header := _HEADER.fullmatch(line):
            table, keys_in_table = header[1], set()
            continue
        key = _KEY.match(line)
        if key is None or table not in kinds:
            continue

        is_out_of_place = not kinds[table].find_key(key[1]) or spell_key(key[1]) in keys_in_table
        can_table_end = bool(keys_in_table) or table not in tables_with_required_keys
        if is_out_of_place and can_table_end:
            candidates = dict(_find_tables_accepting_keys(set(_iter_consecutive_keys(lines, row)), present_tables))
            if likely := _pick_likeliest_table(table, candidates):
                table, keys_in_table = likely, set()
                missing[row] = headers[table]
                present_tables.add(table)
        keys_in_table.add(spell_key(key[1]))
    return missing


def _hide_inline_tables(lines: list[str]) -> list[str]:
    """Return the lines with a comment in place of each one that continues an inline table."""
    lines, row = lines.copy(), 0
    for token, brace in scan_tokens("\n".join(lines)):
        row += token[0].count("\n")
        if token[0] == "\n" and brace is not None:
            lines[row] = "#"
    return lines


def _map_rows_to_table_names(lines: list[str]) -> dict[int, str]:
    return {row: header[1] for row, line in enumerate(lines) if (header := _HEADER.fullmatch(line))}


def find_misnamed_headers(lines: list[str]) -> dict[int, str]:
    """Find TOML headers that contain an object's name, such as [storage.nas]. Return {line index: corrected lines}."""
    kinds = {header.strip("[]"): kind for header, kind, _ in list_tables()}
    corrections = {}
    for row, table in _map_rows_to_table_names(lines).items():
        if table in kinds:
            continue
        keys = set(_iter_consecutive_keys(lines, row + 1))
        if corrected := _correct_misnamed_header(table, keys, kinds):
            corrections[row] = corrected
    return corrections


def _correct_misnamed_header(table: str, keys: set[str], kinds: dict[str, type[Table]]) -> str | None:
    parent, _, name = table.rpartition(".")
    if re.fullmatch("bond[0-9]+", name) and parent in ("", "network", "node"):
        return f'[[{parent or "network"}.bond]]\nname = "{name}"'
    if parent != "node" and parent in kinds and parent in Description.KEYS:
        return _rewrite_named_header(parent, kinds[parent], name, keys)

    is_node = parent in ("", "node", "nodes", "hosts") and not name.startswith("vmbr")
    if not is_node or "address" not in keys or not keys <= set(kinds["node"].KEYS):
        return None
    is_misspelled_table = find_closest_match(name, [other.rpartition(".")[2] for other in kinds if other])
    if is_misspelled_table:
        return None
    return "[[node]]" if "name" in keys else f'[[node]]\nname = "{name}"'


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
    names = _map_rows_to_table_names(lines)
    repeatable_parents = {name.partition(".")[0] for name in names.values() if "." in name} & SEVERAL
    singulars = {row: name[:-1].lower() for row, name in names.items()}
    return {row: f"[[{singular}]]" for row, singular in singulars.items() if singular in repeatable_parents}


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


def _find_tables_accepting_keys(keys: set[str], present_tables: set[str]) -> Iterator[tuple[str, type[Table]]]:
    """Yield the description tables for which `keys` would be a valid and complete set of keys.

    A table that may appear only once is skipped if its name is already in `present_tables`.
    """
    if len(keys) <= 1:
        return
    for name, is_single, kind, needed in _list_required_keys_by_table():
        if needed <= keys and all(map(kind.find_key, keys)) and not (is_single and name in present_tables):
            yield name, kind


@cache
def _list_required_keys_by_table() -> list[tuple[str, bool, type[Table], set[str]]]:
    """Return each table's name, whether it can appear only once, its class and its required keys."""
    tables = []
    for header, kind, _ in list_tables():
        if header:
            required = {spell_key(name) for name, key in kind.KEYS.items() if key.default is REQUIRED}
            tables.append((header.strip("[]"), not header.startswith("[["), kind, required))
    return tables


def _pick_likeliest_table(current: str, candidates: dict[str, type[Table]]) -> str | None:
    """Guess which TOML table some keys without a header belong to, or return None if that is ambiguous.

    The order of preference is: another table like the current one, [[node]], the only top-level candidate.
    """
    top_level = [name for name in candidates if name in Description.KEYS]
    if current in candidates and top_level in ([], [current]):
        return current
    if "." in current and len(candidates) > 1:
        return None
    if "node" in top_level:
        return "node"
    return top_level[0] if len(top_level) == 1 else None
