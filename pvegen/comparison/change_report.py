"""Formats the output of `pvegen diff` as coloured text, or as Markdown for a pull request.

In Markdown, free text from the description is always inline code or a code block. `quote` formats such a text.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial
from typing import Any, NamedTuple

from pvegen.comparison.changelog import ReleaseActions
from pvegen.comparison.code_report import format_code_changes, list_upgrade_actions
from pvegen.comparison.compare import Change, Effect
from pvegen.comparison.dropped_report import format_dropped_objects_as_markdown, format_dropped_objects_as_text
from pvegen.comparison.list_changes import (
    ListChange,
    abbreviate_items,
    find_list_change,
    is_reordered_map,
    list_changed_entries,
)
from pvegen.comparison.new_nodes import NewNode
from pvegen.comparison.report import DiffReport
from pvegen.comparison.surviving_keys import SurvivingKey
from pvegen.document.toml import to_plain_value
from pvegen.error_report import Finding
from pvegen.messages import catalogue
from pvegen.messages.markdown import escape_outside_code, format_code_block, format_literal
from pvegen.script.risks import Risk, get_colour, get_rank
from pvegen.shell.steps import get_step_metadata
from pvegen.tables.diff_rules import PermissionChange
from pvegen.tables.dropped_object import DroppedObject
from pvegen.targets.facts import format_os_property_value

_COLOUR_CODES = {"grey": "2", "green": "32", "yellow": "33", "bold yellow": "1;33", "red": "1;31"}

# The number of nodes that one line lists. The JSON format lists all.
_MAX_LISTED_NODES = 12

_Quote = Callable[[str], str]
_format = partial(catalogue.format_message, "review")


class Effects(NamedTuple):
    """All that a report shows below its first lines. `footer` has its closing lines, and `actions` an upgrade's."""

    warnings: list[Finding]
    changes: list[Change]
    permissions: list[PermissionChange]
    dropped: list[DroppedObject]
    surviving_keys: list[SurvivingKey]
    footer: list[str]
    actions: list[ReleaseActions]


def collect_effects(report: DiffReport) -> Effects:
    """Returns the contents of a report."""
    compared = report.compared
    return Effects(
        warnings=list(report.warnings),
        changes=compared.changes,
        permissions=list(compared.permissions),
        dropped=list(report.dropped),
        surviving_keys=list(compared.surviving_keys),
        footer=_format_footer(report),
        actions=list(list_upgrade_actions(report.before.code)),
    )


def format_diff_text(report: DiffReport, *, colour: bool) -> str:
    """Formats a comparison for a terminal."""
    return "\n".join([*_format_header(report), *format_effects_text(collect_effects(report), colour=colour)]) + "\n"


def format_effects_text(effects: Effects, *, colour: bool) -> list[str]:
    """Returns the lines that follow a heading on a terminal."""
    lines = []
    if effects.warnings:
        lines += ["", _format("new_warnings"), *_indent(map(format_warning, effects.warnings))]
    for risk, places in group_changes_by_risk(effects.changes, str).items():
        heading = _format_risk_heading(risk)
        if colour:
            heading = f"\x1b[{_COLOUR_CODES[get_colour(risk)]}m{heading}\x1b[0m"
        lines += ["", heading]
        for place, titles in places.items():
            group = [place, *_indent(titles)] if place else titles
            lines += _indent(group)

    for heading, hunks in _list_text_changes(effects.changes, str):
        lines += ["", heading, *_indent(hunks)]
    if effects.permissions:
        lines += ["", _format("permissions"), *_indent(_format_permissions(effects, str))]
    if effects.dropped:
        lines += ["", format_dropped_objects_as_text(effects.dropped)]
    if effects.surviving_keys:
        lines += ["", _format("surviving_keys"), *_indent(_format_surviving_keys(effects, str))]

    if lines and effects.footer:
        lines.append("")
    lines += effects.footer
    for release in effects.actions:
        lines += ["", _format("actions", version=release.version), *_indent(release.lines)]
    return lines


def _indent(lines: Iterable[str]) -> list[str]:
    return [f"  {line}" for line in lines]


def format_diff_markdown(report: DiffReport) -> str:
    """Formats a comparison as Markdown, for a pull request comment."""
    header = [escape_outside_code(line) for line in _format_header(report)]
    return "\n\n".join([*header, *format_effects_markdown(collect_effects(report))]) + "\n"


def format_effects_markdown(effects: Effects) -> list[str]:
    """Returns the Markdown blocks that follow a heading."""
    blocks = []
    if effects.warnings:
        blocks += [f"**{_format('new_warnings')}**", _format_warnings_as_markdown(effects.warnings)]
    for risk, places in group_changes_by_risk(effects.changes, format_literal).items():
        lines = []
        for place, titles in places.items():
            items = [f"- {title}" for title in titles]
            lines += [f"- {escape_outside_code(place)}", *_indent(items)] if place else items
        blocks += [f"**{escape_outside_code(_format_risk_heading(risk))}**", "\n".join(lines)]

    for heading, hunks in _list_text_changes(effects.changes, format_literal):
        blocks += [f"**{heading}**", format_code_block(hunks, "diff")]
    blocks += _format_markdown_list(_format("permissions"), _format_permissions(effects, format_literal))
    if effects.dropped:
        blocks.append(format_dropped_objects_as_markdown(effects.dropped))
    blocks += _format_markdown_list(_format("surviving_keys"), _format_surviving_keys(effects, format_literal))
    blocks += map(escape_outside_code, effects.footer)
    for release in effects.actions:
        blocks += [f"**{_format('actions', version=release.version)}**", "\n".join(release.lines)]
    return blocks


def _format_markdown_list(heading: str, items: Sequence[str]) -> list[str]:
    """Returns a heading and a list as two blocks, or nothing if there are no items."""
    return [f"**{heading}**", "\n".join(f"- {item}" for item in items)] if items else []


def format_warning(warning: Finding) -> str:
    """Returns a warning of the description on one line."""
    file = warning.diagnostic.source.name
    place = f"{file}:{warning.place.line}" if warning.place else file
    what, do = (" ".join(text.split()) for text in (warning.what, warning.do))
    return _format("warning", place=place, code=warning.diagnostic.code, what=what, do=do)


def _format_warnings_as_markdown(warnings: Sequence[Finding]) -> str:
    """Returns the warnings as inline code, because their messages quote the description. A block would not wrap."""
    return "\n".join(f"- {format_literal(format_warning(warning))}" for warning in warnings)


def _list_text_changes(changes: Sequence[Change], quote: _Quote) -> list[tuple[str, list[str]]]:
    """Returns a heading and the printable diff of each changed text. The titles show the entries of a map."""
    return [
        (
            _format("text_of", key=quote(change.name or change.key)),
            [catalogue.escape_unprintable(line[0] + line[1:].expandtabs(4)) for line in change.lines],
        )
        for change in changes
        if change.lines and not isinstance(change.old or change.new, Mapping)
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

    lines = [_format_new_node(node) for node in report.new_nodes]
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
    has_same_modules = not compared.shared_code.added and not compared.shared_code.has_removed
    if compared.changes and has_same_modules and code and code.parts.old == code.parts.new and not code.parts.chapters:
        lines.append(_format("runtime_same"))

    if compared.run:
        lines.append(_format("run", scripts=", ".join(f"{node}.sh" for node in compared.run)))
    elif compared.changes and not list_upgrade_actions(code):
        lines.append(_format("no_run"))
    lines += [_format("reverted", node=node, commit=commit) for node, commit in report.reverted.items()]
    if report.runbook:
        lines.append(_format("manual_steps_needed", call=report.runbook))
    if code:
        lines += format_code_changes(code)
    return lines


def _format_new_node(node: NewNode) -> str:
    line = _format("new_node", node=node.name, address=node.address)
    return f"{line} {_format(f'login_{node.login}', member=node.member)}" if node.login else line


def group_changes_by_risk(changes: Sequence[Change], quote: _Quote) -> dict[Risk, dict[str, list[str]]]:
    """Returns {risk: {affected nodes and steps: titles of the changes}}, with the highest risk first.

    A change is listed under each of its risks, but under "harmless" only if it has no other.
    """
    groups: dict[Risk, dict[str, list[str]]] = {}
    for change in changes:
        notable_risks = {effect.risk for effect in change.effects} - {Risk.HARMLESS}
        for risk in notable_risks or {change.risk}:
            place = _format_place([effect for effect in change.effects if effect.risk == risk])
            groups.setdefault(risk, {}).setdefault(place, []).extend(_list_change_titles(change, quote))
    return {risk: groups[risk] for risk in sorted(groups, key=get_rank, reverse=True)}


def _format_risk_heading(risk: Risk) -> str:
    return _format("no_effect") if risk == Risk.NONE else _format("heading", risk=_format(f"risk_{risk}"))


def _list_change_titles(change: Change, quote: _Quote) -> list[str]:
    """Returns the title of a change, or one for each changed entry of a map such as [sysctl]."""
    name = change.name or change.key
    old, new = to_plain_value(change.old), to_plain_value(change.new)
    titles = [
        _format_change_title(change._replace(name=f"{name}.{format_os_property_value(entry)}", old=was, new=now), quote)
        for entry, was, now in list_changed_entries(old, new)
    ]
    if is_reordered_map(old, new):
        titles.append(_format_list_change(quote(name), ListChange(removed=[], added=[], order=list(new)), quote))
    return titles or [_format_change_title(change, quote)]


def _format_change_title(change: Change, quote: _Quote) -> str:
    """Returns the line that names a change, with its values."""
    name = quote(change.name or change.key)
    old, new = to_plain_value(change.old), to_plain_value(change.new)
    if change.kind == "changed" and (list_change := find_list_change(change.key, old, new)):
        return _format_list_change(name, list_change, quote)

    def format_value(value: Any) -> str:
        if value is None:
            return _format("unset")
        shown = abbreviate_items(change.key, value) if isinstance(value, list) else value
        return quote(format_os_property_value(shown))

    title = _format(f"change_{change.kind}", key=name, old=format_value(old), new=format_value(new))
    values = [quote(f"{key} = {format_os_property_value(value)}") for key, value in change.values.items()]
    return _format("with_values", title=title, values=", ".join(values)) if values else title


def _format_list_change(name: str, change: ListChange, quote: _Quote) -> str:
    parts = [
        _format(f"list_{part}", items=quote(", ".join(map(format_os_property_value, items))))
        for part in ("added", "removed", "order")
        if (items := getattr(change, part))
    ]
    return _format("change_list", key=name, parts="; ".join(parts) or _format("list_same_items"))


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
    steps = [_format_step(effect.step) for effect in effects if effect.step]
    named_steps = ", ".join(steps) or _format("frame")
    return _format("place", nodes=named, steps=named_steps) if nodes else named_steps


def _format_step(step: str) -> str:
    topic = get_step_metadata(step).does
    return step if topic == step else _format("step_does", step=step, does=topic)


def _format_permissions(effects: Effects, quote: _Quote) -> list[str]:
    return [_format_permission(change, quote) for change in effects.permissions]


def _format_permission(change: PermissionChange, quote: _Quote) -> str:
    holder, role, path, group = change.grant
    holder = _format("holder_group", group=quote(holder[1:])) if holder.startswith("@") else quote(holder)
    through = _format("through_group", group=quote(group)) if group else ""
    return _format(f"permission_{change.fate}", holder=holder, role=quote(role), path=quote(path), through=through)


def _format_surviving_keys(effects: Effects, quote: _Quote) -> list[str]:
    return [
        _format("surviving_key", label=quote(key.label), place=quote(key.place), nodes=", ".join(key.nodes))
        for key in effects.surviving_keys
    ]
