"""A node in words: its system, how it is described, and its parts. A seed gives the same words everywhere."""

from __future__ import annotations

import functools
import hashlib
import tomllib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TypeVar

from .parts import Form, parts

SYSTEMS = {"pve-9": 10, "pve-8": 3, "pve-7": 1, "pve-6": 3, "alt-p11": 2, "alt-p10": 4, "alt-p9": 1, "alt-p8": 3}
"""Systems, and how often there is one among all nodes."""
SHORT = "short"
"""Described as a beginner does it. Other nodes have `pvegen import` describe them; then something is added."""
CHANCE = 0.12
"""Of a part to be on a node: a node has some five."""
CHANCES = {"bridge": 0.5, "way-back": 0.3, "first-try": 0.3, "vlan": 0.02, "vlan-aware": 0.02, "bond": 0.02}
"""Of parts that more nodes have, or fewer: few kernels here can run those with the latter."""
Some = TypeVar("Some")


@dataclass(frozen=True)
class Addition:
    """What is added to an imported description, as additions.toml says it."""

    description: str
    changes: str
    nics: Sequence[str] = ()
    programs: Sequence[str] = ()
    whole: bool = False


@functools.cache
def additions() -> Mapping[str, Addition]:
    """{"+NAME": addition}."""
    text = Path(__file__).with_name("additions.toml").read_text("utf-8")
    return {f"+{name}": Addition(**keys) for name, keys in tomllib.loads(text).items()}


@dataclass(frozen=True)
class Words:
    """A node: `way` is SHORT or an addition. Its text is what makes it again."""

    system: str
    way: str
    forms: tuple[Form, ...]

    def __str__(self) -> str:
        return " ".join([self.system, self.way, *map(str, self.forms)])

    @property
    def runs_pve(self) -> bool:
        """Whether Proxmox VE runs there from the start: its own installer has made the node."""
        return self.system.startswith("pve-")

    def without(self, form: Form) -> Words:
        """The same node, but for one part."""
        return Words(self.system, self.way, tuple(other for other in self.forms if other != form))


def words_of(text: str) -> Words:
    """The node that a text names. ValueError where there is no such word, or parts cannot be together."""
    forms, system, way = [], "pve-9", SHORT
    for word in text.split():
        part, _, name = word.partition(".")
        if word in SYSTEMS:
            system = word
        elif word == SHORT or word in additions():
            way = word
        elif name in parts().get(part, {}):
            forms.append(parts()[part][name])
        else:
            raise ValueError(f"no system, addition or part is called {word}: see tests/nodes/parts")
    left = _together(system, forms)
    if left != forms:
        raise ValueError(f"a node of {system} cannot have these together: {text}")
    return Words(system, way, tuple(forms))


def words_of_seed(seed: int) -> Words:
    """The node of a seed. Whether it has a part hangs on that part's name alone: a new part leaves the others alone."""
    system = _chosen(list(SYSTEMS), list(SYSTEMS.values()), seed, "system")
    ways = [SHORT, *(name for name, one in additions().items() if not one.whole or system.startswith("pve-"))]
    way = _chosen(ways, [len(ways), *[1] * (len(ways) - 1)], seed, "way")
    forms = [
        _chosen(fitting, [1] * len(fitting), seed, f"form of {part}")
        for part, fitting in _fitting(system).items()
        if dice(seed, part) < CHANCES.get(part, CHANCE)
    ]
    return Words(system, way, tuple(_together(system, forms)))


@functools.cache
def _fitting(system: str) -> dict[str, list[Form]]:
    """{part: its forms that nodes of a system can have}, where there are some."""
    found = {part: [form for form in forms.values() if form.fits(system)] for part, forms in parts().items()}
    return {part: forms for part, forms in found.items() if forms}


def _together(system: str, forms: Sequence[Form]) -> list[Form]:
    """Those FORMS that can be on one node."""
    names = {name for form in forms for name in (form.part, str(form))}
    return [
        form
        for number, form in enumerate(forms)
        if form.fits(system)
        and not names & set(form.unless)
        and (not form.with_ or form.with_ in names)
        and all(other.part != form.part for other in forms[:number])
    ]


def _chosen(some: Sequence[Some], weights: Sequence[float], *about: object) -> Some:
    """One of SOME, by their weights."""
    mark = dice(*about) * sum(weights)
    for one, weight in zip(some, weights, strict=True):
        mark -= weight
        if mark < 0:
            return one
    return some[-1]


def dice(*about: object) -> float:
    """A number from 0 to 1 that hangs on ABOUT alone, whatever Python this is."""
    return int(hashlib.sha256(" ".join(map(str, about)).encode()).hexdigest()[:12], 16) / 16**12
