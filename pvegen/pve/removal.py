"""Loads removal.toml, which defines how each kind of cluster-wide object is named in plans and how it is removed.

A plan is the list of changes that the user confirms before an apply. If [exclusive] lists a table, a plan removes all
undescribed objects of that table. A "holder" is the user, token or "@GROUP" that has a permission.
"""

import os
import re
from collections.abc import Mapping
from functools import cache
from typing import Any, NamedTuple
from urllib.parse import unquote

from pvegen.pve import access, storage
from pvegen.pve.collections import load_cluster_object_kinds
from pvegen.pve.text import escape_non_ascii
from pvegen.support.cache import parse_toml_cached


class RemovalKind(NamedTuple):
    """One kind of removable object, such as "token".

    - `table`: the table of a description that has such objects.
    - `prefix`, `form`: an object's name is the prefix and an ID of this form, such as "token/" and "USER@REALM!NAME".
    - `file`: the configuration file, relative to /etc/pve.
    - `command`: the command that removes an object, with placeholders. `nested` replaces it for an ID that has a "/".
    - `also`: a text that says what Proxmox VE deletes together with the object.
    - `built_in`: the IDs that are never removed.
    """

    name: str
    table: str
    prefix: str
    file: str
    command: str
    form: str = "ID"
    nested: str = ""
    also: str = ""
    built_in: tuple[str, ...] = ()


ACCESS_KINDS = ("user", "token", "member", "acl")
"""The kinds of objects that give access. One that is no longer described is reported until it is gone."""

HOST_KINDS = {
    "account": RemovalKind(
        name="account", table="account", prefix="account/", file="/etc/passwd", command="", form="NAME"
    ),
    "ssh.root_keys": RemovalKind(
        name="root-key", table="ssh.root_keys", prefix="root-key/", file="priv/authorized_keys", command="", form="KEY"
    ),
}
"""The host tables that can be exclusive. They are no objects of Proxmox VE, and their own steps remove them."""

UNDO_KINDS = (
    RemovalKind(name="file", table="file", prefix="file/", file="", command="", form="PATH"),
    RemovalKind(name="repository", table="packages", prefix="repository/", file="", command="", form="NAME"),
    RemovalKind(name="run", table="file", prefix="run/", file="", command="", form="PATH"),
    RemovalKind(name="acme-ca", table="acme", prefix="acme-ca/", file="", command="", form="NAME"),
    RemovalKind(name="time", table="time", prefix="time/", file="", command="", form="servers"),
    RemovalKind(name="ssh", table="ssh", prefix="ssh/", file="", command="", form="root-login"),
)
"""The undos on a node that `except` can decline, such as a deleted file's command, or an ACME server's CA."""

MEMBERSHIP = RemovalKind(
    name="member",
    table="group",
    prefix="member/",
    file="user.cfg",
    command="pveum usermod {user} --groups <GROUPS>",
    form="GROUP:USER@REALM",
)
"""A user's membership in a group. Proxmox VE can only set all groups of a user (update_user in PVE::API2::User), so the
node fills in the remaining ones."""


class ClusterObject(NamedTuple):
    """One cluster-wide object. `fields` has the values that its removal command needs and that its ID lacks."""

    kind: RemovalKind
    id: str
    fields: Mapping[str, str] = {}

    @property
    def name(self) -> str:
        """The object's name in plans, such as "user/anna@pve"."""
        return self.kind.prefix + escape_non_ascii(self.id)

    @property
    def is_built_in(self) -> bool:
        """Whether Proxmox VE provides the object, so that it is never removed."""
        return self.id in self.kind.built_in

    @property
    def removal_command(self) -> tuple[str, ...]:
        """The arguments of the command that removes the object."""
        template = self.kind.nested if self.kind.nested and "/" in self.id else self.kind.command
        values = {"id": self.id, **_split_id(self.kind, self.id), **self.fields}
        return tuple(word.format(**values) for word in template.split())


def _split_id(kind: RemovalKind, object_id: str) -> dict[str, str]:
    """Return the placeholders of a removal command that are parts of the object's ID."""
    if kind.name == "token":
        user, _, token = object_id.rpartition("!")
        return {"user": user, "token": token}
    if kind.name == "acl":
        path, holder, role = object_id.split(":")
        return {
            "path": path,
            "holders": f"{get_holder_kind(holder)}s",
            "holder": holder.removeprefix("@"),
            "role": role,
        }
    return {}


def parse_access_object(name: str) -> ClusterObject | None:
    """Return the user, token, membership or permission that has this name in plans, or None for any other name."""
    kind, _, object_id = name.partition("/")
    colons = {"acl": 2, "member": 1}.get(kind, 0)  # PATH:HOLDER:ROLE, GROUP:USER
    if kind not in ACCESS_KINDS or object_id.count(":") != colons:
        return None
    # Only the bytes of non-ASCII characters are escaped.
    text = re.sub("(?:%[89A-F][0-9A-F])+", lambda found: unquote(found[0]), object_id)
    return ClusterObject(MEMBERSHIP if kind == "member" else load_removal_kinds()[kind], text)


def get_holder_kind(holder: str) -> str:
    """Return whether the holder of a permission is a "group", a "token" or a "user"."""
    if holder.startswith("@"):
        return "group"
    # A user name may contain "!", but a realm may not.
    _, _, realm_and_token = holder.rpartition("@")
    return "token" if "!" in realm_and_token else "user"


@cache
def load_removal_kinds() -> dict[str, RemovalKind]:
    """Return the kinds of removable objects by name, in the order of their removal."""
    with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "removal.toml"), "rb") as file:
        data = parse_toml_cached("removal", file.read())
    return {name: _build_removal_kind(name, values) for name, values in data.items()}


def _build_removal_kind(name: str, stated: dict[str, Any]) -> RemovalKind:
    values: dict[str, Any] = {"table": name, "built_in": {"role": access.ROLES, "storage": storage.OWN}.get(name, ())}
    if collection := load_cluster_object_kinds().get(name):
        values |= {
            "prefix": f"{collection.file}/",
            "file": collection.file,
            "command": f"pvesh delete {collection.path}/{{id}}",
            "built_in": collection.built_in,
        }
    values |= stated
    values["built_in"] = tuple(values["built_in"])
    return RemovalKind(name=name, **values)


def list_exclusive_tables() -> list[str]:
    """Return the tables that `[exclusive]` can list, in the order of removal."""
    return list(dict.fromkeys(kind.table for kind in load_removal_kinds().values()))
