"""Finds the other members of a cluster in the facts of some of its nodes."""

from __future__ import annotations

from collections.abc import Sequence

from pvegen.probe.corosync import Member, parse_corosync_conf
from pvegen.probe.facts import Facts


def find_other_members(known: Sequence[Facts]) -> dict[str, str]:
    """Return the address of each member whose facts are missing, by name. Nodes of several clusters have none."""
    configurations = [parse_corosync_conf(facts.lines["corosync"]) for facts in known]
    if len({configuration.name for configuration in configurations}) != 1:
        return {}
    names = {facts.node for facts in known}
    missing = [member for member in configurations[0].members if member.name not in names]
    return {member.name: _find_address(member, known) for member in missing}


def _find_address(member: Member, known: Sequence[Facts]) -> str:
    """Prefer the address that Proxmox VE connects to. A corosync link may be out of the workstation's reach."""
    for facts in known:
        for line in facts.lines["member"]:
            name, _, address = line.partition(" ")
            if name == member.name and address:
                return address
    for facts in known:
        if addresses := facts.look_up_host(member.name):
            return addresses[0]
    return member.links.get(0, member.name)
