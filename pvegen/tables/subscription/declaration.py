"""The functions of this table that the engines call."""

from pvegen.tables.declaration import Declaration, Planner, Probe, Secrets
from pvegen.tables.subscription import checks, plan, probe

DECLARATION = Declaration(
    checks=(checks.check_subscriptions,),
    planners=(Planner("packages", plan.plan_subscription_step),),
    secrets=Secrets("subscription", plan.list_subscription_secrets),
    probes=(Probe("subscription", probe.import_table),),
)
