"""Finds the edits of a shell template, and of the awk programs that it quotes.

A clause is a command or pipeline without a compound command in it. Commands within double quotes and here-documents
are not edited.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

from code_coverage.probes import mask_text

from mutants import awk_edits
from mutants.mutant import Edit

_MOVED_BOUNDARIES = {"-lt": "-le", "-le": "-lt", "-gt": "-ge", "-ge": "-gt"}
_COMPARISON = re.compile(r"\[ [^]\n]* (-[lg][te]) ")
_FAILING_EXIT = re.compile(r"(?:return|exit) ([1-9]\d*)")
_INNERMOST_EXPANSION = re.compile(r"\$\([^()]*\)|\$\{[^{}]*\}")
_CONTINUED_PIPELINE = re.compile(r"(?<= \|)\n")
_SEPARATOR = re.compile(r"(&&|\|\|)\s*|[;\n()]|\Z")
_KEYWORDS = re.compile(r"\s*(?:(?:if|elif|while|until|then|else|do|(?:! )?\{)(?:\s+|\Z))*")
_CONDITION_START = re.compile(r"\b(?:if|elif|while|until)\b")
_CONDITION_END = re.compile(r"\s*(?:then|do)\b")
_TEST = re.compile(r"\[ |! |(?:is|has|have|can|may|uses)_|grep ")
# The parts of compound commands, and commands without which a variable or a here-document would be missing.
_IRREPLACEABLE = re.compile(
    r"(?:^|\| )(?:done|fi|esac|case|for|while|if|[{}])(?: |$)|^\d?[|<>]|[|!]$|<<|\b\w+=|\bread "
)
_NOT_SHELL_CODE = ("{%", "{!#", "#")
_AWK_OPTION = r"""(?:-F ?|-v )(?:"[^"\n]*"|'[^'\n]*'|[^\s'"])+"""
_AWK_PROGRAM = re.compile(
    rf"""(?:\bawk (?:(?:{_AWK_OPTION}|\\)\s+)*(?:"[^"\n]*")?|\bawk_\w+=)'(?P<program>[^']{{8,}})'(?!['"\\])"""
)


class _Clause(NamedTuple):
    """`before` and `after` are the adjacent operators: "&&", "||" or ""."""

    start: int
    end: int
    code: str
    before: str
    after: str
    keywords: str
    is_in_condition: bool

    @property
    def is_test(self) -> bool:
        return self.is_in_condition or bool(_TEST.match(self.code))


def find_edits(source: str) -> Iterator[Edit]:
    code = mask_text(source)
    for comparison in _COMPARISON.finditer(code):
        yield Edit(*comparison.span(1), _MOVED_BOUNDARIES[comparison[1]])

    clauses = list(_split_clauses(code))
    for clause, following in zip(clauses, [*clauses[1:], clauses[-1]], strict=True):
        text = source[clause.start : clause.end]
        if text.startswith(_NOT_SHELL_CODE) or "{%" in text:
            continue
        edit = _ignore_failure(clause) or _drop_clause(clause, following)
        if edit:
            yield edit

    for offset, program in find_awk_programs(source):
        for start, end, text in awk_edits.find_edits(program):
            yield Edit(offset + start, offset + end, text)


def find_awk_programs(source: str) -> Iterator[tuple[int, str]]:
    """Yields the offset and text of each quoted awk program, unless Jinja or a here-document still changes it."""
    for awk in _AWK_PROGRAM.finditer(source):
        is_comment = source[source.rfind("\n", 0, awk.start()) + 1 :].lstrip().startswith("#")
        if not is_comment and not re.search(r"\{[{%]|\\\$\d", awk["program"]):
            yield awk.start("program"), awk["program"]


def _split_clauses(code: str) -> Iterator[_Clause]:
    code = _CONTINUED_PIPELINE.sub(" ", code)
    while _INNERMOST_EXPANSION.search(code):
        code = _INNERMOST_EXPANSION.sub(lambda expansion: "~" * len(expansion[0]), code)

    position, before, is_in_condition = 0, "", False
    for separator in _SEPARATOR.finditer(code):
        keywords = _KEYWORDS.match(code, position, separator.start())
        assert keywords is not None
        if _CONDITION_START.search(keywords[0]):
            is_in_condition = True
        elif _CONDITION_END.match(keywords[0]):
            is_in_condition = False
        command = code[keywords.end() : separator.start()].rstrip()
        start, after = keywords.end(), separator[1] or ""
        yield _Clause(start, start + len(command), command, before, after, keywords[0], is_in_condition)
        position, before = separator.end(), after


def _ignore_failure(clause: _Clause) -> Edit | None:
    """Skips the handling of a failure, or turns a failing exit into a successful one."""
    if clause.before == "||" and not clause.is_test:
        start = clause.start - len(clause.keywords)
        return Edit(start, start, "true || ")
    failing_exit = _FAILING_EXIT.fullmatch(clause.code)
    return Edit(clause.start + failing_exit.start(1), clause.end, "0") if failing_exit else None


def _drop_clause(clause: _Clause, following: _Clause) -> Edit | None:
    """Replaces a clause by the constant that leaves the result to the other clauses of its list."""
    if not clause.code or _IRREPLACEABLE.search(clause.code):
        return None
    before = "" if "{" in clause.keywords else clause.before
    if clause.after == "&&" or (before == "&&" and clause.is_test):
        return Edit(clause.start, clause.end, "true")

    is_alternative = (before == "||" and clause.is_test) or (clause.after == "||" and following.is_test)
    is_only_condition = clause.keywords.rstrip().endswith("if") and not clause.after
    return Edit(clause.start, clause.end, "false") if is_alternative or is_only_condition else None
