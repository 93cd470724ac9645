"""A standalone node with 100 users and one permission for each, for a scenario and a benchmark."""

from __future__ import annotations

from typing import NamedTuple

from scripts.support import remove_nic

from .descriptions import PVE, description
from .node import Node

ROLE = "PVEVMUser"


class User(NamedTuple):
    name: str
    email: str
    comment: str
    path: str


USERS = [User(f"user{n}@pam", f"user{n}@example.org", f"User {n}", f"/vms/{100 + n}") for n in range(100)]


def describe_empty_node() -> str:
    return remove_nic(description(PVE, 1))


def describe_users() -> str:
    return describe_empty_node() + "".join(
        f'[[user]]\nname = "{user.name}"\nemail = "{user.email}"\ncomment = "{user.comment}"\n'
        f'[[acl]]\npath = "{user.path}"\nusers = ["{user.name}"]\nroles = ["{ROLE}"]\n'
        for user in USERS
    )


def list_expected_entries() -> list[str]:
    """Returns the sorted lines that user.cfg must have, apart from root's."""
    users = [f"user:{user.name}:1:0:::{user.email}:{user.comment}::" for user in USERS]
    return sorted(users + [f"acl:1:{user.path}:{user.name}:{ROLE}:" for user in USERS])


def read_entries(node: Node) -> list[str]:
    """Returns the sorted lines of user.cfg, apart from root's."""
    lines = node.run("cat /etc/pve/user.cfg").stdout.splitlines()
    return sorted(line for line in lines if line and not line.startswith("user:root@pam:"))
