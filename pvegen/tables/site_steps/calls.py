"""Finds the commands that a [[step]] runs outside apply: all but those that it passes to want_state or settle."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import dropwhile
from typing import Literal, NamedTuple

from pvegen.describe.shell_outline import Outline, OutputFile
from pvegen.script.site_steps import PLAN_PREFIXES
from pvegen.tables.site_steps.commands import CommandRules, unquote

# These functions run their arguments at once.
_WRAPPERS = (*PLAN_PREFIXES, "works")
# The number of arguments before the test of a function, apart from "--fault ID TEXT".
_ARGUMENTS_BEFORE_TEST = {"want_state": 1, "need": 2, "expect": 3, "leave_to_people": 3, "want_block": 3}


class Call(NamedTuple):
    """A command that a step runs, itself or through a documented function. Only apply runs an action."""

    line: int
    words: Sequence[str]
    role: Literal["command", "test of want_state", "action"] = "command"


def list_called_names(outline: Outline) -> Iterator[tuple[int, str]]:
    """Yield the line and the name of every command, including those in the arguments of documented functions."""
    for call, _ in _list_calls(outline):
        yield call.line, unquote(call.words[0])


def list_read_only_calls(outline: Outline) -> tuple[list[Call], list[OutputFile]]:
    """Return the commands and redirections that can run outside apply, apart from the tests of want_state."""
    calls: dict[str, list[Call]] = defaultdict(list)
    for call, function in _list_calls(outline):
        if call.role != "action":
            calls[function].append(call)

    # The top level of the script is the function "".
    reached, pending = {""}, [""]
    while pending:
        called = {unquote(call.words[0]) for call in calls[pending.pop()]}
        pending += called - reached
        reached |= called
    commands = [call for function in reached for call in calls[function] if call.role == "command"]
    return commands, [file for file in outline.output_files if file.function in reached]


def find_missing_tests(outline: Outline, rules: CommandRules) -> Iterator[tuple[int, str]]:
    """Yield the line and the name of each call of a documented function that lacks its test or its command."""
    for call, _ in _list_calls(outline):
        name = unquote(call.words[0])
        if name not in _ARGUMENTS_BEFORE_TEST or name == "want_block":
            continue
        test = _get_words_from_test(call.words)
        if not test or (name == "want_state" and (len(test) < 2 or not rules.is_test(test[0]))):
            yield call.line, name


def _list_calls(outline: Outline) -> Iterator[tuple[Call, str]]:
    """Yield each call, with the function around it."""
    for command in outline.commands:
        pending = [Call(command.line, command.words)]
        while pending:
            call = pending.pop()
            if call.words:
                yield call, command.function
                pending += _list_inner_calls(call)


def _list_inner_calls(call: Call) -> list[Call]:
    """Return the calls that a documented function makes of its arguments."""
    name, arguments = unquote(call.words[0]), call.words[1:]
    if name in _WRAPPERS:
        return [call._replace(words=list(dropwhile(_WRAPPERS.__contains__, arguments)))]
    if name == "settle":
        return [Call(call.line, arguments[1:], "action")]
    if name not in _ARGUMENTS_BEFORE_TEST:
        return []
    test = _get_words_from_test(call.words)
    if name == "want_state":
        return [Call(call.line, test[:1], "test of want_state"), Call(call.line, test[1:], "action")]
    return [call._replace(words=test)]


def _get_words_from_test(words: Sequence[str]) -> Sequence[str]:
    """Return the arguments of a documented function from its test on. An earlier "$@" may contain the test."""
    name, *arguments = map(unquote, words)
    fault_words = 3 if "--fault" in arguments[:1] else 0
    position = fault_words + _ARGUMENTS_BEFORE_TEST[name]
    for index, argument in enumerate(arguments[:position]):
        if argument in ("$@", "${@}"):
            return words[1 + index :]
    return words[1 + position :]
