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
"""The node's own, and those that additions give it in its place."""
BY_ADDRESS = ("firewall rule", "program bound to an address")
"""Rules whose things work only as long as the node has the addresses that they name."""
SETTINGS = ("sysctl", "MTU", "MAC address", "way of the link", "bridge option", "stands on another")
"""Rules that ask nothing more of an interface that is gone: that is said once."""


@dataclass(frozen=True)
class Rule:
    """A rule as rules.toml says it."""

    at: str
    lost: str
    restored: bool = False


@functools.cache
def rules() -> dict[str, Rule]:
    text = Path(__file__).with_name("rules.toml").read_text("utf-8")
    return {name: Rule(**keys) for name, keys in tomllib.loads(text).items()}


@dataclass(frozen=True)
class Violation:
    """What does not hold on a node: the rule, and what was found."""

    rule: str
    found: str

    def __str__(self) -> str:
        return f'rule "{self.rule}": {self.found}'

    @property
    def kind(self) -> tuple[str, str]:
        """Violations of one kind differ in numbers alone."""
        return self.rule, re.sub(r"\d[\d.:/]*", "N", self.found)[:90]


def home(state: State) -> str:
    """The interface with the node's address, and of two the one with the way out; "" where none has it."""
    having = [name for name, what in state["address"] if what.partition("/")[0] in OWN_ADDRESSES]
    ways_out = {name for name, what in state["route"] if what.startswith("default table main")}
    return max(having, key=lambda name: name in ways_out, default="")


def lost(was: State, now: State, *, restored: bool = False) -> list[Violation]:
    """What was there and is not any more. restored: all has to be as it was, with nothing that is new."""
    old, new = home(was), home(now)
    if old != new and _unused(was, new):
        was = {
            rule: {where: value for where, value in some.items() if not _is_of(where[0], new)}
            for rule, some in was.items()
        }
    links = {name for name, _ in was["interface is up"]}
    found = []
    if old != new and new in links:
        found.append(Violation("a bridge keeps its purpose", f"{new} has got {old or 'no interface'} and its address"))
    for name, rule in rules().items():
        if restored or not rule.restored:
            found += [Violation(name, text) for text in _missing(name, rule, was, now, old, new)]
            found += [Violation(name, text) for text in _added(name, was, now, new, links, restored=restored)]
    return found


def given_up(was: State, now: State) -> set[str]:
    """The addresses that no interface has any more."""
    had, has = ({what.partition("/")[0] for _, what in one["address"]} for one in (was, now))
    return had - has


def orphans(was: State, now: State) -> list[str]:
    """What still names an address that the node has given up, or that is no longer the node's own."""
    things = [" ".join(where) for rule in BY_ADDRESS for where in now[rule]]
    had, has = ({what.partition("/")[0] for _, what in one["address"]} & set(OWN_ADDRESSES) for one in (was, now))
    gone = given_up(was, now) | (had if has - had else set())
    return [thing for thing in things if gone & set(re.findall(r"[\d.]+", thing))]


def _unused(state: State, bridge: str) -> bool:
    """Whether a bridge has neither address nor port: the installer of ALT makes one for whoever needs it."""
    return all(place != bridge for place, _ in [*state["address"], *state["bridge port"]])


def _is_of(place: str, interface: str) -> bool:
    """Whether a place is the interface, or a file of its own."""
    return place == interface or f"/{interface}/" in place


def _missing(name: str, rule: Rule, was: State, now: State, old: str, new: str) -> Iterator[str]:
    """What of a rule's things is not where it has to be."""
    gone = {place for place, _ in was["interface is up"].keys() - now["interface is up"].keys()}
    for (place, what), value in was[name].items():
        if name in SETTINGS and place in gone:
            continue
        if name == "sysctl" and old != new and place == old and value == was[name].get(("default", what)):
            continue
        moved = (_renamed(place, old, new), what if name.startswith("remark") else _renamed(what, old, new))
        places = [moved] if rule.at == "new" else [(place, what), moved]
        values = [now[name].get(one) for one in places]
        if value in values if rule.at == "either" else all(one == value for one in values):
            continue
        missed, other = next(pair for pair in zip(places, values, strict=True) if pair[1] != value)
        if rule.restored:
            value, other = "as it was", "other text, mode or owner" if other else None
        yield f"{' '.join(missed).strip()} {value} -> {'gone' if other is None else other}"


def _added(name: str, was: State, now: State, new: str, links: set[str], *, restored: bool) -> Iterator[str]:
    """What is new where nothing may be: a port of a bridge that was there, and anything where all is to be as it was."""
    for (place, what), value in now[name].items():
        if (place, what) in was[name] or (name in ("sysctl", "bridge option", "MAC address") and place not in links):
            continue
        if restored or (name == "bridge port" and place in links and place != new):
            yield f"{place} {what} none -> {value[:60]}"


def _renamed(text: str, old: str, new: str) -> str:
    """TEXT with the one interface for the other; what stands on it, such as eth0.20, keeps its name."""
    return re.sub(rf"(?<![\w-]){re.escape(old)}(?![\w-]|[.]\d)", new, text) if old else text
