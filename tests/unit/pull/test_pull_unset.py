"""`pvegen pull` takes a value that somebody has given an unset option, and names the access that `unset` gives."""

from __future__ import annotations

import tomllib
from pathlib import Path

import pytest
from unit.pull.test_pull import ANNA, DAILY, FIREWALL, Pulled

from pvegen.pull.entries import load_rules
from pvegen.tables.pull_rules import Entry, Values

UNSET = 'unset = ["script", "lockwait", "tmpdir"]\n'


@pytest.mark.parametrize(
    ("start", "applied", "now", "result"),
    [
        (DAILY, UNSET, "", UNSET),
        (DAILY, UNSET, "lockwait = 5", 'lockwait = 5\nunset = ["script", "tmpdir"]'),
        (DAILY, UNSET, 'lockwait = 5\nscript = "/a"', 'lockwait = 5\nscript = "/a"\nunset = ["tmpdir"]'),
        (DAILY, 'unset = ["mode"]', 'mode = "snapshot"', 'mode = "snapshot"'),
        (DAILY, 'unset = ["exclude-path"]', 'exclude_path = ["/a"]', 'exclude_path = ["/a"]'),
        (ANNA, 'unset = ["enable"]', "enable = true", 'unset = ["enable"]'),
        (ANNA, 'unset = ["enable"]', "enable = false", "enable = false"),
        (FIREWALL, 'unset = ["policy_out"]', 'policy_out = "DROP"', 'policy_out = "DROP"'),
    ],
)
def test_a_key_that_gets_a_value_leaves_unset(tmp_path: Path, start: str, applied: str, now: str, result: str) -> None:
    pulled = Pulled(tmp_path, f"{start}{applied}\n", f"{start}{now}\n", then=start)
    assert (pulled.found.conflicts, pulled.proposal.rejected) == ([], [])
    assert tomllib.loads(f"{start}{result}").items() <= tomllib.loads(pulled.text).items()


def test_a_pending_unset_is_kept(tmp_path: Path) -> None:
    applied = DAILY + "lockwait = 5\n"
    pulled = Pulled(tmp_path, applied, applied, edited=DAILY + UNSET)
    assert (pulled.lines, pulled.found.conflicts) == ([], [])


@pytest.mark.parametrize("applied", ["", "lockwait = 5\n"])
def test_a_new_value_of_a_newly_unset_key_is_a_conflict(tmp_path: Path, applied: str) -> None:
    pulled = Pulled(tmp_path, DAILY + applied, DAILY + "lockwait = 9\n", edited=DAILY + UNSET)
    assert pulled.lines == []
    assert [conflict.described for conflict in pulled.found.conflicts] == [{"unset": ["lockwait"]}]


@pytest.mark.parametrize(
    ("table", "key", "gives_access"),
    [
        ("user", "enable", True),
        ("user", "expire", True),
        ("user", "comment", False),
        ("token", "privsep", False),
        ("realm", "filter", True),
        ("realm", "comment", False),
        ("firewall", "policy_out", True),
        ("firewall", "log_ratelimit", False),
    ],
)
def test_access_is_judged_by_the_default_of_an_unset_key(table: str, key: str, gives_access: bool) -> None:
    def list_entries(values: Values) -> dict[str, Entry]:
        return {"one": Entry(table, "one", (), {"name": "one"} | values)}

    lines = load_rules()[table].list_new_access(list_entries({}), list_entries({"unset": [key]}))
    assert any(lines) == gives_access
