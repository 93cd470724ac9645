"""A preview is complete or is not used, and never changes the original files."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick

NO_PREVIEW = 125
FILE = "/etc/app/conf"


@pytest.fixture
def shell(tmp_path: Path) -> ShellRunner:
    shell = ShellRunner(tmp_path)
    shell.write(FILE, "old\n").chmod(0o750)
    shell.get_path("/etc/app/link").symlink_to(shell.get_path(FILE))
    shell.get_path("/etc/app/loop").symlink_to(shell.get_path("/etc/app"))
    shell.mock("unshare")
    return shell


def preview(shell: ShellRunner, candidates: str) -> tuple[int, list[str]]:
    """Returns the status, and the name, mode and size of each regular file in the preview."""
    listing = """list_copies() { find "$preview_root" -path '*/app/*' -type f -printf '%f %m %s\\n' | sort; }"""
    result = shell.run(f'{listing}; umask 022; with_preview "$({candidates})" list_copies')
    assert shell.read(FILE) == "old\n" and not list(shell.get_path("/run").glob("pvegen-preview.*"))
    return result.status, result.stdout.splitlines()


@pytest.mark.parametrize(
    ("candidates", "status", "copies"),
    [
        (f"print_candidate {FILE} echo", 0, ["conf 750 1"]),
        (f"print_restored_candidate {FILE}", 0, []),
        ("print_candidate /etc/app/link echo", 0, ["conf 750 4", "link 644 1"]),
        ("print_candidate /etc/app/sub/new echo", 0, ["conf 750 4", "new 644 1"]),
        ("print_candidate /etc/app/loop/conf echo", NO_PREVIEW, []),
        (f"print_candidate {FILE} echo; print_candidate /etc/app/loop/conf echo", NO_PREVIEW, []),
    ],
)
def test_candidates_change_only_the_copies(shell: ShellRunner, candidates: str, status: int, copies: list[str]) -> None:
    assert preview(shell, candidates) == (status, copies)


@pytest.mark.parametrize(
    ("program", "arguments"),
    [
        ("mktemp", "*"),
        ("sed", "/^$/d"),
        ("sort", "-u"),
        ("cp", "*"),
        ("readlink", "-m *"),
        ("rm", "-f *"),
        ("mkdir", "*"),
        ("base64", "-d"),
        ("unshare", "*"),
    ],
)
def test_a_failed_command_gives_no_preview(shell: ShellRunner, program: str, arguments: str) -> None:
    shell.fail(program, arguments)
    assert preview(shell, "print_candidate /etc/app/link echo") == (NO_PREVIEW, [])


def test_a_large_directory_gives_no_preview(shell: ShellRunner) -> None:
    shell.mock("du", "echo 16385")
    assert preview(shell, f"print_candidate {FILE}") == (NO_PREVIEW, [])
