"""Imports the cluster-wide objects from one node's facts, without the filters of `pvegen import`."""

from __future__ import annotations

from typing import NamedTuple

from pvegen.describe.derivation.views import View
from pvegen.messages.errors import UserError
from pvegen.probe import import_message
from pvegen.probe.facts import MAX_LINES, BrokenFacts, Facts, parse_facts
from pvegen.pull import pull_error
from pvegen.pull.entries import list_entries, list_rules, parse_covered_tables
from pvegen.pve.removal import ACCESS_KINDS
from pvegen.tables.pull_rules import Entry, Reading
from pvegen.targets import Targets


class Snapshot(NamedTuple):
    """The cluster's entries at one time.

    `guests` has, by entry, the guests to which it has ever referred after an apply. If such a reference is described
    but missing, the scripts do not restore it, because its guest was deleted. `lost_guests` has those that are known
    to be deleted or replaced.

    `recorded` has the objects that a script has applied, and that a script without them would remove or report.
    """

    entries: dict[str, Entry]
    reading: Reading
    guests: dict[str, set[str]]
    lost_guests: dict[str, set[str]]
    recorded: set[str]

    def has(self, name: str) -> bool:
        """Return whether an object exists, even if no description can express it."""
        return name in self.entries or name in self.reading.existing or name in self.reading.built_in


def take_snapshot(facts: Facts, view: View, targets: Targets) -> Snapshot:
    """Return the entries in a node's facts. `view` is the user's description."""
    reading = Reading()
    for rules in list_rules():
        rules.read(facts, view, targets.load(view.description.cluster.target), reading)

    guests = _group_guests(facts.lines["guest-reference"])
    lost_guests = _group_guests(facts.lines["lost-guest"])
    recorded = set(facts.lines["described-access"])
    if not view.undoes_deletions:
        recorded = {name for name in recorded if name.partition("/")[0] in ACCESS_KINDS}
    return Snapshot(list_entries(parse_covered_tables(reading.data)), reading, guests, lost_guests, recorded)


def _group_guests(references: list[str]) -> dict[str, set[str]]:
    guests: dict[str, set[str]] = {}
    for line in references:
        name, _, guest = line.partition(" ")
        # A reference may be named after a part of its entry, as in job/nightly:exclude.
        for entry in (name, name.rpartition(":")[0]):
            guests.setdefault(entry, set()).add(guest)
    return guests


def parse_complete_facts(source: str, data: bytes) -> Facts:
    """Parse the probe's output. Raises UserError if an object could be missing from it, and so seem deleted."""
    try:
        facts = parse_facts(source, data)
    except BrokenFacts as broken:
        raise UserError(import_message(broken.reason, path=source)) from None
    if facts.lines["unreliable"]:
        raise pull_error("no_quorum", source=source)
    if facts.one.get("user") != "0":
        raise pull_error("not_root", source=source)
    if any(len(lines) >= MAX_LINES for lines in facts.lines.values()):
        raise pull_error("too_many_lines", source=source, count=MAX_LINES)
    return facts
