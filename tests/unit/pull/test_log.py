"""The text and the JSON of `pvegen log`."""

from __future__ import annotations

import json

from helpers.account_support import format_table as table
from helpers.pull_support import make_view

from pvegen.pull.entries import list_settings
from pvegen.pull.log import format_log_as_json, list_log_lines
from pvegen.pull.record import Apply

EVE = table("[[user]]", name="eve@pam")


def make_history(*descriptions: str) -> list[Apply]:
    return [
        Apply(f"user{day}", day * 86400, [], list_settings(make_view(tables).description))
        for day, tables in enumerate(descriptions)
    ]


def test_the_newest_apply_comes_first_and_the_last_line_names_the_oldest() -> None:
    history = make_history(
        table("[[group]]", name="ops", comment="old") + EVE,
        table("[[group]]", name="ops", comment="new"),
        table("[[group]]", name="ops") + table("[[group]]", name="dev"),
    )
    *lines, last = list_log_lines(history)
    assert lines == [
        "1970-01-03 00:00 UTC, user2",
        "  ~ group/ops",
        '      comment: "new" -> (not described)',
        "  + group/dev",
        '      name = "dev"',
        "",
        "1970-01-02 00:00 UTC, user1",
        "  ~ group/ops",
        '      comment: "old" -> "new"',
        "  - user/eve@pam",
        "",
        "1970-01-01 00:00 UTC, user0",
        "  The oldest recorded apply. The settings before it are unknown.",
        "",
    ]
    assert last.startswith("The record goes back to 1970-01-01 00:00 UTC.")


def test_json_has_the_old_and_new_values() -> None:
    history = make_history(EVE + "enable = true\n", EVE + "enable = false\n")
    change = {"action": "changed", "table": "user", "name": "user/eve@pam"}
    change["keys"] = [{"key": "enable", "old": True, "new": False}]
    assert json.loads(format_log_as_json("mypve", history)) == {
        "cluster": "mypve",
        "since": "1970-01-01T00:00:00Z",
        "applies": [
            {"time": "1970-01-02T00:00:00Z", "who": "user1", "changes": [change]},
            {"time": "1970-01-01T00:00:00Z", "who": "user0", "changes": None},
        ],
    }


def test_contents_appear_only_as_checksums_and_keys_in_their_written_spelling() -> None:
    tables = table("[[file]]", path="/etc/motd", content="hunter2") + '[sysctl]\n"fs.file-max" = 100000\n'
    text = "\n".join(list_log_lines(make_history("", tables + '[datacenter]\nemail_from = "a@example.org"\n')))
    assert "content = (checksum " in text and "hunter2" not in text
    assert "fs.file-max = " in text and "email_from = " in text


def test_text_from_a_node_cannot_control_the_terminal() -> None:
    history = [Apply("a", 0, [], {}), Apply("\x1b[2J", 1, [], {"user": {"\x1b[2J": {"\x1b[2J": "\x9b"}}})]
    assert all(line.isprintable() for line in list_log_lines(history))


def test_an_empty_record_is_explained() -> None:
    assert next(list_log_lines([])).startswith("No apply is recorded.")
    assert json.loads(format_log_as_json("mypve", [])) == {"cluster": "mypve", "since": None, "applies": []}
