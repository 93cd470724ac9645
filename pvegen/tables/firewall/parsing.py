"""Parses the lines of cluster.fw and host.fw, as the probe has printed them."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Sequence
from typing import Any

from pvegen.pve.firewall import ALLOW_GROUP, MACROS, OWN
from pvegen.tables.firewall.lines import RULE_OPTIONS

Data = dict[str, Any]
Sections = dict[str, list[str]]

_HEAD = re.compile(r"\[(\w+)(?:\s+([^\] ]+))?\]")
_NETWORK = re.compile(r"[0-9A-Fa-f]*[.:][0-9A-Fa-f.:]*/[0-9]+")
_RULE_KEYS = {option.lstrip("-"): key for key, option in RULE_OPTIONS.items()} | {"proto": "proto"}
_MACROS = {name.lower(): name for name in MACROS}


def parse_sections(lines: Sequence[str]) -> Sections:
    """Group the lines of a file by section: "options", "aliases", "rules", "ipset NAME" or "group NAME"."""
    found: Sections = {}
    section: list[str] = []
    for line in map(_merge_own_groups, lines):
        if head := _HEAD.fullmatch(line):
            section = found.setdefault(" ".join(filter(None, head.groups())).lower(), [])
        else:
            words = _NETWORK.sub(_clear_host_bits, " ".join(line.split()))
            section.append(re.sub(r"(^|[ +!])dc/", r"\1", words).removesuffix(" -log nolog"))
    return found


def parse_rule(line: str) -> Data:
    """Convert a rule to a table (parse_fw_rule in PVE::Firewall). A malformed rule gives an invalid table."""
    kind, action, *words = [*line.removeprefix("|").split(), "", ""]
    rule: Data = {"type": kind.lower(), "action": action}
    if macro := re.fullmatch(r"(.+)\((\w+)\)", action):
        rule |= {"action": macro[2], "macro": _MACROS.get(macro[1].lower(), macro[1])}
    for option, value in zip(words[::2], words[1::2], strict=False):
        if option and (option, value) != ("-log", "nolog"):
            key = _RULE_KEYS.get(option.lstrip("-"), "unknown")
            rule[key] = int(value) if key.endswith("port") and re.fullmatch("[1-9][0-9]{0,4}", value) else value
    return rule | ({"enable": False} if line.startswith("|") else {})


def read_line(header: str, line: str) -> tuple[str, Data]:
    """Return the name of a section, and the rule or the name of the alias in one of its lines, which may be empty."""
    section, lines = next(iter(parse_sections([header, line]).items()), ("", []))
    if not any(lines):
        return section, {}
    return section, {"name": lines[0].partition(" ")[0]} if section == "aliases" else parse_rule(lines[0])


def _merge_own_groups(line: str) -> str:
    """Read the group that has the ports of `allow` since format 3 as a part of the group that had them before."""
    return re.sub(rf"(?i)^([\[|]?group\s+){ALLOW_GROUP}(?![-\w])", rf"\g<1>{OWN}", line)


def _clear_host_bits(network: re.Match[str]) -> str:
    """Proxmox VE accepts 10.0.0.1/24, which the kernel and the scripts read as 10.0.0.0/24."""
    try:
        return str(ipaddress.ip_network(network[0], strict=False))
    except ValueError:
        return network[0]
