"""Tests which account --user, PVEGEN_USER and --host select. Nothing connects."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from pvegen.commands.workflow.request import Request
from pvegen.main import run

DRY_RUN = ["run", "verify", "--dry-run", "--old-build", "--built", str(Path(__file__).parents[3] / "dist/mypve")]


@pytest.mark.parametrize(
    ("variable", "options", "accounts"),
    [
        ("", "", "root root"),
        ("anna", "", "anna anna"),
        ("anna", "--user root", "root root"),
        ("", "--user anna --host pve1=alias --host pve2=root@other", "anna root"),
        ("", "--user anna@corp --host pve2=ssh://alias:2222", "anna@corp ssh://anna@corp"),
    ],
)
def test_the_account_applies_to_each_destination_that_names_none(
    variable: str, options: str, accounts: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("PVEGEN_USER", variable)
    assert run([*DRY_RUN, *options.split()]) == 0
    assert re.findall(r"^ssh (\S+)@.* verify ", capsys.readouterr().out, re.MULTILINE) == accounts.split()


@pytest.mark.parametrize("name", ["", "-v", "anna smith", "pve1=anna"])
def test_an_invalid_account_name_is_a_usage_error(name: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert run([*DRY_RUN, f"--user={name}"]) == 2
    assert "--user" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("variable", "user", "options"),
    [("", "root", ""), ("", "anna", " --user anna"), ("anna", "anna", ""), ("anna", "root", " --user root")],
)
def test_a_suggested_command_uses_the_same_account(
    variable: str, user: str, options: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PVEGEN_USER", variable)
    assert Request(user=user).format_command("apply") == f"pvegen apply{options}"
