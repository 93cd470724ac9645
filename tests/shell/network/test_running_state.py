"""The running network as state lines, and the checks on them. The output of ip is that of iproute2 4.20 and 6.1."""

from __future__ import annotations

import shlex

import pytest
from helpers.awk_support import AWKS
from helpers.runtime_support import mock_output, run_runtime

IP = r"""
ip() {
    case "$*" in
        '-d -o link show') cat <<'END'
1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536 qdisc noqueue state UNKNOWN mode DEFAULT group default \    link/loopback
2: eth0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc pfifo master vmbr0 state UP mode DEFAULT \    link/ether \    alias was master br9
5: eth0.5@eth0: <BROADCAST> mtu 1500 qdisc noqueue state DOWN mode DEFAULT \    link/ether \    vlan protocol 802.1Q id 5
END
            ;;
        '-o address show') cat <<'END'
1: lo    inet 127.0.0.1/8 scope host lo\       valid_lft forever preferred_lft forever
3: vmbr0    inet 10.0.0.1/24 brd 10.0.0.255 scope global vmbr0\       valid_lft 300sec preferred_lft 200sec
3: vmbr0    inet6 fd00::1/64 scope global \       valid_lft forever preferred_lft forever
3: vmbr0    inet6 fe80::1/64 scope link \       valid_lft forever preferred_lft forever
END
            ;;
        '-4 rule show') printf '0:\tfrom all lookup local\n100:\tfrom 10.9.0.0/16 lookup 77\n32766:\tfrom all lookup main\n' ;;
        '-6 rule show') printf '9:\tfrom all iif gone [detached] lookup 9\n' ;;
        '-o -4 route show table all') cat <<'END'
default via 10.0.0.254 dev vmbr0 proto kernel onlink
10.0.0.0/24 dev vmbr0 proto kernel scope link src 10.0.0.1
10.10.0.0/16 \ nexthop via 10.0.0.3 dev vmbr0 weight 1 dead linkdown \ nexthop via 10.0.0.4 dev vmbr0 weight 3
local 10.0.0.1 dev vmbr0 table local proto kernel scope host src 10.0.0.1
END
            ;;
        '-o -6 route show table all') cat <<'END'
dead:beef::/64 via fd00::dead dev vmbr0 metric 1024 expires 899sec error 4 pref medium
default via fe80::9 dev vmbr0 proto ra metric 1024 expires 1789sec
END
            ;;
    esac
}
"""
RUNNING_STATE = """\
ip link set lo up
ip link set lo mtu 65536
ip link set eth0 up
ip link set eth0 mtu 1500
ip link set eth0 master vmbr0
ip link set eth0.5 down
ip link set eth0.5 mtu 1500
ip link add eth0.5 link eth0 type vlan id 5
ip address add 10.0.0.1/24 brd 10.0.0.255 scope global valid_lft 300 preferred_lft 200 dev vmbr0
ip address add fd00::1/64 scope global dev vmbr0 nodad
ip -4 rule add pref 100 from 10.9.0.0/16 lookup 77
ip -4 route add default via 10.0.0.254 dev vmbr0 proto kernel onlink
ip -4 route add 10.10.0.0/16 nexthop via 10.0.0.3 dev vmbr0 weight 1 nexthop via 10.0.0.4 dev vmbr0 weight 3
ip -6 rule add pref 9 from all iif gone lookup 9
ip -6 route add dead:beef::/64 via fd00::dead dev vmbr0 metric 1024 expires 899 pref medium
"""


@pytest.mark.parametrize("awk", AWKS)
def test_running_network_is_printed_as_commands(awk: str) -> None:
    assert run_runtime(f"{IP}print_running_state", awk=awk) == RUNNING_STATE


def run_on_state(running: list[str], described: list[str], commands: str, awk: str) -> list[str]:
    """Run commands on a node with eth0 and vmbr0 as its described interfaces, where these state lines are running."""
    text = "".join(f"{line}\n" for line in running)
    mocks = mock_output("print_running_state", text) + mock_output("print_restorable_state", text)
    mocks += 'what_boots() { :; }\nneed_failed() { printf "%s\\n" "$*"; }\n'
    state = shlex.quote("\n".join(described))
    return run_runtime(
        f"{mocks}network_interfaces='eth0 vmbr0' network_state={state}\n{commands}", awk=awk
    ).splitlines()


OWN = "ip address add 10.0.0.5/24 dev vmbr0"
ROUTE = "ip -4 route add 10.8.0.0/16 via 10.0.0.2 dev vmbr0"
RULE = "ip -4 rule add pref {} from 10.9.0.0/16 lookup 9"
PORT = "ip link set eth0 master vmbr0"
ON_PORT = "ip address add 10.1.0.5/32 dev eth0"
FILTERING = "ip link set vmbr0 type bridge vlan_filtering {}"
MISSING = {
    "attributes that the kernel adds": ([OWN.replace(" dev", " brd 10.0.0.255 scope global dev")], [OWN], []),
    "another prefix length": ([OWN.replace("24", "16")], [OWN], ["ip address del 10.0.0.5/16 dev vmbr0", OWN]),
    "a lease": ([OWN.replace(" dev", " valid_lft 9 dev")], [OWN], ["ip address del 10.0.0.5/24 dev vmbr0", OWN]),
    "a peer": (["ip address add 10.0.0.5 peer 10.0.0.1/32 dev vmbr0"], [OWN], []),
    "other zeros": (
        ["ip address add fd00:0:0:1::5/64 dev vmbr0"],
        ["ip address add fd00:0:1::5/64 dev vmbr0"],
        ["ip address add fd00:0:1::5/64 dev vmbr0"],
    ),
    "a described route that runs with an MTU": ([f"{ROUTE} mtu 1300"], [ROUTE], []),
    "a route that has lost its MTU": ([ROUTE], [f"{ROUTE} mtu 1300"], [f"{ROUTE} mtu 1300"]),
    "a route in another table": ([f"{ROUTE} table 9"], [ROUTE], [ROUTE]),
    "the addresses of a port": (
        [PORT, "ip address add 10.1.0.5/24 dev eth0", "ip address add 10.2.0.5/24 dev eth0"],
        [PORT],
        ["ip address del 10.2.0.5/24 dev eth0", "ip address del 10.1.0.5/24 dev eth0"],
    ),
    "a wanted address of a port": ([PORT, ON_PORT], [PORT, ON_PORT], []),
    "a second copy of a rule": (
        [RULE.format(8), RULE.format(9)],
        [RULE.format(9)],
        [RULE.format(8).replace("add", "del")],
    ),
    "VLAN filtering that is on": ([FILTERING.format(1)], [FILTERING.format(0)], [FILTERING.format(0)]),
    "VLAN filtering that is off": ([FILTERING.format(0)], [FILTERING.format(1)], [FILTERING.format(1)]),
    "a new bridge without VLAN filtering": ([], [FILTERING.format(0)], []),
    "an interface that has disappeared": ([], ["ip link set tap100i0 master vmbr0"], []),
}
"""Maps each case to the running state, the wanted state and the missing commands."""


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize("name", MISSING)
def test_filter_missing_prints_the_commands_that_reach_the_wanted_state(name: str, awk: str) -> None:
    running, wanted, missing = MISSING[name]
    assert run_on_state(running, wanted, 'echo "$network_state" | filter_missing', awk) == missing


@pytest.mark.parametrize("awk", AWKS)
def test_conflicts_with_undescribed_interfaces_are_reported(awk: str) -> None:
    described = [
        PORT,
        OWN,
        "ip -4 route add default via 10.0.0.1 dev vmbr0",
        "ip link add v5 link vmbr0 type vlan id 5",
    ]
    conflicts = [
        "ip link add eth0.5 link eth0 type vlan id 5",
        "ip address add 10.0.0.5/24 dev eth1",
        "ip -4 route add default via 10.1.0.1 dev eth1",
    ]
    harmless = ["ip link add eth0.6 link eth0 type vlan id 6", "ip -4 route add default via 10.2.0.1 dev eth2 metric 9"]
    output = "\n".join(run_on_state(conflicts + harmless, described, "need_safe_network_change", awk))
    assert [line for line in conflicts + harmless if line in output] == conflicts


@pytest.mark.parametrize("awk", AWKS)
def test_the_installers_vlan_is_refused_with_the_keys_that_describe_it(awk: str) -> None:
    lines = ["ip link add {} link vmbr0 type vlan id 5", "ip address add 10.0.0.5/24 dev {}"]
    running, described = ([line.format(name) for line in lines] for name in ("vlan5", "vmbr0.5"))
    (refusal,) = run_on_state(running, described, "need_safe_network_change", awk)
    assert "net.rivals" in refusal and 'nic = "vlan5" and address_on = "nic"' in refusal
    assert running[1] not in refusal
    assert run_on_state(running, running, "network_interfaces=vlan5; need_safe_network_change", awk) == []
    other_vlan = ["ip link add vlan6 link vmbr0 type vlan id 6", "ip link add vlan5 link eth1 type vlan id 5"]
    assert run_on_state(other_vlan, described, "need_safe_network_change", awk) == []


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize(
    ("running", "found"),
    [
        ([OWN.replace("vmbr0", "eth0"), "ip address add 10.9.0.5/24 dev eth0"], ""),
        ([OWN, "ip address add 10.9.0.5/24 dev eth0"], "eth0: 10.9.0.5/24"),
        ([OWN.replace("vmbr0", "eth0"), "ip link set tap1i0 master vmbr0"], "vmbr0: tap1i0"),
        ([OWN.replace("vmbr0", "eth0"), "ip address add 10.0.0.5/32 dev vmbr0"], "vmbr0: 10.0.0.5"),
    ],
    ids=["the node's own network", "a storage network", "a guest network", "routed guests"],
)
def test_new_port_must_not_join_two_networks(running: list[str], found: str, awk: str) -> None:
    output = "\n".join(run_on_state(running, [PORT, OWN], "need_separate_networks", awk))
    assert found in output if found else output == ""


@pytest.mark.parametrize("awk", AWKS)
def test_routes_that_lose_their_router_are_reported(awk: str) -> None:
    described = ["ip address add 10.1.0.5/24 dev vmbr0", "ip -4 route add default via 10.1.0.1 dev vmbr0"]
    running = [OWN, "ip -4 route add default via 10.0.0.1 dev vmbr0", ROUTE, "ip -4 route add 10.7.0.0/16 dev vmbr0"]
    (line,) = run_on_state(running, described, "print_unreachable_routes 10.0.0.5", awk)
    assert line.endswith(f": {ROUTE}")
