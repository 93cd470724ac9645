"""The risk that a change to a storage makes the volumes of guests unreachable, or deletes backups."""

from __future__ import annotations

from typing import Any

from pvegen.describe.model.description import Description
from pvegen.document.source import Path
from pvegen.pve import storage as known
from pvegen.pve.immutable import is_immutable_setting
from pvegen.pve.options import load_options
from pvegen.tables.edit import ChangedStep, Edit

# The keys that `is_storage_change_safe` in the chapter storage-volumes always accepts, and those that are no options.
SAFE_KEYS = (
    *known.KEEP, "sparse", "blocksize", "nocow", "saferemove", "data_pool", "shared", "krbd", "fuse", "options",
    "smbversion", "port", "fingerprint", "keyring", "encrypt",
    *(key for key, option in load_options()["storage"].items() if option.keeps_volumes),
)  # fmt: skip
_GUEST_CONTENT = {"images", "rootdir", "iso", "snippets"}


def assess(edit: Edit) -> list[ChangedStep] | None:
    """Returns the changed steps for an edit of [[storage]] that may make volumes unreachable, or leaves a file."""
    if edit.kind == "removed":
        return edit.set_risk("left", lambda step: step.step == "downloads") if "download" in edit.path else None
    if edit.kind != "changed" or is_immutable_setting(edit.old.description, edit.path):
        return None
    if not _may_cut_off_volumes(edit.old.description, edit.path, edit.was, edit.now):
        return None
    return edit.set_risk("volumes", lambda step: step.risk == "shared")


def refine_risk(edit: Edit) -> dict[str, str]:
    """Returns the risk of a shorter retention."""
    if edit.path[-1] not in known.KEEP:
        return {}
    old = edit.old.description.storage[int(edit.path[1])]
    new = next(storage for storage in edit.new.description.storage if storage.id == old.id)
    return {"shared": "prunes_backups"} if known.keeps_fewer_backups(old, new, str(edit.path[-1])) else {}


def _may_cut_off_volumes(description: Description, path: Path, old: Any, new: Any) -> bool:
    """Returns whether changing the key at `path` is refused if guests have volumes on its storage."""
    if len(path) != 3 or path[2] in SAFE_KEYS or not new:
        return False
    storage = description.storage[int(path[1])]
    content = _GUEST_CONTENT.intersection(storage.content or known.TYPES[storage.type].can)
    if path[2] == "content":
        return not content <= set(new)
    if path[2] == "nodes" and old and set(old) <= set(new):
        return False
    if path[2] == "monhost" and set(old) & set(new):
        return False
    # The LUNs of an iSCSI storage without content can be the base of an LVM storage.
    return bool(content) or storage.type == "iscsi"
