"""Finds the firewall's networks, ports, rules and objects that a new description no longer has.

The `fate` of each says what happens to it in the cluster:

- REMOVED: the next plan, the list of changes that the user confirms, removes it.
- EXCEPTED: it would be removed, but a pattern in `except` of [exclusive] protects it.
- STAYS: it stays in effect.
"""

from collections.abc import Iterator

from pvegen.describe.derivation.views import View
from pvegen.pve.firewall import BLACKLIST, LOCAL_NETWORK, OWN
from pvegen.pve.removal_patterns import matches_any_pattern
from pvegen.tables.dropped_object import FIREWALL, MANAGEMENT, OPEN_PORT, DroppedObject
from pvegen.tables.fates import Fate
from pvegen.tables.firewall.objects import list_firewall_objects
from pvegen.tables.firewall.plan import (
    is_firewall_step_needed,
    list_allowed_lines,
    list_management_networks,
)


def list_dropped_objects(old: View, new: View) -> list[DroppedObject]:
    """Return all that only the old description's firewall has."""
    return [
        *_list_enabled_firewall(old, new),
        *_list_dropped_management_networks(old, new),
        *_list_dropped_ports(old, new),
        *_list_dropped_entries(old, new),
    ]


def _list_enabled_firewall(old: View, new: View) -> Iterator[DroppedObject]:
    """Yield the firewall itself, if it stays enabled without its table."""
    was, now = old.description.firewall, new.description.firewall
    if was.management and was.enable is not False and not is_firewall_step_needed(now):
        yield DroppedObject(FIREWALL, FIREWALL, FIREWALL, Fate.STAYS, ())


def _list_dropped_management_networks(old: View, new: View) -> Iterator[DroppedObject]:
    """Yield the networks that the firewall still lets in (PVE::API2::Firewall::IPSet, remove_ip)."""
    kept = set(list_management_networks(new))
    if not _removes_objects(new):
        kept |= {str(node.host_address) for node in new.nodes}

    for network in list_management_networks(old):
        if network in kept:
            continue
        name = f"ipset/management/{network}"
        dropped = DroppedObject(MANAGEMENT, network, name, Fate.STAYS, ("pvesh", "delete", f"/cluster/firewall/{name}"))
        if _removes_objects(new):
            yield _decide_firewall_fate(dropped._replace(name=f"firewall/{name}"), new)
        else:
            yield dropped


def _list_dropped_ports(old: View, new: View) -> Iterator[DroppedObject]:
    """Yield the ports of `allow`, which stay open if the whole firewall table is deleted."""
    if is_firewall_step_needed(new.description.firewall):
        return
    for line in list_allowed_lines(old.description.firewall):
        rule = line.replace(" ", "_")
        dropped = DroppedObject(OPEN_PORT, rule, f"firewall/group/{OWN}/{rule}", Fate.STAYS, ())
        yield _decide_firewall_fate(dropped, new)


def _list_dropped_entries(old: View, new: View) -> Iterator[DroppedObject]:
    """Yield the rules, groups, IP sets and aliases that only the old description has."""
    kept = {entry.identity for entry in list_firewall_objects(new.description, owners=new.description)}
    for entry in list_firewall_objects(old.description, owners=new.description):
        if entry.identity not in kept:
            dropped = DroppedObject(entry.kind, entry.id, entry.name, Fate.STAYS, entry.command)
            yield _decide_firewall_fate(dropped, new)


def _removes_objects(view: View) -> bool:
    """Return whether scripts undo what was deleted from [firewall]. Without the whole table, they change nothing."""
    return is_firewall_step_needed(view.description.firewall) or "firewall" in view.description.exclusive.tables


def _decide_firewall_fate(dropped: DroppedObject, new: View) -> DroppedObject:
    """Return the object with its fate. If it stays, also name the settings with which a plan would remove it."""
    exclusive = new.description.exclusive
    # Proxmox VE itself uses these, so no plan removes them.
    if dropped.name in (f"firewall/alias/{LOCAL_NETWORK}", f"firewall/ipset/{BLACKLIST}"):
        return dropped
    if not _removes_objects(new):
        return dropped._replace(exclusive_tables=(*exclusive.tables, "firewall"))
    return dropped._replace(
        fate=Fate.EXCEPTED if matches_any_pattern(dropped.name, exclusive.exceptions) else Fate.REMOVED
    )
