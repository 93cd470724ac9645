"""The steps that make a node a member: ssh, trust, creating the cluster or joining it.

A `Step` has its name, the name of its shell template, and the values for that template. Trust is root's SSH access from
node to node. `node.member` is the node through which a node joins, and `node.node` is its [[node]] table.

`target` describes the nodes' Proxmox VE version. For example, `target.pvecm["link"]` is the option for a corosync link,
such as "--ring{}_addr". A value whose name ends in "_from" is the first package version that supports a feature.
"""

from typing import Any

from pvegen.describe.derivation.views import NodeView, View, assign_link_numbers
from pvegen.pve.removal_patterns import matches_any_pattern
from pvegen.pve.storage import INSTALLER_STORAGES
from pvegen.script import Step
from pvegen.tables.accounts.model import compute_fingerprint
from pvegen.targets import Target

_INSTALLER_STORAGE_TYPES = ("lvmthin", "zfspool", "btrfs")


def joins_through_api(view: View) -> bool:
    return view.description.cluster.join == "api"


def needs_ssh_trust(view: View) -> bool:
    """Return whether root needs SSH access between nodes before a join. In an API join, pvecm sets that up."""
    return view.is_cluster and (view.description.ssh.trust == "keys" or not joins_through_api(view))


def plan_ssh_config_step(target: Target) -> Step:
    values = {
        "sshd_config": f"{target.ssh['config']}/sshd_config",
        "ssh_config": f"{target.ssh['config']}/ssh_config",
        "unit": target.ssh["unit"],
        "environment": target.ssh["environment"],
    }
    return Step(name="ssh", snippet="ssh", values=values)


def plan_ssh_trust(view: View, target: Target, node: NodeView) -> Step:
    others = [other for other in view.nodes if other is not node]
    user_keys = [f"{other.node.ssh_user_key}\n" for other in others if other.node.ssh_user_key]
    host_keys = [_format_known_hosts_line(other, key) for other in others for key in other.node.ssh_host_keys]
    lacking_keys = [other.name for other in others if not (other.node.ssh_user_key and other.node.ssh_host_keys)]
    values = {
        "trust": view.description.ssh.trust,
        "joins": bool(node.member),  # when it creates a cluster, pvecm generates root's key itself
        "user_keys": "".join(user_keys),
        "key_owners": [other.name for other in others if other.node.ssh_user_key],
        "host_keys": "".join(host_keys),
        "missing": " ".join(lacking_keys),
    }
    return Step(name="trust", snippet="trust", values=values)


def _format_known_hosts_line(node: NodeView, key: str) -> str:
    names = ",".join(filter(None, [node.name, node.fqdn, node.host]))
    key_without_comment = " ".join(key.split()[:2])
    return f"{names} {key_without_comment}\n"


def _build_pvecm_options(view: View, target: Target, node: NodeView, creates: bool) -> list[str]:
    """Return the options of `pvecm create` or `pvecm add`: node ID, votes and links."""
    syntax = target.pvecm
    options: list[str] = []
    if node.node.nodeid is not None:
        options += ["--nodeid", str(node.node.nodeid)]
    if node.node.votes is not None:
        options += ["--votes", str(node.node.votes)]

    links = [(link.number, link.address, link.priority) for link in node.links]
    if not links and syntax["link_always"] and node.host_address is not None:
        links = [(0, node.host_address, None)]
    networks = dict(zip(assign_link_numbers(view.description), view.description.link, strict=True))
    for number, address, priority in links:
        suffix = f",priority={priority}" if priority is not None and creates else ""
        options += [syntax["link"].format(number), f"{address}{suffix}"]
        if creates and syntax["network"] and number in networks:
            options += [syntax["network"].format(number), str(networks[number].network.network_address)]

    if creates and view.description.cluster.token_coefficient is not None:
        options += ["--token-coefficient", str(view.description.cluster.token_coefficient)]
    return options


def _get_min_version_for_links(target: Target, node: NodeView) -> str:
    """Return the pve-cluster version that the node's number of links requires, or "" if any version will do."""
    last = max((link.number for link in node.links), default=0)
    return str(target.corosync["many_links_from"]) if last >= target.corosync["few_links"] else ""


def plan_cluster_creation(view: View, target: Target, node: NodeView) -> Step:
    coefficient = view.description.cluster.token_coefficient
    values = {
        "cluster": view.description.cluster.name,
        "options": _build_pvecm_options(view, target, node, creates=True),
        "coefficient_from": "" if coefficient is None else target.corosync["token_coefficient_from"],
        "coefficient": coefficient,
        **_plan_common_membership_values(view, target, node),
    }
    return Step(name="create", snippet="create", values=values)


def plan_cluster_join(view: View, target: Target, node: NodeView) -> Step:
    member = view.node(node.member or "")
    if member is None:
        raise ValueError(f"{node.name} has no member to join through")
    options = ["--use_ssh", "1"] if target.pvecm["use_ssh"] and not joins_through_api(view) else []
    values = {
        "cluster": view.description.cluster.name,
        "member": member.name,
        "address": member.host_address or member.name,
        "fingerprint": member.node.fingerprint or "",
        "options": options + _build_pvecm_options(view, target, node, creates=False),
        "rsync_from": target.pvecm["rsync_from"],
        "link_numbers": " ".join(str(link.number) for link in node.links) or "0",
        "root_keys": _list_root_key_fingerprints(view),
        "storages": _plan_installer_storages(view, node),
        **_plan_common_membership_values(view, target, node),
    }
    return Step(name="join", snippet="join", values=values)


def _list_root_key_fingerprints(view: View) -> str:
    node_keys = [other.node.ssh_user_key for other in view.nodes if other.node.ssh_user_key]
    return " ".join(compute_fingerprint(key) for key in (*view.description.ssh.root_keys, *node_keys))


def _plan_installer_storages(view: View, node: NodeView) -> dict[str, str]:
    """Return what the description says about the installer's storages, for snippets/membership/join-storages.sh."""
    exclusive = view.description.exclusive
    described = [
        storage
        for storage in view.description.storage
        if storage.id in INSTALLER_STORAGES or storage.type in _INSTALLER_STORAGE_TYPES
    ]
    is_on_node = {storage.id: not storage.nodes or node.name in storage.nodes for storage in described}

    def is_wanted(name: str) -> bool:
        may_stay = "storage" not in exclusive.tables or matches_any_pattern(f"storage/{name}", exclusive.exceptions)
        return is_on_node.get(name, may_stay)

    locations = [
        ":".join(getattr(storage, key, None) or "" for key in ("type", "vgname", "thinpool", "pool", "path"))
        for storage in described
        if is_on_node[storage.id]
    ]
    return {
        "described": " ".join(is_on_node),
        "locations": " ".join(locations),
        "unwanted": " ".join(name for name in INSTALLER_STORAGES if not is_wanted(name)),
    }


def _plan_common_membership_values(view: View, target: Target, node: NodeView) -> dict[str, Any]:
    """Return the template values that the `create` and `join` steps share."""
    return {
        "boot": target.services["boot"],
        "corosync": target.pve["corosync"],
        "own_address": node.host_address,
        "ipv6_addresses": node.ipv6_addresses,
        "links": " ".join(f"{link.number}={link.address}" for link in node.links),
        "many_links_from": _get_min_version_for_links(target, node),
    }


def plan_ssh_root_login_step(view: View, target: Target) -> dict[str, Any]:
    policy = view.description.ssh.root_login
    return {
        "login": target.ssh["root_by_key"] if policy == "prohibit-password" else policy,
        "unit": target.ssh["unit"],
    }
