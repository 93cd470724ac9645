"""The ACME steps: trusting private servers, the cluster's accounts and plugins, and a node's own certificate.

Each `_plan_*` function returns the variables for the shell template of one step, such as `acme_ca.step.sh`.
"""

from collections.abc import Iterator
from typing import Any

from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.node import Node
from pvegen.pve import acme as pve_acme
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
    accounts, plugins = view.description.acme.account, view.description.acme.plugin
    if any(account.ca for account in accounts):
        yield Step(name="acme-ca", snippet="acme_ca", values=_plan_trusted_cas(view, target))
    if accounts or plugins:
        yield Step(name="acme", snippet="acme", values=_plan_accounts_and_plugins(view, target))

    node_table = node.node
    if list_acme_domains(node_table):
        yield Step(name="acme-certificate", snippet="acme_certificate", values=_plan_certificate(view, target, node))
        has_built_in_renewal = bool(target.services["renewal_timer"])
        if node_table.acme.should_order and not has_built_in_renewal:
            yield Step(name="acme-renewal", snippet="acme_renewal", values={"unit": _RENEWAL_UNIT})


def list_plugin_secrets(view: View, _node: NodeView) -> list[str]:
    """Returns the names by which the script's `secret` command knows the DNS plugins."""
    return [f"acme/{plugin.id}" for plugin in view.description.acme.plugin]


def list_records(view: View, _node: NodeView) -> dict[str, set[str]]:
    """Returns the paths of the CAs that a script keeps: one for each described account, even without `ca`."""
    folders = [folder for folder, _, _ in _TRUST_STORES.values()]
    accounts = view.description.acme.account
    return {"acme-ca": {_get_ca_path(folder, account.name) for folder in folders for account in accounts}}


def _get_ca_path(folder: str, account: str) -> str:
    return f"{folder}/pvegen-acme-{account}.crt"


def _plan_trusted_cas(view: View, target: Target) -> dict[str, Any]:
    folder, bundle, command = _TRUST_STORES[target.release["package_manager"]]
    accounts = [account for account in view.description.acme.account if account.ca]
    authorities = [{"file": _get_ca_path(folder, account.name), "pem": account.ca} for account in accounts]
    return {"authorities": authorities, "bundle": bundle, "command": command}


def _plan_accounts_and_plugins(view: View, target: Target) -> dict[str, Any]:
    accounts, plugins = view.description.acme.account, view.description.acme.plugin
    plugin_values = plan_object_group("acme", view, target)
    version_checks = list(plugin_values["needs"])
    if accounts and (min_version := get_min_version_to_check_on_node(target, since=pve_acme.SINCE)):
        version_checks.append({"what": "ACME", "since": min_version})

    account_values = [
        {
            "name": account.name,
            "directory": account.directory or "",
            "contacts": ",".join(account.contact),
            "terms": account.tos_url or "",
        }
        for account in accounts
    ]
    plugin_ids = [plugin.id for plugin in plugins]
    return {**plugin_values, "needs": version_checks, "plugins": plugin_ids, "accounts": account_values}


def _plan_certificate(view: View, target: Target, node: NodeView) -> dict[str, Any]:
    node_table = node.node
    node_that_registers_accounts = view.nodes[0]
    min_version = pve_acme.PLUGINS_SINCE if node_table.acmedomain else pve_acme.SINCE
    # At most one: the node's account need not be in the description.
    own_accounts = [
        account for account in view.description.acme.account if account.name == node_table.acme.account_name
    ]
    return {
        "maker": node_that_registers_accounts.name,
        "since": get_min_version_to_check_on_node(target, since=min_version),
        "settings": "".join(f"{line}\n" for line in _format_node_settings(node_table)),
        "timer": target.services["renewal_timer"] or f"{_RENEWAL_UNIT}.timer",
        "order": node_table.acme.should_order,
        "address": node.host_address or node.name,
        "directory": [account.directory for account in own_accounts if account.directory],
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
