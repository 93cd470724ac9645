"""`pvegen runtime`: the part that scripts share, to be read and approved once."""

from __future__ import annotations

import json
import os
import sys
from pathlib import Path

from pvegen import __version__, catalogue, errors
from pvegen.commands.diagnostics import get_view_or_exit
from pvegen.commands.targets import check_target_exists
from pvegen.describe.load import load_description
from pvegen.plan import plan_scripts
from pvegen.shell.call_graph import find_reachable_functions, split_functions
from pvegen.shell.render import RenderedScript, Renderer
from pvegen.shell.runtime import END, Runtime
from pvegen.targets import Targets

# What `pvegen` looks for where no description is named, and what most nodes run.
_DESCRIPTION, _TARGET = "cluster.toml", "pve-9"


def print_runtime(
    file: str | None,
    *,
    target: str | None,
    digest: bool,
    function: str | None,
    snippets: Path | None,
    targets: str | None,
    form: str,
) -> int:
    """Print it as scripts have it, to their last line, its digest alone, or a function with all that it calls.

    The scripts of a description have chapters above it: those are printed, too.

    1 where the description has mistakes, 2 for an unknown target or function.
    """
    known = Targets(targets)
    view = None
    if target is None and (file is not None or os.path.exists(_DESCRIPTION)):
        view = get_view_or_exit(load_description(file or _DESCRIPTION, known))
        target = view.description.cluster.target
    elif target is None:
        target = _TARGET
        print(catalogue.format_message("build", "runtime_of", target=target), file=sys.stderr)
    if not check_target_exists(known, target):
        return errors.EXIT_USAGE
    system = known.load(target)
    renderer = Renderer(snippets)
    manager = system.network["manager"]
    found = renderer.get_runtime(manager)
    if function is not None:
        return _print_function_with_callees(found, function)
    needed = (
        set().union(*(_list_chapter_names(renderer.render_script(script)) for script in plan_scripts(view, system)))
        if view
        else set()
    )
    chapters = [chapter for chapter in found.chapters if chapter.name in needed]
    text = "".join(chapter.text for chapter in chapters) + found.text + END
    if form == "json":
        told = {"format": 1, "pvegen": __version__, "manager": manager, "sha256": found.digest, "text": text}
        print(json.dumps(told, indent=2, ensure_ascii=False))
    else:
        print(found.digest if digest else text, end="\n" if digest else "")
    return 0


def _list_chapter_names(script: RenderedScript) -> set[str]:
    """The names of those that a script has."""
    return {chapter.name for chapter in script.chapters}


def _print_function_with_callees(found: Runtime, name: str) -> int:
    """Print a function, of the runtime or a chapter, and all that it calls, in the order of the text."""
    texts = dict(split_functions("".join(chapter.text for chapter in found.chapters) + found.text))
    if name not in found.calls:
        hint = catalogue.format_suggestion(name, sorted(found.calls))
        print(catalogue.format_message("build", "no_function", name=name, hint=hint), file=sys.stderr)
        return errors.EXIT_USAGE
    called = find_reachable_functions(name, found.calls)
    print(texts[name].strip("\n"))
    for other, text in texts.items():
        if other in called and other != name:
            print("\n" + text.strip("\n"))
    return 0
