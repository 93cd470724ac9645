"""What runs on a node, told as commands that would make it so. What ip prints is of iproute2 4.20 and 6.1."""

from __future__ import annotations

import subprocess

import pytest
import workstation
from test_etcnet_text import AWKS

IP = r"""
ip() {
    case "$*" in
        '-d -o link show') cat <<'END'
1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536 qdisc noqueue state UNKNOWN mode DEFAULT group default \    link/loopback
2: eth0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc pfifo master vmbr0 state UP mode DEFAULT \    link/ether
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
RUNS = """\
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
def test_what_runs_is_told_as_commands(awk: str) -> None:
    program = f'awk() {{ command {awk}{" awk" if awk == "busybox" else ""} "$@"; }}\n'
    shell = f"{workstation.renderer().get_runtime('etcnet').text}\n{IP}{program}what_runs | grep -v '^sysctl'\n"
    done = subprocess.run(["sh", "-s"], input=shell, capture_output=True, text=True, check=False)
    assert (done.stdout, done.stderr) == (RUNS, "")
