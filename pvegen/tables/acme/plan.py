"""The ACME steps: trusting private servers, the cluster's accounts and plugins, and a node's own certificate.

In the template values, `maker` is the node that sets up the cluster's accounts and plugins. `needs` and `since` have
the minimum Proxmox VE versions that the script must check.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.node import Node
from pvegen.pve import acme
from pvegen.pve.versions import get_min_version_to_check_on_node
from pvegen.script import Step
from pvegen.tables.acme.derivation import list_acme_domains
from pvegen.tables.collections.plan import plan_object_group
from pvegen.targets import Target

# For each package manager: the folder for local CAs, the trust store, and the command that updates it.
_TRUST_STORES = {
    "dpkg": ("/usr/local/share/ca-certificates", "/etc/ssl/certs/ca-certificates.crt", "update-ca-certificates"),
    "rpm": ("/etc/pki/ca-trust/source/anchors", "/etc/pki/tls/certs/ca-bundle.crt", "update-ca-trust"),
}
# The service and the timer that renew certificates on a system without a renewal timer of its own.
_RENEWAL_UNIT = "pvegen-acme-renew"


def plan_acme_steps(view: View, target: Target, node: NodeView) -> Iterator[Step]:
    """Yields the ACME steps of a node's script. They follow the firewall, which must let the ACME server in."""
    described = view.description.acme
    if any(account.ca for account in described.account):
        yield Step("acme-ca", "acme_ca", _plan_trusted_cas(view, target))
    if described.account or described.plugin:
        yield Step("acme", "acme", _plan_accounts_and_plugins(view, target))
    if list_acme_domains(node.node):
        yield Step("acme-certificate", "acme_certificate", _plan_certificate(view, target, node))
        if node.node.acme.should_order and not target.services["renewal_timer"]:
            yield Step("acme-renewal", "acme_renewal", {"unit": _RENEWAL_UNIT})


def list_plugin_secrets(view: View, _: NodeView) -> list[str]:
    """Returns the names by which the script's `secret` command knows the DNS plugins."""
    return [f"acme/{plugin.id}" for plugin in view.description.acme.plugin]


def _plan_trusted_cas(view: View, target: Target) -> dict[str, Any]:
    folder, bundle, command = _TRUST_STORES[target.release["package_manager"]]
    accounts = [account for account in view.description.acme.account if account.ca]
    authorities = [{"file": f"{folder}/pvegen-acme-{account.name}.crt", "pem": account.ca} for account in accounts]
    return {"authorities": authorities, "bundle": bundle, "command": command}


def _plan_accounts_and_plugins(view: View, target: Target) -> dict[str, Any]:
    described = view.description.acme
    values = plan_object_group("acme", view, target)
    if described.account and (since := get_min_version_to_check_on_node(target, acme.SINCE)):
        values["needs"].append({"what": "ACME", "since": since})
    accounts = [
        {
            "name": account.name,
            "directory": account.directory or "",
            "contacts": ",".join(account.contact),
            "terms": account.tos_url or "",
        }
        for account in described.account
    ]
    return values | {"plugins": [plugin.id for plugin in described.plugin], "accounts": accounts}


def _plan_certificate(view: View, target: Target, node: NodeView) -> dict[str, Any]:
    settings = node.node.acme
    accounts = view.description.acme.account
    return {
        "maker": view.nodes[0].name,
        "since": get_min_version_to_check_on_node(target, acme.PLUGINS_SINCE if node.node.acmedomain else acme.SINCE),
        "settings": "".join(f"{line}\n" for line in _format_node_settings(node.node)),
        "timer": target.services["renewal_timer"] or f"{_RENEWAL_UNIT}.timer",
        "order": settings.should_order,
        "address": node.host_address or node.name,
        "directory": [
            account.directory for account in accounts if account.name == settings.account_name and account.directory
        ],
    }


def _format_node_settings(node: Node) -> Iterator[str]:
    """Yields the ACME lines of a node's configuration file (write_node_config in PVE::NodeConfig)."""
    line = f"acme: account={node.acme.account_name}"
    if node.acme.domains:
        line += f",domains={';'.join(node.acme.domains)}"
    yield line

    for number, entry in enumerate(node.acmedomain):
        options = [f",{key}={getattr(entry, key)}" for key in entry.list_explicit_keys() if key != "domain"]
        yield f"acmedomain{number}: {entry.domain}{''.join(options)}"
