"""The commands see the files that a description includes: examples/fleet, after a person has left."""

from __future__ import annotations

import json
import subprocess
import tomllib
from pathlib import Path

import pytest
from helpers import workstation
from helpers.two_clusters_support import copy_two_clusters, offboard_boris

from pvegen.comparison.stale_build import find_edited_description

pytestmark = pytest.mark.not_quick

CLUSTERS = ("staging", "production")


def commit(folder: Path) -> None:
    identity = ["-c", "user.name=Test", "-c", "user.email=test@example.org"]
    for arguments in (["init", "-q"], ["add", "."], [*identity, "commit", "-q", "-m", "Change"]):
        subprocess.run(["git", *arguments], cwd=folder, check=True)


def build(folder: Path, *options: str) -> workstation.CommandResult:
    return workstation.run_pvegen("build", "--no-lint", *options, *(f"{name}.toml" for name in CLUSTERS), cwd=folder)


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    """A repository with the example and its build."""
    copy = copy_two_clusters(tmp_path)
    assert build(copy, "--strict").returncode == 0
    commit(copy)
    return copy


def test_an_offboarding_in_the_shared_file_changes_both_clusters(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(folder)
    assert [find_edited_description(Path("dist", name)) for name in CLUSTERS] == ["", ""]
    offboard_boris(folder)
    assert build(folder, "--check").returncode == 4
    for name in CLUSTERS:
        assert find_edited_description(Path("dist", name)) == f"{name}.toml"
        changes = workstation.run_pvegen("diff", "--since", "HEAD", f"{name}.toml", cwd=folder).stdout
        assert "boris@pve" in changes and "anna" not in changes


def test_diff_recognizes_the_revert_of_an_included_file(folder: Path) -> None:
    people = folder / "common" / "people.toml"
    before = people.read_text()
    offboard_boris(folder)
    commit(folder)
    people.write_text(before)
    assert "--take-back" in workstation.run_pvegen("diff", "--since", "HEAD", "staging.toml", cwd=folder).stdout


def test_show_prints_one_description_with_all_settings(folder: Path) -> None:
    shown = tomllib.loads(workstation.run_pvegen("show", "staging.toml", cwd=folder).stdout)
    assert "include" not in shown
    assert shown["packages"]["install"] == ["htop", "sudo", "strace"]
    assert shown["file"][0]["source"] == "common/files/motd"


def test_trace_names_the_included_file(folder: Path) -> None:
    traced = workstation.run_pvegen("trace", "--format", "json", "dist/staging/test1.sh:time", cwd=folder)
    key = next(key for key in json.loads(traced.stdout)["keys"] if key["key"] == "cluster.timezone")
    assert (key["file"], key["line"]) == ("common/hosts.toml", 5)
