"""Finds the nodes on which a person may still log in after being deleted from the description.

A receipt is the result file of one node's script. Its `remaining_access` names the undescribed Linux accounts and SSH
keys that still work, and its `deleted_access` such Proxmox VE objects, for example "user/anna@pve".
"""

from collections.abc import Mapping, Sequence

from pvegen.node_output.receipts import tasks
from pvegen.node_output.receipts.parser import Receipt

_API_LOGINS = ("user/", "token/")
# The script steps that can revoke an account or a key.
LOGIN_STEPS = {"accounts", "root-keys", "bundle", "exclusive"}


def list_nodes_with_access(receipts: Mapping[str, Receipt], nodes: Sequence[str]) -> list[str]:
    """Return the nodes on which undescribed access remains, according to the receipts of an apply or verify."""
    if any(map(_has_cluster_wide_access, receipts.values())):
        return list(nodes)
    return [name for name, receipt in receipts.items() if receipt.remaining_access or tasks.is_of_other_build(receipt)]


def list_deleted_access(receipts: Mapping[str, Receipt]) -> list[str]:
    """Return the users, tokens and permissions that have left the description, but still give access."""
    return list(dict.fromkeys(name for receipt in receipts.values() for name in receipt.deleted_access))


def _has_cluster_wide_access(receipt: Receipt) -> bool:
    """Return whether a root key, user or token remains. Each of them is valid on all nodes."""
    names = (*receipt.remaining_access, *tasks.list_undescribed_objects(receipt))
    return any(name.startswith((tasks.ROOT_KEY, *_API_LOGINS)) for name in names)


def list_members_left_behind(receipts: Mapping[str, Receipt], outdated: Sequence[str]) -> list[str]:
    """Return the cluster members that a run on other nodes may have left with old accounts and keys.

    `outdated` are the nodes outside the run that are not known to have the current build. One that is offline always
    counts, because nothing can be learned about it. The others count if the run has changed logins.
    """
    has_changed_logins = any(receipt.changed_steps & LOGIN_STEPS for receipt in receipts.values())
    affected = set()
    for receipt in receipts.values():
        members = receipt.members or {}
        for name, is_online in members.items():
            if has_changed_logins or not is_online:
                affected.add(name)
    return [name for name in outdated if name in affected]
