"""Finds the items that a change of the description adds to a list or a map, or removes from it."""

from collections.abc import Sequence
from typing import Any, NamedTuple

from pvegen.tables.accounts.key_uses import abbreviate_key

_KEY_LISTS = ("root_keys", "keys", "signers")
# The lists whose order is known to mean nothing, by the names of their keys.
_UNORDERED = {
    *_KEY_LISTS, "accepted_warnings", "allow", "blacklist", "cidr", "content", "days", "deny", "except", "exclude",
    "groups", "guests", "harmless_values", "imported", "install", "mailto", "management", "nodes", "privileges",
    "read_only", "remove", "roles", "ssh_host_keys", "storages", "tables", "tokens", "unset", "users",
}  # fmt: skip
# A command is one value, although it is written as a list of words.
_COMMANDS = ("run", "validate")


class ListChange(NamedTuple):
    """The difference between two lists. `order` is the whole new list if its order has changed, and may matter."""

    removed: list[Any]
    added: list[Any]
    order: list[Any]


def find_list_change(key: str, old: Any, new: Any) -> ListChange | None:
    """Returns the difference of two plain values of the key at this dotted path, or None unless both are lists."""
    name = key.rpartition(".")[2]
    if not isinstance(old, list) or not isinstance(new, list) or name in _COMMANDS:
        return None
    old_items, new_items = set(old), set(new)
    removed = [item for item in old if item not in new_items]
    added = [item for item in new if item not in old_items]
    kept = [item for item in old if item in new_items]
    is_reordered = name not in _UNORDERED and new != kept + added
    return ListChange(abbreviate_items(key, removed), abbreviate_items(key, added), new if is_reordered else [])


def abbreviate_items(key: str, items: Sequence[Any]) -> list[Any]:
    """Returns the items of the list at this dotted path as a review shows them."""
    is_key_list = key.rpartition(".")[2] in _KEY_LISTS
    return [abbreviate_key(item) for item in items] if is_key_list else list(items)


def list_changed_entries(old: Any, new: Any) -> list[tuple[str, Any, Any]]:
    """Returns (name, old value, new value) for each entry in which two plain values differ, if they are maps."""
    if not isinstance(old, dict) and not isinstance(new, dict):
        return []
    old, new = old or {}, new or {}
    return [(name, old.get(name), new.get(name)) for name in old | new if old.get(name) != new.get(name)]


def is_reordered_map(old: Any, new: Any) -> bool:
    """Returns whether two plain values are maps whose common entries have another order."""
    if not isinstance(old, dict) or not isinstance(new, dict):
        return False
    return [name for name in old if name in new] != [name for name in new if name in old]
