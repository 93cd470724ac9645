"""The runbook's view of cluster-wide objects (storages, users, jobs), and the secrets that they need."""

from __future__ import annotations

from collections.abc import Iterator
from ipaddress import ip_address
from typing import Any

from pvegen.compose import Script
from pvegen.describe.derivation.views import NodeView, View
from pvegen.pve.collections import load_cluster_object_kinds
from pvegen.pve.storage import get_content_types
from pvegen.runbook.tree import Row, load_diagram_labels
from pvegen.tables.firewall.lines import format_rule
from pvegen.tables.storage.derivation import get_storage_server


def list_prompted_secrets(script: Script) -> Iterator[str]:
    """Yield the names of the secrets that the first `apply --ask` on a node prompts for."""
    steps = {step.name: step.values for step in script.steps}
    for name in script.values["secrets"].split():
        if name in ("subscription", "certificate") or name.startswith("file/"):
            yield name
    for account in steps.get("accounts", {}).get("accounts", ()):
        if account["needs_password"]:
            yield f"account/{account['name']}"
    if not script.values["creates"]:
        return
    storages = steps.get("storage", {"storages": []})["storages"]
    yield from (f"storage-key/{one['id']}" for one in storages if one["encrypt"])
    yield from (f"storage/{one['id']}" for one in storages if one["secret"])
    access = steps.get("access", {"secrets": [], "users": [], "tokens": []})
    yield from access["secrets"]
    yield from (f"user/{one['name']}" for one in access["users"] if one["secret"] == "needed")
    yield from (f"token/{one['user']}!{one['name']}" for one in access["tokens"])
    things = [thing for values in steps.values() for thing in values.get("things", ())]
    yield from (thing["thing"] for thing in things if thing["secret"] and not thing["secret"].endswith("?"))
    yield from (f"acme/{plugin}" for plugin in steps.get("acme", {}).get("plugins", ()))
    if "copy" in steps:
        yield "copies"


def list_cluster_objects(view: View) -> list[tuple[str, str, str]]:
    """Return the type, name and a summary of each described cluster-wide object."""
    described = view.description
    found = [
        (
            "storage",
            one.id,
            _join_nonempty(one.type, *get_content_types(one), one.nodes and f"on {', '.join(one.nodes)}"),
        )
        for one in described.storage
    ]
    found += [
        ("realm", one.name, _join_nonempty(one.type, one.domain, one.server1, one.issuer_url))
        for one in described.realm
    ]
    found += [("role", one.name, _join_nonempty(*one.privileges)) for one in described.role]
    found += [("group", one.name, _join_nonempty(one.comment)) for one in described.group]
    found += [("user", one.name, _join_nonempty(*(one.groups or ()))) for one in described.user]
    for acl in described.acl:
        given = f"{', '.join(acl.roles)}: {acl.path}"
        found += [("acl", who, given) for who in (*acl.groups, *acl.users, *acl.tokens)]
    found += [("pool", one.name, _join_nonempty(one.comment)) for one in described.pool]
    found += [
        ("backup", one.id, _join_nonempty(*one.days or (), one.time, one.schedule, one.storage))
        for one in described.backup
    ]
    found += [("ACME account", one.name, _join_nonempty(one.directory, *one.contact)) for one in described.acme.account]
    for kind, table in (("datacenter", described.datacenter), ("firewall", described.firewall)):
        keys = [name for name in table.list_explicit_keys() if not table.KEYS[name].many]
        found += [(kind, name, _format_value(getattr(table, name))) for name in keys]
    return [*found, *_list_firewall_objects(view), *_list_ha_sdn_and_similar_objects(view)]


def _list_firewall_objects(view: View) -> Iterator[tuple[str, str, str]]:
    """Yield the type, name and a summary of each alias, IP set and rule. A rule is named by its list."""
    firewall = view.description.firewall
    yield from (("firewall alias", one.name, str(one.cidr)) for one in firewall.alias)
    yield from (("firewall IP set", one.name, _join_nonempty(*one.cidr or ())) for one in firewall.ipset)
    lists = [(node.name, node.firewall.rule) for node in view.description.node]
    lists += [("cluster", firewall.rule), *((f"group {one.name}", one.rule) for one in firewall.group)]
    yield from (("firewall rule", name, format_rule(rule)) for name, rules in lists for rule in rules)


def _list_ha_sdn_and_similar_objects(view: View) -> Iterator[tuple[str, str, str]]:
    """Yield the type, name and a summary of each HA, notification, SDN or similar object."""
    for name, one in load_cluster_object_kinds().items():
        tables: Any = view.description
        for part in name.split("."):
            tables = getattr(tables, part, None) or ()
        for table in tables:
            values = [
                _format_value(getattr(table, key))
                for key in table.list_explicit_keys()
                if key not in (one.id, "comment")
            ]
            yield (
                name.replace(".", " ").replace("ha ", "HA ").replace("acme ", "ACME "),
                str(getattr(table, one.id)),
                _join_nonempty(*values),
            )


def _format_value(value: Any) -> str:
    if isinstance(value, bool):
        return "yes" if value else "no"
    return _join_nonempty(*value) if isinstance(value, tuple) else str(value)


def _join_nonempty(*words: Any) -> str:
    return ", ".join(str(word) for word in words if word)


def list_storage_rows(view: View, node: NodeView) -> list[Row]:
    """Return diagram rows for the storages that are enabled on a node, each with its server and network."""
    networks = [one.network for interface in node.interfaces for one in interface.all_addresses]
    found = []
    for storage in view.description.storage:
        if storage.disable or (storage.nodes and node.name not in storage.nodes):
            continue
        ends = []
        if server := get_storage_server(storage):
            ends.append((server[0], "", next((one for one in networks if _is_in_network(server[0], one)), None)))
        place = storage.path or storage.vgname or storage.pool or storage.export or storage.share or storage.datastore
        what = load_diagram_labels()["storage"].format(type=storage.type)
        found.append(Row(0, storage.id, "storage", _join_nonempty(what, place), ends))
    return found


def _is_in_network(server: str, network: Any) -> bool:
    """Return whether a server's address is in the network. A host name never is."""
    try:
        return ip_address(server) in network
    except ValueError:
        return False
