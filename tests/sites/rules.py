"""The four rules that hold for every site. They judge recorded runs, and need no sandbox."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence, Set
from dataclasses import dataclass, field
from typing import NamedTuple

FENCING_SECONDS = 60
"""HA resets a member that lacks quorum for this long, and its guests with it."""


class Violation(NamedTuple):
    rule: int
    text: str

    def __str__(self) -> str:
        return f"rule {self.rule}: {self.text}"


@dataclass(frozen=True)
class NodeState:
    """A node between two runs. `missing` names the parts of the job that are not in effect."""

    configuration: Mapping[str, object] = field(default_factory=dict)
    missing: Sequence[str] = ()
    is_member: bool = False
    has_quorum: bool = False
    has_guest: bool = False


@dataclass(frozen=True)
class Run:
    """One command of the set-up, with the states of all running nodes.

    nodes: those that the command is meant to set up completely.
    causes: the obstacles that the site has, and that the output names.
    false_alarms: the failures, tasks and warnings in the output that nothing at the site explains.
    is_cause_late: whether one of the causes appears only on the new network.
    """

    status: int
    nodes: Sequence[str]
    before: Mapping[str, NodeState]
    after: Mapping[str, NodeState]
    output: str = ""
    causes: Sequence[str] = ()
    false_alarms: Sequence[str] = ()
    is_cause_late: bool = False
    seconds_without_quorum: Mapping[str, float] = field(default_factory=dict)


def judge_job(run: Run) -> Iterator[Violation]:
    """Rule 1: a run does the job, or refuses before its first change on that node and names the real cause."""
    if run.status != 0 and not run.causes:
        yield Violation(1, "the run fails without naming a real cause")
    for alarm in run.false_alarms:
        yield Violation(1, f"nothing at the site explains: {alarm}")
    for name in run.nodes:
        before, after = run.before[name], run.after[name]
        if not after.missing:
            continue
        paths = sorted({*before.configuration, *after.configuration})
        changes = [path for path in paths if before.configuration.get(path) != after.configuration.get(path)]
        if run.status == 0:
            yield Violation(1, f"the run succeeds, but {name} lacks: {', '.join(after.missing)}")
        elif after.is_member and not before.is_member:
            yield Violation(1, f"the run stops after {name} has entered the cluster")
        elif changes and not run.is_cause_late:
            yield Violation(1, f"the run stops after changing {name}: {', '.join(changes[:3])}")


def judge_end(states: Mapping[str, NodeState], unnamed: Sequence[str], dead_end: str) -> Iterator[Violation]:
    """Rule 2: following the advice gets there. dead_end says why the administrator has given up, if so.

    A set-up that ends without ever naming one of the obstacles has not done the job, which violates rule 1.
    """
    if dead_end:
        yield Violation(2, dead_end)
        return
    for obstacle in unnamed:
        yield Violation(1, f"the set-up succeeds without naming {obstacle}")
    for name, state in states.items():
        if state.missing:
            yield Violation(2, f"no advice is left, but {name} lacks: {', '.join(state.missing)}")
        if state.is_member and not state.has_quorum:
            yield Violation(2, f"no advice is left, but {name} has no quorum")


def judge_members(run: Run) -> Iterator[Violation]:
    """Rule 3: no member loses quorum or a guest. The join of a second node always interrupts quorum briefly."""
    for name, after in run.after.items():
        before = run.before[name]
        lacked_quorum = before.is_member and not before.has_quorum
        if (before.is_member or after.is_member) and not after.has_quorum and not lacked_quorum:
            yield Violation(3, f"{name} has lost quorum")
        elif run.seconds_without_quorum.get(name, 0) >= FENCING_SECONDS:
            yield Violation(3, f"{name} has lacked quorum long enough to be fenced")
        if before.has_guest and not after.has_guest:
            yield Violation(3, f"{name} has lost its guest")


def judge_sources(before: Mapping[str, Set[str]], after: Mapping[str, Set[str]]) -> Iterator[Violation]:
    """Rule 4: root's own `apt-get update` ends no worse than before. The arguments are {node: its faults}.

    A node that was off at the start had the same repositories as the others.
    """
    usual_faults = set().union(*before.values())
    for name, faults in after.items():
        if new_faults := sorted(faults - before.get(name, usual_faults)):
            yield Violation(4, f"apt-get update now fails on {name}: {', '.join(new_faults)}")
