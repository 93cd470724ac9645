"""The completion script works in bash."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[3]


@pytest.mark.core
@pytest.mark.needs("bash")
def test_completion_script_works_in_a_real_bash(tmp_path: Path) -> None:
    command = tmp_path / "pvegen"
    command.write_text(f'#!/bin/sh\nPYTHONPATH={ROOT} exec {sys.executable} -m pvegen "$@"\n')
    command.chmod(0o755)
    script = (
        'eval "$(_PVEGEN_COMPLETE=bash_source pvegen)"\n'
        "complete -p pvegen\n"
        "COMP_WORDS=(pvegen targets pve-) COMP_CWORD=2\n"
        '_pvegen_completion pvegen\necho "${COMPREPLY[@]}"\n'
    )
    env = {**os.environ, "PATH": f"{tmp_path}:{os.environ['PATH']}"}
    done = subprocess.run(["bash", "--norc", "-c", script], env=env, capture_output=True, text=True, check=False)
    assert done.stdout.splitlines() == [
        "complete -o nosort -F _pvegen_completion pvegen", "pve-6 pve-7 pve-8 pve-9"
    ], done.stderr  # fmt: skip
