"""The functions of this table that the engines call."""

from __future__ import annotations

from pvegen.tables.declaration import Declaration, Planner
from pvegen.tables.watch import plan

DECLARATION = Declaration(
    planners=(Planner("last", plan.plan_drift_detection),),
)
