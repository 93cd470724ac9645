"""Scheduled copies on a single node, from the first plan to the deletion of the table."""

from __future__ import annotations

import pytest
from helpers.copies_support import SECRET
from sandbox import Sandbox

from scripts import support

pytestmark = pytest.mark.sandbox

WITHOUT = (
    support.remove_nic(support.ONE.format(target="pve-9"))
    + '[[storage]]\nid = "nas"\ntype = "dir"\npath = "/mnt/nas"\n'
)
COPIES = "/mnt/nas/pvegen-copies/alone/pve1"


def test_the_secret_brings_the_first_copy_and_deleting_the_table_ends_the_timer() -> None:
    with Sandbox("pve-9") as box:
        box.run("mkdir -p /mnt/nas && mount -t tmpfs nas /mnt/nas").check()
        box.put(support.PLACE, support.build(WITHOUT + '[copies]\nstorage = "nas"\nkeep = 9\n')["pve1"])
        assert box.run(f"sh {support.PLACE} plan /root/plan").status == 2
        assert "run sh pve1.sh copy" in box.read("/root/plan")
        assert "# request: copies" in support.apply(box, "--plan", "/root/plan").expect(0).stdout
        assert not box.exists(COPIES)

        box.run(f"sh {support.PLACE} secret copies --password-fd 0", stdin=f"{SECRET}\n").check()
        (first,) = box.run(f"ls -A {COPIES}").check().stdout.split()
        support.run(box, "verify", "--only", "copy").expect(0)
        box.run(f"mv {COPIES}/{first} {COPIES}/2020{first[4:]}; systemctl start pvegen-copy").check()
        box.put(support.PLACE, support.build(WITHOUT + '[copies]\nstorage = "nas"\nkeep = 1\n')["pve1"])
        assert "copies/pve1 # TODO by plan" in support.apply(box, "--only", "copy").expect(0).stdout
        assert box.run(f"sh {support.PLACE} plan /root/plan --only copy").status == 2
        support.apply(box, "--plan", "/root/plan", "--only", "copy").expect(0)
        (second,) = box.run(f"ls -A {COPIES}").check().stdout.split()
        assert second >= first
        assert box.run(f"grep -r -l -F '{SECRET}' /var/log /var/lib/pvegen /run/pvegen /mnt/nas").stdout == ""

        box.put(support.PLACE, support.build(WITHOUT)["pve1"])
        assert "stops the timer pvegen-copy" in support.apply(box, "--only", "storage").expect(0).stdout
        box.run("systemctl start pvegen-copy").check()
        assert not box.exists("/etc/systemd/system/pvegen-copy.timer")
        assert box.run(f"ls -A {COPIES}").stdout.split() == [second]
