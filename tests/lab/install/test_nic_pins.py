"""The installation's link files, with Debian 13's initramfs and udev in a virtual machine."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from helpers.installation_support import build_script

from lab.vm.nic_node import NicNode
from lab.vm.requirements import require_vm

pytestmark = [pytest.mark.slow, pytest.mark.weekly]

FIRST, SECOND = "52:54:00:00:00:01", "52:54:00:00:00:02"
PIN_NAMES = """
create_work_dir
records=$(list_network_records) state_dir=$work_dir/state
stage_link_files && install_staged_files && update_running_initramfs
"""


def read_names(node: NicNode) -> dict[str, str]:
    """Returns the name of the NIC with each MAC address."""
    rows = [line.split() for line in node.run("ip -brief link").stdout.splitlines()]
    return {row[2]: row[0] for row in rows if row[0] != "lo"}


def read_alternative_names(node: NicNode) -> dict[str, set[str]]:
    """Returns the alternative names of the NIC with each MAC address."""
    links = json.loads(node.run("ip -json link").stdout)
    return {link["address"]: set(link.get("altnames", ())) for link in links if link["ifname"] != "lo"}


def test_two_nics_keep_their_names_after_their_slots_are_exchanged(tmp_path: Path) -> None:
    require_vm()
    with NicNode(tmp_path, [FIRST, SECOND]) as node:
        assert read_names(node) == {FIRST: "enp0s16", SECOND: "enp0s17"}
        alternative_names = read_alternative_names(node)
        assert all(alternative_names.values())
        node.put("/root/pin.sh", build_script().removesuffix('main "$@"\n') + PIN_NAMES)
        node.run("sh /root/pin.sh && sync").check()

        node.macs = [SECOND, FIRST]
        node.boot()
        assert read_names(node) == {FIRST: "enp0s17", SECOND: "enp0s16"}, "the old initramfs defeats the link files"

        node.load_own_initramfs()
        node.boot()
        assert read_names(node) == {FIRST: "enp0s16", SECOND: "enp0s17"}
        assert read_alternative_names(node) == alternative_names
