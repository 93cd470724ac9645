"""The start of `pvegen update`: what will be updated, which nodes may reboot, and what happens to their guests.

`states` has each node's status according to update.sh, with a text such as "4 packages are new". The script's action
"preview" lists a node's new packages, and how each guest would be moved away.
"""

from collections.abc import Iterator, Mapping, Sequence

from pvegen.commands.workflow.updating import update_message
from pvegen.commands.workflow.updating.transcript import UpdateTranscript, format_guests
from pvegen.remote.nodes import Node
from pvegen.remote.parallel import run_parallel
from pvegen.remote.update_protocol import NodeState
from pvegen.remote.update_script import UpdateRun, run_update_script

_MAX_PACKAGES = 12
# Packages with these prefixes are named first.
_MAIN_PACKAGES = ("proxmox-", "pve-", "kernel-", "qemu", "ceph", "corosync")


def format_states(states: Mapping[str, NodeState]) -> list[str]:
    """Return one line for each group of nodes with the same state."""
    groups: dict[str, list[str]] = {}
    for node, state in states.items():
        groups.setdefault(state.text.removeprefix("is "), []).append(node)
    return [f"{', '.join(nodes)}: {text}" for text, nodes in groups.items()]


def describe_update(nodes: Sequence[Node], run: UpdateRun, states: Mapping[str, NodeState]) -> Iterator[str]:
    """Ask the nodes that have work to do for a preview, and yield its lines."""
    pending = [node for node in nodes if node.name in states and states[node.name].is_pending]
    if not pending:
        return
    packages: set[str] = set()
    guests: dict[str, str] = {}

    def preview(node: Node) -> bool:
        outcome = run_update_script(node, run, "preview")
        transcript = UpdateTranscript(outcome.lines)
        packages.update(transcript.packages)
        guests[node.name] = update_message("guests_unplanned") if outcome.status else format_guests(transcript.guests)
        return True

    run_parallel(preview, pending, len(pending), stop=lambda: None)

    if packages:
        names = sorted(packages, key=lambda name: (not name.startswith(_MAIN_PACKAGES), name))
        key = "packages_more" if len(names) > _MAX_PACKAGES else "packages"
        yield update_message(key, names=", ".join(names[:_MAX_PACKAGES]), count=len(names) - _MAX_PACKAGES)

    if rebooting := [node.name for node in pending if states[node.name].may_reboot]:
        yield update_message("may_reboot", nodes=", ".join(rebooting))
        yield from (f"  {node}: {guests[node] or update_message('guests_none')}" for node in rebooting)
    else:
        yield update_message("no_reboot")
    yield ""
