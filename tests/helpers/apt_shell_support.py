"""Runs a node script's functions for packages on a directory tree, with the real APT."""

from __future__ import annotations

import shutil
from pathlib import Path

from helpers.medium_support import DEBIAN_KEYRING, create_key, format_control, write_file
from helpers.shell_runner import ShellRunner

_FOLDERS = (
    "/dev/shm",
    "/etc/apt/apt.conf.d",
    "/etc/apt/preferences.d",
    "/etc/apt/sources.list.d",
    "/var/cache/apt/archives/partial",
    "/var/lib/apt/lists/partial",
)


class AptShellRunner(ShellRunner):
    """A node with Debian 13, which trusts the key "debian" of `create_key`. The call that would run dpkg is a mock."""

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.write("/etc/os-release", "VERSION_CODENAME=trixie\n")
        self.write("/var/lib/dpkg/status", format_control("pve-manager 9; Status: install ok installed"))
        for path in _FOLDERS:
            self.get_path(path).mkdir(parents=True)
        write_file(self.get_path(DEBIAN_KEYRING), create_key("debian")[0])

        # Without temporary lists, this file keeps APT from reading the configuration of the test machine.
        own_configuration = self.write("/root/apt.conf", f'Dir "{self.root}/";\n')
        start = f"""export PATH=/usr/bin:/bin APT_CONFIG={own_configuration}
            for file in /dev/shm/*/first.conf; do [ ! -f "$file" ] || APT_CONFIG=$file; done"""
        settings = f"-o Dir={self.root} -o Dir::State::status=/var/lib/dpkg/status -o APT::Architecture=amd64"
        settings += " -o APT::Sandbox::User=root -o Acquire::Retries=0"
        self.mock("apt-get", f'{start}\nexec apt-get {settings} "$@"')
        self.mock("apt-config", f'{start}\nexec apt-config "$@"')
        self.mock("dpkg", "echo amd64")
        # The real downloads need real time.
        self.mock("sleep", f'exec {shutil.which("sleep")} "$@"')
        for program in ("dpkg-query", "setsid", "uname"):
            self.mock(program)
