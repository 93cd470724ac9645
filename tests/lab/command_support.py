"""Runs the lab's command line, as the Makefile does."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
from sandbox import workdir

WORDS = [sys.executable, "-m", "lab"]
FOLDERS = os.pathsep.join([str(workdir.PROJECT / "tests"), str(workdir.PROJECT)])

# The search for leftovers covers the entire machine, so it must not run while another test kills a lab.
looks_for_leftovers = pytest.mark.xdist_group("leftovers of a lab")


def run_lab_command(
    *words: str, lab: Path | None = None, stdin: str = "", **env: str
) -> subprocess.CompletedProcess[str]:
    """Runs the lab's command line with the lab folder LAB."""
    full = {**os.environ, "PYTHONPATH": FOLDERS, "HOME": "/root", **env}
    full |= {"PVEGEN_LAB": str(lab)} if lab else {}
    return subprocess.run([*WORDS, *words], input=stdin, capture_output=True, text=True, env=full, check=False)
