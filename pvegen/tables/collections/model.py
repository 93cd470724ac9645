"""Builds description tables from the collections declared in `pvegen/pve/collections.toml`.

A collection is one kind of object, such as "sdn.zone". Its class is created at run time, and has the same attributes
as a handwritten subclass of `Table`.
"""

from typing import Any

from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import REQUIRED, Key, Table, declare_table_array, declare_toml_key
from pvegen.describe.model.declarations import declare_table as inner
from pvegen.describe.model.named_kinds import resolve_kind
from pvegen.describe.model.options import declare_unset
from pvegen.pve.collections import Collection, load_cluster_object_kinds


def _declare_cluster_object_keys(collection: Collection) -> dict[str, Key]:
    """Declare the TOML keys for one kind of Proxmox VE object, such as an SDN zone.

    They include `type` if the object comes in several types.
    """
    keys = {}
    for name, definition in collection.keys.items():
        is_id = name == collection.id
        is_required = definition.is_needed or is_id
        # The reference shows where the value is stored. The type and the ID form the header of the object's section.
        stored_as = f"<type>: <{name}>" if is_id else name
        destination = f"`/etc/pve/{collection.file}`: `{stored_as}`"
        keys[name] = declare_toml_key(
            resolve_kind(definition.kind),
            definition.doc,
            applied_to=destination,
            example=definition.example,
            default=REQUIRED if is_required else None,
            unmanaged=not is_required,
        )

        if is_id and collection.types:
            types = list(collection.types)
            example = f'"{types[0]}"'
            keys["type"] = Key(kinds.make_enum_value_type(*types), REQUIRED, "The type.", destination, example)

    optional = [name for name in collection.keys if keys[name].is_unmanaged_if_omitted]
    example = next((name for name in ("comment", "mtu", "loopback") if name in optional), optional[-1])
    keys["unset"] = declare_unset(example, f"`/etc/pve/{collection.file}`: ")
    return keys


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

    attributes: dict[str, Any] = {"__doc__": doc}
    for collection in collections.values():
        if collection.group == name:
            key = collection.name.removeprefix(f"{name}.")
            attributes[key] = declare_table_array(_build_cluster_object_table_class(collection), collection.doc)
    group_class = type(name.title(), (Table,), attributes)
    return inner(group_class, doc)
