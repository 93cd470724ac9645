"""Adapts the remarks of a summary for human readers: the advice fits the cause, and a shared finding appears once.

The summary is the cluster's status according to the receipts, the result files of the nodes' scripts. A remark is a
message key (`code`) with the values of its placeholders (`facts`), such as Remark("next_reboot", {"node": "pve2"}).
"""

from collections.abc import Collection, Iterable, Iterator

from pvegen.node_output.receipts import tasks
from pvegen.node_output.receipts.parser import Receipt
from pvegen.node_output.receipts.summary import Remark, Summary

# The codes of the general advice.
_NO_RECEIPT = "next_run"
_MANUAL_TASK = "next_typed"
_NEEDS_APPLY = "next_apply"
_RUN_FAILED = "next_mend"
_VERIFY_FAILED = "next_unsound"
# The exit status with which check reports pending work.
_PENDING = 2


def refine_advice(remarks: Iterable[Remark], summary: Summary, unreachable: Collection[str]) -> Iterator[Remark]:
    """Replace the general advice where the cause is known, such as an offline node or a pending reboot."""
    offline = {*tasks.list_offline_members(receipt) for receipt in summary.latest.values()}
    for remark in remarks:
        node = remark.facts.get("node", "")
        receipt = summary.latest.get(node)
        if remark.code == _NO_RECEIPT and node in offline:
            yield Remark("next_offline", remark.facts)
        elif remark.code == _NO_RECEIPT and node in unreachable:
            yield Remark("next_unreachable", remark.facts)
        elif remark.code == _MANUAL_TASK and receipt and remark.facts["what"] in tasks.list_reboot_findings(receipt):
            # The summary lists equal tasks only for the first node, but each node needs its own reboot.
            for name, other in summary.latest.items():
                if remark.facts["what"] in other.manual:
                    yield Remark("next_reboot", {"node": name})
        elif remark.code in (_NEEDS_APPLY, _RUN_FAILED, _VERIFY_FAILED) and receipt:
            yield from _advise_by_cause(remark, receipt)
        else:
            yield remark


def _advise_by_cause(remark: Remark, receipt: Receipt) -> list[Remark]:
    """Return the advice for a cause that another apply would not fix, or else the remark itself."""
    node = receipt.node
    if tasks.is_waiting_for_start(receipt):
        return [Remark("next_start", {"node": node})]
    if tasks.is_waiting_for_upgrade(receipt):
        return [Remark("next_upgrade", {"node": node})]
    if tasks.needs_only_reboot(receipt):
        return [Remark("next_reboot", {"node": node})]

    if remark.code == _VERIFY_FAILED:
        if offline := tasks.list_offline_members(receipt):
            return [Remark("next_members", {**remark.facts, "down": ", ".join(offline)})]
        if tasks.needs_only_secrets(receipt):
            return [Remark("next_secret", remark.facts)]
        if tasks.needs_only_repairs(receipt):
            return [Remark("next_repair", remark.facts)]
    if remark.code == _NEEDS_APPLY and receipt.status == _PENDING and tasks.has_only_manual_tasks(receipt):
        return [Remark(_MANUAL_TASK, {"node": node, "what": task}) for task in receipt.manual]
    return [remark]


def merge_shared_remarks(remarks: Iterable[Remark], messages: Collection[str]) -> list[Remark]:
    """Merge the remarks that differ only in their node. This needs a message CODE_shared, which takes several nodes."""
    groups: dict[object, list[Remark]] = {}
    for number, remark in enumerate(remarks):
        if f"{remark.code}_shared" in messages:
            other_facts = tuple((name, value) for name, value in remark.facts.items() if name != "node")
            groups.setdefault((remark.code, other_facts), []).append(remark)
        else:
            groups[number] = [remark]
    return [_merge_group(group) for group in groups.values()]


def _merge_group(remarks: list[Remark]) -> Remark:
    first = remarks[0]
    if len(remarks) == 1:
        return first
    nodes = ", ".join(remark.facts["node"] for remark in remarks)
    return Remark(f"{first.code}_shared", {**first.facts, "node": nodes})
