"""The ssh commands that the workstation starts, and when it shares a login. No program is started."""

from __future__ import annotations

import shlex
import subprocess
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import Mock

import pytest
from helpers.scripted_ssh_support import DENIED, Clock, raises_message

from pvegen.remote import run_message, ssh
from pvegen.remote.shell import wrap_for_login_shell
from pvegen.remote.ssh import LOST, DryRunSsh, Ssh, is_root_destination

SETTINGS = {
    "BatchMode": "yes", "ConnectTimeout": "10", "ServerAliveInterval": "5", "ServerAliveCountMax": "3",
    "RemoteCommand": "none", "ClearAllForwardings": "yes", "ForwardX11": "no", "PermitLocalCommand": "no",
    "LogLevel": "ERROR", "Compression": "yes", "ControlMaster": "no",
}  # fmt: skip


def read_settings(arguments: list[str]) -> dict[str, str]:
    """Returns the -o options before the destination and the command. As in ssh, the first value counts."""
    words = arguments[1:-2]
    words.remove("-T")
    assert set(words[::2]) == {"-o"}
    return dict(word.split("=") for word in reversed(words[1::2]))


class Client:
    """Takes the place of the program ssh. `master` is the exit status of a shared connection, or None if it opens."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.status, self.master, self.log = 0, None, "debug1: login\n"
        self.commands: list[Any] = []
        self.connections: list[Any] = []
        monkeypatch.setattr(ssh.shutil, "which", {"ssh": "/bin/ssh"}.get)
        monkeypatch.setattr(ssh.subprocess, "Popen", self._start)
        monkeypatch.setattr(ssh.subprocess, "run", self._print_configuration)
        monkeypatch.setattr(ssh, "SharedConnection", self._connect)

    def list_sockets(self) -> list[str]:
        return [read_settings(command.arguments)["ControlPath"] for command in self.commands]

    def _connect(self, program: str, arguments: list[str]) -> Any:
        assert program == "/bin/ssh" and arguments[-1] == "root@node"
        connection = SimpleNamespace(socket=f"socket{len(self.connections)}", status=self.master)
        connection.wait_for_exit, connection.read_log = lambda _: connection.status, lambda: self.log
        connection.is_open = lambda: connection.status is None
        self.connections.append(connection)
        return connection

    def _start(self, arguments: list[str], **options: Any) -> Any:
        assert options["start_new_session"], "Ctrl+C must not reach ssh"
        assert options["stdin"] == options["stdout"] == options["stderr"] == subprocess.PIPE
        self.commands.append(Process(arguments, self.status))
        return self.commands[-1]

    def _print_configuration(self, arguments: list[str], **options: Any) -> Any:
        assert arguments == ["/bin/ssh", "-G", "root@node"] and options["capture_output"] and options["text"]
        assert not options.get("check")
        return SimpleNamespace(stdout="hostname node\nflag\nproxycommand nc %h %p\n")


class Process:
    stdin = stdout = stderr = None

    def __init__(self, arguments: list[str], status: int) -> None:
        self.arguments, self._status = arguments, status
        self.returncode: int | None = None

    def communicate(self, stdin: bytes, timeout: float | None) -> tuple[bytes, bytes]:
        self.timeout, self.returncode = timeout, self.returncode or self._status
        return stdin, b"debug1: command\nerr\xf6r\n"

    def poll(self) -> int | None:
        return self.returncode

    wait = poll

    def kill(self) -> None:
        self.returncode = -9


@pytest.fixture
def client(monkeypatch: pytest.MonkeyPatch) -> Client:
    return Client(monkeypatch)


def test_commands_share_one_login_and_never_prompt(client: Client) -> None:
    node = Ssh("root@node")
    trace = "debug1: login\ndebug1: command\nerr\ufffdr\n"
    assert node.run("one", b"caf\xe9", timeout=60) == (0, "caf\udce9", "err\ufffdr\n", trace)
    assert node.renew().run("two", b"input", timeout=7).out == "input" and node.run("three").out == ""
    node.start("four")
    assert client.list_sockets() == ["socket0"] * 4
    first, second, third, fourth = client.commands
    assert 30 < first.timeout <= 60 and (second.timeout, third.timeout) == (7, None)
    for command, program in ((first, "one"), (second, "two"), (fourth, "four")):
        assert read_settings(command.arguments) == SETTINGS | {"ControlPath": "socket0"}
        assert command.arguments[-2:] == ["root@node", wrap_for_login_shell(program)]


def test_an_unprivileged_connection_never_uses_sudo(client: Client) -> None:
    Ssh("root@node", as_root=False).renew().run("id")
    assert client.commands[0].arguments[-1] == """sh -c 'exec sh -c "$(printf %b "$1")"' sh 'id'"""


def test_only_a_new_login_that_works_replaces_the_shared_one(client: Client) -> None:
    node = Ssh("root@node")
    node.run("true")
    for client.status in (1, 0):
        assert node.run_in_new_login("true", 5).out == "" and 0 < client.commands[-1].timeout <= 5
        node.run("true")
    client.connections[-1].status = LOST
    client.status = 1
    node.run("false")
    node.run("false")
    assert client.list_sockets() == [f"socket{number}" for number in (0, 1, 0, 2, 2, 3, 3)]


def test_a_rejected_login_is_not_repeated(client: Client) -> None:
    client.master, client.log = LOST, f"debug1: login\n{DENIED}\n"
    assert Ssh("root@node").run("true") == (LOST, "", f"{DENIED}\n", client.log) and not client.commands


@pytest.mark.parametrize(("status", "log"), [(1, ""), (LOST, "debug1: login\nunix_listener: cannot bind\n")])
def test_without_sharing_the_logins_are_traced_until_one_works(client: Client, status: int, log: str) -> None:
    client.master, client.log, node = status, log, Ssh("root@node")
    for client.status in (LOST, 1, 0):
        node.run("true")
    assert client.list_sockets() == ["none"] * 3 and len(client.connections) == 1
    assert [read_settings(command.arguments)["LogLevel"] for command in client.commands] == [
        "DEBUG1",
        "DEBUG1",
        "ERROR",
    ]


def test_a_disconnection_ends_all_commands_until_the_connection_is_renewed(client: Client) -> None:
    node = Ssh("root@node")
    running, closed = node.start("one"), node.start("two")
    node.close_process(closed)
    assert (running.poll(), closed.poll()) == (None, -9)
    node.disconnect()
    assert (running.poll(), node.run("true").status, client.connections) == (-9, -9, [])
    assert node.renew().run("true").status == 0


def test_a_reconnection_alternates_with_the_described_address_and_keeps_the_host_key(client: Client) -> None:
    node = Ssh("root@node", "10.0.0.1")
    for _ in range(3):
        node.try_other_address()
        node = node.renew()
        node.run("true")
    same = Ssh("root@node", "node")
    same.try_other_address()
    same.run("true")
    settings = [read_settings(command.arguments) for command in client.commands]
    assert [(one.get("HostName"), one.get("HostKeyAlias")) for one in settings] == [
        ("10.0.0.1", "node"),
        (None, None),
    ] * 2
    assert len(client.connections) == 4 and node.get_proxy() == "nc %h %p"


def test_a_missing_client_is_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ssh.shutil, "which", lambda _: None)
    with raises_message(run_message("no_ssh")):
        Ssh("root@node").run("true")


def test_a_dry_run_prints_commands_that_a_shell_can_read(capsys: pytest.CaptureFixture[str]) -> None:
    node = DryRunSsh("root@node")
    assert node.run("echo 'a'", source=Path("my file")).status == 0
    *words, source = shlex.split(capsys.readouterr().out)
    assert (words[0], words[-2:], source) == ("ssh", ["root@node", "echo 'a'"], "<my file")
    assert read_settings(words)["ControlPath"] == "none"
    node.run("one")
    node.run("two", source="the password")
    assert " root@node 'one'\n\n# the password\nssh " in capsys.readouterr().out


def test_only_the_account_root_needs_no_sudo() -> None:
    assert list(filter(is_root_destination, ("root@a", "ssh://root@a", "groot@a", "a"))) == ["root@a", "ssh://root@a"]


def test_no_command_starts_after_a_login_has_timed_out(client: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    clock = Clock(monkeypatch, ssh)
    hanging = SimpleNamespace(wait_for_exit=clock.sleep, is_open=lambda: False)
    monkeypatch.setattr(ssh, "SharedConnection", Mock(return_value=hanging))
    with pytest.raises(subprocess.TimeoutExpired):
        Ssh("root@node").run("reboot", timeout=1)
    assert client.commands == []


def test_a_command_has_its_own_login_if_no_socket_can_be_created(
    client: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(ssh, "SharedConnection", Mock(side_effect=PermissionError))
    assert Ssh("root@node").run("true").status == 0
    assert client.list_sockets() == ["none"]
