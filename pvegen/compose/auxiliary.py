"""Names and template values of the standalone scripts that are built next to the node scripts."""

from collections.abc import Callable
from typing import Any

from pvegen.describe.derivation.views import NodeView, View

# Node names cannot contain an underscore, so these never collide with a node script.
QDEVICE_HOST, DEAD_CLUSTER = "qdevice_host.sh", "dead_cluster.sh"


def has_recovery_script(view: View) -> bool:
    """Return whether dead_cluster.sh is built. A single node without scheduled copies has nothing to restore.

    That script is for disaster recovery. Scheduled copies are the backups of /etc/pve that [copies] configures.
    """
    return view.is_cluster or _has_scheduled_copies(view)


def plan_auxiliary_scripts(view: View) -> dict[str, dict[str, Any]]:
    """Return {file name: template values} for the disaster recovery script and the QDevice host's setup script."""
    if not has_recovery_script(view):
        return {}
    cluster, qdevice_address = view.description.cluster.name, view.description.qdevice.address
    scripts: dict[str, dict[str, Any]] = {
        DEAD_CLUSTER: {
            "cluster": cluster,
            "nodes": _format_node_addresses(view, _format_comma_separated_addresses),
            "is_cluster": view.is_cluster,
            "has_scheduled_copies": _has_scheduled_copies(view),
        }
    }
    if view.is_cluster and qdevice_address is not None:
        scripts[QDEVICE_HOST] = {
            "cluster": cluster,
            "address": qdevice_address,
            "nodes": _format_node_addresses(view, _get_host_address),
        }
    return scripts


def _has_scheduled_copies(view: View) -> bool:
    return view.description.copies.storage is not None


def _format_node_addresses(view: View, format_address: Callable[[NodeView], str]) -> str:
    return " ".join(f"{node.name}={format_address(node)}" for node in view.nodes)


def _get_host_address(node: NodeView) -> str:
    """Return the address (or else the name) under which the other nodes know this node."""
    return str(node.host_address or node.name)


def _format_comma_separated_addresses(node: NodeView) -> str:
    """Return all addresses of the node, separated by commas. If one network is down, another may still work."""
    return ",".join(dict.fromkeys([_get_host_address(node), *(str(link.address) for link in node.links)]))
