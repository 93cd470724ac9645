"""Hooks keep their order and their device when the addresses of an interface move to another one."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.interfaces_support import format_description, merge
from helpers.runtime_support import run_runtime

NIC = "auto lo\niface lo inet loopback\nauto eno1\niface eno1 inet static\n\taddress 10.0.0.251/24\n"
TO_BRIDGE = format_description('nic = "eno1"')
ROUTE = "post-up ip route add 10.70.0.0/16 via 172.16.0.2"
OFFLOAD = "post-up ethtool -K eno1 tso off"


def format_file(*hooks: str, head: str = NIC) -> str:
    return head + "".join(f"\t{hook}\n" for hook in hooks)


def list_hooks(text: str, name: str) -> list[str]:
    bodies = re.findall(rf"(?m)^iface {name} .*\n((?:\t.*\n)*)", text)
    return re.findall(r"(?m)^\t([a-z-]*(?:up|down) .*)", "".join(bodies))


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize(
    "hooks",
    [
        ("post-up sh /opt/make-vpn", "post-up ip addr add 172.16.0.1/30 dev vpn0", "post-up ip link set vpn0 up", ROUTE),
        ("post-up ip tunnel add gre1 mode gre remote 10.9.0.1", "post-up ip link set gre1 up", ROUTE),
        ("pre-up ip tuntap add tap9 mode tap", "post-up ifconfig tap9 up", ROUTE),
        ("post-up ip link set vpn0 up", "up /opt/make-vpn"),
        ("post-up /opt/shape", "post-up tc class add dev eno1 parent 1: htb rate 1gbit"),
        ("post-up sleep 5", OFFLOAD),
        ("down ip link set gre1 down", "down ip tunnel del gre1"),
    ],
)  # fmt: skip
def test_hooks_that_may_depend_on_each_other_move_together(hooks: tuple[str, ...], awk: str) -> None:
    merged = merge(TO_BRIDGE, format_file(*hooks), awk=awk)
    assert (list_hooks(merged, "eno1"), list_hooks(merged, "vmbr0")) == ([], list(hooks))


@pytest.mark.parametrize(
    ("hooks", "staying"),
    [
        ((ROUTE, "post-up iptables -A INPUT -j ACCEPT", OFFLOAD), (2,)),
        ((OFFLOAD, "post-up /opt/firewall"), (0,)),
        (("post-up ip link add vpn0 type ifb", "post-up ip link set vpn0 up", ROUTE), (0, 1)),
        (("pre-up modprobe dummy", "pre-up ip link add eno1 type dummy", ROUTE), (0, 1)),
        (("pre-up iptables -F", "pre-up /opt/firmware", "pre-up ip link set eno1 address 02:00:00:00:00:01"), (0, 1, 2)),
        (("post-down ip link del eno1", "post-down /opt/unload"), (0, 1)),
        (("pre-up ifconfig $IFACE up", ROUTE), (0,)),
    ],
)  # fmt: skip
def test_hooks_of_the_device_stay_with_all_that_they_need(hooks: tuple[str, ...], staying: tuple[int, ...]) -> None:
    merged = merge(TO_BRIDGE, format_file(*hooks))
    assert list_hooks(merged, "eno1") == [hooks[number] for number in staying]
    assert list_hooks(merged, "vmbr0") == [hook for number, hook in enumerate(hooks) if number not in staying]


def test_classic_ifupdown_runs_up_and_post_up_in_file_order() -> None:
    text = format_file("post-up /opt/make-vpn", "up ip link set vpn0 up")
    assert list_hooks(merge(TO_BRIDGE, text, classic=True), "eno1") == []
    assert list_hooks(merge(TO_BRIDGE, text), "eno1") == ["up ip link set vpn0 up"]


@pytest.mark.parametrize("awk", AWKS)
def test_variables_keep_their_device_in_hooks_that_move(awk: str) -> None:
    moved = {
        "/opt/first": "/opt/first",
        "ethtool -K $LOGICAL tso off": "ethtool -K eno1 tso off",
        "for nic in $IFACE eno2; do ethtool -K $nic gso off; done": "for nic in eno1 eno2; do ethtool -K $nic gso off; done",
        "ip address add 10.5.0.1/24 dev $IFACE.5": "ip address add 10.5.0.1/24 dev eno1.5",
        'ip route add 10.6.0.0/16 dev "${IFACE}"-gre': 'ip route add 10.6.0.0/16 dev "eno1"-gre',
        "ip route add 10.7.0.0/16 dev ifb-$IFACE": "ip route add 10.7.0.0/16 dev ifb-eno1",
        "ip address add 10.8.0.1/24 dev $IFACE label $IFACE:1": "ip address add 10.8.0.1/24 dev $IFACE label $IFACE:1",
        "iptables -A FORWARD -o$IFACE -s $IF_ADDRESS": "iptables -A FORWARD -o$IFACE -s $IF_ADDRESS",
    }
    merged = merge(TO_BRIDGE, format_file(*(f"up {command}" for command in moved)), awk=awk)
    assert list_hooks(merged, "vmbr0") == [f"up {command}" for command in moved.values()]


@pytest.mark.parametrize(
    "hooks",
    [
        ("up ip route add 10.7.0.0/16 dev gre${IFACE#eno}",),
        ("up nic=$IFACE; ethtool -K $nic tso off; ip route add 10.7.0.0/16 dev $nic",),
        ("up ip link add vx0 type vxlan id 5 local $IF_ADDRESS",),
        ("up ip neigh add 10.0.0.9 lladdr $IF_HWADDRESS dev $IFACE",),
        ("pre-up ip tunnel add gre1 mode gre dev eno1", "pre-up ip link set gre1 up"),
    ],
)
def test_hook_that_cannot_keep_its_order_or_device_is_refused(hooks: tuple[str, ...]) -> None:
    assert merge(TO_BRIDGE, format_file(*hooks)) == f"unclear: {hooks[0]}"


def test_hook_does_not_move_to_an_interface_that_may_start_before_its_device_exists() -> None:
    bridge = NIC.replace("eno1", "vmbr0") + "\tbridge-ports eno1\n"
    text = format_file("up /opt/first", "up ip link set vmbr0 promisc on", head=bridge)
    on_nic, on_vlan = (
        format_description(f'nic = "eno1"\n{key}') for key in ('address_on = "nic"', "address_vlan = 20")
    )
    assert merge(on_nic, text) == "unclear: up ip link set vmbr0 promisc on"
    assert list_hooks(merge(on_vlan, text), "vmbr0.20") == ["up /opt/first", "up ip link set vmbr0 promisc on"]


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("arguments", "script", "is_reported"),
    [
        ("$IFACE", "", True),
        ("", 'nic="$IFACE"\nethtool -K "$nic" tso off', True),
        ("", 'ip route add 10.7.0.0/16 dev "$IFACE"', False),
        ("", "IFACE=eno2\nethtool -K $IFACE tso off", False),
        ("", "ip link add vpn0 type ifb", False),
    ],
)
def test_program_that_may_configure_the_nic_by_a_variable_is_reported(
    arguments: str, script: str, is_reported: bool, tmp_path: Path
) -> None:
    (tmp_path / "tune").write_text(f"#!/bin/sh\n{script}\n")
    (tmp_path / "interfaces").write_text(format_file(f"post-up {tmp_path}/tune {arguments}"))
    commands = f"""
        query_interfaces() {{
            awk -v Query="$1" "$awk_common$awk_interfaces_model$awk_interfaces_queries" {tmp_path}/interfaces
        }}
        print_called_scripts() {{ grep -o -e '{tmp_path}/tune'; }}
        files_of eno1 vmbr0"""
    assert bool(re.search(r"\beno1\b", run_runtime(commands, "ifupdown2"))) == is_reported
