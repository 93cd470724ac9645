"""The cluster's record of its builds, and what a script of another build does. The functions run on a folder."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.messages import has_script_message
from helpers.runtime_support import read_chapters, run_runtime
from helpers.workstation import get_renderer

from pvegen.shell.call_graph import split_functions

SETUP = """
state_dir={folder} digest=mine node=pve1 take_back='' only='' from='' step=host phase=need
subtest=requirements points=0 points_bad=0 bad=0 stage='' tap='' log='' text='' quiet='' line_break='
'
is_member() {{ true; }}
pmxcfs_is_up() {{ true; }}
is_upgrade_under_way() {{ false; }}
"""


def run_on(folder: Path, commands: str) -> str:
    functions = "".join(
        text.replace("/etc/pve/pvegen-builds", f"{folder}/cluster") + "\n"
        for name, text in split_functions(get_renderer().get_runtime("etcnet").text)
        if name.endswith("_cluster_build")
    )
    return run_runtime(read_chapters("cluster") + functions + SETUP.format(folder=folder) + commands)


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("recorded", "applied", "variation", "failing"),
    [
        (None, "mine", "", ""),
        ("", "mine", "", ""),
        ("b a", "mine", "", ""),
        ("a b", "mine", "", "check apply verify"),
        ("a b", "mine", "take_back=yes", "verify"),
        ("a b", "mine", "is_upgrade_under_way() { true; }", ""),
        ("a b", "mine", "is_member() { false; }", ""),
        pytest.param("a b", "other", "", "", id="a new script may return to earlier settings"),
        pytest.param("a b", "mine other", "", "", id="need_newest judges a reverted script"),
    ],
)
def test_a_script_of_another_build_is_reported(
    tmp_path: Path, recorded: str | None, applied: str, variation: str, failing: str
) -> None:
    for name, lines in (("cluster", recorded), ("builds", applied)):
        if lines is not None:
            (tmp_path / name).write_text("".join(f"{line}\n" for line in lines.split()))
    output = run_on(
        tmp_path, f"{variation}\nfor call in check apply verify; do echo $call; need_cluster_build a pve1; done"
    )
    assert [
        call for call in ("check", "apply", "verify") if f"{call}\n    # id: build.other\n" in output
    ] == failing.split()


@pytest.mark.not_quick
def test_a_node_that_is_ahead_can_be_applied_and_verify_names_the_first_node(tmp_path: Path) -> None:
    (tmp_path / "cluster").write_text("b\n")
    (tmp_path / "builds").write_text("mine\n")
    output = run_on(
        tmp_path, "node=pve2; for call in check apply verify; do echo $call; need_cluster_build a pve1; done"
    )
    assert output.startswith("check\napply\nverify\n    # id: build.unrecorded|first=pve1\n")
    assert "the first node, pve1, has not applied" in output and not has_script_message(output, "build.other")


@pytest.mark.parametrize(("build", "is_judged"), [("a", False), ("b", True)])
def test_a_script_of_another_build_leaves_cluster_objects_alone(tmp_path: Path, build: str, is_judged: bool) -> None:
    (tmp_path / "cluster").write_text("a\nb\n")
    (tmp_path / "builds").write_text("mine\n")
    commands = (
        f"call=verify maker=pve1; need_cluster_build {build} pve1; if in_its_cluster user/a; then echo judged; fi"
    )
    assert ("judged" in run_on(tmp_path, commands)) == is_judged


@pytest.mark.not_quick
def test_the_list_of_builds_stays_short(tmp_path: Path) -> None:
    (tmp_path / "builds").write_text("mine\n")
    builds = [*map(str, range(60)), "58", "58"]
    run_on(tmp_path, f"for build in {' '.join(builds)}; do record_cluster_build $build; done")
    assert (tmp_path / "cluster").read_text().split() == [*map(str, range(10, 58)), "59", "58"]


def test_an_older_script_is_not_recorded(tmp_path: Path) -> None:
    (tmp_path / "builds").write_text("mine\nother\n")
    run_on(tmp_path, "record_cluster_build a")
    assert not (tmp_path / "cluster").exists()


def test_only_the_first_node_records_its_build(tmp_path: Path) -> None:
    commands = 'for first in pve2 pve1; do need_cluster_build a $first; echo "${build_to_record:--}"; done'
    assert run_on(tmp_path, commands).split() == ["-", "a"]


@pytest.mark.not_quick
@pytest.mark.parametrize(("part", "recorded"), [("", "a"), ("only=time", "-"), ("from=files", "-")])
def test_taking_back_some_steps_does_not_return_the_cluster_to_the_build(
    tmp_path: Path, part: str, recorded: str
) -> None:
    (tmp_path / "cluster").write_text("a\nb\n")
    (tmp_path / "builds").write_text("mine\n")
    commands = f'call=apply take_back=yes {part}; need_cluster_build a pve1; echo "${{build_to_record:--}}"'
    assert run_on(tmp_path, commands).split() == [recorded]


@pytest.mark.parametrize(
    ("finding", "is_advised"), [("net.runs", True), ("build.other", False), ("build.unrecorded|first=pve1", False)]
)
def test_a_watch_report_advises_apply_only_with_the_cluster_build(finding: str, is_advised: bool) -> None:
    rows = "\n".join("\t" * 8 + one for one in ("net.runs", finding))
    commands = f"list_findings() {{ echo '{rows}'; }}; if can_apply_help; then echo advised; fi"
    assert ("advised" in run_runtime(read_chapters("watch") + commands)) == is_advised
