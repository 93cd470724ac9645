"""Runs the recipe for Gitea on a real Gitea without internet, from the first commit to the merge."""

from __future__ import annotations

import subprocess
import sys
import threading
from collections.abc import Iterator
from functools import partial
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path
from typing import Any

import pytest
from helpers import gitea, workstation
from helpers.ci_recipes import RECIPES, install_recipe
from helpers.gitea import call_api, wait_for
from helpers.independent_changes import CHANGES, CLUSTER, commit_on_branch
from helpers.repository_support import Repository
from sandbox.requirements import require

pytestmark = [pytest.mark.weekly, pytest.mark.slow]

REPOSITORY = "/repos/anna/cluster"
FAILED = "The check has failed"


@pytest.fixture(autouse=True)
def programs() -> None:
    require("this test", None if gitea.PROGRAMS.is_dir() else "it needs the programs of `.ci/install all`")


@pytest.fixture
def wheel(tmp_path: Path) -> Path:
    """Returns pvegen's wheel, in a folder with its dependencies."""
    subprocess.run(
        [sys.executable, "-m", "pip", "wheel", "-q", "-w", tmp_path / "wheels", workstation.ROOT], check=True
    )
    return next(tmp_path.glob("wheels/pvegen-*"))


@pytest.fixture
def runner(wheel: Path, tmp_path: Path) -> Iterator[gitea.Runner]:
    """Returns a runner that reaches only Gitea, and a web server with the wheels."""
    handler = partial(SimpleHTTPRequestHandler, directory=str(tmp_path))
    with gitea.only_loopback(), gitea.run_gitea("anna", "ben"), HTTPServer(("127.0.0.1", 8000), handler) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            yield gitea.Runner("anna", tmp_path)
        finally:
            server.shutdown()


def get_address(owner: str) -> str:
    return gitea.URL.replace("//", f"//{owner}:{gitea.PASSWORD}@") + f"/{owner}/cluster"


def push(clone: Repository, branch: str, owner: str = "anna") -> None:
    clone.run(f"git -c http.proxy= push -q {get_address(owner)} HEAD:refs/heads/{branch}")


def commit_zone(clone: Repository, zone: str, *, builds: bool = True) -> None:
    (clone.place / "cluster.toml").write_text(CLUSTER.replace("Europe/Berlin", zone))
    if builds:
        clone.pvegen("build", "--no-lint")
    clone.commit()


def list_comments(number: int) -> list[dict[str, Any]]:
    return list(call_api("anna", "GET", f"{REPOSITORY}/issues/{number}/comments"))


def read_status(clone: Repository) -> str:
    commit = clone.run("git rev-parse HEAD").strip()
    return str(call_api("anna", "GET", f"{REPOSITORY}/commits/{commit}/status")["state"])


def merge(number: int) -> None:
    wait_for(lambda: call_api("anna", "GET", f"{REPOSITORY}/pulls/{number}")["mergeable"])
    call_api("anna", "POST", f"{REPOSITORY}/pulls/{number}/merge", {"Do": "merge"})
    assert call_api("anna", "GET", f"{REPOSITORY}/pulls/{number}")["merged"]


@pytest.fixture
def clone(runner: gitea.Runner, wheel: Path, tmp_path: Path) -> Repository:
    """Returns a repository whose main branch is on Gitea, and has passed its check."""
    clone = Repository(tmp_path / "site", CLUSTER)
    install_recipe("gitea", clone.place, f"http://127.0.0.1:8000/wheels/{wheel.name}")
    clone.commit()
    call_api("anna", "POST", "/user/repos", {"name": "cluster", "private": True, "default_branch": "main"})
    push(clone, "main")
    job = runner.run_next_job()
    assert job.has_passed, job.log
    return clone


@pytest.mark.needs("root", "ip")
@pytest.mark.package_index
def test_five_pull_requests_merge_without_a_new_build(runner: gitea.Runner, clone: Repository) -> None:
    for branch, (old, new) in CHANGES.items():
        commit_on_branch(clone, branch, old, new)
        push(clone, branch)
        call_api("anna", "POST", f"{REPOSITORY}/pulls", {"title": branch, "head": branch, "base": "main"})
        job = runner.run_next_job()
        assert job.has_passed, job.log

    for number in range(1, len(CHANGES) + 1):
        merge(number)
        job = runner.run_next_job()  # that of the main branch
        assert job.has_passed, job.log
        assert len(list_comments(number)) == 1

    clone.run(f"git switch -q main && git -c http.proxy= pull -q --ff-only {get_address('anna')} main")
    assert all(new in (clone.place / "cluster.toml").read_text() for _, new in CHANGES.values())
    clone.pvegen("build", "--check")
    assert read_status(clone) == "success"

    commit_zone(clone, "Europe/Paris", builds=False)
    push(clone, "main")
    assert not runner.run_next_job().has_passed
    assert read_status(clone) == "failure"


@pytest.mark.needs("root", "ip")
@pytest.mark.package_index
def test_a_pull_request_gets_one_current_comment(runner: gitea.Runner, clone: Repository) -> None:
    commit_zone(clone, "Europe/Lisbon")
    push(clone, "zone")
    call_api("anna", "POST", f"{REPOSITORY}/pulls", {"title": "Zone", "head": "zone", "base": "main"})
    call_api("ben", "POST", f"{REPOSITORY}/issues/1/comments", {"body": "<!-- pvegen -->\nA quotation"})
    job = runner.run_next_job()
    assert job.has_passed and "Europe/Lisbon" in job.log, job.log
    quotation, comment = list_comments(1)
    assert "Europe/Lisbon" in comment["body"] and FAILED not in comment["body"]
    assert read_status(clone) == "success"

    commit_zone(clone, "Europe/Paris", builds=False)
    push(clone, "zone")
    job = runner.run_next_job()
    assert not job.has_passed and "dist/office/manifest.toml: differs" in job.log, job.log
    unchanged, updated = list_comments(1)
    assert (unchanged, updated["id"]) == (quotation, comment["id"])
    assert "Europe/Paris" in updated["body"] and FAILED in updated["body"]
    assert read_status(clone) == "failure"

    commit_zone(clone, "Europe/Paris")
    call_api("ben", "POST", f"{REPOSITORY}/forks", {})
    push(clone, "paris", owner="ben")
    call_api("ben", "POST", f"{REPOSITORY}/pulls", {"title": "Fork", "head": "ben:paris", "base": "main"})
    job = runner.run_next_job()
    assert job.has_passed and "Europe/Paris" in job.log, job.log
    assert list_comments(2) == []

    merge(2)


def test_actionlint_accepts_the_workflows() -> None:
    shellcheck = Path(sys.executable).with_name("shellcheck")
    files = [RECIPES / "gitea.yml", RECIPES / "github.yml"]
    subprocess.run([gitea.PROGRAMS / "actionlint", "-shellcheck", shellcheck, *files], check=True)
