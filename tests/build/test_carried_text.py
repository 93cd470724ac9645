"""What has to go on running after a switch, from what ran before it: the text alone, on the desk."""

from __future__ import annotations

import ipaddress
import random
import subprocess
from pathlib import Path

import pytest
import workstation
from test_etcnet_text import AWKS

STATE = """\
ip address add 10.0.0.251/24 dev vmbr0
ip address add 10.9.0.5/24 dev eth1
ip -4 route add default via 10.0.0.1 dev vmbr0
"""
OWN = "ip address add 10.0.0.251/24 dev vmbr0\nip -4 route add default via 10.0.0.1 dev vmbr0 metric 10\n"
SECOND = "ip -4 route add default via 10.0.0.2 dev vmbr0 metric 500"
OF_IPV6 = "ip -6 route add default via fe80::1 dev vmbr0 metric 1024"
LEASE = (
    "ip address add 192.168.1.7/24 valid_lft 300 dev eth1\nip -4 route add default via 192.168.1.1 dev eth1 metric 200"
)
CASES = {
    "the first way out gives way": ("", []),
    "a second one stays": (SECOND, [SECOND]),
    "one of IPv6 stays where none is described": (OF_IPV6, [OF_IPV6]),
    "that of a lease goes with it": (LEASE, []),
}
"""{name: (what ran beside OWN, what is carried beside the described gateway, and the described address that ran)}."""


def printed(shell: str, awk: str) -> str:
    program = f'awk() {{ command {awk}{" awk" if awk == "busybox" else ""} "$@"; }}\n'
    text = f"{workstation.renderer().get_runtime('etcnet').text}\n{program}{shell}\n"
    done = subprocess.run(["sh", "-s"], input=text, capture_output=True, text=True, check=False, timeout=60)
    assert done.stderr == ""
    return done.stdout


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize("name", CASES)
def test_ways_out(name: str, awk: str, tmp_path: Path) -> None:
    more, stays = CASES[name]
    (tmp_path / "state").write_text(STATE)
    (tmp_path / "before").write_text(f"{OWN}{more}".rstrip("\n") + "\n")
    shell = f"network_text() {{ :; }}\ncall=apply switch={tmp_path} network_interfaces='vmbr0 eth1'\ncarried"
    described = ["ip -4 route add default via 10.0.0.1 dev vmbr0 onlink", "ip address add 10.0.0.251/24 dev vmbr0"]
    assert printed(shell, awk).splitlines() == [*described, *stays]


@pytest.mark.parametrize("awk", AWKS)
def test_a_name_may_become_one_that_begins_with_it(awk: str) -> None:
    shell = """awk "$awk_names"'BEGIN { print renamed("fd00::1 to fd00::1", "fd00::1", "fd00::1:5") }'"""
    assert printed(shell, awk) == "fd00::1:5 to fd00::1:5\n"


@pytest.mark.parametrize("awk", AWKS)
def test_addresses_are_within_the_networks_that_python_finds(awk: str) -> None:
    dice = random.Random(1)
    pairs = []
    for _ in range(500):
        number = dice.getrandbits(32)
        near = ipaddress.IPv4Address(number ^ dice.getrandbits(dice.randint(1, 32)))
        pairs.append((near, ipaddress.IPv4Interface((number, dice.randint(0, 32)))))
    lines = "".join(f"{address} {own}\n" for address, own in pairs)
    found = printed(f"""awk "$awk_names"'{{ print is_within($1, $2) }}' <<'END'\n{lines}END""", awk)
    assert found.split() == [str(int(address in own.network)) for address, own in pairs]
