"""The reader of chrony's configuration, and the directives for the hardware clock of a node that serves its own."""

from __future__ import annotations

import random
from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import run_library, write_files
from helpers.messages import has_script_message
from helpers.runtime_support import run_runtime

pytestmark = pytest.mark.not_quick

LOCAL = "serve local\nserve rtcfile /rtc\nserve rtconutc"
MOCKS = """cluster=site phase=want call=verify
want_content() { printf %s "${2%x}" >"$1"; }
note() { echo "$1"; }
"""


@pytest.fixture
def conf(tmp_path: Path) -> Path:
    return write_files(tmp_path, {"chrony.conf": f"confdir {tmp_path}/conf.d\n RTCsync\n"}) / "chrony.conf"


def serve(conf: Path, lines: str, device: str = "/dev/null", awk: str = AWKS[0]) -> str:
    return run_runtime(f"{MOCKS}want_time_serving chrony {conf} '{lines}'", awk=awk, paths={"/dev/rtc": Path(device)})


def list_rtc_directives(conf: Path) -> list[str]:
    names = [line.split()[0].lower() for line in conf.read_text().splitlines()]
    return [name for name in names if name.startswith("rtc")]


@pytest.mark.parametrize("awk", AWKS)
def test_rtcfile_replaces_rtcsync_until_the_own_clock_is_no_longer_served(conf: Path, awk: str) -> None:
    original = conf.read_text()
    for later in ("serve allow 10.0.0.1", ""):
        for _ in range(2):
            assert serve(conf, LOCAL, awk=awk) == "" and list_rtc_directives(conf) == ["rtcfile", "rtconutc"]
        serve(conf, later, awk=awk)
        assert list_rtc_directives(conf) == ["rtcsync"]
    assert conf.read_text() == original


def test_rtcsync_is_restored_after_the_block_was_deleted_manually(conf: Path) -> None:
    original = conf.read_text()
    serve(conf, LOCAL)
    conf.write_text(conf.read_text().rpartition("time serving\n")[2])
    serve(conf, "")
    assert conf.read_text() == original


@pytest.mark.parametrize(
    ("mode", "is_shown"), [("call=check", True), ("call=apply", True), ("call=apply plan_from=plan", False)]
)
def test_the_clock_reading_of_a_plan_is_not_repeated_by_its_apply(conf: Path, mode: str, is_shown: bool) -> None:
    output = run_runtime(f"{MOCKS}node=pve1 serving_lines='local stratum 10' {mode}\nwarn_of_own_clock {conf}")
    assert has_script_message(output, "time.own_clock") == is_shown


def test_a_node_without_a_hardware_clock_keeps_rtcsync(conf: Path) -> None:
    assert serve(conf, LOCAL, "/nonexistent") == ""
    assert list_rtc_directives(conf) == ["rtcsync"] and "\nlocal\n" in conf.read_text()


def test_rtcsync_in_an_included_file_is_named_and_gets_no_rtcfile(conf: Path) -> None:
    write_files(conf.parent, {"conf.d/site.conf": "\nrtcsync\n"})
    assert has_script_message(serve(conf, LOCAL), "time.rtcsync_included", place=f"{conf.parent}/conf.d/site.conf:2")
    assert list_rtc_directives(conf) == ["rtcsync"]


def test_the_rtcfile_of_a_site_replaces_ours_and_never_gets_rtcsync_back(conf: Path) -> None:
    serve(conf, LOCAL)
    write_files(conf.parent, {"conf.d/site.conf": "rtcfile /own\n"})
    for lines in (LOCAL, ""):
        assert serve(conf, lines) == "" and list_rtc_directives(conf) == []


def test_a_file_that_includes_itself_is_read_only_as_deep_as_chrony_reads(conf: Path) -> None:
    conf.write_text(f"include {conf}\n")
    assert len(run_library(f"list_chrony_directives {conf}")) == 10


@pytest.mark.parametrize("awk", AWKS)
def test_each_directive_of_random_files_is_listed_once_with_its_place(tmp_path: Path, awk: str) -> None:
    generator = random.Random(awk)
    lines = {"": None, " # server a": None, "!local": None, ";x": None, "%x": None}
    lines |= {"\tServer  A\r": "server A", "local": "local", "allow * $(x) \\": "allow * $(x) \\"}
    files = {"main": f"confdir {tmp_path}/a/ {tmp_path}/b\nsourcedir {tmp_path}/a\ninclude {tmp_path}/c/*\n"}
    expected = []
    for name in ("a/1.conf", "a/2.sources", "a/3.unread", "b/4.conf", "b/5.unread", "c/6"):
        chosen = generator.choices(list(lines), k=20)
        files[name] = "\n".join(chosen)
        for number, line in enumerate(chosen, start=1):
            if lines[line] and "unread" not in name:
                expected.append(f"{tmp_path}/{name} {number} site {lines[line]}")
    listed = run_library(f"list_chrony_directives {write_files(tmp_path, files)}/main", awk=awk)
    assert sorted(line for line in listed if not line.startswith(f"{tmp_path}/main ")) == sorted(expected)
