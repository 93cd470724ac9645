"""Tests how a node script handles the initial states in which the wiki's commands fail or do damage.

The IDs refer to the list "Wiki versus reality" in the facts. Each case checks the end state, and that a second run
changes nothing.
"""

from __future__ import annotations

import re
from typing import Any

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.conftest import Make
from scripts.support import Run

pytestmark = pytest.mark.sandbox

HELD = ["pve-cluster", "pveproxy"]
IFACES = "/etc/net/ifaces"
ALONE = {system: support.ONE.format(target=system) for system in support.TEXTS}


def apply_step(box: Sandbox, step: str, **more: Any) -> Run:
    """Applies one step, and asserts that check predicted whether it changes anything and that a second apply does
    not.
    """
    promised = support.run(box, "check", "--only", step).changes
    run = support.apply(box, "--only", step, **more).expect(0)
    assert run.failures == []
    assert (run.changes > 0) == (promised > 0), run
    before = support.take_snapshot(box, skip=[support.LOG])
    box.forget_calls()
    again = support.apply(box, "--only", step).expect(0)
    assert again.changes == 0, again
    assert support.diff_snapshots(before, support.take_snapshot(box, skip=[support.LOG])) == []
    assert support.list_unit_changes(box) == []
    support.run(box, "check", "--only", step).expect(0)
    support.run(box, "verify", "--only", step).expect(0)
    return run


def assert_refused(box: Sandbox, step: str, *reasons: str, status: int = 78) -> Run:
    """Applies one step and asserts that it is refused for these reasons, without any change."""
    before = support.take_snapshot(box, skip=[support.LOG])
    box.forget_calls()
    run = support.apply(box, "--only", step).expect(status)
    assert len(run.failures) == len(reasons), run
    for reason, failure in zip(reasons, run.failures, strict=True):
        assert reason in failure
    assert all(point.yaml.get("help") for point in run.tap.failures())
    assert support.diff_snapshots(before, support.take_snapshot(box, skip=[support.LOG])) == []
    assert support.list_unit_changes(box) == []
    return run


# Hosts: H1, H2 --------------------------------------------------------------------------------------------------

MANAGED_HOSTS = "10.0.0.251 pve1.localdomain pve1\n10.0.0.252 pve2.localdomain pve2\n"
BLOCK = f"# BEGIN pvegen mypve: names\n{MANAGED_HOSTS}# END pvegen mypve: names\n"
LOOPBACK = "127.0.0.1 localhost.localdomain localhost\n"

HOSTS: dict[str, tuple[str, str]] = {
    "own name on 127.0.1.1": (f"{LOOPBACK}127.0.1.1 pve1.localdomain pve1\n", LOOPBACK + BLOCK),
    "own address has another name": (
        f"{LOOPBACK}10.0.0.251 old.name old\n",
        f"{LOOPBACK}{BLOCK}10.0.0.251 old.name old\n",
    ),
}
"""tests/shell/node/test_hosts_text.py has more."""


@pytest.mark.core("own name on 127.0.1.1")
@pytest.mark.trap("H1", "H2")
@pytest.mark.parametrize("name", HOSTS)
def test_conflicting_hosts_entries_are_corrected_and_all_nodes_resolve(make: Make, name: str) -> None:
    before, after = HOSTS[name]
    box = make(held=HELD)
    box.put("/etc/hosts", before, 0o640)
    apply_step(box, "names")
    assert box.read("/etc/hosts") == after
    assert box.tree("/etc/hosts")["/etc/hosts"].mode == 0o640
    for node, address in (("pve1", "10.0.0.251"), ("pve2", "10.0.0.252")):
        assert {line.split()[0] for line in box.run(["getent", "ahosts", node]).stdout.splitlines()} == {address}
        assert box.run(["getent", "hosts", address]).stdout.split()[1:] == [f"{node}.localdomain", node]


@pytest.mark.trap("H1")
def test_a_hosts_block_without_its_end_marker_is_refused(make: Make) -> None:
    box = make(held=HELD)
    box.put("/etc/hosts", LOOPBACK + BLOCK.replace("# END pvegen mypve: names\n", "10.0.0.8 store\n"))
    assert_refused(box, "names", "cannot generate the new content of /etc/hosts")


@pytest.mark.trap("H2")
def test_names_that_the_resolver_answers_differently_are_reported(make: Make) -> None:
    """H2: forward and reverse lookups are verified by the resolver's answers, not by the written file."""
    box = make(held=HELD)
    box.put("/etc/nsswitch.conf", "hosts: myhostname\n")
    run = support.apply(box, "--only", "names", timeout=120)
    assert (
        run.status == 1
        and "pve1 does not resolve to 10.0.0.251, or the reverse lookup gives another name" in run.failures[0]
    ), run
    assert "/etc/nsswitch.conf" in run.tap.failures()[0].yaml["help"]


# Time: T1, V3 ---------------------------------------------------------------------------------------------------

CLOCKS = {
    "plain": ("UTC=true\nZONE=Asia/Omsk\n", "UTC=true\nZONE=Europe/Moscow\n"),
    "others in quotes": ('X="a b"\nZONE="UTC"\nY=\'c\'\n', "X=\"a b\"\nZONE=Europe/Moscow\nY='c'\n"),
    "twice": ("ZONE=UTC\nZONE=Asia/Omsk\n", "ZONE=Europe/Moscow\n"),
    "in a comment": ("#ZONE=UTC\nUTC=true", "#ZONE=UTC\nUTC=true\nZONE=Europe/Moscow\n"),
}


@pytest.mark.core("plain")
@pytest.mark.trap("T1")
@pytest.mark.parametrize("name", CLOCKS)
def test_only_the_zone_changes_in_sysconfig_clock(make: Make, name: str) -> None:
    before, after = CLOCKS[name]
    box = make(held=HELD)
    box.put("/etc/sysconfig/clock", before)
    apply_step(box, "time")
    assert box.read("/etc/sysconfig/clock") == after
    assert box.read("/etc/timezone") == "Europe/Moscow\n"


@pytest.mark.trap("T1")
def test_the_time_zone_is_set_without_creating_sysconfig_clock(make: Make) -> None:
    """The wiki's `. /etc/sysconfig/clock` ends a POSIX shell, or leaves an empty zone and a link to a directory."""
    box = make(held=HELD)
    box.remove("/etc/sysconfig/clock")
    apply_step(box, "time")
    assert not box.exists("/etc/sysconfig/clock")
    assert box.read("/etc/timezone") == "Europe/Moscow\n"


@pytest.mark.trap("T1")
@pytest.mark.parametrize(
    ("system", "made"),
    [
        ("alt-p8", "ln -s /usr/share/zoneinfo/ /etc/localtime"),
        ("alt-p8", "true"),
        ("alt-p11", "cp /usr/share/zoneinfo/Europe/Moscow /etc/localtime"),
    ],
)
def test_localtime_becomes_a_link_to_the_described_zone(make: Make, system: str, made: str) -> None:
    box = make(support.TEXTS[system], held=HELD)
    box.run(f"rm -f /etc/localtime; {made}").check()
    apply_step(box, "time")
    assert box.run(["readlink", "-f", "/etc/localtime"]).stdout == "/usr/share/zoneinfo/Europe/Moscow\n"


def write_unit(box: Sandbox, name: str, *, start: bool = False, enable: bool = False, **keys: str) -> None:
    """Writes a unit file like a packaged one, with the given keys."""
    text = [f"[Unit]\nDescription={name}\n[Service]\nType=simple", *(f"{k}={v}" for k, v in keys.items())]
    box.put(
        f"/usr/lib/systemd/system/{name}.service", "\n".join([*text, "[Install]", "WantedBy=multi-user.target", ""])
    )
    if enable:
        box.run(["systemctl", "enable", name]).check()
    if start:
        box.run(["systemctl", "start", name]).check()


def get_unit_state(box: Sandbox, name: str) -> tuple[str, str]:
    """Returns the output of `systemctl is-enabled` and `systemctl is-active` for a unit."""
    words = [box.run(["systemctl", verb, name]).stdout.strip() for verb in ("is-enabled", "is-active")]
    return words[0], words[1]


@pytest.mark.core("running0")
@pytest.mark.trap("V3")
@pytest.mark.parametrize(
    ("running", "enabled", "stays"),
    [
        (["ntpd", "chronyd"], ["ntpd", "chronyd"], "ntpd"),
        (["systemd-timesyncd"], [], "systemd-timesyncd"),
    ],
)
def test_only_one_of_several_time_services_stays_enabled(
    make: Make, running: list[str], enabled: list[str], stays: str
) -> None:
    """V3: the one that stays is one that was running."""
    box = make(held=HELD)
    for name in ("chronyd", "systemd-timesyncd"):
        write_unit(box, name)
    box.run(f"for u in {' '.join(enabled)}; do systemctl enable $u; done 2>&1").check()
    box.run(f"for u in {' '.join(running)}; do systemctl start $u; done").check()
    apply_step(box, "time")
    for name in ("ntpd", "chronyd", "systemd-timesyncd"):
        on = get_unit_state(box, name)
        assert (on == ("enabled", "active")) if name == stays else (on[0] != "enabled" and on[1] == "inactive"), name


@pytest.mark.trap("V3")
def test_a_unit_alias_does_not_count_as_a_second_time_service(make: Make) -> None:
    box = make(ALONE["alt-p11"], held=HELD)
    run = apply_step(box, "time")
    assert run.changes == 0 and get_unit_state(box, "chronyd") == ("enabled", "active")


def test_a_node_without_a_time_service_is_refused(make: Make) -> None:
    box = make(held=HELD)
    box.run("rm /usr/lib/systemd/system/ntpd.service").check()
    assert_refused(box, "time", "no time service is available")


# Bridge on etcnet: N1-N10 ---------------------------------------------------------------------------------------

OPTIONS = "BOOTPROTO=static\nCONFIG_WIRELESS=no\nCONFIG_IPV4=yes\nONBOOT=yes\nTYPE=eth\n"
BRIDGE_OPTIONS = "BOOTPROTO=static\nCONFIG_WIRELESS=no\nCONFIG_IPV4=yes\nHOST='eth0'\nONBOOT=yes\nTYPE=bri\n"


def assert_bridge_as_described(box: Sandbox, port: str = "eth0", *, ours: bool = True) -> None:
    """Asserts that files and running network are as described: only the bridge has the address; the gateway
    responds.

    ours: whether the script created the bridge or gave it its first port. Otherwise the bridge keeps its own
    settings.
    """
    options = box.read(f"{IFACES}/vmbr0/options").replace("'", "").split()
    assert {f"HOST={port}", "TYPE=bri"} < set(options)
    if ours:
        assert {"stp AUTO off", "setfd AUTO 0"} == set(box.read(f"{IFACES}/vmbr0/brctl").splitlines())
        assert box.read("/sys/class/net/vmbr0/bridge/forward_delay") == "0\n"
    assert "10.0.0.251/24" in box.read(f"{IFACES}/vmbr0/ipv4address").split()
    assert "default via 10.0.0.1" in box.read(f"{IFACES}/vmbr0/ipv4route")
    port_options = {line for line in box.read(f"{IFACES}/{port}/options").splitlines() if not line.endswith("=no")}
    assert port_options <= set(OPTIONS.splitlines())
    assert not any(box.exists(f"{IFACES}/{port}/{name}") for name in ("ipv4address", "ipv4route", "ipv6address"))
    assert is_bridge_running(box, port)
    assert box.run("ping -c 1 -w 10 10.0.0.1").status == 0
    box.reboot()
    assert is_bridge_running(box, port), "not so after a reboot"


def is_bridge_running(box: Sandbox, port: str) -> bool:
    addresses = box.run(["ip", "-o", "-4", "addr", "show", "scope", "global"]).stdout.split("\n")
    return (
        [line.split()[1:4] for line in addresses if line] == [["vmbr0", "inet", "10.0.0.251/24"]]
        and box.run("ip -4 route show default").stdout.strip() == "default via 10.0.0.1 dev vmbr0"
        and box.exists(f"/sys/class/net/vmbr0/brif/{port}")
    )


def write_etcnet_files(box: Sandbox, name: str, **files: str) -> None:
    """Writes files into an interface's directory. Two underscores in a key represent a dot."""
    for key, text in files.items():
        box.put(f"{IFACES}/{name}/{key.replace('__', '.')}", text)


ISO = BRIDGE_OPTIONS + "DISABLED=no\n"
INITIAL_STATES: dict[str, tuple[str, dict[str, dict[str, str]]]] = {
    "N1 an empty vmbr0": (f"mkdir {IFACES}/vmbr0", {}),
    "N1 a vmbr0 of the installer that runs": (
        f"rm {IFACES}/eth0/ipv4* {IFACES}/eth0/resolv.conf",
        {
            "vmbr0": {
                "options": ISO,
                "ipv4address": "10.0.0.251/24\n",
                "ipv4route": "default via 10.0.0.1\n",
                "resolv__conf": "nameserver 10.0.0.1\n",
            }
        },
    ),
    "N1 a vmbr0 with its address in another format": (
        f"rm {IFACES}/eth0/ipv4*",
        {
            "vmbr0": {
                "options": ISO,
                "ipv4address": "# mine\n10.0.0.251/24 brd 10.0.0.255 label vmbr0:1\n",
                "ipv4route": "add default via 10.0.0.1 dev vmbr0\n",
            }
        },
    ),
    "N2 stray files of the port": (
        "true",
        {
            "eth0": {
                "__hidden": "x\n",
                "ethtool": "-K AUTO tso off\n",
                "ifup-post": "#!/bin/sh\n:\n",
                "fw/options": "x\n",
            }
        },
    ),
    "N4 dhcp on the port": (
        f"rm {IFACES}/eth0/ipv4*",
        {"eth0": {"options": "BOOTPROTO=dhcp\nTYPE=eth\nONBOOT=yes\n"}},
    ),
    "N5 a port that others manage": (
        "true",
        {"eth0": {"options": "BOOTPROTO=static\nTYPE=eth\nNM_CONTROLLED=yes\nDISABLED=yes\nSYSTEMD_CONTROLLED=yes\n"}},
    ),
    "N6 the wiki, stopped after mv": (f"mkdir {IFACES}/vmbr0; mv {IFACES}/eth0/* {IFACES}/vmbr0/", {}),
    "N9 no brctl file": (
        f"rm {IFACES}/eth0/ipv4*",
        {
            "vmbr0": {
                "options": BRIDGE_OPTIONS,
                "ipv4address": "10.0.0.251/24 broadcast +\n",
                "ipv4route": "default via 10.0.0.1\n",
            }
        },
    ),
}


BOOTED = {"N1 a vmbr0 of the installer that runs", "N4 dhcp on the port"}


@pytest.mark.core("N1 an empty vmbr0")
@pytest.mark.core("N1 a vmbr0 of the installer")
@pytest.mark.trap("N1", "N2", "N4", "N5", "N6", "N9", "N10")
@pytest.mark.parametrize("name", INITIAL_STATES)
def test_the_etcnet_bridge_is_configured_from_each_initial_state(make: Make, name: str) -> None:
    """The initial files are either just written, or activated by a reboot if they produce a network."""
    command, files = INITIAL_STATES[name]
    box = make(ALONE["alt-p8"], held=HELD)
    box.run(command).check()
    for interface, contents in files.items():
        write_etcnet_files(box, interface, **contents)
    if name in BOOTED:
        box.reboot()
    apply_step(box, "bridge")
    for kept in files.get("eth0", {}):
        path = kept.replace("__", ".")
        assert path == "options" or box.exists(f"{IFACES}/eth0/{path}"), kept
        assert path == "options" or not box.exists(f"{IFACES}/vmbr0/{path}"), kept
    assert_bridge_as_described(box, ours=name != "N1 a vmbr0 of the installer that runs")


@pytest.mark.weekly
@pytest.mark.trap("N6")
def test_apply_fixes_an_address_that_is_on_both_the_port_and_the_bridge(make: Make) -> None:
    """After `ifup vmbr0` while eth0 has the address, both have it, there are two default routes, and no host
    responds.
    """
    box = make(ALONE["alt-p8"], held=HELD)
    write_etcnet_files(
        box, "vmbr0", options=BRIDGE_OPTIONS, ipv4address="10.0.0.251/24\n", ipv4route="default via 10.0.0.1\n"
    )
    box.run("ifup vmbr0")
    assert box.run("ip -4 route show default").stdout.count("default") == 2
    apply_step(box, "bridge")
    assert_bridge_as_described(box, ours=False)


@pytest.mark.weekly
@pytest.mark.trap("N7")
def test_the_bridge_works_on_a_nic_whose_type_etcnet_cannot_guess(make: Make) -> None:
    """N7: etcnet guesses TYPE from eth0 and bond0, not from enp1s0."""
    box = make(
        support.replace_each(ALONE["alt-p8"], ('nic = "eth0"', 'nic = "enp1s0"')),
        nics={"enp1s0": ["10.0.0.251/24"]},
        held=HELD,
    )
    apply_step(box, "bridge")
    assert_bridge_as_described(box, "enp1s0")


@pytest.mark.weekly
@pytest.mark.trap("N3")
def test_a_bridge_that_moves_to_a_nic_of_another_network_is_refused(make: Make) -> None:
    """N3: running the wiki's commands again with another NIC overwrites the bridge's address."""
    nics = {"eth0": ["10.0.0.251/24"], "eth1": ["10.0.9.5/24"]}
    box = make(ALONE["alt-p8"], nics=nics, held=HELD)
    apply_step(box, "bridge")
    moved = support.replace_each(ALONE["alt-p8"], ('nic = "eth0"', 'nic = "eth1"'))
    box.put(support.PLACE, support.build(moved)["pve1"])
    assert_refused(
        box,
        "bridge",
        "the change would bridge two separate networks; these interfaces have their own configuration: eth1: 10.0.9.5/24",
    )
    assert box.read(f"{IFACES}/vmbr0/ipv4address") == "10.0.0.251/24 broadcast +\n"


@pytest.mark.core
@pytest.mark.trap("N3")
def test_an_address_added_to_the_port_later_is_moved_to_the_bridge(make: Make) -> None:
    """N3: `mv` would overwrite the bridge's own address with it."""
    box = make(ALONE["alt-p8"], held=HELD)
    apply_step(box, "bridge")
    write_etcnet_files(box, "eth0", ipv4address="10.0.9.5/24\n")
    apply_step(box, "bridge")
    assert box.read(f"{IFACES}/vmbr0/ipv4address") == "10.0.0.251/24 broadcast +\n10.0.9.5/24\n"


@pytest.mark.weekly
def test_a_second_default_route_is_refused_unless_it_has_a_higher_metric(make: Make) -> None:
    box = make(ALONE["alt-p8"], nics={"eth0": ["10.0.0.251/24"], "eth1": ["10.0.9.5/24"]}, held=HELD)
    write_etcnet_files(box, "eth1", ipv4route="default via 10.0.9.1 metric 5\n")
    box.run("ip route append default via 10.0.9.1 dev eth1").check()
    assert_refused(
        box,
        "bridge",
        "an interface that is not in the description already has a described address, default route or VLAN",
    )
    box.run("ip route del default via 10.0.9.1 dev eth1").check()
    apply_step(box, "bridge")
    assert "default via 10.0.9.1 dev eth1 metric 5" in box.run("ip route show default").stdout


@pytest.mark.core
@pytest.mark.trap("B12")
@pytest.mark.parametrize("system", support.TEXTS)
def test_a_bridge_with_guests_is_not_taken_down(make: Make, system: str) -> None:
    box = make(ALONE[system], held=HELD)
    box.run("[ -d /sys/class/net/vmbr0 ] || { ip link add vmbr0 type bridge && ip link set vmbr0 up; }").check()
    box.run("ip link add tap100i0 type veth peer name guest && ip link set tap100i0 master vmbr0").check()
    if system == "alt-p11":
        box.run("ip addr add 10.0.0.250/24 dev vmbr0 && ip addr del 10.0.0.251/24 dev vmbr0").check()
    # A bridge without an uplink may also be the guests' internal network.
    mixed = [] if system == "alt-p11" else ["would bridge two separate networks"]
    assert_refused(box, "bridge", *mixed, "the network change would disconnect guests: tap100i0 on vmbr0")


@pytest.mark.weekly
def test_the_dns_servers_of_the_port_and_the_bridge_are_merged(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    write_etcnet_files(box, "vmbr0", resolv__conf="nameserver 10.0.0.9\n")
    apply_step(box, "bridge")
    assert re.findall("nameserver (.*)", box.read(f"{IFACES}/vmbr0/resolv.conf")) == ["10.0.0.1", "10.0.0.9"]


# The mirror: I1, I2 ---------------------------------------------------------------------------------------------

MIRROR = """iface eth0 inet manual

auto vmbr0
iface vmbr0 inet static
\taddress 10.0.0.251
\tnetmask 255.255.255.0
\tgateway 10.0.0.1
\tbridge_ports eth0
\tbridge_stp off
\tbridge_fd 0
"""
LO = "auto lo\niface lo inet loopback\n"
WIKI_STANZA = (
    "\nauto vmbr0\n\tiface vmbr0 inet static\n\taddress 10.0.0.254\n\tnetmask 255.255.255.0\n\tgateway 10.0.0.1\n"
    "\tbridge_ports eth0\n\tbridge_stp off\n\tbridge_fd 0\n"
)


@pytest.mark.core("None")
@pytest.mark.trap("I1", "I2")
@pytest.mark.parametrize("before", [None, LO + WIKI_STANZA * 3, f"# mine\n{LO}"])
def test_the_interfaces_mirror_has_exactly_one_bridge_stanza(make: Make, before: str | None) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    packages = box.read("/var/lib/standin/packages").replace("pve-common 4.0.83-alt1", "pve-common 4.0.62-alt1")
    box.put("/var/lib/standin/packages", packages)
    if before is not None:
        box.put("/etc/network/interfaces", before)
    apply_step(box, "mirror")
    assert box.read("/etc/network/interfaces") == f"{LO}\n{MIRROR}"


@pytest.mark.trap("I1")
def test_no_interfaces_mirror_is_written_if_pve_does_not_read_it(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    assert apply_step(box, "mirror").changes == 0
    assert not box.exists("/etc/network/interfaces")


# Bridge in /etc/network/interfaces, on p11 -----------------------------------------------------------------------

INTERFACES = "/etc/network/interfaces"
STANZA = (
    "\nauto vmbr0\niface vmbr0 inet static\n\taddress 10.0.0.251/24\n\tgateway 10.0.0.1\n"
    "\tbridge-ports eth0\n\tbridge-stp off\n\tbridge-fd 0\n"
)
INSTALLED = f"{LO}\niface eth0 inet manual\n{STANZA}# office\n\nsource /etc/network/interfaces.d/*\n"
CASES: dict[str, tuple[str, str]] = {
    "as installed, with another address": (INSTALLED.replace(".251", ".250"), INSTALLED),
    "written by the wiki": (LO + WIKI_STANZA, LO + WIKI_STANZA.replace(".254\n\tnetmask 255.255.255.0", ".251/24")),
}


@pytest.mark.weekly
@pytest.mark.trap("I1")
@pytest.mark.parametrize("name", CASES)
def test_existing_interface_stanzas_are_edited_in_place(make: Make, name: str) -> None:
    """tests/shell/network/test_interfaces_text.py has more cases."""
    before, after = CASES[name]
    box = make(ALONE["alt-p11"], held=HELD)
    box.put(INTERFACES, before)
    apply_step(box, "bridge")
    assert box.read(INTERFACES) == after
    assert box.run("ping -c 1 -w 10 10.0.0.1").status == 0


@pytest.mark.trap("I1")
def test_an_interface_that_another_file_configures_is_refused(make: Make) -> None:
    box = make(support.replace_each(ALONE["alt-p11"], ('nic = "eth0"', 'nic = "eth0"\nmtu = 1400')), held=HELD)
    box.put("/etc/network/interfaces.d/mine", "auto vmbr0\niface vmbr0 inet manual\n")
    box.run("echo 'source /etc/network/interfaces.d/*' >>/etc/network/interfaces").check()
    assert_refused(
        box,
        "bridge",
        "another file configures the same interface: /etc/network/interfaces.d/mine:iface vmbr0 inet manual",
    )


# ssh: S1-S8 -------------------------------------------------------------------------------------------------------

SSHD_CONFIG, SSH_CONFIG = "/etc/openssh/sshd_config", "/etc/openssh/ssh_config"
SSHD = {
    "S1 no AcceptEnv": "Port 22\n",
    "S2 a last line without an end": "Port 22\nAcceptEnv LANG",
    "S1 empty": "",
    "S3 AcceptEnv in a Match block": "Port 22\nMatch User nobody\n    AcceptEnv LANG\n    X11Forwarding no\n",
    "S4 other case, indented": "port 22\n  acceptenv LANG\n\tACCEPTENV LC_ALL\n",
    "S5 done by the wiki before": "Port 22\nAcceptEnv LANG\nAcceptEnv LC_PVE_TICKET\n\n",
}


@pytest.mark.core("S1 no AcceptEnv")
@pytest.mark.core("S5")
@pytest.mark.trap("S1", "S2", "S3", "S4", "S5")
@pytest.mark.parametrize("name", SSHD)
def test_sshd_accepts_the_ticket_variable_and_keeps_its_existing_configuration(make: Make, name: str) -> None:
    before = SSHD[name]
    box = make(held=HELD)
    box.put(SSHD_CONFIG, before)
    apply_step(box, "ssh")
    after = box.read(SSHD_CONFIG)
    assert after.startswith("# BEGIN ") and after.count("AcceptEnv LC_PVE_TICKET") == 1 + ("S5" in name)
    assert after.partition("# END ")[2].partition("\n")[2].rstrip("\n") == before.rstrip("\n")
    for who in ("user=root,host=pve2,addr=10.0.0.252", "user=root,host=x,addr=192.0.2.9"):
        shown = box.run(["sshd", "-T", "-C", who]).check().stdout.split()
        assert "LC_PVE_TICKET" in shown
    assert box.tree(SSHD_CONFIG)[SSHD_CONFIG].mode == 0o600
    assert get_unit_state(box, "sshd")[1] == "active"


@pytest.mark.core
@pytest.mark.trap("S7")
def test_an_invalid_sshd_config_is_refused_without_a_restart(make: Make) -> None:
    """S7: nothing is written or restarted, because sshd would not start again."""
    box = make(held=HELD)
    box.put(SSHD_CONFIG, "NoSuchOption yes\n")
    before = support.take_snapshot(box, skip=[support.LOG, support.STATE])
    box.forget_calls()
    run = support.apply(box, "--only", "ssh")
    assert run.status in (1, 78) and len(run.failures) == 1, run
    assert "the sshd configuration is invalid" in run.failures[0] and run.tap.failures()[0].yaml["help"]
    assert support.diff_snapshots(before, support.take_snapshot(box, skip=[support.LOG, support.STATE])) == []
    assert support.list_unit_changes(box) == []
    assert get_unit_state(box, "sshd")[1] == "active"


@pytest.mark.trap("S6")
def test_a_missing_sshd_config_is_refused(make: Make) -> None:
    """S6: some systems keep the file elsewhere. The wiki's sed prints an error, and its commands continue."""
    box = make(held=HELD)
    box.remove(SSHD_CONFIG)
    assert_refused(box, "ssh", "the sshd configuration is invalid")
    assert not box.exists(SSHD_CONFIG)


SSH = {
    "SendEnv in the last Host block": "Host *\n    SendEnv LANG\nHost old\n    SendEnv LC_ALL\n",
    "no line end": "Host *\n    SendEnv LANG",
}


@pytest.mark.trap("S3")
@pytest.mark.parametrize("name", SSH)
def test_ssh_sends_the_ticket_variable_to_every_host(make: Make, name: str) -> None:
    """S3: the wiki's sed adds the line to the last Host block, where it applies to that host only."""
    box = make(held=HELD)
    box.put(SSH_CONFIG, SSH[name])
    apply_step(box, "ssh")
    for host in ("10.0.0.252", "pve2", "old", "anything"):
        assert "sendenv LC_PVE_TICKET\n" in box.run(["ssh", "-G", f"root@{host}"]).check().stdout.lower().replace(
            "lc_pve_ticket", "LC_PVE_TICKET"
        )


@pytest.mark.core("yes")
@pytest.mark.trap("S8")
@pytest.mark.parametrize("before", ["PermitRootLogin without-password\n", "PermitRootLogin yes\n"])
def test_apply_preserves_the_effective_root_login_policy(make: Make, before: str) -> None:
    """S8: pvecm sets PermitRootLogin to yes, but the previous value remains in effect."""
    box = make()
    box.put(SSHD_CONFIG, f"Port 22\n{before}")
    policy = "sshd -T | grep -i permitrootlogin | sed s/without-password/prohibit-password/"
    was = box.run(policy).stdout
    support.apply(box).expect(0)
    assert box.run(policy).stdout == was
    support.check(box).expect(0)
    support.verify(box).expect(0)


# rrdcached: R1, R2 ------------------------------------------------------------------------------------------------

TEMPLATES = [f"/usr/share/doc/{package}/rrdcached.sysconfig" for package in ("pve-cluster", "pve-manager")]


@pytest.mark.core
@pytest.mark.trap("R1", "R2")
def test_the_rrdcached_template_is_also_found_in_the_pve_manager_directory(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    text = box.read(TEMPLATES[0])
    for path in TEMPLATES:
        box.remove(path)
    box.put(TEMPLATES[1], text)
    box.run("systemctl start rrdcached").check()
    box.forget_calls()
    run = support.apply(box, "--only", "rrdcached").expect(0)
    assert box.read("/etc/sysconfig/rrdcached") == text
    assert ["systemctl", "restart", "rrdcached"] in support.list_unit_changes(box), run
    names = [path for path in box.tree("/var/lib/rrdcached") if path.count("/") == 4]
    assert names == ["/var/lib/rrdcached/db", "/var/lib/rrdcached/journal"]
    box.forget_calls()
    assert support.apply(box, "--only", "rrdcached").expect(0).changes == 0
    assert support.list_unit_changes(box) == []


@pytest.mark.trap("R1")
def test_rrdcached_gets_default_options_without_a_template(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    for path in TEMPLATES:
        box.remove(path)
    apply_step(box, "rrdcached")
    assert box.read("/etc/sysconfig/rrdcached") == 'OPTS="-b /var/lib/rrdcached"\n'


# corosync: C1-C3 --------------------------------------------------------------------------------------------------

STUB = "/etc/corosync/corosync.conf"


@pytest.mark.core
@pytest.mark.trap("C1")
def test_the_corosync_stub_is_removed_and_saved(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    apply_step(box, "stub")
    assert not box.exists(STUB) and box.exists(f"{support.STATE}/alone/first{STUB}")


@pytest.mark.trap("C1")
def test_a_corosync_conf_with_real_node_addresses_is_not_removed(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    box.put(STUB, box.read(STUB) + "nodelist {\n  node {\n    ring0_addr: 10.0.0.251\n  }\n}\n")
    assert_refused(box, "stub", f"{STUB} belongs to a cluster that this node is not in")


@pytest.mark.weekly
@pytest.mark.trap("C1")
def test_the_corosync_conf_of_a_member_is_kept(make: Make) -> None:
    """C1: on a member, with pmxcfs up or down, the wiki's rm deletes the file that corosync needs at its next start."""
    box = make()
    support.apply(box).expect(0)
    before = box.read(STUB)
    for pmxcfs in ("up", "down"):
        if pmxcfs == "down":
            box.run("systemctl stop pve-cluster").check()
            assert not box.exists("/etc/pve/corosync.conf")
        for step in ("stub", "create"):
            support.run(box, "check", "--only", step)
            assert box.read(STUB) == before
        support.apply(box).expect(0)
        assert box.read(STUB) == before
    assert "quorate" in box.read("/etc/pve/.members")


@pytest.mark.core
@pytest.mark.trap("C2")
def test_a_stub_that_pmxcfs_has_imported_is_refused_with_reset_instructions(make: Make) -> None:
    """C2: pve-cluster was started before the stub was removed."""
    box = make(held=HELD)
    box.run("printf '10.0.0.251 pve1.localdomain pve1\\n' >>/etc/hosts; systemctl start pve-cluster").check()
    assert box.exists("/etc/pve/corosync.conf")
    run = assert_refused(
        box, "create", "this node belongs to cluster - (members: -), but the script is for pve1 in cluster mypve"
    )
    assert "then reset this node: systemctl stop pve-cluster" in run.tap.failures()[0].yaml["help"]
    support.apply(box).expect(78)


# Services: V1-V6 --------------------------------------------------------------------------------------------------


def prepare_for_services(box: Sandbox) -> None:
    """Applies the steps that pve-cluster needs in order to start."""
    for step in ("names", "stub"):
        support.apply(box, "--only", step).expect(0)


@pytest.mark.core
@pytest.mark.trap("V2")
def test_units_that_this_system_lacks_are_skipped(make: Make) -> None:
    """V2: the wiki's single command enables nothing at all if one unit is missing."""
    box = make(ALONE["alt-p8"])
    box.run("rm /usr/lib/systemd/system/cgmanager.service /usr/lib/systemd/system/ksmtuned.service").check()
    prepare_for_services(box)
    run = apply_step(box, "services")
    for name in ("cgmanager", "ksmtuned"):
        assert run.tap.find(name).directive == "SKIP"
    assert get_unit_state(box, "lxcfs") == ("enabled", "active")


@pytest.mark.core
@pytest.mark.trap("V2")
def test_masked_conditional_static_sysv_and_alias_units_are_handled(make: Make) -> None:
    box = make(ALONE["alt-p8"])
    prepare_for_services(box)
    folder = "/usr/lib/systemd/system"
    box.run(f"systemctl mask cgmanager 2>&1; rm {folder}/lxcfs.service {folder}/ksmtuned.service").check()
    box.put(f"{folder}/lxcfs.service", "[Unit]\nConditionPathExists=/nowhere\n[Install]\nWantedBy=multi-user.target\n")
    box.put(f"{folder}/ksmtuned.service", "[Unit]\nDescription=static\n")
    box.put(
        f"{folder}/rpcbind.service",
        "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=true\n[Install]\nWantedBy=multi-user.target\n",
    )
    box.put(f"{folder}/crond.service", "[Service]\nExecStart=sleep 2\n[Install]\nWantedBy=multi-user.target\n")
    box.run("systemctl stop crond syslogd; rm -f /etc/rc.d/rc*.d/S50syslogd").check()
    run = support.apply(box, "--only", "services").expect(0)
    assert run.failures == []
    find = {point.description.partition(":")[0]: point for point in run.tap.leaves()}
    assert "masked" in find["cgmanager"].reason
    assert "condition" in find["lxcfs"].reason
    assert get_unit_state(box, "ksmtuned") == ("static", "active")
    assert get_unit_state(box, "rpcbind")[0] == "enabled"
    assert get_unit_state(box, "crond") == ("enabled", "active")
    assert get_unit_state(box, "syslogd") == ("enabled", "active"), "a SysV script that was not enabled"
    assert get_unit_state(box, "rpc-statd") == ("enabled", "active"), "nfslock is an alias of it"
    assert support.apply(box, "--only", "services").expect(0).changes == 0


@pytest.mark.core
@pytest.mark.trap("V6")
def test_the_services_that_the_wiki_omits_are_enabled_and_started(make: Make) -> None:
    """V6: parts of the web interface do not work without them."""
    box = make(ALONE["alt-p11"])
    names = ["pve-firewall", "pve-ha-lrm", "pve-ha-crm", "qmeventd", "lxc", "lxc-net", "pvescheduler", "spiceproxy"]
    box.run(f"systemctl disable {' '.join(names)} 2>&1; systemctl stop {' '.join(names)}").check()
    assert {get_unit_state(box, name) for name in names} == {("disabled", "inactive")}
    support.apply(box).expect(0)
    assert {name: get_unit_state(box, name) for name in names} == dict.fromkeys(names, ("enabled", "active"))


def test_a_failing_unit_stops_the_run_only_if_pve_requires_it(make: Make) -> None:
    """The failure of an optional unit is reported at the end."""
    box = make(ALONE["alt-p8"])
    prepare_for_services(box)
    write_unit(box, "ksmtuned", ExecStart="false")
    run = support.apply(box, "--only", "services")
    assert (run.status, run.failures) == (1, ["ksmtuned is not running"]), run
    assert get_unit_state(box, "pve-cluster") == ("enabled", "active")
    write_unit(box, "ksmtuned", ExecStart="true")
    box.run("systemctl stop pve-cluster; systemctl reset-failed").check()
    write_unit(box, "pve-cluster", ExecStart="false")
    run = support.apply(box, "--only", "services")
    assert (run.status, run.failures) == (1, ["pve-cluster is not running"]), run
    assert run.tap.bail is not None and "journalctl" in run.tap.failures()[0].yaml["help"]


def test_a_masked_required_unit_is_refused(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    box.run("systemctl mask pve-cluster 2>&1").check()
    assert_refused(box, "services", "pve-cluster is masked")


@pytest.mark.core
@pytest.mark.trap("V5")
def test_pve_guests_is_enabled_but_not_started(make: Make) -> None:
    """V5: since 5.0-32 the unit refuses a manual start."""
    box = make(ALONE["alt-p11"])
    box.run("systemctl disable pve-guests 2>&1").check()
    support.apply(box).expect(0)
    assert get_unit_state(box, "pve-guests")[0] == "enabled"
    assert not any("pve-guests" in " ".join(w) and "start" in w for w in support.list_unit_changes(box))
    support.check(box).expect(0)


@pytest.mark.core
@pytest.mark.trap("V1", "V4")
def test_corosync_is_not_started_before_there_is_a_cluster(make: Make) -> None:
    """V1, V4: on a standalone node it is not even enabled."""
    box = make(ALONE["alt-p8"])
    support.apply(box).expect(0)
    assert not any("corosync" in words for call in support.list_unit_changes(box) for words in call)
    assert get_unit_state(box, "corosync")[0] == "disabled"
