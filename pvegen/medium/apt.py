"""Runs the machine's APT in a private folder. It reads none of the machine's sources, keys, pins or hooks."""

import os
import re
import subprocess
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple
from urllib.parse import unquote

from pvegen.medium import medium_error
from pvegen.messages.diagnostic import VerbatimText

_HELPER = "/usr/lib/apt/apt-helper"
# The machine's settings that say how it reaches a mirror, such as its proxy.
_NETWORK_SETTINGS = ("http", "https", "ForceIPv4", "ForceIPv6", "Check-Date", "Check-Valid-Until")
_SETTINGS = """\
Dir "{folder}/";
Dir::State::status "{folder}/status";
Dir::Cache::pkgcache "";
Dir::Log::Planner "";
APT::Architecture "{native}";
APT::Architectures "{architectures}";
APT::Cmd::Pattern-Only "true";
APT::Update::Error-Mode "any";
Acquire::ForceHash "SHA256";
Acquire::Languages "en";
"""


class AptFailure(Exception):
    """APT has failed. The argument is the end of its output."""

    @property
    def output(self) -> VerbatimText:
        """The output, for a message."""
        return VerbatimText(self.args[0])


class Download(NamedTuple):
    """A line of `apt-get --print-uris`. `name` is the file's name in APT's own folders."""

    uri: str
    name: str
    size: int
    checksum: str


class Apt:
    """An APT configuration in `folder`. The first architecture is the native one."""

    def __init__(self, folder: Path, architectures: Sequence[str], *, is_online: bool = False) -> None:
        self.folder, self.lists = folder, folder / "var/lib/apt/lists"
        self.architecture = architectures[0]
        for path in ("apt.conf.d", "auth.conf.d", "preferences.d", "trusted.gpg.d"):
            (folder / "etc/apt" / path).mkdir(parents=True)
        for path in ("var/lib/apt/lists/partial", "var/cache/apt/archives/partial"):
            (folder / path).mkdir(parents=True)
        self.write("status", b"")
        settings = _SETTINGS.format(folder=folder, native=architectures[0], architectures=",".join(architectures))
        if is_online:
            settings += _run(["apt-config", "dump", *(f"Acquire::{name}" for name in _NETWORK_SETTINGS)], os.environ)
        # A proxy's address may contain a password.
        self.write("apt.conf", settings.encode(), mode=0o600)

    def write(self, name: str, data: bytes, mode: int = 0o644) -> Path:
        """Writes a file in the folder, and returns its path."""
        path = self.folder / name
        path.touch(mode)
        path.chmod(mode)
        path.write_bytes(data)
        return path

    def trust(self, keyrings: Iterable[bytes]) -> None:
        """Trusts these binary keyrings for all entries that name no keyring."""
        for number, keyring in enumerate(dict.fromkeys(keyrings)):
            self.write(f"etc/apt/trusted.gpg.d/{number}.gpg", keyring)

    def run(self, *command: str) -> str:
        """Returns the output of one of APT's programs. Raises AptFailure."""
        return _run(command, os.environ | {"APT_CONFIG": str(self.folder / "apt.conf")})

    def list_downloads(self, *arguments: str) -> list[Download]:
        """Returns the files that an apt-get command would download."""
        output = self.run("apt-get", "-q", "--print-uris", *arguments)
        # Each line is: 'URI' NAME SIZE [CHECKSUM]
        lines = re.findall(r"(?m)^'(\S+)' (\S+) (\d+) ?(\S*)$", output)
        return [Download(unquote(uri), name, int(size), checksum) for uri, name, size, checksum in lines]

    def download(self, files: Sequence[tuple[str, Path, str]]) -> None:
        """Downloads each URL to its path, and checks its checksum. APT continues a file that is already there."""
        arguments = [str(word) for file in files for word in file]
        try:
            self.run(_HELPER, "-qq", "download-file", *arguments)
        except AptFailure as failure:
            raise medium_error("download_failed", output=failure.output) from None


def _run(command: Sequence[str], environment: Mapping[str, str]) -> str:
    done = subprocess.run(
        command,
        env={**environment, "LC_ALL": "C"},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        errors="replace",
        check=False,
    )
    if done.returncode:
        output = re.sub(r"://\S*@", "://(hidden)@", done.stdout + done.stderr)
        raise AptFailure("\n".join(output.splitlines()[-20:]))
    return done.stdout
