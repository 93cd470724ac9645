"""verify takes the states of the storages from pvestatd's reports if they are current, and otherwise asks pvesm."""

import os
from pathlib import Path

import pytest
from helpers.shell_runner import ShellRunner

NOW = 1_800_000_000
CONFIG, LOG, REPORTS = "/etc/pve/storage.cfg", "/var/log/pvegen/small.log", "/etc/pve/.rrd"
STORAGES = """\
nfs: nas
\tserver 10.0.0.9

dir: off
\tpath /srv/off
\tdisable

dir: elsewhere
\tpath /srv/elsewhere
\tnodes pve10,pve2
"""
QUESTION = "call=verify; read_storage_states nas; read_storage_states nas; has_storage_state nas active"


def set_age(shell: ShellRunner, path: str, seconds: int) -> None:
    os.utime(shell.get_path(path), (NOW - seconds, NOW - seconds))


def report(shell: ShellRunner, key: str = "pve-storage-9.0/pve1/nas", age: int = 5) -> None:
    """Writes the lines as cfs_rrd_dump in pmxcfs does, with the keys of update_storage_status in pvestatd."""
    lines = [f"pve-vm-9.0/100:9:web:running:0:{NOW}", f"pve-storage-9.0/pve1/local:{NOW}:9:1", f"{key}:{NOW - age}:9:1"]
    shell.write(REPORTS, "".join(f"{line}\n" for line in lines))


def assert_pvesm_decides(shell: ShellRunner, question: str = QUESTION) -> None:
    assert shell.run(question).status == 1
    assert shell.list_calls("pvesm") == ["pvesm status"]


@pytest.fixture
def shell(tmp_path: Path) -> ShellRunner:
    shell = ShellRunner(tmp_path)
    shell.mock("date", f"echo {NOW}")
    shell.mock("pvesm", "echo 'nas nfs inactive 0 0 0 0.00%'")
    for path, text in ((CONFIG, STORAGES), (LOG, "")):
        shell.write(path, text)
        set_age(shell, path, 3600)
    report(shell)
    return shell


@pytest.mark.parametrize(("prefix", "age"), [("pve-storage-9.0", 0), ("pve-storage-9.0", 29), ("pve2-storage", 5)])
def test_current_reports_replace_pvesm(shell: ShellRunner, prefix: str, age: int) -> None:
    report(shell, f"{prefix}/pve1/nas", age)
    done = shell.run(f'{QUESTION} && printf %s "$storages_now"')
    assert (done.status, done.output) == (0, "nas nfs active \nlocal dir active ")
    assert shell.list_calls("pvesm") == []


@pytest.mark.parametrize("age", [30, -1], ids=["old", "clock set back"])
def test_a_report_of_another_time_does_not_count(shell: ShellRunner, age: int) -> None:
    report(shell, age=age)
    assert_pvesm_decides(shell)


@pytest.mark.parametrize("key", ["pve-storage-9.0/pve10/nas", "pve-storage-9.0/pve1/nas2", "pve-other-9.0/pve1/nas"])
def test_a_report_on_something_else_does_not_count(shell: ShellRunner, key: str) -> None:
    report(shell, key)
    assert_pvesm_decides(shell)


@pytest.mark.parametrize("path", [CONFIG, LOG])
def test_a_report_must_be_newer_than_the_last_change(shell: ShellRunner, path: str) -> None:
    set_age(shell, path, 5)
    assert_pvesm_decides(shell)


@pytest.mark.parametrize(("program", "when"), [("stat", "*storage.cfg*"), ("cat", "*.rrd")])
def test_pvesm_decides_after_a_failed_read(shell: ShellRunner, program: str, when: str) -> None:
    shell.fail(program, when)
    assert_pvesm_decides(shell)


def test_apply_asks_pvesm_which_also_mounts_the_storages(shell: ShellRunner) -> None:
    assert_pvesm_decides(shell, QUESTION.replace("call=verify", "call=apply"))
