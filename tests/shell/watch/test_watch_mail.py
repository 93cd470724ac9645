"""The drift alert goes through another node if this node's mail system is down."""

import pytest
from helpers.runtime_support import read_chapters, run_runtime

STOPPED_POSTFIX = """
    read_watch_state() { if [ "$1" = error ]; then echo 'Mail system is down'; fi; }
    timeout() { cat >/dev/null; echo 'Mail system is down'; }
    say() { :; }
    send_mail_through_peer() { echo sent; }
    save_watch_state() { echo "$1=$2"; }
"""


@pytest.mark.parametrize(
    ("subject", "expected"), [("Drift", ["sent", "mail=", "error="]), ("", ["mail=", "error=Mail system is down"])]
)
def test_another_node_is_asked_only_if_there_is_a_mail(subject: str, expected: list[str]) -> None:
    commands = f"mail_root '{subject}' text </dev/null"
    assert run_runtime(read_chapters("watch") + STOPPED_POSTFIX + commands).splitlines() == expected


@pytest.mark.parametrize(("is_down", "expected"), [("true", ["sent"]), ("false", [])])
def test_another_node_sends_the_mail_while_the_notification_worker_is_down(is_down: str, expected: list[str]) -> None:
    commands = f"""
        timeout() {{ cat >/dev/null; }}
        is_notify_worker_down() {{ {is_down}; }}
        mail_root Drift text </dev/null"""
    output = run_runtime(read_chapters("watch") + STOPPED_POSTFIX + commands)
    assert output.splitlines() == [*expected, "mail=", "error="]
