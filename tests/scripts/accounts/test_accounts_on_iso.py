"""Tests accounts and root's keys on a node from the ISO, which has no sudo and keeps root's keys in /etc/pve."""

from __future__ import annotations

import pytest
from helpers.account_support import declare_account, format_table, make_key
from sandbox import Sandbox
from sandbox.iso import install_sudo

from scripts import nodes, support

pytestmark = pytest.mark.sandbox

ANNA = make_key("anna")
TABLES = format_table("[ssh]", root_keys=[ANNA]) + declare_account("anna", keys=[ANNA], sudo=True)
ROOT_KEYS, CLUSTER_KEYS = "/root/.ssh/authorized_keys", "/etc/pve/priv/authorized_keys"


@pytest.mark.weekly
def test_an_administrator_needs_sudo_installed_and_the_link_to_the_cluster_keys_stays() -> None:
    with Sandbox("pve-9:iso-lvm", "pve1") as box:
        box.put(support.PLACE, support.build(nodes.describe_plain_nodes("pve-9", 1, tables=TABLES))["pve1"])
        own_key = box.read("/root/.ssh/id_rsa.pub")
        assert "packages are not installed: sudo" in support.apply(box).expect(78).stdout
        assert not box.exists("/home/anna")
        install_sudo(box)
        support.apply(box).expect(0)
        assert box.run("runuser -u anna -- sudo -n id -u").check().stdout == "0\n"
        assert box.run(["readlink", ROOT_KEYS]).stdout == f"{CLUSTER_KEYS}\n"
        assert ANNA in box.read(CLUSTER_KEYS) and own_key in box.read(CLUSTER_KEYS)
        support.run(box, "verify").expect(0)
