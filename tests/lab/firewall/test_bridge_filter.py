"""Docker's FORWARD rules on the second of two real nodes, judged by the packets of a guest."""

from __future__ import annotations

import pytest
from helpers.messages import has_script_message
from sandbox.waiting import wait_until
from scripts.firewall_support import DOCKER_RULES, set_bridge_filtering
from scripts.join_api_support import BY_API, join

from lab.cluster import Lab
from lab.descriptions import PVE, description

pytestmark = [pytest.mark.lab, pytest.mark.real]

STEP = ("--only", "firewall")
EXCEPTION = "DOCKER-USER -i vmbr0 -o vmbr0 -j ACCEPT"
NIC = "net0: virtio=02:00:00:00:01:00,bridge=vmbr0"
# A network namespace takes the place of the VM.
GUEST = f"""set -e
echo {NIC} >/etc/pve/qemu-server/100.conf
ip netns add guest
ip link add tap100i0 up master vmbr0 type veth peer name eth0 address 02:00:00:00:01:00 netns guest
nsenter --net=/run/netns/guest sh -c 'ip address add 10.0.0.80/24 dev eth0; ip link set eth0 up'
"""
GUEST_FIREWALL = f"""set -e
echo {NIC},firewall=1 >/etc/pve/qemu-server/100.conf
printf '[OPTIONS]\\nenable: 1\\n' >/etc/pve/firewall/100.fw
ip link add fwbr100i0 up type bridge
ip link add fwpr100p0 up master vmbr0 type veth peer name fwln100i0
ip link set fwln100i0 up master fwbr100i0
ip link set tap100i0 master fwbr100i0
"""


def wait_for_chain(lab: Lab, chain: str, *, exists: bool = True) -> None:
    wait_until(lambda: (chain in lab["pve2"].run("iptables-save").stdout) == exists, chain, every=2)


def set_firewall(lab: Lab, enable: int) -> None:
    lab["pve1"].run(f"pvesh set /cluster/firewall/options --enable {enable}", timeout=120).check()


def is_guest_online(lab: Lab) -> bool:
    return lab["pve2"].run("nsenter --net=/run/netns/guest ping -c 1 -w 5 10.0.0.1").status == 0


def assert_verify_agrees(lab: Lab, *, is_online: bool) -> None:
    assert is_guest_online(lab) == is_online
    assert ("bridges.dropped" not in lab.call("pve2", "verify", *STEP).failure_ids) == is_online


def test_the_scripts_object_exactly_if_the_firewall_cuts_off_the_guest() -> None:
    with Lab(description(PVE, 2, cluster=BY_API)) as lab:
        node = lab["pve2"]
        lab.apply("pve1").expect(0)
        set_firewall(lab, 1)
        set_bridge_filtering(node, 0)
        node.run(DOCKER_RULES).check()
        refused = join(lab, "pve2")
        assert refused.status != 0 and has_script_message(refused.stdout, "bridges.cut_by_join"), str(refused)
        node.run(f"iptables -I {EXCEPTION}").check()
        join(lab, "pve2").expect(0)
        wait_for_chain(lab, "PVEFW-FORWARD")

        set_firewall(lab, 0)
        wait_for_chain(lab, "PVEFW-FORWARD", exists=False)
        assert node.run("cat /proc/sys/net/bridge/bridge-nf-call-iptables").stdout == "1\n"
        set_bridge_filtering(node, 0)
        node.run(f"{GUEST}iptables -D {EXCEPTION}").check()
        lab.rebuild(
            description(PVE, 2, cluster=BY_API, tables='[firewall]\nenable = true\nmanagement = ["10.0.0.0/24"]\n')
        )
        refused = lab.apply("pve1", *STEP).expect(78)
        assert refused.failure_ids == ["bridges.cut"] and "pve2: iptables-legacy" in refused.stdout
        assert is_guest_online(lab)

        set_firewall(lab, 1)
        wait_for_chain(lab, "PVEFW-FORWARD")
        assert_verify_agrees(lab, is_online=False)
        node.run(f"iptables -I {EXCEPTION}").check()
        assert_verify_agrees(lab, is_online=True)

        node.run(GUEST_FIREWALL).check()
        wait_for_chain(lab, "tap100i0-OUT")
        assert_verify_agrees(lab, is_online=False)
        node.run("iptables -P FORWARD ACCEPT").check()
        assert_verify_agrees(lab, is_online=True)
