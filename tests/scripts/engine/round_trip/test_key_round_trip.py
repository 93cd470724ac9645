"""Deletes the optional keys of an entry while its tables stay described.

One node covers all keys of an entry. It starts with the keys that must stay, gets the other ones, and loses them again.
Only what the manual's "What stays" lists may then differ. Deleting the remaining keys must change nothing.
"""

from __future__ import annotations

from pathlib import Path

import pytest
from nodes.kernel import has_feature

from pvegen.describe.model.description import Description

from .entries import Entry, Table, list_entries
from .keys import delete_keys, list_optional_keys, select_entries
from .site import is_valid_description, open_site, provide_sources
from .state import filter_unexplained, list_differences, read_state

IN_CI = "ssh/keys"
ENTRIES = select_entries(sorted(list_entries(), key=lambda entry: not entry.name.endswith("/keys")))


def make_later_build(description: Table, number: int) -> Table:
    """Returns the description with a harmless change. A node would refuse an earlier build as outdated."""
    return description | {"limits": description.get("limits", {}) | {"password": 300 + number}}


@pytest.mark.sandbox
@pytest.mark.needs("gpg", "ssh-keygen")
@pytest.mark.parametrize(
    "entry",
    [
        pytest.param(entry, id=entry.name, marks=pytest.mark.ci if entry.name == IN_CI else pytest.mark.weekly)
        for entry in ENTRIES
    ],
)
def test_a_deleted_key_is_undone_unless_the_manual_says_that_it_stays(entry: Entry, tmp_path: Path) -> None:
    if entry.kernel and not has_feature(entry.kernel):
        pytest.skip(f"this kernel has no {entry.kernel}")
    keys = list_optional_keys(entry)
    with provide_sources(entry, tmp_path):
        complete = entry.describe_after()
        reduced, undone = delete_keys(complete, [key for key in keys if not key.stays], is_valid_description)
        minimal, staying = delete_keys(reduced, [key for key in keys if key.stays], is_valid_description)
    assert undone | staying, "The entry needs all its keys. List them as its fixed_keys in adaptations.toml."

    with open_site(entry, tmp_path) as site:
        site.add_entry(reduced)
        before = read_state(site)
        if undone:
            site.add_entry(make_later_build(complete, 1))
            assert site.delete_entry(make_later_build(reduced, 2)) == [], undone
            earlier, before = before, read_state(site)
            left = filter_unexplained(list_differences(earlier, before), undone)
            assert not left, "\n".join(map(str, [undone, *left]))
        if staying:
            assert site.delete_entry(make_later_build(minimal, 3)) == entry.key_faults, staying
            changed = list_differences(before, read_state(site))
            assert not changed, "\n".join(map(str, [staying, *changed]))


@pytest.mark.parametrize("table", ["ssh", "time", "cluster"])
def test_the_round_trip_has_every_optional_key_of_the_table(table: str) -> None:
    covered = {key.name for entry in ENTRIES for key in list_optional_keys(entry)}
    declared = {f"{table}.{name}" for name in Description.KEYS[table].kind.KEYS}
    assert declared - covered <= {"cluster.name", "cluster.target"}


def test_the_entry_of_ci_exists() -> None:
    assert IN_CI in {entry.name for entry in ENTRIES}
