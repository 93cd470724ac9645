"""The risk that a change to a storage makes the volumes of guests unreachable."""

from __future__ import annotations

from typing import Any

from pvegen.describe.document.source import Path
from pvegen.describe.model.description import Description
from pvegen.pve import storage as known

# The keys that `is_storage_change_safe` in the chapter storage-volumes always accepts, and one that is not an option.
SAFE_KEYS = (
    *known.KEEP, "sparse", "blocksize", "nocow", "saferemove", "data_pool", "shared", "krbd", "fuse", "options",
    "smbversion", "port", "fingerprint", "keyring",
)  # fmt: skip
_GUEST_CONTENT = {"images", "rootdir", "iso", "snippets"}


def may_cut_off_volumes(description: Description, path: Path, old: Any, new: Any) -> bool:
    """Returns whether changing the key at `path` is refused if guests have volumes on its storage."""
    if path[0] != "storage" or len(path) != 3 or path[2] in SAFE_KEYS or not new:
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
