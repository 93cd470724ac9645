"""Tests the subscription key on a fresh node, whose repositories need it."""

from __future__ import annotations

import pytest
from helpers.subscription_support import KEY, SANDBOX_PROGRAMS, UNKNOWN_KEY, SubscribedNode, install_shop
from sandbox import Sandbox

from pvegen.node_output.secret_kinds import list_requested_secrets
from scripts import support

pytestmark = pytest.mark.sandbox

TEXT = """
format = 3
cluster = { name = "alone", target = "pve-9", domain = "example.org", subscription = true }
packages = { proxmox = "enterprise", install = ["telegraf"] }
node = [{ name = "pve1", address = "10.0.0.251/24" }]
"""


def test_the_key_precedes_the_packages_and_an_active_one_is_never_lost() -> None:
    with Sandbox("pve-9:iso-lvm", "pve1", held=["pveproxy"]) as box:
        box.put(support.PLACE, support.build(TEXT)["pve1"])
        box.put("/etc/apt/apt.conf.d/no-retries", 'Acquire::Retries "0";\n')
        box.put("/usr/share/perl5/PVE/APLInfo.pm", "1;\n")
        install_shop(box)
        for path, text in SANDBOX_PROGRAMS.items():
            box.put(path, text, 0o755)
        node = SubscribedNode(box, support.PLACE)

        refused = node.run("check", "--only", "install").expect(78)
        assert refused.failure_ids == ["subscription.needed"]
        assert list_requested_secrets(refused.stdout) == ["subscription"]
        # Ceph's enterprise repository stays enabled, because the key is about to come.
        assert node.run("check", "--only", "packages").expect(0).changes == 0
        assert node.verify().expect(1).failure_ids == ["subscription.missing|node=pve1"]

        # With an own mirror nothing waits for the key, so that repository would make every apt-get update fail.
        box.put(support.PLACE, support.build(TEXT.replace('"enterprise"', '"http://10.0.0.9/pve"'))["pve1"])
        assert "ceph.sources" in " ".join(node.run("verify", "--only", "packages").expect(1).failures)
        box.put(support.PLACE, support.build(TEXT)["pve1"])

        node.set_key(UNKNOWN_KEY).expect(1)
        assert not box.exists("/etc/subscription")
        assert node.set_key(KEY).expect(0).changes == 1
        # The sandbox has no repository server.
        assert node.run("check", "--only", "install").expect(78).failure_ids == ["packages.no_lists"]
        node.check_replacement()
        node.check_offline_key()
        node.check_expiry()
