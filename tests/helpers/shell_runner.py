"""Runs shell functions on a temporary directory tree, with programs that a test can replace or make fail.

    shell = ShellRunner(tmp_path)
    shell.write("/etc/motd", "old\\n")
    shell.fail("mv", when="*/etc/motd")
    result = shell.run("replace /etc/motd.new /etc/motd")

Tests use the node's own paths. The runner moves them below its root in code and in files, and moves them back in all
that it returns. Only mocks and REAL_PROGRAMS are on the path. Time passes only in `sleep`, which returns at once.
"""

from __future__ import annotations

import re
import shlex
import shutil
import subprocess
from dataclasses import dataclass
from functools import cache, lru_cache
from pathlib import Path

from sandbox.once import create_shared_folder

from helpers import workstation
from pvegen.shell.runtime import END

REAL_PROGRAMS = (
    "awk", "base64", "basename", "cat", "chmod", "cksum", "cmp", "comm", "cp", "cut", "date", "diff", "dirname", "du",
    "env", "expr", "false", "find", "flock", "fold", "grep", "gzip", "head", "install", "ln", "ls", "mkdir", "mkfifo",
    "mktemp", "mv", "od", "paste", "readlink", "realpath", "rm", "rmdir", "sed", "seq", "sh", "sha256sum", "sort",
    "stat", "tac", "tail", "tar", "tee", "test", "timeout", "touch", "tr", "true", "uniq", "wc", "xargs",
)  # fmt: skip
"""Programs that act only on the files that they are given."""

NODE_FOLDERS = ("/etc/pve", "/root", "/run/pvegen", "/var/lib/pvegen/small", "/var/log/pvegen")

OWN_PART = """
node=pve1 node_address=10.0.0.1 cluster=small target=pve-9 other_nodes='pve2=10.0.0.2 pve3=10.0.0.3'
step_names=test unit_names='' member_undoes_files='' member_undoes_units=''
ssh_dir=/etc/ssh sshd_unit=ssh sshd_config=/etc/ssh/sshd_config copy=/root/pve1.sh digest=0
"""
# The state of a node script in a step of `apply`, after all requirements have been met.
DURING_APPLY = """
run_call() { :; }
main apply
cd /root
phase=want step=test subtest=test subtest_title=test points=0 points_bad=0 points_todo=0 changes_of_earlier_steps=0
"""

_TOP_FOLDERS = "(?:etc|run|root|boot|home|lib|mnt|opt|srv|sys)"
_NODE_PATH = re.compile(
    rf"""
      (?<![\w}})*.\\/]) (?= /{_TOP_FOLDERS}/ | /var/(?!tmp) | /usr/(?:local|lib|share) | /dev/(?:disk|shm)
                          | /sbin/resolvconf | /proc/(?!self|\$|\[|\*|\d) )
    | (?<=[ ="']) (?= /{_TOP_FOLDERS} [\s"';)] | /{_TOP_FOLDERS}$ )
    """,
    re.VERBOSE,
)
_SYSTEM_PATH = re.compile(r"\bPATH=/usr/sbin:[\w/:]+")


@dataclass(frozen=True)
class ShellResult:
    status: int
    stdout: str
    stderr: str

    @property
    def output(self) -> str:
        return self.stdout + self.stderr


class ShellRunner:
    """The file system and the programs of the node pve1.

    By default, commands run in a node script for `manager`, with the chapters that they call: see DURING_APPLY.
    With `script`, they run after that text instead. Its last line is left out if it calls `main`.
    """

    def __init__(self, folder: Path, script: str | None = None, *, manager: str = "ifupdown2") -> None:
        self.root = folder / "node"
        self._folder = folder
        self._script = script
        self._manager = manager
        self._mock_code: dict[str, str] = {}
        self._failure_code: dict[str, str] = {}

        for node_folder in NODE_FOLDERS:
            self.get_path(node_folder).mkdir(0o700, parents=True, exist_ok=True)
        (folder / "mocks").mkdir()
        (folder / "calls").touch()
        self.write("/proc/uptime", "0.00 0.00\n")
        self.write("/proc/sys/kernel/hostname", "pve1\n")
        self.mock("sleep", "IFS=. read -r now _ </proc/uptime; echo $((now + 100)).00 0.00 >/proc/uptime")
        self.mock("id", "echo 0")
        self.mock("sync")

    def get_path(self, path: str) -> Path:
        """Returns the real location of a path of the node."""
        return self.root / path.lstrip("/")

    def write(self, path: str, text: str = "") -> Path:
        file = self.get_path(path)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(self._move_paths(text), "utf-8")
        return file

    def read(self, path: str) -> str | None:
        """Returns the text of a file, or None if it does not exist."""
        file = self.get_path(path)
        return self._restore_paths(file.read_text("utf-8")) if file.exists() else None

    def mock(self, program: str, code: str = ":") -> None:
        """Replaces a program by shell code, and records its calls."""
        self._mock_code[program] = code
        self._write_program(program)

    def record(self, *programs: str) -> None:
        """Lets these programs of the test machine run, and records their calls."""
        for program in programs:
            self.mock(program, f'exec {shlex.quote(_find_program(program))} "$@"')

    def fail(self, program: str, when: str = "*", *, status: int = 1) -> None:
        """Makes a program fail if its joined arguments match the glob `when`. Other calls work as before.

        `run` asserts that the failure has happened, so that a mistyped pattern cannot pass.
        """
        if program not in self._mock_code:
            if program in REAL_PROGRAMS:
                self.record(program)
            else:
                self.mock(program)
        failure = f": >{self._folder}/failed-{program}; echo '{program}: injected failure' >&2; exit {status}"
        self._failure_code[program] = f"pattern={shlex.quote(when)}\ncase $* in $pattern) {failure} ;; esac"
        self._write_program(program)

    def repair(self, program: str) -> None:
        """Ends the failure of a program."""
        del self._failure_code[program]
        self._write_program(program)

    def list_calls(self, *programs: str) -> list[str]:
        """Returns the command lines of these mocked or recorded programs, in order."""
        unrecorded = set(programs) - self._mock_code.keys()
        assert not unrecorded, f"Calls of {unrecorded} are not recorded. Use mock or record."
        calls = self._restore_paths((self._folder / "calls").read_text("utf-8")).split("\0")
        return [call.rstrip(" ") for call in calls if call.partition(" ")[0] in programs]

    def run(self, commands: str, stdin: str = "") -> ShellResult:
        """Runs shell commands. A missing program or variable fails the test: it could pass for the expected failure."""
        search_path = f"{self._folder}/mocks:{_link_real_programs()}"
        definitions = "".join(self._move_paths(text) for text in self._list_definitions(commands))
        script = self._folder / "script.sh"
        script.write_text(f"set -u\n{definitions}\n{self._move_paths(commands)}\n", "utf-8")

        home = self.get_path("/root")
        environment = {"PATH": search_path, "HOME": str(home), "LC_ALL": "C", "TMPDIR": str(self.get_path("/run"))}
        done = subprocess.run(
            ["/bin/sh", script],
            input=self._move_paths(stdin),
            cwd=home,
            env=environment,
            capture_output=True,
            encoding="utf-8",
            errors="replace",
            start_new_session=True,  # without the developer's terminal
            timeout=300,
            check=False,
        )

        result = ShellResult(done.returncode, self._restore_paths(done.stdout), self._restore_paths(done.stderr))
        shell_error = re.search(r": \d+: (\S+: (not found|parameter not set)|Syntax error).*", result.output)
        assert shell_error is None, result.output
        for program in self._failure_code:
            assert (self._folder / f"failed-{program}").exists(), f"{program} has not failed:\n{result.output}"
        return result

    def _list_definitions(self, commands: str) -> list[str]:
        if self._script is not None:
            return [self._script.removesuffix(END)]
        runtime = workstation.get_renderer().get_runtime(self._manager)
        chapters = runtime.select_required_shell_modules(commands)
        return [OWN_PART, runtime.text, *(chapter.text for chapter in chapters), DURING_APPLY]

    def _write_program(self, program: str) -> None:
        record_call = f"printf '%s\\0' \"{program} $*\" >>{self._folder}/calls"
        code = self._move_paths(f"{self._failure_code.get(program, '')}\n{self._mock_code[program]}")
        file = self._folder / "mocks" / program
        file.write_text(f"#!/bin/sh\n{record_call}\n{code}\n", "utf-8")
        file.chmod(0o755)

    def _move_paths(self, text: str) -> str:
        return str(self.root).join(_split_before_node_paths(text))

    def _restore_paths(self, text: str) -> str:
        return text.replace(str(self.root), "")


@lru_cache(maxsize=1000)
def _split_before_node_paths(text: str) -> list[str]:
    """Splits a text at the start of each path of the node. A script's own PATH is disabled."""
    return _NODE_PATH.split(_SYSTEM_PATH.sub("PATH=$PATH", text))


def _find_program(name: str) -> str:
    path = shutil.which(name, path="/usr/bin:/bin")
    assert path is not None, f"{name} is not installed"
    return path


@cache
def _link_real_programs() -> Path:
    folder = create_shared_folder()
    for program in REAL_PROGRAMS:
        (folder / program).symlink_to(_find_program(program))
    return folder
