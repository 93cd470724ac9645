"""Passwords are disabled only if a key still logs in, and verify names the settings that block a key."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.account_cases import (
    ANNAS_KEYS,
    ENTRIES,
    KEY,
    ROOT_KEYS,
    check_account_case,
)
from helpers.shell_cases import Case, Files

pytestmark = pytest.mark.not_quick


SSHD = """
settings='' key_files=.ssh/authorized_keys
ask_sshd() {
    printf '%s\\n' "$settings" "authorizedkeysfile $key_files" 'strictmodes yes'
    awk '!/^#/ { print tolower($1), $2 }' "$(existing "$sshd_config")"
}
print_sshd_settings() { ask_sshd; }
sshd_accepts() { :; }
print_login() { echo ssh root publickey KEY; }
print_login_address() { :; }
look_at_unit() { unit_active=''; }
list_trusted_key_files() { echo "own /home/anna/$key_files"; }
list_key_rejections() { :; }
mkdir -p "$state_dir/pending"
"""
CONFIG = "/etc/ssh/sshd_config"
BLOCK = """# BEGIN pvegen small: password login
 PasswordAuthentication no
 KbdInteractiveAuthentication no
 ChallengeResponseAuthentication no
# END pvegen small: password login
"""
ENABLED: Files = {CONFIG: "Port 22\n"}
DISABLED: Files = {CONFIG: BLOCK + "Port 22\n"}
UNIT_ENTRY = "accounts unit ssh\n"
DISABLE = f"key_files={ROOT_KEYS}; want_no_password_login ssh"
RELOAD = ["systemctl reload-or-restart ssh"]
BY_PASSWORD = "print_login() { echo ssh anna password; }"
VERIFY_MATCH = f"call=verify settings='passwordauthentication yes'; {DISABLE}"
VERIFY_KEY = "call=verify; expect_key_logins anna KEY"
WRITABLE_HOME = "call=verify; run_as_account() { echo /home/anna; }"

PASSWORDS = {
    "disable": Case(DISABLE, given=ENABLED, changes=DISABLED, calls=RELOAD, store={"entries": UNIT_ENTRY}),
    "at the console": Case(
        f"print_login() {{ echo console; }}; {DISABLE}", given=ENABLED, changes=DISABLED, calls=RELOAD
    ),
    "take over": Case(f"{BY_PASSWORD}; {DISABLE}", 0, "undo.take_over", given=DISABLED),
    "login by password": Case(f"{BY_PASSWORD}; {DISABLE}", 0, "login.password", given=ENABLED),
    "that fails no requirement": Case(f"phase=need; {BY_PASSWORD}; {DISABLE}", given=ENABLED),
    "second factor": Case(
        f"settings='authenticationmethods publickey,password'; {DISABLE}", 0, "login.password", given=ENABLED
    ),
    "the key is gone": Case(DISABLE, 0, "login.password", given={**ENABLED, ROOT_KEYS: ""}),
    "the plan has lacked the key": Case(f"lacks_key_login=yes; {DISABLE}", 0, "login.password", given=ENABLED),
    "key of a command": Case("settings='authorizedkeyscommand /bin/keys'; can_log_in_again_by_key"),
    "invalid configuration": Case(
        f"phase=need; sshd_accepts() {{ false; }}; {DISABLE}", 0, "ssh.fine_failed", given=DISABLED
    ),
    "sshd rejects the block": Case(f"sshd_accepts() {{ false; }}; {DISABLE}", 1, "file.rejected", given=ENABLED),
    "no effect": Case(
        f"are_passwords_disabled() {{ false; }}; {DISABLE}", 1, "ssh.no_passwords_failed", given=DISABLED
    ),
    "Match block": Case(
        VERIFY_MATCH, 0, "ssh.password_override", given={**DISABLED, "/etc/shadow": "anna:hash:::::::\n"}
    ),
    "Match block without passwords": Case(VERIFY_MATCH, given=DISABLED),
    "undo": Case(
        "undo_password_login",
        given={**DISABLED, ENTRIES: UNIT_ENTRY},
        changes=ENABLED,
        calls=RELOAD,
        store={"entries": ""},
    ),
    "undo of a block without its end": Case(
        "call=rollback; undo_password_login",
        0,
        "run.hand_failed",
        given={CONFIG: BLOCK.replace("END", ""), ENTRIES: UNIT_ENTRY},
        store={"entries": UNIT_ENTRY},
    ),
}
KEY_LOGINS = {
    "accepted": Case(VERIFY_KEY),
    "blocked": Case(f"settings='denyusers anna'; {VERIFY_KEY}", 0, "account.blocked"),
    "blocked for some": Case(
        f"settings='denyusers anna'; list_general_blockers() {{ :; }}; {VERIFY_KEY}", 0, "key.blocked"
    ),
    "apply only notes": Case("settings='denyusers anna'; expect_key_logins anna KEY", 0, "key.blocked"),
    "rejected type": Case(f"list_key_rejections() {{ echo type; }}; {VERIFY_KEY}", 0, "key.rejected"),
    "another key file": Case(f"key_files=keys; {VERIFY_KEY}", 0, "key.rejected"),
    "missing key": Case("call=verify; expect_key_logins anna NEW"),
    "writable home": Case(f"{WRITABLE_HOME}; expect_account_keys anna", 0, "key.writable"),
    "writable home in apply": Case(f"{WRITABLE_HOME}; call=apply; expect_account_keys anna"),
    "missing account": Case(f"{WRITABLE_HOME}; expect_account_keys ben"),
    "private home": Case("call=verify; expect_account_keys anna"),
    "forced command": Case(
        "call=verify; expect_key_with_shell anna=KEY",
        0,
        "ssh.only_forced_commands",
        given={ANNAS_KEYS: f'command="exit" {KEY}'},
    ),
    "shell": Case("call=verify; expect_key_with_shell anna=KEY"),
    "root's link is missing": Case("call=verify; expect_shared_root_keys", 0, "key.link_failed"),
    "root's link": Case(
        "call=verify; expect_shared_root_keys", given={"/root/.ssh/authorized_keys": f"-> ../..{ROOT_KEYS}"}
    ),
}


@pytest.mark.parametrize("name", PASSWORDS)
def test_the_password_block_changes_only_if_that_is_safe(tmp_path: Path, name: str) -> None:
    check_account_case(tmp_path, PASSWORDS[name], SSHD)


@pytest.mark.parametrize("name", KEY_LOGINS)
def test_a_key_is_reported_only_if_it_cannot_log_in(tmp_path: Path, name: str) -> None:
    check_account_case(tmp_path, KEY_LOGINS[name], SSHD)
