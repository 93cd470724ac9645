"""The engine marks the changes in tests/fixtures/plans, and every reader follows those marks."""

from __future__ import annotations

import json
import random
import re
from pathlib import Path

import pytest
from helpers.all_nodes_support import run_all_nodes
from helpers.awk_support import AWKS
from helpers.runtime_support import mock_output, run_runtime
from helpers.saved_plan_support import build_plan
from helpers.workstation import ROOT

from pvegen import __version__
from pvegen.node_output.plans.effects import count_irreversible_removals
from pvegen.node_output.plans.parser import SavedPlan, parse_plan
from pvegen.node_output.plans.reports import format_plans_as_json, format_plans_as_text
from pvegen.node_output.plans.sections import list_decisions
from pvegen.node_output.plans.summary import summarize_plans
from pvegen.remote.remaining_access import LOGIN_STEPS
from pvegen.shell.snippets import Messages
from pvegen.shell.steps import load_step_metadata

# For each file: the console's section, and the workstation's categories.
DISPLAYS = {
    "routine": ("routine", []),
    "reboot": ("reboots", ["reboot"]),
    "interruption": ("interruptions", ["interrupts"]),
    "access": ("access", ["access"]),
    "removal": ("removals", ["removes"]),
    "irreversible-removal": ("removals", ["irreversible"]),
    "irreversible": ("irreversible", ["irreversible"]),
}
FILES = {
    path.stem: re.split(r"\n\n(?=change )", path.read_text().rstrip("\n"))
    for path in sorted((ROOT / "tests/fixtures/plans").iterdir())
}
CHANGES = [change for changes in FILES.values() for change in changes]
ENGINE_MARKS = r"(removes|interrupts|needs-reboot|changes-access|changes-logins|can-lock-out|needs-console)"


def unmark(text: str) -> str:
    return re.sub(rf"\nmark {ENGINE_MARKS}.*", "", text)


def mark(text: str, awk: str = AWKS[0]) -> str:
    return run_runtime(f"{mock_output('print_changes', text)}print_changes | mark_changes", awk=awk)


def make_plan(*changes: str, version: str = __version__) -> SavedPlan:
    return parse_plan("plan", build_plan("pve1", *changes, version=version))


def list_categories(plan: SavedPlan) -> list[str]:
    return [category for category, _ in list_decisions(summarize_plans([plan], None))]


@pytest.mark.parametrize("awk", AWKS)
def test_the_engine_marks_each_change_whatever_precedes_it(awk: str) -> None:
    changes = CHANGES + random.Random(1).choices(CHANGES, k=200)
    text = "".join(f"\n{change}\n" for change in changes) + "\n"
    assert mark(unmark(text), awk) == text


@pytest.mark.parametrize("name", FILES)
def test_the_workstation_lists_each_change_by_its_marks(name: str) -> None:
    for change in FILES[name]:
        plan = make_plan(change)
        summary = summarize_plans([plan], None)
        assert list_categories(plan) == DISPLAYS[name][1], change
        assert count_irreversible_removals([plan]) == (name == "irreversible-removal")
        assert not re.search(rf"# .*({ENGINE_MARKS}|on-trial)", format_plans_as_text(summary))
        [reported] = json.loads(format_plans_as_json(summary))["changes"]
        assert reported["marks"] == re.findall(r"\nmark (\S+)", change)


@pytest.mark.parametrize("name", FILES)
def test_the_console_lists_each_change_by_its_marks(name: str, tmp_path: Path) -> None:
    files = {"plan": make_plan(*FILES[name]).content.decode()}
    commands = "format_plans routine plan; echo ==; format_plans decisions plan; count_irreversible_removals plan"
    output = run_all_nodes(tmp_path, commands, files).stdout
    assert re.findall(r"(?m)^(\S.*):$", output) == [Messages().format_plain_message(f"console.{DISPLAYS[name][0]}")]
    assert output.startswith("==") == (name != "routine"), "only routine changes can be skipped"
    assert int(output.split()[-1]) == (len(FILES[name]) if name == "irreversible-removal" else 0)
    assert not re.search(rf"\(({ENGINE_MARKS}|on-trial)", output)


def test_a_change_in_another_section_still_shows_its_interruption(tmp_path: Path) -> None:
    plan = make_plan(mark("change web unit pveproxy\nrun systemctl restart pveproxy"))
    assert list_categories(plan) == ["interrupts", "access"]
    output = run_all_nodes(tmp_path, "print_plans plan", {"plan": plan.content.decode()}).stdout
    assert f"pveproxy ({Messages().format_plain_message('console.interrupts')})" in output


@pytest.mark.not_quick
def test_all_nodes_stops_and_pauses_by_the_marks(tmp_path: Path) -> None:
    commands = f"""
        apply_node() {{ printf '%s ' "$1"; echo '    ok 1 - changed: a' >"$1.output"; }}
        has_terminal() {{ true; }}
        print_wrapped() {{ true; }}
        ask_yes() {{ printf 'pause '; }}
        supply_waiting_nodes() {{ true; }}
        get_reached_address() {{ echo 10.0.0.252; }}
        yes='' exposed_nodes=''
        here=pve3 # the console belongs to neither of the planned nodes
        for number in $(seq {len(CHANGES)}); do
            tee pve1.plan <"$number" >pve2.plan
            find_console_node
            apply_plans # a further round must pause again
            echo
        done
    """
    done = run_all_nodes(tmp_path, commands, {str(number): change for number, change in enumerate(CHANGES, 1)})
    for change, events in zip(CHANGES, done.stdout.splitlines(), strict=True):
        driven = "pve1 pause pve2 " if "\nmark can-lock-out" in change else "pve1 pve2 "
        assert events == ("" if "\nmark needs-console" in change else driven), change


def test_only_a_plan_of_an_earlier_release_is_guessed_at(tmp_path: Path) -> None:
    changes = [unmark(change) for name in ("removal", "interruption", "reboot") for change in FILES[name][:2]]
    assert list_categories(make_plan(*changes, version="0.10.0")) == ["removes", "interrupts", "reboot"]
    assert list_categories(make_plan(*changes)) == []
    done = run_all_nodes(tmp_path, "format_plans decisions plan", {"plan": make_plan(*changes).content.decode()})
    assert len(done.stdout.strip().splitlines()) == 1


@pytest.mark.parametrize(
    ("added", "is_covered"),
    [
        *((name, True) for name in ("interrupts cron", "can-lock-out", "on-trial", "of-a-later-release")),
        *((name, False) for name in ("irreversible", "grants-access", "stops-guest")),
    ],
)
def test_only_three_marks_need_a_new_approval(added: str, is_covered: bool, tmp_path: Path) -> None:
    change = "change files unit cron\nrun true"
    old, new = make_plan(f"{change}\nmark needs-reboot"), make_plan(f"{change}\nmark {added}")
    (tmp_path / "old").write_bytes(old.content)
    (tmp_path / "new").write_bytes(new.content)
    commands = f"""
        cd {tmp_path}
        is_plan_covered new old || echo asks
        approved_plan=$(cat old)
        [ -z "$(compare_with_plan '{change}\nmark {added}')" ] || echo refuses
    """
    assert run_runtime(commands).split() == ([] if is_covered else ["asks", "refuses"])
    assert new.is_covered_by(old) == is_covered


@pytest.mark.parametrize(
    ("approved", "is_covered"),
    [("mark unknown\nafter 1", True), ("mark unknown\nafter 2", False), ("before 0\nafter 1", False)],
)
def test_a_file_whose_state_has_become_known_needs_no_new_approval(
    approved: str, is_covered: bool, tmp_path: Path
) -> None:
    change = "change files file /etc/site.key\nmark conditional"
    old, new = make_plan(f"{change}\n{approved}"), make_plan(f"{change}\nbefore none\nafter 1")
    (tmp_path / "old").write_bytes(old.content)
    (tmp_path / "new").write_bytes(new.content)
    assert run_runtime(f"is_plan_covered {tmp_path}/new {tmp_path}/old || echo asks") == (
        "" if is_covered else "asks\n"
    )
    assert new.is_covered_by(old) == is_covered


def test_plans_and_receipts_agree_on_the_steps_that_change_logins() -> None:
    plan = make_plan(mark("\n".join(f"change {step} command true" for step in load_step_metadata())))
    assert {change.step for change in plan.changes if "changes-logins" in change.marks} == LOGIN_STEPS
