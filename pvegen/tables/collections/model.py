"""Builds description tables from the collections declared in `pvegen/pve/collections.toml`."""

from __future__ import annotations

from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import REQUIRED, Key, Table, declare_table_array, declare_toml_key
from pvegen.describe.model.declarations import declare_table as inner
from pvegen.describe.model.named_kinds import resolve_kind
from pvegen.pve.collections import Collection, load_cluster_object_kinds


def _declare_cluster_object_keys(collection: Collection) -> dict[str, Key]:
    """Declare the TOML keys for one kind of Proxmox VE object, such as an SDN zone.

    They include `type` if the object comes in several types.
    """
    lands = f"`/etc/pve/{collection.file}`: "
    found = {}
    for name, known in collection.keys.items():
        needed = known.is_needed or name == collection.id
        where = f"{lands}`{'<type>: <' + name + '>' if name == collection.id else name}`"
        found[name] = declare_toml_key(
            resolve_kind(known.kind),
            known.doc,
            where,
            known.example,
            default=REQUIRED if needed else None,
            unmanaged=not needed,
        )
        if name == collection.id and collection.types:
            example = f'"{next(iter(collection.types))}"'
            found["type"] = Key(
                kinds.make_enum_value_type(*collection.types),
                REQUIRED,
                "The type.",
                f"{lands}`<type>: <{name}>`",
                example,
            )
    return found


def _build_cluster_object_table_class(collection: Collection) -> type[Table]:
    return type(
        collection.name.title().replace(".", ""),
        (Table,),
        {
            "__doc__": collection.doc,
            "SECRETS": collection.secret_options,
            "ID_KEY": collection.id,
            **_declare_cluster_object_keys(collection),
        },
    )


def declare_cluster_object_tables(name: str, doc: str = "") -> Any:
    """Declare the TOML key that holds one kind of Proxmox VE object from collections.toml.

    A common prefix, such as "sdn", declares a key that holds all kinds with that prefix.
    """
    collections = load_cluster_object_kinds()
    if name in collections:
        return declare_table_array(_build_cluster_object_table_class(collections[name]), collections[name].doc)
    below = {
        collection.name.partition(".")[2]: declare_table_array(
            _build_cluster_object_table_class(collection), collection.doc
        )
        for collection in collections.values()
        if collection.group == name
    }
    return inner(type(name.title(), (Table,), {"__doc__": doc, **below}), doc)
