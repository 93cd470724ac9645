"""Compares two cluster descriptions, and finds the affected nodes, the affected steps and the risk of each change.

It compares the planned steps of the scripts, so reformatting a description is not a change. To find the steps that one
change affects, the old description is planned again with only that change applied.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from pvegen.describe.derivation.network import MAIN_BRIDGE_KEYS
from pvegen.describe.derivation.views import View, derive_cluster_settings, sort_nodes_in_run_order
from pvegen.describe.document.source import Path
from pvegen.describe.model.access import Acl
from pvegen.describe.model.declarations import Key, Table
from pvegen.describe.model.description import Description
from pvegen.output.manifest import hash_description
from pvegen.plan import Script, plan_node_scripts
from pvegen.pve.immutable import is_immutable_setting
from pvegen.review import acme, ceph, disks, storages
from pvegen.review import variants as vary
from pvegen.review.renames import find_renamed_nodes
from pvegen.review.trace import format_key_path
from pvegen.shell.render import Renderer
from pvegen.shell.steps import load_step_metadata
from pvegen.targets import Target

# The possible effects on a running node, from the lowest to the highest risk. Their texts are in review.toml.
RISKS = (
    "none", "harmless", "left", "zfs_tuning", "certificate", "acme_order", "service", "shared", "ceph_mds",
    "ceph_daemon", "guests", "reload", "firewall", "trusted_ca", "login", "joining", "compared", "ceph_minimum",
    "ceph_moves", "ceph_copies", "acme_remains", "acme_api", "acme_directory", "ceph_network", "pool_differs", "link",
    "formats", "erases", "volumes", "member", "renamed", "remade", "upgraded", "refused",
)  # fmt: skip
# Keys that no script can change on a cluster member.
_FIXED = {("cluster", "name"), ("cluster", "target")}


class Effect(NamedTuple):
    """The effect of a description change on one script step, with the affected nodes and the risk level.

    `step` is "" if the change affects the script's timeouts or available actions instead of a step.
    """

    step: str
    risk: str
    nodes: list[str]


class Change(NamedTuple):
    """One difference between two cluster descriptions, with its effects on the nodes.

    - `kind`: "changed" for a key, "added" or "removed" for a table or node, "renamed" for a node that keeps its
      address, and "order" for any remaining difference.
    - `key`: the name shown to users.
    - `old`, `new`: the values, or None if absent.
    """

    kind: str
    key: str
    old: Any
    new: Any
    effects: list[Effect]

    @property
    def risk(self) -> str:
        """The highest risk among the change's effects."""
        return max((effect.risk for effect in self.effects), key=RISKS.index, default="none")


class Comparison(NamedTuple):
    """The result of comparing two descriptions.

    `run` lists the nodes whose scripts must be run again, in run order. `added` and `removed` are node names.
    """

    changes: list[Change]
    run: list[str]
    added: list[str]
    removed: list[str]


class _ChangedStep(NamedTuple):
    """A step of one node's script that differs between the old and the new description, with its risk level."""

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
        steps = [_ChangedStep(one.new, "host", "renamed"), *_find_changed_steps(earlier, basis)]
        explained |= {(step.node, step.step) for step in steps}
        reported = [step for step in steps if step.risk == "renamed" or step.node not in same | {one.new}]
        changes.append(
            Change("renamed", f"node[{one.old}]", one.old, one.new, _group_changes_by_step_and_risk(reported))
        )
    for kind, key, path, was, now, made in find_description_changes(origin, new.description):
        if kind == "changed" and path == ("cluster", "target"):
            steps = list(all_steps)
        else:
            steps = _find_changed_steps(basis, _plan_scripts_or_fall_back(made, old_target, after))
        if path == ("cluster", "target") and _is_upgrade_path(old_target, new_target):
            steps = [step._replace(risk="upgraded") for step in steps]
        elif disks.is_local_disk_key(path):
            risk = disks.assess_disk_change_risk(path, now)
            steps = [step._replace(risk=risk) if step.step == disks.STEP else step for step in steps]
        elif acme.is_acme_key(path):
            steps = [
                step._replace(risk=acme.assess_acme_change_risk(path, was, now, new.description, step.node, step.risk))
                for step in steps
            ]
        elif ceph.is_ceph_key(path):
            nodes = both if path[0] == "ceph" else [origin.node[int(path[1])].name]
            steps = [step for step in steps if step.step != ceph.STEP]
            steps += _list_ceph_steps(path, ceph.find_table_name(path, now, origin.ceph), nodes, before, after)
        elif kind == "added" and path[:-1] == ("node",):
            steps += _list_ceph_steps(("ceph_disks",), "", [now], before, after)
            if disks.has_local_pools(after[now]):
                steps.append(_ChangedStep(now, disks.STEP, "formats"))
        elif path == ("cluster", "token_coefficient") and now is not None:
            steps = [step._replace(risk="compared") if step.step == "create" else step for step in steps]
        elif kind == "changed" and is_immutable_setting(origin, path):
            steps = [step._replace(risk="remade") if step.risk in ("shared", "guests") else step for step in steps]
        elif kind == "changed" and storages.may_cut_off_volumes(origin, path, was, now):
            steps = [step._replace(risk="volumes") if step.risk == "shared" else step for step in steps]
        elif kind == "changed" and now in (None, ()) and _look_up_key_definition(path).is_unmanaged_if_omitted:
            steps = [step._replace(risk="left") for step in steps]
        elif path in _FIXED:
            steps = [step._replace(risk="refused") for step in steps]
        elif path[:1] == ("node",) and path[2:] in (("address",), ("hosts_address",)):
            # The node's address is part of the corosync configuration.
            own = origin.node[int(path[1])].name
            steps = [
                step._replace(risk="member") if step.node == own and step.step in ("create", "join") else step
                for step in steps
            ]
        if kind == "changed" and path[-1] in ("nic", *MAIN_BRIDGE_KEYS):
            steps = _correct_steps_for_added_or_removed_nic(steps, all_steps, before, after)
        explained |= {(step.node, step.step) for step in steps}
        reported = [step for step in steps if step.node not in same]
        changes.append(Change(kind, key, was, now, _group_changes_by_step_and_risk(reported)))
    if left := [step for step in all_steps if (step.node, step.step) not in explained]:
        changes.append(Change("order", "", None, None, _group_changes_by_step_and_risk(left)))
    # A setting that is merely no longer described needs no run.
    effects = [(node, effect) for change in changes for effect in change.effects for node in effect.nodes]
    acting = {(node, effect.step) for node, effect in effects if effect.risk != "left"}
    left_alone = {(node, effect.step) for node, effect in effects} - acting
    changed = {step.node for step in all_steps if (step.node, step.step) not in left_alone}
    run = [node.name for node in sort_nodes_in_run_order(new.nodes) if node.name in changed or node.name not in before]
    return Comparison(changes, run, [n for n in after if n not in before], [n for n in before if n not in after])


def _correct_steps_for_added_or_removed_nic(
    steps: list[_ChangedStep], all_steps: list[_ChangedStep], old: dict[str, Script], new: dict[str, Script]
) -> list[_ChangedStep]:
    """Corrects the list of changed steps for nodes whose `nic` setting was added or removed.

    The settings of the main bridge are added and removed together with `nic`, so their effect cannot be measured one at
    a time. These nodes get the network steps that differ between the complete old and new scripts instead.
    """

    def has_address_step(script: Script) -> bool:
        return any(step.name == "address" for step in script.steps)

    nodes = {one.node for one in steps if one.node in old and one.node in new}
    nodes = {node for node in nodes if has_address_step(old[node]) != has_address_step(new[node])}
    network = [
        one for one in all_steps if one.node in nodes and one.step in ("", "host", "address", "bridge", "mirror")
    ]
    return [*(one for one in steps if one.node not in nodes), *network]


def _list_ceph_steps(
    path: Path, name: str, nodes: list[str], old: dict[str, Script], new: dict[str, Script]
) -> list[_ChangedStep]:
    """Returns the script steps that a changed Ceph setting affects on these nodes.

    It compares the complete old and new scripts, because one Ceph setting on its own may produce no step.
    """
    return [
        _ChangedStep(node, ceph.STEP, risk)
        for node in nodes
        for risk in ceph.list_ceph_change_risks(path, name, old.get(node), new[node])
    ]


def _is_upgrade_path(old: Target, new: Target) -> bool:
    """Returns whether an in-place upgrade is possible, because the new system is a later release of the same OS."""
    same = old.release["package_manager"] == new.release["package_manager"]
    return bool(same and old.pve["released"] < new.pve["released"])


def _look_up_key_definition(path: Path) -> Key:
    """Returns the schema definition of the TOML key at a path in the cluster description."""
    tables: type[Table] = Description
    *above, name = (part for part in path if isinstance(part, str))
    for part in above:
        tables = tables.KEYS[part].kind  # type: ignore[assignment]  # a key with subkeys is a table
    return tables.KEYS[name]


def _render_for_comparison(renderer: Renderer, plan: Script) -> tuple[str, list[str]]:
    """Returns (network manager, node-specific lines) for a script. Two scripts are equal if these are equal."""
    return plan.values["manager"], renderer.render_node_lines(plan)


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


def _find_changed_steps(old: dict[str, Script], new: dict[str, Script]) -> list[_ChangedStep]:
    """Compares the old and new script of each node, and returns the steps that differ.

    Nodes that exist on only one side are skipped.
    """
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
            if of_cluster and was and (now is None or (of_tables and _is_subset_of_old_values(now.values, was.values))):
                risk = "left"
            if name in ("bridge", "mirror", "certificate") and now is None:
                risk = "left"
            yield _ChangedStep(new.node, name, "harmless" if only_looks else risk)


def _assess_step_risk(step: str, old: dict[str, Any], new: dict[str, Any]) -> str:
    """Returns the risk level of a script step whose settings changed.

    It is "harmless" if the step only verifies these settings and does not apply them.
    """
    differing = {name for name in old.keys() | new.keys() if old.get(name) != new.get(name)}
    facts = load_step_metadata()[step]
    return "harmless" if differing <= facts.looks_at else facts.risk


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


def _group_changes_by_step_and_risk(steps: list[_ChangedStep]) -> list[Effect]:
    """Groups changed steps by step and risk, and sorts the groups with the highest risk first."""
    found: dict[tuple[str, str], list[str]] = {}
    for step in steps:
        found.setdefault((step.step, step.risk), []).append(step.node)
    effects = [Effect(step, risk, nodes) for (step, risk), nodes in found.items()]
    return sorted(effects, key=lambda effect: -RISKS.index(effect.risk))


# Finding the changed keys


class KeyChange(NamedTuple):
    """One changed TOML key or table of a cluster description.

    - `path`: its location in the old description.
    - `made`: a copy of the old description with only this change applied.
    """

    kind: str
    key: str
    path: Path
    was: Any
    now: Any
    made: Description


def find_description_changes(old: Description, new: Description) -> Iterator[KeyChange]:
    """Yields each key and table that differs between two descriptions."""
    yield from _compare_tables(old, new, old, (), ())


def _compare_tables(old: Table, new: Table, description: Description, path: Path, at: Path) -> Iterator[KeyChange]:
    """Yields the differences between the old and the new version of one TOML table.

    `path` is the table's location in the old description, and `at` is its location in the new one.
    """
    for name, key in old.KEYS.items():
        was, now = getattr(old, name), getattr(new, name)
        here, there = (*path, name), (*at, name)
        if key.many:
            yield from _compare_table_arrays(was, now, description, here, there)
        elif isinstance(key.kind, type):
            yield from _compare_tables(was or key.kind(), now or key.kind(), description, here, there)
        elif was != now:
            yield KeyChange(
                "changed",
                format_key_path(here, description),
                here,
                was,
                now,
                vary.copy_with_value(description, here, now),
            )


def _compare_table_arrays(
    old: tuple[Any, ...], new: tuple[Any, ...], description: Description, path: Path, at: Path
) -> Iterator[KeyChange]:
    """Yields the changes in an array of tables. Tables are matched by their identifying keys, or by position."""
    before = {name: i for i, name in enumerate(_list_toml_table_identifiers(old, len(old) == len(new)))}
    after = {name: i for i, name in enumerate(_list_toml_table_identifiers(new, len(old) == len(new)))}
    for name, i in before.items():
        here = (*path, i)
        if name in after:
            yield from _compare_tables(old[i], new[after[name]], description, here, (*at, after[name]))
        else:
            rest = old[:i] + old[i + 1 :]
            yield KeyChange(
                "removed",
                _format_table_name(here, name, description),
                here,
                name,
                None,
                vary.copy_with_value(description, path, rest),
            )
    for name, i in after.items():
        if name not in before:
            added = (*path, len(old))
            made = vary.copy_with_value(description, path, (*old, new[i]))
            yield KeyChange("added", _format_table_name(added, name, made), added, None, name, made)


def _list_toml_table_identifiers(items: tuple[Any, ...], by_place: bool) -> Iterator[str]:
    """Yields a unique identifier for each table in a TOML array, with which old and new tables are matched.

    `by_place` is true if the old and the new array have the same length.
    """
    seen: Counter[str] = Counter()
    for number, item in enumerate(items):
        name = _get_toml_table_identifier(item, number)
        # ACL entries have no name. Matching them by content keeps later entries stable when one is added or removed.
        if isinstance(item, Acl) and not by_place:
            name = " ".join([item.path, *item.groups, *item.users, *item.tokens])
        seen[name] += 1
        yield name if seen[name] == 1 else f"{name} ({seen[name]})"


def _get_toml_table_identifier(item: Any, number: int) -> str:
    """Returns the name or ID that identifies a table in its array, or else its position from 1."""
    for key in ("name", "id"):
        if isinstance(name := getattr(item, key, None), str):
            return name
    for keys in (("parent", "id"), ("network",), ("to",), ("domain",)):
        if all(hasattr(item, key) for key in keys):
            return ".".join(str(getattr(item, key)) for key in keys)
    return str(number + 1)


def _format_table_name(path: Path, name: str, description: Description) -> str:
    """Formats the name of a table for users, such as storage[backup]."""
    return f"{format_key_path(path, description).rpartition('[')[0]}[{name}]"
