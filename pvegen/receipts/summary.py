"""All receipts of one cluster to one picture: the last of each node, what contradicts what, and what to do next."""

from __future__ import annotations

import re
import time
from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple

from pvegen.receipts.history import PastBuild
from pvegen.receipts.parser import Receipt

# Seconds by which the desk's own clock may be wrong, and by which those of two nodes may differ.
_CLOCK = 300
_CLOCKS = 5.0
# Nobody is told that a look is late before a node has been silent for so many seconds: two days.
_LATE = 172800
# What only a person can do is said with the call that does it.
_TYPED = re.compile(r": run sh \S+\.sh (?=secret |apply --only )")


class Build(NamedTuple):
    """What stands built for the cluster.

    order: the nodes in the order of running; digests: node -> its script's digest;
    joins: node -> the member that it joins through.
    """

    cluster: str
    order: list[str]
    digests: dict[str, str]
    joins: dict[str, str]


class Remark(NamedTuple):
    """One thing to tell: a text's name in the catalogue's [receipts], and its facts."""

    text: str
    facts: dict[str, str]


class Summary(NamedTuple):
    """nodes: in their order; last: node -> the receipt that counts; steps: columns of the
    table; wrong: contradictions; next: what to do; left_out: files and digests that do not
    count, and why; complete: whether all is done; dated: node -> the build that ran there,
    where git knows it; ages: node -> seconds since its receipt, of nodes that look by themselves."""

    cluster: str
    nodes: list[str]
    last: dict[str, Receipt]
    steps: list[str]
    wrong: list[Remark]
    next: list[Remark]
    left_out: list[Remark]
    complete: bool
    dated: Mapping[str, PastBuild]
    ages: Mapping[str, float]


def summarize_receipts(
    receipts: Sequence[Receipt],
    built: Build | None,
    now: float | None = None,
    left_out: Sequence[Remark] = (),
    date: Callable[[Receipt], PastBuild | None] = lambda receipt: None,
) -> Summary:
    """The picture of receipts of one cluster.

    built: what is built for it, None where that is not known: then nothing is complete;
    now: the desk's clock; left_out: what was not taken before; date: the build of a
    receipt's script, asked where that is not what is built.
    """
    now = time.time() if now is None else now
    last = _pick_latest_receipts(receipts)
    named = [name for receipt in last.values() for name in (*receipt.reach, *(receipt.members or ()))]
    known = built.order if built else [*last, *named]
    nodes = list(dict.fromkeys([*known, *sorted(last)]))
    steps = list(dict.fromkeys(step for receipt in last.values() for step in ["requirements", *receipt.planned]))
    others = {node: receipt for node, receipt in last.items() if _ran_other_build(receipt, built)}
    dated = {node: found for node, receipt in others.items() if (found := date(receipt))}
    wrong = [
        *_check_builds(last, built, list(others), dated),
        *_check_undescribed_nodes(last, built),
        *_check_pve_versions(last),
    ]
    wrong += [
        *_check_name_resolution(last),
        *_check_membership(last, nodes),
        *_check_reachability(last),
        *_check_clocks(last, built, now),
    ]
    todo = _merge_duplicate_actions(
        [remark for node in nodes for remark in _list_next_actions(node, last, built, dated)]
    )
    ages = {node: max(0, now - receipt.ended) for node, receipt in last.items() if receipt.every}
    todo += [
        _make_remark("next_late", node=node, age=format_age(age))
        for node, age in ages.items()
        if is_check_overdue(last[node], age)
    ]
    if built is None:
        todo.append(_make_remark("not_built", cluster=receipts[0].cluster))
    steps = [step for step in steps if step != "host"]
    passed = [*left_out, *_report_superseded_receipts(receipts, last)]
    return Summary(receipts[0].cluster, nodes, last, steps, wrong, todo, passed, not (wrong or todo), dated, ages)


def is_check_overdue(receipt: Receipt, age: float) -> bool:
    """Whether a node that looks by itself should have done so again by now; age: that of its receipt, in seconds."""
    return age >= max(2 * receipt.every, _LATE)


def format_age(seconds: float) -> str:
    """A time that has passed, as people say it."""
    for length, unit in ((86400, "d"), (3600, "h"), (60, "min")):
        if seconds >= 2 * length:
            return f"{seconds // length:.0f} {unit}"
    return f"{seconds:.0f} s"


def _pick_latest_receipts(receipts: Sequence[Receipt]) -> dict[str, Receipt]:
    """The receipt that counts of each node: the latest."""
    found: dict[str, Receipt] = {}
    for receipt in sorted(receipts, key=lambda r: (r.ended, r.call == "verify")):
        found[receipt.node] = receipt
    return {node: found[node] for node in sorted(found)}


def _report_superseded_receipts(receipts: Sequence[Receipt], last: Mapping[str, Receipt]) -> list[Remark]:
    """Receipts that another of the same node stands for: the same once more, or of an earlier run."""
    remarks = []
    for receipt in receipts:
        kept = last[receipt.node]
        if receipt is not kept:
            text = "twice" if receipt.digest == kept.digest else "earlier"
            facts = {"path": receipt.source, "node": receipt.node, "call": receipt.call, "kept": kept.source}
            remarks.append(Remark(text, facts))
    return remarks


def _ran_other_build(receipt: Receipt, built: Build | None) -> bool:
    """Whether a node ran another script than the one that is built now."""
    return built is not None and receipt.script != built.digests.get(receipt.node, receipt.script)


def _check_builds(
    last: Mapping[str, Receipt], built: Build | None, others: Sequence[str], dated: Mapping[str, PastBuild]
) -> list[Remark]:
    """Other scripts than those that are built now; where nothing is, other versions of pvegen."""
    if built is None:
        versions = {receipt.pvegen for receipt in last.values()}
        return [_make_disagreement_remark("pvegens", _group_nodes_by(last, "pvegen"))] if len(versions) > 1 else []
    remarks = [_make_build_remark(f"ran_{found.age}", node, found) for node, found in dated.items()]
    unknown = [node for node in others if node not in dated]
    return remarks + ([_make_remark("another", nodes=", ".join(unknown))] if unknown else [])


def _make_build_remark(text: str, node: str, found: PastBuild) -> Remark:
    return _make_remark(text, node=node, commit=found.commit, date=found.date)


def _check_undescribed_nodes(last: Mapping[str, Receipt], built: Build | None) -> list[Remark]:
    strangers = [node for node in last if built and node not in built.digests]
    return [_make_remark("not_described", nodes=", ".join(strangers))] if strangers else []


def _check_pve_versions(last: Mapping[str, Receipt]) -> list[Remark]:
    found = {receipt.pve for receipt in last.values() if receipt.pve}
    return [_make_disagreement_remark("versions", _group_nodes_by(last, "pve"))] if len(found) > 1 else []


def _group_nodes_by(last: Mapping[str, Receipt], key: str) -> dict[str, list[str]]:
    """Nodes by what each says: value -> nodes."""
    found: dict[str, list[str]] = {}
    for node, receipt in last.items():
        if value := getattr(receipt, key):
            found.setdefault(value, []).append(node)
    return found


def _make_disagreement_remark(text: str, by: Mapping[str, Sequence[str]], **facts: str) -> Remark:
    said = "; ".join(f"{value} ({', '.join(nodes)})" for value, nodes in sorted(by.items()))
    return _make_remark(text, said=said, **facts)


def _check_name_resolution(last: Mapping[str, Receipt]) -> list[Remark]:
    """Names that have another address on another node."""
    remarks = []
    for name in sorted({name for receipt in last.values() for name in receipt.names} & set(last)):
        by: dict[str, list[str]] = {}
        for node, receipt in last.items():
            if name in receipt.names:
                by.setdefault(receipt.names[name], []).append(node)
        if len(by) > 1:
            remarks.append(_make_disagreement_remark("names", by, name=name))
    return remarks


def _check_membership(last: Mapping[str, Receipt], nodes: Sequence[str]) -> list[Remark]:
    """What nodes that are in a cluster say of it; a run before others have joined does not know them yet."""
    remarks = []
    inside = {node: receipt for node, receipt in last.items() if receipt.members is not None}
    for node, receipt in inside.items():
        members = receipt.members or {}
        if receipt.member_of != receipt.cluster:
            remarks.append(_make_remark("other_cluster", node=node, found=receipt.member_of, cluster=receipt.cluster))
        if not receipt.quorate:
            remarks.append(_make_remark("no_quorum", node=node))
        before = [other for other in nodes if other in inside and inside[other].ended <= receipt.ended]
        missing = [other for other in before if other not in members]
        if missing:
            remarks.append(_make_remark("unknown_members", node=node, missing=", ".join(missing)))
        if down := [other for other, up in members.items() if not up]:
            remarks.append(_make_remark("down", node=node, down=", ".join(down)))
        if foreign := [other for other in members if other not in nodes]:
            remarks.append(_make_remark("foreign_members", node=node, foreign=", ".join(foreign)))
    return remarks


def _check_reachability(last: Mapping[str, Receipt]) -> list[Remark]:
    """Nodes that do not answer others: no ping, which a firewall may drop, and not as members of the cluster either."""
    by: dict[str, list[str]] = {}
    for node, receipt in last.items():
        for other, answers in receipt.reach.items():
            if not answers and not (receipt.members or {}).get(other):
                by.setdefault(other, []).append(node)
    return [_make_remark("silent", node=other, nodes=", ".join(nodes)) for other, nodes in sorted(by.items())]


def _check_clocks(last: Mapping[str, Receipt], built: Build | None, now: float) -> list[Remark]:
    """Clocks that differ, and times that cannot be: later than now, an end before its beginning, joined before."""
    remarks = [_make_remark("clock_ahead", node=node) for node, receipt in last.items() if receipt.ended > now + _CLOCK]
    remarks += [
        _make_remark("clock_back", node=node) for node, receipt in last.items() if receipt.ended < receipt.began
    ]
    for node, receipt in last.items():
        for other, ahead in receipt.clocks.items():
            if abs(ahead) > _CLOCKS:
                text = "clock_other_ahead" if ahead > 0 else "clock_other_behind"
                remarks.append(_make_remark(text, node=node, other=other, seconds=f"{abs(ahead):.0f}"))
    for node, member in (built.joins if built else {}).items():
        if node in last and member in last and last[node].members is not None and last[member].members is None:
            remarks.append(_make_remark("joined_before", node=node, member=member))
    return remarks


def _list_next_actions(
    node: str, last: Mapping[str, Receipt], built: Build | None, dated: Mapping[str, PastBuild]
) -> list[Remark]:
    """What is to do on one node, if anything."""
    receipt = last.get(node)
    if receipt is None:
        return [_make_remark("next_run", node=node)]
    if node in dated and dated[node].age != "older":
        return [_make_build_remark(f"next_{dated[node].age}", node, dated[node])]
    if _ran_other_build(receipt, built):
        return [_make_remark("next_again", node=node)]
    if receipt.call == "check" and receipt.status != 78:
        return [_make_remark("next_apply" if receipt.status else "next_prove", node=node)]
    if receipt.status != 0 and receipt.failures and not receipt.bail and _await_manual_action(receipt.failures, last):
        # Another node may have the call: there it is told.
        return [_make_remark("next_typed", node=node, what=what) for what in receipt.failures if _TYPED.search(what)]
    if receipt.status != 0:
        why = receipt.bail or (receipt.failures[0] if receipt.failures else f"status {receipt.status}")
        text = "next_unsound" if receipt.call == "verify" else "next_mend"
        return [_make_remark(text, node=node, why=why, call=receipt.call)]
    if receipt.call != "check" and receipt.typed:
        return [_make_remark("next_typed", node=node, what=what) for what in receipt.typed]
    if not receipt.complete:
        return [_make_remark("next_whole", node=node, call=receipt.call)]
    return [_make_remark("next_verify", node=node)] if receipt.call == "apply" else []


def _await_manual_action(failures: Sequence[str], last: Mapping[str, Receipt]) -> bool:
    """Whether all of them wait for a person, by what any node says: the cluster's firewall is tried on one alone."""
    waiting = {
        _get_failure_subject(what) for receipt in last.values() for what in receipt.failures if _TYPED.search(what)
    }
    return all(_get_failure_subject(what) in waiting for what in failures)


def _get_failure_subject(failure: str) -> str:
    """What it is about, without what to do."""
    return failure.partition(": ")[0]


def _merge_duplicate_actions(remarks: list[Remark]) -> list[Remark]:
    """What is left to people, such as a password, is the cluster's: every node misses it, one call brings it."""
    found: dict[tuple[str, str], Remark] = {}
    for number, remark in enumerate(remarks):
        what = _TYPED.sub("", remark.facts["what"]) if remark.text == "next_typed" else str(number)
        found.setdefault((remark.text, what), remark)
    return list(found.values())


def _make_remark(text: str, **facts: str) -> Remark:
    return Remark(text, facts)
