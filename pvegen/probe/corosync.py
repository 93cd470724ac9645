"""Parses corosync.conf: the cluster name, its members and their links."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

# The options that a description has, or that follow from it.
_DESCRIBED_OPTION = re.compile(
    r"nodelist\.node\.(name|nodeid|quorum_votes|ring[0-7]_addr)"
    r"|totem\.(cluster_name|config_version|token_coefficient)"
    r"|totem\.interface\.(linknumber|ringnumber|bindnetaddr|knet_link_priority)"
    r"|quorum\.device\.net\.host"
)
# The values that pvecm writes (create_conf in PVE::Corosync; setup_qdevice in PVE::CLI::pvecm).
_PVECM_VALUES = {
    "logging.debug": ("off",),
    "logging.to_syslog": ("yes",),
    "quorum.provider": ("corosync_votequorum",),
    "quorum.device.model": ("net",),
    "quorum.device.votes": ("1",),
    "quorum.device.net.algorithm": ("ffsplit", "lms"),
    "quorum.device.net.tls": ("on",),
    "totem.ip_version": ("ipv4-6", "ipv4", "ipv6"),
    "totem.link_mode": ("passive",),
    "totem.rrp_mode": ("passive",),
    "totem.secauth": ("on",),
    "totem.version": ("2",),
}


class Member(NamedTuple):
    """A cluster member. `links` maps each link number to an address or host name."""

    name: str
    number: int
    votes: int
    links: dict[int, str]


@dataclass
class CorosyncConfig:
    """The content of corosync.conf. `priorities` is by link number; `device` is the host of the QDevice.

    `other_options` has each option that no key describes and pvecm did not write, such as "quorum.two_node: 1".
    """

    name: str = ""
    members: list[Member] = field(default_factory=list)
    priorities: dict[int, int] = field(default_factory=dict)
    coefficient: int | None = None
    device: str = ""
    other_options: list[str] = field(default_factory=list)


def parse_corosync_conf(lines: Sequence[str]) -> CorosyncConfig:
    """Parse the lines of corosync.conf, skipping any that are not understood."""
    config = CorosyncConfig()
    open_sections: list[tuple[str, dict[str, str]]] = []
    for line in lines:
        if line.endswith("{"):
            open_sections.append((line.removesuffix("{").strip(), {}))
        elif line.startswith("}") and open_sections:
            section, values = open_sections.pop()
            _store_corosync_section(config, section, values)
        elif ":" in line and open_sections:
            key, value = map(str.strip, line.split(":", 1))
            _, values = open_sections[-1]
            values[key] = value
            path = ".".join(name for name, _ in open_sections) + f".{key}"
            if _is_other_option(path, value):
                config.other_options.append(f"{path}: {value}")

    config.members.sort(key=lambda member: member.number)
    return config


def _is_other_option(path: str, value: str) -> bool:
    if path in _PVECM_VALUES:
        # The probes of earlier releases hide most of these values.
        return value not in (*_PVECM_VALUES[path], "<hidden>")
    return not _DESCRIBED_OPTION.fullmatch(path)


def _store_corosync_section(config: CorosyncConfig, section: str, values: dict[str, str]) -> None:
    if section == "node":
        links = {number: values[key] for number in range(8) if (key := f"ring{number}_addr") in values}
        name = values.get("name", links.get(0, ""))
        config.members.append(
            Member(
                name,
                _parse_number(values, "nodeid", default=0),
                _parse_number(values, "quorum_votes", default=1),
                links,
            )
        )
    elif section == "totem":
        config.name = values.get("cluster_name", "")
        if "token_coefficient" in values:
            config.coefficient = _parse_number(values, "token_coefficient", default=0)
    elif section == "net":
        config.device = values.get("host", "")
    elif section == "interface" and "knet_link_priority" in values:
        link = _parse_number(values, "linknumber", default=_parse_number(values, "ringnumber", default=0))
        config.priorities[link] = _parse_number(values, "knet_link_priority", default=0)


def _parse_number(values: dict[str, str], key: str, *, default: int) -> int:
    text = values.get(key, "")
    return int(text) if text.isascii() and text.isdecimal() and len(text) < 10 else default
