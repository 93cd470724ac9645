"""`make mutants` plants valid bugs, in the chosen lines, and runs the right tests."""

from __future__ import annotations

import ast
import subprocess
from collections.abc import Callable, Iterable
from pathlib import Path

import pytest
import subjects
from mutants import awk_edits, python_edits, selection, shell_edits
from mutants.__main__ import build_pytest_command, parse_options
from mutants.mutant import Edit

SHELL = {
    "a || return 1": ["a || true || return 1"],
    "a || { b; c; }": ["a || true || { b; c; }"],
    "x=$(a | b) || stop": ["x=$(a | b) || true || stop"],
    "a && b": ["true && b"],
    '[ "$a" ] && is_b': ["true && is_b", '[ "$a" ] && true'],
    "is_a ||\n    is_b": ["false ||\n    is_b", "is_a ||\n    false"],
    "if a |\n b; then c; fi": ["if false; then c; fi"],
    "if a || b; then c; fi": ["if false || b; then c; fi", "if a || false; then c; fi"],
    "case $a in b) return 1 ;; esac": ["case $a in b) return 0 ;; esac"],
    '[ "$a" -lt 3 ]': ['[ "$a" -le 3 ]'],
    "awk -v a=\"$b\" '$1 >= a { print }'": ["awk -v a=\"$b\" '$1 > a { print }'"],
    "while read -r a && b; do :; done": ["while read -r a && true; do :; done"],
    "echo 'a || b' \"c && d\" {{ m('e || f') }} # g && h": [],
    "cat <<END\na || return 1\nEND": [],
}
AWK = {
    'A && B["x,y"] { next }': ['1 && B["x,y"] { next }', "A && 1 { next }"],
    "{ x = f(a, b) || /c|&&/ }": ["{ x = 0 || /c|&&/ }", "{ x = f(a, b) || 0 }"],
    "a || b && c": ["0 || b && c", "a || 1 && c", "a || b && 1"],
    "{ if (n < 3) next }": ["{ if (0) next }", "{ if (n <= 3) next }"],
    '{ print "a && b" > file } # c || d': [],
}
PYTHON = {
    "x = 'é' in a and b": ["x = True and b", "x = 'é' in a and True"],
    "x = a or []": ["x = False or []"],
    "if a: raise E": ["if False: raise E", "if a: pass"],
    "x = [a for a in b if a]": ["x = [a for a in b if True]"],
    "x = 0 < (a) <= 9": ["x = 0 <= (a) <= 9", "x = 0 < (a) < 9"],
    "if TYPE_CHECKING: assert a < b": [],
    "if a := b: c": [],
}


def list_results(find_edits: Callable[[str], Iterable[Edit]], code: str) -> list[str]:
    source = f"{code}\n"
    return [edit.apply(source).removesuffix("\n") for edit in sorted(find_edits(source))]


@pytest.mark.parametrize("code", SHELL)
def test_shell_edits(code: str) -> None:
    assert list_results(shell_edits.find_edits, code) == SHELL[code]


@pytest.mark.parametrize("code", AWK)
def test_awk_edits(code: str) -> None:
    assert list_results(awk_edits.find_edits, code) == AWK[code]


@pytest.mark.parametrize("code", PYTHON)
def test_python_edits(code: str) -> None:
    assert list_results(python_edits.find_edits, code) == PYTHON[code]


@pytest.mark.not_quick
def test_mutants_of_real_files_have_valid_syntax() -> None:
    """Any test would catch a syntax error, and so make the tests look better than they are."""
    python_mutants = selection.list_mutants(subjects.ROOT, "pvegen/remote/newcomers.py")
    shell_mutants = selection.list_mutants(subjects.ROOT, "pvegen/remote/programs/follow.sh")
    assert python_mutants and shell_mutants
    for mutant in python_mutants:
        ast.parse(mutant.edit.apply(mutant.source))
    for mutant in shell_mutants:
        subprocess.run(["sh", "-n"], input=mutant.edit.apply(mutant.source), text=True, check=True)


def test_since_takes_only_changed_lines_and_new_files(tmp_path: Path) -> None:
    (tmp_path / "snippets").mkdir()
    (tmp_path / "snippets/old.sh").write_text("a || stop\nb\nc || stop\ndeleted\nd || stop\n")
    git = ["git", "-C", str(tmp_path), "-c", "user.name=Test", "-c", "user.email=test@example.org"]
    for words in (["init", "-q"], ["add", "."], ["commit", "-q", "-m", "Start"]):
        subprocess.run([*git, *words], check=True)
    (tmp_path / "snippets/old.sh").write_text("a || stop\nb || stop\nc || stop\nd || stop\n")
    (tmp_path / "snippets/new.sh").write_text("e || stop\n")
    (tmp_path / "other.sh").write_text("f || stop\n")

    mutants = selection.list_changed_mutants(tmp_path, selection.list_sources(tmp_path, []), "HEAD")
    assert [mutant.place for mutant in mutants] == ["snippets/new.sh:1", "snippets/old.sh:2"]


def test_a_sample_depends_only_on_its_seed() -> None:
    mutants = selection.list_mutants(subjects.ROOT, "pvegen/remote/newcomers.py")
    first, again, other = (selection.draw_sample(mutants, 5, seed) for seed in (1, 1, 2))
    assert first == again != other and len(first) == 5
    assert selection.draw_sample(mutants, 1000, 1) == mutants


def test_the_nearest_tests_end_with_sandboxes_and_omit_golden_files_and_style_rules() -> None:
    tests = selection.list_nearest_tests("snippets/storage/storages.sh")
    assert tests[-1] == "tests/scripts/storage" and "tests/shell/storage" in tests
    assert all(test.endswith("/storage") for test in tests)


@pytest.mark.not_quick
def test_the_tests_that_need_a_package_index_are_omitted() -> None:
    command = [*build_pytest_command(parse_options([])), "--collect-only", "-q", "tests/shell/commands/test_wheel.py"]
    collected = subprocess.run(command, cwd=subjects.ROOT, capture_output=True, text=True, check=True).stdout
    assert "test_wheel.py::" in collected and "test_the_installed_wheel_builds" not in collected
