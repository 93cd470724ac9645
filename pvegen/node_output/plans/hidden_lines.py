"""Restores the hidden lines in a plan's diffs, for the option --show-hidden.

A node replaces each possible secret in a plan with HIDDEN, the text "(hidden)". The caller gets the affected line
numbers from `list_hidden_lines`, reads those lines from the node's files, and passes them to `insert_hidden_lines`.
"""

from collections.abc import Iterator, Mapping

from pvegen.node_output.plans.diffs import HIDDEN, DiffLine, parse_diff
from pvegen.node_output.plans.parser import SavedPlan


def list_hidden_lines(plan: SavedPlan) -> dict[str, list[int]]:
    """Return the numbers of the hidden lines, by path."""
    numbers: dict[str, list[int]] = {}
    for index, line in _find_hidden_lines(plan):
        numbers.setdefault(plan.changes[index].object, []).append(line.number)
    return numbers


def insert_hidden_lines(plan: SavedPlan, texts: Mapping[tuple[str, int], str]) -> SavedPlan:
    """Return a copy of the plan whose diffs show these texts, which are given by path and line number.

    `plan.content`, the text that is saved to disk, is unchanged.
    """
    changes = list(plan.changes)
    for index, line in _find_hidden_lines(plan):
        change = changes[index]
        text = texts.get((change.object, line.number))
        # The file may have changed since the plan.
        visible_start = line.text.partition(HIDDEN)[0]
        if text is not None and text.startswith(visible_start):
            details = list(change.details)
            details[line.position] = line.sign + text
            changes[index] = change._replace(details=tuple(details))
    return plan._replace(changes=tuple(changes))


def _find_hidden_lines(plan: SavedPlan) -> Iterator[tuple[int, DiffLine]]:
    """Yield each hidden line that is in a present file, with the index of its change.

    The second change of a file starts from the result of the first, so its line numbers are not the present ones.
    """
    seen = set()
    for index, change in enumerate(plan.changes):
        if change.kind == "file" and change.object.startswith("/") and change.object not in seen:
            seen.add(change.object)
            diff, _ = parse_diff(change)
            for line in diff:
                if line.sign != "+" and line.number and HIDDEN in line.text:
                    yield index, line
