"""The reader of the files in which sshd looks for a user's keys."""

from __future__ import annotations

import ipaddress
import random
import shlex
from pathlib import Path

import pytest
from helpers.account_support import make_key
from helpers.awk_support import AWKS
from helpers.library_support import run_library
from helpers.runtime_support import mock_output

ACCOUNTS = """
getent() { case $2 in root) echo root:x:0:0::/root: ;; anna | twin) echo "$2:x:1500:1::/home/anna:" ;; esac; }
"""


def list_connections(*matches: str, awk: str = AWKS[0]) -> list[str]:
    log = "".join(f"debug3: checking match for '{match}' user root host 0.0.0.0\r\n" for match in matches)
    return run_library(mock_output("ask_sshd", log) + "list_sshd_connections", awk=awk)


def list_sources(name: str, settings: dict[str, str], accounts: str = "anna 1500 /home/anna\n") -> list[str]:
    """Returns the user's sources of keys. The keys of `settings` are shell patterns for users."""
    cases = "".join(f"{user}) echo {shlex.quote(text)} ;; " for user, text in settings.items())
    mocks = f"{ACCOUNTS}print_user_sshd_settings() {{ case $1 in {cases} esac; }}\n"
    return run_library(f"{mocks}{mock_output('list_regular_accounts', accounts)}list_key_sources {name}")


@pytest.mark.parametrize("awk", AWKS)
def test_each_value_of_a_match_line_gets_a_connection(awk: str) -> None:
    matches = ('Address 10.9.0.0/16,!192.168.* User "root"', "LocalPort=2222", "host *.corp address fd00:*", "all")
    assert sorted(list_connections(*matches, awk=awk)) == [
        "0.0.0.0 0.0.0.0 0.0.0.0 22",
        "0.0.0.0 0.0.0.0 0.0.0.0 2222",
        "1.corp fd00::1 0.0.0.0 22",
        "10.9.0.0 10.9.0.0 0.0.0.0 22",
        "192.168.1.1 192.168.1.1 0.0.0.0 22",
    ]


@pytest.mark.parametrize("seed", range(5))
def test_every_network_of_a_match_line_contains_a_connection(seed: int) -> None:
    chance = random.Random(seed)
    networks = [ipaddress.IPv4Network((chance.getrandbits(32), chance.randint(8, 32)), strict=False) for _ in range(6)]
    lines = [f"User x Address {','.join(map(str, part))}" for part in (networks[:seed], networks[seed:]) if part]
    addresses = [ipaddress.ip_address(line.split()[1]) for line in list_connections(*lines)]
    assert all(any(address in network for address in addresses) for network in networks)


def test_tokens_are_expanded_and_other_sources_are_named() -> None:
    settings = (
        "authorizedkeysfile .ssh/authorized_keys /etc/openssh/authorized_keys/%u %h/keys%%%U /etc/team none\n"
        "authorizedkeyscommand /usr/bin/fetch --token=secret %u\ntrustedusercakeys none\n"
        "authorizedkeysfile .ssh/authorized_keys .ssh/office\ntrustedusercakeys /etc/ssh/ca.pub"
    )
    assert list_sources("anna", {"*": settings}) == [
        "own /home/anna/.ssh/authorized_keys",
        "own /etc/openssh/authorized_keys/anna",
        "own /home/anna/keys%1500",
        "shared /etc/team",
        "unseen authorizedkeyscommand /usr/bin/fetch",
        "own /home/anna/.ssh/office",
        "unseen trustedusercakeys /etc/ssh/ca.pub",
    ]


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize("written", ['"/etc/ssh keys/%u"', "'/etc/ssh keys'/%u", "/etc/ssh\\ keys/%u"])
def test_a_path_with_a_space_is_one_file(written: str, awk: str) -> None:
    output = f"debug3: /etc/ssh/sshd_config:7 setting AuthorizedKeysFile first\t{written} last\r\n"
    output += "authorizedkeysfile first /etc/ssh keys/%u last\n"
    commands = f"{ACCOUNTS}read_sshd_settings | expand_key_settings anna"
    assert run_library(commands, output, awk=awk) == [
        "personal /home/anna/first",
        "personal /etc/ssh keys/anna",
        "personal /home/anna/last",
    ]


@pytest.mark.not_quick
def test_a_file_is_shared_only_if_sshd_reads_it_for_another_user() -> None:
    fixed, usual = "authorizedkeysfile /etc/keys", "authorizedkeysfile .ssh/keys"
    assert list_sources("anna", {"anna": fixed, "*": usual}) == ["own /etc/keys"]
    assert list_sources("anna", {"anna | root": fixed, "*": usual}) == ["shared /etc/keys"]
    assert list_sources("anna", {"*": usual}, "twin 1501 /home/anna\n") == ["shared /home/anna/.ssh/keys"]


def test_the_default_files_are_assumed_if_sshd_gives_no_answer() -> None:
    assert list_sources("anna", {"*": ""}) == [
        "own /home/anna/.ssh/authorized_keys",
        "own /home/anna/.ssh/authorized_keys2",
        "unseen sshd -T fails",
    ]


def test_wildcards_and_the_links_of_root_are_resolved(tmp_path: Path) -> None:
    (tmp_path / "a key").touch()
    (tmp_path / "b").symlink_to("/nonexistent/priv/authorized_keys")
    (tmp_path / "c").symlink_to("/srv/team")
    (tmp_path / "d\nown x").touch()
    assert list_sources("root", {"root": f"authorizedkeysfile {tmp_path}/*"}) == [
        f"own {tmp_path}/a key",
        "cluster /nonexistent/priv/authorized_keys",
        "shared /srv/team",
        f"unseen authorizedkeysfile {tmp_path}/*",
    ]


@pytest.mark.parametrize("comment", ["# sensors", "CORP\\anna@DESKTOP-1", "Änna", "x" * 101])
def test_an_unusual_comment_is_parsed_but_not_shown(comment: str) -> None:
    key = make_key("anna").removesuffix(" anna")
    assert run_library("parse_authorized_keys .", f"{key} {comment}\n")[0].endswith(f" plain {key} {comment}")
    assert run_library("read_authorized_keys", f"{key} {comment}\n")[0].endswith(f" plain {key}")
