"""The edit behind `lines` of [[file]], on text."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from helpers.awk_support import AWKS, get_awk_command

from pvegen.shell.awk import read_awk_program

pytestmark = pytest.mark.parametrize("awk", AWKS)


class Editor:
    """A file and its record."""

    def __init__(self, folder: Path, awk: str, text: str) -> None:
        self.file, self.record, self.awk = folder / "file", folder / "record", awk
        self.file.write_text(text, "utf-8")
        self.record.touch()

    def ask(self, output: str, lines: dict[str, str], is_packaged: str = "") -> subprocess.CompletedProcess[str]:
        options = ["-v", f"Output={output}", "-v", f"IsPackaged={is_packaged}", read_awk_program("files/lines")]
        parts = ["Part=wanted", "-", "Part=record", str(self.record), "Part=file", str(self.file)]
        wanted = "".join(f"start {start}\nline {line}\n" for start, line in lines.items())
        command = [*get_awk_command(self.awk), *options, *parts]
        return subprocess.run(command, input=wanted, capture_output=True, text=True, check=False)

    def apply(self, lines: dict[str, str], is_packaged: str = "") -> str:
        content = self.ask("content", lines).stdout
        self.record.write_text(self.ask("both", lines, is_packaged).stdout, "utf-8")
        self.file.write_text(content, "utf-8")
        self.record.write_text(self.ask("record", lines).stdout, "utf-8")
        return content


def test_lines_are_replaced_or_appended_and_restored_one_by_one(tmp_path: Path, awk: str) -> None:
    editor = Editor(tmp_path, awk, "a.b = 1\naxb = 2\n# de\n\n1.0\n")
    assert editor.apply({"a.b": "a.b = \\n &\t", "# de": "de", "new": "new 1", "1.": "1.00"}) == (
        "a.b = \\n &\t\naxb = 2\nde\n\n1.00\nnew 1\n"
    )
    assert editor.apply({"a.b =": "a.b = 3", "# de": "fr"}) == "a.b = 3\naxb = 2\nfr\n\n1.0\n"
    assert editor.ask("diff", {"a.b =": "a.b = 3", "# de": "fr"}).stdout == ""
    assert editor.apply({}) == "a.b = 1\naxb = 2\n# de\n\n1.0\n"


def test_several_matches_are_refused(tmp_path: Path, awk: str) -> None:
    refused = Editor(tmp_path, awk, "a 1\na 2\n# b\nb\nc\n").ask("content", {"a": "a 3", "# b": "b", "c": "c 1"})
    assert (refused.returncode, refused.stdout) == (3, "a\n# b\n")


def test_the_undo_keeps_what_others_have_changed(tmp_path: Path, awk: str) -> None:
    editor = Editor(tmp_path, awk, "a 1\nb 1\n")
    editor.apply({"a": "a 2", "b": "b 2"})
    editor.file.write_text("new\nb 2\na 3\n", "utf-8")
    assert editor.apply({}) == "new\nb 1\na 3\n"


@pytest.mark.parametrize(("is_packaged", "restored"), [("", "a 1\n"), ("1", "a 3\nb 3\n")])
def test_only_a_package_brings_a_new_original(tmp_path: Path, awk: str, is_packaged: str, restored: str) -> None:
    editor = Editor(tmp_path, awk, "a 1\n")
    editor.apply({"a": "a 2", "b": "b 2"})
    editor.file.write_text("a 3\nb 3\n", "utf-8")
    assert editor.apply({"a": "a 2", "b": "b 2"}, is_packaged) == "a 2\nb 2\n"
    assert editor.apply({}) == restored


@pytest.mark.parametrize("is_written", [False, True])
def test_an_interrupted_edit_can_be_undone(tmp_path: Path, awk: str, is_written: bool) -> None:
    editor = Editor(tmp_path, awk, "a 1\nb 1\n")
    editor.apply({"a": "x", "b": "b 2"})
    content = editor.ask("content", {"a": "y", "c": "c 2"}).stdout
    editor.record.write_text(editor.ask("both", {"a": "y", "c": "c 2"}).stdout, "utf-8")
    if is_written:
        editor.file.write_text(content, "utf-8")
    assert editor.apply({}) == "a 1\nb 1\n"
