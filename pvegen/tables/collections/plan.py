"""Template values for the objects that `pve/collections.toml` defines. Each group of collections becomes one step."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.pve.collections import (
    Collection,
    format_object_location,
    format_object_location_by_name,
    get_object_name,
    get_secret_option,
    get_section_type,
    list_described_objects,
    list_manual_secrets,
    list_object_kinds_with_prefix,
    load_cluster_object_kinds,
)
from pvegen.pve.text import encode_pve_text, escape_non_ascii
from pvegen.pve.versions import get_min_version_to_check_on_node, get_version_range, parse_version, target_lacks_feature
from pvegen.script import Step
from pvegen.tables.collections.plan_ha import list_placements, list_required_services
from pvegen.targets import Target

# The shell functions for objects that refer to guests. They take the arguments of `want_after`.
_GUEST_FUNCTIONS = {"ha.resource": "want_ha_resource", "ha.rule": "want_ha_rule", "replication": "want_replication"}
# A missing prerequisite of these kinds refuses no run: those functions leave out whatever needs it.
_GUEST_PREREQUISITES = ("guest/", "ha/resources.cfg/")


def plan_cluster_object_steps(view: View, target: Target, node: NodeView) -> Iterator[Step]:
    """Yield the steps that set up objects such as HA rules and SDN zones."""
    for name in dict.fromkeys(one.group for one in load_cluster_object_kinds().values()):
        # The ACME plugins share their step with the accounts; see tables/acme/plan.py.
        kinds = list_object_kinds_with_prefix(name)
        if name != "acme" and any(list_described_objects(view.description, one.name) for one in kinds):
            values = plan_object_group(name, view, target)
            if name == "ha":
                values["ha_services"] = list_required_services(view, node)
                values["placements"] = list(list_placements(view))
            yield Step(name, name, values)
            if name == "sdn":
                yield Step("sdn-running", "sdn_running", {"maker": view.nodes[0].name})


def plan_object_group(name: str, view: View, target: Target) -> dict[str, Any]:
    """Return the values of `objects.fragment.sh` for one group of collections, such as "ha"."""
    group = list_object_kinds_with_prefix(name)
    found = [(one, table) for one in group for table in list_described_objects(view.description, one.name)]
    prerequisites = {what for one, table in found for what in _list_external_prerequisites(one, table, view)}
    return {
        "maker": view.nodes[0].name,
        "needs": [
            {"what": f"{one.name} {getattr(table, one.id)}", "since": since}
            for one, table in found
            if (since := get_min_version_to_check_on_node(target, one.get_min_version(table)))
        ],
        "there": sorted(what for what in prerequisites if not what.startswith(_GUEST_PREREQUISITES)),
        "servers": [server for one, table in found for server in _list_required_servers(one, table, view.description)],
        "things": [_build_cluster_object_arguments(one, table, view, target) for one, table in found],
        "packages": _list_required_packages(name, view, target) if found else [],
        "files": sorted({one.file for one in group if not target_lacks_feature(target, one.since, one.until[0])}),
    }


def list_objects_with_secrets(view: View, _: NodeView) -> Iterator[str]:
    """Yield the names by which the script's `secret` command knows the objects with a password or token."""
    for one in load_cluster_object_kinds().values():
        tables = list_described_objects(view.description, one.name)
        yield from (
            format_object_location(one, table, view.description) for table in tables if get_secret_option(one, table)
        )


def _list_required_packages(group: str, view: View, target: Target) -> list[str]:
    """Return the packages that the described SDN needs, but that may not be installed.

    SDN is a separate package on ALT, and on Debian before Proxmox VE 8.1. dnsmasq and FRR are only suggested packages.
    Without dnsmasq, a network reload stops halfway (PVE::Network::SDN::Dhcp::Dnsmasq, before_regenerate).
    """
    if group != "sdn":
        return []
    is_rpm = target.release["package_manager"] == "rpm"
    found = ["pve-network"] if is_rpm else ["libpve-network-perl"] if get_version_range(target)[0] < (8, 1) else []
    if any(zone.dhcp for zone in list_described_objects(view.description, "sdn.zone")):
        found.append("dnsmasq")
    if list_described_objects(view.description, "sdn.controller"):
        found.append("frr" if is_rpm else "frr-pythontools")
    return found


def _build_cluster_object_arguments(one: Collection, table: Any, view: View, target: Target) -> dict[str, Any]:
    """Return the arguments for the shell function `want_thing`, which creates or updates one Proxmox VE object."""
    description = view.description
    name, kind = get_object_name(one, table, description), get_section_type(one, table)
    path = one.path.format(vnet=getattr(table, "vnet", ""))
    made = f"{path}/{name}" if one.at == "path" else f"{path} --{one.id} {getattr(table, one.id)}"
    change = " ".join(filter(None, (f"pvesh set {path}/{name}", one.change and f"{one.change} {kind}")))
    create = " ".join(filter(None, ("pvesh create", made, f"--type {kind}" if one.types else one.create)))
    # Keys that are part of the API path are not passed as options.
    in_path = [key for key in one.keys if f"{{{key}}}" in one.path]
    words = {
        key: list(_format_option_arguments(one, key, getattr(table, key)))
        for key in _list_specified_option_names(one, table)
        if key not in in_path
    }
    fixed = [word for key in one.fixed for word in words.pop(key, ())]
    # Several types may share one file, and therefore one namespace.
    if one.types or Counter(other.file for other in load_cluster_object_kinds().values())[one.file] > 1:
        fixed.insert(0, f"type={kind}")
    is_whole = get_version_range(target)[0] < parse_version(one.whole) if isinstance(one.whole, str) else one.whole
    wanted = [word for of_key in words.values() for word in of_key]
    return {
        "thing": format_object_location(one, table, description),
        "secret": get_secret_option(one, table),
        "manual_secrets": list_manual_secrets(one, table),
        "function": _GUEST_FUNCTIONS.get(one.name, "want_after"),
        "after": list(dict.fromkeys(_list_dependencies(one, table, view))),
        "create": change if name in one.built_in else create,
        "change": change,
        "words": [*fixed, *(["--"] if fixed else []), *(["whole", *in_path] if is_whole else []), *wanted],
    }


def _list_specified_option_names(one: Collection, table: Any) -> list[str]:
    """Return the names of the settings that the description specifies for an object, except its name and type."""
    return [key for key in table.list_explicit_keys() if key not in (one.id, "type")]


def _format_option_arguments(one: Collection, key: str, value: Any) -> Iterator[str]:
    """Yield a Proxmox VE option as KEY=VALUE. An option that can repeat is yielded once for each of its values."""
    if one.keys[key].kind.startswith("many "):
        yield from (f"{key}={escape_non_ascii(str(item))}" for item in value)
    elif isinstance(value, tuple):
        # Priority 0 is the default, which Proxmox VE omits (PVE::HA::Rules::NodeAffinity, encode_plugin_value).
        has_priority = one.keys[key].kind.endswith("node:priority")
        yield f"{key}={','.join(sorted(str(item).removesuffix(':0') if has_priority else str(item) for item in value))}"
    elif isinstance(value, bool):
        yield f"{key}={int(value)}"
    else:
        yield f"{key}={encode_pve_text(value) if key in ('comment', 'description') else escape_non_ascii(str(value))}"


# ------------------------------------------------------------ dependencies


def _get_setting_as_string_list(one: Collection, table: Any, key: str) -> list[str]:
    """Return the value of an object's setting as a list of strings, or [] if the setting is not specified."""
    value = getattr(table, key)
    return [] if value is None else [str(item) for item in (value if isinstance(value, tuple) else (value,))]


def _list_referenced_objects(one: Collection, table: Any, description: Any) -> Iterator[tuple[Collection, str, Any]]:
    """Yield (kind, name, table) for each Proxmox VE object that this object refers to.

    The table is None if the description does not define the referenced object.
    """
    for key, refers in one.refers.items():
        for name in _get_setting_as_string_list(one, table, key):
            others = [other for other in list_object_kinds_with_prefix(refers) if name not in other.built_in]
            tables = [(other, of) for other in others for of in list_described_objects(description, other.name)]
            found = [(other, name, of) for other, of in tables if getattr(of, other.id) == name]
            yield from found or [
                (other, name, None) for other in others[:1] if len(others) == len(list_object_kinds_with_prefix(refers))
            ]


def _list_external_prerequisites(one: Collection, table: Any, view: View) -> Iterator[str]:
    """Yield the guests, objects and paths that must already exist for this object, because no script creates them."""
    for key, known in one.keys.items():
        names = _get_setting_as_string_list(one, table, key)
        if known.kind == "replication":
            yield from (f"guest/{name.partition('-')[0]}" for name in names)
        elif known.kind.endswith("guest"):
            yield from (f"guest/{name.partition(':')[2]}" for name in names)
    yield from (
        format_object_location_by_name(other, name)
        for other, name, of in _list_referenced_objects(one, table, view.description)
        if of is None
    )
    if one.name == "mapping.dir":
        # Only the paths of the node that creates the mapping are checked (PVE::Mapping::Dir, assert_valid_map_list).
        parts = [dict(re.findall(r"(\w+)=([^,]*)", item)) for item in table.map]
        yield from (part["path"] for part in parts if part.get("node") == view.nodes[0].name and "path" in part)


def _list_dependencies(one: Collection, table: Any, view: View) -> Iterator[str]:
    """Yield the things that must exist before a Proxmox VE object, such as an HA rule, can be created.

    These are guests, nodes that join the cluster later, and referenced objects that still need a password or token.
    """
    yield from (what for what in _list_external_prerequisites(one, table, view) if not what.startswith("/"))
    for key in one.joined:
        nodes = (name.partition(":")[0] for name in _get_setting_as_string_list(one, table, key))
        yield from (f"node/{name}" for name in nodes if name != view.nodes[0].name)
    for other, _, of in _list_referenced_objects(one, table, view.description):
        if of is not None:
            if get_secret_option(other, of).rstrip("?") == get_secret_option(other, of) != "":
                yield format_object_location(other, of, view.description)
            yield from _list_dependencies(other, of, view)


def _list_required_servers(one: Collection, table: Any, description: Any) -> Iterator[dict[str, Any]]:
    """Yield the server that Proxmox VE test-connects to before it saves the object, if there is one."""
    if one.name != "metrics.server" or table.disable:
        return
    if {table.proto, table.influxdbproto} & {"tcp", "http", "https"} or table.type == "opentelemetry":
        yield {"thing": format_object_location(one, table, description), "server": table.server, "port": table.port}
