"""Which SDN zones must have a running DHCP server on this node."""

import json
from pathlib import Path
from typing import Any

import pytest
from helpers.shell_runner import ShellRunner

DHCP = {"type": "simple", "dhcp": "dnsmasq"}


@pytest.mark.parametrize(
    ("zones", "needs_server"),
    [
        ({"lab": DHCP}, True),
        ({"lab": DHCP | {"nodes": {"pve2": 1, "pve1": 1}}, "other": DHCP}, True),
        ({"lab": DHCP | {"nodes": {"pve2": 1, "pve10": 1}}}, False),
        ({"lab": {"type": "simple"}}, False),
        ({"empty": DHCP}, False),
    ],
    ids=["all nodes", "this node", "other nodes", "DHCP turned off", "deleted"],
)
def test_a_folder_that_is_left_behind_needs_no_server(
    tmp_path: Path, zones: dict[str, Any], needs_server: bool
) -> None:
    shell = ShellRunner(tmp_path)
    shell.write("/etc/pve/sdn/.running-config", json.dumps({"zones": {"ids": zones}}))
    shell.write("/etc/network/interfaces.d/sdn")
    shell.write("/etc/dnsmasq.d/lab/10-web.conf", "dhcp-range=set:lab-10.9.0.0-24,10.9.0.0,static\n")
    shell.record("dd")
    shell.mock("uname", "echo pve1.example.org")
    for status in (0, 3):
        shell.mock("systemctl", f"exit {status}")
        assert shell.run("call=verify; is_sdn_active").status == (needs_server and status != 0)
