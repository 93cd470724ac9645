"""Lists the cluster-wide objects of a build, so that the plan of a later build can name those that it has dropped."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from pvegen.describe.derivation.cluster_objects import list_cluster_objects
from pvegen.describe.derivation.views import View
from pvegen.describe.model.description import Description
from pvegen.plan.firewall import list_allowed_lines, list_management_networks
from pvegen.plan.firewall_lines import format_rule
from pvegen.pve.firewall import OWN
from pvegen.pve.text import escape_non_ascii

FIREWALL_RULE = "firewall.rule"
"""The kind of a firewall rule. No command names one, because Proxmox VE addresses rules by their position."""
_OPEN_PORTS = f"firewall/group/{OWN}"


class FirewallObject(NamedTuple):
    """A rule, group, IP set or alias: its name in plans, and the command that removes it, if there is one."""

    kind: str
    id: str
    name: str
    command: tuple[str, ...]


def list_described_object_lines(view: View) -> list[str]:
    """Return the lines that the shell function `list_dropped_objects` compares.

    Each is the name of an object, or "all PREFIX" for a list that is described completely: apply removes the other
    objects whose names have this prefix. There are no commands, because only [exclusive] brings any into a script.
    """
    lines = [*_list_object_lines(view), *_list_membership_lines(view.description)]
    if view.description.firewall.management:
        lines += _list_firewall_lines(view)
    return sorted(set(lines))


def list_firewall_objects(description: Description, owners: Description) -> Iterator[FirewallObject]:
    """Yield the firewall objects of a description, named as in snippets/awk/pve_firewall/merge.awk.

    The rules of a group or node that `owners` lacks are not listed: they go, or stay, with it.
    """
    firewall = description.firewall
    groups, nodes = {one.name.lower() for one in owners.firewall.group}, {one.name for one in owners.node}
    lists = [("rule", firewall.rule)]
    lists += [(f"node/{one.name}", one.firewall.rule) for one in description.node if one.name in nodes]
    lists += [(f"group/{one.name.lower()}", one.rule) for one in firewall.group if one.name.lower() in groups]
    for owner, rules in lists:
        for line in (format_rule(rule).replace(" ", "_") for rule in rules):
            yield FirewallObject(FIREWALL_RULE, line, f"firewall/{owner}/{line}", ())
    for table, path in (("group", "groups"), ("ipset", "ipset"), ("alias", "aliases")):
        for name in (one.name.lower() for one in getattr(firewall, table)):
            command = ("pvesh", "delete", f"/cluster/firewall/{path}/{name}")
            yield FirewallObject(f"firewall.{table}", name, f"firewall/{table}/{name}", command)


def _list_object_lines(view: View) -> Iterator[str]:
    for one in (one for one in list_cluster_objects(view) if not one.is_built_in):
        yield one.name
        if one.kind.name == "acl":
            # The roles of a holder on a path are a list.
            yield f"all {one.name.rpartition(':')[0]}:"


def _list_membership_lines(description: Description) -> Iterator[str]:
    for user in (user for user in description.user if user.groups is not None):
        prefix = f"user/{escape_non_ascii(user.name)}/group/"
        yield f"all {prefix}"
        yield from (prefix + group for group in user.groups or ())


def _list_firewall_lines(view: View) -> Iterator[str]:
    description = view.description
    for network in list_management_networks(view):
        yield f"firewall/ipset/management/{network}"
    if description.firewall.allow is not None:
        yield f"all {_OPEN_PORTS}/"
    for line in list_allowed_lines(description.firewall):
        yield f"{_OPEN_PORTS}/{line.replace(' ', '_')}"
    for one in list_firewall_objects(description, description):
        yield one.name.replace("/|", "/")
