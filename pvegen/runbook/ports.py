"""The ports that must be open for a cluster.

They come from the Proxmox VE manuals and the built-in rules of its firewall. The corosync ports are taken from the
scripts' message catalogue, which also names them when a node has no quorum.
"""

from __future__ import annotations

from typing import NamedTuple
from urllib.parse import urlsplit

from pvegen.describe.derivation.views import View
from pvegen.pve.acme import HTTP_PORT
from pvegen.runbook.cluster_objects import list_storage_servers
from pvegen.shell.render import Renderer
from pvegen.tables.acme.derivation import uses_http_challenge
from pvegen.targets import Target

# The keys select a label in the template.
BETWEEN_NODES = {"ssh": "tcp 22", "web": "tcp 8006", "migration": "tcp 60000-60050", "ping": "icmp echo"}
FROM_WORKSTATIONS = {"web": "tcp 8006", "spice": "tcp 3128", "console": "tcp 5900-5999", "ssh": "tcp 22"}
_QDEVICE = {"device": "tcp 5403", "device_setup": "tcp 22"}
_CEPH_MONITORS, _CEPH_DAEMONS = "tcp 3300, 6789", "tcp 6800-7300"
NTP, DNS = "udp 123", "udp and tcp 53"


class Port(NamedTuple):
    """One row in the runbook's table of network ports that must be open.

    - `direction`: "nodes", "workstations", "acme" or "out".
    - `purpose`: selects a label in the template.
    """

    direction: str
    purpose: str
    ports: str
    to: str = ""


def list_required_ports(view: View, target: Target, renderer: Renderer) -> list[Port]:
    """Return the network ports that the cluster needs open. A standalone node needs no ports between nodes."""
    found = []
    if view.is_cluster:
        found.append(
            Port("nodes", "corosync", renderer.messages.format_plain_message(f"cluster.ports_{target.pve['corosync']}"))
        )
        found += [Port("nodes", purpose, number) for purpose, number in BETWEEN_NODES.items()]
        found += _list_ceph_ports(view)
    found += [Port("workstations", purpose, number) for purpose, number in FROM_WORKSTATIONS.items()]
    found += [Port("out", "time", NTP, server) for server in view.description.time.servers]
    found += [Port("out", "names", DNS, str(server)) for server in view.description.network.nameservers]
    found += [Port("out", "storage", ports, server) for ports, server in dict.fromkeys(list_storage_servers(view))]
    if view.is_cluster and view.description.qdevice.address:
        device = str(view.description.qdevice.address)
        found += [Port("out", purpose, number, device) for purpose, number in _QDEVICE.items()]
    found += _list_acme_ports(view)
    gateways = dict.fromkeys(g for node in view.nodes for g in (node.main.gateway, node.main.gateway6) if g)
    found += [Port("out", "gateway", BETWEEN_NODES["ping"], str(gateway)) for gateway in gateways]
    return found


def _list_acme_ports(view: View) -> list[Port]:
    """Return the ports of the ACME servers, and the port on which they validate the http-01 challenge."""
    servers = [urlsplit(one.directory) for one in view.description.acme.account if one.directory]
    found = list(dict.fromkeys(Port("out", "acme", f"tcp {url.port or 443}", url.hostname or "") for url in servers))
    if uses_http_challenge(view.description):
        found.append(Port("acme", "acme_challenge", f"tcp {HTTP_PORT}"))
    return found


def _list_ceph_ports(view: View) -> list[Port]:
    """Return the ports that the Ceph macro of Proxmox VE's firewall opens, for each of Ceph's networks."""
    ceph = view.description.ceph
    if ceph.network is None:
        return []
    public = str(ceph.network)
    found = [Port("nodes", "ceph_monitors", _CEPH_MONITORS, public)]
    found.append(Port("nodes", "ceph_daemons", _CEPH_DAEMONS, public))
    if ceph.cluster_network not in (None, ceph.network):
        found.append(Port("nodes", "ceph_replication", _CEPH_DAEMONS, str(ceph.cluster_network)))
    return found
