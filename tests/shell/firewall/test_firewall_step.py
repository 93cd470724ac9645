"""The findings and the plans of the firewall step."""

from __future__ import annotations

import re
import shlex
from pathlib import Path

import pytest
from helpers.firewall_node_support import CLUSTER_FW, DISABLED, ENABLED, HOST_FW, TRIAL, make_member, run_on_member
from helpers.messages import has_failure, has_script_message
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick

OWN_OPTION = "want_firewall_lines '@file node/pve1' '[OPTIONS]' 'tcpflags: 1'"
DROP_SSH = "want_firewall_lines '[RULES]' 'IN DROP -p tcp -dport 22'"
NOT_MAKER = "maker=pve2 makes=''"


@pytest.fixture
def shell(tmp_path: Path) -> ShellRunner:
    return make_member(tmp_path)


@pytest.mark.parametrize(
    ("cluster", "host", "commands", "fault"),
    [
        (ENABLED, "", "want_firewall_lines; want_firewall 1", ""),
        (DISABLED, DISABLED, "want_firewall 0", ""),
        (ENABLED, "", "want_firewall 0", "enabled"),
        (DISABLED, "", "want_firewall 1", "disabled"),
        (DISABLED, "", "want_firewall 1 unless-off", "disabled"),
        (ENABLED, "", "want_let_in 10.0.5.0/24; want_firewall 1", "differs"),
        (ENABLED + "policy_in: ACCEPT\n", "", "want_firewall 1", "accepts"),
        (ENABLED + "policy_in: ACCEPT\n", "", "want_firewall_lines [OPTIONS] 'policy_in: ACCEPT'; want_firewall 1", ""),
        (ENABLED, DISABLED, "want_firewall 1", "host_off"),
        (ENABLED, "", "has_loaded_rules() { actual=; false; }; want_firewall_lines; want_firewall 1", "in_effect"),
        (DISABLED, "", "has_loaded_rules() { actual=; false; }; want_firewall_lines; want_firewall 0", ""),
    ],
)
def test_verify_names_the_fault(shell: ShellRunner, cluster: str, host: str, commands: str, fault: str) -> None:
    shell.write(CLUSTER_FW, cluster)
    shell.write(HOST_FW, host)
    result = run_on_member(shell, f"call=verify; record_firewall_objects() {{ exit 9; }}; {commands}")
    assert (result.status, re.findall(r"# id: firewall\.(\w+)", result.output)) == (bool(fault), fault.split())
    assert shell.read(CLUSTER_FW) == cluster


@pytest.mark.parametrize(("file", "status"), [("pending", 1), ("reverting", 1), ("kept", 0)])
def test_a_change_on_trial_refuses_the_next_run(shell: ShellRunner, file: str, status: int) -> None:
    shell.write(f"{TRIAL}/{file}")
    result = run_on_member(shell, "phase=need; want_firewall 0")
    assert result.status == status == has_failure(result.output, "firewall.on_trial")


@pytest.mark.parametrize(
    ("record", "setup", "status", "message"),
    [
        ("undescribed", "call=verify", 1, "exclusive.undescribed"),
        ("undescribed", NOT_MAKER, 0, "exclusive.of_other"),
        ("undescribed", "call=check", 0, "exclusive.remove"),
        ("undescribed", "log_firewall_removal() { exit 9; }", 0, "exclusive.remove"),
        ("undescribed", "is_removing=1", 0, ""),
        ("undescribed", "defer_for_upgrade() { true; }", 0, ""),
        ("used", "call=verify", 1, "firewall.used"),
        ("used", "", 0, "firewall.used"),
        ("used", NOT_MAKER, 0, ""),
        ("overrides", "call=verify", 1, "firewall.overrides"),
        ("overrides", "", 0, "firewall.precedes"),
        ("precedes", "call=verify", 0, "firewall.precedes"),
        ("precedes", "", 0, ""),
        ("extra", "call=verify", 0, "firewall.others"),
        ("foreign-comment", "", 0, "thing.foreign_value"),
        ("foreign-comment", "call=verify", 0, ""),
        ("foreign-comment", NOT_MAKER, 0, ""),
    ],
)
def test_an_undescribed_object_fails_only_verify(
    shell: ShellRunner, record: str, setup: str, status: int, message: str
) -> None:
    state = f"is_removing='' firewall_records='{record} firewall/alias/old'; note_blocked_removal() {{ :; }}"
    result = run_on_member(shell, f"{state}\n{setup}\nreport_firewall_findings")
    assert result.status == status
    assert has_script_message(result.output, message) if message else result.output == ""


@pytest.mark.parametrize(
    ("cluster", "commands", "message", "changes"),
    [
        (DISABLED, "want_firewall 1", "firewall.to_try", 1),
        (DISABLED, "want_firewall 1 unless-off", "firewall.left", 0),
        (ENABLED, "want_firewall 0", "firewall.to_write", 1),
        (ENABLED, f"first_output=''; {DROP_SSH}; want_firewall 1", "firewall.to_try_rules", 1),
        (ENABLED, f"{NOT_MAKER}; {DROP_SSH}; want_firewall 1", "thing.of_other", 0),
        (DISABLED, f"{NOT_MAKER}; {OWN_OPTION}; want_firewall 0", "firewall.to_write", 1),
        (DISABLED, f"{NOT_MAKER}; is_member() {{ false; }}; {OWN_OPTION}; want_firewall 0", "thing.after_join", 0),
        (DISABLED, f"defer_for_upgrade() {{ true; }}; {OWN_OPTION}; want_firewall 0", "", 0),
    ],
)
def test_check_lists_the_changes_of_this_node(
    shell: ShellRunner, cluster: str, commands: str, message: str, changes: int
) -> None:
    shell.write(CLUSTER_FW, cluster)
    result = run_on_member(shell, f'call=check; {commands}; show; exit "$changes"')
    assert (result.status, shell.read(CLUSTER_FW), shell.list_calls("pve-firewall")) == (changes, cluster, [])
    assert has_script_message(result.output, message) if message else result.output == ""


def test_a_node_does_not_change_its_own_file_without_quorum(shell: ShellRunner) -> None:
    shell.get_path("/etc/pve/local").unlink()
    result = run_on_member(shell, f"{OWN_OPTION}; want_firewall 0")
    assert (result.status, shell.read(HOST_FW)) == (1, None)
    assert has_script_message(result.output, "thing.no_quorum")


@pytest.mark.parametrize(
    ("is_planning", "lines", "is_planned"),
    [("yes", OWN_OPTION, True), ("yes", DROP_SSH, False), ("", OWN_OPTION, False)],
)
def test_a_joining_node_plans_only_its_own_file(
    shell: ShellRunner, is_planning: str, lines: str, is_planned: bool
) -> None:
    result = run_on_member(
        shell, f"is_planning={is_planning}; conditionally() {{ echo planned; }}; {lines}; plan_own_firewall"
    )
    assert result.output == "planned\n" * is_planned


@pytest.mark.parametrize(
    ("records", "command", "marks"),
    [
        ("grants old", "describe_log_firewall_removal old", ["grants-access"]),
        ("grants other", "describe_log_firewall_removal old", []),
        ("risky", "describe_change_firewall", ["on-trial"]),
        ("risky", "new_enable=0; describe_change_firewall", []),
        ("", "is_cluster_state_unknown() { true; }; describe_change_firewall", ["unknown"]),
    ],
)
def test_a_plan_marks_the_risks(shell: ShellRunner, records: str, command: str, marks: list[str]) -> None:
    setup = "print_change_difference() { :; }; is_cluster_state_unknown() { false; }"
    result = run_on_member(shell, f"{setup}; enabled=1 firewall_records={shlex.quote(records)}; {command}")
    assert re.findall(r"(?m)^mark (.*)", result.stdout) == marks


@pytest.mark.parametrize(("is_older", "is_recorded"), [("false", True), ("true", False)])
def test_apply_records_its_objects_unless_the_script_is_older(
    shell: ShellRunner, is_older: str, is_recorded: bool
) -> None:
    setup = f'stays_older() {{ {is_older}; }}; save_described_record() {{ echo "$1" >/root/record; }}'
    assert run_on_member(shell, f"{setup}; {DROP_SSH}; want_firewall 0").status == 0
    assert (shell.read("/root/record") is not None) == is_recorded


@pytest.mark.parametrize(("name", "status"), [("described", 7), ("foreign", 0)])
def test_only_the_removal_of_a_once_described_object_is_recorded(shell: ShellRunner, name: str, status: int) -> None:
    setup = "read_described_lines() { echo alias/described; }; record_cluster_removals() { exit 7; }"
    assert run_on_member(shell, f"{setup}; log_firewall_removal firewall/alias/{name}").status == status


@pytest.mark.parametrize(
    ("present", "rule", "is_listed"), [("", "", False), ("", "'IN ACCEPT'", True), ("[group pvegen]\n", "", True)]
)
def test_an_empty_group_is_described_only_if_it_exists(
    shell: ShellRunner, present: str, rule: str, is_listed: bool
) -> None:
    shell.write(CLUSTER_FW, present)
    assert (
        "[group pvegen]" in run_on_member(shell, f'want_only_ports {rule}; echo "$firewall_lines"').stdout
    ) == is_listed


@pytest.mark.parametrize(
    ("setup", "is_removed"), [("is_planning=yes", True), ("", False), ("is_planning=yes maker=pve2", False)]
)
def test_only_a_plan_of_the_first_node_removes_objects(shell: ShellRunner, setup: str, is_removed: bool) -> None:
    mocks = """merge_firewall() { firewall_records="change cluster -old${line_break}undescribed old"; }
        differs() { :; }; request_firewall_removal() { echo removal; }"""
    commands = 'reconcile_firewall 0; merge_enabled_firewall; printf %s "$is_removing"'
    assert run_on_member(shell, f"{mocks}\n{setup}\n{commands}").output == "removal\n1" * is_removed


@pytest.mark.parametrize(
    ("requirement", "arguments", "fault"),
    [
        ("need_ceph_not_blocked", "*OwnFile=*", "firewall.ceph"),
        ("need_overlays_not_blocked ''", "*OwnFile=*", "firewall.overlay"),
        ("need_open_ssh_and_acme_ports pve1", "*NeededPorts=*", "firewall.needed_ports"),
    ],
)
def test_rules_that_cannot_be_judged_are_refused(
    shell: ShellRunner, requirement: str, arguments: str, fault: str
) -> None:
    shell.write("/etc/pve/ceph.conf", "[global]\n")
    shell.fail("awk", arguments)
    mocks = "list_overlay_flows() { echo 'IN * * * udp 4789'; }; list_sshd_ports() { echo 22; }"
    result = run_on_member(shell, f"{mocks}; phase=need; {requirement}")
    assert result.status == 1 and has_failure(result.output, fault)


@pytest.mark.parametrize(
    ("cluster", "setup", "status"),
    [
        (ENABLED, "", 1),
        (DISABLED, "", 0),
        (ENABLED, "call=verify", 0),
        (ENABLED, "phase=want", 0),
        (ENABLED, "port=", 0),
    ],
)
def test_a_new_sshd_port_is_judged_only_before_a_change(
    shell: ShellRunner, cluster: str, setup: str, status: int
) -> None:
    shell.write(CLUSTER_FW, cluster)
    mocks = 'list_sshd_ports() { echo 22; }; with_preview() { echo "$port"; }; print_login_address() { :; }'
    assert (
        run_on_member(shell, f"{mocks}; phase=need port=2222 sshd_candidates=\n{setup}\nneed_open_ssh_port").status
        == status
    )
