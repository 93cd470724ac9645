"""Turns the changes between two cluster descriptions into manual operations, called parts.

An old member stays, is gone for good, or is rejoining: it leaves and joins again, because it gets a new machine or has
moved to another address.

For example, deleting the node pve3 from a cluster of three gives

    Part("leaves", {"node": "pve3", "by": "pve1", "left": 2, "back": False, ...})

templates/change.j2 turns each part into instructions, and steps.py into the numbered steps of `change.sh`. A dropped
object, such as a user, is in the old description only. It needs a manual step if no script removes it (`Fate.STAYS`).
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Literal, NamedTuple

from pvegen.comparison.dropped import list_dropped_objects
from pvegen.compose.membership import joins_through_api
from pvegen.compose.update import can_upgrade_directly
from pvegen.describe.derivation.views import View
from pvegen.pve.removal import load_removal_kinds
from pvegen.runbook.change.addresses import AddressChange, list_unused_addresses, plan_address_changes
from pvegen.tables.certificate.plan import format_install_command
from pvegen.tables.dropped_object import DroppedObject
from pvegen.tables.fates import Fate
from pvegen.tables.qdevice.plan import plan_qdevice_step

PartKind = Literal[
    "upgrade",  # to another target
    "none_stays",  # impossible: no member would remain
    "first_joins",  # impossible: the first node of the description would have to join
    "leaves",  # a node leaves the cluster
    "addresses",  # members get new addresses in place
    "links",  # corosync links change
    "admits",  # the QDevice is removed, so that nodes can join
    "comes",  # a node joins
    "qdevice",  # the QDevice is set up or removed
    "osds",  # the Ceph OSDs of the nodes that have left for good are purged
    "things",  # dropped objects are removed
]


class Part(NamedTuple):
    """One manual operation within a cluster change, such as removing a node.

    - `kind`: selects the instruction text and the steps.
    - `facts`: the values to insert into both. "by" is the member that runs the commands, and "left" the number of
      members afterwards.
    """

    kind: PartKind
    facts: dict[str, Any]


class LinkChange(NamedTuple):
    """The addition or removal of one corosync link.

    - `addresses`: each node's address on an added link.
    - `rows`: each node's links after this change, such as "pve1 0=10.0.0.1 1=10.1.0.1".
    """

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
    links = {}
    for node in old.nodes:
        if node.name not in replaced:
            links[node.name] = {link.number: str(link.address) for link in node.links}
    in_place = plan_address_changes(list_unused_addresses(old), links, new)

    in_both = [node.name for node in new.nodes if old.node(node.name)]
    readdressed = [name for name in in_both if _get_host_address(old, name) != _get_host_address(new, name)]
    moved = [name for name in readdressed if name not in in_place]
    rejoining = [name for name in in_both if name in moved or name in replaced]
    gone = [node.name for node in old.nodes if new.node(node.name) is None]
    leaving = {name: _get_host_address(old, name) for name in gone + rejoining}
    stay = [node.name for node in old.nodes if node.name not in leaving]

    parts = []
    if old.description.cluster.target != new.description.cluster.target:
        parts.append(Part("upgrade", _describe_upgrade(old, new)))
    if not stay:
        return [*parts, Part("none_stays", facts={})] if old.is_cluster else parts
    if old.is_cluster and new.nodes[0].name not in stay:
        return [Part("first_joins", {"node": new.nodes[0].name, "member": stay[0]})]

    parts += plan_node_removals(stay, leaving, rejoining, moved, new)
    if in_place:
        parts.append(build_address_part(in_place))
    if old.is_cluster:
        parts += plan_link_changes(_get_link_addresses(old, stay), new, stay)
    parts += _plan_node_joins(stay, rejoining, new, have_others_left=bool(leaving))
    parts += plan_qdevice_change(_get_qdevice_address(old), new, stay, parts)
    parts += plan_osd_purge(stay, gone, new)
    if objects := list(_list_removed_objects(old, new)):
        parts.append(Part("things", {"by": stay[0], "things": objects, "is_standalone": not old.is_cluster}))
    return parts


def is_mere_join(parts: Sequence[Part], new: View) -> bool:
    """Return whether the change only adds nodes that join over SSH."""
    return {part.kind for part in parts} == {"comes"} and not joins_through_api(new)


def needs_manual_steps(parts: Sequence[Part], new: View) -> bool:
    """Return whether the change takes more than an apply, which joins a node unless a member must admit it first."""
    if is_mere_join(parts, new):
        return any(part.facts["opening_steps"] for part in parts)
    return bool(parts)


def _plan_node_joins(
    stay: Sequence[str], rejoining: Sequence[str], new: View, *, have_others_left: bool
) -> Iterator[Part]:
    members = list(stay)
    for node in new.nodes:
        if node.name in members:
            continue
        facts = {
            "node": node.name,
            "by": node.member if node.member in members else members[0],
            "left": len(members) + 1,
            "others_left": have_others_left,
            "opening_steps": _list_opening_steps(new),
            "certificate_command": format_install_command(node.name) if node.node.custom_certificate else "",
            "rejoins": node.name in rejoining,
            "address": str(node.host_address or ""),
        }
        yield Part("comes", facts)
        members.append(node.name)


def _list_opening_steps(view: View) -> list[str]:
    """Return the script steps with which a member admits the address of a node that is about to join."""
    is_web_restricted = joins_through_api(view) and view.description.web.is_restricted
    steps = []
    if is_web_restricted:
        steps.append("web")
    if view.description.firewall.management:
        steps.append("firewall")
    return steps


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


def plan_osd_purge(stay: Sequence[str], gone: Sequence[str], new: View) -> Iterator[Part]:
    """Yield the manual operation that purges the OSDs of the `gone` nodes, once all described nodes have joined."""
    if gone:
        joining = [node.name for node in new.nodes if node.name not in stay]
        yield Part("osds", {"by": stay[0], "nodes": list(gone), "joining": joining})


def build_address_part(changes: Mapping[str, AddressChange]) -> Part:
    """Return the manual operation that gives members their new addresses in place."""
    return Part("addresses", {"names": " and ".join(changes), "changes": list(changes.values())})


def plan_qdevice_change(
    old_address: str, new: View, nodes: Sequence[str], earlier_parts: Sequence[Part]
) -> Iterator[Part]:
    """Yield a manual operation if the QDevice changes, or must be set up again after nodes have left or joined."""
    address = _get_qdevice_address(new)
    if address != old_address or (address and any(part.kind in ("leaves", "comes") for part in earlier_parts)):
        options = plan_qdevice_step(new).get("options", [])
        yield Part(
            "qdevice", {"by": nodes[0], "address": address, "options": options, "is_new": address != old_address}
        )


def _get_qdevice_address(view: View) -> str:
    return str(plan_qdevice_step(view).get("address", ""))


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
    temporary = next((number for number in range(8) if number not in was and number not in now), None)

    # Each operation is a link number with the addresses to add, or with {} to remove the link.
    operations = [(number, now[number]) for number in now if number not in was]
    for number in changed:
        replacement = [(number, {}), (number, now[number])]
        # If another link stays up, this one can simply be removed and added again.
        if temporary is None or len(now) > len(changed):
            operations += replacement
        else:
            operations += [(temporary, now[number]), *replacement, (temporary, {})]
    operations += [(number, {}) for number in was if number not in now]

    links = dict(was)
    changes = []
    for number, addresses in operations:
        links[number] = addresses
        rows = tuple(_format_link_row(node, links) for node in sorted(nodes))
        priority = _get_link_priority(number, new) if addresses else None
        changes.append(LinkChange(number, bool(addresses), addresses, priority, rows))
    return changes


def _format_link_row(node: str, links: dict[int, dict[str, str]]) -> str:
    words = [f"{number}={links[number][node]}" for number in sorted(links) if links[number]]
    return " ".join([node, *words])


def _get_link_addresses(view: View, nodes: list[str]) -> dict[int, dict[str, str]]:
    """Return the nodes' addresses by link number. If no link is described, a node's own address is link 0."""
    addresses: dict[int, dict[str, str]] = {}
    for node in view.nodes:
        if node.name in nodes:
            described = [(link.number, str(link.address)) for link in node.links]
            for number, address in described or [(0, str(node.host_address))]:
                addresses.setdefault(number, {})[node.name] = address
    return addresses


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
