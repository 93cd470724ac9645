"""The usual guesses of a new user get a hint that is true for their command."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.workstation import describe_small_cluster

from pvegen.main import run
from pvegen.messages.errors import run_with_error_handling


@pytest.fixture(autouse=True)
def description(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    path = tmp_path / "cluster.toml"
    path.write_text(describe_small_cluster("mypve"))
    return path


@pytest.mark.parametrize(
    ("command", "status", "ending"),
    [
        ("apply --dry-run", 2, "To see what would change: pvegen plan"),
        ("apply --check", 2, "To see what would change: pvegen plan"),
        ("verify --check", 2, "this command changes nothing on the nodes."),
        ("pull --dry-run", 2, "shows its edits and asks."),
        ("update --dry-run", 2, "lists each node's pending updates."),
        ("apply --limit pve1", 2, "use --node NODE, which can be repeated."),
        ("update --limit pve1", 2, "cannot be limited to some nodes."),
        ("undo", 2, "pvegen apply --take-back"),
        ("plan pve1", 1, "--node pve1"),
        ("verify pve1", 1, "--node pve1"),
        ("plan pve7", 1, "No such file or directory"),
        ("aply", 2, "Did you mean 'apply'?"),
        ("explain dns", 0, "network.nameservers"),
    ],
)
def test_a_guess_ends_with_a_hint(command: str, status: int, ending: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert run_with_error_handling(run, command.split()) == status
    assert "".join(capsys.readouterr()).rstrip().endswith(ending)


@pytest.mark.parametrize("exclusive", ["", '[exclusive]\ntables = ["group"]\n'], ids=["warning", "error"])
@pytest.mark.parametrize(("group", "is_typo"), [("admnis", True), ("admins2", False), ("audit", False)])
def test_a_mistyped_group_names_the_described_one(
    description: Path, exclusive: str, group: str, is_typo: bool, capsys: pytest.CaptureFixture[str]
) -> None:
    tables = f'[[group]]\nname = "admins"\n[[user]]\nname = "anna@pve"\ngroups = ["{group}"]\n{exclusive}'
    description.write_text(description.read_text() + tables)
    run(["check"])
    output = "".join(capsys.readouterr())
    assert f"{group} is not described" in output
    assert ("Did you mean admins?" in output) == is_typo


def test_an_unquoted_date_asks_for_quotes(description: Path, capsys: pytest.CaptureFixture[str]) -> None:
    description.write_text(description.read_text() + '[[user]]\nname = "anna@pve"\nexpire = 2027-01-31\n')
    assert run(["check"]) == 1
    assert "help: Put it in quotes." in "".join(capsys.readouterr())
