"""With `commit_scripts = false`, git has only the visible files, and no command uses the others if they are stale."""

from __future__ import annotations

import json
import re
import shutil
import tomllib
from pathlib import Path

import pytest
from helpers import workstation
from helpers.messages import has_command_message
from helpers.repository_support import Repository

from pvegen import __version__
from pvegen.describe.writing.starter import InitAnswers, render_starter_description
from pvegen.messages.errors import EXIT_CHANGES, EXIT_FAILURE
from pvegen.node_output.built import load_build
from pvegen.output import collapsed, ownership
from pvegen.output.backup import BuildBackup
from pvegen.output.parts import GIT_FILE_HEADER
from pvegen.output.uncommitted import list_local_files

pytestmark = pytest.mark.not_quick

BUILD = ("build", "--no-lint")
CHECK = (*BUILD, "--check")
KEY = "commit_scripts = false\n"
VISIBLE = {".gitattributes", "manifest.toml", "parts/VERSION", "parts/node-pve1.sh"}


def describe(*other_nodes: str, name: str = "small") -> str:
    text = workstation.describe_small_cluster(name, "pve-9", ["pve1", *other_nodes])
    return text.replace("[cluster]\n", f"[cluster]\n{KEY}")


@pytest.fixture
def repository(tmp_path: Path) -> Repository:
    return Repository(tmp_path, describe())


def list_tracked_files(repository: Repository) -> set[str]:
    return set(repository.run("git -C dist/small ls-files").split())


def rebuild(repository: Repository, description: str) -> str:
    (repository.place / "cluster.toml").write_text(description)
    return repository.pvegen(*BUILD)


def build_on_another_branch(repository: Repository, description: str) -> None:
    repository.run("git switch -q -c other")
    rebuild(repository, description)
    repository.commit()
    repository.run("git switch -q main")


def assert_scripts_are_refused(repository: Repository) -> None:
    for command in (["bundle"], ["run", "apply", "--dry-run", "--old-build"]):
        assert has_command_message(repository.pvegen(*command, status=EXIT_FAILURE), "bundle", "not_built_here")


def test_init_writes_the_key() -> None:
    assert tomllib.loads(render_starter_description(InitAnswers({})))["cluster"]["commit_scripts"] is False


def test_a_fresh_clone_has_only_the_visible_files_and_passes_the_check(repository: Repository) -> None:
    folder = repository.place / "dist/small"
    build = load_build(folder)
    repository.run("git clean -qfdx")
    assert set(workstation.read_tree(folder)) == VISIBLE
    assert has_command_message(repository.pvegen(*CHECK), "build", "current")
    repository.pvegen("diff", "--exit-code", "--since", "HEAD")
    assert load_build(folder) == build
    assert ownership.find_edited_files(folder) == []
    assert_scripts_are_refused(repository)
    traced = repository.pvegen("trace", "dist/small/pve1.sh:1", status=EXIT_FAILURE)
    assert has_command_message(traced, "review", "script_not_built")


def test_the_scripts_of_another_branch_are_ignored_and_replaced(repository: Repository) -> None:
    folder = repository.place / "dist/small"
    files, build = workstation.read_tree(folder), load_build(folder)
    build_on_another_branch(repository, describe("pve2"))
    assert repository.run("git status --porcelain") == ""
    assert has_command_message(repository.pvegen(*CHECK), "build", "current_in_git")
    repository.pvegen("diff", "--exit-code")
    assert load_build(folder) == build
    assert ownership.find_edited_files(folder) == []
    assert_scripts_are_refused(repository)

    repository.run("cd dist/small && cp pve2.sh copy.sh && echo : >>pve2.sh && touch parts/node-mine.sh")
    refused = re.findall(r"  dist/small/(.*)", repository.pvegen(*BUILD, status=EXIT_FAILURE))
    assert refused == ["copy.sh", "pve2.sh", "parts/node-mine.sh"]
    repository.run("cd dist/small && mv copy.sh pve2.sh && rm parts/node-mine.sh")
    repository.pvegen(*BUILD)
    assert workstation.read_tree(folder) == files


@pytest.mark.parametrize("command", [":", "git add -A && git clean -qfdx"], ids=["uncommitted", "fresh clone"])
def test_the_parts_of_a_deleted_node_are_removed(repository: Repository, command: str) -> None:
    workstation.write_build(describe("pve2"), repository.place)
    repository.run(command)
    rebuild(repository, describe())
    assert list(repository.place.glob("dist/**/*pve2*")) == []


@pytest.mark.parametrize("key", [KEY, ""], ids=["visible files", "all files"])
@pytest.mark.parametrize("command", [":", "rm -rf .git"], ids=["in git", "without git"])
def test_a_file_that_is_only_named_like_a_part_is_kept(tmp_path: Path, key: str, command: str) -> None:
    repository = Repository(tmp_path, describe("pve2").replace(KEY, key))
    own_files = ["chapter-mine.sh", "mine.list", "node-pve1.before.sh"]
    repository.run(f"{command}; cd dist/small/parts && touch {' '.join(own_files)}")
    (tmp_path / "cluster.toml").write_text(describe().replace(KEY, key))
    refused = re.findall(r"  dist/small/parts/(.*)", repository.pvegen(*BUILD, status=EXIT_FAILURE))
    assert refused == own_files


@pytest.mark.parametrize("key", [KEY, ""], ids=["visible files", "all files"])
def test_a_clone_with_autocrlf_passes_the_check(tmp_path: Path, key: str) -> None:
    repository = Repository(tmp_path, describe().replace(KEY, key))
    repository.run("rm -r cluster.toml dist && git -c core.autocrlf=true checkout -q .")
    assert b"\r\n" in (tmp_path / "cluster.toml").read_bytes()
    repository.pvegen(*CHECK)


def test_only_the_manifest_is_collapsed_and_nothing_is_vendored(repository: Repository) -> None:
    repository.run("echo 'dist/** linguist-vendored' >.gitattributes && touch dist/small/parts/title-mine.sh")
    repository.commit()
    for attribute in ("linguist-generated", "gitlab-generated"):
        folded = repository.run(f"git ls-files ':(attr:{attribute})'").replace("dist/small/", "").split()
        assert folded == ["manifest.toml"]
    assert repository.run("git ls-files dist ':(exclude,attr:-linguist-vendored)'") == ""


def test_a_further_rule_in_another_clusters_attributes_is_found(repository: Repository) -> None:
    repository.run("echo '/parts/node-pve1.sh linguist-generated' >>dist/small/.gitattributes")
    folder = repository.place / "dist/small"
    assert ownership.find_edited_files(folder) == [folder / ".gitattributes"]


@pytest.mark.parametrize("rule", [b"* diff", b"* -text diff"], ids=["0.11", "0.13"])
def test_the_attributes_of_earlier_releases_are_recognized(rule: bytes) -> None:
    released = GIT_FILE_HEADER + rule + b" -linguist-generated -gitlab-generated\n"
    assert collapsed.is_built_gitattributes(released, ["pve1"])
    assert collapsed.commits_only_visible_files({".gitattributes": released})
    further_rules = collapsed.render_gitattributes(["pve1"]).removeprefix(collapsed.SHOW_EVERYTHING)
    assert collapsed.is_built_gitattributes(released + further_rules, ["pve1"])


def test_the_cluster_of_another_branch_is_ignored_and_removed(repository: Repository) -> None:
    folder = repository.place / "dist/second"
    build_on_another_branch(repository, describe(name="second"))
    assert repository.run("git status --porcelain") == ""
    repository.pvegen(*CHECK)

    files, backup = workstation.read_tree(folder), BuildBackup(folder)
    with backup.record_build():
        repository.run("git restore --source other dist/second")
    backup.restore()
    assert workstation.read_tree(folder) == files

    (folder / "notes").touch()
    assert ownership.find_files_not_from_build(folder.parent, []) == [f"{folder}/"]
    (folder / "notes").unlink()
    repository.pvegen(*BUILD)
    assert repository.run("ls -A dist") == "small\n"


def test_a_file_that_is_forced_into_git_is_shown_and_fails_the_check(repository: Repository) -> None:
    build_on_another_branch(repository, describe().replace("10.0.0.1/", "10.0.0.7/"))
    repository.run("echo 'dist/** linguist-generated' >.gitattributes && git add -f dist/small/pve1.sh")
    assert "dist/small/pve1.sh" not in repository.run("git ls-files ':(attr:linguist-generated)'").split()
    checked = repository.pvegen(*CHECK, status=EXIT_CHANGES)
    assert has_command_message(checked, "build", "differs", path="dist/small/pve1.sh")

    folder = repository.place / "dist/small"
    repository.run("git add -f dist/small/.gitignore")
    assert list_local_files(folder) == set()
    shutil.rmtree(repository.place / ".git")
    assert list_local_files(folder) == set()


def test_the_key_can_be_deleted_and_added_and_changes_no_script(repository: Repository) -> None:
    folder = repository.place / "dist/small"
    checksums = (folder / "SHA256SUMS").read_bytes()
    assert not ownership.is_built_with_parts_only(folder)
    rebuild(repository, describe().replace(KEY, ""))
    repository.commit()
    assert list_tracked_files(repository) == set(workstation.read_tree(folder))
    assert (folder / "SHA256SUMS").read_bytes() == checksums

    advice = rebuild(repository, describe()).splitlines()[-1]
    assert has_command_message(repository.pvegen(*CHECK, status=EXIT_CHANGES), "build", "wrongly_tracked")
    repository.run(advice)
    assert list_tracked_files(repository) == VISIBLE

    repository.commit()
    repository.run("git revert --no-edit HEAD")
    assert has_command_message(repository.pvegen(*CHECK), "build", "current")


def test_parts_only_takes_precedence(repository: Repository) -> None:
    repository.pvegen(*BUILD, "--parts-only")
    repository.commit()
    assert {".gitignore", "parts/pve1.list"} < list_tracked_files(repository)
    assert has_command_message(repository.pvegen(*CHECK, status=EXIT_CHANGES), "build", "built_parts_only")


def test_custom_code_is_committed_and_diff_reports_other_shared_code(repository: Repository) -> None:
    messages = repository.place / "site/messages/en.toml"
    messages.parent.mkdir(parents=True)
    messages.write_text('"plan.missing_do" = "Ask the help desk."\n')
    repository.pvegen(*BUILD, "--snippets", "site")
    repository.commit()
    assert repository.run("git grep -l 'help desk' dist").startswith("dist/small/parts/")
    compared = repository.pvegen("diff", "--exit-code", "--since", "HEAD", "--format", "json", status=EXIT_CHANGES)
    report = json.loads(compared)
    assert (report["runtime_changed"], report["built_otherwise"], report["own_parts_changed"]) == (
        True,
        ["pve1.sh"],
        [],
    )


def test_diff_reports_an_upgrade(repository: Repository) -> None:
    repository.run(
        f"git clean -qfdx && cd dist/small && sed -i '/^pvegen /s/{__version__}/0.10.9/' *.toml parts/VERSION"
    )
    compared = repository.pvegen("diff", "--exit-code", status=EXIT_CHANGES)
    assert has_command_message(compared, "review", "only_code_changed")
    assert has_command_message(compared, "review", "other_pvegen", version="0.10.9")
