"""The steps that concern a single node: host identity, time, host names and services.

A `Step` has its name, the name of its shell template, and the values for that template. `target` has the properties of
the system that the nodes run. `node.node` is the [[node]] table as written, and `node.host` is the address that the
node's name resolves to, or "" if it is unknown. A named node is one that `servers` in [time] lists as a time server.
"""

from datetime import date
from typing import Any

from pvegen import network
from pvegen.compose.described_objects import list_described_object_lines
from pvegen.compose.network import list_main_nics
from pvegen.describe.derivation import time_servers
from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.pve.removal import UNDO_KINDS
from pvegen.pve.removal_patterns import can_match_host_kind
from pvegen.script import Step
from pvegen.targets import Target
lazy from pvegen.tables.files.time_sources import format_chrony_files, list_chrony_directives

EPOCH = date(1970, 1, 1)
# If chrony serves its own clock (the directive "local"), the kernel never sets the hardware clock, so chronyd must.
# Without "rtconutc" and /etc/adjtime, chronyd would write the local time (setup_config in chrony's rtc_linux.c).
# "LOCAL" in /etc/adjtime still has priority.
RTC_DIRECTIVES = ("rtcfile /var/lib/chrony/rtc", "rtcautotrim 1", "rtconutc")


def plan_host_checks(view: View, target: Target, node: NodeView, cluster_build: list[str]) -> Step:
    values = {
        "release_file": target.release["file"],
        "release_pattern": target.release["pattern"],
        "series": " ".join(target.pve["series"]),
        "packages": target.release["packages"],
        # Another network manager is a problem only if the script configures interfaces.
        "rivals": target.network["rivals"] if node.managed_interfaces else [],
        "written": ["/etc", "/root", "/var/lib", "/var/log"],  # these need free space
        "mac": node.node.mac,
        "mac_nics": network.replace_macs_with_nic_names(list_main_nics(node), network.list_nic_macs(node)),
        "machine_id": node.node.machine_id,
        # The checksum of the cluster-wide settings, on which all nodes must agree, and the node that applies them.
        "cluster_build": cluster_build,
        "declined_undos": _list_declined_undos(view),
        "lists_objects": node is view.nodes[0],
        "described_objects": list_described_object_lines(view) if node is view.nodes[0] else [],
    }
    return Step(name="host", snippet="host", values=values)


def _list_declined_undos(view: View) -> list[str]:
    """Return the patterns for the shell function is_undo_declined."""
    exceptions = view.description.exclusive.exceptions
    patterns = [pattern for pattern in exceptions if any(can_match_host_kind(pattern, kind) for kind in UNDO_KINDS)]
    # The renewals of an account fail without its CA, so deleting only the key `ca` keeps it.
    return patterns + [f"acme-ca/{account.name}" for account in view.description.acme.account]


def plan_time_sync(view: View, target: Target, node: NodeView) -> Step:
    released = target.pve["released"]
    values = {
        "timezone": view.description.cluster.timezone,
        "timezone_file": target.time["timezone_file"],
        "services": target.time["services"],
        "masked": " ".join(target.time["mask"]),
        "config_of": list(target.time["config"].items()),
        "servers": time_servers.list_configured_servers(view),
        "other_servers": {None: "", True: "disable", False: "enable"}[view.description.time.disable_other_servers],
        "chrony_files": _format_chrony_files(view, node),
        "serving_text": _format_serving_lines(view, node),
        "released": (released - EPOCH).days * 86400,  # a clock before the release date must be wrong
        "released_day": released.isoformat(),
    }
    # If the description has no time zone, the node's time zone is left unchanged.
    return Step(name="time", snippet="time" if view.description.cluster.timezone else "time_service", values=values)


def _get_chrony_unit(target: Target) -> str:
    return "chronyd" if "chronyd" in target.time["services"] else "chrony"


def _format_serving_lines(view: View, node: NodeView) -> str:
    """Return the lines "serve DIRECTIVE" for the shell function want_time_serving."""
    if node not in time_servers.list_serving_nodes(view):
        return ""
    directives = [f"allow {address}" for address in time_servers.list_client_addresses(view)]
    # Clients that see a real server and a differing own clock follow neither. With "orphan", several nodes elect one.
    if not _has_external_source(view):
        directives.append("local stratum 10 orphan")
        if not any(words[0] in ("rtcsync", "rtcfile") for words in _list_described_directives(view, node)):
            directives += RTC_DIRECTIVES
    return "".join(f"serve {directive}\n" for directive in directives)


def _has_external_source(view: View) -> bool:
    """Return whether `servers`, or a described chrony file of a node that it names, has a source that is no node."""
    for node in time_servers.list_serving_nodes(view):
        for directive, *arguments in _list_described_directives(view, node):
            is_source = directive in ("server", "pool", "peer", "refclock") and "noselect" not in arguments
            if is_source and arguments and time_servers.find_server_node(view, arguments[0]) is None:
                return True
    return time_servers.has_external_server(view)


def _list_described_directives(view: View, node: NodeView) -> list[list[str]]:
    if not view.description.file:
        return []
    return list_chrony_directives(view, node)


def _format_chrony_files(view: View, node: NodeView) -> str:
    if not (view.description.time.disable_other_servers and view.description.file):
        return ""
    return format_chrony_files(view, node)


def plan_host_names(view: View, target: Target, node: NodeView) -> Step:
    with_address = [member for member in view.nodes if member.host]
    lines = {member.name: f"{member.host} {member.fqdn} {member.name}\n" for member in with_address}
    values = {
        "own": node.name,
        "own_address": node.host or "",
        "own_fqdn": node.fqdn,
        # Only a kept address needs checking: the network step has already verified a described one.
        "kept": node.node.address == "keep",
        "hosts": view.description.cluster.names == "hosts",
        "text": "".join(lines.values()),
        # By the tab, the shell function new_hosts and `pvegen import` distinguish these lines from those of nodes.
        "extra": "".join(line.replace(" ", "\t", 1) + "\n" for line in view.description.network.extra_hosts),
        "further": " ".join(
            f"{member.name}={address}"
            for member in with_address
            for address in (*member.sibling_addresses, *member.ipv6_addresses)
        ),
        "own_line": lines.get(node.name, ""),
        "other_lines": "".join(line for name, line in lines.items() if name != node.name),
        "names": " ".join(f"{member.name} {member.fqdn}" for member in with_address),
        "unknown": [{"name": member.name, "fqdn": member.fqdn} for member in view.nodes if not member.host],
    }
    return Step(name="names", snippet="names", values=values)


def plan_systemd_services_step(view: View, target: Target, node: NodeView) -> dict[str, Any]:
    # Older RPM packages may have left corosync's example configuration. Targets that always ship it use the stub step.
    example = target.release["package_manager"] == "rpm" and not target.corosync["stub"]
    described = {service.name for service in select_node_entries(view.description.service, node.name, "name")}
    before = [unit for unit in target.services["before"] if unit not in described]
    return {**target.services, "before": before, "alone": not view.is_cluster, "example": example}


def plan_pve_manager_step(view: View, target: Target, node: NodeView) -> Step:
    values = {
        "after": target.services["after"],
        "onboot": target.services["onboot"],
        "address": node.host_address or node.name,
        "others": len(view.nodes) - 1,
    }
    return Step(name="manager", snippet="manager", values=values)


def plan_health_step(view: View, target: Target, node: NodeView) -> Step:
    own_pools = [f"{kind}/{pool.name}" for kind in ("zfs", "lvmthin") for pool in getattr(node.node, kind)]
    mount_points = {*other.node.pool_mount_points for other in view.nodes}
    other_mount_points = mount_points - node.node.pool_mount_points
    values = {
        "own_pools": " ".join(own_pools),
        "other_mount_points": " ".join(sorted(other_mount_points)),
        "network_manager": target.network["manager"],
        "chrony_unit": _get_chrony_unit(target),
        "time_role": _get_time_role(view, node),
    }
    return Step(name="health", snippet="health", values=values)


def _get_time_role(view: View, node: NodeView) -> str:
    """Return the node's role for the shell function expect_time_source.

    A "server" serves its own clock, a "relay" passes on the time of an external source, and a "client" is not listed as
    a time server.
    """
    if not view.description.time.servers:
        return "undescribed"
    if node not in time_servers.list_serving_nodes(view):
        return "client"
    return "relay" if _has_external_source(view) else "server"
