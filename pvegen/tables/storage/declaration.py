"""The functions of this table that the engines call."""

from __future__ import annotations

from pvegen.tables.declaration import Declaration, Planner, Secrets
from pvegen.tables.storage import checks, plan, risks

DECLARATION = Declaration(
    checks=(checks.check_storages,),
    planners=(Planner("cluster", plan.plan_storage_step),),
    secrets=Secrets("objects", plan.list_storage_secrets),
    assess_risk=risks.assess,
)
