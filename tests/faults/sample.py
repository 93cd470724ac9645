"""Selects the fault points that a test run tries: a fixed sample, another sample with PVEGEN_SEED, or all points."""

from __future__ import annotations

import itertools
import os
import random
from collections.abc import Mapping, Sequence
from typing import TypeVar

Name = TypeVar("Name")
Point = TypeVar("Point")

DEFAULT_SEED = "1"
SEED = os.environ.get("PVEGEN_SEED", DEFAULT_SEED)
EVERY = os.environ.get("PVEGEN_EVERY") == "1"
"""Whether all points are tried, which takes hours."""
PARTS = 12 if EVERY else 1
"""The number of tests among which the points of one table cell are divided, so that several workers share them."""


def is_default() -> bool:
    """Returns whether this is the sample that the table in the docs shows."""
    return not EVERY and SEED == DEFAULT_SEED


def format_header() -> str:
    """Returns the line that describes the sample in the test report."""
    if EVERY:
        return "faults: every point"
    return f'faults: the sample of seed {SEED} (PVEGEN_SEED=N takes another, PVEGEN_EVERY=1 or "make faults" all)'


def make_rng(*key: object) -> random.Random:
    """Returns a random generator that gives the same values in each run with the same seed."""
    return random.Random(" ".join(map(str, (SEED, *key))))


def pick(points: Sequence[Point], count: int, *key: object) -> list[Point]:
    """Returns COUNT points, one at random from each equal section of POINTS, or all of them if EVERY is set."""
    if EVERY or count >= len(points):
        return list(points)
    by_chance = make_rng(*key)
    edges = _compute_edges(len(points), count)
    return [points[by_chance.randrange(low, high)] for low, high in itertools.pairwise(edges)]


def pick_named(groups: Mapping[Name, Sequence[Point]], count: int, *key: object) -> list[tuple[Name, Point]]:
    """Returns COUNT pairs (group, point), divided evenly among the groups, or all of them if EVERY is set.

    The choice depends on the points, not on their positions. Runs differ slightly in how long they wait, and one
    point more or less must not change the other choices.
    """
    found: list[tuple[Name, Point]] = []
    for (name, points), (low, high) in zip(
        groups.items(), itertools.pairwise(_compute_edges(count, len(groups))), strict=True
    ):
        by_chance = sorted(points, key=lambda point: make_rng(*key, name, point).random())
        found += [(name, point) for point in (points if EVERY else by_chance[: high - low])]
    return found


def _compute_edges(length: int, parts: int) -> list[int]:
    """Returns the start of each of PARTS equal sections of LENGTH, followed by the end."""
    return [length * n // parts for n in range(parts + 1)]


def select_part(points: Sequence[Point], part: int) -> list[Point]:
    """Returns the points that belong to part PART of PARTS."""
    return list(points[part::PARTS])
