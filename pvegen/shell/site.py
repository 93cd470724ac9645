"""Finds files among a site's own snippets that pvegen does not use.

Each must replace one of ours or be included by another one. Without this check, a file with a
misspelt name would be ignored without a message.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path

from pvegen import catalogue, textfile
from pvegen.shell.runtime import is_shared_snippet
from pvegen.shell.snippets import FOLDERS, find_snippets_folder
from pvegen.spelling import find_closest_match

# A site's own messages can stand in one file, whereas ours are in a folder of that name.
_MESSAGES = {"messages/en.toml"}


def find_unused_snippets(site: Path) -> list[str]:
    """The unused files of a site's folder, one line each."""
    place = Path(find_snippets_folder())
    ours = {
        name for name in _list_snippet_paths(place) if (place / name).is_file() and not is_shared_snippet(name)
    } | _MESSAGES
    found = sorted(_list_snippet_paths(site))
    included = _find_included_snippets(site, found)
    said = []
    for name in found:
        path = site / name
        if path.is_dir() and name not in ours:
            continue
        if not path.is_file():
            said.append(catalogue.format_message("build", "unused_kind", name=name))
        elif name not in ours and name not in included:
            near = find_closest_match(name, sorted(ours))
            shown = catalogue.escape_unprintable(name)
            said.append(catalogue.format_message("build", "unused_near", name=name, near=near) if near else shown)
    return said


def _list_snippet_paths(folder: Path) -> Iterator[str]:
    """All that is in the folders of snippets, but for hidden files, and the shell beside them: paths from here."""
    todo = [name for name in os.listdir(folder) if name in FOLDERS or name.endswith(".sh")]
    while todo:
        name = todo.pop()
        yield name
        if (folder / name).is_dir():
            todo += [f"{name}/{entry}" for entry in os.listdir(folder / name) if not entry.startswith(".")]


def _find_included_snippets(site: Path, names: list[str]) -> set[str]:
    """The snippets that a site's own ones include; what cannot be parsed is told when it is rendered."""
    import jinja2
    from jinja2 import meta

    from pvegen.shell.render import SYNTAX

    environment = jinja2.Environment(**SYNTAX)
    found: set[str] = set()
    for name in names:
        if not (site / name).is_file() or name.startswith("messages/"):
            continue
        try:
            parsed = environment.parse(textfile.read_text_file(str(site / name)))
        except (jinja2.TemplateError, ValueError):
            continue
        for used in meta.find_referenced_templates(parsed):
            if used is None:  # worked out while rendering: it may be any
                return set(names)
            found.add(used)
    return found
