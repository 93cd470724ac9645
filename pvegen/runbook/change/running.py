"""A change as the running cluster shows it: its nodes and links, beside what a folder was built of."""

from __future__ import annotations

import json
import re
from collections.abc import Collection

from pvegen.describe.derivation.views import View
from pvegen.plan.qdevice import plan_qdevice as described_device
from pvegen.probe.corosync import parse_corosync_conf
from pvegen.runbook.change.parts import Part, plan_link_changes, plan_node_removals, plan_qdevice_change


def find_removed_node_leftovers(configuration: str, folders: Collection[str], new: View) -> list[Part]:
    """What is still to do for nodes that are out of the cluster, and have a folder in /etc/pve/nodes."""
    inside = {member.name for member in parse_corosync_conf([*map(str.strip, configuration.splitlines())]).members}
    stay = [node.name for node in new.nodes if node.name in inside]
    gone = [name for name in folders if name not in inside and new.node(name) is None]
    return list(plan_node_removals(stay, dict.fromkeys(gone, ""), [], [])) if stay else []


def compare_with_running_cluster(configuration: str, members: str, new: View, fresh: Collection[str]) -> list[Part]:
    """What people have to do before the scripts of the new description fit.

    configuration, members: the texts of corosync.conf and .members; fresh: nodes that are machines without a cluster.
    """
    inside = {
        member.name: member.links
        for member in parse_corosync_conf([*map(str.strip, configuration.splitlines())]).members
    }
    seen = json.loads(members).get("nodelist", {})
    at = {name: str(seen.get(name, {}).get("ip", "")) for name in inside}
    # Clusters that began with Proxmox VE 4 or 5 may have a node's name in the place of its address.
    rows = {name: {key: at[name] if end == name else end for key, end in ends.items()} for name, ends in inside.items()}
    known = {node.name: str(node.host_address) for node in new.nodes if at.get(node.name) and node.host_address}
    gone = [name for name in inside if new.node(name) is None]
    moved = [name for name, address in known.items() if address not in {at[name], *rows[name].values()}]
    anew = [name for name in inside if name not in gone and (name in moved or name in fresh)]
    stay = [name for name in inside if name not in {*gone, *anew}]
    if not stay:
        return []
    found = list(plan_node_removals(stay, {name: at[name] for name in [*gone, *anew]}, anew, moved))
    # Links that are not described are left alone.
    if any(node.links for node in new.nodes):
        numbers = sorted({number for name in stay for number in rows[name]})
        found += plan_link_changes(
            {key: {name: rows[name].get(key, "") for name in stay} for key in numbers}, new, stay
        )
    # So is a device; the scripts make a new one.
    there = re.search(r"^\s*host:\s*(\S+)", configuration, re.MULTILINE)
    if there and described_device(new):
        found += plan_qdevice_change(there[1], new, stay, found)
    return found
