"""[acme] and the nodes' ACME domains: certificates from an ACME server."""

from __future__ import annotations

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.acme.model import Acme
from pvegen.tables.declaration import Declaration, Deferred, Deletion, Planner, Secrets, TableKeys


class Keys(TableKeys):
    acme: Acme = declare_table(Acme, "ACME accounts and DNS plugins, for the certificates of the web interface.")

    DECLARATION = Declaration(
        deletions=(
            Deletion("acme", "stays"),
            Deletion("node.acmedomain", "stays"),
        ),
        checks=(Deferred(__name__, "checks.check_acme"),),
        planners=(Planner("last", Deferred(__name__, "plan.plan_acme_steps")),),
        further_keys=("node.acme", "node.acmedomain"),
        secrets=Secrets("acme-plugins", Deferred(__name__, "plan.list_plugin_secrets")),
        assess_risk=Deferred(__name__, "risks.assess"),
    )
