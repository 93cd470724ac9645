"""A workstation without a connection, which exchanges bundles and reports with one node's console."""

from __future__ import annotations

import os
import subprocess
import sys
import tarfile
from pathlib import Path

from helpers.terminal import Terminal
from sandbox.machine import Machine

from .support import ROOT

_PVEGEN = (sys.executable, "-m", "pvegen")
MOUNT = "/media/usb"
REPORT = f"{MOUNT}/mypve.report"
ALL_NODES = "sh mypve/all_nodes.sh"
PASSWORD = "correct-horse"
ANSWERS = {
    "Type yes": "yes",
    "q: cancel": "",
    "Enter": "",
    "Password or key": PASSWORD,
    "again:": PASSWORD,
    "[y/N]": "y",
}


def create_key(path: Path) -> str:
    """Creates an SSH key, and returns its public line."""
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", path.name, "-f", path], check=True)
    return path.with_suffix(".pub").read_text().strip()


class Workstation:
    """A folder with a signing key, in which pvegen runs."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self._env = {**os.environ, "PYTHONPATH": str(ROOT)}
        self.signer = create_key(folder / "signer")

    def open_terminal(self, *arguments: str) -> Terminal:
        """Starts pvegen on a terminal."""
        return Terminal([*_PVEGEN, *arguments], self.folder, self._env, timeout=300)

    def pvegen(self, status: int, *arguments: str) -> str:
        done = subprocess.run(
            [*_PVEGEN, *arguments], cwd=self.folder, env=self._env,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
        )  # fmt: skip
        assert done.returncode == status, done.stdout
        return done.stdout


class Medium(Workstation):
    """Carries files between the workstation's folder and the node with the console."""

    def __init__(self, console: Machine, folder: Path) -> None:
        super().__init__(folder)
        self.console = console

    def carry(self, text: str, *, with_runbook: bool = False) -> None:
        """Puts the signed bundle of this description on the medium, and also unpacks it there."""
        (self.folder / "cluster.toml").write_text(text, "utf-8")
        runbook = ["--runbook", "change"] if with_runbook else []
        if with_runbook:
            self.pvegen(0, "diff", *runbook)
        self.pvegen(0, "build", "--no-lint")
        self.pvegen(0, "bundle", "--key", "signer", *runbook)
        for name in ("mypve.tar", "mypve.tar.sig"):
            self.console.put(f"{MOUNT}/{name}", (self.folder / name).read_bytes())
        self.console.run("tar -xf mypve.tar", cwd=MOUNT).check()

    def run(self, status: int, command: str, answers: dict[str, str | None] | None = None) -> str:
        """Types a command at the console, and returns its output without line breaks."""
        done = self.console.run(command, answers=ANSWERS | (answers or {}), cwd=MOUNT, timeout=900)
        print(f"# {command}\n{done.stdout}", flush=True)
        assert done.status == status
        return " ".join(done.stdout.split())

    def fetch_report(self) -> list[str]:
        """Carries the report back, and returns the names of its files."""
        content = self.console.root.read(REPORT)
        assert PASSWORD.encode() not in content
        (self.folder / "mypve.report").write_bytes(content)
        with tarfile.open(self.folder / "mypve.report") as archive:
            return archive.getnames()

    def pull_one_value(self) -> None:
        """Takes the only differing value of the fetched report into the description."""
        with self.open_terminal("pull", "--facts", "mypve.report") as terminal:
            terminal.answer(r"\[y/N\] ", "y\n")
            terminal.answer("among them: ", "yes\n")
            assert terminal.finish() == 0, terminal.lines
