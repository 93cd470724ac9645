"""Runs a bundled copy of pvegen 0.2.0 for custom script templates (snippets) that work only with that version.

Up to 0.2.0, users could replace any function of the shared shell library. If a snippets folder does that, or uses a
name that has since been removed, the command is handed over to the unchanged 0.2.0 release.
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
import tempfile
import tomllib
import zipfile
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from string import Formatter

import jinja2
from jinja2 import nodes

from pvegen.shell import layout
from pvegen.shell.documented_functions import find_shell_command_names
from pvegen.shell.snippets import list_snippet_files, read_builtin_file, read_normalized_bytes
from pvegen.shell.templates import SYNTAX

# The `pvegen` and `snippets` folders of the 0.2.0 release.
RELEASED = os.path.join(os.path.dirname(os.path.abspath(__file__)), "released-0.2.0.zip")
_START = "import sys; sys.path.insert(0, sys.argv[1]); del sys.argv[:2]; from pvegen.__main__ import main; main()"

# The definition of a shell function: "name()".
_FUNCTION = re.compile(r"^([a-z_][a-z0-9_]*) ?\(\)", re.MULTILINE)
# A template's use of a message: m("KEY") or t("KEY").
_MESSAGE = re.compile(r"\b[mt]\(\"([\w.-]+)\"")
# These values still exist, although no built-in step reads them directly.
_KEPT_VALUES = {"{port}", "{needs.group}", "{needs.package}", "{needs.path}", "{needs.pool}", "{needs.tool}"}


def run_legacy_version(arguments: Sequence[str]) -> int:
    """Runs a command line with pvegen 0.2.0, and returns its exit status."""
    with tempfile.TemporaryDirectory(prefix="pvegen-") as folder:
        with zipfile.ZipFile(RELEASED) as archive:
            archive.extractall(folder)
        # Its cache entries would refer to the temporary folder, so they are deleted with it.
        environment = {**os.environ, "XDG_CACHE_HOME": os.path.join(folder, "cache")}
        # -P prevents imports from the working directory.
        words = [sys.executable, "-P", "-c", _START, folder, sys.argv[0], *arguments]
        return subprocess.run(words, env=environment, check=False).returncode


def find_legacy_snippets(site: str) -> list[str]:
    """Returns the files in a custom snippets folder that work only with pvegen 0.2.0."""
    found = [name for name in sorted(list_snippet_files(site)) if os.path.isfile(os.path.join(site, name))]
    return [name for name in found if _is_legacy_snippet(site, name)]


def _is_legacy_snippet(site: str, name: str) -> bool:
    """Returns whether a custom script template needs pvegen 0.2.0.

    It does if it overrides the shared shell library or script.sh, or uses a name that has since been removed.
    """
    if name.startswith("runtime/") or name == "script.sh" or name in find_names_removed_since_legacy_version():
        return True
    try:
        text = read_normalized_bytes(os.path.join(site, name)).decode()
        if name.startswith("messages/"):
            return not find_names_removed_since_legacy_version().isdisjoint(_list_message_names(text))
        named = {*_MESSAGE.findall(text), *find_shell_command_names(text), *_list_template_values(text)} - {
            *_FUNCTION.findall(text)
        }
    except (ValueError, jinja2.TemplateSyntaxError):  # reported later, when the file is loaded
        return False
    return name.endswith(".sh") and not find_names_removed_since_legacy_version().isdisjoint(named)


def _list_message_names(catalogue: str) -> set[str]:
    """Returns the keys in a message file, and each of their placeholders as "key {placeholder}"."""
    found = tomllib.loads(catalogue)
    gaps = {f"{name} {{{gap}}}" for name, text in found.items() for _, gap, _, _ in Formatter().parse(str(text)) if gap}
    return found.keys() | gaps


def _list_template_values(snippet: str) -> set[str]:
    """Returns the template values that a snippet reads, as "{name}" and "{name.attribute}".

    The snippet's own names do not count: in `for peer in others`, `peer.name` is "{others.name}".
    """
    tree = jinja2.Environment(**SYNTAX).parse(snippet)
    own_names = {node.name for node in tree.find_all(nodes.Name) if node.ctx != "load"}
    # A function such as m() exists even if no built-in step calls it.
    functions = {call.node.name for call in tree.find_all(nodes.Call) if isinstance(call.node, nodes.Name)}
    return {f"{{{path}}}" for path in _walk_value_paths(tree, dict.fromkeys(own_names | functions, "")) if path}


def _walk_value_paths(node: nodes.Node, aliases: Mapping[str, str]) -> Iterator[str]:
    """Yields the path of each expression in a template. `aliases` has the paths that local names stand for."""
    yield _get_value_path(node, aliases)
    if isinstance(node, nodes.For) and isinstance(node.target, nodes.Name):
        aliases = {**aliases, node.target.name: _get_value_path(node.iter, aliases)}
    for child in node.iter_child_nodes():
        yield from _walk_value_paths(child, aliases)


def _get_value_path(node: nodes.Node, aliases: Mapping[str, str]) -> str:
    """Returns the dotted path of the template value that an expression reads, or "" if it is no such value."""
    if isinstance(node, nodes.Name):
        return aliases.get(node.name, node.name)
    if isinstance(node, nodes.Getattr) and (parent := _get_value_path(node.node, aliases)):
        return f"{parent}.{node.attr}"
    return ""


@cache
def find_names_removed_since_legacy_version() -> frozenset[str]:
    """Returns the files, functions, messages and template values of pvegen 0.2.0 that no longer exist."""
    with zipfile.ZipFile(RELEASED) as archive:
        names = [name for name in archive.namelist() if name.startswith("snippets/") and not name.endswith("/")]
        released = {name.removeprefix("snippets/"): archive.read(name).decode() for name in names}
    paths = {path: path for path in layout.list_shell_files("runtime", "host", "chapter", "library")}
    paths |= {f"messages/{path}": path for path in layout.list_files("messages.toml")} | layout.map_overridable_names()
    current = {name: read_builtin_file(path).decode() for name, path in paths.items()}
    return _collect_snippet_names(released) - _collect_snippet_names(current) - _KEPT_VALUES


def _collect_snippet_names(texts: Mapping[str, str]) -> frozenset[str]:
    """Returns the names of the files, functions, messages and template values in a set of snippets."""
    found = {name for name in texts if not name.startswith("messages/")}  # a message file may have any name
    for name, text in texts.items():
        if name.startswith("messages/"):
            found |= _list_message_names(text)
        elif name.startswith("steps/"):
            found |= _list_template_values(text) if name.endswith(".sh") else set()
        else:
            found |= {*_FUNCTION.findall(text)}
    return frozenset(found)
