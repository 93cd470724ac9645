"""Finds the modules of a Python package, and those that each of them imports."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from pathlib import Path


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


def find_direct_imports(path: Path, known: dict[str, Path]) -> set[str]:
    """Returns the modules that a file's import statements name, without their enclosing packages."""
    names = _iter_imported_names(ast.parse(path.read_text("utf-8")))
    return {name if name in known else name.rpartition(".")[0] for name in names} & known.keys()


def _iter_imported_names(tree: ast.Module) -> Iterator[str]:
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            assert node.level == 0, "imports name their module in full"
            yield from (f"{node.module}.{alias.name}" for alias in node.names)
