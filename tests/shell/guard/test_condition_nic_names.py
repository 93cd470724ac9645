"""The verdict on a NIC's name, from udev's trace and the network configuration. test_conditions.py has the real udev."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.library_support import write_files
from helpers.runtime_support import mock_output, run_runtime

EMPTY_NAME = "eth0: /usr/lib/udev/rules.d/70-virtual-function-pinning.rules:1 NAME ''\n"
SITE_RULE = "eth0: /etc/udev/rules.d/60-site.rules:1 NAME 'nic0'\n"
BRIDGE = "iface {0} inet manual\nauto vmbr0\niface vmbr0 inet static\n\tbridge-ports {0}.10\n"
OLD, NEW = BRIDGE.format("eth0"), BRIDGE.format("nic0")


def judge_nic(root: Path, trace: str, files: dict[str, str]) -> str:
    """Returns the verdict on eth0, which has the kernel's name. The directory replaces /etc/network and sysfs."""
    write_files(root, {"eth0/name_assign_type": "1\n", "eth0/addr_assign_type": "0\n"} | files)
    mocks = mock_output("print_udev_trace", f"{trace}SUBSYSTEM=net\n") + mock_output("list_used_nics", "eth0")
    paths = {"/etc/network": root, "/sys/class/net": root}
    return run_runtime(f"{mocks}ip() {{ :; }}\njudge_nics_with quiet", "none", paths=paths)


@pytest.mark.parametrize(
    ("trace", "verdict"), [(EMPTY_NAME, "works"), (SITE_RULE + EMPTY_NAME, "works"), (EMPTY_NAME + SITE_RULE, "broken")]
)
def test_an_empty_name_renames_nothing(tmp_path: Path, trace: str, verdict: str) -> None:
    assert judge_nic(tmp_path, trace, {}).startswith(f"{verdict}|")


@pytest.mark.parametrize(
    ("files", "verdict"),
    [
        ({"interfaces": OLD, "interfaces.new": NEW}, "works"),
        ({"interfaces": OLD, "interfaces.new": f"# was eth0\niface eth0 inet manual\n{NEW}"}, "works"),
        ({"interfaces": NEW}, "works"),
        ({"interfaces": OLD}, "broken"),
        ({"interfaces": NEW, "interfaces.new": OLD}, "broken"),
        ({"interfaces": OLD, "interfaces.new": BRIDGE.format("nic01")}, "broken"),
        ({"interfaces": f"iface nic0 inet manual\n{OLD}"}, "broken"),
        ({"interfaces": NEW, "interfaces.d/vlan": "auto eth0.20\n"}, "broken"),
    ],
    ids=["pending", "leftover", "edited", "unchanged", "reverted-at-boot", "other-name", "unused", "included"],
)
def test_a_new_name_works_if_the_next_boot_configures_it(tmp_path: Path, files: dict[str, str], verdict: str) -> None:
    assert judge_nic(tmp_path, SITE_RULE, files).startswith(f"{verdict}|")


@pytest.mark.parametrize(
    ("key", "assign_type", "is_advised"),
    [("MACAddress", 3, True), ("MACAddress", 0, False), ("PermanentMACAddress", 3, False)],
)
def test_a_nic_whose_mac_address_was_changed_is_matched_by_its_permanent_one(
    tmp_path: Path, key: str, assign_type: int, is_advised: bool
) -> None:
    trace = f"eth0: Config file {tmp_path}/10.link is applied\neth0: using specified Name=nic0.\n"
    trace += "eth0: /usr/lib/udev/rules.d/80-net-setup-link.rules:11 NAME 'nic0'\n"
    files = {"10.link": f"[Match]\n{key}=02:00:00:00:00:01\n", "eth0/addr_assign_type": f"{assign_type}\n"}
    verdict = judge_nic(tmp_path, trace, files)
    assert verdict.startswith("broken|") and ("PermanentMACAddress=" in verdict) == is_advised


@pytest.mark.not_quick
def test_nics_are_judged_again_after_a_network_change() -> None:
    """A new bond changes udev's answer, but none of its files. The next host step must not be blamed for that."""
    mocks = "".join(mock_output(name, "") for name in ("find_disproved_causes", "print_inputs_checksum", "expect"))
    commands = """
        condition_names=nic_names call=apply network_lacks='ip link set nic1 master bond0' answer=works
        judge_nic_names() { echo "$answer|nic1|"; }
        differs() { answer=unsure; }
        judge_conditions; want_switched_network; judge_conditions; echo "$verdicts"
    """
    assert run_runtime(mocks + commands, "ifupdown2") == "nic_names|unsure|nic1|\n"
