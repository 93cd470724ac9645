"""Facts about realms, users and permissions in /etc/pve/domains.cfg and /etc/pve/user.cfg.

Source: PVE::AccessControl ($privgroups, check_path) and PVE::Auth::* in all stable branches of pve-access-control.

A version such as "6.2" is one of Proxmox VE. A name in parentheses is the place in its source that has the rule.
"""

import re
from typing import Any, NamedTuple

from pvegen.pve.options import list_keys_of_type, load_options


class Realm(NamedTuple):
    """The settings that one type of authentication realm, such as LDAP, supports.

    - `since`: the Proxmox VE version that introduced the type.
    - `needs`: its required settings.
    - `fixed`: the settings that cannot be changed later.
    - `takes`: its optional settings, each with the version that introduced it.
    - `secret`: the setting whose presence means that the realm needs a password.
    """

    since: str
    needs: tuple[str, ...]
    fixed: tuple[str, ...]
    takes: dict[str, str]
    secret: str = ""


_SERVERS = {"server2": "4.0", "port": "4.0", "mode": "4.0", "verify": "5.1", "bind_dn": "6.2", "filter": "6.2",
            "case_sensitive": "6.3", "sync_time": "8.0", "sync_scope": "8.0", "sync_removes": "8.0"}  # fmt: skip

_REALMS: dict[str, Realm] = {
    "pam": Realm(since="4.0", needs=(), fixed=(), takes={}),
    "pve": Realm(since="4.0", needs=(), fixed=(), takes={}),
    "ad": Realm(
        since="4.0",
        needs=("domain", "server1"),
        fixed=(),
        takes=_SERVERS | {"base_dn": "6.2", "user_attr": "6.2"},
        secret="bind_dn",
    ),
    "ldap": Realm(
        since="4.0",
        needs=("base_dn", "user_attr", "server1"),
        fixed=(),
        takes=_SERVERS | {"bind_dn": "4.0"},
        secret="bind_dn",
    ),
    "openid": Realm(
        since="7.0",
        needs=("issuer_url", "client_id"),
        fixed=("username_claim",),
        takes={"username_claim": "7.0", "autocreate": "7.0", "scopes": "7.2", "groups_claim": "8.4"},
    ),
}
# The same types, completed by the optional keys that options.toml declares.
REALMS = {
    name: kind._replace(takes=kind.takes | list_keys_of_type("realm", name) | list_keys_of_type("sync", name))
    for name, kind in _REALMS.items()
}

# The version that introduced `mode`. Earlier versions use `secure`: 1 for ldaps, 0 for ldap.
MODE_SINCE = "6.2"
TOKENS_SINCE = "6.2"
SYNC_SINCE = "6.2"
# Earlier versions silently fail to create users in a case-insensitive realm (lookup_username).
CASE_SINCE = "8.4"

# The version that introduced nested pools (verify_poolname).
NESTED_SINCE = "8.1"

# The keys that configure a separate sync job.
SYNC = ("sync_time", "sync_scope", "sync_removes", *load_options()["sync"])

# The keys that Proxmox VE spells with a hyphen. It uses the underscore for all others.
HYPHENS = {"issuer_url", "client_id", "username_claim", "groups_claim", "case_sensitive"}

# All privileges, with the versions that introduced and removed each ($privgroups).
PRIVILEGES: dict[str, tuple[str, str]] = {
    name: ("4.0", "")
    for name in (
        "Datastore.Allocate",
        "Datastore.AllocateSpace",
        "Datastore.AllocateTemplate",
        "Datastore.Audit",
        "Group.Allocate",
        "Permissions.Modify",
        "Pool.Allocate",
        "Realm.Allocate",
        "Realm.AllocateUser",
        "Sys.Audit",
        "Sys.Console",
        "Sys.Modify",
        "Sys.PowerMgmt",
        "Sys.Syslog",
        "User.Modify",
        "VM.Allocate",
        "VM.Audit",
        "VM.Backup",
        "VM.Clone",
        "VM.Config.CDROM",
        "VM.Config.CPU",
        "VM.Config.Disk",
        "VM.Config.HWType",
        "VM.Config.Memory",
        "VM.Config.Network",
        "VM.Config.Options",
        "VM.Console",
        "VM.Migrate",
        "VM.PowerMgmt",
        "VM.Snapshot",
    )
} | {
    "VM.Monitor": ("4.0", "9.0"),
    "VM.Snapshot.Rollback": ("5.1", ""),
    **dict.fromkeys(("SDN.Allocate", "SDN.Audit"), ("6.1", "")),
    "VM.Config.Cloudinit": ("6.3", ""),
    "Pool.Audit": ("7.0", ""),
    "Sys.Incoming": ("7.3", ""),
    # Backported to the last updates of 7.4.
    "SDN.Use": ("7.4", ""),
    **dict.fromkeys(("Mapping.Audit", "Mapping.Modify", "Mapping.Use"), ("8.0", "")),
    "Sys.AccessNetwork": ("8.2", ""),
    **dict.fromkeys(
        (
            "VM.GuestAgent.Audit",
            "VM.GuestAgent.FileRead",
            "VM.GuestAgent.FileSystemMgmt",
            "VM.GuestAgent.FileWrite",
            "VM.GuestAgent.Unrestricted",
            "VM.Replicate",
        ),
        ("9.0", ""),
    ),
}

# The built-in roles, with the version that introduced each (create_roles).
ROLES: dict[str, str] = {
    **dict.fromkeys(
        (
            "Administrator",
            "NoAccess",
            "PVEAdmin",
            "PVEAuditor",
            "PVEDatastoreAdmin",
            "PVEDatastoreUser",
            "PVEPoolAdmin",
            "PVESysAdmin",
            "PVETemplateUser",
            "PVEUserAdmin",
            "PVEVMAdmin",
            "PVEVMUser",
        ),
        "4.0",
    ),
    "PVESDNAdmin": "6.1",
    "PVEPoolUser": "7.0",
    "PVESDNUser": "7.4",
    "PVEMappingAdmin": "8.0",
    "PVEMappingUser": "8.0",
}

_NAME = r"[A-Za-z0-9._-]+"
# The valid ACL paths, with the versions that introduced and removed each form (check_path). Versions before PATHS_SINCE
# accept any path.
PATHS_SINCE = "6.4"
PATHS: dict[str, tuple[str, str]] = {
    rf"/|/access(?:/groups|/realm)?|/(?:nodes|pool|storage)(?:/{_NAME})?|/sdn|/vms(?:/[1-9][0-9]{{2,}})?": ("4.0", ""),
    rf"/access/(?:groups|realm)/{_NAME}|/sdn/zones/{_NAME}": ("7.0", ""),
    rf"/sdn/vnets/{_NAME}": ("7.1", "8.0"),
    # Backported to the last updates of 7.4.
    rf"/sdn/zones(?:/{_NAME}/{_NAME}(?:/[1-9][0-9]{{0,3}})?)?": ("7.4", ""),
    rf"/mapping(?:/{_NAME}){{0,2}}": ("8.0", ""),
    rf"/pool/{_NAME}(?:/{_NAME}){{1,2}}": ("8.1", ""),
    r"/sdn/(?:controllers(?:/[A-Za-z0-9_-]+)?|(?:dns|ipams)(?:/[A-Za-z0-9]+)?)": ("8.1", ""),
    r"/sdn/fabrics(?:/[A-Za-z0-9]+)?": ("9.0", ""),
    r"/sdn/(?:prefix-lists|route-maps)(?:/[A-Za-z0-9]+)?": ("9.2", ""),
    rf"/nodes/{_NAME}/certificates": ("9.2.26", ""),
}  # fmt: skip


def get_realm_setting_min_version(realm: Any, name: str) -> str:
    """Return the first Proxmox VE version that supports a setting of an authentication realm with its given value."""
    kind = REALMS[realm.type]
    return MODE_SINCE if getattr(realm, name) == "ldap+starttls" else kind.takes.get(name, kind.since)


def get_acl_path_versions(path: str) -> tuple[str, str]:
    """Return the Proxmox VE versions that introduced and removed an ACL path."""
    return next(versions for shape, versions in PATHS.items() if re.fullmatch(shape, path))


def to_realm_option_name(key: str) -> str:
    """Return Proxmox VE's option name for a key of `[[realm]]`."""
    if option := load_options()["realm"].get(key):
        return option.name
    return key.replace("_", "-") if key in HYPHENS else key
