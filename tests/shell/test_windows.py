"""The desk's own tests once more, in a Python that has of its system what Windows has (tests/windows)."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
from helpers import workstation

WINDOWS = workstation.ROOT / "tests" / "windows"
SIGNED = "tests/shell/test_signature.py"
RUN = "tests/shell/test_run.py"
TESTS = ("tests/unit/test_commands.py", "tests/unit/test_read.py", "tests/build/test_output.py")
ONE_OF_EACH = (
    f"{SIGNED}::test_what_is_signed_is_seen_to_be[ed25519]",
    f"{RUN}::test_apply_goes_from_node_to_node_and_ends_with_the_table",
)
# Windows itself removes what a killed process had open; and what takes long says no more of Windows.
WITHOUT = (
    "not killed_build and not flipped_byte and not several_descriptions and not terminal_would_obey "
    "and not fits_a_console and not has_standard_output_to_itself and not same_wherever and not any_shell "
    "and not warns_of_two and not several_processes"
)


@pytest.fixture
def python(tmp_path: Path) -> Path:
    """Such a Python, by whatever name it is called from there on."""
    command = tmp_path / "python"
    folders = f"{WINDOWS}${{PYTHONPATH:+:$PYTHONPATH}}"
    command.write_text(f'#!/bin/sh\nPVEGEN_PYTHON={command} PYTHONPATH={folders} exec {sys.executable} "$@"\n')
    command.chmod(0o755)
    return command


@pytest.mark.ci
@pytest.mark.slow
@pytest.mark.needs("ssh-keygen")
def test_the_desks_tests_pass_without_what_windows_lacks(python: Path) -> None:
    path = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
    words = [python, "-m", "pytest", "-q", "-p", "no:cacheprovider", "-k", WITHOUT, *TESTS, *ONE_OF_EACH]
    done = subprocess.run(
        words, cwd=workstation.ROOT, capture_output=True, text=True, check=False, env={**os.environ, "PATH": path}
    )
    assert done.returncode == 0, done.stdout[-6000:] + done.stderr


def test_what_windows_lacks_is_missed(python: Path) -> None:
    """The stand-in hides it, or the tests above would show nothing."""
    code = (
        "import io, types\n"
        "def tried(line):\n"
        "    try:\n"
        "        exec(line, {'__name__': 'pvegen.x'})\n"
        "    except Exception as error:\n"
        "        return type(error).__name__\n"
        "print(*map(tried, ['import fcntl', 'import os; os.geteuid', 'import os; os.getpid', 'import json']))\n"
    )
    done = subprocess.run([python, "-c", code], capture_output=True, check=True)
    assert done.stdout == b"ModuleNotFoundError AttributeError None None\r\n"


def test_a_script_that_would_go_to_a_device_is_not_built(python: Path, tmp_path: Path) -> None:
    (tmp_path / "cluster.toml").write_text(workstation.small("depot", nodes=["pve1", "aux"]), "utf-8")
    words = [python, "-m", "pvegen", "build", "--no-lint"]
    env = {**os.environ, "PYTHONPATH": str(workstation.ROOT)}
    done = subprocess.run(words, cwd=tmp_path, capture_output=True, text=True, check=False, env=env)
    assert done.returncode == 1 and "nothing was built" in done.stderr and not (tmp_path / "dist").exists(), done
