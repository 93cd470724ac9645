"""Tests that no script calls an undefined function, which a shell would report only at run time on the node."""

from __future__ import annotations

import re

from helpers import workstation
from helpers.read_only_code_support import EXPANSION, PARSER, list_command_words, walk

from pvegen.shell.call_graph import split_functions

SNIPPETS = workstation.ROOT / "snippets"
DEFINED = re.compile(r"^(\w+) ?\(\)", re.MULTILINE)


def test_every_called_function_is_defined() -> None:
    """Functions are recognized by the "_" in their names, which system commands do not have."""
    runtimes = [workstation.get_renderer().get_runtime(manager) for manager in ("etcnet", "ifupdown2")]
    shared = "\n".join([one.text + "".join(chapter.text for chapter in one.chapters) for one in runtimes])
    own = [SNIPPETS / "script.sh", *(SNIPPETS / "steps").rglob("*.sh")]
    there = {*DEFINED.findall(shared), *(name for path in own for name in DEFINED.findall(path.read_text("utf-8")))}
    called = set()
    for function in {text for _, text in split_functions(shared)}:
        tree = PARSER.parse(EXPANSION.sub("$x", function).encode())
        called |= {
            list_command_words(node)[0]
            for node in walk(tree.root_node)
            if node.type == "command" and list_command_words(node)
        }
    named = {name for name in called if re.fullmatch(r"[a-z]+(_[a-z0-9]+)+", name)}
    assert len(named) > 200 and named - there == set()


def test_runtime_without_network_code_calls_only_its_own_functions() -> None:
    runtime = workstation.get_renderer().get_runtime("none")
    network = set(DEFINED.findall(workstation.get_renderer().get_runtime("ifupdown2").text))
    network -= set(DEFINED.findall(runtime.text))
    called = set()
    for _, function in split_functions(runtime.text):
        tree = PARSER.parse(EXPANSION.sub("$x", function).encode())
        called |= {
            list_command_words(node)[0]
            for node in walk(tree.root_node)
            if node.type == "command" and list_command_words(node)
        }
    # stage_file is reached only while $stage is set, which only the network code does.
    assert "switch_network" in network and called & network == {"stage_file"}
    assert not re.search(r"\bstage=(?!'')", runtime.text)
