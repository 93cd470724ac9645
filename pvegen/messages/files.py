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
        of_tables = (os.path.join(_TABLES, name, "errors.toml") for name in sorted(os.listdir(_TABLES)))
        paths += filter(os.path.isfile, of_tables)
    source = b""
    for path in paths:
        with open(path, "rb") as stream:
            source += stream.read() + b"\n"
    return parse_toml_cached(f"{os.path.basename(folder)}-{files.rstrip('-*')}", source)
