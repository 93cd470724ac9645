"""A file is replaced only after its new content has passed a last check. Otherwise the present file stays."""

from __future__ import annotations

import hashlib
from pathlib import Path

import pytest
from helpers.guard_support import run_during_apply

# The mocks of sshd and visudo reject a file that has the word "Nonsense".
SETUP = """
sshd_config=$PWD/file only='' blocked=''
sshd_accepts() { ! grep -q Nonsense "$1"; }
visudo() { for file; do :; done; ! grep -q Nonsense "$file"; }
run() { shift; "$@"; }
sync() { :; }
changed() { echo changed; }
failed() { echo failed; }
open_store
"""


def change_file(folder: Path, commands: str, *chapters: str) -> tuple[list[str], str]:
    """Runs the commands on a file with the line "old", and returns the first word of each output line, and the file."""
    (folder / "file").write_text("old\n")
    output = run_during_apply(folder, SETUP + commands, *chapters)
    return [line.split()[0] for line in output], (folder / "file").read_text()


@pytest.mark.parametrize(("content", "output", "left"), [("new", [], "new"), ("Nonsense", ["stop"], "old\n")])
def test_an_sshd_configuration_is_written_only_if_sshd_accepts_it(
    tmp_path: Path, content: str, output: list[str], left: str
) -> None:
    assert change_file(tmp_path, f'write_file "$sshd_config" {content}') == (output, left)


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("edit", "output", "left"),
    [("mine", ["changed"], "old\nmine\n"), ("Nonsense", ["failed"], "ours\nold\nNonsense\n")],
)
def test_an_sshd_configuration_is_restored_only_if_sshd_accepts_it(
    tmp_path: Path, edit: str, output: list[str], left: str
) -> None:
    """The requirements of a rollback test only the original. The restored file also has the edits made since."""
    commands = f"""
        write_file "$sshd_config" "ours${{line_break}}old$line_break"
        echo {edit} >>file
        put_back "$sshd_config"
    """
    assert change_file(tmp_path, commands) == (output, left)


@pytest.mark.parametrize(("rule", "output", "left"), [("new", [], "new\n"), ("Nonsense", ["failed"], "old\n")])
def test_a_sudo_rule_is_installed_only_if_visudo_accepts_it(
    tmp_path: Path, rule: str, output: list[str], left: str
) -> None:
    assert change_file(tmp_path, f'write_sudo_rule "$PWD/file" 440 {rule} || failed', "accounts") == (output, left)
    assert sorted(path.name for path in tmp_path.iterdir()) == ["file", "state"]


@pytest.mark.parametrize(("content", "output", "left"), [("complete", [], "complete"), ("comp", ["stop"], "old\n")])
def test_a_file_is_replaced_only_by_content_with_the_expected_checksum(
    tmp_path: Path, content: str, output: list[str], left: str
) -> None:
    checksum = hashlib.sha256(b"complete").hexdigest()
    commands = f"""
        print_content() {{ printf {content}; }}
        write_host_file "$PWD/file" print_content {checksum} 644 ''
    """
    assert change_file(tmp_path, commands, "host-files") == (output, left)


@pytest.mark.parametrize(
    ("path", "output", "mode"),
    [("real/data", [], 0o777), ("link/data", ["failed"], 0o700), ("data", ["failed"], 0o700)],
)
def test_the_mode_of_a_directory_is_not_set_through_a_link(
    tmp_path: Path, path: str, output: list[str], mode: int
) -> None:
    """The owner of a parent directory can create the link after the requirements were tested."""
    directory = tmp_path / "real/data"
    directory.mkdir(mode=0o700, parents=True)
    (tmp_path / "link").symlink_to("real")
    (tmp_path / "data").symlink_to("real/data")
    assert run_during_apply(tmp_path, f"set_directory_attributes \"$PWD/{path}\" 777 '' || echo failed") == output
    assert directory.stat().st_mode & 0o777 == mode
