"""Types the commands that start from a description, with a mock ssh and mock node scripts."""

from __future__ import annotations

import shlex
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import pytest

from helpers.run_plan_support import make_planning_workstation
from helpers.run_support import NODES, MockSshWorkstation, set_result
from helpers.saved_plan_support import build_plan
from helpers.workstation import describe_small_cluster
from pvegen.commands import apply
from pvegen.commands.workflow import application, deployment, pulling
from pvegen.main import run
from pvegen.messages.errors import run_with_error_handling

REMOVAL = "change exclusive removal user/eve@pve\ntitle user/eve@pve: remove\nrun pveum user delete eve@pve"


class Result(NamedTuple):
    status: int
    lines: list[str]
    questions: int


class User:
    """Types commands on a workstation, in this process. The mock scripts take the place of the built ones."""

    def __init__(
        self, host: MockSshWorkstation, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
    ) -> None:
        self.host, self._monkeypatch, self._capsys = host, monkeypatch, capsys

    def type(self, command: str, *answers: str | Iterator[str]) -> Result:
        """Runs a command, on a terminal if there are answers. A generator can act while the question is open."""
        waiting = list(answers)

        def reply(_question: str) -> str:
            answer = waiting.pop(0)
            return answer if isinstance(answer, str) else next(answer)

        self._monkeypatch.setattr("builtins.input", reply)
        for module in (apply, application, pulling):
            self._monkeypatch.setattr(module, "can_ask", lambda: bool(answers))
        status = run_with_error_handling(run, shlex.split(command.removeprefix("pvegen ")))
        out, err = self._capsys.readouterr()
        return Result(status, (out + err).splitlines(), len(answers) - len(waiting))

    def list_applies(self, node: str) -> list[str]:
        """Returns "planned" or "unplanned" for each apply of the node's script."""
        calls = [call for call in self.host.list_calls()[node] if call.startswith("apply")]
        return ["planned" if "--plan" in call else "unplanned" for call in calls]

    def set_result(self, node: str, call: str, status: int, point: str, output: str = "") -> None:
        """Changes the result of one action of the node's script."""
        behaviour = self.host.get_node_folder(node) / "behave"
        before = behaviour.read_text()
        set_result(self.host, node, call, status, point, output)
        behaviour.write_text(f'{before}\nif [ "$call" = {call} ]; then\n{behaviour.read_text()}fi\n')

    def plan_removal(self) -> None:
        (self.host.get_node_folder("pve1") / "pending").write_bytes(build_plan("pve1", REMOVAL))


def make_user(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> User:
    host = make_planning_workstation(tmp_path)
    for node in NODES:
        (host.get_node_folder(node) / "etc/pve/corosync.conf").touch()
    (tmp_path / "cluster.toml").write_text(describe_small_cluster("mypve"))
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PATH", host.env["PATH"])
    monkeypatch.setattr(deployment, "build_clusters", lambda *_, **__: 0)
    return User(host, monkeypatch, capsys)
