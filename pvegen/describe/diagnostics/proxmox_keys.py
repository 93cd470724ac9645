"""Hints for keys that were copied from Proxmox VE's configuration files, commands or API."""

from __future__ import annotations

from typing import Any

from pvegen.describe.diagnostics.examples import suggest_key_value_line
from pvegen.describe.document.source import Path
from pvegen.describe.model.characters import Fault
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.lookup import format_table_name
from pvegen.diagnostic import GlossaryTerm, VerbatimText
from pvegen.pve import datacenter, storage

# All names are normalized: lower case, with underscores for hyphens. Tables are given by the last part of their header.
# Proxmox VE's name -> the description's key.
_RENAMED_OPTIONS = {
    "acl": {"roleid": "roles", "role": "roles", "userid": "users", "user": "users", "groupid": "groups",
            "group": "groups", "tokenid": "tokens", "token": "tokens"},
    "backup": {"vmid": "guests", "starttime": "time", "dow": "days", "maxfiles": "keep_last"},
    "bond": {"bond_mode": "mode", "bond_primary": "primary", "bond_miimon": "miimon", "bond_slaves": "nics",
             "bond_xmit_hash_policy": "hash_policy"},
    "bridge": {"bridge_ports": "port", "bridge_vlan_aware": "vlan_aware", "bridge_vids": "vlans"},
    "ceph": {"public_network": "network"},
    "cluster": {"clustername": "name", "cluster_name": "name"},
    "group": {"groupid": "name"},
    "node": {"nodename": "name", "quorum_votes": "votes", "ring0_addr": "address", "link0": "address"},
    "pool": {"poolid": "name", "storage": "storages"},
    "realm": {"realm": "name", "remove_vanished": "sync_removes", "scope": "sync_scope"},
    "role": {"roleid": "name", "privs": "privileges"},
    "storage": {"storage": "id", "maxfiles": "keep_last"},
    "token": {"tokenid": "name", "userid": "user"},
    "user": {"userid": "name", "group": "groups"},
    "vlan": {"vlan_id": "id", "vlan_raw_device": "parent"},
    "web": {"allow_from": "allow", "deny_from": "deny"},
}  # fmt: skip

# Options whose value is a property string, such as "keep-last=3,keep-daily=7": property -> the description's key.
_RETENTION = {name: name for name in storage.KEEP}
_PROPERTY_OPTIONS = {("backup", "prune_backups"): _RETENTION, ("storage", "prune_backups"): _RETENTION}
for _key, _option in datacenter.OPTIONS.items():
    if _option.part:
        _PROPERTY_OPTIONS.setdefault(("datacenter", _option.name.replace("-", "_")), {})[_option.part] = _key

# Options without a key (PVE::VZDump::Common, PVE::Storage::Plugin, PVE::DataCenterConfig, PVE::API2::Pool).
_UNMANAGED_OPTIONS = {
    "backup": "bwlimit dumpdir exclude_path fleecing ionice lockwait mailnotification notification_mode "
    "pbs_change_detection_mode performance pigz protected quiet remove repeat_missed script stdexcludes stopwait "
    "tmpdir zstd",
    "datacenter": "bwlimit consent_text fencing registered_tags tag_style u2f user_tag_access webauthn",
    "pool": "vms",
    "storage": "base bwlimit content_dirs create_base_path create_subdirs format master_pubkey max_protected_backups "
    "mkdir mountpoint preallocation saferemove_throughput snapshot_as_volume_chain tagged_only",
}
# Options that a description expresses in another way, with the advice in the catalogue's [words].
_ADVICE = {("backup", "all"): "no_all_guests", ("group", "users"): "no_members", ("group", "members"): "no_members"}


def find_key_for_proxmox_option(kind: type[Table], path: Path, name: str) -> str | None:
    """Return pvegen's key for the Proxmox VE option `name` in the description table at `path`, or None."""
    table, option = _normalize_table_and_option_name(path, name)
    key = _RENAMED_OPTIONS.get(table, {}).get(option)
    # Tables such as [[group]] and [[ha.group]] share the last part of their header.
    return key if key in kind.KEYS else None


def diagnose_proxmox_option(kind: type[Table], path: Path, name: str, value: Any, data: dict[str, Any]) -> Fault | None:
    """Return the error for a Proxmox VE option name that has no single equivalent key in a pvegen description.

    Return None if the name is not such an option.
    """
    table, option = _normalize_table_and_option_name(path, name)
    if advice := _ADVICE.get((format_table_name(path), option)):
        return Fault("PVE152", {"advice": GlossaryTerm(advice)})
    if option in _UNMANAGED_OPTIONS.get(table, "").split():
        return Fault("PVE152", {"advice": GlossaryTerm("unmanaged_option")})
    keys = _PROPERTY_OPTIONS.get((table, option))
    if keys is None:
        return None
    values = _translate_property_string(value, keys)
    lines = [suggest_key_value_line(kind.KEYS[key], (*path, key), one, data) for key, one in values.items()]
    return Fault("PVE156", {"right": VerbatimText("\n".join(lines)), "keys": list(values)}) if lines else None


def _normalize_table_and_option_name(path: Path, name: str) -> tuple[str, str]:
    """Return the table name and the option name in the form that the lookup tables use."""
    return format_table_name(path).rpartition(".")[2], name.lower().replace("-", "_")


def _translate_property_string(value: Any, keys: dict[str, str]) -> dict[str, Any]:
    """Convert a Proxmox VE property string, such as "keep-last=3,keep-daily=7", to pvegen keys and values.

    If no property is recognized, return the first of `keys` without a value.
    """
    if not isinstance(value, dict):
        # In `migration: insecure,network=...`, a part without a name is the type.
        parts = (part.strip().rpartition("=") for part in str(value).split(","))
        value = {name or "type": one for name, _, one in parts}
    properties = {name.replace("-", "_"): one for name, one in value.items()}
    if keys is _RETENTION and str(properties.get("keep_all")).lower() in ("1", "true"):
        return {"keep_last": 0}
    return {keys[name]: one for name, one in properties.items() if name in keys} or {next(iter(keys.values())): None}
