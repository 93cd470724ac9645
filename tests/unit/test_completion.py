"""What shells complete: by the words that they send, and in a real bash."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

from pvegen import errors, main
from pvegen.main import run

ROOT = Path(__file__).parent.parent.parent


def completed(shell: str, line: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> str:
    last = len(line.split()) - (not line.endswith(" "))
    monkeypatch.setenv(main.COMPLETION_VARIABLE, f"{shell}_complete")
    monkeypatch.setenv("COMP_WORDS", line)
    monkeypatch.setenv("COMP_CWORD", line.split(" ")[-1] if shell == "fish" else str(last))
    assert errors.run_with_error_handling(run, []) == 0
    return capsys.readouterr().out


@pytest.mark.parametrize("shell", ["bash", "zsh", "fish", "powershell"])
@pytest.mark.parametrize(
    ("line", "found", "others"),
    [
        ("pvegen ver", "verify-bundle", "build"),
        ("pvegen targets alt-p1", "alt-p11", "pve-9"),
        ("pvegen init --target pve-", "pve-9", "alt-p11"),
        ("pvegen explain pve21", "PVE211", "PVE101"),
        ("pvegen explain node.vl", "node.vlan.parent", "node.mac"),
        ("pvegen build --che", "--check", "--strict"),
    ],
)
def test_shells_are_told_what_fits(
    shell: str, line: str, found: str, others: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    said = completed(shell, line, monkeypatch, capsys)
    assert found in said and others not in said


@pytest.mark.parametrize(
    ("line", "kind"),
    [
        ("pvegen check ", "file"),
        ("pvegen build -o ", "dir"),
        ("pvegen sign --key ", "file"),
        ("pvegen bundle d", "dir"),
    ],
)
def test_names_of_files_are_left_to_the_shell(
    line: str, kind: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    assert completed("bash", line, monkeypatch, capsys).startswith(f"{kind},")


def test_nodes_are_those_of_what_is_built(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    assert completed("bash", "pvegen run check --node pv", monkeypatch, capsys).strip() == ""
    monkeypatch.chdir(ROOT)
    said = completed("bash", "pvegen run check --built dist/mypve --node pv", monkeypatch, capsys)
    assert said.splitlines() == ["plain,pve1", "plain,pve2"]


def test_fish_shows_a_description_to_its_end(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv(main.COMPLETION_VARIABLE, "fish_source")
    assert errors.run_with_error_handling(run, []) == 0
    assert 'string split -m 1 "," $completion' in capsys.readouterr().out


def test_a_shell_that_there_is_not_is_told(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    monkeypatch.setenv(main.COMPLETION_VARIABLE, "tcsh_source")
    assert errors.run_with_error_handling(run, []) == 2
    assert "tcsh_source is not supported" in capsys.readouterr().err


@pytest.mark.ci
@pytest.mark.needs("bash")
def test_a_bash_that_has_read_the_script_completes(tmp_path: Path) -> None:
    command = tmp_path / "pvegen"
    command.write_text(f'#!/bin/sh\nPYTHONPATH={ROOT} exec {sys.executable} -m pvegen "$@"\n')
    command.chmod(0o755)
    script = (
        'eval "$(_PVEGEN_COMPLETE=bash_source pvegen)"\n'
        "complete -p pvegen\n"
        "COMP_WORDS=(pvegen targets pve-) COMP_CWORD=2\n"
        '_pvegen_completion pvegen\necho "${COMPREPLY[@]}"\n'
    )
    env = {**os.environ, "PATH": f"{tmp_path}:{os.environ['PATH']}"}
    done = subprocess.run(["bash", "--norc", "-c", script], env=env, capture_output=True, text=True, check=False)
    assert done.stdout.splitlines() == [
        "complete -o nosort -F _pvegen_completion pvegen", "pve-6 pve-7 pve-8 pve-9"
    ], done.stderr  # fmt: skip


def test_patterns_of_files_are_spelled_out_where_the_shell_does_not(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    for name in ("b.toml", "a.toml"):
        (tmp_path / name).touch()
    assert main.expand_windows_globs(["check", "*.toml"]) == ["check", "*.toml"]
    monkeypatch.setattr(main.os, "name", "nt")
    assert main.expand_windows_globs(["check", "*.toml", "*.none"]) == ["check", "a.toml", "b.toml", "*.none"]
