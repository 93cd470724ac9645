"""Finds cloned machines before one of them creates or joins a cluster."""

import re
from collections.abc import Sequence

from pvegen.remote import run_error
from pvegen.remote.nodes import Node
from pvegen.remote.shell import build_remote_command

_IDENTITY = re.compile(r"^pvegen-identity (\S+)", re.MULTILINE)


def refuse_clones(members: Sequence[Node], newcomers: Sequence[Node]) -> None:
    """Raise UserError if a newcomer has the machine ID or an SSH host key of a member, or of an earlier newcomer."""
    identities = {member.name: _read_identity(member) for member in members}
    for node in newcomers:
        identity = _read_identity(node)
        for original, original_identity in identities.items():
            if identity & original_identity:
                raise run_error("clone", node=node.name, original=original)
        identities[node.name] = identity


def _read_identity(node: Node) -> set[str]:
    result = node.ssh.run(build_remote_command("identity"))
    if result.status:
        raise run_error("command_failed", node=node.name, why=result.err.strip())
    return set(_IDENTITY.findall(result.out))
