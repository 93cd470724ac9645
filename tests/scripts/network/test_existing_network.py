"""Nodes without `nic`: the script requires their addresses and leaves the main interface unchanged."""

from __future__ import annotations

import re
import shlex

import pytest
from sandbox import Sandbox

from scripts import nodes, support

pytestmark = pytest.mark.sandbox

HELD = ["pve-cluster", "pveproxy"]
EARLIER = "/root/earlier.sh"
EXTRA_BRIDGE = '[[node.bridge]]\nname = "vmbr1"\nport = "eth1"\naddress = "10.1.0.251/24"\n'


def describe_node(target: str, lines: str = "") -> str:
    return support.remove_nic(support.ONE.format(target=target)) + lines


def start_node(target: str, eth1: tuple[str, ...] = (), held: list[str] = HELD) -> Sandbox:
    nics = {"eth0": ["10.0.0.251/24"], "eth1": list(eth1)}
    return Sandbox(target, "pve1", nics=nics, gateway="10.0.0.1", held=held)


def read_network(box: Sandbox) -> str:
    """Returns the running IPv4 network and the content of its configuration files."""
    files = "find /etc/network /etc/net /etc/resolv.conf -type f -exec sha256sum {} + 2>/dev/null | sort"
    return box.run(f"ip -4 -brief address; ip -4 route; {files}").stdout


@pytest.mark.weekly
@pytest.mark.parametrize("target", ["pve-9", "alt-p9"])
def test_two_nodes_form_a_cluster_on_their_existing_addresses(target: str) -> None:
    own = [f'addresses = ["10.1.0.{number}/24"]' for number in (1, 2)]
    text = support.remove_nic(nodes.describe_nodes(target, own, tables='[[link]]\nnetwork = "10.1.0.0/24"'))
    with nodes.Nodes(text, more_nics={"eth1": []}) as cluster:
        for number, box in enumerate(cluster.node.values(), 1):
            box.run(f"ip link set eth1 up && ip address add 10.1.0.{number}/24 dev eth1").check()
        before = [read_network(box) for box in cluster.node.values()]
        cluster.form()
        cluster.assert_healthy()
        assert "ring1_addr: 10.1.0.2" in cluster["pve1"].read("/etc/pve/corosync.conf")
        cluster.roll_back()
        assert [read_network(box) for box in cluster.node.values()] == before


@pytest.mark.core
def test_a_missing_address_is_refused_with_the_key_that_would_set_it_up() -> None:
    with start_node("pve-9") as box:
        before = support.take_snapshot(box, skip=[support.PLACE])
        for old, new, advice in (
            ("10.0.0.251/24", "10.0.0.250/24", "add the key nic"),
            ("10.0.0.251/24", "10.0.0.251/16", "Current addresses: 10.0.0.251/24."),
            ('/24"', '/24"\naddresses = ["10.1.0.251/24"]', "move 10.1.0.251/24 to a [[node.interface]]"),
        ):
            box.put(support.PLACE, support.build(support.replace_each(describe_node("pve-9"), (old, new)))["pve1"])
            refused = support.apply(box).expect(78)
            assert len(refused.failures) == 1 and "no active interface" in refused.failures[0]
            assert advice in refused.stdout
        assert support.diff_snapshots(before, support.take_snapshot(box, skip=[support.PLACE])) == []


def test_an_address_counts_on_any_interface_that_is_up() -> None:
    with start_node("pve-9") as box:
        mac = box.read("/sys/class/net/eth1/address").strip()
        lines = f'mac = "{mac}"\naddress6 = "fd00:1::251/64"\naddresses = ["203.0.113.5/32"]\n'
        box.put(support.PLACE, support.build(describe_node("pve-9", lines))["pve1"])
        box.run("ip link set eth1 down && ip address add 203.0.113.5 peer 203.0.113.1 dev eth1").check()
        assert len(support.run(box, "check", "--only", "address").expect(78).failures) == 2
        box.run("ip link set eth1 up && ip address add fd00:1::251/64 dev eth1 nodad").check()
        support.run(box, "check", "--only", "address").expect(0)


@pytest.mark.parametrize("target", ["pve-9", "pve-6", "alt-p9"])
def test_additional_interfaces_are_managed_without_the_main_one(target: str) -> None:
    with start_node(target) as box:
        main = "ip -4 -brief address show to 10.0.0.251; ip route show default"
        before, network = box.run(main).stdout, read_network(box)
        box.put(support.PLACE, support.build(describe_node(target, EXTRA_BRIDGE))["pve1"])
        support.apply(box, "--only", "bridge").expect(0)
        assert "10.1.0.251/24" in box.run("ip -o address show dev vmbr1").stdout
        assert box.run(main).stdout == before
        support.run(box, "check", "--only", "bridge").expect(0)
        support.run(box, "rollback").expect(0)
        assert read_network(box) == network


@pytest.mark.parametrize(
    ("target", "table", "fault"),
    [
        ("alt-p9", '[[node.bridge]]\nname = "vmbr1"\nport = "eth0"', "would reconfigure"),
        ("alt-p9", '[[node.interface]]\nname = "eth0"\naddress = "10.0.0.250/24"', "would reconfigure"),
        ("pve-9", '[[node.bridge]]\nname = "vmbr0"\nport = "eth1"', "would reconfigure"),
        ("pve-9", '[[node.bridge]]\nname = "vmbr1"\nport = "eth0"', "bridge or bond"),
    ],
    ids=["nic-as-port", "other-address", "main-bridge", "port-of-the-main-bridge"],
)
def test_an_additional_interface_cannot_take_the_main_address_away(target: str, table: str, fault: str) -> None:
    with start_node(target) as box:
        box.put(support.PLACE, support.build(describe_node(target, table))["pve1"])
        network = read_network(box)
        refused = support.apply(box, "--only", "bridge", "--confirm-within", "5").expect(78)
        assert any(fault in one for one in refused.failures)
        assert read_network(box) == network


@pytest.mark.weekly
@pytest.mark.parametrize("target", ["pve-9", "alt-p9"])
def test_rollback_names_the_script_that_can_restore_the_network(target: str) -> None:
    with start_node(target, held=[]) as box:
        network, hosts = read_network(box), box.read("/etc/hosts")
        box.put(EARLIER, support.build(support.ONE.format(target=target) + EXTRA_BRIDGE)["pve1"])
        support.apply(box, path=EARLIER).expect(0)
        box.run(["rm", EARLIER]).check()
        changed = read_network(box)
        # The second script without network code must not replace the copy of the earlier one.
        for lines in ("", '[time]\nservers = ["10.0.0.1"]\n'):
            box.put(support.PLACE, support.build(describe_node(target, lines))["pve1"])
            support.apply(box).expect(0)
        partial = support.run(box, "rollback").expect(1)
        assert len(partial.failures) == 1 and read_network(box) == changed
        advice = re.search(r"Use the earlier script: (sh \S+ rollback)", partial.stdout)
        assert advice is not None, str(partial)
        support.run(box, "rollback", path=shlex.split(advice[1])[1]).expect(0)
        assert (read_network(box), box.read("/etc/hosts")) == (network, hosts)
        assert not box.exists(support.STATE)


def test_an_unfinished_network_change_of_an_earlier_script_is_refused() -> None:
    with start_node("pve-9") as box:
        box.put(EARLIER, support.build(support.ONE.format(target="pve-9") + EXTRA_BRIDGE)["pve1"])
        support.apply(box, "--only", "bridge", "--activate", "reboot", path=EARLIER).expect(1)
        box.put(support.PLACE, support.build(describe_node("pve-9"))["pve1"])
        for command in ("apply", "rollback"):
            refused = support.run(box, command).expect(78)
            assert f"sh {support.STATE}/alone/newest.sh apply --only bridge" in refused.stdout
        assert box.exists("/etc/pvegen-switch/is-for-reboot")
