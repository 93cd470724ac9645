"""Formats the output of `pvegen diff` as coloured text, as Markdown for a pull request, or as JSON.

A script's shared code consists of the runtime, which every script has, and of optional modules, called chapters. The
"hands" are the runtime's functions that modify a node. A fate says what happens to an object or a permission on the
nodes. Host tables, such as [[file]], configure a node's operating system.

The JSON object:

    {"format": 1, "pvegen": "0.5.0", "old": "dist/mypve", "new": "cluster.toml", "risk": "link",
     "changes": [{"kind": "changed", "key": "node[pve2].address", "name": "node[pve2].address", "old": "10.0.0.252/24",
                  "new": "10.0.0.62/24", "risk": "link", "lines": [],
                  "effects": [{"step": "bridge", "risk": "link", "nodes": ["pve2"]}]}],
     "run": ["pve1", "pve2"], "added": [], "removed": [], "reverted": {}, "built_otherwise": [],
     "dropped": [{"name": "user/ben@pve", "fate": "stays", "command": ["pveum", "userdel", "ben@pve"]}],
     "permissions": [{"fate": "keeps", "holder": "ben@pve", "role": "PVEAdmin", "path": "/", "group": "admins"}],
     "surviving_keys": [{"fingerprint": "SHA256:...", "label": "ben", "place": "ssh.root_keys", "nodes": ["pve1"]}],
     "chapters_added": ["firewall"],
     "runtime_changed": false, "hands_changed": false, "chapters_changed": [], "own_parts_changed": []}

"name" is the key as the text shows it, and "lines" is the unified diff of a source file or a content. A permission's
fate is "gets", "loses" or "keeps". "chapters_added" is the shared code that the change brings into the scripts.
"dropped" lists the objects that are no longer described; their fate is "removed" (by the next plan), "stays" or
"excepted", and for the host tables "undone" (by the next apply), "no-host-code", "installed" or "not-undone".
"surviving_keys" lists the places where a deleted SSH key still gives access. "reverted" maps a node
to the commit whose script it gets again. The last four fields are null if there are no built
scripts to compare. If the shared code is not committed, any change of it sets "runtime_changed" and "hands_changed",
and "chapters_changed" is empty. For a new cluster, all nodes are in "added", and "changes" adds each node and table.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from functools import partial
from typing import Any, NamedTuple

from pvegen import __version__
from pvegen.comparison.baseline import Baseline, CodeChanges
from pvegen.comparison.compare import Change, Comparison, Effect
from pvegen.comparison.dropped_report import format_dropped_objects_as_markdown, format_dropped_objects_as_text
from pvegen.document.toml import to_plain_value
from pvegen.messages import catalogue
from pvegen.messages.markdown import escape_markdown, escape_outside_code, format_code_block
from pvegen.script.risks import Risk, get_colour, get_rank
from pvegen.shell.steps import get_step_metadata
from pvegen.tables.diff_rules import PermissionChange
from pvegen.tables.dropped_object import DroppedObject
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
    - `added_code`: the names of the shared code that only the new scripts have.
    - `replaced`: the nodes that get a new machine.
    - `obstacle`: why the new scripts must not be run, or "".
    """

    before: Baseline
    after: str
    compared: Comparison
    runbook: str = ""
    reverted: Mapping[str, str] = {}
    dropped: Sequence[DroppedObject] = ()
    added_code: Sequence[str] = ()
    replaced: Sequence[str] = ()
    obstacle: str = ""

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
        """Whether the description, a machine or the scripts' code has changed."""
        return bool(self.compared.changes or self.replaced) or self.new or self.has_code_changes


def format_diff_text(report: DiffReport, *, colour: bool) -> str:
    """Formats a comparison for a terminal."""
    compared = report.compared
    lines = _format_header(report)
    for risk, places in _group_changes_by_risk(compared.changes).items():
        heading = _format_risk_heading(risk)
        if colour:
            heading = f"\x1b[{_COLOUR_CODES[get_colour(risk)]}m{heading}\x1b[0m"
        lines += ["", heading]
        for place, titles in places.items():
            group = [place, *_indent(titles)] if place else titles
            lines += _indent(group)

    for heading, hunks in _list_text_changes(compared.changes):
        lines += ["", heading, *_indent(hunks)]
    if compared.permissions:
        lines += ["", _format("permissions"), *_indent(map(_format_permission, compared.permissions))]
    if report.dropped:
        lines += ["", format_dropped_objects_as_text(report.dropped)]
    if compared.surviving_keys:
        lines += ["", _format("surviving_keys"), *_indent(_format_surviving_keys(compared))]

    if compared.changes or report.new:
        lines.append("")
    lines += _format_footer(report)
    return "\n".join(lines) + "\n"


def _indent(lines: Iterable[str]) -> list[str]:
    return [f"  {line}" for line in lines]


def format_diff_markdown(report: DiffReport) -> str:
    """Formats a comparison as Markdown, for a pull request comment."""
    lines = [*map(escape_outside_code, _format_header(report)), ""]
    for risk, places in _group_changes_by_risk(report.compared.changes).items():
        lines += ["", f"**{escape_outside_code(_format_risk_heading(risk))}**", ""]
        for place, titles in places.items():
            items = [f"- {escape_markdown(title)}" for title in titles]
            if place:
                items = [f"- {escape_outside_code(place)}", *_indent(items)]
            lines += items

    for heading, hunks in _list_text_changes(report.compared.changes):
        lines += ["", f"**{escape_markdown(heading)}**", "", format_code_block(hunks, "diff").strip("\n")]
    if report.compared.permissions:
        lines += ["", f"**{_format('permissions')}**", ""]
        lines += [f"- {escape_markdown(_format_permission(change))}" for change in report.compared.permissions]
    if report.dropped:
        lines += ["", format_dropped_objects_as_markdown(report.dropped)]
    if surviving_keys := _format_surviving_keys(report.compared):
        lines += ["", f"**{_format('surviving_keys')}**", ""]
        lines += [f"- {escape_markdown(line)}" for line in surviving_keys]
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
        "risk": max((change.risk for change in compared.changes), key=get_rank, default=Risk.NONE),
        "changes": [_convert_change_to_json(change) for change in compared.changes],
        "run": compared.run,
        "added": compared.added,
        "removed": compared.removed,
        "dropped": [{"name": item.name, "fate": item.fate, "command": item.command} for item in report.dropped],
        "permissions": [{"fate": item.fate, **item.grant._asdict()} for item in compared.permissions],
        "surviving_keys": [item._asdict() for item in compared.surviving_keys],
        "chapters_added": list(report.added_code),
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
        "name": change.name or change.key,
        "old": to_plain_value(change.old),
        "new": to_plain_value(change.new),
        "risk": change.risk,
        "lines": list(change.lines),
        "effects": effects,
    }


def _list_text_changes(changes: Sequence[Change]) -> list[tuple[str, list[str]]]:
    """Returns a heading and the printable diff of each changed text."""
    return [
        (
            _format("text_of", key=change.name or change.key),
            [catalogue.escape_unprintable(line[0] + line[1:].expandtabs(4)) for line in change.lines],
        )
        for change in changes
        if change.lines
    ]


def _format_header(report: DiffReport) -> list[str]:
    """Returns the opening lines of the `pvegen diff` report, which name the old and the new side."""
    names = {"old": report.old, "new": report.after}
    if report.new or report.compared.changes:
        return [_format("new_cluster" if report.new else "head", **names)]
    if report.replaced:
        return [_format("same_description", **names)]
    if report.has_code_changes:
        return [_format("only_code_changed", **names)]
    if report.before.kind == "folder":
        return [_format("nothing", **names), _format("built_already")]
    return [_format("nothing", **names)]


def _format_footer(report: DiffReport) -> list[str]:
    """Returns the closing lines: added and removed nodes, the scripts to run, and changes to the shared code."""
    compared = report.compared
    for change in compared.changes:
        if change.key == "cluster.name":
            return [_format("keeps_name", old=change.old)]
    if report.obstacle:
        return [report.obstacle]

    lines = [_format("new_node", node=node) for node in compared.added]
    lines += [_format("replaced", node=node) for node in report.replaced]
    if report.before.view and not report.before.view.is_cluster:
        lines += [
            _format("move_guests", old=rename.old, new=rename.new)
            for rename in compared.changes
            if rename.kind == "renamed"
        ]
    lines += [_format("gone", node=node) for node in compared.removed]

    code = report.before.code
    if code is None and report.before.kind == "revision" and not report.new:
        lines.append(_format("code_not_compared"))
    if report.added_code:
        lines.append(_format("chapters_added", count=len(report.added_code)))
    elif compared.changes and code and code.parts.old == code.parts.new and not code.parts.chapters:
        lines.append(_format("runtime_same"))

    if compared.run:
        lines.append(_format("run", scripts=", ".join(f"{node}.sh" for node in compared.run)))
    elif compared.changes:
        lines.append(_format("no_run"))
    lines += [_format("reverted", node=node, commit=commit) for node, commit in report.reverted.items()]
    if report.runbook:
        lines.append(_format("manual_steps_needed", call=report.runbook))
    return lines + (_format_code_changes(code) if code else [])


def _format_code_changes(code: CodeChanges) -> list[str]:
    """Returns the report lines about script changes that the description did not cause, as after a pvegen upgrade."""
    lines, parts = [], code.parts
    if code.version != __version__:
        lines.append(_format("other_pvegen", version=code.version, this=__version__))
    else:
        if code.scripts:
            lines.append(_format("built_otherwise", scripts=", ".join(code.scripts), this=__version__))
        if parts.old != parts.new or parts.chapters:
            lines.append(_format("runtime_changed"))
    if parts.node_parts:
        lines.append(_format("own_changed", scripts=", ".join(parts.node_parts)))
    return lines


def _group_changes_by_risk(changes: Sequence[Change]) -> dict[Risk, dict[str, list[str]]]:
    """Returns {risk: {affected nodes and steps: titles of the changes}}, with the highest risk first.

    A change is listed under each of its risks, but under "harmless" only if it has no other.
    """
    groups: dict[Risk, dict[str, list[str]]] = {}
    for change in changes:
        notable_risks = {effect.risk for effect in change.effects} - {Risk.HARMLESS}
        for risk in notable_risks or {change.risk}:
            place = _format_place([effect for effect in change.effects if effect.risk == risk])
            groups.setdefault(risk, {}).setdefault(place, []).append(_format_change_title(change))
    return {risk: groups[risk] for risk in sorted(groups, key=get_rank, reverse=True)}


def _format_risk_heading(risk: Risk) -> str:
    return _format("no_effect") if risk == Risk.NONE else _format("heading", risk=_format(f"risk_{risk}"))


def _format_change_title(change: Change) -> str:
    old, new = (
        _format("unset") if value is None else format_os_property_value(to_plain_value(value))
        for value in (change.old, change.new)
    )
    return _format(f"change_{change.kind}", key=change.name or change.key, old=old, new=new)


def _format_place(effects: list[Effect]) -> str:
    """Returns the nodes and the steps that these effects concern, or "" if there are no effects."""
    if not effects:
        return ""
    most_first = sorted(effects, key=lambda effect: -len(effect.nodes))
    nodes = list(dict.fromkeys(node for effect in most_first for node in effect.nodes))
    named = ", ".join(nodes[:_MAX_LISTED_NODES])
    if len(nodes) > _MAX_LISTED_NODES:
        named = _format("more_nodes", nodes=named, count=len(nodes) - _MAX_LISTED_NODES)
    # Effects outside the steps are mentioned only if no step is affected.
    steps = [
        _format("step_does", step=effect.step, does=get_step_metadata(effect.step).does)
        for effect in effects
        if effect.step
    ]
    return _format("place", nodes=named, steps=", ".join(steps) or _format("frame"))


def _format_permission(change: PermissionChange) -> str:
    holder, role, path, group = change.grant
    if holder.startswith("@"):
        holder = _format("holder_group", group=holder[1:])
    through = _format("through_group", group=group) if group else ""
    return _format(f"permission_{change.fate}", holder=holder, role=role, path=path, through=through)


def _format_surviving_keys(compared: Comparison) -> list[str]:
    return [
        _format("surviving_key", label=key.label, place=key.place, nodes=", ".join(key.nodes))
        for key in compared.surviving_keys
    ]
