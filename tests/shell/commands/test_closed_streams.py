"""Commands work when the calling shell has closed or redirected their standard streams."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

pytestmark = pytest.mark.not_quick

ROOT = Path(__file__).parents[3]
EXAMPLE = os.fspath(ROOT / "examples" / "mypve.toml")
WRONG = os.fspath(ROOT / "tests" / "errors" / "five_errors.toml")


def run_redirected(stream: str, *arguments: str) -> subprocess.CompletedProcess[str]:
    """Runs the command with one stream redirected or closed, for example "<&-", ">&-" or "2>&-"."""
    return subprocess.run(
        ["sh", "-c", f'exec "$@" {stream}', "sh", sys.executable, "-m", "pvegen", *arguments], cwd=ROOT,
        capture_output=True, text=True, check=False,
    )  # fmt: skip


@pytest.mark.parametrize("stream", [">&-", "2>&-"])
@pytest.mark.parametrize(("path", "status"), [(EXAMPLE, 0), (WRONG, 1)], ids=["right", "wrong"])
def test_closed_output_stream_does_not_change_the_result(stream: str, path: str, status: int, tmp_path: Path) -> None:
    assert run_redirected(stream, "check", path).returncode == status
    built = run_redirected(stream, "build", "--no-lint", path, "-o", os.fspath(tmp_path / "dist"))
    assert (built.returncode, (tmp_path / "dist").exists()) == (status, status == 0)
    assert not re.search(r"\bfault", built.stdout + built.stderr)


def test_unreadable_standard_input_is_reported_as_an_error() -> None:
    done = run_redirected("<&-", "check", "-")
    assert (done.returncode, done.stderr) == (1, "")
    assert "<stdin>: error PVE002: <stdin> cannot be read: it is closed." in done.stdout
    done = run_redirected("0> /dev/null", "check", "-")
    assert (done.returncode, done.stderr) == (1, "")
    assert "error PVE002: <stdin> cannot be read: Bad file descriptor." in done.stdout
