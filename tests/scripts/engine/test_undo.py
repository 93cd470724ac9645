"""Tests the undo of files and units together: its order, manual edits, and a kill at each change."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import count

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.plan_support import apply_plan, make_plan
from scripts.units.test_services import BASE, UNIT

pytestmark = pytest.mark.sandbox

CONFIG, OWN_UNIT = "/etc/daemon.conf", "/etc/systemd/system/fan.service"
CONFIG_ENTRY = f'[[file]]\npath = "{CONFIG}"\ncontent = "new\\n"\nmode = "0640"\nsecret = false\nreload = "daemon"\n'
FAN_ENTRIES = f'[[file]]\npath = "{OWN_UNIT}"\ncontent = """{UNIT}"""\n[[service]]\nname = "fan"\n'
DAEMON = f"[Service]\nExecReload=/bin/cp {CONFIG} /run/loaded\n"
EMPTY, ONLY = "/root/empty.sh", ("--only", "files")
# Every change of a file or of the store is followed by sync. This one kills the script when its counter has run out.
SYNC = """#!/bin/sh
read -r left </run/syncs-left
echo $((left - 1)) >/run/syncs-left
if [ "$left" = 0 ]; then kill -KILL "$PPID"; fi
"""


@pytest.fixture(scope="module")
def box() -> Iterator[Sandbox]:
    with Sandbox(
        "pve-9:iso-lvm", "pve1", files={"/usr/lib/systemd/system/daemon.service": DAEMON, CONFIG: "old\n"}
    ) as node:
        node.run("systemctl start daemon").check()
        node.put(EMPTY, support.build(BASE)["pve1"])
        yield node


def apply_entries(box: Sandbox, entries: str, *steps: str) -> None:
    box.run(f"rm -rf {support.STATE}")
    box.put(support.PLACE, support.build(BASE + entries)["pve1"])
    for step in steps:
        support.apply(box, "--only", step).expect(0)


def read_config(box: Sandbox) -> str:
    return box.run(f"cat {CONFIG} /run/loaded; stat -c %a {CONFIG}").stdout


@pytest.mark.weekly
def test_the_next_apply_finishes_an_undo_that_was_killed_at_any_change(box: Sandbox) -> None:
    apply_entries(box, CONFIG_ENTRY, "files")
    box.run(f"tar -C / -cf /root/applied.tar .{support.STATE} .{CONFIG} ./run/loaded").check()
    # The first four calls only open the store.
    for calls in count(4):
        box.run(f"rm -rf {support.STATE}; tar -C / -xf /root/applied.tar; echo {calls} >/run/syncs-left").check()
        box.put("/usr/sbin/sync", SYNC, mode=0o755)
        status = support.run(box, "apply", *ONLY, path=EMPTY, tap=False).status
        box.remove("/usr/sbin/sync")
        support.wait_for_lock_release(box)
        support.apply(box, *ONLY, path=EMPTY).expect(0)
        assert read_config(box) == "old\nold\n644\n", calls
        assert "\nfiles " not in support.run(box, "steps", path=EMPTY, tap=False).stdout
        if status == 0:
            break
    assert calls > 8


def test_an_edited_file_is_kept_until_it_is_overwritten(box: Sandbox) -> None:
    apply_entries(box, CONFIG_ENTRY, "files")
    box.run(f"echo mine >>{CONFIG}")
    support.apply(box, *ONLY, path=EMPTY).expect(0)
    assert box.read(CONFIG) == "new\nmine\n"
    assert support.run(box, "verify", *ONLY, path=EMPTY).expect(1).failure_ids == [f"undo.edited|path={CONFIG}"]
    support.apply(box, *ONLY, "--overwrite", path=EMPTY).expect(0)
    assert read_config(box) == "old\nold\n644\n"


def test_a_unit_starts_in_the_run_that_writes_its_file_and_stops_before_that_is_removed(box: Sandbox) -> None:
    apply_entries(box, FAN_ENTRIES)
    make_plan(box, "--from", "files")
    apply_plan(box, "--from", "files").expect(0)
    box.run("systemctl is-active fan").check()
    support.apply(box, *ONLY, path=EMPTY).expect(0)
    assert ["systemctl", "stop", "fan"] in box.calls("systemctl")
    assert box.run("find /etc/systemd/system -name 'fan*'").stdout == ""
    assert support.apply(box, "--only", "units", path=EMPTY).expect(0).changes == 0


def test_one_plan_removes_nested_directories(box: Sandbox) -> None:
    entries = "".join(f'[[file]]\npath = "{path}"\ndirectory = true\n' for path in ("/opt/a", "/opt/a/b"))
    apply_entries(box, entries, "files")
    box.run(f"cp {EMPTY} {support.PLACE}").check()
    make_plan(box, *ONLY)
    apply_plan(box, *ONLY).expect(0)
    assert not box.exists("/opt/a")


@pytest.mark.weekly
def test_one_plan_creates_an_account_and_replaces_a_file_of_its_new_home(box: Sandbox) -> None:
    box.put("/etc/skel/.profile", "skeleton\n")
    apply_entries(box, '[[account]]\nname = "anna"\n[[file]]\npath = "/home/anna/.profile"\ncontent = "mine\\n"\n')
    make_plan(box, "--from", "accounts")
    apply_plan(box, "--from", "accounts").expect(0)
    assert box.read("/home/anna/.profile") == "mine\n"
