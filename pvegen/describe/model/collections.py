"""The description's tables for what is data: `pvegen/pve/collections.toml` has their keys."""

from __future__ import annotations

from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model import kinds_cluster as own
from pvegen.describe.model.declarations import REQUIRED, Key, Table, declare_key, declare_table_array
from pvegen.describe.model.declarations import declare_table as inner
from pvegen.describe.model.kinds import Kind, ListOf
from pvegen.pve.collections import Collection, load_collections

_KINDS = {
    "boolean": kinds.BOOLEAN, "text": own.TEXT, "line": own.LINE, "word": own.WORD, "id": own.CONFIG_ID,
    "node": kinds.NODE_NAME, "server": kinds.SERVER, "mail": own.MAIL, "user": own.USER_NAME, "guest": own.GUEST,
    "node:priority": own.NODE_PRIORITY, "replication": own.REPLICATION,
    "short": own.SHORT, "path": own.STORAGE_PATH, "pattern": own.DIRECTORY, "fingerprint": kinds.FINGERPRINT,
    "mac": kinds.MAC, "network": kinds.NETWORK,
}  # fmt: skip


def _resolve_kind_name(text: str) -> Kind | ListOf:
    """What collections.toml calls a kind."""
    first, _, rest = text.partition(" ")
    if first in ("list", "many"):
        item = _resolve_kind_name(rest)
        assert isinstance(item, Kind)
        return ListOf(item, at_least=1)
    if first == "number":
        low, high = map(int, rest.split())
        return kinds.make_integer_kind(low, high)
    return _KINDS[text] if text in _KINDS else kinds.make_choice_kind(*text.split("|"))


def _build_collection_keys(one: Collection) -> dict[str, Key]:
    """The keys of an object's table: its name, its type, and the others."""
    lands = f"`/etc/pve/{one.file}`: "
    found = {}
    for name, known in one.keys.items():
        needed = known.is_needed or name == one.id
        where = f"{lands}`{'<type>: <' + name + '>' if name == one.id else name}`"
        found[name] = declare_key(
            _resolve_kind_name(known.kind),
            known.doc,
            where,
            known.example,
            default=REQUIRED if needed else None,
            unmanaged=not needed,
        )
        if name == one.id and one.types:
            example = f'"{next(iter(one.types))}"'
            found["type"] = Key(
                kinds.make_choice_kind(*one.types), REQUIRED, "Its type.", f"{lands}`<type>: <{name}>`", example
            )
    return found


def _build_collection_table(one: Collection) -> type[Table]:
    return type(
        one.name.title().replace(".", ""),
        (Table,),
        {"__doc__": one.doc, "SECRETS": one.secret, **_build_collection_keys(one)},
    )


def declare_collection_key(name: str, doc: str = "") -> Any:
    """Declare the key of the description that holds a collection, or all below one name."""
    every = load_collections()
    if name in every:
        return declare_table_array(_build_collection_table(every[name]), every[name].doc)
    below = {
        one.name.partition(".")[2]: declare_table_array(_build_collection_table(one), one.doc)
        for one in every.values()
        if one.group == name
    }
    return inner(type(name.title(), (Table,), {"__doc__": doc, **below}), doc)
