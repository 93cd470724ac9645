"""Applies each entry, deletes it, and applies again. Only what the manual's "What stays" lists may then differ.

A new table or recipe is covered without a change here. If it fails, fix its undo, or list the difference in the manual
and in what_stays.toml. adaptations.toml provides what the sandbox lacks.
"""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from nodes.kernel import has_feature

from scripts.support import ROOT

from .entries import Entry, list_entries
from .site import open_site
from .state import STAYS, filter_unexplained, list_differences, read_state

IN_CI = ("host/add-a-mail-relay", "host/company-ca")
ENTRIES = [
    pytest.param(entry, id=entry.name, marks=pytest.mark.ci if entry.name in IN_CI else pytest.mark.weekly)
    for entry in list_entries()
    if not entry.skip
]


@pytest.mark.sandbox
@pytest.mark.needs("gpg", "ssh-keygen")
@pytest.mark.parametrize("entry", ENTRIES)
def test_deleting_an_entry_leaves_only_what_the_manual_lists(entry: Entry, tmp_path: Path) -> None:
    if entry.kernel and not has_feature(entry.kernel):
        pytest.skip(f"this kernel has no {entry.kernel}")
    with open_site(entry, tmp_path) as site:
        before = read_state(site)
        tasks = site.add_entry(entry.describe_after())
        assert bool(tasks) == entry.is_manual, tasks
        assert bool(list_differences(before, read_state(site))) == entry.has_effect
        assert site.delete_entry(entry.describe_deleted()) == entry.faults
        left = filter_unexplained(list_differences(before, read_state(site)), entry.list_keys())
        assert [str(difference) for difference in left] == []


def test_the_entries_of_ci_exist() -> None:
    assert set(IN_CI) <= {entry.name for entry in list_entries()}


def test_the_manual_gives_a_reason_for_everything_that_stays() -> None:
    page = (ROOT / "docs/reference/removal.md").read_text("utf-8")
    table = page.partition("\n## What happens to each kind of line\n")[2].partition("\n#")[0]
    reasons = dict(re.findall(r"(?m)^\| (.*?) \| .*? \| (.+) \|$", table))
    assert [rule["row"] for rule in STAYS if not reasons.get(rule["row"])] == []
