"""Checks VLAN interfaces and the VLAN lists of VLAN-aware bridges.

`lowers` has the ports of a bridge, or the one parent of a VLAN.
"""

import re
from itertools import pairwise

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.interface_view import Interface
from pvegen.describe.derivation.views import NodeView
from pvegen.describe.model.kinds import ALL_VLANS
from pvegen.document.source import Path
from pvegen.messages.diagnostic import GlossaryTerm

# The kernel's IFNAMSIZ, minus the terminating NUL.
_LONGEST_NAME = 15
_LAST_ID = 4094
# VLANs that conflict with guest traffic. Maps (error name, bridge, its VLANs, parent, VLAN) to the affected nodes.
Conflicts = dict[tuple[str, str, str, str, str], list[tuple[NodeView, Interface, Interface]]]
_DOTTED = re.compile(r"(.+)\.(\d+)")
_NUMBERED = re.compile(r"vlan0*(\d+)")


def check_vlans(context: CheckContext) -> None:
    """Check each node's VLAN interfaces and the VLAN lists of its bridges."""
    conflicts: Conflicts = {}
    for node in context.view.nodes:
        first: dict[tuple[str, int | None], Path] = {}
        bridges = [interface for interface in reversed(node.interfaces) if interface.kind == "bridge"]
        bridge_by_port = {lower: bridge for bridge in bridges for lower in bridge.lowers}
        for interface in node.interfaces:
            if interface.kind == "bridge":
                _check_vlan_ranges(context, node, interface)
            elif interface.kind == "vlan":
                _check_vlan_interface(context, node, interface, first)
                _check_vlan_on_bridge_port(context, node, interface, bridge_by_port.get(interface.lowers[0]), conflicts)

    for (error_name, *_), affected in conflicts.items():
        _report_vlan_conflict_once(context, error_name, affected)


def parse_vlan_ranges(text: str) -> list[tuple[int, int]]:
    """Parse a VLAN list such as "10 20-29" into pairs of first and last IDs."""
    ranges = []
    for part in text.split():
        low, _, high = part.partition("-")
        ranges.append((int(low), int(high or low)))
    return ranges


def _check_vlan_ranges(context: CheckContext, node: NodeView, bridge: Interface) -> None:
    path = context.locate_interface_key(node, bridge, "vlans")
    if not context.is_valid(path):
        return
    for low, high in parse_vlan_ranges(bridge.vlans):
        if not (1 <= low <= _LAST_ID and 1 <= high <= _LAST_ID):
            context.report("invalid_vlan_id_in_list", path, value=low if not 1 <= low <= _LAST_ID else high)
            return
        if low > high:
            right = bridge.vlans.replace(f"{low}-{high}", f"{high}-{low}")
            context.report("reversed_vlan_range", path, value=f"{low}-{high}", right=right)
            return
    _check_duplicate_vlans(context, path, bridge.vlans)
    aware = context.locate_interface_key(node, bridge, "vlan_aware")
    # One node may differ from [network], and cannot omit the list that it inherits.
    is_exception = path[0] == "network" and node.node.vlan_aware is False
    if bridge.vlans != ALL_VLANS and not bridge.vlan_aware and not is_exception and context.is_valid(aware):
        is_supported = context.target is None or context.target.network["vlan_aware"]
        advice = GlossaryTerm("add_vlan_aware" if is_supported else "no_vlan_aware")
        context.report("vlans_on_bridge_not_vlan_aware", path, value=bridge.vlans, advice=advice)


def _check_duplicate_vlans(context: CheckContext, path: Path, vlans: str) -> None:
    """Report the first pair of overlapping IDs or ranges in a VLAN list."""
    ranges_with_text = sorted(zip(parse_vlan_ranges(vlans), vlans.split(), strict=True))
    for (earlier_range, earlier_text), (later_range, later_text) in pairwise(ranges_with_text):
        _, earlier_end = earlier_range
        later_start, _ = later_range
        if later_start <= earlier_end:
            context.report("duplicate_vlan_in_list", path, value=later_start, first=earlier_text, second=later_text)
            return


def _check_vlan_interface(
    context: CheckContext, node: NodeView, vlan: Interface, first: dict[tuple[str, int | None], Path]
) -> None:
    path = vlan.path
    if not context.is_valid((*path, "parent"), (*path, "id"), (*path, "name")):
        return
    parent = vlan.lowers[0]
    pair = (parent, vlan.vlan_id)
    context.check_unique(first, pair, (*path, "id"), "duplicate_vlan", value=vlan.vlan_id, parent=parent)

    if len(vlan.name) > _LONGEST_NAME:
        context.report(
            "vlan_interface_name_too_long",
            (*path, "parent"),
            value=vlan.name,
            length=len(vlan.name),
            example=f"vlan{vlan.vlan_id}",
        )
    elif _has_misleading_name(vlan, parent):
        context.report("vlan_name_contradicts_id", (*path, "name"), value=vlan.name, parent=parent, id=vlan.vlan_id)
    _check_bridge_allows_vlan(context, node, vlan, parent)


def _has_misleading_name(vlan: Interface, parent: str) -> bool:
    """Return whether a name such as eth0.10 or vlan10 states another parent or ID than the VLAN has."""
    if dotted := _DOTTED.fullmatch(vlan.name):
        return dotted[1] != parent or int(dotted[2]) != vlan.vlan_id
    numbered = _NUMBERED.fullmatch(vlan.name)
    return numbered is not None and int(numbered[1]) != vlan.vlan_id


def _check_bridge_allows_vlan(context: CheckContext, node: NodeView, vlan: Interface, parent: str) -> None:
    """Check that a VLAN interface on a VLAN-aware bridge uses a VLAN that the bridge allows."""
    bridge = node.interface(parent)
    if bridge is None or bridge.kind != "bridge" or not bridge.vlan_aware:
        return
    path = context.locate_interface_key(node, bridge, "vlans")
    if not context.is_valid(path, context.locate_interface_key(node, bridge, "vlan_aware")):
        return
    if not _is_vlan_allowed(bridge, vlan):
        context.report(
            "vlan_not_allowed_on_bridge", (*vlan.path, "id"), value=vlan.vlan_id, bridge=parent, vlans=bridge.vlans
        )


def _check_vlan_on_bridge_port(
    context: CheckContext, node: NodeView, vlan: Interface, bridge: Interface | None, conflicts: Conflicts
) -> None:
    """Add a VLAN interface to `conflicts` if its parent is a bridge port: the bridge's guests cannot use that VLAN."""
    if not context.is_valid((*vlan.path, "parent"), (*vlan.path, "id"), (*vlan.path, "name")):
        return
    if bridge is None or not context.is_valid(
        context.locate_interface_key(node, bridge, "vlan_aware"), context.locate_interface_key(node, bridge, "vlans")
    ):
        return

    if bridge.vlan_aware and _is_vlan_allowed(bridge, vlan):
        error_name = "vlan_unavailable_to_guests"
    elif not bridge.vlan_aware and (vlan.address or vlan.address6):
        error_name = "vlan_address_on_bridge_port"
    else:
        return
    conflict = (error_name, bridge.name, bridge.vlans, vlan.lowers[0], vlan.name)
    conflicts.setdefault(conflict, []).append((node, bridge, vlan))


def _report_vlan_conflict_once(
    context: CheckContext, error_name: str, affected: list[tuple[NodeView, Interface, Interface]]
) -> None:
    """Report one error for a VLAN conflict that several nodes may have, pointing to the first of those nodes."""
    _, bridge, vlan = affected[0]
    context.report(
        error_name,
        (*vlan.path, "parent"),
        value=vlan.name,
        id=vlan.vlan_id,
        parent=vlan.lowers[0],
        bridge=bridge.name,
        nodes=[node.name for node, _, _ in affected],
        rest=_format_vlan_list_excluding_vlan(bridge, vlan),
    )


def _format_vlan_list_excluding_vlan(bridge: Interface, vlan: Interface) -> str:
    """Return the bridge's VLAN list without the given VLAN, in the format of the `vlans` key."""
    excluded = vlan.vlan_id or 0
    ranges = []
    for low, high in parse_vlan_ranges(bridge.vlans):
        if low <= excluded <= high:
            ranges += [(low, excluded - 1), (excluded + 1, high)]
        else:
            ranges.append((low, high))

    rest = [f"{low}-{high}" if low < high else str(low) for low, high in ranges if low <= high]
    return " ".join(rest) or "1"  # if none is left: the VLAN of untagged frames


def _is_vlan_allowed(bridge: Interface, vlan: Interface) -> bool:
    """Return whether a VLAN-aware bridge allows a VLAN."""
    return any(low <= (vlan.vlan_id or 0) <= high for low, high in parse_vlan_ranges(bridge.vlans))
