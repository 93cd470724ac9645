"""Nodes list what an apply at a console removes, and the workstation reads what has not been applied again."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.account_support import format_table as table
from helpers.applied_objects_support import TextCluster
from helpers.runtime_support import read_chapters, run_runtime

import pvegen.remote

pytestmark = pytest.mark.not_quick

CARL = table("[[user]]", name="carl@pam")


def run_on_node(folder: Path, commands: str) -> str:
    """Runs commands as an apply whose store is the folder."""
    setup = f"line_break='\n' state_dir={folder} digest=new call=apply phase=want\n"
    return run_runtime(setup + commands, paths={"/etc/pve": folder / "pve", "/etc/sudoers.d": folder})


def read_removals(folder: Path) -> list[str]:
    (folder / "builds").write_text("new\n")
    program = Path(pvegen.remote.__file__).with_name("programs").joinpath("read_record.sh").read_text()
    for path, mock in (("/var/lib/pvegen/$cluster", folder), ("/etc/pve", folder / "pve"), ("/etc/sudoers.d", folder)):
        program = program.replace(path, str(mock))
    *lines, _ = run_runtime(program).splitlines()
    return [line.removeprefix("pvegen-removal ") for line in lines]


def test_an_object_counts_from_its_removal_until_it_is_applied_again(tmp_path: Path) -> None:
    cluster = TextCluster(tmp_path)
    excepted = '[exclusive]\nexcept = ["group/ops"]\n'
    cluster.apply(CARL + table("[[group]]", name="ops"))
    cluster.apply(excepted)
    assert read_removals(tmp_path) == []
    cluster.delete("user/carl@pam")
    cluster.apply(excepted)
    assert read_removals(tmp_path) == ["cluster new access user/carl@pam"]
    cluster.apply(CARL)
    assert read_removals(tmp_path) == []


def test_a_described_firewall_rule_counts_once_it_has_left_the_record(tmp_path: Path) -> None:
    record = TextCluster(tmp_path).pve / "pvegen-described"
    record.write_text("firewall rule/IN_ACCEPT\n")
    calls = "note() { :; }; log_firewall_removal 'firewall/rule/|IN_ACCEPT'; log_firewall_removal firewall/alias/other"
    run_on_node(tmp_path, read_chapters("firewall") + calls)
    assert read_removals(tmp_path) == []
    record.write_text("")
    assert read_removals(tmp_path) == ["cluster new firewall firewall/rule/IN_ACCEPT"]


@pytest.mark.parametrize("run", ["", "PVEGEN_RUN=yes", "call=check", "call=rollback"])
def test_only_an_apply_at_a_console_lists_the_entries_that_give_no_access(tmp_path: Path, run: str) -> None:
    entries = "units cron enabled\nunits nginx enabled\n"
    (tmp_path / "entries").write_text(entries)
    run_on_node(tmp_path, f"step=units {run}; undo_entries true cron")
    assert read_removals(tmp_path) == ([] if run else ["node new units nginx"])
    (tmp_path / "entries").write_text(entries)
    assert read_removals(tmp_path) == []


def test_a_sudo_rule_and_a_file_count_once_they_are_gone(tmp_path: Path) -> None:
    (tmp_path / "pvegen-carl").touch()
    (tmp_path / "paths").write_text("files - checksum /etc/motd\n")
    mocks = "is_login_account() { false; }; differs() { :; }; restore_original() { false; }"
    run_on_node(tmp_path, f"{mocks}; step=accounts; revoke_sudo carl; step=files; restore_path /etc/motd -")
    assert read_removals(tmp_path) == []
    (tmp_path / "pvegen-carl").unlink()
    (tmp_path / "paths").write_text("")
    assert read_removals(tmp_path) == ["node new accounts carl/sudo", "node new files /etc/motd"]
    (tmp_path / "entries").write_text("files /etc/motd|lines \n")
    assert read_removals(tmp_path) == ["node new accounts carl/sudo"]
