"""Runs the edit behind `lines` of [[file]] on a text, as a script does it on a node."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

from pvegen.shell.awk import read_awk_program

from .awk_support import get_awk_command

_PROGRAM = read_awk_program("files/lines", "files/line_matches", "files/line_findings")


class Refused(Exception):
    """The edit is refused. The arguments are the lines "KIND NUMBERS KEY"."""


class LineEditor:
    """A file and its record."""

    def __init__(self, folder: Path, awk: str, text: str, record: str = "") -> None:
        self.file, self.record, self.awk = folder / "file", folder / "record", awk
        self.write(text)
        self.record.write_text(record, "utf-8")

    def write(self, text: str) -> None:
        """Replaces the file, as a person or a package would."""
        self.file.write_bytes(text.encode(errors="surrogateescape"))

    def ask(self, output: str, lines: dict[str, str], *flags: str) -> str:
        """Returns one output of the program. `flags` are the awk variables to set. Raises Refused."""
        options = [
            word for setting in (f"Output={output}", *(f"{flag}=1" for flag in flags)) for word in ("-v", setting)
        ]
        parts = ["Part=wanted", "-", "Part=record", str(self.record), "Part=file", str(self.file)]
        done = subprocess.run(
            [*get_awk_command(self.awk), *options, _PROGRAM, *parts],
            input="".join(f"start {key}\nline {line}\n" for key, line in lines.items()).encode(),
            capture_output=True,
            env={**os.environ, "LC_ALL": "C"},
            check=False,
        )
        text = done.stdout.decode(errors="surrogateescape")
        if done.returncode == 3:
            raise Refused(*text.splitlines())
        assert (done.returncode, done.stderr) == (0, b"")
        return text

    def save_record(self, output: str, lines: dict[str, str], *flags: str) -> None:
        """Stores the output "record" or "both"."""
        self.record.write_bytes(self.ask(output, lines, *flags).encode(errors="surrogateescape"))

    def apply(self, lines: dict[str, str], *flags: str) -> str:
        """Does what write_host_lines does, and returns the new file."""
        content = self.ask("content", lines, *flags)
        self.save_record("both", lines, *flags)
        self.write(content)
        self.save_record("record", lines)
        return content
