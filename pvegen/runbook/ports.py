"""The ports that must be open for a cluster.

They come from the Proxmox VE manuals and the built-in rules of its firewall. The corosync ports are taken from the
scripts' message catalogue, which also names them when a node has no quorum.
"""

from pvegen.describe.derivation.views import View
from pvegen.shell.render import Renderer
from pvegen.tables.declaration import load_declaration
from pvegen.tables.runbook_parts import Port
from pvegen.targets import Target

# The keys select a label in the template.
BETWEEN_NODES = {"ssh": "tcp 22", "web": "tcp 8006", "migration": "tcp 60000-60050", "ping": "icmp echo"}
FROM_WORKSTATIONS = {"web": "tcp 8006", "spice": "tcp 3128", "console": "tcp 5900-5999", "ssh": "tcp 22"}
NTP, DNS = "udp 123", "udp and tcp 53"


def list_required_ports(view: View, target: Target, renderer: Renderer) -> list[Port]:
    """Return the network ports that the cluster needs open. A standalone node needs no ports between nodes."""
    parts = [load_declaration(table).runbook for table in view.tables]
    of_tables = [*part.list_ports(view) for part in parts if part.list_ports]
    found = []
    if view.is_cluster:
        found.append(
            Port("nodes", "corosync", renderer.messages.format_plain_message(f"cluster.ports_{target.pve['corosync']}"))
        )
        found += [Port("nodes", purpose, number) for purpose, number in BETWEEN_NODES.items()]
    found += [port for port in of_tables if port.direction == "nodes"]
    found += [Port("workstations", purpose, number) for purpose, number in FROM_WORKSTATIONS.items()]
    found += [Port("out", "time", NTP, server) for server in view.description.time.servers]
    found += [Port("out", "names", DNS, str(server)) for server in view.description.network.nameservers]
    found += [port for port in of_tables if port.direction != "nodes"]
    gateways = dict.fromkeys(g for node in view.nodes for g in (node.main.gateway, node.main.gateway6) if g)
    found += [Port("out", "gateway", BETWEEN_NODES["ping"], str(gateway)) for gateway in gateways]
    return found
