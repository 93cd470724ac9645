"""The runbook of a change: the manual steps that take a running cluster from one description to another.

`CHANGE.md` and `change.html` are rendered from `templates/change.j2`. The accompanying `change.sh` inspects the running
cluster to find out which step is due.

A part is one manual operation, such as the removal of a node. parts.py lists their kinds; "comes", for
example, is the join of a node. A part's `facts` are the values for its text, such as the node's name.
"""

import shlex
from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any

from pvegen import __version__
from pvegen.comparison.dropped import list_dropped_objects
from pvegen.compose import Script, plan_node_scripts
from pvegen.describe.derivation.views import View
from pvegen.output.manifest import hash_description
from pvegen.runbook.bundle_commands import MEDIUM, MOUNT, format_all_nodes_command, list_unpack_commands
from pvegen.runbook.change.parts import has_removal_step, is_mere_join, list_manual_change_operations
from pvegen.runbook.change.steps import SCRIPT, build_change_steps, render_change_script
from pvegen.runbook.content import can_use_medium, list_node_tasks, list_packages_to_install
from pvegen.runbook.renderer import PageRenderer
from pvegen.tables import TABLES
from pvegen.tables.declaration import load_declaration
from pvegen.tables.fates import Fate
from pvegen.targets import Target

MARKDOWN, HTML = "CHANGE.md", "change.html"
CHECKSUM_LENGTH = 12
"""The runbook names the new description by this many digits of its checksum."""
_TEMPLATE = "change.j2"
# The steps that may configure a node's addresses.
_NETWORK_STEPS = ("bridge", "address")


def render_change_runbook(
    old: View,
    new: View,
    target: Target,
    run: list[str],
    replaced: Sequence[str],
    digests: Mapping[str, str],
    pool_risks: Sequence[tuple[str, str]] = (),
) -> dict[str, str]:
    """Render the instructions for changing a running cluster, and return {file name: content}.

    - `target`: the OS and Proxmox VE version of the new description.
    - `run`: the nodes whose scripts are applied at the end.
    - `replaced`: the nodes that get a new machine.
    - `digests`: the checksum of each node's new script.
    - `pool_risks`: each change of a Ceph pool that affects its data, as (key, risk text).
    """
    parts = list_manual_change_operations(old, new, replaced)
    # Before version 3, corosync reads its links only at startup, so they must be changed manually.
    scripted_parts = [part for part in parts if part.kind != "links" or target.pve["corosync"] == 3]
    scripts = plan_node_scripts(new, target)
    network_steps = {
        script.node: step.name for script in scripts for step in script.steps if step.name in _NETWORK_STEPS
    }
    step_lists = build_change_steps(scripted_parts, network_steps)
    # A part contains a dict, so it cannot be a key itself.
    steps_by_part = {id(part): steps for part, steps in zip(scripted_parts, step_lists, strict=True)}

    cluster = new.description.cluster.name
    # The objects that only the old description has. Their fate says whether apply removes them, or whether they stay.
    dropped = list_dropped_objects(old, new)
    values = {
        "what": "Change runbook",
        "cluster": cluster,
        "version": __version__,
        "checksum": hash_description(new)[:CHECKSUM_LENGTH],
        "first_joins": next((part.facts for part in parts if part.kind == "first_joins"), None),
        "parts": [(part, steps_by_part.get(id(part), [])) for part in parts],
        "describes_qdevice": any(view.description.qdevice.address is not None for view in (old, new)),
        "run": run,
        "pool_risks": pool_risks,
        "planned_removals": [item.name for item in dropped if item.fate == Fate.REMOVED],
        "manual_removals": [
            (item.name, shlex.join(item.command))
            for item in dropped
            if item.fate == Fate.STAYS and item.command and not has_removal_step(item)
        ],
        "first": new.nodes[0].name,
        "network_steps": network_steps,
        "creates_cluster": new.is_cluster and not old.is_cluster,
        "is_mere_join": is_mere_join(parts, new),
        **_build_console_values(old, new, target, scripts),
    }
    joining = [part.facts["node"] for part in parts if part.kind == "comes"]
    for table in TABLES:
        if build_values := load_declaration(table).runbook.build_change_values:
            values |= build_values(old, new, joining)

    page_renderer = PageRenderer(_TEMPLATE)
    files = {MARKDOWN: page_renderer.render_markdown(values), HTML: page_renderer.render_html(values)}
    all_steps = [*steps for steps in step_lists]
    if all_steps:
        files[SCRIPT] = render_change_script(cluster, scripted_parts, all_steps, digests)
    return files


def _build_console_values(old: View, new: View, target: Target, scripts: Sequence[Script]) -> dict[str, Any]:
    """Return the template values for the commands that open and apply the bundle, and that join a node."""
    cluster = new.description.cluster.name
    by_node = {script.node: script for script in scripts}
    # The launcher is the command pvegen-bundle, which runs a signed archive of the scripts. It accepts only the signers
    # that the members already know.
    has_launcher = not set(old.description.bundle.signers).isdisjoint(new.description.bundle.signers)
    has_medium = can_use_medium(new, target)
    return {
        "has_launcher": has_launcher,
        "unpack_commands": [MOUNT, *list_unpack_commands(cluster)],
        "all_nodes": partial(format_all_nodes_command, cluster, has_launcher=has_launcher, folder=f"/root/{cluster}/"),
        "medium": MEDIUM,
        "installing_nodes": [script.node for script in scripts if has_medium and list_packages_to_install([script])],
        "first_applies": {node: list_node_tasks(script, by_node)[0] for node, script in by_node.items()},
    }
