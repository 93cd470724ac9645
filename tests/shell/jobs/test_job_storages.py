"""The verdict on the storage that a backup job writes to."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers.shell_runner import ShellRunner

JOB, HOOK = "storage nas; vmid 100", "script /usr/local/bin/hook"
ELSEWHERE = "storage nas; vmid 101"
CASES = {
    "active": (JOB, "content iso,backup", "active", "", ""),
    "down": (JOB, "", "inactive", "", "inactive"),
    "down, by default": ("vmid 100", "", "inactive", "storage: nas", "inactive"),
    "down, with a hook": (f"{JOB}; {HOOK}", "", "inactive", "", "untested"),
    "down, with a default hook": (JOB, "", "inactive", "script: /usr/local/bin/hook", "untested"),
    "down, and one of two jobs has a hook": (f"{JOB}\n\nvzdump: b; {JOB}; {HOOK}", "", "inactive", "", "inactive"),
    "down, for a disabled job": (f"{JOB}; enabled 0", "", "inactive", "", ""),
    "down, for the guests of another node": (ELSEWHERE, "", "inactive", "", ""),
    "down, and unused": ("storage local; vmid 100", "", "inactive", "", ""),
    "disabled": (JOB, "disable", "disabled", "#script: FILENAME", "disabled"),
    "disabled, with a hook": (f"{JOB}; {HOOK}", "disable", "disabled", "", "untested"),
    "only on another node": (JOB, "nodes pve2", "disabled", "", "unfit"),
    "only on the node of the guests": (ELSEWHERE, "nodes pve2", "disabled", "", ""),
    "not for backups": (JOB, "content iso", "active", "", "unfit"),
    "missing": ("storage old; vmid 101", "", "active", "", "missing"),
}


@pytest.mark.parametrize("case", CASES)
def test_a_job_fails_verify_if_it_cannot_write_to_its_storage(case: str, tmp_path: Path) -> None:
    job, option, state, defaults, verdict = CASES[case]
    shell = ShellRunner(tmp_path)
    shell.write("/etc/pve/nodes/pve1/qemu-server/100.conf")
    shell.write("/etc/pve/nodes/pve2/qemu-server/101.conf")
    shell.write("/etc/pve/jobs.cfg", f"vzdump: a; {job}\n".replace("; ", "\n\t"))
    shell.write("/etc/pve/storage.cfg", f"nfs: nas\n\t{option}\n")
    shell.write("/etc/vzdump.conf", f"{defaults}\n")
    shell.mock("pvesm", f"echo 'local dir active 0'; echo 'nas nfs {state} 0'")
    steps = (
        "record_untested() { echo '# id: storage.untested_target'; }; check_backup_results; report_inactive_storages"
    )
    output = shell.run(f'phase=want call=verify; {steps}; printf %s "$tap"').stdout
    assert set(re.findall(r"# id: (?:storage\.)?([a-z.]+)", output)) == ({verdict} if verdict else set())
