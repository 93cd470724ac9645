"""What `pvegen diff` says of a comparison: text with colour, Markdown for a pull request, JSON.

The JSON object:

    {"format": 1, "pvegen": "0.3.0", "old": "dist/mypve", "new": "cluster.toml", "risk": "link",
     "changes": [{"kind": "changed", "key": "node[pve2].address", "old": "10.0.0.252/24",
                  "new": "10.0.0.62/24", "risk": "link",
                  "effects": [{"step": "bridge", "risk": "link", "nodes": ["pve2"]}]}],
     "run": ["pve1", "pve2"], "added": [], "removed": [], "reverted": {}, "built_otherwise": [],
     "runtime_changed": false, "hands_changed": false, "chapters_changed": [], "own_parts_changed": []}

"reverted" maps a node to the commit whose script it gets again. The last four are null
where no built scripts are compared.
Of a cluster that is new all nodes are in "added", and "changes" is empty.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from functools import partial
from typing import Any, NamedTuple

from pvegen import __version__, catalogue
from pvegen.describe.document.toml import to_plain_value
from pvegen.markdown import escape_markdown as plain_text
from pvegen.markdown import escape_outside_code
from pvegen.review.baseline import Baseline
from pvegen.review.compare import RISKS, Change, Comparison, Effect
from pvegen.shell.steps import load_step_metadata
from pvegen.targets.facts import format_fact_value

# Colours of a terminal: harmless things green, those to look at yellow, those that need a console or fail red.
_COLOURS = {
    "none": "2", "harmless": "32", "service": "33", "joining": "33", "compared": "33", "upgraded": "33",
    "ceph_daemon": "33", "ceph_network": "1;33", "erases": "1;31",
    "login": "1;33", "link": "1;31", "member": "1;31", "renamed": "1;31", "refused": "1;31",
}  # fmt: skip


# So many are named in a line; --format json has all.
_MOST_NODES = 12

_said = partial(catalogue.format_message, "review")


class DiffReport(NamedTuple):
    """What is told: the earlier cluster, the name of the later one, what differs.

    runbook: the call that writes what people do of it by hand, "" where they do nothing.
    reverted: node -> the earlier commit whose script the node gets again.
    """

    before: Baseline
    after: str
    compared: Comparison
    runbook: str = ""
    reverted: Mapping[str, str] = {}

    @property
    def old(self) -> str:
        """The earlier one's name, for people."""
        return catalogue.escape_unprintable(self.before.name)

    @property
    def new(self) -> bool:
        """Whether there was no earlier one."""
        return self.before.view is None


def format_diff_text(told: DiffReport, *, colour: bool) -> str:
    """For a terminal."""
    lines = _format_header(told)
    for change in told.compared.changes:
        lines += ["", f"{_format_change_title(change)}"]
        for risk, said in _format_effects(change):
            lines.append("  " + (f"\x1b[{_COLOURS[risk]}m{said}\x1b[0m" if colour else said))
        if not change.effects:
            lines.append("  " + _said("no_effect"))
    rest = _format_footer(told)
    return "\n".join([*lines, *([""] if told.compared.changes or told.new else []), *rest]) + "\n"


def format_diff_markdown(told: DiffReport) -> str:
    """For the comment of a pull request."""
    lines = [*map(escape_outside_code, _format_header(told)), ""]
    for change in told.compared.changes:
        lines.append(f"- **{plain_text(_format_change_title(change))}**")
        lines += [f"  - {escape_outside_code(said)}" for _, said in _format_effects(change)]
        if not change.effects:
            lines.append(f"  - {_said('no_effect')}")
    for line in _format_footer(told):
        lines += ["", escape_outside_code(line)]
    return "\n".join(lines).replace("\n\n\n", "\n\n") + "\n"


def format_diff_json(told: DiffReport) -> str:
    """For tools."""
    compared = told.compared
    whole = {
        "format": 1,
        "pvegen": __version__,
        "old": told.old,
        "new": told.after,
        "risk": max((change.risk for change in compared.changes), key=RISKS.index, default="none"),
        "changes": [_convert_change_to_json(change) for change in compared.changes],
        "run": compared.run,
        "added": compared.added,
        "removed": compared.removed,
        "reverted": dict(told.reverted),
        "built_otherwise": list(told.before.scripts),
        "runtime_changed": parts.old != parts.new if (parts := told.before.parts) else None,
        "hands_changed": parts.is_state_changing_code_changed if parts else None,
        "chapters_changed": list(parts.chapters) if parts else None,
        "own_parts_changed": list(parts.node_parts) if parts else None,
    }
    return json.dumps(whole, indent=2, ensure_ascii=False) + "\n"


def _convert_change_to_json(change: Change) -> dict[str, Any]:
    effects = [effect._asdict() for effect in change.effects]
    return {
        "kind": change.kind,
        "key": change.key,
        "old": to_plain_value(change.old),
        "new": to_plain_value(change.new),
        "risk": change.risk,
        "effects": effects,
    }


def _format_header(told: DiffReport) -> list[str]:
    name = "new_cluster" if told.new else "head" if told.compared.changes else "nothing"
    lines = [_said(name, old=told.old, new=told.after)]
    return [*lines, _said("built_already")] if name == "nothing" and told.before.version else lines


def _format_footer(told: DiffReport) -> list[str]:
    """Nodes that come and go, those that need a run, and what is not of the cluster."""
    compared = told.compared
    if old_name := next((change.old for change in compared.changes if change.key == "cluster.name"), ""):
        return [_said("keeps_name", old=old_name)]
    lines = [_said("new_node", node=node) for node in compared.added]
    lines += [_said("gone", node=node) for node in compared.removed]
    parts = told.before.parts
    if compared.changes and parts and parts.old == parts.new:
        lines.append(_said("runtime_same"))
    if compared.run:
        lines.append(_said("run", scripts=", ".join(f"{node}.sh" for node in compared.run)))
    elif compared.changes:
        lines.append(_said("no_run"))
    lines += [_said("reverted", node=node, commit=commit) for node, commit in told.reverted.items()]
    if told.runbook:
        lines.append(_said("by_people", call=told.runbook))
    if told.before.scripts:
        scripts = ", ".join(told.before.scripts)
        lines.append(_said("built_otherwise", scripts=scripts, version=told.before.version, this=__version__))
    if parts and parts.node_parts:
        lines.append(_said("own_changed", scripts=", ".join(parts.node_parts)))
    if parts and parts.old != parts.new:
        lines.append(_said("runtime_changed", old=parts.old or _said("runtime_none"), new=parts.new))
        lines.append(_said("hands_changed" if parts.is_state_changing_code_changed else "hands_same"))
    if parts and parts.chapters:
        lines.append(_said("chapters_changed", names=", ".join(parts.chapters)))
    return lines


def _format_change_title(change: Change) -> str:
    old, new = (
        _said("unset") if value in (None, ()) else format_fact_value(to_plain_value(value))
        for value in (change.old, change.new)
    )
    return _said(f"change_{change.kind}", key=change.key, old=old, new=new)


def _format_effects(change: Change) -> Iterator[tuple[str, str]]:
    """The risk and the line of each effect; all that is harmless is in one line, the last."""
    for effect in change.effects:
        if effect.risk != "harmless":
            yield effect.risk, _format_effect(effect.nodes, [effect], effect.risk)
    if harmless := [effect for effect in change.effects if effect.risk == "harmless"]:
        most_first = sorted(harmless, key=lambda effect: -len(effect.nodes))
        nodes = list(dict.fromkeys(node for effect in most_first for node in effect.nodes))
        # A node whose network is switched may have something harmless in the same step.
        yield "harmless", _format_effect(nodes, harmless, "harmless", rest=len(harmless) < len(change.effects))


def _format_effect(nodes: list[str], effects: list[Effect], risk: str, rest: bool = False) -> str:
    """A line: nodes, what is done there, and the risk of it; rest: beside what other lines say."""
    # What a script's frame has besides is no news where a step has it, too.
    steps = list(dict.fromkeys(effect.step for effect in effects if effect.step)) or [""]
    told = [
        _said("step_does", step=step, does=load_step_metadata()[step].does) if step else _said("frame")
        for step in steps
    ]
    named = ", ".join(nodes[:_MOST_NODES])
    if len(nodes) > _MOST_NODES:
        named = _said("more_nodes", nodes=named, count=len(nodes) - _MOST_NODES)
    return _said("effect_rest" if rest else "effect", nodes=named, steps=", ".join(told), risk=_said(f"risk_{risk}"))
