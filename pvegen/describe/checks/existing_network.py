"""Checks nodes without `nic`, whose main bridge pvegen does not manage, for settings that would need that bridge.

The main bridge, usually vmbr0, has the node's address, and the key `nic` names its port. For example, `gateway` without
`nic` is an error. A path names a key of the description, such as ("node", 0, "gateway").
"""

from collections.abc import Iterator

from pvegen.describe.checks.context import CheckContext, truncate_names
from pvegen.describe.derivation.network import MAIN_BRIDGE_KEYS
from pvegen.describe.derivation.views import NodeView
from pvegen.document.source import Path
from pvegen.messages.diagnostic import LineReference


def check_nodes_without_nic(context: CheckContext) -> None:
    """Report nodes that omit the `nic` key although another of their network settings requires it.

    Nodes that need `nic` because of the same setting share one error.
    """
    affected: dict[str, list[tuple[NodeView, Path]]] = {}
    for node in context.view.nodes:
        nic_paths: list[Path] = [("network", "nic"), (*node.path, "nic")]
        if node.node.nic or context.description.network.nic or not context.is_valid(*nic_paths):
            continue
        for name, path in _iter_main_bridge_settings(context, node):
            if context.is_valid(path):
                affected.setdefault(name, []).append((node, path))
                break

    for name, settings in affected.items():
        first_node, path = settings[0]
        nodes = truncate_names([node for node, _ in settings])
        context.report(
            "main_bridge_key_without_nic", first_node.path, nodes=nodes, key=name, first=LineReference(path, "key")
        )


def _iter_main_bridge_settings(context: CheckContext, node: NodeView) -> Iterator[tuple[str, Path]]:
    """Yield the name and path of each setting that configures a node's main bridge or depends on it."""
    description = context.description
    for key in MAIN_BRIDGE_KEYS:
        for table, path in ((node.node, (*node.path, key)), (description.network, ("network", key))):
            if key in table.list_explicit_keys() or (key in table.KEYS and context.is_written(path)):
                yield key, path
    if node.node.address == "keep":
        yield 'address = "keep"', (*node.path, "address")
    if description.install and description.install.list_explicit_keys():
        yield "[install]", ("install",)
    if node.node.install and node.node.install.list_explicit_keys():
        yield "[node.install]", (*node.path, "install")
    for route in node.main.ways:  # the static routes over the main interface
        yield f"The route to {route.to}", (*route.path, "via")
    for interface in node.interfaces:
        # Their firewall rule and proxy ARP setting name the main interface.
        yield from ((key, (*interface.path, key)) for key in ("masquerade", "routed") if getattr(interface, key))
        if interface.kind == "nic" and interface.name == description.network.bridge_name:
            yield f"The reference to {interface.name}", interface.path
