"""Adapts the remarks of a summary for human readers: the advice fits the cause, and a shared finding appears once."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator

from pvegen.node_output.receipts import tasks
from pvegen.node_output.receipts.summary import Remark, Summary


def refine_advice(remarks: Iterable[Remark], summary: Summary, unreachable: Collection[str]) -> Iterator[Remark]:
    """Replace the general advice where the cause is known, such as an offline node or a pending reboot."""
    offline = {name for receipt in summary.latest.values() for name in tasks.list_offline_members(receipt)}
    for remark in remarks:
        node = remark.facts.get("node", "")
        receipt = summary.latest.get(node)
        if remark.code == "next_run" and (node in offline or node in unreachable):
            yield Remark("next_offline" if node in offline else "next_unreachable", remark.facts)
        elif remark.code == "next_typed" and receipt and remark.facts["what"] in tasks.list_reboot_findings(receipt):
            # The summary lists equal tasks only for the first node, but each node needs its own reboot.
            for name, other in summary.latest.items():
                if remark.facts["what"] in other.manual:
                    yield Remark("next_reboot", {"node": name})
        elif receipt is None or remark.code not in ("next_apply", "next_mend", "next_unsound"):
            yield remark
        elif tasks.is_waiting_for_start(receipt):
            yield Remark("next_start", {"node": node})
        elif tasks.is_waiting_for_upgrade(receipt):
            yield Remark("next_upgrade", {"node": node})
        elif tasks.needs_only_reboot(receipt):
            yield Remark("next_reboot", {"node": node})
        elif remark.code == "next_unsound" and (down := tasks.list_offline_members(receipt)):
            yield Remark("next_members", {**remark.facts, "down": ", ".join(down)})
        elif remark.code == "next_unsound" and tasks.needs_only_secrets(receipt):
            yield Remark("next_secret", remark.facts)
        elif remark.code == "next_apply" and receipt.status == 2 and tasks.has_only_manual_tasks(receipt):
            yield from (Remark("next_typed", {"node": node, "what": what}) for what in receipt.manual)
        else:
            yield remark


def merge_shared_remarks(remarks: Iterable[Remark], messages: Collection[str]) -> list[Remark]:
    """Merge the remarks that differ only in their node. This needs a message CODE_shared, which takes several nodes."""
    groups: dict[object, list[Remark]] = {}
    for number, remark in enumerate(remarks):
        facts = tuple(fact for fact in remark.facts.items() if fact[0] != "node")
        groups.setdefault((remark.code, facts) if f"{remark.code}_shared" in messages else number, []).append(remark)
    return [
        Remark(f"{first.code}_shared", {**first.facts, "node": ", ".join(r.facts["node"] for r in (first, *others))})
        if others
        else first
        for first, *others in groups.values()
    ]
