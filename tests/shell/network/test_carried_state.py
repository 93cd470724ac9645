"""Tests which running state is carried over a network change. The tests work on text only."""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

import pytest
from helpers.awk_support import AWKS
from helpers.runtime_support import mock_output, run_runtime

DESCRIBED = """\
ip link set eth0 master vmbr0
ip address add 10.0.0.251/24 dev vmbr0
ip address add 10.9.0.5/24 dev eth1
ip -4 route add default via 10.0.0.1 dev vmbr0
ip -4 route add 10.8.0.0/16 via 10.0.0.3 dev vmbr0
"""
OWN = "ip address add 10.0.0.251/24 dev vmbr0\nip -4 route add default via 10.0.0.1 dev vmbr0 metric 10\n"
ALWAYS = ["ip -4 route add default via 10.0.0.1 dev vmbr0 onlink", "ip address add 10.0.0.251/24 dev vmbr0"]
FALLBACK = "ip -4 route add default via 10.0.0.2 dev vmbr0 metric 500"
IPV6_GATEWAY = "ip -6 route add default via fe80::1 dev vmbr0 metric 1024"
LEASE = (
    "ip address add 192.168.1.7/24 valid_lft 300 dev eth1\nip -4 route add default via 192.168.1.1 dev eth1 metric 200"
)
SMALLER = "ip -4 route add 10.8.0.0/24 via 10.0.0.2 dev vmbr0"
MULTIPATH = "ip -4 route add 10.7.0.0/16 nexthop via 10.5.0.1 dev eth5 nexthop via 10.0.0.4 dev {}"
RULE = "ip -4 rule add pref 9 from all iif eth5 lookup 9"
PROXY_ARP = "sysctl -q -w net/ipv4/conf/{}/proxy_arp={}"


class CarriedStateCase(NamedTuple):
    """Holds the running state lines besides OWN, the carried lines besides ALWAYS, and the old and new files."""

    running: str
    carried: list[str]
    old: str = ""
    new: str = ""


CASES = {
    "the preferred default route is replaced": CarriedStateCase("", []),
    "a fallback default route stays": CarriedStateCase(FALLBACK, [FALLBACK]),
    "an IPv6 default route stays if none is described": CarriedStateCase(IPV6_GATEWAY, [IPV6_GATEWAY]),
    "the default route of a lease ends with it": CarriedStateCase(LEASE, []),
    "a described route replaces the running one": CarriedStateCase(SMALLER.replace("/24", "/16"), []),
    "a route to a smaller network stays": CarriedStateCase(SMALLER, [SMALLER]),
    "the route of a daemon returns by itself": CarriedStateCase(f"{SMALLER} proto bird", []),
    "every path of a route follows the address": CarriedStateCase(
        MULTIPATH.format("eth0"), [MULTIPATH.format("vmbr0")]
    ),
    "a manual address moves to the bridge": CarriedStateCase(
        "ip address add 10.0.0.9/24 dev eth0", ["ip address add 10.0.0.9/24 dev vmbr0"]
    ),
    "an address that only the old files have": CarriedStateCase(
        "ip address add 10.0.0.9/24 dev eth0", [], "address 10.0.0.9/24"
    ),
    "a comment in the new files does not keep it": CarriedStateCase(
        "ip address add 10.0.0.9/24 dev eth0", [], "address 10.0.0.9/24", "# address 10.0.0.9/24"
    ),
    "the old files spell it differently": CarriedStateCase(
        "ip address add fd00:0:1::5/64 dev eth0", [], "address FD00:0:1:0::5/64"
    ),
    "a route loses a source address that is let go": CarriedStateCase(
        f"{SMALLER} src 10.0.0.9", [SMALLER], "address 10.0.0.9/24"
    ),
    "a rule stays": CarriedStateCase(RULE, [RULE], "up ip rule add pref 7 from all lookup 7"),
    "a rule goes with its interface": CarriedStateCase(RULE, [], "iface eth5"),
    "an undescribed port stays": CarriedStateCase(
        "ip link set eth5 up\nip link set eth5 master vmbr0", ["ip link set eth5 master vmbr0", "ip link set eth5 up"]
    ),
    "a port that the new files drop": CarriedStateCase(
        "ip link set eth5 master vmbr0", [], "HOST='eth5'", "HOST='eth0'"
    ),
    "the bridge gets the MTU of its new port": CarriedStateCase(
        "ip link set eth0 mtu 9000", ["ip link set eth0 mtu 9000", "ip link set vmbr0 mtu 9000"]
    ),
    "a kernel setting that differs from the default moves": CarriedStateCase(
        "\n".join(PROXY_ARP.format(*pair) for pair in (("default", 0), ("eth0", 1), ("eth1", 0))),
        [PROXY_ARP.format("vmbr0", 1)],
    ),
}


def run_carry_over(folder: Path, call: str, files: dict[str, str], awk: str, original: str = "") -> list[str]:
    for name, text in files.items():
        (folder / name).write_text(text)
    mocks = (
        mock_output("network_text", "") + mock_output("new_network", "") + mock_output("print_original_state", original)
    )
    commands = f"{mocks}call={call} switch={folder} network_interfaces='eth0 vmbr0 eth1'\nprint_carried_state"
    return run_runtime(commands, awk=awk).splitlines()


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize("name", CASES)
def test_apply_carries_over_the_expected_running_state(name: str, awk: str, tmp_path: Path) -> None:
    case = CASES[name]
    files = {"state": DESCRIBED, "before": f"{OWN}{case.running}\n", "old": case.old, "new": case.new}
    assert run_carry_over(tmp_path, "apply", files, awk) == [*ALWAYS, *case.carried]


@pytest.mark.parametrize("awk", AWKS)
def test_rollback_restores_the_original_manual_state_that_still_runs(awk: str, tmp_path: Path) -> None:
    other = "ip address add 10.5.0.5/24 dev eth5"
    manual = "ip address add 10.0.0.9/24 dev {}"
    files = {"state": "", "before": f"{OWN}{other}\n{manual.format('vmbr0')}\n", "old": "", "new": "10.0.0.251/24"}
    original = "".join(f"ip address add {address}/24 dev eth0\n" for address in ("10.0.0.251", "10.0.0.9", "10.0.0.8"))
    assert run_carry_over(tmp_path, "rollback", files, awk, original) == [other, manual.format("eth0")]


@pytest.mark.parametrize("awk", AWKS)
def test_rollback_keeps_each_route_that_a_remaining_hook_adds(awk: str, tmp_path: Path) -> None:
    routes = [f"route add 10.{number}.0.0/16 via 10.0.0.2 dev vmbr0" for number in (6, 7)]
    running = [f"ip -4 {route}" for route in routes]
    files = {"state": "", "before": "\n".join([*running, SMALLER, ""]), "new": "up ip {} && ip {}".format(*routes)}
    assert run_carry_over(tmp_path, "rollback", files, awk) == running
