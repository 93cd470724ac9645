"""Turns the manual operations of a cluster change into numbered steps, and renders `change.sh` to run them.

An operation (`Part`, see parts.py) has a kind, and a dict of values called `facts`. In these, "by" is the member that
runs the commands, and "back" says that a leaving node joins again later.

A step has a kind of its own, which names its file in `shell/`. An operation expands to these steps, in order:

- A node leaves: empty (move its guests away), no_device (remove the QDevice), off (power it off), out (remove it from
  the cluster), clean (delete its files), no_ceph (remove all daemons but OSDs), named (delete references to it).
- A node joins: no_device, join.
- The OSDs of a node that has left for good are purged: no_osds.
- Addresses change: prepare (admit the new one in the firewall), freeze (suspend HA), readdress, thaw (resume HA),
  retire (clean up the entries for the old one).
- Corosync links change: reach (all nodes have their new addresses), freeze, links (add or remove one), thaw.
- The QDevice is set up or removed: device.
- An object, such as a storage, is removed: gone.

Each step becomes one line of the script, such as `step 4 3 pve1 'pve3 is removed from the cluster' out pve3`.
"""

import re
import shlex
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

from pvegen.messages import catalogue
from pvegen.runbook.change.addresses import AddressChange
from pvegen.runbook.change.parts import LinkChange, Part
from pvegen.shell.awk import quote_awk_program
from pvegen.shell.library import insert_library
from pvegen.shell.snippets import read_builtin_file

SCRIPT = "change.sh"
_SHELL = Path(__file__).with_name("shell")
_change_message = partial(catalogue.format_message, "change")
_HEAD = """\
#!/bin/sh
# Guides a change to the cluster {cluster}: {what}. See CHANGE.md for details.
# Run it as root on any node of the cluster. It changes nothing unless you give it a step number.
#   sh change.sh                 shows the progress, the next step, and the node to run it on
#   sh change.sh NUMBER          runs this step, or says what must be done first; a finished step is not repeated
#   sh change.sh help            shows this help
"""
# ShellCheck cannot see that the step functions are called indirectly, by the name of their kind.
_SHELLCHECK_DIRECTIVE = "# shellcheck disable=SC2034,SC2317,SC2329\n"
# Parts for which change.sh has no steps.
_NO_STEPS = ("upgrade", "none_stays", "first_joins")
_LEAVING_USAGE = "#   sh change.sh leaving NODE    lists what must still be moved off a node\n"


_OPTIONAL_KINDS = ("gone", "named")


class Step(NamedTuple):
    """One numbered step of a manual cluster change.

    - `after`: the number of the step that must be finished first, or 0.
    - `node`: where the step runs.
    - `result`: describes the state after the step.
    - `kind`: the name of the file in `shell/` that implements the step.
    - `arguments`: passed to the functions in that file.
    """

    number: int
    after: int
    node: str
    result: str
    kind: str
    arguments: tuple[str, ...]


def build_change_steps(parts: Sequence[Part], network_steps: Mapping[str, str]) -> list[list[Step]]:
    """Expand the manual operations of a cluster change into consecutively numbered steps.

    Each step waits for the previous one, unless that is optional (`is_optional` in `shell/frame.sh`). `network_steps`
    maps each node to the step of its script that configures its addresses.
    """
    steps_by_part: list[list[Step]] = []
    after = 0
    shared = {"network_steps": network_steps, "changes_links": any(part.kind == "links" for part in parts)}
    for part in parts:
        first = sum(map(len, steps_by_part)) + 1
        rows = _STEP_BUILDERS[part.kind](part.facts | shared, first)
        is_independent = part.kind == "things"  # objects can be removed at any time

        steps = []
        for number, (node, result, kind, arguments) in enumerate(rows, first):
            steps.append(Step(number, 0 if is_independent else after, node, result, kind, arguments))
            if kind not in _OPTIONAL_KINDS:
                after = number
        steps_by_part.append(steps)
    return steps_by_part


def render_change_script(
    cluster: str, parts: Sequence[Part], all_steps: Sequence[Step], digests: Mapping[str, str] | None = None
) -> str:
    """Return the text of `change.sh`, the script that guides an administrator through a manual cluster change.

    It contains the table of steps and the shell functions that implement them. `digests` maps each node to the checksum
    of its new script.
    """
    kinds = list(dict.fromkeys(step.kind for step in all_steps))
    what = ", ".join(_summarize_part(part) for part in parts if part.kind not in (*_NO_STEPS, "osds"))
    lines = [
        f"    step {step.number} {step.after} {step.node} {shlex.join([step.result, step.kind, *step.arguments])}\n"
        for step in all_steps
    ]

    leaving = "empty" in kinds  # the first step of a node that leaves
    files = list(kinds)
    if leaving:
        files += [
            "migrate",
            "replication",
            "votes",
            "node_files",
            "root_keys",
            "host_keys",
            "ceph_draining",
            "lost_monitors",
        ]
    if "gone" in kinds or "named" in kinds:
        files.append("storage_keys")
    functions = [(_SHELL / f"{name}.sh").read_text("utf-8") for name in files]

    # Of all steps, only the removal of objects needs no cluster.
    standalone = all_steps[0].node if kinds == ["gone"] and parts[-1].facts["is_standalone"] else ""
    # Each replaces its @NAME@ in frame.sh.
    texts = {
        "steps": "".join(["steps() {\n", *lines, "}\n"]),
        "queries": _render_query_functions(),
        "kinds": "\n".join(functions),
        "calls": '    leaving) call_leaving "$anyway" ;;\n' if leaving else "",
        "cluster": f"{shlex.quote(cluster)}\n",
        "subject": f"{shlex.quote(what)}\n",
        "standalone": f"{shlex.quote(standalone)}\n",
        "scripts": "'" + "\n".join(f"{node}={digest[:12]}" for node, digest in (digests or {}).items()) + "'\n",
    }
    frame = (_SHELL / "frame.sh").read_text("utf-8")
    frame = re.sub("@(?P<name>[a-z]+)@\n?", lambda placeholder: texts[placeholder["name"]], frame)
    frame = insert_library(frame, before="# --- Main program")
    return (
        _HEAD.format(cluster=cluster, what=what) + (_LEAVING_USAGE if leaving else "") + _SHELLCHECK_DIRECTIVE + frame
    )


def _render_query_functions() -> str:
    """Return the code that shows failed queries. The other helper scripts include the same file as a template."""
    template = read_builtin_file("secrets/failed-queries.fragment.sh").decode()
    included = "secrets/messages.fragment.sh"
    template = template.replace(f"{{% include '{included}' %}}\n", read_builtin_file(included).decode())
    return template.replace('{{ awk("secrets/text") }}', quote_awk_program("secrets/text"))


def _summarize_part(part: Part) -> str:
    key = "returns" if part.facts.get("back") else part.kind
    return _change_message(f"head_{key}", **part.facts)


StepRows = Iterator[tuple[str, str, str, tuple[str, ...]]]
"""The node, result, kind and arguments of each step. A builder takes a part's facts and its first step's number."""


def _list_node_removal_steps(facts: dict[str, Any], _: int) -> StepRows:
    node, by = facts["node"], facts["by"]
    yield node, _change_message("empty", node=node), "empty", (node,)
    yield by, _change_message("no_device", node=node), "no_device", ("out", node)
    off_arguments = (node,) if facts["back"] else (node, facts["address"])
    yield node, _change_message("off", node=node), "off", off_arguments
    yield by, _change_message("out", node=node), "out", (node,)
    returns = "returns" if facts["back"] else ""
    yield by, _change_message("clean", node=node), "clean", (node, returns, facts["old_address"])
    yield by, _change_message("no_ceph", node=node), "no_ceph", (node, returns)
    if not facts["back"]:
        yield by, _change_message("named", node=node), "named", (node,)


def _list_node_join_steps(facts: dict[str, Any], _: int) -> StepRows:
    node = facts["node"]
    if not facts["others_left"]:
        yield facts["by"], _change_message("no_device", node=node), "no_device", ("join", node)
    yield node, _change_message("join", node=node), "join", (node, facts["by"], *facts["opening_steps"])


def _list_osd_purge_steps(facts: dict[str, Any], _: int) -> StepRows:
    for node in facts["nodes"]:
        yield facts["by"], _change_message("no_osds", node=node), "no_osds", (node, *facts["joining"])


def _list_address_change_steps(facts: dict[str, Any], _: int) -> StepRows:
    changes: Sequence[AddressChange] = facts["changes"]
    rows = [(change.node, change.old, change.new, "script" if change.is_managed else "manual") for change in changes]
    for node, old, new, method in rows:
        yield node, _change_message("prepare", node=node, old=old, new=new), "prepare", (node, old, new, method)
    condition = ("have_changed_addresses", *(f"{change.node}={change.new}" for change in changes))
    yield changes[0].node, _change_message("freeze_addresses"), "freeze", condition
    for node, old, new, method in rows:
        yield node, _change_message("readdress", node=node, new=new), "readdress", (node, old, new, method)
    # The link steps follow. If they suspended HA again, this step would become due again.
    if not facts["changes_links"]:
        yield changes[-1].node, _change_message("thaw"), "thaw", ()
    for change in changes:
        yield change.node, _change_message("retire", old=change.old), "retire", (change.node, change.old)


def _list_link_change_steps(facts: dict[str, Any], first: int) -> StepRows:
    moves: Sequence[LinkChange] = facts["moves"]
    endpoints = [(node, address) for move in moves for node, address in move.addresses.items()]
    new_addresses = [f"{node}={address}={facts['network_steps'].get(node)}" for node, address in endpoints]
    freeze_number = first + 1 if new_addresses else first
    last_link_number = freeze_number + len(moves)

    if new_addresses:
        yield facts["by"], _change_message("reach"), "reach", tuple(dict.fromkeys(new_addresses))
    yield facts["by"], _change_message("freeze"), "freeze", ("is_link_step_done", str(last_link_number))
    for move in moves:
        action, link = ("add", f"+{move.number}") if move.adds else ("remove", f"-{move.number}")
        priority = f":{move.priority}" if move.priority is not None else ""
        yield (
            facts["by"],
            _change_message(f"links_{action}", number=move.number),
            "links",
            (link + priority, *move.rows),
        )
    yield facts["by"], _change_message("thaw"), "thaw", ()


def _list_qdevice_steps(facts: dict[str, Any], _: int) -> StepRows:
    address = facts["address"]
    command = ("pvecm", "qdevice", "setup", address, *facts["options"]) if address else ()
    yield (
        facts["by"],
        _change_message("device" if address else "device_none", address=address),
        "device",
        (address, *command),
    )


def _list_admission_steps(facts: dict[str, Any], _: int) -> StepRows:
    yield facts["by"], _change_message("admits", nodes=facts["nodes"]), "device", ("",)


def _list_object_removal_steps(facts: dict[str, Any], _: int) -> StepRows:
    for thing in facts["things"]:
        what = _change_message("gone", table=thing.table, name=thing.name)
        yield facts["by"], what, "gone", (thing.file, thing.entry, *thing.command)


_STEP_BUILDERS: dict[str, Callable[[dict[str, Any], int], StepRows]] = {
    "leaves": _list_node_removal_steps,
    "comes": _list_node_join_steps,
    "osds": _list_osd_purge_steps,
    "addresses": _list_address_change_steps,
    "links": _list_link_change_steps,
    "qdevice": _list_qdevice_steps,
    "admits": _list_admission_steps,
    "things": _list_object_removal_steps,
    **dict.fromkeys(_NO_STEPS, lambda *_: iter(())),
}
