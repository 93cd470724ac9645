"""Formats the output of `pvegen diff` as coloured text, as Markdown for a pull request, or as JSON.

The JSON object:

    {"format": 1, "pvegen": "0.5.0", "old": "dist/mypve", "new": "cluster.toml", "risk": "link",
     "changes": [{"kind": "changed", "key": "node[pve2].address", "old": "10.0.0.252/24",
                  "new": "10.0.0.62/24", "risk": "link",
                  "effects": [{"step": "bridge", "risk": "link", "nodes": ["pve2"]}]}],
     "run": ["pve1", "pve2"], "added": [], "removed": [], "reverted": {}, "built_otherwise": [],
     "dropped": [{"name": "user/ben@pve", "fate": "stays", "command": ["pveum", "userdel", "ben@pve"]}],
     "runtime_changed": false, "hands_changed": false, "chapters_changed": [], "own_parts_changed": []}

"dropped" lists the objects that are no longer described; their fate is "removed" (by the next plan), "stays" or
"excepted", and for the host tables "undone" (by the next apply), "installed" or "not-undone". "reverted" maps a node
to the commit whose script it gets again. The last four fields are null if there are no built
scripts to compare. For a new cluster, all nodes are in "added" and "changes" is empty.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from typing import Any, NamedTuple

from pvegen import __version__, catalogue
from pvegen.describe.document.toml import to_plain_value
from pvegen.describe.model.spelling import spell_last_key
from pvegen.markdown import escape_markdown, escape_outside_code
from pvegen.report.dropped import format_dropped_objects_as_markdown, format_dropped_objects_as_text
from pvegen.review.baseline import Baseline, CodeChanges
from pvegen.review.compare import Change, Comparison, Effect
from pvegen.review.dropped import DroppedObject
from pvegen.review.risks import get_rank, load_risks
from pvegen.shell.steps import get_step_metadata
from pvegen.targets.facts import format_os_property_value

_COLOUR_CODES = {"grey": "2", "green": "32", "yellow": "33", "bold yellow": "1;33", "red": "1;31"}

# The number of nodes that one line lists. The JSON format lists all.
_MAX_LISTED_NODES = 12

_format = partial(catalogue.format_message, "review")


class DiffReport(NamedTuple):
    """The result of `pvegen diff`: the old state of the cluster, the new description's name, and their differences.

    - `runbook`: the command that writes instructions for the manual steps, or "" if there are none.
    - `reverted`: maps each node whose script returns to an earlier version to the commit of that version.
    - `dropped`: the objects that only the old description has.
    """

    before: Baseline
    after: str
    compared: Comparison
    runbook: str = ""
    reverted: Mapping[str, str] = {}
    dropped: Sequence[DroppedObject] = ()

    @property
    def old(self) -> str:
        """The display name of the old side of the comparison, such as a build folder or git revision."""
        return catalogue.escape_unprintable(self.before.name)

    @property
    def new(self) -> bool:
        """Whether the cluster is new, so that there is no earlier description."""
        return self.before.view is None

    @property
    def has_code_changes(self) -> bool:
        """Whether the scripts would change even with an unchanged description, for example after a pvegen upgrade."""
        return self.before.code is not None and self.before.code.parts.has_changes

    @property
    def has_changes(self) -> bool:
        """Whether the description or the scripts' code has changed."""
        return bool(self.compared.changes) or self.new or self.has_code_changes


def format_diff_text(report: DiffReport, *, colour: bool) -> str:
    """Formats a comparison for a terminal."""
    lines = _format_header(report)
    for change in report.compared.changes:
        lines += ["", f"{_format_change_title(change)}"]
        for risk, line in _format_change_impact_lines(change):
            lines.append("  " + (f"\x1b[{_COLOUR_CODES[load_risks()[risk].colour]}m{line}\x1b[0m" if colour else line))
        if not change.effects:
            lines.append("  " + _format("no_effect"))
    if report.dropped:
        lines += ["", format_dropped_objects_as_text(report.dropped)]
    rest = _format_footer(report)
    return "\n".join([*lines, *([""] if report.compared.changes or report.new else []), *rest]) + "\n"


def format_diff_markdown(report: DiffReport) -> str:
    """Formats a comparison as Markdown, for a pull request comment."""
    lines = [*map(escape_outside_code, _format_header(report)), ""]
    for change in report.compared.changes:
        lines.append(f"- **{escape_markdown(_format_change_title(change))}**")
        lines += [f"  - {escape_outside_code(effect)}" for _, effect in _format_change_impact_lines(change)]
        if not change.effects:
            lines.append(f"  - {_format('no_effect')}")
    if report.dropped:
        lines += ["", format_dropped_objects_as_markdown(report.dropped)]
    for line in _format_footer(report):
        lines += ["", escape_outside_code(line)]
    return "\n".join(lines).replace("\n\n\n", "\n\n") + "\n"


def format_diff_json(report: DiffReport) -> str:
    """Formats a comparison as JSON."""
    compared, code = report.compared, report.before.code
    parts = code.parts if code else None
    data = {
        "format": 1,
        "pvegen": __version__,
        "old": report.old,
        "new": report.after,
        "risk": max((change.risk for change in compared.changes), key=get_rank, default="none"),
        "changes": [_convert_change_to_json(change) for change in compared.changes],
        "run": compared.run,
        "added": compared.added,
        "removed": compared.removed,
        "dropped": [{"name": one.name, "fate": one.fate, "command": one.command} for one in report.dropped],
        "reverted": dict(report.reverted),
        "built_otherwise": list(code.scripts) if code else [],
        "runtime_changed": parts.old != parts.new if parts else None,
        "hands_changed": parts.is_state_changing_code_changed if parts else None,
        "chapters_changed": list(parts.chapters) if parts else None,
        "own_parts_changed": list(parts.node_parts) if parts else None,
    }
    return json.dumps(data, indent=2, ensure_ascii=False) + "\n"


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


def _format_header(report: DiffReport) -> list[str]:
    """Returns the opening lines of the `pvegen diff` report, which name the old and the new side."""
    names = {"old": report.old, "new": report.after}
    if report.new or report.compared.changes:
        return [_format("new_cluster" if report.new else "head", **names)]
    if report.has_code_changes:
        return [_format("only_code_changed", **names)]
    return [_format("nothing", **names), *([_format("built_already")] if report.before.kind == "folder" else [])]


def _format_footer(report: DiffReport) -> list[str]:
    """Returns the closing lines: added and removed nodes, the scripts to run, and changes to the shared code."""
    compared = report.compared
    if old_name := next((change.old for change in compared.changes if change.key == "cluster.name"), ""):
        return [_format("keeps_name", old=old_name)]
    lines = [_format("new_node", node=node) for node in compared.added]
    lines += [_format("gone", node=node) for node in compared.removed]
    code = report.before.code
    if code is None and report.before.kind == "revision" and not report.new:
        lines.append(_format("code_not_compared"))
    if compared.changes and code and code.parts.old == code.parts.new:
        lines.append(_format("runtime_same"))
    if compared.run:
        lines.append(_format("run", scripts=", ".join(f"{node}.sh" for node in compared.run)))
    elif compared.changes:
        lines.append(_format("no_run"))
    lines += [_format("reverted", node=node, commit=commit) for node, commit in report.reverted.items()]
    if report.runbook:
        lines.append(_format("by_people", call=report.runbook))
    return lines + (_format_code_changes(code) if code else [])


def _format_code_changes(code: CodeChanges) -> list[str]:
    """Returns the report lines about script changes that the description did not cause, as after a pvegen upgrade."""
    lines, parts = [], code.parts
    if code.scripts:
        scripts = ", ".join(code.scripts)
        lines.append(_format("built_otherwise", scripts=scripts, version=code.version, this=__version__))
    if parts.node_parts:
        lines.append(_format("own_changed", scripts=", ".join(parts.node_parts)))
    if parts.old != parts.new:
        lines.append(_format("runtime_changed", old=parts.old or _format("runtime_none"), new=parts.new))
        lines.append(_format("hands_changed" if parts.is_state_changing_code_changed else "hands_same"))
    if parts.chapters:
        lines.append(_format("chapters_changed", names=", ".join(parts.chapters)))
    return lines


def _format_change_title(change: Change) -> str:
    old, new = (
        _format("unset") if value in (None, ()) else format_os_property_value(to_plain_value(value))
        for value in (change.old, change.new)
    )
    return _format(f"change_{change.kind}", key=spell_last_key(change.key), old=old, new=new)


def _format_change_impact_lines(change: Change) -> Iterator[tuple[str, str]]:
    """Yields (risk level, report line) for each effect that a description change has on the nodes.

    All harmless effects are combined in the last line.
    """
    for effect in change.effects:
        if effect.risk != "harmless":
            yield effect.risk, _format_change_impact_line(effect.nodes, [effect], effect.risk)
    if harmless := [effect for effect in change.effects if effect.risk == "harmless"]:
        most_first = sorted(harmless, key=lambda effect: -len(effect.nodes))
        nodes = list(dict.fromkeys(node for effect in most_first for node in effect.nodes))
        # A node with a risky network change may also have a harmless effect in the same step.
        yield (
            "harmless",
            _format_change_impact_line(nodes, harmless, "harmless", rest=len(harmless) < len(change.effects)),
        )


def _format_change_impact_line(nodes: list[str], effects: list[Effect], risk: str, rest: bool = False) -> str:
    """Formats one line of the `pvegen diff` report: the affected nodes, the affected steps and the risk level.

    `rest` is true if earlier lines have already listed riskier effects of the same change.
    """
    # Effects outside the steps are mentioned only if no step is affected.
    steps = list(dict.fromkeys(effect.step for effect in effects if effect.step)) or [""]
    described = [
        _format("step_does", step=step, does=get_step_metadata(step).does) if step else _format("frame")
        for step in steps
    ]
    named = ", ".join(nodes[:_MAX_LISTED_NODES])
    if len(nodes) > _MAX_LISTED_NODES:
        named = _format("more_nodes", nodes=named, count=len(nodes) - _MAX_LISTED_NODES)
    return _format(
        "effect_rest" if rest else "effect", nodes=named, steps=", ".join(described), risk=_format(f"risk_{risk}")
    )
