"""The conditions of a site, chosen from a seed or parsed from its name."""

from __future__ import annotations

import random
import re
import tomllib
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

DIMENSIONS = tomllib.loads(Path(__file__).with_name("conditions.toml").read_text("utf-8"))
DEFAULTS = {dimension: f"{dimension}.{next(iter(forms))}" for dimension, forms in DIMENSIONS.items()}
NODE_NAMES = {"capitals": ("GPU01", "Gpu02", "GPU03"), "nested": ("hv", "hv-1", "hv-10")}


@dataclass(frozen=True)
class SiteSpec:
    """One condition of each dimension, such as "dns.dead". A site's name lists those that are no defaults."""

    conditions: tuple[str, ...]

    def __str__(self) -> str:
        target, *others = self.conditions
        return " ".join([target, *(condition for condition in others if condition not in DEFAULTS.values())])

    def __getitem__(self, dimension: str) -> str:
        """Returns the site's form of this dimension."""
        return dict(condition.split(".") for condition in self.conditions)[dimension]

    def has(self, *patterns: str) -> bool:
        """Returns whether each pattern matches one of the conditions."""
        return all(any(re.fullmatch(pattern, condition) for condition in self.conditions) for pattern in patterns)

    def replace(self, old: str, new: str) -> SiteSpec:
        """Returns the site with another condition in place of one."""
        return SiteSpec(tuple(new if condition == old else condition for condition in self.conditions))

    @property
    def addresses(self) -> dict[str, str]:
        """{name: address} of the nodes."""
        names = NODE_NAMES.get(self["names"], ("pve1", "pve2", "pve3"))[: int(self["nodes"])]
        return {name: f"10.0.0.{number}" for number, name in enumerate(names, 251)}

    @property
    def link_addresses(self) -> dict[str, str]:
        """{name: address} of the nodes on their second NICs, if the site has a corosync link there."""
        if self["link"] == "none":
            return {}
        prefix = "fd00:1::" if self["link"] == "ipv6" else "10.0.1."
        return {name: f"{prefix}{number}" for number, name in enumerate(self.addresses, 251)}


def _list_possible_forms(dimension: str, earlier: Sequence[str]) -> dict[str, int]:
    """Returns {condition: weight} of the forms that fit the earlier conditions."""
    site = SiteSpec(tuple(earlier))
    forms = DIMENSIONS[dimension].items()
    return {f"{dimension}.{form}": keys["weight"] for form, keys in forms if site.has(*keys.get("needs", ()))}


def generate_spec(seed: int) -> SiteSpec:
    """Returns the site of this seed."""
    generator = random.Random(seed)
    conditions: list[str] = []
    for dimension in DIMENSIONS:
        weights = _list_possible_forms(dimension, conditions)
        conditions += generator.choices(list(weights), list(weights.values()))
    return SiteSpec(tuple(conditions))


def parse_spec(name: str) -> SiteSpec:
    """Returns the site with this name. Raises ValueError for a condition that is unknown or does not fit."""
    given = name.split()
    conditions: list[str] = []
    for dimension, default in DEFAULTS.items():
        possible = _list_possible_forms(dimension, conditions)
        conditions.append(next((condition for condition in given if condition in possible), default))
    if unused := [condition for condition in given if condition not in conditions]:
        raise ValueError(f"unknown, or impossible on this site (see conditions.toml): {' '.join(unused)}")
    return SiteSpec(tuple(conditions))
