"""Recognizes the findings that `apply` cannot resolve, so that the advice names the command that does."""

from __future__ import annotations

from pvegen.receipts.parser import Receipt

# Receipts have no message IDs. These are parts of the script messages "kernel.reboot" and "upgrade.other_release".
PENDING_REBOOT = "a reboot is pending for: "
OTHER_RELEASE = "an upgrade is under way, and this node does not run "


def is_waiting_for_upgrade(receipt: Receipt) -> bool:
    """Return whether the script refused because an upgrade has left the node on another release."""
    return any(OTHER_RELEASE in failure for failure in receipt.failures)


def needs_only_reboot(receipt: Receipt) -> bool:
    """Return whether a pending reboot is the node's only failure or task."""
    findings = [*receipt.failures, *receipt.manual]
    return bool(findings) and not receipt.bail and all(PENDING_REBOOT in finding for finding in findings)


def has_only_manual_tasks(receipt: Receipt) -> bool:
    """Return whether a check found tasks for the administrator, and nothing that apply would change."""
    return bool(receipt.manual) and all(": by hand" in task for task in receipt.manual)


def list_offline_members(receipt: Receipt) -> list[str]:
    """Return the cluster members that the node saw as offline."""
    return [name for name, is_online in (receipt.members or {}).items() if not is_online]
