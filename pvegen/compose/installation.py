"""Template values for install_pve.sh, which installs Proxmox VE on plain Debian."""

import base64
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.targets import Target
lazy from pvegen import openpgp
lazy from pvegen.tables.packages.mirror_keys import allows_installation
lazy from pvegen.tables.packages.plan import plan_installation_repositories, plan_mirror_keys

INSTALL = "install_pve.sh"


def plan_installation_script(view: View, target: Target) -> dict[str, dict[str, Any]]:
    """Return {file name: template values}, or nothing unless the description allows the installation."""
    key = view.description.packages.proxmox_key
    if key is None:
        return {}
    if not allows_installation(view.description.packages, target):
        return {}
    firewall = view.description.firewall
    values = {
        "cluster": view.description.cluster.name,
        "proxy": view.description.datacenter.http_proxy or "",
        "suite": target.packages["suite"],
        "debian": target.release["pattern"].partition(".")[0],
        "keyring": target.packages["key"],
        "key": base64.encodebytes(openpgp.convert_to_binary(key.data)).decode(),
        "fingerprints": " ".join(openpgp.list_fingerprints(key.data)),
        "mirror_keys": [key for key in plan_mirror_keys(view) if key["kind"] != "ceph"],
        "sources": plan_installation_repositories(view, target, openpgp.find_mail_domain(key.data)),
        "has_firewall": bool(firewall.management) and firewall.enable is not False,
        "nodes": "".join(map(_format_node, view.nodes)),
    }
    return {INSTALL: values}


def _format_node(node: NodeView) -> str:
    """Return the node's line for the shell function list_described_nodes. An unknown field is "-".

    The fields are NAME FQDN ADDRESS HOSTS_ADDRESS MAC MACHINE_ID PREFIX_LENGTH GATEWAY MAIN_NICS ALL_NICS, as in

        pve1 pve1.example.org 10.0.0.11 10.0.0.11 - - 24 10.0.0.1 eno1 eno1,eno2
    """
    address = node.main.address.ip if node.main.address else node.host
    identity = (node.name, node.fqdn, address, node.host or address, node.node.mac, node.node.machine_id)
    prefix = node.main.address.network.prefixlen if node.main.address else None
    main_nics = _list_nics_below(node, node.main.name)
    nics = [interface.name for interface in node.interfaces if interface.kind == "nic"]
    network = (prefix, node.main.gateway, ",".join(main_nics), ",".join(nics))
    return " ".join(str(field or "-") for field in (*identity, *network)) + "\n"


def _list_nics_below(node: NodeView, name: str) -> list[str]:
    """Return the described NICs that carry the traffic of this interface."""
    interface = node.interface(name)
    if interface is None:
        return []
    if interface.kind == "nic":
        return [name]
    return [*_list_nics_below(node, lower) for lower in interface.lowers]
