"""`make check` finds the tests of a change, and its table covers the repository."""

from __future__ import annotations

import subprocess
from collections import Counter
from collections.abc import Sequence
from pathlib import Path

import check
import pytest
import subjects
from subjects import ROOT

FILED_FOLDERS = [ROOT / folder for folder in (*subjects.FOLDERS, "tests/lab")]


def is_in_table(path: str) -> bool:
    try:
        subjects.find_concerns(path)
    except subjects.UnknownPath:
        return False
    return True


def list_repository_paths() -> set[str]:
    paths = check.read_git_paths(ROOT, "ls-files", "--cached", "--others", "--exclude-standard")
    return {path for path in paths if (ROOT / path).exists()}


def test_the_table_has_every_path() -> None:
    missing = sorted(path for path in list_repository_paths() if not is_in_table(path))
    assert missing == [], "add these paths to tests/subjects.toml, or give their subject a folder of tests"


@pytest.mark.parametrize("path", ["snippets/new/new.sh", "pvegen/tables/new/plan.py", "pvegen/new.py"])
def test_the_table_lacks_source_without_a_subject(path: str) -> None:
    assert not is_in_table(path)


def test_the_table_names_only_tests_that_exist() -> None:
    concerns = {entry for entries in subjects.TABLE["paths"].values() for entry in entries} - {"{}"}
    for concern in concerns:
        for test in subjects.list_tests([concern]):
            path, _, function = test.partition("::")
            assert (ROOT / path).exists(), test
            assert not function or f"def {function}(" in (ROOT / path).read_text("utf-8"), test


def test_every_subject_has_the_name_of_a_source_folder() -> None:
    parents = ("snippets", "pvegen", "pvegen/tables", "pvegen/commands")
    names = {path.name for parent in parents for path in (ROOT / parent).iterdir() if path.is_dir()}
    used = {test.parent.name for folder in FILED_FOLDERS for test in folder.glob("*/test_*.py")}
    assert used - names == {"inside"}  # the tests that run inside the lab's virtual machine


def test_no_subject_folder_hides_a_module() -> None:
    modules = [module for folder in FILED_FOLDERS for module in folder.glob("*.py")]
    assert [module for module in modules if module.with_suffix("").is_dir()] == []


def test_no_folder_has_more_than_40_test_files() -> None:
    counts = Counter(test.parent for test in (ROOT / "tests").rglob("test_*.py"))
    assert [folder for folder, count in counts.items() if count > 40] == []


@pytest.mark.parametrize(
    ("path", "expected"),
    [
        ("snippets/firewall/merge.awk", {"firewall", "shell", "generated"}),
        ("snippets/update/inspect/ceph.sh", {"update", "shell", "generated"}),
        ("snippets/engine/files.sh", {"engine", "shell", "generated", "first_apply"}),
        ("pvegen/tables/firewall/plan.py", {"firewall", "generated"}),
        ("tests/scripts/ceph_support.py", {"ceph"}),
        ("tests/sandbox/test_iso.py", {"tests/sandbox/test_iso.py"}),
        ("tests/shell/firewall/test_deleted.py", set()),
        ("snippets/network/README.md", set()),
    ],
)
def test_a_path_selects_its_subjects(path: str, expected: set[str]) -> None:
    assert subjects.find_concerns(path) == expected


def test_a_subject_selects_its_folders_and_no_test_twice() -> None:
    tests = subjects.list_tests(["firewall", "tests/shell/firewall/test_firewall_merge.py"])
    assert tests == [f"tests/{folder}/firewall" for folder in ("build", "scripts", "shell", "unit")]


def commit_file(repository: Path, name: str) -> None:
    git = ["git", "-C", str(repository), "-c", "user.name=test", "-c", "user.email=test@example.org"]
    (repository / name).write_text(name)
    subprocess.run([*git, "add", name], check=True)
    subprocess.run([*git, "commit", "--quiet", "--message", name], check=True)


def test_the_change_is_the_uncommitted_work_or_else_the_last_commit(tmp_path: Path) -> None:
    subprocess.run(["git", "init", "--quiet", tmp_path], check=True)
    for name in ("first", "second", "third"):
        commit_file(tmp_path, name)
    assert check.list_changed_paths(tmp_path, "")[0] == {"third"}
    (tmp_path / "first").write_text("edited")
    (tmp_path / "not tracked").touch()
    assert check.list_changed_paths(tmp_path, "")[0] == {"first", "not tracked"}
    assert check.list_changed_paths(tmp_path, "HEAD~2")[0] == {"first", "not tracked", "second", "third"}
    with pytest.raises(SystemExit, match="no-such-commit"):
        check.list_changed_paths(tmp_path, "no-such-commit")


def answer_pytest(monkeypatch: pytest.MonkeyPatch, *statuses: int) -> list[list[str]]:
    """Replaces the runs of pytest by these exit statuses, and returns the list that receives their arguments."""
    runs: list[list[str]] = []

    def run_pytest(_: str, arguments: Sequence[str]) -> int:
        runs.append(list(arguments))
        return statuses[len(runs) - 1]

    monkeypatch.setattr(check, "run_pytest", run_pytest)
    return runs


@pytest.mark.parametrize(("statuses", "expected"), [((0, 0), 0), ((1,), 1), ((0, 1), 1), ((0, 5), 0)])
def test_a_failure_of_either_run_fails_the_check(
    statuses: tuple[int, ...], expected: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    runs = answer_pytest(monkeypatch, *statuses)
    assert check.main(["--subject", "firewall"]) == expected
    assert len(runs) == len(statuses)


def test_weekly_adds_the_weekly_tests_without_the_lab(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    runs = answer_pytest(monkeypatch, 0, 0)
    check.main(["--subject", "firewall", "--weekly"])
    assert "--tier weekly -m not lab tests/build/firewall" in " ".join(runs[1])
    chosen, _, left = capsys.readouterr().out.partition("Left to CI")
    assert "firewall" in chosen
    assert "network" in left


def test_an_unknown_subject_is_refused_before_any_test(monkeypatch: pytest.MonkeyPatch) -> None:
    runs = answer_pytest(monkeypatch)
    with pytest.raises(SystemExit, match=r"Unknown subject: firewal\. .* firewall,"):
        check.main(["--subject", "firewal"])
    assert runs == []
