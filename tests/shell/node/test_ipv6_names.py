"""Members whose names resolve to an IPv6 address."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick

MEMBER = "is_member() { :; }; further_addresses='pve1=fd00::1 pve2=fd00::2'"


@pytest.mark.parametrize(
    ("answers", "setup", "status"),
    [
        ("fd00::1 10.0.0.1", "", 0),
        ("fd00::1", "", 0),
        ("fd00::2", "", 1),
        ("fd00::9", "", 1),
        ("fd00::1 10.9.0.1", "", 1),
        ("", "", 1),
        ("fd00::1", "is_member() { false; }", 1),
    ],
)
def test_a_members_name_may_have_only_a_described_ipv6_address(
    answers: str, setup: str, status: int, tmp_path: Path
) -> None:
    shell = ShellRunner(tmp_path)
    shell.mock("ip")
    shell.mock("getent", f'[ "$1" = hosts ] && echo "$2 pve1.example.org pve1" || printf "%s STREAM\\n" {answers}')
    assert shell.run(f"{MEMBER}\n{setup}\nresolves pve1 10.0.0.1 pve1.example.org").status == status


@pytest.mark.parametrize(
    ("known_as", "hosts", "is_refused"),
    [
        ("fd00::1", "", True),
        ("fd00::1", "fd00::1 pve1\n2001:db8::1 pve1\n10.0.0.11 pve11\n", True),
        ("fd00::1", "fd00::1 pve1\n10.0.0.1 pve1\n", False),
        ("fd00::1", "fd00::1 pve1\n10.0.0.1\tpve1.example.org pve1 # both\n", False),
        ("10.0.0.1", "fd00::1 pve1\n", False),
        ("", "fd00::1 pve1\n", False),
    ],
)
def test_a_member_with_an_ipv6_address_gets_no_first_ipv4_entry(
    known_as: str, hosts: str, is_refused: bool, tmp_path: Path
) -> None:
    shell = ShellRunner(tmp_path)
    shell.mock("ip")
    shell.mock("getent")
    shell.write("/etc/hosts", hosts)
    result = shell.run(f"""{MEMBER}; phase=need
        get_member_address() {{ echo {known_as}; }}
        want_content() {{ :; }}
        echo 10.0.0.1 pve1.example.org pve1 | want_hosts""")
    assert ("# id: names.ipv6_member" in result.output) == is_refused
