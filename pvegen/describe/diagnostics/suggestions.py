"""Builds the suggestions that error messages offer for missing keys and invalid values.

`data` is the description's unchecked TOML. A key's `kind` is its value type, or the class of its table.
With `many`, the key is an array of such tables.
"""

import re
from collections.abc import Iterator, Sequence
from typing import Any

from pvegen.describe.diagnostics.examples import parse_bool, suggest_example_value, suggest_table_lines
from pvegen.describe.diagnostics.typos import find_variant
from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import Key, Table
from pvegen.describe.model.kinds import Kind, is_valid_for_value_type
from pvegen.describe.model.lookup import format_table_name, list_tables, render_required_keys
from pvegen.describe.model.spelling import spell_key
from pvegen.document.source import Path
from pvegen.document.toml import parse_toml
from pvegen.messages.diagnostic import GlossaryTerm, VerbatimText
from pvegen.targets import Targets, suggestions

# The maximum number of tables in one suggestion.
_MOST_TABLES = 4


def diagnose_missing_key(key: Key, path: Path, data: dict[str, Any], targets: Targets) -> tuple[str, dict[str, Any]]:
    """Return the error's name and message values for a missing key or table. `data` is the entire description."""
    if isinstance(key.kind, type):
        lines = render_required_keys(key.kind)
        if key.many:
            return "no_nodes_described", {"example": _join_example_lines(lines)}
        lines = [line for line in lines if not line.startswith("target")] + suggestions.format_target_choices(targets)
        return "missing_required_table", {"example": _join_example_lines(lines)}

    if key.kind is kinds.TARGET:
        return "missing_required_choice", {"choice": _join_example_lines(suggestions.format_target_choices(targets))}
    name = spell_key(str(path[-1]))
    if isinstance(key.kind, Kind) and "enum" in key.kind.schema:
        lines = [f'{name} = "{word}"' for word in key.kind.schema["enum"]]
        return "missing_required_choice", {"choice": _join_example_lines(lines)}
    if path == ("format",):
        return "missing_format", {"example": VerbatimText(f"format = {key.example}")}
    return "missing_required_key", {
        "key": name,
        "table": format_table_name(path[:-1]),
        "example": VerbatimText(f"{name} = {suggest_example_value(key, path, data)}"),
    }


def suggest_tables_for_value(key: Key, path: Path, value: Any, data: dict[str, Any]) -> VerbatimText:
    """Return suggested TOML lines for a place where the user wrote a plain value instead of a table.

    If the value is a list, one table is suggested for each item.
    """
    assert isinstance(key.kind, type)
    kind: type[Table] = key.kind
    name, first = next(iter(kind.KEYS.items()))
    if isinstance(first.kind, type):  # it contains only other tables
        return suggest_tables_for_value(first, (*path, name), value, data)
    header = f"[[{format_table_name(path)}]]" if key.many else f"[{format_table_name(path)}]"
    items = value if isinstance(value, list) and key.many else [value]

    lines: list[str] = []
    suggested: list[dict[str, Any]] = []
    for index, item in enumerate(items[:_MOST_TABLES]):
        # Each example sees the earlier ones, so that it gets another name and address.
        table_lines = suggest_table_lines(kind, item, (*path, index), {**data, str(path[0]): suggested})
        lines += [header, *table_lines]
        suggested.append(parse_toml("\n".join(table_lines)))
    return _join_example_lines(lines)


def suggest_target(value: str, targets: Targets) -> dict[str, Any]:
    """Suggest a supported OS name for an invalid `target` setting.

    Return the values for the error message, or {} if no supported name is similar.
    """
    meant = suggestions.guess_target_name(value, targets)
    return {"nearest": meant, "known": targets.list_names()} if meant else {}


# Synonyms that other programs use for choices, such as bond mode numbers and storage type names.
_CHOICES = {
    "0": "balance-rr", "1": "active-backup", "2": "balance-xor", "3": "broadcast", "4": "802.3ad", "5": "balance-tlb",
    "6": "balance-alb", "lacp": "802.3ad",
    "directory": "dir", "folder": "dir", "lvm-thin": "lvmthin", "lvm_thin": "lvmthin", "samba": "cifs", "smb": "cifs",
    "true": "yes", "without-password": "prohibit-password",
}  # fmt: skip

# Why a table of objects cannot be exclusive. The texts are in the catalogue's [words].
_NOT_EXCLUSIVE = {
    **dict.fromkeys(("ceph", "ceph.pool", "ceph.fs", "node.zfs", "node.lvmthin", "node.directory"), "exclusive_data"),
    "acme.account": "exclusive_account",
}


def diagnose_invalid_choice(path: Path, value: str, words: Sequence[str]) -> tuple[str, dict[str, Any]]:
    """Return the error's name and message values for a value that is not among a key's choices."""
    if path == ("ssh", "root_login") and parse_bool(value.lower()) is False:
        return "unsupported_choice", {"advice": GlossaryTerm("no_root_login")}
    if right := suggest_choice(value, words):
        return "synonym_of_choice", {"right": right}
    if path[:2] == ("exclusive", "tables"):
        if inner := [word for word in words if word.startswith(f"{value}.")]:
            return "invalid_choice", {"words": inner}
        if table := find_variant(value, (header.strip("[]") for header, _, _ in list_tables() if header)):
            return "table_cannot_be_exclusive", {
                "reason": GlossaryTerm(_NOT_EXCLUSIVE.get(table, "exclusive_settings")),
                "words": words,
            }
    return "invalid_choice", {"words": words}


def suggest_choice(value: str, words: Sequence[str]) -> str | None:
    """Return the allowed value that the user probably meant by a synonym, a plural or other capitals, or None."""
    meant = _CHOICES.get(value.lower(), value.lower())
    if meant in words:
        return meant
    return find_variant(value, words) if value[:1].isalpha() else None


def suggest_host_name(value: str, data: dict[str, Any]) -> str:
    """Return a valid host name for `value`, without its domain and invalid characters.

    For an IP address, return the name of the node that has it. `data` is the entire description.
    """
    if re.fullmatch(r"[0-9.]+(?:/[0-9]+)?|[0-9A-Fa-f:]*:[0-9A-Fa-f:]*", value):
        nodes = _list_tables_in(data.get("node"))
        address = value.partition("/")[0]
        names = [node.get("name") for node in nodes if str(node.get("address")).partition("/")[0] == address]
        for name in names:
            if isinstance(name, str) and is_valid_for_value_type(kinds.NODE_NAME, name):
                return name
        return "pve1"
    return re.sub(r"[^a-z0-9-]+", "-", value.partition(".")[0].lower())[:63].strip("-") or "pve1"


def iter_bond_names(path: Path, data: dict[str, Any]) -> Iterator[str]:
    """Yield the names of the bonds available to the table at `path`: those of [network] and of its node."""
    tables = [data.get("network")]
    nodes = data.get("node")
    if path[:1] == ("node",) and isinstance(nodes, list) and isinstance(path[1], int):
        tables += nodes[path[1] : path[1] + 1]
    for table in tables:
        bonds = table.get("bond") if isinstance(table, dict) else None
        yield from (str(bond.get("name")) for bond in _list_tables_in(bonds))


def _list_tables_in(value: object) -> list[dict[str, Any]]:
    """Return the entries of an array of tables. A value of another type has none."""
    return [item for item in value if isinstance(item, dict)] if isinstance(value, list) else []


def split_into_list_items(kind: Kind, value: Any) -> list[str]:
    """Turn a single value that the user wrote instead of a list into the list items that were probably meant.

    A string is split only if all of its parts are valid items.
    """
    if not isinstance(value, str):
        return [str(value)]
    parts = re.split(r"[,;\s]+", value.strip())
    if is_valid_for_value_type(kind, value) or not all(is_valid_for_value_type(kind, part) for part in parts):
        return [f'"{value}"']
    return [f'"{part}"' for part in parts]


def _join_example_lines(lines: list[str]) -> VerbatimText:
    return VerbatimText("\n".join(lines))
