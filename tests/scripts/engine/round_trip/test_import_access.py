"""Import, delete the lines that give access, and apply: the access ends, or verify fails. Other entries stay whole.

A second import shows what is left. A line counts as access unless no_access.toml or pvegen's deleted_keys.toml says
otherwise, so a new table is tested until somebody has classified it.
"""

from __future__ import annotations

import tomllib
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path

import pytest
from sandbox.waiting import wait_until

from pvegen import targets
from pvegen.probe.description import format_description as format_import
from pvegen.probe.facts import parse_facts
from pvegen.probe.script import build_probe_script
from scripts.firewall_support import TRIAL
from scripts.plan_support import PLAN, make_plan
from scripts.support import Run

from .entries import Entry, Table, format_description, list_entries
from .import_lines import ALL_ACCESS, Line, delete_lines, list_lines
from .site import Site, open_site


def has_access(description: Table) -> bool:
    return any(line.gives_access for line in list_lines(description))


WITH_ACCESS = [
    pytest.param(Entry("all-access", ALL_ACCESS), id="all-access", marks=pytest.mark.ci),
    *(
        pytest.param(entry, id=entry.name, marks=pytest.mark.weekly)
        for entry in list_entries()
        if has_access(entry.describe_after())
    ),
]
# Each kind is deleted from an import of its own, while its owners are still described.
KINDS: dict[str, Callable[[Line], bool]] = {
    "keys": lambda line: not line.is_entry and line.gives_access,
    "rules": lambda line: line.is_rule,
    "entries": lambda line: line.is_entry and not line.is_rule,
}


def import_site(site: Site) -> Table:
    """Imports the nodes, as if somebody else had set them up."""
    all_facts = []
    for name, box in site.node.items():
        box.run("rm -rf /var/lib/pvegen /etc/pve/pvegen-*").check()
        probed = box.run("sh -s", stdin=build_probe_script(["accounts", "root-keys"])).check()
        all_facts.append(parse_facts(name, probed.stdout.encode()))
    text, _ = format_import(all_facts, targets.get_builtin_targets(), with_network=False, exclusive=False)
    return tomllib.loads(text)


def apply_with_consent(site: Site, description: Table) -> list[str]:
    """Applies the plans, confirms a firewall change from a new login, and returns the IDs of the failures of verify."""
    site.rebuild(format_description(description))
    for name, box in site.node.items():
        make_plan(box, path=f"/root/{name}.sh")
        with ThreadPoolExecutor() as pool:
            running = pool.submit(site.apply, name, "--plan", PLAN, answers={})
            confirm_any_trial(site, name, running)
            running.result().expect(0)
        site.wait_for_replication()
    return [fault for name in site.node for fault in site.verify(name).failure_ids]


def confirm_any_trial(site: Site, name: str, running: Future[Run]) -> None:
    is_on_trial = f"test -s {TRIAL}/ready"
    wait_until(lambda: running.done() or site[name].run(is_on_trial).status == 0, "a trial or the end", 600, every=1)
    if not running.done():
        site.call(name, "confirm").expect(0)


@pytest.mark.sandbox
@pytest.mark.needs("ssh-keygen")
@pytest.mark.parametrize("entry", WITH_ACCESS)
def test_access_that_is_deleted_from_an_import_ends(entry: Entry, tmp_path: Path) -> None:
    with open_site(entry, tmp_path) as site:
        site.add_entry(entry.describe_after())
        imported = import_site(site)
        assert has_access(imported)
        for kind, is_selected in KINDS.items():
            trimmed, deleted = delete_lines(imported, is_selected)
            if not any(line.gives_access for line in deleted):
                continue
            faults = apply_with_consent(site, trimmed)
            imported = import_site(site)
            left = set(deleted).intersection(list_lines(imported))
            assert left == {line for line in deleted if line.is_judged or not line.gives_access}, kind
            assert [fault.partition("|")[0] for fault in faults] == ["stated.unsafe" for line in left if line.is_judged]
