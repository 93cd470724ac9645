"""Lists the firewall's objects by their names in plans.

A plan is the list of changes that the user confirms. It has names such as "firewall/alias/office", or
"firewall/rule/IN_ACCEPT_-p_icmp" for a rule.
"""

from collections.abc import Iterator
from typing import NamedTuple

from pvegen.describe.derivation.views import View
from pvegen.describe.model.description import Description
from pvegen.pve.firewall import FIREWALL_RULE, OWN
from pvegen.tables.dropped_object import FIREWALL
from pvegen.tables.firewall.lines import format_rule
from pvegen.tables.firewall.model import FirewallRule
from pvegen.tables.firewall.plan import list_allowed_lines, list_management_networks

_OPEN_PORTS = f"firewall/group/{OWN}"


class FirewallObject(NamedTuple):
    """A rule, group, IP set or alias: its name in plans, and the command that removes it, if there is one."""

    kind: str
    id: str
    name: str
    command: tuple[str, ...]

    @property
    def identity(self) -> str:
        """The name without the "|" that marks a disabled rule."""
        return self.name.replace("/|", "/")


def list_firewall_objects(description: Description, owners: Description) -> Iterator[FirewallObject]:
    """Yield the firewall objects of a description, named as in snippets/firewall/merge.awk.

    `owners` is the same description, or a newer one. The rules of a group or node that `owners` lacks are not listed,
    because they are removed or kept together with that group or node.
    """
    firewall = description.firewall
    node_names = {node.name for node in owners.node}
    group_names = {group.name.lower() for group in owners.firewall.group}

    yield from list_rule_objects("firewall/rule", firewall.rule)
    for node in description.node:
        if node.name in node_names:
            yield from list_rule_objects(f"firewall/node/{node.name}", node.firewall.rule)
    for group in firewall.group:
        if group.name.lower() in group_names:
            yield from list_rule_objects(f"firewall/group/{group.name.lower()}", group.rule)

    for table, api_path in (("group", "groups"), ("ipset", "ipset"), ("alias", "aliases")):
        for entry in getattr(firewall, table):
            name = entry.name.lower()
            command = ("pvesh", "delete", f"/cluster/firewall/{api_path}/{name}")
            yield FirewallObject(f"firewall.{table}", name, f"firewall/{table}/{name}", command)


def list_rule_objects(prefix: str, rules: tuple[FirewallRule, ...]) -> Iterator[FirewallObject]:
    """Yield an object for each rule. A rule has no name, so its line identifies it."""
    for rule in rules:
        line = format_rule(rule).replace(" ", "_")
        yield FirewallObject(FIREWALL_RULE, line, f"{prefix}/{line}", ())


def list_object_lines(view: View) -> Iterator[str]:
    """Yield the names of the described networks, ports, rules and objects, as a node records them.

    With that record, a later script can tell which objects were deleted from the description. The line "all PREFIX"
    says that the objects with this prefix are described completely; see pvegen/compose/described_objects.py.
    """
    description = view.description
    if description.firewall.enable is False:
        # Nothing stays active in a disabled firewall.
        yield f"all {FIREWALL}"
        return
    if not description.firewall.management:
        return

    yield FIREWALL
    for network in list_management_networks(view):
        yield f"firewall/ipset/management/{network}"
    yield f"all {_OPEN_PORTS}/"
    for line in list_allowed_lines(description.firewall):
        yield f"{_OPEN_PORTS}/{line.replace(' ', '_')}"
    for entry in list_firewall_objects(description, description):
        yield entry.identity
