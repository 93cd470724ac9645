"""Tests the call graph, which decides what a script links, against a real shell parser."""

from __future__ import annotations

import re
from collections import Counter

import pytest
from helpers import workstation
from helpers.shell_syntax import find_called_commands

from pvegen.shell.call_graph import build_call_graph, find_reachable_functions, split_functions


@pytest.mark.parametrize(
    ("body", "is_call"),
    [
        ("x=${y:-$(g)}", True),
        ('x="${y:-"$(g "${z#a}")"}"', True),
        ("""say "it's so"; g; say "it's so" """, True),
        ("say \\'; g; say \\'", True),
        ("""say 'a'\\''b'; g; say 'c'""", True),
        ("""x="$(say '"' | g '"')" """, True),
        ("[ $# = 0 ] || g", True),
        ('case $1 in a) say "\'" ;; *) g ;; esac; say "\'"', True),
        ("cat <<END\nit's\nEND\ng\nsay 'x'", True),
        ("trap 'g 1' INT", True),
        ("undo=g", True),
        ("x=$(say |\n        g word)", True),
        ("case $1 in\n    a | g) say ;;\n    esac", False),
        ("say 'g'", False),
        ("""say "it's" 'g'""", False),
        ("say # g", False),
        ('say "$g" "${g}" "${x:-g}"', False),
        ("g=1", False),
    ],
)
def test_calls_are_found_however_they_are_quoted(body: str, is_call: bool) -> None:
    graph = build_call_graph({"f": f"f() {{\n    {body}\n}}\n", "g": "g() {\n    :\n}\n"})
    assert graph["f"] == ({"g"} if is_call else set())


def test_a_step_reaches_a_function_in_a_default_value() -> None:
    assert find_reachable_functions("x=${y:-$(f)} z=${g}", {"f": frozenset(), "g": frozenset()}) == {"f"}


@pytest.mark.not_quick
@pytest.mark.parametrize("manager", ["ifupdown2", "etcnet"])
def test_the_graph_has_every_call_that_the_parser_finds(manager: str) -> None:
    runtime = workstation.get_renderer().get_runtime(manager)
    functions = split_functions(runtime.text + "".join(chapter.text for chapter in runtime.chapters))
    missed = {
        name: (find_called_commands(text) & runtime.calls.keys()) - runtime.calls[name] - {name}
        for name, text in functions
        if name
    }
    assert len(missed) > 1000 and {name: calls for name, calls in missed.items() if calls} == {}


@pytest.mark.not_quick
@pytest.mark.parametrize("manager", ["ifupdown2", "etcnet", "none"])
def test_no_awk_file_is_embedded_twice(manager: str) -> None:
    runtime = workstation.get_renderer().get_runtime(manager)
    text = runtime.text + "".join(chapter.text for chapter in runtime.chapters)
    embedded = Counter(re.findall(r"(?m)^# --- (\S+\.awk)$", text))
    assert embedded["shared/addresses.awk"] == 1 and max(embedded.values()) == 1
    assert ("network/interfaces/ip_commands.awk" in embedded) == (manager == "ifupdown2")
