"""Finds the shell functions that assign a variable which one of their callers uses.

POSIX shell has no local variables, so such an assignment overwrites the caller's value, unless a subshell is between.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from functools import cache
from typing import NamedTuple

from tree_sitter import Node

from helpers.shell_syntax import EXPANSION, PARSER, get_text
from pvegen.shell.call_graph import split_functions

NAME = re.compile(r"[A-Za-z_]\w*")
EXPANDED_NAME = re.compile(r"\$\{?([A-Za-z_]\w*)")
DEFAULT_ASSIGNMENT = re.compile(r"\$\{(\w+):?=")
COMPUTED_NAME = re.compile(r'"?([a-z_]+_)\$[\w{}]+"?')
TEMPLATE_STATEMENT = re.compile(r"\{%.*?%\}\n?|\{!#.*?#!\}\n?", re.DOTALL)
TEMPLATE_VALUE = re.compile(r"\{\{ .*? \}\}", re.DOTALL)
TOP_LEVEL = "the script's top level"
WORD_TYPES = ("command_name", "word", "concatenation")
SUBSHELLS = ("command_substitution", "subshell")


class Overwrite(NamedTuple):
    """The function `caller` uses the variable, and calls `callee`, directly or not, which assigns it."""

    variable: str
    caller: str
    callee: str


@dataclass
class Process:
    """The part of a function that runs in one process: its body, or one of its subshells."""

    assigned: set[str] = field(default_factory=set)
    used: set[str] = field(default_factory=set)
    # Any word of a command may be a function that it runs, as in "irreversible want_file ...". The command
    # "call_$call" is stored as call_*.
    words: set[str] = field(default_factory=set)
    subshells: list[Process] = field(default_factory=list)

    def list_processes(self) -> Iterator[Process]:
        yield self
        for subshell in self.subshells:
            yield from subshell.list_processes()


@cache
def _read_function(text: str) -> Process:
    """Returns the variables and the command words of a shell function."""
    body = Process(assigned=set(DEFAULT_ASSIGNMENT.findall(text)))
    # The parser cannot read all expansions, so only their variables are kept.
    _read_node(PARSER.parse(EXPANSION.sub(_keep_variables, text).encode()).root_node, body)
    return body


def _read_node(node: Node, process: Process) -> None:
    if node.type == "ERROR" and node.start_point.row != node.end_point.row:
        raise ValueError(f"cannot parse this shell code: {get_text(node)}")
    if node.type == "variable_name":
        process.used.add(get_text(node))
    elif node.type == "arithmetic_expansion":
        process.used.update(NAME.findall(get_text(node)))
    elif node.type == "for_statement":
        process.assigned.add(get_text(node.child_by_field_name("variable")))
    elif node.type == "variable_assignment" and not _is_command_prefix(node):
        process.assigned.add(get_text(node.child_by_field_name("name")))
    elif node.type == "unset_command":
        process.assigned.update(get_text(child) for child in node.named_children if child.type == "variable_name")
    elif node.type == "command":
        words = [get_text(child) for child in node.named_children if child.type in WORD_TYPES]
        process.words.update(COMPUTED_NAME.sub(r"\1*", word) for word in words)
        if words[:1] == ["read"]:
            names = {word for word in words[1:] if NAME.fullmatch(word)}
            process.assigned |= names
            process.used |= names
    for child in node.named_children:
        if child.type == "variable_name" and node.type == "variable_assignment" and _is_command_prefix(node):
            continue
        if _is_subshell(child):
            subshell = Process()
            _read_node(child, subshell)
            process.subshells.append(subshell)
            process.used |= subshell.used - subshell.assigned
        else:
            _read_node(child, process)


def _is_command_prefix(assignment: Node) -> bool:
    """Returns whether the assignment is for one command only, as in "IFS=: read"."""
    parent = assignment.parent
    return parent is not None and parent.type == "command" and bool(get_text(parent.child_by_field_name("name")))


def _is_subshell(node: Node) -> bool:
    """The last command of a pipeline is not counted as a subshell, because ksh93 runs it in the calling process."""
    in_pipeline = node.parent is not None and node.parent.type == "pipeline" and node.next_named_sibling is not None
    return node.type in SUBSHELLS or in_pipeline


def find_overwrites(files: Iterable[str]) -> set[Overwrite]:
    """Returns every case in which a function assigns a variable that one of its callers uses.

    FILES are the texts of a script's parts. The code outside functions counts as a caller of all of them.
    """
    functions = _read_functions(files)
    top_level = functions.pop("", Process())
    found = {
        Overwrite(variable, TOP_LEVEL, name)
        for name, function in functions.items()
        for variable in function.assigned & top_level.assigned
    }
    calls = {name: _list_called(function, functions) for name, function in functions.items()}
    for caller, function in functions.items():
        for process in function.list_processes():
            for callee in _list_reachable(_list_called(process, functions), calls) - {caller}:
                variables = functions[callee].assigned & process.used
                found |= {Overwrite(variable, caller, callee) for variable in variables}
    return {overwrite for overwrite in found if overwrite.variable != "_"}


def _read_functions(files: Iterable[str]) -> dict[str, Process]:
    """Functions of the same name, such as those for different network managers, are merged."""
    functions: dict[str, Process] = {}
    for file in files:
        for name, text in _split_top_level_from_functions(_remove_template_syntax(file)):
            merged, function = functions.setdefault(name, Process()), _read_function(text)
            merged.assigned |= function.assigned
            merged.used |= function.used
            merged.words |= function.words
            merged.subshells += function.subshells
    return functions


def _split_top_level_from_functions(file: str) -> Iterator[tuple[str, str]]:
    """Works like split_functions, but the lines directly above a function belong to the top level."""
    for name, text in split_functions(file):
        start = ("\n" + text).find(f"\n{name}() {{\n") if name else 0
        yield from (("", text[:start]), (name, text[start:]))


def _remove_template_syntax(text: str) -> str:
    return TEMPLATE_VALUE.sub(_keep_variables, TEMPLATE_STATEMENT.sub("", text))


def _keep_variables(found: re.Match[str]) -> str:
    """Returns a word that expands the same variables as the match."""
    return "".join(f"${{{name}}}" for name in EXPANDED_NAME.findall(found[0])) or "$1"


def _list_called(process: Process, functions: dict[str, Process]) -> set[str]:
    prefixes = tuple(word[:-1] for word in process.words if word.endswith("_*"))
    return {name for name in functions if name.startswith(prefixes)} | process.words & functions.keys()


def _list_reachable(names: set[str], calls: dict[str, set[str]]) -> set[str]:
    waiting, found = set(names), set[str]()
    while waiting:
        name = waiting.pop()
        found.add(name)
        waiting |= calls[name] - found
    return found
