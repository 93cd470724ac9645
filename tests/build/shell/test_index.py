"""A script lists its shared parts, and `pvegen runtime --state-changing` prints those that change a node."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers import workstation

from pvegen.comparison.parts import compare_script_parts
from pvegen.shell import layout
from pvegen.shell.call_graph import list_function_names
from pvegen.shell.index import format_index
from pvegen.shell.rendered_script import RenderedScript

pytestmark = pytest.mark.not_quick

OFFICE = workstation.ROOT / "examples/office.toml"


def render_office() -> list[RenderedScript]:
    return list(workstation.render_scripts(workstation.load_view(OFFICE)))


def extract_index(script: str) -> str:
    return script.partition("\n# INDEX\n")[2].partition("\n\n")[0]


def test_the_index_lists_the_markers_in_order_and_marks_the_state_changing_parts() -> None:
    script = render_office()[0]
    rows = re.findall(r"(?m)^#   (\S+) +(changes)? ", extract_index(script.text))
    markers = re.findall(r"(?m)^# (?:CHAPTER (?=\S+ \w{64}$)|(?=HANDS |INSPECT$))(\S+)", script.text)
    names = list(dict.fromkeys(re.sub("^shared-.*", "shared-*", marker) for marker in markers))
    assert [name for name, _ in rows] == names

    changing = {layout.get_stem(path) for path in layout.list_shell_files("chapter") if layout.is_changing(path)}
    assert {name for name, mark in rows if mark} == {"HANDS", *changing.intersection(names)}


def test_every_chapter_has_a_short_purpose() -> None:
    chapters = workstation.get_renderer().get_runtime("ifupdown2").chapters
    purposes = {chapter.name: chapter.purpose for chapter in chapters if not chapter.is_reader}
    assert purposes["storage-volumes"] == "Keeping the volumes of guests reachable"
    assert {name: purpose for name, purpose in purposes.items() if not 5 < len(purpose) < 170} == {}


def test_other_values_leave_the_index_unchanged(tmp_path: Path) -> None:
    first, second = (
        workstation.render_scripts(workstation.load_view_from_text(text, tmp_path))[0].text
        for text in (
            workstation.describe_small_cluster(nodes=["pve1"]),
            workstation.describe_small_cluster(nodes=["other"]),
        )
    )
    assert first != second and extract_index(first) == extract_index(second) != ""


def test_diff_does_not_take_the_index_for_the_own_part() -> None:
    script = render_office()[0]
    without_index = script.text.replace(format_index(script.chapters), "")
    assert without_index != script.text
    assert not compare_script_parts({"a": without_index}, {"a": script.text}).has_changes


def test_runtime_prints_exactly_the_state_changing_functions() -> None:
    expected = set()
    for script in render_office():
        pieces = [*script.runtime.pieces, *(piece for chapter in script.chapters for piece in chapter.pieces)]
        expected.update(*(list_function_names(piece.text) for piece in pieces if piece.name.endswith(".change.sh")))
    printed = workstation.run_pvegen("runtime", OFFICE, "--state-changing").stdout
    assert set(list_function_names(printed)) == expected
    assert {"run", "end_admission"} <= expected and "main" not in expected


@pytest.mark.parametrize("other", ["--digest", "--format=json", "--chapter=batch", "--function=run"])
def test_state_changing_excludes_the_other_selections(other: str) -> None:
    done = workstation.run_pvegen("runtime", "--target", "pve-9", "--state-changing", other)
    assert (done.returncode, done.stdout) == (2, "") and "--state-changing" in done.stderr
