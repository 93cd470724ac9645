"""`pvegen diff` names each place where a deleted SSH key still gives access."""

from __future__ import annotations

import json

import pytest
from helpers.account_support import declare_account, format_table, make_key
from helpers.diff_support import compare_views
from helpers.messages import has_command_message
from scripts.nodes import describe_nodes
from scripts.support import load_view

from pvegen.comparison.baseline import Baseline
from pvegen.comparison.change_report import format_diff_markdown, format_diff_text
from pvegen.comparison.json_report import format_diff_json
from pvegen.comparison.report import DiffReport
from pvegen.comparison.surviving_keys import find_surviving_keys
from pvegen.describe.derivation.views import View

KEY = make_key("anna")
ANNA, BACKUP = declare_account("anna", keys=[KEY]), declare_account("dump", keys=[KEY], nodes=["pve2"])
ROOT, SIGNERS = format_table("[ssh]", root_keys=[f"no-pty {KEY} at home"]), format_table("[bundle]", signers=[KEY])


def load(tables: str) -> View:
    return load_view(describe_nodes("pve-9", ("", ""), tables=tables))


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        (ANNA + ROOT + SIGNERS, ROOT + SIGNERS, {"ssh.root_keys": "pve1 pve2", "bundle.signers": "pve1 pve2"}),
        (SIGNERS + BACKUP, BACKUP, {"account[dump]": "pve2"}),
        (ANNA + ROOT + SIGNERS, "", {}),
        (ANNA + ROOT, ANNA + ROOT.replace("no-pty ", ""), {}),
    ],
    ids=["account", "signer", "everywhere", "only-options"],
)
def test_each_remaining_place_of_a_deleted_key_is_found(old: str, new: str, expected: dict[str, str]) -> None:
    assert {one.place: " ".join(one.nodes) for one in find_surviving_keys(load(old), load(new))} == expected


@pytest.mark.not_quick
def test_every_format_names_the_place() -> None:
    old = load(ANNA + SIGNERS)
    report = DiffReport(Baseline("old", old), "new", compare_views(old, load(SIGNERS)))
    for text in (format_diff_text(report, colour=False), format_diff_markdown(report)):
        assert has_command_message(
            text.replace("`", ""), "review", "surviving_key", label="anna", place="bundle.signers"
        )
    assert [one["place"] for one in json.loads(format_diff_json(report))["surviving_keys"]] == ["bundle.signers"]
