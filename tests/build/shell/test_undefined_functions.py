"""Tests that no script calls an undefined function, which a shell would report only at run time on the node."""

from __future__ import annotations

import re

import pytest
from helpers import workstation
from helpers.shell_syntax import find_called_commands

from pvegen.shell import layout

pytestmark = pytest.mark.not_quick

SNIPPETS = workstation.ROOT / "snippets"
DEFINED = re.compile(r"^(\w+) ?\(\)", re.MULTILINE)
MANAGERS = ("etcnet", "ifupdown2")


def assert_calls_are_defined(code: str, chapters: str = "") -> None:
    """Functions are recognized by the "_" in their names, which system commands do not have."""
    own = [SNIPPETS / "script.sh", *(SNIPPETS / path for path in layout.list_shell_files("step", "fragment"))]
    defined = {*DEFINED.findall("\n".join([code, chapters, *(path.read_text("utf-8") for path in own)]))}
    functions = {name for name in find_called_commands(code) if re.fullmatch(r"[a-z]+(_[a-z0-9]+)+", name)}
    assert len(functions) > 200 and functions - defined == set()


def test_every_function_that_a_chapter_calls_is_defined() -> None:
    runtimes = [workstation.get_renderer().get_runtime(manager) for manager in MANAGERS]
    assert_calls_are_defined(
        "\n".join(one.text + "".join(chapter.text for chapter in one.chapters) for one in runtimes)
    )


@pytest.mark.parametrize("manager", MANAGERS)
def test_a_runtime_calls_no_function_of_another_network_manager(manager: str) -> None:
    runtime = workstation.get_renderer().get_runtime(manager)
    assert_calls_are_defined(runtime.text, "".join(chapter.text for chapter in runtime.chapters))


def test_runtime_without_network_code_calls_only_its_own_functions() -> None:
    runtime = workstation.get_renderer().get_runtime("none")
    network = set(DEFINED.findall(workstation.get_renderer().get_runtime("ifupdown2").text))
    network -= set(DEFINED.findall(runtime.text))
    # stage_file is reached only while $stage is set, which only the network code does.
    assert "switch_network" in network and find_called_commands(runtime.text) & network == {"stage_file"}
    assert not re.search(r"\bstage=(?!'')", runtime.text)
