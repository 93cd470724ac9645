"""`pvegen answer`: answer files for Proxmox VE's installer."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from functools import partial
from pathlib import Path

from pvegen import catalogue, textfile
from pvegen.answers import RootLogin, render_answer_file
from pvegen.bundle import file as files
from pvegen.commands.diagnostics import load_description_or_exit
from pvegen.commands.password import prompt_password
from pvegen.crypt import hash_password, is_password_hash
from pvegen.describe.checks.trust import is_valid_public_key
from pvegen.describe.derivation.installation import derive_installation, is_installation_described
from pvegen.describe.derivation.views import View
from pvegen.targets import Target, Targets

_LEAST = 8
"""The letters of a password: ROOT_PASSWORD_MIN_LENGTH of proxmox-installer-common."""
_OWN_KEYS = ("id_ed25519.pub", "id_ecdsa.pub", "id_rsa.pub")

_told, _refused = partial(catalogue.format_message, "answer"), partial(catalogue.make_user_error, "answer")


def write_answer_files(
    file: str, output: Path, *, keys: Sequence[Path], password_hash: Path | None, targets: str | None, strict: bool
) -> int:
    """Write one for each node, readable by its owner alone; 1 where the description has mistakes."""
    known = Targets(targets)
    view = load_description_or_exit(file, known, strict=strict)
    target = known.load(view.description.cluster.target)
    if not target.release["answers_from"]:
        raise _refused("no_installer", target=target.name)
    if not is_installation_described(view):
        raise _refused("not_described", file=file)
    login = RootLogin("", [_read_public_key(path) for path in keys or [_find_default_public_key()]])
    login = login._replace(
        password=_read_password_hash(password_hash) if password_hash else hash_password(_prompt_root_password(file))
    )
    texts = {f"{node.name}.toml": render_answer_file(view, target, node, login) for node in view.nodes}
    for name, text in texts.items():
        files.write_atomically(output / name, text.encode(), 0o600)
    if not (output / ".gitignore").exists():
        files.write_atomically(output / ".gitignore", b"*\n")
    _print_answer_summary(view, target, output, login)
    return 0


def _find_default_public_key() -> Path:
    """The desk's public key, which ssh itself would offer first."""
    folder = Path.home() / ".ssh"
    found = [folder / name for name in _OWN_KEYS if (folder / name).is_file()]
    if not found:
        raise _refused("no_key", folder=folder)
    return found[0]


def _read_stripped_text(path: Path) -> str:
    try:
        return textfile.read_text_file(str(path)).strip()
    except (OSError, ValueError) as error:
        raise _refused("unreadable", path=path, why=error) from error


def _read_public_key(path: Path) -> str:
    """The key in a file."""
    text = _read_stripped_text(path)
    if "\n" in text or not text.isprintable() or len(words := text.split()) < 2 or not is_valid_public_key(*words[:2]):
        raise _refused("bad_key", path=path)
    return text


def _read_password_hash(path: Path) -> str:
    text = _read_stripped_text(path)
    if not is_password_hash(text):
        raise _refused("bad_hash", path=path)
    return text


def _prompt_root_password(file: str) -> str:
    """Typed twice, unseen, on a terminal, else a line of standard input."""
    if file == "-":
        raise _refused("from_description")
    found = prompt_password(_told("ask"))
    if len(found) < _LEAST:
        raise _refused("short")
    if sys.stdin.isatty() and prompt_password(_told("again")) != found:
        raise _refused("differ")
    return found


def _print_answer_summary(view: View, target: Target, output: Path, login: RootLogin) -> None:
    """What was made, what it does to each machine, and what to do next."""
    made = {node.name: derive_installation(view, node) for node in view.nodes}
    names = any(one.nic_names for one in made.values())
    version = target.release["pins_nics_from" if names else "answers_from"]
    print(_told("made", path=output, version=version))
    width = max(map(len, made)) + len(".toml")
    for name, one in made.items():
        print(_told("erases", file=f"{name}.toml", width=width, disks=", ".join(one.disks)))
    print(_told("login", keys=", ".join(key.split(" ", 2)[-1] for key in login.keys)))
    first = view.nodes[0].name
    first_boot = _told("first_boot") if made[first].first_boot else ""
    print(_told("next", path=output / f"{first}.toml", node=first, first_boot=first_boot))
