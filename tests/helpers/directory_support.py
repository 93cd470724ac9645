"""An LDAP directory on a node's loopback address, and the sync of its realm `corp`. A real node needs Debian's slapd."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence

from sandbox.machine import Machine

SLAPD = "/usr/sbin/slapd"
REALM_TABLE = """
[[realm]]
name = "corp"
type = "ldap"
server1 = "127.0.0.1"
port = 3890
mode = "ldap"
base_dn = "dc=corp"
user_attr = "uid"
"""
_SYNC = "pvesh create /access/domains/corp/sync --scope both --remove-vanished 'acl;entry'"
_CONFIG = """include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
database ldif
suffix dc=corp
directory /run/directory
"""


def sync_directory(node: Machine, users: Mapping[str, Sequence[str]], *, is_real: bool = False) -> None:
    """Sync the realm with a directory that has these users in these groups, and remove all others."""
    if not is_real:
        node.put("/var/lib/standin/settings/directory", json.dumps(users))
        node.run(_SYNC).check()
        return
    node.put("/run/directory.conf", _CONFIG)
    node.run("rm -rf /run/directory && mkdir /run/directory").check()
    node.run(f"{SLAPD} -T add -f /run/directory.conf", stdin=_format_entries(users)).check()
    server = f"{SLAPD} -f /run/directory.conf -h ldap://127.0.0.1:3890"
    node.run(f"systemd-run --collect -u directory -p Type=forking {server}").check()
    synced = node.run(_SYNC)
    node.run("systemctl stop directory").check()
    synced.check()


def _format_entries(users: Mapping[str, Sequence[str]]) -> str:
    entries = ["dn: dc=corp\nobjectClass: domain\ndc: corp\n"]
    entries += [
        f"dn: uid={one},dc=corp\nobjectClass: inetOrgPerson\nuid: {one}\ncn: {one}\nsn: {one}\n" for one in users
    ]
    for group in {group for groups in users.values() for group in groups}:
        members = "".join(f"member: uid={user},dc=corp\n" for user in users if group in users[user])
        entries.append(f"dn: cn={group},dc=corp\nobjectClass: groupOfNames\ncn: {group}\n{members}")
    return "\n".join(entries)


def list_groups(node: Machine, user: str) -> list[str]:
    """Return the groups that have the user as a member."""
    lines = [line.split(":") for line in node.read("/etc/pve/user.cfg").splitlines()]
    return [fields[1] for fields in lines if fields[0] == "group" and user in fields[2].split(",")]
