"""Formats file names for code hosting services: relative to the repository root, with forward slashes."""

import os
import urllib.parse
from pathlib import Path, PureWindowsPath


def use_forward_slashes(name: str) -> str:
    """Replaces the backslashes in a Windows path with forward slashes."""
    return PureWindowsPath(name).as_posix() if os.name == "nt" else name


def make_relative_to_repository(name: str) -> str:
    """Returns a file's path relative to the root of its git repository, or unchanged if it is in none."""
    if name == "<stdin>":
        return name
    path = os.path.abspath(name)
    for folder in Path(path).parents:
        # In a linked work tree or a submodule, .git is a file.
        if os.path.lexists(folder / ".git"):
            return os.path.relpath(path, folder)
    return name


def convert_path_to_uri(name: str) -> str:
    """Converts a file name to a URI. A relative path stays relative."""
    path = PureWindowsPath(name)
    if os.name == "nt" and path.is_absolute():
        # A UNC path already starts with two slashes and its host.
        prefix = "file:" if path.as_posix().startswith("//") else "file:///"
        return prefix + urllib.parse.quote(path.as_posix(), safe="/:", errors="surrogatepass")
    return urllib.parse.quote(use_forward_slashes(name), errors="surrogateescape")
