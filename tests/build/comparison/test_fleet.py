"""One person leaves twelve sites: one review, one `bundle`, and one table of their reports."""

from __future__ import annotations

import html
import json
import shutil
import subprocess
import time
from pathlib import Path
from typing import Any, NamedTuple

import pytest
from helpers import workstation
from helpers.fleet_support import EXAMPLE, commit_all, write_fleet, write_report
from helpers.two_clusters_support import offboard_boris

from pvegen.messages.catalogue import format_message

pytestmark = [pytest.mark.not_quick, pytest.mark.xdist_group("fleet")]

SPECIAL, UNVISITED = "site3", ["site3", "site7"]
# The lines of a terminal window.
SCREEN = 40


class Fleet(NamedTuple):
    folder: Path
    names: list[str]
    old_commit: str
    new_commit: str

    def run(self, *arguments: str) -> workstation.CommandResult:
        return workstation.run_pvegen(*arguments, cwd=self.folder, env={"COLUMNS": "120"})

    def list_files(self, extension: str) -> list[str]:
        return [f"{name}.{extension}" for name in self.names]

    def read_rows(self, *arguments: str) -> dict[str, Any]:
        done = self.run("receipts", "--format", "json", *arguments)
        document = json.loads(done.stdout)
        assert done.returncode == (0 if document["complete"] else 1)
        return {row["cluster"]: row for row in document["clusters"]}


@pytest.fixture(scope="module")
def fleet(tmp_path_factory: pytest.TempPathFactory) -> Fleet:
    """The repository after the round of visits. One site also has Boris's key for root, which stays described."""
    folder = tmp_path_factory.mktemp("fleet")
    fleet = Fleet(folder, write_fleet(folder, 12, nodes=2), "", "")
    root_keys = next(line for line in (EXAMPLE / "harbour.toml").read_text().splitlines() if "root_keys" in line)
    with open(folder / f"{SPECIAL}.toml", "a") as description:
        description.write(f"[ssh]\n{root_keys}\n")
    (folder / ".gitignore").write_text("*.report\n")

    commits = []
    for visited in (fleet.names, set(fleet.names) - set(UNVISITED)):
        if commits:
            offboard_boris(folder)
        assert fleet.run("build", "--no-lint", *fleet.list_files("toml")).returncode == 0
        commits.append(commit_all(folder))
        for name in visited:
            write_report(folder, name)
    return fleet._replace(old_commit=commits[0], new_commit=commits[1])


@pytest.fixture
def copy(fleet: Fleet, tmp_path: Path) -> Fleet:
    return fleet._replace(folder=Path(shutil.copytree(fleet.folder, tmp_path / "copy", copy_function=shutil.copy)))


@pytest.mark.parametrize("form", ["text", "markdown"])
def test_the_review_shows_a_shared_effect_once_and_the_differing_site_apart(fleet: Fleet, form: str) -> None:
    done = fleet.run("diff", "--since", "HEAD~", "--exit-code", "--format", form, *fleet.list_files("toml"))
    assert done.returncode == 4 and len(done.stdout.splitlines()) <= 2 * SCREEN

    heading = format_message("review", "fleet_some", count=1, total=12, clusters=SPECIAL)
    shared, own = done.stdout.split(heading)
    assert format_message("review", "fleet_all", total=12, clusters="site1, site2") in shared
    assert shared.count("pveum userdel boris@pve") == 1 and "boris@laptop" not in shared
    assert "boris@laptop" in own and "boris@pve" not in own


def test_diff_refuses_what_needs_one_description(fleet: Fleet, tmp_path: Path) -> None:
    for option in (("--against", "site3.toml"), ("--runbook", str(tmp_path))):
        assert fleet.run("diff", *option, "site1.toml", "site2.toml").returncode == 2
    twice = fleet.run("diff", "site1.toml", str(fleet.folder / "site1.toml"))
    assert twice.returncode == 1 and "--against" in twice.stderr


def test_diff_names_unchanged_and_new_clusters(copy: Fleet) -> None:
    shutil.rmtree(copy.folder / "dist" / "site2")
    arguments = ("site1.toml", "site2.toml")
    assert format_message("review", "fleet_unchanged", clusters="site1") in copy.run("diff", *arguments).stdout
    clusters = json.loads(copy.run("diff", "--format", "json", *arguments).stdout)["clusters"]
    assert [(one["cluster"], one["added"]) for one in clusters] == [("site1", []), ("site2", ["site2-1", "site2-2"])]


def test_a_site_that_has_only_a_new_warning_is_in_the_review(tmp_path: Path) -> None:
    accepting = 'accepted_warnings = ["PVE903"]\n'
    for name in ("north", "south"):
        text = workstation.describe_small_cluster(name, nodes=("pve1", "pve2"))
        (tmp_path / f"{name}.toml").write_text(text.replace("[network]", f"{accepting}[network]"))
    commit_all(tmp_path)
    (tmp_path / "south.toml").write_text(text)

    review = workstation.run_pvegen("diff", "--since", "HEAD", "north.toml", "south.toml", cwd=tmp_path).stdout
    assert "PVE903" in review and format_message("review", "fleet_unchanged", clusters="north") + "\n" in review


def test_one_command_makes_all_bundles(copy: Fleet) -> None:
    assert copy.run("bundle", *(f"dist/{name}" for name in copy.names)).returncode == 0
    assert len(list(copy.folder.glob("site*.tar"))) == 12


def test_receipts_names_the_sites_that_still_admit_the_person(fleet: Fleet, tmp_path: Path) -> None:
    page = tmp_path / "fleet.html"
    done = fleet.run("receipts", "--built", "dist", "--html", str(page), *fleet.list_files("report"))
    assert done.returncode == 1
    assert [line.split()[0] for line in done.stdout.splitlines() if "boris" in line] == UNVISITED
    assert done.stdout.endswith(format_message("receipts", "fleet_result_access", names="site3, site7") + "\n")
    assert page.read_text().count("account/boris, user/boris@pve") == 2

    for name, row in fleet.read_rows(*fleet.list_files("report")).items():
        is_old = name in UNVISITED
        build = (
            {"commit": fleet.old_commit, "age": "older"} if is_old else {"commit": fleet.new_commit, "age": "current"}
        )
        assert (row["builds"], row["pve"], row["is_access_known"]) == ([build], ["9.2.11"], True)
        assert (row["verdict"], row["access"]) == (
            ("incomplete", ["account/boris", "user/boris@pve"]) if is_old else ("complete", [])
        )


def test_each_incomplete_row_has_its_reason_and_the_page_its_date(copy: Fleet) -> None:
    write_report(copy.folder, "site1", call="check", status=0)
    reports = ("site1.report", "site2.report", "site3.report")
    before = time.strftime("%Y-%m-%d", time.gmtime())
    text = copy.run("receipts", "--html", "page.html", *reports).stdout
    page = (copy.folder / "page.html").read_text()
    assert any(f"Written on {day}" in page for day in (before, time.strftime("%Y-%m-%d", time.gmtime())))

    reasons = {name: row["reasons"] for name, row in copy.read_rows(*reports).items()}
    assert (
        "all_nodes.sh apply" in reasons["site1"][0] and not reasons["site2"] and copy.old_commit in reasons["site3"][0]
    )
    for name in ("site1", "site3"):
        item = f"{name}: {reasons[name][0]}"
        assert item in " ".join(text.split()) and f"<li>{html.escape(item)}</li>" in page


@pytest.mark.parametrize("is_signed", [True, False], ids=["signed", "unsigned"])
def test_a_signed_commit_identifies_a_build_that_cannot_be_repeated(copy: Fleet, is_signed: bool) -> None:
    git = ["git", "-C", str(copy.folder), "-c", "advice.detachedHead=false"]
    subprocess.run([*git, "checkout", "-q", copy.old_commit], check=True)
    report = write_report(copy.folder, "site7", is_signed=is_signed)
    subprocess.run([*git, "checkout", "-q", "-"], check=True)
    # The search builds only the last ten commits again.
    manifest = copy.folder / "dist/site7/manifest.toml"
    original = manifest.read_text()
    for number in range(10):
        manifest.write_text(f"{original}# {number}\n")
        commit_all(copy.folder)
    manifest.write_text(original)

    row = copy.read_rows(report.name, "site1.report")["site7"]
    build = {"commit": copy.old_commit, "age": "older"} if is_signed else {"commit": None, "age": "another"}
    assert (row["builds"], row["is_access_known"]) == ([build], is_signed)
    assert row["access"] == (["account/boris", "user/boris@pve"] if is_signed else [])


def test_a_signed_commit_that_the_clone_has_not_merged_is_newer(copy: Fleet) -> None:
    write_report(copy.folder, "site1", is_signed=True)
    subprocess.run(["git", "-C", str(copy.folder), "checkout", "-q", copy.old_commit], check=True)
    assert copy.run("build", "--no-lint", "site1.toml", "site7.toml").returncode == 0
    row = copy.read_rows("site1.report", "site7.report")["site1"]
    assert (row["builds"], row["access"]) == ([{"commit": copy.new_commit, "age": "newer"}], [])


def test_a_revoked_key_remains_at_a_site_that_nobody_has_visited(copy: Fleet) -> None:
    write_report(copy.folder, SPECIAL, is_signed=True)
    description = copy.folder / f"{SPECIAL}.toml"
    description.write_text(description.read_text().partition("[ssh]")[0])
    assert copy.run("build", "--no-lint", description.name).returncode == 0
    assert copy.read_rows(f"{SPECIAL}.report", "site1.report")[SPECIAL]["access"] == ["root-key/boris@laptop"]


def test_complete_clusters_succeed_unless_a_built_one_has_no_report(fleet: Fleet) -> None:
    done = fleet.run("receipts", "site1.report", "site2.report")
    assert (done.returncode, done.stderr) == (0, "")
    assert done.stdout.endswith(format_message("receipts", "fleet_result_complete", total=2) + "\n")
    rows = fleet.read_rows("--built", "dist", "site1.report")
    assert (len(rows), rows["site2"]["verdict"], rows["site2"]["is_access_known"]) == (12, "no_report", False)


def test_a_damaged_report_or_build_hides_no_other(copy: Fleet) -> None:
    report = copy.folder / "site2.report"
    report.write_bytes(report.read_bytes()[:700])
    done = copy.run("receipts", "site2.report", "site1.report")
    assert done.returncode == 1 and "site2.report" in done.stdout and "\nsite1 " in done.stdout
    assert done.stdout.endswith(format_message("receipts", "fleet_result_ignored") + "\n")

    (copy.folder / "dist/site4/manifest.toml").write_text("damaged")
    rows = copy.read_rows("site4.report", "site1.report")
    assert (rows["site1"]["verdict"], rows["site4"]["verdict"]) == ("complete", "unusable")


def test_access_is_unknown_unless_the_receipts_and_git_show_it(copy: Fleet) -> None:
    write_report(copy.folder, "site1", call="check", status=2)
    write_report(copy.folder, "site2", more=["access account/carl"])
    write_report(copy.folder, "site5", more=["part time"])
    shutil.rmtree(copy.folder / "dist" / "site6")
    with open(copy.folder / "site4.toml", "a") as description:
        description.write('[[user]]\nname = "dora@pve"\n')
    shutil.rmtree(copy.folder / ".git")

    rows = copy.read_rows(*(f"site{number}.report" for number in (1, 2, 4, 5, 6, 7)))
    assert {name: (row["access"], row["is_access_known"]) for name, row in rows.items()} == {
        "site1": ([], False),
        "site2": (["account/carl"], True),
        "site4": ([], False),
        "site5": ([], False),
        "site6": ([], False),
        "site7": ([], False),
    }


def test_an_expiry_or_a_keys_new_options_count_as_a_removal(copy: Fleet) -> None:
    people = copy.folder / "common" / "people.toml"
    text = people.read_text().replace('name = "anna@pve"\n', 'name = "anna@pve"\nexpire = 2020-01-01\n')
    people.write_text(text.replace('["ssh-ed25519', '["restrict ssh-ed25519'))
    write_report(copy.folder, "site2", status=1, more=["step root-keys failed"])
    assert copy.run("build", "--no-lint", "site1.toml").returncode == 0
    commit_all(copy.folder)

    rows = copy.read_rows("site1.report", "site2.report")
    assert rows["site1"]["access"] == ["account/anna/key/anna@laptop", "user/anna@pve"]
    people.write_text((EXAMPLE / "common" / "people.toml").read_text())
    offboard_boris(copy.folder)
    assert not copy.read_rows("site1.report", "site2.report")["site2"]["is_access_known"]


def test_a_disabled_user_with_an_accent_in_the_name_counts_as_a_removal(copy: Fleet) -> None:
    description = copy.folder / "site1.toml"
    text = description.read_text() + '[[user]]\nname = "jürgen@pve"\n'
    description.write_text(text)
    assert copy.run("build", "--no-lint", "site1.toml").returncode == 0
    commit_all(copy.folder)
    write_report(copy.folder, "site1")
    description.write_text(f"{text}enable = false\n")
    assert copy.run("build", "--no-lint", "site1.toml").returncode == 0
    commit_all(copy.folder)

    assert copy.read_rows("site1.report", "site2.report")["site1"]["access"] == ["user/j%C3%BCrgen@pve"]


def test_an_outdated_clone_does_not_call_added_access_a_removal(copy: Fleet) -> None:
    with open(copy.folder / "site1.toml", "a") as description:
        description.write('[[user]]\nname = "dora@pve"\n')
    assert copy.run("build", "--no-lint", "site1.toml").returncode == 0
    commit_all(copy.folder)
    write_report(copy.folder, "site1")
    subprocess.run(["git", "checkout", "--quiet", copy.new_commit], cwd=copy.folder, check=True)

    row = copy.read_rows("site1.report", "site2.report")["site1"]
    assert (row["builds"][0]["age"], row["access"], row["is_access_known"]) == ("newer", [], False)


def test_a_key_that_loses_its_options_is_no_removal(copy: Fleet) -> None:
    people = copy.folder / "common" / "people.toml"
    text = people.read_text()
    people.write_text(text.replace('["ssh-ed25519', '["restrict ssh-ed25519'))
    assert copy.run("build", "--no-lint", "site1.toml").returncode == 0
    commit_all(copy.folder)
    write_report(copy.folder, "site1")
    people.write_text(text)
    assert copy.run("build", "--no-lint", "site1.toml").returncode == 0
    commit_all(copy.folder)

    row = copy.read_rows("site1.report", "site2.report")["site1"]
    assert (row["verdict"], row["access"], row["is_access_known"]) == ("incomplete", [], True)


def test_an_account_that_only_one_node_loses_counts_as_a_removal(copy: Fleet) -> None:
    people = copy.folder / "common" / "people.toml"
    people.write_text(people.read_text().replace('name = "anna"\n', 'name = "anna"\nnodes = ["site1-1"]\n'))
    assert copy.run("build", "--no-lint", "site1.toml").returncode == 0
    commit_all(copy.folder)

    assert copy.read_rows("site1.report", "site2.report")["site1"]["access"] == ["account/anna"]


@pytest.mark.parametrize(
    ("exception", "deleted"),
    [
        ("account/anna", "sudo = true\n"),
        ("acl/*", '[[acl]]\npath = "/"\ngroups = ["admins"]\nroles = ["Administrator"]\n'),
    ],
    ids=["owner", "name"],
)
def test_excepted_access_does_not_count_as_a_removal(copy: Fleet, exception: str, deleted: str) -> None:
    people = copy.folder / "common" / "people.toml"
    text = people.read_text().replace("[exclusive]\n", f'[exclusive]\nexcept = ["{exception}"]\n')
    assert deleted in text
    people.write_text(text.replace(deleted, ""))
    assert copy.run("build", "--no-lint", "site1.toml").returncode == 0
    commit_all(copy.folder)

    row = copy.read_rows("site1.report", "site2.report")["site1"]
    assert (row["access"], row["is_access_known"]) == ([], True)


def test_a_renamed_cluster_is_not_reviewed_as_a_new_one(copy: Fleet) -> None:
    description = copy.folder / "site1.toml"
    description.write_text(description.read_text().replace('name = "site1"', 'name = "north"'))
    review = copy.run("diff", "site1.toml", "site2.toml").stdout
    assert format_message("review", "keeps_name", old="site1") in review
