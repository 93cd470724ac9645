"""pvegen has no import cycles, not even through indirect or lazy imports."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.python_imports import find_imports, find_modules

import pvegen
from pvegen.tables import TABLES

PACKAGE = Path(pvegen.__file__).parent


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
        "lazy from p.one import Name\n",
    ],
    ids=["in a function", "as a whole", "for the type checker", "with the keyword"],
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
