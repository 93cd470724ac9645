"""Arranges the nodes' planned changes for a reader: by script step, followed by the notes and the risky effects.

The marks of a change are labels such as "irreversible", or "conditional" if it may turn out to be unnecessary. An
effect, such as a removal or a reboot, needs the user's decision. `merge_in_order` turns a list for each node into one
list of pairs: an item, and the nodes that have it.
"""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from pvegen.node_output.plans import plan_message
from pvegen.node_output.plans.change_lines import COMMAND, Line, list_change_lines
from pvegen.node_output.plans.effects import CATEGORIES, Effect, list_effects, list_removal_lines
from pvegen.node_output.plans.parser import Change, SavedPlan
from pvegen.node_output.plans.summary import PlanSummary, SharedText, group_nodes_by_text, merge_in_order
from pvegen.node_output.secret_kinds import convert_secret_commands

MAX_NOTES = 3
"""If a step has more notes, only their number is shown."""
_MAX_ACCESS_NAMES = 8


class StepSection(NamedTuple):
    """The changes of one step on all nodes. A command that only some of them run starts with their names."""

    nodes: list[str]
    heading: str
    lines: list[Line]


def list_step_sections(summary: PlanSummary, *, verbose: bool) -> Iterator[StepSection]:
    """Yield each step that has changes. A change that looks the same on several nodes is listed once."""
    steps_by_node = {plan.node: _list_steps(plan) for plan in summary.plans}
    for step, _nodes in merge_in_order(steps_by_node):
        plans = [plan for plan in summary.plans if _list_changes(plan, step)]
        member_plans = [plan for plan in plans if _only_adjusts_membership(plan, step)]
        other_plans = [plan for plan in plans if plan not in member_plans]
        if member_plans:
            section = _make_step_section(step, member_plans, verbose=verbose)
            yield section._replace(heading=plan_message("membership_heading", step=step))
        if other_plans:
            yield _make_step_section(step, other_plans, verbose=verbose)


def _list_steps(plan: SavedPlan) -> list[str]:
    changed_steps = [change.step for change in plan.changes]
    return list(dict.fromkeys([*plan.step_titles, *changed_steps]))


def _list_changes(plan: SavedPlan, step: str) -> list[Change]:
    return [change for change in plan.changes if change.step == step]


def _only_adjusts_membership(plan: SavedPlan, step: str) -> bool:
    """Return whether the step's title promises to create or join a cluster, although the node is a member already."""
    if step not in ("create", "join"):
        return False
    enters_cluster = any("irreversible" in change.marks for change in _list_changes(plan, step))
    return not enters_cluster


def _make_step_section(step: str, plans: list[SavedPlan], *, verbose: bool) -> StepSection:
    changes = {}
    for plan in plans:
        changes[plan.node] = [list_change_lines(change, verbose=verbose) for change in _list_changes(plan, step)]

    lines = []
    for change_lines, nodes in merge_in_order(changes):
        is_on_all_nodes = len(nodes) >= len(plans)
        prefix = "" if is_on_all_nodes else ", ".join(nodes) + ": "
        lines += [line._replace(text=prefix + line.text) if line.kind == COMMAND else line for line in change_lines]

    titles = "; ".join(dict.fromkeys(plan.step_titles[step] for plan in plans if step in plan.step_titles))
    return StepSection(nodes=list(changes), heading=f"{step} ({titles})" if titles else step, lines=lines)


def list_text_sections(summary: PlanSummary, *, verbose: bool) -> list[tuple[str, list[SharedText]]]:
    """Return the notes, the secrets and the manual actions, each with its heading."""
    sections = {
        "notes": summary.notes if verbose else _shorten_notes(summary),
        "prompted_secrets": list(summary.prompted_secrets),
        "manual_actions": _merge_shared_secrets(summary.manual_actions),
    }
    return [(plan_message(key), texts) for key, texts in sections.items() if texts]


def _shorten_notes(summary: PlanSummary) -> list[SharedText]:
    """Replace the notes of each step that has many by their number."""
    by_step: dict[str, list[SharedText]] = {}
    for note in summary.notes:
        step, _, _message = note.text.partition(":")
        by_step.setdefault(step, []).append(note)

    shortened = []
    for step, notes in by_step.items():
        if len(notes) <= MAX_NOTES:
            shortened += notes
            continue
        with_notes = {*note.nodes for note in notes}
        nodes = [plan.node for plan in summary.plans if plan.node in with_notes]
        shortened.append(SharedText(plan_message("note_count", step=step, count=len(notes)), nodes))
    return shortened


def _merge_shared_secrets(texts: list[SharedText]) -> list[SharedText]:
    """Merge the requests for a cluster-wide secret, which differ only in the script that sets it."""
    merged: dict[str, SharedText] = {}
    for text, nodes in texts:
        text_without_script = convert_secret_commands(text, scopes=("cluster",))
        request = merged.setdefault(text_without_script, SharedText(text, nodes=[]))
        request.nodes.extend(nodes)
    return list(merged.values())


def list_change_counts(summary: PlanSummary) -> list[SharedText]:
    """Return the number of changes of the nodes that have any."""
    return group_nodes_by_text((plan.node, _format_count(plan)) for plan in summary.plans if plan.changes)


def _format_count(plan: SavedPlan) -> str:
    conditional = sum("conditional" in change.marks for change in plan.changes)
    definite = len(plan.changes) - conditional
    text = plan_message("count_one" if definite == 1 else "count", count=definite)
    return plan_message("count_conditional", text=text, count=conditional) if conditional else text


def list_decisions(summary: PlanSummary) -> Iterator[tuple[str, list[SharedText]]]:
    """Yield each category of effects that the plans have, with one text for each group of nodes and each removal."""
    effects_with_nodes = merge_in_order({plan.node: _list_plan_effects(plan) for plan in summary.plans})
    for category in CATEGORIES:
        lines = _join_effects_by_nodes(effects_with_nodes, category) + _list_shared_removals(summary.plans, category)
        if lines:
            yield category, lines


def _join_effects_by_nodes(effects_with_nodes: list[tuple[Effect, list[str]]], category: str) -> list[SharedText]:
    texts_by_nodes: dict[tuple[str, ...], list[str]] = {}
    for effect, nodes in effects_with_nodes:
        if effect.category == category:
            text = plan_message("effect_conditional", text=effect.text) if effect.is_conditional else effect.text
            texts_by_nodes.setdefault(tuple(nodes), []).append(text)
    return [SharedText(_join_effects(texts, category), list(nodes)) for nodes, texts in texts_by_nodes.items()]


def _join_effects(texts: list[str], category: str) -> str:
    if category != "access" or len(texts) <= _MAX_ACCESS_NAMES:
        return "; ".join(texts)
    return plan_message("access_more", text="; ".join(texts[:_MAX_ACCESS_NAMES]), count=len(texts) - _MAX_ACCESS_NAMES)


def _list_shared_removals(plans: Iterable[SavedPlan], category: str) -> list[SharedText]:
    """Return the removals of a category, the most harmful first. One that several nodes make is listed once."""
    merged = merge_in_order({plan.node: list_removal_lines(plan, category) for plan in plans})
    return [SharedText(text, nodes) for text, nodes in merged]


def _list_plan_effects(plan: SavedPlan) -> list[Effect]:
    """Return each effect of a plan once. A conditional one is left out if it is also certain."""
    effects = dict.fromkeys(list_effects(plan))
    distinct = []
    for effect in effects:
        is_also_certain = effect.is_conditional and effect._replace(is_conditional=False) in effects
        if not is_also_certain:
            distinct.append(effect)
    warnings = [Effect(category="warning", text=text) for text in dict.fromkeys(plan.warnings)]
    return distinct + warnings
