"""Turns the changes between two cluster descriptions into manual operations, called parts.

These are upgrades, nodes that leave or join, new addresses, corosync link and QDevice changes, and removed objects.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from pvegen.comparison.dropped import list_dropped_objects
from pvegen.compose.membership import joins_through_api
from pvegen.compose.update import can_upgrade_directly
from pvegen.describe.derivation.views import View
from pvegen.pve.removal import load_removal_kinds
from pvegen.runbook.change.addresses import AddressChange, list_unused_addresses, plan_address_changes
from pvegen.tables.certificate.plan import format_install_command
from pvegen.tables.dropped_object import DroppedObject
from pvegen.tables.fates import Fate
from pvegen.tables.qdevice.plan import plan_qdevice_step as described_device


class Part(NamedTuple):
    """One manual operation within a cluster change, such as removing a node.

    - `kind`: selects the instruction text and the steps.
    - `facts`: the values to insert into both.
    """

    kind: str
    facts: dict[str, Any]


class LinkChange(NamedTuple):
    """The addition or removal of one corosync link. rows lists each node's links after this change."""

    number: int
    adds: bool
    addresses: dict[str, str]
    priority: int | None
    rows: tuple[str, ...]


class RemovedObject(NamedTuple):
    """A cluster object, such as a storage, that was dropped from the description and must be deleted manually.

    It holds the command that deletes the object, and the object's entry in a file of /etc/pve (see `shell/gone.sh`).
    """

    table: str
    name: str
    command: tuple[str, ...]
    file: str
    entry: str


def list_manual_change_operations(old: View, new: View, replaced: Sequence[str]) -> list[Part]:
    """Return the manual operations that take a cluster from the old description to the new one, in dependency order.

    A node with a new address leaves and joins again if corosync or Ceph uses the old one.
    """
    kept = [node for node in old.nodes if node.name not in replaced]
    links = {node.name: {link.number: str(link.address) for link in node.links} for node in kept}
    in_place = plan_address_changes(list_unused_addresses(old), links, new)
    moved = [node.name for node in new.nodes if (was := old.node(node.name)) and was.host_address != node.host_address]
    moved = [name for name in moved if name not in in_place]
    rejoining = [node.name for node in new.nodes if old.node(node.name) and node.name in {*moved, *replaced}]
    gone = [node.name for node in old.nodes if new.node(node.name) is None]
    found = []
    if old.description.cluster.target != new.description.cluster.target:
        found.append(Part("upgrade", _describe_upgrade(old, new)))
    stay = [node.name for node in old.nodes if node.name not in {*gone, *rejoining}]
    if not stay:
        return [*found, Part("none_stays", {})] if old.is_cluster else found
    if old.is_cluster and new.nodes[0].name not in stay:
        return [Part("first_joins", {"node": new.nodes[0].name, "member": stay[0]})]
    found += plan_node_removals(
        stay, {name: _get_host_address(old, name) for name in [*gone, *rejoining]}, rejoining, moved, new
    )
    if in_place:
        found.append(build_address_part(in_place))
    if old.is_cluster:
        found += plan_link_changes(_get_link_addresses(old, stay), new, stay)
    members = list(stay)
    for node in new.nodes:
        if node.name not in members:
            by = node.member if node.member in members else members[0]
            members.append(node.name)
            facts = {"node": node.name, "by": by, "left": len(members), "others_left": bool(gone or rejoining)}
            facts["opening_steps"] = _list_opening_steps(new)
            facts["certificate_command"] = format_install_command(node.name) if node.node.custom_certificate else ""
            found.append(
                Part("comes", {**facts, "rejoins": node.name in rejoining, "address": str(node.host_address or "")})
            )
    found += plan_qdevice_change(_get_qdevice_address(old), new, members, found)
    if things := list(_list_removed_objects(old, new)):
        found.append(Part("things", {"by": stay[0], "things": things, "is_standalone": not old.is_cluster}))
    return found


def _list_opening_steps(view: View) -> list[str]:
    """Return the script steps with which a member admits the address of a node that is about to join."""
    is_web_restricted = joins_through_api(view) and view.description.web.is_restricted
    return ["web"] * is_web_restricted + ["firewall"] * bool(view.description.firewall.management)


def plan_node_removals(
    stay: Sequence[str], gone: Mapping[str, str], rejoining: Sequence[str], moved: Sequence[str], new: View
) -> Iterator[Part]:
    """Yield one manual operation for each node that must be removed from the cluster.

    - `gone`: maps these nodes to their addresses.
    - `rejoining`: those that come back as new machines.
    - `moved`: those that come back with another address.
    """
    left = len(stay) + len(gone)
    reused = {str(node.host_address) for node in new.nodes}
    for name, old_address in gone.items():
        left -= 1
        # The step "off" waits until this address is silent, which it never is if a new machine has it.
        address = "" if old_address in reused else old_address
        facts = {"address": address, "left": left, "back": name in rejoining, "moved": name in moved}
        yield Part("leaves", {"node": name, "by": stay[0], "old_address": old_address, **facts})


def build_address_part(changes: Mapping[str, AddressChange]) -> Part:
    """Return the manual operation that gives members their new addresses in place."""
    return Part("addresses", {"names": " and ".join(changes), "changes": list(changes.values())})


def plan_qdevice_change(was: str, new: View, nodes: Sequence[str], found: Sequence[Part]) -> Iterator[Part]:
    """Yield a manual operation if the QDevice changes, or must be set up again after nodes have left or joined."""
    address = _get_qdevice_address(new)
    if address != was or (address and any(part.kind in ("leaves", "comes") for part in found)):
        options = described_device(new).get("options", [])
        yield Part("qdevice", {"by": nodes[0], "address": address, "options": options, "is_new": address != was})


def _get_qdevice_address(view: View) -> str:
    return str(described_device(view).get("address", ""))


def _get_host_address(view: View, name: str) -> str:
    node = view.node(name)
    return str(node.host_address or "") if node else ""


def _describe_upgrade(old: View, new: View) -> dict[str, Any]:
    was, now = (view.description.cluster.target for view in (old, new))
    nodes = [node.name for node in new.nodes if old.node(node.name)]
    by_update = old.is_cluster == new.is_cluster and can_upgrade_directly(was, now)
    # Since pve-common 8.2.9, Proxmox VE no longer reads etcnet's files.
    leaves_etcnet = was.startswith("alt-") and now == "alt-p11"
    return {"old": was, "new": now, "by_update": by_update, "nodes": nodes, "leaves_etcnet": leaves_etcnet}


def plan_link_changes(was: dict[int, dict[str, str]], new: View, nodes: list[str]) -> Iterator[Part]:
    """Yield a manual operation if the cluster's corosync links differ from those in the new description.

    `was` holds the current addresses, by link number and node.
    """
    if moves := _order_link_changes(was, new, nodes):
        yield Part("links", {"by": nodes[0], "moves": moves, "nodes": list(nodes)})


def _order_link_changes(was: dict[int, dict[str, str]], new: View, nodes: list[str]) -> list[LinkChange]:
    """Return the link additions and removals, in an order in which corosync always has a working link.

    corosync cannot change the address of an existing link (check_things_have_not_changed). If necessary, the new
    network is therefore added under a temporary link number first.
    """
    now = _get_link_addresses(new, nodes)
    changed = [number for number in now if number in was and was[number] != now[number]]
    free = next((number for number in range(8) if number not in {*was, *now}), None)
    order = [(number, now[number]) for number in now if number not in was]
    for number in changed:
        there = number, now[number]
        # If another link stays up, this one can simply be removed and added again.
        if free is None or len(now) > len(changed):
            order += [(number, {}), there]
        else:
            order += [(free, now[number]), (number, {}), there, (free, {})]
    order += [(number, {}) for number in was if number not in now]
    ends, moves = dict(was), []
    for number, addresses in order:
        ends = {key: value for key, value in {**ends, number: addresses}.items() if value}
        rows = [" ".join([node, *(f"{key}={ends[key][node]}" for key in sorted(ends))]) for node in sorted(nodes)]
        priority = _get_link_priority(number, new) if addresses else None
        moves.append(LinkChange(number, bool(addresses), addresses, priority, tuple(rows)))
    return moves


def _get_link_addresses(view: View, nodes: list[str]) -> dict[int, dict[str, str]]:
    """Return the nodes' addresses by link number. If no link is described, a node's own address is link 0."""
    found: dict[int, dict[str, str]] = {}
    for node in view.nodes:
        if node.name in nodes:
            for number, address in [(link.number, link.address) for link in node.links] or [(0, node.host_address)]:
                found.setdefault(number, {})[node.name] = str(address)
    return found


def _get_link_priority(number: int, view: View) -> int | None:
    return next((link.priority for node in view.nodes for link in node.links if link.number == number), None)


def _list_removed_objects(old: View, new: View) -> Iterator[RemovedObject]:
    """Yield the dropped objects that `change.sh` removes. Dependent objects come first."""
    for dropped in list_dropped_objects(old, new):
        if has_removal_step(dropped):
            kind, name = load_removal_kinds()[dropped.kind], dropped.id
            entry = f"{kind.name}:{name}" if kind.file == "user.cfg" else name
            yield RemovedObject(kind.table, name, dropped.command, kind.file, entry)


def has_removal_step(dropped: DroppedObject) -> bool:
    """Return whether `change.sh` has a step that removes a dropped object."""
    return dropped.fate == Fate.STAYS and dropped.kind in _KINDS_WITH_STEP and bool(dropped.command)


# The kinds of objects that `change.sh` removes.
_KINDS_WITH_STEP = ("token", "user", "group", "role", "pool", "backup", "realm", "storage")
