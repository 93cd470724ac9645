"""Which nodes all_nodes.sh takes into the cluster. The workstation must decide the same in the same situations."""

from __future__ import annotations

import contextlib
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

import pytest
from helpers.all_nodes_console import BUNDLE, Console
from helpers.scripted_ssh_support import format_members, greet, make_cluster, succeed

from pvegen.messages.errors import UserError
from pvegen.remote.session import Session

pytestmark = pytest.mark.not_quick

# /srv/NODE.state has the node's greeting, and /srv/NODE.identity its machine ID.
OUTSIDE = """
greet_outside_node() { echo "login $1 $2" >>/srv/events; cat "/srv/$1.state"; }
identity_program='echo "pvegen-identity $(cat "/srv/$NODE.identity" 2>/dev/null || echo "$NODE")"'
run_outside_ssh() { ssh -o "HostKeyAlias=$1" "$2"; }
admit_key() { echo "admit $1 on $2" >>/srv/events; admitting_member=$2; }
revoke_admitted_key() { if [ -n "$admitting_member" ]; then echo revoke >>/srv/events; fi; admitting_member=''; }
"""
JOIN = "cp /srv/formed /etc/pve/.members\n"
CHANGE_SCRIPT = """
: <<END
    step 1 0 pve2 'pve2 is a member' join pve2 pve1
END
if grep -q pve2 /etc/pve/.members; then exit "$(cat /srv/status-after-join)"; fi
echo '  DUE    1  pve2     pve2 is a member'
exit 2
"""


@pytest.fixture
def console(tmp_path: Path) -> Console:
    """Returns the only member of a cluster. The script of pve2 makes that node a member too."""
    console = Console(tmp_path)
    console.write("/srv/formed", console.read("/etc/pve/.members"))
    console.write("/srv/pve2.state", "pve2.example.org\npvegen-node 0 new\n")
    console.write("/srv/pve2.apply", JOIN)
    console.write("/etc/pve/corosync.conf")
    console.get_path("/etc/pve/nodes").mkdir()
    console.set_members("pve1")
    return console


@pytest.fixture
def fresh(console: Console) -> Console:
    """Returns the first node of a site without a cluster."""
    console.write("/srv/created", console.read("/etc/pve/.members"))
    console.write(
        "/srv/pve1.apply",
        'echo "no members: $PVEGEN_NO_MEMBERS${PVEGEN_RUN:-}" >>/srv/events\n'
        "grep -q pve2 /etc/pve/.members || cp /srv/created /etc/pve/.members\n",
    )
    console.write("/etc/pve/.members", '{"nodename": "pve1", "version": 0}')
    console.get_path("/etc/pve/corosync.conf").unlink()
    return console


def test_the_first_node_creates_the_cluster_and_then_the_other_joins(fresh: Console) -> None:
    assert fresh.call("apply", OUTSIDE).status == 0
    events = [event for event in fresh.list_events() if not event.endswith((" plan", " check", "question"))]
    assert events[:6] == [
        "login pve2 no",
        "no members: yes",
        "pve1 apply",
        "admit pve2 on pve1",
        "pve2 apply",
        "revoke",
    ]
    assert events[6:9] == ["no members: ", "pve1 apply", "pve2 apply"], "what had to wait is applied"


@pytest.mark.parametrize("selection", ["", "--node pve1"])
@pytest.mark.parametrize(
    "greeting",
    ["pve2\npvegen-node 0 member", "pve2\npvegen-node 0 ", "pve7\npvegen-node 0 new", "pve2\nThis account is not available.", None],
)  # fmt: skip
def test_no_cluster_is_created_unless_every_node_is_seen_outside_one(
    fresh: Console, selection: str, greeting: str | None
) -> None:
    fresh.get_path("/srv/pve2.state").unlink()
    if greeting is not None:
        fresh.write("/srv/pve2.state", f"{greeting}\n")
    assert fresh.call(f"apply {selection}", OUTSIDE).status == 1
    assert fresh.list_events() == ["login pve2 no"]


@pytest.mark.parametrize(
    ("path", "text"),
    [("/srv/pve2.plan", "exit 78"), ("/srv/pve2.identity", "pve1")],
    ids=["refused plan", "refused before the scripts are copied"],
)
def test_a_refused_first_run_reports_the_package_data_of_every_reached_node(
    fresh: Console, path: str, text: str
) -> None:
    fresh.write(path, text)
    assert fresh.call("apply", OUTSIDE).status == 1 and not fresh.list_events("apply")
    assert {"pve1.packages", "pve2.packages"} <= set(fresh.list_report())


def test_a_failed_login_is_not_taken_for_an_existing_cluster(fresh: Console) -> None:
    fresh.write("/srv/pve2.state", "Permission denied.\n")
    output = fresh.call("apply", OUTSIDE).output
    assert "pve2: Permission denied." in output
    assert "When they accept a login" in output
    assert "--replaced" not in output


def test_the_refusal_of_a_second_cluster_does_not_advise_the_script_that_creates_it(fresh: Console) -> None:
    fresh.write("/srv/pve2.state", "pve2\npvegen-node 0 member\n")
    output = fresh.call("apply", OUTSIDE).output
    assert "--replaced pve1" in output and "sh pve1.sh" not in output


def test_an_interruption_during_a_login_is_reported(fresh: Console) -> None:
    """The output of that function is redirected when the trap runs."""
    result = fresh.call("apply", OUTSIDE + "greet_outside_node() { kill -s TERM $$; }")
    assert result.status == 143 and "Interrupted." in result.stdout


class Situation(NamedTuple):
    """The states of pve1 and pve2 as greet.sh names them, the machine ID of pve2, and an offline member."""

    first: str
    second: str
    identity: str = "pve2"
    offline: str = ""


def is_joined_from_workstation(situation: Situation) -> bool:
    cluster = make_cluster()
    cluster = replace(cluster, nodes=cluster.nodes[:2])
    members = format_members(situation.offline).removeprefix("members ")
    membership = f"pvegen-cluster\ntotem {{\ncluster_name: mypve\n}}\npvegen-members\n{members}\npvegen-folders\n"
    for node, state, identity in zip(cluster.nodes, situation, ("pve1", situation.identity), strict=False):
        node.ssh.answer("greet", greet(state))
        node.ssh.answer("identity", succeed(f"pvegen-identity {identity}\n"))
        node.ssh.answer("members", succeed(membership))
    with contextlib.suppress(UserError):
        Session(cluster, cluster.nodes, "apply", (), ask_password=str).run(1)
    return bool(cluster.nodes[1].ssh.list_script_runs())


@pytest.mark.parametrize(
    ("situation", "joins"),
    [
        (Situation("new", "new"), True),
        (Situation("new", "standalone"), True),
        (Situation("new", "member"), False),
        (Situation("new", "new", identity="pve1"), False),
        (Situation("member", "new"), True),
        (Situation("member", "new", identity="pve1"), False),
        (Situation("member", "new", offline="pve3"), False),
    ],
    ids=str,
)
def test_the_console_and_the_workstation_join_the_same_nodes(
    situation: Situation, joins: bool, request: pytest.FixtureRequest
) -> None:
    console = request.getfixturevalue("fresh" if situation.first == "new" else "console")
    if situation.offline:
        console.set_members("pve1", offline=situation.offline)
    console.write("/srv/pve2.state", f"pve2\npvegen-node 0 {situation.second}\n")
    console.write("/srv/pve2.identity", situation.identity)
    console.call("apply", OUTSIDE)
    assert ("pve2 apply" in console.list_events()) == is_joined_from_workstation(situation) == joins
    assert joins or situation.offline or console.list_events("apply") == []


def test_a_failed_query_of_an_identity_changes_nothing(console: Console) -> None:
    result = console.call("apply", f"{OUTSIDE}identity_program='echo broken >&2; exit 1'")
    assert result.status == 1 and "broken" in result.output and console.list_events("apply") == []


@pytest.mark.parametrize("command", ["verify", "apply --only files"])
def test_other_commands_create_no_cluster(fresh: Console, command: str) -> None:
    assert fresh.call(command, OUTSIDE).status == 1 and fresh.list_events() == []


@pytest.mark.parametrize(
    "setup",
    [
        "rm /srv/pve2.state",
        "joins_by_api=yes",
        "first_node=pve2",
        "mkdir /etc/pve/nodes/pve2; touch /etc/pve/nodes/pve2/pve-ssl.pem",
    ],
)
def test_a_node_that_cannot_join_from_here_is_named_and_the_members_are_applied(console: Console, setup: str) -> None:
    result = console.call("apply", OUTSIDE + setup)
    assert result.status == 4 and "sh pve2.sh apply --ask" in result.output
    assert console.list_events("apply") == ["pve1 apply"]


def test_a_new_node_that_may_lose_its_address_is_left_to_its_console(console: Console) -> None:
    console.write("/srv/pve2.plan", "changes='change bridge network interfaces'")
    result = console.call("apply", OUTSIDE)
    assert result.status == 4 and "pve2.sh apply --ask" in result.output
    assert console.list_events("apply") == ["pve1 apply"]


def test_without_a_terminal_ssh_asks_nothing(console: Console) -> None:
    assert console.call("apply --yes", OUTSIDE + "has_terminal() { false; }").status == 0
    assert console.list_events("login") == ["login pve2 yes"]


def test_described_keys_need_no_temporary_one(console: Console) -> None:
    assert console.call("apply", OUTSIDE + "admits_keys=''").status == 0
    assert console.list_events("admit") == []


def test_a_failed_join_revokes_the_key(console: Console) -> None:
    console.write("/srv/pve2.apply", "status=1")
    assert console.call("apply", OUTSIDE).status == 1
    assert console.list_events()[-3:] == ["admit pve2 on pve1", "pve2 apply", "revoke"]


def test_a_new_member_must_accept_a_login_that_is_not_shared(console: Console) -> None:
    result = console.call("apply", OUTSIDE + "log_in() { echo refused >&2; return 255; }")
    assert result.status == 1 and "a new login has failed" in result.output


@pytest.mark.parametrize(("status_after_join", "status"), [(0, 0), (2, 4)])
def test_change_sh_holds_up_no_join_but_its_later_steps_are_named(
    console: Console, status_after_join: int, status: int
) -> None:
    console.write(f"{BUNDLE}/change.sh", CHANGE_SCRIPT)
    console.write(f"{BUNDLE}/CHANGE.md")
    console.write("/srv/status-after-join", str(status_after_join))
    assert console.call("apply", OUTSIDE).status == status
    assert "pve2 apply" in console.list_events() and console.get_path("/root/change.sh").exists()


def test_any_other_step_of_change_sh_comes_before_the_join(console: Console) -> None:
    console.write(f"{BUNDLE}/change.sh", CHANGE_SCRIPT.replace("join pve2", "clean pve2"))
    console.write(f"{BUNDLE}/CHANGE.md")
    assert console.call("apply", OUTSIDE).status == 4 and console.list_events() == []


def test_a_node_without_a_reviewed_plan_does_not_join(console: Console) -> None:
    console.call("plan --node pve1", OUTSIDE)
    assert console.call("apply --plan /mnt/usb/office.report", OUTSIDE).status == 4
    assert console.list_events("pve2") == []
