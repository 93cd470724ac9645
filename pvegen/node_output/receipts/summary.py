"""Combines the receipts of one cluster: the latest of each node, inconsistencies between them, and the next actions.

A receipt is the result file of one run of a node script. Its `call` is the action (check, apply or verify), and its
`bail` says why the script has stopped early. A remark is one line of the summary: its `code` is a message key of
[receipts], and its `facts` fill the placeholders. The less obvious codes of next actions are:

- next_run, next_again: the node has no receipt, or has run another script;
- next_prove: check has found nothing to change, so verify is next;
- next_typed: a manual action is needed;
- next_mend, next_unsound: check or apply has failed, or verify has;
- next_health, next_jobs: the run has only warned of a fault;
- next_whole: only some steps have run.
"""

import re
import shlex
import time
from collections.abc import Callable, Collection, Mapping, Sequence
from typing import NamedTuple

from pvegen.node_output.plans.change_lines import name_removal
from pvegen.node_output.receipts.history import PastBuild
from pvegen.node_output.receipts.parser import Receipt
from pvegen.node_output.receipts.tasks import ROOT_KEY, list_undescribed_objects
from pvegen.pve.removal import MEMBERSHIP, ClusterObject, parse_access_object

# Tolerances in seconds: between a node's clock and the workstation's, and between the clocks of two nodes.
_WORKSTATION_CLOCK_TOLERANCE = 300
_NODE_CLOCK_TOLERANCE = 5.0
# A scheduled check is never reported as overdue before two days have passed.
_MIN_OVERDUE_AGE = 172800
# A failure that needs a manual action names the command. This matches "sh pve1.sh " in "sh pve1.sh secret NAME".
_MANUAL_COMMAND = re.compile(r"\bsh \S+\.sh (?=secret |apply --only )")
# The exit status of a script that has refused to run.
_REFUSED = 78
ACCESS_REMOVALS = ("next_access", "next_membership")


class Build(NamedTuple):
    """The scripts that were built locally for a cluster.

    - `order`: the nodes, in the order in which their scripts run.
    - `digests`: the checksum of each node's script.
    - `joins`: the cluster member through which each node joins.
    - `edited_description`: the description's file, if it is known to have changed since the build.
    - `has_signers`: whether the nodes get the command pvegen-bundle.
    - `version`: the pvegen version that has made the build.
    """

    cluster: str
    order: list[str]
    digests: dict[str, str]
    joins: dict[str, str]
    edited_description: str = ""
    has_signers: bool = False
    version: str = ""


class Remark(NamedTuple):
    """One line of the cluster status report, stored as a message name and the values for its placeholders."""

    code: str
    facts: dict[str, str]


class Summary(NamedTuple):
    """The state of a cluster, according to the result files (receipts) of its nodes.

    - `latest`: the latest receipt of each node.
    - `steps`: the steps, which are the rows of the status table.
    - `ignored`: the files and checksums that were not used, with the reason.
    - `past_builds`: the script version that a node ran, if it is not the local one and Git knows it.
    - `ages`: the age of the receipt in seconds, for nodes with a scheduled check.
    - `bundle_command`: the command that applies a bundle to all members, if the receipts are from its report.
    """

    cluster: str
    nodes: list[str]
    latest: dict[str, Receipt]
    steps: list[str]
    inconsistencies: list[Remark]
    next_actions: list[Remark]
    ignored: list[Remark]
    past_builds: Mapping[str, PastBuild]
    ages: Mapping[str, float]
    bundle_command: str = ""

    @property
    def complete(self) -> bool:
        """Whether nothing is left to do in the whole cluster, and no fault was found."""
        return not (self.inconsistencies or self.next_actions)

    def have_passed(self, nodes: Collection[str]) -> bool:
        """Return whether verify has passed on these nodes, whatever the others need. Access is judged separately.

        Runs with --only or --from speak only for their steps.
        """
        receipts = [self.latest[node] for node in nodes if node in self.latest]
        if len(receipts) == len(nodes) and all(receipt.part for receipt in receipts):
            return all(receipt.has_passed() for receipt in receipts)
        return not self.inconsistencies and not any(action.facts.get("node") in nodes for action in self.next_actions)


def summarize_receipts(
    receipts: Sequence[Receipt],
    built: Build | None,
    now: float | None = None,
    ignored: Sequence[Remark] = (),
    find_past_build: Callable[[Receipt], PastBuild | None] = lambda receipt: None,
) -> Summary:
    """Combine the result files (receipts) of one cluster's nodes into a status summary.

    - `built`: the local build. Without it, the cluster is never reported as complete.
    - `now`: the workstation's time.
    - `ignored`: the inputs that the caller has already rejected.
    - `find_past_build`: called for each receipt that comes from a script other than the local one.
    """
    now = time.time() if now is None else now
    cluster = receipts[0].cluster
    latest = _pick_latest_receipts(receipts, now)
    nodes = _list_nodes(latest, built)
    ages = {node: max(0, now - receipt.ended) for node, receipt in latest.items() if receipt.every}

    with_other_script = [node for node, receipt in latest.items() if _has_run_different_script(receipt, built)]
    past_builds = {}
    for node in with_other_script:
        if past_build := find_past_build(latest[node]):
            past_builds[node] = past_build

    inconsistencies = [
        *_check_script_versions(latest, built, with_other_script, past_builds),
        *_check_nodes_missing_from_description(latest, built),
        *_check_pve_versions(latest),
        *_check_name_resolution(latest),
        *_check_membership(latest, nodes),
        *_check_reachability(latest),
        *_check_clocks(latest, built, now),
        *_check_future_failures(receipts, latest, now),
    ]

    node_actions = [*_list_next_actions(node, latest, built, past_builds) for node in nodes]
    next_actions = _merge_duplicate_actions(node_actions) + _list_access_removals(latest)
    for node, age in ages.items():
        if is_check_overdue(latest[node], age):
            next_actions.append(_make_report_message("next_late", node=node, age=format_age(age)))
    if built is None:
        next_actions.append(_make_report_message("not_built", cluster=cluster))
    elif built.edited_description:
        next_actions.append(_make_report_message("stale_build", file=built.edited_description))

    return Summary(
        cluster=cluster,
        nodes=nodes,
        latest=latest,
        steps=_list_steps(latest),
        inconsistencies=inconsistencies,
        next_actions=next_actions,
        ignored=[*ignored, *_report_superseded_receipts(receipts, latest, now)],
        past_builds=past_builds,
        ages=ages,
    )


def _list_nodes(latest: Mapping[str, Receipt], built: Build | None) -> list[str]:
    """Return the built nodes, and those with a receipt. Without a build, add the nodes that the receipts mention."""
    if built:
        names = [*built.order, *latest]
    else:
        names = list(latest)
        for receipt in latest.values():
            names.extend(receipt.reach)
            names.extend(receipt.members or ())
    return list(dict.fromkeys(names))


def _list_steps(latest: Mapping[str, Receipt]) -> list[str]:
    steps = ["requirements"]
    for receipt in latest.values():
        steps += [step for step in receipt.planned if step != "host"]
    return list(dict.fromkeys(steps))


def is_check_overdue(receipt: Receipt, age: float) -> bool:
    """Return whether the node's next scheduled check is overdue, given the age of its receipt in seconds."""
    return age >= max(2 * receipt.every, _MIN_OVERDUE_AGE)


def format_age(seconds: float) -> str:
    """Format seconds as a short text such as "3 h", using the largest unit in which the number is at least 2."""
    for length, unit in ((86400, "d"), (3600, "h"), (60, "min")):
        if seconds >= 2 * length:
            return f"{seconds // length:.0f} {unit}"
    return f"{seconds:.0f} s"


def _is_from_future(receipt: Receipt, now: float) -> bool:
    return receipt.ended > now + _WORKSTATION_CLOCK_TOLERANCE


def _pick_latest_receipts(receipts: Sequence[Receipt], now: float) -> dict[str, Receipt]:
    """Return the latest receipt of each node, sorted by the node's name. One from the future hides no other."""
    latest: dict[str, Receipt] = {}
    for receipt in sorted(receipts, key=lambda r: (not _is_from_future(r, now), r.ended, r.call == "verify")):
        latest[receipt.node] = receipt
    return {node: latest[node] for node in sorted(latest)}


def _report_superseded_receipts(receipts: Sequence[Receipt], latest: Mapping[str, Receipt], now: float) -> list[Remark]:
    """Return a remark for each receipt that is a duplicate, or is superseded by another one of the same node."""
    remarks = []
    for receipt in receipts:
        kept = latest[receipt.node]
        if receipt is not kept:
            other_code = "future" if _is_from_future(receipt, now) else "earlier"
            code = "twice" if receipt.digest == kept.digest else other_code
            facts = {"path": receipt.source, "node": receipt.node, "call": receipt.call, "kept": kept.source}
            remarks.append(Remark(code, facts))
    return remarks


def _has_run_different_script(receipt: Receipt, built: Build | None) -> bool:
    """Return whether the node ran a script other than the one in the local build."""
    return built is not None and receipt.script != built.digests.get(receipt.node, receipt.script)


def _check_script_versions(
    latest: Mapping[str, Receipt],
    built: Build | None,
    with_other_script: Sequence[str],
    past_builds: Mapping[str, PastBuild],
) -> list[Remark]:
    """Report nodes that ran a different script than the locally built one.

    If nothing is built locally, report whether the nodes' scripts come from different pvegen versions.
    """
    if built is None:
        versions = {receipt.pvegen for receipt in latest.values()}
        return [_make_node_mismatch_warning("pvegens", _group_nodes_by(latest, "pvegen"))] if len(versions) > 1 else []

    remarks = [_make_script_version_warning(f"ran_{build.age}", node, build) for node, build in past_builds.items()]
    if not_in_git := [node for node in with_other_script if node not in past_builds]:
        remarks.append(_make_report_message("another", nodes=", ".join(not_in_git)))
    # The commits of another pvegen version cannot be built again to find such a script.
    of_other_pvegen = {node: latest[node] for node in not_in_git if latest[node].pvegen != built.version}
    if built.version and of_other_pvegen:
        remarks.append(_make_node_mismatch_warning("other_pvegen", _group_nodes_by(of_other_pvegen, "pvegen")))
    return remarks


def _make_script_version_warning(code: str, node: str, build: PastBuild) -> Remark:
    return _make_report_message(code, node=node, commit=build.commit, date=build.date)


def _check_nodes_missing_from_description(latest: Mapping[str, Receipt], built: Build | None) -> list[Remark]:
    undescribed = [node for node in latest if built and node not in built.digests]
    return [_make_report_message("not_described", nodes=", ".join(undescribed))] if undescribed else []


def _check_pve_versions(latest: Mapping[str, Receipt]) -> list[Remark]:
    versions = {receipt.pve for receipt in latest.values() if receipt.pve}
    return [_make_node_mismatch_warning("versions", _group_nodes_by(latest, "pve"))] if len(versions) > 1 else []


def _group_nodes_by(latest: Mapping[str, Receipt], key: str) -> dict[str, list[str]]:
    """Group the node names by the value of one receipt field."""
    groups: dict[str, list[str]] = {}
    for node, receipt in latest.items():
        if value := getattr(receipt, key):
            groups.setdefault(value, []).append(node)
    return groups


def _make_node_mismatch_warning(code: str, nodes_by_value: Mapping[str, Sequence[str]], **facts: str) -> Remark:
    groups = "; ".join(f"{value} ({', '.join(nodes)})" for value, nodes in sorted(nodes_by_value.items()))
    return _make_report_message(code, said=groups, **facts)


def _check_name_resolution(latest: Mapping[str, Receipt]) -> list[Remark]:
    """Report node names that resolve to different addresses on different nodes."""
    remarks = []
    for name in sorted({*receipt.names for receipt in latest.values()} & set(latest)):
        nodes_by_address: dict[str, list[str]] = {}
        for node, receipt in latest.items():
            if name in receipt.names:
                nodes_by_address.setdefault(receipt.names[name], []).append(node)
        if len(nodes_by_address) > 1:
            remarks.append(_make_node_mismatch_warning("names", nodes_by_address, name=name))
    return remarks


def _check_membership(latest: Mapping[str, Receipt], nodes: Sequence[str]) -> list[Remark]:
    """Report problems in the cluster membership as each node saw it.

    A node's member list may lack nodes that joined after its script ran.
    """
    remarks = []
    in_cluster = {node: receipt for node, receipt in latest.items() if receipt.members is not None}
    for node, receipt in in_cluster.items():
        members = receipt.members or {}
        if receipt.member_of != receipt.cluster:
            remarks.append(
                _make_report_message("other_cluster", node=node, found=receipt.member_of, cluster=receipt.cluster)
            )
        if not receipt.quorate:
            remarks.append(_make_report_message("no_quorum", node=node))

        earlier_members = [other for other in nodes if other in in_cluster and in_cluster[other].ended <= receipt.ended]
        missing = [other for other in earlier_members if other not in members]
        if missing:
            remarks.append(_make_report_message("unknown_members", node=node, missing=", ".join(missing)))
        if down := [other for other, up in members.items() if not up]:
            remarks.append(_make_report_message("down", node=node, down=", ".join(down)))
        if foreign := [other for other in members if other not in nodes]:
            remarks.append(_make_report_message("foreign_members", node=node, foreign=", ".join(foreign)))
    return remarks


def _check_reachability(latest: Mapping[str, Receipt]) -> list[Remark]:
    """Report nodes that neither answer a ping nor are online in the cluster. A firewall may drop pings alone."""
    reporters: dict[str, list[str]] = {}
    for node, receipt in latest.items():
        for other, answers in receipt.reach.items():
            if not answers and not (receipt.members or {}).get(other):
                reporters.setdefault(other, []).append(node)
    return [
        _make_report_message("silent", node=other, nodes=", ".join(nodes)) for other, nodes in sorted(reporters.items())
    ]


def _check_clocks(latest: Mapping[str, Receipt], built: Build | None, now: float) -> list[Remark]:
    """Report nodes whose clocks differ, and implausible timestamps in their results.

    A run is implausible if it lies in the future, ends before it starts, or joins a cluster before that was created.
    """
    remarks = [
        _make_report_message("clock_ahead", node=node)
        for node, receipt in latest.items()
        if _is_from_future(receipt, now)
    ]
    remarks += [
        _make_report_message("clock_back", node=node)
        for node, receipt in latest.items()
        if receipt.ended < receipt.began
    ]
    for node, receipt in latest.items():
        for other, ahead in receipt.clocks.items():
            if abs(ahead) > _NODE_CLOCK_TOLERANCE:
                code = "clock_other_ahead" if ahead > 0 else "clock_other_behind"
                remarks.append(_make_report_message(code, node=node, other=other, seconds=f"{abs(ahead):.0f}"))

    joins = built.joins if built else {}
    for node, member in joins.items():
        if node in latest and member in latest and latest[node].members is not None and latest[member].members is None:
            remarks.append(_make_report_message("joined_before", node=node, member=member))
    return remarks


def _check_future_failures(receipts: Sequence[Receipt], latest: Mapping[str, Receipt], now: float) -> list[Remark]:
    """Report failures that a receipt of the same script supersedes only because they are dated in the future."""
    return [
        _make_report_message("future_failure", node=receipt.node, path=receipt.source)
        for receipt in receipts
        if _is_from_future(receipt, now) and not _is_from_future(latest[receipt.node], now)
        if receipt.script == latest[receipt.node].script and receipt.call == "verify" and not receipt.has_passed()
    ]


def _list_next_actions(
    node: str, latest: Mapping[str, Receipt], built: Build | None, past_builds: Mapping[str, PastBuild]
) -> list[Remark]:
    """Return what the administrator should do next on one node, if anything."""
    receipt = latest.get(node)
    if receipt is None:
        return [_make_report_message("next_run", node=node)]
    if node in past_builds and past_builds[node].age != "older":
        return [_make_script_version_warning(f"next_{past_builds[node].age}", node, past_builds[node])]
    if _has_run_different_script(receipt, built):
        return [_make_report_message("next_again", node=node)]
    if receipt.call == "check" and receipt.status != _REFUSED:
        return [_make_report_message("next_apply" if receipt.status else "next_prove", node=node)]

    remarks = [_make_report_message("next_typed", node=node, what=what) for what in receipt.manual]
    if receipt.call == "verify" and receipt.manual:
        # Such a task, like moving a guest back, may be what a failure is waiting for.
        return remarks + (_advise_on_failure(receipt, latest) if receipt.failures or receipt.bail else [])
    if receipt.has_failed:
        return _advise_on_failure(receipt, latest)
    if receipt.call != "check" and (receipt.manual or receipt.removals):
        if receipt.removals:
            # A node that has just joined reports the root keys that it has brought, but the first node removes them.
            is_shared = all(name.startswith(ROOT_KEY) for name in receipt.removals)
            remover = built.order[0] if built and is_shared else node
            remarks.append(
                _make_report_message(
                    "next_removals", node=remover, objects=", ".join(map(name_removal, receipt.removals))
                )
            )
        return remarks
    if receipt.warned_kinds:
        return [_make_report_message(f"next_{kind}", node=node) for kind in receipt.warned_kinds]
    if not receipt.complete:
        return [_make_report_message("next_whole", node=node, call=receipt.call)]
    return [_make_report_message("next_verify", node=node)] if receipt.call == "apply" else []


def _advise_on_failure(receipt: Receipt, latest: Mapping[str, Receipt]) -> list[Remark]:
    """Return what the administrator should do about a failed run."""
    if receipt.failures and not receipt.bail and _are_failures_awaiting_manual_action(receipt.failures, latest):
        # A failure without a command is reported by the node whose receipt has the command.
        return [
            _make_report_message("next_typed", node=receipt.node, what=failure)
            for failure in receipt.failures
            if _MANUAL_COMMAND.search(failure)
        ]

    why = receipt.bail or (receipt.failures[0] if receipt.failures else f"status {receipt.status}")
    if receipt.failures and receipt.steps.get("requirements") == "failed":
        # The bail line only counts the failed requirements.
        why = "; ".join(failure.removesuffix(".") for failure in receipt.failures)
    code = "next_unsound" if receipt.call == "verify" else "next_mend"
    return [_make_report_message(code, node=receipt.node, why=why, call=receipt.call)]


def _list_access_removals(latest: Mapping[str, Receipt]) -> list[Remark]:
    """Return how to remove each deleted object which still gives access, unless a plan removes it."""
    handled = {*list_undescribed_objects(receipt) for receipt in latest.values()}
    names = [name for receipt in latest.values() for name in receipt.deleted_access if name not in handled]
    objects = map(parse_access_object, dict.fromkeys(names))
    return [_advise_access_removal(access) for access in objects if access]


def _advise_access_removal(access: ClusterObject) -> Remark:
    if access.kind == MEMBERSHIP:
        return _make_report_message("next_membership", name=access.name)
    return _make_report_message("next_access", name=access.name, command=shlex.join(access.removal_command))


def _are_failures_awaiting_manual_action(failures: Sequence[str], latest: Mapping[str, Receipt]) -> bool:
    """Return whether all of a node's failed checks are only waiting for the administrator to act, on any node.

    For example, the cluster firewall is off on all nodes, but is enabled and confirmed on only one.
    """
    waiting = {
        _get_failure_subject(failure)
        for receipt in latest.values()
        for failure in receipt.failures
        if _MANUAL_COMMAND.search(failure)
    }
    return all(_get_failure_subject(failure) in waiting for failure in failures)


def _get_failure_subject(failure: str) -> str:
    """Return the object that a failure is about: the text before the first colon."""
    return failure.partition(": ")[0]


def _merge_duplicate_actions(remarks: list[Remark]) -> list[Remark]:
    """Report each manual action once. A missing password, for example, is seen by every node but entered on one."""
    distinct: dict[tuple[str, str], Remark] = {}
    for number, remark in enumerate(remarks):
        if remark.code == "next_typed":
            identity = _MANUAL_COMMAND.sub("", remark.facts["what"])  # without the name of the node's script
        elif remark.code == "next_removals":
            identity = repr(remark.facts)
        else:
            identity = str(number)  # never merged
        distinct.setdefault((remark.code, identity), remark)
    return list(distinct.values())


def _make_report_message(code: str, **facts: str) -> Remark:
    return Remark(code, facts)
