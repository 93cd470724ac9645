"""A node's custom certificate for the web interface."""

from __future__ import annotations

from pvegen.tables.declaration import Declaration, Deferred, Deletion, Planner, Probe, Secrets, TableKeys


class Keys(TableKeys):
    DECLARATION = Declaration(
        deletions=(Deletion("node.custom_certificate", "stays"),),
        checks=(Deferred(__name__, "checks.check_custom_certificates"),),
        planners=(Planner("joined", Deferred(__name__, "plan.plan_certificate_step")),),
        further_keys=("node.custom_certificate",),
        secrets=Secrets("certificate", Deferred(__name__, "plan.list_certificate_secrets")),
        probes=(Probe("certificate"),),
    )
