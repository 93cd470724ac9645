"""Under --plan, no command changes an object unless the plan lists it."""

from __future__ import annotations

import functools
import subprocess

import pytest

from pvegen.shell.render import Renderer

CEPH = "ceph -c /etc/pve/ceph.conf osd"
CREATE_RULE = f"run {CEPH} crush rule create-replicated replicated_ssd default host ssd"
POOL = "change ceph object ceph-pool/a\ntitle t"
MOVE = f"{POOL}\nrun {CEPH} pool set a crush_rule replicated_ssd\n-device_class=\n+device_class=ssd"
NEW_POOL = f"{POOL}\nmark unknown\nmay-run {CEPH} pool set a crush_rule <RULE>\n+device_class=ssd"
USER = "change access object user/a\ntitle t"
NEW_USER = f"{USER}\nmark unknown\nrun pveum useradd a --email new\n+email=new"
UPDATE = f"{USER}\nrun pveum usermod a --email new\n-email=(hidden)\n+email=new\nbefore value 1"
OSD = "change ceph command pveceph\ntitle t\nrun pveceph osd create /dev/{0}\ndisk /dev/{0}: serial number {1}"


@functools.cache
def get_runtime() -> str:
    return Renderer().get_runtime("none").text


def run_shell(command: str, *arguments: str) -> str:
    script = f"{get_runtime()}\nset -u\nline_break='\n' step=site change_marks=''\n{command}\n"
    return subprocess.run(
        ["sh", "-s", "--", *arguments], input=script, capture_output=True, text=True, check=True
    ).stdout


def list_deviations(plan: str, pending: str) -> list[str]:
    """Returns the reason for each pending change that the plan does not cover."""
    output = run_shell('approved_plan=$1; compare_with_plan "$2"', f"{plan}\ncode X", pending)
    return [line.split()[1] for line in output.splitlines() if not line.startswith("#")]


@pytest.mark.parametrize(
    ("plan", "pending", "expected"),
    [
        pytest.param(MOVE, f"{MOVE}\n{CREATE_RULE}", ["different"], id="the rule was removed"),
        pytest.param(f"{MOVE}\n{CREATE_RULE}", MOVE, [], id="the rule was created"),
        pytest.param(MOVE, MOVE.replace("replicated_ssd", "other"), ["different"], id="another rule"),
        pytest.param(NEW_POOL, MOVE, [], id="a possible command"),
        pytest.param(NEW_POOL, f"{MOVE}\n{CREATE_RULE}", ["different"], id="unknown values allow no other command"),
        pytest.param(NEW_USER, UPDATE, ["different"], id="an update that is not listed"),
        pytest.param(f"{NEW_USER}\nmay-run pveum usermod a", UPDATE, [], id="an update that is listed"),
        pytest.param(UPDATE, UPDATE.replace("value 1", "value 2"), ["value"], id="a hidden value"),
        pytest.param(
            f"{OSD.format('a', 1)}\n\n{OSD.format('b', 2)}",
            f"{OSD.format('a', 2)}\n\n{OSD.format('b', 1)}",
            ["disk", "disk"],
            id="two disks have swapped their names",
        ),
    ],
)
def test_a_pending_change_needs_its_commands_values_and_disks_in_the_plan(
    plan: str, pending: str, expected: list[str]
) -> None:
    assert list_deviations(plan, pending) == expected


@pytest.mark.not_quick
@pytest.mark.parametrize(
    "change",
    ["""'' run what tool --password "$1" """, """"-token=$1$line_break+token=new" run what tool"""],
    ids=["in a command", "in a difference"],
)
def test_a_hidden_value_of_any_step_is_compared(change: str) -> None:
    plan, edited = (run_shell(f"format_change what how {change}", value) for value in ("hunter2", "hunter3"))
    assert "hunter" not in plan + edited
    assert list_deviations(plan, plan) == [] and list_deviations(plan, edited) == ["value"]
