"""The runbook's view of cluster-wide objects (storages, users, jobs), and the secrets that they need."""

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
    """Yield the names of the secrets that the first `apply --ask` on a node prompts for.

    Examples are "subscription" and "storage/nas". The names are read from the template values of the script's steps.
    """
    steps = {step.name: step.values for step in script.steps}
    required = list(_list_required_secrets(script, steps))
    yield from required
    # An optional secret is requested too if it has a version. Only the first node asks for cluster-wide ones.
    for word in steps.get("versions", {}).get("versions", ()):
        name = word.rpartition("=")[0]
        if name in required or name not in script.values["secrets"].split():
            continue
        if script.values["creates"] or name.startswith("account/"):
            yield name


def _list_required_secrets(script: Script, steps: dict[str, Any]) -> Iterator[str]:
    for name in script.values["secrets"].split():
        if name in ("subscription", "certificate") or name.startswith(("file/", "value/")):
            yield name
    for account in steps.get("accounts", {}).get("accounts", ()):
        if account["needs_password"]:
            yield f"account/{account['name']}"
    if not script.values["creates"]:
        return

    # The node that creates the cluster also creates the cluster-wide objects.
    storages = steps.get("storage", {"storages": []})["storages"]
    yield from (f"storage-key/{storage['id']}" for storage in storages if storage["encrypt"])
    yield from (f"storage/{storage['id']}" for storage in storages if storage["secret"])

    access = steps.get("access", {"secrets": [], "users": [], "tokens": []})
    yield from access["secrets"]
    yield from (f"user/{user['name']}" for user in access["users"] if user["secret"] == "needed")
    yield from (f"token/{token['user']}!{token['name']}" for token in access["tokens"])

    # A step's "things" are its objects of the kinds in pve/collections.toml, such as notification targets. Each has its
    # name in "thing". Its "secret" is empty if it has none, and ends with "?" if the secret is optional.
    things = [*values.get("things", ()) for values in steps.values()]
    yield from (thing["thing"] for thing in things if thing["secret"] and not thing["secret"].endswith("?"))
    yield from (f"acme/{plugin}" for plugin in steps.get("acme", {}).get("plugins", ()))
    if "copy" in steps:
        yield "copies"


def list_cluster_objects(view: View) -> list[tuple[str, str, str]]:
    """Return the type, name and a summary of each described cluster-wide object."""
    described = view.description
    rows = []
    for storage in described.storage:
        nodes = f"on {', '.join(storage.nodes)}" if storage.nodes else ""
        rows.append(("storage", storage.id, _join_nonempty(storage.type, *get_content_types(storage), nodes)))

    for realm in described.realm:
        rows.append(("realm", realm.name, _join_nonempty(realm.type, realm.domain, realm.server1, realm.issuer_url)))
    rows += [("role", role.name, _join_nonempty(*role.privileges)) for role in described.role]
    rows += [("group", group.name, _join_nonempty(group.comment)) for group in described.group]
    rows += [("user", user.name, _join_nonempty(*(user.groups or ()))) for user in described.user]
    for acl in described.acl:
        summary = f"{', '.join(acl.roles)}: {acl.path}"
        rows += [("acl", holder, summary) for holder in (*acl.groups, *acl.users, *acl.tokens)]
    rows += [("pool", pool.name, _join_nonempty(pool.comment)) for pool in described.pool]

    for job in described.backup:
        rows.append(("backup", job.id, _join_nonempty(*(job.days or ()), job.time, job.schedule, job.storage)))
    for account in described.acme.account:
        rows.append(("ACME account", account.name, _join_nonempty(account.directory, *account.contact)))
    for kind, table in (("datacenter", described.datacenter), ("firewall", described.firewall)):
        keys = [name for name in table.list_explicit_keys() if not table.KEYS[name].many]
        rows += [(kind, name, _format_value(getattr(table, name))) for name in keys]
    return [*rows, *_list_firewall_objects(view), *_list_ha_sdn_and_similar_objects(view)]


def _list_firewall_objects(view: View) -> Iterator[tuple[str, str, str]]:
    """Yield the type, name and a summary of each alias, IP set and rule. A rule is named by its list."""
    firewall = view.description.firewall
    yield from (("firewall alias", alias.name, str(alias.cidr)) for alias in firewall.alias)
    yield from (("firewall IP set", ipset.name, _join_nonempty(*ipset.cidr or ())) for ipset in firewall.ipset)
    lists = [(node.name, node.firewall.rule) for node in view.description.node]
    lists += [("cluster", firewall.rule), *((f"group {group.name}", group.rule) for group in firewall.group)]
    yield from (("firewall rule", name, format_rule(rule)) for name, rules in lists for rule in rules)


def _list_ha_sdn_and_similar_objects(view: View) -> Iterator[tuple[str, str, str]]:
    """Yield the type, name and a summary of each HA, notification, SDN or similar object."""
    for name, collection in load_cluster_object_kinds().items():
        tables: Any = view.description
        for part in name.split("."):
            tables = getattr(tables, part, None) or ()
        for table in tables:
            values = [
                _format_value(getattr(table, key))
                for key in table.list_explicit_keys()
                if key not in (collection.id, "comment")
            ]
            yield (
                name.replace(".", " ").replace("ha ", "HA ").replace("acme ", "ACME "),
                str(getattr(table, collection.id)),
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
    networks = [address.network for interface in node.interfaces for address in interface.all_addresses]
    rows = []
    for storage in view.description.storage:
        if storage.disable or (storage.nodes and node.name not in storage.nodes):
            continue
        addresses = []
        if server := get_storage_server(storage):
            host = server[0]
            server_network = next((network for network in networks if _is_in_network(host, network)), None)
            addresses.append((host, "", server_network))
        place = storage.path or storage.vgname or storage.pool or storage.export or storage.share or storage.datastore
        label = load_diagram_labels()["storage"].format(type=storage.type)
        rows.append(
            Row(depth=0, name=storage.id, kind="storage", details=_join_nonempty(label, place), addresses=addresses)
        )
    return rows


def _is_in_network(server: str, network: Any) -> bool:
    """Return whether a server's address is in the network. A host name never is."""
    try:
        return ip_address(server) in network
    except ValueError:
        return False
