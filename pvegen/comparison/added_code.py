"""Finds the shared code that a change of the description brings into a cluster's scripts, or takes out."""

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from pvegen.shell.render import NodeCode


class SharedCodeChange(NamedTuple):
    """The name of each chapter, and each network manager's code, that is new, and whether any code has left."""

    added: Sequence[str] = ()
    has_removed: bool = False


def compare_shared_code(old: Iterable[NodeCode], new: Iterable[NodeCode]) -> SharedCodeChange:
    """Compares the shared code that this pvegen puts into the scripts of two descriptions."""
    before, after = _list_shared_files(old), _list_shared_files(new)
    added = list(dict.fromkeys(name for key, name in after.items() if key not in before))
    return SharedCodeChange(added, has_removed=bool(before.keys() - after.keys()))


def _list_shared_files(scripts: Iterable[NodeCode]) -> dict[tuple[str, str], str]:
    """Maps each (chapter, file) of the scripts' shared code to its name for users."""
    files: dict[tuple[str, str], str] = {}
    for script in scripts:
        files |= {("", one.name): f"runtime-{script.manager}" for one in script.runtime.pieces}
        for chapter in script.chapters:
            files |= {(chapter.name, one.name): chapter.name for one in chapter.pieces}
    return files
