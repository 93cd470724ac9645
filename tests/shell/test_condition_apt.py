"""The condition "apt", answered by real APT on a configuration in a directory."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.library_support import write_files
from helpers.runtime_support import run_runtime

ENTRY = "deb [signed-by=/{}.gpg] file:/media/repo stable main\n"


@pytest.mark.needs("apt-get")
@pytest.mark.parametrize(
    ("files", "verdicts", "cause"),
    [
        ({}, ["works", "works"], ""),
        ({"sources.list.d/vendor.list": ENTRY.format("other")}, ["broken", "works"], "Signed-By"),
        ({"preferences.d/pin": "Pin: version 1\n"}, ["works", "broken"], "preferences.d/pin"),
        ({"apt.conf.d/90proxy": 'Acquire::http::Proxy "x"\n'}, ["broken", "broken"], "90proxy"),
    ],
    ids=["valid", "other-key", "pin", "setting"],
)
def test_apt_judges_its_sources_and_pins(
    files: dict[str, str], verdicts: list[str], cause: str, tmp_path: Path
) -> None:
    write_files(tmp_path / "etc/apt", {"sources.list": ENTRY.format("key")} | files)
    write_files(tmp_path, {"apt.conf": f'Dir "{tmp_path}/";\n'})
    before = sorted(tmp_path.rglob("*"))
    mocks = f'export APT_CONFIG={tmp_path}/apt.conf\nconsult() {{ "$@"; }}\nis_managed_by_dpkg() {{ true; }}\n'
    answer = run_runtime(f"{mocks}judge_apt")
    assert [line.partition("|")[0] for line in answer.splitlines()] == verdicts and cause in answer
    assert sorted(tmp_path.rglob("*")) == before
