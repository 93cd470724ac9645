"""Hints for keys that were copied from Proxmox VE's configuration files, commands or API.

An option is Proxmox VE's name of a setting, and its `keys` are those that a description has for it. `kind` is the model
class of the table at `path`. Folded names are in lower case, without separators.

For example, the option `prune-backups = "keep-last=3,keep-daily=7"` gets the hint to write `keep_last = 3` and
`keep_daily = 7`. A `Fault` is an error's name with the values for its message, of which `right` is the corrected text.
"""

from typing import Any

from pvegen.describe.diagnostics.examples import suggest_key_value_line
from pvegen.describe.diagnostics.typos import fold_name
from pvegen.describe.model.characters import Fault
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.lookup import format_table_name, list_tables
from pvegen.document.source import Path
from pvegen.messages.diagnostic import GlossaryTerm, VerbatimText
from pvegen.pve.api_options import ApiOption, find_api_option, list_api_option_names, normalize_option_name

# Names from configuration files and commands, in addition to those of the API, and the description's key for each.
# Tables are given by the last part of their header.
_RENAMED_OPTIONS = {
    "acl": {"roleid": "roles", "userid": "users", "groupid": "groups", "tokenid": "tokens"},
    "backup": {"maxfiles": "keep_last"},
    "bond": {"bondmode": "mode", "bondprimary": "primary", "bondmiimon": "miimon", "bondslaves": "nics",
             "bondxmithashpolicy": "hash_policy"},
    "bridge": {"bridgeports": "port", "bridgevlanaware": "vlan_aware", "bridgevids": "vlans"},
    "ceph": {"publicnetwork": "network"},
    "cluster": {"clustername": "name"},
    "node": {"nodename": "name", "quorumvotes": "votes", "ring0addr": "address", "link0": "address"},
    "storage": {"maxfiles": "keep_last"},
    "vlan": {"vlanid": "id", "vlanrawdevice": "parent"},
    "web": {"allowfrom": "allow", "denyfrom": "deny"},
}  # fmt: skip
# Options that a description expresses in another way, with the advice in the catalogue's [words].
_ADVICE = {
    ("backup", "all"): "no_all_guests", ("ceph.pool", "crushrule"): "no_crush_rule", ("group", "users"): "no_members",
    ("group", "members"): "no_members", ("realm", "secure"): "no_secure",
}  # fmt: skip


def is_proxmox_option(name: str) -> bool:
    """Return whether some object of Proxmox VE has this option, which a description lacks or has under another name."""
    return any(find_api_option(header.strip("[]"), name) for header, _, _ in list_tables())


def find_key_for_proxmox_option(kind: type[Table], path: Path, name: str, value: Any) -> str | None:
    """Return the one key that takes the value of the Proxmox VE option `name` in the table at `path`, or None."""
    table = format_table_name(path)
    option = None if (table, fold_name(name)) in _ADVICE else _find_option(table, name)
    if option and len(option.keys) == 1:
        is_property_string = _translate_property_string(table, name, option.keys, value, named=True)
        if not is_property_string:
            return kind.find_key(option.keys[0])

    # Tables such as [[group]] and [[ha.group]] share the last part of their header.
    renamed = _RENAMED_OPTIONS.get(table.rpartition(".")[2], {})
    return kind.find_key(renamed.get(fold_name(name), ""))


def diagnose_proxmox_option(kind: type[Table], path: Path, name: str, value: Any, data: dict[str, Any]) -> Fault | None:
    """Return the error for a Proxmox VE option name that has no single equivalent key in a pvegen description.

    Return None if the name is not such an option.
    """
    table = format_table_name(path)
    if advice := _ADVICE.get((table, fold_name(name))):
        return Fault("unsupported_key", {"advice": GlossaryTerm(advice)})
    option = _find_option(table, name)
    if option is None:
        return None
    if option.is_secret:
        return Fault("password_in_description", {})
    if option.reason:
        return Fault("unsupported_key", {"advice": VerbatimText(option.reason)})
    values = _translate_property_string(table, name, option.keys, value) or {option.keys[0]: None}
    lines = [suggest_key_value_line(kind.KEYS[key], (*path, key), part, data) for key, part in values.items()]
    return Fault("proxmox_option_split_into_keys", {"right": VerbatimText("\n".join(lines)), "keys": list(values)})


def _find_option(table: str, name: str) -> ApiOption | None:
    """Find an option, also by a name with more separators: Terraform's provider has `user_id` for `userid`."""
    by_folded_name = {fold_name(option): option for option in list_api_option_names(table)}
    return find_api_option(table, by_folded_name.get(fold_name(name), name))


def _translate_property_string(
    table: str, option: str, keys: tuple[str, ...], value: Any, *, named: bool = False
) -> dict[str, Any]:
    """Convert an option's property string, such as "keep-last=3,keep-daily=7", to its keys and their values.

    Unless `named` is set, a part may lack its name, as the type does in `migration: insecure,network=...`.
    """
    if not isinstance(value, dict):
        pairs = [part.strip().rpartition("=") for part in str(value).split(",")]
        value = {name: text for name, _, text in pairs}
    parts = {normalize_option_name(name): part_value for name, part_value in value.items() if name or not named}
    if "keep_last" in keys and str(parts.get("keep_all")).lower() in ("1", "true"):
        return {"keep_last": 0}

    values: dict[str, Any] = {}
    for written_name, part_value in parts.items():
        possible_names = [written_name] if written_name else ["type", "enabled", "default"]
        for name in possible_names:
            values |= {key: part_value for key in _list_possible_keys(table, option, name) if key in keys}
    return values


def _list_possible_keys(table: str, option: str, part: str) -> list[str]:
    """Return the names that a description's key for one part of a property string can have."""
    declared = find_api_option(table, f"{option}.{part}")
    declared_keys = declared.keys if declared else ()
    return [*declared_keys, normalize_option_name(f"{option}.{part}"), part]
