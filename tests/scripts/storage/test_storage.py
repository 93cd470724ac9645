"""Tests storages: they are created once and compared by value, conflicts are reported, and each node verifies them."""

from __future__ import annotations

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.conftest import Make

pytestmark = pytest.mark.sandbox

STORAGES = """
[[storage]]
id = "local"
type = "dir"
content = ["iso", "vztmpl"]

[[storage]]
id = "data"
type = "dir"
path = "/srv/data"
content = ["images", "rootdir"]

[[storage]]
id = "backup"
type = "nfs"
server = "10.0.0.9"
export = "/srv/pve"
content = ["iso", "backup"]
keep_last = 3
keep_daily = 7
"""
ONE = support.ONE.format(target="alt-p11") + STORAGES


def list_storage_changes(box: Sandbox) -> list[list[str]]:
    """Returns the pvesm calls that changed storages since `forget_calls`."""
    return [words for words in box.calls("pvesm") if words[1] != "status"]


@pytest.mark.core
def test_storages_are_created_once_compared_by_value_and_never_recreated(make: Make) -> None:
    box = make(ONE)
    assert "mount.nfs is not installed, but storage backup needs it" in str(support.check(box).failures)
    box.put("/usr/sbin/mount.nfs", "", 0o755)
    box.fail("storage-backup")
    first = support.apply(box)
    assert first.status == 1, str(first)
    assert first.failures == ["storage/backup could not be created or changed"]
    assert "storage data is active on this node" in first.stdout
    box.fail("storage-backup", on=False)

    # The next run finishes.
    box.forget_calls()
    support.apply(box).expect(0)
    assert [words[1:4] for words in list_storage_changes(box)] == [["add", "nfs", "backup"]]
    assert "prune-backups" in box.read("/etc/pve/storage.cfg")

    # There is nothing to do when PVE rewrites the file in another order.
    for _ in range(5):
        box.run("pvesm set data --disable 0").check()
        assert support.check(box).expect(0).changes == 0

    # Only the manually changed setting is corrected. A missing mount helper does not block an existing storage.
    box.run("rm /usr/sbin/mount.nfs").check()
    box.run("pvesm set backup --content iso; pvesm add dir own --path /srv/own").check()
    box.forget_calls()
    assert "content=iso" in support.check(box).expect(2).stdout
    support.apply(box).expect(0)
    assert list_storage_changes(box) == [["pvesm", "set", "backup", "--content", "backup,iso"]]
    assert "dir: own" in box.read("/etc/pve/storage.cfg")

    # A different storage with the same name must be resolved manually.
    box.run("pvesm remove backup; pvesm add dir backup --path /srv/other").check()
    box.forget_calls()
    refused = support.apply(box)
    assert refused.status == 78
    assert "storage/backup already exists with settings that cannot be changed: type=dir" in refused.stdout
    assert "pvesm remove backup" in refused.stdout
    assert list_storage_changes(box) == []


@pytest.mark.weekly
def test_verify_checks_all_storages_with_one_pvesm_call(make: Make) -> None:
    """PVE tries all storages even when asked for one, and waits for each one whose server is down."""
    backup = STORAGES[STORAGES.index('id = "backup"') :]
    more = support.replace_each(backup, ('"backup"\n', '"more"\n'), ("/srv/pve", "/srv/more"))
    box = make(f"{ONE}[[storage]]\n{more}")
    box.put("/usr/sbin/mount.nfs", "", 0o755)
    support.apply(box).expect(0)
    for name in ("backup", "more"):
        box.fail(f"storage-{name}")
    box.forget_calls()
    result = support.verify(box)
    assert result.failures == [
        "storage backup is not active on this node",
        "storage more is not active on this node",
    ], str(result)
    assert box.calls("pvesm") == [["pvesm", "status"]]
    of_backup, of_more = (point.yaml["found"] for point in result.tap.failures())
    assert "storage 'backup' is not online" in of_backup and "more" not in of_backup
    assert "storage 'more' is not online" in of_more and "backup" not in of_more
    # A storage that this node does not use is not reported.
    box.run("pvesm set more --disable 1").check()
    assert support.verify(box).failures == ["storage backup is not active on this node"]
    # If pvesm prints nothing, no storage counts as active.
    box.put("/usr/sbin/pvesm", "#!/bin/sh\nexit 1\n", 0o755)
    assert len(support.verify(box).failures) == 4
