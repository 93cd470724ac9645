"""No module of pvegen imports one that imports it, whichever way round and however late."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from pathlib import Path

import pytest

import pvegen

PACKAGE = Path(pvegen.__file__).parent


def modules(package: Path) -> dict[str, Path]:
    """Each module's file by its name; a package's is its __init__.py."""
    found = {}
    for path in package.rglob("*.py"):
        parts = path.relative_to(package.parent).with_suffix("").parts
        found[".".join(parts[:-1] if parts[-1] == "__init__" else parts)] = path
    return found


def imported(name: str, path: Path, known: dict[str, Path]) -> set[str]:
    """The modules that one imports: at its top, inside functions, and for the type checker alone.

    To import a module Python runs the packages around it first, so that they count, too.
    """
    found = set()
    for full in _names(ast.parse(path.read_text("utf-8"))):
        parts = full.split(".")
        found |= {".".join(parts[:length]) for length in range(1, len(parts) + 1)}
    return {one for one in found & known.keys() if one != name and not name.startswith(f"{one}.")}


def _names(tree: ast.Module) -> Iterator[str]:
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            assert node.level == 0, "imports name their module in full"
            yield from (f"{node.module}.{alias.name}" for alias in node.names)


def circle(graph: dict[str, set[str]]) -> list[str]:
    """The modules of one circle, the first one again at the end; nothing where there is none."""
    done: set[str] = set()
    for start in sorted(graph):
        way = [start]
        left = [iter(sorted(graph[start]))]
        while way:
            following = next(left[-1], None)
            if following is None:
                done.add(way.pop())
                left.pop()
            elif following in way:
                return [*way[way.index(following) :], following]
            elif following not in done:
                way.append(following)
                left.append(iter(sorted(graph[following])))
    return []


def test_no_imports_go_in_a_circle() -> None:
    known = modules(PACKAGE)
    assert len(known) > 100
    found = circle({name: imported(name, path, known) for name, path in known.items()})
    assert not found, "a circle of imports: " + " -> ".join(found)


@pytest.mark.parametrize(
    "late",
    [
        "def call() -> None:\n    from p import one\n",
        "def call() -> None:\n    import p.one\n",
        "from typing import TYPE_CHECKING\nif TYPE_CHECKING:\n    from p.one import Name\n",
    ],
    ids=["in a function", "as a whole", "for the type checker"],
)
def test_a_circle_is_named_however_late_it_closes(tmp_path: Path, late: str) -> None:
    (tmp_path / "p").mkdir()
    for name, text in {
        "__init__": "",
        "one": "import p.two\n",
        "two": "from p.three import x\n",
        "three": late,
    }.items():
        (tmp_path / "p" / f"{name}.py").write_text(text)
    known = modules(tmp_path / "p")
    found = circle({name: imported(name, path, known) for name, path in known.items()})
    assert found == ["p.one", "p.two", "p.three", "p.one"]


def test_a_package_that_runs_before_its_module_counts(tmp_path: Path) -> None:
    (tmp_path / "p" / "inner").mkdir(parents=True)
    files = {
        "__init__": "",
        "inner/__init__": "from p import low\n",
        "inner/leaf": "",
        "low": "from p.inner import leaf\n",
    }
    for name, text in files.items():
        (tmp_path / "p" / f"{name}.py").write_text(text)
    known = modules(tmp_path / "p")
    assert circle({name: imported(name, path, known) for name, path in known.items()}) == [
        "p.inner",
        "p.low",
        "p.inner",
    ]
