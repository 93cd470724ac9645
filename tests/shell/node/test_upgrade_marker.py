"""The upgrade marker defers cluster-wide differences only during an upgrade, and hides no drift for long."""

from __future__ import annotations

import os
import subprocess
import time
from pathlib import Path

import pytest
from helpers import workstation
from helpers.library_support import write_files

DESCRIPTION = workstation.describe_small_cluster(target="pve-9") + '[watch]\n[exclusive]\ntables = ["role"]\n'
MARKER, LOCK = "pvegen-upgrade", "pvegen-update/pve1"
SETUP = """
line_break='
' call=verify phase=want step=access only='' again=pve1.sh log='' tap='' text='' quiet='' stage='' subtest='' top=0
bad=0 shown=0 changes=0 changes_left=0 others_changes=0 deferred_changes=0 maker=pve1 receipt_to='' state_dir=/nonexistent
from='' repeated_options='' plan_to='' plan_from='' digest=mine
"""
# The members' versions are in $VERSIONS; "-" stands for a member that has published none.
CLUSTER_MODULE = """package PVE::Cluster;
my @versions = split " ", $ENV{VERSIONS};
sub cfs_update {}
sub get_nodelist { [0 .. $#versions] }
sub get_node_kv { +{map { $_ => qq({"release":"1.0","version":"$versions[$_]"}) } grep { $versions[$_] ne "-" } 0 .. $#versions} }
1;
"""


@pytest.fixture(scope="module")
def functions(tmp_path_factory: pytest.TempPathFactory) -> str:
    view = workstation.load_view_from_text(DESCRIPTION, tmp_path_factory.mktemp("built"))
    return workstation.render_scripts(view)[0].text.partition("\nset -u\n")[2].removesuffix('main "$@"\n')


def run_shell(functions: str, pve: Path, code: str, hours: dict[str, int], versions: str = "9.0.3 8.4.1") -> str:
    """Run shell code on a folder that replaces /etc/pve. `hours` names its files, with the age of each."""
    write_files(pve, dict.fromkeys(hours, "") | {"PVE/Cluster.pm": CLUSTER_MODULE})
    for name, age in hours.items():
        os.utime(pve / name, (time.time() - age * 3600,) * 2)
    script = f"set -u; export PERL5LIB={pve} VERSIONS='{versions}'\n{functions}{SETUP}{code}\n"
    done = subprocess.run(
        ["sh"], input=script.replace("/etc/pve", str(pve)), capture_output=True, text=True, check=False
    )
    assert done.stderr == ""
    return done.stdout


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("files", "versions", "counts"),
    [
        ([MARKER], "9.0.3 8.4.1", True),
        ([MARKER], "9.0.3 -", True),
        ([MARKER], "9.0.3 9.1.1", False),
        ([MARKER, LOCK], "8.4.1 8.4.1", True),
        ([LOCK], "9.0.3 8.4.1", False),
    ],
)
def test_the_marker_counts_while_the_releases_may_differ(
    functions: str, tmp_path: Path, files: list[str], versions: str, counts: bool
) -> None:
    output = run_shell(functions, tmp_path, "is_upgrade_under_way && echo yes", dict.fromkeys(files, 0), versions)
    assert bool(output) == counts


@pytest.mark.parametrize(
    ("call", "hours", "fails"), [("verify", 167, False), ("verify", 169, True), ("apply", 169, False)]
)
def test_verify_fails_after_a_week(functions: str, tmp_path: Path, call: str, hours: int, fails: bool) -> None:
    code = f"call={call} phase=need; subtest requirements; report_upgrade true; subtest_end; show"
    assert ("# id: upgrade.overdue" in run_shell(functions, tmp_path, code, {MARKER: hours})) == fails


@pytest.mark.parametrize(("hours", "is_checked"), [(23, False), (25, True)])
def test_a_lock_pauses_the_watch_for_a_day(functions: str, tmp_path: Path, hours: int, is_checked: bool) -> None:
    output = run_shell(functions, tmp_path, "pause_during_upgrade; echo checked", {MARKER: 30, LOCK: hours})
    assert (output == "checked\n") == is_checked


@pytest.mark.parametrize(
    ("call", "summary"), [("apply", "Manual tasks: 1"), ("check", "wait for it: 1"), ("verify", "tasks are left: 1")]
)
def test_a_removal_waits_and_is_not_called_done(functions: str, tmp_path: Path, call: str, summary: str) -> None:
    code = f"""call={call} step=exclusive awaited_tasks=0
        is_cluster_state_unknown() {{ false; }}; find_removals() {{ removals=some; }}
        for_each_removal() {{ removal_name=role/Old; "$1"; }}; remove_planned_objects() {{ echo removed; }}
        subtest exclusive; want_exclusive; subtest_end; finish"""
    output = run_shell(functions, tmp_path, code, {MARKER: 0})
    assert "role/Old" in output and "removed" not in output and summary in output.splitlines()[-1]


@pytest.mark.not_quick
def test_the_watch_keeps_the_findings_of_a_deferred_step(functions: str, tmp_path: Path) -> None:
    findings = [
        f"2026-01-01 00:00\t{state}\t{step}\tit differs\t\t\t\t\tthing.differs|command={state}"
        for state, step in (("told", "access"), ("accepted", "access"), ("told", "time"))
    ]
    write_files(tmp_path, {"found": "\n".join([*findings, ""])})
    code = "{ cat /etc/pve/found; watching=yes; subtest access; defer_for_upgrade role/A; subtest_end; out 1..1; show; } | parse_findings"
    assert sorted(run_shell(functions, tmp_path, code, {MARKER: 0}).splitlines()) == sorted(findings[:2])
    assert run_shell(functions, tmp_path, code, {MARKER: 0}, "9.0.3 9.0.3") == ""
