"""A firewall change takes effect completely, or the previous files stay, whichever command fails."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.firewall_node_support import CLUSTER_FW, DISABLED, ENABLED, HOST_FW, TRIAL, make_member, run_on_member
from helpers.messages import has_script_message
from helpers.shell_runner import ShellResult, ShellRunner

pytestmark = pytest.mark.not_quick

OLD_RULES = "[RULES]\nIN ACCEPT -p tcp -dport 81\n"
HARMLESS = "want_firewall_lines '[RULES]' 'IN ACCEPT -p tcp -dport 82'"
RISKY = "want_firewall_lines '[RULES]' 'IN DROP -p tcp -dport 22' '@file node/pve1' '[OPTIONS]' 'tcpflags: 1'"
# What the guards and the administrator do while the script waits, by the file that they react to.
REACTIONS = {
    "pending": ": >before.pve1; : >before.pve2",
    "written": ": >loaded.pve1; : >loaded.pve2",
    "ready": "rm pending",
    "reverting": "IS_GUARD=yes sh /etc/pvegen-firewall.sh",
}


@pytest.fixture
def shell(tmp_path: Path) -> ShellRunner:
    shell = make_member(tmp_path)
    shell.write(CLUSTER_FW, ENABLED + OLD_RULES)
    return shell


def apply(shell: ShellRunner, lines: str = RISKY, enable: int = 1, **reactions: str) -> ShellResult:
    events = "\n".join(f"if [ -e {file} ]; then {code}; fi" for file, code in (REACTIONS | reactions).items())
    shell.mock(
        "sleep",
        f"""IFS=. read -r now _ </proc/uptime; echo $((now + 100)).00 0.00 >/proc/uptime
        if [ -n "$IS_GUARD" ]; then exit $((now > 3000)); fi
        cd {TRIAL} || exit 0
        {events}""",
    )
    shortcuts = "record_firewall_objects() { :; }; print_firewall_difference() { :; }; warn_of_rule_order() { :; }"
    return run_on_member(shell, f"{shortcuts}\n{lines}\nreconcile_firewall {enable}")


def assert_stopped(shell: ShellRunner, result: ShellResult, message: str) -> None:
    assert result.status == 1 and has_script_message(result.output, message), result.output
    assert (shell.read(CLUSTER_FW), shell.read(HOST_FW)) == (ENABLED + OLD_RULES, None)
    assert shell.read(f"{TRIAL}/pending") is None


@pytest.mark.parametrize(
    ("lines", "enable", "written", "prompt"),
    [
        (RISKY, 1, "-dport 22", "firewall.trying_remote"),
        (f"first_output='' only=firewall; {RISKY}", 1, "-dport 22", "firewall.trying"),
        (HARMLESS, 1, "-dport 82", None),
        (RISKY, 0, "enable: 0", None),
    ],
)
def test_only_a_risky_change_needs_a_confirmation(
    shell: ShellRunner, lines: str, enable: int, written: str, prompt: str | None
) -> None:
    result = apply(shell, lines, enable)
    assert result.status == 0, result.output
    assert all(text in str(shell.read(CLUSTER_FW)) for text in (written, "-dport 81"))
    for message in ("trying", "trying_remote", "unguarded", "still_broken", "nftables"):
        assert has_script_message(result.output, f"firewall.{message}") == (f"firewall.{message}" == prompt)
    assert ("pvegen-firewall-trial pve1 pve2\n" in result.stdout) == (prompt == "firewall.trying_remote")
    assert ("systemctl start pvegen-firewall" in shell.list_calls("systemctl")) == bool(enable)
    assert ("systemctl is-active pve-firewall" in shell.list_calls("systemctl")) == bool(prompt)


@pytest.mark.parametrize(
    ("program", "arguments", "message"),
    [
        ("awk", '*print ">"*cluster.fw', "unreadable"),
        ("awk", '{ print "?" $0 } /dev/null*100.fw', "unreadable"),
        ("awk", "*IsRemoving=*", "unreadable"),
        ("systemctl", "is-active pve-firewall", "off"),
        ("ssh", "*is-active pve-firewall", "off"),
        ("mkdir", "*/pvegen-firewall", "not_written"),
        ("mkdir", "*/firewall", "not_written"),
        ("cat", "*/cluster.fw", "not_written"),  # a revert would take the empty copy for a missing file
        ("sed", "*text cluster*", "not_written"),
        ("touch", "*/was-enabled", "not_written"),
        ("touch", "*/pending", "not_written"),
        ("cp", "*", "no_guard"),
        ("install", "*", "no_guard"),
        ("ln", "*", "no_guard"),
        ("systemctl", "start *", "no_guard"),
        ("ssh", "*start pvegen-firewall", "no_guard"),
        ("mv", "*/new.cluster *", "not_written"),
        ("mv", "*/new.node.pve1 *", "not_written"),
        ("touch", "*/written", "not_written"),
        ("date", "+%s.%N", "not_written"),
    ],
)
def test_a_failed_command_leaves_the_previous_files(
    shell: ShellRunner, program: str, arguments: str, message: str
) -> None:
    shell.write("/etc/pve/firewall/100.fw")
    shell.fail(program, arguments)
    assert_stopped(shell, apply(shell), f"firewall.{message}")


@pytest.mark.parametrize("function", ["print_firewall_guard", "print_firewall_guard_unit", "print_firewall_probe"])
def test_no_trial_starts_with_an_incomplete_guard(shell: ShellRunner, function: str) -> None:
    assert_stopped(shell, apply(shell, f"{function}() {{ false; }}; {RISKY}"), "firewall.not_written")


@pytest.mark.parametrize(
    ("file", "reaction", "message"),
    [
        ("pending", ": >before.pve1", "no_report"),
        ("pending", "rm pending", "no_report"),
        ("pending", REACTIONS["pending"] + "; echo >/etc/pve/nodes/pve2/host.fw", "edited"),
        ("written", ": >loaded.pve1", "not_loaded"),
        ("written", "mv pending reverting", "not_loaded"),
        ("ready", ":", "not_kept_remote"),
    ],
)
def test_a_failed_trial_leaves_the_previous_files(shell: ShellRunner, file: str, reaction: str, message: str) -> None:
    assert_stopped(shell, apply(shell, RISKY, 1, **{file: reaction}), f"firewall.{message}")


AT_CONSOLE = """
first_output='' PVEGEN_TERMINAL=/dev/tty1
can_confirm_firewall() { true; }
list_peers() { echo pve2; }
list_transfer_networks() { :; }
has_new_rules() { grep -q -e '-dport 22' /etc/pve/firewall/cluster.fw; }
run_node_login() { echo pvegen-login; }
ask_to_keep_firewall() { echo asked; }
"""
LOSES_LOGIN = "run_node_login() { if [ $1 = pve2,from,main ] && has_new_rules; then :; else echo pvegen-login; fi; }"


@pytest.mark.parametrize("setup", ["", "run_node_login() { if [ $1 = pve2,to,main ]; then echo pvegen-login; fi; }"])
def test_a_yes_at_the_console_keeps_the_change_if_no_login_is_lost(shell: ShellRunner, setup: str) -> None:
    result = apply(shell, f"{AT_CONSOLE}{setup}\n{RISKY}", ready=":")
    assert result.status == 0 and "asked" in result.stdout, result.output
    assert "-dport 22" in str(shell.read(CLUSTER_FW)) and not shell.get_path(TRIAL).exists()


@pytest.mark.parametrize(
    ("setup", "is_asked", "message"),
    [
        (LOSES_LOGIN, False, "login_lost"),
        ("has_member_quorum() { false; }", False, "member_lost"),
        ('cat() { [ "${1:-}" != /proc/uptime ] && command cat "$@"; }', False, "no_quorum"),
        ("ask_to_keep_firewall() { echo asked; has_member_quorum() { false; }; }", True, "member_lost"),
    ],
)
def test_a_lost_login_or_quorum_reverts_at_the_console(
    shell: ShellRunner, setup: str, message: str, *, is_asked: bool
) -> None:
    result = apply(shell, f"{AT_CONSOLE}{setup}\n{RISKY}", ready=":")
    assert_stopped(shell, result, f"firewall.{message}")
    assert ("asked" in result.stdout) == is_asked


OFFLINE = 'list_member_nodes() { if [ "${1:-}" = offline ]; then echo pve2; fi; }'


@pytest.mark.parametrize(("guard", "message"), [(REACTIONS["reverting"], "no_quorum"), (":", "not_reverted")])
def test_a_member_that_dies_at_the_question_is_named(shell: ShellRunner, guard: str, message: str) -> None:
    dies = f"ask_to_keep_firewall() {{ {OFFLINE}; rm {TRIAL}/asking; mkdir {TRIAL}/asking; extend_firewall_trial; }}"
    result = apply(shell, f"{AT_CONSOLE}{dies}\n{RISKY}", ready=":", reverting=guard)
    assert result.status == 1 and has_script_message(result.output, f"firewall.{message}")
    assert has_script_message(result.output, "firewall.went_offline", nodes="pve2")


@pytest.mark.parametrize("lines", [RISKY, HARMLESS])
def test_check_warns_of_the_limits_of_a_trial(shell: ShellRunner, lines: str) -> None:
    shell.write("/etc/pve/nodes/pve2/host.fw", "[OPTIONS]\nnftables: 1\n")
    output = apply(shell, f"call=check; pmxcfs_is_up() {{ true; }}; {OFFLINE}; {lines}").output
    assert output.count("# warning\n") == (2 if lines == RISKY else 0)
    for message in ("firewall.nftables", "firewall.unguarded"):
        assert has_script_message(output, message, nodes="pve2") == (lines == RISKY)


def test_an_interrupted_question_has_the_change_reverted(shell: ShellRunner) -> None:
    result = apply(shell, f"{AT_CONSOLE}ask_to_keep_firewall() {{ interrupted 130; }}\n{RISKY}", ready=":")
    assert result.status == 130 and shell.read(f"{TRIAL}/reverting") is not None


def test_a_harmless_change_is_reverted_if_its_trial_cannot_be_ended(shell: ShellRunner) -> None:
    shell.fail("mv", "*/kept")
    assert_stopped(shell, apply(shell, HARMLESS), "firewall.not_loaded")


def test_the_saved_files_stay_until_a_guard_has_restored_them(shell: ShellRunner) -> None:
    result = apply(shell, ready=":", reverting=":")
    assert result.status == 1 and has_script_message(result.output, "firewall.not_reverted")
    assert apply(shell, HARMLESS).status == 1
    assert shell.read(f"{TRIAL}/old.cluster") == ENABLED + OLD_RULES


def test_the_firewall_is_not_disabled_if_its_new_text_cannot_be_staged(shell: ShellRunner) -> None:
    shell.fail("sed", "*text cluster*")
    assert_stopped(shell, apply(shell, enable=0), "firewall.not_written")


@pytest.mark.parametrize(
    ("options", "order"), [(ENABLED, "cluster host host cluster"), (DISABLED, "host cluster cluster host")]
)
def test_the_firewall_is_enabled_last_and_disabled_first(shell: ShellRunner, options: str, order: str) -> None:
    shell.write(CLUSTER_FW, options)
    shell.record("mv")
    assert apply(shell, ready=":").status == 1
    assert [Path(call).stem for call in shell.list_calls("mv") if call.endswith(".fw")] == order.split()


def test_the_limits_of_a_trial_are_named(shell: ShellRunner) -> None:
    shell.fail("ssh", status=255)
    shell.write("/etc/pve/nodes/pve2/host.fw", "[OPTIONS]\nnftables: 1\n")
    result = apply(shell, written="echo bad rule >error.pve1; : >loaded.pve1")
    assert result.status == 0
    assert has_script_message(result.output, "firewall.unguarded", nodes="pve2")
    assert has_script_message(result.output, "firewall.nftables", nodes="pve2")
    assert has_script_message(result.output, "firewall.still_broken", errors="pve1: bad rule")


@pytest.mark.parametrize("options", [ENABLED, DISABLED])
def test_without_a_terminal_risky_rules_are_written_only_to_a_disabled_firewall(
    shell: ShellRunner, options: str
) -> None:
    shell.write(CLUSTER_FW, options)
    assert has_script_message(apply(shell, f"first_output=''; {RISKY}").output, "firewall.todo")
    text = str(shell.read(CLUSTER_FW))
    assert options.splitlines()[1] in text and ("-dport 22" in text) == (options == DISABLED)


@pytest.mark.parametrize(
    ("setup", "message"),
    [
        ("", "confirmed"),
        (f"rm {TRIAL}/loaded.pve2; ssh() {{ false; }}", "confirmed"),
        (f"mv {TRIAL}/pending {TRIAL}/reverting", "too_late"),
        ("is_login_newer_than() { false; }", "old_login"),
        ("ssh() { false; }", "cut_off"),
        ("mv() { false; }", "not_confirmed"),
    ],
)
def test_only_a_valid_confirmation_deletes_the_saved_files(shell: ShellRunner, setup: str, message: str) -> None:
    for file in ("pending", "ready", "old.cluster", "loaded.pve2"):
        shell.write(f"{TRIAL}/{file}")
    result = run_on_member(shell, f"is_login_newer_than() {{ true; }}\n{setup}\nkeep_firewall")
    assert has_script_message(result.output, f"firewall.{message}")
    assert (result.status, shell.read(f"{TRIAL}/old.cluster")) == ((0, None) if message == "confirmed" else (1, ""))
