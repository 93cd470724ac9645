"""A ShellRunner node with the account anna, who has one SSH key, as root has. A key's fingerprint is its second word."""

from __future__ import annotations

from pathlib import Path

from helpers.shell_cases import STORE, Case, Files, write_files
from helpers.shell_runner import ShellRunner

ANNAS_KEYS = "/home/anna/.ssh/authorized_keys"
ROOT_KEYS = "/etc/pve/priv/authorized_keys"
SUDO_FILE = "/etc/sudoers.d/pvegen-anna"
ENTRIES = f"{STORE}/entries"
KEY = "ssh-ed25519 KEY laptop\n"
EXPIRED: Files = {"/etc/shadow": "anna:*::::::1:\n"}
OWN_LOGIN = "is_login_account() { :; }; is_login_key() { :; }"
SHARED_SOURCE = "list_key_sources() { echo shared /etc/ssh/keys; }"

_FILES = {
    "/etc/login.defs": "UID_MIN 1000\n",
    "/etc/passwd": "backup:x:34:34::/:/bin/sh\nanna:x:1000:1000:Anna:/home/anna:/bin/sh\n",
    "/etc/shadow": "anna:*:::::::\n",
    "/etc/group": "adm:x:4:anna\nstaff:x:50:\n",
    "/etc/shells": "/bin/sh\n/bin/bash\n/bin/false\n",
    "/etc/pve/local": "-> nodes/pve1",
    f"{STORE}/paths": "# STEP SERVICE SHA-256 PATH\n",
    ANNAS_KEYS: KEY,
    ROOT_KEYS: KEY,
    SUDO_FILE: None,
}
_SETUP = """
step=accounts maker=pve1 makes=yes secret='' kept_accounts=''
is_login_account() { false; }
is_login_key() { false; }
list_key_sources() { :; }
read_process_states() { :; }
run_as_account() { sh -c "$2" sh "${3:-}"; }
useradd() { if [ "$1" = -D ]; then echo HOME=/home; else command useradd "$@"; fi; }
"""
_PARSE_KEYS = """exec awk '/ssh-/ { sub(/^.* ssh-/, "ssh-"); print $2, NR, "plain", $0 }'"""
_WATCHED = ("useradd", "usermod", "gpasswd", "groupadd", "chage", "chpasswd", "loginctl", "systemctl")


def check_account_case(folder: Path, case: Case, setup: str = "") -> None:
    shell = ShellRunner(folder)
    write_files(shell, _FILES)
    for program in (*_WATCHED, "visudo", "sudo"):
        shell.mock(program)
    shell.mock("usermod", '[ "$1" != -e ] || echo "anna:*::::::$2:" >/etc/shadow')
    shell.mock("getent", 'grep -e "^$2:" -e ":x:$2:" /etc/$1 || exit 2')
    shell.mock("perl", _PARSE_KEYS)
    shell.mock("ss")
    case.check(shell, _SETUP + setup, _WATCHED)
