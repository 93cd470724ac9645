"""The cluster-wide objects that `pvegen/pve/collections.toml` defines, such as HA rules and SDN zones."""

from __future__ import annotations

from typing import Any

from pvegen.tables.collections.model import declare_cluster_object_tables
from pvegen.tables.declaration import Declaration, Deferred, Deletion, Planner, Secrets, TableKeys


class Keys(TableKeys):
    mapping: Any = declare_cluster_object_tables(
        "mapping", "Resource mappings: node devices and directories for guests."
    )
    metrics: Any = declare_cluster_object_tables("metrics", "External metric servers.")
    notifications: Any = declare_cluster_object_tables("notifications", "Notification targets and matchers.")
    ha: Any = declare_cluster_object_tables("ha", "High availability: guests that the cluster keeps running.")
    replication: Any = declare_cluster_object_tables("replication")
    sdn: Any = declare_cluster_object_tables("sdn", "Software-defined networks, for guests.")

    DECLARATION = Declaration(
        deletions=(
            Deletion("mapping", "exclusive"),
            Deletion("metrics", "exclusive"),
            Deletion("notifications", "exclusive"),
            Deletion("ha", "exclusive"),
            Deletion("replication", "exclusive"),
            Deletion("sdn", "exclusive"),
        ),
        checks=(
            Deferred(__name__, "checks.check_cluster_objects"),
            Deferred(__name__, "checks_ha_rules.check_ha_rules"),
            Deferred(__name__, "checks_notifications.check_notifications"),
            Deferred(__name__, "checks_sdn.check_sdn"),
        ),
        planners=(Planner("cluster", Deferred(__name__, "plan.plan_cluster_object_steps")),),
        also_used_by=("acme", "backup"),
        secrets=Secrets("objects", Deferred(__name__, "plan.list_objects_with_secrets")),
    )
