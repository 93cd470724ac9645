"""The reader of authorized_keys, and the guards that keep administrators and nodes from being locked out."""

from __future__ import annotations

import pytest
from helpers.account_support import make_key
from helpers.library_support import run_library
from helpers.runtime_support import mock_output, read_chapters, run_runtime

from pvegen.tables.accounts.model import compute_fingerprint

pytestmark = pytest.mark.not_quick

KEY, OTHER = make_key("anna@laptop"), make_key("other")
USED, UNUSED = compute_fingerprint(KEY), compute_fingerprint(OTHER)
SETUP = """
line_break='
'
call=apply node=pve1 other_nodes='pve2=10.0.0.2 pve3=10.0.0.3'
get_account_field() { if [ "$2" = 0 ]; then echo root; else echo anna; fi; }
ask() { if "$@"; then echo yes; else echo no; fi; }
"""
SSH = "SSH_CONNECTION=10.0.0.9 4000 10.0.0.1 22\n"


def accept(method: str, user: str, client: str = "10.0.0.9 port 4000") -> str:
    """Returns sshd's message about a login."""
    key = f": ED25519 {USED}" if method == "publickey" else ""
    return f"Accepted {method} for {user} from {client} ssh2{key}\n"


def test_keys_are_found_as_sshd_finds_them() -> None:
    text = f'# {OTHER}\n\n {KEY}\r\ncommand="echo \\" {OTHER}",no-pty {KEY}\n{OTHER} token=$ecret\nnot a key\n'
    assert run_library("read_authorized_keys", text) == [
        f"{USED} 3 plain {KEY}",
        f"{USED} 4 options {KEY}",
        f"{UNUSED} 5 plain {OTHER.removesuffix(' other')}",
    ]


@pytest.mark.parametrize(
    ("traces", "log", "protected"),
    [
        ("Program=login\nUser=0\n", "", ""),
        ("SUDO_UID=1500\nProgram=login\n", "", "account"),
        (SSH, accept("publickey", "root"), "used"),
        (SSH, accept("password", "root", "10.0.0.9 port 40001") + accept("publickey", "root"), "used"),
        (SSH, accept("password", "root"), "password"),
        (SSH + "User=1500\n", accept("publickey", "anna"), "account annas"),
        (SSH, "", "used unused password"),
        (SSH + "SUDO_UID=1500\n", "", "account used unused annas password"),
        ("Service=sshd\nUser=0\n", accept("publickey", "root"), "used unused password"),
        (SSH + "Program=tmux: server\n", accept("publickey", "root"), "used unused password"),
        (SSH.replace("0.9", "0.2"), accept("publickey", "root", "10.0.0.2 port 4000"), "used unused"),
    ],
)
def test_whatever_the_login_may_depend_on_is_protected(traces: str, log: str, protected: str) -> None:
    questions = {
        "account": "is_login_account anna",
        "used": f"is_login_key root {USED}",
        "unused": f"is_login_key root {UNUSED}",
        "annas": f"is_login_key anna {USED}",
        "password": "eval '! can_log_in_again_by_key'",
    }
    mocks = mock_output("list_login_traces", traces) + mock_output("read_sshd_log", log)
    mocks += "print_sshd_settings() { echo authenticationmethods any; }\nis_key_in_use() { true; }\n"
    commands = read_chapters("password-login") + SETUP + mocks + "".join(f"ask {one}\n" for one in questions.values())
    answers = zip(questions, run_runtime(commands).split(), strict=True)
    assert [name for name, answer in answers if answer == "yes"] == protected.split()


WEB_SHELL = "ssh 30\ntermproxy 20\ntask UPID:pve2: 10\npvedaemon 1\n"


@pytest.mark.parametrize(
    ("traces", "ancestry", "is_console"),
    [
        ("", WEB_SHELL, True),
        ("", "Welcome to pve2\nssh 30\nvncterm 20\n", True),
        ("", "ssh 40\nbash 30\nlogin 20\ntermproxy 10\n", True),
        ("", "ssh 40\nsudo 30\nbash 20\nlogin 1\n", True),
        ("Program=tmux: server\n", WEB_SHELL, False),
        ("", "ssh 40\nbash 30\nsshd-session 20\nsshd 1\n", False),
        ("", "ssh 40\nbash 30\nlogin 20\nsshd 1\n", False),
        ("", "ssh 50\nbash 40\nscreen 30\nbash 20\nlogin 1\n", False),
        ("", "ssh 30\nbash 20\ntmux: server 1\n", False),
        ("", "ssh 20\nsh 1\n", False),
        ("", "socat 30\nbash 20\nlogin 1\n", False),
        ("", "", False),
    ],
)
def test_a_relayed_login_protects_other_keys_unless_it_began_at_a_console(
    traces: str, ancestry: str, is_console: bool
) -> None:
    mocks = mock_output("list_login_traces", SSH.replace("0.9", "0.2") + traces)
    mocks += mock_output("read_sshd_log", accept("publickey", "root", "10.0.0.2 port 4000"))
    mocks += mock_output("read_members", "node pve2 2 1 10.0.0.2\n") + mock_output("ssh_to", ancestry)
    answers = run_runtime(f"{SETUP}{mocks}ask is_login_key root {USED}; ask is_login_key root {UNUSED}")
    assert answers.split() == ["yes", "no" if is_console else "yes"]


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ("authenticationmethods any\nauthorizedkeysfile .ssh/none FILE", "yes"),
        ("authenticationmethods password,publickey\nauthorizedkeysfile FILE", "no"),
        ("authenticationmethods any\nauthorizedkeysfile /nonexistent", "no"),
    ],
)
def test_passwords_stay_unless_the_key_alone_still_logs_in(tmp_path, settings: str, expected: str) -> None:
    (tmp_path / "keys").write_text(f"{KEY}\n")
    mocks = mock_output("print_login", f"ssh root publickey {USED}\n")
    mocks += mock_output("print_sshd_settings", settings.replace("FILE", str(tmp_path / "keys")))
    assert run_runtime(f"{read_chapters('password-login')}{SETUP}{mocks}ask can_log_in_again_by_key") == f"{expected}\n"


@pytest.mark.parametrize(
    ("key", "answers", "verdict"),
    [
        (make_key("renamed", "ssh-rsa"), "key FINGERPRINT", "node"),
        (make_key("root@pve2", "ssh-rsa"), "key another", "other"),
        (make_key("root@pve2", "ssh-rsa"), "unasked pve2", "node"),
        (make_key("root@pve3.example.org", "ssh-rsa"), "key another", "node"),
        (make_key("renamed", "ssh-rsa"), "unasked pve2", "unsure"),
        (KEY, "unasked pve2", "other"),
        (make_key("root@pve3 pvegen 1a2b on pve1: pve3 joins", "ssh-rsa"), "key another", "node"),
    ],
)
def test_the_keys_of_nodes_are_recognized(key: str, answers: str, verdict: str) -> None:
    fingerprint = compute_fingerprint(key)
    mocks = mock_output("print_key_file_of", f"{key}\n") + "look_member() { member_nodes='pve1 pve2'; }\n"
    question = f"judge_root_key {fingerprint} '{answers.replace('FINGERPRINT', fingerprint)}'"
    assert run_runtime(SETUP + mocks + question) == f"{verdict}\n"


def test_an_undescribed_account_is_not_closed_by_its_own_login() -> None:
    commands = f"""{read_chapters("undescribed-access")}{SETUP}
        phase=want kept_accounts=''
        list_regular_accounts() {{ printf '%s\\n' anna ben; }}
        has_entry() {{ false; }}
        print_account_access() {{ echo -sudo; }}
        print_login() {{ echo account anna; }}
        spare_revocation() {{ echo "spared $1"; }}
        remove_by_plan() {{ echo "removed $1" && false; }}
        want_exclusive_accounts"""
    assert run_runtime(commands).splitlines() == ["spared anna", "removed account/ben"]
