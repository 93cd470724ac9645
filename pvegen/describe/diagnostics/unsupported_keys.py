"""Gives advice for keys that users expect but that a description deliberately does not have.

For example, `port` in [ssh] gets the advice "no_ssh_port". A `GlossaryTerm` names such a text in the message catalogue.
A `Fault` is an error's name with the values for its message. `kind` is the model class of the table at `path`.
"""

from typing import Any

from pvegen.describe.model.characters import Fault
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.kinds import is_valid_for_value_type
from pvegen.describe.model.kinds_cluster import MAIL
from pvegen.describe.model.lookup import SEVERAL, format_table_name
from pvegen.describe.model.placeholders import AGAIN
from pvegen.document.source import Path
from pvegen.document.toml import format_toml_value
from pvegen.messages.diagnostic import GlossaryTerm, VerbatimText

_GUESTS = "vm vms guest guests ct cts container containers lxc qemu kvm"
_ADDRESSES = "address address6 addresses ip cidr"
_NOTES = "comment comments description note notes"
# Maps each table to key names and the name of their advice in the catalogue's [words].
_ADVICE = {
    "": ((_GUESTS, "no_guests"), ("include includes import", "no_include"), ("hosts", "no_hosts")),
    "cluster": ((_GUESTS, "no_guests"), ("master primary leader", "no_master")),
    "network": (("dhcp", "no_dhcp"), (_NOTES, "no_comment")),
    "node": (
        ("dhcp", "no_dhcp"), (_NOTES, "no_comment"), ("master primary leader main role first", "no_master"),
    ),
    "ssh": (
        ("port ports", "no_ssh_port"), ("user username login", "no_ssh_user"),
        ("key keys authorized_keys public_key public_keys ssh_key ssh_keys", "no_ssh_keys"),
    ),
    "user": (("sudo shell uid home ssh_key ssh_keys authorized_keys public_key public_keys", "no_linux_account"),),
    "network.vlan": ((_ADDRESSES, "no_vlan_address"),),
    "network.bond": ((_ADDRESSES, "no_bond_address"),),
    "node.bond": ((_ADDRESSES, "no_bond_address"),),
    "web": (("port ports", "no_web_port"),),
}  # fmt: skip
_MAIL = ("email", "mail", "mailto", "to", "recipient", "recipients", "notify", "address")
_HOOK_KEYS = ("pre_up", "post_up", "ethtool", "offload", "offloading")
_ENABLE_KEYS = ("enable", "enabled", "active", "on")


def diagnose_unsupported_key(
    kind: type[Table], path: Path, name: str, value: Any, data: dict[str, Any]
) -> Fault | None:
    """Return the error for a commonly expected but unsupported key, or None. `data` is the entire description."""
    table = format_table_name(path).lstrip(AGAIN)  # a repeated table has this prefix
    lower_name = name.lower()
    if table == "watch" and lower_name in _MAIL:
        return Fault("mail_address_in_watch", {"lines": _build_root_email_sample(value, data)})
    if table.partition(".")[0] in ("network", "node") and lower_name.replace("-", "_") in _HOOK_KEYS:
        return Fault("unsupported_key", {"advice": GlossaryTerm("no_hooks")})

    # A single top-level table without the key `enable` takes effect by being present.
    has_no_switch = len(path) == 1 and table not in SEVERAL and "enable" not in kind.KEYS
    if lower_name in _ENABLE_KEYS and isinstance(value, bool) and has_no_switch:
        return Fault("unsupported_key", {"advice": GlossaryTerm("in_force" if value else "not_in_force")})

    advice = next((text for names, text in _ADVICE.get(table, ()) if lower_name in names.split()), None)
    if advice is None or (advice == "no_hosts" and not data.get("node")):
        return None
    return Fault("unsupported_key", {"advice": GlossaryTerm(advice)})


def _build_root_email_sample(value: Any, data: dict[str, Any]) -> VerbatimText:
    """Return example TOML lines that set root's email address, without a header if root@pam has a table."""
    address = value[0] if isinstance(value, list) and value else value
    if not isinstance(address, str) or not is_valid_for_value_type(MAIL, address):
        address = "admin@example.org"
    line = f"email = {format_toml_value(address)}"

    users = data.get("user")
    if isinstance(users, list) and any(isinstance(user, dict) and user.get("name") == "root@pam" for user in users):
        return VerbatimText(f"{line}   # below the [[user]] root@pam")
    return VerbatimText(f'[[user]]\nname = "root@pam"\n{line}')
