"""What PVE's commands have in common: options, the lock of a file, text that a locale destroys."""

import os
import random
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from .settings import Failure, complain, die, record, replace

PVE = Path("/etc/pve")
CHANCE = random.Random()


def text(word: str) -> str:
    """A word of the command line as Perl takes it: without a locale of UTF-8 each other byte is lost (facts-tried 2)."""
    locale = next((os.environ[name] for name in ("LC_ALL", "LC_CTYPE", "LANG") if os.environ.get(name)), "C")
    raw = os.fsencode(word)
    if locale in ("C.UTF-8", "C.utf8", "en_US.UTF-8", "ru_RU.UTF-8"):
        return raw.decode("utf-8", "replace")
    return "".join(chr(byte) if byte < 128 else "\ufffd" for byte in raw)


def options(
    words: list[str], known: set[str], usage: str, flags: frozenset[str] = frozenset()
) -> tuple[list[str], dict[str, str]]:
    """The arguments and {option: value}; an unknown option is an error. flags: those that may stand without a value."""
    arguments: list[str] = []
    found: dict[str, str] = {}
    rest = [text(word) for word in words]
    while rest:
        word = rest.pop(0)
        if not word.startswith("--"):
            arguments.append(word)
            continue
        name = word[2:]
        if name not in known:
            die(f"Unknown option: {name}\n400 unable to parse option\n{usage}\n")
        if name in flags and (not rest or rest[0].startswith("--")):
            found[name] = ""
        elif not rest:
            die(f"Option {name} requires an argument\n400 unable to parse option\n{usage}\n")
        else:
            found[name] = rest.pop(0)
    return arguments, found


def quorate() -> bool:
    """Whether /etc/pve may be written to: the owner's bit of this link (facts: "owner-write bit")."""
    return bool(os.lstat(PVE / "local").st_mode & 0o200)


@contextmanager
def locked(name: str, failed: str = "") -> Iterator[None]:
    """The lock of one of PVE's files, which all members share; without quorum it is tried for 10 seconds."""
    lock = PVE / "priv" / "lock" / f"file-{name}"
    end = time.monotonic() + 10
    while True:
        if quorate():
            try:
                lock.parent.mkdir(parents=True, exist_ok=True)
                lock.mkdir()
                break
            except OSError:
                pass
        if time.monotonic() > end:
            why = "got lock request timeout" if quorate() else "no quorum!"
            die(f"{failed}cfs-lock 'file-{name}' error: {why}\n", 13)
        time.sleep(0.02)
    try:
        yield
    finally:
        lock.rmdir()


def content(path: str) -> str:
    """A file below /etc/pve; nothing where there is none, as on a new cluster."""
    try:
        return (PVE / path).read_text(_encoding(path))
    except FileNotFoundError:
        return ""


def _encoding(path: str) -> str:
    """PVE::Cluster reads and writes a letter as a byte; where people stand, only their names have any beyond ASCII."""
    return "latin-1" if path in ("user.cfg", "priv/shadow.cfg") else "utf-8"


def store(path: str, new: str, encoding: str = "") -> None:
    """Writes a file below /etc/pve whole."""
    encoding = encoding or _encoding(path)
    (PVE / path).parent.mkdir(parents=True, exist_ok=True)
    replace(PVE / path, new, encoding)


def secret_line() -> str:
    """A line of standard input, which is what a password without a value on the command line comes from."""
    line = sys.stdin.readline()
    if not line.endswith("\n"):
        die("EOF while reading password\n")
    return line.rstrip("\n")


def run(name: str, call: Callable[[list[str]], None]) -> int:
    """One call of a command: noted for tests, its failure said on standard error."""
    words = sys.argv[1:]
    record(
        name,
        *(
            "..." if before in ("--client-key", "--token", "--password", "--key", "--secret") else word
            for before, word in zip(["", *words], words, strict=False)
        ),
    )
    try:
        call(words)
    except Failure as failure:
        complain(str(failure).rstrip("\n"))
        return failure.status
    return 0
