"""The functions of this table that the engines call."""

from pvegen.tables.declaration import Declaration, Planner
from pvegen.tables.secret_versions import plan, risks

# describe/checks/secret_versions.py checks the names, which come from all other tables.
DECLARATION = Declaration(planners=(Planner("last", plan.plan_version_step),), assess_risk=risks.assess_risk)
