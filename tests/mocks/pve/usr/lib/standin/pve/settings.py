"""The settings that tests pass to the mocks, and the call log that the mocks write for tests."""

import os
import re
import shlex
import sys
from pathlib import Path
from typing import NoReturn

STANDIN = Path("/var/lib/standin")
RUNNING = Path("/run/standin")


def setting(name: str, default: str = "") -> str:
    """Returns the value of a setting without surrounding white space."""
    try:
        return (STANDIN / "settings" / name).read_text().strip()
    except FileNotFoundError:
        return default


def seconds(name: str, default: float) -> float:
    """Returns a setting as a duration in seconds."""
    return float(setting(name, str(default)))


def replace(path: Path, text: str, encoding: str = "utf-8") -> None:
    """Replaces a file atomically, as PVE's file_set_contents does."""
    new = path.with_name(f"{path.name}.tmp.{os.getpid()}")
    new.write_text(text, encoding)
    new.rename(path)


def failing(name: str) -> bool:
    """Returns whether a test has enabled this failure."""
    return (STANDIN / "fail" / name).exists()


def record(*words: str) -> None:
    """Appends a command line to the call log."""
    with open(STANDIN / "calls", "a") as file:
        file.write(shlex.join(words) + "\n")


def version(text: str) -> tuple[int, ...]:
    """Returns a version as a comparable tuple: 4.0-49 becomes (4, 0, 49)."""
    return tuple(int(number) for number in re.findall(r"\d+", text))


def era() -> tuple[int, ...]:
    """Returns the simulated version of pve-cluster."""
    return version(setting("pve-cluster", "8.1.2"))


def nodename() -> str:
    """Returns the node name, which is `uname -n` up to the first dot (facts: "Names and limits")."""
    return os.uname().nodename.partition(".")[0]


def ssh_dir() -> str:
    return setting("ssh-dir", "/etc/ssh")


def say(text: str) -> None:
    """Prints a line to standard output and flushes it."""
    print(text, flush=True)


def complain(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


class Failure(Exception):
    """The equivalent of Perl's die: an error message and an exit status."""

    def __init__(self, text: str, status: int = 255) -> None:
        super().__init__(text)
        self.status = status


def die(text: str, status: int = 255) -> NoReturn:
    raise Failure(text, status)
