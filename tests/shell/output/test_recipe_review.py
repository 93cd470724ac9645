"""Lints the recipes of examples/pull-requests/, and runs their review step with the pvegen under test."""

from __future__ import annotations

import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest
from helpers import workstation
from helpers.ci_recipes import PAGE, PATHS, RECIPES, install_recipe, read_recipe
from helpers.messages import has_command_message
from helpers.repository_support import Repository

from pvegen import __version__
from pvegen.messages.errors import EXIT_CHANGES, EXIT_FAILURE

pytestmark = pytest.mark.not_quick

CLUSTER = workstation.describe_small_cluster(target="pve-9", nodes=["pve1"]).replace(
    "[cluster]\n", "[cluster]\ncommit_scripts = false\n"
)
USER = '[[user]]\nname = "ben@pve"\n'
WHEEL = "/srv/wheels/pvegen-1.2.3-py3-none-any.whl"
FAILED = "The check has failed"
# Creates a virtual environment whose pip only prints its arguments. test_recipe_on_gitea.py installs a real wheel.
MOCK_PYTHON = f"""#!/bin/sh
[ "$1 $2 $3" = '-I -m venv' ] || {{ echo "python3 $* with $TOKEN for $NUMBER"; exit; }}
mkdir -p "$4/bin" && cd "$4/bin"
printf '#!/bin/sh\\necho pip "$@"\\n' >pip
printf '#!/bin/sh\\nexec "%s" -m pvegen "$@"\\n' '{sys.executable}' >pvegen
chmod +x pip pvegen
"""


def list_commands(forge: str) -> list[str]:
    recipe = read_recipe(forge)
    if forge == "gitlab":
        return list(recipe["cluster"]["script"])
    return [step["run"] for step in recipe["jobs"]["review"]["steps"] if "run" in step]


@pytest.fixture
def clone(tmp_path: Path) -> Repository:
    """Returns a repository on a new branch. Its target branch has since got another change."""
    repository = Repository(tmp_path / "site", CLUSTER)
    install_recipe("gitea", repository.place, WHEEL)
    (repository.place / ".gitignore").write_text("/review.md\n")
    repository.commit()
    repository.run("git branch change && sed -i s/10.0.0.1/10.0.0.63/ cluster.toml && git commit -qam later")
    repository.run("git branch origin/main && git update-ref refs/remotes/target main && git switch -q change")

    (tmp_path / "python3").write_text(MOCK_PYTHON)
    (tmp_path / "python3").chmod(0o755)
    repository.env |= {
        "PATH": f"{tmp_path}:{repository.env['PATH']}", "PYTHONPATH": str(workstation.ROOT), "PVEGEN": WHEEL,
        "GITHUB_BASE_REF": "main", "GITHUB_STEP_SUMMARY": str(tmp_path / "summary.md"),
        "CI_MERGE_REQUEST_DIFF_BASE_SHA": "change", "CI_MERGE_REQUEST_TARGET_BRANCH_SHA": "main", "CI_MERGE_REQUEST_IID": "7",
    }  # fmt: skip
    return repository


def run_review(clone: Repository, forge: str = "gitea", status: int = 0) -> tuple[str, str]:
    """Commits everything, runs the review step as a runner does, and returns the log and review.md."""
    clone.run("git add -A && git commit -q --allow-empty -m change")
    recipe = read_recipe(forge)
    clone.env["FORGE"] = (recipe.get("env") or recipe["cluster"]["variables"])["FORGE"]
    [command] = [command for command in list_commands(forge) if "ci/review.sh" in command]
    log = clone.run(f"sh -e -c {shlex.quote(command)} 2>&1", status=status)
    review = (clone.place / "review.md").read_text("utf-8")
    assert review in log and (FAILED in review) == bool(status)
    return log, review


@pytest.mark.parametrize("forge", PATHS)
def test_a_recipe_matches_its_schema_and_passes_shellcheck(forge: str) -> None:
    schema = "vendor.gitlab-ci" if forge == "gitlab" else "vendor.github-workflows"
    subprocess.run(
        [sys.executable, "-m", "check_jsonschema", "--builtin-schema", schema, RECIPES / f"{forge}.yml"], check=True
    )
    shellcheck = [Path(sys.executable).with_name("shellcheck"), "--shell=sh", "-"]
    for script in [*list_commands(forge), (RECIPES / "review.sh").read_text("utf-8")]:
        assert "${{" not in script
        subprocess.run(shellcheck, input=script, text=True, check=True)
    assert f"`{PATHS[forge]}`" in PAGE.read_text("utf-8")


@pytest.mark.parametrize("forge", ["gitea", "github"])
def test_only_a_fork_is_excused_from_the_comment(forge: str) -> None:
    recipe = read_recipe(forge)
    assert recipe[True] == {"pull_request": None, "push": {"branches": ["main"]}}  # YAML 1.1 reads `on` as a boolean
    steps = recipe["jobs"]["review"]["steps"]
    assert [step for step in steps if "continue-on-error" in step] == []
    assert (
        steps[-1]["if"] == "${{ !cancelled() && github.event.pull_request.head.repo.full_name == github.repository }}"
    )


@pytest.mark.slow
@pytest.mark.core
@pytest.mark.parametrize("forge", PATHS)
def test_a_stale_build_gets_its_review_and_fails(clone: Repository, forge: str) -> None:
    (clone.place / "cluster.toml").write_text(CLUSTER + USER)
    log, review = run_review(clone, forge, status=EXIT_CHANGES)
    assert "user/ben@pve" in review and "10.0.0.63" not in review
    assert has_command_message(log, "build", "differs", path="dist/small/manifest.toml")
    assert f"--no-index --find-links /srv/wheels/ {WHEEL}\n" in log
    assert (clone.place.with_name("summary.md").exists()) == (forge == "github")

    clone.pvegen("build", "--no-lint")
    assert "user/ben@pve" in run_review(clone, forge)[1]


@pytest.mark.slow
@pytest.mark.core
def test_the_review_names_its_commit_and_the_files_that_a_forge_may_hide(clone: Repository) -> None:
    for name, text in {"folded": "a\n", "opaque": "a\n", "long": "x" * 5001 + "\n", "plain": "x" * 4000 + "\n"}.items():
        (clone.place / name).write_text(text)
    (clone.place / ".gitattributes").write_text("/folded linguist-generated\n/opaque -diff\n")
    (clone.place / "cluster.toml").write_text(CLUSTER + USER)
    clone.pvegen("build", "--no-lint")
    review = run_review(clone)[1]
    assert review.startswith(f"Review of commit {clone.run('git rev-parse HEAD')}")
    assert re.findall(r"(?m)^    (\S+): ", review) == ["folded", "long", "opaque"]


@pytest.mark.slow
@pytest.mark.ci
@pytest.mark.parametrize("forge", ["github", "gitlab"])
def test_the_main_branch_is_checked_without_a_comment(clone: Repository, forge: str) -> None:
    clone.env = {name: value for name, value in clone.env.items() if not name.startswith("CI_MERGE_REQUEST")}
    clone.env |= {"GITHUB_BASE_REF": "", "GITHUB_REF_NAME": "main", "COMMENT_TOKEN": "secret"}
    clone.run("git switch -q main")
    log, _ = run_review(clone, forge, status=EXIT_CHANGES)
    assert has_command_message(log, "build", "differs", path="dist/small/manifest.toml") and "comment.py" not in log
    clone.pvegen("build", "--no-lint")
    run_review(clone, forge)


@pytest.mark.slow
def test_a_changed_part_of_a_build_elsewhere_fails(clone: Repository) -> None:
    clone.pvegen("build", "--no-lint", "-o", "elsewhere")
    clone.commit()
    clone.run("git update-ref refs/remotes/target HEAD && echo : >>elsewhere/small/parts/node-pve1.sh")
    assert "elsewhere/small/parts/node-pve1.sh" in run_review(clone, status=1)[0]


@pytest.mark.slow
def test_an_invalid_description_fails_and_is_annotated_on_github(clone: Repository) -> None:
    (clone.place / "cluster.toml").write_text(CLUSTER.replace("10.0.0.1/24", "10.0.0.1"))
    annotations, _, rest = run_review(clone, "github", status=EXIT_FAILURE)[0].partition("::stop-commands::")
    assert "::error file=cluster.toml," in annotations and "error PVE211" in rest


@pytest.mark.slow
def test_another_version_in_dist_fails(clone: Repository) -> None:
    clone.run(f"cd dist/small && sed -i '/^pvegen /s/{__version__}/99.0.0/' manifest.toml parts/VERSION")
    assert has_command_message(run_review(clone, status=EXIT_CHANGES)[0], "build", "built_by_newer", version="99.0.0")


@pytest.mark.slow
@pytest.mark.core
@pytest.mark.parametrize(("folder", "status"), [("dist", EXIT_CHANGES), ("elsewhere", 1), ("dist/.pvegen-1/old", 1)])
def test_a_consistent_folder_without_its_description_fails(clone: Repository, folder: str, status: int) -> None:
    (clone.place / "other.toml").write_text(CLUSTER.replace('"small"', '"other"'))
    clone.pvegen("build", "--no-lint", "other.toml", "-o", folder)
    assert f"{folder}/other/" in run_review(clone, status=status)[0]


@pytest.mark.slow
def test_the_runner_reads_no_commands_in_the_review(clone: Repository) -> None:
    (clone.place / "cluster.toml").write_text(CLUSTER + '[[file]]\npath = "/etc/motd"\ncontent = "##[error]mine"\n')
    log, _ = run_review(clone, status=EXIT_CHANGES)
    before, _, rest = log.partition("::stop-commands::")
    token, _, text = rest.partition("\n")
    assert len(token) == 32 and text.endswith(f"\n::{token}::\n")
    assert "##[error]mine" in text and "mine" not in before


def test_pvegen_is_never_installed_by_its_name_and_gitlab_still_comments(clone: Repository) -> None:
    clone.env["PVEGEN"] = "pvegen==1.2.3"
    log, _ = run_review(clone, "gitlab", status=1)
    assert "pip install" not in log and "comment.py" not in log
    clone.env["COMMENT_TOKEN"] = "secret"
    assert "ci/comment.py with secret for 7" in run_review(clone, "gitlab", status=1)[0]
