"""The node's filter for --show-hidden, on text."""

from __future__ import annotations

import os
import subprocess

import pytest
from helpers.awk_support import AWKS, get_awk_command

from pvegen.shell.awk import read_awk_program

MACHINE_ID = "0123456789abcdef0123456789abcdef"
SECRETS = [
    "password = hunter2",
    "db_password_prod: hunter2",
    "  <Password>hunter2</Password>",
    '{"secretAccessKey": "hunter2"}',
    "AccessKey=hunter2",
    "wpa-psk hunter2",
    "# the old token was hunter2",
    "hunter2 # the password",
    "url = https://anna:hunter2@example.org/",
    "relay anna:hunter2@example.org",
    "curl -u anna:hunter2 example.org",
    "password:\nhunter2",
    "machine example.org login anna password\nhunter2",
    "password: abc\n  def\n  hunter2",
    "password = abc \\\nhunter2",
    'PASSWORD="abc\ndef\nhunter2"',
    "[credentials]\nanna = abc\nben = hunter2",
    f"id hunter2 {MACHINE_ID}",
]


def filter_lines(awk: list[str], text: str, numbers: str = "") -> list[str]:
    numbers = numbers or " ".join(map(str, range(1, text.count("\n") + 2)))
    done = subprocess.run(
        [*awk, read_awk_program("secrets/text", "secrets/readable")], input=text, capture_output=True, text=True,
        check=True, env={**os.environ, "prefix": "7", "numbers": numbers, "machine_id": MACHINE_ID},
    )  # fmt: skip
    return [line.split(" ", 2)[2] for line in done.stdout.splitlines()]


@pytest.fixture(params=AWKS)
def awk(request: pytest.FixtureRequest) -> list[str]:
    return get_awk_command(request.param)


def test_secrets_are_kept_back_and_their_neighbours_are_shown(awk: list[str]) -> None:
    text = "".join(f"before\n{secret}\n\nafter\n" for secret in SECRETS)
    assert filter_lines(awk, text) == ["before", "after"] * len(SECRETS)


def test_a_complete_setting_does_not_hide_the_next_line(awk: list[str]) -> None:
    harmless = ["keyboard = de", "Write to root@example.org", "%adm ALL=(ALL) NOPASSWD: ALL", "# ping http://a:80/"]
    assert filter_lines(awk, "\n".join(["password = hunter2", *harmless])) == harmless


def test_only_the_requested_lines_are_shown(awk: list[str]) -> None:
    assert filter_lines(awk, "\n".join(f"line {number}" for number in range(1, 13)), "2 11") == ["line 2", "line 11"]


@pytest.mark.parametrize("marker", ["-----END OPENSSH PRIVATE KEY-----", "-----BEGIN OpenVPN Static key V1-----"])
def test_no_line_of_a_file_with_a_key_is_shown(awk: list[str], marker: str) -> None:
    assert filter_lines(awk, f"text\n\nhunter2\n\n{marker}\n") == []
