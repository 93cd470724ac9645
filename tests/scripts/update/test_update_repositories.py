"""An upgrade of ALT Linux switches the node's real repositories. PVEGEN_APT_REPO=FILE uses the real apt-repo."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import count

import pytest
from lab.apt_repo import (
    MAIN_LIST,
    PRIORITY_MACRO,
    format_repositories,
    list_repositories,
    open_sandbox,
    reset_repositories,
)
from lab.descriptions import description
from sandbox import Sandbox
from sandbox.machine import Result

from pvegen.compose.update import UPDATE, plan_update_script
from pvegen.targets import get_builtin_targets
from scripts import support

pytestmark = pytest.mark.sandbox
STAGED, LOCK = "/etc/apt/p10", "/etc/pve/pvegen-update"
NEW = format_repositories("p10")
# Everything about packages succeeds, and does nothing.
STUBS = """
source_dir='' kind=- log=/dev/null
call_apt() { :; }
find_newer_kernel() { echo std-def 5.10; }
list_duplicate_packages() { :; }
is_partly_installed() { false; }
get_major_version() { echo 7; }
"""


@pytest.fixture(scope="module")
def shared_box() -> Iterator[Sandbox]:
    script = support.get_renderer().render_auxiliary_script(
        UPDATE, plan_update_script(support.load_view(description("alt-p10")), get_builtin_targets())[UPDATE]
    )
    with open_sandbox() as box:
        box.put("/root/functions.sh", script.removesuffix('main "$@"\n') + STUBS)
        box.put("/usr/sbin/update-kernel", '#!/bin/sh\ncat "$APT_CONFIG" >/run/kernel-sources\n', 0o755)
        box.put("/usr/bin/rpm", "#!/bin/sh\n", 0o755)
        yield box


@pytest.fixture
def box(shared_box: Sandbox) -> Sandbox:
    start_upgrade(shared_box)
    return shared_box


def run(box: Sandbox, shell: str) -> Result:
    return box.run(f". /root/functions.sh\n{shell}")


def start_upgrade(box: Sandbox) -> None:
    """Creates the state after the `guests` command."""
    reset_repositories(box)
    run(box, f"mkdir -p {STAGED} {LOCK}; touch {LOCK}/pve1; stage_sources").check()


def assert_switched(box: Sandbox) -> None:
    assert list_repositories(box) == NEW and box.read(PRIORITY_MACRO) == "%_priority_distbranch p10\n"
    assert not box.exists(STAGED)


@pytest.mark.core("staged")
@pytest.mark.parametrize("sources", [STAGED, "/mnt/medium"], ids=["staged", "medium"])
def test_only_the_kernel_update_uses_the_temporary_sources(box: Sandbox, sources: str) -> None:
    medium = "rpm file:/mnt/medium x86_64 classic\n"
    box.put("/mnt/medium/update.list", medium)
    run(box, f"source_dir={'' if sources == STAGED else sources}; install_packages").check()
    assert_switched(box)
    assert f'"{sources}/"' in box.read("/run/kernel-sources") and box.read("/mnt/medium/update.list") == medium


@pytest.mark.weekly
def test_back_completes_a_repository_change_that_was_killed_at_any_command(box: Sandbox) -> None:
    killer = "".join(
        f'{name}() {{ echo >>/run/count; [ "$(wc -l </run/count)" -ne "$limit" ] || kill -KILL $$; command {name} "$@"; }}\n'
        for name in ("mv", "rm", "sync", "mkdir", "run")
    ).replace("command run ", "")
    for limit in count(1):
        start_upgrade(box)
        done = run(box, f"touch $upgrade_started; : >/run/count; limit={limit}\n{killer}activate_staged_sources")
        run(box, "finish_staged_sources").check()
        assert_switched(box)
        if done.status == 0:
            break
    assert limit > 8


DISABLED = f"touch {STAGED}/begun.save; sed -i 's/^/#/' {STAGED}/sources.list"
EARLIER_STATES = {
    "after-packages": DISABLED,
    "after-back": f"{DISABLED}; apt-repo rm all",
    "after-a-medium": f"rm -r {STAGED}; echo '%_priority_distbranch p10' >{PRIORITY_MACRO}",
}


@pytest.mark.core("after-back")
@pytest.mark.parametrize("state", ["after-packages", "after-back"])
def test_back_repairs_the_repositories_that_an_earlier_version_left(box: Sandbox, state: str) -> None:
    box.run(EARLIER_STATES[state]).check()
    assert run(box, "describe_packages").stdout.split()[0] != "repair"
    run(box, "finish_staged_sources").check()
    assert_switched(box)


@pytest.mark.parametrize("state", EARLIER_STATES)
def test_without_the_lock_packages_repairs_the_repositories_and_installs_nothing(box: Sandbox, state: str) -> None:
    box.run(f"{EARLIER_STATES[state]}; rm -r {LOCK}").check()
    assert run(box, "describe_packages").stdout.startswith("repair its APT repositories")
    run(box, "call_apt() { exit 9; }; install_packages").check()
    assert_switched(box)
    assert run(box, "has_stale_repositories && echo stale").stdout == ""


def test_repositories_that_were_repaired_manually_stay(box: Sandbox) -> None:
    own = "rpm [p10] http://other.office/alt p10/branch/x86_64 classic"
    box.run(f"{EARLIER_STATES['after-back']}; echo '{own}' >{MAIN_LIST}").check()
    run(box, "finish_staged_sources").check()
    assert list_repositories(box) == [own]


def test_old_repositories_alone_are_not_a_reason_for_a_repair(box: Sandbox) -> None:
    box.run(f"rm -r {LOCK} {STAGED}").check()
    assert run(box, "has_stale_repositories && echo stale").stdout == ""
