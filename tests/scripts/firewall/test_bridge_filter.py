"""The verdicts on foreign FORWARD rules agree with real connections across a bridge."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from helpers.messages import has_script_message
from helpers.runtime_support import read_chapters
from nodes.node import read_unpacked_programs
from sandbox import Sandbox

from scripts.firewall_support import DOCKER_RULES, set_bridge_filtering
from scripts.join_support import list_join_calls, restore_pair

pytestmark = pytest.mark.sandbox

# Guest 101 opens connections to guest 102.
GUESTS = """set -e
ip link add vmbr5 up type bridge
for id in 101 102; do
    ip netns add $id
    ip link add veth${id}i0 up master vmbr5 type veth peer name eth0 netns $id
    nsenter --net=/run/netns/$id sh -c "ip link set eth0 up
        ip address add 10.5.0.$id/24 dev eth0
        ip address add fd05::$id/64 dev eth0 nodad"
    echo "net0: name=eth0,bridge=vmbr5,ip6=fd05::$id/64" >/etc/pve/lxc/$id.conf
done
nsenter --net=/run/netns/102 perl -MIO::Socket::IP -e '
    my $server = IO::Socket::IP->new(LocalHost => "::", LocalPort => 80, Listen => 9, V6Only => 0) or die;
    exit if fork;
    1 while $server->accept' >/dev/null 2>&1
"""
NO_RULES = """nft flush ruleset
for tool in iptables-legacy ip6tables-legacy; do $tool -P FORWARD ACCEPT; $tool -F; $tool -X; done
"""
EXCEPTION = "iptables -I DOCKER-USER -i vmbr5 -o vmbr5 -j ACCEPT\n"
UFW = """iptables -P FORWARD DROP
iptables -N ufw-before-forward
iptables -A FORWARD -j ufw-before-forward
iptables -A ufw-before-forward -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
iptables -A ufw-before-forward -p icmp --icmp-type echo-request -j ACCEPT
iptables -A FORWARD -i tun+ -m comment --comment 'a "b" -j ACCEPT' -j ACCEPT
"""
TAILSCALE = """iptables -N ts-forward
iptables -I FORWARD -j ts-forward
iptables -A ts-forward -i tailscale0 -j MARK --set-xmark 0x40000/0xff0000
iptables -A ts-forward -m mark --mark 0x40000/0xff0000 -j ACCEPT
"""
NFT_TAILSCALE = (
    "iifname tailscale0 meta mark set meta mark & 0xff00ffff ^ 0x40000; meta mark & 0xff0000 == 0x40000 accept"
)
# Guest 103 has firewall=1, and reaches guest 102 through NAT.
NAT_GUEST = """set -e
rm /etc/pve/lxc/*.conf
echo net0: name=eth0,bridge=vmbr6,firewall=1 >/etc/pve/lxc/103.conf
echo 1 >/proc/sys/net/ipv4/ip_forward
echo 2 >/proc/sys/net/ipv4/conf/all/rp_filter
for bridge in vmbr6 fwbr103i0; do ip link add $bridge up type bridge; done
ip address add 10.5.0.251/24 dev vmbr5
ip address add 10.6.0.1/24 dev vmbr6
ip link add fwln103i0 up master fwbr103i0 type veth peer name fwpr103p0
ip link set fwpr103p0 up master vmbr6
ip netns add 103
ip link add veth103i0 up master fwbr103i0 type veth peer name eth0 netns 103
nsenter --net=/run/netns/103 sh -c "ip link set eth0 up
    ip address add 10.6.0.103/24 dev eth0
    ip route add default via 10.6.0.1"
"""


def format_nft(rules: str, policy: str = "drop", flags: str = "") -> str:
    chain = f"chain forward {{ type filter hook forward priority 0; policy {policy}; {rules}; }}"
    return f"nft 'table inet site {{ {flags} {chain}; }}'"


# The commands that load the rules, and the IP versions that are then cut off.
RULE_SETS = {
    "Docker": (DOCKER_RULES, "4"),
    "legacy backend": (DOCKER_RULES.replace("iptables", "iptables-legacy"), "4"),
    "IPv6": (DOCKER_RULES.replace("iptables", "ip6tables"), "6"),
    "IPv6, legacy backend": ("ip6tables-legacy -P FORWARD DROP", "6"),
    "exception in the other backend": (DOCKER_RULES + "iptables-legacy -A FORWARD -i vmbr5 -j ACCEPT", "4"),
    "exception for another bridge": (DOCKER_RULES + EXCEPTION.replace("vmbr5", "vmbr55"), "4"),
    "exception for routed traffic": (DOCKER_RULES + "iptables -A FORWARD -i vmbr5 ! -o vmbr5 -j ACCEPT", "4"),
    "ufw": (UFW, "4"),
    "Docker and Tailscale": (DOCKER_RULES + TAILSCALE, "4"),
    "nftables and Tailscale": (format_nft(NFT_TAILSCALE), "46"),
    "final REJECT": ("iptables -A FORWARD -j REJECT", "4"),
    "mangle table": ("iptables -t mangle -P FORWARD DROP", "4"),
    "nftables": (format_nft("ct state vmap { established : accept, invalid : drop }"), "46"),
    "nftables, IPv4 accepted": (format_nft("meta nfproto ipv4 accept"), "6"),
    "nftables, final drop": (format_nft("ct status dnat accept; iifname lo accept; counter drop", "accept"), "46"),
    "usual exception": (DOCKER_RULES + EXCEPTION, ""),
    "wildcard exception": (DOCKER_RULES + "iptables -I DOCKER-USER -i vmbr+ -j ACCEPT", ""),
    "physdev exception": (DOCKER_RULES + "iptables -A FORWARD -m physdev --physdev-is-bridged -j ACCEPT", ""),
    "Docker with the policy ACCEPT": (DOCKER_RULES + "iptables -P FORWARD ACCEPT", ""),
    "nftables with an exception": (format_nft('iifname { vmbr5, lo } counter accept comment "no drop"'), ""),
    "dormant table": (format_nft("counter", flags="flags dormant;"), ""),
}


@pytest.fixture
def box() -> Iterator[Sandbox]:
    with Sandbox("pve-9:iso", hostname="pve1", files=read_unpacked_programs("firewall")) as node:
        node.run(GUESTS).check()
        functions = read_chapters("bridge-filter", manager="none")
        node.put("/root/judge.sh", functions + "node=pve1; judge_guest_bridges pve1 '4 6' 0\n")
        yield node


def can_connect(box: Sandbox, address: str, seconds: float, guest: int = 101) -> bool:
    program = f'exit !IO::Socket::IP->new(PeerHost => "{address}", PeerPort => 80, Timeout => {seconds})'
    return box.run(["nsenter", f"--net=/run/netns/{guest}", "perl", "-MIO::Socket::IP", "-e", program]).status == 0


def test_exactly_the_rule_sets_that_block_a_connection_cut_off_the_guests(box: Sandbox) -> None:
    addresses = {"4": "10.5.0.102", "6": "fd05::102"}
    for name, (commands, cut_versions) in RULE_SETS.items():
        set_bridge_filtering(box, 0)
        box.run(f"set -e\n{NO_RULES}{commands}").check()
        verdicts = box.run("sh /root/judge.sh").stdout.splitlines()
        expected = [("cuts", f"IPv{version}): vmbr5") for version in cut_versions]
        assert [(line.split()[0], line.partition("(")[2]) for line in verdicts] == expected, name
        assert all(can_connect(box, addresses[version], 30) for version in cut_versions), name

        set_bridge_filtering(box, 1)
        for version, address in addresses.items():
            is_open = version not in cut_versions
            assert can_connect(box, address, 30 if is_open else 0.3) == is_open, (name, version)


def test_manual_nat_is_cut_off_until_it_has_the_advised_rule(box: Sandbox) -> None:
    box.run(NAT_GUEST).check()
    in_nft = "chain out { type nat hook postrouting priority 100; ip saddr 10.6.0.0/24 oifname vmbr5 masquerade; }"
    for nat in (
        "iptables -t nat -A POSTROUTING -s 10.6.0.0/24 -o vmbr5 -j MASQUERADE",
        f"nft 'table ip site {{ {in_nft}; }}'",
    ):
        set_bridge_filtering(box, 0)
        box.run(f"nft flush ruleset && {nat}").check()
        assert box.run("sh /root/judge.sh").stdout.startswith("cuts "), nat
        assert can_connect(box, "10.5.0.102", 30, guest=103), nat

        set_bridge_filtering(box, 1)
        assert not can_connect(box, "10.5.0.102", 0.3, guest=103), nat
        box.run("iptables -t raw -I PREROUTING -i fwbr+ -j CT --zone 1").check()
        assert box.run("sh /root/judge.sh").stdout == "", nat
        assert can_connect(box, "10.5.0.102", 30, guest=103), nat


def test_a_join_to_an_enabled_firewall_is_refused_before_any_change() -> None:
    with restore_pair("alt-p11") as nodes:
        joiner = nodes["pve2"]
        joiner.put("/usr/sbin/iptables-save", "#!/bin/sh\necho '*filter'; echo ':FORWARD DROP [0:0]'\n", 0o755)
        set_bridge_filtering(joiner, 0)
        nodes["pve1"].run("pvesh set /cluster/firewall/options --enable 1").check()
        assert has_script_message(nodes.apply("pve2").expect(78).stdout, "bridges.cut_by_join")
        assert list_join_calls(joiner) == []

        nodes["pve1"].run("pvesh set /cluster/firewall/options --enable 0").check()
        nodes.apply("pve2").expect(0)
