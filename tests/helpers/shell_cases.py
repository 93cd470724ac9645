"""Table rows for ShellRunner. A row names every file that its commands may change outside pvegen's own folders."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field

from helpers.messages import has_script_message
from helpers.shell_runner import ShellRunner

STORE = "/var/lib/pvegen/small"
Files = Mapping[str, str | None]
"""The text of each path. None is a missing file, and "-> TARGET" a symbolic link."""

# The guard has its own tests, and the temporary folder is below one that all users can write to.
_COMMON_MOCKS = "open_guard() { :; }; others_write() { :; }"


@dataclass(frozen=True)
class Case:
    """Shell commands, their exit status, and the key of a message that they output.

    - `given`: files to write or delete first.
    - `fails`: a program that fails with the status 2, optionally followed by a glob for its arguments.
    - `changes`: all files below /etc, /home and /root that differ afterwards.
    - `store`: files of the store, as they must be afterwards.
    - `calls`: all calls of the table's watched programs.
    - `prints`: a regular expression for a part of the output.

    Without `message` and `prints`, the output must have no failure, task or note.
    """

    commands: str
    status: int = 0
    message: str = ""
    _: KW_ONLY
    given: Files = field(default_factory=dict)
    fails: str = ""
    changes: Files = field(default_factory=dict)
    store: Files = field(default_factory=dict)
    calls: Sequence[str] = ()
    prints: str = ""

    def check(self, shell: ShellRunner, setup: str = "", watched: Sequence[str] = ()) -> None:
        """Runs the commands after `setup`, and asserts the results."""
        write_files(shell, self.given)
        if self.fails:
            shell.fail(*self.fails.split(" ", 1), status=2)
        before = _read_files(shell)

        result = shell.run(f"{_COMMON_MOCKS}\n{setup}\n{self.commands}")

        after = _read_files(shell)
        changes = {path: after.get(path) for path in before | after if before.get(path) != after.get(path)}
        store = {name: shell.read(_locate(shell, f"{STORE}/{name}")) for name in self.store}
        found = (result.status, changes, store, shell.list_calls(*watched))
        assert found == (self.status, self.changes, self.store, list(self.calls)), f"{found}\n{result.output}"
        if self.message:
            assert has_script_message(result.output, self.message), result.output
        if self.prints:
            assert re.search(self.prints, result.stdout), result.output
        if not self.message and not self.prints:
            assert not re.search("not ok|# also: ", result.output), result.output


def write_files(shell: ShellRunner, files: Files) -> None:
    for name, text in files.items():
        path = _locate(shell, name)
        file = shell.get_path(path)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.unlink(missing_ok=True)
        if text is None:
            continue
        if text.startswith("-> "):
            file.symlink_to(text.removeprefix("-> "))
        else:
            shell.write(path, text).chmod(0o644)


def _locate(shell: ShellRunner, path: str) -> str:
    """The store keeps its copies of a file under the file's whole path, which includes the runner's root."""
    return re.sub(f"^{STORE}/(first|written)", lambda folder: f"{folder[0]}{shell.root}", path)


def _read_files(shell: ShellRunner) -> dict[str, str | None]:
    """Returns the node's files, without temporary ones and the lists of removals."""
    files: dict[str, str | None] = {}
    for folder in ("/etc", "/home", "/root"):
        for file in shell.get_path(folder).rglob("*"):
            path = f"/{file.relative_to(shell.root)}"
            if file.name.endswith((".pvegen", ".pve1")) or file.name.startswith("pvegen-removals"):
                continue
            if file.is_symlink():
                files[path] = f"-> {file.readlink()}"
            elif file.is_file():
                files[path] = shell.read(path)
    return files
