"""A word is explained where a step first uses it, and never inside of a text."""

from __future__ import annotations

from pvegen.shell.call_comments import add_comments_to_first_function_calls

USES = {"want_link": "want_link LINK TARGET: it is a link", "want_mode": "want_mode FILE MODE: it has these rights"}


def test_a_text_of_several_lines_stays_as_it_is() -> None:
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


def test_marks_of_values_take_no_room() -> None:
    told = "x" * 60
    line = "    want_copy " + "y" * 39
    value = line.replace("y" * 39, f"\ue000{'y' * 39}\ue001")
    assert (
        add_comments_to_first_function_calls(value, {"want_copy": f"want_copy FILE: {told}"}, set())
        == f"{value} # {told}"
    )
    assert (
        add_comments_to_first_function_calls(f"{value}y", {"want_copy": f"want_copy FILE: {told}"}, set())
        != f"{value}y # {told}"
    )
