"""The outline of a step's script agrees with what the shell does."""

from __future__ import annotations

import contextlib
import subprocess

import pytest
from helpers.properties import limit_examples
from helpers.site_step_support import SHELL_PLACES
from hypothesis import given
from hypothesis import strategies as st

from pvegen.describe.shell_outline import MAX_NESTING, Unbalanced, outline_script
from pvegen.shell.site_code import format_function_body

pytestmark = pytest.mark.not_quick

# Statements that print something and assign the variable NAME. The word "decoy" is never assigned.
STATEMENTS = (
    "NAME=1; echo decoy=1 # decoy=2 ' }",
    "NAME='a\n  decoy=1 }'; echo \"$NAME\"",
    'NAME="a\n decoy=1 \' $(echo ")") ${decoy:-"}"}"; echo "$NAME"',
    'for NAME in a b; do echo "$NAME"; done',
    "read -r NAME <<'END'\n decoy=1 ' {\nEND\necho \"$NAME\"",
    'cat <<-ONE; cat <<\\TWO; NAME=1\n\tdecoy="\n\tONE\n}\nTWO',
    "case a in a | b) NAME=1 ;; *) echo decoy=1 ;; esac",
    "NAME=$(case a in a) echo 1 ;; esac); echo $((NAME << 2))",
    "echo a\\\nb \\\n  decoy=1 && NAME=1",
    "NAME=`echo 'a b'`; echo ${#NAME} a#b \\' 2>&1",
    "2>/dev/null NAME=1",
)
BLOCKS = ("BODY", "{\nBODY\n}", "if true; then\nBODY\nfi", "f() {\nBODY\n}\nf")


def run_shell(text: str) -> str:
    return subprocess.run(["sh", "-c", text], capture_output=True, text=True, check=True).stdout


@limit_examples(40)
@given(st.lists(st.tuples(st.sampled_from(BLOCKS), st.sampled_from(STATEMENTS)), min_size=1, max_size=6))
def test_the_outline_has_the_variables_that_the_shell_sets_and_indenting_changes_nothing(
    parts: list[tuple[str, str]],
) -> None:
    code = "".join(
        block.replace("BODY", statement.replace("NAME", f"site_{number}")) + "\n"
        for number, (block, statement) in enumerate(parts)
    )
    names = [*(f"site_{number}" for number in range(len(parts))), "decoy"]
    probe = "echo" + "".join(f" ${{{name}+{name}}}" for name in names)
    printed = run_shell(f"{code}{probe}")
    assert [name for _, name in outline_script(code).variables] == printed.splitlines()[-1].split()
    assert run_shell(f"step() {{\n{format_function_body(code)}\n}}\nstep\n{probe}") == printed


@limit_examples(300)
@given(st.lists(st.sampled_from([*"'\"`\\(){}<>#;&|\n\t a=-", "$(", "${", "$((", "<<", "case ", "esac"]), max_size=25))
def test_any_text_is_outlined_or_reported(tokens: list[str]) -> None:
    text = "".join(tokens) + "\n"
    with contextlib.suppress(Unbalanced):
        assert all(1 <= command.line <= text.count("\n") for command in outline_script(text).commands)


@pytest.mark.parametrize(
    ("text", "token"),
    [
        ("echo 'a", "'"),
        ('echo "a', '"'),
        ("echo $(a", "("),
        ("cat <<END\n END", "<<END"),
        ("}\nrm x\nf() {", "}"),
        ("f() {", "{"),
        ("echo `a", "`"),
        ("echo \\", "\\"),
        ('"${a:-' * MAX_NESTING * 10, '"'),
    ],
    ids=lambda value: value[:12],
)
def test_text_that_would_reach_beyond_its_function_is_reported_at_its_line(text: str, token: str) -> None:
    with pytest.raises(Unbalanced) as raised:
        outline_script(f"true\n{text}\n")
    assert (raised.value.line, raised.value.token) == (2, token)


def test_case_patterns_and_here_documents_are_not_commands() -> None:
    script = "case $1 in\n exit | cd) a ;;\n (trap) b >x 2>&1\nesac\nc 5<<END\nexit $(d)\nEND\ne <<'END'\n$(f)\nEND\n"
    outline = outline_script(script)
    assert [command.words[0] for command in outline.commands] == ["case", "a", "b", "esac", "c", "d", "e"]
    assert [file.name for file in outline.output_files] == ["x"]


# Each runs BODY once. Those with NAME put it into a function.
PLACES = (
    "if\nBODY\nthen :; fi",
    "if false; then :; elif\nBODY\nthen :; fi",
    "while\nBODY\ndo break; done",
    ": $(\nBODY\n)",
    "if true; then\nBODY\nfi",
    "if false; then :; else\nBODY\nfi",
    "if if :; then :; fi then\nBODY\nfi",
    "set -- a; for _ do\nBODY\ndone",
    "case $(echo a) in (a)\nBODY\n;; esac",
    "(\nBODY\n)",
    "{ { :; } }\nBODY",
    "NAME() {\nBODY\n}\nNAME",
    "NAME()\n(\nBODY\n)\nNAME",
)


@limit_examples(60)
@given(st.lists(st.sampled_from(PLACES), max_size=5))
def test_the_outline_has_the_function_around_a_command(places: list[str]) -> None:
    code, function = "BODY", ""
    for number, place in enumerate(places):
        code = code.replace("BODY", place.replace("NAME", f"f{number}"))
        function = f"f{number}" if "NAME" in place else function
    code = code.replace("BODY", "printf inner >&3") + "\nprintf outer\n"
    assert run_shell(f"exec 3>&1\n{code}") == "innerouter"
    assert [one.function for one in outline_script(code).commands if one.words[0] == "printf"] == [function, ""]


@pytest.mark.parametrize("place", SHELL_PLACES)
def test_the_shell_runs_the_command_in_each_place_that_the_outline_finds(place: str) -> None:
    code = place.replace("COMMAND", "site_report") + "\n"
    assert run_shell(f"exec 3>&1 >/dev/null\nsite_report() {{ printf ran >&3; }}\n{code}\nwait") == "ran"
    assert ["site_report"] in [command.words for command in outline_script(code).commands]
