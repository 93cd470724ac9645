"""A join replaces storage.cfg. The script says beforehand which of the installer's storages that affects."""

from __future__ import annotations

import pytest
from helpers.messages import has_script_message

from scripts import support
from scripts.conftest import Make
from scripts.join_api_support import read_fingerprint
from scripts.join_storages_support import LOCAL, LVM, ZFS, list_notes
from scripts.nodes import PASSWORD, Nodes, describe_plain_nodes

pytestmark = pytest.mark.sandbox


def test_check_warns_without_suggesting_a_table(make: Make) -> None:
    """check cannot know whether the member has the storage too. If it has, a table would disable it there."""
    box = make(describe_plain_nodes("pve-9", 2), "pve2", nics={"eth0": ["10.0.0.252/24"]})
    box.put("/etc/hosts", "127.0.0.1 localhost\n10.0.0.252 pve2.example.org pve2\n")
    box.run("systemctl reset-failed pve-cluster; systemctl start pve-cluster").check()
    box.put("/etc/pve/storage.cfg", LOCAL + LVM)
    box.put("/root/pve2.sh", support.build(describe_plain_nodes("pve-9", 2))["pve2"])
    [warning] = list_notes(support.check(box, path="/root/pve2.sh").expect(2).stdout)
    assert "local-lvm" in warning
    table = '[[storage]]\nid = "local-lvm"\ntype = "lvmthin"\nvgname = "pve"\nthinpool = "data"\nnodes = ["pve2"]'
    box.put("/root/pve2.sh", support.build(describe_plain_nodes("pve-9", 2, tables=table))["pve2"])
    assert list_notes(support.check(box, path="/root/pve2.sh").expect(2).stdout) == []


@pytest.mark.weekly
@pytest.mark.parametrize("join", ["ssh", "api"])
@pytest.mark.parametrize("own", [ZFS, LVM], ids=["zfs", "lvm"])
def test_apply_names_the_storages_that_differ_before_it_joins(join: str, own: str) -> None:
    with Nodes(describe_plain_nodes("pve-9", 2, cluster=f'join = "{join}"')) as nodes:
        nodes.apply("pve1").expect(0)
        nodes.apply("pve2", "--only", "names").expect(0)
        nodes.apply("pve2", "--only", "services").expect(0)
        nodes["pve1"].put("/etc/pve/storage.cfg", LOCAL + LVM)
        nodes["pve2"].put("/etc/pve/storage.cfg", LOCAL + own)
        if join == "ssh":
            joined = nodes.join("pve2")
        else:
            option = ["--fingerprint", read_fingerprint(nodes)]
            joined = nodes.apply("pve2", *option, answers={"assword": PASSWORD}).expect(0)
        notes = list_notes(joined.stdout.partition("pvecm add")[0])
        if join == "api":
            assert has_script_message(notes.pop(0), "join.untested_api")
        if own == LVM:
            assert notes == []
        else:
            assert "removes storage local-zfs" in notes[0] and 'pool = "rpool/data"' in notes
            assert notes[-1].endswith("pvesm set local-lvm --nodes pve1")
