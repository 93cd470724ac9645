"""A function gets an explanatory comment where a step first calls it, and never inside a quoted string."""

from __future__ import annotations

from pvegen.shell.call_comments import add_comments_to_first_function_calls

USES = {"want_link": "want_link LINK TARGET: it is a link", "want_mode": "want_mode FILE MODE: it has these rights"}


def test_no_comment_is_inserted_into_a_multiline_string() -> None:
    step = """\
step_note() {
    want_setting /etc/motd NOTE 'it'\\''s the first line
    want_mode is a text here
the last'
    want_link /etc/a "b # c"
    want_mode /etc/a '
'
}"""
    assert (
        add_comments_to_first_function_calls(step, USES, set())
        == """\
step_note() {
    want_setting /etc/motd NOTE 'it'\\''s the first line
    want_mode is a text here
the last'
    # want_link LINK TARGET: it is a link
    want_link /etc/a "b # c"
    # want_mode FILE MODE: it has these rights
    want_mode /etc/a '
'
}"""
    )


def test_value_markers_do_not_count_towards_the_line_length() -> None:
    comment = "x" * 60
    line = "    want_copy " + "y" * 39
    value = line.replace("y" * 39, f"\ue000{'y' * 39}\ue001")
    assert (
        add_comments_to_first_function_calls(value, {"want_copy": f"want_copy FILE: {comment}"}, set())
        == f"{value} # {comment}"
    )
    assert (
        add_comments_to_first_function_calls(f"{value}y", {"want_copy": f"want_copy FILE: {comment}"}, set())
        != f"{value}y # {comment}"
    )
