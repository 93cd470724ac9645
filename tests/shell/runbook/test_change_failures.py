"""A step of change.sh is refused while something blocks it, and stops at the first command that fails."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.change_steps_support import create_mock_cluster
from helpers.change_support import describe_cluster
from helpers.outcome_tables import Outcome, assert_outcomes, failing, failing_for, printing, succeeding
from helpers.shell_runner import ShellRunner

from pvegen.runbook.change.steps import Step, render_change_script

pytestmark = pytest.mark.not_quick

KINDS = "empty no_device off out clean no_ceph join device links freeze thaw prepare readdress retire"
CONF = "/etc/pve/corosync.conf"
RECORD = "/etc/pve/nodes/pve1/pvegen-address"
NO_QUORUM = Outcome(78, "", "There is no quorum")
STEP_FAILED = "Step 1 failed"
# Step 1 is requested on pve1, in a healthy cluster of two.
STATE = f"""
host=pve1 folder=. asked=1 anyway='' due='' undone='' optional_commands=''
is_first_pass='' last_link_step=0 leaving_nodes=''
run_step() {{ step 1 0 pve1 result "$@"; }}
{succeeding("has_quorum", "is_up", "sleep", "sh")}
"""


@pytest.fixture(scope="module")
def functions() -> str:
    steps = [Step(1, 0, "pve1", "result", kind, ()) for kind in KINDS.split()]
    return render_change_script("small", [], steps).partition("# --- Main program")[0] + STATE


@pytest.fixture
def shell(tmp_path: Path, functions: str) -> ShellRunner:
    runner = ShellRunner(tmp_path, functions)
    nodes = "".join(f"node {{\nname: pve{number}\nring0_addr: 10.1.0.{number}\n}}\n" for number in (1, 2))
    runner.write(CONF, f"nodelist {{\n{nodes}}}\ntotem {{\nconfig_version: 9\n}}\n")
    for name in ("pve1", "pve2"):
        runner.write(f"/etc/pve/nodes/{name}/pve-ssl.pem")
    return runner


@pytest.mark.parametrize("argument", ["help", "unknown"])
def test_the_usage_lists_only_commands(tmp_path: Path, argument: str) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3), describe_cluster(1, 3))
    _, output = pve.call("pve1", argument)
    assert output and [line for line in output.splitlines() if not line.startswith("sh change.sh")] == []


def test_the_script_runs_only_a_due_step_as_root_on_a_member(tmp_path: Path) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3), describe_cluster(1, 3))
    pve.set_offline("pve2")
    (pve.pve / "nodes/pve2/lxc/100.conf").touch()
    results = {"a later step covers it": pve.call("pve1", "1"), "There is no step 4x": pve.call("pve1", "4x")}
    (pve.pve / ".members").unlink()
    results["not in a cluster"] = pve.call("pve1", "4", "anyway")
    (tmp_path / "bin/id").write_text("#!/bin/sh\necho 1000\n")
    results["must run as root"] = pve.call("pve1", "4", "anyway")
    for reason, (status, output) in results.items():
        assert status == 78 and reason in output
    assert pve.calls == []


@pytest.mark.parametrize("is_back", [False, True])
def test_a_restart_of_pve_cluster_permits_no_removal(tmp_path: Path, is_back: bool) -> None:
    """The guest is out of sight from the first ping on, as all files are while /etc/pve is not mounted."""
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3), describe_cluster(1, 3))
    pve.set_offline("pve2")
    (guest := pve.pve / "nodes/pve2/lxc/100.conf").touch()
    (tmp_path / "pmxcfs.pid").write_text("100\n")
    restart = f"echo 200 >{tmp_path}/pmxcfs.pid" if is_back else f"rm -f {pve.pve}/.members"
    (tmp_path / "bin/ping").write_text(f"#!/bin/sh\nrm -f {guest}; {restart}; exit 1\n")
    status, output = pve.call("pve1", "4")
    assert status == 78 and "pve-cluster has stopped or restarted" in output
    assert pve.calls == []


def test_the_progress_shows_a_failed_query_and_no_advice_that_depends_on_it(tmp_path: Path) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3), describe_cluster(1, 3))
    pve.set_offline("pve2")
    (tmp_path / "bin/ping").write_text("#!/bin/sh\necho 'ping: no library' >&2; exit 127\n")
    status, output = pve.call("pve1")
    assert status == 2 and "\n  ?  " in output
    assert "ping: no library" in output
    assert "is isolated" not in output and "Next, on" not in output


def test_a_node_is_not_powered_off_unless_the_votes_allow_it(shell: ShellRunner) -> None:
    setup = printing("list_offline_nodes", "pve3 ") + failing("is_done_off", "has_ha")
    votes = "Total votes: {}\nQuorum: 3\n1 1 10.0.0.1 (local)"
    table = {
        printing("pvecm", votes.format(4)): Outcome(0, "poweroff"),
        printing("pvecm", votes.format(3)): Outcome(78, "", "would lose quorum"),
        failing("pvecm"): Outcome(78, "", "cannot be read"),
        failing("pvecm", "has_quorum"): Outcome(0, "poweroff"),
        failing("pvecm", "list_offline_nodes"): Outcome(0, "poweroff"),
    }
    assert_outcomes(shell, "run_step off pve1", table, setup=setup)


def test_a_member_is_removed_only_if_the_rest_can_have_quorum(shell: ShellRunner) -> None:
    setup = failing("has_left") + succeeding("pvecm_sees_quorum")
    setup += f"delete_member() {{ trace delete_member; {succeeding('has_left')} }}"
    expect_votes = f"printf 'quorum {{\\nexpected_votes: %s\\n}}\\n' >>{CONF}"
    table = {
        "": Outcome(0, "delete_member"),
        "host=pve2": Outcome(78, "", "cannot remove itself"),
        failing("has_quorum"): Outcome(0, "pvecm delete_member"),
        failing("has_quorum", "pvecm"): Outcome(1, "", STEP_FAILED),
        failing("has_quorum", "pvecm_sees_quorum"): Outcome(1, "pvecm", STEP_FAILED),
        f"{expect_votes} 1": Outcome(0, "delete_member"),
        f"{expect_votes} 2": Outcome(78),
        f"{expect_votes} 2\n" + failing("has_quorum"): Outcome(78, "", "The edit below needs quorum"),
    }
    assert_outcomes(shell, "run_step out pve2", table, setup=setup)


def test_a_step_fails_if_ha_does_not_start_again(shell: ShellRunner) -> None:
    setup = "number=1\n" + printing("list_running_ha_services", "pve-ha-lrm pve1") + succeeding("timeout")
    table = {
        "": Outcome(0, "delete_member"),
        "timeout() { [ $3 = stop ]; }": Outcome(1, "delete_member", "HA is not running"),
    }
    assert_outcomes(shell, "keep_lowered_votes 1 delete_member", table, setup=setup)


def test_a_failed_cleanup_keeps_the_keys_and_the_directory(shell: ShellRunner) -> None:
    keys = "/etc/pve/priv/authorized_keys"
    shell.record("perl")
    shell.write(keys, "ssh-rsa AAAA1 root@pve1\nssh-rsa AAAA3 root@pve3\n")
    shell.write("/etc/pve/nodes/pve3/host.fw", "rules")
    unchanged = "AAAA1 AAAA3 directory"
    table = {
        "": Outcome(0, "AAAA1"),
        f"sed -i 1d {keys}": Outcome(),
        f"rm {keys}": Outcome(),
        failing("mktemp"): Outcome(78, unchanged, "Cannot write to"),
        failing("mv"): Outcome(1, unchanged, STEP_FAILED),
        f"ln -s /dev/full {keys}.new": Outcome(1, unchanged, STEP_FAILED),
    }
    setup = printing("list_member_keys", "pve1 AAAA1") + succeeding("hostname", "forget_host_keys")
    remains = f"""for key in $(cut -d ' ' -f 2 {keys}); do trace $key; done
        [ ! -e /etc/pve/nodes/pve3 ] || trace directory"""
    assert_outcomes(shell, "run_step clean pve3", table, setup=setup, afterwards=remains)


def test_a_join_needs_quorum(shell: ShellRunner) -> None:
    assert_outcomes(shell, "run_step join pve3 pve1", {"": Outcome(78), failing("has_quorum"): NO_QUORUM})


def test_the_links_change_only_in_a_connected_cluster_and_after_a_backup(shell: ShellRunner) -> None:
    table = {
        "": Outcome(0, "new_link"),
        "are_connected() { [ $last_link_step = 0 ]; }": Outcome(0, "new_link", "all links yet"),
        failing("has_quorum"): NO_QUORUM,
        failing("are_connected"): Outcome(78, "", "all links. See"),
        f"mkdir {CONF}.new": Outcome(78, "", f"Cannot write {CONF}"),
        failing("cp"): Outcome(78, "", "Cannot write /root/"),
        failing("mv"): Outcome(1, "", STEP_FAILED),
    }
    command = "run_step links +1 'pve1 0=10.1.0.1 1=10.2.0.1' 'pve2 0=10.1.0.2 1=10.2.0.2'"
    setup = succeeding("are_connected", "get_member_address")
    assert_outcomes(shell, command, table, setup=setup, afterwards=f"! grep -q ring1 {CONF} || trace new_link")


def test_ha_counts_as_suspended_or_resumed_only_when_it_says_so(shell: ShellRunner) -> None:
    shell.mock("ha-manager", 'case $2 in disarm-ha) touch "$off" ;; arm-ha) rm "$off" ;; *) echo "$help" ;; esac')
    setup = "export help=disarm-ha off=disarmed; is_ha_disarmed() { [ -e disarmed ]; }\n"
    setup += "is_disarmed() { is_ha_disarmed; }; is_ha_suspended() { is_ha_disarmed; }"
    table = {
        "action=freeze": Outcome(),
        "action=freeze off=other": Outcome(1, "", STEP_FAILED),
        "action=freeze help=''": Outcome(78, "", "systemctl stop pve-ha-lrm"),
        "action=thaw; touch disarmed": Outcome(),
        "action=thaw off=other; touch disarmed": Outcome(1, "", STEP_FAILED),
    }
    assert_outcomes(shell, 'run_step "$action" false', table, setup=setup)


def test_an_interrupted_qdevice_setup_or_removal_can_be_finished(shell: ShellRunner) -> None:
    table = {
        "": Outcome(0, "pvecm"),
        "mkdir -p /etc/corosync/qdevice/net/nssdb": Outcome(0, "pvecm", "--force"),
        succeeding("has_qdevice"): Outcome(0, "pvecm pvecm"),
        succeeding("has_qdevice") + failing("pvecm"): Outcome(1, "", "did not finish removing"),
    }
    assert_outcomes(shell, "do_device 10.0.0.9 pvecm qdevice setup 10.0.0.9", table)


def test_an_address_is_recorded_only_after_the_firewall_admits_it(shell: ShellRunner) -> None:
    shell.write("/root/pve1.sh", "10.9.0.1")
    shell.mock("pve-firewall", 'echo "using detected local_network: 10.0.0.0/24"; exit "${firewall_status:-0}"')
    setup = printing("get_member_address", "10.0.0.1") + printing("resolve_host", "10.1.0.1")
    setup += succeeding("is_firewall_enabled", "is_in_ip_set", "is_own_address", "list_address_users", "add_to_ip_set")
    table = {
        "": Outcome(0, "record"),
        failing("has_quorum"): NO_QUORUM,
        printing("get_member_address", "10.5.0.1"): Outcome(78, "", "but this script expects"),
        "export firewall_status=1": Outcome(1, "", STEP_FAILED),
        "add_to_ip_set() { [ $2 = 10.9.0.1 ]; }": Outcome(1, "", STEP_FAILED),
        "add_to_ip_set() { [ $2 != 10.9.0.1 ]; }": Outcome(1, "", STEP_FAILED),
    }
    command = "run_step prepare pve1 10.0.0.1 10.9.0.1 manual"
    assert_outcomes(shell, command, table, setup=setup, afterwards=f"[ ! -e {RECORD} ] || trace record")


def test_an_address_change_is_complete_only_if_each_command_succeeds(shell: ShellRunner) -> None:
    shell.mock("systemctl", '[ "$2" != pve-cluster ] || touch restarted')
    setup = "number=1; is_announced() { [ -e restarted ]; }\n" + printing("resolve_host", "10.9.0.1")
    setup += succeeding("flock", "env", "openssl", "is_reached_from") + failing("has_ha", "is_ha_disarmed")
    table = {
        "": Outcome(0, "pvecm record"),
        failing("flock"): Outcome(78, "", "still running"),
        failing("env"): Outcome(1),
        failing("env") + succeeding("has_ha"): Outcome(1, "", "systemctl start pve-ha-crm"),
        failing("env") + succeeding("is_ha_disarmed"): Outcome(1, "", "arm-ha"),
        failing("sh"): Outcome(1),
        "env() { return 2; }; sh() { return 2; }": Outcome(0, "pvecm record"),
        printing("resolve_host", "10.0.0.1"): Outcome(1, "", "not the first address"),
        failing("systemctl"): Outcome(1, "", "not back in the cluster"),
        failing("is_announced"): Outcome(1, "", "not back in the cluster"),
        failing("pvecm"): Outcome(1),
        failing_for("systemctl", "reload*"): Outcome(1, "pvecm"),
        failing_for("systemctl", "*pve-firewall"): Outcome(0, "pvecm record"),
    }
    command = "do_readdress pve1 10.0.0.1 10.9.0.1 script"
    assert_outcomes(shell, command, table, setup=setup, afterwards=f"[ ! -e {RECORD} ] || trace record")


def test_the_record_stays_until_the_old_address_has_left_the_firewall(shell: ShellRunner) -> None:
    shell.write(RECORD, "10.0.0.1 10.9.0.1\nchanged\n")
    table = {
        "": Outcome(0, "pvesh pvesh"),
        succeeding("is_own_address"): Outcome(),
        failing("is_in_ip_set"): Outcome(),
        failing("has_quorum"): Outcome(78, "record", "There is no quorum"),
        "host=pve2": Outcome(78, "record", "must be run on pve1"),
        failing("pvesh"): Outcome(1, "record", STEP_FAILED),
    }
    setup = succeeding("is_in_ip_set") + failing("is_own_address")
    remains = f"[ ! -e {RECORD} ] || trace record"
    assert_outcomes(shell, "run_step retire pve1 10.0.0.1", table, setup=setup, afterwards=remains)
