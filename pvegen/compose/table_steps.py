"""Collects the steps and the secrets that the tables add to a node's script."""

from __future__ import annotations

from typing import get_args

from pvegen.describe.derivation.views import NodeView, View
from pvegen.tables import list_planners
from pvegen.tables.declaration import SecretGroup, Stage, Step
from pvegen.targets import Target


def plan_stage(stage: Stage, view: View, target: Target, node: NodeView) -> list[Step]:
    """Return a node's steps of one stage."""
    return [step for planner in list_planners(stage, view.tables) for step in planner.plan(view, target, node)]


def collect_secret_names(view: View, node: NodeView) -> dict[SecretGroup, list[str]]:
    """Return the names that the `secret` command of a node's script accepts, by their kind."""
    names: dict[SecretGroup, list[str]] = {group: [] for group in get_args(SecretGroup)}
    for table in view.tables:
        if secrets := table.DECLARATION.secrets:
            names[secrets.group] += secrets.list_names(view, node)
    return names
