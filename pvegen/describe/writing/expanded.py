"""Expands a description with all derived values, for `pvegen show`. The result builds the same scripts.

Results that have no key, such as the run order and the /etc/hosts entries, become comments.

An interface's `lowers` are its ports, members or parent; the last `further_ports` of them come from the key `ports`.
A node's `base` is its main bridge or the interface in its place, and `main` is the interface with its address.
"""

from collections.abc import Callable, Iterable
from typing import Any

from pvegen.describe.derivation.interface_view import Interface
from pvegen.describe.derivation.network import MAIN_BRIDGE_KEYS, list_static_routes
from pvegen.describe.derivation.views import NodeView, View, assign_link_numbers, sort_nodes_in_run_order
from pvegen.describe.model.declarations import Table
from pvegen.document.source import Path
from pvegen.document.toml import to_plain_value
from pvegen.messages import catalogue
from pvegen.pve.disks import POOL_KINDS
from pvegen.tables.acme.derivation import list_acme_domains
from pvegen.targets import Targets, get_builtin_targets


class ExpandedDescription:
    """A cluster description with all derived values filled in, as `pvegen show` prints it.

    `data` has the keys in output order. `notes` has the comments for each table, by key path.
    """

    def __init__(self) -> None:
        self.data: dict[str, Any] = {}
        self.notes: dict[Path, list[str]] = {}

    def add_comment(self, path: Path, name: str, /, **facts: object) -> None:
        """Add a comment to the TOML table at `path`. `name` selects its text from the [show] messages."""
        self.notes.setdefault(path, []).append(catalogue.format_message("show", name, **facts))


def expand_description(view: View, targets: Targets | None = None) -> ExpandedDescription:
    """Return the description with derived values filled in: cluster-wide tables first, then each node.

    `targets` defaults to the built-in targets.
    """
    description = view.description
    expanded = ExpandedDescription()
    # These tables get derived values or comments. All others are shown as written.
    expanders: dict[str, Callable[[], Any]] = {
        "cluster": lambda: _expand_cluster(expanded, view, targets or get_builtin_targets()),
        "network": lambda: _expand_network(expanded, view),
        "time": lambda: _expand_time_table(expanded, view),
        "link": lambda: [
            _merge_derived_values(link, [("number", number)])
            for link, number in zip(description.link, assign_link_numbers(description), strict=True)
        ],
        "node": lambda: [_expand_node(expanded, view, node) for node in view.nodes],
        # Without management networks, the firewall is not managed.
        "firewall": lambda: (
            _dump_explicit_values(description.firewall)
            if description.firewall.management or description.firewall.enable is False
            else {}
        ),
    }

    expanded.add_comment((), "stays")
    for name in description.KEYS:
        data = expanders[name]() if name in expanders else _dump_explicit_values(getattr(description, name))
        # An empty [sysctl] or [values] is kept, because the description's checksum includes it.
        if data or name == "time" or getattr(description, name) == {}:
            expanded.data[name] = data
    return expanded


def _dump_explicit_values(value: object) -> Any:
    """Convert a value, a table or an array of tables to TOML data, without deriving anything."""
    if isinstance(value, Table):
        inner = {
            name: _dump_explicit_values(getattr(value, name))
            for name, key in value.KEYS.items()
            if isinstance(key.kind, type)
        }
        return _dump_scalar_values(value) | {name: tables for name, tables in inner.items() if tables}
    if isinstance(value, tuple):
        return [_dump_explicit_values(item) for item in value]
    return to_plain_value(value)


def _dump_scalar_values(table: Table) -> dict[str, Any]:
    """Return the keys of a table that have a value or a default, without its nested tables.

    An empty list is included only if it means something different from omitting the key.
    """
    keys = [(name, key, getattr(table, name)) for name, key in table.KEYS.items() if not isinstance(key.kind, type)]
    return {
        name: to_plain_value(value)
        for name, key, value in keys
        if value is not None and (value != () or key.default is None)
    }


def _merge_derived_values(table: Table, derived: Iterable[tuple[str, object]]) -> dict[str, Any]:
    """Return a table's values merged with derived ones, in the key order of the model."""
    values = _dump_scalar_values(table) | _to_toml_values(derived)
    return {name: values[name] for name in table.KEYS if name in values}


def _to_toml_values(pairs: Iterable[tuple[str, object]]) -> dict[str, Any]:
    """Convert key/value pairs to TOML data, dropping None and empty lists."""
    return {name: to_plain_value(value) for name, value in pairs if value is not None and value != ()}


def _expand_cluster(expanded: ExpandedDescription, view: View, targets: Targets) -> dict[str, Any]:
    here: Path = ("cluster",)
    cluster = view.description.cluster
    expanded.add_comment(here, "target", target=cluster.target, title=targets.load(cluster.target).title)
    expanded.add_comment(
        here, "order", scripts=", ".join(f"{node.name}.sh" for node in sort_nodes_in_run_order(view.nodes))
    )
    if cluster.names == "hosts":
        expanded.add_comment(here, "hosts")
        for node in view.nodes:
            if node.host_address:
                expanded.add_comment(here, "host", address=node.host_address, fqdn=node.fqdn, name=node.name)
    return _dump_scalar_values(cluster)


def _expand_network(expanded: ExpandedDescription, view: View) -> dict[str, Any]:
    """Return the plain values of [network] for `pvegen show`. Its nested tables are shown under each node instead."""
    network = _dump_scalar_values(view.description.network)
    if not all(node.manages_main_bridge for node in view.nodes):
        # Even with their default values, these keys would need `nic`.
        network = {name: value for name, value in network.items() if name not in MAIN_BRIDGE_KEYS}
    if "nameservers" not in network:
        expanded.add_comment(("network",), "resolver")
    expanded.add_comment(("network",), "network")
    return network


def _expand_time_table(expanded: ExpandedDescription, view: View) -> dict[str, Any]:
    """Return [time], which is always included because consumers of the JSON output expect it."""
    if not view.description.time.servers:
        expanded.add_comment(("time",), "servers")
    return _dump_scalar_values(view.description.time)


def _expand_node(expanded: ExpandedDescription, view: View, node: NodeView) -> dict[str, Any]:
    """Return a [[node]] table with all derived values and a nested table for each network interface."""
    _add_node_role_comments(expanded, view, node)
    main_keys = _list_main_interface_keys(node) if node.manages_main_bridge else []
    data = _merge_derived_values(node.node, [("hosts_address", node.host_address), ("joins", node.member), *main_keys])

    for kind, name in (("bond", "bond"), ("vlan", "vlan"), ("bridge", "bridge"), ("nic", "interface")):
        tables = [interface for interface in node.interfaces if interface.kind == kind and interface.is_table]
        if kind == "vlan":
            # Use the order of the description, which differs from the dependency order of the interfaces.
            tables.sort(key=lambda vlan: (vlan.path[0] == "node", vlan.path[-1]))
        for number, interface in enumerate(tables):
            data.setdefault(name, []).append(_expand_interface(interface))
            _add_interface_usage_comments(expanded, (*node.path, name, number), node, interface)

    if routes := list_static_routes(view.description, node.index, node.interfaces):
        data["route"] = [_dump_scalar_values(route) for _, route in routes]
    data |= {kind: _dump_explicit_values(pools) for kind in POOL_KINDS if (pools := getattr(node.node, kind))}
    if list_acme_domains(node.node):
        acme = node.node.acme
        data["acme"] = _merge_derived_values(acme, [("account", acme.account_name), ("order", acme.should_order)])
    if node.node.acmedomain:
        data["acmedomain"] = _dump_explicit_values(node.node.acmedomain)
    if firewall := _dump_explicit_values(node.node.firewall):
        data["firewall"] = firewall
    if node.node.install and (install := _dump_scalar_values(node.node.install)):
        data["install"] = install
    return data


def _list_main_interface_keys(node: NodeView) -> list[tuple[str, object]]:
    """Return the keys and values that describe the interface with a node's main address."""
    main, base = node.main, node.base
    return [
        # A kept address keeps its routes, so it cannot have a gateway.
        ("gateway", None if main.keep else main.gateway),
        ("gateway6", main.gateway6),
        ("address_on", "bridge" if base.kind == "bridge" else "nic"),
        ("address_vlan", None if main is base else main.vlan_id),
        ("mtu", base.mtu),
        *(_list_main_bridge_keys(node) if base.kind == "bridge" else [("nic", base.name)]),
    ]


def _list_main_bridge_keys(node: NodeView) -> list[tuple[str, object]]:
    """Return the keys and values that describe a node's main bridge."""
    bridge = node.base
    ports_start = len(bridge.lowers) - bridge.further_ports
    return [
        ("nic", bridge.lowers[0] if ports_start else None),
        ("ports", bridge.lowers[ports_start:]),
        ("bridge_name", bridge.name),
        *_filter_explicit_keys(bridge, vlan_aware=bridge.vlan_aware, vlans=bridge.vlans),
    ]


def _add_node_role_comments(expanded: ExpandedDescription, view: View, node: NodeView) -> None:
    """Add TOML comments that say whether a node creates or joins the cluster, and which settings stay unchanged."""
    here = node.path
    if not view.is_cluster:
        expanded.add_comment(here, "alone", script=f"{node.name}.sh")
    elif node.member:
        expanded.add_comment(here, "joins", script=f"{node.name}.sh", member=node.member)
    else:
        expanded.add_comment(here, "creates", script=f"{node.name}.sh")
    if node.joined_by:
        expanded.add_comment(here, "joined", nodes=", ".join(node.joined_by))
    if view.is_cluster:
        for link in node.links:
            expanded.add_comment(here, "link", number=link.number, address=link.address)
        if not node.links and node.host_address:
            expanded.add_comment(here, "link", number=0, address=node.host_address)
        chosen = [name for name in ("nodeid", "votes") if getattr(node.node, name) is None]
        if chosen:
            expanded.add_comment(here, "chosen", keys=", ".join(chosen))
    if node.main.keep:
        expanded.add_comment(here, "keep", nic=", ".join(node.main.lowers) or node.main.name)
    if not node.manages_main_bridge:
        expanded.add_comment(here, "existing")
    elif node.base.mtu is None:
        expanded.add_comment(here, "mtu")


def _add_interface_usage_comments(
    expanded: ExpandedDescription, path: Path, node: NodeView, interface: Interface
) -> None:
    """Add TOML comments that say which interfaces use a network interface, and whether its MTU stays unchanged."""
    above = [upper.name for upper in node.interfaces if interface.name in upper.lowers]
    if above:
        expanded.add_comment(path, "carries", name=interface.name, uppers=", ".join(above))
    if interface.mtu is None:
        expanded.add_comment(path, "mtu")


def _expand_interface(interface: Interface) -> dict[str, Any]:
    """Return the TOML table, with derived values, for a bond, a VLAN, an additional bridge or a plain NIC."""
    ports_start = len(interface.lowers) - interface.further_ports
    lower = interface.lowers[0] if ports_start else None
    pairs_by_kind: dict[str, list[tuple[str, object]]] = {
        "nic": [("name", interface.name)],
        "bond": [
            ("name", interface.name),
            ("nics", interface.lowers),
            ("primary", interface.bond_primary or None),
            *_filter_explicit_keys(
                interface, mode=interface.bond_mode, miimon=interface.bond_miimon, hash_policy=interface.bond_hash
            ),
        ],
        "vlan": [("parent", lower), ("id", interface.vlan_id), ("name", interface.name)],
        "bridge": [("name", interface.name), ("port", lower), ("ports", interface.lowers[ports_start:])],
    }

    pairs = pairs_by_kind[interface.kind]
    if not interface.own:
        pairs += [(name, getattr(interface, name)) for name in ("address", "address6", "addresses")]
    pairs.append(("mtu", interface.mtu))
    if interface.kind == "bridge":
        pairs += [(name, getattr(interface, name) or None) for name in ("masquerade", "routed")]
        pairs += _filter_explicit_keys(interface, vlan_aware=interface.vlan_aware, vlans=interface.vlans)
    return _to_toml_values(pairs)


def _filter_explicit_keys(interface: Interface, **values: object) -> list[tuple[str, object]]:
    """Return only the interface settings that the user set explicitly.

    The other settings are left unchanged on an existing interface.
    """
    return [(name, value) for name, value in values.items() if name in interface.stated]
