"""Compares two cluster descriptions, and finds the affected nodes, the affected steps and the risk of each change.

It compares the planned steps of the scripts, so reformatting a description is not a change. To find the steps that one
change affects, the old description is planned again with only that change applied. A change that matters only together
with others, such as a port of a new firewall, is found by planning the new description without it.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from pvegen.comparison import variants as vary
from pvegen.comparison.bare import omit_tables
from pvegen.comparison.dropped import list_dropped_objects
from pvegen.comparison.key_changes import find_description_changes
from pvegen.comparison.main_bridge import correct_network_steps
from pvegen.comparison.names import name_path
from pvegen.comparison.removals import correct_removal_steps
from pvegen.comparison.renames import find_renamed_nodes
from pvegen.comparison.rules import assess_edit
from pvegen.comparison.surviving_keys import SurvivingKey, find_surviving_keys
from pvegen.comparison.table_rules import find_diff_rules, list_diff_rules
from pvegen.comparison.text_changes import list_changed_lines, summarize_value
from pvegen.compose import Script, Step, plan_node_scripts
from pvegen.describe.derivation.views import View, derive_cluster_settings, sort_nodes_in_run_order
from pvegen.describe.model.description import Description
from pvegen.output.manifest import hash_description
from pvegen.script.risks import UPDATE_RISKS, Risk, get_rank
from pvegen.shell.render import Renderer
from pvegen.shell.steps import get_step_metadata
from pvegen.tables.diff_rules import PermissionChange
from pvegen.tables.edit import ChangedStep, Edit, Side
from pvegen.targets import Target


class Effect(NamedTuple):
    """The effect of a description change on one script step, with the affected nodes and the risk level.

    `step` is "" if the change affects the script's timeouts or available actions instead of a step.
    """

    step: str
    risk: Risk
    nodes: list[str]


class Change(NamedTuple):
    """One difference between two cluster descriptions, with its effects on the nodes.

    - `kind`: "changed" for a key, "added" or "removed" for a table or node, "renamed" for a node that keeps its
      address, and "order" for any remaining difference.
    - `key`: its path, as the JSON format gives it.
    - `old`, `new`: the values, or None if absent.
    - `name`: the name shown to users, if it is not `key`.
    - `lines`: the hunks of a unified diff, if the change concerns a source file or the content of a file.
    """

    kind: str
    key: str
    old: Any
    new: Any
    effects: list[Effect]
    name: str = ""
    lines: Sequence[str] = ()

    @property
    def risk(self) -> Risk:
        """The highest risk among the change's effects."""
        return max((effect.risk for effect in self.effects), key=get_rank, default=Risk.NONE)


class Comparison(NamedTuple):
    """The result of comparing two descriptions.

    `run` lists the nodes whose scripts must be run again, in run order. `added` and `removed` are node names.
    """

    changes: list[Change]
    run: list[str]
    added: list[str]
    removed: list[str]
    permissions: Sequence[PermissionChange] = ()
    surviving_keys: Sequence[SurvivingKey] = ()


def compare_clusters(
    old: View,
    old_target: Target,
    new: View,
    new_target: Target,
    renderer: Renderer | None = None,
    plans: Sequence[Script] = (),
) -> Comparison:
    """Compares two cluster descriptions, each for its own OS and Proxmox VE version. Raises SnippetError.

    `plans` are the planned scripts of the old description, if the caller has already computed them.
    """
    if old_target is new_target and hash_description(old) == hash_description(new):
        return Comparison([], [], [], [])
    named = find_renamed_nodes(old.description, new.description)
    names = {one.old: one.new for one in named}
    before = {
        names.get(node, node): script
        for node, script in (_index_scripts_by_node(plans) or _plan_scripts_by_node(old, old_target)).items()
    }
    after = _plan_scripts_by_node(new, new_target)
    renderer = renderer or Renderer()
    both = [node for node in after if node in before]
    # Plans can differ in a value that the node's script does not use.
    same = {
        node
        for node in both
        if before[node] == after[node]
        or _render_for_comparison(renderer, before[node]) == _render_for_comparison(renderer, after[node])
    }
    all_steps = [step for step in _find_changed_steps(before, after) if step.node not in same]
    changes = []
    explained: set[tuple[str, str]] = set()
    origin, basis = old.description, before
    for one in named:
        origin = vary.rename_node(origin, one.number, one.new)
        basis, earlier = _plan_scripts_or_fall_back(origin, old_target, after), basis
        steps = [ChangedStep(one.new, "host", Risk.RENAMED), *_find_changed_steps(earlier, basis)]
        explained |= {(step.node, step.step) for step in steps}
        reported = [step for step in steps if step.risk == Risk.RENAMED or step.node not in same | {one.new}]
        changes.append(
            Change("renamed", f"node[{one.old}]", one.old, one.new, _group_changes_by_step_and_risk(reported))
        )
    dropped = list_dropped_objects(old, new)
    sides = Side(origin, old_target, before), Side(new.description, new_target, after)
    for change in find_description_changes(origin, new.description):
        kind, key, path, was, now, made, unmade, *_ = change
        if kind == "changed" and path == ("cluster", "target"):
            steps = list(all_steps)
        else:
            steps = _find_changed_steps(basis, _plan_scripts_or_fall_back(made, old_target, after))
        if all(step.node in same for step in steps):
            steps = _find_changed_steps(_plan_scripts_or_fall_back(unmade, new_target, before), after)
        edit = Edit(kind, path, was, now, steps, all_steps, *sides, get_rank)
        steps = correct_removal_steps(edit, correct_network_steps(edit, assess_edit(edit)), made, dropped)
        refined = find_diff_rules(path).refine_risk(edit)
        steps = [step._replace(risk=refined.get(step.risk, step.risk)) for step in steps]
        explained |= {(step.node, step.step) for step in steps}
        reported = [step for step in steps if step.node not in same or step.risk in UPDATE_RISKS]
        was, now, lines = summarize_value(was), summarize_value(now), list_changed_lines(change)
        name = name_path(change.shown.path, change.shown.description)
        changes.append(Change(kind, key, was, now, _group_changes_by_step_and_risk(reported), name, lines))
    if left := [step for step in all_steps if (step.node, step.step) not in explained]:
        changes.append(Change("order", "", None, None, _group_changes_by_step_and_risk(left)))
    # A setting that is merely no longer described needs no run.
    effects = [(node, effect) for change in changes for effect in change.effects for node in effect.nodes]
    acting = {(node, effect.step) for node, effect in effects if effect.risk != Risk.LEFT_UNCHANGED}
    left_alone = {(node, effect.step) for node, effect in effects} - acting
    changed = {step.node for step in all_steps if (step.node, step.step) not in left_alone}
    run = [node.name for node in sort_nodes_in_run_order(new.nodes) if node.name in changed or node.name not in before]
    fates = {one.name: one.fate for one in dropped}
    finders = [rules.find_permission_changes for rules in list_diff_rules() if rules.find_permission_changes]
    added = [node for node in after if node not in before]
    if added:
        changes += _list_tables_of_new_nodes(new, new_target, added, renderer)
    return Comparison(
        changes,
        run,
        added,
        [node for node in before if node not in after],
        [change for find in finders for change in find(old.description, new.description, fates)],
        find_surviving_keys(old, new),
    )


def _list_tables_of_new_nodes(view: View, target: Target, added: list[str], renderer: Renderer) -> list[Change]:
    """Returns the own tables of added nodes, such as their disks, with the risks of adding them to a member."""
    nodes = tuple(omit_tables(node, ("node",)) if node.name in added else node for node in view.description.node)
    bare = derive_cluster_settings(vary.copy_with_value(view.description, ("node",), nodes))
    return compare_clusters(bare, target, view, target, renderer).changes


def _render_for_comparison(renderer: Renderer, plan: Script) -> tuple[str, bool, list[str]]:
    """Returns what selects a script's runtime, and its own lines. Two scripts are equal if these are equal."""
    return plan.values["manager"], plan.values["has_host_code"], renderer.render_node_lines(plan)


def _plan_scripts_by_node(view: View, target: Target) -> dict[str, Script]:
    return _index_scripts_by_node(plan_node_scripts(view, target))


def _index_scripts_by_node(plans: Sequence[Script]) -> dict[str, Script]:
    return {script.node: script for script in plans}


def _plan_scripts_or_fall_back(
    description: Description, target: Target, otherwise: dict[str, Script]
) -> dict[str, Script]:
    """Plans each node's script for a description to which only one of several changes has been applied.

    Such a description may be invalid. In that case, the fallback `otherwise` is returned.
    """
    try:
        return _plan_scripts_by_node(derive_cluster_settings(description), target)
    except (ValueError, KeyError, StopIteration):
        return otherwise


def _find_changed_steps(old: dict[str, Script], new: dict[str, Script]) -> list[ChangedStep]:
    """Compares the old and new script of each node, and returns the steps that differ.

    Nodes that exist on only one side are skipped.
    """
    return [step for name in new if name in old for step in _find_node_step_changes(old[name], new[name])]


def _find_node_step_changes(old: Script, new: Script) -> Iterator[ChangedStep]:
    # The host code is worth a mention only if no step explains it, as with an empty host table.
    explained = {"has_host_code": True} if old.steps != new.steps else {}
    if old.values | explained != new.values | explained:
        yield ChangedStep(new.node, "", Risk.HARMLESS)
    before, after = _index_steps_by_name(old), _index_steps_by_name(new)
    for name in [*after, *(name for name in before if name not in after)]:
        was, now = before.get(name), after.get(name)
        if was != now:
            risk = _assess_step_risk(name, was.values if was else {}, now.values if now else {})
            of_cluster = get_step_metadata(name).of_cluster
            makes_ceph = now is not None and new.node in (now.values.get("maker"), now.values.get("ceph_maker"))
            only_looks = of_cluster and new.values["member"] != "" and not makes_ceph
            of_tables = risk in (Risk.CLUSTER_WIDE, Risk.AFFECTS_GUESTS)
            if of_cluster and was and (now is None or (of_tables and _is_subset_of_old_values(now.values, was.values))):
                risk = Risk.LEFT_UNCHANGED
            if get_step_metadata(name).stays_if_omitted and now is None:
                risk = Risk.LEFT_UNCHANGED
            if get_step_metadata(name).undone_if_omitted and risk == Risk.LEFT_UNCHANGED:
                risk = get_step_metadata(name).risk
            yield ChangedStep(new.node, name, Risk.HARMLESS if only_looks else risk)


def _index_steps_by_name(script: Script) -> dict[str, Step]:
    """Returns a script's steps without the values that only repeat that another step has changed."""
    return {step.name: step._replace(values=_omit_repeating_values(step.values)) for step in script.steps}


def _omit_repeating_values(values: dict[str, Any]) -> dict[str, Any]:
    # Of the described objects, only the exceptions can change without any other step.
    exceptions = [line for line in values.get("described_objects", ()) if line.startswith("except ")]
    repeating: dict[str, Any] = {"cluster_build": [], "own_pools": "", "other_mount_points": "", "time_role": ""}
    return values | repeating | {"described_objects": exceptions, "pam_accounts": []}


def _assess_step_risk(step: str, old: dict[str, Any], new: dict[str, Any]) -> Risk:
    """Returns the risk level of a script step whose settings changed.

    It is "harmless" if the step only verifies these settings and does not apply them.
    """
    differing = {name for name in old.keys() | new.keys() if old.get(name) != new.get(name)}
    facts = get_step_metadata(step)
    return Risk.HARMLESS if differing <= facts.looks_at else facts.risk


def _is_subset_of_old_values(now: Any, was: Any, key: str = "") -> bool:
    """Returns whether a step's new settings only omit entries of its old settings, and add or change nothing.

    An object that is omitted from the description is not deleted from the cluster.
    """
    if isinstance(now, dict) and isinstance(was, dict):
        return all(name in was and _is_subset_of_old_values(value, was[name], name) for name, value in now.items())
    # Roles are an exception: a role that is no longer listed for a path is revoked.
    if isinstance(now, list) and isinstance(was, list) and key != "roles":
        return all(one in was or any(_is_subset_of_old_values(one, other) for other in was) for one in now)
    return bool(now == was)


def _group_changes_by_step_and_risk(steps: list[ChangedStep]) -> list[Effect]:
    """Groups changed steps by step and risk, and sorts the groups with the highest risk first."""
    found: dict[tuple[str, Risk], list[str]] = {}
    for step in steps:
        found.setdefault((step.step, step.risk), []).append(step.node)
    effects = [Effect(step, risk, nodes) for (step, risk), nodes in found.items()]
    return sorted(effects, key=lambda effect: -get_rank(effect.risk))
