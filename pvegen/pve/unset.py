"""Facts for the key `unset`: which options Proxmox VE can delete, and the words with which a script deletes them.

`table` is a dotted name, such as "ha.rule", and `entry` is one described object of that table.
"""

from collections.abc import Iterator
from typing import Any

from pvegen.pve import access, datacenter, storage
from pvegen.pve.collections import load_cluster_object_kinds
from pvegen.pve.options import load_options
from pvegen.pve.versions import target_lacks_feature

# Deleting one of these could lock everybody out, or make backups unreadable. Collections declare their own.
_SECRETS = ("password", "encrypt", "encryption_key", "master_pubkey", "keyring", "client_key", "keys")

# The optional keys whose option cannot be deleted.
_UNDELETABLE = {
    "user.groups",  # the lines of the groups have their members
    "realm.sync_scope",  # required (options in PVE::Jobs::RealmSync)
    "notifications.smtp.mode",  # not in DeleteableSmtpProperty of proxmox-notify
    "ha.resource.state",  # written whenever the guest starts or stops (vm_start in PVE::API2::Qemu)
    "sdn.zone.mac",  # replaced by a random address (on_update_hook in PVE::Network::SDN::Zones::EvpnPlugin)
    "firewall.enable",  # a described firewall is enabled without the key
    "firewall.management",
}

# Proxmox VE always stores these options, so they get their defaults: the fields of user.cfg (write_user_config in
# PVE::AccessControl), and a job's switch (create_job in PVE::API2::Backup and PVE::API2::Jobs::RealmSync).
_STORED_DEFAULTS = {
    "user.enable": "enable=1",
    "user.expire": "expire=0",
    "token.expire": "expire=0",
    "token.privsep": "privsep=1",
    "backup.enabled": "enabled=1",
    "realm.sync_enabled": "enabled=1",
}

# A script already unsets these if the job lacks them.
_ALWAYS_APPLIED = ("backup.days", "backup.guests", "backup.pool")
_OPTIONAL_FOR_SOME_TYPES = ("realm.base_dn", "realm.user_attr")


def list_unset_keys(entry: Any) -> list[str]:
    """Return the declared names of the keys in an entry's `unset`, if its table has that key."""
    return list(filter(None, map(entry.find_key, getattr(entry, "unset", ()))))


def is_secret(table: str, name: str) -> bool:
    """Return whether a name in `unset` stands for a password, a token or a cryptographic key."""
    collection = load_cluster_object_kinds().get(table)
    return name in _SECRETS or bool(collection and name.replace("_", "-") in collection.secret_options)


def is_option_of_type(table: str, entry: Any, key: str) -> bool:
    """Return whether the entry's type, such as "nfs", has the key."""
    if table in ("storage", "realm"):
        types: dict[str, Any] = storage.TYPES if table == "storage" else access.REALMS
        owners = [name for name, kind in types.items() if key in (*kind.needs, *kind.takes)]
        return not owners or entry.type in owners
    collection = load_cluster_object_kinds().get(table)
    return collection is None or key in collection.list_settings_for_object_type(getattr(entry, "type", ""))


def can_unset(table: str, entry: Any, key: str) -> bool:
    """Return whether `unset` may have a key of this entry. Proxmox VE deletes no required or fixed option.

    See delete_from_config in PVE::SectionConfig, and update in PVE::API2::Storage::Config.
    """
    dotted = f"{table}.{key}"
    if "unset" not in entry.KEYS or dotted in _UNDELETABLE or not is_option_of_type(table, entry, key):
        return False
    if not entry.KEYS[key].is_unmanaged_if_omitted and dotted not in (*_ALWAYS_APPLIED, *_OPTIONAL_FOR_SOME_TYPES):
        return False
    if table in ("storage", "realm"):
        kind = storage.TYPES[entry.type] if table == "storage" else access.REALMS[entry.type]
        return key not in (*kind.needs, *kind.fixed)
    collection = load_cluster_object_kinds().get(table)
    return collection is None or key not in collection.get_object_type(getattr(entry, "type", "")).needs


def has_stored_default(table: str, key: str) -> bool:
    """Return whether an unset key leaves its default in Proxmox VE's file."""
    return f"{table}.{key}" in (*_STORED_DEFAULTS, "storage.content")


def format_unset_words(table: str, entry: Any, target: Any = None) -> list[str]:
    """Return an entry's `unset` as arguments for the shell function `want_thing`. A retention needs the `target`."""
    keys = [key for key in list_unset_keys(entry) if table != "realm" or key not in access.SYNC]
    return sorted({*_format_words(table, entry, key, target) for key in keys})


def format_unset_sync_words(realm: Any) -> list[str]:
    """Return the arguments for a realm's sync job."""
    keys = [key for key in list_unset_keys(realm) if key in access.SYNC]
    return sorted(word for key in keys for word in _format_words("realm", realm, key, target=None))


def _format_words(table: str, entry: Any, key: str, target: Any) -> Iterator[str]:
    dotted = f"{table}.{key}"
    if dotted in _STORED_DEFAULTS:
        yield _STORED_DEFAULTS[dotted]
    elif dotted == "storage.content":
        # The next change of any storage would write the default back (parse_config in PVE::Storage::Plugin).
        yield f"content={','.join(sorted(storage.get_content_types(entry)))}"
    elif key in storage.KEEP and target_lacks_feature(target, storage.PRUNE_SINCE):
        yield "unset:maxfiles"
    elif key in storage.KEEP:
        # A retention whose counts are all 0 is stored as keep-all.
        yield from (f"unset:prune-backups.{key.replace('_', '-')}", "unset:prune-backups.keep-all")
    elif dotted not in _ALWAYS_APPLIED:
        dependent = [other for other in _list_dependent_keys(table, key) if getattr(entry, other) is None]
        yield from (f"unset:{_name_option(table, one)}" for one in (key, *dependent))


def _list_dependent_keys(table: str, key: str) -> list[str]:
    """Return the other parts of a property string that Proxmox VE rejects without this one."""
    if key == "crs_ha_auto_rebalance":
        return [other for other in datacenter.OPTIONS if other.startswith(f"{key}_")]
    return [other for other, option in load_options().get(table, {}).items() if key in option.needs]


def _name_option(table: str, key: str) -> str:
    """Return OPTION or OPTION.PART."""
    options: dict[str, Any] = datacenter.OPTIONS if table == "datacenter" else load_options().get(table, {})
    if table == "realm":
        options = options | load_options()["sync"]
    if option := options.get(key):
        return f"{option.name}.{option.part}".removesuffix(".")
    if table == "realm":
        return "remove-vanished" if key == "sync_removes" else access.to_realm_option_name(key)
    return storage.to_storage_option_name(key) if table in ("storage", "backup") else key
