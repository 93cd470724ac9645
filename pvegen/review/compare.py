"""What a change of a description means: change by change, on which nodes, in which steps, with which risk.

Compared are the plans, which are what the scripts do; how a description is written
down is no change. A change is followed to its steps by planning the old cluster with
this one change.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from pvegen.describe.derivation.views import View, derive_view, sort_nodes_in_run_order
from pvegen.describe.document.source import Path
from pvegen.describe.model.access import Acl
from pvegen.describe.model.declarations import Key, Table
from pvegen.describe.model.description import Description
from pvegen.output.manifest import hash_description
from pvegen.plan import Script, plan_scripts
from pvegen.pve.immutable import is_immutable_key
from pvegen.review import ceph
from pvegen.review import variants as vary
from pvegen.review.renames import find_renamed_nodes
from pvegen.review.trace import format_key_path
from pvegen.shell.render import Renderer
from pvegen.shell.steps import load_step_metadata
from pvegen.targets import Target

# What is done to a running node, from the least to the most; the words stand in the catalogue.
RISKS = (
    "none", "harmless", "left", "service", "shared", "ceph_daemon", "guests", "reload", "firewall", "login", "joining",
    "compared", "ceph_network", "link", "erases", "member", "renamed", "remade", "upgraded", "refused",
)  # fmt: skip
# What no script changes on a node that is a member.
_FIXED = {("cluster", "name"), ("cluster", "target")}


class Effect(NamedTuple):
    """What a change does on some nodes: the step ("" for the script's limits and calls), and its risk."""

    step: str
    risk: str
    nodes: list[str]


class Change(NamedTuple):
    """One change: kind is "changed" for a key, "added" or "removed" for a table or node, "renamed" for a node
    that keeps its address, "order" for what is left.

    key: as people name it; old, new: values as the model has them, None where there is none.
    """

    kind: str
    key: str
    old: Any
    new: Any
    effects: list[Effect]

    @property
    def risk(self) -> str:
        """The worst of its effects."""
        return max((effect.risk for effect in self.effects), key=RISKS.index, default="none")


class Comparison(NamedTuple):
    """All changes; run: the nodes whose scripts do something else now, in the order of running; added: those
    that are new; removed: those that are described no longer."""

    changes: list[Change]
    run: list[str]
    added: list[str]
    removed: list[str]


class _ChangedStep(NamedTuple):
    """A step of a node in which two plans differ, and with which risk."""

    node: str
    step: str
    risk: str


def compare_clusters(
    old: View,
    old_target: Target,
    new: View,
    new_target: Target,
    renderer: Renderer | None = None,
    plans: Sequence[Script] = (),
) -> Comparison:
    """What differs between two clusters; each with the target that its description names. Raises SnippetError.

    plans: the old cluster's, where they are there already.
    """
    if old_target is new_target and hash_description(old) == hash_description(new):
        return Comparison([], [], [], [])
    named = find_renamed_nodes(old.description, new.description)
    names = {one.old: one.new for one in named}
    before = {
        names.get(node, node): script
        for node, script in (_index_by_node(plans) or _plan_by_node(old, old_target)).items()
    }
    after = _plan_by_node(new, new_target)
    renderer = renderer or Renderer()
    both = [node for node in after if node in before]
    # A value may be one that a node's script has no use for.
    same = {
        node
        for node in both
        if before[node] == after[node]
        or _render_for_comparison(renderer, before[node]) == _render_for_comparison(renderer, after[node])
    }
    whole = [step for step in _find_changed_steps(before, after) if step.node not in same]
    changes = []
    explained: set[tuple[str, str]] = set()
    origin, basis = old.description, before
    for one in named:
        origin = vary.rename_node(origin, one.number, one.new)
        basis, earlier = _try_planning(origin, old_target, after), basis
        steps = [_ChangedStep(one.new, "host", "renamed"), *_find_changed_steps(earlier, basis)]
        explained |= {(step.node, step.step) for step in steps}
        told = [step for step in steps if step.risk == "renamed" or step.node not in same | {one.new}]
        changes.append(Change("renamed", f"node[{one.old}]", one.old, one.new, _group_into_effects(told)))
    for kind, key, path, was, now, made in find_description_changes(origin, new.description):
        if kind == "changed" and path == ("cluster", "target"):
            steps = list(whole)
        else:
            steps = _find_changed_steps(basis, _try_planning(made, old_target, after))
        if path == ("cluster", "target") and _is_upgrade_path(old_target, new_target):
            steps = [step._replace(risk="upgraded") for step in steps]
        elif ceph.is_ceph_key(path):
            nodes = both if path[0] == "ceph" else [origin.node[int(path[1])].name]
            steps = [step for step in steps if step.step != ceph.STEP]
            steps += _list_ceph_steps(str(path[-1]), nodes, before, after)
        elif kind == "added" and path[:-1] == ("node",):
            steps += _list_ceph_steps("ceph_disks", [now], before, after)
        elif path == ("cluster", "token_coefficient") and now is not None:
            steps = [step._replace(risk="compared") if step.step == "create" else step for step in steps]
        elif kind == "changed" and is_immutable_key(origin, path):
            steps = [step._replace(risk="remade") if step.risk in ("shared", "guests") else step for step in steps]
        elif kind == "changed" and now in (None, ()) and _look_up_key(path).is_unmanaged_if_omitted:
            steps = [step._replace(risk="left") for step in steps]
        elif path in _FIXED:
            steps = [step._replace(risk="refused") for step in steps]
        elif path[:1] == ("node",) and path[2:] in (("address",), ("hosts_address",)):
            # The node's own address stands in the cluster's configuration.
            own = origin.node[int(path[1])].name
            steps = [
                step._replace(risk="member") if step.node == own and step.step in ("create", "join") else step
                for step in steps
            ]
        explained |= {(step.node, step.step) for step in steps}
        told = [step for step in steps if step.node not in same]
        changes.append(Change(kind, key, was, now, _group_into_effects(told)))
    if left := [step for step in whole if (step.node, step.step) not in explained]:
        changes.append(Change("order", "", None, None, _group_into_effects(left)))
    # What only stays as it is needs no run.
    effects = [(node, effect) for change in changes for effect in change.effects for node in effect.nodes]
    at_work = {(node, effect.step) for node, effect in effects if effect.risk != "left"}
    left_alone = {(node, effect.step) for node, effect in effects} - at_work
    changed = {step.node for step in whole if (step.node, step.step) not in left_alone}
    run = [node.name for node in sort_nodes_in_run_order(new.nodes) if node.name in changed or node.name not in before]
    return Comparison(changes, run, [n for n in after if n not in before], [n for n in before if n not in after])


def _list_ceph_steps(key: str, nodes: list[str], old: dict[str, Script], new: dict[str, Script]) -> list[_ChangedStep]:
    """Returns what a change of a Ceph key does on these nodes, by the complete plans: a key alone may plan nothing."""
    return [
        _ChangedStep(node, ceph.STEP, risk) for node in nodes for risk in ceph.list_risks(key, old.get(node), new[node])
    ]


def _is_upgrade_path(old: Target, new: Target) -> bool:
    """Whether running nodes can be upgraded from one target to the other: it is a later one of the same system."""
    same = old.release["package_manager"] == new.release["package_manager"]
    return bool(same and old.pve["released"] < new.pve["released"])


def _look_up_key(path: Path) -> Key:
    """What is known of a key, by its path."""
    tables: type[Table] = Description
    *above, name = (part for part in path if isinstance(part, str))
    for part in above:
        tables = tables.KEYS[part].kind  # type: ignore[assignment]  # what has keys is a table
    return tables.KEYS[name]


def _render_for_comparison(renderer: Renderer, plan: Script) -> tuple[str, list[str]]:
    """What makes a script another: which runtime it has, and the lines above that."""
    return plan.values["manager"], renderer.render_node_lines(plan)


def _plan_by_node(view: View, target: Target) -> dict[str, Script]:
    return _index_by_node(plan_scripts(view, target))


def _index_by_node(plans: Sequence[Script]) -> dict[str, Script]:
    return {script.node: script for script in plans}


def _try_planning(description: Description, target: Target, otherwise: dict[str, Script]) -> dict[str, Script]:
    """The plans of a description with one change of several; where that is no cluster, those with all changes."""
    try:
        return _plan_by_node(derive_view(description), target)
    except (ValueError, KeyError, StopIteration):
        return otherwise


def _find_changed_steps(old: dict[str, Script], new: dict[str, Script]) -> list[_ChangedStep]:
    """The steps in which the nodes that are in both differ."""
    return [step for name in new if name in old for step in _find_node_step_changes(old[name], new[name])]


def _find_node_step_changes(old: Script, new: Script) -> Iterator[_ChangedStep]:
    if old.values != new.values:
        yield _ChangedStep(new.node, "", "harmless")
    before = {step.name: step for step in old.steps}
    after = {step.name: step for step in new.steps}
    for name in [*after, *(name for name in before if name not in after)]:
        was, now = before.get(name), after.get(name)
        if was != now:
            risk = _assess_step_risk(name, was.values if was else {}, now.values if now else {})
            of_cluster = load_step_metadata()[name].of_cluster
            only_looks = of_cluster and new.values["member"] != ""
            of_tables = risk in ("shared", "guests")
            if of_cluster and was and (now is None or (of_tables and _requires_nothing_new(now.values, was.values))):
                risk = "left"
            yield _ChangedStep(new.node, name, "harmless" if only_looks else risk)


def _assess_step_risk(step: str, old: dict[str, Any], new: dict[str, Any]) -> str:
    """The risk of a step whose values are others: none where those are only looked at."""
    differing = {name for name in old.keys() | new.keys() if old.get(name) != new.get(name)}
    facts = load_step_metadata()[step]
    return "harmless" if differing <= facts.looks_at else facts.risk


def _requires_nothing_new(now: Any, was: Any, key: str = "") -> bool:
    """Whether a step asks for nothing that it did not ask for before: what it leaves out stays in the cluster."""
    if isinstance(now, dict) and isinstance(was, dict):
        return all(name in was and _requires_nothing_new(value, was[name], name) for name, value in now.items())
    # Of the roles that somebody has on a path, the others are taken away.
    if isinstance(now, list) and isinstance(was, list) and key != "roles":
        return all(one in was or any(_requires_nothing_new(one, other) for other in was) for one in now)
    return bool(now == was)


def _group_into_effects(steps: list[_ChangedStep]) -> list[Effect]:
    """Steps with the nodes that they are changed on in one go, the riskiest first."""
    found: dict[tuple[str, str], list[str]] = {}
    for step in steps:
        found.setdefault((step.step, step.risk), []).append(step.node)
    effects = [Effect(step, risk, nodes) for (step, risk), nodes in found.items()]
    return sorted(effects, key=lambda effect: -RISKS.index(effect.risk))


# ------------------------------------------------------------ what was changed


class KeyChange(NamedTuple):
    """A change; path: where it is in the old description; made: that description with this one change."""

    kind: str
    key: str
    path: Path
    was: Any
    now: Any
    made: Description


def find_description_changes(old: Description, new: Description) -> Iterator[KeyChange]:
    """Each change of what is described."""
    yield from _compare_tables(old, new, old, (), ())


def _compare_tables(old: Table, new: Table, whole: Description, path: Path, at: Path) -> Iterator[KeyChange]:
    """The changes of one table; path: where it is in the old description; at: and in the new one."""
    for name, key in old.KEYS.items():
        was, now = getattr(old, name), getattr(new, name)
        here, there = (*path, name), (*at, name)
        if key.many:
            yield from _compare_table_arrays(was, now, whole, here, there)
        elif isinstance(key.kind, type):
            yield from _compare_tables(was or key.kind(), now or key.kind(), whole, here, there)
        elif was != now:
            yield KeyChange(
                "changed", format_key_path(here, whole), here, was, now, vary.copy_with_value(whole, here, now)
            )


def _compare_table_arrays(
    old: tuple[Any, ...], new: tuple[Any, ...], whole: Description, path: Path, at: Path
) -> Iterator[KeyChange]:
    """The changes of several tables, which are told apart by what names them, else by their place."""
    before = {name: i for i, name in enumerate(_list_table_identities(old, len(old) == len(new)))}
    after = {name: i for i, name in enumerate(_list_table_identities(new, len(old) == len(new)))}
    for name, i in before.items():
        here = (*path, i)
        if name in after:
            yield from _compare_tables(old[i], new[after[name]], whole, here, (*at, after[name]))
        else:
            rest = old[:i] + old[i + 1 :]
            yield KeyChange(
                "removed",
                _format_table_name(here, name, whole),
                here,
                name,
                None,
                vary.copy_with_value(whole, path, rest),
            )
    for name, i in after.items():
        if name not in before:
            added = (*path, len(old))
            made = vary.copy_with_value(whole, path, (*old, new[i]))
            yield KeyChange("added", _format_table_name(added, name, made), added, None, name, made)


def _list_table_identities(items: tuple[Any, ...], by_place: bool) -> Iterator[str]:
    """What tells each table from the others of its kind; by_place: as many are in the other description."""
    seen: Counter[str] = Counter()
    for number, item in enumerate(items):
        name = _identify_table(item, number)
        # Rights have no name: with one table more or less, those behind it are still the same.
        if isinstance(item, Acl) and not by_place:
            name = " ".join([item.path, *item.groups, *item.users, *item.tokens])
        seen[name] += 1
        yield name if seen[name] == 1 else f"{name} ({seen[name]})"


def _identify_table(item: Any, number: int) -> str:
    """What tells a table from others of its kind."""
    for key in ("name", "id"):
        if isinstance(name := getattr(item, key, None), str):
            return name
    for keys in (("parent", "id"), ("network",), ("to",)):
        if all(hasattr(item, key) for key in keys):
            return ".".join(str(getattr(item, key)) for key in keys)
    return str(number + 1)


def _format_table_name(path: Path, name: str, description: Description) -> str:
    """A table as people name it."""
    return f"{format_key_path(path, description).rpartition('[')[0]}[{name}]"
