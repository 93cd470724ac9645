"""`pvegen build` keeps the editors' schema current, without changing what git tracks."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

import pytest
from helpers.workstation import WITHOUT_NIC

from pvegen.main import run

pytestmark = pytest.mark.not_quick

SCHEMA = Path("description.schema.json")
DESCRIPTION = Path("cluster.toml")


@pytest.fixture(autouse=True)
def _repository(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    subprocess.run(["git", "init", "--quiet"], check=True)
    DESCRIPTION.write_text(f"#:schema {SCHEMA}\n{WITHOUT_NIC}", "utf-8-sig", newline="\r\n")


def build(*options: str) -> None:
    assert run(["build", "--no-lint", *options]) == 0


def test_build_creates_and_updates_an_untracked_schema() -> None:
    build()
    current = SCHEMA.read_text()
    assert "cluster" in json.loads(current)["properties"]
    SCHEMA.write_text("{}")
    build("--check")
    assert SCHEMA.read_text() == "{}"
    build()
    assert SCHEMA.read_text() == current


@pytest.mark.parametrize("is_index_readable", [True, False])
def test_tracked_schema_is_not_changed(is_index_readable: bool) -> None:
    SCHEMA.write_text("{}")
    subprocess.run(["git", "add", SCHEMA], check=True)
    if not is_index_readable:
        Path(".git/index").write_text("damaged")
    build()
    assert SCHEMA.read_text() == "{}"


@pytest.mark.parametrize("first_line", ["", "#:schema other.json"])
def test_no_schema_is_written_unless_the_description_names_it(first_line: str) -> None:
    DESCRIPTION.write_text(f"{first_line}\n{WITHOUT_NIC}")
    build()
    assert list(Path().glob("*.json")) == []


def test_unwritable_schema_does_not_fail_the_build() -> None:
    SCHEMA.mkdir()
    build()
    assert Path("dist/small/pve1.sh").is_file()
