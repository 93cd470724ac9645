"""Tests that chapters are rendered only when a script needs them."""

import pytest
from helpers import workstation

from pvegen.shell import layout
from pvegen.shell.call_graph import map_functions
from pvegen.shell.chapters import ChapterLoader
from pvegen.shell.runtime import MANAGERS
from pvegen.shell.snippets import read_builtin_file


def test_only_required_chapters_are_rendered() -> None:
    rendered = set()

    def render(path: str) -> str:
        rendered.add(layout.get_stem(path))
        return read_builtin_file(path).decode()

    loader = ChapterLoader([], render, lambda _, compute: compute())
    required = loader.load_required({"call_admit", "printf"})
    assert rendered == {chapter.name for chapter in required}
    assert "admission" in rendered
    assert "ceph" not in rendered


@pytest.mark.not_quick
@pytest.mark.parametrize("manager", MANAGERS)
def test_the_template_sources_name_exactly_the_rendered_functions(manager: str) -> None:
    runtime = workstation.get_renderer().get_runtime(manager)
    rendered = map_functions(runtime.text + "".join(chapter.text for chapter in runtime.chapters))
    assert {name for name in runtime.functions ^ rendered.keys() if not name.startswith("awk_")} == set()


@pytest.mark.not_quick
def test_a_joining_node_omits_the_code_for_cluster_objects() -> None:
    view = workstation.load_view(workstation.ROOT / "examples/office.toml")
    first, joining, *_ = workstation.render_scripts(view)
    for marker in ("\n# CHAPTER objects ", "\n# CHAPTER cluster "):
        assert marker in first.text
        assert marker not in joining.text
