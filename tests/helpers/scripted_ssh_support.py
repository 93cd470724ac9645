"""Nodes that answer from memory, for tests of the workstation's decisions. No program is started."""

from __future__ import annotations

import contextlib
import hashlib
import io
import json
import os
import shlex
import subprocess
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import IO, Any, NamedTuple

import pytest

from helpers.saved_plan_support import build_plan
from helpers.workstation import ROOT
from pvegen.messages.errors import UserError
from pvegen.node_output.digest import compute_short_digest
from pvegen.node_output.plans.parser import SavedPlan, parse_plan
from pvegen.remote.nodes import Cluster, Node
from pvegen.remote.ssh import LOST, CommandResult, Ssh
from pvegen.shell.library import link_library

NAMES = ("pve1", "pve2", "pve3")
NO_ROUTE = "ssh: connect to host 10.0.0.9 port 22: No route to host"
DENIED = "root@10.0.0.9: Permission denied (publickey)."
TIMEOUT = subprocess.TimeoutExpired("ssh", 0)
_PROGRAMS = {path.stem: path.read_text().rstrip("\n") for path in (ROOT / "pvegen/remote/programs").glob("*.sh")}


class Call(NamedTuple):
    """A command that a node has received: the files of remote/programs/ in it, or else its text, and their input."""

    programs: list[str]
    variables: dict[str, str]
    arguments: list[str]
    stdin: bytes = b""
    timeout: float | None = None
    is_new_login: bool = False


Answer = CommandResult | BaseException | Callable[[Call], CommandResult]


def parse_command(command: str) -> Call:
    """Reverses build_remote_command."""
    names: list[str] = []
    rest = command
    while name := next((name for name, text in _PROGRAMS.items() if rest.endswith(text)), None):
        names.insert(0, name)
        rest = rest.removesuffix(_PROGRAMS[name]).removesuffix("\n")
    if not names:
        return Call([command], {}, [])
    body = "\n".join(_PROGRAMS[name] for name in names)
    first, *words = shlex.split(command.removesuffix(link_library(body) + body).replace("\\\n", ""))
    assert first == "echo"
    end = words.index("set") if "set" in words else len(words)
    return Call(names, dict(word.split("=", 1) for word in words[:end]), words[end + 2 :])


def succeed(out: str = "") -> CommandResult:
    return CommandResult(0, out, "")


def fail(err: str, status: int = LOST, out: str = "") -> CommandResult:
    return CommandResult(status, out, f"{err}\n")


def greet(state: str = "member") -> CommandResult:
    return succeed(f"Welcome.\npvegen-node 0 {state}\n")


class EndedProcess:
    """An ssh process that has written all its output. Once it is closed, `received` has its input."""

    def __init__(self, result: CommandResult) -> None:
        self.stdout, writer = _open_pipe()
        with writer:
            writer.write(result.out.encode("utf-8", "surrogateescape"))
        self._input, self.stdin = _open_pipe()
        self.stderr = io.BytesIO(result.err.encode("utf-8", "surrogateescape"))
        self.returncode = result.status
        self.received: bytes | None = None

    def wait(self) -> int:
        return self.returncode

    def poll(self) -> int:
        return self.returncode

    def close(self) -> None:
        if self.received is None:
            self.stdin.close()
            with self._input, self.stdout:
                self.received = self._input.read()


def _open_pipe() -> tuple[IO[bytes], IO[bytes]]:
    reader, writer = os.pipe()
    return open(reader, "rb"), open(writer, "wb")


class ScriptResult(NamedTuple):
    """The result of one action of a node's script. `receipt` has the lines that follow those of a successful one."""

    status: int = 0
    receipt: Sequence[str] | None = ()
    output: str = ""
    plan: bytes | None = None


class ScriptedSsh(Ssh):
    """A healthy cluster member. `answer` and `set_results` make it behave otherwise. `calls` has all its commands."""

    def __init__(self, name: str = "pve1", user: str = "root") -> None:
        super().__init__(f"{user}@10.0.0.{name[-1]}")
        self.name = name
        self.calls: list[Call] = []
        self.processes: list[EndedProcess] = []
        self.configuration: dict[str, str] = {}
        self._results: dict[str, list[ScriptResult]] = {}
        self._last_action, self._last_result = "", ScriptResult()
        self._answers: dict[str, list[Answer]] = {
            "greet": [greet()],
            "follow": [self._run_script],
            "receipt": [self._read_result_file],
            "applied_state": [fail("", 1)],
            "echo pvegen-login": [succeed("pvegen-login\n")],
        }

    def answer(self, program: str, *answers: Answer) -> None:
        """Sets the answers to the commands that end with this program. The last answer is repeated."""
        self._answers[program] = list(answers)

    def set_results(self, action: str, *results: ScriptResult) -> None:
        """Sets the results of an action of the node's script. The last result is repeated."""
        self._results[action] = list(results)

    def list_calls(self, program: str) -> list[Call]:
        return [call for call in self.calls if call.programs[-1] == program]

    def list_uploads(self) -> dict[str, bytes]:
        return {call.variables["file"]: call.stdin for call in self.list_calls("put")}

    def list_script_runs(self) -> list[str]:
        """Returns the action and the options of each run of the node's script, with file names in place of paths."""
        runs = [call.arguments[1:] for call in self.list_calls("follow")]
        return [" ".join(word.rpartition("/")[2] for word in words).partition(" --receipt ")[0] for words in runs]

    def run(self, program: str, stdin: bytes = b"", source: Path | str = "", timeout: Any = None) -> CommandResult:
        return self._respond(parse_command(program)._replace(stdin=stdin + b"", timeout=timeout))

    def run_in_new_login(self, program: str, timeout: float | None = None) -> CommandResult:
        return self._respond(parse_command(program)._replace(timeout=timeout, is_new_login=True))

    def start(self, program: str) -> Any:
        self.processes.append(EndedProcess(self.run(program)))
        return self.processes[-1]

    def close_process(self, process: Any) -> None:
        process.close()

    def renew(self) -> ScriptedSsh:
        return self

    def _read_configuration(self) -> dict[str, str]:
        return self.configuration

    def _respond(self, call: Call) -> CommandResult:
        self.calls.append(call)
        answer = _take_next(self._answers.get(call.programs[-1], [succeed()]))
        if isinstance(answer, BaseException):
            raise answer
        return answer(call) if callable(answer) else answer

    def _run_script(self, call: Call) -> CommandResult:
        self._last_action = call.arguments[1]
        self._last_result = _take_next(self._results.get(self._last_action, [ScriptResult()]))
        return CommandResult(self._last_result.status, f"pvegen-lines\n{self._last_result.output}", "")

    def _read_result_file(self, call: Call) -> CommandResult:
        result, path = self._last_result, call.variables["file"]
        if path.endswith(f"/{self.name}.plan"):
            return succeed((build_plan(self.name) if result.plan is None else result.plan).decode())
        if result.receipt is None or not path.endswith(f"/{self.name}.receipt"):
            return succeed()
        action = "check" if self._last_action == "plan" else self._last_action
        return succeed(format_receipt(self.name, action, *result.receipt, status=result.status).decode())


def _take_next(items: list[Any]) -> Any:
    return items.pop(0) if len(items) > 1 else items[0]


def format_members(*offline: str) -> str:
    nodes = {name: {"online": int(name not in offline)} for name in NAMES}
    return "members " + json.dumps({"cluster": {"name": "mypve", "quorate": 1}, "nodelist": nodes})


def format_receipt(node: str, action: str, *more: str, status: int = 0) -> bytes:
    """Returns the receipt of a script with the one step "all"."""
    lines = ["pvegen-receipt 1", "cluster mypve", f"node {node}", f"call {action}", f"status {status}", "steps all"]
    lines += [f"script {compute_checksum(node.encode())}", "step requirements ok", "step all ok", *more]
    if not any(line.startswith("members ") for line in more):
        lines.append(format_members())
    body = "".join(f"{line}\n" for line in lines).encode()
    return body + f"digest {compute_short_digest(body)}\n".encode()


def report_failure(message_id: str = "other", step: str = "all") -> list[str]:
    """Returns the lines of a receipt for a failed check."""
    return [f"id {message_id}", f"point not ok - fault {message_id}", f"step {step} failed"]


def report_task(message_id: str = "other") -> list[str]:
    """Returns the lines of a receipt for a task of the administrator."""
    return [f"id {message_id}", f"point not ok - task {message_id} # TODO by hand", "step all waits"]


REMOVAL = ["point not ok - pool/old # TODO by plan", "step all waits"]


def compute_checksum(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def make_plan(node: str, *changes: str, header: str = "") -> SavedPlan:
    return parse_plan(f"plans/{node}.plan", build_plan(node, *changes, header=header))


def make_node(name: str = "pve1", user: str = "root", script: bytes = b"") -> Any:
    """Returns a Node with a ScriptedSsh. All but pve1 join through pve1."""
    joins = "" if name == "pve1" else "pve1"
    script = script or f"script of {name}\n".encode()
    return Node(name, script, Path(f"dist/{name}.sh"), joins, f"10.0.0.{name[-1]}", ScriptedSsh(name, user))


def make_cluster(join: str = "ssh", trust: str = "keys", stated: Mapping[str, Any] | None = None) -> Any:
    limits = {"join": 300, "quorum": 60}
    return Cluster("mypve", Path("dist"), join, trust, limits, [make_node(name) for name in NAMES], stated or {})


@contextlib.contextmanager
def raises_message(text: str, kind: type[Exception] = UserError) -> Iterator[None]:
    with pytest.raises(kind) as raised:
        yield
    assert str(raised.value) == text


class Clock:
    """Takes the place of the module `time`. Only `sleep` advances it."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch, *modules: object) -> None:
        self.pauses: list[float] = []
        for module in modules:
            monkeypatch.setattr(module, "time", self)

    def monotonic(self) -> float:
        return 1000 + sum(self.pauses)

    def time(self) -> float:
        return self.monotonic()

    def sleep(self, seconds: float) -> None:
        self.pauses.append(seconds)
        assert sum(self.pauses) < 86400, "the wait has no end"


def type_answers(monkeypatch: pytest.MonkeyPatch, *answers: str | BaseException) -> None:
    """Makes standard input a terminal with these answers. The questions are printed."""
    waiting = list(answers)

    def reply(question: str) -> str:
        print(question)
        answer = waiting.pop(0)
        if isinstance(answer, BaseException):
            raise answer
        return answer

    terminal = io.StringIO()
    monkeypatch.setattr(terminal, "isatty", lambda: True)
    monkeypatch.setattr(sys, "stdin", terminal)
    monkeypatch.setattr("builtins.input", reply)


def join_lines(*lines: str) -> str:
    return "".join(f"{line}\n" for line in lines)
