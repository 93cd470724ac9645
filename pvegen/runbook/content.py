"""Collects the runbook's template values from the description, the planned steps and the rendered scripts.

The runbook is the checklist for setting up a cluster at the nodes' consoles. A `Task` is one command in it. Its fields
are its kind, the node, the command, the other node involved, and further template values (`facts`).

These values of a node's script decide its tasks:

- "creates": whether the node creates the cluster. Any other node joins through the node that "member" names.
- "by_api": whether it joins through the API instead of SSH. "fingerprints" says the same of the whole cluster.
- "admits": whether it has the action `admit`, which lets joining nodes log in with root's password for a while.
"""

import re
from collections.abc import Iterable
from typing import Any

from pvegen import __version__
from pvegen.compose import Script
from pvegen.compose.auxiliary import has_recovery_script
from pvegen.compose.installation import plan_installation_script
from pvegen.compose.update import has_update_script
from pvegen.describe.derivation.views import NodeView, View, sort_nodes_in_run_order
from pvegen.runbook import cluster_objects
from pvegen.runbook.bundle_commands import MOUNT, format_all_nodes_command, list_unpack_commands
from pvegen.runbook.diagram import draw_cluster_diagram
from pvegen.runbook.messages import ScriptMessages
from pvegen.runbook.ports import list_required_ports
from pvegen.runbook.task import Task
from pvegen.runbook.tree import build_interface_tree, format_interface_tree, list_node_networks, load_diagram_labels
from pvegen.shell.render import Renderer
from pvegen.shell.rendered_script import RenderedScript
from pvegen.tables.declaration import load_declaration
from pvegen.targets import Target

# Finds the default of --confirm-within in the scripts' shared code: N in confirm_within=N or in
# confirm_within=${confirm_within:-N}.
_CONFIRM_TIMEOUT = re.compile(r"confirm_within=(?:\$\{confirm_within:-)?(?P<seconds>\d+)")
_DIGITS_PER_GROUP = 8


def build_runbook_values(
    view: View,
    target: Target,
    scripts: list[Script],
    rendered: list[RenderedScript],
    digests: dict[str, str],
    renderer: Renderer,
) -> dict[str, Any]:
    """Return the values for `templates/runbook.j2`. The arguments are those of `render_runbook`."""
    by_node = {script.node: script for script in scripts}
    order = sort_nodes_in_run_order(view.nodes)
    nodes = [_build_node_template_values(view, node, by_node) for node in order]
    networks = list_node_networks(view)
    managed = [node for node in order if node.managed_interfaces]
    confirm_timeout = _find_confirm_timeout(rendered) if managed else ""

    first_script = f"{order[0].name}.sh"
    placeholders = _get_common_placeholders(view, target, renderer) | {"again": first_script}
    if confirm_timeout:
        placeholders["seconds"] = confirm_timeout

    cluster = view.description.cluster.name
    has_launcher = bool(view.description.bundle.signers)  # the nodes then get the command pvegen-bundle
    return {
        "what": "Runbook",
        "cluster": cluster,
        "has_launcher": has_launcher,
        "unpack_commands": [MOUNT, *list_unpack_commands(cluster)],
        "apply_all": format_all_nodes_command(cluster, has_launcher=has_launcher),
        "form_cluster": format_all_nodes_command(cluster, has_launcher=False),
        "update_all": format_all_nodes_command(cluster, "update", has_launcher=has_launcher),
        "title": target.title,
        "version": __version__,
        "is_cluster": view.is_cluster,
        "has_installation_script": bool(plan_installation_script(view, target)),
        "has_recovery_script": has_recovery_script(view),
        "has_update_script": has_update_script(view, target),
        "series": target.pve["series"],
        "target": target.name,
        "trust": view.description.ssh.trust,
        "by_api": scripts[0].values["fingerprints"],
        "confirm_timeout": confirm_timeout,
        "network_script": f"{managed[0].name}.sh" if managed else "",
        "existing_nodes": [node.name for node in order if not node.manages_main_bridge],
        "limits": scripts[0].values["limits"],
        "minutes": view.description.ssh.open_minutes,
        "nodes": nodes,
        "networks": networks,
        "tiles": draw_cluster_diagram(nodes, networks),
        "keys": list_ssh_key_setup_tasks(view, order, by_node),
        "needs": _list_prerequisites(view, target),
        "described_packages": list_packages_to_install(scripts),
        "has_medium": can_use_medium(view, target),
        "checksums": [(name, _split_checksum_into_groups(digest)) for name, digest in digests.items()],
        "ports": list_required_ports(view, target, renderer),
        "cluster_objects": cluster_objects.list_cluster_objects(view),
        "storages": bool(view.description.storage),
        "tables": _collect_table_values(view, scripts),
        "sample_tasks": _pick_one_task_per_kind([*node["tasks"] for node in nodes]),
        "message": ScriptMessages(renderer, placeholders),
        "first": first_script,
    }


def _collect_table_values(view: View, scripts: list[Script]) -> dict[str, Any]:
    values: dict[str, Any] = {}
    for table in view.tables:
        if build_values := load_declaration(table).runbook.build_values:
            values |= build_values(view, scripts)
    return values


def _get_common_placeholders(view: View, target: Target, renderer: Renderer) -> dict[str, str]:
    """Return the values of the message placeholders that are the same on every node."""
    placeholders = {
        "cluster": view.description.cluster.name,
        "minutes": str(view.description.ssh.open_minutes),
        # Optional parts of messages, which the runbook's commands do not cause.
        "part": "",
        "then": "",
    }
    if view.is_cluster:
        placeholders["ports"] = renderer.messages.format_plain_message(f"cluster.ports_{target.pve['corosync']}")
    return placeholders


def _find_confirm_timeout(rendered: list[RenderedScript]) -> str:
    """Return the seconds in which a network change must be confirmed, or "" if the runtime does not define them."""
    found = _CONFIRM_TIMEOUT.search(rendered[0].runtime.text)
    return found["seconds"] if found else ""


def _split_checksum_into_groups(digest: str) -> list[str]:
    """Split a checksum into groups of eight digits."""
    return [digest[at : at + _DIGITS_PER_GROUP] for at in range(0, len(digest), _DIGITS_PER_GROUP)]


def _build_node_template_values(view: View, node: NodeView, by_node: dict[str, Script]) -> dict[str, Any]:
    """Return the template values of one node: its role, interfaces, storages and checklist."""
    script = by_node[node.name]
    rows = build_interface_tree(node, alone=not script.values["is_cluster"])
    rows += cluster_objects.list_storage_rows(view, node)
    return {
        "name": node.name,
        "fqdn": node.fqdn,
        "script": f"{node.name}.sh",
        "creates": node.creates,
        "member": node.member or "",
        "mac": node.node.mac or "",
        "role": _describe_node_role(node, is_cluster=script.values["is_cluster"]),
        "tree": rows,
        "outline": format_interface_tree(rows),
        "tasks": list_node_tasks(script, by_node),
    }


def _describe_node_role(node: NodeView, *, is_cluster: bool) -> str:
    """Return a label that says whether the node creates the cluster, joins it or is standalone."""
    if not is_cluster:
        kind = "alone"
    elif node.creates:
        kind = "creates"
    else:
        kind = "joins"
    return load_diagram_labels()[kind].format(member=node.member)


def list_node_tasks(script: Script, by_node: dict[str, Script]) -> list[Task]:
    """Return the commands of the first visit to a node, in order."""
    node, name = script.node, f"{script.node}.sh"
    member = by_node.get(script.values["member"])  # the node through which it joins
    facts = {
        "by_api": script.values["by_api"],
        "admits": member is not None and member.values["admits"],
        "offers_admit": script.values["admits"],
        "secrets": list(cluster_objects.list_prompted_secrets(script)),
    }
    apply = f"sh {name} apply --ask"
    if member is not None and script.values["by_api"] and not _get_member_fingerprint(script):
        apply += " --fingerprint AA:BB:..."
    tasks = [Task("ask", node, apply, member.node if member else "", facts)]

    enables_firewall = any(step.name == "firewall" and step.values.get("enable") for step in script.steps)
    if script.values["creates"] and enables_firewall:
        tasks.append(Task("confirm", node, f"sh {name} confirm"))

    joiners = [other for other in by_node.values() if other.values["member"] == node and other.values["by_api"]]
    if joiners:
        names = ", ".join(other.node for other in joiners)
        fingerprint = _get_member_fingerprint(joiners[0])
        tasks.append(Task("fingerprint", node, f"sh {name} fingerprint", names, {"fingerprint": fingerprint}))
    return tasks


def _get_member_fingerprint(script: Script) -> str:
    """Return the described fingerprint of the member through whose API a node joins, or ""."""
    return str(next(step.values["fingerprint"] for step in script.steps if step.name == "join") or "")


def list_ssh_key_setup_tasks(view: View, order: list[NodeView], by_node: dict[str, Script]) -> list[Task]:
    """Return the commands that create and print each node's SSH keys, if the description lacks any of them."""
    steps = [step for script in by_node.values() for step in script.steps if step.name == "trust"]
    if view.description.ssh.trust != "keys" or not any(step.values["missing"] for step in steps):
        return []
    return [
        Task(kind, node.name, f"sh {node.name}.sh {call}")
        for node in order
        for kind, call in (("make_key", "apply --only trust"), ("keys", "keys"))
    ]


def _list_prerequisites(view: View, target: Target) -> dict[str, Any]:
    """Return the runbook's list of prerequisites for the network switches, DNS and the OS installation."""
    interfaces = [*node.interfaces for node in view.nodes]
    return {
        "lacp": any(interface.bond_mode == "802.3ad" for interface in interfaces),
        "vlans": sorted({interface.vlan_id for interface in interfaces if interface.vlan_id is not None}),
        "mtu": max((interface.mtu or 0 for interface in interfaces), default=0),
        "multicast": view.is_cluster and target.pve["corosync"] == 2,
        "time_servers": list(view.description.time.servers),
        "by_dns": view.description.cluster.names == "dns",
        "packages": list(target.release["packages"]),
    }


def can_use_medium(view: View, target: Target) -> bool:
    """Return whether `pvegen medium` can supply the packages of these nodes."""
    return target.release["package_manager"] == "dpkg" and has_update_script(view, target)


def list_packages_to_install(scripts: Iterable[Script]) -> list[str]:
    """Return the described packages that any of these scripts installs."""
    steps = [step for script in scripts for step in script.steps if step.name == "install"]
    return sorted({*step.values.get("install", ()) for step in steps})


def _pick_one_task_per_kind(tasks: list[Task]) -> list[Task]:
    """Pick one example of each kind of checklist task, for the runbook.

    For `apply --ask`, a node that joins the cluster is preferred, because its run includes prompts.
    """
    by_kind: dict[str, Task] = {}
    for task in tasks:
        if task.kind not in by_kind or (task.other and not by_kind[task.kind].other):
            by_kind[task.kind] = task
    return list(by_kind.values())
