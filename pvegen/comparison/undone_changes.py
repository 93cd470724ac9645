"""Tells from the plain TOML of a description whether an earlier change may have been undone.

This is many times faster than loading a version, so the search for a revert loads only the versions that it selects.
"""

import json
import tomllib
from collections.abc import Iterable, Iterator
from functools import lru_cache
from pathlib import Path
from typing import Any

type Settings = frozenset[tuple[str, str | bytes | None]]
"""Pairs of a dotted key and its value. An entry such as a [[user]] is one value, and so is a file that is not TOML."""


def read_settings(folder: Path, names: Iterable[str]) -> Settings:
    """Returns the settings in these files of a folder."""
    return list_settings((name, (folder / name).read_bytes() if (folder / name).is_file() else None) for name in names)


def list_settings(files: Iterable[tuple[str, bytes | None]]) -> Settings:
    """Returns the settings in files, which are given by their names and contents. A missing file has None."""
    return frozenset({*_parse_settings(name, content) for name, content in files})


def may_be_undone(earlier: Settings, later: Settings, present: Settings) -> bool:
    """Returns whether the present description may have reverted some part of the change from `earlier` to `later`."""
    removed = earlier - later
    # Without a difference, the change was to the order of entries, or to a submodule.
    if earlier == later or removed & present:
        return True
    # If one value has replaced another, and a third has replaced that, nothing has returned.
    replaced_keys = {key for key, _ in removed} & {key for key, _ in present}
    return any(key not in replaced_keys for key, _ in later - earlier - present)


@lru_cache(maxsize=128)
def _parse_settings(name: str, content: bytes | None) -> Settings:
    """Returns the settings of one file. Many commits and many descriptions share the same included files."""
    try:
        if content and name.endswith(".toml"):
            return frozenset(_flatten(tomllib.loads(content.decode("utf-8-sig"))))
    except ValueError, RecursionError:
        pass
    return frozenset({(name, content)})


def _flatten(table: dict[str, Any], prefix: str = "") -> Iterator[tuple[str, str]]:
    for key, value in table.items():
        if isinstance(value, dict):
            yield from _flatten(value, f"{prefix}{key}.")
        elif value and isinstance(value, list) and isinstance(value[0], dict):
            yield from ((prefix + key, _format_value(entry)) for entry in value)
        else:
            yield prefix + key, _format_value(value)


def _format_value(value: object) -> str:
    return json.dumps(value, sort_keys=True, default=str)
