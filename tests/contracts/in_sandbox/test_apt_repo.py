"""ALT's apt-repo, as update.sh uses it. PVEGEN_APT_REPO=FILE runs these tests against the real script."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from lab.apt_repo import (
    EXTRA_LIST,
    MAIN_LIST,
    PRIORITY_MACRO,
    format_repositories,
    list_repositories,
    open_sandbox,
    reset_repositories,
)
from sandbox import Sandbox

pytestmark = [pytest.mark.sandbox, pytest.mark.core]
MAIN, EXTRA = format_repositories("p9")


@pytest.fixture(scope="module")
def shared_box() -> Iterator[Sandbox]:
    with open_sandbox() as box:
        yield box


@pytest.fixture
def box(shared_box: Sandbox) -> Sandbox:
    reset_repositories(shared_box)
    return shared_box


def test_rm_all_deletes_lines_in_the_main_list_and_comments_them_out_in_other_lists(box: Sandbox) -> None:
    assert list_repositories(box) == [MAIN, EXTRA]
    box.run("apt-repo rm all && apt-repo rm all").check()
    assert (box.read(MAIN_LIST), box.read(EXTRA_LIST), list_repositories(box)) == ("# mirror\n", f"#{EXTRA}\n", [])


def test_set_replaces_all_repositories_and_selects_the_branch_for_rpm(box: Sandbox) -> None:
    box.run("apt-repo set p10").check()
    lines = list_repositories(box)
    assert [line.split()[3] for line in lines] == [f"p10/branch/{part}" for part in ("x86_64", "noarch", "x86_64-i586")]
    assert not any("office" in line for line in lines)
    box.run("apt-repo rm all").check()
    assert box.read(PRIORITY_MACRO) == "%_priority_distbranch p10\n"


def test_add_enables_or_appends_a_line_once(box: Sandbox) -> None:
    box.run(
        f"apt-repo rm all; for line in '{MAIN}' '{EXTRA}' '{MAIN}'; do apt-repo add \"$line\" || exit; done"
    ).check()
    assert (box.read(MAIN_LIST), box.read(EXTRA_LIST)) == (f"# mirror\n{MAIN}\n", f"{EXTRA}\n")


def test_add_shortens_a_long_url_and_refuses_a_comment(box: Sandbox) -> None:
    box.run(["apt-repo", "add", "rpm [p10] http://mirror.office/pub/linux/alt p10/branch/noarch classic"]).check()
    assert "rpm [p10] http://mirror.office/pub linux/alt/p10/branch/noarch classic" in list_repositories(box)
    refused = box.run(["apt-repo", "add", f"#{MAIN}"])
    assert refused.status != 0 and "Nothing to add" in refused.stderr


def test_apt_config_redirects_apt_repo_to_other_source_lists(box: Sandbox) -> None:
    box.put("/etc/apt/staged/sources.list", f"{MAIN}\n")
    box.put("/run/apt.conf", 'Dir::Etc::SourceList "/dev/null";\nDir::Etc::SourceParts "/etc/apt/staged/";\n')
    box.run("apt-repo set p10 && apt-repo rm all", env={"APT_CONFIG": "/run/apt.conf"}).check()
    assert box.read("/etc/apt/staged/sources.list") == f"#{MAIN}\n"
    assert list_repositories(box) == [MAIN, EXTRA] and box.read(PRIORITY_MACRO) == "%_priority_distbranch p10\n"
