"""Generates /etc/network/interfaces files line by line from a seed, each with a description and the expected result.

The expectations come from the tables below and share no code with the merge.
"""

from __future__ import annotations

import random
import re
from dataclasses import dataclass, field
from typing import NamedTuple

from helpers.interfaces_support import format_description

OWN_ADDRESS = "10.0.0.251"
# In these lines, {name} is the interface that the line ends up on, {device} the one that it was written for,
# {own} the node's address, and {n} a number that no other line has.
STAYS_WITH_DEVICE = (
    "hwaddress 02:00:00:00:00:{n}",
    "alias uplink {n} for vmbr0",
    "link-speed {n}00",
    "up ethtool -G {device} rx {n}",
    "post-up /sbin/ethtool -C {device} rx-usecs {n} || true",
    "post-up logger {n} && ethtool -K {device} tso off",
    "pre-up ip link set dev {device} txqueuelen {n}",
    "up ip link add dummy{n} mtu 1400 type dummy",
    "post-down ip link set {device} mtu 12{n}",
    "up tc qdisc replace dev {device} root fq limit {n}",
    "up flock /run/lock/{n} ethtool -A {device} rx off",
    'up sh -c "/sbin/ethtool -L {device} combined {n}"',
    "up echo {n} >/sys/class/net/{device}/gro_flush_timeout",
    "up ethtool -s {device} msglvl {n} # not ip route add 10.0.0.0/8",
)
FOLLOWS_ADDRESS = (
    "up ip route add 10.{n}.0.0/16 via 10.0.0.2 dev {name}",
    "up ip route add 10.{n}.0.0/16 via 10.0.0.2 mtu 1300",
    "up ip route add 10.{n}.0.0/16 via 10.0.0.2 src {own}",
    "up ip route add 10.{n}.0.0/17 via 10.0.0.2 && ip route add 10.{n}.128.0/17 via 10.0.0.2 dev {name}",
    "up ip route add 10.{n}.0.0/16 via 10.0.0.2 dev {name} # ethtool on {device}, mtu 1200",
    "up ip route add default via 10.0.0.9 dev {name} table {n}",
    "post-up ip link set {device} txqueuelen {n} && ip route add 10.{n}.0.0/16 dev {name}",
    "up route add -net 10.{n}.0.0 netmask 255.255.0.0 gw 10.0.0.2 dev {name}",
    "down ip route del 10.{n}.0.0/16 via 10.0.0.2 dev {name}",
    "up ip address add 172.16.{n}.1/24 dev {name} label {name}:{n}",
    "up ip -6 route add fd00:{n}::/64 via fd00::1 dev {name}",
    "post-up ip rule add from {own} lookup {n}",
    "post-up iptables -t nat -A POSTROUTING -s 10.{n}.0.0/24 -o {name} -j SNAT --to-source {own}",
    "post-up sysctl -w net/ipv4/conf/{name}/tag={n}",
    "post-up echo {n} >/proc/sys/net/ipv4/conf/{name}/medium_id",
    "post-up /etc/network/{device}.sh {n}",
    "dns-domain d{n}.example.org",
    "ucarp-vid {n}",
    "vrf blue{n}",
)
_BOND = '[[node.bond]]\nname = "bond0"\nnics = ["eno1", "eno2"]\n'
# The lines of [[node]], and the interface that gets the node's address.
LAYOUTS = (
    ('nic = "eno1"\n', "", "vmbr0"),
    ('nic = "eno1"\n', "", "vmbr0"),
    ('nic = "eno1"\naddress_on = "nic"\n', "", "eno1"),
    ('nic = "eno2"\n', "", "vmbr0"),
    ('nic = "eno1"\nports = ["eno2"]\n', "", "vmbr0"),
    ('nic = "bond0"\n', _BOND, "vmbr0"),
    ('nic = "bond0"\naddress_on = "nic"\n', _BOND, "bond0"),
    ('nic = "eno1"\naddress_vlan = 20\n', "", "vmbr0.20"),
)


class Setting(NamedTuple):
    """One option or hook of an interface, as ifquery reports it."""

    interface: str
    key: str
    value: str


@dataclass
class Sample:
    """A file, a description, and what the merged file must say."""

    description: str = ""
    text: str = ""
    holder: str = ""
    """The interface that has the node's address now."""
    heir: str = ""
    """The interface that is to have it."""
    address: str = ""
    """The described address, without its prefix length."""
    before: list[Setting] = field(default_factory=list)
    """The undescribed settings of the file."""
    after: list[Setting] = field(default_factory=list)
    """The same settings after the merge."""
    mtu: int = 0
    """The MTU that the file gives to the holder, if any."""
    bystanders: list[str] = field(default_factory=list)
    """The text of the stanzas that must come out byte for byte."""


def generate_sample(seed: int) -> Sample:
    """Return the sample of a seed."""
    return _Generator(seed).generate()


class _Generator:
    def __init__(self, seed: int) -> None:
        self._random = random.Random(seed)
        self._sample = Sample()
        self._numbers = iter(range(20, 100))
        self._line_end = self._random.choice(["\n"] * 5 + ["\r\n"])

    def generate(self) -> Sample:
        sample = self._sample
        self._describe()
        sample.holder = self._random.choice(["eno1", "eno1", "vmbr0", "vmbr0", "bond0"])
        structure = self._choose_structure()
        blocks = [self._format_holder(structure.pop(sample.holder, []))]
        blocks += [
            self._format_stanza(name, "inet manual", [*lines, *self._draw(name, STAYS_WITH_DEVICE, 2)])
            for name, lines in structure.items()
        ]
        for name in self._random.sample(["eno7", "eno10", "eno1.70", "veno1"], self._random.randint(0, 2)):
            lines = [*self._format_extra_address(name), *self._draw(name, STAYS_WITH_DEVICE + FOLLOWS_ADDRESS, 3)]
            sample.bystanders.append(self._format_stanza(name, "inet static", lines))
        blocks += sample.bystanders
        self._random.shuffle(blocks)
        top = self._random.choice(["", "# iface eno1 inet dhcp\n", "source /nonexistent/*\n"])
        text = top + self._line_end.join(["auto lo\niface lo inet loopback\n", *blocks])
        sample.text = text.removesuffix("\n") if self._chance(0.1) and not self._line_end.startswith("\r") else text
        return sample

    def _chance(self, probability: float) -> bool:
        return self._random.random() < probability

    def _describe(self) -> None:
        sample = self._sample
        keys, tables, sample.heir = self._random.choice(LAYOUTS)
        sample.address = OWN_ADDRESS
        keys += "mtu = 9000\n" * self._chance(0.25)
        keys += 'address6 = "fd00:0:0:1::5/64"\n' * self._chance(0.25)
        tables += '[[node.route]]\nto = "10.8.0.0/16"\nvia = "10.0.0.3"\n' * self._chance(0.3)
        prefix = self._random.choice([24, 24, 24, 23])
        network = f'gateway = "{self._random.choice(["10.0.0.1", "10.0.0.1", "10.0.0.254"])}"'
        self._may_renumber = sample.heir in ("vmbr0", "bond0") and 'nic = "eno2"' not in keys
        self._parts = (keys + tables, network, prefix)

    def _choose_structure(self) -> dict[str, list[str]]:
        """Return the bridge and bond options of each interface of the present network."""
        sample = self._sample
        spelling = self._random.choice("-_")
        structure: dict[str, list[str]] = {"eno1": []}
        has_bond = sample.holder == "bond0" or (sample.holder == "vmbr0" and self._chance(0.3))
        if has_bond:
            structure["bond0"] = [f"bond{spelling}slaves eno1 eno2", self._keep("bond0", "bond-miimon 200")]
        if sample.holder == "vmbr0":
            ports = ["bond0" if has_bond else "eno1", *["eno9"] * self._chance(0.3)]
            if "eno9" in ports:
                self._keep("vmbr0", "bridge-ports eno9")
            structure["vmbr0"] = [f"bridge{spelling}ports {' '.join(ports)}", self._keep("vmbr0", "bridge-fd 4")]

        # A new address replaces the old one only if both end up on the same interface.
        node, network, prefix = self._parts
        on_the_way = sample.holder == sample.heir or (self._may_renumber and sample.holder == "eno1")
        if on_the_way and self._chance(0.3):
            sample.address = "10.0.0.250"
        sample.description = format_description(node, network, f"{sample.address}/{prefix}")
        return structure

    def _keep(self, name: str, line: str, moved: str | None = None) -> str:
        """Record an undescribed line of an interface. If `moved` is given, it follows the address and then reads so."""
        sample = self._sample
        sample.before.append(Setting(name, *line.split(" ", 1)))
        new_name = sample.heir if moved and name == sample.holder else name
        sample.after.append(Setting(new_name, *(moved or line).split(" ", 1)))
        return line

    def _draw(self, name: str, templates: tuple[str, ...], most: int) -> list[str]:
        sample, lines = self._sample, []
        is_holder = name == sample.holder
        for template in self._random.sample(templates, self._random.randint(0, most)):
            number = next(self._numbers)
            line = template.format(name=name, device=name, n=number, own=OWN_ADDRESS if is_holder else "10.7.0.1")
            moved = template.format(name=sample.heir, device=name, n=number, own=sample.address)
            self._keep(name, line, moved if is_holder and template in FOLLOWS_ADDRESS else None)
            lines.append(
                line.replace(name, "$IFACE") if "up " in line and "#" not in line and self._chance(0.2) else line
            )
        return lines

    def _format_address(self, address: str, prefix: int) -> list[str]:
        netmask = {16: "255.255.0.0", 24: "255.255.255.0", 64: "64"}[prefix]
        return [f"address {address}/{prefix}"] if self._chance(0.6) else [f"address {address}", f"netmask {netmask}"]

    def _format_extra_address(self, name: str, pattern: str = "172.{}.0.1", prefix: int = 16) -> list[str]:
        address = pattern.format(next(self._numbers))
        line = f"address {address}/{prefix}"
        self._keep(name, line, line)
        return self._format_address(address, prefix)

    def _format_holder(self, structure: list[str]) -> str:
        sample, name = self._sample, self._sample.holder
        groups = [self._format_address(OWN_ADDRESS, 24), *([line] for line in structure)]
        groups.append(
            [self._random.choice(["gateway 10.0.0.1"] * 3 + [f"up ip route add default via 10.0.0.1 dev {name}"])]
        )
        groups += [[line] for line in self._draw(name, STAYS_WITH_DEVICE, 3) + self._draw(name, FOLLOWS_ADDRESS, 5)]
        if self._chance(0.3):
            groups.append(self._format_extra_address(name))
        if self._chance(0.3):
            sample.mtu = 4000
            groups.append([self._random.choice(["mtu 4000", f"post-up ip link set dev {name} mtu 4000"])])
        if self._chance(0.3):
            line = "up ip route add 10.8.0.0/16 via 10.0.0.2 mtu 1300 && ip route add 10.9.0.0/16 via 10.0.0.2"
            changed = line.replace("add 10.8.0.0/16 via 10.0.0.2", "replace 10.8.0.0/16 via 10.0.0.3")
            groups.append([self._keep(name, line, changed if "10.8.0.0/16" in sample.description else line)])
        self._random.shuffle(groups)
        # No hook may depend on one that moves, or it would move too (tests/shell/network/test_hook_order.py).
        groups.sort(key=lambda group: bool(re.search(r"[.]sh |txqueuelen \d+ &&", group[0])) - ("dummy" in group[0]))
        text = self._format_stanza(name, "inet static", [line for group in groups for line in group])
        if self._chance(0.2):
            label = self._random.choice([name, f"{name}:1"])
            text += self._format_stanza(label, "inet static", self._format_extra_address(name))
        if self._chance(0.3):
            lines = self._format_extra_address(name, "fd00:0:{}::5", 64) + self._draw(name, FOLLOWS_ADDRESS[:3], 1)
            text += self._format_stanza(name, "inet6 static", lines, is_auto=False)
        return text

    def _format_stanza(self, name: str, method: str, lines: list[str], *, is_auto: bool = True) -> str:
        """Write a stanza with the indentation, comments and continuation lines that administrators use."""
        indent = self._random.choice(["\t", "\t", "    ", " ", ""])
        written = [*[f"auto {name}"] * is_auto, f"iface {name} {method}"]
        for line in lines:
            if self._chance(0.1):
                written.append(self._random.choice(["", f"{indent}# mtu 1000 on {name}", "#address 10.0.0.250/24"]))
            if self._chance(0.1):
                line = line.replace(" ", self._random.choice([f" \\{self._line_end}\t\t", "\t", "  "]), 1)
            written.append(indent + line + " " * self._chance(0.05))
        return "".join(line + self._line_end for line in written)
