"""Each rule of the seeded sites can fail, and the seeds reach every condition."""

from __future__ import annotations

from dataclasses import replace

import pytest
from sites import alarms, obstacles
from sites.rules import NodeState, Run, judge_end, judge_job, judge_members, judge_sources
from sites.spec import DIMENSIONS, generate_spec, parse_spec

from pvegen.shell.snippets import Messages

NEW = NodeState(missing=["time zone", "membership"])
HALF_DONE = NodeState({"/etc/localtime": "Tokyo"}, missing=["membership"])
MEMBER = NodeState({"/etc/localtime": "Tokyo"}, is_member=True, has_quorum=True, has_guest=True)
FROZEN = replace(MEMBER, has_quorum=False)
REFUSAL = Run(78, ["pve1"], {"pve1": NEW}, {"pve1": NEW}, causes=["filter.udp"])
SUCCESS = Run(0, ["pve1"], {"pve1": MEMBER}, {"pve1": MEMBER})
RUNS = {
    "success": (SUCCESS, []),
    "refusal": (REFUSAL, []),
    "success without effect": (replace(REFUSAL, status=0), [1]),
    "refusal without cause": (replace(REFUSAL, causes=[]), [1]),
    "false alarm": (replace(SUCCESS, false_alarms=["path.web"]), [1]),
    "stop after a change": (replace(REFUSAL, after={"pve1": HALF_DONE}), [1]),
    "stop on the new network": (replace(REFUSAL, after={"pve1": HALF_DONE}, is_cause_late=True), []),
    "stop after the join": (
        replace(REFUSAL, after={"pve1": replace(MEMBER, missing=["MTU"])}, is_cause_late=True),
        [1],
    ),
    "lost quorum": (replace(SUCCESS, after={"pve1": FROZEN}), [3]),
    "new cluster without quorum": (replace(REFUSAL, after={"pve1": FROZEN}), [3]),
    "no quorum to lose": (replace(SUCCESS, before={"pve1": FROZEN}, after={"pve1": FROZEN}), []),
    "brief interruption": (replace(SUCCESS, seconds_without_quorum={"pve1": 5}), []),
    "fenced": (replace(SUCCESS, seconds_without_quorum={"pve1": 70}), [3]),
    "lost guest": (replace(SUCCESS, after={"pve1": replace(MEMBER, has_guest=False)}), [3]),
}


@pytest.mark.parametrize(("run", "broken"), RUNS.values(), ids=RUNS)
def test_a_run_is_judged_by_its_effect(run: Run, broken: list[int]) -> None:
    assert [violation.rule for violation in (*judge_job(run), *judge_members(run))] == broken


@pytest.mark.parametrize(
    ("state", "unnamed", "dead_end", "broken"),
    [
        (MEMBER, [], "", []),
        (MEMBER, ["dns.dead"], "", [1]),
        (MEMBER, [], "no advice", [2]),
        (HALF_DONE, [], "", [2]),
        (FROZEN, [], "", [2]),
    ],
)
def test_a_set_up_must_end_with_a_working_site(
    state: NodeState, unnamed: list[str], dead_end: str, broken: list[int]
) -> None:
    assert [violation.rule for violation in judge_end({"pve1": state}, unnamed, dead_end)] == broken


@pytest.mark.not_quick
def test_causes_and_commands_come_only_from_the_output() -> None:
    [clone] = obstacles.list_obstacles(parse_spec("nodes.2 member.clone time.server"))
    cause = str(Messages().format_plain_message("join.copy", member="pve1"))
    advice = str(Messages().format_plain_message("join.copy_do", dir="/etc/ssh", unit="other"))
    assert obstacles.find_named_obstacles(cause, [clone]) == [clone]
    assert obstacles.find_named_obstacles(advice, [clone]) == []
    assert obstacles.find_advice(cause, clone) == []
    [instruction] = obstacles.find_advice(f"-- More. Enter: next page --    {advice}", clone)
    assert instruction["command"].endswith("systemctl restart other")


@pytest.mark.not_quick
def test_parts_of_two_messages_are_no_third_one() -> None:
    [dead_server] = obstacles.list_obstacles(parse_spec("dns.dead"))
    output = "DNS server 10.0.0.53 is in /etc/resolv.conf\nmember pve1 does not respond\n"
    assert obstacles.find_named_obstacles(output, [dead_server]) == []


@pytest.mark.not_quick
@pytest.mark.parametrize(
    "row",
    ["  FAILED  join          ", "  TO DO   join          ", "  also    join          ", "Warning: pve1, pve2: join: "],
)
def test_every_alarm_is_false_unless_the_site_explains_it(row: str) -> None:
    spec = parse_spec("nodes.2 member.clone")
    cause = str(Messages().format_plain_message("join.copy", member="pve1"))
    output = f"  pve1: edit /etc/hosts\n{row}{cause}\n{row}a message of no catalogue\n  ok      host, time\n"
    assert alarms.find_false_alarms(output, spec, obstacles.list_obstacles(spec)) == ["a message of no catalogue"]
    assert alarms.find_false_alarms(output, spec, []) == [cause, "a message of no catalogue"]


@pytest.mark.not_quick
def test_the_sites_name_only_existing_messages() -> None:
    keys = [key for obstacle in obstacles.OBSTACLES for key in (*obstacle.causes, *obstacle.effects)]
    keys += [key for remarks in alarms.TRUE_REMARKS.values() for key in remarks]
    assert [key for key in keys if obstacles.has_message("", key)] == []


def test_only_a_new_fault_of_apt_is_a_violation() -> None:
    before = {"pve1": {"enterprise", "debian"}}
    assert list(judge_sources(before, {"pve1": {"enterprise"}, "pve2": {"debian"}})) == []
    assert [violation.rule for violation in judge_sources(before, {"pve1": {"mirror"}, "pve2": {"mirror"}})] == [4, 4]


@pytest.mark.not_quick
def test_seeds_reach_every_condition_and_names_reproduce_their_sites() -> None:
    specs = [generate_spec(seed) for seed in range(500)]
    reached = {condition for spec in specs for condition in spec.conditions}
    assert reached == {f"{dimension}.{form}" for dimension, forms in DIMENSIONS.items() for form in forms}
    assert [parse_spec(str(spec)) for spec in specs] == specs


@pytest.mark.parametrize("name", ["dns.unknown", "nodes.1 filter.udp", "dns.dead dns.server"])
def test_an_impossible_site_is_rejected(name: str) -> None:
    with pytest.raises(ValueError, match=name.split()[-1]):
        parse_spec(name)
