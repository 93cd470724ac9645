"""Formats `pvegen diff` for several clusters. An effect that some of them share is shown once, with their names.

The report of each cluster is split into items, such as one changed key. Equal items of different clusters are joined,
and the items of the same clusters form one section.
"""

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Any

from pvegen.comparison.change_report import (
    Effects,
    collect_effects,
    format_effects_markdown,
    format_effects_text,
    format_warning,
    group_changes_by_risk,
)
from pvegen.comparison.compare import Change, Effect
from pvegen.comparison.report import DiffReport
from pvegen.messages import catalogue
from pvegen.messages.markdown import escape_outside_code
from pvegen.shell.steps import get_step_metadata

_format = partial(catalogue.format_message, "review")


def format_fleet_text(reports: Mapping[str, DiffReport], *, colour: bool) -> str:
    """Formats the comparisons, by the names of their clusters, for a terminal."""
    sections = []
    for heading, effects in _list_sections(reports):
        lines = format_effects_text(effects, colour=colour)
        sections.append("\n".join([f"== {heading}", *lines]))
    return "\n\n".join([*sections, *_format_unchanged(reports)]) + "\n"


def format_fleet_markdown(reports: Mapping[str, DiffReport]) -> str:
    """Formats the comparisons, by the names of their clusters, for a pull request comment."""
    blocks = []
    for heading, effects in _list_sections(reports):
        # Its own block starts with two asterisks, like all headings that a shortened comment keeps.
        blocks += ["---", f"**{escape_outside_code(heading)}**", *format_effects_markdown(effects)]
    blocks += map(escape_outside_code, _format_unchanged(reports))
    return "\n\n".join(blocks) + "\n"


def _format_unchanged(reports: Mapping[str, DiffReport]) -> list[str]:
    names = [name for name, report in reports.items() if not _has_effects(report)]
    lines = [_format("fleet_unchanged", clusters=", ".join(names))] if names else []
    if len(names) == len(reports) and any(report.is_built for report in reports.values()):
        lines.append(_format("built_already"))
    return lines


def _has_effects(report: DiffReport) -> bool:
    return bool(report.has_changes or report.warnings or report.reverted)


def _list_sections(reports: Mapping[str, DiffReport]) -> list[tuple[str, Effects]]:
    """Returns the headings and contents of the sections. Those of the most clusters come first."""
    by_cluster = {name: _generalize(report) for name, report in reports.items() if _has_effects(report)}
    sections: dict[tuple[str, ...], Effects] = {}
    for field in Effects._fields:
        identify = _IDENTITIES.get(field, repr)
        items: dict[str, Any] = {}
        clusters_by_item: dict[str, dict[str, None]] = {}
        for name, effects in by_cluster.items():
            for item in getattr(effects, field):
                identity = identify(item)
                items.setdefault(identity, item)
                clusters_by_item.setdefault(identity, {})[name] = None
        for identity, clusters in clusters_by_item.items():
            section = sections.setdefault(tuple(clusters), Effects([], [], [], [], [], [], []))
            getattr(section, field).append(items[identity])

    largest_first = sorted(sections, key=len, reverse=True)
    return [(_format_heading(clusters, len(reports)), sections[clusters]) for clusters in largest_first]


def _format_heading(clusters: Sequence[str], total: int) -> str:
    key = "fleet_all" if len(clusters) == total else "fleet_some"
    return _format(key, clusters=", ".join(clusters), count=len(clusters), total=total)


def _identify_change(change: Change) -> str:
    """Returns all that is shown of a change. The items that stay in a list may differ between the clusters."""
    return repr((group_changes_by_risk([change], str), change.lines))


_IDENTITIES: dict[str, Callable[[Any], str]] = {"warnings": format_warning, "changes": _identify_change}


def _generalize(report: DiffReport) -> Effects:
    """Returns a cluster's effects without the node names that stand for all nodes, the first, or the others."""
    nodes = report.nodes

    def name_nodes(named: Sequence[str]) -> list[str]:
        return [_format("fleet_all_nodes")] if set(named) == set(nodes) else list(named)

    def generalize_effect(effect: Effect) -> Effect:
        if set(effect.nodes) == set(nodes) or (effect.step and get_step_metadata(effect.step).of_cluster):
            return effect._replace(nodes=[])
        for key, group in (("fleet_first_node", nodes[:1]), ("fleet_other_nodes", nodes[1:])):
            if set(effect.nodes) == set(group):
                return effect._replace(nodes=[_format(key)])
        return effect

    def generalize_change(change: Change) -> Change:
        return change._replace(effects=[generalize_effect(effect) for effect in change.effects])

    effects = collect_effects(report)
    footer = list(effects.footer)
    if set(report.compared.run) == set(nodes):
        run_line = _format("run", scripts=", ".join(f"{node}.sh" for node in report.compared.run))
        footer = [_format("fleet_run_all") if line == run_line else line for line in footer]
    if report.new:
        footer.insert(0, _format("new_cluster", old=report.old, new=report.after))
    return effects._replace(
        changes=[generalize_change(change) for change in effects.changes],
        dropped=[item._replace(nodes=tuple(name_nodes(item.nodes))) for item in effects.dropped],
        surviving_keys=[key._replace(nodes=name_nodes(key.nodes)) for key in effects.surviving_keys],
        footer=footer,
    )
