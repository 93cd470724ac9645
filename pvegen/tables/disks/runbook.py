"""The runbooks' data for the nodes' local pools."""

from collections.abc import Sequence
from typing import Any

from pvegen.describe.derivation.views import View, sort_nodes_in_run_order
from pvegen.script import Script
from pvegen.tables.disks.derivation import list_local_pools
from pvegen.tables.runbook_parts import RunbookParts


def _build_values(view: View, scripts: Sequence[Script]) -> dict[str, Any]:
    order = sort_nodes_in_run_order(view.nodes)
    return {"local_pools": {node.name: pools for node in order if (pools := list_local_pools(view, node))}}


PARTS = RunbookParts(build_values=_build_values)
