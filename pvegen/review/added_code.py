"""Finds the shared code that a change of the description brings into a cluster's scripts."""

from __future__ import annotations

from pvegen.compose import plan_node_scripts
from pvegen.describe.derivation.views import View
from pvegen.shell.render import Renderer
from pvegen.targets import Targets


def find_added_code(old: View, new: View, targets: Targets, renderer: Renderer) -> dict[str, int]:
    """Returns the name and the number of lines of each chapter, and each network manager's code, that is new."""
    before = _list_shared_files(old, targets, renderer)
    added: dict[str, int] = {}
    for key, (name, lines) in _list_shared_files(new, targets, renderer).items():
        if key not in before:
            added[name] = added.get(name, 0) + lines
    return added


def _list_shared_files(view: View, targets: Targets, renderer: Renderer) -> dict[tuple[str, str], tuple[str, int]]:
    """Maps each (chapter, file) of the scripts' shared code to its name for users and its number of lines."""
    files: dict[tuple[str, str], tuple[str, int]] = {}
    for plan in plan_node_scripts(view, targets.load(view.description.cluster.target)):
        script = renderer.render_script(plan)
        files |= {("", one.name): (f"runtime-{plan.values['manager']}", one.lines) for one in script.runtime.pieces}
        for chapter in script.chapters:
            files |= {(chapter.name, one.name): (chapter.name, one.lines) for one in chapter.pieces}
    return files
