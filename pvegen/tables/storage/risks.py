"""The risk that a change to a storage makes the volumes of guests unreachable, or deletes or ends backups.

An edit is one changed key or entry, with a path such as ("storage", 0, "content"). `was` and `now` are its old and new
value.
"""

from typing import Any

from pvegen.describe.model.description import Description
from pvegen.document.source import Path
from pvegen.pve import storage as pve_storage
from pvegen.pve.immutable import is_immutable_setting
from pvegen.pve.versions import target_lacks_feature
from pvegen.script.risks import Risk
from pvegen.tables.edit import ChangedStep, Edit

# The keys whose change leaves all volumes reachable. The last two are not options of Proxmox VE.
SAFE_KEYS = (*pve_storage.list_keys_that_keep_volumes(), "keyring", "encrypt")
_GUEST_CONTENT = {*pve_storage.VOLUME_TYPES, "iso", "snippets"}
_OTHER = ("another value",)


def assess(edit: Edit) -> list[ChangedStep] | None:
    """Returns the script steps that an edit of [[storage]] changes, with their risks, or None for the default risks."""
    if edit.kind == "removed" and "download" in edit.path:
        # The downloaded file stays on the storage.
        return edit.set_risk(Risk.LEFT_UNCHANGED, lambda step: step.step == "downloads")
    if edit.kind != "changed" or is_immutable_setting(edit.old.description, edit.path):
        return None
    if _changes_fixed_esxi_server(edit):
        return edit.set_risk(Risk.IMMUTABLE, lambda step: step.risk == Risk.CLUSTER_WIDE)
    if not _may_cut_off_volumes(edit.old.description, edit.path, edit.was, _get_new_value(edit)):
        return None
    return edit.set_risk(Risk.VOLUMES, lambda step: step.risk == Risk.CLUSTER_WIDE)


def refine_risk(edit: Edit) -> dict[Risk, Risk]:
    """Maps the step's usual risk to that of fewer backups, or of pruned ones if the edit shortens the retention."""
    if _ends_backups(edit):
        return {Risk.CLUSTER_WIDE: Risk.FEWER_BACKUPS}
    if edit.path[-1] not in pve_storage.KEEP:
        return {}
    old = edit.old.description.storage[edit.entry_index]
    new = next(storage for storage in edit.new.description.storage if storage.id == old.id)
    if edit.is_unset:
        # Without any count, the storage inherits the retention of the nodes' vzdump.conf.
        is_shorter = edit.was != 0 or all(getattr(new, name) is None for name in pve_storage.KEEP)
    else:
        is_shorter = pve_storage.keeps_fewer_backups(old, new, str(edit.path[-1]))
    return {Risk.CLUSTER_WIDE: Risk.PRUNES_BACKUPS} if is_shorter else {}


def _changes_fixed_esxi_server(edit: Edit) -> bool:
    """Returns whether the edit changes the server of an ESXi storage, which the target's newest release refuses."""
    is_esxi_server = edit.path[-1] == "server" and edit.old.description.storage[edit.entry_index].type == "esxi"
    return is_esxi_server and not target_lacks_feature(edit.new.target, pve_storage.FIXED_ESXI_SERVER_SINCE)


def _ends_backups(edit: Edit) -> bool:
    """Returns whether a storage for backups takes none afterwards, at least on some nodes."""
    if edit.kind == "added" or "download" in edit.path:
        return False
    if "backup" not in pve_storage.get_content_types(edit.old.description.storage[edit.entry_index]):
        return False
    if edit.kind == "removed":
        return True
    match edit.path[-1]:
        case "disable":
            return bool(edit.now)
        case "content":
            return bool(edit.now) and "backup" not in edit.now
        case "nodes":
            all_nodes = {node.name for node in edit.new.description.node}
            return bool(edit.now) and not all_nodes.intersection(edit.was or all_nodes) <= set(edit.now)
    return False


def _get_new_value(edit: Edit) -> Any:
    """Returns the value that takes effect. For an unset key, that is its default, or `_OTHER` if it has no value."""
    if not edit.is_unset:
        return edit.now
    key = edit.path[-1]
    if key == "content":
        storage = edit.old.description.storage[edit.entry_index]
        return pve_storage.get_content_types(type(storage)(id=storage.id, type=storage.type))
    return None if key in ("nodes", "disable", "is_mountpoint") else _OTHER


def _may_cut_off_volumes(description: Description, path: Path, old: Any, new: Any) -> bool:
    """Returns whether changing the key at `path` is refused if guests have volumes on its storage."""
    if len(path) != 3:
        return False
    _, number, key = path
    if key in SAFE_KEYS or not new:
        return False

    storage = description.storage[int(number)]
    content = storage.content or pve_storage.TYPES[storage.type].can
    guest_content = _GUEST_CONTENT & pve_storage.expand_content_types(content)
    if key == "content":
        return not guest_content <= pve_storage.expand_content_types(new)

    only_adds_nodes = key == "nodes" and old and set(old) <= set(new)
    keeps_a_server = key in ("monhost", "portals") and set(old) & set(new)
    if only_adds_nodes or keeps_a_server:
        return False
    # The LUNs of a SAN storage without content can be the base of an LVM storage.
    return bool(guest_content) or storage.type in pve_storage.SAN_TYPES
