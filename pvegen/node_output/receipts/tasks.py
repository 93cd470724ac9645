"""Recognizes the findings that `apply` cannot resolve, so that the advice names the command that does.

A receipt is the result file of one run of a node script. Its findings are the texts in `failures`, and the tasks for
the administrator in `manual`. `message_ids` maps each text to its message key, such as "kernel.reboot". `bail` says why
the script has stopped early, if it has.
"""

from pvegen.node_output.receipts.parser import Receipt

# Keys of script messages. Receipts from before 0.5.0 have no IDs, and get the general advice.
PENDING_REBOOT = "kernel.reboot"
OTHER_RELEASE = "upgrade.other_release"
PLANNED_STOP = ("stop.node", "stop.cluster")
OLDER_SCRIPT = "need.newest"
RETURNED_ACCESS = "returns.refused"
UNCONFIRMED_RETURN = "returns.unconfirmed"
MISSING_SECRET = "secret.missing"
DUE_SECRET = "secret.due"
OTHER_BUILD = ("build.other", "build.unrecorded")
MORE_MEMBERS = "cluster.more_members"
OLD_HOSTS_ADDRESS = "cluster.old_address"
NO_QUORUM = "quorum.missing"
PENDING_REVOCATION = "need.revocation"
REPAIRS = (
    "backup.last_run",
    "backup.stalled",
    "replication.last_runs",
    "health.",
    "disks.healthy",
    "disks.zfs_data",
    "disks.zfs_spares",
)
"""Prefixes of the message keys for faults that need a repair: in jobs, disks, HA and the networks between members."""
UNDESCRIBED = ("exclusive.undescribed", "exclusive.in_use")
ROOT_KEY = "root-key/"
"""The start of the name of a root key, in plans and receipts."""


def is_waiting_for_upgrade(receipt: Receipt) -> bool:
    """Return whether the script refused because an upgrade has left the node on another release."""
    return OTHER_RELEASE in map(receipt.message_ids.get, receipt.failures)


def is_waiting_for_start(receipt: Receipt) -> bool:
    """Return whether verify has found that `pvegen stop` was not followed by `pvegen start`."""
    return any(receipt.message_ids.get(text) in PLANNED_STOP for text in receipt.failures)


def would_revert_changes(receipt: Receipt) -> bool:
    """Return whether the script refused because it would revert a newer script, or restore removed access."""
    is_refused = receipt.call != "verify" and is_of_other_build(receipt)
    return is_refused or any(
        receipt.message_ids.get(text) in (OLDER_SCRIPT, RETURNED_ACCESS) for text in receipt.failures
    )


def has_unconfirmed_return(receipt: Receipt) -> bool:
    """Return whether the script refused to restore removed access only because no person has confirmed its plan."""
    return UNCONFIRMED_RETURN in map(receipt.message_ids.get, receipt.failures)


def has_old_hosts_address(receipt: Receipt) -> bool:
    """Return whether the cluster knows the node by an old address from /etc/hosts. That is no change of its address."""
    return OLD_HOSTS_ADDRESS in map(receipt.message_ids.get, receipt.failures)


def waits_for_members_to_leave(receipt: Receipt) -> bool:
    """Return whether the script of a single node refused only because its cluster still has other members.

    If those are dead, it also lacks quorum.
    """
    failures = set(map(receipt.message_ids.get, receipt.failures))
    return failures - {NO_QUORUM} == {MORE_MEMBERS}


def needs_only_repairs(receipt: Receipt) -> bool:
    """Return whether there are failures, and all are among the REPAIRS or in the step health, which changes nothing."""
    keys = [receipt.message_ids.get(text, "") for text in receipt.failures]
    failed_steps = [step for step, state in receipt.steps.items() if state == "failed"]
    return bool(keys) and (failed_steps == ["health"] or all(key.startswith(REPAIRS) for key in keys))


def needs_only_secrets(receipt: Receipt) -> bool:
    """Return whether all failures are missing or due secrets, and there is at least one."""
    failures = set(map(receipt.message_ids.get, receipt.failures))
    return not receipt.bail and bool(failures) and failures <= {MISSING_SECRET, DUE_SECRET}


def has_only_blocked_removals(receipt: Receipt) -> bool:
    """Return whether all failures of verify are objects that no plan can remove. Each of those fails once."""
    return 0 < len(receipt.failures) == len(receipt.blocked_removals)


def list_revoking_steps(receipt: Receipt) -> list[str]:
    """Return the steps of a refused run that would revoke access, and can run on their own."""
    named = {text.partition(":")[0] for text in receipt.manual if receipt.message_ids.get(text) == PENDING_REVOCATION}
    return [step for step in receipt.planned if step in named]


def is_of_other_build(receipt: Receipt) -> bool:
    """Return whether the script found that the cluster has applied another build last."""
    return any(receipt.message_ids.get(text) in OTHER_BUILD for text in receipt.failures)


def list_reboot_findings(receipt: Receipt) -> list[str]:
    """Return the failures and tasks that report a pending reboot."""
    return [text for text in (*receipt.failures, *receipt.manual) if receipt.message_ids.get(text) == PENDING_REBOOT]


def needs_only_reboot(receipt: Receipt) -> bool:
    """Return whether a pending reboot is the node's only failure or task."""
    findings = [*receipt.failures, *receipt.manual]
    return bool(findings) and not receipt.bail and findings == list_reboot_findings(receipt)


def has_only_manual_tasks(receipt: Receipt) -> bool:
    """Return whether a check found tasks for the administrator, and nothing that apply would change."""
    return bool(receipt.manual) and all(": by hand" in task for task in receipt.manual)


def list_offline_members(receipt: Receipt) -> list[str]:
    """Return the cluster members that the node saw as offline."""
    return [name for name, is_online in (receipt.members or {}).items() if not is_online]


def list_undescribed_objects(receipt: Receipt) -> list[str]:
    """Return the objects that a plan removes, or would remove if it could. Their results have their own advice."""
    findings = [text for text in (*receipt.failures, *receipt.manual) if receipt.message_ids.get(text) in UNDESCRIBED]
    # Each text starts with the object's name.
    names = [text.partition(" ")[0].removesuffix(":") for text in findings]
    return [*receipt.removals, *names]
