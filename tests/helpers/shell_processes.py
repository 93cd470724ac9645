"""Reads which variables each function of a shell template assigns and uses, and which commands it runs."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import cache

from tree_sitter import Node

from helpers.shell_syntax import EXPANSION, PARSER, get_text

NAME = re.compile(r"[A-Za-z_]\w*")
EXPANDED_NAME = re.compile(r"\$\{?([A-Za-z_]\w*)")
DEFAULT_ASSIGNMENT = re.compile(r"\$\{(\w+):?=")
COMPUTED_NAME = re.compile(r'"?([a-z_]+_)\$[\w{}]+"?')
TEMPLATE_STATEMENT = re.compile(r"\{%.*?%\}\n?|\{!#.*?#!\}\n?|(?<=\n)@[a-z]+@\n", re.DOTALL)
TEMPLATE_VALUE = re.compile(r"\{\{ .*? \}\}", re.DOTALL)
# A body in braces or parentheses, on one line or on several.
FUNCTION = re.compile(
    r"^([a-z_]\w*) ?\(\) (?:[{(] ?[^#\s][^\n]*[})]$|\{.*?^\}|\(.*?^\))[^\n]*", re.MULTILINE | re.DOTALL
)
WORD_TYPES = ("command_name", "word", "concatenation")
SUBSHELLS = ("command_substitution", "subshell")

# For each variable that has been assigned so far, the words of the commands since then.
WordsSinceAssignment = dict[str, set[str]]


@dataclass
class Process:
    """The part of a function that runs in one process: its body, or one of its subshells."""

    assigned: set[str] = field(default_factory=set)
    used: set[str] = field(default_factory=set)
    # Variables that it reads before it assigns them, in the order of the text.
    inputs: set[str] = field(default_factory=set)
    # Variables that it assigns for one command only, as in "IFS=: read".
    prefixes: set[str] = field(default_factory=set)
    # Any word of a command may be a function that it runs, as in "irreversible want_file ...". The command
    # "call_$call" is stored as call_*.
    words: set[str] = field(default_factory=set)
    # For each variable, the words of the commands between an assignment and a reading.
    words_before_reading: dict[str, set[str]] = field(default_factory=dict)
    subshells: list[Process] = field(default_factory=list)

    def list_processes(self) -> Iterator[Process]:
        yield self
        for subshell in self.subshells:
            yield from subshell.list_processes()

    def list_all_assigned(self) -> set[str]:
        return {variable for process in self.list_processes() for variable in process.assigned | process.prefixes}

    def merge(self, other: Process) -> None:
        self.assigned |= other.assigned
        self.used |= other.used
        self.words |= other.words
        self.subshells += other.subshells
        for variable, words in other.words_before_reading.items():
            self.words_before_reading.setdefault(variable, set()).update(words)


@cache
def read_functions(template: str) -> list[tuple[str, Process]]:
    """Returns the functions of a shell file with their names. The code outside them has the name ""."""
    code = TEMPLATE_VALUE.sub(_keep_variables, TEMPLATE_STATEMENT.sub("", template))
    functions = [(match[1], _read_code(f"{match[0]}\n")) for match in FUNCTION.finditer(code)]
    return [("", _read_code(FUNCTION.sub("", code))), *functions]


def _keep_variables(found: re.Match[str]) -> str:
    """Returns a word that expands the same variables as the match."""
    return "".join(f"${{{name}}}" for name in EXPANDED_NAME.findall(found[0])) or "$1"


def _read_code(code: str) -> Process:
    body = Process(assigned=set(DEFAULT_ASSIGNMENT.findall(code)))
    # The parser cannot read all expansions, so only their variables are kept.
    _read_node(_parse(EXPANSION.sub(_keep_variables, code).encode()), body, {})
    return body


def _parse(code: bytes) -> Node:
    """The parser takes a line such as `a=$1 b=$2` for a prefix of the next command, unless a semicolon ends it."""
    for end in sorted(_find_final_assignments(PARSER.parse(code).root_node, code), reverse=True):
        code = code[:end] + b";" + code[end:]
    return PARSER.parse(code).root_node


def _find_final_assignments(node: Node, code: bytes) -> Iterator[int]:
    """Yields the end of each assignment that is the last word of its line."""
    if node.type == "variable_assignment" and code.startswith((b"\n", b" #"), node.end_byte):
        yield node.end_byte
    for child in node.named_children:
        yield from _find_final_assignments(child, code)


def _read_node(node: Node, process: Process, known: WordsSinceAssignment) -> None:
    """Visits the nodes in the order of their execution."""
    if node.type == "ERROR" and node.start_point.row != node.end_point.row:
        raise ValueError(f"cannot parse this shell code: {get_text(node)}")
    children = node.named_children

    if node.type == "variable_name":
        _note_reading(get_text(node), process, known)
    elif node.type == "arithmetic_expansion" and "$(" not in get_text(node)[3:]:
        for variable in NAME.findall(get_text(node)):
            _note_reading(variable, process, known)
    elif node.type == "for_statement":
        _read_children(children[1:-1], process, known)
        _note_assignment(get_text(children[0]), process, known)
        _read_children(children[-1:], process, known)
    elif node.type == "variable_assignment":
        _read_children(children[1:], process, known)
        if _is_command_prefix(node):
            process.prefixes.add(get_text(children[0]))
        else:
            _note_assignment(get_text(children[0]), process, known)
    elif node.type == "unset_command":
        for child in children:
            if child.type == "variable_name":
                _note_assignment(get_text(child), process, known)
    else:
        _read_children(children, process, known)
        if node.type == "command":
            _note_command([get_text(child) for child in children if child.type in WORD_TYPES], process, known)


def _read_children(children: list[Node], process: Process, known: WordsSinceAssignment) -> None:
    for child in children:
        if not _is_subshell(child):
            _read_node(child, process, known)
            continue
        subshell = Process()
        _read_node(child, subshell, {})
        process.subshells.append(subshell)
        for variable in subshell.inputs:
            _note_reading(variable, process, known)


def _note_reading(variable: str, process: Process, known: WordsSinceAssignment) -> None:
    process.used.add(variable)
    if variable in known:
        process.words_before_reading.setdefault(variable, set()).update(known[variable])
    else:
        process.inputs.add(variable)


def _note_assignment(variable: str, process: Process, known: WordsSinceAssignment) -> None:
    process.assigned.add(variable)
    process.used.add(variable)
    known[variable] = set()


def _note_command(words: list[str], process: Process, known: WordsSinceAssignment) -> None:
    process.words.update(COMPUTED_NAME.sub(r"\1*", word) for word in words)
    for words_since_assignment in known.values():
        words_since_assignment.update(words)
    if words[:1] == ["read"]:
        for variable in filter(NAME.fullmatch, words[1:]):
            _note_assignment(variable, process, known)


def _is_command_prefix(assignment: Node) -> bool:
    parent = assignment.parent
    return parent is not None and parent.type == "command" and bool(get_text(parent.child_by_field_name("name")))


def _is_subshell(node: Node) -> bool:
    """The last command of a pipeline is not counted as a subshell, because ksh93 runs it in the calling process."""
    in_pipeline = node.parent is not None and node.parent.type == "pipeline" and node.next_named_sibling is not None
    return node.type in SUBSHELLS or in_pipeline
