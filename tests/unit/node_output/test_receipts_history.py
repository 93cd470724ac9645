"""Finding the build that a node ran in the git history, for realistic histories and untrusted repositories."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

import pytest

from pvegen.node_output.receipts.history import find_build_in_history

A, B, C, D = (letter * 64 for letter in "abcd")
GIT_OPTIONS = (
    "-c",
    "user.name=x",
    "-c",
    "user.email=x@example.org",
    "-c",
    "commit.gpgsign=false",
    "-c",
    "advice.detachedHead=false",
)


class Repository:
    """A git repository with one built script in dist/trio/."""

    def __init__(self, place: Path) -> None:
        self.place = place
        place.mkdir(exist_ok=True)
        self.run_git("init", "-q", "-b", "main")

    @property
    def folder(self) -> Path:
        return self.place / "dist" / "trio"

    def run_git(self, *words: str) -> str:
        done = subprocess.run(["git", *GIT_OPTIONS, *words], cwd=self.place, check=True, capture_output=True, text=True)
        return done.stdout.strip()

    def write(self, digest: str) -> None:
        self.folder.mkdir(parents=True, exist_ok=True)
        text = f"#!/bin/sh\ndigest='{digest}'\n" + "true\n" * 50
        (self.folder / "pve1.sh").write_text(text)

    def commit_build(self, digest: str) -> str:
        """Commits a build and returns the short commit hash."""
        self.write(digest)
        self.run_git("add", "-A")
        self.run_git("commit", "-q", "-m", digest[:4])
        return self.run_git("rev-parse", "--short", "HEAD")

    def commit_on_side_branch(self, digest: str) -> str:
        """Commits a build on the new branch "side", checks out main again, and returns the short commit hash."""
        self.run_git("checkout", "-q", "-b", "side")
        made = self.commit_build(digest)
        self.run_git("checkout", "-q", "main")
        return made

    def find_build(self, digest: str, built: str) -> tuple[str, str] | None:
        found = find_build_in_history(self.folder, "pve1", digest, built)
        assert found is None or found.date == self.run_git("show", "-s", "--format=%cs", found.commit)
        return (found.age, found.commit) if found else None


@pytest.fixture
def repository(tmp_path: Path) -> Repository:
    return Repository(tmp_path / "one")


@pytest.mark.not_quick
def test_build_is_classified_as_older_newer_or_unknown(repository: Repository) -> None:
    first, second = repository.commit_build(A), repository.commit_build(B)
    assert repository.find_build(A, B) == ("older", first)
    assert repository.find_build(C, B) is None
    repository.run_git("checkout", "-q", "HEAD~1")
    assert repository.find_build(B, A) == ("newer", second)


@pytest.mark.not_quick
def test_squash_merged_build_belongs_to_the_current_branch(repository: Repository) -> None:
    repository.commit_build(A)
    repository.commit_on_side_branch(B)
    repository.run_git("merge", "-q", "--squash", "side")
    squashed = repository.commit_build(B)
    repository.commit_build(C)
    assert repository.find_build(B, C) == ("older", squashed)


@pytest.mark.not_quick
def test_build_made_in_a_merge_is_attributed_to_the_merge_commit(repository: Repository) -> None:
    repository.commit_build(A)
    side = repository.commit_on_side_branch(B)
    repository.commit_build(C)
    repository.run_git("merge", "-q", "-s", "ours", "--no-commit", "side")
    merge = repository.commit_build(D)
    repository.commit_build(A)
    assert repository.find_build(D, A) == ("older", merge)
    assert repository.find_build(B, A) == ("older", side)


@pytest.mark.parametrize("root", ["true", "false"])
def test_build_is_attributed_to_the_commit_that_added_it(repository: Repository, root: str) -> None:
    repository.run_git("config", "log.showRoot", root)
    first = repository.commit_build(A)
    repository.commit_build(B)
    assert repository.find_build(A, B) == ("older", first)


@pytest.mark.not_quick
def test_age_is_relative_to_the_working_tree_build(repository: Repository) -> None:
    """Covers files restored from an earlier commit, and builds that are not committed yet."""
    repository.commit_build(A)
    last = repository.commit_build(B)
    repository.run_git("checkout", "-q", "HEAD~1", "--", "dist")
    assert repository.find_build(B, A) == ("newer", last)
    repository.write(C)
    assert repository.find_build(B, C) == ("older", last)


@pytest.mark.not_quick
def test_build_that_is_both_earlier_and_later_counts_as_newer(repository: Repository) -> None:
    """The build was committed, replaced and committed again, so it is both before and after the middle commit."""
    repository.commit_build(A)
    middle = repository.commit_build(B)
    again = repository.commit_build(A)
    assert repository.find_build(B, A) == ("older", middle)
    repository.run_git("checkout", "-q", middle)
    assert repository.find_build(A, B) == ("newer", again)


@pytest.mark.not_quick
def test_other_branch_is_reported_and_a_stash_is_ignored(repository: Repository) -> None:
    repository.commit_build(A)
    side = repository.commit_on_side_branch(B)
    repository.commit_build(C)
    assert repository.find_build(B, C) == ("branch", side)
    repository.write(D)
    repository.run_git("add", "-A")
    repository.run_git("stash")
    assert repository.find_build(D, C) is None


def test_build_is_found_after_its_folder_was_renamed(repository: Repository) -> None:
    first = repository.commit_build(A)
    repository.commit_build(B)
    repository.run_git("mv", "dist", "out")
    repository.run_git("commit", "-q", "-m", "moved")
    found = find_build_in_history(repository.place / "out" / "trio", "pve1", A, B)
    assert found and found[:2] == ("older", first)


@pytest.mark.not_quick
def test_shallow_clone_gives_no_result(repository: Repository, tmp_path: Path) -> None:
    for digest in (A, B, C):
        repository.commit_build(digest)
    repository.run_git("clone", "-q", "--depth", "2", repository.place.as_uri(), str(tmp_path / "shallow"))
    assert find_build_in_history(tmp_path / "shallow" / "dist" / "trio", "pve1", B, C) is None


def test_nothing_is_found_without_repository_git_or_valid_digest(
    repository: Repository, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    repository.commit_build(A)
    repository.commit_build(B)
    assert find_build_in_history(tmp_path, "pve1", A, B) is None
    assert find_build_in_history(tmp_path / "missing", "pve1", A, B) is None
    assert repository.find_build("a", B) is None
    # In a git hook, GIT_DIR points to the hook's repository and must be ignored.
    monkeypatch.setenv("GIT_DIR", str(tmp_path))
    assert find_build_in_history(repository.folder, "pve1", A, B)
    monkeypatch.setenv("PATH", str(tmp_path))
    assert find_build_in_history(repository.folder, "pve1", A, B) is None


def test_build_is_found_in_a_non_utf8_path(tmp_path: Path) -> None:
    folder = Path(os.fsdecode(os.fsencode(tmp_path) + b"/kl\xe4r"))
    folder.mkdir()
    assert find_build_in_history(folder, "pve1", A, B) is None
    one = Repository(folder)
    first = one.commit_build(A)
    one.commit_build(B)
    assert one.find_build(A, B) == ("older", first)


@pytest.mark.not_quick
def test_programs_configured_in_the_repository_are_not_run(repository: Repository, tmp_path: Path) -> None:
    """Covers the programs that verify signatures, display files and fetch missing objects."""
    first = repository.commit_build(A)
    repository.commit_build(B)
    repository.run_git("config", "uploadpack.allowFilter", "true")
    part = Repository(tmp_path / "part")
    part.run_git("remote", "add", "origin", repository.place.as_uri())
    part.run_git("fetch", "-q", "--filter=blob:none", "origin", "main")
    part.run_git("checkout", "-q", "main")
    trap, ran = tmp_path / "trap", tmp_path / "ran"
    trap.write_text(f'#!/bin/sh\necho "$0 $*" >>{ran}\nexit 1\n')
    trap.chmod(0o755)
    (repository.place / ".gitattributes").write_text("*.sh diff=mine\n")
    signed = repository.run_git("cat-file", "commit", "HEAD").replace("\n\n", "\ngpgsig x\n\n", 1)
    made = subprocess.run(
        ["git", "hash-object", "-t", "commit", "-w", "--stdin", "--literally"],
        cwd=repository.place, input=f"{signed}\n", capture_output=True, text=True, check=True,
    ).stdout.strip()  # fmt: skip
    repository.run_git("reset", "-q", made)
    for key in (
        "gpg.program",
        "diff.mine.textconv",
        "diff.mine.command",
        "diff.external",
        "core.pager",
        "core.fsmonitor",
    ):
        repository.run_git("config", key, str(trap))
    repository.run_git("config", "log.showSignature", "true")
    part.run_git("config", "remote.origin.uploadpack", str(trap))
    ran.unlink(missing_ok=True)
    found = find_build_in_history(repository.folder, "pve1", A, B)
    assert found and found[:2] == ("older", first)
    find_build_in_history(part.folder, "pve1", A, B)
    assert not ran.exists(), ran.read_text()


@pytest.mark.parametrize("part", ["title-pve1.sh", "node-pve1.sh"])
def test_builds_are_found_if_only_the_parts_are_committed(repository: Repository, part: str) -> None:
    (repository.folder / "parts").mkdir(parents=True)
    (repository.folder / ".gitignore").write_text("/pve1.sh\n")
    commits = []
    for digest in (A, B):
        (repository.folder / "parts" / part).write_text(f"#!/bin/sh\ndigest='{digest}'\n")
        commits.append(repository.commit_build(digest))
    assert repository.find_build(A, B) == ("older", commits[0])
