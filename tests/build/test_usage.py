"""What a script says of its calls, and what the runbook says of it, is what a console of 80 columns shows."""

from __future__ import annotations

import re

import workstation

USAGE = re.compile(r"^# Run it as root .*?^#$", re.MULTILINE | re.DOTALL)


def test_the_usage_fits_on_a_console() -> None:
    scripts = workstation.scripts_of_nodes()
    assert scripts
    for path in scripts:
        usage = USAGE.search(path.read_text())
        assert usage, path
        lines = [line.removeprefix("# ") for line in usage[0].splitlines()]
        assert [line for line in lines if len(line) >= 80] == [], path
        # What an option does stands in one column, behind two blanks at least.
        options = [re.match(r"  --.*?  +", line) for line in lines if line.startswith("  --")]
        assert {option and option.end() for option in options} == {28}, path


def test_the_runbook_tells_what_a_console_shows() -> None:
    runbooks = sorted(workstation.build_examples().glob("*/RUNBOOK.md"))
    assert runbooks
    for path in runbooks:
        text = path.read_text()
        assert "`Pending changes: COUNT. To apply them: sh " in text and "`Done. Changes: COUNT. " in text, path


def test_the_checksum_test_fits_into_the_first_disk_block() -> None:
    """A full disk truncates a copy at a block boundary, and even the shortest such copy must refuse to run."""
    ends = {path: path.read_bytes().index(b"\nset -u\n") for path in workstation.scripts_of_nodes()}
    assert ends and {path: end for path, end in ends.items() if end >= 4000} == {}
