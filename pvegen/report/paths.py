"""Names of files as services want them: from the root of the repository, with forward slashes on Windows, too."""

from __future__ import annotations

import os
import urllib.parse
from pathlib import Path, PureWindowsPath


def use_forward_slashes(name: str) -> str:
    """A file's name with forward slashes between its folders."""
    return PureWindowsPath(name).as_posix() if os.name == "nt" else name


def make_relative_to_repository(name: str) -> str:
    """A file's name from the root of its repository, whatever folder one stands in; as it is outside of one."""
    if name == "<stdin>":
        return name
    path = os.path.abspath(name)
    for folder in Path(path).parents:
        # In a further work tree or a submodule it is a file.
        if os.path.lexists(folder / ".git"):
            return os.path.relpath(path, folder)
    return name


def convert_path_to_uri(name: str) -> str:
    """A file's name as a URI: a relative one stays relative."""
    path = PureWindowsPath(name)
    if os.name == "nt" and path.is_absolute():
        return path.as_uri()
    return urllib.parse.quote(use_forward_slashes(name), errors="surrogateescape")
