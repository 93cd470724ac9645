"""`pvegen answer`: writes answer files for the Proxmox VE installer."""

import sys
from collections.abc import Sequence
from functools import partial
from itertools import takewhile
from pathlib import Path
from typing import Any

import click

from pvegen.bundle import file as files
from pvegen.commands import options
from pvegen.commands.diagnostics import load_description_or_exit
from pvegen.commands.password import prompt_password
from pvegen.describe.checks.trust import is_valid_public_key
from pvegen.describe.derivation.views import View
from pvegen.messages import catalogue
from pvegen.support import textfile
from pvegen.tables.accounts.model import split_login_key
from pvegen.tables.install.answers import RootLogin, render_answer_file
from pvegen.tables.install.crypt import hash_password, is_password_hash
from pvegen.tables.install.derivation import (
    BOND_AND_VLAN_SINCE,
    derive_installation,
    fits_any_machine,
    has_data_disks,
    is_installation_described,
    is_positional_name,
    list_named_nics,
    list_pinned_names,
)
from pvegen.tables.install.uplink import build_uplink_sections, needs_untagged_port
from pvegen.targets import Target, Targets

_MIN_PASSWORD_LENGTH = 8
"""The minimum password length: ROOT_PASSWORD_MIN_LENGTH in proxmox-installer-common."""
_DEFAULT_KEY_NAMES = ("id_ed25519.pub", "id_ecdsa.pub", "id_rsa.pub")

_format, _make_error = partial(catalogue.format_message, "answer"), partial(catalogue.make_user_error, "answer")


@click.command("answer")
@click.argument("file", type=options.FILE, default="cluster.toml")
@click.option(
    "-o",
    "--output",
    type=options.FOLDER_PATH,
    default="answers",
    show_default=True,
    metavar="DIR",
    help="The output folder; each node gets a file NODE.toml.",
)
@click.option(
    "--key",
    "keys",
    type=options.FILE_PATH,
    multiple=True,
    metavar="FILE",
    help="A further public ssh key for root; can be repeated. Default without root_keys: your key in ~/.ssh.",
)
@click.option(
    "--password-hash",
    type=options.FILE_PATH,
    metavar="FILE",
    help="A file with the root password hash from `openssl passwd -6`. Default: prompt for the password.",
)
@options.targets
@options.strict
def command(**given: Any) -> int:
    """Write answer files for automated installation."""
    return write_answer_files(**given)


def write_answer_files(
    file: str, output: Path, *, keys: Sequence[Path], password_hash: Path | None, targets: str | None, strict: bool
) -> int:
    """Writes one answer file per node, readable only by its owner."""
    all_targets = Targets(targets)
    view = load_description_or_exit(file, all_targets, strict=strict)
    target = all_targets.load(view.description.cluster.target)
    if not target.release["answers_from"]:
        raise _make_error("no_installer", target=target.name)
    if not is_installation_described(view):
        raise _make_error("not_described", file=file)
    _refuse_positional_disk_names(view)
    _check_positional_names(view, target)
    _warn_of_plain_nics(view)

    public_keys = _select_root_keys(view.description.ssh.root_keys, keys)
    hashed = _read_password_hash(password_hash) if password_hash else hash_password(_prompt_root_password(file))
    login = RootLogin(hashed, public_keys)

    texts = {f"{node.name}.toml": render_answer_file(view, target, node, login) for node in view.nodes}
    # The installation images contain the answer files, and so root's password hash.
    _add_to_gitignore(output / ".gitignore", [*texts, *(f"{node.name}.iso" for node in view.nodes)])
    for name, text in texts.items():
        files.write_atomically(output / name, text.encode(), mode=0o600)
    _print_answer_summary(view, target, output, login)
    return 0


def _add_to_gitignore(path: Path, names: Sequence[str]) -> None:
    """Creates a .gitignore for its whole folder, or appends the missing file names to an existing one."""
    if not path.exists():
        files.write_atomically(path, b"*\n")
        return
    try:
        present = path.read_bytes()
    except OSError as error:
        raise _make_error("unreadable", path=path, why=error) from error

    # The last matching pattern decides (gitignore(5)), so a negation may cancel any pattern before it.
    patterns = set(takewhile(lambda line: not line.startswith(b"!"), reversed(present.splitlines())))
    missing = "".join(f"/{name}\n" for name in names if not patterns & {b"*", f"/{name}".encode()})
    if missing:
        separator = b"\n" if present and not present.endswith(b"\n") else b""
        files.rewrite_atomically(path, present + separator + missing.encode())


def _check_positional_names(view: View, target: Target) -> None:
    """Refuses NIC names such as nic0 unless the installer will pin them, and otherwise warns that they can collide.

    This is no check of the description, which is valid for nodes that were installed interactively.
    """
    may_collide = []
    for node in view.nodes:
        pinned = list_pinned_names(node, derive_installation(view, node))
        name = next(filter(is_positional_name, list_named_nics(node)), None)
        if name and not target.release["pins_nics_from"]:
            raise _make_error("no_pinning", node=node.name, nic=name, target=target.name)
        if name and not pinned:
            raise _make_error("not_pinned", node=node.name, nic=name)
        if any(is_positional_name(nic.name) for nic in pinned):
            may_collide.append(node.name)
    if may_collide:
        print(_format("name_collision", nodes=", ".join(may_collide)), file=sys.stderr)


def _warn_of_plain_nics(view: View) -> None:
    """Warns of the nodes whose address needs a VLAN or LACP that the installer does not set up."""
    if names := [node.name for node in view.nodes if needs_untagged_port(node, derive_installation(view, node))]:
        print(_format("plain_nic", nodes=", ".join(names)), file=sys.stderr)


def _refuse_positional_disk_names(view: View) -> None:
    """Refuses a kernel name such as sda on a node where it may come to mean a data disk."""
    endangered = []
    for node in view.nodes:
        uses_kernel_names = any("=" not in disk for disk in derive_installation(view, node).disks)
        if uses_kernel_names and has_data_disks(view, node):
            endangered.append(node.name)
    if endangered:
        raise _make_error("unstable_disk_names", nodes=", ".join(endangered))


def _select_root_keys(described: Sequence[str], key_files: Sequence[Path]) -> list[str]:
    """Returns the described keys and those of --key, or else the user's own key. A described key keeps its options.

    The installer writes the lines to authorized_keys unchanged (extract_data in Proxmox::Install).
    """
    folder = Path.home() / ".ssh"
    own_files = [folder / name for name in _DEFAULT_KEY_NAMES if (folder / name).is_file()]
    if not described:
        if not key_files and not own_files:
            raise _make_error("no_key", folder=folder)
        return [_read_public_key(path) for path in key_files or own_files[:1]]

    if own_files and not key_files and not _has_any_key(" ".join(map(_read_stripped_text, own_files)), described):
        print(_format("own_key_undescribed", path=own_files[0]), file=sys.stderr)
    given = [_read_public_key(path) for path in key_files]
    return [*described, *(key for key in given if not _has_any_key(key, described))]


def _has_any_key(text: str, lines: Sequence[str]) -> bool:
    """Returns whether the text has the key of one of these lines of authorized_keys."""
    keys = {split_login_key(line)[0] for line in lines}
    return not keys.isdisjoint(text.split())


def _read_stripped_text(path: Path) -> str:
    try:
        return textfile.read_text_file(str(path), textfile.MAX_KEY_SIZE).strip()
    except (OSError, ValueError) as error:
        raise _make_error("unreadable", path=path, why=error) from error


def _read_public_key(path: Path) -> str:
    """Reads a public ssh key from a file and validates it."""
    text = _read_stripped_text(path)
    words = text.split()  # TYPE DATA [COMMENT]
    if "\n" in text or not text.isprintable() or len(words) < 2 or not is_valid_public_key(*words[:2]):
        raise _make_error("bad_key", path=path)
    return text


def _read_password_hash(path: Path) -> str:
    text = _read_stripped_text(path)
    if not is_password_hash(text):
        raise _make_error("bad_hash", path=path)
    return text


def _prompt_root_password(file: str) -> str:
    """Prompts twice for the new root password, or reads one line if standard input is not a terminal."""
    if file == "-":
        raise _make_error("from_description")
    password = prompt_password(_format("ask"))
    if len(password) < _MIN_PASSWORD_LENGTH:
        raise _make_error("short")
    if sys.stdin.isatty() and prompt_password(_format("again")) != password:
        raise _make_error("differ")
    return password


def _print_answer_summary(view: View, target: Target, output: Path, login: RootLogin) -> None:
    """Prints the written files, the disks that each will erase, and the next steps."""
    settings = {node.name: derive_installation(view, node) for node in view.nodes}
    pins_nic_names = any(list_pinned_names(node, settings[node.name]) for node in view.nodes)
    version = target.release["pins_nics_from" if pins_nic_names else "answers_from"]
    if any(build_uplink_sections(node, settings[node.name]) for node in view.nodes):
        version = BOND_AND_VLAN_SINCE
    print(_format("made", path=output, version=version))

    width = max(map(len, settings)) + len(".toml")
    for name, installation in settings.items():
        print(_format("erases", file=f"{name}.toml", width=width, disks=", ".join(installation.disks)))
    if unbound := [f"{name}.toml" for name, installation in settings.items() if fits_any_machine(installation)]:
        print(_format("any_machine", files=", ".join(unbound)))
    print(_format("login", keys=", ".join(split_login_key(key)[1] for key in login.keys)))

    first = view.nodes[0].name
    first_boot = _format("first_boot") if settings[first].first_boot else ""
    print(_format("next", path=output / f"{first}.toml", image=output / f"{first}.iso", first_boot=first_boot))
