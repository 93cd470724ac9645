"""Every option in Proxmox VE's API schema is a key, a secret, or an exception with a reason."""

from __future__ import annotations

from typing import Any

import pytest
from helpers import api_schema

from pvegen.describe.model.lookup import list_tables
from pvegen.pve import access, storage
from pvegen.pve.api_options import ApiOption, find_api_option, list_api_option_names, normalize_option_name
from pvegen.pve.collections import load_cluster_object_kinds
from pvegen.pve.options import load_options
from pvegen.pve.versions import parse_version

SCHEMA = api_schema.load_fixture("pve-9")
KEYS = {
    header.strip("[]"): {normalize_option_name(name): key for name, key in table.KEYS.items()}
    for header, table, _ in list_tables()
}
UNSUPPORTED_TYPES = {
    "sdn.zone": {"faucet"}, "sdn.controller": {"faucet"}, "sdn.ipam": {"pve"},
}  # fmt: skip
# Two obsolete values, and those whose further options are exceptions in api_options.toml.
UNSUPPORTED_CHOICES = [
    "backup.compress=1", "datacenter.console=applet", "node.zfs.raidlevel=draid", "node.zfs.raidlevel=draid2",
    "node.zfs.raidlevel=draid3", "realm.tfa.type=yubico",
]  # fmt: skip


def list_keys_by_type(table: str) -> dict[str, set[str]]:
    """Returns the keys that each type of a table accepts."""
    if table == "storage":
        common = {"content", "nodes", "disable", *storage.KEEP}
        return {name: {*common, *kind.needs, *kind.takes} for name, kind in storage.TYPES.items()}
    if table == "realm":
        return {name: {"comment", "default", *kind.needs, *kind.takes} for name, kind in access.REALMS.items()}
    collection = load_cluster_object_kinds()[table]
    return {
        name: set(map(normalize_option_name, collection.list_settings_for_object_type(name)))
        for name in collection.types
    }


def is_covered(table: str, name: str, keys: Any) -> bool:
    """Returns whether an option is one of these keys, or has an entry in api_options.toml."""
    option, _, part = name.partition(".")
    if part and (nested := f"{table}.{normalize_option_name(option)}") in KEYS:
        return is_covered(nested, part, KEYS[nested])
    if found := find_api_option(table, name):
        return all(key in keys for key in found.keys)
    if part and (found := find_api_option(table, option)):
        # A count of 0 stands for keep-all.
        parts = {normalize_option_name(name), normalize_option_name(part).replace("keep_all", "keep_last")}
        return not found.keys or bool(parts & set(found.keys))
    return normalize_option_name(name) in keys


def list_type_options(table: str, kind: str) -> list[str]:
    return SCHEMA[table]["types"][kind].replace("!", "").split()


@pytest.mark.parametrize("table", SCHEMA)
def test_every_option_is_a_key_a_secret_or_an_exception(table: str) -> None:
    names = set(SCHEMA[table]["options"])
    if types := SCHEMA[table].get("types"):
        supported = {name for kind in list_keys_by_type(table) for name in list_type_options(table, kind)}
        names -= {name for kind in types for name in list_type_options(table, kind)} - supported
    # The table implies the type, and the scripts choose the ID of a sync job.
    implied = {"type", "id"} if table == "realm" else {"type"}
    assert [name for name in sorted(names - implied) if not is_covered(table, name, KEYS[table])] == []


@pytest.mark.parametrize("table", api_schema.PLUGINS)
def test_each_type_accepts_all_its_options(table: str) -> None:
    keys_by_type = list_keys_by_type(table)
    assert SCHEMA[table]["types"].keys() - keys_by_type.keys() == UNSUPPORTED_TYPES.get(table, set())
    missing = [
        f"{kind}:{name}"
        for kind, keys in keys_by_type.items()
        for name in list_type_options(table, kind)
        if not is_covered(table, name, keys) and not find_api_option(table, f"{kind}:{name}")
    ]
    assert missing == []


@pytest.mark.parametrize("name", storage.TYPES)
def test_the_same_storage_options_are_fixed(name: str) -> None:
    kind = storage.TYPES[name]
    options = SCHEMA["storage"]["types"][name].split()
    fixed = {key for key in (*kind.needs, *kind.takes) if f"{storage.to_storage_option_name(key)}!" in options}
    # The scripts decide on the server of an ESXi storage by the node's version.
    assert fixed == ({"server"} if name == "esxi" else set(kind.fixed))


def test_each_choice_of_an_option_is_a_value_of_its_key() -> None:
    missing = [
        f"{table}.{name}={choice}"
        for table, schema in SCHEMA.items()
        for name, choices in schema["options"].items()
        if name != "type" and (key := KEYS[table].get(normalize_option_name(name)))
        for choice in filter(None, choices.split("|"))
        if "enum" in getattr(key.kind, "schema", {}) and choice not in key.kind.schema["enum"]
    ]
    assert missing == UNSUPPORTED_CHOICES


def test_no_exception_is_obsolete() -> None:
    for table, schema in SCHEMA.items():
        names = {normalize_option_name(one) for name in schema["options"] for one in (name, name.partition(".")[0])}
        assert {name.rpartition(":")[2] for name in list_api_option_names(table)} <= names, table
        assert not set(list_api_option_names(table)) & KEYS[table].keys(), table


def test_declared_options_have_the_real_names_choices_types_and_versions() -> None:
    older = api_schema.load_fixture("pve-8")
    for kind, options in load_options().items():
        table = "realm" if kind == "sync" else kind
        for key, option in options.items():
            name = f"{option.name}.{option.part}".rstrip(".")
            choices = SCHEMA[table]["options"][name]
            if choices:
                assert set(option.kind.removeprefix("numbers ").replace(" ", "|").split("|")) <= set(choices.split("|"))
            assert (name in older[table]["options"]) == (parse_version(option.since) < (9,)), key
            for one in option.types if kind != "sync" else ():
                assert option.name + "!" * (one in option.fixed) in SCHEMA[table]["types"][one].split(), (key, one)


def test_an_option_is_found_in_any_spelling() -> None:
    assert find_api_option("backup", "Fleecing") == ApiOption(("fleecing_enabled", "fleecing_storage"))
    assert find_api_option("realm", "client_key") == find_api_option("realm", "client-key") == ApiOption(is_secret=True)
    assert find_api_option("pool", "vms").reason
    assert find_api_option("backup", "ionice") is find_api_option("network", "vms") is None
