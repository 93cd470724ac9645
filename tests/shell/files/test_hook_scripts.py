"""A file that a backup job names as its hook is removed only after the job has let go of it."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick

HOOK = "/usr/local/bin/hook"
OWN = f"vzdump: a\n\tscript {HOOK}\n"


def make_node(folder: Path, jobs: str, default: str = "") -> ShellRunner:
    shell = ShellRunner(folder)
    shell.record("perl")
    shell.write(HOOK).chmod(0o755)
    shell.get_path("/usr/local/bin/link").symlink_to("hook")
    shell.write("/etc/pve/jobs.cfg", jobs)
    shell.write("/etc/vzdump.conf", f"#script: FILENAME\n{default}")
    return shell


@pytest.mark.parametrize(
    ("jobs", "default", "found"),
    [
        (OWN, "", "job/a own"),
        (OWN + "\tenabled 0\n\tnode pve1\n", "", "job/a own"),
        (OWN + "\tnode pve2\n", "", ""),
        (OWN.replace("hook", "link"), "", "job/a own"),
        (OWN.replace("hook", "other"), f"script: {HOOK}\n", ""),
        ("vzdump: a\n\tall 1\n", f"script: {HOOK} \n", "job/a inherited"),
        ("realm-sync: a\n\trealm corp\n", f"script: {HOOK}\n", ""),
    ],
)
def test_the_jobs_that_need_a_file_are_found(tmp_path: Path, jobs: str, default: str, found: str) -> None:
    assert make_node(tmp_path, jobs, default).run(f"list_jobs_with_hook {HOOK}").stdout.strip() == found


def test_a_job_in_vzdump_cron_is_found(tmp_path: Path) -> None:
    shell = make_node(tmp_path, "")
    shell.write("/etc/pve/vzdump.cron", f"0 21 * * *  root vzdump --all 1 --script {HOOK}\n")
    assert shell.run(f"list_jobs_with_hook {HOOK}").stdout == "job/1 own\n"


@pytest.mark.parametrize(
    ("words", "setup", "stays"),
    [
        ("storage=local", ":", True),
        (f"script:={HOOK}", ":", True),
        ("script:=/bin/other", ":", False),
        ("node=pve1", ":", True),
        ("node=pve2", ":", False),
        ("unset:script", ":", False),
        ("unset:script", f"echo 'script: {HOOK}' >/etc/vzdump.conf", True),
        ("unset:script", f"echo 'script: {HOOK}' >/etc/vzdump.conf; provide original /etc/vzdump.conf", False),
        ("", ":", True),
        ("", "echo 'object job/a' >/etc/pve/pvegen-described", False),
        ("", "echo 'object job/a' >/etc/pve/pvegen-described; only=files", True),
    ],
)
def test_a_plan_foresees_whether_the_job_keeps_its_hook(tmp_path: Path, words: str, setup: str, stays: bool) -> None:
    commands = f"call=check job_id=a; remember_job_options {words}; {setup}"
    result = make_node(tmp_path, OWN).run(f"{commands}; echo job/a own | select_unchanged_hook_jobs {HOOK}")
    assert result.stdout == ("job/a own\n" if stays else "")


@pytest.mark.parametrize("is_released", [False, True])
def test_a_hook_that_is_described_as_absent_waits_for_its_job(tmp_path: Path, is_released: bool) -> None:
    shell = make_node(tmp_path, OWN)
    release = ": >/etc/pve/jobs.cfg" if is_released else ":"
    stubs = 'step() { :; }; require_twice() { :; }; differs() { echo "removes $4"; }; overwrite=yes call=verify'
    commands = f'want_no_host_file {HOOK}; echo later; {release}; finish_waiting_hooks; printf %s "$tap"'
    output = shell.run(f"{stubs}; {commands}").stdout
    assert (f"later\nremoves {HOOK}" in output, "id: hook.used" in output) == (is_released, not is_released)
