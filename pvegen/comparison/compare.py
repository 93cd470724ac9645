"""Compares two cluster descriptions, and finds the affected nodes, the affected steps and the risk of each change.

It compares the planned steps of the scripts, so reformatting a description is not a change. To find the steps that one
change affects, the old description is planned again with only that change applied. A change that matters only together
with others, such as a port of a new firewall, is found by planning the new description without it.

To plan a script is to compute its steps and their template values, without rendering shell text. A `Side` is the old or
the new description with its planned scripts. A dropped object, such as a user, is in the old description only; its fate
says whether it is removed from the cluster or stays.
"""

from collections import Counter
from collections.abc import Hashable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from pvegen.comparison import variants as vary
from pvegen.comparison.added_code import SharedCodeChange, compare_shared_code
from pvegen.comparison.added_values import list_added_values
from pvegen.comparison.bare import omit_tables
from pvegen.comparison.changed_steps import find_changed_steps
from pvegen.comparison.dropped import list_dropped_objects
from pvegen.comparison.key_changes import KeyChange, classify_change, find_description_changes
from pvegen.comparison.main_bridge import correct_network_steps
from pvegen.comparison.names import name_path
from pvegen.comparison.removals import correct_removal_steps
from pvegen.comparison.renames import Rename, find_renamed_nodes
from pvegen.comparison.rules import assess_edit
from pvegen.comparison.rules.labels import correct_label_steps
from pvegen.comparison.surviving_keys import SurvivingKey, find_surviving_keys
from pvegen.comparison.table_rules import find_diff_rules, list_diff_rules
from pvegen.comparison.text_changes import list_changed_lines, summarize_value
from pvegen.comparison.unset_edits import resolve_unset
from pvegen.compose import Script, plan_node_scripts
from pvegen.describe.derivation.views import View, derive_cluster_settings, sort_nodes_in_run_order
from pvegen.describe.model.description import Description
from pvegen.output.manifest import hash_description
from pvegen.script.risks import UPDATE_RISKS, Risk, get_rank
from pvegen.shell.render import NodeCode, Renderer
from pvegen.tables.diff_rules import PermissionChange
from pvegen.tables.dropped_object import DroppedObject
from pvegen.tables.edit import ChangedStep, Edit, Side
from pvegen.targets import Target

_MAX_PLANNED_SEPARATELY = 5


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
    - `values`: the other stated keys of an added entry.
    """

    kind: str
    key: str
    old: Any
    new: Any
    effects: list[Effect]
    name: str = ""
    lines: Sequence[str] = ()
    values: Mapping[str, Any] = {}

    @property
    def risk(self) -> Risk:
        """The highest risk among the change's effects."""
        return max((effect.risk for effect in self.effects), key=get_rank, default=Risk.NONE)


class Comparison(NamedTuple):
    """The result of comparing two descriptions.

    `run` lists the nodes whose scripts must be run again, in run order. `added` and `removed` are node names.
    `shared_code` is the shared code that the change adds to the scripts, or takes out.
    """

    changes: list[Change]
    run: list[str]
    added: list[str]
    removed: list[str]
    permissions: Sequence[PermissionChange] = ()
    surviving_keys: Sequence[SurvivingKey] = ()
    shared_code: SharedCodeChange = SharedCodeChange()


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
        return Comparison(changes=[], run=[], added=[], removed=[])
    renderer = renderer or Renderer()

    renames = find_renamed_nodes(old.description, new.description)
    new_names = {rename.old: rename.new for rename in renames}
    old_plans = plans or plan_node_scripts(old, old_target)
    before = {new_names.get(script.node, script.node): script for script in old_plans}
    after = _plan_scripts_by_node(new, new_target)
    added = [node for node in after if node not in before]
    removed = [node for node in before if node not in after]

    dropped = list_dropped_objects(old, new)
    old_code = {node: renderer.render_node_code(script) for node, script in before.items()}
    new_code = {
        node: old_code[node] if script == before.get(node) else renderer.render_node_code(script)
        for node, script in after.items()
    }
    finder = _EffectFinder(
        Side(old.description, old_target, before),
        Side(new.description, new_target, after),
        _find_unchanged_nodes(old_code, new_code),
    )
    changes = finder.list_changes(renames, dropped)
    nodes_to_run = _find_nodes_to_run(finder.all_steps, changes) | set(added)
    if old.description.format != new.description.format:
        nodes_to_run = set(after)
    run = [node.name for node in sort_nodes_in_run_order(new.nodes) if node.name in nodes_to_run]

    if added:
        changes += _list_tables_of_new_nodes(new, new_target, added, renderer)
    permissions = _list_permission_changes(old.description, new.description, dropped)
    shared_code = compare_shared_code(old_code.values(), new_code.values()) if changes else SharedCodeChange()
    return Comparison(changes, run, added, removed, permissions, find_surviving_keys(old, new), shared_code)


class _EffectFinder:
    """Attributes the steps that differ between two sides (`all_steps`) to single changes of the description."""

    def __init__(self, old: Side, new: Side, unchanged_nodes: set[str]) -> None:
        self._old, self._new = old, new
        self._unchanged_nodes: set[str] = set()
        # An older format is planned like the current one, but its real scripts were different.
        if old.description.format == new.description.format:
            self._unchanged_nodes = unchanged_nodes
        self.all_steps = [
            step for step in find_changed_steps(old.scripts, new.scripts) if step.node not in self._unchanged_nodes
        ]
        # The old scripts, planned again after each rename.
        self._base_scripts = old.scripts
        # Each (node, step) for which some change accounts.
        self._explained: set[tuple[str, str]] = set()

    def list_changes(self, renames: Sequence[Rename], dropped: Sequence[DroppedObject]) -> list[Change]:
        """Returns the renames, the changed keys and tables, and one change for any steps that these do not explain."""
        changes = []
        for rename in renames:
            changes.append(self._apply_rename(rename))
        key_changes = list(find_description_changes(self._old.description, self._new.description))
        for key_change, steps in zip(key_changes, self._attribute_steps(key_changes), strict=True):
            changes.append(self._assess_key_change(key_change, steps, dropped))

        unexplained = [step for step in self.all_steps if (step.node, step.step) not in self._explained]
        if unexplained:
            changes.append(
                Change(kind="order", key="", old=None, new=None, effects=_group_changes_by_step_and_risk(unexplained))
            )
        return changes

    def _apply_rename(self, rename: Rename) -> Change:
        """Renames a node in the old description, so that its other keys can be compared."""
        description = vary.rename_node(self._old.description, rename.number, rename.new)
        scripts = _plan_scripts_or_fall_back(description, self._old.target, self._new.scripts)
        steps = [ChangedStep(rename.new, "host", Risk.RENAMED), *find_changed_steps(self._base_scripts, scripts)]
        self._old = self._old._replace(description=description)
        self._base_scripts = scripts
        self._explained.update((step.node, step.step) for step in steps)

        hidden_nodes = self._unchanged_nodes | {rename.new}
        reported = [step for step in steps if step.risk == Risk.RENAMED or step.node not in hidden_nodes]
        effects = _group_changes_by_step_and_risk(reported)
        return Change("renamed", f"node[{rename.old}]", rename.old, rename.new, effects)

    def _attribute_steps(self, changes: Sequence[KeyChange]) -> Iterator[list[ChangedStep]]:
        """Yields the steps that each change affects. Of many similar changes, only the first is planned."""
        kinds = [classify_change(change) for change in changes]
        counts = Counter(kinds)
        steps_by_kind: dict[Hashable, list[ChangedStep]] = {}
        for change, kind in zip(changes, kinds, strict=True):
            if counts[kind] <= _MAX_PLANNED_SEPARATELY or kind not in steps_by_kind:
                steps_by_kind[kind] = self._find_steps_changed_by(change)
            yield list(steps_by_kind[kind])

    def _assess_key_change(
        self, change: KeyChange, steps: list[ChangedStep], dropped: Sequence[DroppedObject]
    ) -> Change:
        """Returns one changed key or table with its effects."""
        edit = Edit(change.kind, change.path, change.was, change.now, steps, self.all_steps, self._old, self._new)

        assessed = (step for one in resolve_unset(edit) for step in _assess_steps(one, change.made, dropped))
        steps = list(dict.fromkeys(assessed))
        self._explained.update((step.node, step.step) for step in steps)

        reported = [step for step in steps if step.node not in self._unchanged_nodes or step.risk in UPDATE_RISKS]
        return Change(
            change.kind,
            change.key,
            old=summarize_value(change.was),
            new=summarize_value(change.now),
            effects=_group_changes_by_step_and_risk(reported),
            name=name_path(change.shown.path, change.shown.description),
            lines=list_changed_lines(change),
            values=list_added_values(change),
        )

    def _find_steps_changed_by(self, change: KeyChange) -> list[ChangedStep]:
        """Returns the steps that differ if only this change is made, or else if only this change is left out."""
        if change.kind == "changed" and change.path == ("cluster", "target"):
            steps = list(self.all_steps)
        else:
            old_with_change = _plan_scripts_or_fall_back(change.made, self._old.target, self._new.scripts)
            steps = find_changed_steps(self._base_scripts, old_with_change)
        if any(step.node not in self._unchanged_nodes for step in steps):
            return steps

        new_without_change = _plan_scripts_or_fall_back(change.unmade, self._new.target, self._old.scripts)
        return find_changed_steps(new_without_change, self._new.scripts)


def _assess_steps(edit: Edit, edited: Description, dropped: Sequence[DroppedObject]) -> list[ChangedStep]:
    """Returns the steps of an edit with their risks. `edited` is the old description with only this edit.

    Each step starts with the risk from its metadata file. Five corrections follow, in this order: the rule of the
    edited table or key, the rules for network steps, those for removals, the table's `refine_risk`, and the rule for
    comments.
    """
    steps = assess_edit(edit)
    steps = correct_network_steps(edit, steps)
    steps = correct_removal_steps(edit, steps, edited, dropped)
    refined_risks = find_diff_rules(edit.path).refine_risk(edit)
    steps = [step._replace(risk=refined_risks.get(step.risk, step.risk)) for step in steps]
    return correct_label_steps(edit, steps)


def _find_unchanged_nodes(before: Mapping[str, NodeCode], after: Mapping[str, NodeCode]) -> set[str]:
    """Returns the nodes whose script text stays the same, even if a template value that it never prints differs."""
    old_texts = {node: (code.manager, code.text) for node, code in before.items()}
    return {node for node, code in after.items() if old_texts.get(node) == (code.manager, code.text)}


def _find_nodes_to_run(all_steps: Sequence[ChangedStep], changes: Sequence[Change]) -> set[str]:
    """Returns the nodes with a changed step. A setting that is merely no longer described needs no run."""
    risks: dict[tuple[str, str], set[Risk]] = {}
    for change in changes:
        for effect in change.effects:
            for node in effect.nodes:
                risks.setdefault((node, effect.step), set()).add(effect.risk)
    return {step.node for step in all_steps if risks.get((step.node, step.step)) != {Risk.LEFT_UNCHANGED}}


def _list_permission_changes(
    old: Description, new: Description, dropped: Sequence[DroppedObject]
) -> list[PermissionChange]:
    fates = {item.name: item.fate for item in dropped}
    changes = []
    for rules in list_diff_rules():
        if rules.find_permission_changes:
            changes += rules.find_permission_changes(old, new, fates)
    return changes


def _list_tables_of_new_nodes(view: View, target: Target, added: list[str], renderer: Renderer) -> list[Change]:
    """Returns the own tables of added nodes, such as their disks, with the risks of adding them to a member."""
    nodes = tuple(omit_tables(node, ("node",)) if node.name in added else node for node in view.description.node)
    bare = derive_cluster_settings(vary.copy_with_value(view.description, ("node",), nodes))
    return compare_clusters(bare, target, view, target, renderer).changes


def _plan_scripts_by_node(view: View, target: Target) -> dict[str, Script]:
    return {script.node: script for script in plan_node_scripts(view, target)}


def _plan_scripts_or_fall_back(
    description: Description, target: Target, otherwise: dict[str, Script]
) -> dict[str, Script]:
    """Plans each node's script for a description to which only one of several changes has been applied.

    Such a description may be invalid. In that case, the fallback `otherwise` is returned.
    """
    try:
        return _plan_scripts_by_node(derive_cluster_settings(description), target)
    except ValueError, KeyError, StopIteration:
        return otherwise


def _group_changes_by_step_and_risk(steps: list[ChangedStep]) -> list[Effect]:
    """Groups changed steps by step and risk, and sorts the groups with the highest risk first."""
    groups: dict[tuple[str, Risk], list[str]] = {}
    for step in steps:
        groups.setdefault((step.step, step.risk), []).append(step.node)
    effects = [Effect(step, risk, nodes) for (step, risk), nodes in groups.items()]
    return sorted(effects, key=lambda effect: -get_rank(effect.risk))
