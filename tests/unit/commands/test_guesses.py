"""The usual guesses of a new user get a hint that is true for their command."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.workstation import describe_small_cluster, load_view_from_text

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


@pytest.mark.parametrize(
    ("tables", "hint"),
    [
        ('[[user]]\nname = "anna@pve"\ncomment = 2027-01-31', "help: Put it in quotes."),
        ('[[user]]\nname = "anna@pve"\nexpire = 2027-01-31T18:00:00', "PVE625"),
        ('[[user]]\nname = "anna@pve"\nexpire = 9999-12-31T23:00:00-05:00', "PVE625"),
        ('[[backup]]\nstorage = "local"\ntime = "sat 02:00"', 'schedule = "sat 02:00"'),
        ('[[backup]]\nstorage = "local"\ntime = "2:00"', "PVE660"),
        ('[[storage]]\nid = "nas"\ntype = "nfs"\npath = "nas:/srv/pve"', 'server = "nas" and export = "/srv/pve"'),
        ('[[storage]]\nid = "nas"\ntype = "nfs"\nexport = "[fd00::9]:/srv"', 'server = "fd00::9" and export = "/srv"'),
        ('[[storage]]\nid = "nas"\ntype = "cifs"\npath = "//nas/pve"', 'server = "nas" and share = "pve"'),
        ('[[storage]]\nid = "nas"\ntype = "cifs"\nserver = "nas"\nshare = "a  b"', "single spaces"),
        ('[[firewall.rule]]\ntype = "in"\naction = "ACCEPT"\nport = "22"', 'dport = "22"'),
    ],
)
def test_a_familiar_notation_gets_the_right_one(
    description: Path, capsys: pytest.CaptureFixture[str], tables: str, hint: str
) -> None:
    description.write_text(f"{description.read_text()}{tables}\n")
    assert run(["check"]) == 1
    assert hint in "".join(capsys.readouterr())


@pytest.mark.parametrize(
    ("unquoted", "text"),
    [
        ("2027-01-31", "2027-01-31"),
        ("2027-01-31T18:00:00Z", "2027-01-31T18:00:00Z"),
        ("2027-02-01 01:00:00+03:00", "2027-01-31T22:00:00Z"),
    ],
)
def test_an_unquoted_expiry_date_equals_the_quoted_one(description: Path, unquoted: str, text: str) -> None:
    tables = f'[[user]]\nname = "anna@pve"\nexpire = {unquoted}\n'
    view = load_view_from_text(description.read_text() + tables, description.parent)
    assert view.description.user[0].expire == text
