"""Imports the kernel parameters and modules of the nodes."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from pvegen.probe import import_message
from pvegen.probe.facts import Facts
from pvegen.probe.tables import Notes


def import_table(nodes: Sequence[Facts], data: dict[str, Any]) -> Notes:
    """Adds [kernel] for the keys on which all nodes agree, and [node.kernel] for the others."""
    add_shared_table("kernel", [_read_kernel_table(facts) for facts in nodes], data)
    return {("kernel",): list_hidden_settings(nodes, "kernel-hidden")}


def add_shared_table(name: str, tables: Sequence[dict[str, Any]], data: dict[str, Any]) -> None:
    """Adds the entries that all nodes' tables have to the cluster's table of this name, and the rest to each node's."""
    shared = {key: value for key, value in tables[0].items() if all(table.get(key) == value for table in tables)}
    if shared:
        data[name] = shared
    for node, table in zip(data["node"], tables, strict=True):
        if own := {key: value for key, value in table.items() if key not in shared}:
            node[name] = own


def list_hidden_settings(nodes: Sequence[Facts], fact: str) -> list[str]:
    """Returns a comment on the settings whose values the probe has withheld, if there are any."""
    names = sorted({name for facts in nodes for name in facts.lines[fact]})
    return [import_message("host_hidden", names=", ".join(names))] if names else []


def _read_kernel_table(facts: Facts) -> dict[str, Any]:
    options: dict[str, dict[str, str]] = {}
    for line in facts.lines["kernel-option"]:
        module, _, option = line.partition(" ")
        # The node's key zfs_arc_max describes this one.
        if not option.startswith("zfs_arc_max="):
            options.setdefault(module, {})[option.partition("=")[0]] = option
    blacklist = sorted(set(facts.lines["kernel-blacklist"]))
    modules = dict.fromkeys(name.replace("-", "_") for name in facts.lines["kernel-module"])
    table = {
        "parameters": list(dict.fromkeys(facts.lines["kernel-parameter"])),
        "modules": [name for name in modules if name not in blacklist],
        "blacklist": blacklist,
        "options": {module: " ".join(found.values()) for module, found in sorted(options.items())},
    }
    return {key: value for key, value in table.items() if value}
