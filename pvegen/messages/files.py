"""Finds and parses the message files. `catalogue.py` describes their contents."""

from __future__ import annotations

import fnmatch
import os
from functools import cache
from typing import Any

from pvegen.support.cache import parse_toml_cached

MESSAGES_FOLDER = os.path.dirname(__file__)
ERROR_FILES = "errors-*"
_ENGLISH = os.path.join(MESSAGES_FOLDER, "en")
_TABLES = os.path.join(os.path.dirname(MESSAGES_FOLDER), "tables")


def read_english_errors() -> dict[str, Any]:
    """Returns the entries of all errors and warnings, by name."""
    return read_message_files(_ENGLISH, ERROR_FILES)


@cache
def read_message_files(folder: str, files: str) -> dict[str, Any]:
    """Parses all message files in a folder whose names match a glob pattern."""
    paths = [os.path.join(folder, name) for name in fnmatch.filter(sorted(os.listdir(folder)), f"{files}.toml")]
    if (folder, files) == (_ENGLISH, ERROR_FILES):
        paths += _list_error_files_of_tables()
    source = b""
    for path in paths:
        with open(path, "rb") as stream:
            source += stream.read() + b"\n"
    return parse_toml_cached(f"{os.path.basename(folder)}-{files.rstrip('-*')}", source)


def _list_error_files_of_tables() -> list[str]:
    """Returns tables/NAME/errors.toml for each table that is a package, and tables/NAME.errors.toml for a module."""
    paths = [os.path.join(_TABLES, name) for name in sorted(os.listdir(_TABLES))]
    paths = [path if path.endswith(".errors.toml") else os.path.join(path, "errors.toml") for path in paths]
    return [path for path in paths if os.path.isfile(path)]
