"""The options and the markers that the node scripts of earlier releases lack."""

from __future__ import annotations

import re

from pvegen.node_output.receipts.parser import Receipt

_UNMARKED_ROW = re.compile(r"(?:# )?  (?:CHANGE |TO DO  |FAILED |skipped|also   ) (?P<step>\S+) +")
# A missing password looks similar, but suggests the command `secret`.
_MANUAL_REMOVAL = re.compile(r"(?:user|token)/\S+: by hand(?!.*\.sh secret )")


def has_text_output(script: bytes) -> bool:
    """Return whether a script accepts --text. Those of 0.1.0 print only TAP."""
    return b"--text" in script


def has_plans(script: bytes) -> bool:
    """Return whether a script can write and apply a plan."""
    return b"pvegen-plan " in script


def find_step_of_unmarked_row(line: str) -> str:
    """Return the step of a result row that a script of 0.5.0 or earlier has printed, or "" for any other line."""
    row = _UNMARKED_ROW.match(line)
    return row["step"] if row else ""


def has_unmarked_api_login(receipt: Receipt) -> bool:
    """Return whether a script of 0.5 could not remove a user or token. That task has no message ID."""
    return receipt.pvegen.startswith("0.5.") and any(map(_MANUAL_REMOVAL.match, receipt.manual))
