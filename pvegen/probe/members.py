"""Finds the members of a cluster and their addresses in the facts of some of its nodes."""

from collections.abc import Sequence

from pvegen.probe.corosync import Member, parse_corosync_conf
from pvegen.probe.facts import Address, Facts


def find_other_members(known: Sequence[Facts]) -> dict[str, str]:
    """Return the address of each member whose facts are missing, by name. Nodes of several clusters have none."""
    configurations = [parse_corosync_conf(facts.lines["corosync"]) for facts in known]
    if len({configuration.name for configuration in configurations}) != 1:
        return {}
    names = {facts.node for facts in known}
    missing = [member for member in configurations[0].members if member.name not in names]
    return {member.name: _find_address(member, known) for member in missing}


def get_ipv6_member_address(facts: Facts) -> Address | None:
    """Return the node's own IPv6 address under which Proxmox VE knows it, or None if it uses another."""
    announced = dict(line.partition(" ")[::2] for line in facts.lines["member"])
    known_as = announced.get(facts.node) or facts.one.get("known-as")
    ipv6_addresses = [address for address in facts.addresses if address.value.version == 6]
    return next((address for address in ipv6_addresses if str(address.value.ip) == known_as), None)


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
