"""Runs the commands of a page on a workstation and on nodes, and returns the page with their current output."""

from __future__ import annotations

import difflib
import os
import re
import shlex
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Protocol

from helpers.setup_page import list_page_commands
from helpers.terminal import Terminal
from sandbox import Sandbox
from scripts.nodes import ANSWERS, Nodes, get_node_address
from scripts.support import ROOT

from pvegen.runbook.bundle_commands import MEDIUM

from .blocks import Command, Event, cut, mask_values, normalize_page, parse_events
from .picture import strip_colours

# The progress lines that a run prints only when something takes longer than two seconds.
_WAITS = re.compile(r"^  \.\.\. .*\n(?: {24}.*\n)*", re.MULTILINE)
# A question of `pvegen apply`, and the answer on the page. Passwords are not shown.
_QUESTION = re.compile(r"(Type yes|Password or key of \S+|Type it again|File with the content of \S+):(?: (.+))?$")
PASSWORD = "correct-horse"
_SHELL = """\
[ ! -e {state} ] || . {state}
( exit {status} )
{command}
status=$?
{{ export -p; printf 'cd %s\\n' "$(pwd)"; }} >{state}
exit $status
"""


class Host(Protocol):
    """A shell that keeps its directory, its exported variables and `$?` from one command to the next."""

    def run(self, script: str) -> tuple[int, str]:
        """Runs a shell script, and returns its exit status and output."""
        ...

    def put(self, name: str, content: bytes) -> None: ...

    def get(self, path: str) -> bytes: ...

    @property
    def state(self) -> str:
        """The path of the file that stores the variables and the directory."""
        ...


class PageWorkstation:
    """The workstation of a page: a local folder with its own home directory, isolated from the user's settings."""

    def __init__(self, folder: Path, env: Mapping[str, str] | None = None) -> None:
        self.folder = folder / "workstation"
        self.home = folder / "home"
        for path in (self.folder, self.home):
            path.mkdir()
        (self.home / ".ssh").mkdir(mode=0o700)
        self.state = str(folder / "state")
        self.nodes: Nodes | None = None
        self.public_key = ""
        self._enter_network: list[str] = []
        self._ssh_tools = folder / "ssh-tools"
        kept = {name: os.environ[name] for name in os.environ if name.startswith(("PIP_", "SSL_", "UV_", "XDG_CACHE_"))}
        self.env = {
            **kept, "PATH": f"{self._ssh_tools}:{os.environ['PATH']}", "HOME": str(self.home), "LC_ALL": "C.UTF-8", "TERM": "dumb",
            "GIT_CONFIG_NOSYSTEM": "1", "GIT_AUTHOR_NAME": "Alice", "GIT_AUTHOR_EMAIL": "alice@example.org",
            "GIT_COMMITTER_NAME": "Alice", "GIT_COMMITTER_EMAIL": "alice@example.org", "PIP_DISABLE_PIP_VERSION_CHECK": "1",
            **(env or {}),
        }  # fmt: skip

    def install_pvegen(self) -> None:
        """Provides the command `pvegen` of this checkout."""
        program = self.folder.with_name("bin") / "pvegen"
        program.parent.mkdir()
        command = f'PYTHONPATH={shlex.quote(str(ROOT))} exec {shlex.quote(sys.executable)} -P -m pvegen "$@"'
        program.write_text(f"#!/bin/sh\n{command}\n", "utf-8")
        program.chmod(0o755)
        self.env["PATH"] = f"{program.parent}:{self.env['PATH']}"

    def run(self, script: str) -> tuple[int, str]:
        done = subprocess.run(
            [*self._enter_network, "sh", "-c", script], cwd=self.folder, env=self.env, stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=600, check=False,
        )  # fmt: skip
        return done.returncode, done.stdout

    def run_on_terminal(self, script: str, shown: Sequence[str]) -> tuple[int, str]:
        """Runs a script on a terminal. It gets the answers to the questions in the lines SHOWN."""
        with Terminal([*self._enter_network, "sh", "-c", script], self.folder, self.env, timeout=600) as terminal:
            for question in filter(None, map(_QUESTION.search, shown)):
                terminal.answer(re.escape(f"{question[1]}: "), f"{question[2] or PASSWORD}\n")
            return terminal.finish(), "\n".join(terminal.lines)

    def connect(self) -> None:
        """Joins the nodes' network and authorizes a new SSH key on each node, as ssh-copy-id would."""
        assert self.nodes is not None
        self._ssh_tools.mkdir()
        key, known = self._ssh_tools / "key", self._ssh_tools / "known"
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "you@workstation", "-f", key], check=True)
        public, host_keys = key.with_suffix(".pub").read_text(), ""
        self.public_key = public.strip()
        for number, box in enumerate(self.nodes.node.values(), 1):
            box.run("mkdir -p -m 700 /root/.ssh && cat >>/root/.ssh/authorized_keys", stdin=public).check()
            host_keys += f"{get_node_address(number)} {box.read(f'{self.nodes.ssh_dir}/ssh_host_rsa_key.pub')}"
        known.write_text(host_keys)
        # ssh finds its files through /etc/passwd, not through $HOME.
        options = f"-F none -i {key} -o IdentitiesOnly=yes -o UserKnownHostsFile={known}"
        (self._ssh_tools / "ssh").write_text(f'#!/bin/sh\nexec /usr/bin/ssh {options} "$@"\n')
        (self._ssh_tools / "ssh").chmod(0o755)
        self._enter_network = list(self.nodes.switch.enter())

    def put(self, name: str, content: bytes) -> None:
        (self.folder / name).write_bytes(content)

    def get(self, path: str) -> bytes:
        return (self.folder / path).read_bytes()


class Console:
    """A node's console. Each command has a terminal, on which ssh's prompts are answered."""

    state = "/run/console.state"

    def __init__(self, box: Sandbox) -> None:
        self._box = box

    def run(self, script: str) -> tuple[int, str]:
        done = self._box.run(
            script, answers=ANSWERS | {"q: cancel --": "", "Type yes:": "yes"}, timeout=300, cwd="/root"
        )
        shown = _WAITS.sub("", done.stdout)
        for asked, answer in {"(yes/no/[fingerprint])? ": "yes\n", "password: ": ""}.items():
            shown = shown.replace(asked, f"{asked}{answer}")
        return done.status, shown

    def put(self, name: str, content: bytes) -> None:
        self._box.put(str(Path("/root", name)), content)

    def get(self, path: str) -> bytes:
        return self._box.read(path).encode()


class PageRunner:
    """Runs one page. `$` commands run on the workstation, and node returns the host for a node name.

    `screens` collects the coloured output of each `pvegen apply`.
    """

    def __init__(self, workstation: PageWorkstation, node: Callable[[str], Host]) -> None:
        self.workstation, self.node = workstation, node
        self.screens: list[str] = []
        self._status: dict[str, int] = {}
        self._printed: dict[str, str] = {}

    def page(self, text: str) -> str:
        """Returns the page with the current output of its commands."""
        parts, at = [], 0
        for event in parse_events(text):
            if event.words:
                self._do_manual_step(event)
            else:
                lines = [line for command in event.commands for line in self._run(command)]
                self._assert_no_hidden_failure()
                parts += [text[at : event.start], "".join(f"{line}\n" for line in lines)]
                at = event.end
        return "".join([*parts, text[at:]])

    def _get_host(self, name: str) -> Host:
        return self.node(name) if name else self.workstation

    def _run(self, command: Command) -> list[str]:
        """Runs a command, and returns its prompt line and output lines."""
        if command.line != "echo $?":
            self._assert_no_hidden_failure()
        host = self._get_host(command.node)
        line = self._printed.get(mask_values(command.line), command.line)  # copied off an earlier output
        needs_terminal = line in ("pvegen apply", "pvegen apply --take-back")
        typed = f"TERM=xterm NO_COLOR= {line}" if needs_terminal else line
        script = _SHELL.format(state=shlex.quote(host.state), status=self._status.get(command.node, 0), command=typed)
        if needs_terminal:
            status, output = self.workstation.run_on_terminal(script, command.shown)
            self.screens.append(f"{command.prompt}\n{output}")
            output = strip_colours(output)
        else:
            status, output = host.run(script)
        self._status[command.node] = status
        self._last = (command, output)
        now = [line.rstrip() for line in output.splitlines()]
        self._printed |= {mask_values(line.strip()): line.strip() for line in now}
        return [command.prompt.replace(command.line, line), *cut(command.shown, now)]

    def _assert_no_hidden_failure(self) -> None:
        for name, status in self._status.items():
            assert status == 0, (
                f"{name or 'the workstation'}: exit status {status}\n{self._last[0].prompt}\n{self._last[1]}"
            )

    def _do_manual_step(self, event: Event) -> None:
        match event.words:
            case ["file", name]:
                self.workstation.put(name, event.text.encode())
            case ["append"]:
                tables = event.text.replace("YOUR_PUBLIC_KEY", self.workstation.public_key)
                self.workstation.put("cluster.toml", self.workstation.get("cluster.toml") + f"\n{tables}".encode())
            case ["delete"]:
                before, after = self.workstation.get("cluster.toml").split(event.text.encode())
                self.workstation.put("cluster.toml", before + after)
            case ["apply"]:
                status, output = self.workstation.run_on_terminal("TERM=xterm pvegen apply", ["Type yes: yes"])
                assert status == 0, output
            case ["ssh"]:
                self.node("pve1")  # starts the nodes
                self.workstation.connect()
            case [("carry" | "fetch") as what, *rest]:
                between = rest.index("to" if what == "carry" else "from")
                self._copy_files(what, rest[:between], rest[between + 1 :])
            case words:
                raise AssertionError(f"not in the grammar of pages: {words}")

    def _copy_files(self, what: str, names: list[str], hosts: list[str]) -> None:
        for host in map(self.node, hosts):
            for name in names:
                if what == "carry":
                    folder = MEDIUM if ".tar" in name else "."
                    host.put(f"{folder}/{Path(name).name}", self.workstation.get(name))
                    if name.endswith(".tar"):
                        self._take_printed_page(name)
                else:
                    self.workstation.put(Path(name).name, host.get(name))

    def _take_printed_page(self, archive: str) -> None:
        """Notes the commands of the archive's page, so that they are typed with the current checksum."""
        page = self.workstation.get(f"{archive}.html").decode()
        self._printed |= {mask_values(command): command for _, command in list_page_commands(page)}


def compare(path: Path, now: str, renew: bool, how: str) -> None:
    """Asserts that the page equals NOW, apart from masked values. With RENEW, updates the page first."""
    if renew and normalize_page(path.read_text("utf-8")) != normalize_page(now):
        path.write_text(now, "utf-8")
    shown, now = normalize_page(path.read_text("utf-8")), normalize_page(now)
    lines = difflib.unified_diff(shown.split("\n"), now.split("\n"), "the page", "now", lineterm="", n=0)
    assert shown == now, "\n".join([*lines, f"renew it, and read what changed: {how} --renew"])
