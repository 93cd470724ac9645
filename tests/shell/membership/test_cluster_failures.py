"""A cluster is created only once and after a backup, and a member's faults are reported."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.membership_support import MEMBER, assert_node_outcomes
from helpers.outcome_tables import Outcome, failing, failing_for, printing, succeeding
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick


@pytest.fixture
def shell(tmp_path: Path) -> ShellRunner:
    return ShellRunner(tmp_path)


def test_a_cluster_is_created_only_if_no_other_node_has_it(shell: ShellRunner) -> None:
    setup = succeeding("before_pvecm", "pmxcfs_is_up") + printing("get_remote_cluster_state", "outsider")
    setup += f"run_output=''; run_pvecm() {{ trace run_pvecm; {MEMBER} }}"
    exists, used, silent = (printing("get_remote_cluster_state", state) for state in ("member", "used", "silent"))
    suspect, idle = (printing("get_remote_cluster_state", state) for state in ("suspect", "idle"))
    warned_plan = "plan_from=plan; echo 'warning create: risk' >plan; require_planned() { :; }; allows_commands=yes\n"
    planning = "phase=need call=check is_planning=yes"
    planned = f"{planning}; want_cluster small; phase=want; differs() {{ :; }}; predict_membership() {{ :; }}"
    table = {
        "": Outcome(0, "run_pvecm"),
        MEMBER: Outcome(),
        exists: Outcome(1, "", "create.exists"),
        f"{exists}phase=need": Outcome(78, "", "create.exists"),
        f"{exists}{planning}": Outcome(78, "", "create.exists"),
        f"{exists}{MEMBER}phase=need": Outcome(),
        f"{exists}phase=need call=check": Outcome(),
        f"{exists}new_cluster=yes": Outcome(0, "run_pvecm"),
        used: Outcome(1, "", "create.may_exist"),
        f"{used}phase=need": Outcome(78, "", "create.may_exist"),
        f"{used}{planning}": Outcome(78, "", "create.may_exist"),
        f"{used}new_cluster=yes": Outcome(0, "run_pvecm"),
        f"{used}PVEGEN_NO_MEMBERS=yes": Outcome(0, "run_pvecm"),
        silent: Outcome(0, "run_pvecm", "create.silent"),
        f"{silent}phase=need": Outcome(),
        **{state + planned: Outcome(0, "", "create.unknown") for state in (silent, suspect, idle)},
        planned: Outcome(),
        idle: Outcome(0, "run_pvecm"),
        suspect: Outcome(1, "", "create.may_run"),
        f"{suspect}phase=need": Outcome(78, "", "create.may_run"),
        f"{suspect}new_cluster=yes": Outcome(0, "run_pvecm"),
        f"{suspect}{warned_plan}": Outcome(1, "", "create.may_run"),
        f"{suspect}{warned_plan}is_part_of_ask=yes": Outcome(0, "run_pvecm"),
        f"{suspect}{warned_plan}PVEGEN_ASKED=yes": Outcome(0, "run_pvecm"),
        f"{suspect}{warned_plan}is_part_of_ask=yes; : >plan": Outcome(1, "", "create.may_run"),
        f"{silent}PVEGEN_RUN=1": Outcome(0, "run_pvecm"),
        failing("run_pvecm"): Outcome(1, "", "create.failed"),
    }
    assert_node_outcomes(shell, "want_cluster small", table, setup=setup)


def test_a_node_is_outside_the_cluster_only_if_a_login_shows_it(shell: ShellRunner) -> None:
    shell.mock(
        "openssl",
        'case $1 in s_client) echo "$web" ;; *) cat >/dev/null; printf "issuer=%s\\nserial=%s\\n" "$issuer" "$serial" ;; esac',
    )
    setup = "export web='-----BEGIN CERTIFICATE-----' issuer='O = PVE Cluster Manager CA' serial=01\n"
    setup += "unit_active=active\n" + succeeding("look_at_unit", "refuses_corosync_datagram") + failing("ssh_to")
    states = {
        printing("ssh_to", "cluster_name: small"): "member",
        printing("ssh_to", "cluster_name: other"): "outsider",
        "": "idle",
        failing("refuses_corosync_datagram"): "suspect",
        "serial=02": "used",
        "serial=0100": "used",
        "serial=''": "used",
        "issuer=ACME": "used",
        "web=''": "silent",
        "web='No route to host'": "silent",
        "web='Connection refused'": "silent",
        "web='Connection refused' unit_active=inactive": "idle",
    }
    table = {situation: Outcome(0, "", f"{state}\n") for situation, state in states.items()}
    assert_node_outcomes(shell, "get_remote_cluster_state 10.0.0.2", table, setup=setup)


def test_pvecm_waits_for_the_steps_that_it_depends_on(shell: ShellRunner) -> None:
    shell.write("/etc/ssh/sshd_config")
    setup = "phase=need step_names='names root-login join' only=join actual=10.0.0.1\n"
    setup += succeeding("resolves_to_own") + printing("root_login", "yes")
    keys_only = printing("root_login", "prohibit-password")
    table = {
        "": Outcome(),
        failing("resolves_to_own"): Outcome(78, "", "cluster.names_first"),
        "actual=10.9.0.1": Outcome(78, "", "cluster.names_first"),
        keys_only: Outcome(78, "", "cluster.login_first"),
        f"{keys_only}echo '# BEGIN pvegen small: root login' >$sshd_config": Outcome(),
        f"{keys_only}actual=10.9.0.1 only=''": Outcome(),
        f"{keys_only}phase=want": Outcome(),
        keys_only + MEMBER: Outcome(),
    }
    assert_node_outcomes(shell, "need_earlier_steps 10.0.0.1", table, setup=setup)


def test_neither_pvecm_runs_nor_an_old_copy_goes_without_a_new_copy(shell: ShellRunner) -> None:
    copies = "/var/lib/pvegen/small/copies"
    shell.mock("pvecm", "trace pvecm")
    shell.write("/var/lib/pve-cluster/config.db", "present\n")
    for year in range(2001, 2006):
        shell.write(f"{copies}/{year}/config.db", "earlier\n")
    not_copied = Outcome(1, "oldest_copy", "cluster.no_copy")
    table = {
        "": Outcome(0, "pvecm"),
        f"echo present >{copies}/2005/config.db": Outcome(0, "pvecm oldest_copy"),
        failing_for("mkdir", "*.new"): Outcome(1, "oldest_copy", "file.failed"),
        failing("mv"): Outcome(1, "oldest_copy", "file.failed"),
        failing_for("cp", "*.db"): not_copied,
        failing_for("cp", "*-wal"): not_copied,
        failing_for("cmp", "*.db") + succeeding("sleep"): not_copied,
        failing_for("cmp", "*-wal") + succeeding("sleep"): not_copied,
        printing("sqlite3", "malformed"): not_copied,
        MEMBER + failing_for("cp", "*authkey*"): not_copied,
    }
    setup = 'sqlite3() { rm "$1-wal"; echo ok; }'
    remains = f"[ ! -e {copies}/2001 ] || trace oldest_copy"
    assert_node_outcomes(shell, "run_pvecm create small", table, setup=setup, afterwards=remains)


def write_member_files(shell: ShellRunner) -> None:
    conf = "node {\nname: pve1\nquorum_votes: 2\nring0_addr: 10.0.0.1\n}\ntotem {\ncluster_name: small\n}\n"
    shell.write("/etc/pve/corosync.conf", conf)
    shell.write("/etc/corosync/corosync.conf", conf)
    shell.write("/etc/corosync/authkey", "key")
    nodes = '"nodelist": {"pve1": {"id": 1, "online": 1, "ip": "10.0.0.1"}, "pve2": {"id": 2, "online": 1}}'
    shell.write("/etc/pve/.members", f'{{"cluster": {{"name": "small", "quorate": 1}}, {nodes}}}')
    shell.get_path("/etc/pve/local").symlink_to(".")


def test_a_member_needs_quorum_and_its_corosync_files(shell: ShellRunner) -> None:
    write_member_files(shell)
    table = {
        "": Outcome(),
        "node=pve3": Outcome(1),
        "cluster=other": Outcome(1),
        "echo >>/etc/corosync/corosync.conf": Outcome(1),
        ": >/etc/corosync/authkey": Outcome(1),
    }
    assert_node_outcomes(shell, "in_quorum", table)


def test_verify_reports_lowered_votes_and_apply_makes_a_copy(shell: ShellRunner) -> None:
    write_member_files(shell)
    lowered = failing("are_members_online") + printing("pvecm", "Expected votes: 1")
    table = {
        "": Outcome(),
        f"{lowered}call=apply": Outcome(0, "copy_cluster"),
        "call=apply phase=need": Outcome(),
        lowered: Outcome(0, "report_offline_members", "cluster.votes_failed"),
        lowered + printing("pvecm", "Expected votes: 2"): Outcome(0, "report_offline_members"),
    }
    assert_node_outcomes(shell, "expect_quorum", table, setup=f"{MEMBER}call=verify")


def test_a_member_of_another_cluster_or_with_another_address_is_refused(shell: ShellRunner) -> None:
    write_member_files(shell)
    other_cluster = Outcome(78, "", "cluster.other")
    table = {
        "": Outcome(),
        failing("remove_blanks"): Outcome(),
        "cluster=other": other_cluster,
        "node=pve3": other_cluster,
        "cluster=other; rm /etc/pve/*": other_cluster,
        "cluster=other; rm /etc/pve/corosync.conf": Outcome(),
        "cluster=other; rm /etc/pve/* /etc/corosync/authkey": Outcome(),
        "cluster=other phase=want": Outcome(),
        "own_address=10.9.0.1": Outcome(78, "", "cluster.address_failed"),
    }
    assert_node_outcomes(shell, 'need_own_cluster "$own_address"', table, setup="phase=need")


def test_an_old_address_from_the_hosts_file_is_told_apart_from_a_changed_one(shell: ShellRunner) -> None:
    setup = "phase=need corosync_links='pve1 0 10.0.0.1'\n" + printing("ip", "2: vmbr0 inet 10.0.0.1/24")
    changed = Outcome(78, "", "cluster.address_failed")
    table = {
        "": Outcome(78, "", "cluster.old_address"),
        "corosync_links='pve1 0 10.0.0.77'": changed,
        printing("ip", "2: vmbr0 inet 10.0.0.1/24\n2: vmbr0 inet 10.0.0.77/24"): changed,
        printing("ip", "2: vmbr0 inet 10.0.0.9/24"): changed,
    }
    assert_node_outcomes(shell, "need_member_address 10.0.0.77 10.0.0.1", table, setup=setup)


def test_a_member_may_be_known_by_any_described_ipv6_address(shell: ShellRunner) -> None:
    write_member_files(shell)
    table = {
        printing("get_member_address", "10.0.0.1"): Outcome(),
        printing("get_member_address", "fd00::1"): Outcome(),
        printing("get_member_address", "fd00:7::1"): Outcome(),
        printing("get_member_address", "fd00::11"): Outcome(78, "", "cluster.address_failed"),
    }
    setup = "phase=need\n" + printing("ip", "2: vmbr0 inet6 fd00::11/64")
    assert_node_outcomes(shell, "need_own_cluster 10.0.0.1 fd00::1 fd00:7::1", table, setup=setup)


def test_pmxcfs_needs_an_empty_mount_point_and_its_log(shell: ShellRunner) -> None:
    running = "echo 1 >/run/pve-cluster.pid\n"
    table = {
        printing("find", "3"): Outcome(),
        "ln -s . /etc/pve/local": Outcome(),
        "touch /etc/pve/stray": Outcome(78, "", "cluster.bare_failed"),
        running + succeeding("find"): Outcome(),
        running + printing("find", "3"): Outcome(78, "", "cluster.log_failed"),
    }
    assert_node_outcomes(shell, "need_bare_mountpoint; need_database_log", table, setup="phase=need")


def test_a_link_that_is_missing_or_down_is_reported(shell: ShellRunner) -> None:
    write_member_files(shell)
    shell.mock("corosync-cmapctl", 'echo "stats.knet.node2.link0.connected (u8) = $connected"; [ -n "$connected" ]')
    setup = MEMBER + 'look_member; export connected=1; getent() { echo "$2 STREAM"; }'
    table = {
        "": Outcome(),
        "connected=0": Outcome(0, "", "links.work_failed"),
        "connected=''": Outcome(0, "", "links.work_failed"),
        "connected=0 call=check": Outcome(),
        "own_address=10.9.0.1": Outcome(0, "", "links.has_failed"),
        "corosync_links='pve1 0 pve1'": Outcome(),
        "own_address=10.9.0.1 connected=0 phase=need": Outcome(),
        "own_address=10.9.0.1\n" + failing("is_member"): Outcome(),
    }
    assert_node_outcomes(shell, 'want_links "0=$own_address"; expect_links', table, setup=setup)


def test_a_peer_needs_an_address_in_the_migration_network(shell: ShellRunner) -> None:
    table = {
        printing("ssh_to", "2: eth1 inet 10.1.0.2/24"): Outcome(),
        succeeding("ssh_to"): Outcome(0, "", "health.migration_address"),
    }
    setup = "call=verify"
    assert_node_outcomes(shell, "expect_transfer_login pve2=10.0.0.2 10.1.0.0/24", table, setup=setup)
