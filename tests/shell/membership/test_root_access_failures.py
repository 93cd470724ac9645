"""A failure neither loses root's keys nor leaves its password login open."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers import workstation
from helpers.membership_support import MEMBER, assert_node_outcomes
from helpers.outcome_tables import Outcome, failing, failing_for, printing, succeeding
from helpers.shell_runner import DURING_APPLY, OWN_PART, ShellRunner

pytestmark = pytest.mark.not_quick


@pytest.fixture
def shell(tmp_path: Path) -> ShellRunner:
    return ShellRunner(tmp_path)


def test_a_failed_admit_leaves_no_password_login(shell: ShellRunner) -> None:
    shell.write("/etc/ssh/sshd_config")
    shell.mock("systemctl")
    shell.mock("systemd-run", 'exit "${timer_status:-0}"')
    setup = MEMBER + succeeding("need_pve_answers", "sshd_accepts", "list_root_login_blockers", "private_directories")
    table = {
        "": Outcome(0, "password_login drop_in", "admit.opened"),
        failing("is_member"): Outcome(78, "", "admit.no_cluster"),
        failing("sshd_accepts"): Outcome(78, "", "admit.rejected"),
        failing("print_admitting_config"): Outcome(1, "", "file.failed"),
        printing("list_root_login_blockers", "denyusers root"): Outcome(1, "", "admit.forbidden"),
        failing_for("cat", "''"): Outcome(1, "", "file.failed"),
        "export timer_status=1": Outcome(1, "", "admit.no_timer"),
        failing_for("mkdir", "*.service.d"): Outcome(1, "", "file.failed"),
        'mkdir -p "$admission_unit"': Outcome(1, "", "file.failed"),
        failing_for("systemctl", "restart*"): Outcome(1, "", "systemctl restart ssh"),
    }
    remains = """! grep -q -s 'PermitRootLogin yes' "$admission" || trace password_login
        [ ! -f "$admission_unit" ] || trace drop_in"""
    assert_node_outcomes(shell, "call_admit", table, setup=setup, afterwards=remains)


def test_close_fails_while_sshd_still_uses_the_copy(shell: ShellRunner) -> None:
    table = {
        "": Outcome(0, "", "admit.closed"),
        """echo 'rm "$0"' >"$admission_ends" """: Outcome(0, "", "admit.closed"),
        'echo false >"$admission_ends"': Outcome(1, "", "admit.not_closed"),
    }
    setup = succeeding("begin_call", "take_lock", "systemctl", "open_store")
    assert_node_outcomes(shell, "call_close", table, setup=setup)


def test_admit_is_offered_only_if_a_join_needs_it_and_ends_after_the_last(shell: ShellRunner) -> None:
    shell.mock("ssh-keygen")
    shell.write("/run/pvegen/close")
    setup = succeeding("look_member", "ask_yes", "print_wrapped") + printing("list_root_login_blockers", "no")
    setup += "member_nodes='pve1 pve2'; run_own_command() { trace $1; }"
    complete = "member_nodes='pve1 pve2 pve3'\n"
    table = {
        "": Outcome(0, "admit"),
        succeeding("list_root_login_blockers"): Outcome(),
        failing("ask_yes"): Outcome(0, "", "admit.later"),
        failing("run_own_command"): Outcome(1),
        complete: Outcome(0, "close"),
        complete + "rm /run/pvegen/close": Outcome(),
        complete + failing("run_own_command"): Outcome(0, "end_ask_early"),
    }
    assert_node_outcomes(shell, "prepare_for_joins && close_after_last_join", table, setup=setup)


def test_the_present_keys_survive_each_failure_to_add_one(shell: ShellRunner) -> None:
    keys = "/etc/pve/priv/authorized_keys"
    shell.write(keys, "ssh-rsa old_key")
    unwritten = Outcome(1, "old_key", "ssh.keys_unwritten")
    table = {
        "": Outcome(0, "old_key new_key"),
        f"echo ssh-rsa new_key >{keys}": Outcome(0, "new_key"),
        "phase=need": Outcome(0, "old_key"),
        "rm .ssh/*": Outcome(0, "want_block old_key"),
        failing_for("awk", "1*"): unwritten,
        f"mkdir {keys}.pvegen": unwritten,
        failing("mv"): unwritten,
    }
    command, setup = "echo ssh-rsa new_key | want_authorized_keys", f"mkdir .ssh; ln -s {keys} .ssh/"
    assert_node_outcomes(shell, command, table, setup=setup, afterwards=f"trace $(cut -d ' ' -f 2 {keys})")


def test_a_deleted_key_of_a_member_returns_only_if_that_member_still_has_it(shell: ShellRunner) -> None:
    keys = "/etc/pve/priv/authorized_keys"
    shell.write(keys, "ssh-rsa other_key\n")
    setup = f"mkdir .ssh; ln -s {keys} .ssh/; member_nodes='pve1 pve2'\n{MEMBER}{succeeding('is_up')}"
    setup += printing("ssh_to", "ssh-rsa new_key root@pve2")
    added = Outcome(0, "other_key old_key")
    table = {
        "phase=need": Outcome(78, "other_key", "ssh.key_replaced"),
        "": Outcome(0, "other_key"),
        failing("ssh_to"): Outcome(0, "other_key", "ssh.key_unconfirmed"),
        failing("is_up"): Outcome(0, "other_key", "ssh.key_unconfirmed"),
        f"{failing('ssh_to')}phase=need": Outcome(0, "other_key"),
        printing("ssh_to", "ssh-rsa old_key another comment"): added,
        "member_nodes='pve1 pve3'": added,
        failing("is_member"): added,
        f"phase=need; echo ssh-rsa old_key >>{keys}": added,
    }
    command = "want_authorized_keys pve3 pve2 <<END\nssh-rsa other_key\nssh-rsa old_key\nEND\n:"
    assert_node_outcomes(shell, command, table, setup=setup, afterwards=f"trace $(cut -d ' ' -f 2 {keys})")


def test_a_private_key_is_never_replaced_or_left_without_its_public_key(shell: ShellRunner) -> None:
    shell.mock("ssh-keygen", 'for file do :; done; echo new_key | tee "$file" >"$file.pub"; exit "${keygen_status:-0}"')
    private_key = "mkdir .ssh; echo old_key >.ssh/id_rsa"
    unwritten = Outcome(1, "", "file.failed")
    table = {
        "": Outcome(0, "new_key"),
        "mkdir .ssh": Outcome(0, "new_key"),
        "phase=need": Outcome(),
        f"{private_key}; echo public >.ssh/id_rsa.pub": Outcome(0, "old_key"),
        f"{private_key}; phase=need": Outcome(78, "old_key", "ssh.half_key"),
        failing("mkdir"): unwritten,
        "export keygen_status=1": unwritten,
        failing_for("mv", "*.pub"): unwritten,
        failing_for("mv", "*id_rsa"): unwritten,
    }
    remains = "[ ! -e /root/.ssh/id_rsa ] || trace $(cat /root/.ssh/id_rsa)"
    assert_node_outcomes(shell, "want_root_key", table, setup=succeeding("keep", "add_line"), afterwards=remains)


def test_the_keys_command_needs_a_key(shell: ShellRunner) -> None:
    shell.write("/root/.ssh/id_rsa.pub", "ssh-rsa AAAA root@attic\n")
    table = {"": Outcome(0, "", '"ssh-rsa AAAA root@pve1"'), "rm .ssh/*": Outcome(1, "", "keys.none")}
    assert_node_outcomes(shell, "call_keys", table)


def test_a_policy_that_would_end_the_own_login_is_not_set(shell: ShellRunner) -> None:
    setup = printing("print_sshd_settings", "permitrootlogin yes") + printing("print_login", "ssh root password")
    table = {
        "": Outcome(1, "", "ssh.root_password_needed"),
        "phase=need": Outcome(1),
        "call=verify": Outcome(),
        printing("print_login", "ssh root publickey"): Outcome(),
        printing("print_sshd_settings", "permitrootlogin without-password"): Outcome(),
    }
    assert_node_outcomes(shell, "keeps_own_root_login prohibit-password", table, setup=setup)


def test_the_kept_policy_is_the_one_from_before_pvecm(shell: ShellRunner) -> None:
    setup = "phase=need policy=keep; want_block() { cat; }\n" + printing("root_login", "yes")
    setup += succeeding("list_login_blockers")
    recorded = "printf '# BEGIN pvegen small: root login\\n%s no\\n' '{}' >$sshd_config"
    blocked = printing("list_login_blockers", "denyusers root")
    shell.write("/etc/ssh/sshd_config")
    table = {
        "": Outcome(0, "want_no_block"),
        recorded.format('"PermitRootLogin"'): Outcome(0, "", '"PermitRootLogin" no'),
        recorded.format(" PermitRootLogin"): Outcome(0, "", '"PermitRootLogin" no'),  # as written up to 0.15.0
        printing("root_login", "no"): Outcome(0, "", '"PermitRootLogin" no'),
        "policy=yes": Outcome(0, "", '"PermitRootLogin" yes'),
        blocked: Outcome(78, "want_no_block", "ssh.root_let_in_failed"),
        f"{blocked}other_nodes=''": Outcome(0, "want_no_block"),
        f"{blocked}phase=want root_policy=yes": Outcome(0, "want_no_block"),
    }
    assert_node_outcomes(shell, 'want_root_login "$policy"', table, setup=setup)


def test_a_configuration_that_sshd_rejects_is_refused(tmp_path: Path) -> None:
    runtime = workstation.get_renderer().get_runtime("ifupdown2").text.replace("/usr/sbin/sshd", "sshd")
    shell = ShellRunner(tmp_path, OWN_PART + runtime + DURING_APPLY)
    table = {succeeding("sshd"): Outcome(), failing("sshd"): Outcome(78, "", "ssh.fine_failed")}
    assert_node_outcomes(shell, "need_valid_sshd_config", table, setup="phase=need")
