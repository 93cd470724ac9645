"""Tests which PermitRootLogin returns when ssh.root_login is deleted, and when that must wait."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.membership_support import assert_node_outcomes
from helpers.outcome_tables import Outcome, printing
from helpers.shell_runner import ShellRunner

SSHD = "/etc/ssh/sshd_config"
# Like sshd, this takes the first value: that of -o, or else that of the file.
SETUP = r"""
print_sshd_settings() {
    case ${3:-} in -o) echo "$4" | tr = ' ' ;; -f) cat "$4" ;; *) cat "$sshd_config" ;; esac |
        tr -d '"' | sed -n 's/^PermitRootLogin/permitrootlogin/p' | head -n 1
}
print_login() { :; }
print_login_address() { echo 10.0.0.9; }
"""
CONSENTING = """
root_by_key=prohibit-password other_nodes=''
has_consent() { :; }
differs() { shift 3; "$@"; }
path_differs() { differs "$@"; }
write_file() { printf %s "$2" >"$1"; }
"""


def format_config(own: str, block: str = "", remembered: str = "") -> str:
    comment = f"# Without ssh.root_login: {remembered}\n" if remembered else ""
    lines = f'# BEGIN pvegen small: root login\n{comment}"PermitRootLogin" {block}\n# END pvegen small: root login\n'
    return f"{lines if block else ''}PermitRootLogin {own}\n"


@pytest.mark.parametrize(
    ("before", "argument", "after"),
    [
        pytest.param(("no", "yes", "prohibit-password"), "", ("no",), id="a later edit counts"),
        pytest.param(("yes", "prohibit-password", "yes"), "kept", ("yes",), id="the installer's line"),
        pytest.param(("yes", "yes", "without-password"), "", ("yes", "prohibit-password"), id="after pvecm"),
        pytest.param(("no", "yes", "no"), "kept", ("no", "no"), id="before pvecm"),
        pytest.param(("yes", "yes"), "kept", ("yes", "no"), id="the store's original"),
    ],
)
def test_the_earlier_policy_returns(
    tmp_path: Path, before: tuple[str, ...], argument: str, after: tuple[str, ...]
) -> None:
    shell = ShellRunner(tmp_path)
    shell.write(SSHD, format_config(*before))
    original = 'mkdir -p "$state_dir/first$ssh_dir"; echo PermitRootLogin no >"$state_dir/first$sshd_config"'
    result = shell.run(f"{SETUP}{CONSENTING}{original}\nrestore_root_policy {argument}\ncat {SSHD}")
    assert result.output == format_config(*after)


def test_the_undo_waits_for_a_plan_and_locks_nobody_out(tmp_path: Path) -> None:
    shell = ShellRunner(tmp_path)
    shell.write(SSHD, format_config("prohibit-password", "yes", "prohibit-password"))
    forbidding = "sed -i 's/^PermitRootLogin .*/PermitRootLogin no/' $sshd_config\n"
    by_key = printing("print_login", "ssh root publickey")
    table = {
        "": Outcome(0, "differs"),
        by_key: Outcome(0, "differs"),
        forbidding + "other_nodes=''": Outcome(0, "differs"),
        "has_consent() { false; }; call=verify": Outcome(0, "", "ssh.policy_stays"),
        "declined_undos=ssh/root-login": Outcome(),
        printing("print_login", "ssh root password"): Outcome(0, "", "ssh.root_password_needed"),
        forbidding: Outcome(0, "", "ssh.root_key_needed"),
        forbidding + by_key + "other_nodes=''": Outcome(0, "", "ssh.root_key_needed"),
        "print_sshd_settings() { :; }": Outcome(0, "", "ssh.own_policy_unknown"),
    }
    assert_node_outcomes(shell, "restore_root_policy", table, setup=SETUP + "has_consent() { :; }")
