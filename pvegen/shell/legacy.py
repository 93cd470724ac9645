"""A site's own snippets that fit none but those of pvegen 0.2.0: that version itself goes on building with them.

Until then a site could replace every function of the runtime. A folder that does so, or names
what has gone since, is given to that version as it was released (RELEASED), which nobody develops.
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
import tempfile
import tomllib
import zipfile
from collections.abc import Mapping, Sequence
from functools import cache
from string import Formatter

import jinja2
from jinja2 import nodes

from pvegen.shell.render import SYNTAX
from pvegen.shell.snippets import find_snippets_folder, list_snippet_files, read_normalized_bytes

# The packages `pvegen` and `snippets` of its commit.
RELEASED = os.path.join(os.path.dirname(os.path.abspath(__file__)), "released-0.2.0.zip")
_START = "import sys; sys.path.insert(0, sys.argv[1]); del sys.argv[:2]; from pvegen.__main__ import main; main()"

_FUNCTION = re.compile(r"^([a-z_][a-z0-9_]*) ?\(\)", re.MULTILINE)
_MESSAGE = re.compile(r"\b[mt]\(\"([\w.-]+)\"")
# What calls nothing: what Jinja fills in, texts, comments, variables with what stands in for them.
_NO_CALL = re.compile(r"\{\{.*?\}\}|\{%.*?%\}|'[^']*'|^\s*#.*?$|\$\{[^{}]*\}|\$\w+", re.DOTALL | re.MULTILINE)
_WORD = re.compile(r"(?<![\w./-])[a-z_][a-z0-9_]*(?![\w./=-])")


def run_legacy_version(arguments: Sequence[str]) -> int:
    """Have that version do a call; its exit status."""
    with tempfile.TemporaryDirectory(prefix="pvegen-") as folder:
        with zipfile.ZipFile(RELEASED) as archive:
            archive.extractall(folder)
        # What it keeps for its next start is of a folder that is gone by then.
        environment = {**os.environ, "XDG_CACHE_HOME": os.path.join(folder, "cache")}
        # By -P nothing is loaded of the folder of the call.
        words = [sys.executable, "-P", "-c", _START, folder, sys.argv[0], *arguments]
        return subprocess.run(words, env=environment, check=False).returncode


def find_legacy_snippets(site: str) -> list[str]:
    """The files of a site's folder that fit the snippets of 0.2.0 alone, by their names in it."""
    found = [name for name in sorted(list_snippet_files(site)) if os.path.isfile(os.path.join(site, name))]
    return [name for name in found if _is_legacy_snippet(site, name)]


def _is_legacy_snippet(site: str, name: str) -> bool:
    """Whether a file has a part in the runtime or the frame, or names what has gone."""
    if name.startswith("runtime/") or name == "script.sh" or name in find_removed_names():
        return True
    try:
        text = read_normalized_bytes(os.path.join(site, name)).decode()
        if name.startswith("messages/"):
            return not find_removed_names().isdisjoint(_list_message_names(text))
        named = {*_MESSAGE.findall(text), *find_command_words(text), *_list_template_values(text)} - {
            *_FUNCTION.findall(text)
        }
    except (ValueError, jinja2.TemplateSyntaxError):  # that is told where it is read
        return False
    return name.endswith(".sh") and not find_removed_names().isdisjoint(named)


def find_command_words(snippet: str) -> list[str]:
    """The words of a step's snippet that may call something."""
    return _WORD.findall(_NO_CALL.sub(" ", snippet))


def _list_message_names(catalogue: str) -> set[str]:
    """The messages of a catalogue, and what each is filled in with, as "message {name}"."""
    found = tomllib.loads(catalogue)
    gaps = {f"{name} {{{gap}}}" for name, text in found.items() for _, gap, _, _ in Formatter().parse(str(text)) if gap}
    return found.keys() | gaps


def _list_template_values(snippet: str) -> set[str]:
    """What a snippet is filled in with, as "{name}": values, and parts of them, also as "{of.name}"."""
    tree = jinja2.Environment(**SYNTAX).parse(snippet)
    names = {kind: {node.name for node in tree.find_all(nodes.Name) if node.ctx == kind} for kind in ("load", "store")}
    found = names["load"] - names["store"]
    for part in tree.find_all(nodes.Getattr):
        found |= {part.attr, f"{getattr(part.node, 'name', '')}.{part.attr}"}
    return {f"{{{name}}}" for name in found}


@cache
def find_removed_names() -> frozenset[str]:
    """What a site's own snippets could name of those of 0.2.0, and cannot of today's."""
    with zipfile.ZipFile(RELEASED) as archive:
        names = [name for name in archive.namelist() if name.startswith("snippets/") and not name.endswith("/")]
        released = {name.removeprefix("snippets/"): archive.read(name).decode() for name in names}
    ours = find_snippets_folder()
    return _collect_snippet_names(released) - _collect_snippet_names(
        {name: read_normalized_bytes(os.path.join(ours, name)).decode() for name in list_snippet_files(ours)}
    )


def _collect_snippet_names(texts: Mapping[str, str]) -> frozenset[str]:
    """Files, functions, messages and values of some snippets."""
    found = set(texts)
    for name, text in texts.items():
        if name.startswith("messages/"):
            found |= _list_message_names(text)
        elif name.startswith("steps/"):
            found |= _list_template_values(text) if name.endswith(".sh") else set()
        else:
            found |= {*_FUNCTION.findall(text)}
    return frozenset(found)
