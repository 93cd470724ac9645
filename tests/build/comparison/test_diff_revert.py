"""`pvegen diff` warns of a change that returns a script to an earlier version, because the node will refuse it."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

import pytest
from helpers import workstation

pytestmark = pytest.mark.not_quick

ORIGINAL = workstation.describe_small_cluster(target="pve-9")
CHANGED = ORIGINAL.replace('name = "pve2"\n', 'name = "pve2"\nnic = "eth1"\n')


def git(folder: Path, *words: str) -> str:
    identity = ["-c", "user.name=a", "-c", "user.email=a@example.org", "-c", "commit.gpgsign=false"]
    return subprocess.run(
        ["git", *identity, *words], cwd=folder, check=True, capture_output=True, text=True
    ).stdout.strip()


def commit(folder: Path, description: str, *paths: str) -> str:
    """Builds the description, commits it with PATHS, and returns the abbreviated commit."""
    workstation.write_build(description, folder)
    git(folder, "add", "cluster.toml", *paths)
    git(folder, "commit", "-q", "-m", "Change")
    return git(folder, "rev-parse", "--short", "HEAD")


def diff(folder: Path, *options: str) -> str:
    done = workstation.run_pvegen("diff", *options, cwd=folder)
    assert (done.returncode, done.stderr) == (0, "")
    return done.stdout


@pytest.fixture
def repository(tmp_path: Path) -> Path:
    git(tmp_path, "init", "-q")
    return tmp_path


@pytest.mark.not_quick
@pytest.mark.parametrize("paths", [(), ("dist",)], ids=["description only", "with the scripts"])
def test_git_revert_is_announced(repository: Path, paths: tuple[str, ...]) -> None:
    first = commit(repository, ORIGINAL, *paths)
    commit(repository, CHANGED, *paths)
    assert "--take-back" not in diff(repository) + diff(repository, "--since", "HEAD~")
    git(repository, "revert", "--no-edit", "HEAD")
    for options in ((), ("--since", "HEAD~"), ("--format", "markdown")):
        [warning] = [line for line in diff(repository, *options).splitlines() if "--take-back" in line]
        assert first in warning and "sh pve2.sh apply --ask --take-back" in warning
        assert "pvegen apply --node pve2 --take-back" in warning
    assert json.loads(diff(repository, "--format", "json"))["reverted"] == {"pve2": first}


def test_an_edit_that_restores_one_script_is_announced(repository: Path) -> None:
    first = commit(repository, ORIGINAL)
    commit(repository, CHANGED)
    (repository / "cluster.toml").write_text(ORIGINAL + 'nic = "eth2"\n', "utf-8")
    found = json.loads(diff(repository, "--format", "json"))
    assert (found["run"], found["reverted"]) == (["pve2", "pve3"], {"pve2": first})


def test_an_earlier_revert_is_not_announced_with_the_next_change(repository: Path) -> None:
    for description in (ORIGINAL, CHANGED, ORIGINAL):
        commit(repository, description)
    (repository / "cluster.toml").write_text(ORIGINAL + 'nic = "eth2"\n', "utf-8")
    assert "--take-back" not in diff(repository)


def test_a_revert_is_announced_across_an_invalid_version(repository: Path) -> None:
    first = commit(repository, ORIGINAL)
    (repository / "cluster.toml").write_text(CHANGED.replace("10.0.0.3/", "10.0.0.1/"), "utf-8")
    git(repository, "commit", "-q", "-a", "-m", "Use an address twice")
    commit(repository, CHANGED)
    (repository / "cluster.toml").write_text(ORIGINAL, "utf-8")
    assert json.loads(diff(repository, "--format", "json"))["reverted"] == {"pve2": first}
