"""A realm's CA file and a job's hook script must exist on the node."""

from __future__ import annotations

import pytest
from helpers.account_support import format_table as table
from sandbox import Sandbox

from scripts import support

pytestmark = pytest.mark.sandbox

CA, HOOK = "/etc/site/ca.pem", "/etc/site/hook"
OBJECTS = (
    support.ONE.format(target="pve-9")
    + table(
        "[[realm]]", name="corp", type="ad", domain="example.org", server1="dc", mode="ldaps", verify=True, capath=CA
    )
    + table("[[backup]]", id="nightly", storage="local", time="21:00", keep_last=3, script=HOOK)
)
FILES = table("[[file]]", path=CA, content="CA\n") + table("[[file]]", path=HOOK, content="#!/bin/sh\n", mode="0755")


def list_missing(run: support.Run) -> list[str]:
    return [line.rpartition("path=")[2] for line in run.stdout.splitlines() if "id: named_file.exists" in line]


def test_missing_files_are_reported_unless_the_run_writes_them() -> None:
    with Sandbox("pve-9", "pve1") as box:
        box.put(support.PLACE, support.build(OBJECTS)["pve1"], 0o755)
        assert list_missing(support.run(box, "apply").expect(78)) == [CA]

        box.put(support.PLACE, support.build(OBJECTS + FILES)["pve1"], 0o755)
        support.apply(box).expect(0)
        box.run("rm -r /etc/site").check()
        assert list_missing(support.run(box, "verify").expect(1)) == [CA, HOOK]


def apply_plan(box: Sandbox, tables: str) -> support.Run:
    box.put(support.PLACE, support.build(support.ONE.format(target="pve-9") + tables)["pve1"], 0o755)
    support.run(box, "plan", "/root/plan").expect(2)
    return support.apply(box, "--plan", "/root/plan")


def test_a_deleted_hook_stays_until_the_job_unsets_it() -> None:
    job = table("[[backup]]", id="nightly", storage="local", time="21:00", keep_last=3)
    hook = table("[[file]]", path=HOOK, content="#!/bin/sh\n", mode="0755")
    motd = table("[[file]]", path="/etc/motd", content="Welcome\n")
    with Sandbox("pve-9", "pve1") as box:
        apply_plan(box, f'{job}script = "{HOOK}"\n{hook}').expect(0)
        apply_plan(box, job + motd)
        box.run(f"test -x {HOOK}").check()
        assert "id: hook.used" in support.verify(box).expect(1).stdout

        output = apply_plan(box, f'{job}unset = ["script"]\n{motd}').expect(0).stdout
        assert output.index(f"-script={HOOK}") < output.index("-#!/bin/sh")
        box.run(f"! grep script /etc/pve/jobs.cfg && test ! -e {HOOK.rpartition('/')[0]}").check()
        support.verify(box).expect(0)
