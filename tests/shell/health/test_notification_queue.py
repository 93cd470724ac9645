"""verify fails if the notification worker of Proxmox VE 9.3 does not send."""

import os
import re
import time
from pathlib import Path

import pytest
from helpers.shell_runner import ShellRunner

QUEUED = "/var/lib/pve-manager/notifications/queue/notification-46516f7e-7eb7-43e7-b776-6048f144a6fe"


def list_faults(shell: ShellRunner, state: str = "loaded active enabled") -> list[str]:
    load, active, file = state.split()
    shell.mock(
        "systemctl", f"printf '%s\\n' Id=worker.service LoadState={load} ActiveState={active} UnitFileState={file}"
    )
    return re.findall(r"id: (\S+)", shell.run("call=verify; expect_notification_delivery; show").output)


@pytest.mark.parametrize(
    ("suffix", "minutes", "is_stuck"),
    [
        ("", 90, True),
        (".attempt-2", 90, True),
        ("", 5, False),
        (".broken", 90, False),
        (".attempt-3.broken", 90, False),
        (".tmp_AbC123", 90, False),
    ],
)
def test_only_a_notification_that_has_waited_for_an_hour_fails(
    tmp_path: Path, suffix: str, minutes: int, is_stuck: bool
) -> None:
    shell, queued_at = ShellRunner(tmp_path), time.time() - minutes * 60
    os.utime(shell.write(QUEUED + suffix), (queued_at, queued_at))
    assert list_faults(shell) == ["health.notifications"] * is_stuck


@pytest.mark.parametrize(
    ("state", "is_off"),
    [
        ("loaded inactive disabled", True),
        ("masked inactive masked", True),
        ("loaded active disabled", False),
        ("loaded inactive enabled", False),  # the step "manager" reports it
    ],
)
def test_a_worker_that_was_turned_off_fails_with_an_empty_queue(tmp_path: Path, state: str, is_off: bool) -> None:
    shell = ShellRunner(tmp_path)
    shell.write(QUEUED).unlink()
    assert list_faults(shell, state) == ["health.notify_worker"] * is_off


@pytest.mark.parametrize(("call", "is_reported"), [("apply", True), ("check", False)])
def test_apply_also_tests_the_worker_but_check_does_not(tmp_path: Path, call: str, is_reported: bool) -> None:
    shell = ShellRunner(tmp_path)
    os.utime(shell.write(QUEUED), (0, 0))
    stubs = "is_notify_worker_down() { false; }; fail_or_warn() { echo reported; }"
    assert ("reported" in shell.run(f"{stubs}; call={call}; expect_notification_delivery").output) == is_reported


def test_a_version_without_the_queue_runs_no_query(tmp_path: Path) -> None:
    shell = ShellRunner(tmp_path)
    assert list_faults(shell) == [] and shell.list_calls("systemctl") == []
