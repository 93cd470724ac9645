"""Reads the state of a running node, in the form that the rules of rules.toml compare."""

from __future__ import annotations

import ipaddress
import json
import re
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from sandbox import Sandbox

STATE_SCRIPT = Path(__file__).with_name("look.sh").read_text()
Found = dict[tuple[str, str], str]
"""{(place, what): value}; a place is an interface, a file, or "-"."""
State = dict[str, Found]
"""{rule: the objects that it covers}."""
Parts = dict[str, str]
"""The sections of the output of look.sh, by name."""
QUEUES_BY_DEFAULT = ("noqueue", "fq_codel", "pfifo_fast", "mq")
DERIVED_SYSCTLS = ("mtu", "stable_secret")
"""The kernel settings that are derived from others."""
DETAILS = {
    "bridge": ("stp_state", "forward_delay", "ageing_time", "mcast_snooping", "vlan_filtering"),
    "bond": ("mode", "miimon", "primary", "xmit_hash_policy"),
}


def read_state(box: Sandbox) -> State:
    """Returns the state of a running node."""
    printed = box.run(STATE_SCRIPT, timeout=90).stdout
    parts = dict(re.findall(r"(?ms)^@@(.*?)\n(.*?)(?=\n@@|\Z)", printed))
    return {rule: dict(find(parts)) for rule, find in FINDERS.items()}


Finder = Callable[[Parts], Iterator[tuple[tuple[str, str], str]]]


def _read(parts: Parts, name: str) -> list[dict[str, Any]]:
    return [one for one in json.loads(parts[name].strip() or "[]") if one]


def _read_links(parts: Parts) -> list[dict[str, Any]]:
    return _read(parts, "link")


def _get_kind(link: dict[str, Any]) -> str:
    return str(link.get("linkinfo", {}).get("info_kind", ""))


def _find_addresses(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for link in _read(parts, "address"):
        for one in link["addr_info"]:
            if one["scope"] != "link":
                yield (link["ifname"], f"{one['local']}/{one['prefixlen']}"), f"peer {one.get('address', '-')}"


def _find_routes(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    """Yields the routes, except for those that the kernel derives from addresses."""
    for one in _read(parts, "route show table all") + _read(parts, "-6 route show table all"):
        if one.get("protocol") == "kernel" and "gateway" not in one:
            continue
        what = f"{one['dst']} table {one.get('table', 'main')} metric {one.get('metric', 0)}"
        for hop in one.get("nexthops", [one]):
            which = f" hop {hop['gateway']}" if hop is not one else ""
            way = f"via {hop.get('gateway', '-')} src {one.get('prefsrc', '-')} {one.get('metrics', '')}"
            yield (hop.get("dev", "-"), what + which), way.strip()


def _find_rules(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for one in _read(parts, "rule") + _read(parts, "-6 rule"):
        yield (one.pop("iif", one.pop("oif", "-")), json.dumps(one)), "there"


def _find_neighbours(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for one in _read(parts, "neigh show nud permanent"):
        if one.get("lladdr") and not one["dst"].startswith(("ff", "224.")):
            yield (one["dev"], one["dst"]), one["lladdr"]


def _find_sysctls(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for line in parts["sysctl"].splitlines():
        path, _, value = line.partition(":")
        family, *middle, key = path.split("/")
        if key not in DERIVED_SYSCTLS:
            yield ("/".join(middle[1:]) or "-", f"{family} {key}"), value


def _find_mtus(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for link in _read_links(parts):
        yield (link["ifname"], ""), str(link["mtu"])


def _find_macs(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    """Yields the stable MAC addresses. Portless bridges and stacked interfaces get a new one at each start."""
    links = _read_links(parts)
    masters = {link.get("master") for link in links}
    for link in links:
        if _get_kind(link) == "veth" or link["ifname"] in masters:
            yield (link["ifname"], ""), link["address"]


def _find_link_states(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for link in _read_links(parts):
        yield (link["ifname"], ""), "up" if "UP" in link["flags"] else "down"


def _find_link_settings(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    """Yields the settings that differ from those of a new link."""
    for link in _read_links(parts):
        if link.get("txqlen", 1000) not in (1000, 0):
            yield (link["ifname"], "queue"), str(link["txqlen"])
        if "PROMISC" in link["flags"]:
            yield (link["ifname"], "promiscuous"), "on"


def _find_ports(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for link in _read_links(parts):
        if "master" in link:
            yield (link["master"], link["ifname"]), "port"


def _find_options(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for link in _read_links(parts):
        data = link.get("linkinfo", {}).get("info_data", {})
        for key in DETAILS.get(_get_kind(link), ()):
            if key in data:
                yield (link["ifname"], key), str(data[key])
    for port in _read(parts, "vlans"):
        for vlan in port.get("vlans", ()):
            yield (
                (port["ifname"], f"VLAN {vlan['vlan']}-{vlan.get('vlanEnd', vlan['vlan'])}"),
                str(vlan.get("flags", "")),
            )


def _find_stacked_links(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for link in _read_links(parts):
        if link.get("link"):
            number = link.get("linkinfo", {}).get("info_data", {}).get("id", "")
            yield (link["ifname"], f"on {link['link']}"), f"{_get_kind(link)} {number}".strip()


def _find_qdiscs(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for line in parts["queues"].splitlines():
        found = re.match(r"qdisc (\S+) \S+ (?:dev (\S+) )(.*)", line)
        if found and found[1] not in QUEUES_BY_DEFAULT:
            yield (found[2], found[1]), re.sub(r"refcnt \d+ ", "", found[3]).strip()


def _find_firewall_rules(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    """Yields the firewall rules. A rule for a pattern, such as "eth*", counts once for each matching interface."""
    chain, links = "", [link["ifname"] for link in _read_links(parts)]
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


def _find_bound_sockets(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for address, name, port in re.findall(r"(\S+)%([\w.]+?):(\d+)\s", parts["sockets"]):
        if not address.lstrip("[").startswith("fe80"):
            yield (name, f"port {port}"), "bound"


def _find_listeners(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for address, port in re.findall(r"(?m)^tcp +LISTEN +\d+ +\d+ +(10[.][\d.]+):(\d+)\s", parts["sockets"]):
        yield ("-", f"{address} port {port}"), "listens"


def _find_program_settings(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    """Yields the lines of other programs' files whose text or path names an interface, as in etcnet's firewall."""
    links = {link["ifname"] for link in _read_links(parts)}
    for line in parts["programs"].splitlines():
        path, _, text = line.partition(":")
        for name in links & set(re.findall(r"[\w.-]+|(?<=conf[./])[\w-]+", line)):
            yield (name, f"{path} {_normalize_line(text)}"), "there"


def _list_files(parts: Parts) -> Iterator[tuple[str, str, str]]:
    """Yields (path, mode and owner, text) for each file."""
    for name, text in parts.items():
        if name.startswith("file "):
            _, mode, path = name.split(maxsplit=2)
            yield path, mode, text


def _find_file_contents(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    """Yields the content and mode of each file. Modes in /etc/pve are omitted, because they depend on the quorum."""
    for path, mode, text in _list_files(parts):
        yield (path, ""), text if path.startswith("/etc/pve/") else f"{mode}\n{text}"


def _normalize_line(line: str) -> str:
    """Removes insignificant details from a line: spacing, the order of lists, and the automatic broadcast address.

    Proxmox VE reorders lists. etcnet sets the broadcast address by itself on an Ethernet interface, but on a bridge
    only if the line requests it.
    """
    return " ".join(",".join(sorted(word.split(","))) for word in line.removesuffix(" broadcast +").split())


def _normalize_interfaces(text: str) -> str:
    """Converts the netmasks in ifupdown files to prefix lengths, and gives each interface its own `auto` line."""

    def format_address(found: re.Match[str]) -> str:
        return f"address {ipaddress.ip_interface(f'{found[1]}/{found[2]}')}"

    text = re.sub(r"address ([\da-f.:]+)\n\s*netmask ([\d.]+)", format_address, text)
    return re.sub(r"(?m)^auto (.*)", lambda found: "\n".join(f"auto {name}" for name in found[1].split()), text)


def _find_lines(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    for path, _, text in _list_files(parts):
        for line in filter(None, map(_normalize_line, _normalize_interfaces(text).splitlines())):
            yield (path, line), "there"


def _find_comments(parts: Parts) -> Iterator[tuple[tuple[str, str], str]]:
    """Yields the comments that the web interface shows next to an interface."""
    owner = ""
    for path, _, text in _list_files(parts):
        if path.startswith("/etc/network/interfaces"):
            for line in text.splitlines():
                words = line.split()
                if words[:1] == ["iface"]:
                    owner = words[1]
                elif words and words[0].startswith(("auto", "allow-", "source")):
                    owner = ""
                elif owner and line.strip().startswith("#"):
                    yield (owner, _normalize_line(line)), "there"


FINDERS: dict[str, Finder] = {
    "address": _find_addresses,
    "route": _find_routes,
    "routing rule": _find_rules,
    "permanent neighbour": _find_neighbours,
    "sysctl": _find_sysctls,
    "MTU": _find_mtus,
    "MAC address": _find_macs,
    "interface is up": _find_link_states,
    "way of the link": _find_link_settings,
    "bridge port": _find_ports,
    "bridge option": _find_options,
    "stands on another": _find_stacked_links,
    "traffic control": _find_qdiscs,
    "firewall rule": _find_firewall_rules,
    "program bound to an interface": _find_bound_sockets,
    "program bound to an address": _find_listeners,
    "program set up for an interface": _find_program_settings,
    "line of a file": _find_lines,
    "remark below its interface": _find_comments,
    "file as a whole": _find_file_contents,
}
