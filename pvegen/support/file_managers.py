"""Recognizes the files that file managers leave in every folder that they show."""

from pathlib import Path

_NAMES = frozenset({".ds_store", "thumbs.db", "desktop.ini", ".directory"})
# macOS stores a file's attributes in ._NAME on file systems that have none.
_ATTRIBUTES_PREFIX = "._"


def is_file_manager_file(path: Path) -> bool:
    """Returns whether the Finder, the Explorer or Dolphin has written a file. It has none of the user's data."""
    has_such_name = path.name.lower() in _NAMES or path.name.startswith(_ATTRIBUTES_PREFIX)
    return has_such_name and path.is_file()
