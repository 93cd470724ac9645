"""etcnet's files as people have them, and what a script makes of them: the text alone, on the desk."""

from __future__ import annotations

import functools
import re
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import NamedTuple

import pytest
import workstation

ONE = """\
format = 1
[cluster]
name = "alone"
target = "alt-p9"
domain = "example.org"
[network]
gateway = "10.0.0.1"
{network}
[[node]]
name = "pve1"
"""
AWKS = [name for name in ("mawk", "gawk", "original-awk", "busybox") if shutil.which(name)]
ADDRESS = 'address = "10.0.0.251/24"\n'
ETH = "BOOTPROTO=static\nTYPE=eth\nONBOOT=yes\nCONFIG_IPV4=yes\n"
BRIDGE = "TYPE=bri\nHOST='eth0'\nBOOTPROTO=static\n"
DNS = "search lab.test\nnameserver 10.0.0.1\n"
FRESH = {
    "eth0/options": ETH,
    "eth0/ipv4address": "10.0.0.251/24\n",
    "eth0/ipv4route": "default via 10.0.0.1\n",
    "eth0/resolv.conf": DNS,
}
BRIDGED = {
    "eth0/options": ETH,
    "vmbr0/options": BRIDGE,
    "vmbr0/ipv4address": "10.0.0.251/24\n",
    "vmbr0/ipv4route": "default via 10.0.0.1\n",
}
BOND = 'nic = "bond0"\n[[node.bond]]\nname = "bond0"\nnics = ["eth0", "eth1"]\nmode = "802.3ad"\n'


class Case(NamedTuple):
    """own, network: further lines of those tables; files: what is there; new: what files are to hold, "" for none; lacks:
    what does not run yet.

    Without new all stays as it is.
    """

    own: str
    files: dict[str, str]
    new: dict[str, str] = {}  # noqa: RUF012
    network: str = ""
    lacks: str = ""


CASES = {
    "a gateway that a route leads to": Case(
        'address = "10.0.0.251/32"\n',
        {"eth0/options": ETH, "eth0/ipv4address": "10.0.0.251/32\n", "eth0/ipv4route": "default via 10.0.0.1\n"},
        # In the other order no boot would bring up the second one.
        {"eth0/ipv4route": "10.0.0.1\ndefault via 10.0.0.1\n"},
        'address_on = "nic"\n',
    ),
    "a fresh node": Case(
        ADDRESS,
        FRESH,
        {
            "vmbr0/ipv4address": "10.0.0.251/24 broadcast +\n",
            "vmbr0/ipv4route": "default via 10.0.0.1\n",
            "vmbr0/resolv.conf": DNS,
            "vmbr0/brctl": "stp AUTO off\nsetfd AUTO 0\n",
            "vmbr0/options": "BOOTPROTO=static\nCONFIG_WIRELESS=no\nCONFIG_IPV4=yes\nHOST='eth0'\nONBOOT=yes\nTYPE=bri\n",
            "eth0/ipv4address": "",
            "eth0/ipv4route": "",
            "eth0/resolv.conf": "",
            "eth0/options": ETH,
        },
    ),
    "a bridge made by hand, in its own words": Case(
        ADDRESS,
        {
            **BRIDGED,
            "vmbr0/options": "# mine\nHOST=eth0\nTYPE=bri\nONBOOT=yes\nDISABLED=no\nREQUIRES=\n",
            "vmbr0/brctl": "stp AUTO on\nsetfd AUTO 4\nsetageing AUTO 100\n",
            "vmbr0/ipv4address": "# the node\n10.0.0.251/24 brd 10.0.0.255 label vmbr0:1\n10.0.0.9/24\n",
            "vmbr0/ipv4route": "add default via 10.0.0.1 dev vmbr0\n10.8.0.0/16 via 10.0.0.2\n",
            "vmbr0/iplink": "mtu 9000\n",
            "vmbr0/resolv.conf": "options rotate\nnameserver 10.0.0.1\n",
            "eth0/options": "TYPE=eth\n",
        },
        network='nameservers = ["10.0.0.1"]',
    ),
    "another address": Case(
        ADDRESS.replace("251", "77"),
        {**BRIDGED, "vmbr0/ipv4address": "10.0.0.251/24\n10.0.0.9/24\n", "vmbr0/brctl": "stp AUTO off\nsetfd AUTO 0\n"},
        {"vmbr0/ipv4address": "10.0.0.77/24 broadcast +\n10.0.0.9/24\n", "vmbr0/options": BRIDGE},
    ),
    "another prefix": Case(
        ADDRESS.replace("/24", "/16"),
        FRESH,
        {"vmbr0/ipv4address": "10.0.0.251/16 broadcast +\n", "eth0/ipv4address": ""},
    ),
    "all addresses are described": Case(
        ADDRESS + 'addresses = ["10.0.1.5/24"]\n',
        {**FRESH, "eth0/ipv4address": "10.0.0.251/24\n10.0.1.5/24\n"},
        {"vmbr0/ipv4address": "10.0.0.251/24 broadcast +\n10.0.1.5/24 broadcast +\n", "eth0/ipv4address": ""},
    ),
    "an address that is not described": Case(
        ADDRESS,
        {**FRESH, "eth0/ipv4address": "10.0.0.251/24\n10.0.1.5/24\n"},
        {"vmbr0/ipv4address": "10.0.0.251/24 broadcast +\n10.0.1.5/24\n", "eth0/ipv4address": ""},
    ),
    "an address of a further port": Case(
        ADDRESS + 'ports = ["eth1"]\n',
        {**FRESH, "eth1/options": ETH, "eth1/ipv4address": "10.8.0.15/24\n"},
        {
            "vmbr0/ipv4address": "10.0.0.251/24 broadcast +\n10.8.0.15/24\n",
            "eth1/ipv4address": "",
            "eth0/ipv4address": "",
        },
    ),
    "an address of a further port, and another address for the node": Case(
        ADDRESS.replace("251", "77") + 'ports = ["eth1"]\n',
        {**FRESH, "eth1/options": ETH, "eth1/ipv4address": "10.8.0.15/24\n"},
        {
            "vmbr0/ipv4address": "10.0.0.77/24 broadcast +\n10.8.0.15/24\n",
            "eth1/ipv4address": "",
            "eth0/ipv4address": "",
        },
    ),
    "routes go with the address": Case(
        ADDRESS,
        {
            **FRESH,
            "eth0/ipv4route": "default via 10.0.0.1\n10.8.0.0/16 via 10.0.0.2 dev eth0\n10.9.0.0/16 via 10.0.0.3\n",
        },
        {
            "vmbr0/ipv4route": "default via 10.0.0.1\n10.8.0.0/16 via 10.0.0.2 dev vmbr0\n10.9.0.0/16 via 10.0.0.3\n",
            "eth0/ipv4route": "",
        },
    ),
    "what keeps etcnet from bringing it up": Case(
        ADDRESS,
        {**FRESH, "eth0/options": "TYPE=eth\nBOOTPROTO=dhcp\nNM_CONTROLLED=yes\nDISABLED=yes\nDHCP_HOSTNAME=x\n"},
        {"eth0/options": "TYPE=eth\nBOOTPROTO=static\nDHCP_HOSTNAME=x\n"},
    ),
    "tabs that etcnet does not read": Case(
        ADDRESS,
        {**BRIDGED, "vmbr0/brctl": "stp\tAUTO\toff\nsetfd\tAUTO\t0\n"},
        {"vmbr0/brctl": "stp AUTO off\nsetfd AUTO 0\n"},
    ),
    "name servers below a bond": Case(
        ADDRESS + BOND,
        {**FRESH, "eth1/options": ETH, "eth1/resolv.conf": DNS},
        {"vmbr0/resolv.conf": DNS, "eth0/resolv.conf": "", "eth1/resolv.conf": "", "bond0/resolv.conf": ""},
    ),
    "name servers that differ": Case(
        ADDRESS,
        {**FRESH, "vmbr0/resolv.conf": "nameserver 10.0.0.9\n"},
        {"vmbr0/resolv.conf": "search lab.test\nnameserver 10.0.0.1\nnameserver 10.0.0.9\n", "eth0/resolv.conf": ""},
    ),
    "the bridge without ports that the installer leaves": Case(
        ADDRESS,
        {**FRESH, "vmbr0/options": "TYPE=bri\nHOST=''\nDISABLED=no\n"},
        {"vmbr0/options": "TYPE=bri\nHOST='eth0'\nDISABLED=no\n"},
    ),
    "a port that nobody describes": Case(
        ADDRESS,
        {
            **BRIDGED,
            "vmbr0/options": BRIDGE.replace("eth0", "eth0 eth5"),
            "vmbr0/brctl": "stp AUTO off\nsetfd AUTO 0\n",
        },
    ),
    "another port": Case(
        ADDRESS + 'nic = "eth1"\n',
        {**BRIDGED, "eth1/options": ETH},
        {"vmbr0/options": BRIDGE.replace("eth0", "eth1"), "eth1/options": ETH},
    ),
    "another name server first": Case(
        ADDRESS,
        {**BRIDGED, "vmbr0/resolv.conf": DNS},
        {"vmbr0/resolv.conf": "search lab.test\nnameserver 10.0.0.2\nnameserver 10.0.0.1\n"},
        network='nameservers = ["10.0.0.2", "10.0.0.1"]',
    ),
    "a bond made by hand": Case(
        ADDRESS + BOND,
        {
            **BRIDGED,
            "vmbr0/options": BRIDGE.replace("eth0", "bond0"),
            "eth1/options": ETH,
            "bond0/options": "TYPE=bond\nHOST='eth0 eth1'\nBONDMODE=4\nBONDOPTIONS='miimon=100 xmit_hash_policy=layer2+3'\n",
            "vmbr0/brctl": "stp AUTO off\nsetfd AUTO 0\n",
        },
    ),
    "what nobody has stated of a bond stays": Case(
        ADDRESS + BOND.replace('mode = "802.3ad"\n', ""),
        {
            **BRIDGED,
            "vmbr0/options": BRIDGE.replace("eth0", "bond0"),
            "eth1/options": ETH,
            "bond0/options": "TYPE=bond\nHOST='eth0 eth1'\nBONDMODE=4\nBONDOPTIONS='miimon=50 lacp_rate=1'\n",
            "vmbr0/ipv4route": "default via 10.0.0.1 metric 100\n",
        },
    ),
    "a described option of a bond beside others": Case(
        ADDRESS + BOND + "miimon = 100\n",
        {
            **BRIDGED,
            "vmbr0/options": BRIDGE.replace("eth0", "bond0"),
            "eth1/options": ETH,
            "bond0/options": "TYPE=bond\nHOST='eth0 eth1'\nBONDMODE=4\nBONDOPTIONS='miimon=50 lacp_rate=1 xmit_hash_policy=layer3+4'\n",
        },
        {
            "bond0/options": "TYPE=bond\nHOST='eth0 eth1'\nBONDMODE=4\nBONDOPTIONS='miimon=100 lacp_rate=1 xmit_hash_policy=layer3+4'\n"
        },
    ),
    "a new port takes the frames of its bridge": Case(
        ADDRESS + 'ports = ["eth1"]\n',
        {**BRIDGED, "vmbr0/iplink": "mtu 9000\n", "eth0/iplink": "mtu 9000\n", "eth1/options": ETH},
        {"vmbr0/options": BRIDGE.replace("eth0", "eth0 eth1"), "eth1/options": ETH, "eth1/iplink": "mtu 9000\n"},
        lacks="ip link set eth1 master vmbr0",
    ),
    "what a way out has beside its router goes along": Case(
        ADDRESS,
        {**FRESH, "eth0/ipv4route": "default via 10.0.0.1 table 100\ndefault via 10.0.0.1 metric 200 src 10.0.0.251\n"},
        {
            "vmbr0/ipv4route": "default via 10.0.0.1 table 100\ndefault via 10.0.0.1 metric 200 src 10.0.0.251\n",
            "eth0/ipv4route": "",
        },
    ),
    "a lease is kept": Case(
        'address = "keep"\nhosts_address = "10.0.0.251"\n',
        {"eth0/options": ETH.replace("static", "dhcp")},
        {
            "vmbr0/options": "BOOTPROTO=dhcp\nCONFIG_WIRELESS=no\nCONFIG_IPV4=yes\nHOST='eth0'\nONBOOT=yes\nTYPE=bri\n",
            "eth0/options": ETH,
        },
    ),
    "an address is kept, and IPv6 beside it": Case(
        'address = "keep"\nhosts_address = "10.0.0.251"\n',
        {**FRESH, "eth0/options": ETH + "CONFIG_IPV6=yes\n", "eth0/ipv6address": "fd00::9/64\n"},
        {
            "vmbr0/ipv4address": "10.0.0.251/24\n",
            "vmbr0/ipv4route": "default via 10.0.0.1\n",
            "vmbr0/ipv6address": "fd00::9/64\n",
            "vmbr0/options": "CONFIG_IPV6=yes\nBOOTPROTO=static\nCONFIG_WIRELESS=no\nCONFIG_IPV4=yes\nHOST='eth0'\nONBOOT=yes\nTYPE=bri\n",
            "eth0/ipv6address": "",
        },
    ),
    "what belongs to the address": Case(
        ADDRESS,
        {
            **FRESH,
            "eth0/ipneigh": "10.0.0.7 lladdr 02:00:00:00:00:07\n",
            "eth0/sysctl.conf": "rp_filter=2\nnet.ipv4.conf.eth0.proxy_arp=1\n",
            "eth0/ipv4rule": "from 10.0.0.251 lookup 100\n",
            "eth0/iplink": "mtu 9000\n",
        },
        {
            "vmbr0/ipneigh": "10.0.0.7 lladdr 02:00:00:00:00:07\n",
            "vmbr0/sysctl.conf": "rp_filter=2\nnet.ipv4.conf.vmbr0.proxy_arp=1\n",
            "vmbr0/ipv4rule": "from 10.0.0.251 lookup 100\n",
            "vmbr0/iplink": "mtu 9000\n",
            "eth0/iplink": "mtu 9000\n",
            "eth0/ipneigh": "",
            "eth0/sysctl.conf": "",
            "eth0/ipv4rule": "",
        },
    ),
    "other words for yes": Case(
        ADDRESS,
        {
            **BRIDGED,
            "vmbr0/options": BRIDGE + "ONBOOT=on\nCONFIG_IPV4=true\n",
            "vmbr0/brctl": "stp AUTO off\nsetfd AUTO 0\n",
        },
    ),
    "of several addresses the one of the same network gives way": Case(
        ADDRESS.replace("251", "77"),
        {
            **BRIDGED,
            "vmbr0/ipv4address": "192.168.1.5/24\n10.0.0.251/24\n",
            "vmbr0/brctl": "stp AUTO off\nsetfd AUTO 0\n",
        },
        {"vmbr0/ipv4address": "192.168.1.5/24\n10.0.0.77/24 broadcast +\n"},
    ),
    "of several addresses in other networks none gives way": Case(
        ADDRESS,
        {
            **BRIDGED,
            "vmbr0/ipv4address": "192.168.1.5/24\n172.16.0.5/24\n",
            "vmbr0/brctl": "stp AUTO off\nsetfd AUTO 0\n",
        },
        {"vmbr0/ipv4address": "10.0.0.251/24 broadcast +\n192.168.1.5/24\n172.16.0.5/24\n"},
    ),
    "the last of two options counts": Case(
        ADDRESS,
        {
            **FRESH,
            "eth0/options": "BOOTPROTO=static\nTYPE=eth\nBOOTPROTO=dhcp\n",
            "eth0/ipv4address": "192.168.1.77/24\n",
        },
        # What etcnet did not read does not come to life.
        {
            "eth0/options": "BOOTPROTO=static\nTYPE=eth\nBOOTPROTO=static\n",
            "vmbr0/ipv4address": "10.0.0.251/24 broadcast +\n# 192.168.1.77/24\n",
        },
    ),
    "IPv6 by a lease beside the described address": Case(
        ADDRESS,
        {**FRESH, "eth0/options": "BOOTPROTO=dhcp6\nTYPE=eth\nCONFIG_IPV6=yes\n"},
        {
            "eth0/options": "BOOTPROTO=static\nTYPE=eth\n",
            "vmbr0/options": "CONFIG_IPV6=yes\nBOOTPROTO=dhcp6\nCONFIG_WIRELESS=no\nCONFIG_IPV4=yes\nHOST='eth0'\nONBOOT=yes\nTYPE=bri\n",
        },
    ),
    "a way out without a router gets one": Case(
        ADDRESS,
        {**BRIDGED, "vmbr0/ipv4route": "default dev vmbr0\n"},
        {"vmbr0/ipv4route": "default via 10.0.0.1\n"},
    ),
    "another router for a way with more words": Case(
        ADDRESS,
        {**BRIDGED, "vmbr0/ipv4route": "0.0.0.0/0 via 10.0.0.254 onlink\n"},
        {"vmbr0/ipv4route": "0.0.0.0/0 via 10.0.0.1 onlink\n"},
    ),
    "ports of a bridge for which none are described": Case(
        ADDRESS + '[[node.bridge]]\nname = "vmbr1"\naddress = "10.9.0.1/24"\n',
        {
            **BRIDGED,
            "vmbr0/brctl": "stp AUTO off\nsetfd AUTO 0\n",
            "vmbr1/brctl": "stp AUTO off\nsetfd AUTO 0\n",
            "vmbr1/options": "TYPE=bri\nHOST='eth5 eth6'\n",
            "vmbr1/ipv4address": "10.9.0.1/24\n",
        },
    ),
    "a remark behind the ports": Case(
        ADDRESS + 'ports = ["eth1"]\n',
        {**BRIDGED, "eth1/options": ETH, "vmbr0/options": BRIDGE.replace("'eth0'", "eth0 # uplink")},
        {"vmbr0/options": BRIDGE.replace("eth0", "eth0 eth1")},
    ),
    "routes of a port that has no address are dead, and stay so": Case(
        ADDRESS,
        {**BRIDGED, "eth0/ipv4route": "default via 10.0.0.254\n", "vmbr0/brctl": "stp AUTO off\nsetfd AUTO 0\n"},
    ),
    "from the bridge back to the NIC": Case(
        ADDRESS + 'address_on = "nic"\n[[node.bridge]]\nname = "vmbr0"\naddress = "192.168.22.254/24"\n',
        {**BRIDGED, "vmbr0/ipv4route": "default via 10.0.0.1\n10.9.0.0/16 via 10.0.0.2\n", "vmbr0/resolv.conf": DNS},
        {
            "vmbr0/options": BRIDGE.replace("eth0", ""),
            "eth0/ipv4address": "10.0.0.251/24 broadcast +\n",
            "eth0/ipv4route": "default via 10.0.0.1\n10.9.0.0/16 via 10.0.0.2\n",
            "eth0/resolv.conf": DNS,
            "vmbr0/ipv4address": "192.168.22.254/24 broadcast +\n",
            "vmbr0/ipv4route": "",
            "vmbr0/resolv.conf": "",
        },
    ),
}


@functools.cache
def script(own: str, network: str) -> tuple[str, str]:
    """The runtime, and what a script knows of its network."""
    if "nic =" not in own:
        own = own.replace("\n", '\nnic = "eth0"\n', 1)
    with tempfile.TemporaryDirectory() as folder:
        rendered = workstation.rendered(workstation.view_of(ONE.format(network=network) + own, Path(folder)))[0]
    parts = re.findall(
        r"^network_interfaces=[^\n]*\n|^network_state='[^']*'\n|^network_file\(\) \{.*?\n\}\n",
        rendered.text,
        re.M | re.S,
    )
    return rendered.runtime.text, "".join(parts)


def new_network(case: Case, place: Path, mode: str, awk: str) -> list[str]:
    """What new_network prints of the files in PLACE."""
    runtime, own = script(case.own, case.network)
    program = f'awk() {{ command {awk}{" awk" if awk == "busybox" else ""} "$@"; }}\n'
    shell = f"{runtime.replace('/etc/net/ifaces', str(place))}\n{program}{own}network_lacks='{case.lacks}'\nnew_network {mode}\n"
    done = subprocess.run(["sh", "-s"], input=shell, capture_output=True, text=True, check=False)
    assert done.stderr == "", done.stderr
    return done.stdout.splitlines()


def laid(files: dict[str, str], place: Path) -> None:
    for name, text in files.items():
        (place / name).parent.mkdir(exist_ok=True)
        (place / name).write_text(text)


def texts(lines: list[str], now: dict[str, str]) -> dict[str, str]:
    """The files that lines FILE:LINE make; those that are so NOW, and no others, are said to be as it is."""
    found: dict[str, str] = {}
    same = set()
    for line in lines:
        name, colon, text = line.partition(":")
        if colon:
            found[name] = f"{found.get(name, '')}{text}\n"
        else:
            same.add(name)
    assert same == {f"{name} as it is" for name, text in found.items() if now.get(name) == text}
    return found


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize("name", CASES)
def test_what_becomes_of_the_files(name: str, awk: str, tmp_path: Path) -> None:
    case = CASES[name]
    laid(case.files, tmp_path)
    made = texts(new_network(case, tmp_path, "whole", awk), case.files)
    if not case.new:
        assert made == case.files
        return
    assert {path: made.get(path, "") for path in case.new} == case.new
    for path in case.files.keys() - made.keys():
        (tmp_path / path).unlink()
    laid(made, tmp_path)
    assert texts(new_network(case, tmp_path, "whole", awk), made) == made, "a second run would change it"
