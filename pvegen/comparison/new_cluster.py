"""Finds the effects of a description that has no earlier version, by comparing it with its bare nodes.

A bare node has only its basic settings, such as its name, network and cluster membership. Tables such as [[storage]]
and [[user]] are left out, so that the comparison reports them as added.
"""

from pvegen.comparison.bare import omit_tables
from pvegen.comparison.compare import Change, Comparison, Effect, compare_clusters
from pvegen.compose import Script, plan_node_scripts
from pvegen.describe.derivation.views import View, derive_cluster_settings, sort_nodes_in_run_order
from pvegen.script.risks import Risk, get_rank
from pvegen.shell.render import Renderer
from pvegen.shell.steps import get_step_metadata
from pvegen.targets import Target

# Maps the risk of changing a step, from its metadata file, to the risk of running it for the first time. Steps with
# other risks only concern services, and are not reported.
_FIRST_RUN_RISKS = {
    Risk.ONLY_BEFORE_JOIN: Risk.JOINS,
    Risk.LINK_DROPS: Risk.LINK_DROPS,
    Risk.ROOT_LOGIN: Risk.ROOT_LOGIN,
    Risk.NAME_LOOKUPS: Risk.NAME_LOOKUPS,
}


def assess_new_cluster(view: View, target: Target, renderer: Renderer) -> Comparison:
    """Returns each node and each table as an addition, with the risks that it would have in a later change."""
    bare = derive_cluster_settings(omit_tables(view.description))
    scripts = plan_node_scripts(bare, target)
    tables = compare_clusters(bare, target, view, target, renderer, scripts)
    nodes = [node.name for node in sort_nodes_in_run_order(view.nodes)]
    changes = [*map(_assess_bare_node, scripts), *tables.changes]
    return Comparison(changes, run=nodes, added=nodes, removed=[], permissions=tables.permissions)


def _assess_bare_node(script: Script) -> Change:
    effects = [Effect("host", Risk.HARMLESS, [script.node])]
    for step in script.steps:
        risk = _FIRST_RUN_RISKS.get(get_step_metadata(step.name).risk)
        if risk:
            effects.append(Effect(step.name, risk, [script.node]))
    effects.sort(key=lambda effect: -get_rank(effect.risk))
    return Change("added", f"node[{script.node}]", old=None, new=script.node, effects=effects)
