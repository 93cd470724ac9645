"""Derives a change by comparing the running cluster's members and links with a description.

The result is a list of manual operations (`Part`), such as the removal of a node. Each has a kind, and the values for
its instructions, in which "by" is the member that runs the commands. parts.py lists the kinds.
"""

import json
import re
from collections.abc import Collection, Mapping

from pvegen.describe.derivation.views import NodeView, View
from pvegen.probe.corosync import Member, parse_corosync_conf
from pvegen.runbook.change.addresses import plan_address_changes
from pvegen.runbook.change.parts import (
    Part,
    build_address_part,
    plan_link_changes,
    plan_node_removals,
    plan_osd_purge,
    plan_qdevice_change,
)
from pvegen.tables.qdevice.plan import plan_qdevice_step

# `shell/clean.sh` keeps the guests of a dead node in a folder with this suffix.
_SAVED_SUFFIX = "-saved"


def find_removed_node_leftovers(
    configuration: str, folders: Collection[str], new: View, returning: Collection[str]
) -> list[Part]:
    """Return a manual cleanup operation for each former cluster member that still has a directory in /etc/pve/nodes.

    `returning` are the described nodes that would join, and find the files or Ceph services of an earlier machine.
    """
    current = {member.name for member in _parse_members(configuration)}
    stay = [node.name for node in new.nodes if node.name in current]
    former = [name for name in folders if name not in current and not name.endswith(_SAVED_SUFFIX)]
    rejoining = [name for name in returning if name not in current]
    gone = [] if rejoining else [name for name in former if new.node(name) is None]
    if not stay:
        return []
    removals = plan_node_removals(stay, dict.fromkeys(rejoining + gone, ""), rejoining, moved=[], new=new)
    return [*removals, *plan_osd_purge(stay, gone, new)]


def compare_with_running_cluster(
    configuration: str, members: str, new: View, fresh: Collection[str], unused: Mapping[str, str]
) -> list[Part]:
    """Return the manual changes that the cluster needs before the scripts of the new description can be applied.

    - `configuration`: the content of corosync.conf.
    - `members`: the content of /etc/pve/.members.
    - `fresh`: the nodes whose machine has never been in a cluster.
    - `unused`: the old addresses of members that get a new one, if neither corosync nor Ceph uses them.
    """
    current = _parse_members(configuration)
    node_list = json.loads(members).get("nodelist", {})
    addresses = {member.name: str(node_list.get(member.name, {}).get("ip", "")) for member in current}
    links = {member.name: _resolve_links(member, addresses[member.name]) for member in current}

    kept_links = {name: links[name] for name in links if name not in fresh}
    in_place = plan_address_changes(unused, kept_links, new)
    moved = [name for name in _list_readdressed_members(addresses, links, new) if name not in in_place]
    gone = [name for name in addresses if new.node(name) is None]
    rejoining = [name for name in addresses if name not in gone and (name in moved or name in fresh)]
    leaving = {name: addresses[name] for name in gone + rejoining}
    stay = [name for name in addresses if name not in leaving]
    if not stay:
        return []

    parts = list(plan_node_removals(stay, leaving, rejoining, moved, new))
    if in_place:
        # A new link waits for the next run: it needs the network step, which would also replace these addresses.
        parts.append(build_address_part(in_place))
    # If the description has no links, the existing ones are left unchanged.
    elif any(node.links for node in new.nodes):
        addresses_by_link = {}
        for number in sorted({*links[name] for name in stay}):
            addresses_by_link[number] = {name: links[name].get(number, "") for name in stay}
        parts += plan_link_changes(addresses_by_link, new, stay)

    # The same holds for a QDevice. A new one needs no manual step, because the scripts set it up.
    qdevice_host = re.search(r"^\s*host:\s*(?P<address>\S+)", configuration, re.MULTILINE)
    joining = sorted({*fresh, *rejoining})
    if qdevice_host and joining:
        # This operation removes the QDevice, so that the nodes can join.
        parts.append(Part("admits", {"by": stay[0], "nodes": ", ".join(joining)}))
    elif qdevice_host and plan_qdevice_step(new):
        parts += plan_qdevice_change(qdevice_host["address"], new, stay, parts)
    parts += plan_osd_purge(stay, gone, new)
    return parts


def _parse_members(configuration: str) -> list[Member]:
    return parse_corosync_conf([line.strip() for line in configuration.splitlines()]).members


def _resolve_links(member: Member, address: str) -> dict[int, str]:
    """Return a member's addresses by link. Clusters created with Proxmox VE 4 or 5 may have its name instead."""
    return {number: address if host == member.name else host for number, host in member.links.items()}


def _list_readdressed_members(
    addresses: Mapping[str, str], links: Mapping[str, dict[int, str]], new: View
) -> list[str]:
    """Return the members whose described address is neither their present one, nor that of one of their links."""
    readdressed = []
    for node in new.nodes:
        present = addresses.get(node.name)
        if not present or not node.host_address or _keeps_ipv6_address(node, present, links[node.name]):
            continue
        if node.host not in (present, *links[node.name].values()):
            readdressed.append(node.name)
    return readdressed


def _keeps_ipv6_address(node: NodeView, present: str, links: Mapping[int, str]) -> bool:
    """Return whether a member is known by a described IPv6 address, and its IPv4 address does not replace link 0."""
    if present not in map(str, node.ipv6_addresses):
        return False
    is_link0_on_ipv4 = re.fullmatch(r"[0-9.]+", links.get(0, "")) is not None
    has_own_link0 = any(link.number == 0 and link.address != node.host_address for link in node.links)
    return has_own_link0 or not is_link0_on_ipv4
