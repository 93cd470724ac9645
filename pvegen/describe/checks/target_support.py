"""Checks that the target exists and supports the described network and cluster settings.

The target is the nodes' OS and Proxmox VE version, such as "pve-9". Its file in pvegen/targets lists its features.
`facts` are the values for an error message. An interface's `lowers` are its ports, bond members or VLAN parent.
"""

import re
from typing import Any

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.views import assign_link_numbers
from pvegen.document.source import Path
from pvegen.pve.versions import ANY_BRIDGE_SINCE, OLD_BRIDGE
lazy from pvegen.targets.suggestions import guess_target_name


def check_os_supports_settings(context: CheckContext) -> None:
    """Check that the selected OS and Proxmox VE version is known and supports the described network.

    This covers corosync links, bridges, bonds and NIC names.
    """
    path: Path = ("cluster", "target")
    if not context.is_valid(path):
        return
    if context.target is None:
        _report_unknown_target(context, path)
        return
    _check_corosync_link_support(context)
    _check_corosync_token_coefficient(context)
    _check_bridge_support(context)
    _check_bond_support(context)
    _check_nic_name_support(context)


def _report_unknown_target(context: CheckContext, path: Path) -> None:
    known = context.targets.list_names()
    name = context.description.cluster.target
    near = guess_target_name(name, context.targets)
    if near is None:
        context.report("unknown_target", path, value=name, known=known)
    else:
        context.report("misspelled_target", path, value=name, nearest=near, known=known)


def _check_corosync_link_support(context: CheckContext) -> None:
    assert context.target is not None
    if not context.view.is_cluster:
        return
    target = context.target
    allowed = target.corosync["links"]
    numbers = assign_link_numbers(context.description)
    for index, link in enumerate(context.description.link):
        number = numbers[index]
        here: Path = ("link", index)
        facts: dict[str, Any] = {"target": context.target.name, "corosync": target.pve["corosync"]}
        if number >= allowed and context.is_valid((*here, "number")):
            stated = link.number is not None
            place: Path = (*here, "number") if stated else here
            error_name = "target_has_one_link" if allowed == 1 else "link_number_too_high_for_target"
            context.report(error_name, place, number=number, links=allowed, last=allowed - 1, **facts)
        elif link.priority is not None and not target.pvecm["priority"]:
            context.report("target_lacks_link_priority", (*here, "priority"), value=link.priority, **facts)


def _check_corosync_token_coefficient(context: CheckContext) -> None:
    assert context.target is not None
    path: Path = ("cluster", "token_coefficient")
    value = context.description.cluster.token_coefficient
    if value is None or not context.is_valid(path):
        return
    if not context.target.corosync["token_coefficient_from"]:
        context.report("target_lacks_token_coefficient", path, value=value)


def _check_bridge_support(context: CheckContext) -> None:
    """Check that the nodes' OS and Proxmox VE version support each bridge's name and VLAN-aware setting."""
    assert context.target is not None
    if context.target_lacks_feature(ANY_BRIDGE_SINCE):
        for node in context.view.nodes:
            for interface in node.interfaces:
                path = context.locate_interface_key(node, interface, "name")
                if interface.kind == "bridge" and context.is_valid(path) and not OLD_BRIDGE.fullmatch(interface.name):
                    context.report("invalid_bridge_name", path, value=interface.name)
    if context.target.network["vlan_aware"]:
        return
    for node in context.view.nodes:
        for interface in node.interfaces:
            path = context.locate_interface_key(node, interface, "vlan_aware")
            if interface.vlan_aware and context.is_valid(path):
                context.report("target_lacks_vlan_aware_bridges", path, value=interface.name)


def _check_bond_support(context: CheckContext) -> None:
    assert context.target is not None
    if context.target.network["bond"]:
        return
    for node in context.view.nodes:
        for interface in node.interfaces:
            if interface.kind == "bond":
                context.report("target_lacks_bonds", interface.path, value=interface.name)


# PHYSICAL_NIC_RE of PVE/Network.pm before pve-common 8.3.4.
_KNOWN_NIC = re.compile(r"eth\d+|en[^:.]+|ib[^:.]+")


def _check_nic_name_support(context: CheckContext) -> None:
    """Warn about bonds and VLANs on NICs whose names this version's Proxmox VE web interface does not recognize."""
    assert context.target is not None
    if context.target.network["any_nic"]:
        return
    for node in context.view.nodes:
        for upper in node.interfaces:
            if upper.kind not in ("bond", "vlan"):
                continue
            for name in upper.lowers:
                lower = node.interface(name)
                path = context.locate_lower_interface(node, upper, name)
                is_mac_address = ":" in name
                if lower is None or lower.kind != "nic" or is_mac_address or not context.is_valid(path):
                    continue
                if not _KNOWN_NIC.fullmatch(name):
                    context.report("nic_name_unknown_to_web_interface", path, value=name, upper=upper.name)
