"""How the probe and `pvegen import` parse `interfaces`, /etc/hosts and corosync.conf, in all syntax variants."""

from __future__ import annotations

import subprocess
from pathlib import Path
from typing import Any

import pytest
from helpers.properties import limit_examples
from hypothesis import given
from hypothesis import strategies as st

from pvegen.probe.corosync import CorosyncConfig, Member, parse_corosync_conf
from pvegen.probe.script import build_probe_script

PROBE = build_probe_script().removesuffix("main\n")


def run_probe_function(folder: Path, call: str) -> list[str]:
    """Runs one function of the probe and returns its output lines."""
    done = subprocess.run(
        ["sh", "-s"], input=f"{PROBE}\n{call}", cwd=folder, capture_output=True, text=True, check=True
    )
    assert done.stderr == ""
    return done.stdout.splitlines()


BLANK = st.sampled_from([" ", "\t", "  \t", "        "])
END = st.sampled_from(["", " ", "\r", "\t\r"])
MASKS = {8: "255.0.0.0", 20: "255.255.240.0", 24: "255.255.255.0", 32: "255.255.255.255"}


@st.composite
def generate_stanza(draw: st.DrawFn, name: str) -> tuple[list[str], set[str]]:
    """Returns the lines of an interface stanza, and the expected facts about its addresses and routes."""
    lines, facts = [f"iface {name} inet static"], set()
    for number in draw(st.lists(st.integers(1, 250), max_size=3, unique=True)):
        length = draw(st.sampled_from(sorted(MASKS)))
        address, dev = f"10.0.{number}.5", draw(st.sampled_from(["", f" dev {name}", " dev $IFACE || true"]))
        how = draw(st.sampled_from(["slash", "mask", "command", "route", "other"]))
        if how == "slash":
            lines.append(f"address {address}/{length}")
        elif how == "mask":
            lines += [f"address {address}", f"netmask {MASKS[length]}"]
        elif how == "command":
            word = draw(
                st.sampled_from(
                    ["up ip addr add", "post-up /sbin/ip address replace", "up ip link set x up && ip addr add"]
                )
            )
            lines.append(f"{word} {address}/{length}{dev}")
        elif how == "route":
            lines.append(f"{draw(st.sampled_from(['up', 'post-up']))} ip route add {address}/32 via 10.0.0.9{dev}")
        else:
            # Lines that mention an address but must not produce an address or route fact.
            lines.append(draw(st.sampled_from([
                f"#address {address}/{length}", f"down ip addr del {address}/{length}", f"up ip route add {address} table 7", f"up ip route add {address} dev eth0 src 10.0.0.1",
                f"up vpn --password {address}", f"broadcast {address}",
            ])))  # fmt: skip
        if how != "other":
            key = "way" if how == "route" else "has"
            facts.add(f"configured {name} {key} {address}/{ {'route': '32@10.0.0.9'}.get(how, length) }")
    indent = draw(BLANK)
    return [lines[0], *(indent + line.replace(" ", draw(BLANK), 1) + draw(END) for line in lines[1:])], facts


@pytest.mark.not_quick
@limit_examples(40)
@given(
    first=generate_stanza("eth0"),
    second=generate_stanza("vmbr0"),
    start=st.sampled_from(["", "# by hand\n", "auto lo\niface lo inet loopback\n\n"]),
)
def test_the_addresses_and_routes_of_interfaces_are_found(
    first: tuple[list[str], set[str]],
    second: tuple[list[str], set[str]],
    start: str,
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    folder = tmp_path_factory.getbasetemp()
    text = start + "\n".join(["auto eth0", *first[0], "", "auto vmbr0", *second[0]])
    (folder / "interfaces").write_text(text, newline="")
    output = run_probe_function(folder, "print_ifupdown_files interfaces")
    assert {line for line in output if line.split()[2] in ("has", "way")} == first[1] | second[1], text


def test_probe_finds_the_routes_that_the_runtime_understands(tmp_path: Path) -> None:
    (tmp_path / "interfaces").write_text(
        "source more\niface vmbr0 inet static\n"
        "  netmask 255.255.255.0\n  address 10.0.0.5\n"
        "  up route add -net 10.1.0.0 netmask 255.255.0.0 gw 10.0.0.2\n"
        "  up ip r a 10.2.0.0/16 \\\n    via 10.0.0.2 && ip route add 10.3.0.0/16 via 10.0.0.3 2>/dev/null\n"
        "  up ip -6 route add FD00:0:1:0::/64 via fd00::0001 # ip route add 10.4.0.0/16 via 10.0.0.2\n"
        "  up vpn --password \\\n  secret\n"
    )
    (tmp_path / "more").write_text("source nested\n")
    (tmp_path / "nested").write_text("iface eth5 inet manual\n")
    assert [
        line.removeprefix("configured ") for line in run_probe_function(tmp_path, "print_ifupdown_files interfaces")
    ] == [
        "vmbr0 method static",
        "vmbr0 has 10.0.0.5/24",
        "vmbr0 way 10.1.0.0/16@10.0.0.2",
        "vmbr0 way 10.2.0.0/16@10.0.0.2",
        "vmbr0 way 10.3.0.0/16@10.0.0.3",
        "vmbr0 way fd00:0:1::/64@fd00::1",
        "vmbr0 further up",
        "eth5 method manual",
        "eth5 in nested",
    ]


def test_etcnet_bridge_without_bootproto_is_configured(tmp_path: Path) -> None:
    for name, text in {"default": "BOOTPROTO=static\n", "vmbr1": "TYPE=bri\n", "vmbr2": "ONBOOT=no\n"}.items():
        (tmp_path / name).mkdir()
        (tmp_path / name / "options").write_text(text)
    (tmp_path / "vmbr1" / "qos").mkdir()
    assert run_probe_function(tmp_path, "print_etcnet_files .") == [
        "configured vmbr1 method static",
        "configured vmbr1 further qos",
    ]


NAMES = st.lists(st.from_regex(r"[a-z][a-z0-9.-]{0,9}", fullmatch=True), min_size=1, max_size=4)


def test_probe_reads_etcnet_addresses_routes_and_ports(tmp_path: Path) -> None:
    files = {
        "options": "BOOTPROTO=static\r\nTYPE='bri'\nHOST=\"eth0 eth1\"\n",
        "ipv4address": "10.0.0.5/24 broadcast +\n# 10.0.0.6/24\n10.7.7.7/32\r\n",
        "ipv6address": "fd00:5::1/64\n",
        "ipv4route": "default via 10.0.0.1\nadd 10.8.0.0/16 via 10.0.0.2 metric 5\n10.9.0.0/16 via 10.0.0.2 src 10.0.0.5\n10.10.0.1 dev vmbr0\n",
    }
    (tmp_path / "vmbr0").mkdir()
    for name, text in files.items():
        (tmp_path / "vmbr0" / name).write_text(text, newline="")
    output = {line.removeprefix("configured vmbr0 ") for line in run_probe_function(tmp_path, "print_etcnet_files .")}
    routes = {"net-way default@10.0.0.1", "net-way 10.8.0.0/16@10.0.0.2", "net-way 10.10.0.1/32@-"}
    assert output == routes | {
        "method static",
        "below eth0 eth1",
        "net-has 10.0.0.5/24",
        "net-has 10.7.7.7/32",
        "net-has fd00:5::1/64",
    }


@pytest.mark.not_quick
@limit_examples(30)
@given(hosts=st.lists(st.tuples(st.sampled_from(["10.0.0.5", "127.0.1.1", "::1", "fd00:5::1"]), NAMES, BLANK, END), max_size=6),
       remark=st.sampled_from(["", "#10.0.0.6 gone", "# old", "\t"]))  # fmt: skip
def test_probe_reads_hosts_entries_except_loopback(
    hosts: list[Any], remark: str, tmp_path_factory: pytest.TempPathFactory
) -> None:
    folder = tmp_path_factory.getbasetemp()
    lines = [blank + blank.join([address, *names]) + blank + remark + end for address, names, blank, end in hosts]
    (folder / "hosts").write_text("\n".join([remark, *lines]), newline="")
    wanted = [
        f"host {address} {' '.join(names)}" for address, names, _, _ in hosts if address not in ("127.0.1.1", "::1")
    ]
    assert run_probe_function(folder, "print_hosts_file hosts") == wanted


MEMBERS = st.lists(
    st.builds(
        Member, st.from_regex(r"[a-z][a-z0-9-]{0,8}", fullmatch=True), st.integers(1, 99), st.integers(0, 3),
        st.dictionaries(st.integers(0, 7), st.from_regex(r"10\.[0-9]\.[0-9]\.[0-9]|[a-z]{1,9}", fullmatch=True), min_size=1),
    ),
    max_size=5, unique_by=lambda member: member.number,
)  # fmt: skip


@pytest.mark.not_quick
@limit_examples(100)
@given(name=st.from_regex(r"[a-zA-Z][a-zA-Z0-9-]{0,14}", fullmatch=True), members=MEMBERS,
       priorities=st.dictionaries(st.integers(0, 7), st.integers(0, 255)), data=st.data())  # fmt: skip
def test_corosync_conf_is_parsed_regardless_of_order_and_whitespace(
    name: str, members: list[Member], priorities: dict[int, int], data: st.DataObject
) -> None:
    sections = [
        ["interface {", f"linknumber: {link}", f"knet_link_priority: {value}", "}"]
        for link, value in priorities.items()
    ]
    lines = [
        "totem {",
        "version: 2",
        f"cluster_name: {name}",
        *(line for section in sections for line in section),
        "}",
        "nodelist {",
    ]
    for member in data.draw(st.permutations(members)):
        own = [f"name: {member.name}", f"nodeid: {member.number}", f"quorum_votes: {member.votes}"]
        own += [f"ring{link}_addr: {address}" for link, address in member.links.items()]
        lines += ["node {", *data.draw(st.permutations(own)), "}"]
    blank, end = data.draw(BLANK), data.draw(END)
    text = "".join(
        f"{blank}{line.replace(': ', data.draw(st.sampled_from([':', ': ', ' : '])))}{end}\n# node {{\n\n"
        for line in [*lines, "}"]
    )
    assert parse_corosync_conf(filter_like_probe(text)) == CorosyncConfig(
        name, sorted(members, key=lambda member: member.number), priorities
    )


def filter_like_probe(text: str) -> list[str]:
    """Returns the lines that the probe's `cluster` function passes on, without their prefix."""
    return [line.strip() for line in text.split("\n") if line.strip() and not line.strip().startswith("#")]
