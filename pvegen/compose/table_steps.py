"""Collects the steps that the description's tables, such as [[storage]], add to a node's script.

A stage is a fixed position among the built-in steps. For example, "packages" comes before the services of Proxmox VE
start, and "cluster" after the node has joined. Each table declares planners: functions that return its steps for one
stage. Within a stage, the steps follow the order of `TABLES`. `view.tables` are the tables that the description uses.

A site step is the user's own shell code, from a [[step]] table.
"""

from pvegen.describe.derivation.views import NodeView, View
from pvegen.script import Step
from pvegen.tables import TABLES
from pvegen.tables.declaration import Planner, load_declaration
from pvegen.tables.keys import Stage, TableKeys
from pvegen.tables.site_steps.plan import plan_site_steps
from pvegen.targets import Target


def plan_stage(stage: Stage, view: View, target: Target, node: NodeView) -> list[Step]:
    """Return a node's steps of one stage."""
    planners = [*_list_planners(stage, table) for table in view.tables]
    return [*planner.plan(view, target, node) for planner in planners]


def plan_stage_with_site_steps(stage: Stage, view: View, target: Target, node: NodeView) -> list[Step]:
    """Return a node's steps of one stage, with each [[step]] before or after the table that it names."""
    steps: list[Step] = []
    for table in TABLES:
        table_name = next(iter(table.KEYS), "")
        before = plan_site_steps(view, node, f"before {table_name}")
        after = plan_site_steps(view, node, f"after {table_name}")
        is_described = table in view.tables
        # Listing the planners imports the table's code, which is slow.
        if not (is_described or before or after):
            continue
        planners = _list_planners(stage, table)
        if not planners:
            continue

        steps += before
        if is_described:
            for planner in planners:
                steps += planner.plan(view, target, node)
        steps += after
    return steps


def _list_planners(stage: Stage, table: type[TableKeys]) -> list[Planner]:
    return [planner for planner in load_declaration(table).planners if planner.stage == stage]
