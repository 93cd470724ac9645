"""Tests the style of the scripts: line length, one statement per line, and arguments instead of shared variables."""

from __future__ import annotations

import re
from itertools import pairwise

import pytest
from helpers import workstation
from helpers.shell_syntax import EXPANSION, PARSER, get_text, list_command_words, walk

from pvegen.shell import layout
from pvegen.shell.call_graph import split_functions
from pvegen.shell.lint_input import scan_identifiers

MAX_LINE_LENGTH = 120
# A quoted message or text for another program. It is one shell word and, like a long value, cannot be wrapped.
QUOTED_TEXT = re.compile(r"'(?:[^']|'\\'')*'|\"(?:[^\"\\]|\\.)*\"")
SCRIPTS = ("office/pve1", "mypve/pve1", "company/pve1")
# Syntax nodes that contain a sequence of statements.
BODIES = {
    "case_item", "command_substitution", "compound_statement", "do_group", "elif_clause", "else_clause", "if_statement", "program", "subshell",
}  # fmt: skip
STATEMENTS = {
    "case_statement", "command", "compound_statement", "declaration_command", "for_statement", "if_statement", "list", "negated_command",
    "pipeline", "redirected_statement", "subshell", "test_command", "variable_assignment", "while_statement",
}  # fmt: skip
# Commands that end a function or a run after a failed test.
ERRORS = {"cannot_write", "end_call", "refuse", "return", "stop"}
CONDITIONS = {"if_statement", "elif_clause", "while_statement"}
# A message for the user.
MESSAGE = r'(?:refuse|stop|say|announce) ".*'


def is_too_long(line: str) -> bool:
    """Returns whether a line is too long and could be wrapped. Quoted text of four or more words does not count."""
    short = QUOTED_TEXT.sub(lambda found: "''" if found[0].count(" ") > 2 else found[0], line)
    return len(re.sub(r"\S{60,}", "", short)) > MAX_LINE_LENGTH


@pytest.mark.not_quick
def test_no_line_exceeds_the_maximum_length() -> None:
    lines = {line for script in workstation.list_example_scripts() for line in script.read_text("utf-8").split("\n")}
    [homelab] = workstation.render_scripts(workstation.load_view(workstation.HOMELAB))
    lines |= set(homelab.text.split("\n"))
    assert lines and sorted(filter(is_too_long, lines)) == []


def test_printf_is_silent_if_grep_stops_reading() -> None:
    """Node scripts ignore SIGPIPE, so printf would report a broken pipe whenever "grep -q" is faster."""
    pipeline = re.compile(r"""printf '%s\\n' "\$\w+" \|\s+grep -q .*""")
    assert pipeline.search("""printf '%s\\n' "$lines" | grep -q x""")
    snippets = (workstation.ROOT / "snippets").rglob("*.sh")
    assert [line for path in snippets for line in pipeline.findall(path.read_text("utf-8"))] == []


def find_multi_statement_lines(shell: str) -> list[str]:
    """Returns the lines on which a second statement starts, except for "if ...; then ...; fi"."""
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


def extract_state_changing_code(manager: str) -> str:
    text = workstation.get_renderer().get_runtime(manager).text
    return text.partition("\n# HANDS ")[2].partition("\n# -----")[0]


@pytest.mark.not_quick
def test_state_changing_functions_have_one_statement_per_line() -> None:
    assert find_multi_statement_lines(extract_state_changing_code("ifupdown2")) == []


def test_few_state_changing_functions_read_variables_that_others_set() -> None:
    """They may share a variable only if the comment at the top of their section lists it."""
    texts = {name: text for name, text in split_functions(extract_state_changing_code("ifupdown2")) if name}
    bare = {name: re.sub(r"(?m)^\s*#.*", "", text) for name, text in texts.items()}
    sets = {name: scan_identifiers(text)[0] for name, text in bare.items()}
    shared = {
        name: {one for one in scan_identifiers(text)[1] - sets[name] if any(one in others for others in sets.values())}
        for name, text in bare.items()
    }
    # The store's records belong to the current step.
    found = {name: variables for name, variables in shared.items() if variables - {"step"}}
    assert len(found) <= 8, found


@pytest.mark.parametrize("manager", ["ifupdown2", "etcnet"])
def test_the_comment_above_the_state_changing_functions_lists_all_shared_variables(manager: str) -> None:
    (_, top), *parts = split_functions(extract_state_changing_code(manager).partition("\n\n")[2])
    listed = re.compile("|".join(re.findall(r"[a-z_]+(?:[.]{3})?", top)).replace("...", r"\w+"))
    unlisted = {}
    for name, function in parts:
        sets, reads, _ = scan_identifiers(re.sub(r"(?m)^\s*#.*|" + MESSAGE, "", function))
        unlisted |= {variable: name for variable in reads - sets if not listed.fullmatch(variable)}
    assert unlisted == {}


def find_or_conditionals(shell: str) -> list[str]:
    """Returns the lists in which "||" follows a test and leads to something other than an error."""
    found = []
    for node in walk(PARSER.parse(EXPANSION.sub("$x", shell).encode()).root_node):
        if node.type != "list" or get_text(node.children[-2]) != "||" or not re.match(r"(\{ )?[!\[] ", get_text(node)):
            continue
        last = next((one for one in walk(node.children[-1]) if one.type == "command"), None)
        if node.parent.type not in CONDITIONS and last is not None and list_command_words(last)[0] not in ERRORS:
            found.append(get_text(node))
    return found


@pytest.mark.parametrize(
    ("shell", "count"),
    [("[ -e x ] || rm y", 1), ("! a || b || rm y", 2), ("[ -e x ] || stop no", 0), ("if [ -e x ] || y; then z; fi", 0)],
)
def test_an_or_list_used_as_a_conditional_is_detected(shell: str, count: int) -> None:
    assert len(find_or_conditionals(shell)) == count


@pytest.mark.not_quick
@pytest.mark.parametrize("manager", ["etcnet", "ifupdown2", "none"])
def test_state_changing_functions_use_if_instead_of_or_lists(manager: str) -> None:
    runtime = workstation.get_renderer().get_runtime(manager)
    pieces = [*runtime.pieces, *(piece for chapter in runtime.chapters for piece in chapter.pieces)]
    functions = [
        function for piece in pieces if layout.is_changing(piece.name) for _, function in split_functions(piece.text)
    ]
    assert len(functions) > 30
    assert [found for function in functions for found in find_or_conditionals(function)] == []
