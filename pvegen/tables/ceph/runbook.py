"""The runbooks' data for [ceph]."""

from collections.abc import Sequence
from typing import Any

from pvegen.describe.derivation.views import View
from pvegen.script import Script
from pvegen.tables.runbook_parts import Port, RunbookParts

_CEPH_MONITORS, _CEPH_DAEMONS = "tcp 3300, 6789", "tcp 6800-7300"


def _list_ports(view: View) -> list[Port]:
    """Return the ports that the Ceph macro of Proxmox VE's firewall opens, for each of Ceph's networks."""
    ceph = view.description.ceph
    if ceph.network is None or not view.is_cluster:
        return []
    public = str(ceph.network)
    found = [Port(direction="nodes", purpose="ceph_monitors", ports=_CEPH_MONITORS, to=public)]
    found.append(Port(direction="nodes", purpose="ceph_daemons", ports=_CEPH_DAEMONS, to=public))
    if ceph.cluster_network not in (None, ceph.network):
        found.append(
            Port(direction="nodes", purpose="ceph_replication", ports=_CEPH_DAEMONS, to=str(ceph.cluster_network))
        )
    return found


def _build_values(view: View, scripts: Sequence[Script]) -> dict[str, Any]:
    return {"ceph": {script.node: step.values for script in scripts for step in script.steps if step.name == "ceph"}}


PARTS = RunbookParts(list_ports=_list_ports, build_values=_build_values)
