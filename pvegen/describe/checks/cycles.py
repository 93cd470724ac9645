"""Finds cycles in dependency graphs, such as stacked interfaces or cluster joins."""

from collections.abc import Iterator, Mapping, Sequence
from graphlib import CycleError, TopologicalSorter


def find_cycles(below: Mapping[str, Sequence[str]]) -> Iterator[list[str]]:
    """Yield each cycle in a dependency graph as a list of names.

    `below` maps each name to its dependencies. A cycle starts with the name that comes first in `below`, and no name
    appears in two cycles.
    """
    remaining, order = dict(below), list(below)
    while True:
        try:
            return TopologicalSorter(remaining).prepare()
        except CycleError as error:
            # graphlib lists the cycle in reverse order and repeats its first name at the end.
            cycle = error.args[1][:0:-1]
            start = cycle.index(min(cycle, key=order.index))
            yield [*cycle[start:], *cycle[:start]]
            remaining = {name: lowers for name, lowers in remaining.items() if name not in cycle}
