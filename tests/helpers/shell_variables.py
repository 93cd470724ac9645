"""Finds the variables that shell functions share: those that a callee overwrites, and those that cross files.

POSIX shell has no local variables, so an assignment overwrites the caller's value, unless a subshell is between.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

from helpers.shell_processes import Process, read_functions

TOP_LEVEL = "the script's top level"
# No caller continues after one of these.
EXITING_FUNCTIONS = {"abort_run", "refuse", "stop"}


class Overwrite(NamedTuple):
    """The function `caller` uses the variable, and calls `callee`, directly or not, which assigns it."""

    variable: str
    caller: str
    callee: str


class Crossing(NamedTuple):
    """The function `reader` reads a variable that nothing else in its file assigns. `writer`, in another file, does."""

    variable: str
    reader: str
    writer: str


def find_overwrites(files: Iterable[str]) -> set[Overwrite]:
    """Returns every case in which a function assigns a variable that one of its callers uses.

    FILES are the texts of a script's parts. The code outside functions counts as a caller of all of them.
    """
    functions = _merge_functions(files)
    top_level = functions.pop("", Process())
    calls = {name: _list_called(function.words, functions) for name, function in functions.items()}
    returning_calls = calls | {name: set() for name in EXITING_FUNCTIONS}

    found = set()
    for caller, function in functions.items():
        found |= {Overwrite(variable, TOP_LEVEL, caller) for variable in function.assigned & top_level.assigned}
        for variable in _find_lost_in_recursion(caller, function, returning_calls):
            found.add(Overwrite(variable, caller, caller))
        for process in function.list_processes():
            for callee in _list_reachable(_list_called(process.words, functions), calls) - {caller}:
                variables = functions[callee].assigned & process.used
                found |= {Overwrite(variable, caller, callee) for variable in variables}
    return {overwrite for overwrite in found if overwrite.variable != "_"}


def _find_lost_in_recursion(name: str, function: Process, calls: Mapping[str, set[str]]) -> Iterator[str]:
    """Yields the function's variables that it reads after a call which can run the function again."""
    for variable, words in function.words_before_reading.items():
        if variable in function.assigned and name in _list_reachable(words & calls.keys(), calls):
            yield variable


def find_crossings(files: Iterable[str]) -> set[Crossing]:
    """Returns every case in which a value passes from a function of one file to a function of another.

    Constants, which only code outside functions assigns, do not count.
    """
    functions_by_file = [read_functions(file) for file in files]
    writers = defaultdict(set)
    for functions in functions_by_file:
        for name, function in functions:
            for variable in function.list_all_assigned() if name else ():
                writers[variable].add(name)

    found = set()
    for functions in functions_by_file:
        own_names = {name for name, _ in functions}
        for reader, function in functions:
            for variable in function.inputs if reader else ():
                other_writers = writers[variable] - {reader}
                if variable.islower() and other_writers.isdisjoint(own_names):
                    found |= {Crossing(variable, reader, writer) for writer in other_writers}
    return found


def _merge_functions(files: Iterable[str]) -> dict[str, Process]:
    """Functions of the same name, such as those for different network managers, are merged."""
    functions: dict[str, Process] = {}
    for file in files:
        for name, function in read_functions(file):
            functions.setdefault(name, Process()).merge(function)
    return functions


def _list_called(words: set[str], functions: Mapping[str, Process]) -> set[str]:
    called = words & functions.keys()
    prefixes = tuple(word[:-1] for word in words if word.endswith("_*"))
    if prefixes:
        called |= {name for name in functions if name.startswith(prefixes)}
    return called


def _list_reachable(names: set[str], calls: Mapping[str, set[str]]) -> set[str]:
    waiting, found = set(names), set[str]()
    while waiting:
        name = waiting.pop()
        found.add(name)
        waiting |= calls[name] - found
    return found
