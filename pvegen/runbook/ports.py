"""The ports that have to be open for a cluster.

Source: the manuals of Proxmox VE and its firewall's built-in rules (facts: transport of
corosync by its version; 4.4, ports to allow). Those of corosync stand in the scripts'
own catalogue, which says the same where a node finds no quorum.
"""

from __future__ import annotations

from typing import NamedTuple

from pvegen.describe.derivation.views import View
from pvegen.runbook.cluster_objects import list_storage_servers
from pvegen.shell.render import Renderer
from pvegen.targets import Target

# name in the template of texts: protocol and ports.
BETWEEN_NODES = {"ssh": "tcp 22", "web": "tcp 8006", "migration": "tcp 60000-60050", "ping": "icmp echo"}
FROM_WORKSTATIONS = {"web": "tcp 8006", "spice": "tcp 3128", "console": "tcp 5900-5999", "ssh": "tcp 22"}
_DEVICE = {"device": "tcp 5403", "device_setup": "tcp 22"}
_CEPH_MONITORS, _CEPH_DAEMONS = "tcp 3300, 6789", "tcp 6800-7300"
TIME, NAMES = "udp 123", "udp and tcp 53"


class Port(NamedTuple):
    """One line: way ("nodes", "desks" or "out"), purpose (its text is the template's), ports, and to whom."""

    way: str
    purpose: str
    ports: str
    to: str = ""


def list_required_ports(view: View, target: Target, renderer: Renderer) -> list[Port]:
    """All lines for a cluster; a node alone has no others to reach."""
    found = []
    if view.is_cluster:
        found.append(
            Port("nodes", "corosync", renderer.messages.format_plain(f"cluster.ports_{target.pve['corosync']}"))
        )
        found += [Port("nodes", purpose, number) for purpose, number in BETWEEN_NODES.items()]
        found += _list_ceph_ports(view)
    found += [Port("desks", purpose, number) for purpose, number in FROM_WORKSTATIONS.items()]
    found += [Port("out", "time", TIME, server) for server in view.description.time.servers]
    found += [Port("out", "names", NAMES, str(server)) for server in view.description.network.nameservers]
    found += [Port("out", "storage", ports, server) for ports, server in dict.fromkeys(list_storage_servers(view))]
    if view.is_cluster and view.description.qdevice.address:
        device = str(view.description.qdevice.address)
        found += [Port("out", purpose, number, device) for purpose, number in _DEVICE.items()]
    gateways = dict.fromkeys(g for node in view.nodes for g in (node.main.gateway, node.main.gateway6) if g)
    found += [Port("out", "gateway", BETWEEN_NODES["ping"], str(gateway)) for gateway in gateways]
    return found


def _list_ceph_ports(view: View) -> list[Port]:
    """Returns the ports that the Ceph macro of Proxmox VE's firewall opens, for each of Ceph's networks."""
    ceph = view.description.ceph
    if ceph.network is None:
        return []
    public = str(ceph.network)
    found = [Port("nodes", "ceph_monitors", _CEPH_MONITORS, public)]
    found.append(Port("nodes", "ceph_daemons", _CEPH_DAEMONS, public))
    if ceph.cluster_network not in (None, ceph.network):
        found.append(Port("nodes", "ceph_replication", _CEPH_DAEMONS, str(ceph.cluster_network)))
    return found
