"""Reads the syntax tree of shell code."""

from __future__ import annotations

import re
from collections.abc import Iterator

import tree_sitter_bash
from tree_sitter import Language, Node, Parser

from pvegen.shell.call_graph import split_functions

PARSER = Parser(Language(tree_sitter_bash.language()))
# Commands that run the command given as their argument.
WRAPPER_COMMANDS = {"command", "env", "nice", "nohup", "setsid", "timeout", "time"}
# Parameter expansions that the parser cannot read. They contain no commands.
EXPANSION = re.compile(r"\$\{\w+(?::?[-+=?]|##?|%%?)[^{}$`]*(?:\$\w+[^{}$`]*)*\}")


def walk(node: Node) -> Iterator[Node]:
    yield node
    for child in node.children:
        yield from walk(child)


def get_text(node: Node | None) -> str:
    return (node.text or b"").decode() if node else ""


def list_command_words(command: Node) -> list[str]:
    """Returns the words of a command, without leading wrapper commands such as `timeout`."""
    found = [
        get_text(child).strip("'\"")
        for child in command.named_children
        if child.type not in ("variable_assignment", "file_redirect")
    ]
    while found and found[0] in WRAPPER_COMMANDS:
        found = found[1:]
        while found and (found[0].startswith("-") or found[0][:1].isdigit() or "=" in found[0]):
            found = found[1:]
    return found


def find_called_commands(code: str) -> set[str]:
    """Returns the commands and functions that the functions in CODE call."""
    called = set()
    for function in {text for _, text in split_functions(code)}:
        tree = PARSER.parse(EXPANSION.sub("$x", function).encode())
        commands = (list_command_words(node) for node in walk(tree.root_node) if node.type == "command")
        called |= {words[0] for words in commands if words}
    return called
