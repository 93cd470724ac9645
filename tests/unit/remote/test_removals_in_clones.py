"""A clone is behind if it would restore what was removed at a console, and has never had that removal."""

from __future__ import annotations

import subprocess
from pathlib import Path
from unittest.mock import Mock

import pytest
from helpers.account_support import declare_account, make_key
from helpers.account_support import format_table as table
from helpers.pull_support import HEAD, TARGETS
from helpers.scripted_ssh_support import NAMES, succeed
from helpers.scripted_workflow_support import NOW, Site, list_written_records, make_apply, make_cached_view, make_record

from pvegen.commands.workflow.application import Application, Approval
from pvegen.commands.workflow.records import ClusterRecords
from pvegen.node_output.plans.parser import Change
from pvegen.pull import history, pull_message
from pvegen.pull.record import Record, format_record
from pvegen.pull.removals import filter_described, name_removals
from pvegen.remote.apply_record import ConsoleRemoval
from pvegen.support.git import run_git
from pvegen.tables.accounts.model import compute_fingerprint

pytestmark = pytest.mark.not_quick

CARL = table("[[user]]", name="carl@pam")
WARNING = pull_message("stale_clone_console", names="user/carl@pam")


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Site:
    site = Site(tmp_path, monkeypatch)
    store_with_removal(site, make_record(CARL))
    return site


def store_with_removal(site: Site, record: Record) -> None:
    lines = f"pvegen-removal cluster 1a2b access user/carl@pam\npvegen-record {NOW} other\n"
    site.pve1.answer("read_record", succeed(lines + format_record(record).decode()))


def commit(*versions: str) -> None:
    run_git(Path(), "init")
    for tables in versions:
        Path("cluster.toml").write_text(HEAD + tables)
        run_git(Path(), "add", "cluster.toml")
        run_git(Path(), "-c", "user.name=ben", "-c", "user.email=ben@example.org", "commit", "-m", "Edit")


def explain(site: Site, tables: str = CARL, step: str | None = None) -> list[str]:
    return site.deploy(tables, step=step).get_attribution(NAMES).explain_stale_clone()


@pytest.mark.parametrize(
    ("commits", "is_behind"),
    [
        (["", CARL], True),
        (["broken", "", CARL], True),
        ([CARL, "broken", CARL], True),
        ([CARL, ""], False),
        ([CARL, "broken", "", CARL], False),
        ([CARL, "broken"], False),
    ],
)
def test_a_clone_is_behind_unless_a_commit_has_the_removal(site: Site, commits: list[str], is_behind: bool) -> None:
    commit(*commits)
    assert explain(site) == [WARNING] * is_behind


def test_only_a_run_that_would_restore_the_object_is_refused(site: Site) -> None:
    commit(CARL)
    assert explain(site, "") == explain(site, step="storage") == []
    assert Application(site.deploy(CARL), Approval(yes=True)).run() == (pull_message("stale_apply"), 1)
    assert site.list_actions() == "plan"


@pytest.mark.parametrize(("tables", "is_behind"), [(CARL, True), ("", False)])
def test_a_folder_that_has_applied_the_removal_is_not_behind(site: Site, tables: str, is_behind: bool) -> None:
    commit(CARL)
    ClusterRecords(make_cached_view(tables), site.cluster.select_nodes(NAMES)).add_apply(Path(), "storage")
    store_with_removal(site, list_written_records(site.pve1)[-1])
    assert explain(site) == [WARNING] * is_behind


def test_a_host_entry_is_restored_only_on_its_node() -> None:
    key = make_key("carl")
    fingerprint = compute_fingerprint(key)
    tables = declare_account("carl", keys=[key], sudo=True, nodes=["pve1"]) + table("[ssh]", root_keys=[key])
    names = ("carl", "carl/sudo", f"carl/key/{fingerprint}")
    restored = [ConsoleRemoval("pve1", "1a2b", "accounts", name) for name in names]
    restored.append(ConsoleRemoval("pve1", "1a2b", "root-keys", fingerprint))
    elsewhere = restored[0]._replace(node="pve2")
    assert filter_described([*restored, elsewhere], make_cached_view(tables)) == restored
    assert name_removals(restored) == ["account/carl", f"root-key/{fingerprint}"]


@pytest.mark.parametrize("error", [FileNotFoundError(), subprocess.TimeoutExpired("git", 1)])
def test_a_clone_is_not_called_behind_if_git_fails(
    site: Site, monkeypatch: pytest.MonkeyPatch, error: Exception
) -> None:
    commit(CARL)
    undos = list(history.find_undos([make_apply(CARL), make_apply("")], make_apply(CARL).settings))
    arguments = (undos, Path("cluster.toml"), make_cached_view(CARL), TARGETS)
    assert history.filter_uncommitted(*arguments) == undos != []
    assert explain(site) == [WARNING]

    monkeypatch.setattr(history, "run_git", Mock(side_effect=error))
    assert history.filter_uncommitted(*arguments) is None
    assert explain(site) == []


RULE = "IN {} -p tcp -dport 23"


@pytest.mark.parametrize(
    ("action", "planned", "is_refused"),
    [("ACCEPT", "ACCEPT", True), ("ACCEPT", "REJECT", False), ("DROP", "DROP", False)],
)
def test_without_a_history_only_the_return_of_access_is_refused(
    site: Site, action: str, planned: str, is_refused: bool
) -> None:
    name = f"firewall/rule/{RULE.format(action).replace(' ', '_')}"
    lines = f"pvegen-removal cluster 1a2b firewall {name}\npvegen-record {NOW} other\n"
    site.pve1.answer("read_record", succeed(lines + format_record(make_record("")).decode()))
    tables = table("[firewall]", management=["10.0.5.0/24"])
    tables += table("[[firewall.rule]]", type="in", action=action, proto="tcp", dport="23")
    change = Change(
        "firewall", "object", "firewall", "", ("changes-access",), (), (f"+[rules] {RULE.format(planned)}",)
    )

    attribution = site.deploy(tables).get_attribution(NAMES)
    assert attribution.list_unverifiable_widenings([Mock(changes=[change])]) == [name] * is_refused
