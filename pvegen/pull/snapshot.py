"""Converts a node's facts, the output of the read-only script probe.sh, into a snapshot of the cluster's objects.

`pvegen pull` compares two snapshots. Unlike `pvegen import`, a snapshot includes built-in objects and invalid values.
"""

from collections.abc import Collection
from typing import NamedTuple

from pvegen.describe.derivation.views import View
from pvegen.messages.errors import UserError
from pvegen.probe import import_message
from pvegen.probe.facts import BrokenFacts, Facts, parse_facts
from pvegen.pull import pull_error
from pvegen.pull.entries import list_entries, list_rules, parse_covered_tables
from pvegen.support.passwords import find_passwords
from pvegen.tables.pull_rules import Entry, Reading
from pvegen.targets import Targets


class Snapshot(NamedTuple):
    """The cluster-wide objects at one time. All fields use object names such as "user/anna@pve" or "job/nightly".

    - `entries`: each object with the TOML keys that would describe it.
    - `reading`: the underlying TOML data, and the names of special objects, such as the built-in ones.
    - `guests`: the guests to which each object has referred after any apply, such as {"job/nightly": {"100"}}.
    - `lost_guests`: those of `guests` that are known to be deleted or replaced.
    - `recorded`: the objects that a script has applied. If the description no longer has such an object, the next
      script removes or reports it.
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
    entries = list_entries(parse_covered_tables(reading.data))
    harmless = view.description.cluster.harmless_values
    entries = {name: _hide_passwords(entry, reading, harmless) for name, entry in entries.items()}
    return Snapshot(entries, reading, guests, lost_guests, recorded)


def _hide_passwords(entry: Entry, reading: Reading, harmless: Collection[str]) -> Entry:
    """Return an entry without the keys that have a password. They count as hidden options."""
    hidden = {key for key, value in entry.values.items() if _has_password(value, harmless)}
    if not hidden:
        return entry
    reading.hidden_options.setdefault(entry.name, set()).update(hidden)
    return entry._replace(values={key: value for key, value in entry.values.items() if key not in hidden})


def _has_password(value: object, harmless: Collection[str]) -> bool:
    items = value if isinstance(value, list) else [value]
    return any(find_passwords(item, harmless) for item in items if isinstance(item, str))


def _group_guests(references: list[str]) -> dict[str, set[str]]:
    """Group lines such as "job/nightly 100" by their object."""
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
    if failures := facts.lines.get("failed-query"):
        raise UserError(import_message("failed_query", path=source, output=" ".join(failures)))
    return facts
