"""Imports Ceph's configuration database into `[ceph.config]`."""

import re
from collections.abc import Collection, Iterable
from typing import Any

from pvegen.tables.ceph.settings import SETTINGS, is_allowed_in_section, normalize_setting

_UNITS = {"GiB": 1 << 30, "MiB": 1 << 20}


def import_settings(lines: Iterable[str], in_file: Collection[str]) -> tuple[dict[str, dict[str, Any]], set[str]]:
    """Return the table for the lines "SECTION NAME [VALUE]", and the names of the options that it leaves out.

    The options `in_file` are set in ceph.conf, which overrides the database.
    """
    table: dict[str, dict[str, Any]] = {}
    left_out = set()
    for line in lines:
        section, _, rest = line.partition(" ")
        name, _, text = rest.partition(" ")
        value = _parse_value(text)
        if name in in_file or not is_allowed_in_section(name, section) or normalize_setting(name, value) is None:
            left_out.add(name)
        elif isinstance(value, int) and "string" in SETTINGS[name].kind.base:  # only a size can be either
            table.setdefault(section, {})[name] = _format_size(value)
        else:
            table.setdefault(section, {})[name] = value
    return table, left_out


def _parse_value(text: str) -> bool | int | float | str:
    if text in ("true", "false"):
        return text == "true"
    if found := re.fullmatch("(?P<integer>[0-9]{1,18})(?:[.]0+)?", text):
        return int(found["integer"])
    if re.fullmatch("[0-9]+[.][0-9]+", text):
        return float(text)
    return text


def _format_size(size: int) -> int | str:
    for unit, factor in _UNITS.items():
        if size % factor == 0:
            return f"{size // factor}{unit}"
    return size
