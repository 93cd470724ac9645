"""Advice for a description with HA groups, which Proxmox VE 9 converts into rules when a cluster is upgraded.

It follows migrate_groups_to_rules and migrate_groups_to_resources in PVE::HA::Groups.
"""

import json
import re
from typing import Any

from pvegen.describe.checks.context import CheckContext
from pvegen.document.source import Path
from pvegen.messages.catalogue import format_message
from pvegen.messages.diagnostic import VerbatimText
from pvegen.pve.collections import list_described_objects


def advise_on_ha_group(context: CheckContext, path: Path, group: Any) -> VerbatimText:
    """Return the advice for an [[ha.group]] table, with the [[ha.rule]] table that Proxmox VE makes of it."""
    if not context.is_valid((*path, "group"), (*path, "nodes")):
        return VerbatimText()
    rule = _format_rule_name(group.group)
    guests = [
        resource.sid
        for number, resource in enumerate(list_described_objects(context.description, "ha.resource"))
        if resource.group == group.group and context.is_valid(("ha", "resource", number, "sid"))
    ]
    if not guests:
        return VerbatimText(format_message("ha_groups", "unused", rule=rule))
    keys: dict[str, object] = {"rule": rule, "type": "node-affinity", "resources": guests, "nodes": group.nodes}
    if isinstance(group.restricted, bool):
        keys["strict"] = group.restricted
    # The conversion copies any comment, but a described rule can only have a plain one.
    if isinstance(group.comment, str) and re.fullmatch(r"\w[\w .,:()/-]*", group.comment, re.ASCII):
        keys["comment"] = group.comment
    # For these values, JSON is valid TOML.
    table = "\n".join(["[[ha.rule]]", *(f"{key} = {json.dumps(value)}" for key, value in keys.items())])
    return VerbatimText(format_message("ha_groups", "rule", table=VerbatimText(table)))


def advise_on_group_key(context: CheckContext, resource: Any) -> VerbatimText:
    """Return the advice for the key `group` of an [[ha.resource]] table."""
    groups = list_described_objects(context.description, "ha.group")
    has_nofailback = any(group.group == resource.group and group.nofailback is True for group in groups)
    message = "key_nofailback" if has_nofailback else "key"
    return VerbatimText(format_message("ha_groups", message, rule=_format_rule_name(resource.group)))


def _format_rule_name(group: str) -> str:
    return f"ha-group-{group}"
