"""Identifies the part of a build that all nodes of a cluster must agree on."""

import hashlib
import json

from pvegen.compose.table_steps import plan_stage
from pvegen.describe.derivation.views import View
from pvegen.targets import Target
lazy from pvegen.tables.exclusive.plan import plan_basic_rules

_ID_LENGTH = 16


def plan_cluster_build(view: View, target: Target) -> list[str]:
    """Return the cluster's checksum and its first node, or nothing for a single node."""
    return [compute_cluster_build(view, target), view.nodes[0].name] if view.is_cluster else []


def compute_cluster_build(view: View, target: Target) -> str:
    """Return a checksum of the cluster-wide settings and of who may log in. It is the same for all nodes.

    Other settings do not count, so that an edit for one node leaves the scripts of the others unchanged.
    """
    description, first = view.description, view.nodes[0]
    shared: list[object] = [
        first.name,
        [(step.name, step.values) for step in plan_stage("cluster", view, target, first)],
        _plan_exclusive_values(view),
        description.ssh.root_keys,
        [(account.name, account.nodes, account.keys, account.groups, account.sudo) for account in description.account],
    ]
    return hashlib.sha256(json.dumps(shared, sort_keys=True).encode()).hexdigest()[:_ID_LENGTH]


def _plan_exclusive_values(view: View) -> object:
    if not view.description.exclusive.object_tables:
        return {}
    return plan_basic_rules(view)
