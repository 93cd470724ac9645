"""Finds the built-in snippets by their file names. snippets/README.md explains the naming rules.

A snippet is a template of shell code. Its name or its folder gives its kind: node/names.step.sh is a step, for example.
The kinds of shell files are:

- script: the main template of a script, or a part of a standalone script such as update.sh.
- step, fragment: the template of a step, and text that templates include.
- runtime: code that every node script has. host: its part which undoes and guards operating system settings
  such as [[file]] and [kernel].
- chapter, library: modules, and single functions, that a script has only if it calls them.
- program: a file that a script installs on the node.
"""

import hashlib
import os
import re
import tomllib
from collections.abc import Iterator
from functools import cache
from typing import Literal

Kind = Literal["script", "step", "fragment", "runtime", "host", "chapter", "library", "program"]

LIBRARY_FOLDER = "shared"
# The folders of the files that all_nodes.sh, update.sh, install_pve.sh and dead_cluster.sh include.
_SCRIPT_FOLDERS = ("all_nodes", "update", "install", "recovery")
# The kinds that a file states in its name, as in NAME.step.sh.
_NAMED_KINDS: tuple[Kind, ...] = ("step", "fragment", "runtime", "host", "program")
_PACKAGE = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
_RELEASED_NAMES = "released-names.toml"
# Documentation and an editor's backups have other endings.
_SOURCE_SUFFIXES = (".awk", ".conf", ".css", ".j2", ".py", ".sh", ".toml")


@cache
def find_snippets_folder() -> str:
    """Returns the folder of the built-in snippets: inside the installed package, or next to it in a checkout."""
    for folder in (os.path.join(_PACKAGE, "snippets"), os.path.join(os.path.dirname(_PACKAGE), "snippets")):
        if os.path.exists(os.path.join(folder, "script.sh")):
            return folder
    raise FileNotFoundError("pvegen was installed without its snippets")


@cache
def list_files(suffix: str = "") -> tuple[str, ...]:
    """Returns the sorted paths of the built-in files that end with `suffix`, relative to the snippets folder."""
    return tuple(path for path in _scan_files(find_snippets_folder()) if path.endswith(suffix))


@cache
def compute_fingerprint() -> bytes:
    """Returns a cache key that changes when any file of pvegen is added, removed, edited or reinstalled.

    Like git, it relies on the files' sizes and times, because reading them all would take a tenth of a small build.
    """
    lines = []
    for folder in (find_snippets_folder(), _PACKAGE):
        for path, entry in _scan_files(folder).items():
            status = entry.stat()
            lines.append(f"{path} {status.st_size} {status.st_mtime_ns} {status.st_ctime_ns}")
    return hashlib.sha256("\n".join(lines).encode()).digest()


@cache
def hash_own_files() -> str:
    """Returns the SHA-256 of the files that determine what pvegen builds. It is the same in every installation."""
    checksum = hashlib.sha256()
    for folder in (find_snippets_folder(), _PACKAGE):
        for path, entry in _scan_files(folder).items():
            if path.endswith(_SOURCE_SUFFIXES):
                with open(entry, "rb") as file:
                    content = file.read().replace(b"\r\n", b"\n")  # git converts the line endings on Windows
                checksum.update(b"%s %d\n%s" % (path.encode(), len(content), content))
    return checksum.hexdigest()


@cache
def _scan_files(folder: str) -> dict[str, os.DirEntry[str]]:
    return dict(sorted(_walk_folder(folder, prefix="")))


def _walk_folder(root: str, prefix: str) -> Iterator[tuple[str, os.DirEntry[str]]]:
    for entry in os.scandir(os.path.join(root, prefix)):
        # An editor's lock file and bytecode are no sources. An installed package's snippets are scanned separately.
        if entry.name.startswith(".") or entry.name in ("__pycache__", "snippets"):
            continue
        if entry.is_dir():
            yield from _walk_folder(root, f"{prefix}{entry.name}/")
        else:
            yield prefix + entry.name, entry


@cache
def get_kind(path: str) -> Kind:
    """Returns what a shell file is. The path is that of a built-in file, or the name of a custom snippet."""
    folder, _, rest = path.partition("/")
    if not rest or folder in _SCRIPT_FOLDERS:
        return "script"
    if folder == LIBRARY_FOLDER:
        return "library"
    if folder == "steps":
        return "step"
    words = os.path.basename(path).split(".")[1:]
    return next((kind for kind in _NAMED_KINDS if kind in words), "chapter")


def list_shell_files(*kinds: Kind) -> list[str]:
    """Returns the sorted paths of the built-in shell files of these kinds."""
    return [path for path in list_files(".sh") if get_kind(path) in kinds]


def get_stem(path: str) -> str:
    """Returns a file's name up to the first dot: the name of its step or chapter."""
    return os.path.basename(path).partition(".")[0]


def is_changing(path: str) -> bool:
    """Returns whether a file of the runtime or of a chapter has state-changing functions."""
    return path.endswith(".change.sh")


def is_shared_snippet(path: str) -> bool:
    """Returns whether a shell file belongs to the code that node scripts share."""
    return get_kind(path) in ("runtime", "host", "chapter", "library")


@cache
def list_shared_functions() -> frozenset[str]:
    """Returns the names of all shell functions that node scripts share."""
    names: set[str] = set()
    for path in filter(is_shared_snippet, list_files(".sh")):
        with open(os.path.join(find_snippets_folder(), path), encoding="utf-8") as file:
            names.update(re.findall(r"(?m)^(\w+)\(\) [{(]", file.read()))
    return frozenset(names)


@cache
def map_overridable_names() -> dict[str, str]:
    """Maps each name by which a custom snippet replaces a built-in file to the path of that file.

    For example, a user's "steps/names.sh" replaces "node/names.step.sh".
    """
    with open(os.path.join(find_snippets_folder(), _RELEASED_NAMES), "rb") as file:
        names: dict[str, str] = tomllib.load(file)
    for extension in ("sh", "toml"):
        names |= {f"steps/{get_stem(path)}.{extension}": path for path in list_files(f".step.{extension}")}
    return names | {path: path for path in list_files(".sh") if "/" not in path}


def find_builtin_path(name: str) -> str:
    """Returns the path of the built-in file for a template name, which is an overridable name or already a path."""
    return map_overridable_names().get(name, name)
