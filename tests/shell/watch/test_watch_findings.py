"""Drift detection recognizes a finding whatever its wording, even one that the last release stored by its text."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from helpers import workstation
from history import build_with_release

WITHOUT_IDS = "9929fbd0"
DESCRIPTION = workstation.describe_small_cluster(target="pve-9") + "[watch]\n"
# The surroundings of a step in verify. The mocks make each check fail.
SETUP = """
line_break='
' call=verify phase=want again=pve1.sh log='' tap='' text='' quiet='' stage='' subtest='' top=0 bad=0 shown=0
state_dir=$T/state on_change='' touched='' overwrite='' watching=yes actual='' makes=yes
members() { echo '{"cluster":{"quorate":0},"nodelist":{"pve1":{"id":1,"online":1},"pve2":{"id":2,"online":1},"pve3":{"id":3,"online":0}}}'; }
read_members() { members | parse_members; }
within() { shift; "$@"; }
is_member() { false; }
look_at_unit() { unit=$1 unit_id=$1 unit_load=loaded unit_active=inactive unit_state=- unit_file=${enabled:-enabled}; }
installed() { :; }
ssh_to() { false; }
answers_ping() { false; }
"""
REQUIREMENT = "subtest requirements; phase=need step=host; "
FAULTS = {
    "stopped unit": "subtest services; want_units required run cron",
    "disabled unit": "subtest services; enabled=disabled; want_units required run cron",
    "missing file": "subtest time; want_content $T/a.conf 'x' ''",
    "changed file": "subtest time; echo 'Host [b]*' >$T/ssh_config; want_content $T/ssh_config 'x' ''",
    "wrong link": "subtest time; want_link $T/localtime /usr/share/zoneinfo/UTC",
    "missing package": REQUIREMENT + "need_packages corosync",
    "second network manager": REQUIREMENT + "need_no_rival NetworkManager",
    "missing interface": REQUIREMENT + "need_interface eth77 vmbr0",
    "offline node": "subtest watch; expect_others_up",
    "no quorum": "subtest create; expect_quorum",
    "no login": "subtest manager; expect_logins",
    "link down": "subtest create; expect_links",
    "site step": "subtest site; expect 'it works (really)' 0 Repair false",
}


def get_functions(script: str) -> str:
    return script.partition("\nset -u\n")[2].removesuffix('main "$@"\n')


@pytest.fixture(scope="module")
def current(tmp_path_factory: pytest.TempPathFactory) -> str:
    return get_functions(
        workstation.render_scripts(workstation.load_view_from_text(DESCRIPTION, tmp_path_factory.mktemp("new")))[0].text
    )


@pytest.fixture(scope="module")
def old_release() -> str:
    return get_functions(build_with_release(WITHOUT_IDS, DESCRIPTION)["pve1"]) + "parse_findings() { not_so; }\n"


def run_shell(functions: str, folder: Path, code: str) -> str:
    (folder / "corosync-cmapctl").write_text("#!/bin/sh\necho 'stats.knet.node2.link1.connected (u8) = 0'\n")
    (folder / "corosync-cmapctl").chmod(0o755)
    script = f"set -u; T={folder}; PATH=$T:$PATH\n{functions}{SETUP}{code}\n"
    done = subprocess.run(["sh"], input=script, capture_output=True, text=True, check=False)
    assert done.stderr == ""
    return done.stdout


def run_scheduled_check(
    functions: str, folder: Path, steps: str, stored: list[list[str]] | None = None
) -> list[list[str]]:
    """Returns the findings of one scheduled check, as lists of fields."""
    (folder / "found").write_text("".join("\t".join(fields) + "\n" for fields in stored or []))
    output = run_shell(functions, folder, f"{{ cat $T/found; {steps}; subtest_end; out 1..1; }} | parse_findings")
    return [line.split("\t") for line in output.splitlines()]


def accept(findings: list[list[str]]) -> list[list[str]]:
    assert findings
    return [["2026-01-01 00:00", "accepted", *fields[2:]] for fields in findings]


@pytest.mark.not_quick
@pytest.mark.parametrize("fault", FAULTS)
def test_a_finding_accepted_before_ids_stays_accepted(
    current: str, old_release: str, tmp_path: Path, fault: str
) -> None:
    stored = accept(run_scheduled_check(old_release, tmp_path, FAULTS[fault]))
    migrated = run_scheduled_check(current, tmp_path, FAULTS[fault], stored)
    assert [fields[:3] for fields in migrated] == [fields[:3] for fields in stored]
    assert all(fields[8] for fields in migrated), "it now has an ID"
    assert run_scheduled_check(current, tmp_path, FAULTS[fault], migrated) == migrated


@pytest.mark.not_quick
def test_an_accepted_diff_that_is_now_hidden_is_reported_once_more(
    current: str, old_release: str, tmp_path: Path
) -> None:
    fault = "subtest time; echo 'login hunter2' >$T/b.conf; want_content $T/b.conf 'x' ''"
    stored = accept(run_scheduled_check(old_release, tmp_path, fault))
    (finding,) = run_scheduled_check(current, tmp_path, fault, stored)
    assert finding[1] == "new" and "hunter2" in stored[0][4] and "hunter2" not in "".join(finding)
    assert run_scheduled_check(current, tmp_path, fault, accept([finding])) == accept([finding])


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("accepted", "other"),
    [
        (FAULTS["stopped unit"], FAULTS["stopped unit"] + "d"),
        (FAULTS["stopped unit"], FAULTS["disabled unit"]),
        (FAULTS["changed file"], FAULTS["changed file"].replace("[b]", "[c]")),
        (FAULTS["missing interface"], FAULTS["missing interface"].replace("77", "7")),
    ],
)
def test_an_old_acceptance_covers_no_other_fault(
    current: str, old_release: str, tmp_path: Path, accepted: str, other: str
) -> None:
    stored = accept(run_scheduled_check(old_release, tmp_path, accepted))
    assert [fields[1] for fields in run_scheduled_check(current, tmp_path, other, stored)] == ["new"]


@pytest.mark.not_quick
def test_a_reworded_finding_stays_accepted(current: str, tmp_path: Path) -> None:
    stored = accept(run_scheduled_check(current, tmp_path, FAULTS["stopped unit"]))
    (finding,) = run_scheduled_check(
        current.replace(" is not running", " läuft nicht"), tmp_path, FAULTS["stopped unit"], stored
    )
    assert finding[1:4] == ["accepted", "services", "cron läuft nicht"]


@pytest.mark.not_quick
def test_an_aborted_check_keeps_an_old_acceptance(current: str, old_release: str, tmp_path: Path) -> None:
    stored = accept(run_scheduled_check(old_release, tmp_path, FAULTS["stopped unit"]))
    assert stored[0] in run_scheduled_check(current, tmp_path, "out 'Bail out! why'; exit", stored)


@pytest.mark.not_quick
def test_a_shared_finding_is_left_to_a_node_that_reported_it_with_an_old_script(
    current: str, old_release: str, tmp_path: Path
) -> None:
    (old,) = run_scheduled_check(old_release, tmp_path, FAULTS["offline node"])
    (tmp_path / "reported").write_text(old[3] + "\n")
    (new,) = run_scheduled_check(current, tmp_path, FAULTS["offline node"])
    (tmp_path / "new").write_text("\t".join(new) + "\n")
    code = 'existing() { echo $T/reported; }; watch_found=$(cat $T/new); assign_shared_findings new told; echo "$watch_found"'
    assert (new[1], run_shell(current, tmp_path, code).split("\t")[1]) == ("shared", "left")


@pytest.mark.not_quick
@pytest.mark.parametrize("fault", ["ceph.osds_down", "ha.error|sid=vm:100", "backup.missing_guest|id=a|guest=100"])
def test_a_fault_that_every_node_sees_is_shared(current: str, fault: str, tmp_path: Path) -> None:
    (finding,) = run_scheduled_check(current, tmp_path, f"subtest health; failed --fault '{fault}' Failed")
    assert finding[1] == "shared"


@pytest.mark.not_quick
def test_each_node_reports_its_own_failed_jobs_once(current: str, tmp_path: Path) -> None:
    step = "subtest health; failed --fault 'backup.last_run|id=night' Failed found"
    functions = f"{current}\ncluster_steps=backup\n"
    (finding,) = run_scheduled_check(functions, tmp_path, f"{step} timeout")
    (repeated,) = run_scheduled_check(functions, tmp_path, f"{step} full", accept([finding]))
    assert (finding[1], repeated[1]) == ("new", "accepted")
