"""Storages that a node cannot use: inactive ones that are not described, and read-only ones that must be written to."""

from __future__ import annotations

import pytest
from helpers.messages import has_script_message
from sandbox import Sandbox

from scripts import support
from scripts.conftest import Make

pytestmark = pytest.mark.sandbox

ONE = support.PLAIN
NFS = '[[storage]]\nid = "nas"\ntype = "nfs"\nserver = "10.0.0.9"\nexport = "/srv/pve"\n'
JOB = '[[backup]]\nid = "nightly"\nstorage = "nas"\ntime = "02:00"\n'
READ_ONLY = "storage nas is not writable on this node"


def mount_share(box: Sandbox, mode: str) -> None:
    """Mounts a file system in the place of the NFS export, or remounts it; MODE is ro or rw."""
    first = "mkdir -p /mnt/pve/nas && mount -t tmpfs nas /mnt/pve/nas && mkdir /mnt/pve/nas/dump"
    box.run(f"{{ mountpoint -q /mnt/pve/nas || {{ {first}; }}; }} && mount -o remount,{mode} /mnt/pve/nas").check()


def install_script(box: Sandbox, tables: str) -> None:
    box.put("/usr/sbin/mount.nfs", "", 0o755)
    box.put(support.PLACE, support.build(ONE + tables)["pve1"])


def test_a_read_only_backup_storage_fails(make: Make) -> None:
    box = make(ONE)
    install_script(box, f'{NFS}content = ["backup"]\n{JOB}')
    mount_share(box, "ro")
    assert f"{READ_ONLY} # TODO" in support.apply(box).expect(0).stdout
    [failure] = support.verify(box).expect(1).tap.failures()
    assert (failure.description, failure.yaml["found"].strip()) == (
        READ_ONLY,
        "/mnt/pve/nas/dump: Read-only file system",
    )
    mount_share(box, "rw")
    support.verify(box).expect(0)


@pytest.mark.weekly
def test_a_read_only_storage_passes_if_nothing_writes_to_it(make: Make) -> None:
    box = make(ONE)
    mount_share(box, "ro")
    for options in ('content = ["iso"]\n', 'content = ["backup"]\noptions = "vers=4,ro"\n'):
        install_script(box, NFS + options)
        support.apply(box).expect(0)
        support.verify(box).expect(0)
    # A job with a guest needs its storage, whether that is described or not.
    box.run("echo 'memory: 64' >/etc/pve/local/qemu-server/100.conf").check()
    keep_storage = '[exclusive]\nexcept = ["storage/nas"]\n'
    for tables in (f"{NFS}{options}{JOB}", JOB + keep_storage):
        install_script(box, tables)
        support.apply(box).expect(0)
        assert support.verify(box).expect(1).failures == [READ_ONLY]
    box.fail("storage-nas")
    assert support.verify(box).expect(1).failure_ids == ["storage.inactive_target|id=nas"]
    box.run("pvesm set nas --disable 1").check()
    assert support.verify(box).expect(1).failure_ids == ["storage.disabled_target|id=nas"]
    # Without a guest, the storage only has to exist.
    box.run("rm /etc/pve/local/qemu-server/100.conf").check()
    support.verify(box).expect(0)
    box.run("pvesm remove nas").check()
    assert support.verify(box).expect(1).failures == ["a backup job writes to storage nas, which does not exist"]


def test_a_network_file_system_is_tested_with_a_temporary_file(make: Make) -> None:
    """Only the server knows that it refuses writes. Here a file system without free inodes refuses them."""
    box = make(ONE)
    install_script(box, f'{NFS}content = ["backup"]\n')
    mount_share(box, "rw")
    box.put("/usr/sbin/stat", '#!/bin/sh\n[ "$1" != -f ] || exec echo nfs\nexec /usr/bin/stat "$@"\n', 0o755)
    support.apply(box).expect(0)
    support.verify(box).expect(0)
    assert box.run("find /mnt/pve/nas -type f").check().stdout == ""
    mount_share(box, "nr_inodes=2")
    assert support.verify(box).expect(1).failures == [READ_ONLY]


@pytest.mark.parametrize(
    "tables", ["", '[[storage]]\nid = "data"\ntype = "dir"\npath = "/srv/data"\n'], ids=["none", "other"]
)
def test_verify_names_an_inactive_storage_that_is_not_described(make: Make, tables: str) -> None:
    box = make(ONE + tables)
    support.apply(box).expect(0)
    box.run("pvesm add lvmthin local-lvm --vgname pve --thinpool data").check()
    assert not has_script_message(support.verify(box).expect(0).stdout, "storage.inactive")
    box.fail("storage-local-lvm")
    box.forget_calls()
    assert support.verify(box).expect(0).stdout.count("also: storage local-lvm is inactive on this node") == 1
    assert box.calls("pvesm") == [["pvesm", "status"]]
    # A guest that starts at boot cannot do without it.
    box.run("mkdir -p /etc/pve/local/qemu-server").check()
    box.put("/etc/pve/local/qemu-server/100.conf", "onboot: 1\nscsi0: local-lvm:vm-100-disk-0,size=1G\n")
    [failure] = support.verify(box).expect(1).tap.failures()
    assert failure.description == "storage local-lvm is not active on this node" and "100" in failure.yaml["help"]
