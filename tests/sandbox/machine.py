"""Runs commands and accesses files on a running node. Subclasses start and stop the node."""

import ctypes
import dataclasses
import os
import select
import signal
import subprocess
from collections.abc import Callable, Mapping, Sequence

from .inroot import Root
from .patience import LONGEST
from .shells import get_shell_command
from .terminal import run_on_terminal
from .trees import Tree, read_tree

# Without these a node waits 10 s for a name server that does not answer.
_ENVIRONMENT = {"RES_OPTIONS": "timeout:1 attempts:1"}
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


@dataclasses.dataclass(frozen=True)
class Result:
    """The exit status of a command (128 + N after signal N) and its output."""

    status: int
    stdout: str
    stderr: str

    def check(self) -> "Result":
        """Returns self if the status is 0. Otherwise raises AssertionError with the output."""
        assert self.status == 0, f"exit status {self.status}\n--- stdout\n{self.stdout}--- stderr\n{self.stderr}"
        return self


class Machine:
    """The interface of any kind of node. pid is the outer ID of its first process, and root is its root directory."""

    pid = 0
    root: Root

    def _enter(self) -> list[str]:
        """Returns the prefix that runs a command inside the node."""
        return ["nsenter", "-t", str(self.pid), "-m", "-u", "-i", "-n", "-p", "-T"]

    def _start_session(self) -> list[str]:
        """Returns the words that run inside the node before a command that has a terminal."""
        return []

    # Commands ---------------------------------------------------------------------------------------------------

    def run(
        self,
        command: str | Sequence[str],
        *,
        shell: str = "dash",
        stdin: str | bytes | None = None,
        env: Mapping[str, str] | None = None,
        timeout: float = 60,
        cwd: str = "/",
        user: str | None = None,
        tty: bool = False,
        answers: Mapping[str, str | None] | None = None,
        closed_when: Callable[[], bool] | None = None,
    ) -> Result:
        """Runs an argv, or a script text in SHELL, inside the node, as root in a minimal environment.

        Returns when that process ends; its background processes keep running. stdin None means /dev/null. With tty,
        the command has a terminal, and a line of stdin is typed whenever a process reads from it. With answers {part
        of a prompt: line}, each line is typed when its prompt appears. When closed_when returns true, the terminal
        is closed and TerminalClosed is raised. user is a name in the node's /etc/passwd. After TIMEOUT seconds,
        kills the command's session and raises subprocess.TimeoutExpired.
        """
        words = (
            [*get_shell_command(shell), "-c", *_split_script(command)] if isinstance(command, str) else list(command)
        )
        full = {"PATH": PATH, "HOME": "/root", "LANG": "C", "LOGNAME": "root", "USER": "root", **_ENVIRONMENT}
        full |= env or {}
        prefix = self._enter()
        if tty or answers is not None:
            prefix += self._start_session()
        if cwd != "/":
            prefix += ["env", "-C", cwd]
        if user is not None:
            entry = next(line for line in self.read("/etc/passwd").splitlines() if line.startswith(f"{user}:"))
            uid, gid = entry.split(":")[2:4]
            prefix += ["setpriv", f"--reuid={uid}", f"--regid={gid}", "--clear-groups"]
        data = stdin.encode() if isinstance(stdin, str) else stdin
        if tty or answers is not None:
            limit = timeout * LONGEST
            return Result(*run_on_terminal([*prefix, *words], full, data or b"", limit, self.pid, answers, closed_when))
        return _run([*prefix, *words], full, data, timeout * LONGEST)

    def run_file(self, path: str, *arguments: str, shell: str = "dash", **options: object) -> Result:
        """Runs the script at PATH on the node in SHELL, like `sh PATH ARGUMENTS`. OPTIONS are passed to run.

        A node script re-executes itself in /bin/sh unless its environment is already clean. The environment is
        therefore marked as clean for the other shells that /bin/sh may be.
        """
        if shell in ("bash-posix", "busybox"):
            options.setdefault("env", {"pvegen": "clean"})
        return self.run([*get_shell_command(shell), path, *arguments], **options)  # type: ignore[arg-type]

    # Files ------------------------------------------------------------------------------------------------------

    def put(self, path: str, content: str | bytes, mode: int | None = None) -> None:
        """Writes a file on the node, following links and creating parent directories."""
        self.root.write(path, content.encode() if isinstance(content, str) else content, mode)

    def read(self, path: str) -> str:
        """Returns the text of a file on the node."""
        return self.root.read(path).decode(errors="backslashreplace")

    def exists(self, path: str) -> bool:
        """Returns whether PATH exists, even as a dangling link."""
        return self.root.lstat(path) is not None

    def remove(self, path: str) -> None:
        """Removes a file, a link or a directory tree. A missing path is not an error."""
        self.root.remove(path)

    def tree(self, *roots: str, skip: Sequence[str] = ()) -> Tree:
        """Returns a snapshot of everything below ROOTS on the running node."""
        return read_tree(self.root, roots, skip)


def _split_script(text: str) -> list[str]:
    """Returns the arguments of `sh -c` that run the script. Linux limits each argument to 128 KiB."""
    if len(text.encode()) < 128 * 1024:
        return [text]
    parts = [text[start : start + 30000] for start in range(0, len(text), 30000)]
    return ['eval "set --; ' + "".join(f"${{{number}}}" for number in range(1, len(parts) + 1)) + '"', "sh", *parts]


def _run(words: list[str], env: dict[str, str], data: bytes | None, timeout: float) -> Result:
    """Runs WORDS until their first process ends. The output goes to memory files, so that nothing blocks on a pipe."""
    out, err = _create_memory_file("stdout"), _create_memory_file("stderr")
    source = subprocess.DEVNULL
    try:
        if data is not None:
            source = _create_memory_file("stdin")
            os.write(source, data)
            os.lseek(source, 0, os.SEEK_SET)
        with subprocess.Popen(words, stdin=source, stdout=out, stderr=err, env=env, start_new_session=True) as process:
            if not _wait_for_exit(process, timeout):
                os.killpg(process.pid, signal.SIGKILL)
                raise subprocess.TimeoutExpired(words, timeout, _read_content(out), _read_content(err))
            status = process.wait()
        return Result(status if status >= 0 else 128 - status, _read_content(out), _read_content(err))
    finally:
        for fd in (out, err, source):
            if fd >= 0:
                os.close(fd)


def _wait_for_exit(process: subprocess.Popen[bytes], timeout: float) -> bool:
    """Returns whether PROCESS exits within TIMEOUT seconds. Unlike Popen.wait, which polls every 50 ms, it has no
    delay.
    """
    watch = _call_libc("pidfd_open", process.pid, 0)
    try:
        return bool(select.select([watch], [], [], timeout)[0])
    finally:
        os.close(watch)


def _create_memory_file(name: str) -> int:
    descriptor = _call_libc("memfd_create", name.encode(), 0)
    os.set_inheritable(descriptor, False)
    return descriptor


def _call_libc(function: str, *arguments: bytes | int) -> int:
    """Calls a function that `os` lacks in portable builds of Python, which are compiled for an old C library."""
    result: int = getattr(ctypes.CDLL(None, use_errno=True), function)(*arguments)
    if result < 0:
        raise OSError(ctypes.get_errno(), f"{function} has failed")
    return result


def _read_content(fd: int) -> str:
    os.lseek(fd, 0, os.SEEK_SET)
    with open(os.dup(fd), "rb") as file:
        return file.read().decode(errors="backslashreplace")
