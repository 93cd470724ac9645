"""The verdicts of the condition "logins", and the commands of the real logins."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.messages import has_script_message
from helpers.runtime_support import run_runtime
from helpers.shell_runner import ShellRunner
from scripts.sequences_support import make_key

pytestmark = pytest.mark.not_quick

KEYS = "/root/.ssh/authorized_keys"
# Root has logged in with its only key. Each setting "blocks METHOD TEXT" stands for one that forbids that method.
LOGIN = f"""
login="ssh root publickey $(read_authorized_keys <{KEYS} | cut -d ' ' -f 1)"
settings='' sshd_output='' unsafe='' other_nodes='' login_shell=/bin/sh hash='$6$salt$hash' expiry=''
print_login() {{ echo "$login"; }}
print_login_address() {{ echo 10.0.0.9; }}
print_sshd_settings() {{ printf '%s\\n' 'authorizedkeysfile .ssh/authorized_keys' "$settings"; }}
select_login_blockers() {{ sed -n "s/^blocks $3 //p"; }}
list_session_blockers() {{ :; }}
list_account_blockers() {{ :; }}
find_unsafe_key_path() {{ echo "$unsafe"; }}
consult() {{ case $1 in */sshd) echo "warning $sshd_output"; [ -z "$sshd_output" ] ;; *) "$@" ;; esac; }}
getent() {{
    case $1 in
        passwd) echo "$2:x:0:0::$HOME:$login_shell" ;;
        shadow) [ -n "$hash" ] && echo "$2:$hash:1:::::$expiry:" ;;
    esac
}}
"""


@pytest.fixture
def shell(tmp_path: Path) -> ShellRunner:
    shell = ShellRunner(tmp_path)
    shell.write(KEYS, make_key("root@pve2") + "\n")
    shell.write("/root/other", make_key("other") + "\n")
    shell.mock("ssh")
    shell.mock("ssh-keygen")
    shell.record("perl")
    return shell


@pytest.mark.parametrize(
    ("setup", "verdicts"),
    [
        (": >/etc/nologin; hash=!", "works"),
        ("sshd_output=typo", "broken"),
        ("sshd_output='privilege separation directory'", "unsure"),
        (f"cp other {KEYS}", "broken"),
        (f"rm {KEYS}; settings='authorizedkeyscommand /bin/keys'", "works"),
        ("print_key_file() { false; }", "unsure"),
        ("unsafe=/root", "broken"),
        ("unsafe=/root settings='strictmodes no'", "works"),
        ("settings='pubkeyacceptedalgorithms rsa-sha2-512'", "broken"),
        (f"settings='revokedkeys {KEYS}'", "broken"),
        ("settings='revokedkeys /root/missing'", "broken"),
        ("settings='revokedkeys /root/other'", "works"),
        ("settings='blocks pubkey denyusers root' disproved_causes='denyusers root'", "seen"),
        ("expiry=1", "broken"),
        ("login_shell=/bin/false", "broken"),
        (f"login='ssh anna password'; rm {KEYS}", "works"),
        ("login='ssh anna password'; getent() { false; }", "broken"),
        ("login='ssh anna password'; : >/etc/nologin", "broken"),
        ("login='ssh anna keyboard-interactive/pam' hash=!", "broken"),
        ("login='ssh anna password' hash=''", "works"),
        ("login='ssh root unknown' unsafe=/root", "works"),
        ("login='ssh root unknown' unsafe=/root hash=!", "unsure"),
        ("login=console unsafe=/root", "unsure"),
        # The further subjects are the other node's login, its tunnel, and the ssh client.
        ("other_nodes=pve2=10.0.0.2", "works works works works"),
        (f"other_nodes=pve2=10.0.0.2; rm {KEYS}; env() {{ echo typo >&2; false; }}", "broken unsure works broken"),
        (f"other_nodes=pve2=10.0.0.2 settings='revokedkeys {KEYS}'", "broken unsure works works"),
        (
            "other_nodes=pve2=10.0.0.2 settings='disableforwarding yes'; echo migration: insecure >/etc/pve/datacenter.cfg",
            "works works unsure works",
        ),
    ],
)
def test_a_login_is_broken_only_by_a_certain_fault(shell: ShellRunner, setup: str, verdicts: str) -> None:
    output = shell.run(f"{LOGIN}{setup}\njudge_logins").output
    assert [line.partition("|")[0] for line in output.splitlines()] == verdicts.split(), output
    assert has_script_message(output, "login.subject", address="10.0.0.9")


@pytest.mark.parametrize(
    ("key_type", "bits", "is_rejected"),
    [("ssh-rsa", 2048, True), ("ssh-rsa", 3072, False), ("ssh-ed25519", 256, False)],
)
def test_the_minimum_size_applies_only_to_rsa_keys(
    shell: ShellRunner, key_type: str, bits: int, is_rejected: bool
) -> None:
    shell.mock("ssh-keygen", f"echo {bits} SHA256:x")
    setting = "requiredrsasize 3072\n"
    assert shell.run(f"list_type_and_size_rejections '{key_type} AAAA'", setting).stdout == setting * is_rejected


@pytest.mark.parametrize(
    ("setup", "causes"),
    [
        ("", "new"),
        ("record_disproved_causes old", "new old"),
        ("disproved_causes=known", "known"),
        ("print_login_connection() { :; }", ""),
    ],
)
def test_disproved_causes_are_kept_for_one_login(shell: ShellRunner, setup: str, causes: str) -> None:
    mocks = "print_login_connection() { echo 10.0.0.9 4000 10.0.0.1 22; }; list_causes_against_login() { echo new; }"
    assert (
        shell.run(f'{mocks}\n{setup}\nfind_disproved_causes; echo "$disproved_causes"').output.split() == causes.split()
    )


@pytest.mark.parametrize(
    ("state", "status", "actions", "is_pending"),
    [
        ("active", 0, ["reload"], False),
        ("active", 1, ["reload"], True),
        ("failed", 0, ["reset-failed", "start"], True),
        ("inactive", 0, [], True),
    ],
)
def test_a_revert_starts_sshd_only_if_it_has_failed(
    shell: ShellRunner, state: str, status: int, actions: list[str], is_pending: bool
) -> None:
    pending = shell.write("/var/lib/pvegen/small/pending/sshd")
    shell.mock("systemctl", f'if [ "$*" = "is-active sshd" ]; then echo {state}; fi; exit {status}')
    shell.run("reload_condition_logins")
    changes = [call for call in shell.list_calls("systemctl") if "is-active" not in call]
    assert (changes, pending.exists()) == ([f"systemctl {action} sshd" for action in actions], is_pending)


@pytest.mark.parametrize(
    ("login", "addresses"),
    [
        ("pve2,to,main", "10.0.0.2"),
        ("pve2,from,main", "10.0.0.2 10.0.0.1"),
        ("pve2,to,10.7.0.0/24", "10.0.0.2 10.7.0.2"),
        ("pve2,from,10.7.0.0/24", "10.0.0.2 10.7.0.1"),
        ("pve9,to,main", ""),
    ],
)
def test_a_login_between_nodes_uses_the_addresses_of_its_network(
    shell: ShellRunner, login: str, addresses: str
) -> None:
    shell.mock("getent", "echo 10.0.0.1")
    shell.mock("ip", "echo 2: eno2 inet 10.7.0.1/24")
    shell.mock("ssh", "echo 2: eno2 inet 10.7.0.2/24")
    output = shell.run(f"run_node_login {login}; describe_node_login {login}").stdout
    targets = [word for call in shell.list_calls("ssh") for word in call.split() if word.startswith("root@")]
    assert targets == [f"root@{address}" for address in addresses.split()]
    assert has_script_message(output, "login.subject_between_in") == ("/" in login)


@pytest.mark.parametrize(
    ("setup", "logins"),
    [
        ("", "pve2,to,main pve2,from,main"),
        ("working_logins=pve3,to,main", "pve3,to,main"),
        ("failed_logins=pve2,to,main", ""),
        ("other_nodes=", ""),
    ],
)
def test_logins_are_assumed_only_if_none_was_tried(shell: ShellRunner, setup: str, logins: str) -> None:
    assert shell.run(f"list_member_nodes() {{ echo pve2; }}\n{setup}\nprint_assumed_logins").output.strip() == logins


@pytest.mark.parametrize(
    ("logins", "login_time", "sshd", "causes"),
    [
        ("root", "tomorrow", "true", "denied\n"),
        ("root", "yesterday", "true", ""),
        ("root", "tomorrow", "false", ""),
        ("root anna", "tomorrow", "true", ""),
    ],
)
def test_a_login_disproves_only_the_configuration_that_accepted_it(
    tmp_path: Path, logins: str, login_time: str, sshd: str, causes: str
) -> None:
    commands = f"""line_break='\n'
        print_login() {{ printf 'ssh %s password\\n' {logins}; }}
        print_login_address() {{ :; }}
        print_login_time() {{ date -d {login_time} +%s; }}
        list_logins_inputs() {{ echo {tmp_path}; }}
        judge_own_login() {{ echo broken denied; }}
        list_causes_against_login"""
    assert run_runtime(commands, paths={"/usr/sbin/sshd": Path(sshd)}) == causes
