"""Finds the edits of Python code."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from itertools import accumulate, pairwise

from mutants.mutant import Edit

_MOVED_BOUNDARIES = {"<": "<=", "<=": "<", ">": ">=", ">=": ">"}
_NOT_AT_RUN_TIME = ("TYPE_CHECKING", "__name__ == '__main__'")


class _Source:
    """Converts the positions of `ast`, whose columns count bytes, to offsets in the text."""

    def __init__(self, text: str) -> None:
        self.text = text
        self._lines = text.split("\n")
        self._line_starts = [0, *accumulate(len(line) + 1 for line in self._lines)]

    def replace(self, node: ast.expr | ast.stmt, text: str) -> Edit:
        assert node.end_lineno is not None and node.end_col_offset is not None
        start = self._find_offset(node.lineno, node.col_offset)
        return Edit(start, self._find_offset(node.end_lineno, node.end_col_offset), text)

    def _find_offset(self, line: int, column: int) -> int:
        return self._line_starts[line - 1] + len(self._lines[line - 1].encode()[:column].decode())


def find_edits(text: str) -> Iterator[Edit]:
    source = _Source(text)
    for node in _walk_code(ast.parse(text)):
        if isinstance(node, ast.If | ast.comprehension):
            yield from _drop_single_conditions(source, node)
        elif isinstance(node, ast.BoolOp):
            yield from _drop_clauses(source, node)
        elif isinstance(node, ast.Compare):
            yield from _move_boundaries(source, node)
        elif isinstance(node, ast.Raise):
            yield source.replace(node, "pass")


def _walk_code(node: ast.AST) -> Iterator[ast.AST]:
    """Yields all nodes outside assertions and f-strings."""
    yield node
    for child in ast.iter_child_nodes(node):
        if not isinstance(child, ast.Assert | ast.JoinedStr):
            yield from _walk_code(child)


def _drop_single_conditions(source: _Source, node: ast.If | ast.comprehension) -> Iterator[Edit]:
    tests, constant = ([node.test], "False") if isinstance(node, ast.If) else (node.ifs, "True")
    for test in tests:
        if not isinstance(test, ast.BoolOp) and not _assigns(test) and ast.unparse(test) not in _NOT_AT_RUN_TIME:
            yield source.replace(test, constant)


def _drop_clauses(source: _Source, node: ast.BoolOp) -> Iterator[Edit]:
    neutral = "True" if isinstance(node.op, ast.And) else "False"
    for clause in node.values:
        is_default_value = isinstance(clause, ast.Constant | ast.List | ast.Tuple | ast.Dict)
        if not is_default_value and not _assigns(clause):
            yield source.replace(clause, neutral)


def _move_boundaries(source: _Source, node: ast.Compare) -> Iterator[Edit]:
    for left, right in pairwise([node.left, *node.comparators]):
        gap_start, gap_end = source.replace(left, "").end, source.replace(right, "").start
        operator = re.compile(r"[\s)]*([<>]=?)").match(source.text, gap_start, gap_end)
        if operator:
            yield Edit(*operator.span(1), _MOVED_BOUNDARIES[operator[1]])


def _assigns(node: ast.expr) -> bool:
    """Returns whether later code would lack a variable without this expression, which any test would notice."""
    return any(isinstance(child, ast.NamedExpr) for child in ast.walk(node))
