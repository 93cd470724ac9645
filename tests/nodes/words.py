"""The specification of a node: its system, its kind of description, and its parts. A seed always gives the same one."""

from __future__ import annotations

import functools
import hashlib
import tomllib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TypeVar

from .parts import Form, load_parts

SYSTEMS = {"pve-9": 10, "pve-8": 3, "pve-7": 1, "pve-6": 3, "alt-p11": 2, "alt-p10": 4, "alt-p9": 1, "alt-p8": 3}
"""{system: its relative frequency among the nodes}."""
SHORT = "short"
"""The minimal description of a beginner. Other nodes are imported with `pvegen import` and then get an addition."""
CHANCE = 0.12
"""The probability that a node has a given part. A node has about five parts."""
CHANCES = {"bridge": 0.5, "way-back": 0.3, "first-try": 0.3, "vlan": 0.02, "vlan-aware": 0.02, "bond": 0.02}
"""The probabilities of more and less frequent parts. Few test kernels support the rare ones."""
Some = TypeVar("Some")


@dataclass(frozen=True)
class Addition:
    """An addition to an imported description, from additions.toml."""

    description: str
    changes: str
    nics: Sequence[str] = ()
    programs: Sequence[str] = ()
    whole: bool = False


@functools.cache
def load_additions() -> Mapping[str, Addition]:
    """Returns {"+NAME": addition}."""
    text = Path(__file__).with_name("additions.toml").read_text("utf-8")
    return {f"+{name}": Addition(**keys) for name, keys in tomllib.loads(text).items()}


@dataclass(frozen=True)
class NodeSpec:
    """The specification of a node. `way` is SHORT or an addition. `parse_spec` recreates it from its text."""

    system: str
    way: str
    forms: tuple[Form, ...]

    def __str__(self) -> str:
        return " ".join([self.system, self.way, *map(str, self.forms)])

    @property
    def runs_pve(self) -> bool:
        """Whether the node comes from the Proxmox VE installer, so that Proxmox VE runs from the start."""
        return self.system.startswith("pve-")

    def without(self, form: Form) -> NodeSpec:
        """Returns the same node without one part."""
        return NodeSpec(self.system, self.way, tuple(other for other in self.forms if other != form))


def parse_spec(text: str) -> NodeSpec:
    """Returns the node that a text specifies. Raises ValueError for an unknown word or conflicting parts."""
    forms, system, way = [], "pve-9", SHORT
    for word in text.split():
        part, _, name = word.partition(".")
        if word in SYSTEMS:
            system = word
        elif word == SHORT or word in load_additions():
            way = word
        elif name in load_parts().get(part, {}):
            forms.append(load_parts()[part][name])
        else:
            raise ValueError(f"no system, addition or part is called {word}: see tests/nodes/parts")
    left = _filter_compatible(system, forms)
    if left != forms:
        raise ValueError(f"a node of {system} cannot have these together: {text}")
    return NodeSpec(system, way, tuple(forms))


def generate_spec(seed: int) -> NodeSpec:
    """Returns the node for a seed. Each part is chosen by its name alone, so a new part does not affect the others."""
    system = _choose(list(SYSTEMS), list(SYSTEMS.values()), seed, "system")
    ways = [SHORT, *(name for name, one in load_additions().items() if not one.whole or system.startswith("pve-"))]
    way = _choose(ways, [len(ways), *[1] * (len(ways) - 1)], seed, "way")
    forms = [
        _choose(fitting, [1] * len(fitting), seed, f"form of {part}")
        for part, fitting in _list_fitting_forms(system).items()
        if hash_to_fraction(seed, part) < CHANCES.get(part, CHANCE)
    ]
    return NodeSpec(system, way, tuple(_filter_compatible(system, forms)))


@functools.cache
def _list_fitting_forms(system: str) -> dict[str, list[Form]]:
    """Returns {part: the forms that nodes of this system can have}, omitting parts without any."""
    found = {part: [form for form in forms.values() if form.fits(system)] for part, forms in load_parts().items()}
    return {part: forms for part, forms in found.items() if forms}


def _filter_compatible(system: str, forms: Sequence[Form]) -> list[Form]:
    """Returns those FORMS that can be on one node together."""
    names = {name for form in forms for name in (form.part, str(form))}
    return [
        form
        for number, form in enumerate(forms)
        if form.fits(system)
        and not names & set(form.unless)
        and (not form.with_ or form.with_ in names)
        and all(other.part != form.part for other in forms[:number])
    ]


def _choose(some: Sequence[Some], weights: Sequence[float], *about: object) -> Some:
    """Returns one of SOME, chosen by weight."""
    mark = hash_to_fraction(*about) * sum(weights)
    for one, weight in zip(some, weights, strict=True):
        mark -= weight
        if mark < 0:
            return one
    return some[-1]


def hash_to_fraction(*about: object) -> float:
    """Returns a number from 0 to 1 that depends only on ABOUT, in every Python version."""
    return int(hashlib.sha256(" ".join(map(str, about)).encode()).hexdigest()[:12], 16) / 16**12
