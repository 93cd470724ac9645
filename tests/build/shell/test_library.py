"""Tests the linking of snippets/shared, and that the library is self-contained."""

from __future__ import annotations

import re

import pytest
from helpers import workstation
from helpers.shell_syntax import EXPANSION, PARSER, list_command_words, walk

from pvegen.shell import layout, library
from pvegen.shell.call_graph import split_functions

DEFINED = re.compile(r"^(\w+) ?\(\)", re.MULTILINE)
SOURCES = {
    path: path.read_text("utf-8")
    for folder in ("snippets", "pvegen")
    for path in sorted((workstation.ROOT / folder).rglob("*.sh"))
}
SHARED = "".join(text + "\n" for path, text in SOURCES.items() if path.parent.name == layout.LIBRARY_FOLDER)
CALLERS = "".join(text + "\n" for path, text in SOURCES.items() if path.parent.name != layout.LIBRARY_FOLDER)


def test_a_script_gets_what_it_calls_with_the_dependencies_and_nothing_else() -> None:
    selected = library.select_definitions('# has_quorum\nfor id in $(parse_storages); do echo "it\'s"; done\n')
    assert set(selected) == {"parse_storages", "awk_sections"}


def test_a_custom_script_keeps_its_own_function_of_the_same_name() -> None:
    assert set(library.select_definitions("read_sections() { :; }\nread_replication_jobs")) == {"read_replication_jobs"}


def test_the_definitions_precede_the_first_call_even_without_a_main_function() -> None:
    for script in ('#!/bin/sh\n# Help\nmain() { members; }\nmain "$@"\n', "#!/bin/sh\n# Help\nmembers\n"):
        linked = library.insert_library(script, before='main "$@"')
        assert linked.startswith("#!/bin/sh\n# Help\n") and linked.endswith(script.splitlines()[-1] + "\n")
        assert linked.count("\nmembers() {\n") == 1


@pytest.mark.not_quick
def test_a_node_script_has_exactly_the_shared_definitions_that_its_code_names() -> None:
    for example in ("local", "company"):
        for script in workstation.render_scripts(workstation.load_view(workstation.ROOT / f"examples/{example}.toml")):
            pieces = [*script.runtime.pieces, *(piece for chapter in script.chapters for piece in chapter.pieces)]
            callers = script.own + "".join(piece.text for piece in pieces if not piece.name.startswith("shared/"))
            linked = {name: script.text.count(one.text) for name, one in library.load_definitions().items()}
            assert {name: count for name, count in linked.items() if count} == dict.fromkeys(
                library.select_definitions(callers), 1
            )


def test_the_library_has_only_definitions_and_no_template_syntax() -> None:
    """The linker would drop any other code, and does not render the files."""
    others = [text for name, text in split_functions(SHARED) if not name]
    assert [text for text in others if not re.fullmatch(r"(#.*\n|\n)*(awk_\w+='\n[^']*'\n+)?", text)] == []
    assert not re.search(r"\{[{%]", SHARED)


def test_the_library_calls_no_function_of_a_particular_script() -> None:
    trees = [PARSER.parse(EXPANSION.sub("$x", text).encode()) for _, text in split_functions(SHARED)]
    commands = [list_command_words(node) for tree in trees for node in walk(tree.root_node) if node.type == "command"]
    called = {words[0] for words in commands if words}
    assert "read_sections" in called and called & {*DEFINED.findall(CALLERS)} == set()


def test_no_script_includes_or_redefines_a_shared_function() -> None:
    assert "shared/" not in "".join(re.findall(r"\{% include .*", CALLERS))
    assert {*DEFINED.findall(CALLERS)} & library.load_definitions().keys() == set()
    assert len(DEFINED.findall(SHARED)) == len({*DEFINED.findall(SHARED)})


@pytest.mark.not_quick
def test_every_shared_definition_is_used() -> None:
    assert library.load_definitions().keys() - library.select_definitions(CALLERS).keys() == set()
