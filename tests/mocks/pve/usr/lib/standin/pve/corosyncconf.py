"""Parses the relevant parts of corosync.conf, and writes the file as pvecm does."""

import functools
import re
from typing import NamedTuple

Section = dict[str, list["str | Section"]]


class Node(NamedTuple):
    """An entry of the nodelist. Its addresses are indexed by link or ring number."""

    name: str
    nodeid: int
    votes: int
    addresses: dict[int, str]


class Conf(NamedTuple):
    """The content of corosync.conf: the cluster's name and version, its nodes in order, and its rings or links."""

    cluster: str
    version: int
    nodes: dict[str, Node]
    bindnet: dict[int, str] | None = None  # corosync 2: bindnetaddr by ring; None for corosync 3
    coefficient: str = ""  # totem.token_coefficient in milliseconds; "" if it is not set
    interfaces: tuple[int, ...] = ()  # the links that totem has an interface for; render() writes one for each link
    text: str = ""  # the file that this was parsed from

    def with_node(self, node: Node) -> "Conf":
        return self._replace(version=self.version + 1, nodes={**self.nodes, node.name: node})

    def without_node(self, name: str) -> "Conf":
        rest = {key: node for key, node in self.nodes.items() if key != name}
        return self._replace(version=self.version + 1, nodes=rest)

    @property
    def votes(self) -> int:
        return sum(node.votes for node in self.nodes.values())


def _parse_sections(text: str) -> Section:
    top: Section = {}
    stack = [top]
    for raw in text.splitlines():
        line = raw.strip()
        if not line or line.startswith("#"):
            continue
        if line.endswith("{"):
            inner: Section = {}
            stack[-1].setdefault(line[:-1].strip(), []).append(inner)
            stack.append(inner)
        elif line == "}":
            stack.pop()
        else:
            key, _, value = line.partition(":")
            stack[-1].setdefault(key.strip(), []).append(value.strip())
    return top


def _get_first_value(section: Section, key: str, default: str = "") -> str:
    values = [value for value in section.get(key, []) if isinstance(value, str)]
    return values[0] if values else default


@functools.cache  # pmxcfs parses the same text several times a second
def parse(text: str) -> Conf:
    """Parses corosync.conf. A file without a nodelist (the packaged example) has no nodes and version 0."""
    top = _parse_sections(text)
    totem = next((s for s in top.get("totem", []) if isinstance(s, dict)), {})
    nodes = {}
    bindnet: dict[int, str] = {}
    for nodelist in top.get("nodelist", []):
        for entry in nodelist.get("node", []) if isinstance(nodelist, dict) else []:
            if not isinstance(entry, dict):
                continue
            found = [(re.fullmatch(r"ring(\d)_addr", key), key) for key in entry]
            addresses = {int(match[1]): _get_first_value(entry, key) for match, key in found if match}
            name = _get_first_value(entry, "name", addresses.get(0, ""))
            votes = int(_get_first_value(entry, "quorum_votes", "1"))
            nodes[name] = Node(name, int(_get_first_value(entry, "nodeid", "0")), votes, addresses)
    for interface in totem.get("interface", []):
        if isinstance(interface, dict) and "bindnetaddr" in interface:
            bindnet[int(_get_first_value(interface, "ringnumber", "0"))] = _get_first_value(interface, "bindnetaddr")
    found_links = [_get_first_value(one, "linknumber") for one in totem.get("interface", []) if isinstance(one, dict)]
    interfaces = tuple(int(number) for number in found_links if number)
    version = int(_get_first_value(totem, "config_version", "0"))
    coefficient = _get_first_value(totem, "token_coefficient")
    cluster = _get_first_value(totem, "cluster_name")
    return Conf(cluster, version, nodes, bindnet or None, coefficient, interfaces, text)


def _format_section(section: Section, indent: str = "") -> str:
    """PVE/Corosync.pm: write_conf."""
    text = ""
    for key, values in sorted(section.items()):
        for value in values:
            if isinstance(value, str):
                text += f"{indent}{key}: {value}\n"
            else:
                text += f"{indent}{key} {{\n{_format_section(value, indent + '  ')}{indent}}}\n"
                text += "" if indent else "\n"
    return text


def _update_nodelist(conf: Conf) -> str:
    """PVE/Corosync.pm: update_nodelist. All other options stay."""
    top = _parse_sections(conf.text)
    top["nodelist"] = _parse_sections(_create_conf(conf))["nodelist"]
    for totem in top["totem"]:
        if isinstance(totem, dict):
            totem["config_version"] = [str(conf.version)]
    return _format_section(top).removesuffix("\n")


def render(conf: Conf) -> str:
    """Returns the text that pvecm writes for CONF."""
    return _update_nodelist(conf) if conf.text else _create_conf(conf)


def _create_conf(conf: Conf) -> str:
    lines = ["logging {", "  debug: off", "  to_syslog: yes", "}", "", "nodelist {"]
    for node in conf.nodes.values():
        lines += ["  node {", f"    name: {node.name}", f"    nodeid: {node.nodeid}", f"    quorum_votes: {node.votes}"]
        lines += [f"    ring{number}_addr: {address}" for number, address in sorted(node.addresses.items())]
        lines += ["  }"]
    lines += ["}", "", "quorum {", "  provider: corosync_votequorum", "}", "", "totem {"]
    lines += [f"  cluster_name: {conf.cluster}", f"  config_version: {conf.version}"]
    if conf.bindnet is not None:
        for number, address in sorted(conf.bindnet.items()):
            lines += ["  interface {", f"    bindnetaddr: {address}", f"    ringnumber: {number}", "  }"]
        lines += ["  ip_version: ipv4"]
    else:
        numbers = sorted({number for node in conf.nodes.values() for number in node.addresses})
        for number in numbers:
            lines += ["  interface {", f"    linknumber: {number}", "  }"]
        lines += ["  ip_version: ipv4-6", "  link_mode: passive"]
    lines += ["  secauth: on"]
    if conf.coefficient:
        lines += [f"  token_coefficient: {conf.coefficient}"]
    return "\n".join([*lines, "  version: 2", "}", ""])
