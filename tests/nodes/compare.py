"""Compares two states of a node by the rules of rules.toml."""

from __future__ import annotations

import functools
import re
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from .state import State

OWN_ADDRESSES = ("10.0.0.251", "10.0.0.250", "10.1.0.251")
"""The node's address, and those that additions replace it with."""
BY_ADDRESS = ("firewall rule", "program bound to an address")
"""The rules whose objects work only while the node has the addresses that they name."""
SETTINGS = ("sysctl", "MTU", "MAC address", "way of the link", "bridge option", "stands on another")
"""The rules that skip a removed interface, so that the removal is reported only once."""


@dataclass(frozen=True)
class Rule:
    """A rule from rules.toml."""

    at: str
    lost: str
    restored: bool = False


@functools.cache
def load_rules() -> dict[str, Rule]:
    text = Path(__file__).with_name("rules.toml").read_text("utf-8")
    return {name: Rule(**keys) for name, keys in tomllib.loads(text).items()}


@dataclass(frozen=True)
class Violation:
    """A rule that a node violates, and what was found."""

    rule: str
    found: str

    def __str__(self) -> str:
        return f'rule "{self.rule}": {self.found}'

    @property
    def kind(self) -> tuple[str, str]:
        """The key that groups violations which differ only in numbers."""
        return self.rule, re.sub(r"\d[\d.:/]*", "N", self.found)[:90]


def find_main_interface(state: State) -> str:
    """Returns the interface with the node's address, preferring the one with the default route, or "" if there is
    none.
    """
    having = [name for name, what in state["address"] if what.partition("/")[0] in OWN_ADDRESSES]
    with_default_route = {name for name, what in state["route"] if what.startswith("default table main")}
    return max(having, key=lambda name: name in with_default_route, default="")


def find_losses(was: State, now: State, *, restored: bool = False) -> list[Violation]:
    """Returns everything that was lost between the two states. With restored, additions are violations too."""
    old, new = find_main_interface(was), find_main_interface(now)
    if old != new and _is_unused(was, new):
        was = {
            rule: {where: value for where, value in some.items() if not _belongs_to(where[0], new)}
            for rule, some in was.items()
        }
    links = {name for name, _ in was["interface is up"]}
    found = []
    if old != new and new in links:
        found.append(Violation("a bridge keeps its purpose", f"{new} has got {old or 'no interface'} and its address"))
    for name, rule in load_rules().items():
        if restored or not rule.restored:
            found += [Violation(name, text) for text in _find_missing(name, rule, was, now, old, new)]
            found += [Violation(name, text) for text in _find_added(name, was, now, new, links, restored=restored)]
    return found


def find_removed_addresses(was: State, now: State) -> set[str]:
    """Returns the addresses that no interface has any more."""
    had, has = ({what.partition("/")[0] for _, what in one["address"]} for one in (was, now))
    return had - has


def find_orphans(was: State, now: State) -> list[str]:
    """Returns the objects that still name an address that was removed or is no longer the node's main address."""
    objects = [" ".join(where) for rule in BY_ADDRESS for where in now[rule]]
    had, has = ({what.partition("/")[0] for _, what in one["address"]} & set(OWN_ADDRESSES) for one in (was, now))
    gone = find_removed_addresses(was, now) | (had if has - had else set())
    return [text for text in objects if gone & set(re.findall(r"[\d.]+", text))]


def _is_unused(state: State, bridge: str) -> bool:
    """Returns whether a bridge has no address and no port. ALT's installer creates such a bridge for later use."""
    return all(place != bridge for place, _ in [*state["address"], *state["bridge port"]])


def _belongs_to(place: str, interface: str) -> bool:
    """Returns whether a place is the interface or one of its files."""
    return place == interface or f"/{interface}/" in place


def _find_missing(name: str, rule: Rule, was: State, now: State, old: str, new: str) -> Iterator[str]:
    """Yields the objects of a rule that are missing or changed."""
    gone = {place for place, _ in was["interface is up"].keys() - now["interface is up"].keys()}
    for (place, what), value in was[name].items():
        if name in SETTINGS and place in gone:
            continue
        if name == "sysctl" and old != new and place == old and value == was[name].get(("default", what)):
            continue
        moved = (
            _rename_interface(place, old, new),
            what if name.startswith("remark") else _rename_interface(what, old, new),
        )
        places = [moved] if rule.at == "new" else [(place, what), moved]
        values = [now[name].get(one) for one in places]
        if value in values if rule.at == "either" else all(one == value for one in values):
            continue
        missed, other = next(pair for pair in zip(places, values, strict=True) if pair[1] != value)
        if rule.restored:
            value, other = "as it was", "other text, mode or owner" if other else None
        yield f"{' '.join(missed).strip()} {value} -> {'gone' if other is None else other}"


def _find_added(name: str, was: State, now: State, new: str, links: set[str], *, restored: bool) -> Iterator[str]:
    """Yields forbidden additions: a new port of an existing bridge, or anything if the state must be restored."""
    for (place, what), value in now[name].items():
        if (place, what) in was[name] or (name in ("sysctl", "bridge option", "MAC address") and place not in links):
            continue
        if restored or (name == "bridge port" and place in links and place != new):
            yield f"{place} {what} none -> {value[:60]}"


def _rename_interface(text: str, old: str, new: str) -> str:
    """Replaces the interface OLD with NEW in TEXT. Stacked interfaces, such as eth0.20, keep their names."""
    return re.sub(rf"(?<![\w-]){re.escape(old)}(?![\w-]|[.]\d)", new, text) if old else text
