"""How scripts read: lines that fit, one statement in each, and functions that get what they work on."""

from __future__ import annotations

import re
from itertools import pairwise

import pytest
from helpers import workstation
from helpers.read_only_code_support import EXPANSION, PARSER, text, walk, words

from pvegen.shell.call_graph import split_functions
from pvegen.shell.lint_input import scan_identifiers

LONGEST = 120
# Text for people, or for another program: one word of the shell, which cannot be broken; and a long value.
TEXT = re.compile(r"'(?:[^']|'\\'')*'|\"(?:[^\"\\]|\\.)*\"")
SCRIPTS = ("office/pve1", "mypve/pve1", "company/pve1")
# Where one statement follows another.
BODIES = {
    "case_item", "command_substitution", "compound_statement", "do_group", "elif_clause", "else_clause", "if_statement", "program", "subshell",
}  # fmt: skip
STATEMENTS = {
    "case_statement", "command", "compound_statement", "declaration_command", "for_statement", "if_statement", "list", "negated_command",
    "pipeline", "redirected_statement", "subshell", "test_command", "variable_assignment", "while_statement",
}  # fmt: skip
# What ends a function or a run, where a test has failed.
ERRORS = {"cannot_write", "end_call", "refuse", "return", "stop"}
CONDITIONS = {"if_statement", "elif_clause", "while_statement"}
# What is said to people.
MESSAGE = r'(?:refuse|stop|say|announce) ".*'


def too_long(line: str) -> bool:
    """Whether it could be divided: text for people, of four words and more, stands whole."""
    short = TEXT.sub(lambda found: "''" if found[0].count(" ") > 2 else found[0], line)
    return len(re.sub(r"\S{60,}", "", short)) > LONGEST


def test_lines_fit() -> None:
    lines = {line for script in workstation.scripts_of_nodes() for line in script.read_text("utf-8").split("\n")}
    assert lines and sorted(filter(too_long, lines)) == []


def crowded(shell: str) -> list[str]:
    """The lines in which a second statement begins, but for "if ...; then ...; fi"."""
    lines = EXPANSION.sub("$x", shell).split("\n")
    found = set()
    for node in walk(PARSER.parse("\n".join(lines).encode()).root_node):
        if node.type not in BODIES:
            continue
        parts = [child for child in node.named_children if child.type in STATEMENTS]
        if node.type in ("if_statement", "elif_clause"):
            parts = parts[1:]  # without the condition
        found |= {
            after.start_point[0] for before, after in pairwise(parts) if after.start_point[0] == before.end_point[0]
        }
    return [lines[row] for row in sorted(found)]


def hands_of(script: str) -> str:
    return (
        (workstation.build_examples() / f"{script}.sh")
        .read_text("utf-8")
        .partition("\n# HANDS ")[2]
        .partition("\n# -----")[0]
    )


def test_hands_have_one_statement_in_a_line() -> None:
    assert crowded(hands_of("office/pve1")) == []


def test_hands_get_what_they_work_on() -> None:
    """What one hand sets another one reads only where the comment at the top of the hands says so."""
    texts = {name: text for name, text in split_functions(hands_of("office/pve1")) if name}
    bare = {name: re.sub(r"(?m)^\s*#.*", "", text) for name, text in texts.items()}
    sets = {name: scan_identifiers(text)[0] for name, text in bare.items()}
    shared = {
        name: {one for one in scan_identifiers(text)[1] - sets[name] if any(one in others for others in sets.values())}
        for name, text in bare.items()
    }
    found = {name: variables for name, variables in shared.items() if variables}
    assert len(found) <= 8, found


@pytest.mark.parametrize("script", ["office/pve1", "mypve/pve1"])
def test_the_comment_above_the_hands_lists_all_that_they_share(script: str) -> None:
    (_, top), *parts = split_functions(hands_of(script).partition("\n\n")[2])
    listed = re.compile("|".join(re.findall(r"[a-z_]+(?:[.]{3})?", top)).replace("...", r"\w+"))
    unlisted = {}
    for name, function in parts:
        sets, reads, _ = scan_identifiers(re.sub(r"(?m)^\s*#.*|" + MESSAGE, "", function))
        unlisted |= {variable: name for variable in reads - sets if not listed.fullmatch(variable)}
    assert unlisted == {}


def decisions_by_or(shell: str) -> list[str]:
    """The lists in which "||" follows a test, and leads to something else than an error."""
    found = []
    for node in walk(PARSER.parse(EXPANSION.sub("$x", shell).encode()).root_node):
        if node.type != "list" or text(node.children[-2]) != "||" or not re.match(r"(\{ )?[!\[] ", text(node)):
            continue
        last = next((one for one in walk(node.children[-1]) if one.type == "command"), None)
        if node.parent.type not in CONDITIONS and last is not None and words(last)[0] not in ERRORS:
            found.append(text(node))
    return found


@pytest.mark.parametrize(
    ("shell", "count"),
    [("[ -e x ] || rm y", 1), ("! a || b || rm y", 2), ("[ -e x ] || stop no", 0), ("if [ -e x ] || y; then z; fi", 0)],
)
def test_a_decision_by_or_is_seen(shell: str, count: int) -> None:
    assert len(decisions_by_or(shell)) == count


@pytest.mark.parametrize("manager", ["etcnet", "ifupdown2", "none"])
def test_hands_decide_by_if(manager: str) -> None:
    runtime = workstation.renderer().get_runtime(manager)
    pieces = [*runtime.pieces, *(piece for chapter in runtime.chapters for piece in chapter.pieces)]
    hands = [
        function
        for piece in pieces
        if re.search(r"/change/|/\d+-change\.sh", piece.name)
        for _, function in split_functions(piece.text)
    ]
    assert len(hands) > 30
    assert [found for function in hands for found in decisions_by_or(function)] == []
