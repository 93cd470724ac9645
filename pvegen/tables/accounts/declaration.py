"""The functions of this table that the engines call."""

from pvegen.tables.accounts import checks, key_uses, plan, probe, probe_root_keys
from pvegen.tables.declaration import Declaration, Planner, Probe, Secrets
from pvegen.tables.diff_rules import DiffRules

DECLARATION = Declaration(
    checks=(checks.check_accounts,),
    planners=(Planner("host", plan.plan_login_steps),),
    secrets=Secrets("accounts", plan.list_account_secrets),
    diff=DiffRules(list_key_uses=key_uses.list_key_uses),
    probes=(
        Probe("accounts", probe.import_table, is_optional=True),
        Probe("root_keys", probe_root_keys.import_table, "probe_root_keys.sh", is_optional=True),
    ),
    import_records=probe.import_records,
    list_records=probe.list_records,
)
