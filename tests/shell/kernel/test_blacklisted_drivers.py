"""A driver is not blacklisted if the node needs it to boot or to be reached."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.shell_cases import Case, Files, write_files
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick

REFUSED = "kernel.dispensable_failed"
DEVICES: Files = {
    "/sys/class/net/eth0/operstate": "up\n",
    "/sys/class/net/eth0/driver/module": "-> ../../module/igb",
    "/sys/class/net/eth1/operstate": "down\n",
    "/sys/class/net/eth1/driver/module": "-> ../../module/e1000e",
    "/sys/devices/controller/driver/module": "-> ../../module/ahci",
    "/sys/devices/controller/sda/size": "1\n",
    "/sys/class/block/sda": "-> ../../devices/controller/sda",
}
CASES = {
    "NIC that is up": Case("need_dispensable_module igb", 0, REFUSED, prints="eth0"),
    "controller of the root disk": Case("need_dispensable_module ahci", 0, REFUSED, prints="sda"),
    "NIC that is down": Case("need_dispensable_module e1000e"),
    "part of a driver's name": Case("need_dispensable_module ig"),
}


@pytest.mark.parametrize("case", CASES.values(), ids=CASES)
def test_only_a_dispensable_driver_may_be_blacklisted(tmp_path: Path, case: Case) -> None:
    shell = ShellRunner(tmp_path)
    write_files(shell, DEVICES)
    shell.mock("lsblk", "echo sda")
    case.check(shell, "phase=need; list_root_block_devices() { echo /dev/sda; }")
