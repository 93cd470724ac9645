"""`plan` saves the changes of a node, and `apply --plan` makes only those. A plan goes stale only for a reason."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator

import pytest
from helpers.apt_repository_support import put_empty_repository
from sandbox import Sandbox

from scripts import support
from scripts.conftest import Make
from scripts.plan_support import PLAN, apply_exactly, apply_plan, make_plan, parse_changes

pytestmark = pytest.mark.sandbox

ONE = support.ONE.format(target="pve-9").replace("example.org", "example.net")
OBJECTS = """
[time]
servers = ["10.0.0.1"]
[[group]]
name = "admins"
comment = "described"
[[user]]
name = "anna@pam"
comment = "Anna"
email = "anna@example.org"
"""


@pytest.fixture(scope="module")
def planned_node() -> Iterator[Sandbox]:
    """Yields a node with a saved plan. The tests that share it do not apply the plan."""
    with Sandbox("pve-9:iso", "pve1") as box:
        box.put(support.PLACE, support.build(ONE + OBJECTS)["pve1"])
        box.run("pveum groupadd admins --comment old").check()
        make_plan(box)
        yield box


def list_refusals(box: Sandbox, plan: str = PLAN, path: str = support.PLACE) -> list[str]:
    """Runs apply with the plan, asserts that it is refused without any change, and returns the failures."""
    before = support.take_snapshot(box), box.read("/etc/pve/user.cfg")
    refused = support.run(box, "apply", "--plan", plan, path=path).expect(78)
    assert (support.take_snapshot(box), box.read("/etc/pve/user.cfg")) == before
    return refused.failures


def add_to_step(box: Sandbox, step: str, lines: str) -> None:
    """Adds lines at the start of a step, as a site's own snippet would."""
    support.edit(box, (f"\nstep_{step}() {{\n", f"\nstep_{step}() {{\n{lines}\n"))


@pytest.mark.core
def test_the_same_state_produces_an_identical_plan_file(planned_node: Sandbox) -> None:
    planned_node.put("/root/other name.sh", planned_node.read(support.PLACE))
    done = support.run(planned_node, "plan", "again.plan", path="/root/other name.sh", cwd="/tmp", shell="bash-posix")
    plan = planned_node.read(PLAN)
    assert planned_node.read("/tmp/again.plan") == plan
    assert f"Its code: {plan.split()[-1]}\n" in done.expect(2).stdout and "apply --plan /tmp/again.plan" in done.stdout
    [hosts] = [change for change in parse_changes(plan) if change.name == "/etc/hosts"]
    assert hashlib.sha256(planned_node.read("/etc/hosts").encode()).hexdigest() not in plan
    assert "+10.0.0.251 pve1.example.net pve1" in hosts.lines
    assert "\nrun pveum groupmod admins --comment described\n-comment=old\n+comment=described\n" in plan


@pytest.mark.core
def test_an_edit_of_a_planned_file_is_refused(planned_node: Sandbox) -> None:
    hosts = planned_node.read("/etc/hosts")
    planned_node.put("/etc/hosts", hosts + "10.0.0.77 printer\n")
    try:
        assert list_refusals(planned_node) == ["plan: /etc/hosts has been modified since the plan was made"]
    finally:
        planned_node.put("/etc/hosts", hosts)


def test_an_edit_of_a_planned_object_is_refused(planned_node: Sandbox) -> None:
    planned_node.run("pveum groupmod admins --comment newer").check()
    try:
        [failure] = apply_plan(planned_node).expect(78).tap.failures()
        assert failure.yaml["diff"].split() == ["--comment=old", "+-comment=newer"]
    finally:
        planned_node.run("pveum groupmod admins --comment old").check()


def test_a_new_change_is_refused(planned_node: Sandbox) -> None:
    planned_node.run("systemctl stop cron").check()
    try:
        assert list_refusals(planned_node) == ["plan: this change is not in the plan: cron: start"]
    finally:
        planned_node.run("systemctl start cron").check()


def test_the_plan_of_another_script_is_refused(planned_node: Sandbox) -> None:
    planned_node.put("/root/new.sh", support.build(ONE + OBJECTS.replace('"Anna"', '"Anna K."'))["pve1"])
    script, user = list_refusals(planned_node, path="/root/new.sh")
    assert "different checksum" in script and "user/anna@pam" in user


def test_a_plan_from_a_windows_editor_is_accepted(planned_node: Sandbox) -> None:
    planned_node.put("/root/windows.plan", "\ufeff" + planned_node.read(PLAN).replace("\n", "\r\n") + "\r\n")
    assert (
        "all pending changes are in the plan"
        in support.run(planned_node, "check", "--plan", "/root/windows.plan").expect(2).stdout
    )


def test_a_damaged_plan_is_refused(planned_node: Sandbox) -> None:
    plan = planned_node.read(PLAN)
    for damaged in (plan.replace("Anna", "Anne").encode(), plan[:-30].encode(), plan.encode("utf-16"), b""):
        planned_node.put("/root/bad.plan", damaged)
        assert list_refusals(planned_node, "/root/bad.plan") == [
            "plan: /root/bad.plan is damaged, has been edited, or is not a plan"
        ]
    assert list_refusals(planned_node, "/root") == ["plan: cannot read the plan /root"]


def test_plan_overwrites_only_a_plan(planned_node: Sandbox) -> None:
    script = planned_node.read(support.PLACE)
    assert "is not a plan" in support.run(planned_node, "plan", support.PLACE).expect(78).stdout
    assert planned_node.read(support.PLACE) == script
    assert "Cannot write the plan" in support.run(planned_node, "plan", "/no/such/file").expect(78).stdout
    for words in (
        ["plan"],
        ["plan", "--text"],
        ["apply", "--plan"],
        ["verify", "--plan", PLAN],
        ["rollback", "--plan", PLAN],
    ):
        assert support.run(planned_node, *words, tap=False).status == 64, words


def test_a_plan_survives_other_edits_finished_changes_and_a_reboot(make: Make) -> None:
    box = make(ONE + OBJECTS, system="pve-9:iso")
    box.run("pveum useradd anna@pam; systemctl disable chrony").check()
    make_plan(box)
    box.put("/etc/motd", "unrelated\n")
    box.run("pveum groupadd others; pveum usermod anna@pam --comment Anna").check()
    apply_plan(box, "--only", "names").expect(0)
    box.reboot()
    apply_plan(box).expect(0)
    support.assert_converged(box)


@pytest.mark.weekly
def test_a_run_that_is_killed_after_each_change_continues_with_its_plan(make: Make) -> None:
    box = make(support.P11 + '[ssh]\nroot_login = "prohibit-password"\n')
    support.edit(box, ("\nchanged() {\n", '\nchanged() {\n    kill -KILL "$$"\n'))
    count = len(parse_changes(make_plan(box)))
    statuses = []
    while len(statuses) <= count and statuses[-1:] in ([], [137]):
        support.wait_for_lock_release(box)
        statuses.append(apply_plan(box, tap=False).status)
    assert statuses[-1] == 0 and len(statuses) > 8, statuses


def test_a_change_that_turns_up_during_the_run_is_not_made(make: Make) -> None:
    box = make(ONE)
    add_to_step(box, "time", """[ "$phase $call" != 'want apply' ] || echo '10.0.0.77 printer' >>/etc/hosts""")
    make_plan(box)
    hosts = box.read("/etc/hosts")
    assert apply_plan(box).expect(1).failures == ["/etc/hosts has been modified since the plan was made"]
    assert box.read("/etc/hosts") == hosts + "10.0.0.77 printer\n"


def test_changes_made_by_site_snippets_are_bound_to_the_plan(make: Make) -> None:
    box = make(ONE)
    step = """
    if [ "$phase" = want ] && [ ! -e /srv/first ]; then irreversible differs first create '' run first touch /srv/first; fi
    if [ "$phase $call" = 'want apply' ]; then run second touch /srv/second; fi"""
    add_to_step(box, "time", step)
    assert "\nmark irreversible\nrun touch /srv/first\n" in make_plan(box)
    [failure] = apply_plan(box).expect(1).failures
    assert failure.endswith("touch /srv/second") and box.exists("/srv/first") and not box.exists("/srv/second")


def test_the_hosts_file_is_planned_for_the_new_address(make: Make) -> None:
    box = make(ONE.replace("10.0.0.251", "10.0.0.99"), system="pve-9:iso")
    assert re.search(r"\n-10\.0\.0\.251\s+pve1", make_plan(box))
    apply_exactly(box)


@pytest.mark.weekly
@pytest.mark.needs("gpg")
def test_a_file_that_changes_twice_is_planned_in_order(make: Make) -> None:
    sources = "deb http://10.0.0.9/debian trixie main\ndeb http://10.0.0.9/debian-security trixie-security main\n"
    tables = '[packages]\nsystem = "file:///media/main"\nsecurity = "file:///media/security"\n'
    box = make(ONE + tables, files={"/etc/apt/sources.list": sources})
    put_empty_repository(box, "/media/main")
    put_empty_repository(box, "/media/security", "trixie-security")
    changes = parse_changes(make_plan(box, "--only", "packages"))
    first, second = (change.lines for change in changes if change.name == "/etc/apt/sources.list")
    assert first[2].removeprefix("after ") == second[1].removeprefix("before ")
    apply_exactly(box, "--only", "packages")


def test_a_plan_shows_the_changed_lines_of_the_firewall(make: Make) -> None:
    firewall = '[firewall]\nenable = false\nmanagement = ["10.0.0.0/24"]\nallow = ["{}/tcp"]\n'
    box = make(ONE + firewall.format(9100), system="pve-9:iso")
    support.apply(box, "--only", "firewall").expect(0)
    box.put(support.PLACE, support.build(ONE + firewall.format(9200))["pve1"])
    assert "\n-[group pvegen-allow] IN ACCEPT -p tcp -dport 9100\n" in make_plan(box, "--only", "firewall")
    apply_exactly(box, "--only", "firewall")
    assert re.findall(r"-dport (\d+)", box.read("/etc/pve/firewall/cluster.fw")) == ["9200"]


def test_the_old_url_of_a_webhook_is_hidden_but_compared(make: Make) -> None:
    hook = '[[notifications.webhook]]\nname = "chat"\nmethod = "post"\nurl = "https://chat.example.org/new"\n'
    box = make(ONE + hook, system="pve-9:iso")
    path = "/cluster/notifications/endpoints/webhook"
    box.run(f"pvesh create {path} --name chat --method post --url https://chat.example.org/hunter2").check()
    plan = make_plan(box, "--only", "notifications")
    assert "hunter2" not in plan and "\n+url=https://chat.example.org/new\n" in plan
    box.run(f"pvesh set {path}/chat --url https://chat.example.org/hunter3").check()
    assert "hunter3" not in apply_plan(box, "--only", "notifications").expect(78).stdout


def test_all_values_are_planned_while_the_old_ones_are_unknown(make: Make) -> None:
    """pmxcfs is stopped when the plan is made, so the user seems to be new."""
    box = make(ONE + OBJECTS, system="pve-9:iso")
    box.run("pveum useradd anna@pam --comment old && systemctl stop pve-cluster").check()
    [user] = [change for change in parse_changes(make_plan(box)) if change.name == "user/anna@pam"]
    assert {"mark unknown", "+comment=Anna", "+email=anna@example.org"} <= set(user.lines)
    apply_plan(box).expect(0)
    assert ":anna@example.org:Anna:" in box.read("/etc/pve/user.cfg")
