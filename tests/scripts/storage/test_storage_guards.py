"""Tests that a script neither cuts off the volumes of guests nor deletes an encryption key when it changes storages."""

from __future__ import annotations

import pytest

from scripts import support
from scripts.conftest import Make

pytestmark = pytest.mark.sandbox

STORAGES = """
[[storage]]
id = "ceph"
type = "rbd"
pool = "other"

[[storage]]
id = "vault"
type = "pbs"
server = "10.0.0.9"
datastore = "main"
username = "pve@pbs"
"""
DESCRIPTION = (
    'format = 3\n[cluster]\nname = "alone"\ntarget = "pve-9"\ndomain = "example.org"\n'
    f'[[node]]\nname = "pve1"\naddress = "10.0.0.251/24"\n{STORAGES}'
)


def test_storage_changes_wait_until_no_volume_or_key_is_at_risk(make: Make) -> None:
    box = make(DESCRIPTION)
    box.put("/usr/bin/proxmox-backup-client", "", 0o755)
    box.put("/usr/bin/rbd", "", 0o755)
    support.apply(box)
    box.run("pvesm set ceph --pool guests").check()
    box.put("/etc/pve/nodes/pve1/qemu-server/100.conf", "scsi0: ceph:vm-100-disk-0\n")
    refused = support.apply(box, "--only", "storage").expect(78)
    assert "# id: storage.cuts_volumes" in refused.stdout and "pvesm set ceph --pool other" in refused.stdout

    box.run("rm /etc/pve/nodes/pve1/qemu-server/100.conf").check()
    support.apply(box, "--only", "storage")
    assert "pool other" in box.read("/etc/pve/storage.cfg")

    box.put("/etc/pve/priv/storage/vault.enc", "key")
    assert "# id: storage.stray_key" in support.run(box, "secret", "storage/vault", tap=False).expect(78).stdout
