"""Finds the edits of an awk program."""

from __future__ import annotations

import re
from collections.abc import Iterator

from mutants.mutant import Edit

_MOVED_BOUNDARIES = {"<": "<=", "<=": "<", ">": ">=", ">=": ">"}
# A slash that follows an operand is a division.
_TEXT = re.compile(
    r"""
      "(?:\\.|[^"\\\n])*"
    | (?P<comment> \#.* )
    | (?P<before> (?:^|[(,~!&|{;?:=]|\breturn)\ * ) /(?:\\.|\[\^?\]?(?:\\.|[^]\n])*\]|[^/\\\n])+/
    | (?P<continuation> \\\n )
    """,
    re.VERBOSE | re.MULTILINE,
)
_OPERATOR = re.compile(r"(&&|\|\|)\s*")
# What ends an operand of && or ||, apart from a bracket that encloses it.
_DELIMITER = re.compile(r"&&|\|\||[{};\n,?:]| [-+]?= |\b(?:return|exit|printf?|else)\b")
_COMPARISON = re.compile(r"(?<= )[<>]=?(?= )")
_REDIRECTING_STATEMENT = re.compile(r"\b(?:printf?|getline)\b[^;{}\n]*\Z")


def find_edits(source: str) -> Iterator[Edit]:
    code = _TEXT.sub(_mask, source)
    yield from _drop_clauses(code)
    for condition in re.finditer(r"\bif \(", code):
        end = _find_operand_end(code, condition.end())
        if code[end] == ")":
            yield Edit(condition.end(), end, "0")
    for operator in _COMPARISON.finditer(code):
        line_start = code.rfind("\n", 0, operator.start()) + 1
        if not _REDIRECTING_STATEMENT.search(code, line_start, operator.start()):
            yield Edit(*operator.span(), _MOVED_BOUNDARIES[operator[0]])


def _mask(text: re.Match[str]) -> str:
    """Replaces a string or regular expression by "@", and a comment or line continuation by spaces."""
    before = text["before"] or ""
    filler = " " if text["comment"] or text["continuation"] else "@"
    return before + filler * (len(text[0]) - len(before))


def _drop_clauses(code: str) -> Iterator[Edit]:
    neutral_values: dict[tuple[int, int], str] = {}
    for operator in _OPERATOR.finditer(code):
        left = (_find_operand_start(code, operator.start()), operator.start())
        right = (operator.end(), _find_operand_end(code, operator.end()))
        for start, end in (left, right):
            operand = code[start:end]
            span = (end - len(operand.lstrip()), start + len(operand.rstrip()))
            if operator[1] == "&&":  # binds more tightly
                neutral_values[span] = "1"
            else:
                neutral_values.setdefault(span, "0")
    return (Edit(start, end, value) for (start, end), value in neutral_values.items())


def _find_operand_end(code: str, position: int) -> int:
    depth = 0
    while position < len(code):
        depth += (code[position] in "([") - (code[position] in ")]")
        if depth < 0 or (depth == 0 and _DELIMITER.match(code, position)):
            break
        position += 1
    return position


def _find_operand_start(code: str, end: int) -> int:
    depth = 0
    for position in range(end - 1, -1, -1):
        depth += (code[position] in ")]") - (code[position] in "([")
        if depth < 0:
            return position + 1
        delimiter = _DELIMITER.match(code, position, end)
        if depth == 0 and delimiter:
            return delimiter.end()
    return 0
