"""Collects the steps and the secrets that the tables add to a node's script."""

from __future__ import annotations

from typing import get_args

from pvegen.describe.derivation.views import NodeView, View
from pvegen.tables import TABLES, list_planners, site_steps
from pvegen.tables.declaration import Deferred, SecretGroup, Stage, Step
from pvegen.targets import Target

_plan_site_steps = Deferred(site_steps.__name__, "plan.plan_site_steps")


def plan_stage(stage: Stage, view: View, target: Target, node: NodeView) -> list[Step]:
    """Return a node's steps of one stage."""
    return [step for planner in list_planners(stage, view.tables) for step in planner.plan(view, target, node)]


def plan_stage_with_site_steps(stage: Stage, view: View, target: Target, node: NodeView) -> list[Step]:
    """Return a node's steps of one stage, with each [[step]] before or after the table that it names."""
    if not view.description.step:
        return plan_stage(stage, view, target, node)
    steps: list[Step] = []
    for table in TABLES:
        if planners := list_planners(stage, [table]):
            name = next(iter(table.KEYS), "")
            steps += _plan_site_steps(view, node, f"before {name}")
            steps += [step for one in planners if table in view.tables for step in one.plan(view, target, node)]
            steps += _plan_site_steps(view, node, f"after {name}")
    return steps


def collect_secret_names(view: View, node: NodeView) -> dict[SecretGroup, list[str]]:
    """Return the names that the `secret` command of a node's script accepts, by their kind."""
    names: dict[SecretGroup, list[str]] = {group: [] for group in get_args(SecretGroup)}
    for table in view.tables:
        if secrets := table.DECLARATION.secrets:
            names[secrets.group] += secrets.list_names(view, node)
    return names
