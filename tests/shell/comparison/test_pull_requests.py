"""The sizes of typical pull requests, and `pvegen diff --since` after a pvegen upgrade.

`pytest -s tests/shell/comparison/test_pull_requests.py -k size` prints the table for that page.
"""

from __future__ import annotations

import json
import re
import shutil
from pathlib import Path

import pytest
from helpers import workstation
from helpers.messages import has_command_message
from helpers.repository_support import Repository, read_documented_command
from history import LAST_RELEASE, RELEASED_VERSIONS, get_release_sources

from pvegen import __version__
from pvegen.messages.catalogue import format_message
from pvegen.messages.errors import EXIT_CHANGES

pytestmark = pytest.mark.not_quick

CLUSTER = (
    workstation.describe_small_cluster("office", "pve-9")
    + """
[[storage]]
id = "backups"
type = "nfs"
server = "10.0.0.20"
export = "/srv/backups"
content = ["backup"]

[[group]]
name = "admins"

[[user]]
name = "anna@pve"
groups = ["admins"]

[[acl]]
path = "/"
groups = ["admins"]
roles = ["Administrator"]

[[backup]]
id = "nightly"
time = "02:00"
keep_last = 7
storage = "backups"
"""
)
FOURTH_NODE = '\n[[node]]\nname = "pve4"\naddress = "10.0.0.4/24"\n'
ADDED_LINE = "    : an added line"


def measure_last_commit(repository: Repository, title: str) -> tuple[int, int, str]:
    """Prints a table row, and returns the changed lines in all files and in visible files, and the visible diff."""
    everything = repository.run("git show --format= --no-renames")
    visible = repository.run("git show --format= --no-renames -- . ':(exclude,attr:linguist-generated)'")
    total, shown = (
        sum(line.startswith(("+", "-")) and not line.startswith(("+++ ", "--- ")) for line in diff.splitlines())
        for diff in (everything, visible)
    )
    print(f"\n| {title} | {total:,} | {shown:,} |", end="")
    return total, shown, visible


def copy_pvegen_with_edit(folder: Path, function: str) -> Path:
    """Copies today's pvegen to FOLDER, and adds one line to a function of the runtime."""
    for name in ("pvegen", "snippets"):
        shutil.copytree(workstation.ROOT / name, folder / name)
    start = f"\n{function}() {{\n"
    [path] = [path for path in (folder / "snippets").rglob("*.runtime*.sh") if start in path.read_text("utf-8")]
    path.write_text(path.read_text("utf-8").replace(start, f"{start}{ADDED_LINE}\n"), "utf-8")
    return folder


@pytest.mark.core
@pytest.mark.slow
def test_size_of_the_first_commit_a_new_node_and_a_fix_in_pvegen(tmp_path: Path) -> None:
    repository = Repository(tmp_path / "site", CLUSTER)
    _, shown, visible = measure_last_commit(repository, "first commit")
    assert shown < 1600 and "\n+step_host() {\n" in visible and "\n+set_unit() {\n" not in visible

    (repository.place / "cluster.toml").write_text(CLUSTER + FOURTH_NODE)
    repository.pvegen("build", "--no-lint")
    repository.run("git switch -q -c node")
    repository.commit()
    total, shown, _ = measure_last_commit(repository, "a fourth node")
    assert shown < 600 < total
    local_diff = repository.run(read_documented_command("git diff"))
    assert "b/dist/office/parts/node-pve4.sh" in local_diff and "b/dist/office/pve4.sh" not in local_diff

    repository.build_with_sources(copy_pvegen_with_edit(tmp_path / "newer", "set_unit"))
    repository.commit()
    _, shown, visible = measure_last_commit(repository, "a one-line fix in pvegen")
    assert ADDED_LINE not in visible and "b/dist/office/parts/VERSION" in visible and shown < 100


@pytest.mark.core
@pytest.mark.slow
def test_size_of_an_upgrade_from_the_last_release(tmp_path: Path) -> None:
    repository = Repository(tmp_path / "site", CLUSTER)
    shutil.rmtree(repository.place / "dist")
    repository.build_with_sources(get_release_sources(LAST_RELEASE))
    repository.commit()
    report = repository.pvegen("diff", "--since", "main", "--exit-code", status=EXIT_CHANGES)
    released = RELEASED_VERSIONS[LAST_RELEASE]
    assert has_command_message(report, "review", "other_pvegen", version=released, this=__version__)
    before_actions, heading, _ = report.partition(format_message("review", "actions", version=__version__))
    assert heading and not has_command_message(report, "review", "nothing") and "eview" not in before_actions
    repository.pvegen("build", "--no-lint")
    repository.commit()
    _, _, visible = measure_last_commit(repository, f"an upgrade from {released}")
    assert f"\n+pvegen {__version__}\n" in visible
    reviewed = (
        r"\.shellcheckrc|RUNBOOK\.md|SHA256SUMS|manifest\.toml|parts/(VERSION|(node|title)-pve\d(\.summary)?\.sh)"
    )
    names = re.findall(r"(?m)^diff --git a/dist/office/(\S+)", visible)
    assert len(names) == visible.count("diff --git ") and all(re.fullmatch(reviewed, name) for name in names), names
    repository.pvegen("diff", "--since", "main~", "--exit-code", status=EXIT_CHANGES)
    assert "nothing changes on any node" in repository.pvegen("diff", "--since", "main", "--exit-code")


@pytest.mark.parametrize(
    ("options", "path", "function", "expected"),
    [
        ([], "pve2.sh", "set_unit", (True, True, [])),
        ([], "pve2.sh", "want_joined", (False, False, ["joining"])),
        (["--parts-only"], "parts/runtime-inspect-*.sh", "main", (True, False, [])),
    ],
)
def test_diff_since_reads_the_committed_code(
    tmp_path: Path, options: list[str], path: str, function: str, expected: tuple[bool, bool, list[str]]
) -> None:
    repository = Repository(tmp_path, CLUSTER, *options)
    repository.run(f"sed -i '/^{function}() {{$/a :' dist/office/{path}")
    repository.commit()
    shutil.rmtree(tmp_path / "dist")
    data = json.loads(
        repository.pvegen("diff", "--since", "main", "--format", "json", "--exit-code", status=EXIT_CHANGES)
    )
    assert (data["runtime_changed"], data["hands_changed"], data["chapters_changed"]) == expected
    assert data["changes"] == data["run"] == []


def test_diff_since_finds_the_build_or_says_that_it_did_not(tmp_path: Path) -> None:
    repository = Repository(tmp_path, CLUSTER)
    repository.run("sed -i '/^main() {$/a :' dist/office/pve1.sh && mkdir site && mv dist cluster.toml site")
    repository.commit()
    since = ("diff", "site/cluster.toml", "--since", "main", "--exit-code")
    repository.pvegen(*since, status=EXIT_CHANGES)
    repository.run("mv site/dist out")
    repository.commit()
    assert "The shared runtime was not compared" in repository.pvegen(*since)
    for folder in ("out", "out/office"):
        repository.pvegen(*since, "--dist", folder, status=EXIT_CHANGES)


def test_diff_since_uses_the_old_build_if_the_old_description_is_now_invalid(tmp_path: Path) -> None:
    repository = Repository(tmp_path, CLUSTER)
    (tmp_path / "cluster.toml").write_text(CLUSTER + "unknown_key = 1\n")
    repository.commit()
    (tmp_path / "cluster.toml").write_text(CLUSTER + FOURTH_NODE)
    report = json.loads(repository.pvegen("diff", "--since", "main", "--format", "json"))
    assert (report["old"], report["added"]) == ("main:dist/office", ["pve4"])
