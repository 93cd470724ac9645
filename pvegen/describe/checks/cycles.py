"""Circles in what stands on what, or joins whom."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from graphlib import CycleError, TopologicalSorter


def find_cycles(below: Mapping[str, Sequence[str]]) -> Iterator[list[str]]:
    """Each circle, downwards from the first of its names that the mapping has; names that are in two are told once."""
    left, order = dict(below), list(below)
    while True:
        try:
            return TopologicalSorter(left).prepare()
        except CycleError as error:
            # Upwards, the first name once more at the end.
            found = error.args[1][:0:-1]
            at = found.index(min(found, key=order.index))
            yield [*found[at:], *found[:at]]
            left = {name: lowers for name, lowers in left.items() if name not in found}
