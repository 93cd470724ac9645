"""Mail that is stuck in Postfix's queue. The samples have the format of mailq in Postfix 3.7."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from helpers.messages import has_script_message
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick

HEAD = "-Queue ID-  --Size-- ----Arrival Time---- -Sender/Recipient-------\n"
REASON = "connect to mail.example.org[10.0.0.25]:587: Connection refused"
RELAY = "relayhost =\nrelayhost = [mail.example.org]:587\n"
ROOT = "root@pve1.example.org"


def format_entry(hours: int, sender: str = ROOT, queue_id: str = "252EA3B1", reason: str = REASON) -> str:
    arrival = datetime.now(UTC) - timedelta(hours=hours)
    reason_line = f"{f'({reason})':>80}\n" if reason else ""
    return f"{queue_id:<11} {252:>7} {arrival:%a %b %e %H:%M:%S}  {sender}\n{reason_line}{'':41}ops@example.org\n\n"


def verify(folder: Path, mailq: str, main_cf: str = RELAY) -> str:
    shell = ShellRunner(folder)
    shell.write("/etc/postfix/main.cf", main_cf)
    shell.mock("mailq", mailq)
    return shell.run("export TZ=UTC; call=verify; expect_mail_delivery; show").output


def print_queue(entries: str) -> str:
    return f"cat <<'END'\n{HEAD}{entries}-- 0 Kbytes in 1 Request.\nEND"


@pytest.mark.parametrize(
    ("entries", "is_stuck"),
    [
        ([], False),
        ([(0,), (3,)], False),
        ([(0,), (5,)], True),
        ([(72, "pve@example.org", "4k3fCh4X03zJf*")], True),
        ([(72, ROOT, "56AEB347!")], True),
        ([(72, "MAILER-DAEMON")], False),
    ],
    ids=["empty", "greylisted", "old", "other-sender", "held", "bounce"],
)
def test_mail_that_has_waited_for_hours_fails_verify(
    tmp_path: Path, entries: list[tuple[Any, ...]], is_stuck: bool
) -> None:
    output = verify(tmp_path, print_queue("".join(format_entry(*entry) for entry in entries)))
    assert ("id: watch.mail_stuck" in output, REASON in output) == (is_stuck, is_stuck), output


def test_a_mail_without_a_reason_does_not_get_that_of_the_next(tmp_path: Path) -> None:
    output = verify(tmp_path, print_queue(format_entry(9, "root", reason="") + format_entry(0)))
    assert "id: watch.mail_stuck" in output and REASON not in output


def test_a_queue_that_cannot_be_read_fails_verify_with_the_message(tmp_path: Path) -> None:
    output = verify(tmp_path, "echo 'mailq: fatal: bad configuration' >&2; exit 75")
    assert "id: watch.mail_stuck" in output and "bad configuration" in output


@pytest.mark.parametrize(
    ("main_cf", "has_relay"),
    [
        ("relayhost =\n  [mail.example.org]\n", True),
        (f"{RELAY}relayhost = \nmyhostname = pve1\n", False),
        ("#relayhost = mail.example.org\n", False),
    ],
)
def test_stuck_mail_is_only_a_warning_without_a_relay_host(tmp_path: Path, main_cf: str, has_relay: bool) -> None:
    output = verify(tmp_path, print_queue(format_entry(72)), main_cf)
    assert ("not ok" in output) == has_relay
    assert has_script_message(output, "watch.mail_stuck_without_relay") != has_relay
