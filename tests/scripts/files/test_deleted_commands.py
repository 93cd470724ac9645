"""Tests that the command of a deleted [[file]] runs again. tests/shell/files/test_repeated_commands.py says which do."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.plan_support import apply_exactly, make_plan, parse_changes

from .test_host_files import format_file, install, list_faults, run

pytestmark = pytest.mark.sandbox

PATH, PRODUCT, STEP = "/etc/list.d/one", "/etc/list", ("--only", "files")
COLLECT = f"#!/bin/sh\n[ ! -e /run/broken ] || {{ echo swordfish; exit 1; }}\ncat /etc/list.d/* >{PRODUCT}\n"
DAEMON = f"[Service]\nExecReload=/bin/cp {PRODUCT} /run/loaded\n"
ENTRY = format_file(PATH, content="one\n", reload="daemon")
COMMAND = 'run = ["collect"]\n'


@pytest.fixture(scope="module")
def node() -> Iterator[Sandbox]:
    files = {"/usr/lib/systemd/system/daemon.service": DAEMON, "/etc/list.d/own": "own\n"}
    with Sandbox("pve-9:iso-lvm", "pve1", files=files) as box:
        box.put("/usr/sbin/collect", COLLECT, 0o755)
        box.run("systemctl start daemon").check()
        yield box


@pytest.fixture
def box(node: Sandbox) -> Sandbox:
    """Returns a node that has applied the entry with its command."""
    node.run(f"rm -rf {support.STATE} {PATH} /run/broken").check()
    install(node, ENTRY, COMMAND)
    run(node, "apply").expect(0)
    assert node.read("/run/loaded") == "one\nown\n"
    return node


def test_the_command_waits_for_a_plan_and_its_service_is_then_reloaded(box: Sandbox) -> None:
    install(box)
    assert f"run{PATH} # TODO by plan" in run(box, "apply").expect(0).stdout
    assert not box.exists(PATH) and box.read(PRODUCT) == "one\nown\n"
    assert list_faults(run(box, "verify").expect(1)) == ["files.products"]
    removal = parse_changes(make_plan(box, *STEP))[0]
    assert (removal.kind, removal.name) == ("removal", f"run{PATH}") and "mark can-lock-out" in removal.lines
    apply_exactly(box, *STEP)
    assert box.read("/run/loaded") == "own\n"
    assert box.read(f"{support.STATE}/alone/entries") == ""


@pytest.mark.weekly
def test_a_failed_command_fails_verify_until_it_is_excepted(box: Sandbox) -> None:
    box.put("/run/broken", "")
    install(box)
    make_plan(box, *STEP)
    failed = run(box, "apply", "--plan", "/root/node.plan").expect(1)
    assert list_faults(failed) == ["files.command_failed"] and "swordfish" not in failed.stdout
    assert f'"run{PATH}"' in run(box, "verify").expect(1).stdout
    install(box, f'[exclusive]\nexcept = ["run{PATH}"]\n')
    run(box, "verify").expect(0)
    assert run(box, "apply").expect(0).changes == 0
    assert box.read(f"{support.STATE}/alone/entries") == ""


@pytest.mark.weekly
def test_the_command_waits_while_the_edited_file_is_kept(box: Sandbox) -> None:
    box.put(PATH, "mine\n")
    install(box)
    assert " removal " not in make_plan(box, *STEP)
    make_plan(box, *STEP, "--overwrite")
    apply_exactly(box, *STEP, "--overwrite")
    assert box.read(PRODUCT) == "own\n"


@pytest.mark.weekly
def test_a_command_that_was_deleted_before_its_file_runs_too(box: Sandbox) -> None:
    install(box, ENTRY)
    assert run(box, "apply").expect(0).changes == 0
    install(box)
    make_plan(box, *STEP)
    apply_exactly(box, *STEP)
    assert box.read(PRODUCT) == "own\n"


@pytest.mark.weekly
def test_a_rollback_only_names_the_command(box: Sandbox) -> None:
    assert "collect" in support.run(box, "rollback").expect(0).stdout
    assert not box.exists(PATH) and box.read(PRODUCT) == "one\nown\n"
