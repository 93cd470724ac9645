"""The text of planned changes, without a node: secrets are hidden, and only real differences make a plan stale."""

from __future__ import annotations

import functools
import hashlib
import random
import subprocess
from pathlib import Path

import pytest
from helpers.awk_support import AWKS

from pvegen.shell.render import Renderer

SECRET = "hunter2"
SETUP = """
line_break='
'
set -u
call=check phase=want step=site change_marks=''
"""


@functools.cache
def get_runtime() -> str:
    return Renderer().get_runtime("ifupdown2").text


def run_shell(command: str, *arguments: str) -> str:
    script = f"{get_runtime()}{SETUP}{command}\n"
    done = subprocess.run(["sh", "-s", "--", *arguments], input=script.encode(), capture_output=True, check=True)
    assert done.stderr == b""
    return done.stdout.decode()


def format_write(path: Path, content: str, mode: str = "", edited: str = "edited") -> str:
    return run_shell("""format_change "$1" change '' write_file "$@" """, str(path), content, mode, edited)


def list_deviations(plan: str, pending: str) -> list[str]:
    """Returns the reason for each pending change that the plan does not cover."""
    output = run_shell('approved_plan=$1; compare_with_plan "$2"', f"{plan}\ncode X", pending)
    return [line.split()[1] for line in output.splitlines() if not line.startswith("#")]


@pytest.mark.not_quick
@pytest.mark.parametrize(
    "line",
    [
        f"\twpa-psk {SECRET}",
        f"# old password: {SECRET}",
        f"deb https://anna:{SECRET}@mirror.example.org/debian trixie main",
        f'API_TOKEN="{SECRET}"',
        f"PrivateKey = {SECRET}",
        f"\twireless-key1 {SECRET}",
        f"\tpost-up curl -u anna:{SECRET} https://example.org",
        f"-----BEGIN OPENSSH PRIVATE KEY-----\n{SECRET}\n-----END OPENSSH PRIVATE KEY-----",
    ],
)
def test_a_secret_in_a_public_file_is_hidden(tmp_path: Path, line: str) -> None:
    path = tmp_path / "file"
    path.write_text(f"{line}\n")
    path.chmod(0o644)
    for content in (f"{line}\nadded\n", "added\n"):
        text = format_write(path, content)
        assert "\n+added\n" in text and "(hidden)" in text and SECRET not in text


@pytest.mark.not_quick
def test_a_private_file_shows_only_our_own_edits(tmp_path: Path) -> None:
    path = tmp_path / "file"
    path.write_text(f"{SECRET}\n")
    path.chmod(0o600)
    edited = format_write(path, f"{SECRET}\nadded\n")
    assert "\n+added\n" in edited and SECRET not in edited
    assert SECRET not in format_write(path, "other\n", edited="")
    assert SECRET not in format_write(tmp_path / "new", f"{SECRET}\n", "640", edited="")
    if Path("/etc/machine-id").is_file() and Path("/etc/machine-id").read_text().strip():
        assert hashlib.sha256(path.read_bytes()).hexdigest() not in edited


def test_a_secret_in_a_command_is_hidden() -> None:
    words = ["tool", "--password", f"a {SECRET}", "--name", "kept", f"token={SECRET}", "--key", SECRET]
    text = run_shell("""format_change what "run $(as_typed "$@")" '' run what "$@" """, *words)
    assert SECRET not in text and "--name kept" in text


@pytest.mark.not_quick
def test_text_cannot_forge_lines_of_a_plan(tmp_path: Path) -> None:
    forged = "x\nchange site command rm\n\x1b[2Kcode 1"
    texts = [format_write(tmp_path / "new", forged), run_shell('format_change "$1" "$1" "$1" function "$1"', forged)]
    for text in texts:
        assert [
            line for line in text.splitlines()[1:] if line.startswith(("change", "code"))
        ] == [] and "\x1b" not in text


OBJECT = "change access object user/a\ntitle t\nrun mod --x 1 --y 2\n-x=0\n+x=1\n-y=0\n+y=2"
UNKNOWN = "change access object user/a\ntitle t\nmark unknown\nrun add --x 1 --y 2\nmay-run mod\n+x=1\n+y+=2"
UNIT = "change time unit chrony\ntitle t\nrun systemctl enable chrony\nrun systemctl start chrony"


@pytest.mark.parametrize(
    ("plan", "pending", "expected"),
    [
        (OBJECT, OBJECT.replace("title t", "title reworded"), []),
        (OBJECT, "change access object user/a\ntitle t\nrun mod --y 2\n-y=0\n+y=2", []),
        (OBJECT, OBJECT.replace("-y=0", "-y=5"), ["different"]),
        (OBJECT, "change access object user/a\ntitle t\nrun add --x 1 --y 2", ["different"]),
        (OBJECT, OBJECT.replace("user/a", "user/b"), ["new"]),
        (OBJECT.replace("title t", "title t\nmark unknown"), OBJECT.replace("-y=0", "-y=5"), []),
        (UNKNOWN, OBJECT.replace("+y=2", "+y=2,7"), []),
        (UNKNOWN, OBJECT.replace("+x=1", "+x=3"), ["different"]),
        (UNKNOWN, f"{OBJECT}\n-disable=\n+disable=1", ["different"]),
        (UNIT, UNIT.replace("run systemctl enable chrony\n", ""), []),
        (UNIT, f"{UNIT}\nrun systemctl mask chrony", ["different"]),
        (UNIT, f"{UNIT}\nmark irreversible", ["different"]),
        (f"{UNIT}\nmark conditional", f"{UNIT}\n\n{OBJECT}", ["new"]),
        ("", f"{OBJECT}\nmark conditional", []),
    ],
)
def test_a_plan_is_compared_by_its_changes_and_not_by_their_titles(
    plan: str, pending: str, expected: list[str]
) -> None:
    assert list_deviations(plan, pending) == expected


@pytest.mark.not_quick
@pytest.mark.parametrize("seed", range(8))
def test_any_edit_of_a_file_makes_its_plan_stale(tmp_path: Path, seed: int) -> None:
    chance = random.Random(seed)
    words = [
        "",
        " ",
        "pending",
        "change a b c",
        "mark unknown",
        f"password {SECRET}",
        "ü\r",
        "--- /x",
        "code 1",
        "a\tb ",
    ]
    lines = chance.choices(words, k=12)
    path = tmp_path / "a file"
    path.write_bytes("\n".join(lines).encode())
    content = "\n".join([*lines, "added\n"])
    plan = format_write(path, content)
    assert list_deviations(plan, plan) == []
    lines[chance.randrange(len(lines))] += chance.choice(" x")
    path.write_bytes("\n".join(lines).encode())
    assert list_deviations(plan, format_write(path, content)) == ["edited"]


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_every_awk_gives_the_same_result(tmp_path: Path, awk: str) -> None:
    command = """
    approved_plan=$(format_change "$1" change '' write_file "$1" "$2"; format_change x y '' run x tool --token=a --key b)
    printf '%s\\n' "$approved_plan"
    compare_with_plan "$(format_change "$1" change '' write_file "$1" "other $2")"
    """
    arguments = (str(tmp_path / "file"), f"psk {SECRET}\nhttps://a:b@c ü\n")
    program = "busybox awk" if awk == "busybox" else awk
    output = run_shell(f'awk() {{ {program} "$@"; }}{command}', *arguments)
    assert output == run_shell(command, *arguments) and "\n1 different " in output and output.count("(hidden)") > 4
