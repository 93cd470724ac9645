"""The hazards in traps.toml, and the tests that are marked as guarding them."""

from __future__ import annotations

import ast
import functools
import tomllib
from collections import defaultdict
from pathlib import Path

HERE = Path(__file__).parent


def load_hazards() -> dict[str, dict[str, str]]:
    """Returns {item: {"wrong": ..., "ours": ...}} in file order."""
    return {name: item for name, item in _load_data().items() if name != "groups"}


def _load_data() -> dict[str, dict[str, str]]:
    return tomllib.loads((HERE / "traps.toml").read_text("utf-8"))


@functools.cache
def _find_tests() -> dict[str, list[ast.expr]]:
    """Returns {FILE::NAME of a test: its decorators}."""
    return {
        f"{path.name}::{node.name}": node.decorator_list
        for path in sorted(HERE.rglob("test_*.py"))
        for node in ast.parse(path.read_text("utf-8")).body
        if isinstance(node, ast.FunctionDef) and node.name.startswith("test_")
    }


@functools.cache
def find_guards() -> dict[str, list[str]]:
    """Returns {item: the tests that are marked with it}."""
    found: dict[str, list[str]] = defaultdict(list)
    for test, marks in _find_tests().items():
        for mark in marks:
            if isinstance(mark, ast.Call) and ast.unparse(mark.func) == "pytest.mark.trap":
                for word in mark.args:
                    found[str(ast.literal_eval(word))].append(test)
    return found


def find_ci_tests() -> set[str]:
    """Returns the tests that every submission must pass."""
    return {
        test
        for test, marks in _find_tests().items()
        for mark in marks
        if ast.unparse(mark).startswith("pytest.mark.core")
    }
