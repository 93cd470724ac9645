"""The installation on plain Debian within `pvegen plan` and `apply`, with nodes that answer from memory."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.scripted_ssh_support import (
    NO_ROUTE,
    Clock,
    compute_checksum,
    fail,
    join_lines,
    make_node,
    raises_message,
    succeed,
)
from helpers.scripted_workflow_support import Site

from pvegen.commands.workflow import workflow_message
from pvegen.commands.workflow.installation import Installation
from pvegen.remote import installer, run_message
from pvegen.remote.installer import Installer, ScriptResult
from pvegen.remote.installer import installation_message as message
from pvegen.remote.shell import OTHER_RUN
from pvegen.remote.ssh import LOST, CommandResult

Capture = pytest.CaptureFixture[str]
PLANS, REPEAT = Path("plans"), workflow_message("next_repeat")
PLAN = ("pvegen-plan code", "pvegen-next apply", "Install:", "", "\tall")


def end(status: int, *lines: str, error: str = "") -> CommandResult:
    return fail(error, status, join_lines("Welcome.", "pvegen-output", *lines))


@pytest.fixture(autouse=True)
def clock(monkeypatch: pytest.MonkeyPatch) -> Clock:
    return Clock(monkeypatch, installer)


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Site:
    (tmp_path / "dist").mkdir()
    (tmp_path / "dist/install_pve.sh").write_text("installer")
    return Site(tmp_path, monkeypatch)


def plan(site: Site, *answers: CommandResult) -> Installation:
    """Returns an installation on pve1 and pve2, whose first answer was their plan."""
    for ssh in site.nodes:
        ssh.answer("install", *answers)
    installation = Installation(site.deploy(), ["pve1", "pve2"])
    assert installation.plan() is None
    return installation


@pytest.mark.parametrize(
    ("markers", "actions"),
    [
        ({"next": "apply", "plan": "code", "rename": "old"}, ["apply --plan code --rename", "reboot", "confirm"]),
        ({"next": "apply"}, ["apply", "reboot", "confirm"]),
        ({"next": "reboot"}, ["reboot", "confirm"]),
        ({"next": "confirm"}, ["confirm"]),
    ],
)
def test_an_installation_continues_at_the_stage_that_is_due(markers: dict[str, str], actions: list[str]) -> None:
    node = make_node()
    node.ssh.answer("boot", succeed("first"))
    node.ssh.answer("install", end(0))
    assert Installer(node, b"installer").install(ScriptResult(markers=markers)) == 0
    calls, path = node.ssh.list_calls("install"), "/root/install_pve.sh"
    assert [" ".join(call.arguments) for call in calls] == [f"{path} {action} --node pve1" for action in actions]
    assert calls[0][:2] == (["uploads", "install"], {"checksums": f"{compute_checksum(b'installer')}  {path}"})


def test_the_confirmation_waits_for_a_later_boot(clock: Clock, capsys: Capture) -> None:
    node = make_node()
    node.ssh.answer("boot", succeed("first"), succeed("first"), fail(NO_ROUTE), succeed("second"))
    node.ssh.answer("install", end(LOST, "pvegen-trial 15", error="closed"), end(0, "d\udcf6ne\x1b ", error="noise"))
    assert Installer(node, b"").install(ScriptResult(markers={"next": "reboot"})) == 0 and clock.pauses == [5, 5]
    assert capsys.readouterr().out == join_lines(f"pve1  {message('reboots', minutes=15)}", "pve1  d\ufffdne\\x1b")


@pytest.mark.parametrize(("answer", "key"), [(succeed("first"), "not_rebooted"), (fail(NO_ROUTE), "unreachable")])
def test_the_wait_for_the_reboot_ends_after_35_minutes(clock: Clock, answer: CommandResult, key: str) -> None:
    node = make_node()
    node.ssh.answer("boot", succeed("first"), *[answer] * 8)
    node.ssh.answer("install", end(0, "pvegen-trial 15"))
    clock.sleep = lambda _: clock.pauses.append(300)  # type: ignore[method-assign]
    with raises_message(message(key, node="pve1", minutes=35)):
        Installer(node, b"").install(ScriptResult(markers={"next": "reboot"}))
    assert sum(clock.pauses) == 35 * 60


@pytest.mark.parametrize(
    ("due", "answer"), [("apply", end(1)), ("reboot", end(2)), ("reboot", end(1, "pvegen-trial 1"))]
)
def test_no_stage_follows_a_failed_one(due: str, answer: CommandResult) -> None:
    node = make_node()
    node.ssh.answer("boot", succeed("first"))
    node.ssh.answer("install", answer)
    assert Installer(node, b"").install(ScriptResult(markers={"next": due})) == answer.status
    assert len(node.ssh.list_calls("install")) == 1


def test_a_lost_stage_is_uploaded_and_tried_five_times(capsys: Capture) -> None:
    node = make_node()
    node.ssh.answer("boot", succeed("first"))
    node.ssh.answer("install", end(LOST, error="A\nB\nclos\udce9d"))
    assert Installer(node, b"installer").install(ScriptResult(markers={"next": "confirm"})) == LOST
    assert [call.programs[-1] for call in node.ssh.calls] == ["install", "boot", "put"] * 5
    assert node.ssh.list_uploads() == {"/root/install_pve.sh": b"installer"}
    assert capsys.readouterr().out == join_lines("pve1  clos\ufffdd", f"pve1  {message('reconnects')}") * 5
    node.ssh.answer("install", fail("", OTHER_RUN))
    with raises_message(run_message("other_run", node="pve1")):
        Installer(node, b"").plan()


def test_a_refusal_of_any_node_replaces_all_plans(site: Site, capsys: Capture) -> None:
    site.pve1.answer("install", fail("no shell", 1))
    site.pve2.answer("install", end(2, "nothing is due"))
    site.pve3.answer("install", end(2, *PLAN))
    outcome = Installation(site.deploy(), ["pve1", "pve2", "pve3"]).plan()
    assert outcome == (f"{workflow_message('failed_plan', nodes='pve1, pve2')} {REPEAT}", 1)
    assert capsys.readouterr().out == join_lines("pve1  no shell", "pve2  nothing is due")


def test_a_host_with_another_name_is_announced_and_needs_an_answer(site: Site, capsys: Capture) -> None:
    installation = plan(site, end(2, *PLAN, "pvegen-rename web"))
    plans = [join_lines(message("title", node=name), "  Install:", "", f"{' ' * 10}all") for name in ("pve1", "pve2")]
    renames = [message("renames", node=name, name="web") for name in ("pve1", "pve2")]
    assert capsys.readouterr().out == join_lines(*plans, message("rest_follows"), *renames)
    assert installation.refuse_renames() == (message("no_rename", node="pve1", name="web", command="pvegen apply"), 1)
    assert plan(site, end(2, *PLAN)).refuse_renames() is None
    assert site.pve1.calls[-1].arguments[1] == "plan" and site.pve1.calls[-2].stdin == b"installer"


def test_a_saved_plan_approves_the_same_installation_and_its_continuation(site: Site) -> None:
    refusal = (workflow_message("plans_refused", nodes="pve1, pve2", command="pvegen plan --plan plans"), 1)
    installation = plan(site, end(2, *PLAN))
    assert installation.compare_saved_plans(PLANS) == refusal
    assert installation.save_plans(PLANS) == (workflow_message("plan_saved", command="pvegen apply --plan plans"), 4)
    assert installation.compare_saved_plans(PLANS) is None and (PLANS / "pve1.install").read_text().endswith("# code\n")
    assert plan(site, end(2, "pvegen-plan other", *PLAN[1:])).compare_saved_plans(PLANS) == refusal
    begun = plan(site, end(2, "pvegen-next confirm"))
    assert begun.compare_saved_plans(PLANS) is None
    begun.save_plans(PLANS)
    assert (PLANS / "pve1.install").read_text().endswith("# begun\n")


@pytest.mark.parametrize(
    ("status", "folder", "outcome"),
    [
        (0, None, None),
        (0, PLANS, (message("plan_the_rest", command="pvegen plan --plan plans"), 4)),
        (2, None, (message("reboot_manually", node="pve1"), 4)),
        (1, None, (f"{message('failed', node='pve1')} {REPEAT}", 1)),
    ],
)
def test_the_next_node_follows_only_a_confirmed_one(
    site: Site, capsys: Capture, status: int, folder: Path | None, outcome: tuple[str, int] | None
) -> None:
    installation = plan(site, end(2, "pvegen-next confirm"), end(status), end(0, "Set a password."))
    site.pve2.answer("install", end(0), end(1, "Logins work."))
    assert installation.install(folder) == outcome and len(site.pve2.list_calls("install")) == (1 if status else 2)
    capsys.readouterr()
    installation.print_web_login_advice()
    assert capsys.readouterr().out == ("" if status else "pve1: Set a password.\n")
    assert site.pve1.calls[-1].arguments[1] == ("confirm" if status else "web-login")


def test_an_interruption_says_that_the_installation_continues(site: Site, capsys: Capture) -> None:
    installation = plan(site, end(2, *PLAN))
    site.pve1.answer("install", KeyboardInterrupt())
    with pytest.raises(KeyboardInterrupt):
        installation.install(None)
    assert capsys.readouterr().out.endswith(join_lines(message("continues", node="pve1")))
