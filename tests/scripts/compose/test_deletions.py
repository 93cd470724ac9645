"""Applies, deletes and applies again an example of every key whose table claims an undo."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.apt_repository_support import build_script, sign_release
from helpers.deletion_support import UNDONE, describe_node
from lab import packages
from sandbox import Sandbox

from scripts import support
from scripts.plan_support import apply_plan, make_plan, parse_changes

pytestmark = [pytest.mark.sandbox, pytest.mark.needs("gpg")]

FILES = {
    "/etc/hosts": "127.0.0.1 localhost\n10.0.0.251 pve1.example.org pve1\n",
    "/usr/lib/systemd/system/rpcbind.service": "[Service]\nExecStart=/bin/true\n",
    # It treats every module as already loaded.
    "/usr/sbin/modprobe": (b"#!/bin/sh\n", 0o755),
}


def publish_repository(box: Sandbox, folder: Path) -> bytes:
    """Creates the repository that the example of [[packages.repository]] names, and returns its key."""
    archive = packages.mirror({"trixie": [packages.build(folder, "agent", "1", files={})]})
    box.run("mkdir -p /srv/vendor && tar -xf - -C /srv/vendor", stdin=archive).check()
    signed, key = sign_release(box.read("/srv/vendor/dists/trixie/Release"))
    box.put("/srv/vendor/dists/trixie/InRelease", signed)
    return key


def apply_script(box: Sandbox, script: str, *options: str) -> set[str]:
    """Applies the script by a plan, and returns the steps that have changed more than their records."""
    box.put(support.PLACE, script)
    changes = parse_changes(make_plan(box, *options))
    apply_plan(box, *options).expect(0)
    return {change.step for change in changes if change.kind != "record"}


def test_every_table_that_claims_an_undo_is_undone_and_applied_again(tmp_path: Path) -> None:
    with Sandbox("pve-9:iso-lvm", "pve1", files=FILES) as box:
        key = publish_repository(box, tmp_path)
        applied = apply_script(box, build_script(describe_node(UNDONE), key))
        assert all(applied & {step.name for step in table.OUTLINE.undo_steps} for table in UNDONE.values())
        assert apply_script(box, build_script(describe_node([]))) == applied
        support.check(box).expect(0)
        # Removed access returns only with --take-back. Had an undo left its setting in place, the step would only
        # record it.
        assert apply_script(box, build_script(describe_node(UNDONE), key), "--take-back") == applied
