"""Rules of a firewall and scripts that name a NIC: which are left behind, and which come back after a switch."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
import workstation
from test_etcnet_text import AWKS


def printed(awk: str, commands: str) -> str:
    """What these print behind the runtime."""
    program = f'awk() {{ command {awk}{" awk" if awk == "busybox" else ""} "$@"; }}\n'
    shell = f"{workstation.renderer().get_runtime('ifupdown2').text}\n{program}{commands}\n"
    done = subprocess.run(["sh", "-s"], input=shell, capture_output=True, text=True, check=False)
    assert done.stderr == ""
    return done.stdout


def left_behind(awk: str, lines: str) -> str:
    return printed(awk, f"lines_naming() {{ cat <<'END'\n{lines}\nEND\n}}\nleft_behind eth0 vmbr0")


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
"""{name: (a rule in force, one that the new file makes, whether the first is left behind)}."""


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize("name", RULES)
def test_rule_goes_along_only_if_the_file_makes_the_same(name: str, awk: str) -> None:
    in_force, to_come, is_left = RULES[name]
    assert left_behind(awk, f"to come: {to_come}\nin force: {in_force}") == f"in force: {in_force}\n" * is_left


SCRIPTS = {
    "[ $IFACE = eth0 ] || exit 0 # it hangs": False,
    "NIC=eth0": False,
    "case $IFACE in eth0) logger set ;; esac": False,
    "case $IFACE in eth0) ip route add 10.8.0.0/16 via 10.0.0.2 ;; esac": True,
    "LC_ALL=C ip route add 10.8.0.0/16 dev eth0": True,
    "said=$(iptables -A INPUT -i eth0 -j DROP)": True,
}
"""{a line of a script that also calls ethtool: whether it is left behind}."""


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize("line", SCRIPTS)
def test_script_that_only_sets_the_link_may_name_it(line: str, awk: str, tmp_path: Path) -> None:
    (tmp_path / "hook").write_text(f"#!/bin/sh\n{line}\n\nethtool -K $NIC tso off\n")
    found = f"{tmp_path}/hook: {line}"
    assert left_behind(awk, found) == f"{found}\n" * SCRIPTS[line]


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
BACK = """\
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
    [(NOW, "ip link set lo up\n", BACK), (BEFORE, "ip link set lo up\n", ""), (NOW, "", "")],
    ids=["wiped out", "all there", "after a boot"],
)
def test_wiped_rules_come_back_in_their_places(now: str, ran: str, back: str, awk: str, tmp_path: Path) -> None:
    deleting = "post-down iptables -D INPUT -i eth0 -j ACCEPT\npost-down iptables -D INPUT -j DROP\n"
    for name, text in {"filters": BEFORE, "now": now, "before": ran, "old": deleting}.items():
        (tmp_path / name).write_text(text)
    assert printed(awk, f"switch={tmp_path}\nfilters_now() {{ cat {tmp_path}/now; }}\nlost_filters") == back
