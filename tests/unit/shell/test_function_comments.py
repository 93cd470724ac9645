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
        add_comments_to_first_function_calls(step, USES.get, set())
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
    line = "    want_copy " + "y" * 43
    value = line.replace("y" * 43, f"\ue000{'y' * 43}\ue001")
    assert (
        add_comments_to_first_function_calls(value, {"want_copy": f"want_copy FILE: {comment}"}.get, set())
        == f"{value} # {comment}"
    )
    assert (
        add_comments_to_first_function_calls(f"{value}y", {"want_copy": f"want_copy FILE: {comment}"}.get, set())
        != f"{value}y # {comment}"
    )


def test_a_long_explanation_is_wrapped_instead_of_cut() -> None:
    use = f"want_block PATH TAG: {'keeps these lines, ' * 8}between two markers"
    *comment, call = add_comments_to_first_function_calls("    want_block /a b", {"want_block": use}.get, set()).split(
        "\n"
    )
    assert (" ".join(line.removeprefix("    # ") for line in comment), len(comment)) == (use, 2)
    assert call == "    want_block /a b"


def test_an_explanation_that_names_a_parameter_comes_with_the_synopsis() -> None:
    use = "want_link LINK TARGET: LINK is a link"
    commented = add_comments_to_first_function_calls("    want_link /a /b", {"want_link": use}.get, set())
    assert commented == f"    # {use}\n    want_link /a /b"


def test_a_call_that_the_step_comments_on_gets_no_second_comment() -> None:
    step = '    want_link /a /b # runs "ln"\n    # Runs "chmod".\n    want_mode /a 600'
    assert add_comments_to_first_function_calls(step, USES.get, set()) == step
