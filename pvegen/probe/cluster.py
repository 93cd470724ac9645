"""Combines the facts of all nodes into one description. Settings that all nodes share are written once.

A node's facts are the lines "KEYWORD VALUE" that probe.sh has printed on it. `facts.one` has the keywords that occur
once, and `facts.lines` the repeated ones. The functions share these names:

- `data`: the description as TOML data.
- `notes`: its comments by path, such as ("node", 0). The path () is the top of the file.
- `ordered`: the nodes' facts, sorted by corosync ID.
- `hosts`: the main IP address of each node.

The key `nic` names a node's main NIC. If a node is described without it, scripts leave its network unchanged.
"""

import re
from collections.abc import Collection, Sequence
from fnmatch import fnmatchcase
from functools import partial
from typing import Any

from pvegen.messages.errors import UserError
from pvegen.probe import corosync, import_message
from pvegen.probe.corosync import CorosyncConfig
from pvegen.probe.corosync_links import import_corosync_links
from pvegen.probe.existing_network import add_cluster_addresses, import_node_without_network
from pvegen.probe.facts import Facts, Notes
from pvegen.probe.invalid_settings import drop_invalid_settings
from pvegen.probe.members import get_ipv6_member_address
from pvegen.probe.node import ImportedNode, get_host_address, import_node, list_imported_addresses
from pvegen.probe.persistence import filter_persistent_network_state
from pvegen.probe.records import import_recorded_tables
from pvegen.probe.tables import import_tables, make_import_context
from pvegen.probe.time_servers import import_time_servers, list_manual_time_servers
from pvegen.probe.unsafe_choices import state_unsafe_choices
from pvegen.probe.validation import validate_imported_data
from pvegen.pve.harmless import load_declaration
from pvegen.support.passwords import mask_passwords
from pvegen.targets import Targets

# These node keys move to [network] if all nodes have the same value.
_SHAREABLE_KEYS = (
    "gateway", "gateway6", "nic", "ports", "address_on", "address_vlan", "bridge_name", "mtu", "vlan_aware", "vlans",
    "nameservers", "search",
)  # fmt: skip
# These keys exist only in [network], not for a single node.
_CLUSTER_ONLY_KEYS = ("nameservers", "search")
_DEFAULTS = {"bridge_name": "vmbr0"}


def import_cluster(
    all_facts: Sequence[Facts], targets: Targets, *, with_network: bool = True, with_all_users: bool = False
) -> tuple[dict[str, Any], Notes]:
    """Build a description from the data collected on a running cluster. Return its TOML data and its comments.

    `all_facts` must cover every node of exactly one cluster; otherwise UserError is raised. A node gets no `nic`
    setting if `with_network` is false, if its main interface cannot be described, or if the cluster uses an address
    that scripts could not configure. `with_all_users` also describes the users of unsynced LDAP and Active Directory
    realms that nothing refers to.
    """
    describe = partial(_import_cluster, all_facts, targets, with_all_users=with_all_users)
    if not with_network:
        return describe(without_nic={facts.node for facts in all_facts}, is_fallback=False)

    data, notes = describe(without_nic=(), is_fallback=False)
    # Only the main interface can have a gateway, so try the one with the default route in its place.
    if not _has_all_gateways(data):
        describe_routed = partial(describe, prefers_default_route=True)
        routed_data, routed_notes = describe_routed(without_nic=(), is_fallback=False)
        if _keeps_nodes(routed_data, data, targets):
            describe, data, notes = describe_routed, routed_data, routed_notes

    without_nic = {table["name"] for table in data["node"] if not _has_nic(table, data)}
    without_nic |= _find_nodes_without_member_address(all_facts, data)
    on_loopback = {facts.node: set(facts.list_loopback_addresses()) for facts in all_facts}
    if any(on_loopback.values()):
        # Without `nic`, `addresses` has exactly those that the cluster uses. With it, they would move to the bridge.
        data_without_nics, _ = describe(on_loopback.keys(), is_fallback=False)
        for table in data_without_nics["node"]:
            if on_loopback[table["name"]].intersection(table.get("addresses", ())):
                without_nic.add(table["name"])

    if without_nic:
        return describe(without_nic, is_fallback=True)
    return data, notes


def _find_nodes_without_member_address(all_facts: Sequence[Facts], data: dict[str, Any]) -> set[str]:
    """Return the nodes whose IPv6 address in the cluster is missing from their table, such as a SLAAC address."""
    described = {table["name"]: list_imported_addresses(table) for table in data["node"]}
    lacking = set()
    for facts in all_facts:
        address = get_ipv6_member_address(facts)
        if address and str(address.value) not in described[facts.node]:
            lacking.add(facts.node)
    return lacking


def _has_all_gateways(data: dict[str, Any]) -> bool:
    """Return whether an IPv4 gateway is described for every node."""
    return "gateway" in data.get("network", {}) or all("gateway" in table for table in data["node"])


def _keeps_nodes(new: dict[str, Any], old: dict[str, Any], targets: Targets) -> bool:
    """Return whether the `new` description is valid, and no node has lost its `nic` or the address of its name."""
    for new_node, old_node in zip(new["node"], old["node"], strict=True):
        if get_host_address(new_node) != get_host_address(old_node):
            return False
        if _has_nic(old_node, old) and not _has_nic(new_node, new):
            return False
    return not validate_imported_data(new, targets).errors


def _has_nic(table: dict[str, Any], data: dict[str, Any]) -> bool:
    return "nic" in table or "nic" in data.get("network", {})


def _import_cluster(
    all_facts: Sequence[Facts],
    targets: Targets,
    without_nic: Collection[str],
    *,
    is_fallback: bool,
    with_all_users: bool,
    prefers_default_route: bool = False,
) -> tuple[dict[str, Any], Notes]:
    """Build a description from a running cluster, omitting the network settings of the nodes in `without_nic`.

    `is_fallback` means that their network could not be described, as opposed to the user's choice of --no-network.
    """
    corosync_lines = next((facts.lines["corosync"] for facts in all_facts if facts.lines["corosync"]), [])
    configuration = corosync.parse_corosync_conf(corosync_lines)
    ordered = _sort_by_node_id(all_facts, configuration)
    hosts = {facts.node: _find_host_address(facts, ordered, configuration) for facts in ordered}

    runtime_notes = {}
    for index, facts in enumerate(ordered):
        persistent_facts, runtime_notes[facts.node] = _drop_runtime_only_network_state(
            facts, hosts[facts.node], targets
        )
        # Without `nic`, an address counts wherever it is configured.
        if facts.node not in without_nic:
            ordered[index] = persistent_facts

    data: dict[str, Any] = {"format": 3, "cluster": {}, "network": {}}
    notes: Notes = {(): [import_message("head")]}
    data["cluster"] = _import_cluster_table(ordered, configuration, hosts, targets, notes)
    import_time_servers(ordered, data)
    if extra_hosts := ordered[0].lines["extra-host"]:
        data["network"]["extra_hosts"] = extra_hosts
    if all(facts.one.get("trust") == "keys" for facts in ordered):
        data["ssh"] = {"trust": "keys"}
    links, notes[("link",)] = import_corosync_links(ordered, configuration, hosts)
    if links:
        data["link"] = links
    if configuration.device:
        data["qdevice"] = {"address": configuration.device}

    data["node"] = []
    for number, facts in enumerate(ordered):
        if facts.node in without_nic:
            node = import_node_without_network(facts, hosts[facts.node], is_fallback=is_fallback)
        else:
            node = import_node(facts, hosts[facts.node], prefers_default_route=prefers_default_route)
            node.notes[()] = runtime_notes[facts.node] + node.notes.get((), [])
        _import_ssh_keys(facts, node, data)
        node.table |= _import_node_id_and_votes(configuration, facts.node, number + 1)
        data["node"].append(node.table)
        notes |= {("node", number, *path): lines for path, lines in node.notes.items()}

    context = make_import_context(ordered, data, targets, is_exclusive=with_all_users)
    # The packages in tables/ add their own tables in stages. Each stage can use the data of the earlier ones.
    import_tables("nodes", context, notes)
    import_tables("objects", context, notes)
    notes[()] += [import_message("other_thing", thing=_format_other_file(line)) for line in ordered[0].lines["other"]]
    import_tables("host", context, notes)
    import_recorded_tables(ordered, data)
    notes[()] += list_manual_time_servers(ordered)

    for facts, table in zip(ordered, data["node"], strict=True):
        if facts.node in without_nic:
            add_cluster_addresses(facts, table, data)
    _hoist_common_settings(data)
    _replace_differing_dns_with_notes(data, notes)
    drop_invalid_settings(data, notes, targets)
    import_tables("validated", context, notes)
    notes = {path: [mask_passwords(line) for line in lines] for path, lines in notes.items()}
    state_unsafe_choices(data, notes, targets)
    return data, notes


def _replace_differing_dns_with_notes(data: dict[str, Any], notes: Notes) -> None:
    for number, table in enumerate(data["node"]):
        for key in _CLUSTER_ONLY_KEYS:
            if key in table:
                values = ", ".join(table.pop(key))
                notes.setdefault(("node", number), []).append(import_message("own_dns", key=key, values=values))


def _sort_by_node_id(all_facts: Sequence[Facts], configuration: CorosyncConfig) -> list[Facts]:
    """Sort the nodes' collected data by corosync node ID, so that the presumed creator of the cluster comes first."""
    clusters = {facts.node: corosync.parse_corosync_conf(facts.lines["corosync"]).name for facts in all_facts}
    standalone = sorted(node for node, cluster in clusters.items() if not cluster)
    if standalone and len(all_facts) > 1:
        raise UserError(import_message("standalone", nodes=", ".join(standalone)))
    if len(set(clusters.values())) > 1:
        raise UserError(import_message("several", clusters=", ".join(sorted(set(clusters.values())))))
    by_name = {facts.node: facts for facts in all_facts}
    wanted = [member.name for member in configuration.members] or list(by_name)
    if missing := [name for name in wanted if name not in by_name]:
        raise UserError(import_message("missing", nodes=", ".join(missing), cluster=configuration.name))
    return [by_name[name] for name in wanted]


def _find_host_address(facts: Facts, ordered: Sequence[Facts], configuration: CorosyncConfig) -> str:
    """Return a node's main IP address: what its host name resolves to, or else its first corosync address."""
    resolved = facts.one.get("known-as", "")
    if any(str(item.value.ip) == resolved and item.value.version == 4 for item in facts.addresses):
        return resolved
    for node_facts in (facts, *ordered):
        for address in node_facts.look_up_host(facts.node):
            if "." in address:
                return address

    member = next((member for member in configuration.members if member.name == facts.node), None)
    if member and re.fullmatch(r"[0-9.]+", member.links.get(0, "")):
        return member.links[0]
    return _guess_host_address(facts)


def _guess_host_address(facts: Facts) -> str:
    """Return the IPv4 address of the interface with the default route, or else of the first bridge or NIC, or ""."""
    with_default_route = [route.link for route in facts.routes if route.to == "default" and ":" not in route.via]
    candidates = []
    for name in facts.configured | facts.links:
        is_for_guests = facts.configured.get(name, {}).keys() & {"masquerade", "routed"}
        if name in facts.links and not is_for_guests:
            candidates.append(name)
    candidates.sort(key=lambda name: facts.links[name].get("kind") != "bridge")

    for name in with_default_route + candidates:
        if addresses := facts.list_addresses(name, version=4):
            return str(addresses[0].value.ip)
    return ""


def _import_cluster_table(
    ordered: Sequence[Facts], configuration: CorosyncConfig, hosts: dict[str, str], targets: Targets, notes: Notes
) -> dict[str, Any]:
    first = ordered[0]
    comments: list[str] = []
    notes[("cluster",)] = comments

    # If pvegen already manages a standalone node, keep the cluster name: its state is in /var/lib/pvegen/NAME.
    earlier_name = next(iter(first.lines["store"]), first.one.get("described-as"))
    table: dict[str, Any] = {"name": configuration.name or earlier_name or first.node[:15]}
    if not configuration.name:
        comments.append(import_message("alone_managed" if earlier_name else "alone"))

    target_by_node = {facts.node: _detect_os_and_pve_version(facts, targets) for facts in ordered}
    table["target"] = target_by_node[first.node]
    if len(set(target_by_node.values())) > 1:
        listing = ", ".join(f"{node}: {target}" for node, target in target_by_node.items())
        comments.append(import_message("targets", said=listing))

    table["domain"] = _find_domain(first) or "localdomain"
    zone_by_node = {facts.node: facts.one.get("timezone") or "UTC" for facts in ordered}
    if len(set(zone_by_node.values())) == 1:
        table["timezone"] = zone_by_node[first.node]
    else:
        listing = ", ".join(f"{node}: {zone}" for node, zone in zone_by_node.items())
        comments.append(import_message("timezones", zones=listing))
    if reason := _explain_unmanaged_hosts_file(ordered, hosts, table["domain"]):
        table["names"] = "dns"
        comments.append(reason)

    other_options = list(dict.fromkeys(configuration.other_options))
    if configuration.coefficient is not None:
        if targets.load(table["target"]).corosync["token_coefficient_from"]:
            table["token_coefficient"] = configuration.coefficient
        else:
            other_options.append(f"totem.token_coefficient: {configuration.coefficient}")
    comments.extend(import_message("corosync_option", option=option) for option in other_options)
    return table


def _explain_unmanaged_hosts_file(ordered: Sequence[Facts], hosts: dict[str, str], domain: str) -> str:
    """Return why the scripts must leave /etc/hosts unchanged, or "" if they can manage it."""
    lacking = [facts.node for facts in ordered if not _has_all_hosts_entries(facts, hosts)]
    # Without a domain, the other nodes cannot be in DNS.
    if lacking and (len(ordered) == 1 or _find_domain(ordered[0])):
        return import_message("names_dns", nodes=", ".join(lacking))

    conflicting = [*_list_conflicting_hosts_lines(facts, hosts, domain) for facts in ordered]
    if conflicting:
        return import_message("names_further", lines="; ".join(dict.fromkeys(conflicting)))
    return ""


def _find_domain(facts: Facts) -> str:
    """Return the domain of the node's name in /etc/hosts, or else the domain that `hostname -d` reports."""
    for names in facts.hosts.values():
        for name in names:
            if name.lower().startswith(f"{facts.node.lower()}."):
                return name.partition(".")[2]
    return facts.one.get("domain", "")


def _has_all_hosts_entries(facts: Facts, hosts: dict[str, str]) -> bool:
    return all(address in facts.look_up_host(name) for name, address in hosts.items())


def _list_conflicting_hosts_lines(facts: Facts, hosts: dict[str, str], domain: str) -> list[str]:
    """Return the lines of /etc/hosts that pvegen would change if it managed that file (`names = "hosts"`).

    Such a line gives a node a loopback address or another machine's address, or does not list the node's FQDN first.
    """
    local_addresses = {str(item.value.ip) for item in facts.addresses}
    others = {ip: names for ip, names in facts.hosts.items() if ip not in local_addresses and ":" not in ip}
    others["(loopback)"] = facts.one.get("on-loopback", "").split()

    lines = []
    for node, address in hosts.items():
        short, fqdn = node.lower(), f"{node}.{domain}".lower()
        for ip, names in others.items():
            lines += [f"{ip} {name}" for name in names if ip != address and name.lower() in (short, fqdn)]
        first_name = facts.hosts.get(address, [fqdn])[0].lower()
        if first_name != fqdn and (domain != "localdomain" or first_name.partition(".")[0] != short):
            lines.append(" ".join([address, *facts.hosts[address]]))
    return lines


def _detect_os_and_pve_version(facts: Facts, targets: Targets) -> str:
    """Return the supported OS that matches a node's release file and its major version of Proxmox VE."""
    series = facts.one["pve"].partition(".")[0]
    for name in targets.list_names():
        target = targets.load(name)
        line = facts.release.get(target.release["file"])
        if line is not None and series in target.pve["series"] and fnmatchcase(line, target.release["pattern"]):
            return name
    release = ", ".join(facts.release.values())
    raise UserError(import_message("no_target", node=facts.node, release=release, pve=facts.one["pve"]))


def _drop_runtime_only_network_state(facts: Facts, address: str, targets: Targets) -> tuple[Facts, list[str]]:
    manager = targets.load(_detect_os_and_pve_version(facts, targets)).network["manager"]
    return filter_persistent_network_state(facts, address, is_etcnet=manager == "etcnet")


def _import_ssh_keys(facts: Facts, node: ImportedNode, data: dict[str, Any]) -> None:
    if data.get("ssh", {}).get("trust") == "keys":
        node.table["ssh_user_key"] = facts.one.get("user-key", "")
        node.table["ssh_host_keys"] = facts.lines["host-key"]


def _import_node_id_and_votes(configuration: CorosyncConfig, name: str, default_id: int) -> dict[str, int]:
    """Return a node's corosync ID and votes, if they differ from the defaults of pvecm."""
    member = next((member for member in configuration.members if member.name == name), None)
    if member is None:
        return {}
    table = {}
    if member.number != default_id:
        table["nodeid"] = member.number
    if member.votes != 1:
        table["votes"] = member.votes
    return table


def _format_other_file(line: str) -> str:
    """Format the fact "FILE NAME...". In a file of unknown format, older probes took values for section names."""
    file, *names = line.split()
    declared = load_declaration()
    is_known = file.removeprefix("/etc/pve/") in ("local/config", *declared["section-files"], *declared["files"])
    return f"{file}: {', '.join(names)}" if names and is_known else file


def _hoist_common_settings(data: dict[str, Any]) -> None:
    """Move the settings that all nodes share into [network], and drop those that equal the default."""
    nodes = data["node"]
    for key in _SHAREABLE_KEYS:
        values = [table.get(key) for table in nodes]
        if values[0] is not None and all(value == values[0] for value in values):
            for table in nodes:
                del table[key]
            if _DEFAULTS.get(key) != values[0]:
                data["network"][key] = values[0]

    for key in ("bond", "route"):
        tables = [table.get(key) for table in nodes]
        if len(nodes) > 1 and tables[0] and all(table == tables[0] for table in tables):
            data["network"][key] = tables[0]
            for table in nodes:
                del table[key]
    if not data["network"]:
        del data["network"]
