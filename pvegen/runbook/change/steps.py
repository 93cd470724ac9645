"""A change's steps, in order, and the script that sees which one is due: `change.sh`."""

from __future__ import annotations

import re
import shlex
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

from pvegen import catalogue
from pvegen.runbook.change.parts import LinkChange, Part

SCRIPT = "change.sh"
_SHELL = Path(__file__).with_name("shell")
_change_message = partial(catalogue.format_message, "change")
_HEAD = """\
#!/bin/sh
# A change of the cluster {cluster}: {what}. CHANGE.md beside it says more.
# Run it as root on any node of the cluster. Only a call with a number changes something.
#   sh change.sh                 says where the change stands, what is due, and on which console
#   sh change.sh NUMBER          does this step, or says what has to come first; nothing is done twice
#   sh change.sh help            says this
"""
# Its functions are called by the name of a step's kind.
_INDIRECT = "# shellcheck disable=SC2034,SC2317,SC2329\n"
# Parts that have none here.
_NO_STEPS = ("upgrade", "none_stays")
_LEAVING = "#   sh change.sh leaving NODE    names what is still on a node\n"


_MAY_STAY = ("gone", "named")


class Step(NamedTuple):
    """One step: its number, on whose console it is done, and what holds after it.

    after: the step that it waits for, 0 for none; kind: its file in `shell/`; words: what the functions there get.
    """

    number: int
    after: int
    node: str
    what: str
    kind: str
    words: tuple[str, ...]


def build_change_steps(parts: Sequence[Part], network_of: Mapping[str, str]) -> list[list[Step]]:
    """Those of each part; numbers go on from part to part.

    Each waits for the one before, but nothing waits for what may also stay as it is (`may_stay` in `shell/frame.sh`).
    network_of: node -> the step of its script that gives it its addresses.
    """
    made: list[list[Step]] = []
    after = 0
    for part in parts:
        first = sum(map(len, made)) + 1
        made.append([])
        for number, found in enumerate(
            _STEP_BUILDERS[part.kind]({**part.facts, "network_of": network_of}, first), first
        ):
            step = Step(number, 0 if part.kind == "things" else after, *found)
            made[-1].append(step)
            after = after if step.kind in _MAY_STAY else number
    return made


def render_change_script(
    cluster: str, parts: Sequence[Part], all_steps: Sequence[Step], digests: Mapping[str, str] | None = None
) -> str:
    """`change.sh`: its steps as data, and the functions of their kinds.

    digests: node -> the digest of its script that goes with the change.
    """
    kinds = list(dict.fromkeys(step.kind for step in all_steps))
    what = ", ".join(_change_message(f"head_{part.kind}", **part.facts) for part in parts if part.kind not in _NO_STEPS)
    lines = [
        f"    step {one.number} {one.after} {one.node} {shlex.join([one.what, one.kind, *one.words])}\n"
        for one in all_steps
    ]
    leaving = "empty" in kinds
    files = [*kinds, "migrate"] if leaving else kinds
    texts = {
        "steps": "".join(["steps() {\n", *lines, "}\n"]),
        "kinds": "\n".join((_SHELL / f"{name}.sh").read_text("utf-8") for name in files),
        "calls": '    leaving) call_leaving "$anyway" ;;\n' if leaving else "",
        "cluster": f"{shlex.quote(cluster)}\n",
        "scripts": "'" + "\n".join(f"{node}={digest[:12]}" for node, digest in (digests or {}).items()) + "'\n",
    }
    frame = re.sub("@([a-z]+)@\n?", lambda found: texts[found[1]], (_SHELL / "frame.sh").read_text("utf-8"))
    return _HEAD.format(cluster=cluster, what=what) + (_LEAVING if leaving else "") + _INDIRECT + frame


StepRows = Iterator[tuple[str, str, str, tuple[str, ...]]]


def _list_node_removal_steps(facts: dict[str, Any], _: int) -> StepRows:
    node, by = facts["node"], facts["by"]
    yield node, _change_message("empty", node=node), "empty", (node,)
    yield by, _change_message("no_device", node=node), "no_device", ("out", node)
    yield node, _change_message("off", node=node), "off", (node,) if facts["back"] else (node, facts["address"])
    yield by, _change_message("out", node=node), "out", (node,)
    yield by, _change_message("clean", node=node), "clean", (node,)
    yield by, _change_message("no_ceph", node=node), "no_ceph", (node,)
    if not facts["back"]:
        yield by, _change_message("named", node=node), "named", (node,)


def _list_node_join_steps(facts: dict[str, Any], _: int) -> StepRows:
    node = facts["node"]
    if not facts["others_left"]:
        yield facts["by"], _change_message("no_device", node=node), "no_device", ("join", node)
    yield node, _change_message("join", node=node), "join", (node,)


def _list_link_change_steps(facts: dict[str, Any], first: int) -> StepRows:
    moves: Sequence[LinkChange] = facts["moves"]
    ends = [(node, address) for move in moves for node, address in move.addresses.items()]
    new = [f"{node}={address}={facts['network_of'].get(node)}" for node, address in ends]
    start = first + 2 if new else first + 1
    if new:
        yield facts["by"], _change_message("reach"), "reach", tuple(dict.fromkeys(new))
    yield facts["by"], _change_message("freeze"), "freeze", (str(start + len(moves) - 1),)
    for move in moves:
        how, stated = ("add", f"+{move.number}") if move.adds else ("remove", f"-{move.number}")
        priority = f":{move.priority}" if move.priority is not None else ""
        yield facts["by"], _change_message(f"links_{how}", number=move.number), "links", (stated + priority, *move.rows)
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


def _list_object_removal_steps(facts: dict[str, Any], _: int) -> StepRows:
    for thing in facts["things"]:
        what = _change_message("gone", table=thing.table, name=" ".join(thing.name))
        yield facts["by"], what, "gone", (thing.file, thing.line, *thing.command)


_STEP_BUILDERS: dict[str, Callable[[dict[str, Any], int], StepRows]] = {
    "leaves": _list_node_removal_steps,
    "comes": _list_node_join_steps,
    "links": _list_link_change_steps,
    "qdevice": _list_qdevice_steps,
    "things": _list_object_removal_steps,
    **dict.fromkeys(_NO_STEPS, lambda *_: iter(())),
}
