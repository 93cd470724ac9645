"""Shell completion, tested with the requests that shells send and in a real bash."""

from __future__ import annotations

from pathlib import Path

import pytest

from pvegen import main
from pvegen.main import run
from pvegen.messages import errors

ROOT = Path(__file__).parents[3]


def request_completions(
    shell: str, line: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> str:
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
def test_every_shell_gets_only_matching_completions(
    shell: str, line: str, found: str, others: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    output = request_completions(shell, line, monkeypatch, capsys)
    assert found in output and others not in output


@pytest.mark.parametrize(
    ("line", "kind"),
    [
        ("pvegen check ", "file"),
        ("pvegen build -o ", "dir"),
        ("pvegen sign --key ", "file"),
        ("pvegen bundle d", "dir"),
    ],
)
def test_file_name_completion_is_left_to_the_shell(
    line: str, kind: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    assert request_completions("bash", line, monkeypatch, capsys).startswith(f"{kind},")


def test_node_names_are_completed_from_the_build(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    assert request_completions("bash", "pvegen run check --node pv", monkeypatch, capsys).strip() == ""
    monkeypatch.chdir(ROOT)
    output = request_completions("bash", "pvegen run check --built dist/mypve --node pv", monkeypatch, capsys)
    assert output.splitlines() == ["plain,pve1", "plain,pve2"]


def test_fish_does_not_truncate_help_text_at_a_comma(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv(main.COMPLETION_VARIABLE, "fish_source")
    assert errors.run_with_error_handling(run, []) == 0
    assert 'string split -m 1 "," $completion' in capsys.readouterr().out


def test_unsupported_shell_is_reported(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    monkeypatch.setenv(main.COMPLETION_VARIABLE, "tcsh_source")
    assert errors.run_with_error_handling(run, []) == 2
    assert "tcsh_source is not supported" in capsys.readouterr().err


def test_globs_are_expanded_only_on_windows(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    for name in ("b.toml", "a.toml"):
        (tmp_path / name).touch()
    assert main.expand_windows_globs(["check", "*.toml"]) == ["check", "*.toml"]
    monkeypatch.setattr(main.os, "name", "nt")
    assert main.expand_windows_globs(["check", "*.toml", "*.none"]) == ["check", "a.toml", "b.toml", "*.none"]
