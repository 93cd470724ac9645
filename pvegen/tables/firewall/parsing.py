"""Parses the lines of Proxmox VE's firewall files, cluster.fw and host.fw, that were collected from a node."""

import ipaddress
import re
from collections.abc import Sequence
from typing import Any

from pvegen.pve.firewall import ALLOW_GROUP, MACROS, OWN
from pvegen.tables.firewall.lines import RULE_OPTIONS

Data = dict[str, Any]
Sections = dict[str, list[str]]

# A section's header, such as "[RULES]" or "[IPSET office]".
_HEAD = re.compile(r"\[(\w+)(?:\s+([^\] ]+))?\]")
_NETWORK = re.compile(r"[0-9A-Fa-f]*[.:][0-9A-Fa-f.:]*/[0-9]+")
_RULE_KEYS = {option.lstrip("-"): key for key, option in RULE_OPTIONS.items()} | {"proto": "proto"}
_MACROS = {name.lower(): name for name in MACROS}


def parse_sections(lines: Sequence[str]) -> Sections:
    """Group the lines of a file by section: "options", "aliases", "rules", "ipset NAME" or "group NAME"."""
    sections: Sections = {}
    current: list[str] = []  # the lines before the first header are dropped
    for line in map(_merge_own_groups, lines):
        if header := _HEAD.fullmatch(line):
            kind, name = header.groups()
            section = f"{kind} {name}" if name else kind
            current = sections.setdefault(section.lower(), [])
        else:
            current.append(_normalize_line(line))
    return sections


def _normalize_line(line: str) -> str:
    """Remove what has no effect: repeated blanks, host bits, the scope "dc/" of names, and the default log level."""
    line = " ".join(line.split())
    line = _NETWORK.sub(_clear_host_bits, line)
    line = re.sub(r"(^|[ +!])dc/", r"\1", line)
    return line.removesuffix(" -log nolog")


def parse_rule(line: str) -> Data:
    """Convert a rule to a table (parse_fw_rule in PVE::Firewall). A malformed rule gives an invalid table.

    An example is "IN SSH(ACCEPT) -source 10.0.0.0/24". A leading "|" disables the rule.
    """
    kind, action, *words = [*line.removeprefix("|").split(), "", ""]
    rule: Data = {"type": kind.lower(), "action": action}
    if macro := re.fullmatch(r"(.+)\((\w+)\)", action):
        name, verdict = macro.groups()
        rule |= {"action": verdict, "macro": _MACROS.get(name.lower(), name)}

    for option, value in zip(words[::2], words[1::2], strict=False):
        if option and (option, value) != ("-log", "nolog"):
            key = _RULE_KEYS.get(option.lstrip("-"), "unknown")
            is_port_number = key.endswith("port") and re.fullmatch("[1-9][0-9]{0,4}", value)
            rule[key] = int(value) if is_port_number else value

    if line.startswith("|"):
        rule["enable"] = False
    return rule


def read_line(header: str, line: str) -> tuple[str, Data]:
    """Return the name of a section, and the keys that identify one of its lines.

    For example, "[ALIASES]" and "office 10.0.5.0/24" give ("aliases", {"name": "office"}). A rule gives all its keys,
    and an empty line none.
    """
    sections = parse_sections([header, line])
    if not sections:
        return "", {}

    section, lines = next(iter(sections.items()))
    if not any(lines):
        return section, {}
    if section == "aliases":
        return section, {"name": lines[0].partition(" ")[0]}
    return section, parse_rule(lines[0])


def _merge_own_groups(line: str) -> str:
    """Rename the security group "pvegen-allow" to "pvegen", in a header and in a rule that refers to the group.

    Scripts put the ports of the key `allow` into either group, depending on the description's `format`.
    """
    return re.sub(rf"(?i)^([\[|]?group\s+){ALLOW_GROUP}(?![-\w])", rf"\g<1>{OWN}", line)


def _clear_host_bits(network: re.Match[str]) -> str:
    """Proxmox VE accepts 10.0.0.1/24, which the kernel and the scripts read as 10.0.0.0/24."""
    try:
        return str(ipaddress.ip_network(network[0], strict=False))
    except ValueError:
        return network[0]
