"""Decides which steps each node script has, in which order, and with which values.

All decisions are made here; the snippets only render them as shell. The result is plain data (strings, numbers, lists,
dicts), so that it can be shown, compared and tested.

A snippet is a shell template. `Step("root-login", "root_login", values)` has the step's name, that of its snippet, and
the snippet's variables. `view` is the description with its derived values, and `target` has the properties of the
system that the nodes run.
"""

from typing import Any

from pvegen.compose import membership, network
from pvegen.compose import node as host
from pvegen.compose.cluster_build import plan_cluster_build
from pvegen.compose.membership import joins_through_api, needs_ssh_trust
from pvegen.compose.table_steps import plan_stage, plan_stage_with_site_steps
from pvegen.describe.derivation.views import NodeView, View
from pvegen.script import NO_NETWORK, Script, Step
from pvegen.tables.certificate.plan import list_certificate_nodes
from pvegen.tables.secret_names import collect_secret_names
from pvegen.targets import Target

__all__ = ["Script", "Step", "plan_node_script_by_index", "plan_node_scripts"]


def plan_node_scripts(view: View, target: Target) -> list[Script]:
    """Decide the steps and template values of every node's setup script, in the order of the description."""
    cluster_build = plan_cluster_build(view, target)
    return [_plan_node_script(view, target, node, cluster_build) for node in view.nodes]


def plan_node_script_by_index(view: View, target: Target, number: int) -> Script:
    """Decide the steps and template values of one node's setup script, given the node's index in the description."""
    return _plan_node_script(view, target, view.nodes[number], plan_cluster_build(view, target))


def _plan_node_script(view: View, target: Target, node: NodeView, cluster_build: list[str]) -> Script:
    steps = _plan_steps(view, target, node, cluster_build)
    return Script(node.name, steps, _plan_script_values(view, target, node, steps))


def _plan_steps(view: View, target: Target, node: NodeView, cluster_build: list[str]) -> list[Step]:
    """Return a node's steps in order. A stage is a position at which tables such as [[storage]] add their steps."""
    steps = [host.plan_host_checks(view, target, node, cluster_build), host.plan_time_sync(view, target, node)]
    steps += network.plan_network_steps(view, target, node)
    steps.append(host.plan_host_names(view, target, node))
    steps += plan_stage("apt", view, target, node)
    steps += plan_stage("packages", view, target, node)

    if view.is_cluster:
        steps.append(membership.plan_ssh_config_step(target))
    # Before pve-cluster 5.0-16, which includes every release with corosync 2, merely starting pve-cluster sets
    # PermitRootLogin (PVE/CLI/pvecm.pm, updatecerts). In later releases, creating or joining a cluster does.
    if view.is_cluster or target.pve["corosync"] == 2 or view.description.ssh.root_login != "keep":
        steps.append(
            Step(name="root-login", snippet="root_login", values=membership.plan_ssh_root_login_step(view, target))
        )
    if target.rrdcached["sysconfig"]:
        steps.append(Step(name="rrdcached", snippet="rrdcached", values=dict(target.rrdcached)))
    if target.corosync["stub"]:  # the corosync package installs an example corosync.conf
        steps.append(Step(name="stub", snippet="stub", values={}))
    steps.append(Step(name="services", snippet="services", values=host.plan_systemd_services_step(view, target, node)))

    if view.is_cluster:
        # This follows the services step, because root's authorized_keys may be a link into /etc/pve.
        if needs_ssh_trust(view):
            steps.append(membership.plan_ssh_trust(view, target, node))
        if node.creates:
            steps.append(membership.plan_cluster_creation(view, target, node))
        else:
            steps.append(membership.plan_cluster_join(view, target, node))

    # The join replaces /etc/pve, and the manager step expects that pveproxy has loaded its certificate.
    steps += plan_stage("joined", view, target, node)
    steps.append(host.plan_pve_manager_step(view, target, node))
    steps += plan_stage_with_site_steps("host", view, target, node)
    steps += plan_stage_with_site_steps("cluster", view, target, node)
    steps.append(host.plan_health_step(view, target, node))

    # A step that is planned again moves to the later position.
    last_steps = plan_stage("last", view, target, node)
    last_names = {step.name for step in last_steps}
    return [step for step in steps if step.name not in last_names] + last_steps


def _plan_script_values(view: View, target: Target, node: NodeView, steps: list[Step]) -> dict[str, Any]:
    """Return the template values of snippets/script.sh. Every step can read them too."""
    description = view.description
    limits = description.limits
    secrets = collect_secret_names(view, node)
    return {
        "node": node.name,
        "node_address": node.host,
        "cluster": description.cluster.name,
        "target": target.name,
        "manager": target.network["manager"] if node.managed_interfaces else NO_NETWORK,
        "title": target.title,
        "is_cluster": view.is_cluster,
        "creates": node.creates,  # this node creates the cluster
        "member": node.member or "",  # the node through which it joins
        "trust": description.ssh.trust,
        "has_trust": needs_ssh_trust(view),
        "fingerprints": view.is_cluster and joins_through_api(view),  # offer the action `fingerprint`
        "by_api": view.is_cluster and joins_through_api(view) and not node.creates,
        # Offer the action `admit`, which lets joining nodes log in with root's password for a while.
        "admits": bool(node.joined_by) and description.ssh.trust == "password" and not joins_through_api(view),
        "secrets": " ".join(name for names in secrets.values() for name in names),
        "has_acme_plugins": bool(secrets["acme-plugins"]),
        "has_accounts": bool(secrets["accounts"]),
        "has_storage_keys": any(storage.encrypt for storage in description.storage),
        "has_file_secrets": any(name.startswith("file/") for name in secrets["files"]),
        "has_secret_values": any(name.startswith("value/") for name in secrets["files"]),
        "has_object_secrets": bool(secrets["objects"]),
        "has_custom_certificate": bool(secrets["certificate"]),
        "has_subscription": bool(secrets["subscription"]),
        "certificate_nodes": " ".join(list_certificate_nodes(view)),
        "watches": any(step.name == "watch" for step in steps),  # scheduled drift detection
        "has_copies": any(step.name == "copy" for step in steps),  # scheduled backups of /etc/pve
        "others": " ".join(f"{other.name}={other.host or other.name}" for other in view.nodes if other is not node),
        "open_minutes": description.ssh.open_minutes,
        "ssh_dir": target.ssh["config"],
        "ssh_unit": target.ssh["unit"],
        "root_by_key": target.ssh["root_by_key"],  # this sshd's spelling of "prohibit-password"
        "packages_by": target.release["package_manager"],
        "units": " ".join(dict.fromkeys(_list_systemd_units(target))),
        "limits": {name: getattr(limits, name) for name in limits.KEYS},
    }


def _list_systemd_units(target: Target) -> list[str]:
    """Return all systemd units whose state a node's setup script inspects."""
    units = [*target.network["rivals"], *target.time["services"], *target.network["boot_units"], target.ssh["unit"]]
    for group in ("before", "cluster", "boot", "after", "onboot"):
        units += target.services[group]
    return units
