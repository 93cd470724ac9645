"""dist/ in a repository of several users: merge conflicts, other pvegen versions, and files that git lacks."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers import workstation
from helpers.messages import has_command_message
from helpers.repository_support import Repository
from helpers.saved_plan_support import build_plan

from pvegen import __version__
from pvegen.commands.workflow.deployment import build_deployment
from pvegen.commands.workflow.request import Request
from pvegen.messages.errors import EXIT_CHANGES, EXIT_FAILURE
from pvegen.output.previous import read_previous_build
from pvegen.targets import get_builtin_targets

pytestmark = pytest.mark.not_quick

BUILD = ("build", "--no-lint")
CHECK = (*BUILD, "--check")
WITHOUT_SCRIPTS = "commit_scripts = false\n"


def describe(*other_nodes: str, name: str = "small", key: str = WITHOUT_SCRIPTS) -> str:
    text = workstation.describe_small_cluster(name, "pve-9", ["pve1", *other_nodes])
    return text.replace("[cluster]\n", f"[cluster]\n{key}")


@pytest.fixture
def repository(tmp_path: Path) -> Repository:
    return Repository(tmp_path, describe())


def rebuild(repository: Repository, description: str) -> str:
    (repository.place / "cluster.toml").write_text(description)
    return repository.pvegen(*BUILD)


def merge_built_branches(repository: Repository, theirs: str, ours: str) -> None:
    """Leaves a conflict in dist/, and the description `ours`."""
    for command, description in (("git switch -q -c other", theirs), ("git switch -q main", ours)):
        repository.run(command)
        rebuild(repository, description)
        repository.commit()
    repository.run("git -c merge.conflictStyle=diff3 merge other", status=1)
    (repository.place / "cluster.toml").write_text(ours)


def set_built_version(repository: Repository, version: str) -> None:
    repository.run(f"cd dist/small && sed -i '/^pvegen /s/{__version__}/{version}/' manifest.toml parts/VERSION")


def test_each_command_names_a_conflict_and_a_build_resolves_it(repository: Repository) -> None:
    merge_built_branches(repository, describe("pve2"), describe("pve3"))
    commands = ["diff", "bundle", "run apply --dry-run", "trace dist/small/pve1.sh:1"]
    for command in commands:
        output = repository.pvegen(*command.split(), status=EXIT_FAILURE)
        assert has_command_message(output, "build", "conflict", path="dist/small"), command
    assert has_command_message(repository.pvegen(*CHECK, status=EXIT_CHANGES), "build", "conflict")
    (repository.place / "pve1.plan").write_bytes(build_plan("pve1", cluster="small"))
    assert has_command_message(repository.pvegen("plan", "pve1.plan"), "build", "conflict")

    assert has_command_message(repository.pvegen(*BUILD), "build", "conflict_resolved", path="dist/small")
    repository.commit()
    repository.pvegen(*CHECK, "--tracked")


def test_a_build_removes_the_script_of_a_node_that_the_merge_drops(tmp_path: Path) -> None:
    repository = Repository(tmp_path, describe(key=""))
    merge_built_branches(repository, describe("pve2", key=""), describe("pve3", key=""))
    assert (tmp_path / "dist/small/pve2.sh").exists()
    repository.pvegen(*BUILD)
    assert list(tmp_path.glob("dist/**/*pve2*")) == []


def test_the_snippets_and_the_version_of_either_side_of_a_conflict_count(repository: Repository) -> None:
    manifest = repository.place / "dist/small/manifest.toml"
    ours = f'pvegen = "{__version__}"\n'
    theirs = 'pvegen = "99.0.0"\nsnippets = ["messages/en.toml"]\n'
    manifest.write_text(manifest.read_text().replace(ours, f"<<<<<<< HEAD\n{ours}=======\n{theirs}>>>>>>> other\n"))
    previous = read_previous_build(manifest.parent)
    assert (previous.has_conflict, previous.version, previous.snippets) == (True, "99.0.0", ["messages/en.toml"])


@pytest.mark.parametrize(("version", "key"), [("0.100.0", "built_by_newer"), ("0.9.0", "built_by_older")])
def test_a_build_and_its_check_name_both_versions(repository: Repository, version: str, key: str) -> None:
    set_built_version(repository, version)
    checked = repository.pvegen(*CHECK, status=EXIT_CHANGES)
    assert has_command_message(checked, "build", "stale_named") == (key == "built_by_older")
    for output in (checked, repository.pvegen(*BUILD)):
        assert has_command_message(output, "build", key, version=version, this=__version__)
    assert not has_command_message(repository.pvegen(*BUILD), "build", key)
    repository.pvegen(*CHECK)


def test_a_command_that_builds_first_names_a_downgrade(
    repository: Repository, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    set_built_version(repository, "99.0.0")
    monkeypatch.chdir(repository.place)
    view = workstation.load_view(Path("cluster.toml"))
    build_deployment(Request("cluster.toml"), view, get_builtin_targets(), lints=False)
    assert has_command_message(capsys.readouterr().err, "build", "built_by_newer", version="99.0.0", this=__version__)


@pytest.mark.parametrize("ignored", ["", "dist/"], ids=["plain", "added in spite of a rule"])
def test_only_the_option_tracked_fails_on_the_untracked_parts_of_a_new_node(
    repository: Repository, ignored: str
) -> None:
    (repository.place / ".gitignore").write_text(ignored)
    rebuild(repository, describe("pve2"))
    repository.run("git add -u")
    repository.pvegen(*CHECK)
    output = repository.pvegen(*CHECK, "--tracked", status=EXIT_CHANGES)
    assert has_command_message(output, "build", "untracked", files="dist/small/parts/node-pve2.sh")
    repository.run(output.splitlines()[-1])
    repository.pvegen(*CHECK, "--tracked")


def test_a_folder_that_is_kept_out_of_git_need_not_be_tracked(repository: Repository) -> None:
    repository.run("git rm -rq --cached dist")
    repository.pvegen(*CHECK, "--tracked", status=EXIT_CHANGES)
    repository.run("echo dist/ >.gitignore")
    repository.pvegen(*CHECK, "--tracked")


def test_the_option_no_others_fails_on_a_folder_without_its_description(repository: Repository) -> None:
    repository.pvegen(*CHECK, "--no-others")
    rebuild(repository, describe(name="second"))
    repository.pvegen(*CHECK)
    output = repository.pvegen(*CHECK, "--no-others", status=EXIT_CHANGES)
    assert has_command_message(output, "build", "left", folders="dist/small/")
