"""Taplo, the TOML language server of several editors, accepts the schema that `pvegen init` writes."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

from pvegen.main import run

pytestmark = pytest.mark.not_quick


def check_with_taplo(description: Path) -> subprocess.CompletedProcess[str]:
    taplo = Path(sys.executable).with_name("taplo")
    return subprocess.run([taplo, "check", description], capture_output=True, text=True, check=False)


def test_taplo_finds_the_schema_and_reports_a_misspelled_key(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Taplo rejects the whole schema if it cannot compile one of its patterns."""
    monkeypatch.chdir(tmp_path)
    assert run(["init", "--name", "office"]) == 0
    description = Path("cluster.toml")

    valid = check_with_taplo(description)
    assert valid.returncode == 0, valid.stderr

    description.write_text(description.read_text().replace("[cluster]", '[cluster]\ntimezon = "UTC"'))
    misspelled = check_with_taplo(description)
    assert misspelled.returncode == 1
    assert "'timezon' was unexpected" in misspelled.stderr
