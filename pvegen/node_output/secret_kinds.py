"""The kinds of secrets that `sh NODE.sh secret NAME` sets, with names such as "user/anna@pve" or "storage/pbs"."""

import re
import shlex
from typing import Literal, NamedTuple


class SecretKind(NamedTuple):
    """How a script's `secret` command takes one kind of secret.

    - `form`: one "line", the bytes of a "file", a "certificate" with its key, or a "token", which the node returns.
    - `scope`: it is stored once for the "cluster", with one value on all "nodes" that take it, or for each "node".
    - `notice`: the key of a message that precedes its prompt.
    - `is_chosen`: the administrator chooses it, so a prompt asks twice.
    - `precedes_plan`: a node may be unable to plan without it, as when its packages come from a protected repository.
    """

    form: Literal["line", "file", "certificate", "token"] = "line"
    scope: Literal["cluster", "nodes", "node"] = "cluster"
    notice: str = ""
    is_chosen: bool = False
    precedes_plan: bool = False


KINDS = {
    "account": SecretKind(form="line", scope="nodes", is_chosen=True),
    "acme": SecretKind("file"),
    "certificate": SecretKind(form="certificate", scope="node"),
    "copies": SecretKind(notice="secret_of_copies", is_chosen=True),
    "file": SecretKind(form="file", scope="nodes"),
    "storage-key": SecretKind("file"),
    "subscription": SecretKind(form="line", scope="node", precedes_plan=True),
    "token": SecretKind("token"),
    "user": SecretKind(is_chosen=True),
    "value": SecretKind(form="line", scope="nodes"),
}
"""The kinds by the first part of a secret's name. Any other secret is the password of a cluster-wide object."""

# The lines of a built script that list its secrets, such as secret_names='user/anna@pve storage/pbs'. Each further
# line appends to the variable.
_NAMES = re.compile(rb"^secret_names=.*(?:\nsecret_names=\$secret_names.*)*", re.MULTILINE)
# The comment with which a script's TAP output names a missing secret.
_REQUEST_MARKER = re.compile(r"^    # request: (.+)$", re.MULTILINE)
_SHELL_WORD = r"(?:'[^']*'|\\.|[^\s'\\])+"
# A suggested command, such as "sh /root/pve1.sh secret user/anna@pve".
_COMMAND = re.compile(rf"\bsh (?:\S*/)?(?P<node>[^/\s]+)\.sh secret (?P<name>{_SHELL_WORD})")


def get_secret_kind(name: str) -> SecretKind:
    """Return the kind of the secret with this name."""
    return KINDS.get(name.partition("/")[0], SecretKind())


def list_secret_names(script: bytes) -> list[str]:
    """Return the names that a built script's `secret` command accepts."""
    lines = _NAMES.search(script)
    assignments = shlex.split(lines[0].decode()) if lines else []
    values = [text.removeprefix("secret_names=").removeprefix("$secret_names") for text in assignments]
    return "".join(values).split()


def list_requested_secrets(output: str) -> list[str]:
    """Return the names of the missing secrets in a script's TAP output."""
    return _REQUEST_MARKER.findall(output)


def find_suggested_secret(text: str) -> str | None:
    """Return the NAME of the command `sh NODE.sh secret NAME` in a task, if it has one."""
    command = _COMMAND.search(text)
    return shlex.split(command["name"])[0] if command else None


def format_secret_command(name: str, node: str) -> str:
    """Return the command that sets a node's secret from the workstation."""
    return _format_command(shlex.quote(name), node)


def convert_secret_commands(text: str, scopes: tuple[str, ...] = ("cluster", "nodes", "node")) -> str:
    """Replace each `sh NODE.sh secret NAME` of these scopes with the command for the workstation."""

    def convert(command: re.Match[str]) -> str:
        is_in_scope = get_secret_kind(command["name"].lstrip("'")).scope in scopes
        return _format_command(command["name"], command["node"]) if is_in_scope else command[0]

    return _COMMAND.sub(convert, text)


def _format_command(quoted_name: str, node: str) -> str:
    command = f"pvegen secret {quoted_name}"
    return f"{command} --node {node}" if get_secret_kind(quoted_name).scope == "node" else command
