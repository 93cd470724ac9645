"""The commands in the runbook work in a shell."""

from __future__ import annotations

import re
import subprocess
from functools import cache
from pathlib import Path

import pytest
from helpers import workstation
from helpers.runbook_support import BuiltRunbook, build_runbook


@cache
def load_runbook(path: Path) -> BuiltRunbook:
    return build_runbook(workstation.load_view(path))


@pytest.mark.not_quick
def test_the_fingerprint_command_lists_every_host_key_type(tmp_path: Path) -> None:
    """The key type that ssh prompts for depends on its version."""
    command = re.search(r"`(for key in [^`]*)`", load_runbook(workstation.EXAMPLES[0]).pages["RUNBOOK.md"])
    assert command
    for kind in ("ed25519", "rsa", "ecdsa"):
        subprocess.run(["ssh-keygen", "-q", "-t", kind, "-N", "", "-f", tmp_path / f"ssh_host_{kind}_key"], check=True)
    shown = subprocess.run(
        re.sub(r"/etc/\w+", str(tmp_path), command[1]), shell=True, capture_output=True, text=True, check=True
    )
    assert {line.split()[-1] for line in shown.stdout.splitlines()} == {"(ED25519)", "(RSA)", "(ECDSA)"}
