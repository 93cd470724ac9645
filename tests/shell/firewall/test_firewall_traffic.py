"""Which connections a firewall lets pass, and what a plan says about that. A folder replaces /etc/pve."""

from __future__ import annotations

import ipaddress
import json
import random
from pathlib import Path

import pytest
from helpers.awk_support import AWKS, COMMON, FIREWALL_CHAINS, run_awk
from helpers.firewall_text_support import run_chapter
from helpers.runtime_support import mock_output

pytestmark = pytest.mark.not_quick

CEPH = {"ceph.conf": "[global]\npublic_network = 10.0.7.11/24\ncluster_network = 10.0.8.0/24\nmon_host = 10.0.7.11\n"}
ALLOW_CEPH = "IN Ceph(ACCEPT) -source 10.0.7.0/24;IN ACCEPT -source 10.0.8.0/24 -p tcp -dport 6800:7300"
VXLAN = {"sdn/zones.cfg": "vxlan: wide\n\tpeers 10.0.0.11,10.0.0.12\n"}
BGP = {"sdn/controllers.cfg": "bgp: bgppve1\n\tnode pve1\n\tpeers 10.0.0.1\n\nbgp: bgpx\n\tnode x\n\tpeers 10.9.0.1\n"}
FABRIC = """{0}_fabric: mesh
\tip_prefix 10.10.10.0/24

{0}_node: mesh_pve1
\tinterfaces name=ens19
\tinterfaces name=ens20,ip=10.4.0.0/31
\tip 10.10.10.1

{0}_node: mesh_pve2
\tinterfaces name=ens19,ip=10.4.0.1/31
\tip 10.10.10.2
"""


def list_missing_rules(
    pve: Path, files: dict[str, str], wanted: str, before: str = "", awk: str = AWKS[0]
) -> list[str]:
    """Returns the rules for whose lack the firewall is refused."""
    commands = before + 'keeps_no_ceph && keeps_overlays_open zones/ours || echo "$actual"'
    return run_chapter(pve, files, wanted, commands, awk)


@pytest.mark.parametrize(
    ("wanted", "missing"),
    [
        (f"[RULES];{ALLOW_CEPH}", 0),
        ("[RULES];IN Ceph(ACCEPT) -source 10.0.6.0/24", 4),
        ("[RULES];IN ACCEPT -source 10.0.7.0/24 -p tcp -dport 6789", 3),
        ("[RULES];IN Ceph(ACCEPT) -source 10.0.7.0/24", 1),
        ("[RULES];IN Ceph(ACCEPT) -source 10.0.7.0/25,10.0.8.0/24", 3),
        ("[RULES];IN Ceph(ACCEPT) -source 10.0.7.0-10.0.8.255", 0),
        ("[RULES];IN Ceph(ACCEPT) -i vmbr0", 3),
        ("[RULES];IN Ceph(ACCEPT) -i vmbr7", 0),
        ("[RULES];|IN Ceph(ACCEPT)", 4),
        (f"[RULES];IN DROP -p tcp -dport 7000;{ALLOW_CEPH}", 2),
        (f"[RULES];IN DROP -p udp;IN SSH(DROP);{ALLOW_CEPH};IN DROP", 0),
        (f"[RULES];{ALLOW_CEPH};@file node/pve1;[RULES];IN DROP", 4),
        (f"[OPTIONS];policy_out: DROP;[RULES];{ALLOW_CEPH}", 4),
        (f"[IPSET blacklist];10.0.8.12;[RULES];{ALLOW_CEPH}", 1),
        ("[ALIASES];lan 10.0.0.0/16;[IPSET ceph];lan;[group osd];IN Ceph(ACCEPT) -source +ceph;[RULES];GROUP osd", 0),
        ("[IPSET ceph];10.0.0.0/16;!10.0.8.12;[RULES];IN Ceph(ACCEPT) -source +dc/ceph", 1),
        ("[OPTIONS];policy_in: ACCEPT", 0),
        ("@file node/pve1;[OPTIONS];enable: 0", 0),
    ],
)
def test_the_rules_are_compared_with_the_networks_in_ceph_conf(tmp_path: Path, wanted: str, missing: int) -> None:
    assert len(list_missing_rules(tmp_path, CEPH, wanted)) == missing


@pytest.mark.parametrize(("rules", "ids"), [(ALLOW_CEPH, []), ("IN Ceph(ACCEPT) -source 10.0.6.0/24", ["blocks_ceph"])])
def test_verify_fails_if_ceph_could_not_connect_again(tmp_path: Path, rules: str, ids: list[str]) -> None:
    files = CEPH | {"firewall/cluster.fw": f"[OPTIONS];enable: 1;[RULES];{rules}"}
    assert run_chapter(tmp_path, files, "", 'failed() { echo "${2#firewall.}"; }; verify_open_traffic') == ids


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize(
    ("files", "missing", "cure"),
    [
        (VXLAN, ["-source 10.0.0.12 -p udp -dport 4789"], "IN ACCEPT -source 10.0.0.0/24 -p udp -dport 4789"),
        (BGP, ["-source 10.0.0.1 -p tcp -dport 179"], "IN BGP(ACCEPT)"),
        (
            {"sdn/fabrics.cfg": FABRIC.format("ospf")},
            ["-i ens19 -source 10.10.10.2 -p ospf", "-i ens20 -source 10.4.0.1 -p ospf"],
            "IN OSPF(ACCEPT) -i ens19;IN ACCEPT -p 89 -source 10.4.0.0/24",
        ),
        (
            {"sdn/fabrics.cfg": FABRIC.format("openfabric"), "sdn/zones.cfg": "vxlan: wide\n\tfabric mesh\n"},
            [f"-source 10.10.10.{n} -p udp -dport 4789" for n in (1, 2)],
            "IN ACCEPT -source 10.10.10.0/24",
        ),
    ],
    ids=["vxlan", "bgp", "ospf", "openfabric"],
)
def test_an_undescribed_overlay_is_refused_until_a_rule_lets_it_pass(
    tmp_path: Path, files: dict[str, str], missing: list[str], cure: str, awk: str
) -> None:
    assert list_missing_rules(tmp_path, files, "", awk=awk) == [f"IN ACCEPT {rule}" for rule in missing]
    assert list_missing_rules(tmp_path, files, f"[RULES];{cure}", awk=awk) == []


def test_the_running_sdn_counts_but_not_the_present_peers_of_a_described_zone(tmp_path: Path) -> None:
    zones = {
        "ours": {"type": "vxlan", "peers": "10.0.0.99"},
        "l3": {"type": "evpn", "controller": "c", "vxlan-port": 4790},
    }
    wireguard = {"type": "wireguard_node", "interfaces": ["name=wg0,listen_port=51820,public_key=AA=="]}
    running = {
        "zones": {"ids": zones},
        "controllers": {"ids": {"c": {"type": "evpn", "peers": "10.0.0.12"}}},
        "fabrics": {"ids": {"wg_pve1": wireguard, "mesh_pve1": {"type": "bgp_node", "interfaces": ["name=ens19"]}}},
    }
    assert list_missing_rules(tmp_path, {"sdn/.running-config": json.dumps(running)}, "") == [
        "IN ACCEPT -i ens19 -source fe80::/64 -p tcp -dport 179",
        "IN ACCEPT -p udp -dport 51820",
        "IN ACCEPT -source 10.0.0.12 -p tcp -dport 179",
        "IN ACCEPT -source 10.0.0.12 -p udp -dport 4790",
    ]


def test_vxlan_bgp_and_ospf_outside_sdn_are_found_in_the_kernel(tmp_path: Path) -> None:
    links = "".join(
        f"7: {name}: <UP> mtu 1450 \\    vxlan id 5 remote {peer} srcport 0 0 dstport 8472 ttl auto\n"
        for name, peer in (("vx5", "10.0.0.21"), ("vxlan_web", "10.0.0.99"))
    )
    kernel = mock_output("tunnels", links) + mock_output("bridge", "00:00:00:00:00:00 dev vx5 dst 10.0.0.22 self\n")
    kernel += mock_output(
        "ss", "Recv-Q Send-Q Local Address:Port Peer Address:Port\n0 0 [fd00::b]:179 [fd00::1]:4021\n"
    )
    assert list_missing_rules(tmp_path, {"raw": "  89: 00000000:0059 00000000:0000 07\n"}, "", kernel) == [
        "IN ACCEPT -p ospf",
        "IN ACCEPT -source 10.0.0.21 -p udp -dport 8472",
        "IN ACCEPT -source 10.0.0.22 -p udp -dport 8472",
        "IN ACCEPT -source fd00::1 -p tcp -dport 179",
    ]


def test_a_change_without_a_trial_is_refused_only_if_it_closes_what_was_open(tmp_path: Path) -> None:
    present = "[OPTIONS];enable: 1;[RULES];GROUP pvegen;[group pvegen];IN ACCEPT -p tcp -dport 179"
    files = BGP | VXLAN | {"firewall/cluster.fw": present}
    wanted = "[group pvegen];IN ACCEPT -p tcp -dport 9100"
    assert list_missing_rules(tmp_path, files, wanted) == []
    assert list_missing_rules(tmp_path, files, f"{wanted};@complete") == [
        "IN ACCEPT -source 10.0.0.1 -p tcp -dport 179"
    ]


CEPH_BY_HOST = "[IPSET ceph];10.0.7.11;10.0.7.12;10.0.7.13;[RULES];IN Ceph(ACCEPT) -source +ceph"
OSD_CONNECTION = "0 0 10.0.7.11:6801 10.0.7.13:40312\n0 0 10.0.7.11:22 10.0.7.99:50000\n"


@pytest.mark.parametrize("monitors", ["10.0.7.11 10.0.7.12", "[v2:10.0.7.12:3300/0,v1:10.0.7.12:6789/0] ceph.example"])
@pytest.mark.parametrize(
    ("rule", "missing"),
    [
        ("IN SSH(DROP) -source 10.0.0.99", []),
        ("IN DROP -source 10.0.7.99", []),
        ("IN DROP -source 10.0.7.12", [f"10.0.7.12 -p tcp -dport {ports}" for ports in (3300, 6789, "6800:7300")]),
        ("IN DROP -source 10.0.7.13", ["10.0.7.13 -p tcp -dport 6800:7300"]),
        ("IN DROP -p tcp -dport 3300", ["10.0.7.11/24 -p tcp -dport 3300"]),
    ],
    ids=["unrelated", "other-host", "monitor", "osd", "port"],
)
def test_an_enabled_firewall_is_refused_only_if_it_gets_worse_for_ceph(
    tmp_path: Path, monitors: str, rule: str, missing: list[str]
) -> None:
    files = {
        "ceph.conf": f"[global]\npublic_network = 10.0.7.11/24\nmon_host = {monitors}\n",
        "firewall/cluster.fw": f"[OPTIONS];enable: 1;{CEPH_BY_HOST}",
    }
    found = list_missing_rules(tmp_path, files, f"[RULES];{rule}", mock_output("ss", OSD_CONNECTION))
    assert found == [f"IN ACCEPT -source {rule}" for rule in missing]


def test_a_node_that_blocks_ceph_does_not_hide_the_loss_on_another(tmp_path: Path) -> None:
    files = CEPH | {"firewall/cluster.fw": f"[OPTIONS];enable: 1;[RULES];{ALLOW_CEPH}"}
    files["nodes/pve2/host.fw"] = "[RULES];IN DROP"
    assert len(list_missing_rules(tmp_path, files, "[RULES];IN DROP", "other_nodes=pve2=10.0.0.12\n")) == 4


def test_the_verdict_on_a_network_agrees_with_that_on_each_of_its_addresses() -> None:
    chance = random.Random(1)
    subnets = [net for size in range(28, 33) for net in ipaddress.ip_network("10.0.0.0/28").subnets(new_prefix=size)]
    program = ("firewall/flows", *FIREWALL_CHAINS)
    for _ in range(25):
        members = {net: chance.random() < 0.6 for net in chance.sample(subnets, 4)}
        rules = [(chance.choice(["ACCEPT", "DROP"]), chance.choice([None, *subnets[:8]])) for _ in range(3)]
        accepted = set()
        for address in subnets[0]:
            smallest = max((net for net in members if address in net), key=lambda net: net.prefixlen, default=None)
            is_member = smallest is not None and members[smallest]
            actions = [action for action, net in rules if (address in net if net else is_member)]
            accepted |= {address} if actions[:1] == ["ACCEPT"] else set()
        lines = [f"@flow IN * * {net} tcp 179" for net in subnets]
        lines += ["@manage cluster", "@manage node/pve1", "@file cluster", ">[IPSET some]"]
        lines += [f">{'' if is_member else '!'}{net}" for net, is_member in members.items()]
        lines += [">[RULES]", *(f">IN {action} -source {net or '+some'}" for action, net in rules)]
        output = run_awk(program, stdin="\n".join(lines) + "\n")
        verdicts = {ipaddress.ip_network(line.split()[5]): line.split()[0] for line in output.splitlines()}
        for net in subnets:
            possible = {"open" if address in accepted else "blocked" for address in net}
            verdict = verdicts.get(net, "open")
            assert possible == {verdict} or (verdict == "limited" and net.num_addresses > 1), (net, lines[31:])


@pytest.mark.parametrize(
    ("rules", "client", "before", "after", "advice"),
    [
        ("", "10.0.5.9", "22", "2222", "2222/tcp from 10.0.5.9"),
        ("", "", "22", "2222", "2222/tcp from NETWORK"),
        ("", "10.0.0.11", "22", "2222", "2222/tcp from NETWORK"),
        ("IN ACCEPT -source 10.0.6.0/24 -p tcp -dport 2222", "10.0.5.9", "22", "2222", "2222/tcp from 10.0.5.9"),
        ("IN ACCEPT -p tcp -dport 2222", "192.0.2.1", "2222", "22", "22/tcp from 192.0.2.1"),
        ("IN ACCEPT -p tcp -dport 2222", "10.0.5.9", "2222", "22", ""),
        ("IN ACCEPT -source +management -p tcp -dport 2222", "10.0.5.9", "22", "2222", ""),
        ("IN HTTPS(ACCEPT)", "10.0.5.9", "22", "443", ""),
        ("IN ACCEPT -source +management -p tcp -dport 2222", "100.64.0.1", "22", "2222", ""),
        ("", "10.0.5.9", "22", "22 2222", ""),
        ("[OPTIONS];enable: 0", "10.0.5.9", "22", "2222", ""),
    ],
    ids=["closed", "console", "local", "others", "back", "managed", "open", "macro", "tunnel", "second", "disabled"],
)
def test_sshd_cannot_move_to_a_port_that_the_firewall_blocks(
    tmp_path: Path, rules: str, client: str, before: str, after: str, advice: str
) -> None:
    files = {
        "firewall/cluster.fw": "[OPTIONS];enable: 1;[IPSET management];10.0.5.0/24",
        "nodes/pve1/host.fw": f"[RULES];{rules}",
    }
    commands = f"""phase=need sshd_candidates='' firewall_lines='' ports='{before}'
        print_sshd_settings() {{ printf 'listenaddress [::]:%s\\n' $ports; }}
        with_preview() {{ (ports='{after}' && "$2"); }}
        print_login_address() {{ echo {client}; }}
        need_failed() {{ echo "$4"; }}
        need_open_ssh_port"""
    assert [line.split('"')[1] for line in run_chapter(tmp_path, files, "", commands)] == [advice] * bool(advice)


SUBNET = "10.0.0.0/24 (this node's subnet)"
ALIASES = "[ALIASES];local_network 10.0.0.11;office 198.51.100.7"


@pytest.mark.parametrize(
    ("present", "access"),
    [
        ("", [f"22,8006: 10.0.5.0/24, {SUBNET}"]),
        (ALIASES, ["22,8006: 10.0.5.0/24, 10.0.0.11 (local_network)"]),
        (f"{ALIASES};[RULES];IN SSH(ACCEPT) -source office;IN DROP", ["22: 198.51.100.7", "8006: -"]),
        ("[RULES];IN ACCEPT -i wg0;IN DROP", ["22,8006: 0.0.0.0/0 -i wg0, ::/0 -i wg0"]),
        ("[OPTIONS];policy_in: ACCEPT", [f"22,8006: 10.0.5.0/24, {SUBNET}, 0.0.0.0/0, ::/0"]),
    ],
)
def test_a_plan_shows_who_can_reach_the_management_ports(tmp_path: Path, present: str, access: list[str]) -> None:
    commands = "new_enable=1 is_removing=''; merge_firewall; print_firewall_difference"
    lines = run_chapter(tmp_path, {"firewall/cluster.fw": present}, "[IPSET management];10.0.5.0/24", commands)
    assert [line[5:].replace(" is open to", "") for line in lines if line.startswith("port ")] == access


@pytest.mark.parametrize(("new_enable", "named"), [("1", ["100 104"]), ("''", [])])
def test_a_plan_that_enables_the_firewall_names_the_guests_with_a_dormant_one(
    tmp_path: Path, new_enable: str, named: list[str]
) -> None:
    filtered = "net0: virtio=BC:24:11:00:00:01,bridge=vmbr0,firewall=1\n"
    guests = {100: filtered, 101: filtered, 102: "net0: virtio,bridge=vmbr0\n", 103: f"cores: 1\n\n[old]\n{filtered}"}
    files = {f"nodes/pve1/qemu-server/{number}.conf": text for number, text in guests.items()}
    files["nodes/pve2/lxc/104.conf"] = "net1: name=eth0,firewall=1\n"
    files |= {f"firewall/{number}.fw": f"[OPTIONS];enable: {int(number != 101)}" for number in range(100, 105)}
    commands = f"new_enable={new_enable} is_removing=''; merge_firewall; print_firewall_difference"
    lines = run_chapter(tmp_path, files, "[IPSET management];10.0.5.0/24", commands)
    assert [line.rpartition(": ")[2] for line in lines if "guests" in line] == named


def format_kernel_routes(networks: str) -> str:
    """Returns these routes as /proc/net/route and /proc/net/ipv6_route print them."""
    lines = ["Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT"]
    for network in map(ipaddress.ip_network, networks.split()):
        if network.version == 4:
            address, mask = (one.packed[::-1].hex().upper() for one in (network.network_address, network.netmask))
            lines.append(f"vmbr0 {address} 00000000 0001 0 0 0 {mask} 0 0 0")
        else:
            address, zeros = network.network_address.packed.hex(), "0" * 32
            lines.append(
                f"{address} {network.prefixlen:02x} {zeros} 00 {zeros} 00000100 00000001 00000000 00000001 vmbr0"
            )
    return "".join(f"{line}\n" for line in lines)


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize(
    ("address", "routes", "expected"),
    [
        ("192.168.171.9", "0.0.0.0/0 192.168.1.0/24 192.168.170.0/23 fd00::/64", "192.168.170.0/23"),
        ("10.0.7.11", "10.0.0.0/8 10.0.7.0/24", "10.0.0.0/8"),
        ("10.0.7.11", "10.0.0.0/7 10.0.7.11/32", "10.0.7.11/32"),
        ("203.0.113.5", "0.0.0.0/0 203.0.113.1/32", "127.0.0.0/8"),
        ("fd0a::11", "10.0.0.0/24 ::/0 fd00::/64 fd0a::/58 fd0a::11/128", "fd0a:0000:0000:0000:0000:0000:0000:0000/58"),
    ],
)
def test_the_local_network_is_the_first_route_that_contains_the_node(
    awk: str, address: str, routes: str, expected: str
) -> None:
    files = (*COMMON[:2], "firewall/local_network")
    assert (
        run_awk(files, stdin=format_kernel_routes(routes), awk=awk, variables={"Address": address}) == f"{expected}\n"
    )
