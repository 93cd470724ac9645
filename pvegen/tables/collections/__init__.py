"""The cluster-wide objects that `pvegen/pve/collections.toml` defines, such as HA rules and SDN zones."""

from typing import Any

from pvegen.tables.collections.model import declare_cluster_object_tables
from pvegen.tables.keys import Deletion, Outline, TableKeys


class Keys(TableKeys):
    mapping: Any = declare_cluster_object_tables(
        "mapping", "Resource mappings: node devices and directories for guests."
    )
    metrics: Any = declare_cluster_object_tables("metrics", "External metric servers.")
    notifications: Any = declare_cluster_object_tables("notifications", "Notification targets and matchers.")
    ha: Any = declare_cluster_object_tables("ha", "High availability: guests that the cluster keeps running.")
    replication: Any = declare_cluster_object_tables("replication")
    sdn: Any = declare_cluster_object_tables("sdn", "Software-defined networks, for guests.")

    OUTLINE = Outline(
        deletions=(
            Deletion("mapping", fate="exclusive"),
            Deletion("metrics", fate="exclusive"),
            Deletion("notifications", fate="exclusive"),
            Deletion("ha", fate="exclusive"),
            Deletion("replication", fate="exclusive"),
            Deletion("sdn", fate="exclusive"),
        ),
        also_used_by=("acme", "backup"),
    )
