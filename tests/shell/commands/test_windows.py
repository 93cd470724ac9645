"""Runs the workstation tests again in a Python that is restricted to the features of Windows (tests/windows)."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
from helpers import workstation

WINDOWS = workstation.ROOT / "tests" / "windows"
SIGNATURE_TESTS = "tests/shell/bundle/test_signature.py"
RUN_TESTS = "tests/shell/remote/test_run.py"
TESTS = (
    "tests/unit/commands/test_commands.py",
    "tests/unit/describe/test_description_loading.py",
    "tests/build/output/test_output.py",
)
SAMPLE_TESTS = (
    f"{SIGNATURE_TESTS}::test_a_signed_bundle_verifies_with_pvegen_and_with_the_printed_commands[ed25519]",
    f"{RUN_TESTS}::test_apply_runs_on_one_node_after_another_and_prints_the_summary",
)
SKIPPED_TESTS = (
    # Windows itself removes the files that a killed process had open.
    "test_a_killed_build_leaves_the_old_or_new_folder_and_the_next_build_cleans_up",
    # These tests are slow, and cover nothing more that is specific to Windows.
    "test_check_of_several_descriptions_reports_a_folder_that_none_of_them_builds",
    "test_control_characters_in_folder_names_are_escaped",
    "test_machine_readable_report_is_alone_on_standard_output",
)


@pytest.fixture
def python(tmp_path: Path) -> Path:
    """Returns a wrapper that starts the restricted Python. Subprocesses use it too."""
    command = tmp_path / "python"
    folders = f"{WINDOWS}${{PYTHONPATH:+:$PYTHONPATH}}"
    command.write_text(f'#!/bin/sh\nPVEGEN_PYTHON={command} PYTHONPATH={folders} exec {sys.executable} "$@"\n')
    command.chmod(0o755)
    return command


@pytest.mark.weekly
@pytest.mark.slow
@pytest.mark.needs("ssh-keygen")
def test_workstation_tests_pass_without_the_features_that_windows_lacks(python: Path) -> None:
    path = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
    selection = " and ".join(f"not {name}" for name in SKIPPED_TESTS)
    words = [python, "-m", "pytest", "-q", "-p", "no:cacheprovider", "-k", selection, *TESTS, *SAMPLE_TESTS]
    done = subprocess.run(
        words, cwd=workstation.ROOT, capture_output=True, text=True, check=False, env={**os.environ, "PATH": path}
    )
    assert done.returncode == 0, done.stdout[-6000:] + done.stderr


def test_the_windows_mock_hides_posix_only_features(python: Path) -> None:
    """Otherwise the test above would prove nothing."""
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


@pytest.mark.not_quick
def test_a_node_named_like_a_windows_device_is_not_built(python: Path, tmp_path: Path) -> None:
    (tmp_path / "cluster.toml").write_text(workstation.describe_small_cluster("depot", nodes=["pve1", "aux"]), "utf-8")
    words = [python, "-m", "pvegen", "build", "--no-lint"]
    env = {**os.environ, "PYTHONPATH": str(workstation.ROOT)}
    done = subprocess.run(words, cwd=tmp_path, capture_output=True, text=True, check=False, env=env)
    assert done.returncode == 1 and "nothing was built" in done.stderr and not (tmp_path / "dist").exists(), done
