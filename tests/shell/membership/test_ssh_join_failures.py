"""Each part of a join over SSH stops at a failure, and leaves neither a lock nor a lost key."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.membership_support import MEMBER, SETTINGS, assert_node_outcomes
from helpers.outcome_tables import Outcome, failing, failing_for, printing, succeeding
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick

MOUNTED = succeeding("pmxcfs_is_up")


@pytest.fixture
def shell(tmp_path: Path) -> ShellRunner:
    return ShellRunner(tmp_path)


def fail_login(error: str) -> str:
    return f"ssh_to() {{ echo '{error}' >&2; return 255; }}"


def test_a_failed_login_is_named_by_its_cause(shell: ShellRunner) -> None:
    closed = Outcome(1, "answer_silent find_path_fault", "path.closed_do")
    table = {
        fail_login("REMOTE HOST IDENTIFICATION HAS CHANGED"): Outcome(1, "answer_other", "join.host_key"),
        fail_login("Permission denied (publickey)"): Outcome(1, "answer_out", "join.no_login"),
        fail_login("Connection timed out"): Outcome(1, "answer_silent find_path_fault", "join.silent_do"),
        fail_login("Connection refused"): Outcome(1, "answer_silent find_path_fault", "join.refused_do"),
        fail_login("kex_exchange_identification: read: Connection reset by peer"): closed,
        fail_login("ssh_exchange_identification: Connection closed by remote host"): closed,
        fail_login("Connection closed by 10.0.0.2 port 22"): closed,
    }
    assert_node_outcomes(shell, 'ask_member; trace "answer_$answer"; judge_member || stop "$wrong" "$wrong_do"', table)


@pytest.mark.parametrize(
    "command",
    [
        "phase=need; need_member",
        "prepare_join() { :; }; join_cluster",
        "lock_join",
        "call=verify key_command=: api_command=: ssh_options=''; expect_login pve2=10.0.0.2",
        "call=verify; expect_transfer_login pve2=10.0.0.2 10.1.0.0/24",
        "member_nodes=pve2; is_member() { :; }; is_up() { :; }; may_authorize_key pve2 key",
        "member_said='votes 2\nlink pve2 0 10.0.0.2'; stop_for_unsafe_links",
    ],
)
def test_a_failed_login_shows_the_words_of_ssh(shell: ShellRunner, command: str) -> None:
    error = "Bad configuration option: marked"
    shell.mock("ssh", f"echo '{error}' >&2; exit 255")
    shell.mock("perl")
    setup = SETTINGS + succeeding("has_own_address", "find_path_fault")
    assert error in shell.run(f"{setup}watch_queries\n{command}\nsubtest_end").stdout


def test_the_requirements_ask_the_member_only_if_apply_would_join(shell: ShellRunner) -> None:
    denied = "answer=out\n" + succeeding("can_ask_for_login")
    table = {
        "": Outcome(0, "ask_member judge_member need_open_links"),
        "call=check": Outcome(),
        MEMBER: Outcome(),
        failing("has_own_address"): Outcome(),
        "answer=out": Outcome(0, "ask_member"),
        "answer=out trust=keys": Outcome(0, "ask_member"),
        "answer=out bad=1": Outcome(78, "ask_member"),
        "answer=other trust=keys": Outcome(0, "ask_member"),
        "answer=other\n" + failing("judge_member"): Outcome(78, "ask_member"),
        denied: Outcome(0, "ask_member ssh ask_member"),
        denied + failing("ssh"): Outcome(78, "ask_member", "join.no_password_do"),
    }
    assert_node_outcomes(shell, "need_member", table, setup="phase=need answer=in\n" + succeeding("has_own_address"))


@pytest.mark.parametrize("command", ["want_joined 10.0.0.2 pve2", "want_joined_by_api 10.0.0.2 pve2 AB"])
def test_only_a_node_outside_the_cluster_joins(shell: ShellRunner, command: str) -> None:
    table = {
        "": Outcome(0, "differs"),
        MEMBER: Outcome(),
        "call=check": Outcome(0, "differs want_units"),
    }
    assert_node_outcomes(shell, command, table)


def test_a_key_that_cannot_be_sent_stops_the_join(shell: ShellRunner) -> None:
    shell.write("/root/.ssh/id_rsa.pub", "key\n")
    setup = succeeding("prepare_join", "stop_for_unsafe_links", "warn_of_foreign_storages", "lock_join")
    setup += "answer=out; judge_member() { [ $answer = in ]; }; ssh() { trace ssh; touch sent; }\n"
    setup += "ask_member() { [ ! -e sent ] || answer=in; }"
    table = {
        "": Outcome(0, "ssh add_node"),
        "answer=in": Outcome(0, "add_node"),
        "trust=keys": Outcome(1),
        "ssh() { return 255; }": Outcome(1, "", "join.no_password_do"),
        failing("ssh"): Outcome(1, "", "join.key_unwritten"),
    }
    assert_node_outcomes(shell, "join_cluster", table, setup=setup)


def test_only_one_node_holds_the_lock(shell: ShellRunner) -> None:
    lock = "/etc/pve/priv/pvegen-join"
    shell.write(f"{lock}/node", "pve3\n")
    table = {
        "": Outcome(1, "pve3", "join.locked"),
        f"rm -r {lock}": Outcome(0, "add_node pve1"),
        f"echo pve1 >{lock}/node": Outcome(0, "add_node pve1"),
        f"touch -d '1 hour ago' {lock}": Outcome(0, "add_node pve1"),
        f"rm -r {lock}; greeting=Welcome": Outcome(1, "", "join.prints"),
        failing("ssh_to"): Outcome(1, "pve3", "join.no_lock"),
    }
    setup = 'ssh_to() { printf %s "${greeting:-}"; sh -c "$2"; }'
    holder = f"[ ! -e {lock} ] || trace $(cat {lock}/node)"
    assert_node_outcomes(shell, "lock_join; add_node", table, setup=setup, afterwards=holder)


def test_the_keys_are_copied_before_pvecm_and_the_copy_stays_while_it_is_needed(shell: ShellRunner) -> None:
    keys, copy = "/etc/pve/priv/authorized_keys", "/root/.ssh/authorized_keys.pvegen"
    shell.write(keys, "present_keys\n")
    setup = f"mkdir .ssh; ln -s {keys} .ssh/; undo=unlock_join run_output=''\n"
    setup += succeeding("ask_member", "judge_member")
    table = {
        MEMBER: Outcome(0, "run_watched_join present_keys"),
        f"{MEMBER}echo earlier_keys >{copy}": Outcome(0, "run_watched_join earlier_keys"),
        f"{MEMBER}rm .ssh/*; cp {keys} .ssh/": Outcome(0, "pvecm run_watched_join"),
        f"{MEMBER}touch .ssh/authorized_keys.org": Outcome(0, "pvecm run_watched_join present_keys"),
        "touch .ssh/authorized_keys.org\n" + failing("pvecm"): Outcome(1, "unlock_join", "join.failed"),
        f"{MEMBER}: >{keys}": Outcome(0, "run_watched_join"),
        "": Outcome(1, "run_watched_join unlock_join", "join.failed"),
        failing("judge_member"): Outcome(1, "run_watched_join unlock_join", "earlier fault"),
        f"run_watched_join() {{ rm {keys}; }}": Outcome(1, "unlock_join present_keys", "join.failed"),
        failing_for("cat", "*_keys"): Outcome(1, "unlock_join", "file.failed"),
    }
    copied_keys = f'[ ! -e {copy} ] || trace "$(grep . {copy} || echo empty_copy)"'
    assert_node_outcomes(shell, "add_node ask_member", table, setup=setup, afterwards=copied_keys)


def test_a_join_that_times_out_without_quorum_stops_with_its_state(shell: ShellRunner) -> None:
    shell.mock("pvecm", 'trace pvecm; exit "$pvecm_status"')
    setup = f"{MEMBER}export pvecm_status=124\n" + failing("has_quorum") + succeeding("watch_join")
    calls = "copy_cluster pvecm"
    table = {
        "pvecm_status=0": Outcome(0, calls),
        failing("is_member"): Outcome(0, calls),
        succeeding("has_quorum"): Outcome(0, calls),
        printing("get_join_state", "removed"): Outcome(1, calls, "join.removed"),
        printing("get_join_state", "waiting"): Outcome(1, calls, "join.no_contact"),
        "mkdir /run/pvegen/join.pid": Outcome(1, "copy_cluster", "file.failed"),
    }
    assert_node_outcomes(shell, "run_watched_join", table, setup=setup)


def test_the_watch_ends_with_pvecm(shell: ShellRunner) -> None:
    table = {"": Outcome(1), "touch pid": Outcome()}
    assert_node_outcomes(shell, "does_join_continue", table, setup="join_pid_file=pid")


def test_the_copy_of_the_keys_and_the_lock_stay_until_the_keys_are_merged(shell: ShellRunner) -> None:
    copy, holder = "/root/.ssh/authorized_keys.pvegen", "/etc/pve/priv/pvegen-join/node"
    shell.record("perl")
    shell.write(copy, "key\n")
    shell.write(holder, "pve1\n")
    table = {
        "": Outcome(0, "pvecm systemctl"),
        f"rm {copy}": Outcome(0, "pvecm systemctl"),
        f"echo pve3 >{holder}": Outcome(0, "pvecm systemctl lock"),
        f"rm {copy} {holder} .ssh/*2": Outcome(),
        f"rm {copy} {holder}; new_membership=join": Outcome(0, "pvecm systemctl"),
        "echo group:pvegen-join::pve1: >/etc/pve/user.cfg": Outcome(0, "pvecm systemctl pvesh"),
        "ln -sf other .ssh/authorized_keys2": Outcome(0, "pvecm systemctl link"),
        f'rm {copy} {holder}; mkdir -p "$state_dir"; touch "$state_dir/join-storages"': Outcome(0, "pvecm systemctl"),
        failing("keep_installer_storages"): Outcome(1, "pvecm systemctl"),
        "phase=need": Outcome(0, "copy link lock"),
        "mkdir .ssh/authorized_keys.org": Outcome(1, "copy link lock"),
        failing("pmxcfs_is_up"): Outcome(1, "copy link lock"),
        failing("read_removed_access"): Outcome(1, "copy link lock"),
        failing("read_authorized_keys"): Outcome(1, "copy link lock"),
        failing("pvecm"): Outcome(1, "copy link lock"),
        failing("systemctl"): Outcome(1, "pvecm copy link lock"),
    }
    setup = f"ln -s authorized_keys.pvegen .ssh/authorized_keys2\n{MOUNTED}" + succeeding("print_login")
    remains = f"""[ ! -e {copy} ] || trace copy
        [ ! -L /root/.ssh/authorized_keys2 ] || trace link
        [ ! -e {holder} ] || trace lock"""
    assert_node_outcomes(shell, "want_join_finished", table, setup=setup, afterwards=remains)


def test_an_old_pvecm_does_not_join_with_a_new_rsync(shell: ShellRunner) -> None:
    setup = "phase=need\n" + succeeding("package_older") + printing("rsync", "rsync version 3.2.4")
    table = {
        "": Outcome(78, "", "join.rsync_failed"),
        printing("rsync", "rsync version 3.2.3"): Outcome(),
        failing("package_older"): Outcome(),
        MEMBER: Outcome(),
    }
    assert_node_outcomes(shell, "need_rsync_copies 7.3", table, setup=setup)
