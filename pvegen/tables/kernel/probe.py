"""Imports the kernel parameters and modules of the nodes.

The probe, a shell script, prints lines ("facts") on each node. Settings come from two sources:

- The node's configuration gives lines such as "kernel-parameter iommu=pt" and "kernel-module vfio_pci". Skipped
  settings are only named, as in "kernel-hidden NAME", or only counted, as in "kernel-unnamed 2".
- The node keeps a "record" of each setting that a pvegen script has applied, so that a later script can undo it.
"""

from collections.abc import Sequence
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.probe import import_message
from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Facts, Notes
from pvegen.probe.node_tables import add_shared_table
from pvegen.tables.kernel.derivation import (
    derive_kernel_pin,
    derive_kernel_settings,
    derive_sysctl_settings,
    get_parameter_selector,
)

# The facts that name what the probe has skipped, and the message for each.
_SKIPPED = {"hidden": "host_hidden", "inactive": "host_inactive", "unsupported": "host_unsupported"}


def import_table(context: ImportContext) -> Notes:
    """Adds [kernel] for the keys on which all nodes agree, and [node.kernel] for the others."""
    nodes, data = context.nodes, context.data
    add_shared_table("kernel", [_read_kernel_table(facts) for facts in nodes], data)
    notes = list_skipped_settings(nodes, "kernel")
    notes += [
        import_message("kernel_unnamed", node=facts.node, count=count)
        for facts in nodes
        for count in facts.lines["kernel-unnamed"]
    ]
    return {("kernel",): notes}


def list_skipped_settings(nodes: Sequence[Facts], table: str) -> list[str]:
    """Returns a comment for each reason why the probe has skipped settings of this table."""
    comments = []
    for reason, message in _SKIPPED.items():
        names = {*facts.lines[f"{table}-{reason}"] for facts in nodes}
        if names:
            comments.append(import_message(message, names=", ".join(sorted(names))))
    return comments


def _read_kernel_table(facts: Facts) -> dict[str, Any]:
    """Returns a node's settings. The recorded ones replace the others, as they do on the node."""
    recorded = _list_recorded(facts, "parameter")
    replaced = set(map(get_parameter_selector, recorded))
    parameters = [word for word in facts.lines["kernel-parameter"] if get_parameter_selector(word) not in replaced]

    loaded = _list_recorded(facts, "module")
    blacklist = sorted({*facts.lines["kernel-blacklist"], *_list_recorded(facts, "blacklist")} - {*loaded})
    modules = dict.fromkeys(name.replace("-", "_") for name in (*loaded, *facts.lines["kernel-module"]))

    table = {
        "parameters": list(dict.fromkeys([*parameters, *recorded])),
        "modules": [name for name in modules if name not in blacklist],
        "blacklist": blacklist,
        "pin": facts.get_records("kernel-pin").get("pin") or next(iter(facts.lines["kernel-pin"]), None),
        "options": _read_module_options(facts),
    }
    return {key: value for key, value in table.items() if value}


def _read_module_options(facts: Facts) -> dict[str, str]:
    """Returns each module's options, from the facts "MODULE NAME=VALUE" and the records "MODULE.NAME=VALUE"."""
    settings = [line.partition(" ") for line in facts.lines["kernel-option"]]
    settings += [record.partition(".") for record in _list_recorded(facts, "module-option")]

    by_module: dict[str, dict[str, str]] = {}
    for module, _, option in settings:
        # The node's key zfs_arc_max describes this one.
        if not option.startswith("zfs_arc_max="):
            name = option.partition("=")[0]
            by_module.setdefault(module, {})[name] = option
    return {module: " ".join(options.values()) for module, options in sorted(by_module.items())}


def _list_recorded(facts: Facts, kind: str) -> list[str]:
    """Returns the recorded settings of this kind, except those whose value the probe has withheld."""
    return [setting for setting, is_complete in facts.get_records(kind).items() if is_complete]


def list_records(view: View, node: NodeView) -> dict[str, set[str]]:
    """Returns the names of the records that the description covers, by kind. A script would undo any other record."""
    kernel = derive_kernel_settings(view.description, node)
    return {
        "sysctl": set(derive_sysctl_settings(view.description, node)),
        "kernel-pin": {"pin"} if derive_kernel_pin(view.description, node.node) else set(),
        "parameter": set(kernel.parameters),
        "module": set(kernel.modules),
        "blacklist": set(kernel.blacklist),
        "module-option": {f"{module}.{option}" for module, options in kernel.options.items() for option in options},
    }
