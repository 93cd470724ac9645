"""A change's parts, with the facts that their steps need: nodes that leave or come, links, versions, what else goes."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from pvegen.describe.derivation.views import View
from pvegen.describe.model.description import Description
from pvegen.plan.qdevice import plan_qdevice as described_device
from pvegen.plan.update import can_upgrade_directly


class Part(NamedTuple):
    """One part of a change: kind is the name of its text in the template."""

    kind: str
    facts: dict[str, Any]


class LinkChange(NamedTuple):
    """One link that comes, with its addresses by node, or goes; rows: what corosync.conf has of each node after it."""

    number: int
    adds: bool
    addresses: dict[str, str]
    priority: int | None
    rows: tuple[str, ...]


class RemovedObject(NamedTuple):
    """One thing that is no longer described: what removes it, and the line of a file in /etc/pve that goes with it."""

    table: str
    name: tuple[str, ...]
    command: tuple[str, ...]
    file: str
    line: str


def find_change_parts(old: View, new: View, replaced: Sequence[str]) -> list[Part]:
    """All parts, in an order in which each finds what it needs.

    A node whose own address is another one leaves and comes anew: Proxmox VE cannot change that of a member.
    """
    moved = [node.name for node in new.nodes if (was := old.node(node.name)) and was.host_address != node.host_address]
    anew = [node.name for node in new.nodes if old.node(node.name) and node.name in {*moved, *replaced}]
    gone = [node.name for node in old.nodes if new.node(node.name) is None]
    found = []
    if old.description.cluster.target != new.description.cluster.target:
        found.append(Part("upgrade", _describe_upgrade(old, new)))
    stay = [node.name for node in old.nodes if node.name not in {*gone, *anew}]
    if not stay:
        return [*found, Part("none_stays", {})] if old.is_cluster else found
    found += plan_node_removals(stay, {name: _get_host_address(old, name) for name in [*gone, *anew]}, anew, moved)
    if old.is_cluster:
        found += plan_link_changes(_get_link_addresses(old, stay), new, stay)
    inside = list(stay)
    for node in new.nodes:
        if node.name not in inside:
            by = node.member if node.member in inside else inside[0]
            inside.append(node.name)
            facts = {"node": node.name, "by": by, "left": len(inside), "others_left": bool(gone or anew)}
            found.append(Part("comes", {**facts, "anew": node.name in anew, "address": str(node.host_address or "")}))
    found += plan_qdevice_change(_get_qdevice_address(old), new, inside, found)
    if things := list(_list_removed_objects(old.description, new.description)):
        found.append(Part("things", {"by": stay[0], "things": things}))
    return found


def plan_node_removals(
    stay: Sequence[str], gone: Mapping[str, str], anew: Sequence[str], moved: Sequence[str]
) -> Iterator[Part]:
    """A part for each node that leaves.

    gone: node -> its address; anew: those of them that come back as new machines; moved: with another address.
    """
    left = len(stay) + len(gone)
    for name, address in gone.items():
        left -= 1
        facts = {"address": address, "left": left, "back": name in anew, "moved": name in moved}
        yield Part("leaves", {"node": name, "by": stay[0], **facts})


def plan_qdevice_change(was: str, new: View, nodes: Sequence[str], found: Sequence[Part]) -> Iterator[Part]:
    """The part of the quorum device: where another one is described, or it was away while nodes left or joined."""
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
    # Proxmox VE reads etcnet's files no more from pve-common 8.2.9 on.
    leaves_etcnet = was.startswith("alt-") and now == "alt-p11"
    return {"old": was, "new": now, "by_update": by_update, "nodes": nodes, "leaves_etcnet": leaves_etcnet}


def plan_link_changes(was: dict[int, dict[str, str]], new: View, nodes: list[str]) -> Iterator[Part]:
    """The part that leads from the links that these nodes have, by number and node, to the described ones, if any."""
    if moves := _order_link_changes(was, new, nodes):
        yield Part("links", {"by": nodes[0], "moves": moves, "nodes": list(nodes)})


def _order_link_changes(was: dict[int, dict[str, str]], new: View, nodes: list[str]) -> list[LinkChange]:
    """Each step of that.

    The address of one cannot be changed in place (corosync, check_things_have_not_changed): the new network is a link
    of another number first, so that corosync always has one that works.
    """
    now = _get_link_addresses(new, nodes)
    changed = [number for number in now if number in was and was[number] != now[number]]
    free = next((number for number in range(8) if number not in {*was, *now}), None)
    order = [(number, now[number]) for number in now if number not in was]
    for number in changed:
        there = number, now[number]
        # With a link beside it that stays, it can go and come again.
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
    """The links, by number: node -> its address. Where none is described, its own address is link 0."""
    found: dict[int, dict[str, str]] = {}
    for node in view.nodes:
        if node.name in nodes:
            for number, address in [(link.number, link.address) for link in node.links] or [(0, node.host_address)]:
                found.setdefault(number, {})[node.name] = str(address)
    return found


def _get_link_priority(number: int, view: View) -> int | None:
    return next((link.priority for node in view.nodes for link in node.links if link.number == number), None)


def _list_removed_objects(old: Description, new: Description) -> Iterator[RemovedObject]:
    """What is no longer described; who hangs on others goes first."""
    for table, key, command, file, line in _REMOVED:
        kept = {key(one) for one in getattr(new, table)}
        for name in [key(one) for one in getattr(old, table) if key(one) not in kept]:
            plain = [re.sub(r"([\\.*^$\[\]])", r"\\\1", word) for word in name]
            yield RemovedObject(
                table, name, tuple(word.format(*name) for word in command.split()), file, line.format(*plain)
            )


# Commands that each of Proxmox VE 6 to 9 knows; older names are aliases (PVE/CLI/pveum.pm). The line is as grep has it.
_REMOVED: tuple[tuple[str, Callable[[Any], tuple[str, ...]], str, str, str], ...] = (
    ("backup", lambda one: (one.id,), "pvesh delete /cluster/backup/{}", "jobs.cfg", "vzdump: {}"),
    ("token", lambda one: (one.user, one.name), "pveum user token remove {} {}", "user.cfg", "token:{}!{}:.*"),
    ("user", lambda one: (one.name,), "pveum userdel {}", "user.cfg", "user:{}:.*"),
    ("group", lambda one: (one.name,), "pveum groupdel {}", "user.cfg", "group:{}:.*"),
    ("role", lambda one: (one.name,), "pveum roledel {}", "user.cfg", "role:{}:.*"),
    ("pool", lambda one: (one.name,), "pvesh delete /pools/{}", "user.cfg", "pool:{}:.*"),
    ("realm", lambda one: (one.name,), "pvesh delete /access/domains/{}", "domains.cfg", "[a-z]*: {}"),
    ("storage", lambda one: (one.id,), "pvesm remove {}", "storage.cfg", "[a-z]*: {}"),
)
