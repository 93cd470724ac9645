"""The comparison of verdicts, and the judges of NIC names and logins, on text and with the real udev."""

from __future__ import annotations

import shlex
import subprocess
from pathlib import Path

import pytest
from helpers import workstation
from helpers.runtime_support import mock_output, run_runtime
from scripts.sequences_support import make_key

MAC = "02:00:00:00:00:01"
LINK = "/etc/systemd/network/10-site.link"
RULE = "/etc/udev/rules.d/70-site.rules"
# udev's net_id offers such a name for a PCI card.
PREDICTABLE_NAME = {RULE: 'SUBSYSTEM=="net", ENV{ID_NET_NAME_PATH}="lan0"\n'}
# A NIC that udev has renamed, in namespaces of the test. The machine's own rules are hidden.
NAMESPACE = f"""set -e
mount -t sysfs none /sys
for directory in /etc/systemd/network /etc/udev/rules.d /run; do mount -t tmpfs -o mode=755 none $directory; done
ip link add eth0 address {MAC} type veth peer name peer0
ip link set eth0 name lan0
ip link set lan0 up
set +e
"""


@pytest.mark.parametrize(
    ("before", "after", "lost"),
    [
        ("a|works|x|", "a|broken|x|why|not", "a|x: why|not"),
        ("a|works|x|", "a|unsure|x|why", "a|x: why"),
        ("a|unsure|x|", "a|broken|x|why", "a|x: why"),
        ("a|broken|x|old\na|works|y|", "a|broken|x|new\na|works|y|", ""),
        ("a|broken|x|old\na|works|y|", "a|works|x|\na|broken|y|why", "a|y: why"),
        ("a|works|x|", "a|works|x|\na|broken|new|why\na|unsure|other|why", "a|new: why"),
        ("a|broken|x|old", "a|broken|new|why", ""),
        ("b|works|x|", "a|broken|x|why", ""),
        ("a|works|x|", "", ""),
    ],
)
def test_each_subject_is_judged_separately(before: str, after: str, lost: str) -> None:
    assert run_runtime(f"list_lost_subjects {shlex.quote(before)} {shlex.quote(after)}").strip() == lost


def format_link_file(name: str) -> str:
    return f"[Match]\nMACAddress={MAC}\n[Link]\nName={name}\nMTUBytes=1400\n"


def format_policy_files(policy: str) -> dict[str, str]:
    """Returns files with which udev offers the NIC two names, and chooses by this policy."""
    return {
        RULE: 'SUBSYSTEM=="net", ENV{ID_NET_NAME_PATH}="lan0", ENV{ID_NET_NAME_MAC}="enx02"\n',
        LINK: f"[Match]\nOriginalName=lan*\n[Link]\nNamePolicy={policy}\n",
    }


def run_with_udev(files: dict[str, str], commands: str) -> str:
    """Runs commands of the runtime where lan0 is the only NIC in use, and these files exist."""
    writes = "".join(f"printf %s {shlex.quote(text)} >{path}\n" for path, text in files.items())
    runtime = workstation.get_renderer().get_runtime("none").text
    script = f"{NAMESPACE}{writes}{runtime}\nlist_used_nics() {{ echo lan0; }}\n{commands}"
    done = subprocess.run(["unshare", "-n", "-m", "sh"], input=script, capture_output=True, text=True, check=True)
    return done.stdout


@pytest.mark.needs("root", "udevadm")
@pytest.mark.parametrize(
    ("files", "verdict", "cause"),
    [
        ({LINK: format_link_file("wan0")}, "broken", f"{LINK} renames it to wan0"),
        ({LINK: format_link_file("lan0")}, "works", ""),
        ({LINK: format_link_file("lan0"), RULE: 'SUBSYSTEM=="net", NAME="wan1"\n'}, "broken", f"{RULE}:1 renames"),
        ({}, "unsure", "no udev rule"),
        (PREDICTABLE_NAME, "works", ""),
        (format_policy_files("keep mac path"), "broken", f"{LINK} renames it to enx02"),
        (format_policy_files(""), "unsure", "no udev rule"),
        ({RULE: PREDICTABLE_NAME[RULE].replace("lan0", "enp1s0")}, "unsure", "/usr/lib/systemd/network/99-default"),
    ],
    ids=["renamed", "pinned", "rule", "pin-deleted", "predictable", "policy-after-keep", "no-policy", "unknown-pin"],
)
def test_udev_names_the_nic_without_changing_it(files: dict[str, str], verdict: str, cause: str) -> None:
    answer, link = run_with_udev(files, "judge_nic_names\nip -o link show lan0").splitlines()
    assert answer.startswith(f"{verdict}|the name of NIC lan0 after a reboot|{cause}")
    assert " mtu 1500 " in link


@pytest.mark.needs("root", "udevadm")
@pytest.mark.parametrize(
    ("running", "next_entry", "verdict"),
    [
        ("quiet", "next default linux - quiet net.ifnames=0", "unsure"),
        ("net.ifnames=0", "next default linux - quiet", "works"),
        ("net.ifnames=0", "next default fails - syntax error", "unsure"),
        ("quiet", "", "works"),
    ],
    ids=["added", "removed", "update-fails", "unknown-loader"],
)
def test_udev_gets_the_next_command_line_if_it_is_known(running: str, next_entry: str, verdict: str) -> None:
    commands = mock_output("list_next_entries", next_entry) + "mount --bind /run/cmdline /proc/cmdline; judge_nic_names"
    assert run_with_udev({**PREDICTABLE_NAME, "/run/cmdline": running}, commands).startswith(f"{verdict}|")


@pytest.mark.needs("root", "udevadm")
@pytest.mark.parametrize(
    ("files", "present", "following", "is_lost"),
    [
        ({}, "quiet", "net.ifnames=0", True),
        ({}, "net.ifnames=0", "quiet", False),
        ({}, "quiet", "iommu=pt", False),
        ({LINK: format_link_file("lan0")}, "quiet", "net.ifnames=0", False),
    ],
    ids=["renamed", "repaired", "unrelated", "pinned"],
)
def test_a_boot_entry_that_renames_a_nic_is_worse(
    files: dict[str, str], present: str, following: str, is_lost: bool
) -> None:
    commands = f"print_default_loss '/boot default linux - {present}' 'next default linux - {following}' || true"
    loss = run_with_udev(PREDICTABLE_NAME | files, mock_output("rank_default_entries", "2") + commands)
    assert loss.partition(":")[0] == "the name of NIC lan0 after a reboot" * is_lost


@pytest.mark.needs("root", "udevadm")
def test_udev_sees_the_candidate_files_of_a_preview() -> None:
    candidates = f"$(print_candidate {LINK} printf %s {shlex.quote(format_link_file('wan0'))})"
    commands = f'with_preview "{candidates}" judge_nic_names; with_preview "{LINK}|-" judge_nic_names; judge_nic_names'
    verdicts = run_with_udev({LINK: format_link_file("lan0")}, commands).splitlines()
    assert [verdict.partition("|")[0] for verdict in verdicts] == ["broken", "unsure", "works"]


@pytest.mark.parametrize(
    ("policy", "is_renamed", "verdict"),
    [
        ('Policy *onboard* yields "eno1".', True, "works"),
        ("Policies didn't yield a name and Name= is not given, not renaming.", True, "unsure"),
        ("Policies didn't yield a name and Name= is not given, not renaming.", False, "works"),
    ],
)
def test_a_predictable_name_depends_on_the_naming_policy(policy: str, is_renamed: bool, verdict: str) -> None:
    trace = f"eno1: {policy}\neno1: /usr/lib/udev/rules.d/80-net-setup-link.rules:11 NAME 'eno1'\nSUBSYSTEM=net\n"
    mocks = mock_output("print_trace", trace) + f"is_renamed_nic() {{ {str(is_renamed).lower()}; }}\n"
    assert run_runtime(f"{mocks}print_trace | read_next_nic_name | print_nic_verdict eno1").startswith(f"{verdict}|")


def test_a_nic_has_no_verdict_if_udev_gives_no_answer() -> None:
    assert run_runtime("echo 'setpriv: not found' | read_next_nic_name | print_nic_verdict eno1") == ""


@pytest.mark.parametrize(
    ("setting", "is_blocked"),
    [
        ("allowtcpforwarding no", True),
        ("allowtcpforwarding local", False),
        ("allowstreamlocalforwarding remote", True),
        ("disableforwarding yes", True),
        ("permitopen 127.0.0.1:80", True),
        ("permitopen any", False),
    ],
)
def test_settings_that_block_the_migration_tunnel_are_named(setting: str, is_blocked: bool) -> None:
    faults = run_runtime(f"list_tunnel_faults '{setting}'")
    assert faults == (f"broken {setting}\n" if is_blocked else "")


@pytest.mark.parametrize(("listened", "is_blocked"), [("10.0.0.1", False), ("10.0.0.9", True)])
def test_sshd_must_listen_on_the_address_in_the_hosts_file(listened: str, is_blocked: bool) -> None:
    """The database `hosts` would ask DNS for IPv6 first (hosts_keys in glibc's getent.c), and wait for a response."""
    getent = """getent() { if [ "$1" = ahosts ]; then echo '10.0.0.1 STREAM pve1'; else echo 'asked DNS' >&2; fi; }\n"""
    faults = run_runtime(f"{getent}node=pve1; echo 'listenaddress {listened}:22' | list_session_blockers")
    assert faults == ("listenaddress and port lack 10.0.0.1\n" if is_blocked else "")


def mock_account(shell: str = "/bin/sh", shadow: str = "*:20000:0::::", home: str = "/root") -> str:
    """Returns a getent that knows an account with these fields."""
    return f"""getent() {{
        if [ "$1" = passwd ]; then echo "$2:x:0:0::{home}:{shell}"; else echo "$2:{shadow}:"; fi
    }}\n"""


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("account", "pam", "cause", "blocks_described_keys"),
    [
        (mock_account(), "yes", "", False),
        (mock_account(shell="/bin/false"), "yes", "no login shell", False),
        (mock_account(shell="/bin/gone"), "yes", "/bin/gone does not exist", True),
        (mock_account(shadow="*:100:0:90:::"), "yes", "password has expired", True),
        (mock_account(shadow="*:0:0::::"), "yes", "password has expired", True),
        (mock_account(shadow="*:100:0:90:::"), "no", "", False),
        (mock_account(shadow="!:20000:0::::"), "yes", "", False),
        (mock_account(shadow="!:20000:0::::"), "no", "locked", True),
    ],
    ids=["open", "no-login", "shell-missing", "aged", "must-change", "aged-no-pam", "locked", "locked-no-pam"],
)
def test_the_state_of_an_account_can_block_its_keys(
    account: str, pam: str, cause: str, blocks_described_keys: bool
) -> None:
    """An account without a login shell is no way in for an administrator, but its keys can open tunnels."""
    faults = run_runtime(f"{account}list_account_faults root pubkey 'usepam {pam}'").splitlines()
    assert [cause in fault for fault in faults] == ([True] if cause else [])
    blockers = run_runtime(f"{account}list_account_blockers root 'usepam {pam}'").splitlines()
    assert blockers == (faults if blocks_described_keys else [])


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("files", "verdict"),
    [
        (".ssh/none %h/keys/%u", ""),
        ("keys/r*", ""),
        (".ssh/none", "broken"),
        ("none", "broken"),
        ("keys", "unsure"),
    ],
    ids=["tokens", "wildcard", "missing", "none", "unreadable"],
)
def test_the_key_of_a_login_is_searched_in_every_file(tmp_path: Path, files: str, verdict: str) -> None:
    (tmp_path / "keys").mkdir()
    (tmp_path / "keys/root").write_text(f"{make_key('admin')}\n")
    fingerprint = f"$(read_authorized_keys <{tmp_path}/keys/root | cut -d ' ' -f 1)"
    question = f"list_key_faults root {fingerprint} 'strictmodes no\nauthorizedkeysfile {files}'"
    assert run_runtime(mock_account(home=str(tmp_path)) + question).partition(" ")[0] == verdict


@pytest.mark.parametrize(
    ("writable", "expected"),
    [("", ""), (".", ""), ("home", "home"), ("home home/.ssh", "home/.ssh"), ("home/.ssh/keys", "home/.ssh/keys")],
)
def test_the_nearest_writable_path_of_a_key_file_is_named_up_to_the_home(
    tmp_path: Path, writable: str, expected: str
) -> None:
    (tmp_path / "home/.ssh").mkdir(parents=True)
    (tmp_path / "home/.ssh/keys").touch()
    for name in writable.split():
        (tmp_path / name).chmod(0o777)
    found = run_runtime(f'find_unsafe_key_path "$(id -u -n)" {tmp_path}/home/.ssh/keys {tmp_path}/home')
    assert found == (f"{tmp_path / expected}\n" if expected else "")


def test_a_reader_that_stops_early_causes_no_error_from_the_sshd_settings() -> None:
    """Scripts ignore SIGPIPE. The output is larger than a pipe's buffer, so the write always fails."""
    mocks = "trap '' PIPE\nip() { :; }\nconsult() { seq 100000; }\n"
    assert run_runtime(f"{mocks}{{ print_sshd_settings root 0.0.0.0 | grep -q -x 1; }} 2>&1") == ""
