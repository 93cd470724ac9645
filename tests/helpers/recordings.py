"""The results of node scripts in tests/fixtures/recordings. tests/scripts/workflow/test_recordings.py checks and renews them."""

from __future__ import annotations

import hashlib
import re
import tomllib
from typing import NamedTuple

from helpers.workstation import ROOT
from pvegen.node_output.digest import compute_short_digest

FOLDER = ROOT / "tests/fixtures/recordings"
NODES = ("pve1", "pve2")
SECRET = "file/etc/site-secret"
_HEADING = "# Written by: pytest tests/scripts/workflow/test_recordings.py --renew\n"
# Passed checks, and the lines that differ in every recording.
_OMITTED = re.compile(
    r"^((    ok \d+|point ok) - (?!changed: )|(began|ended|clock|kernel|machine|script|code|digest) ).*\n", re.MULTILINE
)


class RecordedRun(NamedTuple):
    """One run of a node's script."""

    node: str
    action: str
    status: int
    output: str = ""
    receipt: str = ""
    plan: str = ""


def save_recording(name: str, runs: list[RecordedRun]) -> None:
    text = _HEADING
    for run in runs:
        text += f'\n[[run]]\nnode = "{run.node}"\naction = "{run.action}"\nstatus = {run.status}\n'
        for field in ("plan", "output", "receipt"):
            if content := _OMITTED.sub("", getattr(run, field)):
                text += f"{field} = '''\n{content}'''\n"
    (FOLDER / f"{name}.toml").write_text(text, "utf-8")


def load_recording(name: str) -> list[RecordedRun]:
    """Returns the runs, with valid plans and receipts for the scripts of scripted_workflow_support."""
    runs = [RecordedRun(**run) for run in tomllib.loads((FOLDER / f"{name}.toml").read_text("utf-8"))["run"]]
    return [
        run._replace(plan=_complete(run.plan, run.node, "code"), receipt=_complete(run.receipt, run.node, "digest"))
        for run in runs
    ]


def _complete(text: str, node: str, last_word: str) -> str:
    if not text:
        return ""
    body = text.replace("\n", f"\nscript {hashlib.sha256(node.encode()).hexdigest()}\n", 1)
    return f"{body}{last_word} {compute_short_digest(body.encode())}\n"
