"""Removes default values from cluster descriptions that were recorded by pvegen versions before 0.3.0.

These versions wrote defaults into the manifest as if the user had set them.
"""

from pvegen.comparison.key_changes import find_description_changes
from pvegen.comparison.variants import copy_with_value
from pvegen.describe.derivation.views import View, derive_cluster_settings

_BRIDGE = {"vlan_aware": False, "vlans": "2-4094"}
_BOND = {"mode": "active-backup", "miimon": 100}
_TABLES: dict[str, dict[str, object]] = {
    "cluster": {"timezone": "UTC"},
    "network": _BRIDGE,
    "bridge": _BRIDGE,
    "bond": _BOND,
    "token": {"privsep": True},
    "acl": {"propagate": True},
    "backup": {"mode": "snapshot", "enabled": True},
    "firewall": {"enable": True},
}


def drop_legacy_defaults(old: View, new: View) -> View:
    """Removes the default values that pvegen before 0.3.0 recorded in the old description as if the user had set them.

    A value is kept if the new description also sets it.
    """
    description = old.description
    for change in find_description_changes(description, new.description):
        # A top-level key, such as `format`, has no table.
        *_, table, key = ["", *(part for part in change.path if isinstance(part, str))]
        if change.now is None and change.was is not None and _TABLES.get(table, {}).get(key) == change.was:
            description = copy_with_value(description, change.path, None)
    # One change may stand for several entries, such as the [[acl]] tables of one holder.
    return old if description is old.description else drop_legacy_defaults(derive_cluster_settings(description), new)
