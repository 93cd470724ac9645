"""Firewall rules and scripts that name a NIC: which would break, and which are restored after a network change."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.runtime_support import mock_output, run_runtime


def find_broken(awk: str, lines: str, old: str = "eth0", new: str = "vmbr0") -> str:
    """Returns the lines that would break, without the output filter, which has its own tests."""
    commands = (
        mock_output("print_references", f"{lines}\n")
        + f"hide_secrets() {{ cat; }}\nprint_broken_references {old} {new}"
    )
    return run_runtime(commands, "ifupdown2", awk)


RULES = {
    "in another order": (
        "-A IN -i eth0 -p tcp -m tcp --dport 22 -j DNAT --to-destination 10.1.1.1/32",
        "-A IN -p tcp --dport 22 -i vmbr0 -j DNAT --to 10.1.1.1 || true",
        False,
    ),
    "of routing": ("from all to 10.7.0.0/16 iif eth0 lookup 7", "iif vmbr0 to 10.7.0.0/16 table 7 priority 9", False),
    "the other way round": ("-A FORWARD -i eth0 -o vmbr9 -j ACCEPT", "-A FORWARD -i vmbr9 -o vmbr0 -j ACCEPT", True),
    "for fewer": ("-A IN -i eth0 -j DROP", "-A IN -i vmbr0 -p tcp -j DROP", True),
    "behind a number sign": ("-A IN -m comment --comment ticket #12 -i eth0 -j DROP", "-A IN -i vmbr0 -j DROP", True),
    "in a chain called as a program": ("-A logger -i eth0 -j DROP", "-A IN -i vmbr0 -j DROP", True),
}
"""Maps each case to an active rule, a rule that the new file creates, and whether the active rule breaks."""


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize("name", RULES)
def test_an_active_rule_breaks_unless_the_new_file_creates_an_equivalent_rule(name: str, awk: str) -> None:
    in_force, to_come, is_broken = RULES[name]
    assert find_broken(awk, f"to come: {to_come}\nin force: {in_force}") == f"in force: {in_force}\n" * is_broken


SCRIPTS = {
    "[ $IFACE = eth0 ] || exit 0 # it hangs": False,
    "NIC=eth0": False,
    "case $IFACE in eth0) logger set ;; esac": False,
    "case $IFACE in eth0) ip route add 10.8.0.0/16 via 10.0.0.2 ;; esac": True,
    "LC_ALL=C ip route add 10.8.0.0/16 dev eth0": True,
    "said=$(iptables -A INPUT -i eth0 -j DROP)": True,
}
"""Maps a line of a script that also calls ethtool to whether it breaks."""


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize("line", SCRIPTS)
def test_a_script_may_name_the_nic_if_it_only_changes_link_settings(line: str, awk: str, tmp_path: Path) -> None:
    (tmp_path / "hook").write_text(f"#!/bin/sh\n{line}\n\nethtool -K $NIC tso off\n")
    found = f"{tmp_path}/hook: {line}"
    assert find_broken(awk, found) == f"{found}\n" * SCRIPTS[line]


BEFORE = """\
iptables *filter
iptables :INPUT ACCEPT [0:0]
iptables :f2b - [0:0]
iptables :PVEFW-INPUT - [0:0]
iptables -A INPUT -j f2b
iptables -A INPUT -i eth0 -j ACCEPT
iptables -A INPUT -s 10.9.9.9/32 -j DROP
iptables -A INPUT -j DROP
iptables -A INPUT -j PVEFW-INPUT
iptables -A f2b -m comment --comment "$(date)" -j DROP
iptables COMMIT
nft table ip filter {
nft \tchain INPUT {
nft \t}
nft }
nft table inet bans {
nft \tchain ssh {
nft \t}
nft }
"""
NOW = "iptables *filter\niptables :INPUT ACCEPT [0:0]\niptables -A INPUT -i vmbr0 -j ACCEPT\niptables COMMIT\n"
RESTORE_COMMANDS = """\
iptables-restore --noflush <<"END"
*filter
:f2b - [0:0]
-I INPUT 1 -j f2b
-I INPUT 3 -s 10.9.9.9/32 -j DROP
-I f2b 1 -m comment --comment "$(date)" -j DROP
COMMIT
END
nft -f - <<"END"
table inet bans {
\tchain ssh {
\t}
}
END
"""


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize(
    ("now", "ran", "back"),
    [(NOW, "ip link set lo up\n", RESTORE_COMMANDS), (BEFORE, "ip link set lo up\n", ""), (NOW, "", "")],
    ids=["wiped out", "all there", "after a boot"],
)
def test_flushed_rules_are_restored_at_their_original_positions(
    now: str, ran: str, back: str, awk: str, tmp_path: Path
) -> None:
    deleting = "post-down iptables -D INPUT -i eth0 -j ACCEPT\npost-down iptables -D INPUT -j DROP\n"
    for name, text in {"filters": BEFORE, "now": now, "before": ran, "old": deleting}.items():
        (tmp_path / name).write_text(text)
    commands = f"switch={tmp_path}\n{mock_output('print_firewall_rules', now)}print_firewall_repairs"
    assert run_runtime(commands, "ifupdown2", awk) == back


def test_no_rule_is_restored_if_one_line_deletes_several(tmp_path: Path) -> None:
    before = "iptables *filter\niptables -A INPUT -i eth0 -j DROP\niptables -A INPUT -j DROP\niptables COMMIT\n"
    deleting = "post-down iptables -D INPUT -i eth0 -j DROP && iptables -D INPUT -j DROP\n"
    for name, text in {"filters": before, "before": "ip link set lo up\n", "old": deleting}.items():
        (tmp_path / name).write_text(text)
    assert run_runtime(f"switch={tmp_path}\n{mock_output('print_firewall_rules', '')}print_firewall_repairs") == ""


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_routing_rules_that_only_the_old_files_create_are_deleted(awk: str, tmp_path: Path) -> None:
    old, new = (tmp_path / name / "etc/network/interfaces" for name in ("old", "new"))
    for path in (old, new):
        path.parent.mkdir(parents=True)
    old.write_text(
        "iface eth0 inet manual\n"
        "\tup ip rule add iif eth0 table 7 && ip -6 rule add iif eth0 table 7 2>/dev/null\n"
        "\tup ip rule add from 10.9.0.0/16 table 9 || true\n"
        "\tup ip rule add from $(hostname -i) table 8\n"
        "\t# up ip rule add from 10.1.0.0/16 table 1\n"
    )
    new.write_text("iface vmbr0 inet manual\n\tup ip rule add from 10.9.0.0/16 table 9\n")
    assert run_runtime(f"switch={tmp_path}\nprint_repair_commands new", "ifupdown2", awk).splitlines() == [
        "ip rule del iif eth0 table 7",
        "ip -6 rule del iif eth0 table 7",
    ]


REFERENCES = {
    "/etc/dnsmasq.conf: interface=eth0": True,
    "/etc/dnsmasq.conf: interface=eth0.5": False,
    "/etc/rc.local: ip route add 10.8.0.0/16 dev eth1 # not eth0": False,
    "/etc/rc.local: /usr/local/sbin/eth0.sh": False,
    "/etc/sysctl.conf: net.ipv4.conf.eth0.proxy_arp = 1": True,
    "/etc/systemd/system/tune.service: ExecStart=-/sbin/ethtool -K eth0 tso off": False,
    "/etc/crontab: @reboot root /sbin/ethtool -s eth0 wol g": False,
    "/etc/net/ifaces/eth0/ifup-post: ip route add 10.8.0.0/16 via 10.0.0.2": True,
    "in force: -A INPUT -i eth+ -j DROP": True,
    "in force: -A INPUT -i vnet+ -j DROP": False,
}
"""Maps a line to whether it breaks when vmbr0 takes over the address of eth0."""


@pytest.mark.parametrize("awk", AWKS)
def test_only_references_that_break_when_the_address_leaves_the_nic_are_reported(awk: str) -> None:
    assert find_broken(awk, "\n".join(REFERENCES)).splitlines() == [line for line in REFERENCES if REFERENCES[line]]


@pytest.mark.parametrize("awk", AWKS)
def test_only_references_that_break_when_the_address_changes_are_reported(awk: str) -> None:
    broken = [
        "in force: -A INPUT -d 10.0.0.25/32 -j DROP",
        "/etc/dnsmasq.conf: address=/pve/10.0.0.25",
        "/etc/rc.local: ip link add vx0 type vxlan id 1 local 10.0.0.25",
    ]
    harmless = ["/etc/ssh/sshd_config: ListenAddress " + address for address in ("10.0.0.25", "10.0.0.7", "10.0.0.251")]
    assert find_broken(awk, "\n".join(broken + harmless), "10.0.0.25", "10.0.0.7").splitlines() == broken
