"""The state of a running node, as the rules of rules.toml compare it."""

from __future__ import annotations

import ipaddress
import json
import re
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from sandbox import Sandbox

LOOK = Path(__file__).with_name("look.sh").read_text()
Found = dict[tuple[str, str], str]
"""{(place, what): value}; a place is an interface, a file, or "-"."""
State = dict[str, Found]
"""{rule: what there is of it}."""
Parts = dict[str, str]
"""What look.sh has printed, by name."""
QUEUES_BY_DEFAULT = ("noqueue", "fq_codel", "pfifo_fast", "mq")
OF_ITS_OWN_ACCORD = ("mtu", "stable_secret")
"""Settings of the kernel that follow from others."""
DETAILS = {
    "bridge": ("stp_state", "forward_delay", "ageing_time", "mcast_snooping", "vlan_filtering"),
    "bond": ("mode", "miimon", "primary", "xmit_hash_policy"),
}


def state(box: Sandbox) -> State:
    """The state of a node that runs."""
    printed = box.run(LOOK, timeout=90).stdout
    parts = dict(re.findall(r"(?ms)^@@(.*?)\n(.*?)(?=\n@@|\Z)", printed))
    return {rule: dict(find(parts)) for rule, find in FINDERS.items()}


Finder = Callable[[Parts], Iterator[tuple[tuple[str, str], str]]]


def _read(parts: Parts, name: str) -> list[dict[str, Any]]:
    return [one for one in json.loads(parts[name].strip() or "[]") if one]


def _links(parts: Parts) -> list[dict[str, Any]]:
    return _read(parts, "link")


def _kind(link: dict[str, Any]) -> str:
    return str(link.get("linkinfo", {}).get("info_kind", ""))


def _addresses(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for link in _read(parts, "address"):
        for one in link["addr_info"]:
            if one["scope"] != "link":
                yield (link["ifname"], f"{one['local']}/{one['prefixlen']}"), f"peer {one.get('address', '-')}"


def _routes(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    """But for those that the kernel makes of addresses."""
    for one in _read(parts, "route show table all") + _read(parts, "-6 route show table all"):
        if one.get("protocol") == "kernel" and "gateway" not in one:
            continue
        what = f"{one['dst']} table {one.get('table', 'main')} metric {one.get('metric', 0)}"
        for hop in one.get("nexthops", [one]):
            which = f" hop {hop['gateway']}" if hop is not one else ""
            way = f"via {hop.get('gateway', '-')} src {one.get('prefsrc', '-')} {one.get('metrics', '')}"
            yield (hop.get("dev", "-"), what + which), way.strip()


def _rules(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for one in _read(parts, "rule") + _read(parts, "-6 rule"):
        yield (one.pop("iif", one.pop("oif", "-")), json.dumps(one)), "there"


def _neighbours(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for one in _read(parts, "neigh show nud permanent"):
        if one.get("lladdr") and not one["dst"].startswith(("ff", "224.")):
            yield (one["dev"], one["dst"]), one["lladdr"]


def _sysctl(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for line in parts["sysctl"].splitlines():
        path, _, value = line.partition(":")
        family, *middle, key = path.split("/")
        if key not in OF_ITS_OWN_ACCORD:
            yield ("/".join(middle[1:]) or "-", f"{family} {key}"), value


def _mtu(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for link in _links(parts):
        yield (link["ifname"], ""), str(link["mtu"])


def _mac(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    """A bridge without ports, and what stands on others, has a new one at each start."""
    links = _links(parts)
    masters = {link.get("master") for link in links}
    for link in links:
        if _kind(link) == "veth" or link["ifname"] in masters:
            yield (link["ifname"], ""), link["address"]


def _up(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for link in _links(parts):
        yield (link["ifname"], ""), "up" if "UP" in link["flags"] else "down"


def _ways(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    """What differs from what a new link has."""
    for link in _links(parts):
        if link.get("txqlen", 1000) not in (1000, 0):
            yield (link["ifname"], "queue"), str(link["txqlen"])
        if "PROMISC" in link["flags"]:
            yield (link["ifname"], "promiscuous"), "on"


def _ports(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for link in _links(parts):
        if "master" in link:
            yield (link["master"], link["ifname"]), "port"


def _options(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for link in _links(parts):
        data = link.get("linkinfo", {}).get("info_data", {})
        for key in DETAILS.get(_kind(link), ()):
            if key in data:
                yield (link["ifname"], key), str(data[key])
    for port in _read(parts, "vlans"):
        for vlan in port.get("vlans", ()):
            yield (
                (port["ifname"], f"VLAN {vlan['vlan']}-{vlan.get('vlanEnd', vlan['vlan'])}"),
                str(vlan.get("flags", "")),
            )


def _stacked(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for link in _links(parts):
        if link.get("link"):
            number = link.get("linkinfo", {}).get("info_data", {}).get("id", "")
            yield (link["ifname"], f"on {link['link']}"), f"{_kind(link)} {number}".strip()


def _queues(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for line in parts["queues"].splitlines():
        found = re.match(r"qdisc (\S+) \S+ (?:dev (\S+) )(.*)", line)
        if found and found[1] not in QUEUES_BY_DEFAULT:
            yield (found[2], found[1]), re.sub(r"refcnt \d+ ", "", found[3]).strip()


def _firewall(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    """A rule for a pattern, such as "eth*", is one for each interface that it means."""
    chain, links = "", [link["ifname"] for link in _links(parts)]
    for line in parts["firewall"].splitlines():
        if line.endswith("{"):
            chain = " ".join(line.split())
        elif line.strip(" \t}"):
            rule = f"{chain} {re.sub(r'counter packets [0-9]+ bytes [0-9]+', 'counter', line.strip())}"
            pattern = re.search(r'"(\w+)[*]"', rule)
            meant = (
                [rule.replace(pattern[0], name) for name in links if name.startswith(pattern[1])] if pattern else [rule]
            )
            yield from ((("-", one), "there") for one in meant)


def _bound(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for address, name, port in re.findall(r"(\S+)%([\w.]+?):(\d+)\s", parts["sockets"]):
        if not address.lstrip("[").startswith("fe80"):
            yield (name, f"port {port}"), "bound"


def _listening(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for address, port in re.findall(r"(?m)^tcp +LISTEN +\d+ +\d+ +(10[.][\d.]+):(\d+)\s", parts["sockets"]):
        yield ("-", f"{address} port {port}"), "listens"


def _set_up(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    """Lines of other programs' files that name an interface, or whose path does, as those of etcnet's firewall."""
    links = {link["ifname"] for link in _links(parts)}
    for line in parts["programs"].splitlines():
        path, _, text = line.partition(":")
        for name in links & set(re.findall(r"[\w.-]+|(?<=conf[./])[\w-]+", line)):
            yield (name, f"{path} {_plain(text)}"), "there"


def _files(parts: Parts) -> Iterator[tuple[str, str, str]]:
    """(path, mode and owner, text)."""
    for name, text in parts.items():
        if name.startswith("file "):
            _, mode, path = name.split(maxsplit=2)
            yield path, mode, text


def _whole_files(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    """The modes in /etc/pve follow the cluster's quorum."""
    for path, mode, text in _files(parts):
        yield (path, ""), text if path.startswith("/etc/pve/") else f"{mode}\n{text}"


def _plain(line: str) -> str:
    """A line without what has no meaning: blanks, the order of lists, which Proxmox VE has in orders of its own, and the
    broadcast address that etcnet gives to an Ethernet interface by itself, and to a bridge where its line says so."""
    return " ".join(",".join(sorted(word.split(","))) for word in line.removesuffix(" broadcast +").split())


def _in_one_spelling(text: str) -> str:
    """Text of ifupdown's files with each netmask as the length of its address, and one interface to a line `auto`."""

    def joined(found: re.Match[str]) -> str:
        return f"address {ipaddress.ip_interface(f'{found[1]}/{found[2]}')}"

    text = re.sub(r"address ([\da-f.:]+)\n\s*netmask ([\d.]+)", joined, text)
    return re.sub(r"(?m)^auto (.*)", lambda found: "\n".join(f"auto {name}" for name in found[1].split()), text)


def _lines(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for path, _, text in _files(parts):
        for line in filter(None, map(_plain, _in_one_spelling(text).splitlines())):
            yield (path, line), "there"


def _remarks(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    """Those that the web interface shows beside an interface."""
    owner = ""
    for path, _, text in _files(parts):
        if path.startswith("/etc/network/interfaces"):
            for line in text.splitlines():
                words = line.split()
                if words[:1] == ["iface"]:
                    owner = words[1]
                elif words and words[0].startswith(("auto", "allow-", "source")):
                    owner = ""
                elif owner and line.strip().startswith("#"):
                    yield (owner, _plain(line)), "there"


FINDERS: dict[str, Finder] = {
    "address": _addresses,
    "route": _routes,
    "routing rule": _rules,
    "permanent neighbour": _neighbours,
    "sysctl": _sysctl,
    "MTU": _mtu,
    "MAC address": _mac,
    "interface is up": _up,
    "way of the link": _ways,
    "bridge port": _ports,
    "bridge option": _options,
    "stands on another": _stacked,
    "traffic control": _queues,
    "firewall rule": _firewall,
    "program bound to an interface": _bound,
    "program bound to an address": _listening,
    "program set up for an interface": _set_up,
    "line of a file": _lines,
    "remark below its interface": _remarks,
    "file as a whole": _whole_files,
}
