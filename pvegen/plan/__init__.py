"""Decides which steps each node script has, in which order, and with which values.

All decisions are made here; the snippets only render them as shell. The result is plain data (strings, numbers, lists,
dicts), so that it can be shown, compared and tested.
"""

from __future__ import annotations

from pvegen.describe.derivation.views import NodeView, View
from pvegen.plan import acme, certificate, cluster, membership, network, qdevice
from pvegen.plan import node as own
from pvegen.plan.accounts import list_account_secrets
from pvegen.plan.disks import plan_disks
from pvegen.plan.exclusive import has_exclusive_sdn, plan_exclusive_step
from pvegen.plan.files import list_file_secrets, plan_apt_files
from pvegen.plan.host import plan_host_steps
from pvegen.plan.membership import needs_ssh_trust
from pvegen.plan.packages import plan_package_steps
from pvegen.plan.script import NO_NETWORK, Script, Step, joins_through_api
from pvegen.plan.watch import plan_drift_detection
from pvegen.plan.web import plan_web_access
from pvegen.targets import Target

__all__ = ["Script", "Step", "plan_node_script_by_index", "plan_node_scripts"]


def plan_node_scripts(view: View, target: Target) -> list[Script]:
    """Decide the steps and template values of every node's setup script, in the order of the description."""
    return [_plan_node_script(view, target, node) for node in view.nodes]


def plan_node_script_by_index(view: View, target: Target, number: int) -> Script:
    """Decide the steps and template values of one node's setup script, given the node's index in the description."""
    return _plan_node_script(view, target, view.nodes[number])


def _plan_node_script(view: View, target: Target, node: NodeView) -> Script:
    description = view.description
    steps = [own.plan_host_checks(view, target, node), own.plan_time_sync(view, target, node)]
    steps += network.plan_network_steps(view, target, node)
    steps.append(own.plan_host_names(view, target, node))
    steps += plan_apt_files(view, target, node)
    steps += plan_package_steps(view, target, node)
    if view.is_cluster:
        steps.append(membership.plan_ssh_config_step(target))
    # Before pve-cluster 5.0-16, which includes every release with corosync 2, merely starting pve-cluster sets
    # PermitRootLogin (PVE/CLI/pvecm.pm, updatecerts). In later releases, creating or joining a cluster does.
    if view.is_cluster or target.pve["corosync"] == 2 or description.ssh.root_login != "keep":
        steps.append(Step("root-login", "root_login", membership.plan_ssh_root_login_step(view, target)))
    if target.rrdcached["sysconfig"]:
        steps.append(Step("rrdcached", "rrdcached", dict(target.rrdcached)))
    if target.corosync["stub"]:
        steps.append(Step("stub", "stub", {}))
    steps.append(Step("services", "services", own.plan_systemd_services_step(view, target, node)))
    if view.is_cluster:
        # This follows the services step, because root's authorized_keys may be a link into /etc/pve.
        if needs_ssh_trust(view):
            steps.append(membership.plan_ssh_trust(view, target, node))
        steps.append(
            membership.plan_cluster_creation(view, target, node)
            if node.creates
            else membership.plan_cluster_join(view, target, node)
        )
    # This follows the join, which replaces /etc/pve. It precedes the manager step, which expects that pveproxy has
    # loaded the certificate.
    if custom_certificate := certificate.plan_custom_certificate(node):
        steps.append(Step(certificate.NAME, "certificate", custom_certificate))
    steps.append(own.plan_pve_manager_step(view, target, node))
    steps += plan_host_steps(view, target, node)
    if access := plan_web_access(view):
        steps.append(Step("web", "web", access))
    if disks := plan_disks(view, node):
        steps.append(Step("disks", "disks", disks))
    steps += [
        Step(name, name.replace("-", "_"), values) for name, values in cluster.plan_cluster_steps(view, target, node)
    ]
    if qdevice_values := qdevice.plan_qdevice_step(view):
        steps.append(Step("qdevice", "qdevice", qdevice_values))
    steps += acme.plan_acme_steps(view, target, node)
    plugin_secrets = acme.list_plugin_secrets(view)
    watches = plan_drift_detection(view, node)
    if watches:
        steps.append(Step("watch", "watch", watches))
    # Removals follow all additions, so that a renamed object is never missing.
    if exclusive := plan_exclusive_step(view):
        steps.append(Step("exclusive", "exclusive", exclusive))
    # One network reload activates both the new and the removed SDN objects.
    if has_exclusive_sdn(description):
        steps = [step for step in steps if step.name != "sdn-running"]
        steps.append(Step("sdn-running", "sdn_running", {"maker": view.nodes[0].name}))
    limits = description.limits
    object_secrets = list(cluster.list_secret_names(view))
    account_secrets = list_account_secrets(view, node)
    file_secrets = list_file_secrets(view, node)
    node_secrets = [*account_secrets, *file_secrets, *([certificate.NAME] if custom_certificate else [])]
    values = {
        "node": node.name,
        "cluster": description.cluster.name,
        "target": target.name,
        "manager": target.network["manager"] if node.managed_interfaces else NO_NETWORK,
        "title": target.title,
        "is_cluster": view.is_cluster,
        "creates": node.creates,
        "member": node.member or "",
        "trust": description.ssh.trust,
        "has_trust": needs_ssh_trust(view),
        "fingerprints": view.is_cluster and joins_through_api(view),
        "by_api": view.is_cluster and joins_through_api(view) and not node.creates,
        "admits": bool(node.joined_by) and description.ssh.trust == "password" and not joins_through_api(view),
        "secrets": " ".join([*object_secrets, *plugin_secrets, *node_secrets]),
        "has_acme_plugins": bool(plugin_secrets),
        "has_accounts": bool(account_secrets),
        "has_storage_keys": any(storage.encrypt for storage in description.storage),
        "has_file_secrets": bool(file_secrets),
        "has_object_secrets": bool(object_secrets),
        "has_custom_certificate": bool(custom_certificate),
        "certified_joiners": " ".join(certificate.list_joiners_with_certificates(view)) if node.creates else "",
        "certificate_nodes": " ".join(certificate.list_certificate_nodes(view)),
        "watches": bool(watches),
        "others": " ".join(f"{other.name}={other.host or other.name}" for other in view.nodes if other is not node),
        "open_minutes": description.ssh.open_minutes,
        "ssh_dir": target.ssh["config"],
        "ssh_unit": target.ssh["unit"],
        "root_by_key": target.ssh["root_by_key"],
        "packages_by": target.release["package_manager"],
        "units": " ".join(dict.fromkeys(_list_systemd_units(target))),
        "limits": {name: getattr(limits, name) for name in limits.KEYS},
    }
    return Script(node.name, steps, values)


def _list_systemd_units(target: Target) -> list[str]:
    """Return all systemd units whose state a node's setup script inspects."""
    services = target.services
    found = [*target.network["rivals"], *target.time["services"], *target.network["boot_units"], target.ssh["unit"]]
    return found + [unit for part in ("before", "cluster", "boot", "after", "onboot") for unit in services[part]]
