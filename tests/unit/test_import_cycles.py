"""pvegen has no import cycles, not even through indirect or lazy imports."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from pathlib import Path

import pytest

import pvegen
from pvegen.tables import TABLES

PACKAGE = Path(pvegen.__file__).parent


def find_modules(package: Path) -> dict[str, Path]:
    """Returns each module's file by module name. A package's file is its __init__.py."""
    found = {}
    for path in package.rglob("*.py"):
        parts = path.relative_to(package.parent).with_suffix("").parts
        found[".".join(parts[:-1] if parts[-1] == "__init__" else parts)] = path
    return found


def find_imports(name: str, path: Path, known: dict[str, Path]) -> set[str]:
    """Returns the modules that a module imports: at the top, inside functions, and for type checking only.

    Python runs the enclosing packages before it imports a module, so they count too.
    """
    tree = ast.parse(path.read_text("utf-8"))
    found = set()
    for full in _iter_imported_names(tree):
        parts = full.split(".")
        found |= {".".join(parts[:length]) for length in range(1, len(parts) + 1)}
    return {one for one in found & known.keys() if one != name and not name.startswith(f"{one}.")}


def _iter_imported_names(tree: ast.Module) -> Iterator[str]:
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            assert node.level == 0, "imports name their module in full"
            yield from (f"{node.module}.{alias.name}" for alias in node.names)


def find_cycle(graph: dict[str, set[str]]) -> list[str]:
    """Returns the modules of one cycle, with the first repeated at the end, or an empty list if there is none."""
    done: set[str] = set()
    for start in sorted(graph):
        stack = [start]
        left = [iter(sorted(graph[start]))]
        while stack:
            following = next(left[-1], None)
            if following is None:
                done.add(stack.pop())
                left.pop()
            elif following in stack:
                return [*stack[stack.index(following) :], following]
            elif following not in done:
                stack.append(following)
                left.append(iter(sorted(graph[following])))
    return []


@pytest.mark.not_quick
def test_package_has_no_import_cycles() -> None:
    known = find_modules(PACKAGE)
    assert len(known) > 100
    graph = {name: find_imports(name, path, known) for name, path in known.items()}
    # A call of load_declaration imports a table's declaration.
    for name in (name for name, path in known.items() if "load_declaration(table)" in path.read_text("utf-8")):
        graph[name] |= {f"{table.__module__}.declaration" for table in TABLES}
    found = find_cycle(graph)
    assert not found, "import cycle: " + " -> ".join(found)


@pytest.mark.parametrize(
    "late",
    [
        "def call() -> None:\n    from p import one\n",
        "def call() -> None:\n    import p.one\n",
        "from typing import TYPE_CHECKING\nif TYPE_CHECKING:\n    from p.one import Name\n",
    ],
    ids=["in a function", "as a whole", "for the type checker"],
)
def test_cycle_through_a_lazy_import_is_detected(tmp_path: Path, late: str) -> None:
    (tmp_path / "p").mkdir()
    for name, text in {
        "__init__": "",
        "one": "import p.two\n",
        "two": "from p.three import x\n",
        "three": late,
    }.items():
        (tmp_path / "p" / f"{name}.py").write_text(text)
    known = find_modules(tmp_path / "p")
    found = find_cycle({name: find_imports(name, path, known) for name, path in known.items()})
    assert found == ["p.one", "p.two", "p.three", "p.one"]


def test_cycle_through_a_package_init_is_detected(tmp_path: Path) -> None:
    (tmp_path / "p" / "inner").mkdir(parents=True)
    files = {
        "__init__": "",
        "inner/__init__": "from p import low\n",
        "inner/leaf": "",
        "low": "from p.inner import leaf\n",
    }
    for name, text in files.items():
        (tmp_path / "p" / f"{name}.py").write_text(text)
    known = find_modules(tmp_path / "p")
    assert find_cycle({name: find_imports(name, path, known) for name, path in known.items()}) == [
        "p.inner",
        "p.low",
        "p.inner",
    ]
