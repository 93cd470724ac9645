"""Loads collections.toml, which describes the cluster-wide objects that Proxmox VE stores in section config files.

A collection is one kind of object, such as "ha.rule". A parameter `table` is one described object, such as one
[[ha.rule]]. A section config file has a header "TYPE: ID" for each object, followed by the object's options.
"""

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from typing import Any, NamedTuple

from pvegen.pve.versions import parse_version
from pvegen.pve.webhooks import decode_base64_text, encode_body, encode_header
from pvegen.support.cache import parse_toml_cached


class Key(NamedTuple):
    """One setting of a Proxmox VE object."""

    kind: str  # as written, such as "list node"
    item_kind: str  # the kind of each single value, such as "node"
    is_repeated: bool  # whether Proxmox VE takes the option once for each value
    example: str
    doc: str
    is_needed: bool
    since: str  # the first version that has it
    until: str  # the first version without it, or ""


class Secret(NamedTuple):
    """The password or token of an object, for which a script's `secret` command prompts."""

    option: str
    is_optional: bool = False
    only_with_key: str = ""  # it is needed only if the description sets this key
    is_named_by_templates: bool = False  # a webhook's templates refer to secrets by names of the user's choice


class ObjectType(NamedTuple):
    """What one value of the key `type` adds to a collection, such as "vlan" to the SDN zones."""

    needs: Sequence[str] = ()  # required keys
    takes: Sequence[str] = ()  # optional keys
    since: str = ""  # the first version that has the type, if that is later than the collection's
    keys_since: Mapping[str, str] = {}  # the keys that this type got later than the other types, with that version
    prompted_secret: Secret | None = None

    @property
    def keys(self) -> set[str]:
        return {*self.needs, *self.takes}


class Collection(NamedTuple):
    """One kind of cluster-wide Proxmox VE object, such as HA rules."""

    name: str  # its table in a description, such as "ha.rule"
    doc: str  # the text for the reference
    path: str  # the API path
    file: str  # the configuration file, relative to /etc/pve
    id: str  # the key that identifies an object
    keys: dict[str, Key]

    since: str  # the first version that has it
    until: str = ""  # the first version without it
    replacement: str = ""  # what to describe from then on

    # A section of the file starts with "TYPE: ID". One of these fields gives the TYPE.
    type: str = ""  # the same for all objects
    types: Mapping[str, ObjectType] = {}  # chosen by the key `type`
    is_type_in_id: bool = False  # the part before the colon, as in vm:100

    # The requirements of the API.
    is_id_in_create_path: bool = False
    create_needs_type: bool = False  # also true for any collection with `types`
    update_needs_type: bool = False
    update_needs_all_keys: bool = False  # otherwise Proxmox VE rejects the update, or drops the other keys
    update_needs_all_keys_before: str = ""  # the same, but only before this version

    member_keys: tuple[str, ...] = ()  # keys that name nodes which must already be cluster members
    needs_one_of: tuple[str, ...] = ()  # keys of which at least one is required
    fixed: tuple[str, ...] = ()  # keys that cannot be changed later
    refers: Mapping[str, str] = {}  # maps a key to the table whose objects it names
    built_in: tuple[str, ...] = ()  # objects that exist without a section
    secret_options: tuple[str, ...] = ()  # options that a description must not contain
    prompted_secret: Secret | None = None

    @property
    def group(self) -> str:
        """The first part of the name, such as "ha" for "ha.rule". The script step for these objects has this name."""
        return self.name.partition(".")[0]

    def get_object_type(self, type_name: str) -> ObjectType:
        """Return what a type adds to the collection. An unknown type adds nothing."""
        return self.types.get(type_name, ObjectType())

    def list_settings_for_object_type(self, type_name: str) -> set[str]:
        """Return the settings that are valid for objects of one type, such as SDN zones of type "vlan"."""
        type_specific_keys = {*object_type.keys for object_type in self.types.values()}
        common_keys = self.keys.keys() - type_specific_keys
        return common_keys | self.get_object_type(type_name).keys

    def get_min_version(self, table: Any) -> str:
        """Return the first Proxmox VE version that supports an object's type and all of its specified settings."""
        type_name = get_section_type(self, table)
        versions = [self.since, self.get_object_type(type_name).since]
        versions += [self.get_key_min_version(type_name, key) for key in table.list_explicit_keys() if key in self.keys]
        return max(versions, key=parse_version)

    def get_key_min_version(self, type_name: str, key: str) -> str:
        """Return the first Proxmox VE version in which objects of one type have this setting."""
        return self.get_object_type(type_name).keys_since.get(key, self.keys[key].since)

    @property
    def is_indivisible(self) -> bool:
        """Whether any option can change the meaning of the others, so that `import` cannot leave one out."""
        return self.name == "ha.rule" or self.group == "sdn"


@cache
def load_cluster_object_kinds() -> dict[str, Collection]:
    """Return the kinds of Proxmox VE object that collections.toml defines, by table name such as "ha.rule"."""
    with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "collections.toml"), "rb") as file:
        tables = parse_toml_cached("collections", file.read())
    return {collection.name: collection for collection in _parse_collections("", tables)}


def _parse_collections(name: str, table: dict[str, Any]) -> Iterator[Collection]:
    """Yield the collection that a table of collections.toml defines, or those of a group such as [ha]."""
    is_group = "path" not in table
    if is_group:
        for inner_name, inner_table in table.items():
            yield from _parse_collections(f"{name}.{inner_name}".lstrip("."), inner_table)
        return

    fields = _parse_fields(table)
    fields["keys"] = {key: _parse_key(words, table["since"]) for key, words in table["keys"].items()}
    if "types" in table:
        fields["types"] = {type_name: ObjectType(**_parse_fields(own)) for type_name, own in table["types"].items()}
        fields["create_needs_type"] = True
    yield Collection(name, **fields)


def _parse_fields(table: dict[str, Any]) -> dict[str, Any]:
    fields = {name: tuple(value) if isinstance(value, list) else value for name, value in table.items()}
    if "prompted_secret" in table:
        fields["prompted_secret"] = Secret(**table["prompted_secret"])
    return fields


def _parse_key(words: list[str], collection_since: str) -> Key:
    """Parse a key's definition: [KIND, EXAMPLE, DOC], optionally followed by "required", SINCE and UNTIL."""
    kind, example, doc, *details = words
    versions = [word for word in details if word != "required"]
    return Key(
        kind=kind,
        item_kind=kind.removeprefix("list ").removeprefix("many "),
        is_repeated=kind.startswith("many "),
        example=example,
        doc=doc,
        is_needed="required" in details,
        since=versions[0] if versions else collection_since,
        until=versions[1] if len(versions) > 1 else "",
    )


def find_prompted_secret(collection: Collection, table: Any) -> Secret | None:
    """Return the secret of a described object, if it has one that the `secret` command can set."""
    object_type = collection.get_object_type(get_section_type(collection, table))
    secret = object_type.prompted_secret or collection.prompted_secret
    if secret is None:
        return None
    if secret.only_with_key and getattr(table, secret.only_with_key) is None:
        return None
    if secret.is_named_by_templates and len(_list_webhook_secrets(table)) != 1:
        return None
    return secret


def format_secret_argument(collection: Collection, table: Any) -> str:
    """Return an object's secret as the shell code takes it: "", OPTION, OPTION? if it is optional, or OPTION=NAME."""
    secret = find_prompted_secret(collection, table)
    if secret is None:
        return ""
    if secret.is_named_by_templates:
        return f"{secret.option}={_list_webhook_secrets(table)[0]}"
    return f"{secret.option}?" if secret.is_optional else secret.option


def list_manual_secrets(collection: Collection, table: Any) -> list[str]:
    """Return the secrets of a webhook that has several, which the `secret` command cannot set."""
    if collection.prompted_secret is None or not collection.prompted_secret.is_named_by_templates:
        return []
    names = _list_webhook_secrets(table)
    return names if len(names) > 1 else []


def _list_webhook_secrets(table: Any) -> list[str]:
    """Return the names of the secrets that a webhook's URL, headers and body refer to."""
    header_parts = (part for header in table.header or () for part in encode_header(header).split(","))
    encoded = [part.removeprefix("value=") for part in header_parts if part.startswith("value=")]
    texts = [table.url or "", *(decode_base64_text(text) or "" for text in [encode_body(table.body or ""), *encoded])]
    # Finds the name "token" in "{{ secrets.token }}" and in "{{ url-encode secrets.token }}".
    pattern = r"\{\{~?\s*(?:(?:url-encode|escape|json)\s+)?secrets\.([\w.-]+?)\s*~?\}\}"
    return sorted({*re.findall(pattern, text) for text in texts})


def format_object_location(collection: Collection, table: Any, description: Any) -> str:
    """Return "FILE/ID" for an object in the description: its Proxmox VE configuration file and its section ID there."""
    return format_object_location_by_name(collection, get_object_name(collection, table, description))


def format_object_location_by_name(collection: Collection, name: str) -> str:
    """Return "FILE/ID" for the Proxmox VE object with this name: its configuration file and its section ID there."""
    return f"{collection.file}/{name.partition(':')[2] if collection.is_type_in_id else name}"


def list_object_kinds_with_prefix(name: str) -> list[Collection]:
    """Return the kinds of Proxmox VE object that match a name such as "ha.rule" or a prefix such as "ha"."""
    return [
        collection
        for collection in load_cluster_object_kinds().values()
        if f"{collection.name}.".startswith(f"{name}.")
    ]


def get_object_name(collection: Collection, table: Any, description: Any) -> str:
    """Return the ID that Proxmox VE uses for a described object. An SDN subnet's ID combines its zone and network."""
    name = str(getattr(table, collection.id))
    if collection.type != "subnet":
        return name
    zone = next((vnet.zone for vnet in description.sdn.vnet if vnet.vnet == table.vnet), "")
    return f"{zone}-{name.replace('/', '-')}"


def get_section_type(collection: Collection, table: Any) -> str:
    """Return the type of an object's section in its configuration file."""
    if collection.is_type_in_id:
        return str(getattr(table, collection.id)).partition(":")[0]
    return collection.type or str(table.type)


def list_described_objects(description: Any, name: str) -> tuple[Any, ...]:
    """Return the objects of one kind, such as "ha.rule", that a cluster description defines."""
    found = description
    for part in name.split("."):
        found = getattr(found, part)
    return tuple(found)
