"""verify names a port of a described bond that has no link. The machine's kernel may lack bonds, so `ip` is mocked."""

from __future__ import annotations

import subprocess

import pytest
from helpers import workstation

from pvegen.shell.runtime import END

# The lines of "ip -o link show" (print_link_flags in iproute2's ip/ipaddress.c).
LINKS = """\
2: eno1: <BROADCAST,MULTICAST,SLAVE,UP,LOWER_UP> mtu 1500 qdisc mq master bond0 state UP mode DEFAULT
3: eno2: <{flags}> mtu 1500 qdisc mq master bond0 state DOWN mode DEFAULT
4: eno3: <NO-CARRIER,BROADCAST,MULTICAST,UP> mtu 1500 qdisc mq master vmbr0 state DOWN mode DEFAULT
5: eno4: <NO-CARRIER,BROADCAST,MULTICAST,SLAVE,UP> mtu 1500 qdisc mq master undescribed state DOWN mode DEFAULT
"""
SETUP = """
line_break='
' phase=want log='' tap='' text='' quiet='' stage='' points=0 points_bad=0 bad=0 network_interfaces='bond0 vmbr0'
within() { shift; "$@"; }
"""


@pytest.fixture(scope="module")
def script() -> str:
    return workstation.render_scripts(
        workstation.load_view(workstation.ROOT / "tests/fixtures/descriptions/bonds_and_vlans_etcnet.toml")
    )[0].text


def check_ports(script: str, command: str, flags: str) -> str:
    shared = script.partition("\nset -u\n")[2].removesuffix(END)
    text = f"{shared}{SETUP}call={command}\nip() {{ cat <<E\n{LINKS.format(flags=flags)}E\n}}\nexpect_bond_ports\n"
    return subprocess.run(["sh"], input=text, capture_output=True, text=True, check=True).stdout


@pytest.mark.not_quick
def test_a_port_without_a_link_fails_verify(script: str) -> None:
    assert "\n    expect_bond_ports" in script
    output = check_ports(script, "verify", "NO-CARRIER,BROADCAST,MULTICAST,SLAVE,UP")
    assert "not ok 1 - a bond port has no link" in output
    assert [line.strip() for line in output.splitlines() if "eno" in line] == ["bond0: eno2"]


def test_ports_with_a_link_pass(script: str) -> None:
    assert (
        check_ports(script, "verify", "BROADCAST,MULTICAST,SLAVE,UP,LOWER_UP")
        == "    ok 1 - every bond port has a link\n"
    )


def test_a_port_without_a_link_does_not_stop_apply(script: str) -> None:
    assert check_ports(script, "apply", "NO-CARRIER,BROADCAST,MULTICAST,SLAVE,UP") == ""
