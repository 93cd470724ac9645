"""Derives a change by comparing the running cluster's members and links with a description."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Mapping

from pvegen.describe.derivation.views import View
from pvegen.probe.corosync import parse_corosync_conf
from pvegen.runbook.change.addresses import plan_address_changes
from pvegen.runbook.change.parts import (
    Part,
    build_address_part,
    plan_link_changes,
    plan_node_removals,
    plan_qdevice_change,
)
from pvegen.tables.qdevice.plan import plan_qdevice_step as described_device

# `shell/clean.sh` keeps the guests of a dead node in a folder with this suffix.
_SAVED_SUFFIX = "-saved"


def find_removed_node_leftovers(
    configuration: str, folders: Collection[str], new: View, returning: Collection[str]
) -> list[Part]:
    """Return a manual cleanup operation for each former cluster member that still has a directory in /etc/pve/nodes.

    `returning` are the described nodes that would join, and find the files or Ceph services of an earlier machine.
    """
    current = {member.name for member in parse_corosync_conf([*map(str.strip, configuration.splitlines())]).members}
    stay = [node.name for node in new.nodes if node.name in current]
    former = [name for name in folders if name not in current and not name.endswith(_SAVED_SUFFIX)]
    rejoining = [name for name in returning if name not in current]
    gone = rejoining or [name for name in former if new.node(name) is None]
    return list(plan_node_removals(stay, dict.fromkeys(gone, ""), rejoining, [], new)) if stay else []


def compare_with_running_cluster(
    configuration: str, members: str, new: View, fresh: Collection[str], unused: Mapping[str, str]
) -> list[Part]:
    """Return the manual changes that the cluster needs before the scripts of the new description can be applied.

    - `configuration`: the content of corosync.conf.
    - `members`: the content of /etc/pve/.members.
    - `fresh`: the nodes whose machine has never been in a cluster.
    - `unused`: the old addresses of members that get a new one, if neither corosync nor Ceph uses them.
    """
    current = {
        member.name: member.links
        for member in parse_corosync_conf([*map(str.strip, configuration.splitlines())]).members
    }
    seen = json.loads(members).get("nodelist", {})
    at = {name: str(seen.get(name, {}).get("ip", "")) for name in current}
    # Clusters created with Proxmox VE 4 or 5 may have a node's name in place of its address.
    rows = {
        name: {key: at[name] if end == name else end for key, end in ends.items()} for name, ends in current.items()
    }
    known = {node.name: str(node.host_address) for node in new.nodes if at.get(node.name) and node.host_address}
    gone = [name for name in current if new.node(name) is None]
    moved = [name for name, address in known.items() if address not in {at[name], *rows[name].values()}]
    in_place = plan_address_changes(unused, {name: rows[name] for name in rows if name not in fresh}, new)
    moved = [name for name in moved if name not in in_place]
    rejoining = [name for name in current if name not in gone and (name in moved or name in fresh)]
    stay = [name for name in current if name not in {*gone, *rejoining}]
    if not stay:
        return []
    found = list(plan_node_removals(stay, {name: at[name] for name in [*gone, *rejoining]}, rejoining, moved, new))
    if in_place:
        # A new link waits for the next run: it needs the network step, which would also replace these addresses.
        found.append(build_address_part(in_place))
    # If the description has no links, the existing ones are left unchanged.
    elif any(node.links for node in new.nodes):
        numbers = sorted({number for name in stay for number in rows[name]})
        found += plan_link_changes(
            {key: {name: rows[name].get(key, "") for name in stay} for key in numbers}, new, stay
        )
    # The same holds for a QDevice. A new one needs no manual step, because the scripts set it up.
    qdevice_host = re.search(r"^\s*host:\s*(\S+)", configuration, re.MULTILINE)
    if qdevice_host and (joining := sorted({*fresh, *rejoining})):
        found.append(Part("admits", {"by": stay[0], "nodes": ", ".join(joining)}))
    elif qdevice_host and described_device(new):
        found += plan_qdevice_change(qdevice_host[1], new, stay, found)
    return found
