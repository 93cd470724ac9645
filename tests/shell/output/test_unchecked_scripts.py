"""The checks of collapsed files never pass a script that they have not compared."""

from __future__ import annotations

import hashlib
import shutil
from pathlib import Path

import pytest
from helpers import workstation
from helpers.repository_support import Repository, read_documented_command
from history import LAST_RELEASE, get_release_sources

from pvegen.messages.errors import EXIT_CHANGES
from pvegen.output import ownership

CHECK = ("build", "--no-lint", "--check")


@pytest.fixture(scope="module")
def renamed(tmp_path_factory: pytest.TempPathFactory) -> Repository:
    """Returns a repository whose cluster `small` has been renamed, so that its old folder is left in dist/."""
    repository = Repository(tmp_path_factory.mktemp("renamed"), workstation.describe_small_cluster(target="pve-9"))
    (repository.place / "cluster.toml").write_text(workstation.describe_small_cluster(name="new", target="pve-9"))
    repository.pvegen("build", "--no-lint")
    repository.commit()
    return repository


@pytest.fixture
def old_folder(renamed: Repository, tmp_path: Path) -> Path:
    return shutil.copytree(renamed.place / "dist/small", tmp_path / "small")


@pytest.mark.not_quick
@pytest.mark.parametrize(
    "setup",
    ["export GIT_DIR=/nonexistent", "cd dist", 'git() { command git "$@"; return 128; }'],
    ids=["no repository", "wrong folder", "git fails after its output"],
)
def test_the_documented_command_fails_unless_git_lists_the_scripts(renamed: Repository, setup: str) -> None:
    assert "FAILED" in renamed.run(f"{setup}\n{read_documented_command('cmp')}", status=1)


@pytest.mark.not_quick
def test_check_fails_on_an_edited_script_of_a_renamed_cluster(renamed: Repository) -> None:
    renamed.pvegen(*CHECK)
    renamed.run("echo : >>dist/small/pve2.sh")
    try:
        assert "dist/small/pve2.sh: " in renamed.pvegen(*CHECK, status=EXIT_CHANGES)
    finally:
        renamed.run("git checkout -q .")


@pytest.mark.not_quick
@pytest.mark.parametrize(
    "name",
    [
        "runbook.html",
        "update.sh",
        ".gitattributes",
        "manifest.toml",
        "parts/VERSION",
        "pve4.sh",
        "parts/.gitattributes",
    ],
)
def test_an_edited_or_added_file_is_found(old_folder: Path, name: str) -> None:
    with (old_folder / name).open("a") as file:
        file.write("added\n")
    assert ownership.find_edited_files(old_folder) == [old_folder / name]


def test_a_script_must_match_its_parts_even_if_the_manifest_is_adjusted(old_folder: Path) -> None:
    script, manifest = old_folder / "pve1.sh", old_folder / "manifest.toml"
    before = hashlib.sha256(script.read_bytes()).hexdigest()
    script.write_text("edited\n")
    manifest.write_text(manifest.read_text().replace(before, hashlib.sha256(b"edited\n").hexdigest()))
    assert ownership.find_edited_files(old_folder) == [script]
    shutil.rmtree(old_folder / "parts")
    assert script in ownership.find_edited_files(old_folder)


def test_builds_without_scripts_or_without_parts_pass(old_folder: Path) -> None:
    (old_folder / "pve1.sh").unlink()
    assert ownership.find_edited_files(old_folder) == []
    shutil.rmtree(old_folder / "parts")
    (old_folder / ".gitattributes").unlink()
    assert ownership.find_edited_files(old_folder) == []


@pytest.mark.not_quick
def test_an_edited_shared_part_or_list_is_found_without_the_scripts(old_folder: Path) -> None:
    for script in old_folder.glob("pve?.sh"):
        script.unlink()
    names = (old_folder / "parts/pve2.list").read_text().split()
    (old_folder / "parts/pve2.list").write_text("\n".join(names[:-1]))
    assert ownership.find_edited_files(old_folder) == [old_folder / "parts/pve2.list"]
    (old_folder / "parts" / names[-1]).write_text("edited\n")
    assert old_folder / "parts/VERSION" in ownership.find_edited_files(old_folder)


@pytest.mark.not_quick
def test_a_folder_of_the_last_release_passes_both_checks(tmp_path: Path) -> None:
    repository = Repository(tmp_path / "site", workstation.describe_small_cluster(target="pve-9"))
    shutil.rmtree(repository.place / "dist")
    repository.build_with_sources(get_release_sources(LAST_RELEASE))
    repository.commit()
    assert repository.run(read_documented_command("cmp")) == "OK\n"
    assert ownership.find_edited_files(repository.place / "dist/small") == []
