"""The condition "apt", answered by real APT on a configuration in a directory."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.library_support import write_files
from helpers.runtime_support import run_runtime

ENTRY = "deb [signed-by=/{}.gpg] file:/media/repo stable main\n"


def judge_apt(root: Path) -> str:
    """Returns the verdicts on the configuration below this directory, and asserts that APT has written nothing."""
    write_files(root, {"apt.conf": f'Dir "{root}/";\n'})
    before = sorted(root.rglob("*"))
    mocks = f'export APT_CONFIG={root}/apt.conf\nconsult() {{ "$@"; }}\nis_managed_by_dpkg() {{ true; }}\n'
    answer = run_runtime(f"{mocks}judge_apt")
    assert sorted(root.rglob("*")) == before
    return answer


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
    answer = judge_apt(tmp_path)
    assert [line.partition("|")[0] for line in answer.splitlines()] == verdicts and cause in answer


@pytest.mark.not_quick
@pytest.mark.needs("apt-get")
@pytest.mark.parametrize(
    ("release", "suites", "verdicts"),
    [("trixie", ["trixie"], ["works"]), ("bookworm", ["trixie"], ["broken"]), ("forky", ["trixie", "forky"], [])],
    ids=["available", "unknown", "not-fetched-yet"],
)
def test_the_default_release_is_judged_by_the_fetched_lists(
    release: str, suites: list[str], verdicts: list[str], tmp_path: Path
) -> None:
    stem = "var/lib/apt/lists/_media_repo_dists_trixie"
    files = {
        "etc/apt/sources.list": "".join(f"deb [arch=amd64] file:/media/repo {suite} main\n" for suite in suites),
        "etc/apt/apt.conf.d/99release": f'APT::Default-Release "{release}";\n',
        f"{stem}_Release": "Suite: stable\nCodename: trixie\nComponents: main\nArchitectures: amd64\n",
        f"{stem}_main_binary-amd64_Packages": "Package: hello\nVersion: 1\nArchitecture: amd64\n",
    }
    write_files(tmp_path, files)
    assert [line.partition("|")[0] for line in judge_apt(tmp_path).splitlines()] == ["works", "works", *verdicts]
