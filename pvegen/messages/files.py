"""Finds and parses the message files. `catalogue.py` describes their contents.

The files are in one folder for each language, such as en/. A topic is a section of messages, such as [build]. The
packages in pvegen/tables, which each implement tables of the description, add their own errors.toml and messages.toml.
"""

import fnmatch
import os
from functools import cache
from typing import Any

from pvegen.support.cache import parse_toml_cached
from pvegen.support.table_files import list_table_files

MESSAGES_FOLDER = os.path.dirname(__file__)
ERROR_FILES = "errors-*"
_ENGLISH = os.path.join(MESSAGES_FOLDER, "en")


def read_english_errors() -> dict[str, Any]:
    """Returns the entries of all errors and warnings, by name."""
    return read_message_files(_ENGLISH, ERROR_FILES)


@cache
def read_message_files(folder: str, files: str) -> dict[str, Any]:
    """Parses all message files in a folder whose names match a glob pattern."""
    paths = [os.path.join(folder, name) for name in fnmatch.filter(sorted(os.listdir(folder)), f"{files}.toml")]
    if (folder, files) == (_ENGLISH, ERROR_FILES):
        paths += list_table_files("errors.toml")
    source = b""
    for path in paths:
        with open(path, "rb") as stream:
            source += stream.read() + b"\n"
    cache_name = f"{os.path.basename(folder)}-{files.rstrip('-*')}"
    return parse_toml_cached(cache_name, source)


@cache
def read_table_messages(topic: str) -> dict[str, Any]:
    """Returns the English messages that the tables add to a topic, in the messages.toml of their packages."""
    return {key: text for file in _parse_table_messages() for key, text in file.get(topic, {}).items()}


@cache
def _parse_table_messages() -> list[dict[str, Any]]:
    files = []
    for path in list_table_files("messages.toml"):
        table_name = os.path.basename(os.path.dirname(path))
        with open(path, "rb") as stream:
            files.append(parse_toml_cached(f"{table_name}-messages", stream.read()))
    return files
