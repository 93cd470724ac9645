"""Template values for the objects that `pve/collections.toml` defines. Each group of collections becomes one step.

A collection is one kind of object, such as "ha.rule", and "ha" is its group. A `table` is one described object. In
the template values, a "thing" is an object, named "FILE/ID" by its file in /etc/pve.
"""

import re
from collections.abc import Iterator
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.pve.collections import (
    Collection,
    find_prompted_secret,
    format_object_location,
    format_object_location_by_name,
    format_secret_argument,
    get_object_name,
    get_section_type,
    list_described_objects,
    list_manual_secrets,
    list_object_kinds_with_prefix,
    load_cluster_object_kinds,
)
from pvegen.pve.text import encode_pve_text, escape_non_ascii
from pvegen.pve.unset import format_unset_words
from pvegen.pve.versions import get_min_version_to_check_on_node, get_version_range, parse_version, target_lacks_feature
from pvegen.pve.webhooks import encode_body, encode_header
from pvegen.script import Step
from pvegen.tables.collections.plan_ha import list_placements, list_required_services
from pvegen.targets import Target

# The shell functions for objects that refer to guests. They take the arguments of `want_after`.
_GUEST_FUNCTIONS = {"ha.resource": "want_ha_resource", "ha.rule": "want_ha_rule", "replication": "want_replication"}
# A missing guest or HA resource does not stop the script. The functions above skip whatever depends on it.
_GUEST_PREREQUISITES = ("guest/", "ha/resources.cfg/")


def plan_cluster_object_steps(view: View, target: Target, node: NodeView) -> Iterator[Step]:
    """Yield the steps that set up objects such as HA rules and SDN zones."""
    for name in dict.fromkeys(collection.group for collection in load_cluster_object_kinds().values()):
        # The ACME plugins share their step with the accounts; see tables/acme/plan.py.
        kinds = list_object_kinds_with_prefix(name)
        if name != "acme" and any(list_described_objects(view.description, collection.name) for collection in kinds):
            values = plan_object_group(name, view, target)
            if name == "ha":
                values["ha_services"] = list_required_services(view, node)
                values["placements"] = list(list_placements(view))
            if name == "mapping":
                values["directories"] = list(_list_mapped_directories(view, node))
            if name == "sdn":
                values["vnets"] = [f"{vnet.zone}/{vnet.vnet}" for vnet in view.description.sdn.vnet]
            yield Step(name=name, snippet=name, values=values)
            if name == "sdn":
                yield Step(name="sdn-running", snippet="sdn_running", values={"maker": view.nodes[0].name})


def _list_mapped_directories(view: View, node: NodeView) -> Iterator[dict[str, str]]:
    """Yield this node's directories. A guest does not start without its own (assert_valid in PVE::Mapping::Dir)."""
    for mapping in list_described_objects(view.description, "mapping.dir"):
        for entry in mapping.map:
            parts = dict(part.partition("=")[::2] for part in str(entry).split(","))
            if parts.get("node") == node.name and "path" in parts:
                yield {"object": f"mapping/{mapping.id}", "path": parts["path"]}


def plan_object_group(name: str, view: View, target: Target) -> dict[str, Any]:
    """Return the values of `objects.fragment.sh` for one group of collections, such as "ha".

    `maker` is the node that applies them for the whole cluster, and `there` lists what must exist already.
    """
    collections = list_object_kinds_with_prefix(name)
    objects, min_versions = [], []
    prerequisites: set[str] = set()
    servers: list[dict[str, Any]] = []
    for collection in collections:
        for table in list_described_objects(view.description, collection.name):
            objects.append(_build_cluster_object_arguments(collection, table, view, target))
            prerequisites.update(_list_external_prerequisites(collection, table, view))
            servers += _list_required_servers(collection, table, view.description)
            since = get_min_version_to_check_on_node(target, collection.get_min_version(table))
            if since:
                min_versions.append({"what": f"{collection.name} {getattr(table, collection.id)}", "since": since})

    supported_files = {kind.file for kind in collections if not target_lacks_feature(target, kind.since, kind.until)}
    return {
        "maker": view.nodes[0].name,
        "needs": min_versions,
        "there": sorted(required for required in prerequisites if not required.startswith(_GUEST_PREREQUISITES)),
        "servers": servers,
        "things": objects,
        "packages": _list_required_packages(name, view, target) if objects else [],
        "files": sorted(supported_files),
    }


def list_objects_with_secrets(view: View, _: NodeView) -> Iterator[str]:
    """Yield the names by which the script's `secret` command knows the objects with a password or token."""
    for collection in load_cluster_object_kinds().values():
        tables = list_described_objects(view.description, collection.name)
        yield from (
            format_object_location(collection, table, view.description)
            for table in tables
            if find_prompted_secret(collection, table)
        )


def _list_required_packages(group: str, view: View, target: Target) -> list[str]:
    """Return the packages that the described SDN needs, but that may not be installed.

    SDN is a separate package on ALT, and on Debian before Proxmox VE 8.1. dnsmasq and FRR are only suggested packages.
    Without dnsmasq, a network reload stops halfway (PVE::Network::SDN::Dhcp::Dnsmasq, before_regenerate).
    """
    if group != "sdn":
        return []

    is_rpm = target.release["package_manager"] == "rpm"
    oldest_version, _ = get_version_range(target)
    packages = []
    if is_rpm:
        packages.append("pve-network")
    elif oldest_version < (8, 1):
        packages.append("libpve-network-perl")

    zones = list_described_objects(view.description, "sdn.zone")
    if any(zone.dhcp for zone in zones):
        packages.append("dnsmasq")
    if list_described_objects(view.description, "sdn.controller") or any(zone.route for zone in zones):
        packages.append("frr" if is_rpm else "frr-pythontools")
    return packages


def _build_cluster_object_arguments(collection: Collection, table: Any, view: View, target: Target) -> dict[str, Any]:
    """Return the arguments for the shell function `want_thing`, which creates or updates one Proxmox VE object."""
    create_command, update_command = _format_api_commands(collection, table, view)
    return {
        "thing": format_object_location(collection, table, view.description),
        "secret": format_secret_argument(collection, table),
        "manual_secrets": list_manual_secrets(collection, table),
        "function": _GUEST_FUNCTIONS.get(collection.name, "want_after"),
        "after": list(dict.fromkeys(_list_dependencies(collection, table, view))),
        "create": create_command,
        "change": update_command,
        "words": _list_option_words(collection, table, target),
    }


def _format_api_commands(collection: Collection, table: Any, view: View) -> tuple[str, str]:
    """Return the commands that create and update an object, without its options."""
    name = get_object_name(collection, table, view.description)
    path = collection.path.format(vnet=getattr(table, "vnet", ""))
    type_option = f" --type {get_section_type(collection, table)}"

    update_command = f"pvesh set {path}/{name}"
    if collection.update_needs_type:
        update_command += type_option
    if name in collection.built_in:
        return update_command, update_command

    if collection.is_id_in_create_path:
        create_command = f"pvesh create {path}/{name}"
    else:
        create_command = f"pvesh create {path} --{collection.id} {getattr(table, collection.id)}"
    if collection.create_needs_type:
        create_command += type_option
    return create_command, update_command


def _list_option_words(collection: Collection, table: Any, target: Target) -> list[str]:
    """Return an object's options as `want_thing` takes them: [FIXED-OPTION... --] [whole PATH-KEY...] OPTION...

    An option is KEY=VALUE. A fixed one cannot be changed after the object is created. The word "whole" makes an update
    pass all existing options again, except the PATH-KEYs, which are already in the API path.
    """
    # Keys that are part of the API path are not passed as options.
    path_keys = [key for key in collection.keys if f"{{{key}}}" in collection.path]
    option_keys = [key for key in _list_specified_option_names(collection, table) if key not in path_keys]

    words = []
    # Several types may share one file, and therefore one namespace.
    files = [other.file for other in load_cluster_object_kinds().values()]
    if collection.types or files.count(collection.file) > 1:
        words.append(f"type={get_section_type(collection, table)}")
    for key in collection.fixed:
        if key in option_keys:
            words += _format_option_arguments(collection, key, getattr(table, key))
    if words:
        words.append("--")

    if _must_update_all_keys(collection, target):
        words += ["whole", *path_keys]
    for key in option_keys:
        if key not in collection.fixed:
            words += _format_option_arguments(collection, key, getattr(table, key))
    return words + format_unset_words(collection.name, table)


def _must_update_all_keys(collection: Collection, target: Target) -> bool:
    if collection.update_needs_all_keys_before:
        oldest_version = get_version_range(target)[0]
        return oldest_version < parse_version(collection.update_needs_all_keys_before)
    return collection.update_needs_all_keys


def _list_specified_option_names(collection: Collection, table: Any) -> list[str]:
    """Return the names of the settings that the description specifies for an object, except its name and type."""
    return [key for key in table.list_explicit_keys() if key in collection.keys and key != collection.id]


def _format_option_arguments(collection: Collection, key: str, value: Any) -> Iterator[str]:
    """Yield a Proxmox VE option as KEY=VALUE. An option that can repeat is yielded once for each of its values."""
    if collection.type == "webhook" and key == "header":
        yield from (f"header={encode_header(header)}" for header in value)
    elif collection.type == "webhook" and key == "body":
        yield f"body={encode_body(value)}"
    elif collection.keys[key].is_repeated:
        yield from (f"{key}={escape_non_ascii(str(item))}" for item in value)
    elif isinstance(value, tuple):
        items = [str(item) for item in value]
        if collection.keys[key].item_kind == "node:priority":
            # Priority 0 is the default, which Proxmox VE omits (PVE::HA::Rules::NodeAffinity, encode_plugin_value).
            items = [item.removesuffix(":0") for item in items]
        yield f"{key}={','.join(sorted(items))}"
    elif isinstance(value, bool):
        yield f"{key}={int(value)}"
    elif key in ("comment", "description"):
        yield f"{key}={encode_pve_text(value)}"
    else:
        yield f"{key}={escape_non_ascii(str(value))}"


# ------------------------------------------------------------ dependencies


def _get_setting_as_string_list(table: Any, key: str) -> list[str]:
    """Return the value of an object's setting as a list of strings, or [] if the setting is not specified."""
    value = getattr(table, key)
    if isinstance(value, tuple):
        return [str(item) for item in value]
    return [] if value is None else [str(value)]


def _list_referenced_objects(
    collection: Collection, table: Any, description: Any
) -> Iterator[tuple[Collection, str, Any]]:
    """Yield (kind, name, table) for each Proxmox VE object that this object refers to.

    The table is None if the description does not define the referenced object.
    """
    for key, refers in collection.refers.items():
        candidates = list_object_kinds_with_prefix(refers)
        for name in _get_setting_as_string_list(table, key):
            is_built_in = is_described = False
            for other in candidates:
                if name in other.built_in:
                    is_built_in = True
                    continue
                for other_table in list_described_objects(description, other.name):
                    if getattr(other_table, other.id) == name:
                        is_described = True
                        yield other, name, other_table
            if not is_built_in and not is_described:
                yield candidates[0], name, None


def _list_external_prerequisites(collection: Collection, table: Any, view: View) -> Iterator[str]:
    """Yield the guests, objects and paths that must already exist for this object, because no script creates them."""
    for key, definition in collection.keys.items():
        names = _get_setting_as_string_list(table, key)
        if definition.kind == "replication":  # such as "100-0"
            yield from (f"guest/{name.partition('-')[0]}" for name in names)
        elif definition.item_kind == "guest":  # such as "vm:100"
            yield from (f"guest/{name.partition(':')[2]}" for name in names)
    yield from (
        format_object_location_by_name(other, name)
        for other, name, other_table in _list_referenced_objects(collection, table, view.description)
        if other_table is None
    )

    if collection.name == "mapping.dir":
        # Only the paths of the node that creates the mapping are checked (PVE::Mapping::Dir, assert_valid_map_list).
        parts = [dict(re.findall(r"(\w+)=([^,]*)", item)) for item in table.map]
        yield from (part["path"] for part in parts if part.get("node") == view.nodes[0].name and "path" in part)


def _list_dependencies(collection: Collection, table: Any, view: View) -> Iterator[str]:
    """Yield the things that must exist before a Proxmox VE object, such as an HA rule, can be created.

    These are guests, nodes that join the cluster later, and referenced objects that still need a password or token.
    """
    for prerequisite in _list_external_prerequisites(collection, table, view):
        is_path = prerequisite.startswith("/")
        if not is_path:
            yield prerequisite

    for key in collection.member_keys:
        nodes = (name.partition(":")[0] for name in _get_setting_as_string_list(table, key))
        yield from (f"node/{name}" for name in nodes if name != view.nodes[0].name)

    for other, _, other_table in _list_referenced_objects(collection, table, view.description):
        if other_table is not None:
            secret = find_prompted_secret(other, other_table)
            if secret and not secret.is_optional:
                yield format_object_location(other, other_table, view.description)
            yield from _list_dependencies(other, other_table, view)


def _list_required_servers(collection: Collection, table: Any, description: Any) -> Iterator[dict[str, Any]]:
    """Yield the server that Proxmox VE test-connects to before it saves the object, if there is one."""
    if collection.name != "metrics.server" or table.disable:
        return
    if {table.proto, table.influxdbproto} & {"tcp", "http", "https"} or table.type == "opentelemetry":
        yield {
            "thing": format_object_location(collection, table, description),
            "server": table.server,
            "port": table.port,
        }
