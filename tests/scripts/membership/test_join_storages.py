"""A join replaces /etc/pve. The node keeps its installer's storage, and its undescribed root keys stay out."""

from __future__ import annotations

import pytest
from helpers.account_support import make_key
from helpers.messages import has_script_message

from scripts.join_support import authorize_joiner
from scripts.nodes import Nodes, describe_plain_nodes

pytestmark = pytest.mark.sandbox


def test_a_planned_join_keeps_the_storage_and_leaves_out_a_foreign_key() -> None:
    supplier = make_key("supplier")
    with Nodes(describe_plain_nodes("pve-9", 2), ["pve1"], system="pve-9:iso-lvm") as nodes:
        member, joiner = nodes["pve1"], nodes.add("pve2", system="pve-9:iso-zfs-uefi")
        joiner.run("cat >>/root/.ssh/authorized_keys", stdin=f"{supplier}\n").check()
        nodes.apply("pve1").expect(0)
        authorize_joiner(nodes, "pve2")

        nodes.call("pve2", "plan", "/root/plan").expect(2)
        plan = joiner.read("/root/plan")
        assert has_script_message(plan, "join.keys_left_out") and "root@pve2)" not in plan
        assert has_script_message(plan, "join.storage_kept", id="local-zfs")

        joined = nodes.apply("pve2", "--plan", "/root/plan").expect(0)
        assert has_script_message(joined.stdout, "join.storage_foreign", id="local-lvm")
        nodes.wait_for_replication()
        assert "\tnodes pve2\n" in member.read("/etc/pve/storage.cfg").partition("zfspool: local-zfs\n")[2]
        assert supplier not in member.read("/root/.ssh/authorized_keys")
        assert joiner.read("/var/lib/pvegen/mypve/earlier-root-keys") == f"{supplier}\n"
        nodes.verify("pve2").expect(0)
