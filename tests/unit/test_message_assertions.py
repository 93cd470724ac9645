"""The tests name messages in a way that a rewording cannot defeat."""

from __future__ import annotations

import pytest
from helpers.messages import has_command_message, has_failure, has_script_message

from pvegen.remote.planned_stop import power_message
from pvegen.shell.snippets import Messages


def test_a_script_message_is_found_by_its_key_and_values() -> None:
    output = str(Messages().format_plain_message("join.no_login", member="pve10"))
    assert has_script_message(output, "join.no_login")
    assert has_script_message(output.replace(" ", "\n    "), "join.no_login", member="pve10")
    assert not has_script_message(output, "join.no_login", member="pve1")
    assert not has_script_message(output, "peers.clock")


def test_a_command_message_is_found_by_its_topic_and_key() -> None:
    output = power_message("node_stopped", node="pve2")
    assert has_command_message(output, "power", "node_stopped", node="pve2")
    assert not has_command_message(output, "power", "cluster_stopped")


def test_a_failure_is_found_by_the_key_of_its_id() -> None:
    tap = "    not ok 1 - any text\n    # id: peers.clock|names=pve2\n"
    assert has_failure(tap, "peers.clock")
    assert not has_failure(tap, "peers.api")


def test_unknown_keys_and_placeholders_are_errors() -> None:
    with pytest.raises(KeyError):
        has_script_message("", "join.unknown")
    with pytest.raises(KeyError):
        has_script_message("", "join.no_login", unknown="pve1")
    with pytest.raises(KeyError):
        has_command_message("", "power", "unknown")
    with pytest.raises(KeyError):
        has_failure("", "join.unknown")
