"""The notes before the last line, which say what a verdict covers."""

from __future__ import annotations

import pytest
from helpers.runtime_support import run_runtime

RUN = """
line_break='
' tap='' log='' text=screen quiet='' only='' from='' again=pve1.sh
record_tested disks; record_tested Ceph; record_tested disks; record_untested 'HA (why)'
unanswered_step=health; record_tested storages
add_closing_note 'A remark.'
"""
TESTED, UNTESTED, REMARK = (
    "Tested: the described settings, disks, Ceph.",
    "Not tested: HA (why), storages.",
    "A remark.",
)


@pytest.mark.parametrize(
    ("mode", "notes"),
    [
        ("call=verify", [TESTED, UNTESTED, REMARK]),
        ("call=verify only=health", [UNTESTED, REMARK]),
        ("call=apply", [REMARK]),
        ("call=apply verify_follows=yes", []),
        ("call=check", []),
    ],
)
def test_the_notes_precede_the_last_line_once(mode: str, notes: list[str]) -> None:
    commands = f"{RUN}{mode}; shown=0; print_closing_notes; show; remark 'The end.'; remark 'The receipt.'"
    assert run_runtime(commands).splitlines() == [*notes, "The end.", "The receipt."]
