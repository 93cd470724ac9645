"""Shared helpers for tests of drift detection: they run scheduled checks on a node and read root's mail."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager

from sandbox.machine import Machine, Result

WATCH = "[watch]\npatience = 0\n"
"""With these settings, the findings of a check are reported immediately."""
MAILBOX = "/var/lib/standin/mail"


def fetch_mails(box: Machine) -> list[str]:
    """Returns root's mails since the last call, oldest first."""
    files = sorted(box.run(f"ls {MAILBOX}").stdout.split(), key=int)
    found = [box.read(f"{MAILBOX}/{name}") for name in files]
    box.remove(MAILBOX)
    return found


def fetch_subjects(box: Machine) -> list[str]:
    """Returns the subjects of root's mails since the last call."""
    return [found for mail in fetch_mails(box) for found in re.findall("^Subject: (.*)$", mail, re.M)]


def run_scheduled_check(box: Machine) -> Result:
    """Runs one check, as the systemd timer does."""
    return box.run("systemctl start pvegen-watch", timeout=240)


def check_and_fetch_subjects(box: Machine) -> list[str]:
    """Runs one more check and returns the subjects of root's new mails."""
    run_scheduled_check(box)
    return fetch_subjects(box)


@contextmanager
def inject_drift(box: Machine, breaks: str, fixes: str) -> Iterator[None]:
    """Makes the node differ from its description for the duration of a with statement."""
    box.run(breaks).check()
    try:
        yield
    finally:
        box.run(fixes).check()
