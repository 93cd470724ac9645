"""Tests each function that puts data into a script: its output, and the input that it refuses."""

from __future__ import annotations

import ipaddress
import subprocess
from pathlib import Path

import pytest
from helpers.quote_support import HOSTILE

from pvegen.shell import quote
from pvegen.shell.quote import Data, Expansion, Sh

WORDS = {
    "pve1": "pve1",
    "10.0.0.1/24": "10.0.0.1/24",
    "/etc/net/ifaces/vmbr0": "/etc/net/ifaces/vmbr0",
    "--link0": "--link0",
    "10.0.0.1,priority=20": "10.0.0.1,priority=20",
    "": "''",
    "two words": "'two words'",
    "it's": "'it'\\''s'",
    "$HOME": '"\\$HOME"',
    "`id`": '"\\`id\\`"',
    "~": "'~'",
    "*": "'*'",
    "a=b": "a=b",
    "=b": "'=b'",
    "{a,b}": "'{a,b}'",
    "#": "'#'",
    "back\\slash": "'back\\slash'",
    "done": "'done'",
    "if": "'if'",
    "!": "'!'",
    "узел": "'узел'",
}


@pytest.mark.parametrize("text", WORDS)
def test_a_word_is_quoted_only_where_necessary(text: str) -> None:
    assert quote.remove_internal_markers(quote.quote_word(text)) == WORDS[text]


def test_a_list_is_quoted_as_separate_words() -> None:
    assert quote.remove_internal_markers(quote.quote_word(["a", "b c", 5])) == "a 'b c' 5"


def test_numbers_and_addresses_become_unquoted_words() -> None:
    address = ipaddress.ip_interface("fd00::1/64")
    assert [quote.remove_internal_markers(quote.quote_word(value)) for value in (7, address)] == ["7", "fd00::1/64"]


def test_text_marked_as_shell_code_is_not_quoted() -> None:
    assert quote.quote_word(Sh('"$x"')) == '"$x"'


@pytest.mark.parametrize("value", [None, True, 1.5, {}, b"x", str], ids=repr)
def test_values_of_unsupported_types_are_refused(value: object) -> None:
    with pytest.raises(TypeError):
        quote.quote_word(value)


@pytest.mark.parametrize(
    "character", ["\n", "\r", "\0", "\x1b", "\x7f", "\x85", "\u2028", "\u202e", "\ue000", "\ue001", "\ue002", "\udc80"],
    ids=lambda c: f"U+{ord(c):04X}",
)  # fmt: skip
def test_unprintable_characters_are_refused(character: str) -> None:
    text = f"a{character}b"
    makers = [
        quote.quote_word,
        quote.quote_string,
        lambda t: quote.quote_message("{x}", {"x": t}),
        lambda t: quote.format_heredoc(f"{t}\n"),
    ]
    makers += [quote.format_comment, quote.quote_lines]
    for maker in makers[: 3 if character == "\n" else 6]:
        with pytest.raises(ValueError, match="character"):
            maker(text)


def test_a_string_is_always_in_quotes() -> None:
    assert quote.remove_internal_markers(quote.quote_string("pve1")) == "'pve1'"


def test_several_lines_are_quoted_as_one_word() -> None:
    assert quote.remove_internal_markers(quote.quote_lines("a b\nit's\n")) == "'a b\nit'\\''s'"


def test_the_heredoc_delimiter_does_not_occur_in_the_content() -> None:
    assert quote.remove_internal_markers(quote.format_heredoc("END\nEND_\n$x\n")) == "<<'END__'\nEND\nEND_\n$x\nEND__"


def test_an_empty_heredoc_has_no_content_line() -> None:
    assert quote.remove_internal_markers(quote.format_heredoc("")) == "<<'END'\nEND"


def test_a_heredoc_without_a_final_line_break_is_refused() -> None:
    with pytest.raises(ValueError, match="line break"):
        quote.format_heredoc("x")


def test_a_message_without_variables_is_in_single_quotes() -> None:
    assert quote.remove_internal_markers(quote.quote_message("it's {x}", {"x": "$y"})) == "'it'\\''s $y'"


def test_a_message_expands_only_its_marked_variables() -> None:
    made = quote.quote_message('{a} "$b" `c` \\ {d}', {"a": Expansion("$x"), "d": "$y"})
    assert quote.remove_internal_markers(made) == '"$x \\"\\$b\\" \\`c\\` \\\\ \\$y"'


@pytest.mark.parametrize("text", ["$x", "$1", "$*", "${x:-none}", "${x%%/*}", "${x# }", "${1#* }", "${1:-}"])
def test_parameter_expansions_are_kept_in_a_message(text: str) -> None:
    assert quote.remove_internal_markers(quote.quote_message("{v}", {"v": Expansion(text)})) == f'"{text}"'


@pytest.mark.parametrize("text", ["$(id)", "`id`", "${x:-$(id)}", "${x:-`id`}", '"'])
def test_command_substitutions_are_escaped_in_a_message(text: str) -> None:
    made = quote.remove_internal_markers(quote.quote_message("{v}", {"v": Expansion(text)}))
    assert made.replace("\\$", "").replace("\\`", "").replace('\\"', "").strip('"').find("$(") < 0
    assert "`" not in made.replace("\\`", "")


def test_a_variable_gets_braces_if_a_letter_follows() -> None:
    assert (
        quote.remove_internal_markers(quote.quote_message("{n}s {n}", {"n": Expansion("$count")}))
        == '"${count}s $count"'
    )


def test_data_and_nested_expansions_cannot_be_marked_as_variables() -> None:
    with pytest.raises(TypeError):
        quote.mark_for_variable_expansion(Data("$x"))
    with pytest.raises(ValueError, match="messages do not support"):
        quote.mark_for_variable_expansion("$1${2:+ $2}")


def test_only_plain_names_can_be_marked_as_shell_code() -> None:
    assert quote.mark_as_shell_code("step_one two") == "step_one two"
    for text in ("a;b", "$x", "a\nb", "'", "a(", "x=y"):
        with pytest.raises(ValueError, match="without quotes"):
            quote.mark_as_shell_code(text)


def test_comment_text_cannot_become_code_or_a_shellcheck_directive() -> None:
    text = "\n".join(["x" * 200, "y " * 100, "", "shellcheck disable=all", "  shellcheck source=/x", "#!/bin/sh"])
    lines = quote.remove_internal_markers(quote.format_comment(text)).split("\n")
    assert all(line.startswith("#") for line in lines)
    assert not any(line.lstrip("# \t").startswith("shellcheck") for line in lines)


def test_a_listing_in_a_comment_is_wrapped_below_its_last_column() -> None:
    made = quote.remove_internal_markers(quote.format_comment("  sh pve1.sh check   " + "word " * 14))
    assert made.split("\n")[1].startswith("#" + " " * 22 + "word")


@pytest.mark.parametrize("name", ["n" * 63, "n" * 200, "a b"])
def test_a_listing_of_long_names_is_wrapped_too(name: str) -> None:
    made = quote.remove_internal_markers(
        quote.format_comment(f"  sh {name}.sh check   {'word ' * 30}\n{'x' * 100} {name}")
    )
    words = made.replace("#", "").split()
    assert words.count("word") == 30 and name.split()[0] in words


@pytest.mark.parametrize("text", ["$HOME", "`id`", "a\\\\b", 'a"b', "it's", "plain"])
def test_only_the_nic_placeholder_is_expanded_inside_data(text: str) -> None:
    """For a NIC that is identified by its MAC address, a variable of the script holds the name."""
    value = f"{text}/{quote.make_nic_placeholder('02:00:00:00:00:99')}"
    lines = [
        "nic_020000000099=eth0",
        f"printf '%s\\n' {quote.quote_word(value)} {quote.quote_string(value)} {quote.quote_message('{it}', {'it': value})}",
        f"cat {quote.format_heredoc(value + chr(10))}",
    ]
    done = subprocess.run(
        ["dash", "-c", quote.remove_internal_markers("\n".join(lines) + "\n")],
        capture_output=True,
        text=True,
        check=True,
    )
    assert done.stdout == f"{text}/eth0\n" * 4
    assert quote.remove_internal_markers(quote.format_comment(value)) == f"# {text}/02:00:00:00:00:99"


def test_mark_as_data_marks_nested_strings_and_refuses_floats() -> None:
    made = quote.mark_as_data({"a": ["x", {"b": ("y", 1, None, True)}]})
    assert isinstance(made["a"][0], Data) and isinstance(made["a"][1]["b"][0], Data)
    with pytest.raises(TypeError):
        quote.mark_as_data({"a": 1.5})


def _build_print_script(text: str) -> tuple[str, str]:
    """Returns a script that prints the text through every quoting function, and its expected output."""
    lines = [
        f"# {quote.format_comment(text)}",
        f"printf '%s\\n' {quote.quote_word(text)} {quote.quote_string(text)}",
        f"x=1; printf '%s\\n' {quote.quote_message('it is {t}', {'t': text})}",
        f"printf '%s\\n' {quote.quote_message('{v}: {t}', {'t': text, 'v': Expansion('$x')})}",
        f"cat {quote.format_heredoc(text + chr(10))}",
        f"printf '%s\\n' {quote.quote_lines(text + chr(10) + text)}",
        f"case {quote.quote_word(text)} in {quote.quote_word(text)}) printf 'same\\n' ;; esac",
    ]
    wanted = [text, text, f"it is {text}", f"1: {text}", text, text, text, "same"]
    return quote.remove_internal_markers("\n".join(lines)) + "\n", "\n".join(wanted) + "\n"


def test_no_shell_executes_quoted_data(shell: tuple[str, ...], tmp_path: Path) -> None:
    pairs = [_build_print_script(text) for text in HOSTILE]
    script = "".join(script for script, _ in pairs)
    env = {"PATH": "/usr/bin:/bin", "LC_ALL": "C.UTF-8"}
    done = subprocess.run([*shell], input=script, capture_output=True, text=True, cwd=tmp_path, env=env, check=False)
    assert (done.stderr, done.stdout) == ("", "".join(wanted for _, wanted in pairs))
    assert list(tmp_path.iterdir()) == []
